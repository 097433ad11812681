"""Conversion of play scripts that use former names."""

from __future__ import annotations

import pytest

from bot.parse.command_finder import map_names_to_implied_arguments
from scripts.convert_script import convert_line, load_renames
from tests.support.chat.parsing import PARSER


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("ana dm: /me", "ana dm: /inbox"),
        ("ana: /wg poll nudge P-1", "ana: /wg poll remind P-1"),
        ('ana: /poll P-1 amend "Tea?"', 'ana: /poll edit P-1 "Tea?"'),
        ("ana: /object P-1 keep the title", "ana: /object P-1 keep the title"),
        ("ana: /P-1 withdraw", "ana: /poll cancel P-1"),
        ("ana: /rota show R-1", "ana: /rotation show R-1 section:order"),
        ("ana: /rota leave rota:R-1", "ana: /rotation optout rotation:R-1"),
        ("ana: /meeting take M-1 end", "ana: /meeting adjourn M-1"),
        ("ana: /meeting come M-1 cannot", "ana: /meeting rsvp M-1 apologies"),
        ("ana: /poll show P-1 part:parts", "ana: /poll show P-1 section:items"),
        ('ana: /object P-1 part:2 "See part:3"', 'ana: /object P-1 item:2 "See part:3"'),
        ('ana: /decision status D-1 done "It is done"', 'ana: /decision status D-1 implemented "It is done"'),
        (
            'ana: /decision status D-1 "done = 1 | stopped = 2"',
            'ana: /decision status D-1 "implemented = 1 | discontinued = 2"',
        ),
        ("ana: /group set part_of:Council until:friday", "ana: /subgroup apply Council until:friday"),
        ('ana: /glossary add word:PDP "A process"', 'ana: /glossary add term:PDP "A process"'),
    ],
)
def test_line_is_converted_once(old: str, new: str) -> None:
    assert convert_line(old) == new
    assert convert_line(new) == new


def test_renamed_buttons_are_converted() -> None:
    for old, new in load_renames("button").items():
        assert convert_line(f'ana: press "{old}" on P-1') == f'ana: press "{new}" on P-1'


def test_new_names_exist_and_old_names_do_not() -> None:
    names = {name for signature in PARSER.signatures.values() for name in map_names_to_implied_arguments(signature)}
    renames = load_renames("command")
    assert {" ".join(word for word in new.split() if ":" not in word) for new in renames.values()} <= names
    # A noun alone still lists its entities.
    assert names & renames.keys() == {"glossary", "token", "webhook"}
