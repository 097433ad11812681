"""Member imports: column detection, and a preview before anything is saved."""

import json
from pathlib import Path

import pytest

from adapters.common.links.group_creation import make_create_first_group_url
from bot.contracts.interactions import Form
from bot.parse.member_lists import PastedMemberList
from commands.community.members.selectors import get_email_address
from storage.members import memberships
from storage.session import UnitOfWork
from tests.support.harness import Actor
from tests.support.scenarios.invitations import open_draft_poll
from tests.support.scenarios.new_groups import get_main_group_id
from tests.support.scenarios.web_members import create_web_group
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site, get_email_link

Member = tuple[str, str, str, str]


async def preview_import(ana: Actor, table: str) -> str:
    """Paste a table into the form, and return the preview."""
    reply = await ana.submit_form(await ana.open_form("/member import"), list=table)
    return " ".join(reply.text.split())


async def list_members(site: Site) -> list[Member]:
    """List the name, address, organisation and role of every member except the founder."""

    def query(tx: UnitOfWork) -> list[Member]:
        web = site.world.app.engine.registry.web
        others = sorted(
            memberships.list_current(tx, get_main_group_id(tx)),
            key=lambda membership: membership.participant_number,
        )[1:]
        return [
            (membership.name, get_email_address(tx, web, membership), membership.affiliation, membership.role)
            for membership in others
        ]

    return await site.world.read_db(query)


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
def test_columns_are_detected_in_any_order_and_language(table: str) -> None:
    pasted = PastedMemberList(table)
    people = [person for row in pasted.rows for person in pasted.parse_row(row)]
    assert [(person.name, person.email, person.affiliation) for person in people] == [
        ("Inés Núñez", "ines@example.org", "Reef")
    ]


def test_role_region_and_term_have_headings_in_other_languages() -> None:
    pasted = PastedMemberList("姓;名;Rôle;Região;Срок\n李;伟;facilitator;West;2030")
    (person,) = pasted.parse_row(pasted.rows[0])
    assert (person.name, person.role, person.region, person.term_end_text) == (
        "李伟",
        "facilitator",
        "West",
        "2030",
    )


def test_list_starting_with_a_name_has_no_header_row() -> None:
    assert not PastedMemberList("Kaja, government\nBen, ben@example.org\nChi, chi@example.org").is_table


