"""From an empty channel to the write-up of a large call, in Slack and in Discord, with what other bots have taught."""

import re
from typing import Any

import pytest

from tests.adapters.discord.users import get_text
from tests.adapters.form_drivers import DiscordForms, Screen, SlackForms
from tests.adapters.slack.users import add_slack_user
from tests.adapters.test_open_forms import HELD, MEETING, prepare, read_column

pytestmark = pytest.mark.sqlite

Chat = SlackForms | DiscordForms
SMITH = "Smith, John"
NAMES = re.findall(
    r"\w+",
    "Abebe Bilal Chiara Dmitri Esra Farid Greta Hana Ivo Jamal Kwame Leila Mateo Nadia Omar Priya Quentin Sofia Tariq"
    " Uma Viktor Wanjiru Ximena Yusuf Zola Anouk Bao Carmen Dalia Emeka Fumiko Goran Ingrid Joaquim Lars Malik",
)
"""With Ana, Ben, Cleo and John Smith, they are 40."""
PRESENT = "SELECT participant_number FROM attendance WHERE arrived_at IS NOT NULL"


@pytest.fixture(params=["slack", "discord"])
def chat(request: pytest.FixtureRequest, backend: str) -> Chat:
    if request.param == "slack":
        return SlackForms(request.getfixturevalue("rig"))
    return DiscordForms(request.getfixturevalue("discord_bot"))


def mention(chat: Chat, name: str) -> str:
    user = chat.get_user(name)
    return f"<@{user.id}|{name}>" if isinstance(chat, SlackForms) else f"<@{user.user_id}>"


async def test_from_an_empty_channel_to_all_five_features(chat: Chat, pooled_database_url: str) -> None:
    refusal = await chat.type("“Drinks?” “Tea” “Coffee” anonymous")
    assert "Posted in" in (await chat.submit(await chat.click("Create a group", refusal), {})).text
    await chat.run("ben", "join government")
    for line in (
        f"todo {mention(chat, 'ben')} to book the room by friday",
        "remind me to send the agenda tomorrow at 9am",
        "rotation create chair every monday",
        "digest every friday",
    ):
        reply = await chat.type(line)
        assert not reply.values, f"{line} needs a form: {reply.text}"
    assert "Schedule saved for coordinators and subscribers" in reply.text
    url = pooled_database_url
    assert read_column(url, "SELECT question FROM poll WHERE NOT is_binding AND visibility = 'secret'") == {"Drinks?"}
    assert {text.casefold() for text in read_column(url, "SELECT text FROM action_item")} == {"book the room"}
    assert {text.casefold() for text in read_column(url, "SELECT text FROM reminder")} == {"send the agenda"}
    assert read_column(url, "SELECT count(*) FROM rotation") == {1}

    await chat.run("ana", 'digest schedule "every tuesday" to:channel')
    form = await chat.type("digest schedule")
    assert "Coordinators and subscribers get their digest every Friday at 09:00" in form.text
    assert "The channel gets its digest every Tuesday" in form.text
    receipt = await chat.submit(form, {"every": "every thursday"})
    assert "Unchanged: The channel gets its digest every Tuesday" in receipt.text


async def test_quoted_line_never_starts_a_binding_vote_unseen(chat: Chat, pooled_database_url: str) -> None:
    await prepare(chat)
    form = await chat.type('"Ship it?" "Yes" "No"')
    assert form.values["question"] == "Ship it?"
    assert read_column(pooled_database_url, "SELECT question FROM poll") == set()
    preview = await chat.submit(form, {})
    if isinstance(chat, DiscordForms):
        await chat.answer("Post poll", preview)
    assert read_column(pooled_database_url, "SELECT question FROM poll") == {"Ship it?"}


@pytest.mark.parametrize("question", ["Coming today?", "Team lunch on Friday"])
async def test_quoted_question_alone_opens_the_form_in_a_new_group(
    chat: Chat, pooled_database_url: str, question: str
) -> None:
    form = await chat.submit(await chat.click("Create a group", await chat.type(f"“{question}”")), {})
    assert form.values["question"] == question
    assert read_column(pooled_database_url, "SELECT question FROM poll") == set()


