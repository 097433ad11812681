"""What people may wish who talk to a meeting: `logo first`, `hal just joined`, `can we do friday?`.

Single words tell it, so nothing here acts. Each wish is a button with all values that the sentence has.
"""
