"""The library: glossary entries with a link, which a parent group and its subgroups share."""

import pytest

from bot.contracts.interactions import Form
from bot.domain.schemas import PAGE_SIZE
from tests.support.harness import World, format_response
from tests.support.scenarios.liaisons import TEAM, approve_subgroup
from tests.support.scenarios.read_models import run_query

LINK = "https://example.org/law"
RESOURCE = f'/glossary add "Model law" "Our draft of 2026" link:{LINK}'


async def test_resource_is_listed_with_its_organisation_and_offered_to_newcomers(world: World) -> None:
    ana, ben, chi, dan = world.get_actors("ana", "ben", "chi", "dan")
    await ana.send("/group create Network")
    await ana.send('/member import "@ben, government, member, , Harbour"')
    await ben.send('/glossary add PDP "Policy development process"')
    assert "Read first" not in (await chi.send("/join government")).text
    assert "Library" not in (await chi.send("/glossary")).text
    await ben.send(RESOURCE)
    await dan.send("/library", expect="refusal")
    await dan.send("/join government")
    shown = (await dan.click("Read first")).text
    assert f"Model law\nOur draft of 2026 {LINK}\nShared by Harbour (ben)" in shown
    assert "PDP" not in shown
    assert "No matching resources" in (await dan.send('/library "treaty"')).text


async def test_new_resource_shifts_no_page(world: World) -> None:
    ana = world.get_actor("ana")
    await ana.send("/group create Network")
    for number in range(PAGE_SIZE + 1):
        await ana.send(f'/glossary add "Paper {number:02}" "A paper" link:{LINK}')
    cursor = (await run_query(ana, "library"))["next_cursor"]
    await ana.send(RESOURCE)  # It comes first in the alphabet.
    second_page = await run_query(ana, "library", cursor=cursor)
    assert [item["title"] for item in second_page["items"]] == [f"Paper {PAGE_SIZE}"]


@pytest.mark.parametrize(
    "link", ["http://example.org", "javascript:alert(1)", "https://bank.example@evil.example", "https://"]
)
async def test_only_plain_https_links_are_accepted(world: World, link: str) -> None:
    ana, *_ = await approve_subgroup(world)
    assert (
        "must start with https://"
        in (await ana.send(f'/glossary add Law "A draft" link:"{link}"', expect="refusal")).text
    )
    assert "no entries yet" in (await ana.send("/glossary")).text


async def test_link_is_kept_by_a_typed_edit_and_removed_in_the_form(world: World) -> None:
    ana, *_ = await approve_subgroup(world)
    await ana.send(RESOURCE)
    await ana.send('/glossary edit "Model law" "Final text"')
    assert f"Final text {LINK}" in (await ana.send("/library")).text
    form = await ana.open_form('/glossary edit "Model law"')
    await ana.submit_form(form, meaning="Final text", link="")
    assert "no resources yet" in (await ana.send("/library")).text
    await ana.send("/undo confirmed:yes")
    assert LINK in (await ana.send("/library")).text


async def test_resource_has_its_own_form_and_keeps_its_contributor_when_edited(world: World) -> None:
    ana, ben = world.get_actors("ana", "ben")
    await ana.send("/group create Network")
    await ana.send('/member import "@ben, government, member, , Harbour"')
    await ben.send("/library")
    await ben.click("Add resource", expect="prompt")
    form = world.last_response
    assert isinstance(form, Form)
    assert "Add resource" in format_response(form)
    await ben.submit_form(form, term="Model law", meaning="Our draft", link=LINK)
    await ana.send('/glossary edit "Model law" "Final text"')
    assert f"Final text {LINK}\nShared by Harbour (ben)" in (await ana.send("/library")).text
    await ana.send('/glossary edit "Model law" "Final text" link:https://example.org/other')
    assert "Harbour" not in (await ana.send("/library")).text, "ben did not share the new link"


@pytest.mark.postgres
async def test_parent_and_subgroup_read_but_do_not_edit_each_other_s_resources(world: World) -> None:
    ana, _, dan, eve = await approve_subgroup(world)
    await eve.send(RESOURCE, TEAM)
    await ana.send('/glossary add Charter "Read it" link:https://example.org/charter')
    assert "Shared by Drafting team" in (await ana.send("/library")).text
    assert "Shared by Council" in (await dan.send("/library", TEAM)).text
    for line in ('/glossary edit "Model law" "Ours now"', '/glossary remove "Model law"'):
        await ana.send(line, expect="refusal")
    items = (await run_query(ana, "library"))["items"]
    assert {item["title"]: bool(item["actions"]) for item in items} == {"Charter": True, "Model law": False}
    await ana.send('/subgroup remove "Drafting team"')
    await dan.send("/subgroup list", TEAM)
    assert "Model law" not in (await ana.send("/library")).text
