"""Create a group in the browser."""

from __future__ import annotations

from tests.support.site import Site, Visitor

ANA, KAJA = "ana@pano.example", "kaja@pano.example"


async def starts(site: Site, visitor: Visitor, **form: str) -> str:
    """Submit the start form as a signed-in user, confirm it if possible, and return the last page's text."""
    page = await visitor.presses("Continue", await visitor.reads("/start"), **form)
    for label in ("Start and invite", "Start group"):
        if f">{label}</button>" in page.text:
            return (await visitor.presses(label, page)).said
    return page.said
