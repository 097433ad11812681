"""Create a group in the browser."""

from tests.support.web.site import Site, WebClient

ANA, KAJA = "ana@pano.example", "kaja@pano.example"


async def submit_start_form(site: Site, client: WebClient, **form: str) -> str:
    """Submit the start form as a signed-in user, confirm it if possible, and return the last page's text."""
    page = await client.click("Continue", await client.get("/start"), **form)
    for label in ("Create and invite", "Create group"):
        if page.dom.select("button", text=label):
            return (await client.click(label, page)).visible_text
    return page.visible_text
