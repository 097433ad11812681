"""The web platform on loopback, with its clients and peers."""
