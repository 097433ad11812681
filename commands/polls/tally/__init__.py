"""Counting elections again, from outside or inside: pure, exact, and with every tie named.

Nothing here asks a database, a clock or chance.
"""
