"""A group of ten members who vote under a given charter."""

from tests.support.harness import Actor
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, TECHNICAL
from tests.support.scenarios.poll_group import send_batch

TEN_MEMBERS = {
    "ana": f'{GOVERNMENT} affiliation:"Ministry of Tea"',
    "ben": f'{GOVERNMENT} affiliation:"Ministry of Cups"',
    "bob": f'{GOVERNMENT} affiliation:"Ministry of Milk"',
    "cleo": f'{PRIVATE} affiliation:"Leaf Ltd"',
    "carl": f'{PRIVATE} affiliation:"leaf  ltd"',
    "cora": f'{PRIVATE} affiliation:"LEAF LTD"',
    "cid": f'{PRIVATE} affiliation:"Kettle Inc"',
    "dan": CIVIL,
    "dora": CIVIL,
    "eva": TECHNICAL,
}
"""Three members share one affiliation, spelled in different ways."""


async def cast_votes_by_choice(actors: dict[str, Actor], poll: str, **voters_by_choice: str) -> None:
    """Cast votes given as `agree="ana ben"`. Use `object_` for an objection. A colleague's vote is replaced."""
    for choice, names in voters_by_choice.items():
        line = f"/poll vote {poll} " + ('object reason:"a risk"' if choice == "object_" else choice) + " confirmed:yes"
        await send_batch(actors["ana"].world, ((actors[name], line) for name in names.split()))
