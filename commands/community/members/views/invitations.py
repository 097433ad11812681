"""Rendering of sent and claimed invitations, and of the banner on the linked page."""

from collections.abc import Sequence
from datetime import datetime
from functools import partial

from bot.blocks import Block, ButtonRow, ButtonStyle, Footnote, Heading, Paragraph, StatusLine, Tone, to_blocks
from bot.contracts.interactions import Reply
from bot.domain.members import GroupProfile
from bot.framework.buttons import make_cancel_button
from bot.framework.calls import button_for
from bot.i18n import Bold, LazyText, Plural, ShortDateTime, StakeholderName, Text, verbatim_text
from bot.ids import ParticipantNumber
from bot.ports.store import MAX_INVITATIONS_PER_DAY
from bot.rendering.phrases import join_facts, join_sentences
from bot.rendering.role_labels import capitalize_first
from commands.community.members.commands import AcceptInvitation, ClaimInvitation, DeclineInvitation, JoinGroup
from commands.community.members.views.labels import format_names
from storage.members.memberships import Member


def render_invitations_sent(
    invited: Sequence[str],
    added: Sequence[str],
    unchanged: Sequence[str],
    unsent_count: int,
    acceptances_needed: int,
    *,
    is_quota_spent: bool,
) -> Reply:
    """Render who was invited, added or already a member, and when the unsent invitations will follow.

    They follow once `acceptances_needed` people have accepted, or later if the server's daily quota is spent.
    """
    texts = [Text("{label} {names}", label=Bold(Text("Invited:")), names=format_names(invited))]
    if added:
        texts.append(Text("{added} {names}", added=Bold(Text("Added:")), names=format_names(added)))
    if unchanged:
        texts.append(Text("{label} {names}", label=Text("Already members:"), names=format_names(unchanged)))
    paragraphs: list[Block] = [Paragraph(join_facts(texts))]
    if unsent_count:
        later: LazyText = Plural(
            "Invitations are sent in stages. {n} more will be sent automatically once {minimum} people have"
            " accepted theirs.",
            "Invitations are sent in stages. {n} more will be sent automatically once {minimum} people have"
            " accepted theirs.",
            minimum=acceptances_needed,
            n=unsent_count,
        )
        if is_quota_spent:
            later = Plural(
                "This server has reached its daily invitation limit. {n} invitation will be sent automatically later.",
                "This server has reached its daily invitation limit. {n} invitations will be sent automatically later.",
                n=unsent_count,
            )
            limit = Text("On this server, each person can invite up to {n} people a day.", n=MAX_INVITATIONS_PER_DAY)
            later = join_sentences(later, limit)
        paragraphs.append(StatusLine(None, later, Tone.WARNING))
    return Reply(tuple(paragraphs))


# For the invited person


def render_same_person_prompt(group: GroupProfile, name: str) -> tuple[Block, ...]:
    """Render the question whether a person who just joined in a chat is the one who was invited by email."""
    question = Text(
        "{name} Is that you?",
        name=Bold(Text("A person named {name} has already been invited by email.", name=name)),
    )
    yes = button_for(Text("Yes, link accounts"), ClaimInvitation, group.id)
    return Paragraph(question), ButtonRow((yes, make_cancel_button(Text("No"))))


def render_invitation_claim_prompt(
    group: GroupProfile, name: str, platform: str, participant: ParticipantNumber
) -> tuple[Block, ...]:
    """Render the email body that asks the invited person to confirm that a chat account is theirs."""
    title = Text("Are you {name} on {platform}?", name=name, platform=platform)
    explanation = Text(
        "Someone called {name} has joined {group} from a chat account and claims to be the person invited"
        " at this email address.",
        name=name,
        group=group.name,
    )
    yes = button_for(
        Text("Yes, that is me"), partial(ClaimInvitation, participant=participant), group.id, style=ButtonStyle.PRIMARY
    )
    return (
        Heading(title),
        Paragraph(explanation),
        Paragraph(Text("If this was not you, please ignore this email.")),
        ButtonRow((yes,)),
    )


def render_invitation_banner(
    group: GroupProfile, description: str, member: Member, inviter_name: str, own_name: str
) -> tuple[Block, ...]:
    """Render who invited a member, the group's description, and the buttons to accept, decline or correct details."""
    accept = button_for(Text("Accept invitation"), AcceptInvitation, group.id, style=ButtonStyle.PRIMARY)
    decline = button_for(Text("Decline"), DeclineInvitation, group.id)
    correct = button_for(Text("Correct my details"), JoinGroup, group.id, open_form=True)
    return to_blocks(
        [
            Heading(Text("{name} invites you to {group}", name=inviter_name, group=group.name)),
            Footnote(verbatim_text(description)),
            None if member.name == own_name else Text("You are listed as {name}.", name=Bold(member.name)),
            Paragraph(StakeholderName(capitalize_first(member.stakeholder))) if member.stakeholder else None,
            ButtonRow((accept, decline, correct)),
        ]
    )


def render_invitation_resent(member: Member, send_at: datetime, now: datetime) -> Reply:
    """Render when an invitation will be sent again."""
    if send_at <= now:
        return Reply.from_text(Text("The invitation is being sent to {name} again.", name=member.name))
    delay = Text(
        "The invitation will be sent to {name} again by {time}. Invitees get one email a day.",
        name=member.name,
        time=ShortDateTime(send_at),
    )
    return Reply.from_parts(StatusLine(None, delay, Tone.WARNING))


def render_invitation_claimed(group: GroupProfile) -> Reply:
    """Render the reply that an invitation and a chat account have become one membership."""
    return Reply.from_text(
        Text("Your email address and chat account now share a single membership of {group}.", group=group.name)
    )
