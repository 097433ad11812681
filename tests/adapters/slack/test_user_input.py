"""Tests for normalising input from Slack clients, and for replies when a request cannot be served."""

import asyncio
from typing import Any

import pytest

from adapters.slack.dispatch import InteractionDispatcher
from adapters.slack.interaction import normalize_user_input
from adapters.slack.markup import WORD_JOINER
from adapters.slack.responses import NOT_INSTALLED_TEXT
from bot.ports.store import UnavailableError
from tests.adapters.slack.fake_server import FakeSlack, InjectedFault, Json
from tests.adapters.slack.harness import SlackRig
from tests.adapters.slack.users import CHANNEL, SlackUser, add_slack_user, get_button, set_user_group


@pytest.fixture
async def ana(slack: FakeSlack, rig: SlackRig) -> SlackUser:
    ana = add_slack_user(slack, rig.deliver, "ana")
    await ana.run_command('group create "Tea"')
    await ana.run_command("member join government")
    return ana


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("“Adopt…?” closes:”in 2 days”", "Adopt…?"),
        ("„Adopt?“ closes:„in 2 days“", "Adopt?"),
        ('“Adopt?" closes:»in 2 days«', "Adopt?"),
        ("\n“Adopt\u00a0it?”\ncloses:“in 2 days”\n", "Adopt it?"),
        ('"Adopt <http://readme.md|readme.md>?" closes:"in 2 days"', "Adopt readme.md?"),
        ('"Call <tel:+4930|+4930>?" closes:"in 2 days"', "Call +4930?"),
        ('"Ask <!channel> in <#C1|tea>?" closes:"in 2 days"', "Ask @channel in #tea?"),
        (f'"Adopt {WORD_JOINER}_it_{WORD_JOINER}?" closes:"in 2 days"', "Adopt _it_?"),
        (
            '"Read <https://example.org/tea|the plan>?" closes:"in 2 days"',
            "Read the plan (<https://example.org/tea>)?",
        ),
        ('"1 &lt; 2 &amp; 3?" closes:"in 2 days"', "1 < 2 & 3?"),
    ],
)
async def test_question_preserves_the_typed_text(ana: SlackUser, text: str, expected: str) -> None:
    assert "poll posted" in (await ana.run_command(f"poll open {text}")).text
    rendered = (await ana.run_command("poll show P-1")).block_text.replace(WORD_JOINER, "").replace("\u00a0", " ")
    for entity, char in (("&lt;", "<"), ("&gt;", ">"), ("&amp;", "&")):
        rendered = rendered.replace(entity, char)
    assert expected in rendered


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (":pizza: Pizza", "🍕 Pizza"),
        ("options::pizza: Pizza|:sushi: Sushi", "options:🍕 Pizza|🍣 Sushi"),
        (":+1::skin-tone-4: :thumbsup: :-1:", "👍🏽 👍 👎"),
        ("Great:tada:", "Great🎉"),
        ("reason:great:tada:", "reason:great🎉"),
        (":flag-fr: :heart: :one:", "🇫🇷 ❤️ 1️⃣"),
        (":white_check_mark: :heavy_check_mark: :x:", "✅ ✔️ ❌"),
        (":partyparrot: :tea-pot:", ":partyparrot: :tea-pot:"),
        ("10:100:20, 12:30:45, a:b", "10:100:20, 12:30:45, a:b"),
        (f":{WORD_JOINER}partyparrot:", ":partyparrot:"),
    ],
)
def test_emoji_shortcodes_are_converted(text: str, expected: str) -> None:
    assert normalize_user_input(text) == expected


async def test_positional_arguments_are_assigned_and_ambiguous_date_offers_buttons(ana: SlackUser) -> None:
    posted = await ana.run_command("poll “Lunch?” “:pizza: Pizza”, Sushi, Soup")
    assert "🍕 Pizza\\nSushi\\nSoup" in str(await ana.click_for_modal("Edit", posted))
    prompt = await ana.run_command("action “Envoyer le rapport” 01/02")
    assert "Do you mean 1 February or 2 January?" in prompt.block_text
    done = await ana.click_button("2 January", prompt)
    assert "Envoyer le rapport" in done.block_text


async def test_inexact_command_opens_a_modal_with_all_its_text(ana: SlackUser) -> None:
    await ana.run_command('poll "Where?" Rome, Lima method:ranked')
    view = await ana.open_modal("vote Rome is too far")
    assert "'initial_value': 'is too far'" in str(view)
    view = await ana.open_modal("remind me to call not friday")
    assert "'initial_value': 'call not'" in str(view)
    assert "*call*" in (await ana.submit_modal(view, {"text": "call", "when": "monday"})).block_text


