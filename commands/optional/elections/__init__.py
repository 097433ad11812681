"""Elections: nominations, the vote and seating the winners."""
