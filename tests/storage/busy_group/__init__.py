"""The history that each release plays before it is upgraded."""
