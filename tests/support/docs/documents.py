"""Read the documentation's code blocks and prose, and play its conversations."""

import re
from collections.abc import Iterator
from functools import cache
from pathlib import Path

from adapters.console.layout import format_transcript_step
from adapters.console.play import run_script_line
from adapters.console.script import CommandLine, parse_script
from adapters.console.simulation import Simulation, StepResult
from adapters.console.users import MAIN_CHANNEL
from bot.frozen import frozen

ROOT = Path(__file__).parents[3]
DOCUMENTS = [*sorted(ROOT.glob("*.md")), *sorted(ROOT.glob("docs/**/*.md"))]
CORE_GUIDES = [
    ROOT / f"docs/how-to/{name}.md" for name in ("polls", "rotation", "action-items", "reminders", "digests")
]
DEMO_DOCUMENTS = [ROOT / "README.md", *CORE_GUIDES]
"""The documents whose every chat command can be typed into the demo."""
_FENCE = re.compile(r"^ *```(\w*)[^\n]*\n(.*?)^ *```$", re.DOTALL | re.MULTILINE)
INLINE_CODE = re.compile(r"`([^`\n]+)`")
TASK = re.compile(
    r"- \*\*Slack:\*\* `(?P<slack>/wg .+)`\n- \*\*Discord:\*\* `(?P<discord>.+)`\n- \*\*Browser:\*\* (?P<browser>.+)"
)
_REFUSED = re.compile(r"# refused: (\w+)")


def get_relative_path(document: Path) -> str:
    """Return a document's path in the repository."""
    return str(document.relative_to(ROOT))


@frozen
class CodeBlock:
    """A fenced code block. `line` is the number of its first line of content."""

    kind: str
    text: str
    line: int


@cache
def list_blocks(document: Path) -> list[CodeBlock]:
    """List a document's code blocks."""
    text = document.read_text(encoding="utf-8")
    return [CodeBlock(match[1], match[2], text.count("\n", 0, match.start(2)) + 1) for match in _FENCE.finditer(text)]


@cache
def read_prose(document: Path) -> str:
    """Return a document's text without its code blocks."""
    return _FENCE.sub("", document.read_text(encoding="utf-8"))


def iter_code(document: Path) -> Iterator[str]:
    """Yield the inline code outside tasks, and the lines of blocks that are not conversations, output or Python."""
    yield from INLINE_CODE.findall(TASK.sub("", read_prose(document)))
    for block in list_blocks(document):
        if block.kind not in ("play", "text", "python"):
            yield from map(str.strip, block.text.splitlines())


async def play_block(stage: Simulation, block: CodeBlock, document: Path) -> str:
    """Play a block and return its output."""
    printed: list[str] = []
    step: StepResult | None = None
    expected: str | None = None
    for number, raw_line in enumerate([*block.text.split("\n"), "# end"], block.line):
        if refused := _REFUSED.fullmatch(raw_line):
            expected = refused[1]
            continue
        lines, errors = parse_script(raw_line)
        assert not errors, f"{get_relative_path(document)}:{number}: {errors[0][1]}"
        if not lines and raw_line != "# end":
            continue
        if step is not None:
            code = step.error_code.value if step.error_code else None
            assert code == expected, (
                f"{get_relative_path(document)}, before line {number}: {step.input_line}\n{step.text}"
            )
        expected = None
        for line in lines:
            step = await run_script_line(stage, line)
            channel = line.channel_name if isinstance(line, CommandLine) else MAIN_CHANNEL
            printed.append(format_transcript_step(step, channel, is_first=False))
    return "".join(printed)


def make_anchor(heading: str) -> str:
    return re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")
