"""Generate the tables of settings from `.env.example` and their defaults. Run it with `make docs`."""

import re

from pydantic import SecretStr

from bot.settings import FIELD_NAMES_BY_ENV_VARIABLE, Settings
from tests.support.docs.documents import ROOT

CONFIGURATION_PAGE = ROOT / "docs" / "reference" / "configuration.md"
_GENERATED_HEADING = "## Settings\n"
_SETTING = re.compile(r"^# (.+)\n#(\w+)=(.*)", re.MULTILINE)


def render_configuration_page() -> str:
    """Return the page with its section of settings regenerated. The line above a setting is its description."""
    before, _, rest = CONFIGURATION_PAGE.read_text(encoding="utf-8").partition(_GENERATED_HEADING)
    after = rest[rest.index("\n## ") :]
    lines = [before + _GENERATED_HEADING, "`make docs` generates this section from `.env.example`."]
    for section in (ROOT / ".env.example").read_text(encoding="utf-8").split("\n# --- ")[1:]:
        title = re.split(r" \(|\n", section)[0]
        lines.append(f"\n### {title}\n\n| Setting | Description |\n|---|---|")
        for description, variable, example in _SETTING.findall(section):
            lines.append(f"| `{variable}` | {description}{_describe_value(variable, example)} |")
    return "\n".join([*lines, after])


def _describe_value(variable: str, example: str) -> str:
    default = Settings.model_fields[FIELD_NAMES_BY_ENV_VARIABLE[variable]].default
    if isinstance(default, SecretStr):
        default = default.get_secret_value()
    if default is not None:
        return f" The default is `{default}`."
    return f" An example is `{example}`." if example else ""


if __name__ == "__main__":
    CONFIGURATION_PAGE.write_text(render_configuration_page(), encoding="utf-8")
