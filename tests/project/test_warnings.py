"""Which warnings fail the tests."""

import warnings

import pytest

pytestmark = pytest.mark.parametrize("category", [DeprecationWarning, PendingDeprecationWarning])


def warn_from(module: str, category: type[Warning]) -> None:
    warnings.warn_explicit("This will be removed.", category, f"{module}.py", 1, module)


@pytest.mark.parametrize("module", ["aiosmtpd.smtp", "botocore"])
def test_deprecated_call_in_a_library_passes(module: str, category: type[Warning]) -> None:
    warn_from(module, category)


@pytest.mark.parametrize("module", ["bot", "storage.db.base", "0016_create_the_schema_py", __name__])
def test_deprecated_call_in_our_code_fails(module: str, category: type[Warning]) -> None:
    with pytest.raises(category):
        warn_from(module, category)
