"""End-to-end scenarios for a group on Discord, against the fake server."""

from __future__ import annotations

import asyncio
import re
from datetime import timedelta
from typing import Any

import pytest

from adapters.discord.interaction import SEND
from tests.adapters.discord import payloads
from tests.adapters.discord.fake_server import Fault
from tests.adapters.discord.harness import Town
from tests.adapters.discord.users import Heard, Somebody, buttons, text_of

POSTS = f"/channels/{payloads.HOME}/messages"


async def test_a_group_lives_on_discord(discord_bot: Town) -> None:
    ana, ben, cleo = (
        discord_bot.person("ana", administrator=True),
        discord_bot.person("ben"),
        discord_bot.person("cleo"),
    )
    created = await ana.uses("group create", name="Tea")
    assert "Tea is ready." in created.text
    assert created.data["flags"] & 64
    for person, stakeholder in ((ana, "government"), (ben, "civil society"), (cleo, "private sector")):
        joined = await person.uses("join", stakeholder=stakeholder)
        assert "Welcome to Tea." in joined.text
    choices = await ben.wonders("join", "stakeholder", "tech")
    assert [choice["value"] for choice in choices] == ["technical community"]
    form = await ana.uses("poll")
    assert form.kind == 9
    opened = await ana.fills(form, question="Shall we meet on Tuesdays? *not* <@everyone>")
    assert "Posted:" in opened.text
    card = await discord_bot.shows("P-1")
    posted = [request.body for request in discord_bot.discord.requests if request.path.endswith("/messages")]
    assert all(body["allowed_mentions"] == {"parse": [], "users": [], "roles": []} for body in posted)
    votes = await asyncio.gather(ben.presses("Yes", card), cleo.presses("Yes", card))
    assert all(vote.data["flags"] & 64 for vote in votes)
    await discord_bot.shows("2 of 3 voted")
    assert r"\*not\* \<\@everyone\>" in text_of(discord_bot.card("P-1")), "user input is escaped"
    objected = await ana.uses("object", poll="P-1")
    assert "Objection posted:" in (await ana.fills(objected, text="Tuesdays are for coffee.")).text
    await discord_bot.shows("Ana objects.")


async def test_old_buttons_work_after_a_restart(discord_bot: Town, ana: Somebody) -> None:
    await ana.uses("poll", question="Shall we meet?")
    card = await discord_bot.shows("P-1")
    syncs = [request for request in discord_bot.discord.requests if request.method == "PUT"]
    await discord_bot.stops()
    await discord_bot.starts()
    voted = await ana.presses("Yes", card)
    assert "You voted **yes**." in voted.text
    assert [request for request in discord_bot.discord.requests if request.method == "PUT"] == syncs, (
        "commands are synced only once"
    )
    discord_bot.discord.commands.pop()
    await discord_bot.stops()
    await discord_bot.starts()
    # Missing commands are synced again.
    await discord_bot.discord.until(lambda: len(discord_bot.discord.commands) == len(syncs[0].body))


async def test_the_connection_is_taken_up_again(discord_bot: Town) -> None:
    ana = discord_bot.person("ana", administrator=True)
    await ana.uses("group create", name="Tea")
    await discord_bot.discord.cut()
    await discord_bot.discord.until(lambda: discord_bot.discord.resumed > 0)
    assert (await ana.uses("inbox")).text
    await discord_bot.discord.send_odd({"op": 7, "d": None})
    await discord_bot.discord.until(lambda: discord_bot.discord.resumed > 1)
    await discord_bot.discord.send_odd({"op": 9, "d": True})
    await discord_bot.discord.until(lambda: discord_bot.discord.resumed > 2)
    assert (await ana.uses("inbox")).text
    assert discord_bot.discord.identified == 1


async def test_a_post_whose_line_was_cut_stands_there_once(discord_bot: Town, ana: Somebody) -> None:
    discord_bot.discord.faults.append(Fault(POSTS, after=True, method="POST"))
    await ana.uses("poll", question="Shall we meet?")
    await discord_bot.discord.until(lambda: not discord_bot.discord.faults)
    await discord_bot.shows("Shall we meet?")
    assert len(discord_bot.discord.messages) == 2, "the poll card and the group card"


