"""The engine's own tables: outbox, job queue, idempotency keys, dead letters and vault."""
