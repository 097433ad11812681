"""An API token can do at most what its owner can, and only within its scope."""

from dataclasses import replace

import pytest

from adapters.web.api.service import MAX_REQUESTS_PER_MINUTE
from bot.contracts.auth import AuthLevel
from bot.framework.commands import Command
from bot.framework.permissions import get_min_auth
from bot.framework.resources import Mutation
from bot.ids import PersonId
from commands.community.members.commands import JoinGroup, LeaveGroup
from storage.account import linking
from storage.members import memberships
from storage.services import personal_data
from tests.support.harness import World, format_response
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.poll_group import list_audit_kinds
from tests.support.web.api_client import ApiClient, create_api_client
from tests.support.web.site import Site


@pytest.mark.postgres
async def test_token_has_owners_permissions(site: Site) -> None:
    ana, ben, *_ = await create_group(site.world)
    zoe = site.world.get_actor("zoe")
    for line in ('/group create "Coffee"', "/join government", '/poll "Secret plans?"'):
        await zoe.send(line, "#coffee")
    await ana.send('/poll "Green tea?"')
    client = await create_api_client(site, ben)
    assert [group["name"] for group in (await client.get("/groups"))["joined"]] == ["Tea"]
    assert (await client.post("polls/P-1/cancel", expect="refusal")).problem[:2] == (
        403,
        "not_allowed",
    )
    for path in ("polls/P-1/close", "undo"):
        hidden, absent = (
            await client.post(f"/groups/~2/{path}", expect="refusal"),
            await client.post(f"/groups/~9/{path}", expect="refusal"),
        )
        assert (hidden.problem, hidden.text) == ((404, "not_found"), absent.text)
    await ana.send("/token revoke Script", expect="refusal")
    await ben.send("/token revoke script")
    assert (await client.get("polls")).problem == (401, "unauthenticated")


