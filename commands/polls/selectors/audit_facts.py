"""What the audit log records about a new poll and about its result.

The result of a secret poll contains only what may be published.
"""

from bot.domain import audit_chain
from bot.domain.audit_chain import AuditValue
from bot.domain.polls.extra_texts import get_extra_texts
from bot.domain.polls.results import PollResult, ResultRow
from storage import publication
from storage.charters.charters import PollCharter
from storage.polls import agreements, personnel, voter_rolls
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def make_poll_audit_facts(tx: UnitOfWork, poll: Poll, poll_charter: PollCharter) -> dict[str, AuditValue]:
    """Return a poll's texts, rules and schedule as audit facts."""
    options = personnel.get_options_for_audit_log(poll) if poll.participant_numbers else poll.options
    optional: dict[str, AuditValue] = {**get_extra_texts(poll), "options": list(options)}
    optional["digest"] = poll.current_text_digest
    facts: dict[str, AuditValue] = {
        "question": poll.audit_question,
        **{name: value for name, value in optional.items() if value},
        "method": poll.method,
        "binding": "yes" if poll.is_binding else "no",
        "rules": poll.rules.to_json(),
        "visibility": poll.visibility,
        "opens": audit_chain.format_timestamp(poll.opens_at),
        "closes": audit_chain.format_timestamp(poll.closes_at),
    }
    if poll.is_record:
        facts["agreed_on"] = poll.get_agreement().agreed_on.isoformat()
    if poll.meeting_short_id and not _is_meeting_unpublished(tx, poll):
        facts["meeting"] = poll.meeting_short_id
    if poll_charter.is_binding_on_poll:
        preset = poll_charter.charter.rules.preset
        facts["charter"] = {"preset": preset, "version": poll_charter.version}
        if poll_charter.poll_kind:
            facts["kind"] = poll_charter.poll_kind
    return facts


def make_voter_facts(tx: UnitOfWork, poll: Poll) -> dict[str, AuditValue]:
    """Return who may vote in a new poll, and its meeting if that is private, as facts that only members may read."""
    facts: dict[str, AuditValue] = {"roll": _make_roll_facts(tx, poll)}
    if poll.is_record:
        facts["present"] = [*sorted(agreements.get_attendee_numbers(tx, poll.id))]
    if poll.meeting_short_id and _is_meeting_unpublished(tx, poll):
        facts["meeting"] = poll.meeting_short_id
    return facts


def _is_meeting_unpublished(tx: UnitOfWork, poll: Poll) -> bool:
    """Return whether naming a record's meeting would keep its entry, with its wording, out of the public log."""
    public_from = tx.get_group(poll.group_id).public_from
    if public_from is None or not poll.meeting_short_id:
        return False
    hidden = publication.get_unpublished_short_ids(tx, poll.group_id, public_from, [poll.meeting_short_id])
    return poll.meeting_short_id in hidden


def _make_roll_facts(tx: UnitOfWork, poll: Poll) -> list[AuditValue]:
    """Return the roll as audit facts: the participants of each stakeholder group, and which of them are away."""
    sections = {
        (name, is_available): numbers for name, is_available, numbers in voter_rolls.list_roll_sections(tx, poll.id)
    }
    facts: list[AuditValue] = []
    for size in poll.roll_sizes:
        present, away = (sections.get((size.stakeholder_name, available), []) for available in (True, False))
        group: dict[str, AuditValue] = {
            "stakeholder": size.stakeholder_name,
            "participants": [*sorted(present + away)],
        }
        facts.append({**group, "away": [*sorted(away)]} if away else group)
    return facts


def make_public_result_facts(result: PollResult) -> dict[str, AuditValue]:
    """Return the audit facts of a result that anyone may see, however few voted."""
    decides = result.method.traits.is_decided_by_count
    passed = "yes" if result.has_passed else "no"
    return {
        "passed": passed if decides else "undecided",
        "reason": result.verdict.reason.value,
        "winners": list(result.winner_keys),
        "eligible": result.overall_row.eligible_count,
        "voted": result.overall_row.voted_count,
    }


def make_full_result_facts(result: PollResult) -> dict[str, AuditValue]:
    """Return the full result as audit facts. Stakeholder groups form a list, which keeps their order."""
    values: dict[str, AuditValue] = {
        **make_public_result_facts(result),
        "overall": _row_to_facts(result.overall_row),
        "stakeholder_groups": [_row_to_facts(row) for row in result.stakeholder_rows],
    }
    if result.uncounted_reply_count:
        values["uncounted_replies"] = result.uncounted_reply_count
    if result.slot_availabilities and result.verdict.option_totals:
        values["suggested"] = result.verdict.option_totals[0][0]
    return values


def _row_to_facts(row: ResultRow) -> dict[str, AuditValue]:
    values: dict[str, AuditValue] = {
        "eligible": row.eligible_count,
        "available": row.available_count,
        "voted": row.voted_count,
    }
    if row.stakeholder_name:
        values["stakeholder"] = row.stakeholder_name
    if row.meets_threshold is not None:
        values["meets_threshold"] = "yes" if row.meets_threshold else "no"
    if row.votes_over_affiliation_cap:
        values["uncounted"] = row.votes_over_affiliation_cap
    if row.is_withheld:
        values["counts"] = "withheld"
    else:
        values["counts"] = [{"choice": choice, "ballots": count} for choice, count in row.totals_by_choice if count]
    return values
