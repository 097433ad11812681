"""Differences between long texts stay readable, and take a limited amount of work."""

from commands.polls.domain.differences import BoundedMatcher
from commands.polls.domain.versions import compare_texts


def test_text_without_spaces_is_compared_by_clause() -> None:
    old = "".join(f"第{number}条。" for number in range(3000))
    (passage,) = compare_texts(old, old.replace("第700条", "删除"))
    assert [text for kind, text in passage if kind != "kept"] == ["第700条。", "删除。"]


def test_repetitive_text_is_replaced_as_a_whole() -> None:
    words = [str(number) for number in range(100)] * 100
    assert BoundedMatcher(words, words[::-1]).get_opcodes() == [("replace", 0, 10_000, 0, 10_000)]