async def test_what_could_not_be_posted_comes_as_soon_as_we_may_write(
    discord_bot: Town, ana: Somebody
) -> None:
    """The bot learns of new permissions from role events and from any interaction in the channel."""
    discord, allowed = discord_bot.discord, discord_bot.discord.may

    async def wait_for_cards(cards: int) -> None:
        await discord.until(
            lambda: cards == sum("0 of 1 voted" in text_of(message) for message in discord.messages.values())
        )

    for number, question in enumerate(("Shall we meet?", "Shall we meet again?"), 1):
        discord.may = allowed & ~SEND
        assert "I may not write in" in (await ana.uses("poll", question=question)).text
        await discord_bot.settles()
        discord.may = allowed
        if number == 1:
            for event in ("CREATE", "UPDATE"):
                await discord.tells_of_role(event, "5", "Convenor")
        else:
            await ana.uses("inbox")
        await wait_for_cards(number)


@pytest.mark.logs_errors("discord_fault", "odd_event")
async def test_a_malformed_event_does_not_end_the_bot(discord_bot: Town) -> None:
    ana = discord_bot.person("ana", administrator=True)
    await ana.uses("group create", name="Tea")
    before = discord_bot.discord.identified
    malformed = {
        "id": "not a number",
        "session_id": "s",
        "resume_gateway_url": f"ws://127.0.0.1:{discord_bot.discord.port}",
    }
    for event in ("GUILD_CREATE", "CHANNEL_UPDATE", "READY", "RESUMED", "NEVER_HEARD_OF"):
        await discord_bot.discord.send_event(event, malformed)
    assert (await ana.uses("inbox")).text
    assert discord_bot.discord.identified == before, "the connection is the same"
    await discord_bot.discord.send_odd({"op": 10, "d": None})
    await discord_bot.discord.until(lambda: discord_bot.discord.identified > before)
    assert (await ana.uses("inbox")).text, "the bot reconnects after a fatal frame"


@pytest.mark.slow
async def test_a_rate_limit_is_waited_for_and_a_failure_repeated(discord_bot: Town, ana: Somebody) -> None:
    limited = {"message": "You are being rate limited.", "retry_after": 1.2, "global": False}
    discord_bot.discord.faults += [
        Fault(POSTS, 429, headers={"Via": "1.1 google", "Retry-After": "1.2"}, body=limited, method="POST"),
        Fault(POSTS, 500, body={"message": "500: Internal Server Error", "code": 0}, method="POST"),
    ]
    loop = asyncio.get_running_loop()
    started_at = loop.time()
    await ana.uses("poll", question="Shall we meet?")
    await discord_bot.shows("P-1")
    assert loop.time() - started_at >= 1.2
    assert sum("P-1" in text_of(message) for message in discord_bot.discord.messages.values()) == 1


async def test_a_home_that_is_closed_to_us_is_told_to_the_coordinator(
    discord_bot: Town, ana: Somebody
) -> None:
    refused = {"message": "Missing Access", "code": 50001}
    discord_bot.discord.faults.append(Fault(POSTS, 403, body=refused, method="POST"))
    await ana.uses("poll", question="Shall we meet?")
    await discord_bot.settles()
    told = await ana.uses("inbox", private=True)
    assert f"I may not write in <#{payloads.HOME}>. Allow Convenor to send messages there" in told.text
    assert (await ana.presses("Post again", told.data)).text == "I try to post 1 message again."
    await discord_bot.shows("Shall we meet?")


async def test_what_automod_blocks_is_not_posted(discord_bot: Town, ana: Somebody) -> None:
    blocked = {"message": "Message was blocked by automatic moderation", "code": 200000}
    discord_bot.discord.faults += [Fault(POSTS, 400, body=blocked, method="POST") for _ in range(2)]
    reason = f"Discord blocked my message in <#{payloads.HOME}>: “Message was blocked by automatic moderation"
    asked = await ana.uses("poll", question="Shall we meet?")
    assert asked.text.startswith(f"**Not posted:** Shall we meet?\n{reason}")
    assert [*buttons(asked.data)] == ["Cancel poll"]
    told = await ana.uses("inbox", private=True)
    assert reason in told.text
    assert reason in (await ana.presses("Post again", told.data)).text, "no moderator has allowed it yet"
    assert reason not in (await ana.presses("Post again", told.data)).text
    await discord_bot.shows("Shall we meet?")


