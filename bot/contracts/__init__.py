"""What the engine and the adapters exchange: requests, replies and forms."""
