"""The secret with which the ballots of an open secret poll are written and counted."""

from bot.errors import CommandError, ErrorCode
from bot.i18n import Text
from storage.polls import secret_ballots
from storage.session import UnitOfWork


def get_ballot_secret(tx: UnitOfWork, poll_id: int) -> str:
    """Return the secret of an open poll.

    Raises:
        CommandError: The secret is missing. It will soon be restored, or everyone will be asked to vote again.
    """
    secret = secret_ballots.find_secret(tx, poll_id)
    if secret is None:
        raise CommandError(
            Text("Votes cannot be accepted in this secret ballot at the moment. Please try again in a minute."),
            ErrorCode.BUSY,
        )
    return secret
