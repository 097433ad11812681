"""Groups: creation, settings, channels and closing. Subfeatures: `subgroups` and `glossary`."""
