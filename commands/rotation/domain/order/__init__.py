"""The fair order of turns, as pure functions. Begin with `planner.plan_turns`.

Stakeholder groups serve in rounds, and so do the regions and members within each. Nobody should serve twice running.
Of those who are still due, whoever is shown for a turn keeps it. Otherwise it goes to somebody without another role
at the time, then to whoever has waited longest, and then by lot.

A turn has one *seat* for each holder. The planner fills one vacant seat at a time, earliest first:

- `planner` decides who can take the seat, and asks one of the two orders to choose among them.
- `balanced` chooses a stakeholder group, a region and then a member, each by a list of `preferences`.
- `listed` follows a coordinator's list of people or of stakeholder groups instead.
- `rounds` counts who is still due. Nobody makes up for rounds that they missed.

`inputs` describes what callers pass in, from which `pool` and `vacancy` derive what the rules need.

Planning again must change nothing after time has passed, or after somebody has accepted or swapped a turn. Whatever
these events alter may therefore count against other candidates, but never against the one who is shown.
docs/how-to/rotation.md states this and the other promises, and the rotation's random histories check them.
"""
