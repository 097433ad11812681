"""The console platform: a simulated chat for scripted conversations, the demos and the tests."""
