"""Random keys."""

from bot.system import generate_key


def test_key_never_starts_with_a_hyphen() -> None:
    """`convenor export -SAR…` would be read as options."""
    assert not any(generate_key().startswith("-") for _ in range(2000))
