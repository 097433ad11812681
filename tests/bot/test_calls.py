"""Typed buttons and menus, and the check that features use no others."""

from datetime import datetime
from fractions import Fraction
from functools import partial

import pytest

from adapters.common import command_paths
from bot.framework.calls import SELECTED, button_for, by_number, select_for, undo_buttons_for, unparsed
from bot.framework.payloads import encode_payload
from bot.framework.undo_marks import UndoGuard
from bot.i18n import Text
from bot.ids import ParticipantNumber
from commands import FEATURES
from commands.community.members.commands import SetAbsence
from commands.polls.commands.opening import OpenPoll
from commands.polls.commands.voting import CastVote

LABEL = Text("Vote")


def test_button_carries_group_arguments_and_flags() -> None:
    button = button_for(
        LABEL, partial(CastVote, poll=unparsed("k"), for_=by_number(ParticipantNumber(7))), 3, open_form=True
    )

    assert encode_payload(button.path, button.values) == "1~poll.vote~group=3~poll=k~for=#7~window=yes"


def test_times_are_in_utc_and_none_is_left_out() -> None:
    until = datetime.fromisoformat("2027-01-05T09:30+02:00")
    button = button_for(LABEL, partial(SetAbsence, who=None, until=until, cancel=False))

    assert dict(button.values) == {"until": "2027-01-05T07:30Z", "cancel": "no"}


def test_value_without_a_text_form_is_rejected() -> None:
    with pytest.raises(TypeError, match="Fraction has no text form"):
        button_for(LABEL, partial(OpenPoll, quorum=Fraction(1, 2)))


def test_menu_supplies_the_selected_argument() -> None:
    menu = select_for(LABEL, partial(CastVote, choice=SELECTED), 3, [(Text("Yes"), "yes")])

    assert menu.make_option_button(menu.options[0]) == button_for(Text("Yes"), partial(CastVote, choice="yes"), 3)


def test_undo_is_left_out_if_its_arguments_do_not_fit() -> None:
    assert undo_buttons_for(partial(CastVote, reason="short"), 3, UndoGuard.ITEM)
    assert not undo_buttons_for(partial(CastVote, reason="long" * 25), 3, UndoGuard.ITEM)


def test_adapters_name_only_existing_commands() -> None:
    named = {path for name, path in vars(command_paths).items() if name.endswith("_PATH")}

    assert named <= {handler.command.path for feature in FEATURES for handler in feature.commands}
