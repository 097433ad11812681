"""Who can vote, and how votes are given."""
