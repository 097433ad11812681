"""The verifier: it checks a group's audit log, and compares the audited tables with it.

`/audit verify` and the commands `check`, `import`, `restore`, `export` and `copy-database` all use it. It only reads,
and needs a connection that sees one snapshot. Every stored value is treated as hostile.
"""

import json
from collections import defaultdict
from collections.abc import Callable, Generator, Iterable, Iterator, Mapping, Sequence
from contextlib import closing
from datetime import datetime
from functools import cache, partial
from sys import intern
from typing import Any, Final, NamedTuple

import sqlalchemy as sa

import storage.db.registry  # noqa: F401 - declares all audited tables
from bot.domain import audit_chain
from bot.domain.audit_chain import ValidChain
from bot.domain.audit_report import AuditLogDamage, VerificationReport
from bot.i18n import Code, Text, TextArg
from storage import audit_queries
from storage.audit_kinds import PollAudit
from storage.audit_tables import AuditEntry, PersonalValue
from storage.db import row_changes
from storage.db.base import format_short_id, get_table
from storage.db.errors import StorageError, StorageErrorKind
from storage.db.row_changes import AUDITED_TABLES, AuditedTable, LoggedValue, RowAction, RowChange, RowKey, RowSubject
from storage.groups.tables import Group, Membership, Participant
from storage.hashed_texts import HASHED_TEXT_CHECKS
from storage.polls import ballots
from storage.polls.ballots import Ballot
from storage.polls.polls import Poll, PollMotion
from storage.polls.states import PollStatus, VoteVisibility
from storage.polls.voter_rolls import RollEntry

# The verifier reads raw values, which may not be valid for the models.
_AUDIT_ENTRY_TABLE: Final = get_table(AuditEntry)
_BALLOT_TABLE: Final = get_table(Ballot)
_GROUP_TABLE: Final = get_table(Group)
_MEMBERSHIP_TABLE: Final = get_table(Membership)
_PARTICIPANT_TABLE: Final = get_table(Participant)
_PERSONAL_VALUE_TABLE: Final = get_table(PersonalValue)
_POLL_TABLE: Final = get_table(Poll)
_ROLL_ENTRY_TABLE: Final = get_table(RollEntry)

MAX_NAMED_DIFFERENCES: Final = 200
"""The number of differences that are described for one group. Further ones are only counted."""
_MAX_QUOTED_LENGTH: Final = 100
_FINAL_TABLE_NAMES: Final = frozenset(
    (_POLL_TABLE.name, get_table(PollMotion).name, _BALLOT_TABLE.name, _ROLL_ENTRY_TABLE.name)
)
"""The tables whose rows are final once their poll has closed. Their keys begin with the poll's id."""

_WITHDRAWING_KINDS: Final = (PollAudit.RESULT_WITHDRAWN, PollAudit.TIME_WITHDRAWN, PollAudit.TIME_CHANGED)

_Values = Mapping[str, LoggedValue]
_Query = sa.Select[*tuple[Any, ...]]
_GROUP_ID: Final = sa.bindparam("group_id", type_=sa.Integer)
"""Queries are built once, because a server may have thousands of groups."""


EntryProgress = Callable[[int], None]
"""Receives the number of verified entries, again and again until the tables have been compared too."""


def _ignore_progress(entry_count: int) -> None:
    pass


class VerificationError(StorageError):
    """Groups failed verification. `reports` has their problems, and `consequence` says what to do."""

    def __init__(self, reports: Sequence[VerificationReport], consequence: str) -> None:
        super().__init__(StorageErrorKind.DAMAGED, f"The data does not match its audit log. {consequence}")
        self.reports = reports
        self.consequence = consequence


def require_verified_groups(
    connection: sa.Connection, consequence: str, on_progress: EntryProgress = _ignore_progress
) -> list[ValidChain]:
    """Verify every group, and return their logs.

    Raises:
        VerificationError: A group failed. `consequence` ends the message, and says what to do.
    """
    reports = list(verify_all_groups(connection, on_progress))
    if failed := [report for report in reports if not report.is_verified]:
        raise VerificationError(failed, consequence)
    return [report.log for report in reports if isinstance(report.log, ValidChain)]


