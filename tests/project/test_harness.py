"""The test clients fail loudly, so that no test passes after a set-up that was refused."""

import ast
from pathlib import Path

import pytest

from tests.support.harness import World
from tests.support.scenarios.groups import create_group
from tests.support.web.site import Site

TESTS = Path(__file__).parents[1]


async def test_step_fails_unless_it_ends_as_expected(world: World) -> None:
    _, ben, *_ = await create_group(world)
    with pytest.raises(AssertionError, match=r"(?s)was refused as NOT_ALLOWED.*Only a coordinator"):
        await ben.send("/member role @cleo facilitator")
    with pytest.raises(AssertionError, match="There is no button"):
        await ben.click("Not a label")
    with pytest.raises(AssertionError, match="Expected refusal"):
        await ben.send_dm("/inbox", expect="refusal")
    with pytest.raises(AssertionError, match="Expected prompt"):
        await ben.send("/member role @cleo facilitator", expect="prompt")
    await ben.send("/remind", expect="prompt")


async def test_web_form_fails_unless_it_ends_as_expected(site: Site) -> None:
    client = site.make_client()
    form = await client.get("/in")
    with pytest.raises(AssertionError, match=r"(?s)status 403.*This code is incorrect"):
        await client.click("Open my inbox", form, code="AAAA-BBBB-CCCC")
    await client.click("Open my inbox", form, expect="refusal", code="AAAA-BBBB-CCCC")


def test_raw_response_is_never_discarded_unchecked() -> None:
    """`World.dispatch` leaves the response to its caller, so a caller that discards it must give `expect`."""
    unchecked = []
    for path in TESTS.rglob("*.py"):
        source = path.read_text(encoding="utf-8")
        if "world.dispatch(" not in source:
            continue
        for node in ast.walk(ast.parse(source)):
            match node:
                case ast.Expr(ast.Await(ast.Call(func=ast.Attribute(attr="dispatch"), keywords=[]))):
                    unchecked.append(f"{path.relative_to(TESTS)}:{node.lineno}")
                case _:
                    pass
    assert not unchecked


def test_every_snapshot_file_is_beside_its_test() -> None:
    snapshots = list(Path(__file__).parents[1].rglob("*.ambr"))
    assert snapshots
    assert [path for path in snapshots if not (path.parents[1] / f"{path.stem}.py").exists()] == []
