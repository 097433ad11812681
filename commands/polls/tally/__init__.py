"""Election counting methods and ballot file formats, used by polls and by `convenor count`.

Counts use exact arithmetic and report every tie. They depend on no database, clock or random number generator.
"""
