"""What became of a poll. `selectors.outcome` is the only source of these values."""

from dataclasses import replace

from bot.blocks import Block, Quote, StatusLine, Tone, to_blocks
from bot.domain.polls.results import PollResult
from bot.domain.polls.verdict import ResultReason
from bot.frozen import frozen
from bot.i18n import Bold, LazyText, Text, TextArg
from bot.rendering.phrases import join_sentences


@frozen
class Silence:
    """The stakeholder groups in which nobody voted, as far as the viewer may know them."""

    stakeholder_names: tuple[str, ...]
    title: LazyText
    """A sentence without its full stop: "Private sector did not vote"."""
    reach: LazyText | None
    """How many of their members were notified."""
    unreached_count: int
    was_extended: bool

    @property
    def explanation(self) -> LazyText | None:
        """Their reach, and whether the poll waited for them."""
        return join_sentences(self.reach, Text("The poll was extended once.")) if self.was_extended else self.reach

    @property
    def sentence(self) -> LazyText:
        """The title with its full stop."""
        return Text("{word}.", word=self.title)


@frozen
class PollOutcome:
    """What became of a poll. Every card, list, page and email uses this wording."""

    label: LazyText
    """A short label without a full stop: "Passed", "Nairobi", "Set aside on appeal"."""
    explanation: LazyText
    """The reason for the outcome, in complete sentences written by the bot."""
    tone: Tone = Tone.NEUTRAL
    is_adopted: bool | None = None
    """Whether the group adopted the proposal. None if it gave no answer: a tie, a non-binding result, or a
    decision that was set aside.
    """
    rationale: Quote | None = None
    """The words of the person who determined or cancelled it. They may lack a full stop."""
    decision_short_id: str = ""
    """The short id of the resulting decision, such as D-1, or "" if there is none."""
    result: PollResult | None = None
    """The counted votes, as far as the viewer may see them."""
    is_label_clear_without_question: bool = False
    """Whether the label makes sense without the question, as when it says who was elected to what."""
    is_non_binding: bool = False
    """Whether the votes gave a result that is not a decision. The explanation says so too."""
    silence: Silence | None = None
    qualified_label: LazyText | None = None
    """The label with a reservation: "Passed, with 3 of 4 stakeholder groups voting"."""
    label_with_way: LazyText | None = None
    """The label of a decision with how it was made, unless the label says so: "Passed by vote"."""
    short_label: LazyText | None = None
    """The `badge`, where it does not follow from the label or from `is_adopted`: "Agreed"."""
    ruling: Quote | None = None
    """The words of the person who set it aside on appeal."""
    has_lapsed: bool = False
    """Whether its decision was superseded, set aside or annulled, so that it takes no new action item."""
    is_about_meeting: bool = False
    """Whether a meeting has taken the place of a time poll's own event."""

    @property
    def quotation(self) -> Quote | None:
        """The rationale, or else the ruling, whose author's line says that it is one."""
        if self.ruling and self.ruling.author:
            return replace(self.ruling, author=Text("Ruling by {name}", name=self.ruling.author))
        return self.rationale

    @property
    def badge(self) -> LazyText:
        """One or two words of the bot's own. A list shows any longer label in the text of its row."""
        if self.short_label:
            return self.short_label
        if isinstance(self.label, Text) and not self.label.args and len(self.label.source.split()) <= 2:
            return self.label
        if self.is_adopted is None:
            return Text("Closed")
        if not self.is_adopted:
            return Text("Not adopted")
        return Text("Decided") if self.result and self.result.method.has_custom_options else Text("Passed")

    @property
    def summary(self) -> LazyText:
        """What was decided and how, for lists, without a full stop: "Passed by vote, 7 to 2"."""
        verdict = self.result.verdict if self.result and not self.rationale else None
        if self.label_with_way and verdict and verdict.reason is ResultReason.PASSED and verdict.in_favor_count:
            return Text(
                "{word}, {yes} to {no}", word=self.label_with_way, yes=verdict.in_favor_count, no=verdict.against_count
            )
        return self.label_with_way or self.standalone_label

    @property
    def heading(self) -> LazyText:
        """The label for places that have room for its reservation."""
        return self.qualified_label or self.label

    @property
    def silence_note(self) -> LazyText | None:
        """The sentences on the silent stakeholder groups, if there are any."""
        if self.silence is None:
            return None
        return join_sentences(Bold(self.silence.sentence), self.silence.explanation)

    @property
    def full_explanation(self) -> LazyText:
        """The explanation, followed by any silent stakeholder groups."""
        return join_sentences(self.explanation, self.silence_note)

    @property
    def standalone_label(self) -> LazyText:
        """The label for places that omit the explanation: "Passed", "In favour (non-binding)"."""
        return Text("{outcome} (non-binding)", outcome=self.label) if self.is_non_binding else self.label

    def format_headline(self, question: TextArg) -> LazyText:
        """Format a push notification or an email subject: "Passed: Adopt the draft"."""
        if self.is_label_clear_without_question:
            return self.label
        if self.result and self.result.method.has_custom_options:  # The label may be an option, in a user's words.
            return Text("“{question}” – {outcome}", question=question, outcome=self.standalone_label)
        return Text("{word}: {question}", word=self.standalone_label, question=question)

    @property
    def status_line(self) -> StatusLine:
        """The label and the explanation as a status line."""
        return StatusLine(Text("{word}.", word=self.heading), self.explanation, self.tone)

    @property
    def blocks(self) -> tuple[Block, ...]:
        """The status line, followed by any silent stakeholder groups and any rationale or ruling."""
        return to_blocks([self.status_line, self.silence_note, self.quotation])

    @property
    def label_as_sentence(self) -> LazyText:
        """The label with a full stop, for lists."""
        return Text("{word}.", word=self.standalone_label)

    @property
    def label_with_explanation(self) -> LazyText:
        """The label and the explanation as running text: "Passed. Yes: 5. No: 2"."""
        return Text("{word} {text}", word=Text("{word}.", word=self.heading), text=self.full_explanation)
