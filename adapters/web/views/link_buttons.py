"""Detection of buttons that only open a form or a list, which pages render as links."""

from collections.abc import Mapping
from urllib.parse import quote, urlencode

from adapters.web.pages import GROUP, list_pages
from bot.blocks import Button
from bot.contracts.interactions import Reply, Response
from bot.engine.dispatcher import Engine
from bot.framework.commands import GroupScope, Menu, NewMenuItem
from bot.framework.signature import GROUP_PARAM, CommandSignature
from bot.frozen import frozen
from bot.ports.store import Transaction


@frozen
class ButtonUrlResolver[T: Transaction]:
    """A resolver of navigation buttons to URLs."""

    engine: Engine[T]

    def is_navigation_button(self, button: Button) -> bool:
        """Return whether a button only runs a read-only command or opens an empty form."""
        signature = self.engine.signatures.get(button.path)
        values = dict(button.values)
        if signature is None or signature.command.read_only:
            return signature is not None
        return not values.keys() - {GROUP_PARAM} and _has_missing_arguments(signature, values)

    def needs_form(self, button: Button) -> bool:
        """Return whether a button lacks a required argument."""
        return _has_missing_arguments(self.engine.signatures[button.path], dict(button.values))

    def get_command_url(self, button: Button) -> str:
        """Return the `/ask/` URL of a button for a signed-in user, or "" if it must be submitted.

        A button that opens a form for an entity has no URL, because forms do not accept entity keys.
        """
        signature = self.engine.signatures.get(button.path)
        values = dict(button.values)
        if signature is None or _has_missing_arguments(signature, values) is signature.command.read_only:
            return ""
        if (
            not signature.command.read_only
            and values.keys() - {GROUP_PARAM}
            and not _is_new_menu_entry(signature, values)
        ):
            return ""
        query = f"?{urlencode(values)}" if values else ""
        return f"/ask/{button.path.replace(' ', '.')}{query}"

    def get_list_page_url(self, button: Button, group_path: str) -> str:
        """Return the URL of the group's list that a button shows, or "" for any other button.

        Buttons with entity keys have no such URL, because group pages identify entities by short id.
        """
        signature = self.engine.signatures.get(button.path)
        values = {name: value for name, value in button.values if name != GROUP_PARAM}
        pages = signature.command.list_page_paths() if signature else []
        if signature is None or not pages or pages[0].endswith("-"):
            return ""
        if any(
            name not in signature.params_by_name or signature.params_by_name[name].is_passed_by_key_in_buttons
            for name in values
        ):
            return ""
        query = "&".join(f"{name}={quote(value)}" for name, value in values.items() if value)
        page = pages[0]
        return (group_path if page == "/" else f"{group_path}/{page}") + (f"?{query}" if query else "")

    def get_canonical_url(self, path: str, arguments: Mapping[str, str], response: Response) -> str:
        """Return the URL of the entity, group or list page with the same content as a response, or ""."""
        signature = self.engine.signatures.get(path)
        if (
            signature is None
            or not isinstance(response, Reply)
            or not response.is_successful
            or not response.group_slug
        ):
            return ""
        command = signature.command
        group_path = f"/{response.group_slug}"
        if response.list_item is not None:
            return f"{group_path}/{response.list_item.short_id}"
        for page in list_pages():
            if page.command == path and arguments.keys() <= {GROUP_PARAM}:
                return page.path.replace(GROUP, group_path)
        if command.scope is GroupScope.GROUP and (
            command.find_menu_item(Menu.PAGES) or command.list_page_paths() == ["/"]
        ):
            return self.get_list_page_url(Button(command.description, path, tuple(arguments.items())), group_path)
        return ""


def _has_missing_arguments(signature: CommandSignature, values: Mapping[str, str]) -> bool:
    return any(param.required and not values.get(param.name) for param in signature.params)


def _is_new_menu_entry(signature: CommandSignature, values: Mapping[str, str]) -> bool:
    """Return whether these are the values of an entry of the New menu."""
    chosen = {name: value for name, value in values.items() if name != GROUP_PARAM}
    return any(dict(entry.values) == chosen for entry in signature.command.list_entry_points(NewMenuItem))
