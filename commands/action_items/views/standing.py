"""The only words for an open action item whose decision is no longer in force."""

from bot.i18n import Text
from storage.decisions.decisions import DecisionStatus


def format_standing(decision_state: DecisionStatus | None) -> Text | None:
    """Warn of what has become of the decision, given an item's `decision_state`, unless that still applies."""
    if decision_state == DecisionStatus.SUPERSEDED:
        return Text("The decision that it implements has been superseded.")
    if decision_state == DecisionStatus.SET_ASIDE:
        return Text("The decision that it implements has been set aside.")
    return None
