"""A script that covers a French-speaking group's whole life, over one month."""

MONTH = """
ana: /group create "Eau et forêts" language:fr zone:Paris rules:balanced
ana: /join communauté technique
ben: /join société civile
chloe: /join pouvoirs publics
dia: /join secteur privé
eva: /join société civile
gil: /join secteur privé role:observer
ana: /member role @ben animation
ana: /member role @eva animation
ana: /group settings public:oui
ana: /help
ana: /help away
ana: /help poll
ana: /help majorité
ana: /manage
ana: /group list
ana: /group show
ana: /charter show
ana: /charter show all:oui
ana: /charter show preset:consent
ana: /settings
ana: /settings language:fr
ana: /member list
chloe: /disclose "Je conseille deux fournisseurs"
dia: /member show

# Votes
ben: /poll "Envoyer le rapport ?" vendredi
chloe: press "Oui" on P-1
chloe: /vote P-1 non "trop tôt"
dia: press "Abstention" on P-1
ben: press "Détails" on P-1
ben: /poll P-1 voters
ben: /poll P-1 edit "Envoyer le rapport lundi ?" confirmed:yes
chloe: /inbox
chloe: press "Oui" on P-1
ben: /poll P-1 remind
ben: /poll "Où se réunir ?" Nairobi, Genève, Lima closes:vendredi
eva: press "Genève" on P-2
ben: /poll "Quels jours ?" lundi, mardi, jeudi method:approval closes:vendredi
eva: press "Choisir des options" on P-3
eva: /vote P-3 lundi, jeudi
ben: /poll "Dans quel ordre ?" Prix, Accès, Écoles method:ranked closes:vendredi
eva: press "Classer les options" on P-4
eva: /vote P-4 Accès, Prix
ben: /poll "Quel sujet ?" Prix, Accès, Écoles method:score closes:vendredi
eva: press "Saisir les notes" on P-5
eva: /vote P-5 5 0 3
ben: /poll "Quand ?" "5 janvier 14:00", "6 janvier 23:00" method:availability closes:vendredi
eva: press "Choisir des horaires" on P-6
eva: /vote P-6 1
ben: /poll "Qui anime ?" Ben, Eva votes:secret closes:vendredi
eva: press "Eva" on P-7
ben: /poll "Adopter le plan ?" method:consent binding:non closes:vendredi
chloe: press "D’accord" on P-8
dia: press "Je reste en retrait" on P-8
ben: /poll "À main levée ?" A, B votes:secret closes:vendredi
eva: /vote P-9 A
ben: /poll "Quelle gradation ?" Pour, Réservé, Contre closes:vendredi
eva: /vote P-10 3
ben: /poll "Quel appui ?" Fort, Faible closes:vendredi
eva: /vote P-11 2
ben: /poll "Par collège ?" threshold:"2/3 each" closes:vendredi
ben: /poll P-12 cancel "question posée trop tôt"
ben: /call "Adopter le budget" vendredi
ben: /poll "Adopter la charte ?" method:rough-consensus closes:vendredi
chloe: /vote P-14 oui
eva: /vote P-14 oui
ben: /poll list
ben: /vote

# Objections
eva: press "Je m’oppose" on P-8
eva: /object P-8 "Les îles manquent"
ben: /inbox
ben: /objection respond O-1 "La partie 2 les nomme" changes
eva: /inbox
eva: press "Maintenir"
chloe: /object O-1 support confirmed:yes
ana: /object O-1 overrule "Le budget le prévoit"
dia: /object P-14 "Trop cher"
dia: /object O-2 withdraw
dia: /object P-13 "Coût inconnu" kind:concern
eva: /poll P-8

# Actions, rappels, absences
ana: /action "Réserver la salle" @chloe vendredi
ana: /action "Traduire le résumé" @ben
chloe: /action A-1 done "Salle 4"
chloe: /undo confirmed:yes
ben: /action A-2 decline
ana: /action A-2 to @dia
ana: /action A-2 until vendredi
ana: /action A-2 cancel
ana: /action A-2 reopen
ana: /action
ana: /remind vendredi "envoyer le rapport"
ana: /remind "chaque lundi 9:00" "réunion" group
ana: /reminder list
dia: /away vendredi

# Rotation
ana: /rotation create "animation" "chaque lundi"
ana: /rotation show
ana: /rotation show R-1 section:order
+1d
+2d
+4d
ana: /inbox
ben: /inbox

# Résultats
ana: /poll P-1
ana: /poll P-1 votes
ana: /poll P-1 minutes
ana: /poll P-4 file
ana: /poll P-5
ana: /poll P-6 minutes
ana: /poll P-7
ana: /poll P-8
ana: /poll P-10
eva: /inbox
eva: /outcome P-14 "pas de consensus" "Une seule réserve"
dia: /outcome P-14 challenge "Le prix est trop haut"
eva: /decision respond D-1 "Le budget suffit"
dia: /inbox
dia: /outcome P-14 appeal "Baisser le prix"
ana: /appeal decide D-1 confirmed "Tous les avis ont été pesés"
dia: /decision minority D-1 "Nous aurions attendu"
ana: /decision list
ana: /poll P-14
+1w
ana: /digest show
ana: /report show
ana: /digest schedule "chaque mardi 10:00"

# Erreurs
ben: /pol
ben: /help xyz
ben: /poll "Se revoir ?" asap
ben: /poll "Se revoir ?" hier
ben: /poll "Se revoir ?" la semaine prochaine
ben: /poll "Se revoir ?" vendredi
ben: /poll "Se revoir ?" vendredi
ben: /vote P-1 oui
ben: /vote P-15 peut-être
ben: /vote P-99 oui
ben: /action "x" @zoe
ben: /member role @eva chef
ben: /member role @eva coordination
ben: /remind "jamais de la vie" "x"
zoe: press "Oui" on P-15
zoe: /vote P-15 oui

# Registre, données, fin
ana: /audit show
ana: /audit verify
ana: /privacy
ana: /group channel
ana: /account link
eva: /member leave
dia: /privacy erase
dia: press "Effacer mes données"
ben: /poll P-15 cancel "fini"
ana: /group close "Le rapport est publié"
ana: press "Clore le groupe"
"""
PAGES = ("/convenor", *(f"/eau-et-forets{page}" for page in ("", "/polls", "/decisions", "/audit", "/P-15")))
"""The group's public pages."""
