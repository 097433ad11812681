"""The question whether a row with a member's name, and another address or none, is the same person."""

from collections.abc import Sequence
from functools import partial

from bot.blocks import Block, Button, ButtonRow, StatusLine, Tone, to_blocks
from bot.framework.buttons import make_continue_button
from bot.framework.calls import format_arguments
from bot.i18n import Bold, LazyText, Plural, Text
from bot.normalize import make_confusable_skeleton
from bot.rendering.phrases import join_sentences
from commands.community.members.commands import ImportMembers, NamesakeChoice
from commands.community.members.domain import ImportEntry
from commands.community.members.views.labels import format_names


def render_question(entries: Sequence[ImportEntry], draft: str) -> tuple[Block, ...]:
    """Ask about the first of the entries, and name the others. Each answer shows the preview again."""
    if not entries:
        return ()
    first, *others = entries

    def make_button(label: Text, choice: NamesakeChoice) -> Button:
        answer = partial(ImportMembers, answer=f"{first.answer_key}={choice}")
        return make_continue_button(label, draft, format_arguments(answer))

    question = Text(
        "{name} is already a member, but not with the address {address}. Is this the same person? If you do not"
        " answer, the line is skipped.",
        name=Bold(first.listed.name),
        address=first.email_address,
    )
    skeleton = make_confusable_skeleton(first.listed.name)  # A member's name may have her number after it.
    is_reordered = not make_confusable_skeleton(first.namesakes[0].name).startswith(skeleton)
    if first.is_name_only or is_reordered:
        question = Text(
            "The list has {name}, and the group already has {members}. Is this the same person? If you do not answer,"
            " the line is skipped.",
            name=Bold(first.listed.name),
            members=format_names([member.name for member in first.namesakes]),
        )
    is_invited = not first.is_name_only and all(member.invitation_status for member in first.namesakes)
    buttons = [
        make_button(Text("Correct address") if is_invited else Text("Same person"), NamesakeChoice.SAME),
        make_button(Text("Add a namesake"), NamesakeChoice.DIFFERENT),
    ]
    sentences: list[LazyText] = [question]
    if others:
        names = format_names([entry.listed.name for entry in others])
        sentences.append(Text("The same question follows for {names}.", names=names))
        everybody = format_arguments(partial(ImportMembers, namesakes=NamesakeChoice.SAME))
        buttons.append(make_continue_button(Text("Yes to all"), draft, everybody))
    return StatusLine(None, join_sentences(*sentences), Tone.WARNING), ButtonRow(tuple(buttons))


def render_skipped(entries: Sequence[ImportEntry]) -> tuple[Block, ...]:
    """Say on the receipt which entries were left out for lack of an answer."""
    text = Plural(
        "{names} was skipped, because a member already has that name. Load that line again to say whether it is the"
        " same person.",
        "{names} were skipped, because members already have those names. Load those lines again to say whether they"
        " are the same people.",
        n=len(entries),
        names=format_names([entry.listed.name for entry in entries]),
    )
    return to_blocks([StatusLine(None, text, Tone.WARNING) if entries else None])


def describe_other_address(entry: ImportEntry) -> Text:
    """Say what becomes of the listed address of a member who has another."""
    if entry.moves_invitation:
        return Text("Their invitation moves to {address}.", address=entry.email_address)
    return Text("Only they can change their address, so {address} is not used.", address=entry.email_address)
