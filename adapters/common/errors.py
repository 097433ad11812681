"""Reporting of adapter errors, with one reference in both the log and the user's notice."""

import logging
import re
import ssl
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from typing import Final

from bot.blocks import Paragraph
from bot.errors import GatewayError
from bot.framework.error_replies import make_error_reference
from bot.i18n import Text
from bot.rendering.truncation import truncate_text
from bot.system import generate_key

_QUOTED_VALUE_OR_URL: Final = re.compile(r"""["“].*["”]|(?<!\w)'.*'(?!\w)|\b\w{1,20}://\S+""", re.DOTALL)
_MAX_EXPLANATION_LENGTH: Final = 500


def format_platform_explanation(parts: Iterable[str]) -> str:
    """Join the parts of a platform's error message into one short line for the log.

    Quoted values and URLs are left out, because they may repeat what a user wrote.
    """
    line = "; ".join(_QUOTED_VALUE_OR_URL.sub("…", part) for part in parts)
    return truncate_text(" ".join(line.split()), _MAX_EXPLANATION_LENGTH)


def find_certificate_remedy(error: BaseException | None) -> str | None:
    """Return the remedy if an untrusted certificate has caused an error."""
    if isinstance(error, ssl.SSLCertVerificationError):
        return (
            "This machine does not trust the server's certificate. Check the host name and the clock, and install the"
            " system's root certificates (ca-certificates). For a proxy or a private authority, set the environment"
            " variable SSL_CERT_FILE to its certificate."
        )
    return find_certificate_remedy(error.__cause__) if error else None


@contextmanager
def suppress_permanent_errors() -> Iterator[None]:
    """Ignore a platform's rejection that a retry would not change. Temporary errors still propagate."""
    try:
        yield
    except GatewayError as error:
        if not error.permanent:
            raise


def log_error_with_reference(log: logging.Logger, message: str, action: str, error: BaseException | None = None) -> str:
    """Log an error with its traceback, and return a new reference for it."""
    reference = make_error_reference(generate_key())
    log.error("%s, reference %s", message, reference, exc_info=error, extra={"action": action})
    return reference


def render_error_notice(reference: str) -> Paragraph:
    """Render the notice that tells a user about an adapter error.

    An adapter can fail after the commit, so the notice never claims that nothing was changed.
    """
    return Paragraph(
        Text(
            "Something went wrong and the reply cannot be shown. Your request may still have been"
            " completed. Reference: {reference}",
            reference=reference,
        )
    )
