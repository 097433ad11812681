"""Scripts for translators: update the catalogues, and list what is still in English."""
