<%! from storage.polls.secret_ballots import UNLOG_SECRETS_SQL %>\
"""${message}."""

import sqlalchemy as sa
from alembic import op

revision = ${repr(up_revision)}
down_revision = ${repr(down_revision)}
branch_labels = None
depends_on = None


def upgrade() -> None:
    ${upgrades if upgrades else "pass"}
% if down_revision is None:

    if op.get_bind().dialect.name == "postgresql":
        op.execute(${repr(UNLOG_SECRETS_SQL)})
% endif
