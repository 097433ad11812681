"""A group's life on Discord: the adapter on discord.py, against a Discord on this machine."""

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


async def test_a_group_lives_on_discord(town: Town) -> None:
    ana, ben, cleo = town.person("ana", administrator=True), town.person("ben"), town.person("cleo")
    begun = await ana.uses("group create", name="Tea")
    assert "Tea is ready." in begun.text
    assert begun.data["flags"] & 64
    for person, stakeholder in ((ana, "government"), (ben, "civil society"), (cleo, "private sector")):
        joined = await person.uses("join", stakeholder=stakeholder)
        assert "Welcome to Tea." in joined.text
    choices = await ben.wonders("join", "stakeholder", "tech")
    assert [choice["value"] for choice in choices] == ["technical community"]
    form = await ana.uses("poll")
    assert form.kind == 9
    opened = await ana.fills(form, question="Shall we meet on Tuesdays? *not* <@everyone>")
    assert "Posted:" in opened.text
    card = await town.shows("P-1")
    posted = [each.body for each in town.discord.requests if each.path.endswith("/messages")]
    assert all(body["allowed_mentions"] == {"parse": [], "users": [], "roles": []} for body in posted)
    votes = await asyncio.gather(ben.presses("Yes", card), cleo.presses("Yes", card))
    assert all(vote.data["flags"] & 64 for vote in votes)
    await town.shows("2 of 3 voted")
    assert r"\*not\* \<\@everyone\>" in text_of(town.card("P-1")), "what people type stays what it is"
    objected = await ana.uses("object", poll="P-1")
    assert "Objection posted:" in (await ana.fills(objected, text="Tuesdays are for coffee.")).text
    await town.shows("Ana objects.")


async def test_old_buttons_work_after_a_restart(town: Town, ana: Somebody) -> None:
    await ana.uses("poll", question="Shall we meet?")
    card = await town.shows("P-1")
    told = [each for each in town.discord.requests if each.method == "PUT"]
    await town.stops()
    await town.starts()
    voted = await ana.presses("Yes", card)
    assert "You voted **yes**." in voted.text
    assert [each for each in town.discord.requests if each.method == "PUT"] == told, "told only once"
    town.discord.commands.pop()
    await town.stops()
    await town.starts()
    await town.discord.until(lambda: len(town.discord.commands) == len(told[0].body))  # Unless it lost some.


async def test_the_connection_is_taken_up_again(town: Town) -> None:
    ana = town.person("ana", administrator=True)
    await ana.uses("group create", name="Tea")
    await town.discord.cut()
    await town.discord.until(lambda: town.discord.resumed > 0)
    assert (await ana.uses("inbox")).text
    await town.discord.send_odd({"op": 7, "d": None})
    await town.discord.until(lambda: town.discord.resumed > 1)
    await town.discord.send_odd({"op": 9, "d": True})
    await town.discord.until(lambda: town.discord.resumed > 2)
    assert (await ana.uses("inbox")).text
    assert town.discord.identified == 1


async def test_a_post_whose_line_was_cut_stands_there_once(town: Town, ana: Somebody) -> None:
    town.discord.faults.append(Fault(POSTS, after=True, method="POST"))
    await ana.uses("poll", question="Shall we meet?")
    await town.discord.until(lambda: not town.discord.faults)
    await town.shows("Shall we meet?")
    assert len(town.discord.messages) == 2, "the card, and the one with which one joins"


async def test_what_could_not_be_posted_comes_as_soon_as_we_may_write(town: Town, ana: Somebody) -> None:
    """Discord tells of new permissions, and each press says what we may do in its channel."""
    discord, allowed = town.discord, town.discord.may

    async def stand(cards: int) -> None:
        await discord.until(
            lambda: cards == sum("0 of 1 voted" in text_of(each) for each in discord.messages.values())
        )

    for number, question in enumerate(("Shall we meet?", "Shall we meet again?"), 1):
        discord.may = allowed & ~SEND
        assert "I may not write in" in (await ana.uses("poll", question=question)).text
        await town.settles()
        discord.may = allowed
        if number == 1:
            for event in ("CREATE", "UPDATE"):
                await discord.tells_of_role(event, "5", "Convenor")
        else:
            await ana.uses("inbox")
        await stand(number)


@pytest.mark.logs_errors("discord_fault", "odd_event")
async def test_a_malformed_event_does_not_end_the_bot(town: Town) -> None:
    ana = town.person("ana", administrator=True)
    await ana.uses("group create", name="Tea")
    before = town.discord.identified
    odd = {
        "id": "not a number",
        "session_id": "s",
        "resume_gateway_url": f"ws://127.0.0.1:{town.discord.port}",
    }
    for event in ("GUILD_CREATE", "CHANNEL_UPDATE", "READY", "RESUMED", "NEVER_HEARD_OF"):
        await town.discord.send_event(event, odd)
    assert (await ana.uses("inbox")).text
    assert town.discord.identified == before, "the connection is the same"
    await town.discord.send_odd({"op": 10, "d": None})
    await town.discord.until(lambda: town.discord.identified > before)
    assert (await ana.uses("inbox")).text, "and where it broke, there is another"


