"""One field of each sort, filled in, for the tests of each platform: "form 1" of five fields, and "form 2"."""

from __future__ import annotations

from datetime import UTC, datetime

from bot.addresses import AccountRef
from bot.i18n import Text
from bot.models.interactions import Field, Form, Input, Reader, Suggestion

AT = datetime(2026, 12, 4, 22, 30, tzinfo=UTC)
"""The fifth of December already in Nairobi."""
READER = Reader("en", "Africa/Nairobi")
DAYS = tuple(
    Suggestion(value, label)
    for value, label in (("mon", Text("Monday")), ("tue", Text("Tuesday")), ("wed", Text("Wednesday")))
)


def forms(platform: str) -> tuple[Form, Form]:
    """`platform`: where the people in them have their accounts."""
    ana, ben = (AccountRef(platform, "T1", user) for user in ("111", "222"))
    texts = (
        Field("question", Text("Question"), required=True, value="Tea?", hint=Text("In a few words.")),
        Field("answers", Text("Answers"), Input.LONG, value="Yes\nNo", most=4000),
        Field("closes", Text("Closes"), Input.DATE, value="friday", at=AT),
        Field("until", Text("Until"), Input.DAY, value="friday", at=AT),
        Field("who", Text("Who does it?"), Input.PERSON, value="@ana", accounts=(ana,)),
    )
    choices = (
        Field("guests", Text("Who comes?"), Input.PEOPLE, value="@ana, @ben", accounts=(ana, ben)),
        Field("first", Text("First choice"), Input.MENU, True, value="tue", choices=DAYS),
        Field("best", Text("Best day"), Input.RADIO, value="tue", choices=DAYS),
        Field("days", Text("Days"), Input.TICKS, value="mon | wed", choices=DAYS),
        Field("others", Text("Other days"), Input.SEVERAL, value="mon | wed", choices=DAYS),
    )
    title, submit = Text("New poll"), Text("Post poll")
    return (
        Form("tea", title, texts, "d" * 22, submit=submit, reader=READER),
        Form("tea", title, choices, "d" * 22, question=Text("Which days suit you?"), reader=READER),
    )
