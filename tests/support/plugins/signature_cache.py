"""A cache of the signatures of routes and their dependencies, enabled by importing this module.

FastAPI evaluates a dependency's annotations again for every route that uses it. A server does that once, but each
test of a page has a site of its own.
"""

from functools import lru_cache

from fastapi.dependencies import utils

# Many routes are closures, so an unbounded cache would keep every site alive.
utils.get_typed_signature = lru_cache(maxsize=512)(utils.get_typed_signature)
