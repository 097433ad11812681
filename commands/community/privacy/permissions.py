"""Permission checks for erasing personal data."""

from bot.errors import CommandError
from bot.i18n import Code, Text, join_and
from bot.ids import PersonId
from commands.common.context import Context
from storage.groups import groups
from storage.members import memberships
from storage.members.memberships import Member
from storage.polls import kept_votes, participation
from storage.session import UnitOfWork


def list_groups_that_need(tx: UnitOfWork, person_id: PersonId) -> list[str]:
    """List the names of the active groups whose only coordinator is this person, who cannot be erased meanwhile."""
    return [
        group.group_name
        for group in groups.list_joined_groups(tx, person_id)
        if group.is_coordinator and len(memberships.list_coordinators(tx, group.group_id)) == 1
    ]


def require_can_erase_own_data(ctx: Context) -> None:
    """Check that the caller's data can be erased.

    Raises:
        CommandError: They are the only coordinator of an active group.
    """
    if ctx.person.id is not None and (group_names := list_groups_that_need(ctx.tx, ctx.person.id)):
        raise CommandError(
            Text(
                "Your data cannot be erased yet, because you are the only coordinator of {groups}. First appoint"
                " another coordinator with {role}, or close the group with {close}",
                groups=join_and(*group_names),
                role=Code("/member role role:coordinator"),
                close=Code("/group close"),
            )
        )


def require_no_awaited_vote(ctx: Context, member: Member) -> None:
    """Check that erasing a member takes no vote away (rule 3). Unlike a removed member, an erased one cannot vote.

    Raises:
        CommandError: They have yet to take part in an open poll that can decide something.
    """
    number = member.participant_number
    for poll in kept_votes.list_open_polls(ctx.tx, member.group_id, [number]):
        if participation.has_not_taken_part(ctx.tx, poll.id, number):
            raise CommandError(
                Text(
                    "{name} can still vote in {poll} (“{question}”). Erase their data once it has closed."
                    " To keep them out of later polls, remove them now.",
                    name=member.name,
                    poll=Code(poll.short_id),
                    question=poll.question,
                )
            )
