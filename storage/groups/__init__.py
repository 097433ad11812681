"""Groups, with their channels, stakeholder groups, subgroups and glossary."""