@pytest.mark.slow
async def test_preview_lists_unused_columns_and_skipped_rows(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    rows = "".join(f"Person {n},p{n}@example.org,,Active,\n" for n in range(60))
    preview = await preview_import(ana, f"Name,Mail,Phone,State,Notes\n{rows}Ola Left,ola@example.org,,Deactivated,\n")
    assert "Person 0 p0@example.org" in preview
    assert "Columns ignored: Phone and Notes Skipped: Ola Left (deactivated)" in preview
    assert not await list_members(site)
    await ana.click("Send invitations")
    assert len(await list_members(site)) == 60


async def test_table_without_addresses_is_also_previewed(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    assert "Save this list?" in await preview_import(ana, "Name,Organisation\nKaja,Pano\n")
    assert not await list_members(site)


async def test_imported_members_are_identified_by_address(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    await preview_import(ana, "Wei Li")
    for row in ("Wei Li,wei@harbour.example,Harbour,member", "Wei Li,wli@reef.example,Reef,coordinator"):
        await preview_import(ana, f"Name,E-mail,Organisation,Role\n{row}\n")
        if "Reef" in row:
            await ana.click("Add a namesake")
        await ana.click("Send invitations")
    assert await list_members(site) == [
        ("Wei Li", "wei@harbour.example", "Harbour", "member"),
        ("Wei Li 3", "wli@reef.example", "Reef", "coordinator"),
    ]


@pytest.mark.parametrize("index", range(6))
async def test_import_matches_reference_cases(site: Site, index: int) -> None:
    path = Path(__file__).parents[2] / "data" / "cases" / "member-imports.json"
    case = json.loads(path.read_text(encoding="utf-8"))["cases"][index]
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    if "before" in case:
        await preview_import(ana, case["before"])
        await ana.click("Send invitations")
    before = await list_members(site)
    assert "Line " not in await preview_import(ana, case["pasted"])
    if "before" in case:
        await ana.click("Add a namesake")
    await ana.click("Send invitations")
    after = await list_members(site)
    assert after[: len(before)] == before
    assert [(name.rstrip(" 0123456789"), *rest[:2]) for name, *rest in after[len(before) :]] == [
        (person["name"], person["address"], person.get("organisation", "")) for person in case["invited"]
    ]


SECTORS = "Name,Email,Sector\nKaja Petersen,kaja@example.org,Government"


async def test_chat_asks_about_unknown_columns_five_at_a_time(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)

    async def submit(form: Form, values: dict[str, str]) -> Form:
        await ana.submit_form(form, "#main", expect="any", **values)
        assert isinstance(site.world.last_response, Form)
        return site.world.last_response

    table = "Name,Sector,Body,Phone,Phone,,Floor\nKaja,Government,Pano,555,556,x,3"
    first = await submit(await ana.open_form("/member import"), {"list": table})
    answers = ("stakeholder", "stakeholder", "ignore", "ignore", "ignore")
    second = await submit(first, {field.name: answer for field, answer in zip(first.fields, answers, strict=True)})
    sector, body, floor, pasted, *_ = second.fields
    assert all((sector.error, body.error)), "two columns were given the same meaning"
    assert pasted.value == table

    preview = await ana.submit_form(
        second, **{sector.name: "stakeholder", body.name: "affiliation", floor.name: "ignore"}
    )
    assert "Government: Kaja (Pano)" in preview.text
    assert "Columns ignored: Phone, Phone" in preview.text
    await ana.click("Save")
    assert await list_members(site) == [("Kaja", "", "Pano", "member")]


async def test_typed_table_is_not_saved_before_its_columns_are_known(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    line = '/member import "Name, Body | Kaja, Pano" send:yes'
    await ana.send(line, expect="prompt")
    await ana.send(f'{line} columns:"Body=organisation"')
    assert await list_members(site) == [("Kaja", "", "Pano", "member")]


async def test_page_asks_about_an_unknown_column(site: Site) -> None:
    await create_web_group(site)
    ana = await sign_in_as(site, "ana")
    form = await ana.get("/harmattan/ask/member.import")
    asked = await ana.click("Continue", form, expect="any", **{"f-list": SECTORS})
    assert "Column “Sector”" in asked.visible_text
    assert SECTORS in asked.text
    preview = await ana.click("Continue", asked, **{"f-list": SECTORS, "f-columns sector=": "stakeholder"})
    assert "kaja@example.org government" in preview.visible_text.lower()
    await ana.click("Send invitations", preview)
    assert len(await list_members(site)) == 1


async def test_new_group_takes_its_stakeholder_groups_from_an_explained_column(site: Site) -> None:
    hana = site.make_client()
    people = SECTORS.replace("Government", "Growers")
    values = {"name": "Tea", "people": people, "own_name": "Hana", "own_mail": "hana@example.org", "zone": "Nairobi"}
    fields = {f"f-{name}": value for name, value in values.items()}
    form = await hana.get(make_create_first_group_url(site.platform.links))
    asked = await hana.click("Continue", form, **fields)
    assert not asked.dom.select("[aria-invalid]")
    assert "Column “Sector”" in asked.visible_text
    assert people in asked.text
    preview = await hana.click("Continue", asked, **fields, **{"f-columns sector=": "stakeholder"})
    await hana.click("Send me the link", preview)
    (email,) = site.mail_server.take_emails()
    await hana.click("Create and invite", await hana.get(get_email_link(email)))
    assert "with 5 stakeholder groups." in (await hana.get("/~1")).visible_text, "the form's four, and the column's"


async def test_question_about_the_order_of_dates_is_no_error(site: Site) -> None:
    people = "Name,Email,Term\nKaja Berg,kaja@example.org,04/03/2028"
    hana = site.make_client()
    fields = {"f-name": "Tea", "f-people": people, "f-own_name": "Hana", "f-own_mail": "hana@example.org"}
    creating = await hana.click("Continue", await hana.get(make_create_first_group_url(site.platform.links)), **fields)
    await create_web_group(site)
    ana = await sign_in_as(site, "ana")
    form = await ana.get("/harmattan/ask/member.import")
    importing = await ana.click("Continue", form, expect="any", **{"f-list": people})

    for asked in (creating, importing):
        assert "Column “Term”: day or month first?" in asked.visible_text
        assert not asked.dom.select(".error")


@pytest.mark.parametrize(
    "heading",
    [
        "Name\tEmail\t\nName\tWork\tHome",
        "Name\tOrganisation\tContact\nName\tOrganisation\tEmail",
        "Name\t\tEmail\nFirst\tLast\tEmail",
    ],
)
def test_heading_of_two_rows_is_one_heading(heading: str) -> None:
    pasted = PastedMemberList(f"{heading}\nEva\tLund\teva@example.org")
    assert pasted.heading == heading.split("\n")[1].split("\t")
    assert [(row.number, row.cells[0]) for row in pasted.rows] == [(3, "Eva")]
    assert not pasted.skipped


def test_value_that_repeats_its_heading_begins_no_second_row() -> None:
    assert [row.cells[0] for row in PastedMemberList("Name\tVoting\nEva Lund\tVoting").rows] == ["Eva Lund"]
