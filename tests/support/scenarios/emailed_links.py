"""Read the links of emails, and ask of them what their pages do not offer."""

from email.message import EmailMessage

from bot.framework.payloads import encode_payload
from tests.support.harness import Actor
from tests.support.scenarios.invitations import KAJA, collect_emails, send_invitations
from tests.support.scenarios.web_members import create_web_group
from tests.support.scenarios.web_sessions import sign_in
from tests.support.web.site import Site, WebClient, WebPage, get_email_link, parse_email_html
from tests.support.web.site_snapshot import cached_site_setup


@cached_site_setup
async def add_coordinator_without_chat(site: Site) -> tuple[Actor, WebClient]:
    """Create a private group of Ana, Ben and Kaja, who coordinates by email. Return Ana, and Kaja's own session."""
    ana = await create_web_group(site, is_public=False)
    await site.world.get_actor("ben").send("/join government")
    _, emails = await send_invitations(site, ana, f"Kaja <{KAJA}>, civil society")
    kaja = await sign_in(site, get_email_link(emails[KAJA]))
    await ana.send("/member role Kaja coordinator")
    await collect_emails(site, hours=1)
    return ana, kaja


def list_links(email: EmailMessage) -> list[tuple[str, str]]:
    """List the label and the URL of each link in an email's HTML."""
    return [(link.text, link["href"]) for link in parse_email_html(email).select("a[href]")]


async def wait_for_link(site: Site, label: str) -> str:
    """Advance by up to ten days, until an email has a link with a label. Earlier emails are discarded."""
    links: dict[str, str] = {}
    for _ in range(40):
        await site.world.advance(hours=6)
        links.update(link for email in site.mail_server.take_emails() for link in list_links(email))
        if label in links:
            return links[label]
    raise AssertionError(f"no link {label!r} among {[*links]}")


async def post_from(client: WebClient, page: WebPage, fields: dict[str, str]) -> WebPage:
    """Submit any fields with a page's token, whatever the outcome."""
    return await client.post("/do", {"once": page.form_token, **fields}, expect="any")


async def forge_click(client: WebClient, page: WebPage, path: str, /, **values: str) -> WebPage:
    """Press a button that a page may not have. Its values travel as fields, so that they can be long."""
    fields = {f"f-{name}": value for name, value in values.items()}
    empty = [(name, "") for name, value in values.items() if not value]  # An empty field would be dropped.
    return await post_from(client, page, {"press": encode_payload(path, empty), **fields})


def list_session_links(page: WebPage) -> list[str]:
    """List a page's links to other pages of the site, apart from those that anybody can read."""
    return page.dom.list_attributes("a[href^='/']:not([href^='/convenor'], [href^='/help'])", "href")
