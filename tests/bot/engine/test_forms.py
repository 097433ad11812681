"""Forms, drafts and autocomplete."""

from dataclasses import replace
from datetime import UTC, datetime

import pytest

from bot.addresses import AccountRef
from bot.contracts.form_fields import FieldType
from bot.contracts.interactions import Form, Reply, Request, RequestSource
from bot.engine.adapter_support import save_paged_request
from bot.errors import ErrorCode
from bot.framework.form_limits import MAX_FORM_FIELDS, MAX_MENU_OPTIONS
from bot.framework.pagination import SHOW_MORE_PATH
from bot.framework.payloads import ENTITY_KEY_PREFIX
from bot.i18n import Code, Text
from storage import audit
from storage.engine import idempotency
from tests.support.harness import START, Actor, World, format_response
from tests.support.samples import sample_feature
from tests.support.scenarios.sample_group import get_sample_group_id, list_sample_audit_kinds


def list_field_names(form: Form) -> list[str]:
    return [field.name for field in form.fields]


def get_field_value(form: Form, name: str) -> str:
    return next(field.value for field in form.fields if field.name == name)


# Opening a form


async def test_missing_argument_opens_a_prefilled_form(sample_group: list[Actor]) -> None:
    _, ben = sample_group
    form = await ben.open_form("/tea brew 3 notes:strong")
    assert form.path == "tea brew"
    assert list_field_names(form) == ["strength", "title", "sort", "notes"]
    assert get_field_value(form, "strength") == "3"
    result = await ben.submit_form(form, title="Morning")
    assert result.text == "Morning · 3 · black · False ·  · 0 · nobody · strong"


async def test_submitted_values_override_typed_arguments(sample_group: list[Actor]) -> None:
    _, ben = sample_group
    form = await ben.open_form("/tea brew 3 notes:strong")
    result = await ben.submit_form(form, title="Morning", strength="1", notes="")
    assert result.text == "Morning · 1 · black · False ·  · 0 · nobody · "


@pytest.mark.usefixtures("sample_group")
async def test_permission_is_checked_before_a_form_opens(sample_world: World) -> None:
    zoe = sample_world.get_actor("zoe")
    for line in ("/tea brew", "/tea brew 9", "/tea drink C-1", "/tea drink C-99", "/tea recommend"):
        reply = await sample_world.dispatch(zoe.make_request(line))
        assert isinstance(reply, Reply), line
        assert reply.error_code is ErrorCode.NOT_ALLOWED, line
        assert "Only members" in format_response(reply)
    request = replace(zoe.make_request(""), path="tea brew", source=RequestSource.SHORTCUT)
    shown = await sample_world.app.engine.open_form(request)
    assert isinstance(shown, Reply)
    assert shown.error_code is ErrorCode.NOT_ALLOWED


async def test_unknown_entity_is_reported_before_a_form_opens(world: World) -> None:
    ana = world.get_actor("ana")
    await ana.send('/group create "Tea"')
    refused = await ana.send("/member role zoe", expect="refusal")
    assert refused.error_code is ErrorCode.NOT_FOUND
    assert refused.text.startswith("No one called “zoe” was found.")
    assert (await ana.click("Edit", expect="prompt")).error_code is ErrorCode.INCOMPLETE
    assert (await ana.send("/member role ana", expect="prompt")).error_code is ErrorCode.INCOMPLETE


async def test_shortcut_opens_a_prefilled_form(sample_world: World, sample_group: list[Actor]) -> None:
    _, ben = sample_group
    request = replace(
        ben.make_request(""),
        path="tea brew",
        source=RequestSource.SHORTCUT,
        arguments={"title": "Morning", "strength": "9"},
    )
    form = await sample_world.app.engine.open_form(request)
    assert isinstance(form, Form)
    assert get_field_value(form, "title") == "Morning"
    await ben.submit_form(form, strength="2")


async def test_form_has_at_most_five_fields(sample_group: list[Actor]) -> None:
    _, ben = sample_group
    line = "/tea brew sort:green milk:no sides:a spoons:2 notes:n until:friday with:@ana strength:2"
    form = await ben.open_form(line)
    assert len(form.fields) == MAX_FORM_FIELDS
    assert list_field_names(form)[:3] == ["strength", "title", "sort"]
    # Arguments that have no field are kept, too.
    result = await ben.submit_form(form, title="Morning")
    assert result.text == "Morning · 2 · green · False · a · 2 · ana · n"


