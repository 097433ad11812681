"""Replies, views and errors that exceed a frame of Socket Mode. The fake server enforces that limit."""

import json
from collections.abc import AsyncIterator
from dataclasses import replace

import pytest
from slack_bolt.async_app import AsyncAck
from sqlmodel import select

from adapters.slack.limits import MAX_INPUT_LENGTH
from adapters.slack.modals import ModalOrigin, render_placeholder_modal
from adapters.slack.socket_mode import SocketModeConnection
from bot.contracts.interactions import Reply
from bot.errors import ErrorCode
from bot.framework.context import INBOX_LIMIT
from bot.i18n.catalog import list_languages
from commands.polls.commands.params import MAX_BACKGROUND_LENGTH, MAX_QUESTION_LENGTH
from storage.polls.polls import Poll
from tests.adapters.slack.fake_server import APP_TOKEN, MAX_FRAME_BYTES, FakeMessage, FakeSlack, InjectedFault, Json
from tests.adapters.slack.harness import SlackRig
from tests.adapters.slack.users import SlackUser, add_slack_user, make_socket_transport

SENTENCES = {
    "ar": "مراجعة مسودة التقرير عن الاتصال في القرى. ",
    "en": "Review the draft report on rural access. ",
    "es": "Revisar el análisis de la conexión rural. ",
    "fr": "Vérifier l’étude sur l’accès au réseau. ",
    "pt": "Rever o relatório sobre a ligação rural. ",
    "ru": "Проверить проект доклада о связи в сёлах. ",
    "zh": "审查关于农村网络接入的报告草案。",
}


def make_text(length: int, language: str = "ru") -> str:
    return (SENTENCES.get(language, SENTENCES["en"]) * length)[: length - 1] + "!"


def is_large(content: object) -> bool:
    return len(json.dumps(content)) > MAX_FRAME_BYTES


def as_message(view: Json) -> FakeMessage:
    return FakeMessage(view["id"], "", "", view["blocks"])


def get_input(view: Json, name: str) -> str:
    return next(str(block["element"]["initial_value"]) for block in view["blocks"] if block.get("block_id") == name)


@pytest.fixture
def language() -> str:
    return "ru"


@pytest.fixture
async def ana(slack: FakeSlack, rig: SlackRig, language: str) -> AsyncIterator[SlackUser]:
    """The coordinator of a group that is served over Socket Mode."""
    socket = SocketModeConnection(rig.listeners.bolt_app, rig.workspaces.make_client(None), APP_TOKEN)
    await socket.open()
    ana = add_slack_user(slack, make_socket_transport(slack), "ana", locale=language)
    await ana.run_command(f"group create Tea language:{language}")
    await ana.run_command("join government")
    yield ana
    await socket.close()


@pytest.fixture
async def ben(slack: FakeSlack, ana: SlackUser, language: str) -> SlackUser:
    ben = add_slack_user(slack, ana.deliver, "ben", locale=language)
    await ben.run_command("join government")
    return ben


# Messages


async def fill_inbox(ana: SlackUser, ben: SlackUser, count: int = 4, language: str = "ru") -> None:
    for number in range(1, count + 1):
        await ana.run_command(f'consensus "{number} {make_text(MAX_QUESTION_LENGTH - 3, language)}"')
        await ben.run_command(f'object P-{number} text:"{make_text(500, language)}" confirmed:yes')


@pytest.mark.slow
@pytest.mark.parametrize("language", list_languages())
async def test_largest_inbox_is_the_same_as_over_http(
    rig: SlackRig, ana: SlackUser, ben: SlackUser, language: str
) -> None:
    await fill_inbox(ana, ben, INBOX_LIMIT + 1, language)
    reply = await ana.run_command("inbox")
    ack = await rig.deliver("slash_commands", ana.make_command_payload("inbox"))
    assert reply.visible_to == ana.id
    assert reply.block_text == replace(reply, blocks=ack["blocks"]).block_text


async def test_reply_that_fits_stays_in_the_acknowledgement(ana: SlackUser) -> None:
    assert await ana.deliver("slash_commands", ana.make_command_payload("inbox"))


async def test_large_reply_arrives_although_the_response_url_fails(
    slack: FakeSlack, rig: SlackRig, ana: SlackUser, ben: SlackUser
) -> None:
    await fill_inbox(ana, ben)
    payload = ana.make_command_payload("inbox") | {"response_url": f"{slack.address}/respond/expired"}
    assert not await ana.deliver("slash_commands", payload)
    await rig.listeners.close()
    (sent,) = slack.list_calls("chat.postEphemeral")
    assert is_large(sent)


@pytest.mark.logs_errors("reply_not_delivered")
async def test_limit_holds_for_a_listener_without_another_route(rig: SlackRig, ana: SlackUser) -> None:
    async def answer(ack: AsyncAck) -> None:
        await ack(response_action="errors", errors={"text": "x" * MAX_FRAME_BYTES})

    rig.listeners.bolt_app.view("other")(answer)
    assert not await ana.submit_for_ack(await ana.open_modal("poll open") | {"callback_id": "other"}, {})


# Forms


def move_to_home_tab(view: Json) -> Json:
    """Make a form behave as if it was opened from the Home tab, where the modal shows the reply."""
    return view | {"private_metadata": json.dumps(json.loads(view["private_metadata"]) | {"is_from_home_tab": True})}