async def test_new_card_is_sent_before_the_pinned_card_is_edited(rig: Any) -> None:
    chat = SlackForms(rig)
    await prepare(chat)
    await rig.app.scheduler.run_until_idle()
    rig.slack.calls.clear()
    await chat.run("ana", '"Drinks?" "Tea" "Coffee"')
    await rig.app.scheduler.run_until_idle()
    methods = [name for name, params in rig.slack.calls if "Drinks?" in str(params)]
    assert methods == ["chat.postMessage", "chat.update"]


async def test_quoted_line_works_in_a_mention(rig: Any, pooled_database_url: str) -> None:
    chat = SlackForms(rig)
    await prepare(chat)
    await chat.get_user("ana").mention_bot('"Best day" "Monday" "Friday"')
    assert read_column(pooled_database_url, "SELECT question FROM poll") == {"Best day"}


@pytest.mark.slow
async def test_call_of_forty_is_written_up_and_corrected(chat: Chat, pooled_database_url: str) -> None:
    """Ben is participant 2, Cleo 3 and John Smith 4."""
    await prepare(chat)
    if isinstance(chat, SlackForms):
        profile = {"display_name": SMITH, "real_name": SMITH}
        chat.users[SMITH] = add_slack_user(chat.rig.slack, chat.rig.deliver, "smith", profile=profile)
    for name in (SMITH, *NAMES):
        await chat.run(name, "join government")
    await chat.run("ana", HELD)

    form = await chat.open("minutes write", {"meeting": "M-1"})
    assert "all except Ben" in form.text
    form = await chat.submit(form, {"who": "all except Ben", "decisions": "Rent the hall"})
    offered = form.values["who"].splitlines()
    assert {name.title() for name in offered} == {"Ana", "Cleo", f"“{SMITH}”", *NAMES}
    assert "not in the list: ben." in form.text.casefold()
    preview = await chat.submit(form, {})
    assert f"“{SMITH}”" in (await chat.click("Edit", preview)).values["who"].title()
    await chat.answer("Save", preview)
    everybody = set(range(1, 41))
    assert read_column(pooled_database_url, PRESENT) == everybody - {2}

    (key,) = read_column(pooled_database_url, "SELECT key FROM meeting")
    form = await chat.press("meeting rsvp", {"meeting": key, "answer": "present", "complete": "yes"})
    names = [name for name in form.values["who"].splitlines() if name.title() != "Cleo"]
    form = await chat.submit(form, {"who": "\n".join([*names, "Bne"])})
    assert form.values.keys() == {"who", "others"}
    await chat.submit(form, {"who": "\n".join(name.strip("“”") for name in names)})
    assert read_column(pooled_database_url, PRESENT) == everybody - {2, 3}
    assert read_column(pooled_database_url, "SELECT participant_number FROM agreement_attendee") == everybody - {2, 3}


async def test_large_call_names_namesakes_and_leaves_out_whoever_is_mentioned(
    chat: Chat, pooled_database_url: str
) -> None:
    """The list has Dev (4) and Kim Lee (5), and then another Dev (6) joins."""
    await prepare(chat, 'member import "Dev, government | Kim Lee, government" send:yes')
    for name in ("dev", *NAMES[:20]):
        await chat.run(name, "join government")
    await chat.run("ana", HELD)
    form = await chat.open("minutes write", {"meeting": "M-1"})
    form = await chat.submit(form, {"who": f"everyone except {mention(chat, 'ben')} and Ms Lee"})
    assert {name.title() for name in form.values["who"].splitlines()} == {"Ana", "Cleo", "Dev", "Dev 6", *NAMES[:20]}
    await chat.answer("Save", await chat.submit(form, {}))
    assert read_column(pooled_database_url, PRESENT) == set(range(1, 27)) - {2, 5}


async def test_long_name_stands_in_full_above_a_form_about_that_member(chat: Chat, pooled_database_url: str) -> None:
    name = "Wolfeschlegelsteinhausenbergerdorff-Ojo"
    await prepare(chat, f'member import "{name}, government" send:yes')
    form = await chat.type(f"member remove {name}")
    assert f"Remove {name}" in form.text.replace("\\", "")
    assert "…" not in str((form.source if isinstance(chat, SlackForms) else form.source.data)["title"])
    assert "who" not in form.values
    await chat.submit(form, {"reason": "Moved away"})
    assert read_column(pooled_database_url, "SELECT number FROM membership WHERE is_removed") == {4}


