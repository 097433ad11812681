"""The pages of polls and objections. A decision's page is that of its poll, under another id."""

from adapters.web.pages import GROUP, LiveCard, Page

_POLL = {"poll": "polls/{poll}"}
_DISCUSSION = {**_POLL, "discussion": "polls/{poll}/objections"}
_SECTIONS = {
    "votes": "polls/{poll}/votes",
    "availability": "polls/{poll}/availability",
    "count": "polls/{poll}/count",
    "election": "polls/{poll}/election",
    "follow_ups": "actions",
}

PAGES = (
    Page(
        GROUP + "/polls",
        "polls/list.html",
        {"polls": "polls", "summary": "polls/summary"},
        command="poll list",
    ),
    Page(
        GROUP + "/{poll:P}",
        "polls/detail.html",
        _DISCUSSION,
        {**_SECTIONS, "decision": "polls/{poll}/decision"},
        csv_source="availability",
        row_prefix="O",
        form_source="discussion",
        live_cards={
            "totals": LiveCard("polls/totals.html", _POLL),
            "turnout": LiveCard("polls/turnout.html", _POLL),
            "options": LiveCard("polls/options.html", _POLL),
            "voters": LiveCard("polls/voters.html", {**_POLL, "votes": "polls/{poll}/votes"}),
        },
    ),
    Page(
        GROUP + "/{decision:D}",
        "decisions/detail.html",
        {"decision": "decisions/{decision}", **_DISCUSSION},
        _SECTIONS,
    ),
    Page(GROUP + "/{poll:P}/votes", "polls/votes.html", {**_POLL, "votes": "polls/{poll}/votes"}),
    Page(
        GROUP + "/{poll:P}/comments",
        "polls/comments.html",
        {"discussion": "polls/{poll}/objections", **_POLL},
    ),
    Page(
        GROUP + "/{poll:P}/disposition",
        "objections/disposition.html",
        {"disposition": "polls/{poll}/disposition", **_POLL},
    ),
    Page(GROUP + "/{objection:O}", "objections/detail.html", {"objection": "objections/{objection}", **_POLL}),
)
