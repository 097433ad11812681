"""The subjects of emails."""

from typing import Final

from adapters.common.html.markup import EmailSubjectMarkup
from bot.contracts.interactions import MessageContent, UserLocale
from bot.i18n import LazyText, remove_times_of_day
from bot.rendering.plain_text import render_push_notification_text
from bot.rendering.truncation import format_with_short_titles, truncate_text

MAX_SUBJECT_LENGTH: Final = 80
"""Titles are shortened to fit this. Convenor's own words, such as "(and 1 more)", can exceed it."""


def format_subject(text: LazyText, locale: UserLocale) -> str:
    """Format a subject without times of day. If it is too long, only its titles are shortened."""
    line = format_with_short_titles(remove_times_of_day(text), locale, MAX_SUBJECT_LENGTH)
    return truncate_text(line, 2 * MAX_SUBJECT_LENGTH)


def get_subject(content: MessageContent) -> str:
    """Return a message's subject: its notification text, or else the start of its content."""
    if content.notification_text is None:
        return truncate_subject(render_push_notification_text(content, EmailSubjectMarkup()))
    return format_subject(content.notification_text, content.locale)


def truncate_subject(subject: str) -> str:
    """Collapse the subject to one line, and truncate it to the maximum length."""
    return truncate_text(" ".join(subject.split()), MAX_SUBJECT_LENGTH)