def verify_all_groups(
    connection: sa.Connection, on_progress: EntryProgress = _ignore_progress
) -> Iterator[VerificationReport]:
    """Verify every group for the operator, oldest first. Progress counts the entries of them all."""
    earlier_count = 0

    def report_progress(entry_count: int) -> None:
        on_progress(earlier_count + entry_count)

    for group_id in connection.scalars(sa.select(_GROUP_TABLE.c.id).order_by(_GROUP_TABLE.c.id)).all():
        report = verify_group(connection, group_id, is_for_operator=True, on_progress=report_progress)
        earlier_count += report.log.entry_count if isinstance(report.log, ValidChain) else 0
        yield report


def verify_group(
    connection: sa.Connection,
    group_id: int,
    *,
    is_for_operator: bool = False,
    on_progress: EntryProgress = _ignore_progress,
) -> VerificationReport:
    """Verify a group's whole log, and compare its audited rows with it.

    Unless the report `is_for_operator`, it does not name a voter whom their poll still hides from members.
    """
    name = _quote_value(connection.scalar(sa.select(_GROUP_TABLE.c.name).where(_GROUP_TABLE.c.id == group_id)))
    logged = _LoggedRows()
    log = _verify_log(connection, group_id, None, logged, on_progress)
    if isinstance(log, AuditLogDamage):
        return VerificationReport(name, log)
    on_row = partial(on_progress, log.entry_count)
    comparison = _Comparison(connection, group_id, logged, on_row, names_all_voters=is_for_operator)
    comparison.compare_tables()
    comparison.compare_counts()
    comparison.compare_texts()
    return VerificationReport(name, log, tuple(comparison.differences), comparison.difference_count)


def verify_new_entries(connection: sa.Connection, group_id: int, known: ValidChain) -> ValidChain | AuditLogDamage:
    """Verify only the entries that follow those of an earlier verification. No table is compared."""
    return _verify_log(connection, group_id, known, _LoggedRows(), _ignore_progress)


def _select_raw(columns: Iterable[sa.Column[Any]], *conditions: sa.ColumnElement[bool]) -> _Query:
    """Select values as the driver returns them, because converting a forged one could fail."""
    raw = (sa.type_coerce(column, sa.types.NullType()).label(column.name) for column in columns)
    return sa.select(*raw).where(*conditions)


def _read_rows(connection: sa.Connection, query: _Query, **params: int) -> Generator[dict[str, Any]]:
    with connection.execute(query, params) as rows:
        names = list(rows.keys())
        for batch in rows.partitions(audit_queries.READ_BATCH_SIZE):
            yield from [dict(zip(names, row, strict=True)) for row in batch]


def _quote_value(value: object) -> str:
    """Return a stored value as a short line without control characters."""
    return "".join(char if char.isprintable() else " " for char in str(value)[:_MAX_QUOTED_LENGTH])


# The log

_AFTER: Final = sa.bindparam("after", type_=sa.Integer)
_ENTRIES: Final = _select_raw(_AUDIT_ENTRY_TABLE.c, _AUDIT_ENTRY_TABLE.c.group_id == _GROUP_ID).order_by(
    _AUDIT_ENTRY_TABLE.c.seq
)
_LATER_ENTRIES: Final = _ENTRIES.where(_AUDIT_ENTRY_TABLE.c.seq > _AFTER)
_LATER_PERSONAL_VALUES: Final = (
    sa.select(*_PERSONAL_VALUE_TABLE.c["seq", "field", "salt", "value"], _AUDIT_ENTRY_TABLE.c.body)
    .join_from(_PERSONAL_VALUE_TABLE, _AUDIT_ENTRY_TABLE)
    .where(_PERSONAL_VALUE_TABLE.c.group_id == _GROUP_ID, _PERSONAL_VALUE_TABLE.c.seq > _AFTER)
    .order_by(_PERSONAL_VALUE_TABLE.c.seq)
)


