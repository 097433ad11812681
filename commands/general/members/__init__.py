"""Members: joining, roles, invitations, absences, alternates and linked accounts."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.events import FirstCommandUsed
from bot.framework.feature import AnonymousAuditText, Feature, Handler, Job, Lookup, MessageType
from bot.framework.summaries import PrivilegedAct
from bot.i18n import Plural, Text
from commands.general.members import commands, jobs, lookup, notifications, permissions
from commands.general.members.handlers import (
    absence,
    add,
    admission,
    alternates,
    identity_match,
    import_list,
    interests,
    invitations,
    join,
    linked_accounts,
    pending_invitations,
    recall,
    removal,
    roles,
)
from commands.general.members.views.accounts import address
from commands.polls.api.opening import ConsequenceDue
from storage.account import notifications as notification_storage
from storage.members import alternates as alternate_storage
from storage.members import interests as interest_storage
from storage.members import memberships, offices
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="member",
    description=Text("members: join, add people, roles, absences"),
    commands=(
        Handler(commands.Join, join.join, customize_form=join.window),
        Handler(commands.Add, add.add, customize_form=add.window),
        Handler(commands.Import, import_list.import_list, customize_form=invitations.window),
        Handler(commands.ShowInvitation, invitations.show),
        Handler(commands.Decline, invitations.decline),
        Handler(commands.Same, identity_match.same),
        Handler(commands.Invite, pending_invitations.invite_again, alone=pending_invitations.show_all),
        Handler(commands.ConfirmMember, admission.confirm, alone=admission.waiting),
        Handler(
            commands.Admit,
            admission.admit,
            possible=permissions.must_have_chat,
            customize_form=admission.admit_window,
        ),
        Handler(commands.GiveRole, roles.give_role, customize_form=roles.role_window),
        Handler(commands.Replace, recall.propose),
        Handler(commands.Resign, roles.resign, possible=permissions.require_can_resign),
        Handler(
            commands.Remove,
            removal.remove,
            customize_form=removal.window,
            undo=removal.undo_removal,
        ),
        Handler(commands.Restore, removal.restore),
        Handler(commands.List, roles.show_list),
        Handler(commands.Show, roles.show),
        Handler(commands.Away, absence.away, alone=absence.present_absence),
        Handler(commands.Back, absence.back),
        Handler(commands.Leave, roles.leave, possible=permissions.may_leave, undo=roles.come_back),
        Handler(commands.Link, linked_accounts.link),
        Handler(commands.Unlink, linked_accounts.unlink),
        Handler(
            commands.Declare,
            interests.declare,
            suits={"poll": permissions.can_be_about},
            customize_form=interests.window,
        ),
        Handler(commands.Alternate, alternates.alternate),
    ),
    jobs=(
        Job(commands.SEND_INVITATIONS_JOB, commands.INVITED, jobs.send_invitations),
        Job(commands.FINALIZE_REMOVAL_JOB, commands.REMOVED, jobs.finalize_removal),
    ),
    entities=(
        Lookup(
            commands.REMOVED, lookup.find_removed, lookup.suggest_removed, lambda member: f"#{member.number}"
        ),
        Lookup(
            commands.STAKEHOLDER,
            lookup.find_stakeholder,
            lookup.suggest_stakeholders,
            lambda stakeholder: str(stakeholder.name),
        ),
        Lookup(
            commands.INVITED,
            lookup.find_group,
            lambda ctx, text, is_eligible: (),
            lambda group: str(group.id),
        ),
        Lookup(
            commands.ACCOUNT,
            lookup.find_linked,
            lookup.suggest_linked,
            lambda linked: address(linked.account),
        ),
    ),
    messages=(
        MessageType(notifications.INVITATION_EMAIL, notifications.render_invitation),
        MessageType(notifications.CLAIM_EMAIL, notifications.render_claim_email),
        MessageType(notifications.APPOINTED, notifications.coordinator_appointed),
        MessageType(offices.ANNOUNCEMENT, notifications.render_office_changes),
        MessageType(notifications.NEVER_BELONGED, notifications.never_belonged),
        MessageType(notifications.USED, notifications.account_linked),
    ),
    hooks=(
        hooks.inbox(
            notifications.needs,
            notifications.list_alternate_requests,
            notifications.list_conflict_items,
            precheck=(
                notification_storage.UNREACHED,
                memberships.PENDING,
                memberships.TOLD,
                alternate_storage.WAITING,
                interest_storage.OF_OPEN_POLLS,
            ),
        ),
        hooks.permission_grant(permissions.is_granted_to_administrator),
        hooks.permission_grant(permissions.is_granted_to_officer),
        hooks.permission_grant(permissions.is_granted_to_voter),
    ),
    listeners={FirstCommandUsed: join.person_arrived, ConsequenceDue: recall.carry_out},
    powers={
        offices.APPOINTED: PrivilegedAct(lambda n: Plural("{n} appointment", "{n} appointments", n=n)),
        offices.EXTENDED: PrivilegedAct(lambda n: Plural("{n} term extended", "{n} terms extended", n=n)),
        offices.REMOVED: PrivilegedAct(
            lambda n: Plural("{n} removal from office", "{n} removals from office", n=n)
        ),
        "member.removed": PrivilegedAct(
            lambda n: Plural("{n} person removed", "{n} people removed", n=n), "member.returned"
        ),
    },
    audit={
        "member.joined": Text("New member"),
        "member.added": Text("Member added"),
        "member.came": Text("Arrival after an invitation"),
        "member.invited": Text("Invitation to another address"),
        "member.declined": Text("Invitation declined"),
        "member.confirmed": Text("Member let in"),
        "member.asked": Text("Request for another stakeholder group or role"),
        "member.answered": Text("Answer to a member’s request"),
        "member.moved": Text("Stakeholder group changed"),
        "member.described": Text("Membership described"),
        "member.role": Text("Role changed"),
        "member.appointed": AnonymousAuditText(Text("Coordinator appointed by an administrator")),
        "member.replaced": Text("Office changed by a vote"),
        offices.APPOINTED: Text("Appointment to an office"),
        offices.EXTENDED: Text("Term extended"),
        offices.CHANGED: Text("Term or vote of an office holder changed"),
        offices.REMOVED: Text("Removal from office"),
        offices.RESIGNED: Text("Resignation"),
        "member.away": Text("Absence"),
        "member.removed": Text("Member removed"),
        "member.returned": Text("Removal taken back"),
        "member.left": Text("Member left"),
        "member.linked": Text("Link for a member without an app"),
        "member.declared": Text("Interest declared"),
        "member.alternate_asked": Text("Substitute asked"),
        "member.alternate_accepted": Text("Substitute accepted"),
        "member.alternate_declined": Text("Substitute declined"),
        "member.alternate_ended": Text("Substitution ended"),
    },
)
