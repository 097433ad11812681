"""Slack cuts a form's title and button after 24 characters, so each must fit in every language."""

import ast
from collections.abc import Iterator

import pytest

from adapters.slack.limits import MAX_MODAL_TITLE_LENGTH
from bot.contracts.interactions import DEFAULT_SUBMIT_LABEL
from bot.framework.commands import NewMenuItem
from bot.i18n import Text
from bot.i18n.catalog import list_languages, translate_text
from tests.support.chat.parsing import SIGNATURES
from tests.support.source_tree import list_sources_under

_KEYWORDS = ("title", "submit_label", "modal_title")


def list_declared_labels() -> Iterator[Text]:
    yield DEFAULT_SUBMIT_LABEL
    for signature in SIGNATURES.values():
        command = signature.command
        if signature.form_params and not command.read_only:
            yield from filter(None, (command.title, command.form.submit_label))
    # The form of a poll takes the title of its type.
    yield from (item.title for item in SIGNATURES["poll open"].command.list_entry_points(NewMenuItem))


def list_labels_of_hooks() -> Iterator[Text]:
    """Yield the texts that the forms' modules give as a title or a button, directly or through a name."""
    sources = list_sources_under("commands")
    constants = {
        target.id: node.value
        for source in sources
        for node in source.tree.body
        if isinstance(node, ast.Assign | ast.AnnAssign)
        for target in (node.targets if isinstance(node, ast.Assign) else [node.target])
        if isinstance(target, ast.Name)
    }
    for source in (source for source in sources if ".forms" in source.module):
        values = [node.value for node in source.list_nodes(ast.keyword) if node.arg in _KEYWORDS]
        names = {node.id for value in values for node in ast.walk(value) if isinstance(node, ast.Name)}
        names |= {node.attr for value in values for node in ast.walk(value) if isinstance(node, ast.Attribute)}
        values += [node.value for node in source.list_nodes(ast.Assign) if ast.unparse(node.targets[0]) in names]
        values += [constants[name] for name in names & constants.keys() if not name.endswith("MENU_ITEM")]
        for node in (node for value in values for node in ast.walk(value)):
            match node:
                case ast.Call(func=ast.Name("Text"), args=[ast.Constant(str(text))]) if "{" not in text:
                    contexts = (ast.literal_eval(each.value) for each in node.keywords if each.arg == "context")
                    yield Text(text, context=next(contexts, ""))


@pytest.mark.parametrize("language", list_languages())
def test_title_and_button_of_every_form_fit(language: str) -> None:
    labels = {*list_declared_labels(), *list_labels_of_hooks()}
    assert {label.source for label in labels} >= {"Edit record", "Review changes", "Hand over turn", "Post poll"}
    written = {label.source: translate_text(label.source, language, label.context) for label in labels}
    assert {source: text for source, text in written.items() if len(text) > MAX_MODAL_TITLE_LENGTH} == {}