@pytest.mark.slow
async def test_a_rate_limit_is_waited_for_and_a_failure_repeated(town: Town, ana: Somebody) -> None:
    limited = {"message": "You are being rate limited.", "retry_after": 1.2, "global": False}
    town.discord.faults += [
        Fault(POSTS, 429, headers={"Via": "1.1 google", "Retry-After": "1.2"}, body=limited, method="POST"),
        Fault(POSTS, 500, body={"message": "500: Internal Server Error", "code": 0}, method="POST"),
    ]
    loop = asyncio.get_running_loop()
    began = loop.time()
    await ana.uses("poll", question="Shall we meet?")
    await town.shows("P-1")
    assert loop.time() - began >= 1.2
    assert sum("P-1" in text_of(each) for each in town.discord.messages.values()) == 1


async def test_a_home_that_is_closed_to_us_is_told_to_the_coordinator(town: Town, ana: Somebody) -> None:
    refused = {"message": "Missing Access", "code": 50001}
    town.discord.faults.append(Fault(POSTS, 403, body=refused, method="POST"))
    await ana.uses("poll", question="Shall we meet?")
    await town.settles()
    told = await ana.uses("inbox", private=True)
    assert f"I may not write in <#{payloads.HOME}>. Allow Convenor to send messages there" in told.text
    assert (await ana.presses("Post again", told.data)).text == "I try to post 1 message again."
    await town.shows("Shall we meet?")


async def test_what_automod_blocks_is_not_posted(town: Town, ana: Somebody) -> None:
    blocked = {"message": "Message was blocked by automatic moderation", "code": 200000}
    town.discord.faults += [Fault(POSTS, 400, body=blocked, method="POST") for _ in range(2)]
    why = f"Discord blocked my message in <#{payloads.HOME}>: “Message was blocked by automatic moderation"
    asked = await ana.uses("poll", question="Shall we meet?")
    assert asked.text.startswith(f"**Not posted:** Shall we meet?\n{why}")
    assert [*buttons(asked.data)] == ["Cancel poll"]
    told = await ana.uses("inbox", private=True)
    assert why in told.text
    assert why in (await ana.presses("Post again", told.data)).text, "no moderator has allowed it yet"
    assert why not in (await ana.presses("Post again", told.data)).text
    await town.shows("Shall we meet?")


async def test_an_objection_that_its_card_cannot_show_is_saved_and_not_posted(
    town: Town, ana: Somebody
) -> None:
    await ana.uses("poll", question="Shall we meet?")
    assert "Comment posted: “Fine”" in (await ana.uses("wg", line='comment P-1 "Fine"')).text
    await town.settles()
    refused = {"message": "Missing Access", "code": 50001}
    town.discord.faults.append(Fault(POSTS, 403, body=refused, method="PATCH"))
    told = (await ana.uses("wg", line='object P-1 "Too early"')).text
    assert told.startswith("Objection saved, but not posted yet: “Too early”")
    assert f"I may not write in <#{payloads.HOME}>." in told


async def test_post_again_says_so_if_an_edit_is_blocked_again(town: Town, ana: Somebody) -> None:
    await ana.uses("poll", question="Shall we meet?")
    await town.settles()
    blocked = {"message": "Message was blocked by automatic moderation", "code": 200000}
    card = f"{POSTS}/{town.card('P-1')['id']}"
    town.discord.faults += [Fault(card, 400, body=blocked, method="PATCH") for _ in range(2)]
    why = "Discord blocked my message"
    assert why in (await ana.uses("wg", line='object P-1 "Too early"')).text
    told = await ana.uses("inbox", private=True)
    assert why in (await ana.presses("Post again", told.data)).text


async def test_a_card_that_a_moderator_deleted_is_posted_again_when_that_is_wanted(
    town: Town, ana: Somebody
) -> None:
    await ana.uses("poll", question="Shall we meet?")
    card = await town.shows("Shall we meet?")
    del town.discord.messages[card["id"]]
    assert "You voted **yes**." in (await ana.presses("Yes", card)).text, "whoever still sees it may use it"
    await town.settles()
    told = await ana.uses("inbox", private=True)
    assert "Somebody deleted a message of mine" in told.text
    assert len(town.discord.messages) == 1
    assert "post 1 message again" in (await ana.presses("Post again", told.data)).text
    await town.shows("1 of 1 voted")
    assert "deleted" not in (await ana.uses("inbox")).text


FORUM, POST = "400000000000000050", "400000000000000051"
STATES = ("Open", "Passed", "Not passed")


