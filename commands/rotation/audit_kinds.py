"""The kinds of audit entry that rotations write, with their labels and who can read them."""

from collections.abc import Mapping
from typing import Final

from bot.domain.audit_chain import AuditKind
from bot.framework.audit_kinds import AuditVisibility, OrdinaryAct, PrivilegedAct
from bot.i18n import Plural, Text
from storage.audit_kinds import RotationAudit, TurnAudit

_ORDER_FACTS: Final = ("series", "follows_meetings", "stakeholder_order", "balances_named_people")
_CREATION_FACTS: Final = (*_ORDER_FACTS, "zone", "share", "pool", "people", "holders", "seed")
_SETTINGS_FACTS: Final = (
    *_ORDER_FACTS,
    *("stakeholder_group_ids", "participant_numbers", "turn_sharing", "holders_per_turn", "announces_handovers"),
)

AUDIT_KINDS: Final[Mapping[AuditKind, OrdinaryAct | PrivilegedAct]] = {
    RotationAudit.CREATED: PrivilegedAct(
        Text("Rotation started"),
        lambda n: Plural("{n} rotation started", "{n} rotations started", n=n),
        visibility=AuditVisibility.PUBLIC,
        public_facts=_CREATION_FACTS,
        public_texts=("role",),
    ),
    RotationAudit.EDITED: PrivilegedAct(
        Text("Rotation edited"),
        lambda n: Plural("{n} rotation edited", "{n} rotations edited", n=n),
        visibility=AuditVisibility.PUBLIC,
        public_facts=_SETTINGS_FACTS,
        public_texts=("role",),
    ),
    RotationAudit.OPTED_OUT: PrivilegedAct(
        Text("Member opted out of a rotation"),
        lambda n: Plural("{n} member taken out of a rotation", "{n} members taken out of a rotation", n=n),
        only_on_others=True,
        visibility=AuditVisibility.PUBLIC,
        public_facts=("participant",),
    ),
    RotationAudit.OPTED_IN: PrivilegedAct(
        Text("Member rejoined a rotation"),
        lambda n: Plural("{n} member put back in a rotation", "{n} members put back in a rotation", n=n),
        only_on_others=True,
        visibility=AuditVisibility.PUBLIC,
        public_facts=("participant",),
    ),
    RotationAudit.ENDED: PrivilegedAct(
        Text("Rotation ended"),
        lambda n: Plural("{n} rotation ended", "{n} rotations ended", n=n),
        visibility=AuditVisibility.PUBLIC,
    ),
    RotationAudit.RESUMED: PrivilegedAct(
        Text("Rotation resumed"),
        lambda n: Plural("{n} rotation resumed", "{n} rotations resumed", n=n),
        visibility=AuditVisibility.PUBLIC,
    ),
    RotationAudit.RESCHEDULED: OrdinaryAct(
        Text("Rotation adjusted to the meetings"), visibility=AuditVisibility.PUBLIC
    ),
    RotationAudit.COINCIDED: OrdinaryAct(
        Text("Two rotations coincide"), visibility=AuditVisibility.PUBLIC, public_facts=("with", "order", "since")
    ),
    TurnAudit.ASSIGNED: OrdinaryAct(
        Text("Rotation turn assigned"), visibility=AuditVisibility.PUBLIC, public_facts=("starts", "holders", "backup")
    ),
    TurnAudit.ACCEPTED: OrdinaryAct(Text("Rotation turn accepted"), visibility=AuditVisibility.PUBLIC),
    TurnAudit.DECLINED: OrdinaryAct(Text("Rotation turn declined"), visibility=AuditVisibility.PUBLIC),
    TurnAudit.SWAP_DECLINED: OrdinaryAct(
        Text("Request to take over a turn declined"), visibility=AuditVisibility.PUBLIC
    ),
    TurnAudit.SWAP_LAPSED: OrdinaryAct(
        Text("Request to swap ended without an answer"), visibility=AuditVisibility.PUBLIC
    ),
    TurnAudit.SWAPPED: OrdinaryAct(
        Text("Rotation turns swapped"), visibility=AuditVisibility.PUBLIC, public_facts=("previous", "new", "for")
    ),
    TurnAudit.TAKEN_OVER: OrdinaryAct(
        Text("Rotation turn taken over"), visibility=AuditVisibility.PUBLIC, public_facts=("previous", "new")
    ),
    TurnAudit.OVERRIDDEN: PrivilegedAct(
        Text("Rotation turn reassigned"),
        lambda n: Plural("{n} rotation turn reassigned", "{n} rotation turns reassigned", n=n),
        visibility=AuditVisibility.PUBLIC,
        public_facts=("previous", "new"),
    ),
    TurnAudit.STARTED: OrdinaryAct(
        Text("Rotation turn started"), visibility=AuditVisibility.PUBLIC, public_facts=("holders",)
    ),
    TurnAudit.ENDED: OrdinaryAct(Text("Rotation turn ended"), visibility=AuditVisibility.PUBLIC),
    TurnAudit.SKIPPED: OrdinaryAct(Text("Rotation turn skipped"), visibility=AuditVisibility.PUBLIC),
}
