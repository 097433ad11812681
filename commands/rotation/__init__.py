"""Rotation of facilitation and other roles across stakeholder groups.

`domain/order` decides who is next, `services/planning.py` keeps the upcoming turns in line with that
order, and `jobs.py` offers, starts and finishes each turn.
"""
