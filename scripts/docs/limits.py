"""Generate the reference of limits from the constants that enforce them. Run it with `make docs`."""

from collections.abc import Iterator, Mapping
from datetime import timedelta

from adapters.common.http import MAX_BODY_BYTES, MAX_FORM_INPUTS, MAX_UPLOAD_BYTES
from adapters.discord import limits as discord
from adapters.discord.limits import MAX_CHOICES
from adapters.email.inbound.imap import MAX_EMAIL_AGE
from adapters.email.inbound.parser import MAX_EMAIL_BYTES
from adapters.slack import limits as slack
from adapters.web.api.service import MAX_REQUESTS_PER_MINUTE
from adapters.web.http.client_limits import MAX_CONCURRENT_REQUESTS_PER_CLIENT, MAX_PAGE_REQUESTS_PER_MINUTE
from adapters.web.http.middleware import BODY_TIMEOUT_SECONDS
from adapters.web.services.group_files import MAX_EXPORT_PAGES_PER_LIST
from adapters.web.services.responses import MAX_VISITOR_NAME_LENGTH
from adapters.web.services.sign_in import MAX_HOURLY_SIGN_INS_PER_ADDRESS, MAX_HOURLY_SIGN_INS_PER_MAILBOX
from adapters.web.services.site import MAX_DAILY_NEW_VISITORS_PER_NETWORK
from adapters.web.uploads.reading import MAX_WORKBOOK_SECONDS
from adapters.web.uploads.workbook import MAX_WORKBOOK_CELLS, MAX_WORKBOOK_MEMORY_BYTES
from bot.addresses import MAX_EMAIL_ADDRESS_LENGTH
from bot.app.subcommands.common import MAX_TEXT_FILE_BYTES
from bot.contracts.calendar_event import CALENDAR_HISTORY
from bot.contracts.platform_info import MAX_USER_GROUP_SIZE
from bot.dates.results import MAX_PHRASE_LENGTH
from bot.dates.rrule import MAX_INTERVALS
from bot.domain import invitations
from bot.domain.charter_values import MAX_DURATION_SETTING
from bot.domain.charters import MAX_KIND_NAME_LENGTH
from bot.domain.members import NEW_MEMBER_PERIOD
from bot.domain.schemas import PAGE_SIZE
from bot.framework.param_limits import MAX_REFERENCE_LENGTH
from bot.framework.params import MAX_LISTED_NAMES
from bot.framework.quotas import DailyQuota
from bot.parse.dates import MAX_DATE_ARGUMENT_TIME_AHEAD, MAX_YEARS_AHEAD
from bot.parse.member_lists import MAX_ROW_LENGTH
from bot.parse.parser import MAX_BATCH_SIZE
from bot.parse.pasted_lists import MAX_LIST_LINES
from bot.parse.series import MAX_BREAKS
from bot.parse.values import MAX_COMMAND_LENGTH, MAX_FIELD_LENGTH
from bot.ports.store import MAX_INVITATIONS_PER_DAY, EmailQuota
from bot.untrusted_json import MAX_JSON_DEPTH
from commands.action_items import commands as action_commands
from commands.action_items.domain import MAX_OPEN_OCCURRENCES
from commands.action_items.permissions import ASSIGNMENT_QUOTA, NOTE_EDIT_QUOTA
from commands.action_items.services.importing import MAX_PASTED_ITEMS
from commands.community.groups.commands import MAX_STAKEHOLDER_GROUPS, MAX_STAKEHOLDER_NAME_LENGTH
from commands.community.groups.permissions import MAX_GROUPS_CREATED_PER_DAY, MAX_UNJOINED_GROUPS_PER_CREATOR
from commands.community.members.domain import MAX_FAILED_LINK_ATTEMPTS
from commands.community.members.services.absences import MAX_ABSENCE_DURATION, MAX_ABSENCES
from commands.community.members.services.invitations import MAX_INVITATIONS_PER_GROUP_PER_DAY
from commands.governance.charters.domain.kinds import MAX_KINDS
from commands.governance.objections.services.discussion import DISCUSSION_QUOTA, MAX_REPLIES
from commands.governance.objections.services.quotas import DAILY_COMMENT_QUOTA, UNANSWERED_COMMENT_QUOTA
from commands.integrations.email_replies.commands import MAX_REPLY_LENGTH
from commands.integrations.email_replies.handlers import MAX_DAILY_RESPONSES_PER_PERSON
from commands.integrations.tokens.handlers import MAX_TOKENS_PER_PERSON
from commands.integrations.webhooks.services import MAX_MANUAL_SENDS_PER_DAY, MAX_WEBHOOKS_PER_GROUP
from commands.optional.disclosures.services import STATEMENT_QUOTA
from commands.optional.elections.commands import MAX_VOTE_LENGTH
from commands.optional.elections.permissions import DAILY_NOMINATION_QUOTA
from commands.optional.elections.services.new_election import (
    MAX_NOMINATION_PERIOD,
    MAX_TIME_UNTIL_START,
    MAX_TIME_UNTIL_VOTE,
)
from commands.optional.glossary import services as glossary
from commands.optional.glossary.permissions import DAILY_EDIT_QUOTA
from commands.optional.liaisons import domain as liaisons
from commands.optional.meetings.commands import MAX_GUEST_NAME_LENGTH
from commands.optional.meetings.domain import write_up
from commands.optional.meetings.domain.timing import MAX_PLANNED_MEETINGS
from commands.optional.meetings.services.agenda import MAX_AGENDA_ITEMS
from commands.optional.meetings.services.attendance import DAILY_GUEST_ADDITION_QUOTA
from commands.optional.subgroups.permissions import MAX_APPLICATIONS_PER_WEEK, MAX_SUBGROUPS
from commands.polls.selectors.finding import MAX_OPEN_POLLS
from commands.polls.selectors.working_days import MAX_HOLIDAYS_PER_POLL
from commands.polls.services.editing.option_changes import MAX_OPTIONS_AFTER_ADDING, MAX_OPTIONS_PER_VOTER
from commands.polls.services.opening import quotas as poll_quotas
from commands.polls.services.opening.binding_polls import MAX_RANKED_OPTIONS
from commands.polls.services.opening.time_options import MAX_DAY_SPAN
from commands.polls.services.opening.validation import MAX_POLL_DURATION
from commands.reminders.permissions import MAX_REMINDERS_PER_MEMBER, MAX_UPCOMING_FOR_OTHERS, REMINDER_FOR_OTHERS_QUOTA
from commands.reminders.services import MAX_SNOOZE_DURATION
from commands.rotation.services.lifecycle import MAX_ACTIVE_ROTATIONS
from storage.db.export_file import MAX_EXPORT_BYTES
from tests.support.docs.documents import ROOT