# Fields


def map_field_types(form: Form) -> dict[str, FieldType]:
    return {field.name: field.field_type for field in form.fields}


async def test_form_uses_the_declared_texts(sample_group: list[Actor]) -> None:
    _, ben = sample_group
    form = await ben.open_form("/tea invite")
    assert (form.title, form.submit_label, form.subtitle) == (Text("New tea party"), Text("Invite"), None)
    guests = form.fields[1]
    assert (guests.label, guests.hint) == (Text("Who comes?"), Text("Empty: all."))
    plain = await ben.open_form("/tea brew")
    assert plain.subtitle == Text("Brew, as you like it")
    assert (plain.fields[0].label, plain.fields[0].hint) == (
        Text("{name}", name=Code("strength")),
        Text("how strong"),
    )


async def test_parameter_type_determines_the_field_type(sample_group: list[Actor]) -> None:
    ana, ben = sample_group
    await ana.send("/tea cup")
    assert map_field_types(await ben.open_form("/tea invite")) == {
        "occasion": FieldType.TEXT,
        "guests": FieldType.PEOPLE,
        "starts": FieldType.DATETIME,
        "letter": FieldType.LONG_TEXT,
        "+sealed+outdoors": FieldType.CHECKBOXES,
    }
    assert map_field_types(await ben.open_form("/tea serve")) == {
        "who": FieldType.PERSON,
        "cup": FieldType.SELECT,
        "sort": FieldType.RADIO,
        "days": FieldType.CHECKBOXES,
        "until": FieldType.DAY,
    }


async def test_arguments_and_defaults_are_prefilled(sample_group: list[Actor]) -> None:
    ana, ben = sample_group
    await ana.send("/tea cup")
    form = await ben.open_form('/tea invite guests:"@ana, @ben" starts:"friday 15:00" sealed:yes')
    starts, guests = form.fields[2], form.fields[1]
    assert starts.initial_datetime == datetime(2026, 12, 4, 15, tzinfo=UTC)
    assert [account.user for account in guests.accounts] == ["ana", "ben"]
    assert get_field_value(form, "+sealed+outdoors") == "sealed | outdoors", "outdoors is usual"
    form = await ben.open_form("/tea serve cup:c-1 days:monday,tuesday")
    assert (get_field_value(form, "cup"), get_field_value(form, "days")) == ("C-1", "monday | tuesday")
    assert get_field_value(form, "sort") == "black"


async def test_picked_values_are_parsed_like_typed_ones(sample_group: list[Actor]) -> None:
    ana, ben = sample_group
    await ana.send("/tea cup")
    picked = {
        "occasion": "Spring",
        "guests": "@ana | @ben",
        "starts": "2026-12-04 15:00 UTC",
        "letter": "Come!",
        "+sealed+outdoors": "sealed",
    }
    result = await ben.submit_form(await ben.open_form("/tea invite"), **picked)
    assert result.text == "Spring · ['ana', 'ben'] · 2026-12-04 15:00:00+00:00 · Come! · True · False"
    form = await ben.open_form("/tea serve")
    result = await ben.submit_form(form, who="@ana", cup="C-1", sort="green", days="monday | friday", expect="refusal")
    assert result.error_code is ErrorCode.MALFORMED, "nobody drinks tea on friday"
    result = await ben.submit_form(form, who="@ana", cup="C-1", sort="green", days="monday", until="2026-12-08")
    assert result.text == "ana · 1 · green · ['monday'] · 2026-12-08 23:59:00+00:00"


async def test_one_parameter_can_span_several_fields(sample_world: World, sample_group: list[Actor]) -> None:
    _, ben = sample_group
    form = await ben.open_form("/tea rank")
    assert (form.title, form.subtitle) == (Text("Rank teas"), Text("Which tea is best?"))
    assert list_field_names(form) == ["order 1", "order 2", "order 3"]
    result = await ben.submit_form(form, **{"order 1": "green", "order 2": "", "order 3": "black"})
    assert result.text == "['green', 'black']"
    wrong = await ben.submit_form(form, **{"order 1": "green", "order 2": "coffee"}, expect="refusal")
    assert wrong.error_code is ErrorCode.MALFORMED
    again = await click_edit(sample_world, ben, wrong.text)
    assert isinstance(again, Form)
    assert again.fields[0].error is not None


