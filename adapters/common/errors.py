"""How a fault of an adapter reaches the operator and the person: both read the same reference."""

from __future__ import annotations

import logging

from bot.blocks import Paragraph
from bot.framework.error_replies import reference_of
from bot.i18n import Text
from bot.system import generate_key


def log_error(
    log: logging.Logger,
    what: str,
    action: str,
    error: BaseException | None = None,
    level: int = logging.ERROR,
) -> str:
    """Logs a fault, with the traceback of `error`. Returns its reference."""
    reference = reference_of(generate_key())
    log.log(level, "%s, reference %s", what, reference, exc_info=error, extra={"action": action})
    return reference


def render_error_notice(reference: str) -> Paragraph:
    """An adapter may fail after the commit. So it never says that nothing was changed."""
    return Paragraph(
        Text(
            "Something went wrong. I cannot show my answer. What you asked for may be done. Reference: {reference}",
            reference=reference,
        )
    )
