"""The pages of a group's records: decisions and the audit log."""

from adapters.web.pages import GROUP, Page

PAGES = (
    Page(GROUP + "/decisions", "decisions/list.html", {"decisions": "decisions"}, {"not_final": "decisions/pending"}),
    Page(
        GROUP + "/audit",
        "audit/list.html",
        {"verification": "audit/verification"},
        {"entries": "audit"},
        fixed_filters={"wait": "no"},
        command="audit show",
    ),
)
