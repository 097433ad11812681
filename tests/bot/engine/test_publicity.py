"""Forms say what visitors will read, and nobody publishes private words without being asked."""

import pytest

from adapters.discord.modals import render_modal
from adapters.web.services.pages import PublicPages
from bot.contracts.interactions import Form
from bot.rendering.formatter import format_plain_text
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import publish_group
from tests.support.web.api_client import create_api_client
from tests.support.web.site import Site, fetch_public_page

COPY_NOTICE = "The words of P-1 are not public. If you continue, anyone on the web can read them."


async def create_group(world: World) -> Actor:
    ana = world.get_actor("ana")
    await ana.send("/group create Tea zone:Accra stakeholders:none")
    await ana.send("/member import @ben | @cleo")
    await ana.send("/group settings address:tea")
    return ana


async def read_public_polls(world: World) -> str:
    pages = PublicPages(world.app.engine, "")
    return "".join([(await fetch_public_page(pages, f"/tea/P-{number}.json")).text for number in (1, 2)])


def get_notice(form: Form) -> str:
    return format_plain_text(form.public_notice, form.locale) if form.public_notice else ""


@pytest.mark.parametrize(
    ("private", "days", "copy"),
    [
        ('/poll "Dismiss?" text:gardener', 20, '/poll "Again?" like:P-1'),
        ('/call "Dismiss?" text:gardener', 20, '/call "Again?" like:P-1'),
        ('/poll "Dismiss the gardener?" closes:"in 20 days"', 0, "/poll cancel P-1 again:yes confirmed:yes"),
        (
            '/decision record "Dismiss the gardener" present:"@ana, @ben, @cleo"',
            20,
            "/poll edit P-1 link:https://example.org/notes",
        ),
    ],
)
async def test_a_typed_copy_of_private_words_asks_first(world: World, private: str, days: int, copy: str) -> None:
    ana = await create_group(world)
    await ana.send(private)
    await publish_group(ana)
    await world.advance(days=days)
    assert COPY_NOTICE in (await ana.send(copy, expect="any")).text
    await ana.click("Keep them private")
    assert "gardener" not in await read_public_polls(world)

    await ana.send(copy, expect="any")
    await ana.click("Make them public")
    assert "gardener" in await read_public_polls(world)


async def test_the_form_that_repeats_a_private_poll_says_so_and_nobody_is_asked_twice(world: World) -> None:
    ana = await create_group(world)
    await ana.send('/poll "Dismiss the gardener?"')
    await ana.send("/poll cancel P-1")
    await publish_group(ana)
    form = await ana.open_form("/poll open like:P-1")
    assert get_notice(form) == COPY_NOTICE
    assert "anyone on the web" in str(render_modal(form).to_dict())
    await ana.submit_form(form, question="Dismiss the gardener?")
    assert "gardener" in await read_public_polls(world)

    await ana.send("/poll cancel P-2")
    await ana.send('/poll "Again?" like:P-2')  # Its words are public.


async def test_reopening_a_scheduled_poll_that_the_review_left_out_asks_first(world: World) -> None:
    ana = await create_group(world)
    await ana.send('/poll "Dismiss the gardener?" opens:"in 12 days"')
    await ana.send("/poll cancel P-1")
    await ana.send("/group settings public:yes", expect="any")
    assert COPY_NOTICE in (await ana.send("/poll reopen P-1", expect="any")).text


async def test_a_form_names_its_public_fields_once_the_group_is_published(world: World) -> None:
    ana = await create_group(world)
    await ana.send('/action add "Ring the gardener"')
    assert get_notice(await ana.open_form("/decision record")) == ""
    await ana.send("/group settings public:yes")
    assert "becomes public on" in get_notice(await ana.open_form("/decision record"))
    await world.advance(hours=49)

    assert get_notice(await ana.open_form("/decision record")) == "This is public: anyone on the web can read it."
    notice = get_notice(await ana.open_form("/meeting schedule"))
    assert notice == "This is public: anyone on the web can read “Subject”."  # The link to the call is not.
    await ana.send('/action add "Buy ladders"')
    assert "This is public" in get_notice(await ana.open_form("/action edit A-2"))
    assert get_notice(await ana.open_form("/action edit A-1")) == ""  # It was added in private.
    assert get_notice(await ana.open_form("/action note A-2")) == ""  # Only members read notes.
    await ana.send('/call "Buy a press?"')
    assert get_notice(await ana.open_form("/vote P-1")).startswith("If you object, anyone on the web")


async def test_a_program_cannot_copy_private_words_but_can_hide_public_ones(site: Site) -> None:
    ana = await create_group(site.world)
    await ana.send('/poll "Dismiss?" text:gardener')
    await publish_group(ana)
    api = await create_api_client(site, ana)
    refusal = await api.post("polls", {"question": "Again?", "like": "P-1"}, expect="refusal")
    assert COPY_NOTICE in refusal.text
    await api.post("polls", {"question": "Dismiss the gardener?"})
    await api.post("polls/P-2/cancel", {})
    await api.post("polls/P-2/redact", {"reason": "Personal"})
    assert "gardener" not in await read_public_polls(site.world)


async def test_a_subgroup_is_named_in_public_only_once_its_own_page_has_opened(world: World) -> None:
    ana, dov = await create_group(world), world.get_actor("dov")
    await ana.send("/member import @dov")
    await publish_group(ana)
    await dov.send("/group create Gardeners zone:UTC stakeholders:none", "#team")
    await dov.send("/subgroup apply Tea", "#team")
    await ana.send("/subgroup approve Gardeners")
    await dov.send("/group settings address:gardeners public:yes", "#team")
    for hours, is_named in ((1, False), (48, True)):
        await world.advance(hours=hours)
        report = await fetch_public_page(PublicPages(world.app.engine, ""), f"/tea/{world.now.year}")
        assert report.status == 200
        assert ("Gardeners" in report.text) is is_named


async def test_making_a_private_agenda_item_standing_says_so(world: World) -> None:
    ana = await create_group(world)
    await ana.send('/meeting schedule about:Call when:"every thursday 10:00"')
    await ana.send('/agenda add meeting:M-1 text:"Dismiss the gardener"')
    await publish_group(ana)
    await ana.send("/agenda postpone M-1 1")
    await world.advance(days=3)
    pages = PublicPages(world.app.engine, "")
    assert "Item that is not public" in (await fetch_public_page(pages, "/tea/M-2")).text
    question = await ana.send("/agenda edit M-2 1 standing:yes", expect="prompt")
    assert COPY_NOTICE.replace("P-1", "M-1") in question.text
    await ana.click("Make them public")
    assert "gardener" in (await fetch_public_page(PublicPages(world.app.engine, ""), "/tea/M-2")).text


async def test_support_does_not_publish_an_objections_earlier_wording(world: World) -> None:
    ana, ben, cleo = await create_group(world), *world.get_actors("ben", "cleo")
    await publish_group(ana)
    await ana.send('/call "Buy a press?"')
    await ben.send('/object P-1 "The gardener steals"')
    await cleo.send("/objection support O-1 confirmed:yes")
    await ben.send('/object P-1 "It might go missing"')

    assert "gardener" in (await ana.send("/objection show O-1")).text
    for text in (
        (await fetch_public_page(PublicPages(world.app.engine, ""), "/tea/P-1")).text,
        (await world.get_actor("zed").send("/objection show O-1")).text,
    ):
        assert "gardener" not in text
        assert "Also objecting, with an earlier wording" in text