LIMITS_PAGE = ROOT / "docs" / "reference" / "limits.md"
_INTRODUCTION = """\
# Limits

`make docs` generates this page from the code. No setting changes these limits.

The limit of each text, number and list stands beside its parameter in the [command reference](commands.md), and in the
schema of [the API](api.md). A character is a Unicode code point, in any script.\
"""
_Limits = Mapping[str, int | timedelta | str]


def _format_size(size: int) -> str:
    power, unit = next(pair for pair in ((30, "GiB"), (20, "MiB"), (10, "KiB")) if size % 2 ** pair[0] == 0)
    return f"{size >> power} {unit}"


_SECTIONS: Mapping[str, _Limits] = {
    "Typing and pasting": {
        "Characters in a typed command. Its form takes more": MAX_COMMAND_LENGTH,
        "Characters in one field of a form in Slack. The browser takes more": slack.MAX_INPUT_LENGTH,
        "Characters in one field of a form on Discord. The browser takes more": discord.MAX_TEXT_INPUT_LENGTH,
        "Characters that name one person or item": MAX_REFERENCE_LENGTH,
        "Characters in one date or rule of recurrence": MAX_PHRASE_LENGTH,
        "Characters in an email address": MAX_EMAIL_ADDRESS_LENGTH,
        "Characters in a visitor's name": MAX_VISITOR_NAME_LENGTH,
        "Ids that one command changes": MAX_BATCH_SIZE,
        "People who can be picked in a form on Discord. A typed command can mention more": MAX_CHOICES,
        "Lines in a pasted list of members": MAX_LIST_LINES,
        "Characters in one of those lines": MAX_ROW_LENGTH,
        "Action items in a pasted list": MAX_PASTED_ITEMS,
        "Time until a date": MAX_DATE_ARGUMENT_TIME_AHEAD,
        "Years until a meeting or a reminder": MAX_YEARS_AHEAD,
        "Interval of a recurrence": ", ".join(f"{n} if {each.lower()}" for each, n in MAX_INTERVALS.items()),
    },
    "Groups and members": {
        "Groups that a person creates in a day": MAX_GROUPS_CREATED_PER_DAY,
        "A person's groups that nobody else has joined": MAX_UNJOINED_GROUPS_PER_CREATOR,
        "Stakeholder groups": MAX_STAKEHOLDER_GROUPS,
        "Characters in a stakeholder group's name": MAX_STAKEHOLDER_NAME_LENGTH,
        "Subgroups": MAX_SUBGROUPS,
        "Applications to become a subgroup in a week, before unrelated groups must wait": MAX_APPLICATIONS_PER_WEEK,
        "Members of a platform's role or user group that is named in a command": MAX_USER_GROUP_SIZE,
        "A member's absences": MAX_ABSENCES,
        "Length of an absence": MAX_ABSENCE_DURATION,
        "Planned breaks of a group or a series": MAX_BREAKS,
        "Wrong codes in a row for linking accounts": MAX_FAILED_LINK_ATTEMPTS,
        "Entries in the glossary": glossary.MAX_ENTRIES,
        "Characters in a term": glossary.MAX_TERM_LENGTH,
        "A person's API tokens": MAX_TOKENS_PER_PERSON,
        "A group's webhooks": MAX_WEBHOOKS_PER_GROUP,
        "A person's tests and retries of webhooks in a day": MAX_MANUAL_SENDS_PER_DAY,
    },
    "Polls and decisions": {
        "A group's open polls": MAX_OPEN_POLLS,
        "Time that a poll is open, or is scheduled ahead": MAX_POLL_DURATION,
        "Days of holiday that an open poll gets back": MAX_HOLIDAYS_PER_POLL,
        "Options on a ranked ballot": MAX_RANKED_OPTIONS,
        "Options that a poll can reach by adding to it": MAX_OPTIONS_AFTER_ADDING,
        "Options that one voter adds": MAX_OPTIONS_PER_VOTER,
        "Length of an option of whole days": MAX_DAY_SPAN,
        "Replies to one comment": MAX_REPLIES,
        "Kinds of decision": MAX_KINDS,
        "Characters in a kind's name": MAX_KIND_NAME_LENGTH,
        "A period in the decision rules": MAX_DURATION_SETTING,
        "Time that nominations are open": MAX_NOMINATION_PERIOD,
        "Time between an election's nominations and its vote": MAX_TIME_UNTIL_VOTE,
        "Time that an election's vote is open": MAX_VOTE_LENGTH,
        "Time until an elected term begins": MAX_TIME_UNTIL_START,
    },
    "Meetings": {
        "A group's planned meetings": MAX_PLANNED_MEETINGS,
        "Items on an agenda": MAX_AGENDA_ITEMS,
        "Names in a list of attendees": MAX_LISTED_NAMES,
        "Characters in a guest's name": MAX_GUEST_NAME_LENGTH,
        "Decisions in one write-up": write_up.MAX_DECISIONS,
        "Action items in one write-up": write_up.MAX_ACTION_ITEMS,
        "Their assignees in all": write_up.MAX_ASSIGNEES,
        "New guests in one write-up": write_up.MAX_NEW_GUESTS,
    },
    "Other work": {
        "Assignees of an action item, also through a stakeholder group": action_commands.MAX_ASSIGNEES,
        "Progress notes on an action item": action_commands.MAX_NOTES_PER_ITEM,
        "Open occurrences in a row of a repeating action item": MAX_OPEN_OCCURRENCES,
        "A member's upcoming reminders in a group": MAX_REMINDERS_PER_MEMBER,
        "Those of them that are for others, except a facilitator's": MAX_UPCOMING_FOR_OTHERS,
        "Time that a reminder is snoozed": MAX_SNOOZE_DURATION,
        "A group's rotations": MAX_ACTIVE_ROTATIONS,
        "Unclaimed liaison requests to one group, or open offers": liaisons.MAX_UNCLAIMED_REQUESTS_PER_RECIPIENT,
        "Liaison requests to one group, or a group's offers, in a day": liaisons.MAX_DAILY_REQUESTS_PER_RECIPIENT,
        "Offers that one person posts in a day": liaisons.MAX_UNCLAIMED_REQUESTS_PER_RECIPIENT,
        "Steps in a liaison request's history, before it can only be ended": liaisons.MAX_EVENTS_PER_REQUEST,
    },
    "Email": {
        "Sign-in links to one email address in an hour": MAX_HOURLY_SIGN_INS_PER_MAILBOX,
        "Sign-in links that visitors at one IP address request in an hour": MAX_HOURLY_SIGN_INS_PER_ADDRESS,
        "Invitations that a group sends in a day. The rest follow later": MAX_INVITATIONS_PER_GROUP_PER_DAY,
        "A group's further emails to somebody who has not accepted its invitation": invitations.MAX_EMAILS,
        "The part of a received email that is read": _format_size(MAX_EMAIL_BYTES),
        "Age of a received email": MAX_EMAIL_AGE,
        "Characters of a reply that can be posted": MAX_REPLY_LENGTH,
        "Answers to a person's replies in a day, besides receipts for votes": MAX_DAILY_RESPONSES_PER_PERSON,
    },
    "Email where everybody may create a group": {
        "Emails to new addresses that one person causes in a day": MAX_INVITATIONS_PER_DAY,
        "The server's links to addresses that were typed on a page, in a day": EmailQuota.REQUESTED_LINKS.daily_limit,
        "Its invitations from groups in which nobody has accepted one": EmailQuota.NEW_GROUP_INVITATIONS.daily_limit,
        "Its invitations from other groups": EmailQuota.ESTABLISHED_GROUP_INVITATIONS.daily_limit,
    },
    "Requests": {
        "Size of a request's body. Every form fits at its own limits": _format_size(MAX_BODY_BYTES),
        "Seconds in which the body must arrive": int(BODY_TIMEOUT_SECONDS),
        "Entries in a form, such as ticked boxes and rows": MAX_FORM_INPUTS,
        "Levels of nesting in JSON, also for `convenor verify`": MAX_JSON_DEPTH,
        "API requests in a minute, for each account, or each network without a token": MAX_REQUESTS_PER_MINUTE,
        "Pages in a minute, for each member, or each network's visitors": MAX_PAGE_REQUESTS_PER_MINUTE,
        "Their requests at the same time": MAX_CONCURRENT_REQUESTS_PER_CLIENT,
        "New visitors from one network who use one command in a day": MAX_DAILY_NEW_VISITORS_PER_NETWORK,
    },
    "Files": {
        "A file with members or action items that is chosen in the browser": _format_size(MAX_UPLOAD_BYTES),
        "Characters in that file, or in the first sheet of a workbook": MAX_FIELD_LENGTH,
        "Cells in that sheet, including the empty ones between its values": MAX_WORKBOOK_CELLS,
        "Seconds in which a workbook must be read": MAX_WORKBOOK_SECONDS,
        "Memory for reading a workbook, on Linux. Two are read at a time": _format_size(MAX_WORKBOOK_MEMORY_BYTES),
        "A file for `convenor verify` or `convenor play`": _format_size(MAX_TEXT_FILE_BYTES),
        "A file of `convenor export`, or for `convenor import`": _format_size(MAX_EXPORT_BYTES),
        "Items on one page of the API's lists": PAGE_SIZE,
        "Pages of each list in a download, which then says where the list continues": MAX_EXPORT_PAGES_PER_LIST,
        "Days of the past in a group's calendar. `convenor export` has no such limit": CALENDAR_HISTORY.days,
    },
}
_NOTES = {
    "Email where everybody may create a group": "These limits apply with `CONVENOR_START=everybody`.",
    "Requests": "Each instance counts for itself. Members count as persons, so a meeting room can share one address.",
}
_QUOTAS: Mapping[str, DailyQuota] = {
    "Polls in a day": poll_quotas.DAILY_POLLS_QUOTA,
    "Polls that are open or scheduled at once": poll_quotas.OPEN_POLLS_QUOTA,
    "Reopened polls in a day": poll_quotas.REOPENING_QUOTA,
    "Records of agreement in a day, or open at once": poll_quotas.RECORDS_QUOTA,
    "Comments in discussions in a day, with their edits": DISCUSSION_QUOTA,
    "Formal comments in a day": DAILY_COMMENT_QUOTA,
    "Unanswered comments on a poll, after which they can add none": UNANSWERED_COMMENT_QUOTA,
    "Nominations in a day": DAILY_NOMINATION_QUOTA,
    "Action items for others in a day": ASSIGNMENT_QUOTA,
    "Edits of progress notes in a day": NOTE_EDIT_QUOTA,
    "Reminders for others in a day": REMINDER_FOR_OTHERS_QUOTA,
    "Attendees recorded in a day, after which they can add no guest": DAILY_GUEST_ADDITION_QUOTA,
    "Changes to the glossary in a day": DAILY_EDIT_QUOTA,
    "Changes to a disclosure in a day": STATEMENT_QUOTA,
}