async def test_invalid_picker_value_falls_back_to_a_text_field(sample_world: World, sample_group: list[Actor]) -> None:
    _, ben = sample_group
    result = await ben.send("/tea invite “Spring” starts:asap guests:Nobody", expect="refusal")
    assert result.error_code is ErrorCode.MALFORMED
    form = await click_edit(sample_world, ben, result.text)
    assert isinstance(form, Form)
    fields = {field.name: field for field in form.fields}
    assert (fields["starts"].field_type, fields["starts"].value) == (FieldType.TEXT, "asap")
    assert (fields["guests"].field_type, fields["guests"].value) == (FieldType.TEXT, "Nobody")
    assert all(fields[name].error is not None for name in ("starts", "guests"))


# Validation errors


async def test_validation_error_reopens_the_form_with_its_values(
    sample_world: World, sample_group: list[Actor]
) -> None:
    _, ben = sample_group
    result = await ben.send("/tea brew 9 Strong sort:green spoons:3", expect="refusal")
    assert result.error_code is ErrorCode.MALFORMED
    reply = await click_edit(sample_world, ben, result.text)
    assert isinstance(reply, Form)
    assert set(list_field_names(reply)) >= {"strength", "title", "sort", "spoons"}
    assert get_field_value(reply, "strength") == "9"
    await ben.submit_form(reply, strength="2", spoons="4")


async def click_edit(world: World, actor: Actor, _text: str) -> Reply | Form:
    """Click `Edit` on the latest error and return the engine's raw response."""
    match = world.simulation._find_button(actor.name, "Edit", "")
    assert match is not None, "there is no button to edit with"
    button, message = match
    return await world.dispatch(world.simulation.users.make_click_request(actor.name, button, message.channel))


async def test_form_keeps_its_values_through_repeated_errors(sample_world: World, sample_group: list[Actor]) -> None:
    _, ben = sample_group
    form = await ben.open_form("/tea brew notes:kept")
    for wrong in ("9", "none", "-1"):
        result = await ben.submit_form(form, title="Morning", strength=wrong, expect="refusal")
        assert result.error_code is ErrorCode.MALFORMED
        assert "Edit" in result.text
        again = await click_edit(sample_world, ben, result.text)
        assert isinstance(again, Form)
        assert get_field_value(again, "strength") == wrong
        assert get_field_value(again, "title") == "Morning"
        form = again
    result = await ben.submit_form(form, strength="2")
    assert result.text == "Morning · 2 · black · False ·  · 0 · nobody · kept"


# Drafts


async def test_read_only_command_is_rerun_for_the_next_page(world: World) -> None:
    """This holds for every request source, including a button that refers to an entity by its key."""
    ana, ben = world.get_actors("ana", "ben")
    await ana.send('/group create "Tea"')
    await ana.send("/member join government")
    await ana.send('/poll open "Adopt it?"')
    engine = world.app.engine
    line_request = ana.make_request("/poll show p-1")
    card = world.simulation._find_button("ana", "Details", "P-1")
    assert card is not None
    click = world.simulation.users.make_click_request("ana", card[0], card[1].channel)
    submitted = replace(
        click,
        id="form",
        arguments={},
        source=RequestSource.FORM,
        path="",
        draft_key=await save_paged_request(engine, click),
    )
    next_page = line_request
    for request in (line_request, click, submitted):
        key = await save_paged_request(engine, request)
        next_page = replace(click, id="more", path=SHOW_MORE_PATH, arguments={"draft": key, "page": "2"})
        assert await save_paged_request(engine, next_page) == key
        await world.restart()
        engine = world.app.engine
        reply = await world.dispatch(next_page)
        assert isinstance(reply, Reply)
        assert reply.is_successful
        assert format_response(reply) == format_response(await world.dispatch(request))
        stolen = await world.dispatch(replace(next_page, actor=ben.make_request("/inbox").actor))
        assert "This reply has expired" in format_response(stolen)
    await world.advance(days=2)
    assert "reply has expired" in format_response(await world.dispatch(next_page))
    assert await save_paged_request(engine, next_page) == ""
    for other in (ana.make_request('/poll open "Again?"'), ana.make_request("/no such thing")):
        assert await save_paged_request(engine, other) == "", "only what reads is done again"


