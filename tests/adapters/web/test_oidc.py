"""Sign-in with OpenID Connect, against oidc-provider-mock on loopback."""

import asyncio
from collections.abc import AsyncIterator, Iterator
from pathlib import Path
from typing import Any

import pytest
from joserfc import jwt
from yarl import URL

from adapters.web.routes.oidc import check_provider, find_verified_address, needs_email_confirmation
from bot.settings import OidcProvider, Settings
from tests.support.harness import START
from tests.support.processes.program import run_convenor
from tests.support.scenarios.poll_group import list_audit_kinds
from tests.support.scenarios.web_members import AMINA_EMAIL, create_web_group, join_by_email
from tests.support.web.oidc_provider import run_oidc_provider
from tests.support.web.site import SECRET, Site, WebClient, WebPage, get_email_link, open_site

# oidc-provider-mock uses deprecated parts of Authlib's server. A warning about our use of its client is still an error.
pytestmark = pytest.mark.filterwarnings(
    "ignore::authlib.deprecate.AuthlibDeprecationWarning:"
    r"(oidc_provider_mock|authlib\.(oauth2|oidc|integrations\.flask_oauth2))"
)

USERS: dict[str, dict[str, Any]] = {
    "amina": {"email": AMINA_EMAIL.title(), "email_verified": True},
    "unverified": {"email": AMINA_EMAIL, "email_verified": False},
    "silent": {"email": AMINA_EMAIL},
    "stranger": {"email": "zoe@example.org", "email_verified": True},
    "subaddress": {"email": AMINA_EMAIL.replace("@", "+x@"), "email_verified": True},
    "successor": {"email": AMINA_EMAIL, "email_verified": True},
    "kelvin": {"email": "\N{KELVIN SIGN}aja@example.org", "email_verified": True},
    "fullwidth": {"email": "kaja@\N{FULLWIDTH LATIN SMALL LETTER E}xample.org", "email_verified": True},
    "quoted": {"email": "'kaja@example.org", "email_verified": True},
}


@pytest.fixture(scope="module")
def issuer() -> Iterator[str]:
    with run_oidc_provider(USERS) as url:
        yield url


@pytest.fixture
async def sso_site(pooled_database_url: str, issuer: str) -> AsyncIterator[Site]:
    settings = {"CONVENOR_OIDC_CLIENT_ID": "convenor", "CONVENOR_OIDC_CLIENT_SECRET": "s3cret"}
    async with open_site(
        pooled_database_url, CONVENOR_OIDC_ISSUER=issuer, smtputf8=True, start=START, **settings
    ) as site:
        await create_web_group(site)
        await join_by_email(site, site.make_client())
        yield site


async def authorize_at_provider(client: WebClient, user: str, start: str = "/in/oidc", **replaced: str) -> URL:
    """Sign in at the provider, with some parameters replaced, and return the URL that it redirects to."""
    async with client.http.get(f"{client.site.url}{start}", allow_redirects=False) as response:
        url = URL(response.headers["Location"]).update_query(replaced)
    assert url.query["code_challenge_method"] == "S256"
    async with client.http.post(url, data={"sub": user}, allow_redirects=False) as response:
        return URL(response.headers["Location"])


async def assert_refused(client: WebClient, callback: URL) -> WebPage:
    page = await client.get(str(callback))
    assert (page.status, "You could not be signed in" in page.visible_text) == (403, True)
    assert (await client.get("/inbox")).status == 403
    return page


async def test_verified_address_starts_a_mailbox_session(sso_site: Site) -> None:
    client = sso_site.make_client()
    assert "Sign in with localhost" in (await client.get("/in")).visible_text
    page = await client.get(str(await authorize_at_provider(client, "amina")))
    assert (page.status, URL(page.url).path) == (200, "/inbox")
    assert "Amina Diallo" in page.visible_text
    assert [cookie.key for cookie in client.http.cookie_jar] == ["convenor"]
    assert "Request a sign-in link, then try again." in (await client.get("/ask/privacy.erase")).visible_text