async def test_preview_keeps_the_type_that_a_button_has_set(discord_bot: Any) -> None:
    chat = DiscordForms(discord_bot)
    await prepare(chat)
    preview = await chat.submit(await chat.press("poll open", {"method": "vote"}), {"question": "Ship it?"})
    rules = await chat.click("Rules", preview)
    assert "votes" in rules.values
    assert "method" not in rules.values


async def test_question_of_a_preview_leaves_its_other_buttons_working(chat: Chat, pooled_database_url: str) -> None:
    await prepare(chat, 'member import "Orla Finch, government" send:yes')
    preview = await chat.type('member import "Name,Org | Orla-Finch,Reef | Kim Lee,Reef"')
    ana = chat.get_user("ana")
    if isinstance(chat, SlackForms):
        await ana.click_button("Save", await ana.click_button("Same person", preview.source))
    else:
        await ana.click("Save", (await ana.click("Same person", preview.source.data)).data)
    assert "Kim Lee" in read_column(pooled_database_url, "SELECT name FROM participant")


@pytest.mark.parametrize(
    ("setup", "line"),
    [
        ((MEETING,), 'meeting edit M-1 when:"2 hours later"'),
        (('action add "Draft" due:friday', 'action add "Send" due:friday'), "action done"),
    ],
)
async def test_undo_lets_a_question_be_answered_again(rig: Any, setup: tuple[str, ...], line: str) -> None:
    chat = SlackForms(rig)
    await prepare(chat, *setup)
    ana = chat.get_user("ana")
    question = await ana.run_command(line)
    label = question.buttons[0]["text"]["text"]
    receipt = await ana.click_button(label, question)
    undone = await ana.click_button("Undo", receipt)
    assert "Undone" in undone.block_text
    assert (await ana.click_button(label, question)).block_text == receipt.block_text
    assert "You have already answered this" in (await ana.click_button(label, question)).block_text


async def test_refused_answer_can_be_given_again(rig: Any) -> None:
    chat = SlackForms(rig)
    await prepare(chat, MEETING, "member role Cleo facilitator")
    cleo = chat.get_user("cleo")
    question = await cleo.run_command('meeting edit M-1 when:"2 hours later"')
    await chat.run("ana", "member role Cleo observer")
    assert "Undo" not in str((await cleo.click_button("This and all later ones", question)).buttons)
    await chat.run("ana", "member role Cleo facilitator")
    receipt = await cleo.click_button("This and all later ones", question)
    assert "already answered" not in receipt.block_text
    assert "Undo" in str(receipt.buttons)


async def test_second_press_changes_nothing_more(rig: Any, pooled_database_url: str) -> None:
    """Only Slack leaves the buttons of a question in place."""
    chat = SlackForms(rig)
    await prepare(chat, MEETING)
    ana = chat.get_user("ana")
    question = await ana.run_command('meeting edit M-1 when:"2 hours later" about:Accounts')
    one, all_later, _ = (button["text"]["text"] for button in question.buttons)
    await ana.click_button(one, question)
    query = "SELECT title || starts_at FROM meeting"
    meetings = read_column(pooled_database_url, query)
    for label in (one, all_later):
        reply = await ana.click_button(label, question)
        assert "You have already answered this" in reply.block_text
        assert "Accounts" in reply.block_text, "the receipt is repeated"
    assert read_column(pooled_database_url, query) == meetings


async def test_discord_shows_dates_and_notices_in_full(discord_bot: Any) -> None:
    chat = DiscordForms(discord_bot)
    await prepare(chat, 'rotation create chair "every monday"')
    modal = (await chat.open("rotation edit", {"rotation": "R-1"})).source
    assert modal.data["title"] == "Edit rotation"
    assert "Repeats every Monday" in modal.text
    assert "This and all later ones" in modal.text
    assert sum("component" in label for label in modal.data["components"]) == 5

    form: Screen = await chat.type('election open "Who chairs?" closes:"friday 15:00"')
    preview = await chat.submit(form, {"until": "2027-12-15"}) if form.values else form
    text = get_text(preview.source.data)
    assert "<t:1796414400:" in text, "Friday at 15:00 in New York"
    assert not re.search("friday 15:00|UTC|2027-12", text)
