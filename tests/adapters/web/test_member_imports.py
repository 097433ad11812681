"""Member imports: column detection, and a preview before anything is saved."""

from __future__ import annotations

import pytest

from bot.parse.member_lists import PastedList
from commands.general.members.lookup import get_email_address
from storage.members import memberships
from storage.session import UnitOfWork
from tests.support.harness import Actor
from tests.support.scenarios.invitations import begun
from tests.support.scenarios.new_groups import group_here
from tests.support.site import Site
from tests.support.vectors import load_vectors

Member = tuple[str, str, str, str]


async def paste(ana: Actor, table: str) -> str:
    """Paste a table into the form, and return the preview."""
    reply = await ana.fills(await ana.opens("/member import"), list=table)
    assert reply.ok, reply.text
    return " ".join(reply.text.split())


async def list_members(site: Site) -> list[Member]:
    """List the name, address, organisation and role of every member except the founder."""

    def query(tx: UnitOfWork) -> list[Member]:
        web = site.world.app.engine.registry.web
        others = sorted(
            memberships.list_current(tx, group_here(tx)), key=lambda membership: membership.number
        )[1:]
        return [
            (membership.name, get_email_address(tx, web, membership), membership.affiliation, membership.role)
            for membership in others
        ]

    return await site.world.reads(query)


@pytest.mark.parametrize(
    "table",
    [
        "Name,Organisation,Work Email\nInés Núñez,Reef,ines@example.org",
        "Nom;Prénom;Courriel;Organisation\r\nNúñez;Inés;ines@example.org;Reef\r\n;;;\r\n",
        "Apellidos;Nombre;Contacto;Organización\nNúñez;Inés;ines@example.org;Reef",
        "Nome;Sobrenome;Contato;Organização\nInés;Núñez;ines@example.org;Reef",
        "Фамилия\tИмя\tКонтакт\tОрганизация\nNúñez\tInés\tines@example.org\tReef",
        "姓名，单位，联系方式\nInés Núñez，Reef，ines@example.org",
        "الاسم،المنظمة،اتصال\nInés Núñez،Reef،ines@example.org",
        "Members, March 2026\n\nName,Company,E-mail\n,,\nInés Núñez,Reef,ines@example.org",
        "Members;;\nAs of March;;\nName;Company;Contact\nInés Núñez;Reef;ines@example.org",
        "Name,Address,Company,Contact\nInés Núñez,1 Harbour Road,Reef,ines@example.org",
        "Invited by,Name,E-mail,Company\nana@example.org,Inés Núñez,ines@example.org,Reef",
        "Member,Full name,First name,Company\nines@example.org,Inés Núñez,Inés,Reef",
    ],
)
def test_columns_are_found_in_any_order_and_language(table: str) -> None:
    pasted = PastedList(table)
    people = [person for _, line in pasted.lines for person in pasted.people(line)]
    assert [(person.who, person.address, person.affiliation) for person in people] == [
        ("Inés Núñez", "ines@example.org", "Reef")
    ]


def test_role_region_and_term_have_headings_in_other_languages() -> None:
    pasted = PastedList("姓;名;Rôle;Região;Срок\n李;伟;facilitator;West;2030")
    (person,) = pasted.people(pasted.lines[0][1])
    assert (person.who, person.role, person.region, person.until) == ("李伟", "facilitator", "West", "2030")


def test_a_list_that_begins_with_a_name_has_no_heading() -> None:
    assert not PastedList("Kaja, government\nBen, ben@example.org\nChi, chi@example.org").is_table


async def test_the_preview_says_what_is_not_used_and_who_is_left_out(site: Site) -> None:
    ana = await begun(site)
    rows = "".join(f"Person {n},p{n}@example.org,555,Active,\n" for n in range(60))
    preview = await paste(ana, f"Name,Mail,Phone,State,Notes\n{rows}Ola Left,ola@example.org,,Deactivated,\n")
    assert "Person 0 p0@example.org" in preview
    assert "Not used: Phone and Notes Left out: Ola Left (deactivated)" in preview
    assert not await list_members(site)
    await ana.presses("Send invitations")
    assert len(await list_members(site)) == 60


async def test_a_table_of_names_alone_has_a_preview_too(site: Site) -> None:
    ana = await begun(site)
    assert "Save this list?" in await paste(ana, "Name,Organisation\nKaja,Pano\n")
    assert not await list_members(site)


async def test_the_address_identifies_the_person(site: Site) -> None:
    ana = await begun(site)
    await paste(ana, "Wei Li")
    for row in ("Wei Li,wei@harbour.example,Harbour,member", "Wei Li,wli@reef.example,Reef,coordinator"):
        await paste(ana, f"Name,E-mail,Organisation,Role\n{row}\n")
        await ana.presses("Send invitations")
    assert await list_members(site) == [
        ("Wei Li", "wei@harbour.example", "Harbour", "member"),
        ("Wei Li 3", "wli@reef.example", "Reef", "coordinator"),
    ]


@pytest.mark.parametrize("index", range(6))
async def test_shared_cases(site: Site, index: int) -> None:
    case = load_vectors("cases/member-imports.json")["cases"][index]
    ana = await begun(site)
    if "before" in case:
        await paste(ana, case["before"])
        await ana.presses("Send invitations")
    before = await list_members(site)
    assert "Line " not in await paste(ana, case["pasted"])
    await ana.presses("Send invitations")
    after = await list_members(site)
    assert after[: len(before)] == before
    assert [(name.rstrip(" 0123456789"), *rest[:2]) for name, *rest in after[len(before) :]] == [
        (person["name"], person["address"], person.get("organisation", "")) for person in case["invited"]
    ]