def _verify_log(
    connection: sa.Connection, group_id: int, known: ValidChain | None, logged: _LoggedRows, on_progress: EntryProgress
) -> ValidChain | AuditLogDamage:
    """Verify the chain, its stored head, and all that is stored beside each entry. Replay it into `logged`."""
    after = known.entry_count if known else 0
    query = _LATER_ENTRIES if known else _ENTRIES
    with closing(_read_rows(connection, query, group_id=group_id, after=after)) as entries:
        chain = audit_chain.verify_chain(_replay_entries(entries, logged, on_progress), known)
    if isinstance(chain, audit_chain.BrokenChain):
        return AuditLogDamage(chain.first_broken_seq)
    # A truncated log is still a valid chain, but its head differs from the one that the group stores.
    head = sa.select(_GROUP_TABLE.c.audit_seq, _GROUP_TABLE.c.audit_hash).where(_GROUP_TABLE.c.id == group_id)
    count, head_hash = connection.execute(head).one()
    if count != chain.entry_count:
        return AuditLogDamage(min(chain.entry_count, count if isinstance(count, int) else 0) + 1)
    if chain.head_hash != (head_hash or audit_chain.GENESIS_HASH):
        return AuditLogDamage(max(count, 1))
    return _find_changed_personal_value(connection, group_id, after, partial(on_progress, count)) or chain


def _replay_entries(
    entries: Iterable[Mapping[str, Any]], logged: _LoggedRows, on_progress: EntryProgress
) -> Iterator[tuple[str, str]]:
    """Yield each entry's body and hash, or empty ones, which break the chain, if its columns disagree."""
    for count, entry in enumerate(entries, 1):
        yield (entry["body"], entry["hash"]) if _replay_entry(entry, logged) else ("", "")
        on_progress(count)


def _replay_entry(entry: Mapping[str, Any], logged: _LoggedRows) -> bool:
    """Apply an entry's changes to `logged`, and return whether the entry's other columns agree with its body."""
    try:
        body = json.loads(entry["body"])
        created_at = entry["created_at"]
        if not isinstance(created_at, datetime):
            created_at = datetime.fromisoformat(f"{created_at}+00:00")
        columns = {
            "seq": entry["seq"],
            "at": audit_chain.format_timestamp(created_at),
            "by": audit_chain.format_actor(entry["actor_number"]),
            "kind": entry["kind"],
            "subject": entry["subject"],
            "changes": audit_chain.hash_entry(entry["changes"]) if entry["changes"] else "",
        }
        if {name: body.get(name, "") for name in columns} != columns:
            return False
        changes = row_changes.parse_changes(entry["changes"]) if entry["changes"] else []
    except ValueError, TypeError, AttributeError, RecursionError:
        return False
    logged.apply_entry(entry["seq"], body, changes)
    return isinstance(entry["body"], str)


def _find_changed_personal_value(
    connection: sa.Connection, group_id: int, after: int, on_row: Callable[[], None]
) -> AuditLogDamage | None:
    """Return the first personal value that does not match its hash. One that is missing counts as erased."""
    with connection.execute(_LATER_PERSONAL_VALUES, {"group_id": group_id, "after": after}) as rows:
        for seq, field, salt, value, body in map(list, rows.yield_per(audit_queries.READ_BATCH_SIZE)):
            on_row()
            hashes = json.loads(body).get("personal")
            if not (
                isinstance(hashes, dict)
                and all(isinstance(part, str) for part in (salt, field, value))
                and hashes.get(field) == audit_chain.hash_personal_value(salt, field, value)
            ):
                return AuditLogDamage(seq, is_only_personal_value_changed=True)
    return None


class _LateChange(NamedTuple):
    """A logged change to a poll that had closed before."""

    seq: int
    audited: AuditedTable
    key: RowKey


