"""Translated questions on web pages and in emails."""

from __future__ import annotations

import pytest

from tests.support.scenarios.groups import GOVERNMENT, PRIVATE, create_group
from tests.support.scenarios.invitations import send_invitations
from tests.support.web.site import Site, get_email_link, get_email_text

LEILA = '"name, e-mail, group, language\nLeila Haddad, leila@example.org, civil society, arabic"'
TRANSLATIONS = {
    "french": ("Où nous réunissons-nous ?", "Genève | Nairobi | Lima"),
    "arabic": ("أين نجتمع؟", "جنيف | نيروبي | ليما"),
    "german": ("Wo treffen wir uns?", "Genf | Nairobi | Lima"),
}


@pytest.mark.slow
async def test_pages_and_emails_show_question_in_users_language(site: Site) -> None:
    ana, _ = await create_group(site.world, members={"ana": GOVERNMENT, "ben": PRIVATE})
    await ana.send("/group settings public:yes address:tea")
    await site.world.advance(days=3)
    await ana.send('/poll "Where do we meet?" Geneva, Nairobi, Lima "in 5 days"')
    for language, (question, answers) in TRANSLATIONS.items():
        await ana.send(f'/poll P-1 translate {language} "{question}" options:"{answers}"')
    for locale, question, option in (
        ("en", "Where do we meet?", "Geneva"),
        ("fr-CA", "Où nous réunissons-nous ?", "Genève"),
        ("de-AT", "Wo treffen wir uns?", "Genf"),
    ):
        page = await site.make_client().get("/tea/P-1", **{"Accept-Language": locale})
        assert f'<h1 dir="auto">{question}</h1>' in page.text
        assert f'<li dir="auto">{option}</li>' in page.text
        assert "Where do we meet? Geneva Nairobi" in page.visible_text, "the first text, which counts"

    _, emails = await send_invitations(site, ana, LEILA)
    (email,) = emails.values()
    assert "أين نجتمع؟" in get_email_text(email)
    leila = site.make_client()
    page = await leila.get(get_email_link(email))
    assert '<html lang="ar" dir="rtl">' in page.text
    assert "صوتك: جنيف" in (await leila.click("جنيف", page)).visible_text
    await ana.send('/poll "Shall we go on?" "in 5 days"')
    await ana.send('/poll P-2 translate arabic "هل نواصل؟"')
    await site.world.advance(days=4)
    assert "هل نواصل؟" in site.mail_server.take_emails()[-1]["Subject"]
