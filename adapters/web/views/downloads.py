"""Responses that a browser saves as a file."""

from pathlib import PurePath
from typing import Final

from fastapi import Response

from bot.contracts.interactions import Attachment

_MEDIA_TYPES: Final = {".json": "application/json; charset=utf-8", ".ics": "text/calendar; charset=utf-8"}


def render_download(file: Attachment) -> Response:
    """Respond with a reply's attachment. Its name must not come from a user."""
    return Response(
        file.text,
        media_type=_MEDIA_TYPES.get(PurePath(file.name).suffix, "text/plain; charset=utf-8"),
        headers={"Content-Disposition": f'attachment; filename="{file.name}"'},
    )
