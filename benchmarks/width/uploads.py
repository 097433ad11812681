"""Lists that a coordinator sends from her browser as workbooks, up to their previews."""

import resource
from collections.abc import AsyncIterator
from typing import Final

from aiohttp import FormData

from benchmarks.width.chat import IMPORTED_ITEMS
from benchmarks.width.costs import Cost, RefusedError, measure
from benchmarks.width.group_life import SLUG
from tests.support.samples.workbooks import make_sheet, make_workbook
from tests.support.web.site import Site, WebClient, read_response

IMPORTED_MEMBERS: Final = 100
_SHEETS: Final = {
    "member.import": [
        ("Name", "Email", "Organisation", "Stakeholder group"),
        *(
            (f"Delegate N{number}", f"n{number}@example.org", f"Office {number // 2}", "government")
            for number in range(IMPORTED_MEMBERS)
        ),
    ],
    "action.import": [
        ("Task", "Owner", "Due"),
        *((f"Check annex {number}", "voter2", "tomorrow") for number in range(IMPORTED_ITEMS)),
    ],
}
"""The rows for each form that takes a file."""


async def measure_uploads(site: Site, client: WebClient) -> AsyncIterator[Cost]:
    """Yield the cost of each upload, including that of the process which reads the workbook.

    Raises:
        RefusedError: The preview does not show the list.
    """
    for command, rows in _SHEETS.items():
        form = await client.get(f"/{SLUG}/ask/{command}")
        action, values = form.get_submission(form.dom.select("[enctype='multipart/form-data'] .primary")[0].text)
        data = FormData(values)
        data.add_field(form.dom.get("[type=file]")["name"], make_workbook(make_sheet(rows)), filename="list.xlsx")
        before = _get_children_seconds()
        with measure(f"workbook for /{command.replace('.', ' ')}", f"{len(rows) - 1} rows") as cost:
            async with client.http.post(site.url + action, data=data) as response:
                preview = await read_response(response)
        if not response.ok or rows[1][0] not in preview.visible_text:
            raise RefusedError(f"{cost.operation}: {preview.visible_text[:500]}")
        cost.seconds = cost.first_seconds = cost.seconds + _get_children_seconds() - before
        yield cost


def _get_children_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime
