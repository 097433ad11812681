"""A late email reply never applies to a text that was edited in the meantime."""

from tests.adapters.email.imap_server import open_reply_mailbox
from tests.support.scenarios.invitations import KAJA, collect_emails, send_invitations
from tests.support.scenarios.web_members import create_web_group
from tests.support.web.site import get_email_text


async def test_reply_is_not_counted_after_question_is_edited(pooled_database_url: str) -> None:
    async with open_reply_mailbox(pooled_database_url) as mailbox:
        ana = await create_web_group(mailbox.site, is_public=False)
        await ana.send("/settings english")
        await ana.send("/group settings language:fr")
        await send_invitations(mailbox.site, ana)
        await ana.send('/poll open "Garder les données secrètes ?"')
        emails = await collect_emails(mailbox.site, days=1)
        assert "Garder les données" in get_email_text(emails[KAJA])
        await ana.send('/poll P-1 edit "Publier les données ?" confirmed:yes')
        await mailbox.send_reply(emails[KAJA], "oui")
        assert (await mailbox.wait_for_email())["Subject"] == "Le vote a été modifié : Publier les données ?"
