"""Bringing the minutes that 0.8.0 or an earlier release has approved into today's stored form."""

# OLDER DATA: Only a migration schedules this job. It can go when the data of 0.8.0 need no longer be opened.

from commands.common.context import Context
from commands.optional.meetings.domain import stored_minutes
from commands.optional.meetings.selectors.approved_minutes import read_document
from commands.optional.meetings.selectors.minutes import compile_minutes
from commands.optional.meetings.services import approval
from commands.optional.meetings.services.equal_words import EqualWords
from storage.engine.scheduled_jobs import JobType
from storage.optional.meetings import minutes as approved_minutes
from storage.optional.meetings.meetings import Meeting
from storage.optional.meetings.minutes import MinutesCopy
from storage.polls import personnel

COPY_OLDER_MINUTES_JOB = JobType[Meeting]("minutes copy", "meeting")


def copy_older_minutes(ctx: Context, meeting: Meeting) -> None:
    """Correct the placeholders of older minutes, and keep each text that still matches its logged hash."""
    tx = ctx.tx
    stored = approved_minutes.find_minutes(tx, meeting.id)
    copies = [tx.get(MinutesCopy, (meeting.id, is_public)) for is_public in (False, True)]
    if stored is None or any(copies):
        return
    by_line = approval.make_text_placeholders(tx, compile_minutes(ctx.registry, tx, meeting, ctx.now))
    by_poll = approval.make_poll_placeholders(tx, meeting.group_id)
    questions = [
        stored_minutes.NamingQuestion(
            poll.number, personnel.get_question_short_ids(tx, poll), personnel.compile_question_pattern(poll)
        )
        for poll in personnel.list_polls_about_people(tx, meeting.group_id)
        if poll.get_motion().audit_question
    ]
    equal_words = EqualWords(tx, meeting, stored.text, by_line)

    def correct(text: str) -> str:
        text = stored_minutes.insert_placeholders(equal_words.separate(text), by_poll)
        return stored_minutes.insert_question_placeholders(text, questions)

    stored.text, stored.public_text = correct(stored.text), correct(stored.public_text)
    texts = {
        is_public: approval.format_exact_text(tx, meeting, read_document(tx, meeting, text))
        for is_public, text in ((False, stored.text), (True, stored.public_text))
    }
    hashes = approved_minutes.get_logged_hashes(tx.connection(), meeting.group_id, meeting.number)
    approval.add_copies(tx, stored, texts, hashes)
