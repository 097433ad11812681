"""Invalid polls and votes: each error says what is wrong and what to do, and changes nothing."""

from __future__ import annotations

from datetime import timedelta

import pytest

from bot.addresses import AccountRef, ChannelRef
from bot.errors import CommandError, ErrorCode
from bot.framework.context import CommandContext
from bot.i18n import Text
from bot.models.interactions import Reply, Request, RequestSource, UserLocale
from bot.models.members import Role
from commands.polls.commands import Open
from commands.polls.handlers.opening.validation import draft
from storage.members import memberships
from storage.polls import polls
from storage.session import UnitOfWork
from tests.support.harness import World, text_of
from tests.support.scenarios.poll_group import at_once, entries, four

LONG = "x" * 3000


async def test_a_poll_that_cannot_be_opened(world: World) -> None:
    ana, *_ = await four(world)
    before = await entries(world)
    for line, field, expected in [
        ("Where? method:choice", "options", "two answers at least"),
        ("Where? options:Geneva", "options", "two answers at least"),
        ('Where? options:"Geneva | geneva"', "options", "read alike: Geneva and geneva"),
        ('Where? options:"#1 | #2"', "options", "look like numbers"),
        ('Adopt? method:vote options:"a | b"', "options", "answers of its own"),
        ("Adopt? method:lottery", "method", "“lottery” is not possible here. Choose one of vote, choice"),
        ("Adopt? closes:2026-11-30", "closes", "Mon 30 Nov, 23:59 has passed. Choose a later time."),
        ("Adopt? closes:now", "closes", "has passed"),
        ('Adopt? opens:"in 3 days" closes:"in 2 days"', "closes", "before it opens"),
        ("Adopt? opens:yesterday", "opens", "has passed"),
        ('Adopt? opens:"in 500 days"', "opens", "opens within 400 days"),
        ('Adopt? closes:"in 30 seconds"', "closes", "open for a minute at least"),
        ('Adopt? closes:"in 401 days"', "closes", "open for 400 days at most"),
        ("Adopt? quorum:150%", "quorum", "how many must vote"),
        ("Adopt? quorum:9", "quorum", "Only 4 people can vote here"),
        ("Adopt? group_quorum:3/2", "group_quorum", "Write a share of the members"),
        ("Adopt? threshold:1.1", "threshold", "how much is enough"),
        ("Adopt? group_threshold:lots", "group_threshold", "how much is enough"),
        ("Adopt? link:javascript:alert(1)", "link", "starts with https://"),
        ('Adopt? link:"https://example.org/a b"', "link", "starts with https://"),
        ("Adopt? secret:perhaps", "secret", "“perhaps” is neither yes nor no."),
        (f'"{LONG}"', "question", "300 fit."),
        ('"Adopt\x07?"', "question", "control characters"),
    ]:
        response = await ana.says(f"/poll open question:{line}")
        assert response.why is ErrorCode.MALFORMED, line
        assert expected in response.text
        assert isinstance(world.answer, Reply)
        assert [error.field for error in world.answer.faults] == [field]
        assert await entries(world) == before


async def test_all_faults_of_a_poll_are_told_together(world: World) -> None:
    ana, *_ = await four(world)
    response = await ana.says('/poll open "Where?" options:Geneva closes:yesterday link:nowhere')
    for expected in ("two answers", "has passed", "starts with https://"):
        assert expected in response.text


async def test_consent_is_never_secret(world: World) -> None:
    ana, *_ = await four(world)
    response = await ana.says('/poll open "Adopt?" secret:yes method:consent')
    assert response.text.startswith("This way of voting is by name. Leave out secret:yes.")
    assert "poll.opened" not in await entries(world)


async def test_a_poll_without_anybody_on_the_roll(world: World) -> None:
    """A proposer can normally vote, but an empty roll must never be taken to mean everyone."""
    await four(world)
    await observing(world)

    def get_error_text(tx: UnitOfWork) -> str:
        context = tx.context(
            AccountRef("console", "local", "ana"), ChannelRef("console", "local", "main"), None
        )
        assert context.person is not None
        ctx = CommandContext(
            tx=tx,
            now=world.now,
            request=world.person("ana").request('/poll open "Adopt?"'),
            person=context.person,
            locale=UserLocale(),
            generate_key=lambda: "key",
            registry=world.app.engine.registry,
            group_or_none=context.group,
            membership_or_none=context.seat,
        )
        with pytest.raises(CommandError) as raised:
            draft(ctx, Open(question="Adopt?"))
        return raised.value.text.source if isinstance(raised.value.text, Text) else ""

    assert (await world.reads(get_error_text)).startswith("Nobody can vote here yet")


