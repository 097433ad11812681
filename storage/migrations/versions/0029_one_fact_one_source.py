"""One fact, one source."""

from alembic import op

revision = "0029"
down_revision = "0028"


def upgrade() -> None:
    one_outcome()


def one_outcome() -> None:
    """A whole tells the outcomes of its parts, which are replaced with it. Declared outcomes are ordinary results."""
    op.execute("UPDATE decision SET outcome = '' WHERE poll_id IN (SELECT id FROM poll WHERE parts > 0)")
    replacement = """(SELECT whole.replaced_by_id FROM decision AS whole
        WHERE whole.group_id = decision.group_id AND whole.number = decision.number AND whole.part = '')"""
    op.execute(
        f"""UPDATE decision SET state = 'superseded', replaced_by_id = {replacement}
        WHERE state = 'stands' AND {replacement} IS NOT NULL"""  # noqa: S608
    )
    op.execute(
        "UPDATE poll SET told_in = key WHERE key IN (SELECT subject FROM outbox WHERE kind = 'decision reply')"
    )
    op.execute("UPDATE outbox SET kind = 'poll result' WHERE kind = 'decision reply'")
