"""The channel message that reports changes of office, one line each."""

from __future__ import annotations

import json
from datetime import UTC, datetime

from bot.blocks import Paragraph
from bot.framework.context import MessageContext
from bot.i18n import Bold, Code, LazyText, Plural, Text
from bot.models.interactions import MessageContent
from bot.models.members import Role
from bot.rendering.phrases import join_lines, name_or_erased
from bot.rendering.role_labels import format_role, with_term
from storage import audit
from storage.members import offices, people
from storage.session import UnitOfWork


def render_office_changes(context: MessageContext[UnitOfWork]) -> MessageContent:
    """Render the audit entries that `offices.announce` put in the subject."""
    group_id, total, *numbers = map(int, context.subject.split("/"))
    entries = (entry for seq in numbers for entry in audit.between(context.tx, group_id, seq - 1, seq + 1, 1))
    texts = [_describe(context.tx, group_id, entry) for entry in entries]
    if more := total - len(numbers):
        texts.append(
            Plural(
                "{n} more change of office is in {record}.",
                "{n} more changes of office are in {record}.",
                n=more,
                record=Code("/record show"),
            )
        )
    return MessageContent((Paragraph(join_lines(*texts)),), people.get_group(context.tx, group_id).reader)


def _describe(tx: UnitOfWork, group_id: int, entry: audit.AuditEntry) -> LazyText:
    facts = json.loads(entry.body)["facts"]
    name = Bold(name_or_erased(audit.name_of(tx, group_id, facts["participant"]) or ""))
    actor = name_or_erased(audit.name_of(tx, group_id, entry.by) or "") if entry.by else None
    if "role" not in facts:
        return _describe_membership(entry.kind, name, actor)
    until = datetime.fromisoformat(facts["until"]).replace(tzinfo=UTC) if "until" in facts else None
    role = with_term(format_role(Role(facts["role"])), until)
    if facts.get("votes") == "no":
        role = Text("{role}, without a vote", role=role)
    match entry.kind:
        case offices.APPOINTED | offices.REMOVED if actor is None:
            return Text(
                "{name} is now {role}, because their roles in the chat have changed.", name=name, role=role
            )
        case offices.APPOINTED:
            return Text("{actor} appointed {name} as {role}.", actor=actor or "", name=name, role=role)
        case offices.EXTENDED:
            return Text(
                "{actor} extended the term of {name}: {role}.", actor=actor or "", name=name, role=role
            )
        case offices.REMOVED:
            return Text(
                "{actor} removed {name} from office. New role: {role}.",
                actor=actor or "",
                name=name,
                role=role,
            )
        case offices.RESIGNED:
            return Text("{name} has resigned. New role: {role}.", name=name, role=role)
        case "member.released":
            return Text("The term of {name} has ended. New role: {role}.", name=name, role=role)
        case "member.replaced":
            return Text(
                "By the vote in {poll}, {name} is now {role}.", poll=Code(facts["poll"]), name=name, role=role
            )
        case "election.followed":
            return Text("{name} has filled a vacant seat as {role}.", name=name, role=role)
        case _:
            return Text(
                "{actor} changed the office of {name}: {role}.", actor=actor or "", name=name, role=role
            )


def _describe_membership(kind: str, name: Bold, actor: LazyText | None) -> LazyText:
    if kind == "member.returned":
        return Text("{name} is back in the group and in office.", name=name)
    if kind == "member.removed":
        return Text("{actor} removed {name} from the group and from office.", actor=actor or "", name=name)
    return Text("{name} has left the group and no longer holds an office.", name=name)