async def test_sign_in_returns_to_the_requested_page_of_this_site(sso_site: Site) -> None:
    client = sso_site.make_client()
    start = "/in/oidc?next=/account"
    assert start in (await client.get("/account")).dom.hrefs
    assert start in (await assert_refused(client, await authorize_at_provider(client, "stranger", start))).dom.hrefs
    for target, expected in (("/account", "/account"), ("//127.0.0.1:1", "/inbox")):
        page = await client.get(str(await authorize_at_provider(client, "amina", f"/in/oidc?next={target}")))
        assert (page.status, page.url) == (200, sso_site.url + expected)


async def test_refusal_by_the_provider_is_logged_and_named(sso_site: Site, caplog: pytest.LogCaptureFixture) -> None:
    client = sso_site.make_client()
    callback = (await authorize_at_provider(client, "amina")).without_query_params("code")
    callback = callback.update_query(error="access_denied", error_description=f"{AMINA_EMAIL} is not assigned.")
    await assert_refused(sso_site.make_client(), callback)
    assert "refused by the provider" not in caplog.text, "this browser began no sign-in"

    assert "localhost refused the sign-in (access_denied)." in (await assert_refused(client, callback)).visible_text
    assert "refused by the provider: access_denied" in caplog.text
    assert "is not assigned" not in caplog.text
    assert "Call us" not in (await assert_refused(client, callback.update_query(error="Call us"))).all_text


async def test_unverified_or_unknown_address_signs_nobody_in(sso_site: Site) -> None:
    before = await list_audit_kinds(sso_site.world)
    for user, message in (
        ("unverified", "has not verified"),
        ("silent", "has not verified"),
        ("stranger", "No member has"),
        ("subaddress", "No member has"),
    ):
        client = sso_site.make_client()
        assert message in (await assert_refused(client, await authorize_at_provider(client, user))).visible_text
    assert await list_audit_kinds(sso_site.world) == before


async def test_address_that_only_normalizes_to_a_members_signs_nobody_in(sso_site: Site) -> None:
    ana = sso_site.world.get_actor("ana")
    await ana.send('/member import "Kaja Petersen, kaja@example.org, government"')
    await ana.click("Send invitations")
    for user in ("kelvin", "fullwidth", "quoted"):
        client = sso_site.make_client()
        await assert_refused(client, await authorize_at_provider(client, user))


async def test_reissued_address_does_not_inherit_the_account(sso_site: Site) -> None:
    async def can_sign_in(client: WebClient, user: str) -> bool:
        return (await client.get(str(await authorize_at_provider(client, user)))).status == 200

    assert await can_sign_in(sso_site.make_client(), "amina")
    client = sso_site.make_client()
    refusal = await assert_refused(client, await authorize_at_provider(client, "successor"))
    assert "was first used with another account at localhost" in refusal.visible_text
    assert await can_sign_in(sso_site.make_client(), "amina")

    # The owner can choose another identity after signing in by email.
    await client.click("Email me a link", await client.get("/in"), mail=AMINA_EMAIL)
    (email,) = sso_site.mail_server.take_emails()
    await client.click("Continue", await client.get(get_email_link(email)))
    assert await can_sign_in(client, "successor")
    assert not await can_sign_in(sso_site.make_client(), "amina")

    # Signing out still revokes the link that is in this browser's history.
    await client.click("Sign out on this device", await client.get("/account"))
    assert "This link has expired" in (await client.get(get_email_link(email))).visible_text


