"""Generate the OpenAPI description and the tables of the API guide. Run it with `make docs`."""

from __future__ import annotations

import json
from pathlib import Path

from adapters.web.api.application import describe_api
from bot.framework.registry import Registry
from commands import FEATURES
from tests.support.docs.documents import ROOT

API_GUIDE = ROOT / "docs" / "reference" / "api.md"
OPENAPI_FILE = API_GUIDE.with_name("openapi.json")
_FIRST_GENERATED_HEADING = "## Operations\n"


def render_files() -> dict[Path, str]:
    """Return the content of each generated file."""
    registry = Registry(FEATURES)
    document = describe_api(registry)
    lines = [
        "`make docs` generates the rest of this page. Paths are below `/api/v1`, and `…` stands for `/groups/{group}`.",
        "\n| Request | Purpose |\n|---|---|",
        *(
            f"| `{method.upper()} {path.removeprefix('/api/v1').replace('/groups/{group}/', '…/')}`"
            f" | {operation['summary']} |"
            for path, operations in document["paths"].items()
            for method, operation in operations.items()
        ),
        "\n## Webhook events\n\n| `type` | When |\n|---|---|",
        *(f"| `{name}` | {event.description} |" for name, event in registry.webhook_event_types.items()),
        "\n## Audit kinds\n\n| `kind` | Meaning |\n|---|---|",
        *(f"| `{kind}` | {text.source} |" for kind, text in sorted(registry.audit.descriptions.items())),
    ]
    prose = API_GUIDE.read_text(encoding="utf-8").partition(_FIRST_GENERATED_HEADING)[0]
    return {
        OPENAPI_FILE: json.dumps(document, indent=1, ensure_ascii=False) + "\n",
        API_GUIDE: "\n".join((prose + _FIRST_GENERATED_HEADING, *lines, "")),
    }


if __name__ == "__main__":
    for file, content in render_files().items():
        file.write_text(content, encoding="utf-8")
