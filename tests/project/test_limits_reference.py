"""The reference of limits is up to date, and has every limit that a refusal names."""

import ast
import re
from collections.abc import Iterator
from pathlib import Path

from adapters.common.http import MAX_BODY_BYTES, MIB
from scripts.docs import limits
from tests.support.docs.documents import ROOT
from tests.support.source_tree import list_sources

_LIMIT = re.compile(r"_?MAX_[A-Z_]+")
_QUOTA = re.compile(r"^([A-Z_]+_QUOTA)(?:: Final)? = (?:DailyQuota|replace)\(", re.MULTILINE)
_PARAMETER_LIMIT = re.compile(r"\bmax_(?:length|items|value)=(MAX_[A-Z_]+)")
"""These are in the command reference."""


def iter_named_limits(source: str) -> Iterator[str]:
    """Yield the constants that a message states as its `maximum` or `n`."""
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.keyword) and node.arg in ("maximum", "n", "years"):
            yield from re.findall(rf"^(?:\w+\.)?({_LIMIT.pattern})", ast.unparse(node.value))


def test_reference_is_up_to_date() -> None:
    assert limits.LIMITS_PAGE.read_text(encoding="utf-8") == limits.render_limits_page(), "run `make docs`"


def test_every_quota_and_every_limit_in_a_message_is_in_a_reference() -> None:
    texts = [source.text for source in list_sources() if "MAX_" in source.text or "_QUOTA" in source.text]
    named = {name for text in texts for name in (*iter_named_limits(text), *_QUOTA.findall(text))}
    stated = set(re.findall(r"\w+", Path(limits.__file__).read_text(encoding="utf-8")))
    stated.update(*map(_PARAMETER_LIMIT.findall, texts))
    assert {"MAX_SUBGROUPS", "MAX_POLL_DURATION", "RECORDS_QUOTA"} <= named
    assert sorted(named - stated) == [], "add a row to scripts/docs/limits.py"


def test_proxy_has_the_servers_limit_for_a_body() -> None:
    configuration = (ROOT / "deploy" / "Caddyfile").read_text(encoding="utf-8")
    assert set(re.findall(r"(\d+) ?MiB", configuration)) == {str(MAX_BODY_BYTES // MIB)}