async def test_address_that_google_does_not_manage_is_confirmed_by_email_once(
    sso_site: Site, issuer: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("adapters.web.routes.oidc._GOOGLE_ISSUERS", (issuer, issuer.rstrip("/")))
    client = sso_site.make_client()
    assert (
        "confirm it once" in (await assert_refused(client, await authorize_at_provider(client, "amina"))).visible_text
    )

    await client.click("Email me a link", await client.get("/in"), mail=AMINA_EMAIL)
    (email,) = sso_site.mail_server.take_emails()
    await client.click("Continue", await client.get(get_email_link(email)))
    await client.get(str(await authorize_at_provider(client, "amina")))

    other_browser, successor = sso_site.make_client(), sso_site.make_client()
    assert (await other_browser.get(str(await authorize_at_provider(other_browser, "amina")))).status == 200
    await assert_refused(successor, await authorize_at_provider(successor, "successor"))


@pytest.mark.parametrize(
    ("claims", "address", "is_needed"),
    [
        ({"iss": "https://accounts.google.com"}, "amina@example.org", True),
        ({"iss": "accounts.google.com"}, "amina@gmail.com.example.org", True),
        ({"iss": "https://accounts.google.com"}, "amina@gmail.com", False),
        ({"iss": "https://accounts.google.com", "hd": "example.org"}, "amina@example.org", False),
        ({"iss": "https://login.example.org"}, "amina@example.org", False),
    ],
)
def test_google_vouches_only_for_its_own_mailboxes(claims: dict[str, str], address: str, is_needed: bool) -> None:
    assert needs_email_confirmation(claims, address) is is_needed


async def test_session_revoked_during_sign_in_cannot_replace_the_identity(
    sso_site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    owner = sso_site.make_client()
    await owner.get(str(await authorize_at_provider(owner, "amina")))
    account = await owner.get("/account")
    thief = sso_site.make_client()
    await thief.click("Email me a link", await thief.get("/in"), mail=AMINA_EMAIL)
    (email,) = sso_site.mail_server.take_emails()
    await thief.click("Continue", await thief.get(get_email_link(email)))
    callback = await authorize_at_provider(thief, "successor")
    loop = asyncio.get_running_loop()
    sign = jwt.encode  # The provider calls this in its own thread, while the callback waits for the token.

    def revoke_and_sign(*args: Any, **kwargs: Any) -> str:
        asyncio.run_coroutine_threadsafe(owner.click("Sign out everywhere", account), loop).result()
        return sign(*args, **kwargs)

    monkeypatch.setattr(jwt, "encode", revoke_and_sign)
    assert "was first used with another account" in (await assert_refused(thief, callback)).visible_text


async def test_response_to_another_request_signs_nobody_in(sso_site: Site, caplog: pytest.LogCaptureFixture) -> None:
    client = sso_site.make_client()
    for name in ("state", "nonce"):
        await assert_refused(client, await authorize_at_provider(client, "amina", **{name: "other"}))
    assert caplog.text.count("invalid_claim") == 1, "only the wrong nonce reaches the ID token"
    callback = await authorize_at_provider(client, "amina")
    await assert_refused(sso_site.make_client(), callback)
    await sso_site.world.advance(minutes=16)
    await assert_refused(client, callback)


@pytest.mark.parametrize("claim", ["iss", "aud"])
async def test_token_with_wrong_issuer_or_audience_signs_nobody_in(
    sso_site: Site, claim: str, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    sign = jwt.encode  # The provider signs its tokens with this function.

    def sign_altered(header: Any, claims: Any, *args: Any, **kwargs: Any) -> str:
        return sign(header, {**claims, claim: "https://other.example.org"}, *args, **kwargs)

    monkeypatch.setattr(jwt, "encode", sign_altered)
    client = sso_site.make_client()
    await assert_refused(client, await authorize_at_provider(client, "amina"))
    assert "invalid_claim" in caplog.text


async def test_unreachable_provider_is_explained(pooled_database_url: str) -> None:
    settings = {"CONVENOR_OIDC_CLIENT_ID": "convenor", "CONVENOR_OIDC_CLIENT_SECRET": "s3cret"}
    async with open_site(
        pooled_database_url, CONVENOR_OIDC_ISSUER="http://127.0.0.1:1", smtputf8=True, start=START, **settings
    ) as site:
        page = await site.make_client().get("/in/oidc")
    assert (page.status, "use another way to sign in" in page.visible_text) == (502, True)


async def test_sign_in_is_off_without_an_issuer(site: Site) -> None:
    client = site.make_client()
    assert "/in/oidc" not in (await client.get("/in")).text
    assert (await client.get("/in/oidc")).status == 404


def test_issuer_needs_https_and_a_client() -> None:
    with pytest.raises(ValueError, match="https://"):
        Settings.model_validate({"CONVENOR_OIDC_ISSUER": "http://login.example.org"})
    settings = Settings.model_validate({"CONVENOR_OIDC_ISSUER": "https://login.example.org"})
    assert settings.oidc_provider is None
    assert "CONVENOR_OIDC_CLIENT_ID" in settings.list_missing_requirements()[0]


ADDRESS = {"email": "amina@example.org"}
VERIFIED = {**ADDRESS, "email_verified": True}
UNVERIFIED = {**ADDRESS, "email_verified": False}


@pytest.mark.parametrize(
    ("id_token", "userinfo", "accepted"),
    [
        pytest.param(VERIFIED, {}, "always", id="Google"),
        pytest.param({**ADDRESS, "email_verified": "true"}, {}, "always", id="Google, as a string"),
        # https://support.okta.com/help/s/article/how-to-return-the-email-verified-claim
        pytest.param(ADDRESS, VERIFIED, "always", id="Okta"),
        # Microsoft identity platform: "ID token claims reference" and "UserInfo endpoint"
        pytest.param(ADDRESS, ADDRESS, "if trusted", id="Entra ID"),
        pytest.param({"preferred_username": "amina@example.org"}, {}, "never", id="Entra ID, no mailbox"),
        # Keycloak's built-in mapper copies the user's `emailVerified` as a boolean.
        pytest.param(VERIFIED, {}, "always", id="Keycloak"),
        pytest.param(UNVERIFIED, {}, "never", id="Keycloak, address not verified"),
        pytest.param(UNVERIFIED, {}, "never", id="Authentik 2025.10, default mapping"),
        pytest.param({}, VERIFIED, "always", id="Authentik, own mapping, no claims in the token"),
        pytest.param({**ADDRESS, "email_verified": "false"}, {}, "never", id="false as a string"),
        pytest.param({"email_verified": False}, VERIFIED, "never", id="contradiction"),
        pytest.param({**VERIFIED, "email": "zoe@example.org"}, ADDRESS, "if trusted", id="another address verified"),
        pytest.param({"email": "amina@guests.example.org"}, {}, "never", id="subdomain"),
        pytest.param({"email": "amina@notexample.org"}, {}, "never", id="similar domain"),
    ],
)
def test_claims_of_providers(id_token: dict[str, object], userinfo: dict[str, object], accepted: str) -> None:
    address = ADDRESS["email"]
    expected = {"always": [address, address], "if trusted": [None, address], "never": [None, None]}
    found = [find_verified_address(id_token, userinfo, domains) for domains in ((), ("example.org",))]
    assert found == expected[accepted]


@pytest.mark.parametrize("domains", ["*", "*.example.org", "@example.org", "org"])
def test_trusted_domains_must_be_named(domains: str) -> None:
    with pytest.raises(ValueError, match="domain names"):
        Settings.model_validate({"CONVENOR_OIDC_TRUSTED_DOMAINS": domains})


async def test_check_reads_the_discovery_document(issuer: str) -> None:
    assert not (await check_provider(OidcProvider(issuer, "convenor", "s3cret"))).remedy
    for wrong, finding in (
        (f"{issuer}/realms/other", "404"),
        (f"{issuer}/?", "not a complete discovery document"),
        (issuer.replace("localhost", "LOCALHOST"), "names another issuer"),
    ):
        assert finding in (await check_provider(OidcProvider(wrong, "convenor", "s3cret"))).finding


def test_check_command_reports_an_unreachable_provider(tmp_path: Path) -> None:
    result = run_convenor(
        "check",
        folder=tmp_path,
        CONVENOR_WEB_URL="http://127.0.0.1:1",
        CONVENOR_SECRET_KEY=SECRET,
        CONVENOR_OIDC_ISSUER="http://127.0.0.1:1",
        CONVENOR_OIDC_CLIENT_ID="convenor",
        CONVENOR_OIDC_CLIENT_SECRET="s3cret",
    )
    assert "error  single sign-on: http://127.0.0.1:1/.well-known/openid-configuration cannot be" in result.stdout