def render_limits_page() -> str:
    """Render the reference of limits as Markdown."""
    lines = [_INTRODUCTION, *_render_quotas()]
    for title, limits in _SECTIONS.items():
        lines += ["", f"## {title}", "", *([_NOTES[title], ""] if title in _NOTES else [])]
        lines += ["| What | At most |", "|---|---|"]
        lines += [f"| {subject} | {_format_limit(limit)} |" for subject, limit in limits.items()]
    return "\n".join(lines) + "\n"


def _render_quotas() -> Iterator[str]:
    yield "\n## Quotas\n"
    yield (
        "These count what one person does in one group, by the group's days. Coordinators have none. A member is new"
        f" for {NEW_MEMBER_PERIOD.days} days, and a visitor counts as a new member.\n"
    )
    yield "| What | New member | Member | Facilitator |\n|---|---|---|---|"
    for subject, quota in _QUOTAS.items():
        yield f"| {subject} | {quota.new_member_limit:,} | {quota.member_limit:,} | {quota.facilitator_limit:,} |"


def _format_limit(limit: int | timedelta | str) -> str:
    if isinstance(limit, timedelta):
        return f"{limit.days:,} days"
    return limit if isinstance(limit, str) else f"{limit:,}"


if __name__ == "__main__":
    LIMITS_PAGE.write_text(render_limits_page(), encoding="utf-8")
