"""Objections, which block a proposal and must receive a response, and comments, which never block."""

from __future__ import annotations
from bot.framework import hooks
from bot.framework.events import MembersRemoved
from bot.framework.feature import Feature
from bot.framework.feature import Handler
from bot.framework.feature import Lookup
from bot.framework.feature import MessageType
from bot.framework.feature import PublicAuditText
from bot.framework.summaries import PrivilegedAct
from bot.framework.summaries import SummarySection
from bot.i18n import Plural
from bot.i18n import Text
from commands.governance.objections import commands
from commands.governance.objections import lookup
from commands.governance.objections import permissions
from commands.governance.objections.handlers import amendments
from commands.governance.objections.handlers import anonymous
from commands.governance.objections.handlers import comments
from commands.governance.objections.handlers import lifecycle
from commands.governance.objections.handlers import list_comments
from commands.governance.objections.handlers import response_table
from commands.governance.objections.views import cards
from commands.polls.api.opening import ConsequenceDue
from commands.polls.api.voting import CommentMailed
from commands.polls.api.voting import VoteChanged
from storage.objections import objections
from storage.session import UnitOfWork
from commands.governance.objections import notifications
from commands.governance.objections import summaries
from commands.governance.objections.handlers import show

feature = Feature[UnitOfWork](
    name="objection",
    description=Text("objections: say why not, and get an answer"),
    commands=(
        Handler(
            commands.Raise,
            lifecycle.raise_objection,
            {"poll": permissions.may_object},
            customize_form=lifecycle.objection_window,
            alone=lifecycle.open_proposals,
            is_nameless=anonymous.is_wanted,
            join_prompt=commands.OBJECTION_JOIN_PROMPT,
        ),
        Handler(commands.List, comments.list_comments),
        Handler(commands.Responses, response_table.show, {"poll": permissions.must_ask_everybody}),
        Handler(commands.Sign, lifecycle.sign, {"objection": permissions.require_can_support}),
        Handler(
            commands.Answer,
            lifecycle.answer,
            {"objection": permissions.require_can_respond},
            suits={"others": permissions.waits_for_answer},
            customize_form=lifecycle.answer_window,
        ),
        Handler(commands.Use, amendments.use, {"objection": permissions.may_use}),
        Handler(
            commands.Choose,
            amendments.choose,
            {"part": permissions.may_choose},
            suits={"only": permissions.has_wording},
        ),
        Handler(
            commands.Hide,
            comments.hide,
            {"objection": permissions.require_can_hide},
            undo=comments.show_again,
        ),
        Handler(
            commands.Accept,
            lifecycle.accept,
            {"objection": permissions.may_resolve},
            undo=lifecycle.restore,
            is_nameless=anonymous.is_meant,
        ),
        Handler(
            commands.Keep,
            lifecycle.keep,
            {"objection": permissions.require_can_maintain},
            is_nameless=anonymous.is_meant,
        ),
        Handler(
            commands.Rule,
            lifecycle.rule,
            {"objection": permissions.require_can_overrule},
            undo=lifecycle.restore,
        ),
        Handler(commands.Treat, lifecycle.treat, {"objection": permissions.require_can_convert}),
        Handler(
            commands.Withdraw,
            lifecycle.withdraw,
            {"objection": permissions.require_can_withdraw},
            undo=lifecycle.restore,
            is_nameless=anonymous.is_meant,
        ),
        Handler(
            commands.ConfirmComment, list_comments.confirm, {"objection": permissions.require_can_confirm}
        ),
        Handler(commands.Show, show.show),
    ),
    entities=(
        Lookup(
            "objection",
            lookup.find,
            lookup.suggest,
            letter="O",
            within={"poll": show.within},
            began=lambda objection: objection.poll_opened_at,
        ),
    ),
    messages=(MessageType(notifications.ON_LIST, notifications.answer_on_list, on_lists=True),),
    listeners={
        CommentMailed: list_comments.add,
        ConsequenceDue: amendments.ranking_ended,
        VoteChanged: lifecycle.vote_changed,
        MembersRemoved: lifecycle.members_removed,
    },
    hooks=(
        hooks.inbox(notifications.needs, precheck=objections.WAITING),
        hooks.summary_items(
            {SummarySection.COMING: summaries.coming, SummarySection.TOPICS: summaries.topics}
        ),
        hooks.minutes_lines(
            {
                "objection.raised": summaries.in_minutes(cards.was_raised),
                list_comments.MAILED: summaries.in_minutes(cards.was_raised),
                "objection.answered": summaries.in_minutes(cards.was_answered),
                "objection.accepted": summaries.in_minutes(cards.was_resolved),
                "objection.ruled": summaries.in_minutes(cards.was_overruled),
            }
        ),
        hooks.stakeholder_shares(summaries.shares),
    ),
    powers={
        "objection.ruled": PrivilegedAct(
            lambda n: Plural("{n} objection overruled", "{n} objections overruled", n=n), "objection.restored"
        ),
        "objection.hidden": PrivilegedAct(
            lambda n: Plural("comments hidden {n} time", "comments hidden {n} times", n=n),
            "objection.restored",
        ),
    },
    audit={
        "objection.raised": PublicAuditText(Text("Objection raised")),
        "objection.reworded": PublicAuditText(Text("Objection reworded")),
        list_comments.MAILED: PublicAuditText(Text("Comment by e-mail, not confirmed")),
        "objection.confirmed": PublicAuditText(Text("Comment confirmed")),
        "objection.signed": PublicAuditText(Text("Objection supported")),
        "objection.unsigned": PublicAuditText(Text("Support of an objection taken back")),
        "objection.answered": PublicAuditText(Text("Objection answered")),
        "objection.hidden": PublicAuditText(Text("Comment hidden")),
        "objection.accepted": PublicAuditText(Text("Objection resolved")),
        "objection.kept": PublicAuditText(Text("Objection kept after its answer")),
        "objection.treated": PublicAuditText(Text("Comment treated as an objection")),
        "objection.ruled": PublicAuditText(Text("Objection overruled")),
        "objection.voided": PublicAuditText(Text("Objection of an outsider taken out")),
        "objection.restored": PublicAuditText(Text("Objection stands again")),
        "objection.withdrawn": PublicAuditText(Text("Objection withdrawn")),
    },
)