class _LoggedRows:
    """The audited rows as the log has them."""

    def __init__(self) -> None:
        # Rows are grouped by the first column of their key, by which they can be deleted together. They are
        # tuples, because a poll can have half a million votes.
        self._rows: dict[str, dict[int, dict[RowKey, tuple[LoggedValue, ...]]]] = defaultdict(dict)
        self._closed_poll_ids = set[int]()
        self._withdrawn_short_ids = set[str]()
        """The polls whose result the current transaction has withdrawn or replaced."""
        self.late_changes: list[_LateChange] = []

    def find_tuple(self, audited: AuditedTable, key: RowKey) -> tuple[LoggedValue, ...] | None:
        """Return a row's values in the order of `column_names`."""
        return self._rows[audited.table.name].get(key[0], {}).get(key)

    def find(self, audited: AuditedTable, key: RowKey) -> _Values | None:
        row = self.find_tuple(audited, key)
        return None if row is None else dict(zip(audited.column_names, row, strict=True))

    def list_keys(self, audited: AuditedTable) -> list[RowKey]:
        return [key for rows in self._rows[audited.table.name].values() for key in rows]

    def apply_entry(self, seq: int, body: Mapping[str, Any], changes: Sequence[RowChange]) -> None:
        if body.get("kind") in _WITHDRAWING_KINDS:
            self._withdrawn_short_ids.add(str(body.get("subject")))
        closed_ids = []
        for change in changes:
            audited = AUDITED_TABLES.get(change.table_name)
            if audited is None:  # The plugin that declared it has been removed.
                continue
            if self._withdrawn_short_ids and self._is_reopened_informal_poll(audited, change):
                self._closed_poll_ids.discard(change.key[0])
            is_final = change.table_name in _FINAL_TABLE_NAMES and change.key[0] in self._closed_poll_ids
            if is_final and not (self._is_allowed_after_close(audited, change) or self._is_new_time(audited, change)):
                self.late_changes.append(_LateChange(seq, audited, change.key))
            self._apply(audited, change)
            if audited.table is _POLL_TABLE and change.values.get("state") == PollStatus.CLOSED:
                closed_ids.append(change.key[0])
        # A transaction's changes are logged together, so those that accompany the close are not late.
        self._closed_poll_ids.update(closed_ids)
        if changes:
            self._withdrawn_short_ids.clear()

    def _find_withdrawn_poll(self, audited: AuditedTable, change: RowChange) -> _Values | None:
        """Return the changed poll if it is non-binding and the transaction has openly withdrawn its result."""
        poll = self.find(audited, change.key) if audited.table is _POLL_TABLE else None
        if poll is None or poll["is_binding"] or _format_poll_id(poll) not in self._withdrawn_short_ids:
            return None
        return poll

    def _is_reopened_informal_poll(self, audited: AuditedTable, change: RowChange) -> bool:
        poll = self._find_withdrawn_poll(audited, change)
        if poll is None or change.values.get("state") != PollStatus.OPEN or "is_binding" in change.values:
            return False
        # A facilitator can determine a decision from a non-binding poll.
        decisions = AUDITED_TABLES["decision"]
        rows = (self.find(decisions, key) for key in self.list_keys(decisions))
        return poll["visibility"] != "secret" and not any(row and row["poll_id"] == change.key[0] for row in rows)

    def _is_new_time(self, audited: AuditedTable, change: RowChange) -> bool:
        poll = self._find_withdrawn_poll(audited, change)
        return poll is not None and poll["method"] == "availability" and change.values.keys() == {"result"}

    def _apply(self, audited: AuditedTable, change: RowChange) -> None:
        rows = self._rows[change.table_name].setdefault(change.key[0], {})
        if change.action is RowAction.DELETE:
            rows.pop(change.key, None)
            return
        earlier: _Values | None = {} if change.action is RowAction.INSERT else self.find(audited, change.key)
        # An update of a row that somebody planted does not make the log vouch for it.
        if earlier is not None and len(change.key) == len(audited.key_names):
            values = map({**earlier, **change.values}.get, audited.column_names)
            rows[change.key] = tuple([intern(value) if type(value) is str else value for value in values])

    def _is_allowed_after_close(self, audited: AuditedTable, change: RowChange) -> bool:
        """Return whether a change is one of those that an erasure makes."""
        earlier = self.find(audited, change.key)
        if earlier is None or change.action is not RowAction.UPDATE:
            return False
        allowed = set[str]()
        if audited.table is _BALLOT_TABLE and change.values.get("reason") is None:
            allowed.add("reason")
        if audited.table is _POLL_TABLE and earlier["participant_numbers"]:
            allowed.update(("question", "options"))
        return all(name in allowed or earlier.get(name) == value for name, value in change.values.items())


