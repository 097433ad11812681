"""The counting methods of ranked polls, and the BLT file with which other programs can repeat a count.

Counts use exact arithmetic. They depend on no database, clock or random number generator.
"""
