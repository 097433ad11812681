"""Three weeks of a small group, in which every feature makes its offers. Add a line for each new kind of message."""

ROLES = {"ana": "coordinator", "ben": "member", "cleo": "facilitator", "dan": "member", "eve": "observer"}
BROWSERS = ("ana", "ben")
"""Those who look around at the end of each stage."""
LOOKS = (
    "inbox",
    "digest show",
    "poll list",
    "decision list",
    "action list",
    "meeting list",
    "minutes",
    "rotation show",
    "reminder list",
    "member list",
    "group show",
    "manage",
    "settings",
    "new",
)
STAGES = (
    """
    ana: group create "Tea" zone:UTC
    ana: join government
    ben: join "civil society"
    cleo: join "private sector"
    dan: join "technical community"
    eve: join government role:observer
    ana: member import Zora Lind, government
    ana: member role cleo facilitator
    ana: action add "Draft the budget" who:ben due:tomorrow
    ana: action add "Send the bulletin" who:ana due:"every thursday"
    ana: action add "Print it" who:nobody
    ben: action note A-1 "Begun"
    ben: remind "Water the plants" "tomorrow 10:00"
    ana: remind "Bring milk" "every friday" to:ben
    ana: rotation create "chair" "every monday" pool:"ben, dan, cleo"
    ana: poll "Lunch?" options:"Pizza | Soup" closes:"in 2 days"
    ben: vote P-1 Pizza
    ana: poll "A new pot?" method:consent closes:"in 9 days"
    ben: object P-2 "It costs too much."
    dan: comment P-2 "Which one?"
    ana: objection respond O-1 "We found a used one." changes
    ana: poll "Green tea?" closes:tomorrow
    ana: vote P-3 yes
    ben: vote P-3 yes
    cleo: vote P-3 yes
    dan: vote P-3 no
    ana: meeting schedule "every wednesday 14:00" about:"Weekly call"
    ben: agenda add M-1 "Travel fund"
    ana: meet "Party" "15 dec 15:00 | 16 dec 15:00"
    ben: vote P-4 1
    ana: glossary add TLD "Top-level domain"
    ben: digest subscribe
    +31h
    ana: minutes write M-1 who:"ana, ben, cleo" decisions:"Open a travel fund" notes:"We met." confirmed:yes
    dan: object P-5 "We only discussed it." confirmed:yes
    ben: member away "20 dec"
    ben: member back
    +1d
    """,
    """
    ana: action done A-2
    ana: action cancel A-3
    ana: election open "Who pours?" facilitator until:2027-12-31 confirmed:yes
    ben: election nominate
    ana: ask "Which tea should we try?"
    ana: poll "Was the tea good?" every:monday
    +15d
    """,
)
