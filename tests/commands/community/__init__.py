"""Tests of the account, audit log, group and member commands."""
