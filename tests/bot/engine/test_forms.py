"""Forms, drafts and autocomplete."""

from __future__ import annotations

from dataclasses import replace
from datetime import UTC, datetime

import pytest

from bot.addresses import AccountRef
from bot.engine.adapter_support import save_paged_request
from bot.errors import ErrorCode
from bot.framework.form_limits import MAX_FIELDS, MOST_SUGGESTIONS
from bot.framework.pagination import MORE
from bot.framework.payloads import KEY_MARK
from bot.i18n import Code, Text
from bot.models.interactions import FieldType, Form, Reply, Request, RequestSource
from storage import audit
from storage.engine import idempotency
from tests.support import sample_feature
from tests.support.harness import START, Actor, World, text_of
from tests.support.scenarios.sample_group import house, kinds, open_house


def names(form: Form) -> list[str]:
    return [field.name for field in form.fields]


def value(form: Form, name: str) -> str:
    return next(field.value for field in form.fields if field.name == name)


# Opening a form


async def test_what_is_missing_is_asked_for_and_what_was_said_is_kept(tearoom: World) -> None:
    _, ben = await open_house(tearoom)
    form = await ben.opens("/tea brew 3 notes:strong")
    assert form.path == "tea brew"
    assert names(form) == ["strength", "title", "sort", "notes"]
    assert value(form, "strength") == "3"
    result = await ben.fills(form, title="Morning")
    assert result.text == "Morning · 3 · black · False ·  · 0 · nobody · strong"


async def test_what_a_form_sends_overrides_what_was_said(tearoom: World) -> None:
    _, ben = await open_house(tearoom)
    form = await ben.opens("/tea brew 3 notes:strong")
    result = await ben.fills(form, title="Morning", strength="1", notes="")
    assert result.text == "Morning · 1 · black · False ·  · 0 · nobody · "


async def test_rights_come_before_anything_is_shown(tearoom: World) -> None:
    await open_house(tearoom)
    zoe = tearoom.person("zoe")
    for line in ("/tea brew", "/tea brew 9", "/tea drink C-1", "/tea drink C-99", "/tea recommend"):
        reply = await tearoom.sends(zoe.request(line))
        assert isinstance(reply, Reply), line
        assert reply.why is ErrorCode.NOT_ALLOWED, line
        assert "Only members" in text_of(reply)
    request = replace(zoe.request(""), path="tea brew", source=RequestSource.SHORTCUT)
    shown = await tearoom.app.engine.form(request)
    assert isinstance(shown, Reply)
    assert shown.why is ErrorCode.NOT_ALLOWED


async def test_what_fits_nothing_is_told_before_more_is_asked_for(world: World) -> None:
    ana = world.person("ana")
    await ana.says('/group create "Tea"')
    refused = await ana.says("/member role zoe")
    assert refused.why is ErrorCode.NOT_FOUND
    assert refused.text.startswith("I know nobody called “zoe” here.")
    assert (await ana.presses("Edit")).why is ErrorCode.INCOMPLETE
    assert (await ana.says("/member role ana")).why is ErrorCode.INCOMPLETE


async def test_a_shortcut_opens_a_form_that_is_filled_as_far_as_it_is_known(tearoom: World) -> None:
    _, ben = await open_house(tearoom)
    request = replace(
        ben.request(""),
        path="tea brew",
        source=RequestSource.SHORTCUT,
        given={"title": "Morning", "strength": "9"},
    )
    form = await tearoom.app.engine.form(request)
    assert isinstance(form, Form)
    assert value(form, "title") == "Morning"
    assert (await ben.fills(form, strength="2")).ok


async def test_a_form_has_five_fields_at_most(tearoom: World) -> None:
    _, ben = await open_house(tearoom)
    line = "/tea brew sort:green milk:no sides:a spoons:2 notes:n until:friday with:@ana strength:2"
    form = await ben.opens(line)
    assert len(form.fields) == MAX_FIELDS
    assert names(form)[:3] == ["strength", "title", "sort"]
    # Arguments that have no field are kept, too.
    result = await ben.fills(form, title="Morning")
    assert result.text == "Morning · 2 · green · False · a · 2 · ana · n"