async def test_a_forum_has_a_post_for_each_question(town: Town) -> None:
    """What is asked in a post stands there. Asked elsewhere, it begins one. A tag says how it stands."""
    discord, tags = (
        town.discord,
        [
            {"id": str(number), "name": name, "moderated": False, "emoji_id": None, "emoji_name": None}
            for number, name in enumerate(STATES, 1)
        ],
    )
    forum = {"id": FORUM, "type": 15, "name": "questions", "flags": 1 << 4, "available_tags": tags}
    discord.channels = [forum, payloads.post(POST, FORUM)]
    ana, ben = town.person("ana", administrator=True), town.person("ben", administrator=True)
    ana.channel, ana.forum = POST, FORUM
    ben.channel, ben.forum = "400000000000000052", FORUM
    assert "Tea is ready." in (await ana.uses("group create", name="Tea")).text
    await ana.uses("join", stakeholder="government")
    assert "Tea meets in this channel." in (await ben.uses("group create", name="Coffee")).text, (
        "another post"
    )

    def posts() -> dict[str, Any]:
        return {each["name"]: each for each in discord.channels if each.get("parent_id") == FORUM}

    await discord.until(lambda: posts().get("Tea", {}).get("flags") == 2)  # The page of the group, pinned.
    await ana.uses("poll", question="Shall we meet?")
    await discord.until(lambda: any("P-1" in text_of(each) for each in discord.messages.values()))
    (card,) = (each for each in discord.messages.values() if "P-1" in text_of(each))
    assert card["channel_id"] == POST
    await discord.until(lambda: posts()["a-post"].get("applied_tags") == ["1"])  # Somebody else began it.
    assert [choice["value"] for choice in await ana.wonders("vote", "poll", "")] == ["P-1"]
    understood = (await ana.wonders("poll", "closes", "fri"))[0]["name"]
    assert re.fullmatch(r"Friday \d+ \w+, 23:59", understood)
    discord.threads.archived.add(POST)
    assert "You voted **yes**." in (await ana.presses("Yes", card)).text
    await discord.until(lambda: "1 of 1 voted" in text_of(discord.messages[card["id"]]))

    await ana.uses("poll", private=True, question="Adopt the draft?")
    await discord.until(lambda: posts().get("Adopt the draft?", {}).get("applied_tags") == ["1"])
    own = posts()["Adopt the draft?"]["id"]
    await ana.uses("poll cancel", private=True, poll="P-2", sure="yes")
    await discord.until(lambda: posts()["Adopt the draft?"]["applied_tags"] == [])
    forum["available_tags"] = []
    await ana.uses("poll", private=True, question="Again?")
    await discord.until(lambda: "Again?" in posts())
    (asked,) = (each for each in discord.messages.values() if each["channel_id"] == posts()["Again?"]["id"])
    await ana.presses("Yes", asked)
    await ana.uses("poll close", private=True, poll="P-3")
    await discord.until(lambda: any(": Again?" in name for name in posts()))
    assert discord.messages[own]["channel_id"] == own


async def test_a_question_and_its_result_stay_in_their_thread_while_it_is_there(
    town: Town, ana: Somebody
) -> None:
    def places(words: str) -> list[str]:
        there = (each for each in town.discord.messages.values() if each["id"] not in town.discord.pinned)
        return [each["channel_id"] for each in there if words in text_of(each)]

    threads = ("400000000000000061", "400000000000000062", "400000000000000063")
    for thread, question in zip(threads, ("Green?", "Black?", "White?"), strict=True):
        ana.channel, ana.forum = thread, payloads.HOME
        await ana.uses("poll", question=question, closes="friday")
    await town.settles()
    town.discord.threads.deleted.add(threads[2])
    town.clock.move_to(town.clock.now() + timedelta(days=4))
    await town.settles()
    await town.discord.until(lambda: len(places("No result")) == 5)
    assert (places("Green?"), places("Black?")) == ([threads[0]] * 2, [threads[1]] * 2)
    assert places("White?") == [threads[2], payloads.HOME]
    ana.channel, ana.in_private_thread = threads[0], True
    await ana.uses("poll", question="Milk?")
    await town.shows("P-4")


async def test_proposals_are_graded_by_one_menu_each_page_by_page(town: Town, ana: Somebody) -> None:
    def menus(window: Heard) -> list[str]:
        return [each["label"] for each in window.data["components"]]

    parts = " | ".join(f"Workshop {n}" for n in range(1, 28))
    await ana.uses("poll open", question="Which workshops?", method="score", parts=parts)
    card = await town.shows("27 parts")
    window = await ana.presses("Give points", card)
    assert menus(window) == [f"{n} Workshop {n}" for n in range(1, 6)]
    assert "0 points" in str(window.data["components"][0])
    said = await ana.fills(window, **{"choice 1": "1=0", "choice 2": "2=5", "choice 5": "5=interest"})
    assert "**0 points**: 1" in said.text
    assert menus(await ana.presses("Give points", card))[0] == "3 Workshop 3", "the first without a grade"
    assert menus(await ana.presses("Next", said.data))[:3] == ["3 Workshop 3", "4 Workshop 4", "6 Workshop 6"]
    last = await ana.picks("27", on=said.data)
    said = await ana.fills(last, **{"choice 27": "27=3"})
    assert "23 parts wait for your vote" in said.text
