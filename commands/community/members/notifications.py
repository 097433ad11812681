"""Emails, channel announcements and inbox items about memberships."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from datetime import UTC, datetime
from functools import partial

from bot.addresses import AccountRef
from bot.blocks import ButtonStyle, Paragraph, StatusLine
from bot.contracts.interactions import MessageContent, Reply
from bot.domain.delivery_log import NEW_ITEM_NOTIFICATION_WINDOW, NEWS_PERIOD, Speed
from bot.domain.invitations import InviteeTopic
from bot.domain.members import GroupStatus, Role, resolve_locale
from bot.domain.notifications import MemberState
from bot.framework.calls import button_for, by_number, unparsed
from bot.framework.context import MessageContext
from bot.framework.events import MemberLeft
from bot.framework.inbox import InboxItem
from bot.i18n import Bold, Code, LazyText, Plural, ShortDay, Text, join_and
from bot.i18n.catalog import fold_case_and_accents, list_languages, translate_text
from bot.ids import ParticipantNumber
from bot.rendering.phrases import (
    format_name_or_placeholder,
    join_lines,
    with_group_name,
)
from bot.rendering.role_labels import format_role, with_term_end
from commands.common.context import Context
from commands.common.delivery import forecast
from commands.common.delivery.pending import collect_pending_inbox_items
from commands.common.offices import office_holders, procedures
from commands.community.members.commands import AlternateActionChoice, ListMembers, ManageAlternate, ShowMember
from commands.community.members.permissions import count_daily_joins_if_limit_reached
from commands.community.members.reach import list_reach_rows
from commands.community.members.selectors import find_unclaimed_membership_with_same_name, get_email_address
from commands.community.members.views import accounts as account_views
from commands.community.members.views import admission as admission_views
from commands.community.members.views import invitations as invitation_views
from commands.community.members.views import invitee_emails
from commands.community.members.views import members as member_views
from commands.community.members.views import reach as reach_views
from commands.polls.commands.managing import ReassignPoll
from storage import audit
from storage.account import delivery_log, linking, notifications, reach
from storage.audit_kinds import ElectionAudit, MemberAudit, OfficeAudit
from storage.engine import outbox
from storage.groups import groups
from storage.groups.groups import JoinedGroup
from storage.members import alternates, invitations, memberships, people
from storage.members.invitations import InviteeEmail
from storage.members.memberships import Member
from storage.polls import interests, polls
from storage.rotation import turns
from storage.rotation.turns import AssigneeStatus, TurnStatus
from storage.session import UnitOfWork

COORDINATOR_APPOINTED_MESSAGE = "coordinator appointed"
"""The message kind that announces an administrator's appointment of a coordinator.

Its subject is the group's id, the audit entry's number and the participant.
"""
VOTES_VOIDED_MESSAGE = "members voided"
"""The message kind that announces a removal which also voided votes.

Its subject is the group's id, the actor and the removed participants.
"""
MEMBERSHIP_CHANGE_INBOX_PERIOD = NEWS_PERIOD
"""How long the inbox shows that others have changed or ended a person's membership."""


MAX_JOIN_REQUESTS_SHOWN = 3
"""The number of requests to join that are shown one by one. More are shown as a count."""


INVITATION_CLAIM_MESSAGE = "invitation claim"
"""The message kind that asks an invited address to confirm a chat account.

Its subject is the group's id and the participant who joined in the chat.
"""


ACCOUNT_LINKED_MESSAGE = "member linked"
"""The message kind that tells an account that its link code was used. Its subject is the new account."""


_GUIDE = Text("guide", context="role")


def notify_coordinators_of_request(ctx: Context, participant: ParticipantNumber) -> list[str]:
    """Notify the other coordinators that a participant awaits their review, and return their names."""
    coordinators = [
        other
        for other in memberships.list_coordinators(ctx.tx, ctx.group.id)
        if other.participant_number != participant
    ]
    for coordinator in coordinators:
        delivery_log.schedule_notification_planning(ctx.tx, coordinator.person_id, ctx.now)
    return [other.name for other in coordinators]


def add_request_forecast(ctx: Context, reply: Reply) -> Reply:
    """Extend a reply by when the coordinators hear of the caller's request."""
    person_ids = [member.person_id for member in memberships.list_coordinators(ctx.tx, ctx.group.id)]
    planned = forecast.make_forecast(ctx, person_ids, Speed.AT_ONCE, has_sender=False)
    return replace(reply, blocks=(*reply.blocks, *planned.render()))


