"""How a question is asked, planned, edited and cancelled."""
