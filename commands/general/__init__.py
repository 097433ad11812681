"""Features that every group needs: groups, members, accounts, the audit log and integrations."""
