"""Voter eligibility, ballots and the casting of votes."""