async def test_an_objection_that_its_card_cannot_show_is_saved_and_not_posted(
    discord_bot: Town, ana: Somebody
) -> None:
    await ana.uses("poll", question="Shall we meet?")
    assert "Comment posted: “Fine”" in (await ana.uses("wg", line='comment P-1 "Fine"')).text
    await discord_bot.settles()
    refused = {"message": "Missing Access", "code": 50001}
    discord_bot.discord.faults.append(Fault(POSTS, 403, body=refused, method="PATCH"))
    told = (await ana.uses("wg", line='object P-1 "Too early"')).text
    assert told.startswith("Objection saved, but not posted yet: “Too early”")
    assert f"I may not write in <#{payloads.HOME}>." in told


async def test_post_again_says_so_if_an_edit_is_blocked_again(discord_bot: Town, ana: Somebody) -> None:
    await ana.uses("poll", question="Shall we meet?")
    await discord_bot.settles()
    blocked = {"message": "Message was blocked by automatic moderation", "code": 200000}
    card = f"{POSTS}/{discord_bot.card('P-1')['id']}"
    discord_bot.discord.faults += [Fault(card, 400, body=blocked, method="PATCH") for _ in range(2)]
    reason = "Discord blocked my message"
    assert reason in (await ana.uses("wg", line='object P-1 "Too early"')).text
    told = await ana.uses("inbox", private=True)
    assert reason in (await ana.presses("Post again", told.data)).text


async def test_a_card_that_a_moderator_deleted_is_posted_again_when_that_is_wanted(
    discord_bot: Town, ana: Somebody
) -> None:
    await ana.uses("poll", question="Shall we meet?")
    card = await discord_bot.shows("Shall we meet?")
    del discord_bot.discord.messages[card["id"]]
    assert "You voted **yes**." in (await ana.presses("Yes", card)).text, "a deleted card still works"
    await discord_bot.settles()
    told = await ana.uses("inbox", private=True)
    assert "Somebody deleted a message of mine" in told.text
    assert len(discord_bot.discord.messages) == 1
    assert "post 1 message again" in (await ana.presses("Post again", told.data)).text
    await discord_bot.shows("1 of 1 voted")
    assert "deleted" not in (await ana.uses("inbox")).text


FORUM, POST = "400000000000000050", "400000000000000051"
STATES = ("Open", "Passed", "Not passed")


async def test_a_forum_has_a_post_for_each_question(discord_bot: Town) -> None:
    """A poll opened in a post stays there. A poll opened elsewhere creates a new post."""
    discord, tags = (
        discord_bot.discord,
        [
            {"id": str(number), "name": name, "moderated": False, "emoji_id": None, "emoji_name": None}
            for number, name in enumerate(STATES, 1)
        ],
    )
    forum = {"id": FORUM, "type": 15, "name": "questions", "flags": 1 << 4, "available_tags": tags}
    discord.channels = [forum, payloads.post(POST, FORUM)]
    ana, ben = discord_bot.person("ana", administrator=True), discord_bot.person("ben", administrator=True)
    ana.channel, ana.forum = POST, FORUM
    ben.channel, ben.forum = "400000000000000052", FORUM
    assert "Tea is ready." in (await ana.uses("group create", name="Tea")).text
    await ana.uses("join", stakeholder="government")
    assert "Tea meets in this channel." in (await ben.uses("group create", name="Coffee")).text, (
        "another post"
    )

    def get_posts() -> dict[str, Any]:
        return {channel["name"]: channel for channel in discord.channels if channel.get("parent_id") == FORUM}

    # The group's overview post is pinned.
    await discord.until(lambda: get_posts().get("Tea", {}).get("flags") == 2)
    await ana.uses("poll", question="Shall we meet?")
    await discord.until(lambda: any("P-1" in text_of(message) for message in discord.messages.values()))
    (card,) = (message for message in discord.messages.values() if "P-1" in text_of(message))
    assert card["channel_id"] == POST
    # Another user created this post.
    await discord.until(lambda: get_posts()["a-post"].get("applied_tags") == ["1"])
    assert [choice["value"] for choice in await ana.wonders("vote", "poll", "")] == ["P-1"]
    suggestion = (await ana.wonders("poll", "closes", "fri"))[0]["name"]
    assert re.fullmatch(r"Friday \d+ \w+, 23:59", suggestion)
    discord.threads.archived.add(POST)
    assert "You voted **yes**." in (await ana.presses("Yes", card)).text
    await discord.until(lambda: "1 of 1 voted" in text_of(discord.messages[card["id"]]))

    await ana.uses("poll", private=True, question="Adopt the draft?")
    await discord.until(lambda: get_posts().get("Adopt the draft?", {}).get("applied_tags") == ["1"])
    post_id = get_posts()["Adopt the draft?"]["id"]
    await ana.uses("poll cancel", private=True, poll="P-2", sure="yes")
    await discord.until(lambda: get_posts()["Adopt the draft?"]["applied_tags"] == [])
    forum["available_tags"] = []
    await ana.uses("poll", private=True, question="Again?")
    await discord.until(lambda: "Again?" in get_posts())
    (first_message,) = (
        message
        for message in discord.messages.values()
        if message["channel_id"] == get_posts()["Again?"]["id"]
    )
    await ana.presses("Yes", first_message)
    await ana.uses("poll close", private=True, poll="P-3")
    await discord.until(lambda: any(": Again?" in name for name in get_posts()))
    assert discord.messages[post_id]["channel_id"] == post_id