async def test_token_cannot_join_a_public_group(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    await ana.send("/group settings public:yes")
    await site.world.advance(days=3)
    zoe = site.world.get_actor("zoe")
    await zoe.send('/group create "Coffee"', "#coffee")
    client = await create_api_client(site, zoe)
    assert (await client.get("polls")).status == 200
    assert (await client.post("polls", {"question": "Tea?"}, expect="refusal")).problem == (
        403,
        "not_allowed",
    )


async def test_writing_needs_a_token_with_the_write_scope(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    client = await create_api_client(site, ana, options="")
    before = await list_audit_kinds(site.world)
    assert (await client.get("polls")).status == 200
    assert (await client.post("polls", {"question": "Tea?"}, expect="refusal")).problem == (
        403,
        "insufficient_scope",
    )
    anonymous = await ApiClient(site.make_client()).post("polls", {"question": "Tea?"}, expect="refusal")
    assert (anonymous.problem, anonymous.headers["WWW-Authenticate"]) == ((401, "unauthenticated"), "Bearer")
    assert await list_audit_kinds(site.world) == before


async def test_token_expires_and_shows_its_last_use(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    client = await create_api_client(site, ana, options="days:2")
    assert "Read only. Expires on Thursday 3 December 2026. Never used." in (await ana.send("/token")).text
    await site.world.advance(hours=47)
    assert (await client.get("/me")).status == 200
    await site.world.advance(hours=1)
    assert (await client.get("/me")).status == 401
    text = (await ana.send("/token")).text
    assert "Expired on Thursday 3 December 2026. Last used Thu 3 Dec, 08:00" in text
    await ana.send('/token add "Forever" days:366', expect="refusal")
    await ana.send('/token add "Script"')  # An expired token does not hold its name.


async def test_coordinators_token_cannot_grant_access_or_add_recipients(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    client = await create_api_client(site, ana)
    for command in (
        *("member/role", "member/add", "member/import", "rotation/create"),
        *("member/join", "member/decline", "member/leave", "member/resign"),
        *("webhook/add", "group/channel", "group/allow", "group/settings"),
        *("token/add", "token/revoke", "account/link", "account/email", "account/signout", "privacy/erase"),
    ):
        handler = site.world.app.engine.registry.commands[command.replace("/", " ")]
        assert get_min_auth(handler.command) > AuthLevel.WRITE_TOKEN, command
    for path in ("members", "settings", "rules", "rotations"):
        assert (await client.post(path, expect="refusal")).status in (404, 405), path


async def test_token_cannot_grant_a_role_by_undo(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    client = await create_api_client(site, ana)
    for line in ("/member role @ben coordinator", '/member remove @ben "By mistake."'):
        await ana.send(line)
    assert "This cannot be done with an API token." in (await client.post("undo", expect="refusal"))["detail"]
    assert "ben (coordinator)" not in (await ana.send("/member list")).text


def test_command_is_closed_to_tokens_unless_it_declares_otherwise() -> None:
    class AddNote(Command):
        path = "note add"

    assert get_min_auth(AddNote) > AuthLevel.WRITE_TOKEN
    with pytest.raises(ValueError, match="allows_api_tokens"):
        Mutation("notes", AddNote, returns="notes")


@pytest.mark.parametrize(
    ("name", "line"),
    [
        ("ben", "/member join role:observer"),
        ("ben", '/member join "private sector"'),
        ("ben", "/member join affiliation:Acme"),
        ("ben", "/member leave confirmed:yes"),
        ("zoe", "/member join government"),
    ],
)
async def test_token_changes_no_membership_even_if_a_command_admits_it(
    world: World, name: str, line: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    await create_group(world)
    for command in (JoinGroup, LeaveGroup):
        monkeypatch.setattr(command, "allows_api_tokens", True)
        monkeypatch.setattr(command, "min_auth", AuthLevel.WRITE_TOKEN)
    before = await list_audit_kinds(world)
    request = world.get_actor(name).make_request(line)
    with_token = replace(request.platform_info, auth_level=AuthLevel.WRITE_TOKEN)

    response = await world.dispatch(replace(request, platform_info=with_token))

    assert "An API token cannot change a membership." in format_response(response)
    assert await list_audit_kinds(world) == before


async def test_token_does_not_accept_an_invitation(site: Site) -> None:
    world = site.world
    ana, *_ = await create_group(world)
    await ana.send("/member import Kaja <kaja@example.org>, government")
    await ana.click("Send invitations")
    members = await world.read_db(lambda tx: memberships.list_current(tx, 1))
    (kaja,) = (member for member in members if member.invitation_status)
    (account,) = await world.read_db(lambda tx: linking.list_accounts(tx, kaja.person_id))
    request = ana.make_request("/away friday")
    with_token = replace(request.platform_info, auth_level=AuthLevel.WRITE_TOKEN)

    response = await world.dispatch(replace(request, actor=account, platform_info=with_token))

    assert "An API token cannot change a membership." in format_response(response)
    assert "member.invitation_accepted" not in await list_audit_kinds(world)


async def test_signing_out_everywhere_and_erasure_revoke_tokens(site: Site) -> None:
    ana, ben, *_ = await create_group(site.world)
    own, other = await create_api_client(site, ana), await create_api_client(site, ben)
    assert "1 API token was revoked." in (await ana.send("/account signout confirmed:yes")).text
    assert [(await client.get("/me")).status for client in (own, other)] == [401, 200]
    await ben.send("/privacy erase confirmed:yes")
    assert (await other.get("/me")).status == 401


async def test_token_is_shown_once_and_stored_as_a_hash(site: Site) -> None:
    _, ben, *_ = await create_group(site.world)
    request = ben.make_request('/token add "Script"', id="twice")
    first, again = await site.world.dispatch(request), await site.world.dispatch(request)
    assert "convenor_" in repr(first)
    assert "convenor_" not in repr(again)
    stored = await site.world.read_db(
        lambda tx: repr([*personal_data.export_personal_data(tx, PersonId(2))]) + str(tx.find_stored_reply("twice"))
    )
    assert "Script" in stored
    assert "convenor_" not in stored


async def test_rate_limit_applies_to_each_caller(site: Site, caplog: pytest.LogCaptureFixture) -> None:
    ana, ben, *_ = await create_group(site.world)
    client, other = await create_api_client(site, ana), await create_api_client(site, ben)
    for caller in (client, ApiClient(site.make_client(), "convenor_x")):
        for _ in range(MAX_REQUESTS_PER_MINUTE):
            assert (await caller.post("polls", b"{", expect="refusal")).status != 429
        response = await caller.get("polls")
        assert (response.problem, response.headers["Retry-After"]) == ((429, "rate_limited"), "60")
    assert (await other.get("polls")).status == 200
    await site.world.advance(minutes=1)
    assert (await client.get("polls")).status == 200
    assert client.token not in caplog.text