async def test_button_with_a_missing_argument_opens_a_form_and_keeps_its_entity(
    sample_world: World, sample_group: list[Actor]
) -> None:
    ana, ben = sample_group
    await ana.send("/tea cup")
    key = sample_feature.Cup(await get_sample_group_id(sample_world), 1).key
    given = {"group": str(await get_sample_group_id(sample_world)), "cup": key}
    who = AccountRef("console", "local", "ben")
    click = Request(
        "1",
        who,
        sample_feature.make_channel("@ben"),
        RequestSource.CLICK,
        path="tea recommend",
        arguments=given,
    )
    form = await sample_world.dispatch(click)
    assert isinstance(form, Form)
    assert list_field_names(form) == ["words"]
    assert key not in format_response(form)
    assert (await ben.submit_form(form, "dm", words="malty")).text == "C-1: malty"


async def test_draft_survives_a_restart(sample_world: World, sample_group: list[Actor]) -> None:
    _, ben = sample_group
    form = await ben.open_form("/tea brew 2 sort:green")
    await sample_world.restart()
    await ben.submit_form(form, title="Morning")


async def test_only_the_author_can_submit_a_draft(sample_world: World, sample_group: list[Actor]) -> None:
    ana, ben = sample_group
    form = await ben.open_form("/tea brew 2")
    result = await ana.submit_form(form, title="Morning", expect="refusal")
    assert result.error_code is ErrorCode.NOT_FOUND
    assert "has expired or belongs to someone else" in result.text
    await ben.submit_form(form, title="Morning")
    forged = await sample_world.app.engine.open_form(
        replace(ana.make_request(""), path="tea brew", draft_key=form.draft_key)
    )
    assert isinstance(forged, Form)
    assert forged.draft_key != form.draft_key
    await ben.submit_form(form, title="Morning")


@pytest.mark.parametrize(("hours", "ok"), [(23.9, True), (24.1, False)])
async def test_draft_expires_after_a_day(
    sample_world: World, sample_group: list[Actor], hours: float, ok: bool
) -> None:
    _, ben = sample_group
    form = await ben.open_form("/tea brew 2")
    await sample_world.advance(hours=hours)
    await sample_world.app.job_queue.purge_expired(sample_world.now)
    result = await ben.submit_form(form, title="Morning", expect="success" if ok else "refusal")
    if not ok:
        assert result.error_code is ErrorCode.NOT_FOUND
        assert "run the command again" in result.text


async def test_permission_is_checked_again_on_submission(sample_world: World, sample_group: list[Actor]) -> None:
    _ana, ben = sample_group
    form = await ben.open_form("/tea brew 2")
    await sample_world.app.store.write(lambda tx: remove_member(tx, "ben"))
    result = await ben.submit_form(form, title="Morning", expect="refusal")
    assert result.error_code is ErrorCode.INCOMPLETE, "he is asked to join first"
    assert "tea.brewed" not in await list_sample_audit_kinds(sample_world)


def remove_member(tx: object, name: str) -> None:
    from storage.members import membership_changes
    from storage.session import UnitOfWork

    assert isinstance(tx, UnitOfWork)
    context = tx.load_caller_info(AccountRef("console", "local", name), sample_feature.make_channel(), None)
    assert context.membership is not None
    membership_changes.end_membership(tx, context.membership.id, START)


async def test_secret_argument_is_not_stored_in_a_draft(sample_world: World, sample_group: list[Actor]) -> None:
    ana, ben = sample_group
    await ana.send("/tea cup")
    form = await ben.open_form("/tea recommend C-1 secret:hush")
    who = AccountRef("console", "local", "ben")
    draft = await sample_world.read_db(lambda tx: idempotency.find_draft(tx, form.draft_key, who, sample_world.now))
    assert draft is not None
    assert draft.arguments == {"cup": "C-1"}