async def test_mentions_in_modal_input_become_names(ana: SlackUser) -> None:
    view = await ana.open_modal("poll open")
    reply = await ana.submit_modal(view, {"question": "Shall <@U0ANA> & <!here> meet in <#C1|tea>?"})
    assert "Shall @Ana & @here meet in #tea?" in str(await ana.click_for_modal("Edit", reply))


async def test_formatting_markers_are_stripped_from_mentions(ana: SlackUser) -> None:
    reply = await ana.mention_bot('poll "Which *one*, snake_case or 2*3*4?" *Red*, _Green_')
    form = str(await ana.click_for_modal("Edit", reply))
    assert "Which one, snake_case or 2*3*4?" in form
    assert "Red\\nGreen" in form


async def test_missing_user_group_handle_is_looked_up(slack: FakeSlack, ana: SlackUser) -> None:
    set_user_group(slack, "civil", ana)
    (group_id,) = slack.user_groups
    reply = await ana.mention_bot(f'poll "Shall <!subteam^{group_id}> meet?"')
    assert "Shall @civil meet?" in str(await ana.click_for_modal("Edit", reply))


async def test_control_characters_are_rejected(ana: SlackUser) -> None:
    assert "control characters" in (await ana.run_command("poll open Tea\x00?")).text
    view = await ana.open_modal("poll open")
    ack = await ana.submit_for_ack(view, {"question": "Tea \ud83c?"})
    assert "control characters" in str(ack["errors"])


async def test_url_argument_keeps_its_scheme(ana: SlackUser) -> None:
    line = "poll open question:Tea? link:<http://example.org/tea|example.org/tea>"
    assert "poll posted" in (await ana.run_command(line)).text
    assert "<http://example.org/tea>" in (await ana.run_command("poll show P-1")).block_text


async def test_edited_mention_does_not_run_twice(ana: SlackUser) -> None:
    mention = {"type": "app_mention", "channel": CHANNEL, "ts": "1796115600.77"}
    for text, expected in (
        ('action add "Bu"', "Bu was added"),
        ('action add "Buy tea"', "Bu was added"),
        ("action list", "Bu"),
    ):
        event = ana.make_event_payload(**mention, text=f"<@U0CONVENOR> {text}")
        assert expected in (await ana.send_for_reply("events_api", event)).text
    assert (await ana.run_command("action list")).text.count("Bu") == 1


async def test_repeated_command_prefix_is_accepted(ana: SlackUser) -> None:
    for text in ("wg poll list", "/wg poll list", "/poll list"):
        assert "This group has no polls yet" in (await ana.run_command(text)).text, text


async def test_mentioned_user_is_kept_when_editing_in_a_modal(slack: FakeSlack, rig: SlackRig, ana: SlackUser) -> None:
    add_slack_user(slack, rig.deliver, "ben")
    add_slack_user(slack, rig.deliver, "dan")

    async def open_edit_modal(text: str) -> Json:
        return await ana.click_for_modal("Edit", await ana.run_command(text))

    async def submit(view: Json) -> str:
        return (await ana.submit_modal(view, {"stakeholder": "civil society"})).text

    assert await submit(await open_edit_modal("member add <@U0BEN|ben> nowhere")) == "Added: Ben (civil society)"
    # Slack rejects some users in a select, such as external ones, so a text input is used instead.
    slack.faults["views.update"].append(InjectedFault(error="invalid_arguments"))
    view = await open_edit_modal("member add <@U0DAN> nowhere")
    assert "initial_user" not in str(view)
    assert await submit(view) == "Added: Dan (civil society)"


async def test_meeting_form_changes_the_series_only_on_request(ana: SlackUser) -> None:
    await ana.run_command('meet "Call" "every thursday 14:00" link:Office')
    question = await ana.submit_modal(await ana.open_modal("meeting edit M-1"), {"link": "Hotel"})
    reply = await ana.click_button("Only this one (Thu 3 Dec)", question)
    assert "Later meetings keep the location “Office”." in reply.text
    question = await ana.submit_modal(await ana.open_modal("meeting edit M-1"), {"about": "Plenary"})
    reply = await ana.click_button("This and all later ones", question)
    assert "Later meetings now have the subject “Plenary”." in reply.text


