"""The routes of the pages. Their dependencies are in `adapters.web.dependencies`."""
