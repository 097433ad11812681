"""Code that any feature may import. It registers nothing."""