# Fields


def sorts(form: Form) -> dict[str, FieldType]:
    return {field.name: field.input for field in form.fields}


async def test_a_window_says_what_its_declaration_says(tearoom: World) -> None:
    _, ben = await open_house(tearoom)
    form = await ben.opens("/tea invite")
    assert (form.title, form.submit, form.question) == (Text("New tea party"), Text("Invite"), None)
    guests = form.fields[1]
    assert (guests.label, guests.hint) == (Text("Who comes?"), Text("Empty: all."))
    plain = await ben.opens("/tea brew")
    assert plain.question == Text("Brew, as you like it")
    assert (plain.fields[0].label, plain.fields[0].hint) == (
        Text("{name}", name=Code("strength")),
        Text("how strong"),
    )


async def test_the_kind_of_a_parameter_decides_the_sort_of_its_field(tearoom: World) -> None:
    ana, ben = await open_house(tearoom)
    await ana.says("/tea cup")
    assert sorts(await ben.opens("/tea invite")) == {
        "occasion": FieldType.TEXT,
        "guests": FieldType.PEOPLE,
        "starts": FieldType.DATE,
        "letter": FieldType.LONG,
        "+sealed+outdoors": FieldType.TICKS,
    }
    assert sorts(await ben.opens("/tea serve")) == {
        "who": FieldType.PERSON,
        "cup": FieldType.MENU,
        "sort": FieldType.RADIO,
        "days": FieldType.TICKS,
        "until": FieldType.DAY,
    }


async def test_what_is_known_and_what_is_usual_is_filled_in(tearoom: World) -> None:
    ana, ben = await open_house(tearoom)
    await ana.says("/tea cup")
    form = await ben.opens('/tea invite guests:"@ana, @ben" starts:"friday 15:00" sealed:yes')
    starts, guests = form.fields[2], form.fields[1]
    assert starts.at == datetime(2026, 12, 4, 15, tzinfo=UTC)
    assert [account.user for account in guests.accounts] == ["ana", "ben"]
    assert value(form, "+sealed+outdoors") == "sealed | outdoors", "outdoors is usual"
    form = await ben.opens("/tea serve cup:c-1 days:monday,tuesday")
    assert (value(form, "cup"), value(form, "days")) == ("C-1", "monday | tuesday")
    assert value(form, "sort") == "black"


async def test_what_is_picked_is_what_would_be_typed(tearoom: World) -> None:
    ana, ben = await open_house(tearoom)
    await ana.says("/tea cup")
    picked = {
        "occasion": "Spring",
        "guests": "@ana | @ben",
        "starts": "2026-12-04 15:00 UTC",
        "letter": "Come!",
        "+sealed+outdoors": "sealed",
    }
    result = await ben.fills(await ben.opens("/tea invite"), **picked)
    assert result.text == "Spring · ['ana', 'ben'] · 2026-12-04 15:00:00+00:00 · Come! · True · False"
    form = await ben.opens("/tea serve")
    result = await ben.fills(form, who="@ana", cup="C-1", sort="green", days="monday | friday")
    assert result.why is ErrorCode.MALFORMED, "nobody drinks tea on friday"
    result = await ben.fills(form, who="@ana", cup="C-1", sort="green", days="monday", until="2026-12-08")
    assert result.text == "ana · 1 · green · ['monday'] · 2026-12-08 23:59:00+00:00"


