"""Judging by its domain name whether an email address belongs to an organisation."""

from __future__ import annotations

import re
from itertools import accumulate
from typing import Final

_MIN_NAME_LENGTH: Final = 3
_SECOND_LEVEL_LABELS: Final = frozenset(("ac", "co", "com", "edu", "go", "gob", "gouv", "gov", "net", "or", "org"))
"""Generic labels below a country code, as in harbour.org.uk."""
_PUBLIC_PROVIDERS: Final = frozenset(
    (
        "163",
        "126",
        "aol",
        "disroot",
        "duck",
        "fastmail",
        "free",
        "gmail",
        "gmx",
        "googlemail",
        "hey",
        "hotmail",
        "icloud",
        "laposte",
        "live",
        "mail",
        "mailbox",
        "msn",
        "naver",
        "orange",
        "outlook",
        "posteo",
        "proton",
        "protonmail",
        "riseup",
        "sina",
        "tuta",
        "tutanota",
        "web",
        "yahoo",
        "yandex",
        "zoho",
    )
)
"""Email providers at which anyone can have an address."""


def match_organization_domain(organization: str, address: str) -> str:
    """Return an address's domain if it is named after an organisation's first words or initials, otherwise "".

    `organization` must be normalised. "harbour co-op" matches harbour.example and mail.harbour-coop.org.uk,
    but not harbour.evil.example.
    """
    domain = address.rpartition("@")[2].casefold()
    labels = domain.split(".")[:-1]
    if len(labels) > 1 and labels[-1] in _SECOND_LEVEL_LABELS:
        labels.pop()
    owner = labels[-1].replace("-", "") if labels else ""
    words = re.findall(r"\w+", organization.removeprefix("the "))
    names = {*accumulate(words), "".join(word[0] for word in words)}
    return domain if len(owner) >= _MIN_NAME_LENGTH and owner in names - _PUBLIC_PROVIDERS else ""
