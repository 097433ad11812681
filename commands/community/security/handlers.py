"""Handlers of the commands that sign out everywhere, and that change or restore an email address."""

from bot.blocks import ButtonRow, Heading, Paragraph
from bot.contracts.auth import EMAIL_CHANGE_REVERT_PERIOD
from bot.contracts.interactions import Reply
from bot.framework.calls import button_for
from bot.framework.router import CommandRouter
from bot.i18n import LazyText, Plural, Text
from commands.common.context import Context
from commands.community.security import services
from commands.community.security.commands import ChangeEmail, RevertEmailChange, SignOutEverywhere

router = CommandRouter()


@router.command()
def sign_out_everywhere(ctx: Context, command: SignOutEverywhere) -> Reply:
    """Revoke the caller's sessions, links, link codes and API tokens, on all their accounts."""
    heading = Heading(Text("You have been signed out"))
    token_count = services.revoke_credentials(ctx, ctx.account)
    return Reply((heading, Paragraph(_format_revocation(token_count))), is_user_erased=True)


@router.command()
def change_email(ctx: Context, command: ChangeEmail) -> Reply:
    """Set the email address that the caller has just confirmed."""
    had_address = services.change_email(ctx)
    changed = Text("Email address changed: {address}", address=ctx.request.platform_info.email)
    if not had_address:
        return Reply.from_text(changed)
    notified = Text(
        "We are sending a notice to your previous address, with a link to reverse this change within {days}"
        " days. Links in earlier emails no longer work.",
        days=EMAIL_CHANGE_REVERT_PERIOD.days,
    )
    return Reply.from_parts(
        changed,
        notified,
        ButtonRow((button_for(SignOutEverywhere.title, SignOutEverywhere),)),
    )


@router.command()
def revert_email_change(ctx: Context, command: RevertEmailChange) -> Reply:
    """Give an account back to its previous email address."""
    token_count = services.revert_email_change(ctx, command.change)
    return Reply.from_parts(
        Heading(Text("Your previous email address has been restored")),
        _format_revocation(token_count),
        Text("We are sending you a new sign-in link. Please check that no one has changed your votes or settings."),
    )


def _format_revocation(token_count: int | None) -> LazyText:
    ended = Text("All your browser sessions, email links and calendar subscriptions have been revoked.")
    if token_count is None:
        return ended
    if not token_count:
        return Text("{notice} {sentence}", notice=ended, sentence=Text("You had no API tokens to revoke."))
    count = Plural("{n} API token was revoked.", "{n} API tokens were revoked.", n=token_count)
    return Text("{notice} {sentence}", notice=ended, sentence=count)