async def test_a_feature_can_ask_for_one_value_in_several_fields(tearoom: World) -> None:
    _, ben = await open_house(tearoom)
    form = await ben.opens("/tea rank")
    assert (form.title, form.question) == (Text("Rank teas"), Text("Which tea is best?"))
    assert names(form) == ["order 1", "order 2", "order 3"]
    result = await ben.fills(form, **{"order 1": "green", "order 2": "", "order 3": "black"})
    assert result.text == "['green', 'black']"
    wrong = await ben.fills(form, **{"order 1": "green", "order 2": "coffee"})
    assert wrong.why is ErrorCode.MALFORMED
    again = await edit(tearoom, ben, wrong.text)
    assert isinstance(again, Form)
    assert again.fields[0].fault is not None


async def test_what_no_picker_can_hold_stays_as_it_was_typed(tearoom: World) -> None:
    _, ben = await open_house(tearoom)
    result = await ben.says("/tea invite “Spring” starts:asap guests:Nobody")
    assert result.why is ErrorCode.MALFORMED
    form = await edit(tearoom, ben, result.text)
    assert isinstance(form, Form)
    fields = {field.name: field for field in form.fields}
    assert (fields["starts"].input, fields["starts"].value) == (FieldType.TEXT, "asap")
    assert (fields["guests"].input, fields["guests"].value) == (FieldType.TEXT, "Nobody")
    assert all(fields[name].fault is not None for name in ("starts", "guests"))


# Validation errors


async def test_faults_open_the_form_again_with_the_wrong_field_first(tearoom: World) -> None:
    _, ben = await open_house(tearoom)
    result = await ben.says("/tea brew 9 Strong sort:green spoons:3")
    assert result.why is ErrorCode.MALFORMED
    reply = await edit(tearoom, ben, result.text)
    assert isinstance(reply, Form)
    assert set(names(reply)) >= {"strength", "title", "sort", "spoons"}
    assert value(reply, "strength") == "9"
    assert (await ben.fills(reply, strength="2", spoons="4")).ok


async def edit(world: World, who: Actor, _told: str) -> Reply | Form:
    """Click `Edit` on the latest error and return the engine's raw response."""
    match = world.stage._button(who.name, "Edit", "")
    assert match is not None, "there is no button to edit with"
    button, message = match
    return await world.sends(world.stage.callers.presses(who.name, button, message.place, None))


async def test_a_form_may_come_back_wrong_many_times(tearoom: World) -> None:
    _, ben = await open_house(tearoom)
    form = await ben.opens("/tea brew notes:kept")
    for wrong in ("9", "none", "-1"):
        result = await ben.fills(form, title="Morning", strength=wrong)
        assert result.why is ErrorCode.MALFORMED
        assert "Edit" in result.text
        again = await edit(tearoom, ben, result.text)
        assert isinstance(again, Form)
        assert value(again, "strength") == wrong
        assert value(again, "title") == "Morning"
        form = again
    result = await ben.fills(form, strength="2")
    assert result.text == "Morning · 2 · black · False ·  · 0 · nobody · kept"


# Drafts


async def test_what_only_reads_is_done_again_for_another_page(world: World) -> None:
    """This holds for every request source, including a button that refers to an entity by its key."""
    ana, ben = world.people("ana", "ben")
    await ana.says('/group create "Tea"')
    await ana.says("/member join government")
    await ana.says('/poll open "Adopt it?"')
    engine = world.app.engine
    line_request = ana.request("/poll show p-1")
    card = world.stage._button("ana", "Details", "P-1")
    assert card is not None
    click = world.stage.callers.presses("ana", card[0], card[1].place, None)
    submitted = replace(
        click,
        id="form",
        given={},
        source=RequestSource.FORM,
        path="",
        draft=await save_paged_request(engine, click),
    )
    next_page = line_request
    for request in (line_request, click, submitted):
        key = await save_paged_request(engine, request)
        next_page = replace(click, id="more", path=MORE, given={"draft": key, "page": "2"})
        assert await save_paged_request(engine, next_page) == key
        await world.restarts()
        engine = world.app.engine
        reply = await world.sends(next_page)
        assert isinstance(reply, Reply)
        assert reply.accepted
        assert text_of(reply) == text_of(await world.sends(request))
        stolen = await world.sends(replace(next_page, actor=ben.request("/me").actor))
        assert "This answer is too old" in text_of(stolen)
    await world.passes(days=2)
    assert "too old" in text_of(await world.sends(next_page))
    assert await save_paged_request(engine, next_page) == ""
    for other in (ana.request('/poll open "Again?"'), ana.request("/no such thing")):
        assert await save_paged_request(engine, other) == "", "only what reads is done again"


