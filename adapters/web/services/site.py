"""The services that all routes of one site share."""

from datetime import timedelta
from typing import Any, Final

from adapters.common.links.group_creation import GroupCreationPolicy
from adapters.common.links.sessions import SessionCookies
from adapters.common.links.signing import LinkSigner
from adapters.common.rate_limits import SlidingWindowRateLimiter
from adapters.email.gateway import EmailGateway
from adapters.web.http.client_limits import ClientLimiter
from adapters.web.services.pages import PublicPages
from adapters.web.services.responses import ResponseRenderer
from adapters.web.services.sign_in import SignInService
from adapters.web.views.layout import PageLayout
from adapters.web.views.link_buttons import ButtonUrlResolver
from bot.addresses import AccountRef
from bot.engine.platform import PlatformServices
from bot.engine.user_queue import PerUserQueue
from bot.settings import Settings

MAX_DAILY_NEW_VISITORS_PER_NETWORK: Final = 300
"""Unknown visitors per network and command, such as commenting. This admits a conference, but not a bot."""


class WebSite:
    """The services and the in-memory state of the pages. Routes receive it as `SiteDep`."""

    def __init__(
        self,
        services: PlatformServices[Any],
        links: LinkSigner,
        email: EmailGateway[Any],
        layout: PageLayout,
        settings: Settings,
    ) -> None:
        self.engine = services.engine
        self.vault = services.vault
        self.links = links
        self.layout = layout
        self.creation_policy = GroupCreationPolicy(settings.start)
        self.sessions = SessionCookies(links, self.engine.store, self.vault, services.clock)
        self.link_buttons = ButtonUrlResolver(self.engine)
        self.sign_in = SignInService(services, links, self.sessions, email, layout, settings.oidc_provider)
        self.responses = ResponseRenderer(self.engine, links, layout)
        self.pages = PublicPages(
            self.engine,
            links.url,
            sends_email=links.can_send_email,
            layout=layout,
            render_form=self.responses.render_embedded_form,
        )
        self.client_limiter = ClientLimiter()
        self.visitor_queue = PerUserQueue(pause_seconds=0)
        self.newcomer_limiter = SlidingWindowRateLimiter(
            services.clock, MAX_DAILY_NEW_VISITORS_PER_NETWORK, timedelta(days=1)
        )
        self.newcomer_queue = PerUserQueue()
        """A queue per mailbox, so that two links that are followed at once create only one account."""
        self.page_queue = PerUserQueue(pause_seconds=0)
        """A queue per page, because the id of a submission depends on the outcome of the previous one."""

    async def has_groups(self) -> bool:
        """Return whether the first group has been created."""
        return await self.engine.store.read(lambda tx: bool(tx.has_groups()))

    async def can_create_group(self, account: AccountRef | None) -> bool:
        """Return whether an account, or an unknown visitor, may create a group without the operator's link.

        This requires email, a verified public URL and a policy that allows it.
        """
        if not self.sign_in.can_email_sign_in_links or self.links.unreachable_reason is not None:
            return False
        if self.creation_policy is GroupCreationPolicy.MEMBERS and account is not None:
            return await self.engine.store.read(lambda tx: bool(tx.list_group_names_of_account(account)))
        return self.creation_policy is GroupCreationPolicy.EVERYBODY
