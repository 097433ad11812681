"""Loading the roster again makes nobody a second voter."""

from string import ascii_uppercase

import pytest

from adapters.common.links.group_creation import make_create_first_group_url
from bot.domain.members import JoinPolicy
from bot.framework.steps import BATCH_SIZE
from commands.community.members.handlers.adding import MAX_UNBATCHED_PEOPLE
from tests.adapters.web.test_member_imports import list_members, preview_import
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import FOUNDER_ONLY, create_group
from tests.support.scenarios.new_groups import activate_group, read_memberships
from tests.support.scenarios.web_members import create_web_group, join_by_email
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site

OLD = "Name,Email\nOrla Finch,orla@old.example\nMax Ott,max@old.example"
NEW = OLD.replace("old", "new")
QUESTION = "is already a member, but not with the address"


async def list_addresses(site: Site) -> list[str]:
    return [address for _, address, *_ in await list_members(site)]


@pytest.fixture
async def ana(site: Site) -> Actor:
    ana = await create_web_group(site)
    await preview_import(ana, OLD)
    await ana.click("Send invitations")
    return ana


async def test_rows_without_an_answer_are_skipped(site: Site, ana: Actor) -> None:
    assert f"Orla Finch {QUESTION} orla@new.example" in await preview_import(ana, NEW)
    assert "Orla Finch and Max Ott were skipped" in (await ana.click("Save")).text
    assert "Orla Finch was skipped" in (await ana.send('/member import "Orla Finch <o@new.example>" send:yes')).text
    assert await list_addresses(site) == ["orla@old.example", "max@old.example"]


@pytest.mark.parametrize("name", ["ORLA FINCH", "Órla  Finch", '"Finch, Orla"'])
async def test_name_is_recognised_in_another_spelling(ana: Actor, name: str) -> None:
    assert QUESTION in await preview_import(ana, f"{name} <orla@new.example>")


@pytest.mark.parametrize("row", ["Finch Orla,orla@new.example", '"FINCH, Orla",orla@new.example', "Finch Orla,"])
async def test_name_is_recognised_in_the_other_order(site: Site, ana: Actor, row: str) -> None:
    assert "the group already has Orla Finch" in await preview_import(ana, f"Name,Email\n{row}")
    await ana.click("Save")
    assert await list_addresses(site) == ["orla@old.example", "max@old.example"]


async def test_name_in_the_same_order_is_preferred(site: Site, ana: Actor) -> None:
    await ana.send('/member import "Finch Orla <finch@old.example>" namesakes:different send:yes')
    await ana.send('/member import "Finch Orla <finch@new.example>" namesakes:same send:yes')
    assert await list_addresses(site) == ["orla@old.example", "max@old.example", "finch@new.example"]


async def test_each_row_has_its_own_answer(site: Site, ana: Actor) -> None:
    browser = await sign_in_as(site, "ana")
    preview = await browser.click("Continue", await browser.get("/harmattan/ask/member.import"), **{"f-list": NEW})
    preview = await browser.click("Correct address", preview)
    assert f"Max Ott {QUESTION}" in preview.visible_text
    preview = await browser.click("Add a namesake", preview)
    assert "Their invitation moves to orla@new.example" in preview.visible_text
    assert await list_addresses(site) == ["orla@old.example", "max@old.example"]
    await browser.click("Send invitations", preview)
    assert await list_addresses(site) == ["orla@new.example", "max@old.example", "max@new.example"]
    await site.world.advance(days=1)
    assert "orla@new.example" in {email["To"].addresses[0].addr_spec for email in site.mail_server.take_emails()}
    assert QUESTION not in await preview_import(ana, NEW)


async def test_answer_is_taken_back_by_editing_the_list(ana: Actor) -> None:
    await preview_import(ana, NEW)
    assert QUESTION not in (await ana.click("Yes to all")).text
    await ana.click("Edit list", expect="prompt")
    assert QUESTION in (await ana.submit_form(ana.world.last_response)).text


async def test_long_list_keeps_its_answers_and_its_own_namesakes(site: Site, ana: Actor) -> None:
    count = MAX_UNBATCHED_PEOPLE + BATCH_SIZE
    await preview_import(ana, NEW + "".join(f"\nLi Wei,li{number}@new.example" for number in range(count)))
    await ana.click("Yes to all")
    await ana.click("Send invitations")
    addresses = await list_addresses(site)
    assert (addresses[:2], len(addresses)) == (["orla@new.example", "max@new.example"], 2 + count)