async def test_a_scheduled_poll_that_nobody_could_vote_in_is_withdrawn(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/poll open "Adopt?" opens:"in 2 days"')
    await observing(world)
    message = (await world.passes(days=2)).post()
    assert "Cancelled. Nobody could have voted." in message
    assert await entries(world, "P-1") == ["poll.scheduled", "poll.dropped"]


async def observing(world: World) -> None:
    """Make every member an observer, which no command allows."""

    def update_roles(tx: UnitOfWork) -> None:
        for membership in memberships.list_current(tx, 1):
            memberships.get_row(tx, membership.id).role = Role.OBSERVER

    await world.app.store.write(update_roles)


async def test_a_member_does_not_open_polls_where_facilitators_do(world: World) -> None:
    ana, ben, *_ = await four(world)
    assert (await ana.says("/group charter propose balanced")).ok
    response = await ben.says('/poll open "Adopt?"')
    assert response.why is ErrorCode.NOT_ALLOWED
    assert "facilitator" in response.text


async def test_what_a_member_cannot_do(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says('/poll open "Adopt?"')
    before = await entries(world)
    for line, code, expected in [
        ("/poll vote P-1 maybe", ErrorCode.INCOMPLETE, "Choose from yes, no and abstain"),
        ("/poll vote P-9 yes", ErrorCode.NOT_FOUND, "There is no poll “P-9” in this group"),
        ("/poll vote draft yes", ErrorCode.INCOMPLETE, "This is not an answer here"),
        ("/poll vote P-1", ErrorCode.INCOMPLETE, "choice"),
        (f'/poll vote P-1 yes reason:"{LONG}"', ErrorCode.MALFORMED, "2,000 fit."),
        ("/poll vote P-1 none", ErrorCode.CONFLICT, "You have not voted on this yet"),
        ("/poll close P-1", ErrorCode.NOT_ALLOWED, "facilitator"),
    ]:
        response = await ben.says(line)
        assert response.why is code, line
        assert expected in response.text
        assert await entries(world) == before


async def test_a_stranger_is_not_on_the_roll(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/poll open "Adopt?"')
    # New members can vote until the first poll has closed.
    response = await world.person("zoe").says("/poll vote P-1 yes")
    assert response.why is ErrorCode.NOT_ALLOWED
    assert response.text.startswith("You vote yes. Whom do you represent?")
    assert "Whom do you represent?" in (await world.person("zoe").says('/object P-1 "Too early"')).text
    await world.passes(days=8)
    await ana.says('/poll open "Again?"')
    response = await world.person("zoe").says("/poll vote P-2 yes")
    assert response.text == "This poll opened before you joined.\n[1] Join for the next one"


async def test_who_leaves_and_joins_again_stands_on_the_roll_once(world: World) -> None:
    ana, ben = world.people("ana", "ben")
    await ana.says('/group create "Tea" rules:majority')
    await ben.says("/join")
    await ana.says('/poll "Where?" Nairobi, Geneva "friday"')
    await ben.says("/vote P-1 Geneva")
    await ben.says("/member leave")
    await ben.says("/join")
    assert "Changed: you now vote Nairobi." in (await ben.says("/vote P-1 Nairobi")).text
    assert "Votes so far: 1 of 2" in (await ana.says("/poll P-1")).text


async def test_observers_and_waiting_seats_are_not_on_the_roll(world: World) -> None:
    ana, *_ = await four(world)
    eve = world.person("eve")
    await eve.says("/member join government role:observer")
    opened = await ana.says('/poll open "Adopt?"')
    assert "4 people can vote" in opened.text
    assert (await eve.says("/poll vote P-1 yes")).why is ErrorCode.NOT_ALLOWED


async def test_a_poll_of_another_group_is_no_such_poll(world: World) -> None:
    ana, *_ = await four(world)
    zoe = world.person("zoe")
    await zoe.says('/group create "Coffee"', "#coffee")
    for _ in range(3):
        await zoe.says('/poll open "Beans?"', "#coffee")
    await ana.says('/poll open "Adopt?"')
    for verb in ("vote P-3 yes", "show P-3", 'withdraw P-3 "no"'):
        other = await ana.says(f"/poll {verb}")
        missing = await ana.says(f"/poll {verb.replace('P-3', 'P-4')}")
        assert other.why is ErrorCode.NOT_FOUND
        assert other.text.replace("P-3", "P-4") == missing.text


async def test_a_button_of_another_group_is_no_such_poll(world: World) -> None:
    ana, *_ = await four(world)
    zoe = world.person("zoe")
    await zoe.says('/group create "Coffee"', "#coffee")
    await zoe.says('/poll open "Beans?"', "#coffee")
    await ana.says('/poll open "Adopt?"')
    coffee, tea = await _keys(world)
    for key in (coffee, "nothing"):
        response = await _presses(world, "ana", group="1", poll=key)
        assert response.why is ErrorCode.NOT_FOUND
        assert "That poll is not in this group" in text_of(response)
    assert (await _presses(world, "ana", group="1", poll=tea)).accepted


async def _keys(world: World) -> tuple[str, str]:
    """Return the keys of the first polls of group 2 (empty if it has none) and of group 1."""

    def query(tx: UnitOfWork) -> tuple[str, str]:
        tea, coffee = (polls.find_by_number(tx, group, 1, None) for group in (1, 2))
        assert tea is not None
        return coffee.key if coffee else "", tea.key

    return await world.reads(query)


async def _presses(world: World, name: str, **given: str) -> Reply:
    request = Request(
        id=world.stage.callers.next_id(),
        actor=AccountRef("console", "local", name),
        channel=ChannelRef("console", "local", "main"),
        source=RequestSource.PRESS,
        path="poll vote",
        given={**given, "choice": "yes"},
    )
    response = await world.sends(request)
    assert isinstance(response, Reply)
    return response


async def test_an_old_button_after_the_close_says_when_it_closed(world: World) -> None:
    ana, *_ = await four(world)
    opened = await ana.says('/poll open "Adopt?"')
    assert "[1] Yes" in opened.post()
    _, key = await _keys(world)
    await world.passes(days=7)
    response = await _presses(world, "ben", group="1", poll=key)
    assert response.why is ErrorCode.CONFLICT
    assert "Too late: this poll closed Tue 8 Dec, 09:00" in text_of(response)


async def test_an_objection_needs_its_reason(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says('/poll open "Adopt?" method:consent')
    response = await ben.says("/poll vote P-1 object")
    assert response.why is ErrorCode.MALFORMED
    assert "An objection needs its reason" in response.text
    assert "Votes so far: 0 of 4" in (await ben.says("/poll show P-1")).text


async def test_a_scheduled_poll_takes_no_ballots_and_shows_no_roll(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says('/poll open "Adopt?" opens:"in 2 days"')
    assert (await ben.says("/poll vote P-1 yes")).why is ErrorCode.CONFLICT
    assert "fixed when voting opens" in (await ben.says("/poll P-1 voters")).text
    for line in ("/poll close P-1", "/poll nudge P-1", '/poll extend P-1 "in 9 days" "more time"'):
        response = await ana.says(line)
        assert response.why is ErrorCode.CONFLICT
        assert "Voting opens" in response.text


async def test_nothing_but_the_result_is_possible_once_the_time_has_passed(world: World) -> None:
    ana, ben, cleo, *_ = await four(world)
    await ana.says('/poll open "Adopt?" closes:"in 2 hours"')
    for voter in (ben, cleo):
        await voter.says("/poll vote P-1 no")
    close = world.now + timedelta(hours=2)
    lines = (
        '/poll withdraw P-1 "it goes wrong"',
        '/poll extend P-1 "in 3 days" "it goes wrong"',
        '/poll amend P-1 reason:"it goes wrong" question:Other?',
        "/poll nudge P-1",
    )
    for line in lines:
        response = await at_once(world, close, ana, line)
        assert isinstance(response, Reply)
        assert response.why is ErrorCode.CONFLICT, text_of(response)
    assert (await world.passes(hours=0)).outcome().startswith("Did not pass")


async def test_what_follows_an_answer_is_its_reason(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/poll open "Adopt?" closes:"in 2 days"')
    response = await ana.says('/poll vote P-1 no "because it costs too much"')
    assert "Saved: “because it costs too much”" in response.text


async def test_the_same_question_is_not_opened_twice(world: World) -> None:
    ana, *_ = await four(world)
    assert (await ana.says('/poll "Tea?"')).ok
    response = await ana.says('/poll "tea?"')
    assert response.why is ErrorCode.CONFLICT
    assert "This question is open already." in response.text
    assert (await ana.says('/poll "Tea?" "Green" "Black"')).ok, "it has other answers"
    assert (await ana.says('/poll "Tea?" "green" "black"')).why is ErrorCode.CONFLICT
    await ana.says('/poll "tea?"')
    assert "Posted: tea?" in (await ana.presses("Post anyway")).text


async def test_a_day_that_has_just_passed_is_not_taken_for_next_year(world: World) -> None:
    ana, *_ = await four(world)
    response = await ana.says('/poll "Tea?" "29 november"')
    assert response.text.startswith("Sun 29 Nov has passed. Do you mean Mon 29 Nov 2027?")
    assert "Posted: Tea?" in (await ana.presses("Mon 29 Nov 2027")).text


async def test_a_poll_that_the_rules_find_too_short_can_be_made_longer(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says("/group charter propose apache-lazy-consensus")
    rejected = await ana.says('/call "Adopt the draft" "in 2 days"')
    assert rejected.text == "The rules need 3 days. Your poll has 2 days.\n[1] Use 3 days  [2] Edit"
    await world.passes(minutes=5)
    assert "Closes Fri 4 Dec, 09:05 (in 3 days)." in (await ana.presses("Use 3 days")).post()
