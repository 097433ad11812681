"""Member lists as other tools export them, and as platforms report them."""

from collections.abc import Sequence

from adapters.console.simulation import make_console_account
from bot.contracts.platform_info import PlatformUserGroup

OPENSLIDES = """\ufeff"title","first_name","last_name","email","member_number","structure_level","groups","number",\
"vote_weight","gender","pronoun","username","default_password","is_active","is_physical_person","is_present",\
"locked_out","saml_id","comment"
"Dr.","Kaja","Petersen","kaja@pano.example","1","Pano","Admin,Delegates","","1.000000","","","kaja","s3cret","1","1",\
"","","","Comes late,
leaves early"
"","Hla","","hla@gov.example","2","Ministry","Delegates,Government","","1.000000","","","hla","s3cret","1","1",\
"","","",""
"","","","kofi@gov.example","3","","Default","","","","","kofi","s3cret","1","1","","","",""
"","Old","Account","old@gov.example","4","","Staff","","","","","old","s3cret","0","1","","","",""
"""


def make_civil_user_group(*names: str, left_out: Sequence[str] = (), unsure: int = 0) -> PlatformUserGroup:
    """Build the platform user group `@civil` with the given members."""
    accounts = {make_console_account(name): name for name in names}
    return PlatformUserGroup(
        name="@civil",
        accounts=accounts,
        bot_and_deactivated_names=tuple(left_out),
        unidentified_member_count=unsure,
    )