async def test_a_button_that_misses_a_word_asks_for_it_and_keeps_what_was_chosen(tearoom: World) -> None:
    ana, ben = await open_house(tearoom)
    await ana.says("/tea cup")
    key = sample_feature.Cup(await house(tearoom), 1).key
    given = {"group": str(await house(tearoom)), "cup": key}
    who = AccountRef("console", "local", "ben")
    click = Request(
        "1", who, sample_feature.channel("@ben"), RequestSource.PRESS, path="tea recommend", given=given
    )
    form = await tearoom.sends(click)
    assert isinstance(form, Form)
    assert names(form) == ["words"]
    assert key not in text_of(form)
    assert (await ben.fills(form, "dm", words="malty")).text == "C-1: malty"


async def test_a_draft_survives_a_restart(tearoom: World) -> None:
    _, ben = await open_house(tearoom)
    form = await ben.opens("/tea brew 2 sort:green")
    await tearoom.restarts()
    assert (await ben.fills(form, title="Morning")).ok


async def test_a_draft_is_its_author_s_alone(tearoom: World) -> None:
    ana, ben = await open_house(tearoom)
    form = await ben.opens("/tea brew 2")
    result = await ana.fills(form, title="Morning")
    assert result.why is ErrorCode.NOT_FOUND
    assert "too old, or somebody else's" in result.text
    assert (await ben.fills(form, title="Morning")).ok
    forged = await tearoom.app.engine.form(replace(ana.request(""), path="tea brew", draft=form.draft))
    assert isinstance(forged, Form)
    assert forged.draft != form.draft
    assert (await ben.fills(form, title="Morning")).ok


@pytest.mark.parametrize(("hours", "ok"), [(23.9, True), (24.1, False)])
async def test_a_draft_lives_for_a_day(tearoom: World, hours: float, ok: bool) -> None:
    _, ben = await open_house(tearoom)
    form = await ben.opens("/tea brew 2")
    await tearoom.passes(hours=hours)
    await tearoom.app.jobs.purge_expired(tearoom.now)
    result = await ben.fills(form, title="Morning")
    assert result.ok == ok
    if not ok:
        assert result.why is ErrorCode.NOT_FOUND
        assert "start the command again" in result.text


async def test_rights_are_checked_again_when_the_form_comes_back(tearoom: World) -> None:
    _ana, ben = await open_house(tearoom)
    form = await ben.opens("/tea brew 2")
    await tearoom.app.store.write(lambda tx: unseat(tx, "ben"))
    result = await ben.fills(form, title="Morning")
    assert result.why is ErrorCode.NOT_ALLOWED
    assert "tea.brewed" not in await kinds(tearoom)


def unseat(tx: object, name: str) -> None:
    from storage.members import memberships
    from storage.session import UnitOfWork

    assert isinstance(tx, UnitOfWork)
    context = tx.context(AccountRef("console", "local", name), sample_feature.channel(), None)
    assert context.seat is not None
    memberships.end_membership(tx, context.seat.id, START)


async def test_what_may_be_secret_never_waits_in_a_draft(tearoom: World) -> None:
    ana, ben = await open_house(tearoom)
    await ana.says("/tea cup")
    form = await ben.opens("/tea recommend C-1 secret:hush")
    who = str(AccountRef("console", "local", "ben"))
    draft = await tearoom.reads(lambda tx: idempotency.draft(tx, form.draft, who, tearoom.now))
    assert draft is not None
    assert draft.given == {"cup": "C-1"}


