/* de.js -- German, translated by a language model. Sorted by English text. */

/** @type {import('./i18n.js').Catalogue} */
export default {
    '/{name} is not a command in this chat.': 'Hier gibt es keinen Befehl /{name}.',
    '[no text]': '[kein Text]',
    'A bot is a program that reads and sends messages like any other user. Copy its token, which is shown only once, and add the bot to groups by name. To remove a bot, open a direct message with it and go to its profile.':
        'Ein Bot ist ein Programm, das liest und schreibt wie ein Mensch. Er braucht sein Token, das nur einmal gezeigt wird, und wird Gruppen über seinen Namen hinzugefügt. Entfernen lässt er sich in den Details eines Chats mit ihm.',
    'A group that anyone can join cannot be encrypted.':
        'Eine Gruppe, der alle beitreten können, lässt sich nicht verschlüsseln.',
    'A message from before you joined': 'Eine Nachricht von vor deinem Beitritt',
    'A new device ({name}) can now read your encrypted chats.':
        'Ein neues Gerät ({name}) kann jetzt deine verschlüsselten Chats lesen.',
    'A new device ({name}) wants to read your encrypted chats. Is it yours?':
        'Ein neues Gerät ({name}) möchte deine verschlüsselten Chats lesen. Gehört es dir?',
    'A passkey lets you log in with your fingerprint, face or device PIN.':
        'Mit einem Passkey meldest du dich mit Fingerabdruck, Gesicht oder dem Code deines Geräts an.',
    'A URL that starts with https://': 'Eine Adresse, die mit https:// beginnt',
    About: 'Info',
    'Accept': 'Annehmen',
    'Accept new identity': 'Neue Identität akzeptieren',
    'Active invitations': 'Offene Einladungen',
    Activities: 'Aktivitäten',
    Add: 'Hinzufügen',
    'Add a passkey': 'Passkey hinzufügen',
    'Add a webhook': 'Webhook hinzufügen',
    'Add someone by name or ID': 'Name oder ID hinzufügen',
    'added by the server': 'vom Server hinzugefügt',
    'Added {on} to the cluster': 'Hat {on} zum Cluster hinzugefügt',
    'Added {time}': 'Hinzugefügt: {time}',
    admin: 'Admin',
    All: 'Alle',
    'All messages': 'Alle Nachrichten',
    'Allow mentions such as @channel': 'Erwähnungen wie @channel erlauben',
    'Allow posting': 'Schreiben erlauben',
    'Allowed users to see everyone': 'Lässt alle einander sehen',
    'An administrator has muted you.': 'Ein Administrator hat dich stummgeschaltet.',
    'An edit of this message cannot be decrypted':
        'Eine Änderung dieser Nachricht kann nicht entschlüsselt werden',
    'An encrypted group can have at most {most} members.':
        'Eine verschlüsselte Gruppe kann höchstens {most} Mitglieder haben.',
    'An exact phrase': 'Eine genaue Wortfolge',
    'an operator': 'ein Betreiber',
    'Animals and nature': 'Tiere und Natur',
    'Another app is using your microphone.': 'Ein anderes Programm benutzt das Mikrofon.',
    'Another browser has connected as this device. Your unsent messages are still saved in this browser.':
        'Ein anderer Browser hat sich als genau dieses Gerät verbunden. Was du noch nicht gesendet hattest, ist weiter in diesem Browser.',
    Answer: 'Annehmen',
    'Answer with video': 'Mit Kamera annehmen',
    'Answered on another device.': 'Auf einem anderen Gerät angenommen.',
    'Anyone can find and join this group': 'Alle können sie finden und beitreten',
    'Anyone who opens this link can log in as {who}. Do not share it with anyone else.':
        'Wer diesen Link öffnet, ist von da an {who}: Gib ihn niemand anderem.',
    Appearance: 'Darstellung',
    'Approve a new device': 'Neues Gerät freigeben',
    'as administrators': 'als Administratoren',
    'as guests': 'als Gäste',
    'Ask {name} to open Parley and accept your request. You need to be together, or on a call where you recognize each other.':
        'Bitte {name}, Parley zu öffnen und deine Anfrage anzunehmen. Ihr müsst am selben Ort sein oder in einem Anruf, in dem ihr euch erkennt.',
    'Attach files': 'Dateien anhängen',
    Attachments: 'Dateien zum Senden',
    'Audit events': 'Vorgänge',
    'Audit log': 'Wer was getan hat',
    Automatic: 'Automatisch',
    away: 'abwesend',
    'Back': 'Zurück',
    'Back to chats': 'Zurück zu den Chats',
    'Back to settings': 'Zurück zu den Einstellungen',
    Ban: 'Sperren',
    Banned: 'Gesperrt',
    'Banned users': 'Wer gesperrt ist',
    'Banned users cannot join or be added.': 'Sie können weder beitreten noch hinzugefügt werden.',
    'Became a regular member {how}': 'Wurde wieder normales Mitglied: {how}',
    'Became an administrator {how}': 'Wurde Administrator: {how}',
    'Become owner': 'Gruppe übernehmen',
    'Become the owner of this group? This is only possible if {who} has been deactivated.':
        'Eigentümer werden? Das geht, wenn das Konto von {who} deaktiviert ist.',
    'Before, after or during a year, month or day': 'Vor, nach oder in einem Jahr, Monat oder Tag',
    Block: 'Blockieren',
    'Block {who}? You will not be able to send each other direct messages. They will not be notified.':
        '{who} blockieren? Dann kann hier keiner von euch mehr schreiben. Die andere Person erfährt es nicht.',
    Bold: 'Fett',
    bot: 'Bot',
    Bots: 'Bots',
    'Browsers allow microphone and camera access only on secure pages. Open this page over HTTPS, or at localhost on the server itself.':
        'Browser geben Mikrofon und Kamera nur für sichere Seiten frei: Öffne diese Seite über https oder auf diesem Rechner als localhost.',
    busy: 'besetzt',
    'by an operator': 'vom Betreiber',
    'by {who}': 'von {who}',
    Call: 'Anruf',
    'Call declined.': 'Abgelehnt.',
    'Call ended.': 'Anruf beendet.',
    '{call}, {how}': '{call}, {how}',
    Camera: 'Kamera',
    'Can read encrypted chats': 'Kann verschlüsselte Chats lesen',
    Cancel: 'Abbrechen',
    'Cannot reach the server.': 'Der Server ist nicht erreichbar.',
    'Cannot read encrypted chats': 'Kann verschlüsselte Chats nicht lesen',
    'Change your password too.': 'Ändere auch dein Passwort.',
    Chat: 'Chat',
    '{chat} is not encrypted, so the server can read the copy. Forward it anyway?':
        '{chat} ist nicht verschlüsselt, der Server kann die Kopie also lesen. Trotzdem weiterleiten?',
    'Chat type': 'Art',
    Chats: 'Chats',
    'Check that both devices show the same emoji in the same order.':
        'Prüfe, ob beide Geräte dieselben Emojis in derselben Reihenfolge zeigen.',
    'Choose a new password. This will log you out of other browsers and remove your passkeys.':
        'Wähle ein neues Passwort. Andere Browser werden abgemeldet, und Passkeys dieses Kontos gelten nicht mehr.',
    'Choose a username and password for your next login.':
        'Lege fest, womit du dich nächstes Mal anmeldest.',
    'Choose a username, or use your email address':
        'Womit du dich anmeldest: ein Name oder deine Mailadresse',
    'Choose one person for a direct message.': 'Ein Einzelchat ist mit einer Person.',
    'Choose “Scan QR code” on one device and point it at the other, or compare emoji.':
        'Wähle auf einem Gerät „QR-Code scannen“ und richte es auf das andere, oder vergleiche Emojis.',
    Close: 'Schließen',
    'Close the current dialog or panel': 'Schließen, was oben liegt',
    'Close the report about {who}': 'Meldung über {who} schließen',
    'Closed {on}': 'Hat {on} geschlossen',
    Code: 'Code',
    'Code scanned. Confirm on the other device.': 'Code gescannt. Bestätige auf dem anderen Gerät.',
    'Compare emoji': 'Emojis vergleichen',
    'Confirm': 'Bestätigen',
    'Confirm that it is you to read and send encrypted messages on this device.':
        'Bestätige, dass du es bist, um auf diesem Gerät verschlüsselte Nachrichten zu lesen und zu senden.',
    'Confirm your email address': 'Mailadresse bestätigen',
    'Connect to the server to decrypt these messages.':
        'Verbinde dich mit dem Server, um diese Nachrichten zu entschlüsseln.',
    connected: 'verbunden',
    'Connecting…': 'Verbinden…',
    'Connection lost. Reconnecting…': 'Verbindung verloren, neuer Versuch…',
    Continue: 'Weiter',
    'Continue as {who}': 'Als {who} weitermachen',
    'Continue only if the other device is yours and in front of you.':
        'Fahre nur fort, wenn das andere Gerät dir gehört und vor dir liegt.',
    Copied: 'Kopiert',
    Copy: 'Kopieren',
    'Copy code': 'Code kopieren',
    'Copy it manually': 'Bitte von Hand kopieren',
    'Copy link': 'Link kopieren',
    'Copy text': 'Text kopieren',
    'Could not access your camera.': 'Der Browser gibt dieser Seite keine Kamera.',
    'Could not add {who}: {why}': '{who} konnte nicht hinzugefügt werden: {why}',
    'Could not join: {why}': 'Beitritt nicht möglich: {why}',
    'Could not load emoji. Try again in a minute.':
        'Die Emoji können gerade nicht geladen werden. Versuche es in einer Minute noch einmal.',
    'Could not read {name}.': '{name} kann nicht gelesen werden.',
    'Create another account': 'Weiteres Konto erstellen',
    'Create bot': 'Bot anlegen',
    'Create group': 'Gruppe erstellen',
    'Create link': 'Link erstellen',
    'Created a backup': 'Hat eine Sicherung gemacht',
    'Created a password reset link for {on}':
        'Hat einen Link erstellt, mit dem {on} ein neues Passwort setzt',
    'Created an account for {on}': 'Hat ein Konto für {on} angelegt',
    'Created the bot {how}': 'Hat den Bot {how} angelegt',
    'Current password': 'Altes Passwort',
    Dark: 'Dunkel',
    '{date}, {time}': '{date}, {time}',
    'Days until it expires': 'Für wie viele Tage',
    'Deactivated {on}': 'Hat {on} deaktiviert',
    Decline: 'Ablehnen',
    declined: 'abgelehnt',
    'Decrypting…': 'Wird entschlüsselt…',
    Delete: 'Löschen',
    'Delete this message for everyone?': 'Diese Nachricht für alle löschen?',
    Delivered: 'Zugestellt',
    'Delivered, not read yet': 'Zugestellt, noch nicht gelesen',
    Devices: 'Geräte',
    'Direct message': 'Einzelchat',
    Discard: 'Nicht senden',
    'Do not disturb for 1 hour': 'Eine Stunde nicht stören',
    'Do not disturb for 8 hours': '8 Stunden nicht stören',
    'Do not disturb until {time}': 'Nicht stören bis {time}',
    'do not disturb until {time}': 'nicht stören bis {time}',
    'Do not disturb until tomorrow morning': 'Bis morgen früh nicht stören',
    'Do this if someone else may have one of your devices. You will get new keys and keep your message history.':
        'Tu das, wenn jemand anderes eines deiner Geräte haben könnte. Du bekommst neue Schlüssel und behältst deinen Verlauf.',
    'Do this if someone else may have your recovery key or one of your devices. You will get new keys and keep your message history.':
        'Tu das, wenn jemand anderes deinen Wiederherstellungsschlüssel oder eines deiner Geräte haben könnte. Du bekommst neue Schlüssel und behältst deinen Verlauf.',
    'Do this only if you have lost all your devices and your recovery key. You will get new keys, and you will never be able to read your earlier encrypted messages again.':
        'Tu das nur, wenn du alle Geräte und deinen Wiederherstellungsschlüssel verloren hast. Du bekommst neue Schlüssel und kannst deine bisherigen verschlüsselten Nachrichten nie wieder lesen.',
    'Do this only if you have lost all your devices. You will get new keys, and you will never be able to read your earlier encrypted messages again.':
        'Tu das nur, wenn du alle Geräte verloren hast. Du bekommst neue Schlüssel und kannst deine bisherigen verschlüsselten Nachrichten nie wieder lesen.',
    'Does the other device say “Code scanned”?': 'Zeigt das andere Gerät „Code gescannt“ an?',
    'Done': 'Fertig',
    Download: 'Herunterladen',
    'Draft: {text}': 'Entwurf: {text}',
    Edit: 'Bearbeiten',
    'Edit your last message (when the message box is empty)':
        'Letzte Nachricht bearbeiten, solange du nichts schreibst',
    edited: 'bearbeitet',
    'Editing message': 'Nachricht bearbeiten',
    'Either word, phrase or filter': 'Eines der Wörter, eine der Wortfolgen oder einer der Filter',
    'Email a digest to {to} after 1 hour away':
        'Nach einer Stunde Abwesenheit eine Übersicht an {to} mailen',
    'Email address': 'E-Mail-Adresse',
    Emoji: 'Emoji',
    'Enable desktop notifications': 'Über neue Nachrichten benachrichtigen',
    'Encrypted chats are unavailable': 'Verschlüsselte Chats sind nicht verfügbar',
    'Encrypted chats were not searched.': 'Verschlüsselte Chats wurden nicht durchsucht.',
    'Encrypted chats work only on secure pages. Open Parley at an address that starts with https://, or ask your administrator for one.':
        'Verschlüsselte Chats funktionieren nur auf sicheren Seiten. Öffne Parley unter einer Adresse, die mit https:// beginnt, oder frag deine Administration danach.',
    'Encrypted from here on': 'Ab hier verschlüsselt',
    'Encrypted message': 'Verschlüsselte Nachricht',
    'Encryption': 'Verschlüsselung',
    'Encryption could not start. Check your connection, then reload the page.':
        'Die Verschlüsselung konnte nicht starten. Prüfe deine Verbindung und lade die Seite neu.',
    'Encryption details': 'Details zur Verschlüsselung',
    'Encryption failed ({reason}). Reload the page and try again.':
        'Die Verschlüsselung ist fehlgeschlagen ({reason}). Lade die Seite neu und versuche es erneut.',
    'Encryption is not set up for {names}. Ask them to open Parley once, then try again.':
        'Für {names} ist keine Verschlüsselung eingerichtet. Bitte darum, Parley einmal zu öffnen, und versuche es dann erneut.',
    'Encryption turned on': 'Verschlüsselung eingeschaltet',
    'End-to-end encrypted': 'Ende-zu-Ende-verschlüsselt',
    'End-to-end encryption': 'Ende-zu-Ende-Verschlüsselung',
    'Enter a group name.': 'Die Gruppe braucht einen Namen.',
    'Enter at most {n} characters.': 'Das ist zu lang: höchstens {n} Zeichen.',
    'Enter the recovery key that you saved when you set up encrypted chats.':
        'Gib den Wiederherstellungsschlüssel ein, den du beim Einrichten verschlüsselter Chats gespeichert hast.',
    'Enter your email address, or a username that does not mix alphabets.':
        'Wähle zum Anmelden einen Namen mit Buchstaben eines einzigen Alphabets oder deine E-Mail-Adresse.',
    'Enter your recovery key to confirm that you have saved it.':
        'Gib deinen Wiederherstellungsschlüssel ein, um zu bestätigen, dass du ihn gespeichert hast.',
    'Erased {on}': 'Hat {on} gelöscht',
    'everyone in this chat': 'alle hier',
    'Exclude a word, phrase or filter': 'Ein Wort, eine Wortfolge oder einen Filter ausschließen',
    Expand: 'Größer',
    'Export': 'Exportieren',
    'Export chat': 'Chat exportieren',
    'Export chat…': 'Chat exportieren…',
    'Exported all chats': 'Hat alle Chats exportiert',
    'Exported data for {on}': 'Hat die Daten von {on} exportiert',
    'Exported {on}': 'Hat {on} exportiert',
    'File unavailable': 'Diese Datei ist gerade nicht zu haben.',
    Files: 'Dateien',
    'Filter chats': 'Anzeigen',
    'Finalized an upgrade': 'Ist bei einer neueren Version geblieben',
    'Finishing…': 'Wird abgeschlossen…',
    Flags: 'Flaggen',
    'Follow this thread': 'Diesem Thread folgen',
    'Followed threads': 'Threads, denen du folgst',
    'Food and drink': 'Essen und Trinken',
    'For 1 hour': 'Eine Stunde',
    'For 8 hours': '8 Stunden',
    'For {n} people, expires {time}': {
        one: 'Für {n} Person, bis {time}',
        other: 'Für {n} Personen, bis {time}',
    },
    'Forgot your password?': 'Passwort vergessen?',
    'Forward': 'Weiterleiten',
    'Forward to': 'Weiterleiten an',
    'Forwarded': 'Weitergeleitet',
    'Forwarded from {who}': 'Weitergeleitet von {who}',
    'Forwarded to {chat}.': 'An {chat} weitergeleitet.',
    'Forward…': 'Weiterleiten…',
    From: 'Von',
    'Go to an incoming call': 'Zu einem Anruf, der klingelt',
    'Go to pinned message': 'Zur angepinnten Nachricht',
    Group: 'Gruppe',
    'Group call': 'Gruppenanruf',
    'Group name': 'Name der Gruppe',
    'Group settings': 'Einstellungen der Gruppe',
    Groups: 'Gruppen',
    'Groups to join': 'Gruppen zum Beitreten',
    'Guests see only the groups they are added to and the people in them.':
        'Gäste sehen nur die Gruppen, zu denen sie hinzugefügt wurden, und deren Mitglieder.',
    'Hang up': 'Auflegen',
    'Hide until the next message': 'Bis zur nächsten Nachricht ausblenden',
    'I already have an account': 'Ich habe ein Konto',
    'I cannot use any of these': 'Ich kann nichts davon verwenden',
    'I no longer have it': 'Ich habe keinen Zugriff mehr darauf',
    'Identity changed': 'Identität geändert',
    'identity changed': 'Identität geändert',
    'If you have lost a device, report it so that it cannot read new messages.':
        'Wenn du ein Gerät verloren hast, melde es, damit es keine neuen Nachrichten lesen kann.',
    'If you log out now, you may never be able to read your encrypted messages again. To keep them, save a recovery key first.':
        'Wenn du dich jetzt abmeldest, kannst du deine verschlüsselten Nachrichten vielleicht nie wieder lesen. Um sie zu behalten, speichere zuerst einen Wiederherstellungsschlüssel.',
    'If you lose your devices, you need this key to read your encrypted messages. Keep it somewhere safe, such as a password manager. Nobody can recover it for you.':
        'Wenn du deine Geräte verlierst, brauchst du diesen Schlüssel, um deine verschlüsselten Nachrichten zu lesen. Bewahre ihn sicher auf, etwa in einem Passwortmanager. Niemand kann ihn für dich wiederherstellen.',
    'If you used the same login link here, you will need a new link afterward.':
        'Wenn du hier denselben Anmeldelink verwendet hast, brauchst du danach einen neuen.',
    'If {address} is the confirmed email address of an account, we have sent it a link. The link expires in 1 hour.':
        'Wenn sich jemand mit {address} anmeldet und die Adresse bestätigt hat, ist ein Link dorthin unterwegs. Er gilt eine Stunde.',
    'If you log out a device, you will need a new login link to use it.':
        'Wenn du hier ein Gerät abmeldest, braucht es einen neuen Link.',
    'If you log out a device, you will need to log in again to use it.':
        'Wenn du hier ein Gerät abmeldest, musst du dich dort neu anmelden.',
    'Imported an archive of {how}': 'Hat ein Archiv von {how} importiert',
    'In an encrypted chat, only the members’ devices can read messages. This feature is a preview.':
        'In einem verschlüsselten Chat können nur die Geräte der Mitglieder Nachrichten lesen. Diese Funktion ist eine Vorschau.',
    'In this call': 'In diesem Anruf',
    'Incoming call': 'ruft dich an',
    'Incoming call. {why}': 'ruft dich an. {why}',
    'Incoming video call': 'ruft dich per Video an',
    'Incorrect username or password.': 'Name oder Passwort ist falsch.',
    'Insert an emoji by name': 'Emoji nach seinem Namen',
    'Invite as guests': 'Als Gäste einladen',
    'Invite others': 'Andere einladen',
    'Invite people': 'Leute einladen',
    'Invite people to {group}': 'Leute zu {group} einladen',
    'Invite with a link': 'Leute per Link einladen',
    'Invited people to {on}: {how}': 'Hat Leute in {on} eingeladen: {how}',
    'Invited people: {how}': 'Hat Leute eingeladen: {how}',
    'It can no longer connect. Contact your administrator.':
        'Es darf sich nicht mehr verbinden. Frag, wer diesen Server betreibt.',
    'It has expired or has already been used. If you used it yourself, log in. Otherwise, ask for a new link.':
        'Sie wurde schon benutzt oder ist zu alt. Hast du sie selbst benutzt, melde dich an; sonst bitte um einen neuen Link.',
    'It has expired or has already been used. Log in with the password you chose, or ask for a new link.':
        'Er wurde schon benutzt oder ist zu alt. Melde dich mit deinem neuen Passwort an oder bitte um einen neuen Link.',
    Italic: 'Kursiv',
    Join: 'Beitreten',
    'Join {group}': '{group} beitreten',
    'Jump to latest': 'Zu den neuesten springen',
    'Keep current account': 'Weiter wie bisher',
    'Keyboard shortcuts': 'Tasten',
    Language: 'Sprache',
    'last seen {date}': 'zuletzt online am {date}',
    'last seen just now': 'gerade eben online',
    'last seen {n} min ago': 'vor {n} Min. online',
    'last seen today at {time}': 'zuletzt online heute um {time}',
    'last seen yesterday at {time}': 'zuletzt online gestern um {time}',
    'last used around {date}': 'zuletzt benutzt um den {date}',
    'Last used {time}': 'Zuletzt verwendet: {time}',
    Leave: 'Verlassen',
    'Leave call': 'Anruf verlassen',
    'Leave group': 'Gruppe verlassen',
    'Leave this group? You will no longer receive its messages.':
        'Diese Gruppe verlassen? Du bekommst dann keine Nachrichten mehr von ihr.',
    'Let {who} read the messages from before they joined? This cannot be undone.':
        'Darf {who} die Nachrichten von vor dem Beitritt lesen? Das lässt sich nicht rückgängig machen.',
    Light: 'Hell',
    'Limited users to seeing people who share a group with them':
        'Lässt nur sehen, mit wem man eine Gruppe teilt',
    Link: 'Link',
    'Link account': 'Firmenkonto verknüpfen',
    'Link an account to also log in with single sign-on. You will choose the account on your provider’s login page.':
        'Auch mit deinem Firmenkonto kannst du dich hier anmelden. Du wählst es auf einer Seite deiner Firma.',
    'Linked the single sign-on account {how}': 'Hat das Firmenkonto {how} verknüpft',
    'Loading your chats…': 'Deine Chats werden geladen…',
    'Loading…': 'Wird geladen…',
    'Local time': 'Ortszeit',
    'Log in': 'Anmelden',
    'Log in to confirm your email address.': 'Melde dich an, um deine Mailadresse zu bestätigen.',
    'Log in to continue.': 'Melde dich an.',
    'Log out': 'Abmelden',
    'Log out all devices': 'Überall abmelden',
    'Log out all other devices': 'Überall sonst abmelden',
    'Log out anyway': 'Trotzdem abmelden',
    'Log out {name}': '{name} abmelden',
    'Log out on all devices, including this one?': 'Auf allen Geräten abmelden, auch auf diesem?',
    'Logged in {how}': 'Hat sich angemeldet: {how}',
    'Logged in: {time}': 'Angemeldet: {time}',
    'Logged-in devices': 'Wo du angemeldet bist',
    'Logging out will delete your drafts and unsent messages.':
        'Was du geschrieben, aber nicht gesendet hast, wird beim Abmelden gelöscht.',
    'Login and password': 'Anmeldename und Passwort',
    'Lost or stolen device': 'Verlorenes oder gestohlenes Gerät',
    'Made {on} a guest': 'Hat {on} zum Gast gemacht',
    'Made {on} a regular member': 'Hat {on} wieder zum normalen Mitglied gemacht',
    'Made {on} an administrator': 'Hat {on} zum Administrator gemacht',
    'Make admin': 'Zum Admin machen',
    'Make new messages, files and calls readable only by the members.':
        'Neue Nachrichten, Dateien und Anrufe nur für die Mitglieder zugänglich machen.',
    'Make owner': 'Zum Eigentümer machen',
    'Make read-only': 'Nur lesen lassen',
    'Mark as read': 'Als gelesen markieren',
    'Mark as unread': 'Als ungelesen markieren',
    'marked as unread': 'als ungelesen markiert',
    'Member names, separated by commas': 'Namen der Mitglieder, durch Kommas getrennt',
    Members: 'Mitglieder',
    'Mention someone': 'Jemanden erwähnen',
    Mentions: 'Erwähnungen',
    'Mentions and direct messages': 'Erwähnungen und Direktnachrichten',
    'Mentions you': 'Erwähnt dich',
    'mentions you': 'erwähnt dich',
    Message: 'Nachricht',
    Messages: 'Nachrichten',
    'Messages from a person': 'Nachrichten von einer Person',
    'Messages from before you joined are encrypted, and were not shared with you.':
        'Nachrichten von vor deinem Beitritt sind verschlüsselt und wurden nicht mit dir geteilt.',
    'Messages from before you reset your encryption cannot be read.':
        'Nachrichten von vor dem Zurücksetzen deiner Verschlüsselung sind nicht lesbar.',
    'Messages sent while your account was deactivated cannot be read.':
        'Nachrichten aus der Zeit, in der dein Konto deaktiviert war, sind nicht lesbar.',
    'Messages in a group, or in your direct chat with a person':
        'Nachrichten in einer Gruppe oder in deinem Chat mit einer Person',
    'Messages with a link, a file or an image':
        'Nachrichten mit einem Link, einer Datei oder einem Bild',
    Microphone: 'Mikrofon',
    'Microphone access is blocked in this browser.':
        'Der Browser erlaubt dieser Seite kein Mikrofon.',
    'Microphone level': 'Lautstärke',
    'Missed call': 'Verpasster Anruf',
    'Missed call.': 'Verpasster Anruf.',
    'Missed video call': 'Verpasster Videoanruf',
    More: 'Mehr',
    'More actions for {who}': 'Mehr zu {who}',
    'More than one user matches “{name}”. Choose one.': 'Wähle aus, wer mit „{name}“ gemeint ist.',
    Mute: 'Stummschalten',
    'Mute for 1 hour': 'Eine Stunde stummschalten',
    'Mute for 8 hours': '8 Stunden stummschalten',
    'Mute until tomorrow morning': 'Bis morgen früh stummschalten',
    'Mute user': 'Stummschalten',
    'Mute user…': 'Stummschalten…',
    Muted: 'Stummgeschaltet',
    muted: 'stummgeschaltet',
    'Muted {on} {how}': 'Hat {on} stummgeschaltet: {how}',
    'Mute…': 'Stummschalten…',
    'My device': 'Mein Gerät',
    '{name} (encrypted chats)': '{name} (verschlüsselte Chats)',
    '{name} has reset their encryption, or someone else has taken over their account. Check with them outside Parley.':
        '{name} hat die Verschlüsselung zurückgesetzt, oder jemand anderes hat das Konto übernommen. Frag außerhalb von Parley nach.',
    '{name} wants to verify your identity.': '{name} möchte deine Identität verifizieren.',
    '{n} files': { one: '{n} Datei', other: '{n} Dateien' },
    '{n} members': {
        one: '{n} Mitglied',
        other: '{n} Mitglieder',
    },
    '{n} messages found': { one: '{n} Nachricht gefunden', other: '{n} Nachrichten gefunden' },
    '{n} min': '{n} Min.',
    '{n} online': '{n} online',
    '{n} others': {
        one: '{n} weitere Person',
        other: '{n} weitere',
    },
    '{n} photos': { one: 'Foto', other: '{n} Fotos' },
    '{n} replies': {
        one: '{n} Antwort',
        other: '{n} Antworten',
    },
    '{n} reported messages': {
        one: '{n} gemeldete Nachricht',
        other: '{n} gemeldete Nachrichten',
    },
    '{n} unread': {
        one: '{n} ungelesen',
        other: '{n} ungelesen',
    },
    '{n} videos': { one: 'Video', other: '{n} Videos' },
    Name: 'Name',
    '{name} is too large. The maximum file size is {size}.':
        '{name} ist zu groß: Eine Datei darf {size} haben.',
    'Name or user ID': 'Name oder ID der Person',
    '{names} are in a call': {
        one: '{names} ist in einem Anruf',
        other: '{names} sind in einem Anruf',
    },
    '{names} are typing': {
        one: '{names} schreibt',
        other: '{names} schreiben',
    },
    '{names} replied to an earlier message': '{names}: Antwort auf eine frühere Nachricht',
    '{names} replied to “{text}”': '{names}: Antwort auf „{text}“',
    '{names} typing…': '{names}: schreibt…',
    new: 'neu',
    'New chat': 'Neuer Chat',
    'New direct messages are end-to-end encrypted if both people have opened Parley.':
        'Neue Direktnachrichten sind Ende-zu-Ende-verschlüsselt, wenn beide Personen Parley schon geöffnet haben.',
    'New line': 'Neue Zeile',
    'New members can see earlier messages': 'Neue Mitglieder sehen, was vorher geschrieben wurde',
    'New messages': 'Neue Nachrichten',
    'New password (at least {n} characters)': 'Neues Passwort, mindestens {n} Zeichen',
    'Next photo': 'Nächstes Bild',
    'No': 'Nein',
    'No answer.': 'Keine Antwort.',
    'No banned users.': 'Niemand.',
    'No chats match this filter.': 'Davon gibt es keine.',
    'No chats match your search.': 'Kein Chat heißt so.',
    'No chats yet. Use the + button above to start one.':
        'Noch keine Chats. Beginne einen mit dem + oben.',
    'no connection': 'keine Verbindung',
    'No events yet.': 'Bisher hat niemand etwas getan.',
    'No messages yet. Say hello.': 'Noch keine Nachrichten. Sag hallo.',
    'No microphone was found.': 'Kein Mikrofon gefunden.',
    'No one else is here yet.': 'Noch ist sonst niemand hier.',
    'No one named “{name}” was found.': 'Hier heißt niemand „{name}“.',
    'No open reports.': 'Nichts ist offen.',
    'No other device can read your encrypted chats. To read them after you log out, you will need your recovery key or passkey. If you no longer have it, save a new key first.':
        'Kein anderes Gerät kann deine verschlüsselten Chats lesen. Um sie nach dem Abmelden zu lesen, brauchst du deinen Wiederherstellungsschlüssel oder Passkey. Wenn du ihn nicht mehr hast, speichere zuerst einen neuen Schlüssel.',
    'No other device is logged in, and you have no recovery key. If you still have a browser where you used encrypted chats, log in there first. Otherwise, reset encryption to start again.':
        'Kein anderes Gerät ist angemeldet, und du hast keinen Wiederherstellungsschlüssel. Wenn du noch einen Browser hast, in dem du verschlüsselte Chats genutzt hast, melde dich zuerst dort an. Setze sonst die Verschlüsselung zurück, um neu anzufangen.',
    'No passkey was used. Try again.': 'Es wurde kein Passkey verwendet. Versuche es noch einmal.',
    'No pinned messages.': 'Hier ist nichts angepinnt.',
    'No results': 'Nichts gefunden',
    'No threads yet. You automatically follow threads that you post in or are mentioned in.':
        'Bisher keine. Du folgst denen, in denen du schreibst oder erwähnt wirst.',
    'Not delivered yet': 'Noch nicht zugestellt',
    'Not everyone has set up encryption. Ask them to open Parley once, then try again.':
        'Nicht alle haben die Verschlüsselung eingerichtet. Bitte sie, Parley einmal zu öffnen, und versuche es dann erneut.',
    'Not sent': 'Nicht gesendet',
    'Not sent: unlock encrypted chats first.':
        'Nicht gesendet: Entsperre zuerst verschlüsselte Chats.',
    'Not sent: a file is too large.': 'Nicht gesendet: Eine Datei ist zu groß.',
    'Not sent: an administrator has muted you until {time}.':
        'Nicht gesendet: Ein Administrator hat dich bis {time} stummgeschaltet.',
    'Not sent: an administrator has muted you.':
        'Nicht gesendet: Ein Administrator hat dich stummgeschaltet.',
    'Not sent: it could not be encrypted for {names}. Ask them to open Parley.':
        'Nicht gesendet: Die Verschlüsselung für {names} war nicht möglich. Bitte darum, Parley zu öffnen.',
    'Not sent: the file is no longer available in this browser. Attach it again.':
        'Nicht gesendet: Dieser Browser hat die Datei nicht mehr. Wähle sie noch einmal aus.',
    'Not sent: the identity of {names} has changed.':
        'Nicht gesendet: Die Identität von {names} hat sich geändert.',
    'Not sent: the message could not be encrypted.':
        'Nicht gesendet: Die Nachricht konnte nicht verschlüsselt werden.',
    'Not sent: the message is too long.': 'Nicht gesendet: zu lang.',
    'Not sent: the server added {names} to this chat.':
        'Nicht gesendet: Der Server hat {names} zu diesem Chat hinzugefügt.',
    'Not sent: the server rejected the message.': 'Nicht gesendet: Der Server hat sie abgelehnt.',
    'Not sent: this chat is now encrypted. Try again.':
        'Nicht gesendet: Dieser Chat ist jetzt verschlüsselt. Versuche es erneut.',
    'Not sent: {why}.': 'Nicht gesendet: {why}.',
    'Not sent: you are not a member of this chat.': 'Nicht gesendet: Du bist nicht in diesem Chat.',
    'Not sent: you do not have permission to post here.':
        'Nicht gesendet: Du darfst hier nicht schreiben.',
    'Not sent: you have reached your storage limit. Delete some files first.':
        'Nicht gesendet: Deine Dateien belegen den ganzen Platz, den du hier hast. Lösche erst einige.',
    'Not set up': 'Nicht eingerichtet',
    'Not verified': 'Nicht verifiziert',
    'Notes to self': 'Notizen an mich',
    Nothing: 'Nichts',
    'Nothing here yet.': 'Hier sind keine.',
    Notifications: 'Benachrichtigungen',
    'Notifications are not enabled in this browser yet.':
        'Dieser Browser meldet dir neue Nachrichten noch nicht.',
    'Notifications paused until {time}': 'Nicht stören bis {time}',
    'Notifications: do not disturb until {time}': 'Benachrichtigungen: nicht stören bis {time}',
    'Notify me about…': 'Benachrichtigen bei…',
    now: 'jetzt',
    'Number of people': 'Für wie viele Personen',
    Objects: 'Gegenstände',
    Off: 'Aus',
    Offline: 'Offline',
    offline: 'offline',
    'OK': 'OK',
    'Older messages are temporarily unavailable.':
        'Ältere Nachrichten sind vorübergehend nicht verfügbar.',
    'On vacation': 'Im Urlaub',
    'Once every {n} hours': {
        one: 'Einmal in {n} Stunde',
        other: 'Einmal in {n} Stunden',
    },
    'Once every {n} minutes': {
        one: 'Einmal in {n} Minute',
        other: 'Einmal in {n} Minuten',
    },
    'Once every {n} seconds': {
        one: 'Einmal in {n} Sekunde',
        other: 'Einmal in {n} Sekunden',
    },
    Online: 'Online',
    online: 'online',
    'Only admins can post': 'Nur Admins schreiben',
    'Only admins can post here.': 'Hier schreiben nur Admins.',
    'Only the group’s admins can turn on encryption.':
        'Nur die Admins der Gruppe können die Verschlüsselung einschalten.',
    'Only the members can read the messages and files, and hear the calls. Encryption cannot be turned off.':
        'Nur die Mitglieder können Nachrichten und Dateien lesen und Anrufe hören. Die Verschlüsselung lässt sich nicht ausschalten.',
    'Open Parley on a device where you can read encrypted chats, and accept the request there.':
        'Öffne Parley auf einem Gerät, auf dem du verschlüsselte Chats lesen kannst, und nimm dort die Anfrage an.',
    'open to everyone': 'offen für alle',
    'operator {who}': 'Betreiber {who}',
    'Or open the link you were given, or paste it here.':
        'Oder öffne den Link, den du bekommen hast, oder füge ihn hier ein.',
    'Others can find you by your name or your user ID: {id}':
        'Andere finden dich über deinen Namen oder deine ID: {id}',
    'outcome unknown': 'Ende unbekannt',
    owner: 'Eigentümer',
    'Parley could not be loaded. Try again in a minute.':
        'Parley kann gerade nicht geladen werden. Versuche es in einer Minute noch einmal.',
    'Parley is open somewhere else': 'Parley läuft woanders weiter',
    'Parley is out of date': 'Parley ist veraltet',
    'Parley will log out that device ({name}) and replace your keys, so that nobody can read new messages on it. You keep your message history.':
        'Parley meldet das Gerät ({name}) ab und ersetzt deine Schlüssel, damit niemand darauf neue Nachrichten lesen kann. Dein Verlauf bleibt erhalten.',
    'Passkey {n}': 'Passkey {n}',
    Passkeys: 'Passkeys',
    Password: 'Passwort',
    Pause: 'Anhalten',
    Paused: 'Angehalten',
    People: 'Leute',
    'People and gestures': 'Menschen und Gesten',
    'Photo: {name}': 'Foto: {name}',
    Photos: 'Bilder',
    'Photos and files': 'Bilder und Dateien',
    Pin: 'Anpinnen',
    'Pin to top': 'Oben anpinnen',
    Pinned: 'Angepinnt',
    pinned: 'angepinnt',
    'pinned by {who}, {time}': 'von {who} angepinnt, {time}',
    'pinned by you, {time}': 'von dir angepinnt, {time}',
    'Pinned messages': 'Angepinnte Nachrichten',
    Play: 'Abspielen',
    'Playback position': 'Stelle in der Aufnahme',
    'Playback speed': 'Geschwindigkeit',
    'Point the camera at the QR code on the other device.':
        'Richte die Kamera auf den QR-Code des anderen Geräts.',
    'Posted in {on}': 'Hat in {on} geschrieben',
    'Previous or next chat': 'Voriger oder nächster Chat',
    'Previous or next unread chat': 'Voriger oder nächster ungelesener Chat',
    'Previous photo': 'Voriges Bild',
    Profile: 'Profil',
    'Profile photo URL': 'Adresse eines Bildes',
    'QR code': 'QR-Code',
    'Quiet hours': 'Nicht zu diesen Zeiten',
    'React with another emoji': 'Mit einem anderen Emoji reagieren',
    'React with {emoji}': 'Mit {emoji} reagieren',
    'Reactions and pins': 'Reaktionen und Anheftungen',
    'Reactivated {on}': 'Hat {on} wieder zugelassen',
    Read: 'Gelesen',
    'read by {n} of {all}': 'von {n} von {all} gelesen',
    'Read by {n} of {all}.': 'Von {n} von {all} gelesen.',
    'Read by {n} of the first {all} members.': 'Von {n} der ersten {all} Mitglieder gelesen.',
    'Read {on}': 'Hat {on} gelesen',
    'Read receipts': 'Wer sie gelesen hat',
    'read-only': 'liest nur',
    'Recently used': 'Zuletzt benutzt',
    'Recovery key': 'Wiederherstellungsschlüssel',
    Reload: 'Neu laden',
    Remove: 'Entfernen',
    'Remove admin role': 'Als Admin entfernen',
    'Remove {name}': '{name} entfernen',
    'Remove preview': 'Vorschau entfernen',
    'Remove this bot': 'Diesen Bot entfernen',
    'Remove {who} from the group and prevent them from rejoining?':
        '{who} aus der Gruppe entfernen und nicht wieder hereinlassen?',
    'Remove {who} from the group?': '{who} aus der Gruppe entfernen?',
    'Remove {who}? Its token will be revoked and it will leave all its groups.':
        '{who} entfernen? Sein Token endet, und er verlässt seine Gruppen.',
    'Removed {on}': '{on} entfernt',
    'Removed {on} from the cluster': 'Hat {on} aus dem Cluster entfernt',
    Rename: 'Umbenennen',
    'Rename group': 'Gruppe umbenennen',
    'Replace': 'Ersetzen',
    'Replace keys': 'Schlüssel ersetzen',
    'Replaced {on}': 'Hat {on} ersetzt',
    Reply: 'Antworten',
    'Reply in thread': 'Im Thread antworten',
    Report: 'Melden',
    'Report as lost or stolen': 'Als verloren oder gestohlen melden',
    'Report sent to the administrators.': 'Die Administratoren sehen sie jetzt.',
    'Report this message': 'Diese Nachricht melden',
    'Reported messages': 'Gemeldete Nachrichten',
    Reports: 'Meldungen',
    'Report…': 'Melden…',
    'Reset encryption': 'Verschlüsselung zurücksetzen',
    'Reset password': 'Neues Passwort ermöglichen',
    'Reset password for {who}': 'Neues Passwort für {who}',
    'Restored the backup from {how}': 'Hat die Sicherung von {how} zurückgespielt',
    'Resume notifications': '„Nicht stören“ beenden',
    Retry: 'Neu verbinden',
    'Review devices': 'Geräte prüfen',
    'Review the warning in the encrypted chat first.':
        'Sieh dir zuerst die Warnung im verschlüsselten Chat an.',
    Revoke: 'Beenden',
    'Revoked an invitation': 'Hat eine Einladung beendet',
    'Ringing…': 'Es klingelt…',
    Save: 'Speichern',
    'Save a new recovery key': 'Neuen Wiederherstellungsschlüssel speichern',
    'Save a recovery key, or you could lose your encrypted messages':
        'Speichere einen Wiederherstellungsschlüssel, sonst kannst du verschlüsselte Nachrichten verlieren',
    'Save and log in': 'Speichern und anmelden',
    'Save your recovery key': 'Wiederherstellungsschlüssel speichern',
    'Saved.': 'Gespeichert.',
    'Saving will log you out of other browsers.':
        'Beim Speichern werden andere Browser abgemeldet.',
    'Say hello': 'Sag hallo',
    'Scan QR code': 'QR-Code scannen',
    'Search chats': 'Chats durchsuchen',
    'Search chats and groups': 'Chats, Gruppen suchen',
    'Search chats and messages': 'Chats, Nachrichten suchen',
    'Search chats, people and groups': 'Chats, Personen und Gruppen suchen',
    'Search emoji': 'Emoji suchen',
    'Search encrypted chats too': 'Auch verschlüsselte Chats durchsuchen',
    'Search in this chat': 'In diesem Chat suchen',
    'Search tips': 'Suchtipps',
    'Searching on this device…': 'Suche auf diesem Gerät…',
    'Select a chat or start a new one.': 'Wähle einen Chat aus oder beginne einen neuen.',
    Send: 'Senden',
    'Send a direct message': 'Nachricht schreiben',
    'Send photos at full size': 'Bilder in voller Größe senden',
    'Send reset link': 'Link zusenden',
    Sending: 'Wird gesendet',
    Sent: 'Gesendet',
    'Sent before the sender reset their encryption':
        'Gesendet, bevor der Absender die Verschlüsselung zurückgesetzt hat',
    '{sent} of {size}': '{sent} von {size}',
    'Set a password to log in elsewhere': 'Wähle ein Passwort, um dich auch anderswo anzumelden',
    'Set a username and password first, or you will not be able to log back in.':
        'Lege fest, womit du dich nächstes Mal anmeldest: Sonst kommst du nicht wieder hinein.',
    'Set a username and password first, or you will not be able to log back in. You can also close this dialog and add a passkey in Settings.':
        'Lege fest, womit du dich nächstes Mal anmeldest: Sonst kommst du nicht wieder hinein. Oder schließe dies und füge in deinem Profil einen Passkey hinzu.',
    'Set end-to-end encryption: {how}': 'Hat die Ende-zu-Ende-Verschlüsselung eingestellt: {how}',
    'Reset their encryption keys': 'Hat die eigenen Schlüssel zurückgesetzt',
    'Set notification content: {how}': 'Festgelegt, was Benachrichtigungen verraten: {how}',
    'Set the retention policy for all chats: {how}':
        'Hat festgelegt, was alle Chats behalten: {how}',
    'Set the retention policy for {on}: {how}': 'Hat festgelegt, was {on} aufbewahrt: {how}',
    'Set up': 'Einrichten',
    Settings: 'Einstellungen',
    'Share earlier messages': 'Frühere Nachrichten teilen',
    'Share earlier messages with them': 'Frühere Nachrichten mit ihnen teilen',
    'Share screen': 'Bildschirm zeigen',
    'Sharing your key with the members…': 'Dein Schlüssel wird mit den Mitgliedern geteilt…',
    'Show all': 'Alles anzeigen',
    'Show keyboard shortcuts': 'Diese Tasten zeigen',
    'Show more': 'Mehr anzeigen',
    'Show my local time ({zone})': 'Meine Ortszeit anzeigen ({zone})',
    'Show older': 'Ältere anzeigen',
    'Single sign-on': 'Firmenkonto',
    'Single sign-on failed. Contact your administrator.':
        'Die Anmeldung deiner Firma ist fehlgeschlagen. Sag Bescheid, wer diesen Server betreibt.',
    'Skin tone': 'Hautton',
    'Slow mode': 'Langsamer Modus',
    'Slow mode: you can post again in {time}.':
        'Langsamer Modus: Du kannst in {time} wieder schreiben.',
    'Smileys and emotion': 'Smileys und Gefühle',
    'Some messages may be missing because indexing is not complete yet.':
        'Es können Nachrichten fehlen: Die Suche ist noch nicht vollständig.',
    someone: 'jemanden',
    'someone else': 'jemand anderes',
    'Something went wrong: {why}': 'Das hat nicht geklappt: {why}',
    'Start chat': 'Chat beginnen',
    'Start video call': 'Videoanruf',
    'Starting encryption…': 'Verschlüsselung wird gestartet…',
    Status: 'Status',
    'Stay logged in as {who}': '{who} bleiben',
    Strikethrough: 'Durchgestrichen',
    Suggestions: 'Vorschläge',
    suspended: 'gesperrt',
    Symbols: 'Symbole',
    'Take ownership': 'Übernehmen',
    'Take ownership of {who}? It will run under your account, with a new secret.':
        '{who} übernehmen? Der Bot läuft dann unter deinem Konto und erhält einen neuen Schlüssel.',
    'That is not a Parley link.': 'Das ist kein Parley-Link.',
    'That login attempt has expired or was already used. Log in again.':
        'Diese Anmeldung wurde schon benutzt oder hat zu lange gedauert. Melde dich noch einmal an.',
    'That single sign-on account is already linked to another user.':
        'Mit diesem Firmenkonto meldet sich hier schon jemand anderes an.',
    'The call could not be encrypted. Open the chat to see why.':
        'Der Anruf konnte nicht verschlüsselt werden. Öffne den Chat, um den Grund zu sehen.',
    'The call could not connect. Your network may need a relay (TURN) server. Contact your administrator.':
        'Es kam keine Verbindung zustande. Das Netzwerk braucht vielleicht ein Relay: Frag, wer diesen Server betreibt.',
    'The call with {who} was blocked because it is not securely encrypted.':
        'Der Anruf mit {who} wurde blockiert, weil er nicht sicher verschlüsselt ist.',
    'The camera is not available. Scan with the other device, or compare emoji.':
        'Die Kamera ist nicht verfügbar. Scanne mit dem anderen Gerät oder vergleiche Emojis.',
    'The clock on this server or at your single sign-on provider is wrong. Contact your administrator.':
        'Die Uhr dieses Servers oder die der Anmeldung deiner Firma geht falsch. Sag Bescheid, wer diesen Server betreibt.',
    'The codes did not match, so nothing was verified. Someone may be intercepting the connection. If this happens again, tell your administrator.':
        'Die Codes stimmten nicht überein, daher wurde nichts verifiziert. Möglicherweise fängt jemand die Verbindung ab. Wenn das wieder passiert, informiere deine Administration.',
    'The connection was lost.': 'Die Verbindung ist abgebrochen.',
    'The identity of {names} has changed since you verified it. Someone else may be using the account.':
        'Die Identität von {names} hat sich seit deiner Verifizierung geändert. Vielleicht benutzt jemand anderes das Konto.',
    'The identity of {names} has changed. This happens when someone resets their encryption.':
        'Die Identität von {names} hat sich geändert. Das passiert, wenn jemand die Verschlüsselung zurücksetzt.',
    'The key to this message never reached you, or was lost when the server was restored. Ask the sender to send it again.':
        'Der Schlüssel zu dieser Nachricht hat dich nie erreicht oder ging beim Wiederherstellen des Servers verloren. Bitte darum, sie noch einmal zu senden.',
    'The link can be used once and expires {time}.': 'Er gilt einmal, bis {time}.',
    'The link you opened is invalid. Ask for a new one.':
        'Der geöffnete Link ist beschädigt. Bitte um einen neuen.',
    'The message is encrypted. This text comes from the reporter and cannot be verified.':
        'Die Nachricht ist verschlüsselt. Dieser Text stammt von der meldenden Person und lässt sich nicht prüfen.',
    'The new secret is shown only once. Copy it into the program that uses it.':
        'Der neue Schlüssel wird nur einmal angezeigt. Trage ihn in das Programm ein, das ihn verwendet.',
    'The request was declined.': 'Die Anfrage wurde abgelehnt.',
    'The sender’s identity has changed': 'Die Identität des Absenders hat sich geändert',
    'The server added {names} to this chat, without proof that a member asked for it. If you accept, they can read what you send.':
        'Der Server hat {names} zu diesem Chat hinzugefügt, ohne Nachweis, dass ein Mitglied das veranlasst hat. Wenn du zustimmst, sind deine Nachrichten auch für sie lesbar.',
    'The server cannot handle this request right now. Try again in a moment.':
        'Der Server kann das gerade nicht. Versuche es gleich noch einmal.',
    'The server is busy.': 'Der Server ist überlastet.',
    'The server is not responding. Try again in a moment.':
        'Der Server antwortet nicht. Versuche es gleich noch einmal.',
    'The server is out of storage space. Retrying…':
        'Der Server hat gerade keinen Platz. Es wird erneut versucht.',
    'The server is running a newer version. Reload the page.':
        'Der Server spricht eine neuere Version. Lade die Seite neu.',
    'The server’s settings have changed. Reload the page.':
        'Die Einstellungen des Servers haben sich geändert. Lade die Seite neu.',
    'The stored keys do not match your account, so they were not used.':
        'Die gespeicherten Schlüssel passen nicht zu deinem Konto und wurden daher nicht verwendet.',
    'The verification failed. Check the connection on both devices.':
        'Die Verifizierung ist fehlgeschlagen. Prüfe die Verbindung auf beiden Geräten.',
    'The verification timed out.': 'Die Zeit für die Verifizierung ist abgelaufen.',
    'The verification was canceled on the other device.':
        'Die Verifizierung wurde auf dem anderen Gerät abgebrochen.',
    Theme: 'Farben',
    'There are more results. Add words to narrow your search.':
        'Es gibt weitere Treffer. Grenze die Suche mit mehr Wörtern ein.',
    'There is not enough browser storage for these files. Keep this page open until they are sent.':
        'Dieser Browser hat keinen Platz für die Dateien: Lass diese Seite offen, bis sie gesendet sind.',
    'There is not enough browser storage to save this message until it is sent.':
        'Dieser Browser hat keinen Platz, um die Nachricht bis zum Senden aufzuheben.',
    'These links work only on this computer.': 'Diese Links öffnen sich nur auf diesem Computer.',
    'These messages cannot be read, because encryption did not start in this browser.':
        'Diese Nachrichten sind nicht lesbar, weil die Verschlüsselung in diesem Browser nicht gestartet ist.',
    'They are on another call.': 'Am anderen Ende wird gerade telefoniert.',
    'They cannot talk right now.': 'Gerade nicht erreichbar.',
    'They do not match': 'Sie stimmen nicht überein',
    'They match': 'Sie stimmen überein',
    'This browser': 'Dieser Browser',
    'This browser cannot play this file.': 'Dieser Browser kann das nicht abspielen.',
    'This browser cannot store your encryption keys. Allow site data for Parley, leave private browsing or free up disk space, then reload the page.':
        'Dieser Browser kann deine Schlüssel nicht speichern. Erlaube Websitedaten für Parley, beende den privaten Modus oder schaffe Speicherplatz, und lade die Seite dann neu.',
    'This browser does not support notifications.':
        'Dieser Browser kann dir neue Nachrichten nicht melden.',
    'This browser is blocking notifications from Parley. Allow them in your browser settings.':
        'Dieser Browser lässt Parley keine Nachrichten melden. Das änderst du in seinen Einstellungen.',
    'This browser is blocking storage for this site. Allow cookies and site data, then reload the page.':
        'Dieser Browser speichert nichts für diese Seite. Erlaube ihr Cookies und Websitedaten und lade sie neu.',
    'This browser is too old for encrypted chats. Update it or use another one.':
        'Dieser Browser ist zu alt für verschlüsselte Chats. Aktualisiere ihn oder verwende einen anderen.',
    'This browser is too old. Parley requires at least Chrome 110, Edge 110, Firefox 115 or Safari 16.4.':
        'Dieser Browser ist zu alt. Parley läuft in Chrome und Edge ab 110, Firefox ab 115 und Safari ab 16.4.',
    'This browser notifies you of new messages when you are not looking at Parley.':
        'Dieser Browser meldet dir neue Nachrichten, während du woanders hinsiehst.',
    'This browser’s data was restored or copied, so it was set up as a new device. If you did not do that, review your devices.':
        'Die Daten dieses Browsers wurden wiederhergestellt oder kopiert, daher wurde er als neues Gerät eingerichtet. Wenn du das nicht warst, prüfe deine Geräte.',
    'This call is full.': 'Im Anruf sind schon so viele Personen, wie möglich sind.',
    'This chat is encrypted. The report includes the text of this message, but no other messages and no files.':
        'Dieser Chat ist verschlüsselt. Die Meldung enthält den Text dieser Nachricht, aber keine anderen Nachrichten und keine Dateien.',
    'This device already has a passkey.': 'Hier gibt es schon einen Passkey.',
    'This device can now read your encrypted chats.':
        'Dieses Gerät kann jetzt deine verschlüsselten Chats lesen.',
    'This device can read your encrypted chats.':
        'Dieses Gerät kann deine verschlüsselten Chats lesen.',
    'This device cannot read your encrypted chats yet.':
        'Dieses Gerät kann deine verschlüsselten Chats noch nicht lesen.',
    'This device has been blocked': 'Dieses Gerät wurde ausgeschlossen',
    'This group does not show new members the messages from before they joined.':
        'Diese Gruppe zeigt neuen Mitgliedern keine Nachrichten von vor ihrem Beitritt.',
    'This invitation has expired or has already been used. Ask for a new link.':
        'Diese Einladung wurde inzwischen benutzt oder ist abgelaufen. Bitte um einen neuen Link.',
    'This invitation is no longer valid': 'Diese Einladung gilt nicht mehr',
    'This is not available in an encrypted chat.':
        'Das ist in einem verschlüsselten Chat nicht möglich.',
    'This is not the key that was shown. Go back and save it again.':
        'Das ist nicht der angezeigte Schlüssel. Geh zurück und speichere ihn noch einmal.',
    'This is not the QR code of this verification.':
        'Das ist nicht der QR-Code dieser Verifizierung.',
    'This is too long.': 'Das ist zu lang.',
    'This link has expired or has already been used. Ask for a new one.':
        'Dieser Link wurde inzwischen benutzt oder ist abgelaufen. Bitte um einen neuen.',
    'This link is no longer valid': 'Dieser Link gilt nicht mehr',
    'This message cannot be shown': 'Diese Nachricht kann nicht angezeigt werden',
    'This message has been deleted.': 'Diese Nachricht ist gelöscht.',
    'This message is damaged and cannot be decrypted. Ask the sender to send it again.':
        'Diese Nachricht ist beschädigt und lässt sich nicht entschlüsseln. Bitte darum, sie noch einmal zu senden.',
    'This message is hidden because it is a copy of an earlier one.':
        'Diese Nachricht ist ausgeblendet, weil sie eine Kopie einer früheren ist.',
    'This message is hidden because it may be forged.':
        'Diese Nachricht ist ausgeblendet, weil sie gefälscht sein könnte.',
    'This message is hidden because it was not encrypted.':
        'Diese Nachricht ist ausgeblendet, weil sie nicht verschlüsselt war.',
    'This message is temporarily unavailable.':
        'Diese Nachricht ist vorübergehend nicht verfügbar.',
    'This message is too long. Split it into shorter messages.':
        'Diese Nachricht ist zu lang. Bitte sende sie in Teilen.',
    'This message was deleted': 'Diese Nachricht wurde gelöscht',
    'This name is already taken. Choose another one.':
        'Jemand anderes meldet sich mit diesem Namen an oder heißt so. Wähle einen anderen.',
    'This name is empty or too long. Choose another one.':
        'Dieser Name ist leer oder zu lang. Wähle einen anderen.',
    'This passkey does not match an account, or the request timed out. Try again.':
        'Zu diesem Passkey gehört hier kein Konto, oder es hat zu lange gedauert. Versuche es noch einmal.',
    'This passkey or browser cannot protect encryption keys. Use a recovery key instead.':
        'Dieser Passkey oder Browser kann keine Schlüssel schützen. Verwende stattdessen einen Wiederherstellungsschlüssel.',
    'This password is too easy to guess. Choose another one.':
        'Dieses Passwort ist zu leicht zu erraten. Wähle ein anderes.',
    'This recovery key is incorrect. Check it for typos, or use your newest key.':
        'Dieser Wiederherstellungsschlüssel ist falsch. Prüfe ihn auf Tippfehler oder verwende deinen neuesten Schlüssel.',
    'This request was withdrawn, or answered in another tab or on another device.':
        'Diese Anfrage wurde zurückgezogen oder in einem anderen Tab oder auf einem anderen Gerät beantwortet.',
    'This saves the messages as a text file, which is not encrypted. Attachments are not included.':
        'Die Nachrichten werden als unverschlüsselte Textdatei gespeichert. Anhänge sind nicht enthalten.',
    Thread: 'Thread',
    Threads: 'Threads',
    '{time}, by {who}': '{time}, von {who}',
    '{time}, by {who}: {why}': '{time}, von {who}: {why}',
    'To confirm that it is you, log in again, then repeat this within 10 minutes.':
        'Melde dich zur Bestätigung neu an und wiederhole dies innerhalb von 10 Minuten.',
    'To continue, open a new login link or paste it here. Your unsent messages are still saved in this browser.':
        'Öffne einen neuen Link, um weiterzumachen, oder füge ihn hier ein. Was du noch nicht gesendet hattest, ist weiter in diesem Browser.',
    'to {group}': 'zu {group}',
    Today: 'Heute',
    Token: 'Token',
    'tomorrow, {time}': 'morgen, {time}',
    'Too many attempts. Try again in {n} minutes.': {
        one: 'Zu viele Versuche. Versuche es in {n} Minute noch einmal.',
        other: 'Zu viele Versuche. Versuche es in {n} Minuten noch einmal.',
    },
    'Too many attempts. Try again in {n} seconds.': {
        one: 'Zu viele Versuche. Versuche es in {n} Sekunde noch einmal.',
        other: 'Zu viele Versuche. Versuche es in {n} Sekunden noch einmal.',
    },
    'Too many earlier messages were shared with you, so some cannot be read.':
        'Es wurden zu viele frühere Nachrichten mit dir geteilt, daher sind einige nicht lesbar.',
    'Too many messages are waiting to be sent. Try again once you are connected.':
        'Zu viele Nachrichten warten. Warte auf die Verbindung.',
    'Too many people are logging in right now. Try again.':
        'Gerade melden sich zu viele an. Versuche es noch einmal.',
    'Took ownership of {on}': 'Hat {on} übernommen',
    'Traced requests from {on}': 'Hat die Anfragen von {on} verfolgt',
    'Transfer ownership of this group to {who}?': 'Die Gruppe an {who} übergeben?',
    'Transfer ownership of this group to {who}? You will become an admin.':
        'Die Gruppe an {who} übergeben? Du bist dann Admin.',
    'Transferred ownership of {on} {how}': 'Hat {on} übergeben: {how}',
    'Travel and places': 'Reisen und Orte',
    'Try again': 'Noch einmal versuchen',
    'Turn on': 'Einschalten',
    'Turn on encryption…': 'Verschlüsselung einschalten…',
    'Turn on end-to-end encryption? Only the members will be able to read new messages. It cannot be turned off. Link previews, webhooks, commands and invitation links will stop working in this chat.':
        'Ende-zu-Ende-Verschlüsselung einschalten? Neue Nachrichten können dann nur die Mitglieder lesen. Sie lässt sich nicht wieder ausschalten. Linkvorschauen, Webhooks, Befehle und Einladungslinks funktionieren in diesem Chat dann nicht mehr.',
    'Turn on notifications': 'Antworten melden lassen, auch wenn Parley geschlossen ist',
    typing: 'schreibt',
    'typing…': 'schreibt…',
    Unban: 'Entsperren',
    Unblock: 'Blockierung aufheben',
    'Unknown browser': 'Anderer Browser',
    'Unlink account': 'Verknüpfung aufheben',
    'Unlinked the single sign-on account {how}':
        'Hat die Verknüpfung mit dem Firmenkonto {how} gelöst',
    'Unlock': 'Entsperren',
    'Unlock encrypted chats': 'Verschlüsselte Chats entsperren',
    'Unlock encrypted chats to read and send messages here.':
        'Entsperre verschlüsselte Chats, um hier Nachrichten zu lesen und zu senden.',
    'Unlock encrypted chats to read these messages.':
        'Entsperre verschlüsselte Chats, um diese Nachrichten zu lesen.',
    'Unlocks your encrypted chats on a new device.':
        'Entsperrt deine verschlüsselten Chats auf einem neuen Gerät.',
    Unmute: 'Stummschaltung aufheben',
    'Unmuted {on}': 'Hat {on} wieder schreiben lassen',
    Unpin: 'Lösen',
    Unread: 'Ungelesen',
    Until: 'Bis',
    'Until I unmute it': 'Bis ich es aufhebe',
    'Until tomorrow morning': 'Bis morgen früh',
    'Updated the cluster’s node addresses': 'Hat dem Cluster gesagt, wo seine Knoten sind',
    'Use a passkey': 'Passkey verwenden',
    'Use a passkey instead': 'Stattdessen einen Passkey verwenden',
    'Use another device': 'Anderes Gerät verwenden',
    'Use my default': 'Wie in meinen Einstellungen',
    'Use Parley here': 'Parley hier verwenden',
    'Use single sign-on': 'Firmenkonto verwenden',
    'Use these to log in on another phone or computer.':
        'Damit meldest du dich auf einem anderen Handy oder Computer an.',
    'Use this link in any tool that supports Slack webhooks. Anyone who has it can post here. To revoke it, remove its bot from the group.':
        'Gib diesen Link Werkzeugen, die per Webhook an Slack schreiben. Wer ihn hat, schreibt hier; wird sein Bot aus der Gruppe entfernt, endet er.',
    'Use your recovery key': 'Wiederherstellungsschlüssel verwenden',
    'used in the last 24 hours': 'in den letzten 24 Stunden benutzt',
    'User ID': 'ID',
    'User muted. They cannot send messages.': 'Schreiben ist jetzt nicht möglich.',
    'User profile': 'Über diese Person',
    'User unmuted. They can send messages again.': 'Schreiben ist wieder möglich.',
    'Username or email': 'Name oder E-Mail-Adresse',
    'Verified': 'Verifiziert',
    'verified': 'verifiziert',
    'Verify': 'Verifizieren',
    'Verify {name}': '{name} verifizieren',
    'Verify {name} to be sure that nobody is impersonating them in encrypted chats.':
        'Verifiziere {name}, um sicherzugehen, dass sich in verschlüsselten Chats niemand als diese Person ausgibt.',
    'Video call': 'Videoanruf',
    'Voice message': 'Sprachnachricht',
    'Waiting for connection…': 'Warten auf die Verbindung …',
    'Waiting for microphone access…': 'Warten auf dein Mikrofon…',
    'Waiting for the other device…': 'Warten auf das andere Gerät…',
    'Waiting…': 'Warten…',
    'We sent a confirmation link to {to}. It expires in 24 hours.':
        'Öffne den Link, der an {to} unterwegs ist. Er gilt einen Tag lang.',
    'Webhook name': 'Was dort schreibt',
    'Webhooks and bots without encryption cannot be in an encrypted chat: {names}.':
        'Webhooks und Bots ohne Verschlüsselung können nicht in einem verschlüsselten Chat sein: {names}.',
    'Weekend plans': 'Pläne fürs Wochenende',
    'Welcome to Parley': 'Willkommen bei Parley',
    'When I am away, notify me about': 'Während du auf kein Gerät schaust, melden sie dir',
    '{who} added {names}': '{who} hat {names} hinzugefügt',
    '{who} added you': '{who} hat dich hinzugefügt',
    '{who} banned {names}': '{who} hat {names} gesperrt',
    '{who} banned you': '{who} hat dich gesperrt',
    '{who} called': '{who} hat angerufen',
    '{who} changed the group settings': '{who} hat die Einstellungen der Gruppe geändert',
    '{who} changed the role of {names}': '{who} hat die Rolle geändert: {names}',
    '{who} changed your role': '{who} hat deine Rolle geändert',
    '{who} deleted a message': '{who} hat eine Nachricht gelöscht',
    '{who} invited you to “{group}”. What is your name?':
        '{who} lädt dich zu „{group}“ ein. Wie heißt du?',
    '{who} invited you. What is your name?': '{who} lädt dich ein. Wie heißt du?',
    '{who} is calling. Press F6 to answer.': '{who} ruft dich an. Drücke F6, um anzunehmen.',
    '{who} is calling. Unlock encrypted chats to answer.':
        '{who} ruft an. Entsperre verschlüsselte Chats, um anzunehmen.',
    '{who} joined': '{who} ist beigetreten',
    '{who} joined the call.': '{who} ist jetzt im Anruf.',
    '{who} left': '{who} hat die Gruppe verlassen',
    '{who} left the call.': '{who} hat den Anruf verlassen.',
    '{who} made {names} read-only': '{who} lässt {names} nur noch lesen',
    '{who} made you read-only': '{who} lässt dich nur noch lesen',
    '{who} named the group “{title}”': '{who} hat die Gruppe „{title}“ genannt',
    '{who} pinned a message': '{who} hat eine Nachricht angepinnt',
    '{who} promoted {names} to admin': '{who} hat {names} zum Admin gemacht',
    '{who} promoted you to admin': '{who} hat dich zum Admin gemacht',
    '{who} reacted with {emoji}': '{who} hat mit {emoji} reagiert',
    '{who} removed a {emoji} reaction': '{who} hat {emoji} zurückgenommen',
    '{who} removed {names}': '{who} hat {names} entfernt',
    '{who} removed you': '{who} hat dich entfernt',
    '{who} replied in a thread': '{who} hat in einem Thread geschrieben',
    '{who} shared earlier messages with {names}':
        '{who} hat frühere Nachrichten für {names} freigegeben',
    '{who} took ownership of the group': '{who} hat die Gruppe übernommen',
    '{who} transferred ownership to {names}': '{who} hat die Gruppe an {names} übergeben',
    '{who} transferred ownership to you': '{who} hat dir die Gruppe übergeben',
    '{who} unbanned {names}': '{who} hat {names} entsperrt',
    '{who} unbanned you': '{who} hat dich entsperrt',
    '{who} unpinned a message': '{who} hat eine Nachricht gelöst',
    '{who}: {text}': '{who}: {text}',
    'Why are you reporting it?': 'Was stimmt damit nicht?',
    'Without this passkey or a recovery key, you will lose your encrypted messages if you lose your devices.':
        'Ohne diesen Passkey oder einen Wiederherstellungsschlüssel verlierst du mit deinen Geräten auch deine verschlüsselten Nachrichten.',
    'Yes': 'Ja',
    Yesterday: 'Gestern',
    You: 'Du',
    you: 'dich',
    'You added {names}': 'Du hast {names} hinzugefügt',
    'You are already logged in. Create another account with this invitation?':
        'Du bist hier schon angemeldet. Mit dieser Einladung ein weiteres Konto erstellen?',
    'You are logged in as {user}, but this link is for {other}. Continue as {other} in this tab?':
        'Du bist hier {user}, und dieser Link ist für {other}. In diesem Tab als {other} weitermachen?',
    'You are no longer a member of this chat.': 'Du bist nicht mehr in diesem Chat.',
    'You are not a member of this chat.': 'Du bist nicht in diesem Chat.',
    'You are not connected. Try again in a moment.':
        'Keine Verbindung. Versuche es gleich noch einmal.',
    'You are not logged in on any other device.': 'Du bist sonst nirgends angemeldet.',
    'You are offline.': 'Du bist offline.',
    'You banned {names}': 'Du hast {names} gesperrt',
    'You called': 'Du hast angerufen',
    'You can attach up to {n} files to a message.': 'Eine Nachricht hat Platz für {n} Dateien.',
    'You can log in with single sign-on.': 'Mit deinem Firmenkonto meldest du dich hier an.',
    'You can now also log in with single sign-on.':
        'Ab jetzt kannst du dich auch mit deinem Firmenkonto anmelden.',
    'You can post again.': 'Du kannst wieder schreiben.',
    'You changed the group settings': 'Du hast die Einstellungen der Gruppe geändert',
    'You changed the role of {names}': 'Du hast die Rolle geändert: {names}',
    'You deleted a message': 'Du hast eine Nachricht gelöscht',
    'You do not have permission to do that.': 'Das darfst du nicht.',
    'You have been invited to “{group}”. What is your name?':
        'Du bist zu „{group}“ eingeladen. Wie heißt du?',
    'You have been invited. What is your name?': 'Du bist eingeladen. Wie heißt du?',
    'You have been logged out': 'Du bist hier abgemeldet',
    'You have blocked this person.': 'Du hast diese Person blockiert.',
    'You have not saved a recovery key, so you need a device that can already read your encrypted chats.':
        'Du hast keinen Wiederherstellungsschlüssel gespeichert. Deshalb brauchst du ein Gerät, das deine verschlüsselten Chats bereits lesen kann.',
    'You have read-only access to this chat.': 'Du kannst hier nur lesen.',
    'You have verified {name}.': 'Du hast {name} verifiziert.',
    'You joined': 'Du bist beigetreten',
    'You left': 'Du hast die Gruppe verlassen',
    'You made {names} read-only': 'Du lässt {names} nur noch lesen',
    'You named the group “{title}”': 'Du hast die Gruppe „{title}“ genannt',
    'You pinned a message': 'Du hast eine Nachricht angepinnt',
    'You promoted {names} to admin': 'Du hast {names} zum Admin gemacht',
    'You reacted with {emoji}': 'Du hast mit {emoji} reagiert',
    'You removed a {emoji} reaction': 'Du hast {emoji} zurückgenommen',
    'You removed {names}': 'Du hast {names} entfernt',
    'You replied in a thread': 'Du hast in einem Thread geschrieben',
    'You shared earlier messages with {names}':
        'Du hast frühere Nachrichten für {names} freigegeben',
    'You took ownership of the group': 'Du hast die Gruppe übernommen',
    'You transferred ownership to {names}': 'Du hast die Gruppe an {names} übergeben',
    'You unbanned {names}': 'Du hast {names} entsperrt',
    'You unpinned a message': 'Du hast eine Nachricht gelöst',
    'You use encrypted chats on too many devices. Log out one of them first.':
        'Du nutzt verschlüsselte Chats auf zu vielen Geräten. Melde zuerst eines davon ab.',
    'You will be notified of new replies.': 'Du erfährst, was hier geschrieben wird.',
    'You will have to unlock encrypted chats again on your other devices. People you chat with will see that your identity has changed.':
        'Auf deinen anderen Geräten musst du verschlüsselte Chats erneut entsperren. Deine Kontakte sehen, dass sich deine Identität geändert hat.',
    'You will no longer be notified of new replies.': 'Du erfährst nichts mehr aus diesem Thread.',
    'You: {text}': 'Du: {text}',
    'Your account already has a password. Close this dialog and open it again.':
        'Du hast inzwischen ein Passwort. Schließe dies und öffne es noch einmal.',
    'Your account has been deactivated. Contact your administrator.':
        'Dein Konto ist deaktiviert. Frag, wer diesen Server betreibt.',
    'Your current password is incorrect.': 'Das alte Passwort stimmt nicht.',
    'Your current recovery key will stop working, and you will get a new one.':
        'Dein bisheriger Wiederherstellungsschlüssel wird ungültig, und du erhältst einen neuen.',
    'Your email address is confirmed.': 'Deine Mailadresse ist bestätigt.',
    'Your encryption passkeys will stop working.':
        'Deine Passkeys für die Verschlüsselung werden ungültig.',
    'Your encryption was reset on another device.':
        'Deine Verschlüsselung wurde auf einem anderen Gerät zurückgesetzt.',
    'Your key backup is full. A new device may not be able to read your newer messages, so stay logged in on this one.':
        'Deine Schlüsselsicherung ist voll. Ein neues Gerät kann deine neueren Nachrichten vielleicht nicht lesen. Bleib deshalb auf diesem angemeldet.',
    'Your message will be sent in {time}.': 'Deine Nachricht wird in {time} gesendet.',
    'Your name': 'Dein Name',
    'Your new device can now read your encrypted chats.':
        'Dein neues Gerät kann jetzt deine verschlüsselten Chats lesen.',
    'Your old recovery key will stop working.':
        'Dein alter Wiederherstellungsschlüssel wird ungültig.',
    'Your organization has turned off encrypted chats.':
        'Deine Organisation hat verschlüsselte Chats ausgeschaltet.',
    'Your organization’s administrators will be able to read this message. No one else will be notified.':
        'Administratoren der Organisation können diese Nachricht dann lesen. Andere erfahren es nicht.',
    'Your password': 'Dein Passwort',
    'Your password must be at least {n} characters long.':
        'Dieses Passwort ist zu kurz: Es braucht {n} Zeichen.',
    'Your profile': 'Dein Profil',
    'Your recovery key is ready.': 'Dein Wiederherstellungsschlüssel ist eingerichtet.',
    'Your session expired or was ended from another device. Your unsent messages are still saved in this browser.':
        'Deine Anmeldung ist abgelaufen oder wurde von einem anderen Gerät aus beendet. Was du noch nicht gesendet hattest, ist weiter in diesem Browser.',
    'Your session expires soon. Open a new login link to stay logged in.':
        'Deine Anmeldung endet bald. Öffne einen neuen Link, um zu bleiben.',
    'Your session has expired': 'Deine Anmeldung ist abgelaufen',
    'Your single sign-on account has been unlinked.':
        'Mit deinem Firmenkonto meldest du dich nicht mehr an.',
    'Your single sign-on provider denied access.':
        'Die Anmeldung deiner Firma hat dich nicht hereingelassen.',
    'Your single sign-on provider is not responding. Try again in a moment.':
        'Die Anmeldung deiner Firma antwortet nicht. Versuche es gleich noch einmal.',
    'Your single sign-on provider rejected this server. Contact your administrator.':
        'Die Anmeldung deiner Firma akzeptiert diesen Server nicht. Sag Bescheid, wer diesen Server betreibt.',
    '“{name}” is not a user ID.': '„{name}“ ist keine Nutzer-ID.',
};
