"""Connections, transactions, backups and health checks."""
