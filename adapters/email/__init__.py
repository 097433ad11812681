"""The email platform: the SMTP gateway and mailing lists."""
