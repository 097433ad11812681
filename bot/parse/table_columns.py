"""The meaning of the columns in a pasted table of members.

Addresses and account states are recognised by their values, and everything else by its heading.
The person who pasted the table is asked about the remaining columns.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Final

from bot.contracts.arguments import split_list
from bot.frozen import frozen
from bot.i18n import Text
from bot.i18n.catalog import fold_case_and_accents

EMAIL_PATTERN: Final = re.compile(r"<?\"?(?:['‘“]?mailto:)?([^\s<>()\[\],;:\"@]+@[^\s<>()\[\],;:\"]*)\"?>?")
"""Anything that is meant as an address. Malformed ones match too, so that they are refused and not taken as names."""

_HEADINGS: Final[Mapping[str, str]] = {
    "name": "name|full name|fullname|real name|person|people|who|member|participant|user name"
    "|nom|nom complet|personne|membre|nombre|nombre completo|nombre y apellidos|persona|miembro|participante"
    "|nome|nome completo|pessoa|membro|имя|фио|полное имя|человек|участник|姓名|名字|全名|人员|成员"
    "|اسم|الاسم|الاسم الكامل|شخص|العضو",
    "first": "first name|firstname|given name|prénom|nombre de pila|primeiro nome|nome próprio|名|الاسم الأول",
    "last": "last name|lastname|surname|family name|nom de famille|apellido|apellidos|sobrenome|apelido|фамилия"
    "|姓|姓氏|اسم العائلة|اللقب",
    "nickname": "nickname|displayname|display name",
    "username": "username",
    "address": "address|e-mail|email|mail|e-mail address|email address|user email|adresse|courriel|adresse e-mail"
    "|dirección|correo|correo electrónico|endereço|correio eletrônico|адрес|почта|электронная почта"
    "|adresse email|morada|地址|邮箱|邮箱地址|电子邮件|电子邮件地址|عنوان|بريد|العنوان|البريد الإلكتروني",
    "stakeholder": "stakeholder|stakeholders|stakeholder group|constituency|partie prenante|parties prenantes"
    "|groupe de parties prenantes|parte interesada|grupo de partes interesadas|setor|parte interessada"
    "|grupo de partes interessadas|сектор|группа сторон|группа заинтересованных сторон|利益相关方|利益相关方群体"
    "|مجموعة أصحاب المصلحة",
    "role": "role|rôle|rol|papel|função|роль|角色|الدور",
    "region": "region|região|регион|地区|区域|المنطقة",
    "affiliation": "organisation|organization|organisation name|organization name|affiliation|company|employer"
    "|institution|structure level|structure levels|organisme|entreprise|employeur|organización|empresa|institución"
    "|empleador|entidad|organização|instituição|empregador|организация|компания|组织|机构|单位|工作单位|公司"
    "|المنظمة|المؤسسة|الجهة|جهة العمل|صاحب العمل",
    "language": "language|langue|idioma|língua|язык|语言|اللغة",
    "until": "until|term|term ends|term end|end of term|term until|mandat|fin du mandat|fin de mandat|jusqu'au"
    "|mandato|fin del mandato|hasta|fim do mandato|até|срок|срок полномочий|до|任期|任期至|المدة|نهاية الولاية|حتى",
    "admin": "admin",
    "groups": "groups",
    "active": "is active|active",
    "locked": "locked out|deactivated|deleted|banned|suspended|is bot|bot",
    "password": "default password|initial password|password",
}
"""What each column is called, in all our languages and in the exports of Loomio, OpenSlides and Slack."""
_COLUMNS: Final = {
    fold_case_and_accents(word): column for column, words in _HEADINGS.items() for word in words.split("|")
}
_INACTIVE: Final = frozenset(
    map(
        fold_case_and_accents,
        "deactivated|inactive|disabled|deleted|bot|banned|blocked|suspended|unsubscribed|bouncing"
        "|désactivé|désactivée|inactif|banni|suspendu|desactivado|desactivada|inactivo|bloqueado|suspendido"
        "|desativado|desativada|inativo|banido|suspenso|деактивирован|неактивен|заблокирован|бот"
        "|已停用|停用|已封禁|机器人|معطل|غير نشط|محظور".split("|"),
    )
)
ACCOUNT_STATUS_COLUMN: Final = "status"
"""A column that marks accounts which are not to be imported."""
IGNORED_COLUMN: Final = "ignore"
COLUMN_LABELS: Final = {
    IGNORED_COLUMN: Text("Ignore this column"),
    "stakeholder": Text("Stakeholder group"),
    "affiliation": Text("Organisation"),
    "region": Text("Region"),
    "role": Text("Role"),
    "name": Text("Name"),
    "first": Text("First name"),
    "last": Text("Last name"),
    "language": Text("Language"),
    "until": Text("End of term"),
}
"""The meanings that a person can give to a column."""
_UNUSED_EXPORT_HEADINGS: Final = {
    "user_email": "group group_id user user_id created_at accepted_at",
    "is_physical_person": "title member_number number vote_weight gender pronoun is_physical_person is_present"
    " saml_id comment",
    "billing_active": "status billing_active has_2fa has_sso userid expiration_timestamp",
}
"""The columns of Loomio, OpenSlides and Slack that need no question, by a heading that identifies each export."""
_MAX_QUOTED_LENGTH: Final = 30


@frozen
class UnknownColumn:
    """A column that has values, but whose heading does not say what they are."""

    index: int
    key: str
    """Its name in an answer: the heading in lower case or, if that is blank or repeated, its number from 1."""
    heading: str
    example: str
    choices: tuple[str, ...]
    """The meanings that no recognised column has."""
    meaning: str | None
    """None until it has a valid answer."""
    has_answer: bool


def find_column_for_heading(heading: str) -> str:
    """Return the column that a heading names, or an empty string."""
    return _COLUMNS.get(fold_case_and_accents(heading.replace("_", " ").replace("’", "'").strip(" *:")), "")


def is_inactive_account_status(value: str) -> bool:
    """Return whether a cell marks an account as deactivated, banned or a bot."""
    return fold_case_and_accents(value) in _INACTIVE


def is_header_row(cells: Sequence[str], below: Sequence[Sequence[str]]) -> bool:
    """Return whether a row is the heading of the rows below it.

    It is if it has known headings, or if it labels a column in which all those rows have an address.
    """
    labels = [cell for cell in cells if cell]
    if not labels or any("@" in label for label in labels):
        return False
    known_count = sum(bool(find_column_for_heading(label)) for label in labels)
    if known_count > 1 or known_count == len(cells) or find_column_for_heading(cells[0]) == "name":
        return True
    address_counts = (_count_addresses(below, index) for index, cell in enumerate(cells) if cell)
    address_count = max(address_counts) if len(labels) > 1 else 0
    return 2 * address_count > len(below) if known_count else address_count == len(below) > 1


def identify_columns(heading: Sequence[str], rows: Sequence[Sequence[str]]) -> tuple[str, ...]:
    """Return the meaning of each column, or an empty string for one that is not used."""
    columns = [find_column_for_heading(cell) for cell in heading]
    best = max(range(len(columns)), key=lambda index: (_count_addresses(rows, index), columns[index] == "address"))
    if _count_addresses(rows, best):
        values = [row[best] for row in rows if best < len(row) and row[best]]
        has_names = columns[best] == "name" and not all(map(EMAIL_PATTERN.fullmatch, values))
        columns = ["" if column == "address" else column for column in columns]
        columns[best] = "name" if has_names else "address"
    for index, column in enumerate(columns):
        is_repeated = column in columns[:index] and column not in ("password", "locked")
        if not column or is_repeated:
            is_status = any(is_inactive_account_status(row[index]) for row in rows if index < len(row))
            columns[index] = ACCOUNT_STATUS_COLUMN if is_status else ""
    return tuple(columns)


def list_unknown_columns(
    heading: Sequence[str], rows: Sequence[Sequence[str]], columns: Sequence[str], answers: str
) -> list[UnknownColumn]:
    """List the columns to ask about, with the meanings that they have been given.

    Args:
        heading: The cells of the heading.
        rows: The cells below it.
        columns: The result of `identify_columns`.
        answers: A list such as "Sector=stakeholder | Phone=ignore". A later answer replaces an earlier one.
    """
    pairs = (answer.rpartition("=") for answer in split_list(answers))
    meanings = {_make_key(name): find_column_for_heading(word) or _make_key(word) for name, _, word in pairs}
    keys = [_make_key(cell) for cell in heading]
    unused = {word for key in keys for word in _UNUSED_EXPORT_HEADINGS.get(key, "").split()}
    choices = tuple(meaning for meaning in COLUMN_LABELS if meaning not in columns)
    unknown: list[UnknownColumn] = []
    for index, column in enumerate(columns):
        example = next((row[index] for row in rows if index < len(row) and row[index]), None)
        if column or example is None or keys[index] in unused:
            continue
        key = keys[index] if keys[index] and keys.count(keys[index]) == 1 else str(index + 1)
        meaning = meanings.get(key)
        is_taken = meaning != IGNORED_COLUMN and any(other.meaning == meaning for other in unknown)
        unknown.append(
            UnknownColumn(
                index,
                key,
                heading[index][:_MAX_QUOTED_LENGTH] or key,
                example[:_MAX_QUOTED_LENGTH],
                choices,
                meaning if meaning in choices and not is_taken else None,
                has_answer=key in meanings,
            )
        )
    return unknown


def _make_key(text: str) -> str:
    return re.sub(r"\W+", "_", fold_case_and_accents(text)).strip("_")[:_MAX_QUOTED_LENGTH].strip("_")


def _count_addresses(rows: Sequence[Sequence[str]], index: int) -> int:
    """Count different addresses, so that a column such as "Invited by" is not taken for the members' own."""
    cells = (row[index] for row in rows if index < len(row) and "@" in row[index])
    return len({match[1].casefold() for cell in cells if (match := EMAIL_PATTERN.search(cell))})
