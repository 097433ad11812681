"""Deployment files: the Dockerfile, and the systemd unit in docs/deploy."""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
import sys
import time
from collections.abc import Callable, Sequence
from configparser import ConfigParser
from pathlib import Path

import pytest

from tests.support.program import ROOT, environment, free_port, piped

DOCKERFILE = ROOT / "Dockerfile"
UNIT = ROOT / "docs" / "deploy" / "convenor.service"
NAME = "convenor-test"
LONGEST = 540
"""Timeout for one container command. The first one pulls the base image and installs all packages."""
PATIENCE = 60

MAIL = {
    "CONVENOR_SMTP_URL": "smtp://127.0.0.1:9",
    "CONVENOR_MAIL_FROM": "bot@example.org",
    "CONVENOR_SECRET_KEY": "k" * 32,
}
"""Settings for one platform. Without any, only the playground would start."""

Run = Callable[[Sequence[str]], int]
"""A function that runs a command in Convenor's environment and returns its exit code."""


def steps(kind: str) -> list[str]:
    return re.findall(rf"^{kind} (.*)$", DOCKERFILE.read_text("utf-8"), re.MULTILINE)


def listed(kind: str) -> list[str]:
    """Return the arguments of a Dockerfile instruction that is written as a JSON array."""
    return list(map(str, json.loads(steps(kind)[0].removeprefix("CMD "))))


def code(*words: str | Path) -> int:
    """Run a command and return its exit code. Its output is shown if the test fails."""
    return subprocess.run(words, cwd=ROOT, timeout=LONGEST, check=False).returncode


def engine() -> str:
    """Return "docker" or "podman", or skip the test if neither works."""
    base = steps("FROM")[0]
    for name in ("docker", "podman"):
        if shutil.which(name) and code(name, "run", "--rm", base, "python", "--version") == 0:
            return name
    pytest.skip(f"Neither docker nor podman can run {base} here.")


def answers(run: Run) -> None:
    """Wait for the health check to pass, then assert that `convenor check` succeeds."""
    deadline = time.monotonic() + PATIENCE
    while run(listed("HEALTHCHECK")) != 0:
        assert time.monotonic() < deadline, "it does not answer"
        time.sleep(0.5)  # Each health check starts a process.
    assert run([*listed("ENTRYPOINT"), "check"]) == 0


@pytest.mark.timeout(2 * LONGEST)
def test_the_container_starts() -> None:
    name = engine()
    assert code(name, "build", "--tag", NAME, ".") == 0
    assert code(name, "run", "--detach", "--name", NAME, NAME) == 0
    try:
        answers(lambda args: code(name, "exec", NAME, *args))
    finally:
        code(name, "rm", "--force", NAME)


def test_the_build_context_has_only_what_the_dockerfile_copies() -> None:
    rules = re.findall(r"^[^#\n].*", (ROOT / ".dockerignore").read_text("utf-8"), re.MULTILINE)
    assert rules[0] == "*"
    assert {rule[1:] for rule in rules if rule.startswith("!")} == {
        instruction.split()[0] for instruction in steps("COPY")
    }


@pytest.mark.slow
def test_the_container_has_all_that_convenor_needs(tmp_path: Path) -> None:
    """Follow the Dockerfile without a container, using only its files, environment and command.

    The packages are those of the test environment, which come from the same lock file.
    """
    program, data, port = tmp_path / "convenor", tmp_path / "data", str(free_port())
    data.mkdir()
    program.mkdir()
    for instruction in steps("COPY"):
        source, target = instruction.split()
        copy = shutil.copytree if (ROOT / source).is_dir() else shutil.copy
        copy(ROOT / source, program / target)
    variables = dict(pair.split("=") for pair in steps("ENV")[0].split())
    variables = {name: value.replace("/convenor", str(program)) for name, value in variables.items()}
    path = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"
    env = environment(data, **variables, PATH=path, CONVENOR_WEB_PORT=port)

    def with_port(args: Sequence[str]) -> list[str]:
        return [word.replace("8321", port) for word in args]

    command = with_port(listed("ENTRYPOINT") + listed("CMD"))
    with subprocess.Popen(command, cwd=data, env=env, stdout=subprocess.PIPE, text=True) as process:
        try:
            assert any("http://" in line for line in process.stdout or ())  # The server is now listening.
            answers(lambda args: subprocess.run(with_port(args), cwd=data, env=env, check=False).returncode)
        finally:
            process.terminate()


def test_it_writes_only_into_its_data_folder(tmp_path: Path) -> None:
    """Everything else can then be read-only, as in docs/deploy."""
    folders = {name: tmp_path / name for name in ("HOME", "TMPDIR", "data")}
    for folder in folders.values():
        folder.mkdir()
    port = str(free_port())
    env = MAIL | {name: str(folders[name]) for name in ("HOME", "TMPDIR")} | {"CONVENOR_WEB_PORT": port}
    with piped("run", folder=folders["data"], terminal=None, **env) as running:
        assert any("http://" in line for line in running.stdout)  # The server is now listening.
        assert code(*(word.replace("8321", port) for word in listed("HEALTHCHECK"))) == 0
        running.process.terminate()
        running.process.finish(PATIENCE)
    written = {path.relative_to(tmp_path).parts[0] for path in tmp_path.rglob("*") if path.is_file()}
    assert written == {"data"}


def test_systemd_can_end_it(tmp_path: Path) -> None:
    unit = ConfigParser(interpolation=None)
    unit.read(UNIT)
    service = unit["Service"]
    program, *args = service["ExecStart"].split()
    assert program == "/srv/convenor/.venv/bin/convenor"
    assert service["WorkingDirectory"] == f"/var/lib/{service['StateDirectory']}", "all else is read-only"
    assert (service["ProtectSystem"], "ReadWritePaths" in service) == ("strict", False)
    with piped(*args, folder=tmp_path, CONVENOR_WEB_PORT=str(free_port())) as running:
        assert any("http://" in line for line in running.stdout)  # The server is now listening.
        running.process.terminate()
        assert running.process.finish(PATIENCE) == int(service["SuccessExitStatus"])


@pytest.mark.skipif(shutil.which("systemd-analyze") is None, reason="there is no systemd")
def test_systemd_understands_the_unit(tmp_path: Path) -> None:
    unit = tmp_path / UNIT.name
    unit.write_text(UNIT.read_text("utf-8").replace("/srv/convenor/.venv/bin/convenor", "/bin/true"))
    checked = subprocess.run(["systemd-analyze", "verify", unit], capture_output=True, text=True, check=False)
    assert (checked.returncode, checked.stderr) == (0, "")
