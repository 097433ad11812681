"""Tests of the five states in which a member can be."""

from dataclasses import replace
from functools import partial

import pytest

from bot.domain.members import InvitationStatus
from bot.domain.notifications import MemberState, NotificationFrequency
from storage.account import notifications, reach
from storage.members import memberships
from storage.session import UnitOfWork
from tests.support.harness import START
from tests.support.scenarios.chat_and_email import open_chat_and_email_world
from tests.support.scenarios.groups import create_group


async def test_state_follows_settings_invitations_and_bounces(database_url: str) -> None:
    async with open_chat_and_email_world(database_url, START) as tea:
        await create_group(tea.world, members=dict.fromkeys(("ana", "ben", "cleo"), "government"))
        await tea.publish_page("ana", "tea")
        for name in ("eva", "finn", "gus", "hal", "ida"):
            await tea.invite("ana", name, accepts=name < "hal")
        await tea.send("ben", "/settings messages:channel")
        await tea.send("cleo", "/settings messages:off")
        await tea.send("finn", "/settings messages:channel")
        await tea.world.app.store.write(lambda tx: notifications.record_refusal(tx, tea.email_accounts["gus"], START))
        await tea.world.app.store.write(lambda tx: notifications.record_refusal(tx, tea.email_accounts["ida"], START))
        members = await tea.world.read_db(lambda tx: reach.get_member_reach(tx, 1, tea.now))
    assert {member.settings.name: member.state.value for member in members.values()} == {
        "ana": "direct",
        "ben": "mention",
        "cleo": "off",
        "eva": "direct",
        "finn": "off",
        "gus": "unreachable",
        "hal": "invited",
        "ida": "unreachable",
    }


@pytest.mark.postgres
@pytest.mark.parametrize("frequency", [NotificationFrequency.DAILY, NotificationFrequency.OFF])
async def test_count_of_invitees_agrees_with_their_states(database_url: str, frequency: NotificationFrequency) -> None:
    def count_with_status(tx: UnitOfWork, status: InvitationStatus) -> tuple[MemberState, tuple[int, int]]:
        (invitee,) = (member for member in memberships.list_current(tx, 1) if member.name == "hal")
        memberships.get_membership_row(tx, invitee.id).invitation_status = status
        settings = notifications.find_settings(tx, invitee.person_id)
        assert settings is not None
        schedule = replace(settings.schedule, frequency=frequency)
        notifications.save_settings(tx, replace(settings, schedule=schedule, has_chosen_frequency=True))
        return reach.get_member_states(tx, 1, START)[invitee.person_id], reach.count_members_without_notifications(
            tx, 1
        )

    async with open_chat_and_email_world(database_url, START) as tea:
        await create_group(tea.world)
        await tea.publish_page("ana", "tea")
        await tea.invite("ana", "hal", accepts=False)
        for status in InvitationStatus:
            state, counts = await tea.world.app.store.write(partial(count_with_status, status=status))
            if status is InvitationStatus.EXHAUSTED:  # The coordinators' inbox reports it instead.
                assert counts == (0, 0)
            else:
                assert counts == ((0, 1) if state.is_invited else (1, 0)), status
            if status in (InvitationStatus.PENDING, InvitationStatus.PAUSED):
                assert (state.is_invited, state.is_notified) == (frequency is NotificationFrequency.DAILY, False)
