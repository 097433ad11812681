"""The pages of the features in `commands/optional`."""

from adapters.web.pages import GROUP, LiveCard, Page

_MEETING = {"meeting": "meetings/{meeting}"}

PAGES = (
    Page(GROUP + "/meetings", "meetings/list.html", {"meetings": "meetings", "upcoming": "meetings/upcoming"}),
    Page(
        GROUP + "/{meeting:M}",
        "meetings/detail.html",
        _MEETING,
        form_source="meeting",
        live_cards={"meeting": LiveCard("meetings/card.html", _MEETING)},
    ),
    Page(GROUP + "/reports", "reports/detail.html", {"report": "reports"}),
    Page(GROUP + "/reports/text", "reports/text.html", {"report": "reports/text"}),
    Page(GROUP + "/{period:period}", "reports/detail.html", {"report": "reports"}),
    Page(GROUP + "/requests", "liaisons/list.html", {"requests": "requests"}, command="liaison list"),
    Page(GROUP + "/{request:Q}", "liaisons/detail.html", {"liaison": "requests/{request}"}),
    Page(GROUP + "/library", "group/library.html", {"library": "library"}, command="library"),
    Page(GROUP + "/subgroups", "group/subgroups.html", {"related": "subgroups"}, command="subgroup list"),
)
