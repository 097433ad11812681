"""Request handlers: public and private pages, sign-in, group creation, the API and the guides."""
