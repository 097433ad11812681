"""Reading meetings, their agendas and their minutes."""
