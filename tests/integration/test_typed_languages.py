"""Users can type commands in their own language, even in an English-speaking group."""

import pytest

from tests.support.harness import World

INPUT_BY_LANGUAGE = {
    "es": (
        '/poll "¿Nos reunimos?" viernes 17:00', "sí", "en contra", "me abstengo",
        '/tarea "Enviar el informe" @ben para el lunes', '/recuerda mañana a las 9 "llamar al banco"',
        "/away del 10 al 20 de diciembre", "sociedad civil",
    ),
    "pt": (
        '/poll "Reunimo-nos?" sexta às 17h', "sim", "não", "me abstenho",
        '/tarefa "Enviar o relatório" @ben até segunda', '/lembrar amanhã às 9h "reunião no banco"',
        "/away de 10 a 20 de dezembro", "sociedade civil",
    ),
    "ru": (
        '/poll "Встречаемся?" в пятницу в 17:00', "да", "против", "воздерживаюсь",
        '/задача "Отправить отчёт" @ben в понедельник', '/напомни завтра в 9 утра "позвонить в банк"',
        "/away с 10 по 20 декабря", "гражданское общество",
    ),
    "ar": (
        '/poll "هل نجتمع؟" الجمعة الساعة 5 مساء', "نعم", "ضد", "أمتنع",
        '/مهمة "إرسال التقرير" @ben يوم الاثنين', "/ذكرني غدا الساعة 9 صباحا أن أتصل بالبنك",
        "/away من 10 إلى 20 ديسمبر", "المجتمع المدني",
    ),
    "zh": (
        '/poll "见面吗？" 周五17:00截止', "赞成", "反对", "弃权",
        '/任务 "发送报告" @ben 周一', "/提醒我 明天上午9点 要 打电话",
        "/away 12月10日到12月20日", "民间社会",
    ),
}  # fmt: skip


@pytest.mark.parametrize("language", INPUT_BY_LANGUAGE)
async def test_everyday_commands_are_understood_in_each_language(world: World, language: str) -> None:
    poll, yes, no, abstain, action, remind, away, society = INPUT_BY_LANGUAGE[language]
    ana, ben, chloe = world.get_actors("ana", "ben", "chloe")
    await ana.send('/group create "Tea"')
    await ana.send("/join government")
    await ben.send("/join private sector")
    assert "Your stakeholder group is civil society" in (await chloe.send(f"/join {society}")).text
    assert "Fri 4 Dec, 17:00" in (await ana.send(poll)).get_post()
    for actor, text, expected in ((ana, yes, "Yes"), (ben, no, "No"), (chloe, abstain, "Abstain")):
        assert f"You voted {expected}" in (await actor.send(f"/vote P-1 {text}")).text
    assert "is due Mon 7 Dec. ben will" in (await ana.send(action)).text
    assert "Reminder set for Wed 2 Dec, 09:00" in (await ana.send(remind)).text
    assert "away from Thu 10 Dec until Sun 20 Dec" in (await ben.send(away)).text


async def test_spanish_group_is_understood_from_its_first_command(world: World) -> None:
    """No language has been configured yet, so the first line must be parsed in all of them."""
    ana, ben = world.get_actors("ana", "ben")
    assert "Ciudad de México" in (await ana.send('/group create "Agua" idioma:es zona:"Ciudad de México"')).text
    for actor in (ana, ben):
        await actor.send("/join sociedad civil")
    for text, expected in (
        ("el 15 de cada mes", "cada mes, el 15,"),
        ("de lunes a viernes a las 9", "de lunes a viernes a las 09:00"),
        ("el martes 15 de diciembre a las 10 de la mañana", "mar, 15 dic, 10:00"),
    ):
        assert expected in (await ana.send(f'/remind {text} "Acta"')).text
    reminder = await ana.send('/remind "Acta" todos los lunes a:grupo')
    assert "Recordatorio de grupo" in reminder.text
    assert "cada lunes" in reminder.text
    await ana.send(
        '/remind viernes 5 "Acta"', expect="refusal"
    )  # The 5th is a Saturday, and "5" must not be read as an hour on Friday.
    await ana.send('/poll "¿Vamos?" viernes')
    await ana.send("/vote P-1 sí")
    await ben.send("/vote P-1 sí")
    # "lista" must not be read as "ready", which would close the poll.
    assert "Votaciones de Agua" in (await ana.send("/poll lista")).text
    await ben.send("/away viernes")
    await ben.send("/away ya volví")


async def test_arabic_punctuation_parameters_and_weekends_are_understood(world: World) -> None:
    ana, ben, _ = world.get_actors("ana", "ben", "eva")
    await ana.send('/group create "Tea" zone:الرباط')
    await ana.send("/join government")
    await ben.send("/join civil society")
    for line, expected in (
        ('/poll "أين نجتمع؟" "فندق النيل، القاهرة"، "الرباط"', "فندق النيل، القاهرة\u2069  [2] \u2068الرباط"),
        ('/meet "الخميس 14:00، الأحد 10:00"', "1. Thu 3 Dec, 14:00\n2. Sun 6 Dec, 10:00"),
        ("/meet الخميس 16:00 المدة:ساعة", "Thu 3 Dec, 16:00"),
        ("/away منذ:الأحد حتى:الخميس", "You are away from Sun 6 Dec until Thu 10 Dec."),
        ('/action "حجز القاعة" من:@ben الموعد:الجمعة', "ben and due Fri 4 Dec"),
        ("/member import @eva، المجتمع المدني", "eva"),
        ("/settings اللغة:عربي", "العربية"),
    ):
        result = await ana.send(line)
        assert expected in "\n".join((result.text, *result.posts)), (line, result.text)
    await ana.send("/settings zone:القاهرة")
    assert "الجمعة والسبت" in (await ana.send("/settings")).text  # The weekend in Egypt.
    assert "من الأحد إلى الخميس" in (await ana.send('/remind "كل يوم عمل" "السجل"')).text
