"""Elections: nominations, the vote and seating the winners.

An election is one row and two polls: the call for nominations and the vote. A model of its own would need its own
deadlines, outcomes, appeals and exports.
"""
