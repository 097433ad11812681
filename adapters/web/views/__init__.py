"""Page layout, forms and feeds. CSS and scripts are in `adapters/web/static`."""