async def test_member_with_an_account_keeps_her_address(site: Site) -> None:
    ana = await create_web_group(site)
    await join_by_email(site, site.make_client())
    assert QUESTION in await preview_import(ana, "Name,Email,Org\nAmina Diallo,amina@new.example,Reef")
    assert "amina@new.example is not used" in (await ana.click("Same person")).text
    await ana.click("Save")
    assert await list_members(site) == [("Amina Diallo", "amina@example.org", "Reef", "member")]


async def test_address_of_a_former_member_is_asked_about_too(site: Site) -> None:
    ana = await create_web_group(site)
    await join_by_email(site, site.make_client())
    await ana.send('/member remove "Amina Diallo" "Lost her mailbox" confirmed:yes')
    await ana.send('/member import "Amina Diallo <amina@new.example>" send:yes')
    assert QUESTION in await preview_import(ana, "Amina Diallo <amina@example.org>")


@pytest.mark.parametrize("other_count", [0, MAX_UNBATCHED_PEOPLE])
@pytest.mark.parametrize(("answer", "count"), [("", 1), ("Same person", 1), ("Add a namesake", 2)])
async def test_name_of_a_newcomer_is_asked_about(world: World, answer: str, count: int, other_count: int) -> None:
    (ana,) = await create_group(world, members=FOUNDER_ONLY)
    await activate_group(world, join_policy=JoinPolicy.OPEN)
    await world.get_actor("Órla Finch").send("/join government")
    others = "".join(f" | Guest {letter},member" for letter in ascii_uppercase[:other_count])
    preview = await ana.send(f'/member import "Name,Role | Orla Finch,facilitator{others}"')
    assert "Is this the same person?" in preview.text
    if answer:
        await ana.click(answer)
    await ana.click("Save")
    members = await read_memberships(world)
    assert len(members) == 1 + count + other_count
    assert members["Órla Finch"].role == ("facilitator" if answer == "Same person" else "member")


async def test_name_alone_in_another_spelling_is_asked_about(site: Site, ana: Actor) -> None:
    assert "the group already has Orla Finch" in await preview_import(ana, "Name,Org\nOrla-Finch,Reef")
    await ana.click("Same person")
    await ana.click("Save")
    assert (await list_members(site))[0] == ("Orla Finch", "orla@old.example", "Reef", "member")


async def test_listed_name_in_another_spelling_gets_its_address(site: Site, ana: Actor) -> None:
    await ana.send('/member import "Sam O’Neil" send:yes')
    await preview_import(ana, "Name,Email\nSam O'Neil,sam@new.example")
    assert "is not used" not in (await ana.click("Same person")).text
    await ana.click("Send invitations")
    assert await list_addresses(site) == ["orla@old.example", "max@old.example", "sam@new.example"]


async def test_open_secret_ballot_protects_an_invitation(site: Site, ana: Actor) -> None:
    await ana.send('/poll "More tea?" votes:secret')
    await site.world.advance(days=2)
    reply = await ana.send('/member import "Orla Finch <orla@new.example> | Eva Lund <eva@new.example>" namesakes:same')
    assert "cannot be moved while a secret ballot is open" in reply.text
    await ana.click("Send invitations")
    assert await list_addresses(site) == ["orla@old.example", "max@old.example", "eva@new.example"]


async def test_one_of_two_namesakes_is_not_guessed(ana: Actor) -> None:
    await ana.send('/member import "Orla Finch <orla@new.example>" namesakes:different send:yes')
    refusal = await ana.send('/member import "Orla Finch <orla@third.example>" namesakes:same', expect="refusal")
    assert "Several members are called" in refusal.text


async def test_founder_who_is_listed_with_another_address_is_not_invited(site: Site) -> None:
    orla = site.make_client()
    fields = {"f-name": "Tea", "f-people": NEW, "f-own_name": "Orla Finch", "f-own_mail": "orla@old.example"}
    preview = await orla.click("Continue", await orla.get(make_create_first_group_url(site.platform.links)), **fields)
    assert "Invite 1 person" in preview.visible_text
    assert "orla@new.example is not used" in preview.visible_text


async def test_newcomer_with_a_listed_name_in_the_other_order_is_asked_about(site: Site, ana: Actor) -> None:
    await ana.send('/member import "Lund Eva, government" send:yes')
    await site.world.get_actor("Eva Lund").send("/member join government")

    assert (await ana.send("/member list")).text.startswith("5 members")
    await ana.send('/member approve "Eva Lund" same_person:yes')
    assert (await ana.send("/member list")).text.startswith("4 members")
