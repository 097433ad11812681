"""The digest's buttons, with the arguments that versions 0.1.0 and 0.2.0 gave them."""

from dataclasses import replace

from bot.contracts.interactions import RequestSource
from tests.support.harness import World
from tests.support.scenarios.groups import create_group


async def test_released_buttons_are_not_refused(world: World) -> None:
    ana, *_ = await create_group(world)

    async def click(verb: str, *, opens_form: bool = False, **arguments: str) -> None:
        request = replace(ana.make_request(""), source=RequestSource.CLICK, path=f"digest {verb}", arguments=arguments)
        await (ana.submit_request(request, expect="prompt") if opens_form else ana.submit_request(request))

    for verb in ("show", "unsubscribe", "subscribe"):
        await click(verb)
    await click("show", full="yes")
    await click("show", page="1")
    for to in ("channel", "coordinators"):
        await ana.send(f'/digest schedule "every friday 9:00" to:{to}')
        await ana.send(f"/digest pause 21 dec to:{to}")
        await click("schedule", to=to, opens_form=True)
        await click("pause", to=to, opens_form=True)
        await click("resume", to=to, days="2026-12-21")
        await click("schedule", to=to, every="never")
