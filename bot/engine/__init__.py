"""Request handling: the dispatcher, execution, forms, per-user queues and the `Platform` protocol."""