def announce_member_event_in_channels(ctx: Context, kind: str, participant: ParticipantNumber, seq: int) -> None:
    """Queue a message about a participant and the audit entry numbered `seq` for each of the group's channels."""
    for channel in groups.list_channel_addresses(ctx.tx, ctx.group.id):
        outbox.enqueue_message(ctx.tx, kind, f"{ctx.group.id}/{seq}/{participant}", channel, ctx.now)


def render_votes_voided(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the announcement that people were removed and that their votes in open polls no longer count."""
    group_id, *numbers = map(int, context.subject.split("/"))
    members = (memberships.find_latest_by_number(context.tx, group_id, ParticipantNumber(number)) for number in numbers)
    actor, *names = (member.name for member in members if member is not None)
    group = people.get_group(context.tx, group_id)
    text = Text(
        "{actor} has removed {names} from this group because they were not eligible to join.",
        actor=actor,
        names=member_views.format_names(names),
    )
    consequence = Text("Their votes in open polls will not be counted.")
    return MessageContent((StatusLine(text, consequence),), group.locale)


def render_coordinator_appointment(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the announcement that an administrator appointed a coordinator, unless the names were erased."""
    group_id, seq, number = map(int, context.subject.split("/"))
    member = memberships.find_latest_by_number(context.tx, group_id, ParticipantNumber(number))
    administrator = audit.find_personal_value(context.tx, group_id, seq, "administrator")
    if member is None or administrator is None:
        return None
    group = people.get_group(context.tx, group_id)
    text = Text(
        "{name} has been appointed coordinator of {group} by {actor}, an administrator.",
        name=Bold(member.name),
        group=group.name,
        actor=administrator,
    )
    return MessageContent((Paragraph(text),), group.locale)


def list_inbox_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield the caller's inbox items about memberships.

    These are requests and unreachable members in the groups that they coordinate, and recent changes that
    others made to their own memberships.
    """
    tx = ctx.tx
    person_id = ctx.person.id
    if person_id is None:
        return
    own_groups = groups.list_joined_groups(tx, person_id)
    for joined in own_groups:
        if joined.is_coordinator:
            yield from (replace(item, speed=Speed.AT_ONCE) for item in _list_join_items(ctx, joined))
            yield from _list_unreachable_items(ctx, joined)
    since = _get_start_of_recent_changes(ctx)
    for member in memberships.list_changed_by_others(tx, person_id, since):
        if member.ended_at is not None and member.invitation_status:
            continue  # Otherwise inviting and removing somebody would send them any text, any number of times.
        group = people.get_group(tx, member.group_id)
        if member.ended_at is not None and any(other.group_id == group.id and other.is_active for other in own_groups):
            continue  # They have joined again.
        if member.ended_at is not None:
            entry = audit.find_latest_of_kind(tx, group.id, f"#{member.participant_number}", MemberAudit.REMOVED)
            reason = audit.find_personal_value(tx, group.id, entry.seq, "reason") if entry else None
            if member.is_pending_approval:
                yield InboxItem(
                    Text("Your request to join {group} has been declined.", group=Bold(group.name)),
                    speed=Speed.AT_ONCE,
                    web_link_target=None,
                )
                continue
            text = Text(
                "You have been removed from {group}. Reason: {reason}",
                group=Bold(group.name),
                reason=reason or "",
            )
            yield InboxItem(text, web_link_target=None)
        elif member.role_changed_at is not None and member.role_changed_at >= (member.reviewed_at or member.joined_at):
            if member.role_changed_at > since:
                yield member_views.make_role_changed_item(group, member, office_holders.get_office_role(member))
        elif member.reviewed_at is not None:
            item = replace(member_views.make_membership_reviewed_item(group, member), speed=Speed.AT_ONCE)
            yield (_append_guide(tx, member, item) if member.joined_at > since else item)
        else:
            inviter = memberships.find_inviter(tx, member.group_id, member)
            yield _append_guide(
                tx, member, member_views.make_added_to_group_item(group, inviter.name if inviter else "")
            )


def _append_guide(tx: UnitOfWork, member: Member, item: InboxItem) -> InboxItem:
    guide = format_newcomer_guide_hint(tx, member.group_id, member.participant_number)
    return replace(item, text=Text("{notice} {sentence}", notice=item.text, sentence=guide)) if guide else item


def _list_join_items(ctx: Context, group: JoinedGroup) -> Iterator[InboxItem]:
    """Yield a coordinator's items for requests in a group. Many requests to join are combined into one."""
    awaiting = memberships.list_awaiting_review(ctx.tx, group.group_id)
    pending_count = sum(member.is_pending_approval for member in awaiting)
    surge_count = (
        count_daily_joins_if_limit_reached(ctx.tx, group.group_id, group.group_status, ctx.now)
        if pending_count and groups.has_chat_channel(ctx.tx, group.group_id)
        else 0
    )
    if surge_count or pending_count > MAX_JOIN_REQUESTS_SHOWN:
        yield (
            admission_views.make_join_limit_reached_item(group, surge_count)
            if surge_count
            else admission_views.make_join_request_count_item(group, pending_count)
        )
        awaiting = [member for member in awaiting if not member.is_pending_approval]
    yield from list_pending_approval_items(ctx, awaiting, group.group_name)


def list_pending_approval_items(ctx: Context, members: Iterable[Member], group_name: str = "") -> Iterator[InboxItem]:
    """Yield an item for each member who awaits approval, has asked for a change, or has a listed namesake."""
    for member in members:
        listed = find_unclaimed_membership_with_same_name(ctx, member)
        if member.requested_role:
            yield member_views.make_change_request_item(group_name, member)
        elif member.is_pending_approval or listed is not None:
            yield admission_views.make_join_request_item(
                group_name,
                member,
                get_email_address(ctx.tx, ctx.web_links, member),
                listed,
                _count_related_requests(ctx, member),
            )


def _count_related_requests(ctx: Context, member: Member) -> int:
    """Count today's requests to join from the same network as this member's request on the web."""
    accounts = (
        linking.list_accounts(ctx.tx, member.person_id)
        if ctx.web_links is not None and member.is_pending_approval
        else ()
    )
    return max(
        (ctx.web_links.count_join_requests_from_same_network(account) for account in accounts if ctx.web_links),
        default=0,
    )


def _list_unreachable_items(ctx: Context, group: JoinedGroup) -> Iterator[InboxItem]:
    """Yield a coordinator's items about the members who have become unreachable."""
    tx = ctx.tx
    group_id = group.group_id
    candidates = notifications.list_person_ids_with_lost_route(tx, group_id)
    if not candidates:
        return
    states = reach.get_member_states(tx, group_id, ctx.now, candidates)
    person_ids = [key for key, state in states.items() if state is MemberState.UNREACHABLE and key != ctx.person_id]
    other_group = groups.get_name_unless_current_group(tx, ctx.group_or_none, group_id)
    if len(person_ids) > reach_views.MAX_UNREACHABLE_LISTED:
        has_unsent = bool(invitations.list_unsent_invitations(tx, group_id))
        yield reach_views.make_unreachable_count_item(
            group_id, len(person_ids), other_group, is_sending_stopped=has_unsent
        )
    elif person_ids:
        members = [member for key in person_ids if (member := memberships.find_latest_for_person(tx, group_id, key))]
        for row in list_reach_rows(tx, ctx.web_links, group_id, ctx.now, members):
            yield reach_views.make_unreachable_member_item(row, other_group, ctx.now)


def list_alternate_request_inbox_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield an inbox item for each unanswered request that the caller be somebody's alternate or proxy."""
    for request in alternates.list_unanswered_requests(ctx.tx, ctx.person_id):
        if request.has_lapsed(ctx.now):
            continue
        group = people.get_group(ctx.tx, request.member.group_id)
        requester = by_number(request.member.number)
        accept = button_for(
            Text("Accept"),
            partial(ManageAlternate, who=requester, change=AlternateActionChoice.ACCEPT),
            group.id,
        )
        decline = button_for(
            Text("Decline"),
            partial(ManageAlternate, who=requester, change=AlternateActionChoice.DECLINE),
            group.id,
        )
        text = Text(
            "{name} has asked you to be their alternate in {group} and vote when they cannot.",
            name=Bold(request.member.participant.name),
            group=group.name,
        )
        if request.proxy_until:
            text = Text(
                "{name} has asked you to hold their proxy in {group} until {day}.",
                name=Bold(request.member.participant.name),
                group=group.name,
                day=ShortDay(request.proxy_until),
            )
        yield InboxItem(
            text,
            (accept, decline),
            speed=Speed.AT_ONCE,
            sender_number=request.member.number,
            web_link_target=button_for(Text("Details"), partial(ShowMember, who=requester), group.id),
        )


def _get_start_of_recent_changes(ctx: Context) -> datetime:
    return ctx.now - (NEW_ITEM_NOTIFICATION_WINDOW if ctx.is_planning_notifications else MEMBERSHIP_CHANGE_INBOX_PERIOD)


def notify_of_lapsed_arrangements(ctx: Context, event: MemberLeft) -> None:
    """Notify those for whom a former member was the alternate or proxy, and whoever was theirs."""
    numbers = alternates.list_partner_numbers(ctx.tx, ctx.group.id, event.participant_number)
    delivery_log.schedule_participant_notification_planning(ctx.tx, ctx.group.id, numbers, ctx.now)


def list_lapsed_arrangement_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield a notice of each alternate or proxy arrangement that has lapsed because the other member left."""
    since = _get_start_of_recent_changes(ctx)
    for is_stand_in in (False, True):
        for lapsed in alternates.list_lapsed(ctx.tx, ctx.person_id, since, is_stand_in=is_stand_in):
            if is_stand_in:
                text = Text(
                    "{name} has left the group, so you no longer vote for them.", name=lapsed.member.participant.name
                )
            elif lapsed.proxy_until:
                text = Text(
                    "{name} has left the group, and no longer holds your proxy.", name=lapsed.stand_in.participant.name
                )
            else:
                text = Text(
                    "{name} has left the group, and is no longer your alternate.", name=lapsed.stand_in.participant.name
                )
            yield _make_lapse_notice(ctx, lapsed, text)


def list_expired_proxy_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield a notice of each recently expired proxy that the caller gave or held."""
    for proxy in alternates.list_expired_proxies(ctx.tx, ctx.person_id, _get_start_of_recent_changes(ctx), ctx.now):
        text = Text(
            "The proxy that {name} held for {other} has expired.",
            name=proxy.stand_in.participant.name,
            other=proxy.member.participant.name,
        )
        yield _make_lapse_notice(ctx, proxy, text)


def _make_lapse_notice(ctx: Context, lapsed: alternates.Alternate, text: Text) -> InboxItem:
    other_group = groups.get_name_unless_current_group(ctx.tx, ctx.group_or_none, lapsed.member.group_id)
    members = button_for(Text("Members"), ListMembers, lapsed.member.group_id)
    return InboxItem(
        with_group_name(other_group, text),
        (members,),
        is_informational=True,
        entity_key_override=f"alternate {lapsed.id}",
        web_link_target=members,
    )


def list_conflict_of_interest_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield an inbox item for each poll that the caller should reassign because they declared an interest."""
    for poll in interests.list_polls_to_reassign(ctx.tx, ctx.person_id):
        text = Text(
            "{problem} Please reassign this poll: {question}",
            problem=Bold(Text("You have declared an interest in {poll}.", poll=Code(poll.short_id))),
            question=poll.question,
        )
        reassign = button_for(Text("Reassign poll"), partial(ReassignPoll, poll=unparsed(poll.key)), poll.group_id)
        other_group_name = groups.get_name_unless_current_group(ctx.tx, ctx.group_or_none, poll.group_id)
        yield InboxItem(
            with_group_name(other_group_name, text),
            (replace(reassign, style=ButtonStyle.PRIMARY),),
            entity_key_override=f"{poll.key} interest",
            web_link_target=poll.short_id,
        )


def render_invitee_email(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render an invitation, or a later email to an invitee, from the items that are still pending.

    A group's part is left out if its invitation was answered or the group has closed in the meantime. The result is
    None if nothing is left.
    """
    tx = context.tx
    person_id = people.find_person_id_by_address(tx, context.address)
    if person_id is None or (settings := notifications.find_settings(tx, person_id)) is None:
        return None
    pending = collect_pending_inbox_items(context.registry, tx, context.now, settings)
    carried = {
        item.entity_key: pending[item.entity_key]
        for item in notifications.list_daily_message_items(tx, person_id)
        if item.message_subject == context.subject and item.entity_key in pending
    }
    invited = {member.group_id: member for member in memberships.list_open_invitations(tx, person_id)}
    parts = []
    keys = set[str]()
    for email in invitations.list_email_parts(tx, context.subject):
        items = {key: item for key, item in carried.items() if item.group_id == email.group_id}
        is_open = email.group_id in invited and people.get_group(tx, email.group_id).status is not GroupStatus.CLOSED
        if is_open and (items or email.is_invitation):
            parts.append(_load_email_part(context, email, invited[email.group_id], [*items.values()]))
            keys.update(items)
    if not parts:
        return None
    person = people.find_person(tx, person_id)
    assert person is not None, "they have settings"
    content = invitee_emails.render_email(parts, resolve_locale(person, parts[0].group), context.now)
    return replace(content, mentioned_notification_keys=frozenset(keys))


def _load_email_part(
    context: MessageContext[UnitOfWork], email: InviteeEmail, member: Member, items: Sequence[InboxItem]
) -> invitee_emails.EmailPart:
    tx = context.tx
    group = people.get_group(tx, member.group_id)
    inviter = memberships.find_inviter(tx, member.group_id, member)
    poll_key = next((item.entity_key for item in items if item.invitee_topic is InviteeTopic.BINDING_POLL), None)
    return invitee_emails.EmailPart(
        group=group,
        member=member,
        inviter_name=inviter.name if inviter else group.name,
        inviter_address=get_email_address(tx, context.registry.web, inviter) if inviter else None,
        note=memberships.get_membership_row(tx, member.id).invitation_note if inviter else None,
        is_invitation=email.is_invitation,
        is_trusted=memberships.has_accepted_invitation(tx, group.id),
        allowance=invitations.get_allowance(invitations.list_emails(tx, email.mailbox_digest), group.id),
        items=items,
        first_poll=polls.find_in_any_group(tx, poll_key) if poll_key else None,
    )


def render_invitation_claim_email(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the email that asks an invited person to confirm that a chat account is theirs.

    The result is None if the member who joined in the chat has left.
    """
    group_id, number = map(int, context.subject.split("/"))
    group = people.get_group(context.tx, group_id)
    member = memberships.find_by_number(context.tx, group_id, ParticipantNumber(number))
    if member is None:
        return None
    chat_account = next(
        (account for account in linking.list_accounts(context.tx, member.person_id) if not account.is_email_account),
        None,
    )
    platform = chat_account.platform.capitalize() if chat_account else ""
    name = member.name.removesuffix(f" {number}")
    return MessageContent(
        invitation_views.render_invitation_claim_prompt(group, name, platform, ParticipantNumber(number)),
        group.locale,
        has_sign_in_link=True,
    )


def render_account_linked(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the notice that a link code was used, or return None if the account is no longer linked."""
    account = AccountRef.parse(context.subject)
    linked = linking.find_linked_account(context.tx, account)
    person_id = people.find_person_id_by_address(context.tx, context.address)
    if linked is None or person_id is None or people.find_person_id(context.tx, account) != person_id:
        return None
    person = people.find_person(context.tx, person_id)
    assert person is not None
    return MessageContent(account_views.render_link_code_used_notice(account, linked.name), resolve_locale(person))


def render_office_changes(context: MessageContext[UnitOfWork]) -> MessageContent:
    """Render the announcement of changes of office, with a line for each audit entry in the subject."""
    group_id, total, *numbers = map(int, context.subject.split("/"))
    entries = (
        entry
        for seq in numbers
        for entry in audit.list_non_ballot_entries_between(context.tx, group_id, seq - 1, seq + 1, 1)
    )
    texts = [_describe_office_change(context.tx, group_id, entry) for entry in entries]
    if more := total - len(numbers):
        texts.append(
            Plural(
                "To view {n} more change of office holder, use {command}.",
                "To view {n} more changes of office holder, use {command}.",
                n=more,
                command=Code("/audit show"),
            )
        )
    return MessageContent((Paragraph(join_lines(*texts)),), people.get_group(context.tx, group_id).locale)


def render_party_excluded(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the announcement that somebody who takes part in a dispute was removed or made an observer."""
    tx = context.tx
    group_id, seq = map(int, context.subject.split("/"))
    (entry,) = audit.list_latest_entries(tx, group_id, before=seq + 1, limit=1)
    participant = json.loads(entry.body)["facts"]["participant"]
    disputes = procedures.list_pending_disputes(tx, group_id, context.now)
    short_ids = [Code(dispute.decision.short_id) for dispute in disputes if dispute.has_participant(participant)]
    if not short_ids or entry.actor_number is None:
        return None
    actor = format_name_or_placeholder(audit.find_participant_name(tx, group_id, entry.actor_number) or "")
    name = format_name_or_placeholder(audit.find_participant_name(tx, group_id, participant) or "")
    change = Text("{actor} has made {name} an observer.", actor=actor, name=name)
    if entry.kind == MemberAudit.REMOVED:
        change = Text("{actor} has removed {name} from the group.", actor=actor, name=name)
    standing = Text(
        "{name} can still take part in the dispute over {decisions}.",
        name=name,
        decisions=join_and(*short_ids),
    )
    return MessageContent((StatusLine(change, standing),), people.get_group(tx, group_id).locale)


def _describe_office_change(tx: UnitOfWork, group_id: int, entry: audit.AuditEntry) -> LazyText:
    facts = json.loads(entry.body)["facts"]
    name = Bold(format_name_or_placeholder(audit.find_participant_name(tx, group_id, facts["participant"]) or ""))
    actor = (
        format_name_or_placeholder(audit.find_participant_name(tx, group_id, entry.actor_number) or "")
        if entry.actor_number
        else None
    )
    if "role" not in facts:
        return _describe_membership(entry.kind, name, actor)
    term_ends_at = datetime.fromisoformat(facts["until"]).replace(tzinfo=UTC) if "until" in facts else None
    role = with_term_end(format_role(Role(facts["role"])), term_ends_at)
    if facts.get("votes") == "no":
        role = Text("{role} (non-voting)", role=role)
    match entry.kind:
        case OfficeAudit.APPOINTED | OfficeAudit.REMOVED if actor is None:
            return Text(
                "{name} now has the role of {role}, following a change to their Slack or Discord roles.",
                name=name,
                role=role,
            )
        case OfficeAudit.APPOINTED:
            return Text("{actor} has appointed {name} as {role}.", actor=actor or "", name=name, role=role)
        case OfficeAudit.EXTENDED:
            return Text("{actor} has extended {name}’s term as {role}.", actor=actor or "", name=name, role=role)
        case OfficeAudit.REMOVED:
            return Text(
                "{actor} has removed {name} from office. New role: {role}.",
                actor=actor or "",
                name=name,
                role=role,
            )
        case OfficeAudit.RESIGNED:
            return Text("{name} has resigned. New role: {role}.", name=name, role=role)
        case MemberAudit.TERM_EXPIRED:
            return Text("{name}’s term of office has ended. New role: {role}.", name=name, role=role)
        case OfficeAudit.CHANGED_BY_VOTE:
            return Text(
                "Following the vote in {poll}, {name} now has the role of {role}.",
                poll=Code(facts["poll"]),
                name=name,
                role=role,
            )
        case ElectionAudit.VACANCY_FILLED:
            return Text("{name} has filled a vacant seat as {role}.", name=name, role=role)
        case _:
            return Text("{actor} has changed {name}’s role to {role}.", actor=actor or "", name=name, role=role)


def _describe_membership(kind: str, name: Bold, actor: LazyText | None) -> LazyText:
    if kind == MemberAudit.REINSTATED:
        return Text("{name} has been reinstated as a member and office holder.", name=name)
    if kind == MemberAudit.REMOVED:
        return Text("{actor} has removed {name} from the group and from office.", actor=actor or "", name=name)
    return Text("{name} has left the group and no longer holds office.", name=name)


def _is_guide(role: str) -> bool:
    """Return whether a rotation's role is "guide" in any supported language. Roles are stored as typed."""
    if role == Role.FACILITATOR.value:
        return False  # Most groups rotate only this role, and need not load every catalogue.
    return any(
        fold_case_and_accents(role) == fold_case_and_accents(translate_text(_GUIDE.source, language, _GUIDE.context))
        for language in list_languages()
    )


def format_newcomer_guide_hint(tx: UnitOfWork, group_id: int, newcomer: int) -> LazyText | None:
    """Return a sentence that names whoever has the current turn as guide for newcomers.

    Returns:
        None if nobody has the turn, apart from the newcomer and people who are away.
    """
    names = [
        assignee.participant.name
        for turn in turns.list_in_state(tx, group_id, TurnStatus.RUNNING)
        if _is_guide(turn.rotation.role)
        for assignee in turn.holders
        if assignee.participant_number != newcomer and assignee.state != AssigneeStatus.AWAY
    ]
    return Text("As a newcomer, you can contact {names} with any questions.", names=join_and(*names)) if names else None
