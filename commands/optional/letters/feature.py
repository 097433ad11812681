"""The declaration of the sign-on letters feature."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.audit_kinds import AuditVisibility, OrdinaryAct, PrivilegedAct
from bot.framework.feature import Feature
from bot.framework.modules import Module
from bot.framework.resources import Mutation
from bot.framework.router import collect_handlers
from bot.i18n import Plural, Text
from commands.optional.letters import commands, handlers, notifications
from commands.polls.commands.voting import SignLetter
from storage.audit_kinds import PollAudit
from storage.polls import polls, signatures
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="signature",
    description=Text("Sign-on letters"),
    modules=(
        Module(
            name="letters",
            title=Text("Sign-on letters"),
            description=Text("Collect signatures from outside the group."),
            features=("signature",),
            record_queries=polls.LETTER_RECORD_QUERIES,
        ),
    ),
    commands=collect_handlers(handlers.router),
    resources=(
        Mutation("polls/{poll}/signatures", SignLetter, returns="polls/{poll}"),
        Mutation("polls/{poll}/signatures/remove", commands.RemoveSignature, returns="polls/{poll}"),
        Mutation("polls/{poll}/signatures/verify", commands.VerifySignature, returns="polls/{poll}"),
    ),
    hooks=(
        hooks.help_topics_hook({"sign-on letter": "signature"}),
        hooks.make_inbox_hook(
            notifications.list_edited_letter_inbox_items, precheck=(signatures.OPEN_LETTER_INBOX_QUERY,)
        ),
    ),
    audit_kinds={
        PollAudit.SIGNED: OrdinaryAct(Text("Letter signed"), visibility=AuditVisibility.PUBLIC),
        PollAudit.SIGNATURE_WITHDRAWN: OrdinaryAct(Text("Signature withdrawn"), visibility=AuditVisibility.PUBLIC),
        PollAudit.SIGNATURE_VERIFIED: PrivilegedAct(
            Text("Signature verified"),
            lambda n: Plural("{n} signature verified", "{n} signatures verified", n=n),
            visibility=AuditVisibility.PUBLIC,
        ),
        PollAudit.SIGNATURE_UNVERIFIED: PrivilegedAct(
            Text("Signature verification removed"),
            lambda n: Plural("{n} verification undone", "{n} verifications undone", n=n),
            visibility=AuditVisibility.PUBLIC,
        ),
        PollAudit.SIGNATURE_RESTORED: PrivilegedAct(
            Text("Signature restored"),
            lambda n: Plural("signatures restored on {n} occasion", "signatures restored on {n} occasions", n=n),
            only_on_others=True,
            visibility=AuditVisibility.PUBLIC,
        ),
        PollAudit.SIGNATURE_REMOVED: PrivilegedAct(
            Text("Signature removed"),
            lambda n: Plural("signatures removed on {n} occasion", "signatures removed on {n} occasions", n=n),
            visibility=AuditVisibility.PUBLIC,
        ),
    },
)
