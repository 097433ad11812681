"""The interfaces that storage and adapters implement for the engine, and the values that they exchange.

All datetimes are timezone-aware. An address is a `ChannelRef`. An address prefix selects
all addresses of a platform or a workspace, such as "discord:" or "slack:T1/".
"""
