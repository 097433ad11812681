"""Personal data: showing and exporting it, and erasing it on request or after the retention period."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.events import PollEnded
from bot.framework.feature import Feature, Handler, Job, Lookup, MessageType
from bot.i18n import Text
from commands.general.account.privacy import commands, jobs, lookup, notifications, permissions
from commands.general.account.privacy.handlers import erasure, show
from storage.account import retention
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="privacy",
    description=Text("what I store about you, and how to get it and to erase it"),
    commands=(
        Handler(commands.Privacy, show.privacy),
        Handler(commands.Export, show.export),
        Handler(commands.Erase, erasure.erase, possible=permissions.may_erase),
        Handler(commands.Anonymize, erasure.anonymize),
        Handler(commands.Keep, erasure.keep),
    ),
    jobs=(
        Job(retention.SWEEP, None, jobs.sweep_idle_people, long_running=True),
        Job(commands.WARNED_JOB, None, jobs.start_notice_period),
        Job(commands.ERASE_JOB, None, jobs.erase_idle_person, long_running=True),
    ),
    entities=(
        Lookup(
            commands.OFFLINE_MEMBER,
            lookup.find_offline_member,
            lambda ctx, text, is_suitable: (),
            lambda member: str(member.name),
        ),
    ),
    messages=(
        MessageType(notifications.WARNING, notifications.warning),
        MessageType(notifications.UNREACHED, notifications.unreached),
    ),
    hooks=(hooks.inbox(notifications.needs, precheck=(retention.WARNED,)),),
    audit={erasure.ERASED: Text("Data erased"), erasure.ANONYMIZED: Text("Erasure by a coordinator")},
    listeners={PollEnded: erasure.poll_ended},
)
