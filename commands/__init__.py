"""The features: what people can do. One folder each; they do not import one another."""

from __future__ import annotations

from bot.feature import Feature
from commands import (
    action,
    charter,
    decision,
    digest,
    election,
    family,
    glossary,
    group,
    letter,
    meeting,
    member,
    objection,
    personal,
    place,
    poll,
    privacy,
    record,
    reminder,
    report,
    request,
    rota,
    token,
    webhook,
    words,
)
from storage.session import Session

FEATURES: tuple[Feature[Session], ...] = (
    personal.feature,
    privacy.feature,
    group.feature,
    charter.feature,
    words.feature,
    member.feature,
    poll.feature,
    election.feature,
    objection.feature,
    decision.feature,
    letter.feature,
    rota.feature,
    digest.feature,
    action.feature,
    request.feature,
    family.feature,
    reminder.feature,
    meeting.feature,
    report.feature,
    record.feature,
    place.feature,
    glossary.feature,
    token.feature,
    webhook.feature,
)