async def submit(user: SlackUser, view: Json, inputs: dict[str, str]) -> Json:
    """Submit a form, and return the view that its acknowledgement shows."""
    ack = await user.submit_for_ack(view, inputs)
    return user.slack.record_ack_view(view["id"], ack["view"])


async def reopen_form(user: SlackUser, message: FakeMessage) -> Json:
    return await user.click_for_modal(message.buttons[-1]["text"]["text"], message)


@pytest.mark.parametrize("language", list_languages())
@pytest.mark.parametrize("place", ["command", "form", "Home tab"])
async def test_longest_proposal_is_edited(
    slack: FakeSlack, rig: SlackRig, ana: SlackUser, ben: SlackUser, language: str, place: str
) -> None:
    # Only a browser's form takes this much, but the fake does not check an input's length.
    longest = make_text(MAX_BACKGROUND_LENGTH, language)[::-1]
    await ana.submit_modal(await ana.open_modal("poll open text:Draft"), {"question": "Adopt it?", "text": longest})
    assert await get_proposal(rig) == longest
    await ben.run_command("vote P-1 yes")
    text = make_text(MAX_INPUT_LENGTH, language)
    inputs = {"question": make_text(MAX_QUESTION_LENGTH, language)}

    preview = await ana.run_command(f'poll edit P-1 text:"{text}"')
    if place == "form":
        preview = await ana.submit_modal(await reopen_form(ana, preview), inputs)
    elif place == "Home tab":
        view = await submit(ana, move_to_home_tab(await reopen_form(ana, preview)), inputs)
        await rig.listeners.close()
        preview = as_message(slack.views[view["id"]])
    await ana.click_button(preview.buttons[0]["text"]["text"], preview)
    assert await get_proposal(rig) == text


async def get_proposal(rig: SlackRig) -> str:
    return await rig.app.store.read(lambda tx: tx.exec(select(Poll)).one().text)


TASKS = "\n".join(["Task\tКолонка", *(f"{number} {'Доклад🍵' * 20}\tBen" for number in range(20))])
"""A pasted table with an unknown column, about which a second form asks."""


@pytest.fixture(params=["next form", "preview"])
def items(request: pytest.FixtureRequest) -> str:
    """A list of tasks to which the response is a large view."""
    return TASKS if request.param == "next form" else TASKS.replace("Колонка", "Owner")


@pytest.fixture
async def form(ana: SlackUser, ben: SlackUser) -> Json:
    return move_to_home_tab(await ana.open_modal("action import"))


async def test_large_view_waits_for_its_acknowledgement(
    slack: FakeSlack, rig: SlackRig, ana: SlackUser, form: Json, items: str
) -> None:
    slack.calls.clear()
    ack = await ana.submit_for_ack(form, {"items": items})
    await slack.wait_until(lambda: slack.list_calls("views.update"), "an update that overtakes the acknowledgement")
    slack.record_ack_view(form["id"], ack["view"])
    await rig.listeners.close()
    assert is_large(slack.views[form["id"]])


@pytest.mark.logs_errors("slack_refused")
async def test_refused_view_becomes_a_message(
    slack: FakeSlack, rig: SlackRig, ana: SlackUser, form: Json, items: str
) -> None:
    slack.faults["views.update"].append(InjectedFault(status=503))
    (button,) = as_message(await submit(ana, form, {"items": items})).buttons
    await rig.listeners.close()
    reopened = await ana.click_for_modal(button["text"]["text"], ana.list_private_messages()[-1])
    assert get_input(reopened, "items") == items


@pytest.mark.logs_errors("slack_refused", "reply_not_delivered")
async def test_input_survives_if_only_the_acknowledgement_arrives(
    slack: FakeSlack, rig: SlackRig, ana: SlackUser, form: Json, items: str
) -> None:
    slack.outage = InjectedFault(status=503)
    slack.rejected_block_types = {"section"}
    placeholder = as_message(await submit(ana, form, {"items": items}))
    await rig.listeners.close()
    slack.outage = None
    slack.rejected_block_types = set()
    assert len(placeholder.buttons) == 1, "nothing can be confirmed unseen"
    assert get_input(await reopen_form(ana, placeholder), "items") == items


@pytest.mark.parametrize(("error_code", "closes_form"), [(None, True), (ErrorCode.INCOMPLETE, False)])
def test_closing_a_placeholder_keeps_an_unfinished_form_below_it(
    error_code: ErrorCode | None, closes_form: bool
) -> None:
    placeholder = render_placeholder_modal(Reply((), error_code=error_code), ModalOrigin(""), "key")
    assert placeholder["clear_on_close"] is closes_form


async def test_large_view_stays_in_the_acknowledgement_over_http(
    rig: SlackRig, ana: SlackUser, form: Json, items: str
) -> None:
    assert is_large(await replace(ana, deliver=rig.deliver).submit_for_ack(form, {"items": items}))


@pytest.mark.parametrize("language", ["zh"])
async def test_long_errors_keep_the_form_open(rig: SlackRig, ana: SlackUser) -> None:
    form = await ana.open_modal("group create", "C0COFFEE")
    inputs = {"name": "?", "stakeholders": "\n".join(f"{'𠮷' * 110}{number} > new" for number in range(20))}
    whole = await replace(ana, deliver=rig.deliver).submit_for_ack(form, inputs)
    assert is_large(whole)
    ack = await ana.submit_for_ack(form, inputs)
    assert ack["response_action"] == "errors"
    assert ack["errors"].keys() == whole["errors"].keys()
