"""oidc-provider-mock on loopback."""

import warnings
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from operator import attrgetter
from typing import Any

import pytest
from authlib.oauth2 import OAuth2Request

with warnings.catch_warnings():  # Importing Authlib has overridden pytest's filters, so this one cannot be there.
    warnings.filterwarnings("ignore", category=DeprecationWarning, module="oidc_provider_mock")
    from oidc_provider_mock import User, _app, run_server_in_thread


@contextmanager
def run_oidc_provider(users: Mapping[str, dict[str, object]]) -> Iterator[str]:
    """Run a provider that has these claims for each subject, and yield its issuer."""
    claims = [User(sub=name, claims=claims) for name, claims in users.items()]
    with pytest.MonkeyPatch.context() as patch, run_server_in_thread(user_claims=claims) as server:
        patch.setenv("AUTHLIB_INSECURE_TRANSPORT", "1")  # The provider has no certificate.
        _adapt_to_authlib(patch)
        yield f"http://localhost:{server.server_port}"


def _adapt_to_authlib(patch: pytest.MonkeyPatch) -> None:
    """Supply the server hooks of Authlib 1.10 that oidc-provider-mock lacks."""
    for name in ("data", "redirect_uri"):
        patch.setattr(OAuth2Request, name, property(attrgetter(f"payload.{name}")), raising=False)
    grant: Any = _app.OpenIDCode
    user_info = grant.generate_user_info
    patch.setattr(grant, "generate_user_info", lambda self, user, scope, claims=None: user_info(self, user, scope))