async def test_a_question_and_its_result_stay_in_their_thread_while_it_is_there(
    discord_bot: Town, ana: Somebody
) -> None:
    def list_channels_with(text: str) -> list[str]:
        unpinned = (
            message
            for message in discord_bot.discord.messages.values()
            if message["id"] not in discord_bot.discord.pinned
        )
        return [message["channel_id"] for message in unpinned if text in text_of(message)]

    threads = ("400000000000000061", "400000000000000062", "400000000000000063")
    for thread, question in zip(threads, ("Green?", "Black?", "White?"), strict=True):
        ana.channel, ana.forum = thread, payloads.HOME
        await ana.uses("poll", question=question, closes="friday")
    await discord_bot.settles()
    discord_bot.discord.threads.deleted.add(threads[2])
    discord_bot.clock.move_to(discord_bot.clock.now() + timedelta(days=4))
    await discord_bot.settles()
    await discord_bot.discord.until(lambda: len(list_channels_with("No result")) == 5)
    assert (list_channels_with("Green?"), list_channels_with("Black?")) == (
        [threads[0]] * 2,
        [threads[1]] * 2,
    )
    assert list_channels_with("White?") == [threads[2], payloads.HOME]
    ana.channel, ana.in_private_thread = threads[0], True
    await ana.uses("poll", question="Milk?")
    await discord_bot.shows("P-4")


async def test_proposals_are_graded_by_one_menu_each_page_by_page(discord_bot: Town, ana: Somebody) -> None:
    def list_labels(modal: Heard) -> list[str]:
        return [component["label"] for component in modal.data["components"]]

    parts = " | ".join(f"Workshop {n}" for n in range(1, 28))
    await ana.uses("poll open", question="Which workshops?", method="score", parts=parts)
    card = await discord_bot.shows("27 parts")
    modal = await ana.presses("Give points", card)
    assert list_labels(modal) == [f"{n} Workshop {n}" for n in range(1, 6)]
    assert "0 points" in str(modal.data["components"][0])
    said = await ana.fills(modal, **{"choice 1": "1=0", "choice 2": "2=5", "choice 5": "5=interest"})
    assert "**0 points**: 1" in said.text
    assert list_labels(await ana.presses("Give points", card))[0] == "3 Workshop 3", (
        "the first without a grade"
    )
    assert list_labels(await ana.presses("Next", said.data))[:3] == [
        "3 Workshop 3",
        "4 Workshop 4",
        "6 Workshop 6",
    ]
    last = await ana.picks("27", on=said.data)
    said = await ana.fills(last, **{"choice 27": "27=3"})
    assert "23 parts wait for your vote" in said.text
