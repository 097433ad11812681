"""Background work: the scheduler (APScheduler), the job runner, the outbox dispatcher and member sync."""
