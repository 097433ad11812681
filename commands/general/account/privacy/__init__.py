"""What is stored of a person: told, given to them, and erased when they say so, or have long been in no group."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.events import PollEnded
from bot.framework.feature import Feature, Handler, Job, Lookup, MessageType
from bot.i18n import Text
from commands.general.account.privacy import commands, jobs
from commands.general.account.privacy.handlers.erasure import (
    ANONYMIZED,
    ERASED,
    anonymize,
    erase,
    find_offline_member,
    may_erase,
    poll_ended,
)
from commands.general.account.privacy.handlers.show import export, privacy
from storage.account import retention
from storage.account import retention as warnings
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="privacy",
    description=Text("what I store about you, and how to get it and to erase it"),
    commands=(
        Handler(commands.Privacy, privacy),
        Handler(commands.Export, export),
        Handler(commands.Erase, erase, possible=may_erase),
        Handler(commands.Anonymize, anonymize),
        Handler(commands.Keep, jobs.keep),
    ),
    jobs=(
        Job(retention.SWEEP, None, jobs.sweep_idle_people, long_running=True),
        Job(commands.WARNED_JOB, None, jobs.start_notice_period),
        Job(commands.ERASE_JOB, None, jobs.erase_idle_person, long_running=True),
    ),
    entities=(
        Lookup(
            commands.OFFLINE_MEMBER,
            find_offline_member,
            lambda ctx, typed, suits: (),
            lambda seat: str(seat.name),
        ),
    ),
    messages=(
        MessageType(jobs.WARNING, jobs.warning),
        MessageType(jobs.UNREACHED, jobs.unreached),
    ),
    hooks=(hooks.inbox(jobs.needs, precheck=(warnings.WARNED,)),),
    audit={ERASED: Text("Data erased"), ANONYMIZED: Text("Erasure by a coordinator")},
    listeners={PollEnded: poll_ended},
)
