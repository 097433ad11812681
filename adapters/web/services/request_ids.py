"""The ids by which every instance recognises a form that was submitted twice."""

from hashlib import sha256

from adapters.common.links.submitted_forms import FormSubmission
from bot.ports.store import Transaction


def make_request_id(tx: Transaction, submission: FormSubmission) -> str:
    """Return the id of the page's latest change if the submission repeats it, and otherwise the next id.

    A double click therefore takes effect once, but Yes, No and Yes again from one page are three requests.
    Ids outlive a secret ballot, so they are hashed with the page's token, which the server does not store.
    """

    def compute_digest(*values: object) -> str:
        return sha256(repr((submission.page_claims.token_id, values)).encode()).hexdigest()[:20]

    def format_prefix(number: int) -> str:
        return f"web {compute_digest()} {number:06}"

    def format_id(number: int) -> str:
        return f"{format_prefix(number)} {compute_digest(number, submission.fields)}"

    # Two instances can give one number to simultaneous submissions. Neither is then known to be the latest.
    stored_ids = tx.list_last_request_ids(format_prefix(0), format_prefix(999_999), limit=2)
    number = int(stored_ids[0].split()[2]) if stored_ids else 0
    latest_ids = [stored for stored in stored_ids if stored.startswith(format_prefix(number))]
    return format_id(number if latest_ids == [format_id(number)] else number + 1)
