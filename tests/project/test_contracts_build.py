"""`make contracts` builds a complete folder from pinned sources, or says in one sentence why it cannot."""

import json
import os
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest

from scripts.contracts.build import GITHUB_SOURCES, NPM_FILES, PAYLOADS, Source, download_source
from tests.support.plugins.contracts import CONTRACTS_DIR, requires_contracts
from tests.support.source_tree import ROOT


def redirect_github(folder: Path) -> dict[str, str]:
    """Return the variables that make git look for GitHub's repositories in a folder."""
    return {
        "GIT_CONFIG_COUNT": "1",
        "GIT_CONFIG_KEY_0": f"url.{folder.as_uri()}/.insteadOf",
        "GIT_CONFIG_VALUE_0": "https://github.com/",
    }


def install_failing_npm(folder: Path) -> dict[str, str]:
    """Return a PATH whose npm fails, as it does without a registry."""
    (folder / "npm").write_text("#!/bin/sh\necho 'npm error code ENOTFOUND' >&2\nexit 1\n", encoding="utf-8")
    (folder / "npm").chmod(0o755)
    return {"PATH": f"{folder}:{os.environ['PATH']}"}


def run_failing_build(folder: Path, copy: Path | str = "", **env: str) -> str:
    """Return the message of a build, and check that it is one sentence and that no folder appears or disappears."""
    before = set(folder.glob("build/*/"))
    command = [sys.executable, "-m", "scripts.contracts.build", str(folder / "build" / "contracts"), str(copy)]
    result = subprocess.run(command, cwd=ROOT, env=os.environ | env, capture_output=True, text=True, check=False)
    assert (result.returncode, result.stdout) == (1, "")
    [message] = result.stderr.splitlines()
    assert ". " not in message
    assert set(folder.glob("build/*/")) == before
    return message


def test_without_npm(tmp_path: Path) -> None:
    assert "needs npm" in run_failing_build(tmp_path, PATH=str(tmp_path))


def test_without_git(tmp_path: Path) -> None:
    install_failing_npm(tmp_path)
    assert "needs git" in run_failing_build(tmp_path, PATH=str(tmp_path))


def test_without_github(tmp_path: Path) -> None:
    env = install_failing_npm(tmp_path) | redirect_github(tmp_path)
    assert "could not be downloaded" in run_failing_build(tmp_path, **env)


@requires_contracts
def test_failed_rebuild_keeps_the_old_folder(tmp_path: Path) -> None:
    stamp = tmp_path / "build" / "contracts" / "ready"
    stamp.parent.mkdir(parents=True)
    stamp.write_text("older pins", encoding="utf-8")
    assert "npm could not install" in run_failing_build(tmp_path, CONTRACTS_DIR, **install_failing_npm(tmp_path))
    assert list(stamp.parent.iterdir()) == [stamp]


def test_copy_must_match_the_pins(tmp_path: Path) -> None:
    env = install_failing_npm(tmp_path)
    assert "has no schemas" in run_failing_build(tmp_path, tmp_path, **env)

    folder = tmp_path / GITHUB_SOURCES[0].folder
    folder.mkdir(parents=True)
    (folder / "openapi.json").write_text("{}", encoding="utf-8")
    assert "differs from the pinned files" in run_failing_build(tmp_path, tmp_path, **env)


def commit_file(repository: Path, name: str, text: str) -> str:
    """Commit a file to a repository, which may be new, and return the commit's hash."""
    (repository / name).parent.mkdir(parents=True, exist_ok=True)
    (repository / name).write_text(text, encoding="utf-8")
    git = ["git", "--git-dir=.git", "--work-tree=.", "-c", "user.name=Ana", "-c", "user.email=ana@example.org"]
    for arguments in (["init"], ["add", name], ["commit", "--no-gpg-sign", "--no-verify", "--message", name]):
        subprocess.run([*git, *arguments], cwd=repository, check=True, capture_output=True)
    return subprocess.check_output([*git, "rev-parse", "HEAD"], cwd=repository, text=True).strip()


@pytest.mark.parametrize(
    ("source", "name", "text"),
    [
        (GITHUB_SOURCES[0], "specs/openapi.json", '{"token": "pinned"}'),
        (PAYLOADS, "tests/test_events.py", 'body = {"token": "pinned"}\nother = {"not": "a payload"}'),
    ],
    ids=["files", "payloads"],
)
def test_download_takes_the_pinned_commit(
    source: Source, name: str, text: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    repository = tmp_path / "github" / source.repository
    pinned = replace(source, commit=commit_file(repository, name, text))
    commit_file(repository, name, text.replace("pinned", "later"))
    for variable, value in redirect_github(tmp_path / "github").items():
        monkeypatch.setenv(variable, value)

    download_source(pinned, tmp_path / "output", tmp_path / "scratch")

    [file] = source.list_files(tmp_path / "output" / source.folder)
    assert json.loads(file.read_bytes()) == {"token": "pinned"}


def test_lock_has_hashes_and_names_no_registry() -> None:
    manifest, lock = (json.loads(file.read_bytes()) for file in NPM_FILES)
    assert lock["packages"].pop("")["dependencies"] == manifest["dependencies"]
    assert {("integrity" in package, "resolved" in package) for package in lock["packages"].values()} == {(True, False)}
