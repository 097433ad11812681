"""The command `/search`."""

from collections.abc import Sequence
from typing import Final

from bot.blocks import Footnote, ListItem, Part, Quote
from bot.contracts.interactions import Reply
from bot.errors import FormRequired
from bot.framework.router import CommandRouter
from bot.i18n import Code, Plural, Text, verbatim_text
from commands.common.context import Context
from commands.community.search import forms
from commands.community.search.commands import Search
from commands.community.search.schemas import SearchResult, TextSpan
from commands.community.search.selectors import matching, records

router = CommandRouter()
RESULTS_IN_CHAT: Final = 5


@router.command(customize_form=forms.customize_search_form)
def search_records(ctx: Context, command: Search) -> Reply:
    """Show the caller the best results.

    Raises:
        FormRequired: The text has no words to search for.
    """
    words = matching.parse_words(command.text)
    if not words:
        raise FormRequired(Search.path, {})
    found = records.list_matching_records(ctx, words)
    if not found:
        return Reply.from_parts(Text("Nothing matches “{words}”. Try fewer or different words.", words=command.text))
    return _render_results(records.make_results(ctx, found[:RESULTS_IN_CHAT], words), len(found))


def _render_results(results: Sequence[SearchResult], total: int) -> Reply:
    parts: list[Part] = []
    for result in results:
        status = verbatim_text(f"({result.state_label})")
        parts.append(ListItem(result.id, verbatim_text(_join_spans(result.title)), status, result.dated_at))
        if result.snippets:
            snippet = result.snippets[0]
            parts.append(Quote(_join_spans(snippet.spans), snippet.source_label))
    if more := total - len(results):
        parts.append(
            Plural(
                "There is {n} more result. Add a word to narrow the search.",
                "There are {n} more results. Add a word to narrow the search.",
                n=more,
            )
        )
    parts.append(Footnote(Text("To open a result, type its ID, as in {example}.", example=Code(f"/{results[0].id}"))))
    return Reply.from_parts(parts)


def _join_spans(spans: Sequence[TextSpan]) -> str:
    return "".join(span.text for span in spans)
