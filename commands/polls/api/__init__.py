"""The only modules of polls that other features may import.

- `opening` opens polls on a feature's behalf and explains their rules.
- `voting` casts and withdraws objections, and reads votes from email.
- `results` gives outcomes, and the evidence for determining them.
"""
