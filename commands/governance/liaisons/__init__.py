"""Liaison requests: one group asks another, or any related group, and gets a response."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.events import GroupClosing
from bot.framework.feature import Feature, Handler, Job, Lookup, MessageType
from bot.framework.summaries import SummarySection
from bot.i18n import Text
from commands.governance.liaisons import commands, jobs, lookup, notifications, permissions, summaries
from commands.governance.liaisons.handlers import requests, show, transitions
from commands.governance.liaisons.handlers.requests import restore
from commands.polls.api.opening import ConsequenceDue, PollReopened
from storage import liaisons
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="request",
    description=Text("requests: groups ask each other"),
    commands=(
        Handler(commands.Ask, requests.ask, customize_form=requests.window, alone=show.alone),
        Handler(commands.List, show.list_requests),
        Handler(commands.Show, show.show),
        Handler(commands.Take, requests.take, {"request": permissions.may_take}, undo=restore),
        Handler(commands.Move, requests.move, {"request": permissions.may_move}, undo=restore),
        Handler(commands.Pass, requests.pass_on, {"request": permissions.may_hand_over}, undo=restore),
        Handler(commands.Answer, requests.answer, {"request": permissions.may_answer}, undo=restore),
        Handler(commands.Dispute, requests.dispute, {"request": permissions.may_dispute}, undo=restore),
        Handler(commands.Consult, requests.consult, {"request": permissions.may_hand_over}),
        Handler(commands.Accept, requests.accept, {"request": permissions.may_accept}, undo=restore),
        Handler(
            commands.Decline,
            requests.decline,
            {"request": permissions.may_decline},
            undo=restore,
        ),
        Handler(
            commands.Withdraw,
            requests.withdraw,
            {"request": permissions.may_withdraw},
            undo=restore,
        ),
    ),
    jobs=(Job("request follow", "request", jobs.follow_up_request),),
    entities=(
        Lookup(
            "request",
            lookup.find,
            lookup.suggest,
            letter="Q",
            which=Text("Which request do you mean?"),
            began=lookup.public_since,
        ),
        Lookup(
            "receiver", lookup.find_receiver, lookup.suggest_receivers, lambda receiver: receiver.unique_name
        ),
    ),
    messages=(
        MessageType(transitions.OFFER, notifications.offer_card),
        MessageType(transitions.ANSWER, notifications.answer_card),
    ),
    listeners={
        ConsequenceDue: requests.call_ended,
        PollReopened: requests.call_reopened,
        GroupClosing: requests.group_closes,
    },
    hooks=(
        hooks.inbox(notifications.needs, precheck=(liaisons.WAITING,)),
        hooks.summary_items({SummarySection.WORK: summaries.work}),
        hooks.group_page(summaries.on_group_page),
        hooks.email_updates(notifications.answers),
    ),
    # None of these is public, because they quote other groups.
    audit={
        "request.asked": Text("Request sent"),
        "request.offered": Text("Request for anybody"),
        "request.taken": Text("Request taken"),
        "request.moved": Text("New date of a request"),
        "request.consulted": Text("Members asked about a request"),
        "request.called-off": Text("Call about a request cancelled"),
        "request.passed": Text("Request passed on"),
        "request.reported": Text("Request under way"),
        "request.answered": Text("Request answered"),
        "request.disputed": Text("Answer to a request not accepted"),
        "request.accepted": Text("Answer to a request accepted"),
        "request.declined": Text("Request given back"),
        "request.withdrawn": Text("Request withdrawn"),
        "request.lapsed": Text("Request not taken in time"),
        transitions.UNDONE: Text("Change of a request undone"),
    },
)
