"""Two prefilled sample forms that together contain every field type, for each platform's tests."""

from datetime import UTC, datetime

from bot.addresses import AccountRef
from bot.contracts.form_fields import FieldType, FormField, Suggestion
from bot.contracts.interactions import Form, UserLocale
from bot.i18n import Text

SAMPLE_TIME = datetime(2026, 12, 4, 22, 30, tzinfo=UTC)
"""A time at which it is already 5 December in Nairobi."""
LOCALE = UserLocale("en", "Africa/Nairobi")
DAYS = tuple(
    Suggestion(value, label)
    for value, label in (("mon", Text("Monday")), ("tue", Text("Tuesday")), ("wed", Text("Wednesday")))
)


def make_sample_forms(platform: str) -> tuple[Form, Form]:
    """Return the text form and the choice form, with accounts on the given platform."""
    ana, ben = (AccountRef(platform, "T1", user) for user in ("111", "222"))
    texts = (
        FormField("question", Text("Question"), required=True, value="Tea?", hint=Text("In a few words.")),
        FormField("answers", Text("Options"), FieldType.LONG_TEXT, value="Yes\nNo", max_length=4000),
        FormField("closes", Text("Closes"), FieldType.DATETIME, value="friday", initial_datetime=SAMPLE_TIME),
        FormField("until", Text("Until"), FieldType.DAY, value="friday", initial_datetime=SAMPLE_TIME),
        FormField("who", Text("Assignee"), FieldType.PERSON, value="@ana", accounts=(ana,)),
    )
    choices = (
        FormField("guests", Text("Who comes?"), FieldType.PEOPLE, value="@ana, @ben", accounts=(ana, ben)),
        FormField("first", Text("First choice"), FieldType.SELECT, required=True, value="tue", choices=DAYS),
        FormField("best", Text("Best day"), FieldType.RADIO, value="tue", choices=DAYS),
        FormField("days", Text("Days"), FieldType.CHECKBOXES, value="mon | wed", choices=DAYS),
        FormField("others", Text("Other days"), FieldType.MULTI_SELECT, value="mon | wed", choices=DAYS),
    )
    title, submit = Text("New poll"), Text("Post poll")
    return (
        Form("tea", title, texts, "d" * 22, submit_label=submit, locale=LOCALE),
        Form("tea", title, choices, "d" * 22, subtitle=Text("Which days suit you?"), locale=LOCALE),
    )