async def test_form_cannot_submit_a_key_marker(sample_world: World, sample_group: list[Actor]) -> None:
    ana, ben = sample_group
    await ana.send("/tea cup")
    form = await ben.open_form("/tea recommend cup:1")
    result = await ben.submit_form(
        form,
        cup=ENTITY_KEY_PREFIX + sample_feature.Cup(await get_sample_group_id(sample_world), 1).key,
        words="malty",
        expect="refusal",
    )
    assert result.error_code is ErrorCode.MALFORMED
    assert "tea.recommended" not in await list_sample_audit_kinds(sample_world)


async def test_unknown_form_field_is_rejected(sample_group: list[Actor]) -> None:
    _, ben = sample_group
    form = await ben.open_form("/tea brew 2")
    result = await ben.submit_form(form, title="Morning", colour="red", expect="refusal")
    assert result.error_code is ErrorCode.MALFORMED
    assert "colour" in result.text


# Autocomplete


async def test_autocomplete_suggests_matching_values(sample_world: World, sample_group: list[Actor]) -> None:
    ana, ben = sample_group
    await ana.send("/tea cup")
    await ana.send("/tea cup")
    assert await ben.autocomplete("tea drink", "cup") == ["C-1", "C-2"]
    assert await ben.autocomplete("tea brew", "sort", "GR") == ["green", "earl_grey"]
    assert await ben.autocomplete("tea brew", "milk") == ["yes", "no"]
    assert await ben.autocomplete("tea brew", "with", "AN") == ["ana"]
    assert await ben.autocomplete("tea brew", "with", "%") == ["ana", "ben"]
    assert await ben.autocomplete("tea brew", "title", "Mor") == []
    assert await ben.autocomplete("tea brew", "group", "Céy") == ["Ceylon"]
    assert await ben.autocomplete("tea brew", "group", "Darjeeling") == []
    assert await sample_world.get_actor("zoe").autocomplete("tea brew", "group") == [], "only one's own"
    assert await ben.autocomplete("tea brew", "nothing") == []
    assert await ben.autocomplete("tea nothing", "cup") == []


async def test_autocomplete_requires_permission(sample_world: World, sample_group: list[Actor]) -> None:
    ana, ben = sample_group
    await ana.send("/tea cup")
    zoe = sample_world.get_actor("zoe")
    assert await zoe.autocomplete("tea drink", "cup") == []
    assert await zoe.autocomplete("tea brew", "with", "a") == []
    assert await ben.autocomplete("tea drink", "cup", "", "#elsewhere") == []
    assert await ben.autocomplete("tea drink", "cup", "", "#elsewhere", group="ceylon") == ["C-1"]
    assert await zoe.autocomplete("tea drink", "cup", "", "#elsewhere", group="ceylon") == []
    assert await ben.autocomplete("tea whistle", "cup") == []


async def test_number_of_suggestions_is_limited(sample_world: World, sample_group: list[Actor]) -> None:
    ana, ben = sample_group
    for _ in range(MAX_MENU_OPTIONS + 2):
        await sample_world.dispatch(ana.make_request("/tea cup"), expect="success")
    assert len(await ben.autocomplete("tea drink", "cup")) == MAX_MENU_OPTIONS
    form = await ben.open_form("/tea serve")
    assert map_field_types(form)["cup"] is FieldType.TEXT, "there may be more of them"


@pytest.mark.parametrize("text", ["\x00", "\ud800", "x" * 100_000, "'; DROP TABLE seat; --", "\\", "@"])
async def test_autocomplete_tolerates_hostile_input(
    sample_world: World, sample_group: list[Actor], text: str, caplog: pytest.LogCaptureFixture
) -> None:
    ana, _ = sample_group
    await ana.send("/tea cup")
    for param in ("with", "sort", "until", "spoons"):
        assert isinstance(await ana.autocomplete("tea brew", param, text), list)
    assert await ana.autocomplete("tea drink", "cup", text) == ["C-1"]
    assert "cannot list suggestions for" not in caplog.text
    assert isinstance(await sample_world.read_db(lambda tx: audit.get_chain_head(tx, 1)), tuple)
