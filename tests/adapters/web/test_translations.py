"""Translated questions on web pages and in emails."""

from __future__ import annotations

from tests.support.scenarios.invitations import invites
from tests.support.scenarios.poll_group import GOVERNMENT, PRIVATE, seated
from tests.support.site import Site, link_in, text_of

LEILA = '"name, e-mail, group, language\nLeila Haddad, leila@example.org, civil society, arabic"'
TEXTS = {
    "french": ("Où nous réunissons-nous ?", "Genève | Nairobi | Lima"),
    "arabic": ("أين نجتمع؟", "جنيف | نيروبي | ليما"),
    "german": ("Wo treffen wir uns?", "Genf | Nairobi | Lima"),
}


async def test_pages_and_letters_have_a_question_in_the_language_of_the_reader(site: Site) -> None:
    ana, _ = await seated(site.world, ana=GOVERNMENT, ben=PRIVATE)
    assert (await ana.says("/group set public:yes address:tea")).ok
    await site.world.passes(days=3)
    assert (await ana.says('/poll "Where do we meet?" Geneva, Nairobi, Lima "in 5 days"')).ok
    for language, (question, answers) in TEXTS.items():
        reply = await ana.says(f'/poll P-1 translate {language} "{question}" options:"{answers}"')
        assert reply.ok, reply.text
    for locale, question, option in (
        ("en", "Where do we meet?", "Geneva"),
        ("fr-CA", "Où nous réunissons-nous ?", "Genève"),
        ("de-AT", "Wo treffen wir uns?", "Genf"),
    ):
        page = await site.visitor().reads("/tea/P-1", **{"Accept-Language": locale})
        assert f"<h1>{question}</h1>" in page.text
        assert f"<p>{option}<br>" in page.text
        assert "Where do we meet? Geneva, Nairobi" in page.said, "the first text, which counts"

    _, emails = await invites(site, ana, LEILA)
    (email,) = emails.values()
    assert "أين نجتمع؟" in text_of(email)
    leila = site.visitor()
    page = await leila.reads(link_in(email))
    assert '<html lang="ar" dir="rtl">' in page.text
    assert "صوتك: جنيف" in (await leila.presses("جنيف", page)).said
    await ana.says('/poll "Shall we go on?" "in 5 days"')
    await ana.says('/poll P-2 translate arabic "هل نواصل؟"')
    await site.world.passes(days=4)
    assert "هل نواصل؟" in site.letters.take()[-1]["Subject"]
