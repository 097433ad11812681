"""Objections, which block a proposal and must receive a response, and comments, which never block.

A public comment is an objection that never blocks, so it needs no responses, pages or exports of its own.
"""