@pytest.mark.parametrize("time", ["to friday", "by 1 day"])
async def test_form_for_a_typed_day_names_the_meeting_and_keeps_the_line(ana: SlackUser, time: str) -> None:
    await ana.run_command('meet "Call" "every thursday 14:00"')
    view = await ana.open_modal(f"meeting move thursday {time} chair:me reason:Strike series:no")
    assert "Call, " in str(view)
    await ana.submit_modal(view, {})
    details = (await ana.run_command("meeting show M-1")).text
    for expected in ("4 Dec", "14:00", "Ana", "Strike"):
        assert expected in details


@pytest.mark.parametrize("change", ["", "link:Hotel"])
async def test_form_for_a_typed_day_has_no_other_meeting(ana: SlackUser, change: str) -> None:
    await ana.run_command('meet "Call" "every thursday 14:00"')
    await ana.run_command('meet "Board" "10 dec 18:00"')
    view = await ana.open_modal(f"meeting edit thursday {change}")
    assert "Call, " in str(view)
    assert "Board" not in str(view)


# Failures


async def test_slow_profile_lookup_shows_the_progress_view(slack: FakeSlack, rig: SlackRig, ana: SlackUser) -> None:
    view = await ana.open_modal("poll open")
    rig.responder.ack_timeout_seconds = 0.05
    rig.listeners._dispatcher._directory._cache.clear()
    lookup_done = asyncio.Event()
    slack.faults["users.info"].append(InjectedFault(until=lookup_done))
    ack = await ana.submit_for_ack(view, {"question": "Slow?"})
    assert "Your request is being processed" in str(ack["view"])
    lookup_done.set()
    await slack.wait_until(lambda: "poll posted" in str(slack.views[view["id"]]), "the reply in the modal")


@pytest.mark.logs_errors("slack_fault")
async def test_internal_error_is_reported_after_the_modal_closes(
    slack: FakeSlack, ana: SlackUser, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def raise_error(*_: object) -> None:
        raise RuntimeError("on purpose")

    view = await ana.open_modal("poll open")
    monkeypatch.setattr(InteractionDispatcher, "_submit_form", raise_error)
    assert (
        "Something went wrong and the reply cannot be shown."
        in (await ana.submit_modal(view, {"question": "Tea?"})).text
    )


@pytest.mark.logs_errors("store_unavailable")
async def test_unavailable_installation_store_is_reported(
    rig: SlackRig, ana: SlackUser, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def raise_unavailable(team: str) -> None:
        raise UnavailableError("no database")

    monkeypatch.setattr(rig.workspaces, "find_installation", raise_unavailable)
    assert "Convenor cannot connect to its database" in (await ana.run_command("inbox")).text
    assert await ana.deliver("events_api", ana.make_event_payload(type="app_home_opened", tab="home")) == {}


async def test_user_from_uninstalled_workspace_is_told(
    slack: FakeSlack, rig: SlackRig, ana: SlackUser, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def find_nothing(team: str) -> None:
        return None

    error_reply = await ana.run_command("poll open question:Tea? closes:yesterday")
    eve = add_slack_user(slack, rig.deliver, "eve")
    external_click = eve.make_click_payload(error_reply, error_reply.buttons[0]) | {
        "team": {"id": "T0OTHER", "domain": "other"}
    }
    # A single-workspace deployment treats the user as a guest of its own workspace.
    assert (await eve.send_for_reply("interactive", external_click)).text != NOT_INSTALLED_TEXT
    monkeypatch.setattr(rig.workspaces, "installation_finder", find_nothing)
    assert (await eve.send_for_reply("interactive", external_click)).text == NOT_INSTALLED_TEXT


async def test_failed_response_url_falls_back_to_an_ephemeral_message(slack: FakeSlack, ana: SlackUser) -> None:
    """Slack can reject a message with status 200, and allows five uses of each response URL."""
    error_reply = await ana.run_command("poll open question:Tea? closes:yesterday")
    click: dict[str, Any] = ana.make_click_payload(error_reply, get_button(error_reply.buttons, "Edit")) | {
        "trigger_id": "stale"
    }
    for url in (f"{slack.address}/api/nothing", f"{slack.address}/respond/used"):
        slack.faults["nothing"].append(InjectedFault(200, "invalid_blocks"))
        call_count = len(slack.list_calls("chat.postEphemeral"))
        payload = click | {"response_url": url, "actions": [click["actions"][0] | {"action_ts": url}]}
        await ana.deliver("interactive", payload)
        await slack.wait_until(lambda: slack.list_calls("chat.postEphemeral")[call_count:], url)  # noqa: B023 - awaited here
    slack.violations.clear()
