"""Links for the buttons of an email.

They all share the email's one token. The query names the button, and is signed, so that a link opens only what the
email offered.
"""

import hmac
from collections.abc import Mapping
from urllib.parse import urlencode

from adapters.common.links.signing import LinkSigner
from bot.blocks import Button
from bot.contracts.interactions import UserLocale
from bot.framework.payloads import decode_payload, encode_payload
from bot.i18n import verbatim_text
from bot.rendering.formatter import format_plain_text


def make_button_url(links: LinkSigner, personal_url: str, button: Button, locale: UserLocale) -> str:
    """Build the URL of the page that shows a button's entity, form or confirmation. Opening it executes nothing."""
    payload = encode_payload(button.path, button.values)
    label = format_plain_text(button.label, locale)
    signature = _sign_button(links, personal_url.rpartition("/")[2], payload, label)
    return f"{personal_url}?{urlencode({'button': payload, 'label': label, 'signature': signature})}"


def find_linked_button(links: LinkSigner, token: str, query: Mapping[str, str]) -> Button | None:
    """Return the button that a personal link's query names, or None if it names none or was altered."""
    payload = query.get("button", "")
    label = query.get("label", "")
    if not hmac.compare_digest(
        query.get("signature", "").encode(), _sign_button(links, token, payload, label).encode()
    ):
        return None
    path, arguments = decode_payload(payload)
    return Button(verbatim_text(label), path, tuple(arguments.items()))


def _sign_button(links: LinkSigner, token: str, payload: str, label: str) -> str:
    return links.make_keyed_digest(urlencode({"token": token, "button": payload, "label": label}))
