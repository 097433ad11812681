"""Adding, editing and removing glossary entries."""

from typing import Final

from bot.errors import CommandError, invalid_argument_error
from bot.framework.quotas import require_remaining_quota
from bot.i18n import Code, Text
from bot.parse.urls import is_secure_url
from commands.common.context import Context
from commands.optional.glossary import permissions
from commands.optional.glossary.commands import AddGlossaryEntry
from storage import audit
from storage.optional import glossary
from storage.optional.audit_kinds import GlossaryAudit
from storage.optional.glossary import GlossaryEntry

MAX_ENTRIES: Final = 500
MAX_TERM_LENGTH: Final = 60
"""The longest term, in characters, that fits the argument of `/help`."""


def add_glossary_entry(ctx: Context, command: AddGlossaryEntry) -> str:
    """Add a term and its meaning to the group's glossary, and return the term.

    Raises:
        CommandError: The term is invalid or already defined, the glossary is full, or the caller's daily
            quota is used up.
    """
    word = command.term.rstrip(":= ")
    if not any(map(str.isalnum, word)):
        raise invalid_argument_error("term", Text("The name must contain letters or numbers."))
    if len(word) > MAX_TERM_LENGTH:
        raise invalid_argument_error(
            "term",
            Text(
                "Your text has {length} characters, but the limit is {maximum}.",
                length=len(word),
                maximum=MAX_TERM_LENGTH,
            ),
        )
    if existing := glossary.find_by_term(ctx.tx, ctx.group.id, word):
        text = Text("“{word}” is already in the glossary: {meaning}", word=existing.term, meaning=existing.definition)
        raise CommandError(text, buttons=permissions.make_entry_buttons(ctx, existing)[:1])
    if glossary.count_entries(ctx.tx, ctx.group.id) >= MAX_ENTRIES:
        raise CommandError(
            Text(
                "The glossary has reached its limit of {n} terms. Remove a term before adding another.",
                n=MAX_ENTRIES,
            )
        )
    save_entry(ctx, ctx.generate_key(), word, command.meaning, command.link, None)
    return word


def save_entry(ctx: Context, key: str, word: str, meaning: str, link: str, before: GlossaryEntry | None) -> None:
    """Validate, store and log an entry, within the caller's quota. `before` is None for a new one.

    Raises:
        CommandError: The link is not a valid HTTPS URL, or the caller has used up their daily quota.
    """
    if link and not is_secure_url(link):
        raise invalid_argument_error(
            "link",
            Text(
                "The link must start with {secure} and contain no spaces or user name.",
                secure=Code("https://"),
            ),
        )
    require_remaining_quota(ctx, permissions.DAILY_EDIT_QUOTA)
    # A different link is a different resource, which the original contributor has not shared.
    is_other_resource = before is not None and bool(before.link) and link not in ("", before.link)
    author = before.author_number if before and not is_other_resource else ctx.membership.participant_number
    glossary.save_entry(ctx.tx, ctx.group.id, key, word, meaning, link, author, ctx.now)
    _log_change(ctx, GlossaryAudit.CHANGED if before else GlossaryAudit.ADDED, word, meaning, link)


def remove_entry(ctx: Context, entry: GlossaryEntry) -> None:
    """Delete an entry, and log that."""
    ctx.tx.delete(entry)
    _log_change(ctx, GlossaryAudit.REMOVED, entry.term, "", "")


def _log_change(ctx: Context, kind: GlossaryAudit, word: str, meaning: str, link: str) -> None:
    audit.log_event(ctx, kind, audit.AuditSubject(ctx.group.id, ""), {"word": word}, text=meaning, link=link)
