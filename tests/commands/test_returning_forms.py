"""What a button has set, and the item that a form is about, get no field. The cases come from the registry."""

from dataclasses import replace

import pytest

from bot.contracts.interactions import Form, Request, RequestSource
from bot.errors import FieldError
from bot.framework.buttons import EDIT_DRAFT_PATH
from bot.framework.params import ChoiceParam, EntityParam
from bot.framework.signature import OPEN_FORM_FLAG
from bot.i18n import Text
from tests.support.chat.parsing import REGISTRY, SIGNATURES
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group

pytestmark = [pytest.mark.sqlite, pytest.mark.all_modules]

ITEMS = (
    '/poll "Adopt?"',
    '/comment P-1 "Fine"',
    '/action add "Draft" who:@ben',
    '/remind "Agenda" "in 3 days" to:group',
    '/rotation create chair "every monday"',
    '/meeting schedule "yesterday 15:00" about:Budget confirmed:yes',
    '/meeting schedule "tomorrow 15:00" about:Accounts',
)


@pytest.fixture
async def ana(world: World) -> Actor:
    ana, *_ = await create_group(world)
    for line in ITEMS:
        await ana.send(line)
    return ana


def make_request(ana: Actor, source: RequestSource, path: str, arguments: dict[str, str]) -> Request:
    return replace(ana.make_request(""), source=source, path=path, arguments=arguments)


async def test_form_that_is_filled_in_for_an_item_has_no_menu_of_others(world: World, ana: Actor) -> None:
    seen = set()
    for path, signature in SIGNATURES.items():
        for param in signature.params if REGISTRY.commands[path].customize_form else ():
            is_asked = param is not signature.entity_param and param in signature.full_form_params
            if not isinstance(param.type, EntityParam) or is_asked:
                continue
            short_id = f"{REGISTRY.entities[param.type.kind].short_id_prefix}-1"
            form = await world.app.engine.open_form(
                make_request(ana, RequestSource.SLASH, path, {param.name: short_id})
            )
            if short_id != "-1" and isinstance(form, Form) and param.name not in {e.field for e in form.field_errors}:
                if any(field.name == param.name and field.error for field in form.fields):
                    continue  # The group has no such item.
                assert form.find_field(param.name) is None, path
                assert form.fields, path
                is_incomplete = any(form.find_field(target.name) for target in signature.target_params)
                assert form.subtitle or param.type.hidden or is_incomplete, f"{path} does not name its item"
                seen.add(path)
    assert seen >= {"meeting decide", "minutes write", "poll extend", "poll open", "action assign"}


async def test_value_that_a_button_has_set_stays_hidden(world: World, ana: Actor) -> None:
    keys = await world.read_db(
        lambda tx: {
            table: tx.connection().exec_driver_sql(f"SELECT key FROM {table} ORDER BY id").scalar()
            for table in ("meeting", "poll", "rotation")
        }
    )
    engine = world.app.engine
    seen = set()
    for path, signature in SIGNATURES.items():
        subject = signature.entity_param
        target = {subject.name: keys[subject.name]} if subject and subject.name in keys else {}
        for param in signature.form_params:
            if not isinstance(param.type, ChoiceParam):
                continue
            values = {**target, param.name: next(iter(param.type.choices)).value, OPEN_FORM_FLAG: "yes"}
            form = await world.dispatch(make_request(ana, RequestSource.CLICK, path, values))
            if not isinstance(form, Form) or form.find_field(param.name):
                continue
            submission = replace(make_request(ana, RequestSource.FORM, path, {}), draft_key=form.draft_key)
            refused = await engine.refresh_form(submission, (FieldError("", Text("No")),), save_draft=True)
            reopened = await world.dispatch(
                make_request(ana, RequestSource.CLICK, EDIT_DRAFT_PATH, {"draft": form.draft_key})
            )
            for returned in (refused, reopened):
                assert isinstance(returned, Form), path
                assert returned.find_field(param.name) is None, path
            seen.add(path)
    assert seen >= {"meeting rsvp", "digest schedule", "poll open"}


async def test_apologies_cannot_replace_the_whole_attendance(world: World, ana: Actor) -> None:
    await ana.send('/meeting rsvp M-1 present who:"ana, ben"')
    await ana.send("/meeting rsvp M-1 apologies who:cleo complete:yes")
    query = "SELECT count(*) FROM attendance WHERE arrived_at IS NOT NULL"
    assert await world.read_db(lambda tx: tx.connection().exec_driver_sql(query).scalar()) == 2
