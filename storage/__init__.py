"""SQLModel tables and their queries, with one module or package for each feature."""
