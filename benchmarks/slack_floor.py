"""The Slack baseline, a Bolt app that only acknowledges: `python -m benchmarks.slack_floor PORT API`."""

import sys
from typing import Any

from aiohttp import web
from slack_bolt.async_app import AsyncApp
from slack_sdk.web.async_client import AsyncWebClient

SECRET = "shhh"


async def acknowledge_request(ack: Any) -> None:
    await ack()


def main(port: str, api: str) -> None:
    app: Any = AsyncApp(client=AsyncWebClient("xoxb-1", base_url=api), signing_secret=SECRET, name="empty")
    app.command("/wg")(acknowledge_request)
    web.run_app(app.web_app("/slack/events"), host="127.0.0.1", port=int(port), print=None, access_log=None)


if __name__ == "__main__":
    main(*sys.argv[1:])
