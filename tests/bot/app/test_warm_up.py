"""The work that is done before a server starts, and the cache that it fills."""

from pathlib import Path

import jinja2
import pytest
from babel.messages import pofile
from fastapi import FastAPI
from jinja2 import Environment
from markdown_it import MarkdownIt

from adapters.common.templating import create_environment
from adapters.web.views import guides
from adapters.web.views.layout import TEMPLATES
from bot import file_cache
from bot.app import warm_up
from bot.file_cache import CacheEntry
from bot.i18n import catalog
from tests.support.database.statements import record_statements
from tests.support.scenarios.web_members import create_web_group, join_by_email
from tests.support.web.site import Site


@pytest.fixture
def cache(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """An empty cache."""
    monkeypatch.setattr(file_cache, "CACHE_DIR", tmp_path / "cache")
    assert file_cache.create_cache_folder()
    return file_cache.CACHE_DIR


@pytest.fixture
def source(tmp_path: Path) -> Path:
    """A file from which an entry is compiled."""
    file = tmp_path / "source.txt"
    file.write_text("First version")
    return file


@pytest.mark.usefixtures("cache")
def test_entry_is_valid_until_its_source_changes(source: Path) -> None:
    CacheEntry("entry", [source]).write(b"Compiled\nlines")
    assert CacheEntry("entry", [source]).read() == b"Compiled\nlines"
    source.write_text("Second version")
    assert CacheEntry("entry", [source]).read() is None


def test_truncated_entry_is_ignored(cache: Path, source: Path) -> None:
    entry = CacheEntry("entry", [source])
    entry.write(b"Compiled")
    [file] = cache.iterdir()
    file.write_bytes(file.read_bytes()[:-1])
    assert entry.read() is None


def test_entry_is_as_readable_as_other_files(cache: Path, source: Path) -> None:
    """An image is built by root, and run by another user."""
    CacheEntry("entry", [source]).write(b"Compiled")
    [file] = cache.iterdir()
    assert file.stat().st_mode == source.stat().st_mode


def test_templates_work_if_the_cache_cannot_be_written(source: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(file_cache, "CACHE_DIR", source / "cache")
    warm_up.compile_files()
    assert create_environment().get_template("inline.html").name == "inline.html"


def test_template_is_compiled_again_after_an_upgrade_of_jinja(
    cache: Path, source: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(jinja2, "__file__", str(source))
    create_environment().get_template("inline.html")
    [file] = cache.iterdir()
    before = file.read_bytes()
    source.write_text("Second version")
    create_environment().get_template("inline.html")
    assert file.read_bytes().partition(b"\n")[0] != before.partition(b"\n")[0]


@pytest.mark.usefixtures("cache")
def test_nothing_is_compiled_after_the_warm_up(monkeypatch: pytest.MonkeyPatch) -> None:
    guides.load_search_index.cache_clear()
    warm_up.compile_files()
    sections = guides.load_search_index()
    guides.load_search_index.cache_clear()
    russian = catalog.parse_catalog((catalog.LOCALES_DIR / "ru" / catalog.PO_FILE).read_text("utf-8"))

    monkeypatch.delattr(Environment, "compile")
    monkeypatch.delattr(MarkdownIt, "parse")
    monkeypatch.delattr(pofile, "read_po")
    for package in ("adapters.web", "adapters.email"):
        templates = create_environment(package)
        for name in templates.list_templates():
            templates.get_template(name)
    assert guides.load_search_index() == sections
    assert catalog._read_catalog(catalog.LOCALES_DIR, "ru") == russian


def test_no_template_is_loaded_after_the_warm_up(monkeypatch: pytest.MonkeyPatch) -> None:
    warm_up.load_pages(FastAPI())
    monkeypatch.delattr(jinja2.BaseLoader, "load")
    for name in TEMPLATES.list_templates():
        assert TEMPLATES.get_template(name).name == name


async def test_warm_up_only_reads_and_covers_most_of_the_overview(site: Site) -> None:
    await warm_up.compile_page_statements(site.world.app.engine)  # There is no group yet.
    await create_web_group(site)
    client = site.make_client()
    await join_by_email(site, client)
    with record_statements() as compiled:
        await warm_up.compile_page_statements(site.world.app.engine)
    with record_statements() as needed:
        assert (await client.get("/~1")).status == 200
    assert all(statement.startswith(("SELECT", "WITH")) for statement in compiled)
    assert len(set(needed) - set(compiled)) < len(set(needed)) / 2