def _format_poll_id(poll: Mapping[str, Any]) -> str:
    return _quote_value(format_short_id("P", poll["number"]))


# The tables

_CLOSED_POLLS: Final = _select_raw(
    _POLL_TABLE.c["id", "result"],
    _POLL_TABLE.c.group_id == _GROUP_ID,
    _POLL_TABLE.c.state == PollStatus.CLOSED,
).order_by(_POLL_TABLE.c.id)


@cache
def _select_audited_rows(audited: AuditedTable) -> _Query:
    columns = (audited.table.c[name] for name in audited.list_source_names(audited.column_names))
    return _select_raw(columns, audited.make_group_condition(_GROUP_ID)).order_by(*audited.table.primary_key)


def _has_counted_stored_votes(connection: sa.Connection, poll_id: int, result: str) -> bool:
    """Return whether a result was counted from a poll's ballots. It is true without named votes."""
    try:
        digest = json.loads(result or "{}").get("ballot_digest")
    except ValueError, TypeError, AttributeError, RecursionError:
        return False
    if not digest:
        return True
    counts = connection.execute(ballots.VOTE_COUNTS_QUERY, {"poll_id": poll_id})
    return bool(digest == ballots.compute_count_digest(counts))


class _Comparison:
    """The comparison of one group's audited rows with those in its log."""

    def __init__(
        self,
        connection: sa.Connection,
        group_id: int,
        logged: _LoggedRows,
        on_row: Callable[[], None],
        *,
        names_all_voters: bool,
    ) -> None:
        self._connection = connection
        self._names_all_voters = names_all_voters
        self._group_id = group_id
        self._logged = logged
        self._on_row = on_row
        self._unmatched_poll_ids = set[int]()
        """The polls that were added or deleted. Their votes and voters are not reported one by one."""
        self._differing_poll_ids = set[int]()
        self.differences: list[Text] = []
        self.difference_count = 0

    def compare_tables(self) -> None:
        # What people rely on most comes first, in case there are too many differences to name.
        first = (_MEMBERSHIP_TABLE.name, _PARTICIPANT_TABLE.name, _POLL_TABLE.name)
        for name in dict.fromkeys((*first, *sorted(AUDITED_TABLES))):
            self._compare_table(AUDITED_TABLES[name])
        for late in self._logged.late_changes:
            if row := self._count_difference(late.audited, late.key, {}):
                self.differences.append(
                    Text("{row}: entry {seq} changed it after the poll had closed.", row=row, seq=late.seq)
                )

    def compare_counts(self) -> None:
        """Compare each result with the votes, which may have been changed only for the count."""
        for poll in list(_read_rows(self._connection, _CLOSED_POLLS, group_id=self._group_id)):
            self._on_row()
            if poll["id"] in self._differing_poll_ids:
                continue
            if not _has_counted_stored_votes(self._connection, poll["id"], poll["result"]) and (
                row := self._count_difference(AUDITED_TABLES[_POLL_TABLE.name], (poll["id"],), {})
            ):
                self.differences.append(Text("{row}: its result was not counted from the logged votes.", row=row))

    def compare_texts(self) -> None:
        """Compare the texts whose hashes are facts in the log, such as approved minutes."""
        for check in HASHED_TEXT_CHECKS:
            for difference in check(self._connection, self._group_id):
                self._on_row()
                self.difference_count += difference is not None
                if difference and self.difference_count <= MAX_NAMED_DIFFERENCES:
                    self.differences.append(difference)

    def _compare_table(self, audited: AuditedTable) -> None:
        unseen_keys = set(self._logged.list_keys(audited))
        for stored in _read_rows(self._connection, _select_audited_rows(audited), group_id=self._group_id):
            self._on_row()
            key = audited.get_key(stored)
            unseen_keys.discard(key)
            logged = self._logged.find_tuple(audited, key)
            if logged is None:
                if row := self._count_unmatched_row(audited, key, stored):
                    self.differences.append(Text("{row}: it is stored, but the audit log does not have it.", row=row))
                continue
            for name, logged_value in zip(audited.column_names, logged, strict=True):
                if (value := audited.make_logged_value(stored, name)) != logged_value:
                    self._report_column(audited, stored, name, value, logged_value)
        for key in sorted(unseen_keys):
            if row := self._count_unmatched_row(audited, key, {}):
                self.differences.append(Text("{row}: the audit log has it, but it is no longer stored.", row=row))

    def _report_column(
        self, audited: AuditedTable, stored: Mapping[str, Any], name: str, value: LoggedValue, logged: LoggedValue
    ) -> None:
        row = self._count_difference(audited, audited.get_key(stored), stored)
        if row is None:
            return
        # Other values are hashes, numbers that mean nothing to a reader, or not for every member to see.
        if isinstance(audited.table.c[name].type, sa.Enum) and value and logged:
            text = Text(
                "{row}: {column} is {stored}, but the audit log has {logged}.",
                row=row,
                column=Code(name),
                stored=_quote_value(value),
                logged=_quote_value(logged),
            )
        else:
            text = Text("{row}: {column} differs from the audit log.", row=row, column=Code(name))
        self.differences.append(text)

    def _count_unmatched_row(self, audited: AuditedTable, key: RowKey, stored: Mapping[str, Any]) -> Text | None:
        if audited.table is _POLL_TABLE:
            self._unmatched_poll_ids.add(key[0])
        elif audited.key_names[0] == "poll_id" and key[0] in self._unmatched_poll_ids:
            return None
        return self._count_difference(audited, key, stored)

    def _count_difference(self, audited: AuditedTable, key: RowKey, stored: Mapping[str, Any]) -> Text | None:
        """Count a difference in a row. Return the name of the row, or None if enough have been named."""
        self.difference_count += 1
        if audited.table.name in _FINAL_TABLE_NAMES:
            self._differing_poll_ids.add(key[0])
        if self.difference_count > MAX_NAMED_DIFFERENCES:
            return None
        values = {
            **(self._logged.find(audited, key) or stored),
            **dict(zip(audited.key_names, key, strict=False)),
        }
        poll = values if audited.table is _POLL_TABLE else self._find_row(_POLL_TABLE, values.get("poll_id"))
        member = values
        if audited.table not in (_MEMBERSHIP_TABLE, _PARTICIPANT_TABLE):
            member = dict(self._find_row(_MEMBERSHIP_TABLE, values.get("membership_id")))
        shows_voters = poll.get("visibility") == VoteVisibility.OPEN or poll.get("state") == PollStatus.CLOSED
        is_named = audited.table is not _BALLOT_TABLE or shows_voters or self._names_all_voters
        number = member.get("number") if is_named else None
        short_id = _format_poll_id(poll) if "number" in poll else "P-?"
        name = self._name_participant(values.get("participant_number", number))
        return audited.describe(
            RowSubject(short_id, name, {column: _quote_value(value) for column, value in values.items()})
        )

    def _find_row(self, table: sa.Table, row_id: object) -> Mapping[str, Any]:
        """Return a poll or a membership as the log has it, or else as it is stored. It is empty if there is none."""
        if not isinstance(row_id, int):
            return {}
        if logged := self._logged.find(AUDITED_TABLES[table.name], (row_id,)):
            return logged
        query = _select_raw(table.c, table.c.id == row_id, table.c.group_id == self._group_id)
        return dict(self._connection.execute(query).mappings().first() or {})

    def _name_participant(self, number: object) -> TextArg:
        if not isinstance(number, int):
            return Text("someone")
        name = self._connection.scalar(
            audit_queries.PARTICIPANT_NAME_QUERY, {"group_id": self._group_id, "number": number}
        )
        return f"{_quote_value(name)} (#{number})" if name else f"#{number}"