async def test_a_form_cannot_smuggle_in_a_key(tearoom: World) -> None:
    ana, ben = await open_house(tearoom)
    await ana.says("/tea cup")
    form = await ben.opens("/tea recommend")
    result = await ben.fills(
        form, cup=KEY_MARK + sample_feature.Cup(await house(tearoom), 1).key, words="malty"
    )
    assert result.why is ErrorCode.MALFORMED
    assert "tea.recommended" not in await kinds(tearoom)


async def test_a_form_with_fields_of_its_own_is_refused(tearoom: World) -> None:
    _, ben = await open_house(tearoom)
    form = await ben.opens("/tea brew 2")
    result = await ben.fills(form, title="Morning", colour="red")
    assert result.why is ErrorCode.MALFORMED
    assert "colour" in result.text


# Autocomplete


async def test_what_fits_is_suggested(tearoom: World) -> None:
    ana, ben = await open_house(tearoom)
    await ana.says("/tea cup")
    await ana.says("/tea cup")
    assert await ben.wonders("tea drink", "cup") == ["C-1", "C-2"]
    assert await ben.wonders("tea brew", "sort", "GR") == ["green", "earl_grey"]
    assert await ben.wonders("tea brew", "milk") == ["yes", "no"]
    assert await ben.wonders("tea brew", "with", "AN") == ["ana"]
    assert await ben.wonders("tea brew", "with", "%") == ["ana", "ben"]
    assert await ben.wonders("tea brew", "title", "Mor") == []
    assert await ben.wonders("tea brew", "group", "Céy") == ["Ceylon"]
    assert await ben.wonders("tea brew", "group", "Darjeeling") == []
    assert await tearoom.person("zoe").wonders("tea brew", "group") == [], "only one's own"
    assert await ben.wonders("tea brew", "nothing") == []
    assert await ben.wonders("tea nothing", "cup") == []


async def test_nothing_is_suggested_to_those_who_may_not(tearoom: World) -> None:
    ana, ben = await open_house(tearoom)
    await ana.says("/tea cup")
    zoe = tearoom.person("zoe")
    assert await zoe.wonders("tea drink", "cup") == []
    assert await zoe.wonders("tea brew", "with", "a") == []
    assert await ben.wonders("tea drink", "cup", "", "#elsewhere") == []
    assert await ben.wonders("tea drink", "cup", "", "#elsewhere", group="ceylon") == ["C-1"]
    assert await zoe.wonders("tea drink", "cup", "", "#elsewhere", group="ceylon") == []
    assert await ben.wonders("tea whistle", "cup") == []


async def test_at_most_as_many_are_suggested_as_fit(tearoom: World) -> None:
    ana, ben = await open_house(tearoom)
    for _ in range(MOST_SUGGESTIONS + 2):
        await tearoom.sends(ana.request("/tea cup"))
    assert len(await ben.wonders("tea drink", "cup")) == MOST_SUGGESTIONS
    form = await ben.opens("/tea serve")
    assert sorts(form)["cup"] is FieldType.TEXT, "there may be more of them"


@pytest.mark.parametrize("text", ["\x00", "\ud800", "x" * 100_000, "'; DROP TABLE seat; --", "\\", "@"])
async def test_whatever_is_typed_suggesting_never_fails(
    tearoom: World, text: str, caplog: pytest.LogCaptureFixture
) -> None:
    ana, _ = await open_house(tearoom)
    await ana.says("/tea cup")
    for param in ("with", "sort", "until", "spoons"):
        assert isinstance(await ana.wonders("tea brew", param, text), list)
    assert await ana.wonders("tea drink", "cup", text) == ["C-1"]
    assert "no suggestions for" not in caplog.text
    assert isinstance(await tearoom.reads(lambda tx: audit.get_head(tx, 1)), tuple)
