"""The client of pages and emails. The history itself is typed in the simulated chat, whose buttons are left alone."""

import re
from collections.abc import Iterator
from email.message import EmailMessage
from functools import partial
from http import HTTPStatus

from yarl import URL

from adapters.console.users import make_console_account
from bot.addresses import AccountRef
from storage.account import linking
from tests.adapters.offers.chats import SAMPLE_TEXT, describe_button
from tests.adapters.offers.history import BROWSERS
from tests.adapters.offers.presser import Client, Control, Delivery, Outcome, Screen, remove_ids
from tests.support.web.dom import Element
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site, WebClient, WebPage, get_email_text, parse_email_html, read_response

SKIPPED_PATHS = ("/help", "/api", "/static", "/openapi")
"""The manual and the API's reference have their own tests of links."""


class BrowserClient(Client):
    def __init__(self, site: Site) -> None:
        super().__init__(site.world.app)
        self.site = site
        self.browsers: dict[str, WebClient] = {}
        self.stage = 0

    async def type(self, name: str, line: str) -> Screen:
        result = await self.site.world.get_actor(name).send(f"/{line}", expect="any")
        if name in BROWSERS and name not in self.browsers:
            self.browsers[name] = await sign_in_as(self.site, name)
            await self.app.store.write(partial(self._prefer_email, name))
        return Screen(result.text, [], self.outcome)

    def _prefer_email(self, name: str, tx) -> None:
        account = AccountRef.from_email_account_key(name)
        self.site.platform.links.stored.save_email_address(tx, account, f"{name}@example.org")
        person_id = tx.get_or_create_person(make_console_account(name), name, self.site.world.now)
        linking.set_preferred_account(tx, person_id, account)

    async def deliver(self) -> list[Delivery]:
        await self.site.run_pending()
        emails = [email for email in self.site.mail_server.take_emails() if email.get_body(("html",))]
        return [Delivery([re.findall(r"(\w+)@", email["To"])[0]], partial(self._show_email, email)) for email in emails]

    async def look(self, name: str) -> list[Screen]:
        self.stage += name == BROWSERS[0]
        return [await self._request(self.browsers[name], "GET", path) for path in ("/~1/digest", "/inbox", "/~1")]

    def _show_email(self, email: EmailMessage, name: str) -> Screen:
        """Its links are opened in a browser that has no session."""
        controls = []
        for link in parse_email_html(email).select("a[href]"):
            if link["href"].startswith(self.site.url):
                is_button = len(link.text) < 20
                kind = f"email {remove_ids(link.text) if is_button else 'title'} {remove_ids(URL(link['href']).path)}"
                controls.append(Control(link.text, kind, partial(self._open_emailed_link, link["href"])))
        return Screen(f"{email['Subject']} {get_email_text(email)}", controls)

    async def _open_emailed_link(self, url: str) -> Screen:
        return await self._request(self.site.make_client(), "GET", url)

    async def _request(self, browser: WebClient, method: str, url: str, data=None) -> Screen:
        self.outcome, self.has_field_errors = Outcome.DONE, False
        async with browser.http.request(method, URL(self.site.url).join(URL(url)), data=data) as response:
            if response.ok and response.content_type != "text/html":
                return Screen("A file", [])
            page = await read_response(response)
        text = " ".join(page.dom.list_texts("main")) or page.visible_text
        is_signed_in = browser in self.browsers.values()
        if page.dom.select("input[name=mail]") and page.status < HTTPStatus.INTERNAL_SERVER_ERROR and not is_signed_in:
            return Screen(text, [])  # The link leads to a page for members, by way of signing in.
        if not is_signed_in and any(cookie.key == "convenor" for cookie in browser.http.cookie_jar):
            return Screen(text, [], self._get_outcome(page, method))  # The members' own browsers go on from here.
        controls = [*self._list_links(browser, page), *self._list_submissions(browser, page)]
        for control in controls if not is_signed_in else ():
            control.kind += " without a session"
        errors = " ".join(page.dom.list_texts(".error, [role=alert]"))
        return Screen(f"{errors} {text}", controls, self._get_outcome(page, method))

    def _list_links(self, browser: WebClient, page: WebPage) -> Iterator[Control]:
        for link in page.dom.select("a[href]"):
            url = URL(page.url).join(URL(link["href"])).with_fragment(None)
            if str(url).startswith(self.site.url) and not url.path.startswith(SKIPPED_PATHS):
                # An item's page offers what suits its state, so each is opened in each stage.
                is_item = re.search(r"/[PM]-[1-5]$", url.path)
                path = f"{url.path} {self.stage}" if is_item else remove_ids(url.path)
                query = [f"{key}={value if key in ('state', 'view') else ''}" for key, value in url.query.items()]
                query = [each for each in query if not each.startswith(("next=", "back=", "flash="))]
                yield Control(link.text, f"link {path} {query}", partial(self._request, browser, "GET", str(url)))

    def _list_submissions(self, browser: WebClient, page: WebPage) -> Iterator[Control]:
        for form in page.dom.select("form[method=post]"):
            buttons = form.select("button:not([form], [type=button], [disabled])")
            buttons += page.dom.select(f"button[form='{form.node.id}']") if form.node.id else []
            data, has_typed = _read_form(form)
            for button in buttons:
                attrs = button.node.attrs
                action = URL(page.url).join(URL(attrs.get("formaction") or form.node.attrs.get("action") or ""))
                if not action.path.startswith(("/do", "/in/", "/out/", "/u/")) or "Sign" in button.text:
                    continue  # It changes a cookie or sends an email, neither of which is rolled back.
                own = [(attrs["name"], attrs.get("value") or "")] if "name" in attrs else []
                payload = next((value for name, value in (*own, *data) if name == "press"), "")
                fields = sorted({name for name, _ in data if name.startswith("f-")})
                if payload:
                    kind = describe_button(payload, button.text)
                else:  # Every form draws its preview in the same way.
                    kind = "preview" if button.text == "Preview" else f"form {remove_ids(button.text)[:20]} {fields}"
                post = partial(self._request, browser, "POST", str(action), [*data, *own])
                yield Control(button.text, kind, post, is_submission=bool(fields), needs_input=has_typed)

    def _get_outcome(self, page: WebPage, method: str) -> Outcome:
        """A page that asks again for a value has the status of an error too."""
        if page.status >= HTTPStatus.INTERNAL_SERVER_ERROR:
            return Outcome.FAULT
        if method == "POST" and (self.has_field_errors or page.dom.select("form [aria-invalid]")):
            self.has_field_errors = True
            is_filled = any(
                field.value
                for field in page.dom.select(
                    "form :is(input, textarea)[aria-invalid]:not([type=checkbox], [type=radio])"
                )
            )
            return Outcome.INVALID if is_filled else Outcome.QUESTION
        if page.status >= HTTPStatus.BAD_REQUEST:
            return Outcome.INVALID if method == "POST" and self.outcome is Outcome.INVALID else Outcome.REFUSED
        is_question = method == "POST" and self.outcome is Outcome.QUESTION and "flash=" not in page.url
        return Outcome.QUESTION if is_question else Outcome.DONE


def _read_form(form: Element) -> tuple[list[tuple[str, str]], bool]:
    """Return what a browser submits, with a sample in each empty required field, and whether there was one."""
    data, missing = [], {}
    for control in form.select(":is(input, textarea, select)[name]:not([disabled], [type=file])"):
        attrs = control.node.attrs
        name, kind = attrs["name"], attrs.get("type")
        if control.node.tag == "select":
            offered = control.list_attributes("option", "value")
            values = control.list_attributes("option[selected]", "value") or offered[:1]
            sample = "".join(offered[-1:])
        elif kind in ("checkbox", "radio"):
            values, sample = [control.value] if "checked" in attrs else [], control.value
        else:
            values, sample = [control.value], {"date": "2027-06-30", "email": "zoe@example.org"}.get(kind, SAMPLE_TEXT)
        data += [(name, value) for value in values]
        if "required" in attrs:
            missing.setdefault(name, sample)
    missing = {name: sample for name, sample in missing.items() if not any(value for key, value in data if key == name)}
    return [*(pair for pair in data if pair[0] not in missing), *missing.items()], bool(missing)
