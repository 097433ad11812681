"""Generate the OpenAPI description. Run it with `make docs`."""

import json

from adapters.web.api.application import describe_api
from bot.framework.registry import Registry
from commands import FEATURES
from tests.support.docs.documents import ROOT

OPENAPI_FILE = ROOT / "docs" / "reference" / "openapi.json"


def render_description() -> str:
    """Render the description of the API without plugins, as JSON."""
    return json.dumps(describe_api(Registry(FEATURES)), indent=1, ensure_ascii=False) + "\n"


if __name__ == "__main__":
    OPENAPI_FILE.write_text(render_description(), encoding="utf-8")
