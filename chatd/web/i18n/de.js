/* de.js -- German, translated by a language model and not reviewed by a native speaker.
 * Entries are sorted by their English text. README.md in this folder has the glossary. */

/** @type {import('./i18n.js').Catalogue} */
export default {
    '(edited)': '(bearbeitet)',
    '/{name} is not a command in this chat.': '/{name} ist in diesem Chat kein Befehl.',
    '6-digit code': '6-stelliger Code',
    'No email address': 'Keine E-Mail-Adresse',
    'No future time was found in your text. Choose it here.':
        'In deinem Text wurde kein künftiger Zeitpunkt gefunden. Wähle ihn hier.',
    '[no text]': '[kein Text]',
    'A bot reads and sends messages through the API.':
        'Ein Bot liest und sendet Nachrichten über die API.',
    'a message by {who} in {chat}': 'eine Nachricht von {who} in {chat}',
    'A message cannot be empty. To remove it, delete it.':
        'Eine Nachricht darf nicht leer sein. Zum Entfernen bitte löschen.',
    'A message from before you joined': 'Eine Nachricht aus der Zeit vor deinem Beitritt',
    'A new device ({name}) can now read your encrypted chats.':
        'Ein neues Gerät ({name}) kann jetzt deine verschlüsselten Chats lesen.',
    'A new device ({name}) wants to read your encrypted chats. Is it yours?':
        'Ein neues Gerät ({name}) möchte deine verschlüsselten Chats lesen. Gehört es dir?',
    'A passkey lets you log in with your fingerprint, face or device PIN.':
        'Mit einem Passkey meldest du dich per Fingerabdruck, Gesichtserkennung oder Geräte-PIN an.',
    'A password reset link for your account was created by {who} on {time}. If you did not ask for it, contact your administrators.':
        'Am {time} hat {who} einen Link zum Zurücksetzen deines Passworts erstellt. Wenn du nicht darum gebeten hast, wende dich an deine Administratoren.',
    'A public channel cannot be encrypted.':
        'Ein öffentlicher Channel kann nicht verschlüsselt werden.',
    'A question can have 300 characters, and an option 200.':
        'Eine Frage darf 300 Zeichen haben, eine Option 200.',
    'A scheduled message could not be sent.':
        'Eine geplante Nachricht konnte nicht gesendet werden.',
    'A scheduled reply can only go to its thread.':
        'Eine geplante Antwort kann nur in ihren Thread gesendet werden.',
    'A slash command calls your server when someone types it.':
        'Ein Slash-Befehl ruft deinen Server auf, wenn ihn jemand eingibt.',
    'Accept': 'Akzeptieren',
    'Accept new identity': 'Neue Identität akzeptieren',
    'Access ended': 'Zugriff beendet',
    'Access ends {time}': 'Zugriff endet: {time}',
    'Account created': 'Konto erstellt',
    'Actions': 'Aktionen',
    'Actions for {name}': 'Aktionen für {name}',
    'Active invitations': 'Aktive Einladungen',
    'Activities': 'Aktivitäten',
    'Add': 'Hinzufügen',
    'Add a passkey': 'Passkey hinzufügen',
    'Add a slash command': 'Slash-Befehl hinzufügen',
    'Add a webhook': 'Webhook hinzufügen',
    'Add channels': 'Channels hinzufügen',
    'Add link': 'Link hinzufügen',
    'Add one with the URL of your server, and check each request with the signing secret.':
        'Füge einen mit der URL deines Servers hinzu und prüfe jede Anfrage mit dem Signaturgeheimnis.',
    'Add one, and paste its URL wherever a tool asks for a Slack webhook, as Grafana, GitLab and Jenkins do.':
        'Füge einen hinzu und trage seine URL dort ein, wo ein Tool nach einem Slack-Webhook fragt, etwa in Grafana, GitLab oder Jenkins.',
    'Add one, such as /deploy, with the URL of your server. Its response appears in the chat.':
        'Füge einen wie /deploy mit der URL deines Servers hinzu. Dessen Antwort erscheint im Chat.',
    'Add Parley to your Home Screen to get notifications.':
        'Füge Parley zum Home-Bildschirm hinzu, um Benachrichtigungen zu erhalten.',
    'Add people': 'Personen hinzufügen',
    'Add people (optional)': 'Personen hinzufügen (optional)',
    'Add people by name': 'Personen nach Namen hinzufügen',
    'Add them to': 'Hinzufügen zu',
    'Add to channel': 'Zum Channel hinzufügen',
    'added by the server': 'vom Server hinzugefügt',
    'Added a passkey': 'Hat einen Passkey hinzugefügt',
    'Added {on} to the cluster': 'Hat {on} zum Cluster hinzugefügt',
    'Added {time}': 'Hinzugefügt: {time}',
    'Added to your draft. Finish editing to see it.':
        'Zu deinem Entwurf hinzugefügt. Beende die Bearbeitung, um ihn zu sehen.',
    'Address not confirmed': 'Adresse nicht bestätigt',
    'Admin': 'Admin',
    'admin': 'Admin',
    'Admin console': 'Admin-Konsole',
    'Administrator': 'Administrator',
    'Administrators': 'Administratoren',
    'All': 'Alle',
    'All actions': 'Alle Aktionen',
    'All messages': 'Alle Nachrichten',
    'Allow posting': 'Posten erlauben',
    'Allowed users to see everyone': 'Hat festgelegt, dass Benutzer alle Personen sehen',
    'Already emailed': 'Bereits angeschrieben',
    'Also remove the password and passkeys': 'Auch Passwort und Passkeys entfernen',
    'Also reset two-factor authentication': 'Auch die Zwei-Faktor-Authentifizierung zurücksetzen',
    'Also revoke all invitation links': 'Auch alle Einladungslinks widerrufen',
    'Also send to channel': 'Auch an den Channel senden',
    'Also send to chat': 'Auch an den Chat senden',
    'Also sent to the channel': 'Auch an den Channel gesendet',
    'Also sent to the chat': 'Auch an den Chat gesendet',
    'An administrator has muted you.': 'Ein Administrator hat dich stummgeschaltet.',
    'An administrator recently created a reset link for your account. To protect your messages, you can reset encryption only 7 days after that. Unlock this device instead, or ask the people who run the server for a new link.':
        'Ein Administrator hat kürzlich einen Link zum Zurücksetzen deines Kontos erstellt. Zum Schutz deiner Nachrichten lässt sich die Verschlüsselung erst 7 Tage danach zurücksetzen. Entsperre stattdessen dieses Gerät, oder bitte die Betreiber des Servers um einen neuen Link.',
    'An archived channel has this name. Unarchive it, or choose another name.':
        'Ein archivierter Kanal hat diesen Namen. Hebe die Archivierung auf oder wähle einen anderen Namen.',
    'An edit of this message cannot be decrypted':
        'Eine Bearbeitung dieser Nachricht lässt sich nicht entschlüsseln',
    'An encrypted channel can have at most {most} members.':
        'Ein verschlüsselter Channel kann höchstens {most} Mitglieder haben.',
    'An encrypted chat cannot have a reminder for everyone, because the server cannot post there.':
        'In einem verschlüsselten Chat gibt es keine Erinnerung für alle, weil der Server dort nicht schreiben kann.',
    'An exact phrase': 'Eine genaue Wortfolge',
    'An incoming webhook lets another tool post to a channel.':
        'Mit einem eingehenden Webhook kann ein anderes Tool in einem Channel posten.',
    'an operator': 'ein Betreiber',
    'An outgoing webhook sends a channel’s messages to your server.':
        'Ein ausgehender Webhook sendet die Nachrichten eines Channels an deinen Server.',
    'Animals and nature': 'Tiere und Natur',
    'Another app is using your microphone.': 'Eine andere App verwendet dein Mikrofon.',
    'Another browser has connected as this device. Your unsent messages are still saved in this browser.':
        'Ein anderer Browser hat sich als dieses Gerät verbunden. Deine nicht gesendeten Nachrichten sind weiterhin in diesem Browser gespeichert.',
    'Another channel has this name now. Rename that one first.':
        'Ein anderer Channel hat jetzt diesen Namen und muss zuerst umbenannt werden.',
    'Answer': 'Annehmen',
    'Answer with video': 'Mit Video annehmen',
    'Answered on another device.': 'Auf einem anderen Gerät angenommen.',
    'Any content': 'Beliebiger Inhalt',
    'Any member can add people': 'Alle Mitglieder können Personen hinzufügen',
    'Any member will be able to add people, who can read all earlier messages.':
        'Jedes Mitglied kann künftig Personen hinzufügen, die dann alle früheren Nachrichten lesen können.',
    'Any time': 'Beliebiges Datum',
    'Anyone can find and join this channel': 'Alle können diesen Channel finden und ihm beitreten',
    'Anyone can read and join': 'Alle können lesen und beitreten',
    'Anyone can read it before joining': 'Alle können vor dem Beitritt mitlesen',
    'Anyone in the organization will be able to join and read new messages.':
        'Alle in der Organisation können künftig beitreten und neue Nachrichten lesen.',
    'Anyone in the organization will be able to read all messages, including earlier ones.':
        'Alle in der Organisation können künftig alle Nachrichten lesen, auch frühere.',
    'Anyone who has this link can post here. To revoke it, remove its bot from the channel.':
        'Alle, die diesen Link haben, können hier posten. Um ihn zu widerrufen, entferne den zugehörigen Bot aus dem Channel.',
    'Anyone who opens this link can log in as {who}. Do not share it with anyone else.':
        'Alle, die diesen Link öffnen, können sich als {who} anmelden. Gib ihn an niemand anderen weiter.',
    'Appearance': 'Darstellung',
    'Apply formatting': 'Formatierung anwenden',
    'Apply this to {who}?': 'Auf {who} anwenden?',
    'Approve': 'Bestätigen',
    'Approve a new device': 'Neues Gerät freigeben',
    'Approve only if the phone is in your hand and shows this number.':
        'Bestätige nur, wenn du das Smartphone in der Hand hast und es diese Zahl zeigt.',
    'Approved. Continue on your phone.': 'Bestätigt. Mach auf deinem Smartphone weiter.',
    'Archive': 'Archivieren',
    'Archive channel': 'Channel archivieren',
    'Archive {channel}? Its messages stay readable, but no one can post, not even webhooks and bots. You can unarchive it later.':
        '{channel} archivieren? Die Nachrichten bleiben lesbar, aber niemand kann mehr posten, auch keine Webhooks und Bots. Du kannst die Archivierung später aufheben.',
    'Archived': 'Archiviert',
    'Archived {on}': 'Hat {on} archiviert',
    'Ask your administrator to upgrade it to Parley 0.5 or later.':
        'Bitte deinen Administrator, ihn auf Parley 0.5 oder neuer zu aktualisieren.',
    'Balanced the partitions': 'Hat die Partitionen neu verteilt',
    'Become the owner of this channel?': 'Inhaber dieses Channels werden?',
    'Blockquote': 'Blockzitat',
    'Browse': 'Entdecken',
    'Canceled the rebuild of the search index': 'Hat den Neuaufbau des Suchindex abgebrochen',
    'Changed a consumer of {on}': 'Hat einen Consumer von {on} geändert',
    'Changed the limits of the namespace {on}': 'Hat die Limits des Namespace {on} geändert',
    'Channel name that the bot uses': 'Channel-Name, den der Bot verwendet',
    'Choose at least one channel for guests.': 'Wähle für Gäste mindestens einen Channel aus.',
    'Clear after': 'Automatisch löschen',
    'Confirmed that {on} was reset after a restore':
        'Hat bestätigt, dass {on} nach einer Wiederherstellung zurückgesetzt wurde',
    'Connect a phone': 'Smartphone verbinden',
    'Connect other tools': 'Andere Tools verbinden',
    'Create one, and give its token to your program. To send alerts from another tool, use an incoming webhook instead.':
        'Erstelle einen und gib sein Token deinem Programm. Für Warnmeldungen aus einem anderen Tool nutze stattdessen einen eingehenden Webhook.',
    'Created the namespace {on}': 'Hat den Namespace {on} erstellt',
    'Custom time': 'Andere Zeit',
    'Date and time': 'Datum und Uhrzeit',
    'Delete this scheduled message?': 'Diese geplante Nachricht löschen?',
    'Deleted user': 'Gelöschter Benutzer',
    'Deleted': 'Gelöscht',
    'Deliveries have failed since {time}. They are retried every 10 minutes.':
        'Die Zustellung schlägt seit {time} fehl. Sie wird alle 10 Minuten wiederholt.',
    'DMs': 'Direkt',
    'Deleted unused objects from the bucket': 'Hat ungenutzte Objekte aus dem Bucket gelöscht',
    'Deleting…': 'Wird gelöscht …',
    'Do not disturb': 'Nicht stören',
    'Do not disturb ends': '„Nicht stören“ endet',
    'Don’t clear': 'Nicht löschen',
    'Due': 'Fällig',
    'Email addresses': 'E-Mail-Adressen',
    'Email domains': 'E-Mail-Domains',
    'Email me a link instead': 'Stattdessen Link per E-Mail senden',
    'Export your workspace, copy the archive to the server, and run this command there. Add --dry-run to see first what it would import.':
        'Exportiere deinen Workspace, kopiere das Archiv auf den Server und führe dort diesen Befehl aus. Mit --dry-run siehst du vorab, was importiert würde.',
    'Failing': 'Fehlerhaft',
    'For Slack, the command also downloads files and profile photos, so run it before you close the workspace. Add --slack-token-file to get custom emoji too.':
        'Bei Slack lädt der Befehl auch Dateien und Profilfotos herunter. Führe ihn deshalb aus, bevor du den Workspace schließt. Mit --slack-token-file erhältst du auch eigene Emojis.',
    'First steps': 'Erste Schritte',
    'Format': 'Format',
    'From {bot}, only visible to you': 'Von {bot}, nur für dich sichtbar',
    'from the command line': 'über die Kommandozeile',
    Hidden: 'Verborgen',
    'Import command': 'Importbefehl',
    'Import from Slack or Mattermost': 'Aus Slack oder Mattermost importieren',
    'In 1 hour': 'In 1 Stunde',
    'In 30 minutes': 'In 30 Minuten',
    'In 4 hours': 'In 4 Stunden',
    'In the settings of your GitHub repository, add a webhook with this URL and secret.':
        'Füge in den Einstellungen deines GitHub-Repositorys einen Webhook mit dieser URL und diesem Geheimnis hinzu.',
    'Issued a new token for {on}': 'Hat ein neues Token für {on} ausgestellt',
    'Check that your other device shows this number, and approve the login there.':
        'Prüfe, ob dein anderes Gerät diese Zahl zeigt, und bestätige die Anmeldung dort.',
    'Checked and repaired the derived data': 'Hat die abgeleiteten Daten geprüft und repariert',
    'Keeps working. They may still know its URL.':
        'Funktioniert weiter. Die Person kennt die URL möglicherweise noch.',
    'Last day of access (optional)': 'Letzter Tag mit Zugriff (optional)',
    'Later': 'Später',
    'Leave unencrypted': 'Unverschlüsselt lassen',
    'Legal holds, backups and exports keep their copies.':
        'Kopien in Legal Holds, Backups und Exporten bleiben erhalten.',
    'Lifted the legal hold on {on}': 'Hat den Legal Hold für {on} aufgehoben',
    'Log in with your company login to link it to your account.':
        'Melde dich mit deiner Firmenanmeldung an, um sie mit deinem Konto zu verknüpfen.',
    'Log in with your company username and password.':
        'Melde dich mit deinem Firmen-Benutzernamen und -Passwort an.',
    'Markdown (tools for Mattermost)': 'Markdown (Tools für Mattermost)',
    'Message to {chat}': 'Nachricht an {chat}',
    'Messages in an encrypted chat cannot be scheduled, because only your devices can encrypt them.':
        'Nachrichten in einem verschlüsselten Chat lassen sich nicht planen, weil nur deine Geräte sie verschlüsseln können.',
    'Messages with files cannot be scheduled.': 'Nachrichten mit Dateien lassen sich nicht planen.',
    'Moderation': 'Moderation',
    'Monday at {time}': 'Montag um {time}',
    'Moved all partitions off {on}': 'Hat alle Partitionen von {on} verschoben',
    'Moved cold history back to the servers':
        'Hat den ausgelagerten Verlauf auf die Server zurückgeholt',
    'Moved partitions back onto {on}': 'Hat Partitionen zurück auf {on} verschoben',
    'Never logged in': 'Noch nie angemeldet',
    'Never logged in, no email address': 'Noch nie angemeldet, ohne E-Mail-Adresse',
    'New reminder': 'Neue Erinnerung',
    'Next scheduled message: {time}': 'Nächste geplante Nachricht: {time}',
    'no answer': 'keine Antwort',
    'No reminders': 'Keine Erinnerungen',
    'Not sent, and kept for 30 days. {why}': 'Nicht gesendet, wird 30 Tage aufbewahrt. {why}',
    'Note': 'Notiz',
    'Nothing for later': 'Nichts für später',
    'Nothing is scheduled': 'Nichts geplant',
    'Open the chat': 'Chat öffnen',
    'Password of your existing account': 'Passwort deines bestehenden Kontos',
    'People with a verified address in these domains can join by single sign-on, and get their imported account at their first company login.':
        'Personen mit einer bestätigten Adresse in diesen Domains können per SSO beitreten und erhalten bei der ersten Firmenanmeldung ihr importiertes Konto.',
    'Placed a legal hold on {on}': 'Hat {on} unter Legal Hold gestellt',
    'Preview': 'Vorschau',
    'Quiet hours cannot start and end at the same time.':
        'Ruhezeiten können nicht zur selben Uhrzeit beginnen und enden.',
    'Reassign a channel name': 'Channel-Namen neu zuordnen',
    'Recorded which clusters this one replaces': 'Hat festgehalten, welche Cluster dieser ersetzt',
    'Remind me instead': 'Stattdessen erinnern',
    'Remind me…': 'Erinnern…',
    'Reminder for {chat}': 'Erinnerung für {chat}',
    'Reminder snoozed until {time}.': 'Erinnerung verschoben auf {time}.',
    'Reminder: {chat}': 'Erinnerung: {chat}',
    'Reminder': 'Erinnerung',
    'Reminders': 'Erinnerungen',
    'Replace the URL of {who}? The old one will stop working at once.':
        'Die URL von {who} ersetzen? Die alte funktioniert dann sofort nicht mehr.',
    'Replace URL': 'URL ersetzen',
    'Restored lost objects from a backup':
        'Hat verlorene Objekte aus einem Backup wiederhergestellt',
    'Revoke this invitation? Its link will stop working.':
        'Diese Einladung widerrufen? Ihr Link funktioniert dann nicht mehr.',
    'Revoked a token of the namespace {on}': 'Hat ein Token des Namespace {on} widerrufen',
    'Removed': 'Entfernt',
    'Removed the namespace {on}': 'Hat den Namespace {on} entfernt',
    'Reply in {chat}': 'Antwort in {chat}',
    'Saving…': 'Wird gespeichert …',
    'Schedule': 'Planen',
    'Schedule a message with the clock next to the Send button.':
        'Plane eine Nachricht mit der Uhr neben der Senden-Schaltfläche.',
    'Schedule for later': 'Für später planen',
    'Scheduled': 'Geplant',
    'Scheduled for {time}. You can change it under Later.':
        'Geplant für {time}. Du kannst das unter „Später“ ändern.',
    'Search this file': 'Diese Datei durchsuchen',
    'Selection deleted': 'Auswahl gelöscht',
    'Send a first message in this chat before you schedule one.':
        'Sende zuerst eine Nachricht in diesem Chat, bevor du eine planst.',
    'Send a test notification': 'Testbenachrichtigung senden',
    'Send again': 'Erneut senden',
    'Send as a message': 'Als Nachricht senden',
    'Send {n} emails': { one: '{n} E-Mail senden', other: '{n} E-Mails senden' },
    'Send now': 'Jetzt senden',
    'Set a reminder from a message\u2019s menu.':
        'Erstelle eine Erinnerung über das Menü einer Nachricht.',
    'Set end date': 'Enddatum festlegen',
    'Set the number of replicas: {on}': 'Hat die Anzahl der Replikate festgelegt: {on}',
    'Set the preferred zones': 'Hat die bevorzugten Zonen festgelegt',
    'Set the rule for cold history: {how}':
        'Hat die Regel für ausgelagerten Verlauf festgelegt: {how}',
    'Slack (most tools)': 'Slack (die meisten Tools)',
    'Slash commands cannot be scheduled.': 'Slash-Befehle lassen sich nicht planen.',
    'Snooze': 'Später erinnern',
    'Started rebuilding the search index': 'Hat den Neuaufbau des Suchindex gestartet',
    'Status ends': 'Status endet',
    'Take ownership of {who}? It will keep sending to {host}, so make sure that you trust that server.':
        '{who} übernehmen? Die Daten gehen weiterhin an {host}. Stelle sicher, dass du diesem Server vertraust.',
    'The chat is encrypted now. Copy the text and send it yourself.':
        'Der Chat ist jetzt verschlüsselt. Kopiere den Text und sende ihn selbst.',
    'The email says where the chat is and how to log in. Keep this tab open until all are sent.':
        'Die E-Mail erklärt, wo der Chat ist und wie man sich anmeldet. Lass diesen Tab offen, bis alle gesendet sind.',
    'The invitation link that they joined with and any links that they created will be revoked.':
        'Der beim Beitritt verwendete Einladungslink und alle selbst erstellten Links werden widerrufen.',
    'The QR code has expired.': 'Der QR-Code ist abgelaufen.',
    'The recovery key that was shown will not work until you confirm it.':
        'Der angezeigte Wiederherstellungsschlüssel funktioniert erst, wenn du ihn bestätigt hast.',
    'The server is out of date': 'Der Server ist veraltet',
    'They own these integrations:': 'Diese Integrationen sind betroffen:',
    'This account is linked to another company login. Contact your administrator.':
        'Dieses Konto ist mit einer anderen Firmenanmeldung verknüpft. Wende dich an deinen Administrator.',
    'This cannot be undone.': 'Das lässt sich nicht rückgängig machen.',
    'This chat is not encrypted. {why}': 'Dieser Chat ist nicht verschlüsselt. {why}',
    'To use encryption, finish setting up your recovery key.':
        'Schließe die Einrichtung deines Wiederherstellungsschlüssels ab, um Verschlüsselung zu nutzen.',
    'To use encryption, unlock this device.':
        'Entsperre dieses Gerät, um Verschlüsselung zu nutzen.',
    'Treat plain text such as @channel as a mention':
        'Reinen Text wie @channel als Erwähnung behandeln',
    'Turning on encryption\u2026': 'Verschlüsselung wird aktiviert…',
    'Undo': 'Rückgängig',
    'Visible to members': 'Für Mitglieder sichtbar',
    'Whether members and bots can see and look up addresses. Guests never can.':
        'Ob Mitglieder und Bots Adressen sehen und nachschlagen können. Gäste können das nie.',
    'Will not work until an administrator takes ownership.':
        'Funktioniert erst wieder nach der Übernahme durch einen Administrator.',
    'You already have an account here. Enter its password to link it to your company login. If it is not yours, contact your administrator.':
        'Du hast hier schon ein Konto. Gib sein Passwort ein, um es mit deiner Firmenanmeldung zu verknüpfen. Wenn es nicht deins ist, wende dich an deinen Administrator.',
    'You are not connected. Only your drafts are up to date.':
        'Du bist nicht verbunden. Nur deine Entwürfe sind aktuell.',
    'You do not have access to this organization. An administrator can invite you, add your email domain under Admin, or admit your group with the setting oidc-users.':
        'Du hast keinen Zugang zu dieser Organisation. Ein Administrator kann dich einladen, deine E-Mail-Domain in der Verwaltung hinzufügen oder deine Gruppe mit der Einstellung oidc-users zulassen.',
    'The login that set this up has ended. Check that you wrote it.':
        'Die Sitzung, in der das eingerichtet wurde, ist beendet. Prüfe, ob du es geschrieben hast.',
    'The server was restored from a backup.':
        'Der Server wurde aus einem Backup wiederhergestellt.',
    'The server was unavailable for more than a day.':
        'Der Server war länger als einen Tag nicht verfügbar.',
    'This draft could not be saved in the browser. Keep this page open until you send it.':
        'Dieser Entwurf konnte nicht im Browser gespeichert werden. Lass diese Seite offen, bis du ihn sendest.',
    'This draft has files on another device. They are not sent from here.':
        'Dieser Entwurf hat Dateien auf einem anderen Gerät. Sie werden von hier nicht gesendet.',
    'This draft was also changed on another device. Both versions are here.':
        'Dieser Entwurf wurde auch auf einem anderen Gerät geändert. Hier stehen beide Fassungen.',
    'This file cannot be shown': 'Diese Datei kann nicht angezeigt werden',
    'This has already been sent or deleted.': 'Das wurde bereits gesendet oder gelöscht.',
    'This may have been sent. Check the chat.':
        'Die Nachricht wurde möglicherweise gesendet. Sieh im Chat nach.',
    'To change or reset your company password, contact your IT department.':
        'Wende dich an deine IT-Abteilung, um dein Firmenpasswort zu ändern oder zurückzusetzen.',
    'I do not use a company password': 'Ich verwende kein Firmenpasswort',
    'The company directory is unavailable. Try again later.':
        'Das Firmenverzeichnis ist nicht erreichbar. Versuche es später erneut.',
    'Ask an administrator to link your existing account to your company login.':
        'Bitte einen Administrator, dein bestehendes Konto mit deinem Firmenzugang zu verknüpfen.',
    'Each person has one vote, and can change it. Everyone sees who voted for what.':
        'Jede Person hat eine Stimme und kann sie ändern. Alle sehen, wer wofür gestimmt hat.',
    'Earlier messages are hidden from {names}. Send yours again.':
        'Frühere Nachrichten sind für {names} nicht sichtbar. Bitte die Nachricht erneut senden.',
    'Editing a message does not notify {names}.':
        'Das Bearbeiten einer Nachricht benachrichtigt {names} nicht.',
    'Enter your company password. This will log you out of other browsers and remove your passkeys.':
        'Gib dein Firmenpasswort ein. Dadurch wirst du in anderen Browsern abgemeldet und deine Passkeys werden entfernt.',
    'Linked {on} to the company directory': 'Hat {on} mit dem Firmenverzeichnis verknüpft',
    'To notify a group, mention it in a new message.':
        'Eine Gruppe wird nur benachrichtigt, wenn eine neue Nachricht sie erwähnt.',
    'Tomorrow at {time}': 'Morgen um {time}',
    'Unknown user': 'Unbekannter Benutzer',
    'Unlinked {on} from the company directory': 'Hat {on} vom Firmenverzeichnis getrennt',
    'Synced the accounts with the company directory':
        'Hat die Konten mit dem Firmenverzeichnis abgeglichen',
    'Updated the profile of {on} from the company directory':
        'Hat das Profil von {on} aus dem Firmenverzeichnis aktualisiert',
    'Ask an administrator for a link to reset your password.':
        'Bitte einen Administrator um einen Link zum Zurücksetzen deines Passworts.',
    'Ask {name} to open Parley and accept your request. You need to be together, or on a call where you recognize each other.':
        'Bitte {name}, Parley zu öffnen und deine Anfrage zu akzeptieren. Ihr müsst am selben Ort sein oder in einem Anruf, in dem ihr euch erkennt.',
    'Attach files': 'Dateien anhängen',
    'Attachments': 'Anhänge',
    'Attempted {action}': 'Versuch: {action}',
    'Audit events': 'Audit-Ereignisse',
    'Audit log': 'Audit-Log',
    'Automatic': 'Automatisch',
    'away': 'abwesend',
    'Back': 'Zurück',
    'Back to chats': 'Zurück zu den Chats',
    'Back to settings': 'Zurück zu den Einstellungen',
    'Ban': 'Sperren',
    'Banned': 'Gesperrt',
    'Banned users': 'Gesperrte Benutzer',
    'Banned users cannot join or be added.':
        'Gesperrte Benutzer können weder beitreten noch hinzugefügt werden.',
    'Became a guest {how}': 'Wurde Gast: {how}',
    'Became a regular member {how}': 'Wurde reguläres Mitglied: {how}',
    'Became an administrator {how}': 'Wurde Administrator: {how}',
    'Become owner': 'Inhaber werden',
    'Become the owner of this channel? This is only possible if {who} has been deactivated.':
        'Inhaber dieses Channels werden? Das geht nur, wenn {who} deaktiviert wurde.',
    'Before, after or during a year, month or day': 'Vor, nach oder in einem Jahr, Monat oder Tag',
    'Block': 'Blockieren',
    'Block {who}? You will not be able to send each other direct messages. They will not be notified.':
        '{who} blockieren? Ihr könnt euch dann keine Direktnachrichten mehr senden. Die Person wird nicht benachrichtigt.',
    'Bold': 'Fett',
    'bot': 'Bot',
    '{bot} is not available, so your click had no effect.':
        '{bot} ist nicht erreichbar, daher hatte dein Klick keine Wirkung.',
    '{bot} did not respond. Check whether it acted before you try again.':
        '{bot} hat nicht geantwortet. Prüfe vor einem neuen Versuch, ob die Aktion ausgeführt wurde.',
    '{bot}, only to you: {text}': '{bot}, nur an dich: {text}',
    'Bots': 'Bots',
    'Bring back': 'Zurückholen',
    'Brought back the channel {on}': 'Hat den Channel {on} zurückgeholt',
    'Browse channels': 'Channels durchsuchen',
    'Browsers allow microphone and camera access only on secure pages. Open this page over HTTPS, or at localhost on the server itself.':
        'Browser erlauben den Zugriff auf Mikrofon und Kamera nur auf sicheren Seiten. Öffne diese Seite über HTTPS oder auf dem Server selbst über localhost.',
    'Bulleted list': 'Aufzählung',
    'busy': 'besetzt',
    'Buttons do not work in an encrypted chat.':
        'Schaltflächen funktionieren in verschlüsselten Chats nicht.',
    'by {who}': 'von {who}',
    'Call': 'Anruf',
    'Call answered': 'Anruf angenommen',
    'Call declined': 'Anruf abgelehnt',
    'Call declined.': 'Anruf abgelehnt.',
    'Call ended.': 'Anruf beendet.',
    'Change owner': 'Inhaber ändern',
    'Choose a member of the channel.': 'Wähle ein Mitglied des Channels.',
    'Current and future members will be able to read all earlier messages.':
        'Jetzige und künftige Mitglieder können damit alle früheren Nachrichten lesen.',
    'Let more people read {channel}?': 'Sollen mehr Personen {channel} lesen können?',
    'Make public': 'Öffentlich machen',
    'Make {channel} public?': '{channel} öffentlich machen?',
    'New owner': 'Neuer Inhaber',
    'Paste as plain text': 'Als reinen Text einfügen',
    'Pasted text': 'Eingefügter Text',
    'People you add cannot read earlier messages.':
        'Hinzugefügte Personen können frühere Nachrichten nicht lesen.',
    'Private channels that you cannot see will need a new owner ({n}). Their admins or an operator can choose one.':
        'Private Channels, die du nicht sehen kannst, brauchen dann einen neuen Inhaber ({n}). Ihre Admins oder ein Betreiber können ihn wählen.',
    'The owner is still active. Ask them to transfer ownership.':
        'Der Inhaber ist noch aktiv. Bitte ihn, den Channel zu übertragen.',
    'These channels will need a new owner: {names}. Choose one afterward under Channels, or in the member list of a private channel.':
        'Diese Channels brauchen dann einen neuen Inhaber: {names}. Wähle ihn danach unter „Channels“ oder in der Mitgliederliste eines privaten Channels.',
    'Your edit was not saved, because the message was changed on another device.':
        'Deine Änderung wurde nicht gespeichert, weil die Nachricht auf einem anderen Gerät geändert wurde.',
    'Your edit was not saved.': 'Deine Änderung wurde nicht gespeichert.',
    'Your message was not sent, because its files were not ready. It is still a draft.':
        'Deine Nachricht wurde nicht gesendet, weil ihre Dateien noch nicht bereit waren. Sie bleibt ein Entwurf.',
    'Your message was not sent. It is still a draft.':
        'Die Nachricht wurde nicht gesendet. Sie bleibt ein Entwurf.',
    'Your reminder for {chat} could not be posted, and has stopped.':
        'Deine Erinnerung für {chat} konnte nicht gesendet werden und wurde angehalten.',
    'Your reminders, drafts, scheduled messages and saved messages appear here.':
        'Hier erscheinen deine Erinnerungen, Entwürfe sowie geplante und gespeicherte Nachrichten.',
    'Your voice recording was discarded.': 'Deine Sprachaufnahme wurde verworfen.',
    '{call}, {how}': '{call}, {how}',
    'Call started': 'Anruf gestartet',
    'Camera': 'Kamera',
    'Can read encrypted chats': 'Kann verschlüsselte Chats lesen',
    'Cancel': 'Abbrechen',
    'Cancel message': 'Senden abbrechen',
    'Cannot reach the server.': 'Der Server ist nicht erreichbar.',
    'Cannot read encrypted chats': 'Kann verschlüsselte Chats nicht lesen',
    'Change login': 'Benutzernamen ändern',
    'Change login for {who}': 'Benutzernamen von {who} ändern',
    'Change your password too.': 'Ändere auch dein Passwort.',
    'Changed the login of {on}': 'Hat den Benutzernamen von {on} geändert',
    'Changed the organization profile: {how}': 'Hat das Profil der Organisation geändert: {how}',
    'Changed the server settings: {how}': 'Hat Servereinstellungen geändert: {how}',
    'Changed the server setup: {how}': 'Hat die Servereinrichtung geändert: {how}',
    'Changed their recovery key or an encryption passkey':
        'Hat den eigenen Wiederherstellungsschlüssel oder einen Passkey für die Verschlüsselung geändert',
    'Changed where the clicks of {on} are sent':
        'Hat geändert, wohin die Klicks für {on} gesendet werden',
    'Changed which channel a name means for {on}':
        'Hat geändert, welchen Kanal ein Name für {on} bezeichnet',
    'Channel': 'Channel',
    '{channel} is archived. You can read it, but not post.':
        '{channel} ist archiviert. Du kannst lesen, aber nichts posten.',
    'Channel name': 'Channel-Name',
    'Channels': 'Channels',
    'Chat': 'Chat',
    '{chat} is not encrypted, so the server can read the copy. Forward it anyway?':
        '{chat} ist nicht verschlüsselt, der Server kann die Kopie also lesen. Trotzdem weiterleiten?',
    'Chat type': 'Art des Chats',
    'Chats': 'Chats',
    'Check that both devices show the same emoji in the same order.':
        'Prüfe, ob beide Geräte dieselben Emojis in derselben Reihenfolge zeigen.',
    'Choose a microphone': 'Mikrofon auswählen',
    'Choose a new password. This will log you out of other browsers and remove your passkeys and authenticator app.':
        'Wähle ein neues Passwort. Dadurch wirst du in anderen Browsern abgemeldet, und deine Passkeys und deine Authentifizierungs-App werden entfernt.',
    'Choose a new password. This will log you out of other browsers and remove your passkeys.':
        'Wähle ein neues Passwort. Dadurch wirst du in anderen Browsern abgemeldet, und deine Passkeys werden entfernt.',
    'Choose a time': 'Zeitpunkt wählen',
    'Choose a password for your account.': 'Wähle ein Passwort für dein Konto.',
    'Choose a username and password for your next login.':
        'Wähle einen Benutzernamen und ein Passwort für deine nächste Anmeldung.',
    'Choose a username, or use your email address':
        'Wähle einen Benutzernamen oder verwende deine E-Mail-Adresse',
    'Choose Add to Home Screen, and then Add.':
        'Wähle „Zum Home-Bildschirm“ und dann „Hinzufügen“.',
    'Choose at least one day.': 'Wähle mindestens einen Tag.',
    'Choose at most {n} people, or create a channel.':
        'Wähle höchstens {n} Personen oder erstelle einen Channel.',
    'Choose one person for a direct message.': 'Wähle für eine Direktnachricht eine Person aus.',
    'Choose “Scan QR code” on one device and point it at the other, or compare emoji.':
        'Wähle auf einem Gerät „QR-Code scannen“ und richte es auf das andere, oder vergleiche Emojis.',
    'Close': 'Schließen',
    'Close the current dialog or panel, or mark the chat as read':
        'Dialog oder Bereich schließen oder den Chat als gelesen markieren',
    'Close the report about {who}': 'Meldung über {who} schließen',
    'Closed a report about {how}': 'Hat eine Meldung geschlossen: {how}',
    'Closed a report after deleting {how}': 'Hat eine Meldung geschlossen und {how} gelöscht',
    'Closed {on}': 'Hat {on} geschlossen',
    'Code': 'Code',
    'Code block': 'Codeblock',
    'Code scanned. Confirm on the other device.': 'Code gescannt. Bestätige auf dem anderen Gerät.',
    'Column separator': 'Spaltentrennzeichen',
    'Comma': 'Komma',
    'Command to send a test message': 'Befehl zum Senden einer Testnachricht',
    'Command, in lowercase and without the slash':
        'Befehl, in Kleinbuchstaben und ohne Schrägstrich',
    'Compare emoji': 'Emojis vergleichen',
    'Completed': 'Erledigt',
    'Confirm': 'Bestätigen',
    'Confirm that it is you to read and send encrypted messages on this device.':
        'Bestätige, dass du es bist, um auf diesem Gerät verschlüsselte Nachrichten zu lesen und zu senden.',
    'Confirm your email address': 'E-Mail-Adresse bestätigen',
    'Connect to the server to decrypt these messages.':
        'Verbinde dich mit dem Server, um diese Nachrichten zu entschlüsseln.',
    'connected': 'verbunden',
    'Connecting…': 'Verbindung wird hergestellt…',
    'Connection lost. Reconnecting…': 'Verbindung unterbrochen. Sie wird wiederhergestellt…',
    'Content': 'Inhalt',
    'Continue': 'Weiter',
    'Continue as {who}': 'Als {who} fortfahren',
    'Continue only if the other device is yours and in front of you.':
        'Fahre nur fort, wenn das andere Gerät dir gehört und vor dir liegt.',
    'Continue only if you scanned this code from your own screen.':
        'Fahre nur fort, wenn du diesen Code von deinem eigenen Bildschirm gescannt hast.',
    'Copied': 'Kopiert',
    'Copy': 'Kopieren',
    'Copy code': 'Code kopieren',
    'Copy it manually': 'Bitte manuell kopieren',
    'Copy key': 'Schlüssel kopieren',
    'Copy link': 'Link kopieren',
    'Copy text': 'Text kopieren',
    'Copy this now. It is shown only once.':
        'Kopiere die Angaben jetzt. Sie werden nur einmal angezeigt.',
    'Could not access your camera.': 'Der Zugriff auf deine Kamera ist fehlgeschlagen.',
    'Could not add {who}: {why}': '{who} konnte nicht hinzugefügt werden: {why}',
    'Could not join: {why}': 'Beitritt nicht möglich: {why}',
    'Could not load emoji. Try again in a minute.':
        'Die Emojis konnten nicht geladen werden. Versuche es in einer Minute erneut.',
    'Could not log in': 'Anmeldung fehlgeschlagen',
    'Could not read {name}.': '{name} konnte nicht gelesen werden.',
    'Create': 'Erstellen',
    'Create a channel': 'Channel erstellen',
    'Create a section…': 'Abschnitt erstellen…',
    'Create an account to get started.': 'Erstelle ein Konto, um loszulegen.',
    'Create another account': 'Weiteres Konto erstellen',
    'Create bot': 'Bot erstellen',
    'Create channel': 'Channel erstellen',
    'Create link': 'Link erstellen',
    'Create new recovery codes': 'Neue Wiederherstellungscodes erstellen',
    'Create organization': 'Organisation erstellen',
    'Create poll': 'Umfrage erstellen',
    'Created a backup': 'Hat ein Backup erstellt',
    'Created a link that resets the password and two-factor authentication of {on}':
        'Hat einen Link erstellt, der das Passwort und die Zwei-Faktor-Authentifizierung von {on} zurücksetzt',
    'Created a password reset link for {on}':
        'Hat für {on} einen Link zum Zurücksetzen des Passworts erstellt',
    'Created an account for {on}': 'Hat ein Konto für {on} erstellt',
    'Created new recovery codes': 'Hat neue Wiederherstellungscodes erstellt',
    'Created the bot {how}': 'Hat den Bot {how} erstellt',
    'Created the command /{how} in {on}': 'Hat den Befehl /{how} in {on} erstellt',
    'Created the webhook {how} in {on}': 'Hat den Webhook {how} in {on} erstellt',
    'Current password': 'Aktuelles Passwort',
    'Dark': 'Dunkel',
    'Date': 'Datum',
    '{date}, {time}': '{date}, {time}',
    'Days until it expires': 'Gültigkeit in Tagen',
    'Deactivate': 'Deaktivieren',
    'Deactivate {who}? They will be logged out everywhere. Their messages are kept.':
        '{who} deaktivieren? Die Person wird überall abgemeldet. Ihre Nachrichten bleiben erhalten.',
    'Deactivated': 'Deaktiviert',
    'Deactivated {on}': 'Hat {on} deaktiviert',
    'Decline': 'Ablehnen',
    'declined': 'abgelehnt',
    'Decrypting…': 'Wird entschlüsselt…',
    'Default channels': 'Standard-Channels',
    'Default notifications': 'Standardbenachrichtigungen',
    'Delete': 'Löschen',
    'Delete channel': 'Channel löschen',
    'Delete {channel} and all its messages for everyone? An administrator can undo this for 7 days.':
        '{channel} und alle Nachrichten darin für alle löschen? Ein Administrator kann das 7 Tage lang rückgängig machen.',
    'Delete {channel} and all its messages for everyone? This cannot be undone.':
        '{channel} und alle Nachrichten darin für alle löschen? Das lässt sich nicht rückgängig machen.',
    'Delete message': 'Nachricht löschen',
    'Delete {name} and all its messages? This cannot be undone.':
        '{name} mit allen Nachrichten löschen? Das lässt sich nicht rückgängig machen.',
    'Delete {name} and all its messages? You can undo this for 7 days.':
        '{name} mit allen Nachrichten löschen? Das lässt sich 7 Tage lang rückgängig machen.',
    'Delete section': 'Abschnitt löschen',
    'Delete this draft?': 'Diesen Entwurf löschen?',
    'Delete this message for everyone?': 'Diese Nachricht für alle löschen?',
    'Deleted a message by {on} in {how}': 'Hat eine Nachricht von {on} in {how} gelöscht',
    'Deleted messages': 'Gelöschte Nachrichten',
    'Deleted the channel {on}': 'Hat den Channel {on} gelöscht',
    'Deleted the message in {on}': 'Hat die Nachricht aus {on} gelöscht',
    'Delivered': 'Zugestellt',
    'Delivered, not read yet': 'Zugestellt, noch nicht gelesen',
    'Deny': 'Ablehnen',
    'Description': 'Beschreibung',
    'Details': 'Details',
    '{device} wants to log in to your account.': '{device} möchte sich bei deinem Konto anmelden.',
    'Devices': 'Geräte',
    'Direct message': 'Direktnachricht',
    'Direct messages': 'Direktnachrichten',
    'Discarded': 'Verworfen',
    'Discard': 'Verwerfen',
    'Discard what you typed?': 'Deine Eingabe verwerfen?',
    'Discard your unsaved edit?': 'Deine ungespeicherte Änderung verwerfen?',
    'Dismiss': 'Ausblenden',
    'Do not disturb for 1 hour': 'Nicht stören für 1 Stunde',
    'Do not disturb for 8 hours': 'Nicht stören für 8 Stunden',
    'Do not disturb until {time}': 'Nicht stören bis {time}',
    'do not disturb until {time}': 'nicht stören bis {time}',
    'Do not disturb until tomorrow morning': 'Nicht stören bis morgen früh',
    'Do not disturb until…': 'Nicht stören bis…',
    'Do this if someone else may have one of your devices. You will get new keys and keep your message history.':
        'Tu das, wenn jemand anderes eines deiner Geräte haben könnte. Du bekommst neue Schlüssel und behältst deinen Verlauf.',
    'Do this if someone else may have your recovery key or one of your devices. You will get new keys and keep your message history.':
        'Tu das, wenn jemand anderes deinen Wiederherstellungsschlüssel oder eines deiner Geräte haben könnte. Du bekommst neue Schlüssel und behältst deinen Verlauf.',
    'Do this only if you have lost all your devices and your recovery key. You will get new keys, and you will never be able to read your earlier encrypted messages again.':
        'Tu das nur, wenn du alle Geräte und deinen Wiederherstellungsschlüssel verloren hast. Du bekommst neue Schlüssel und kannst deine bisherigen verschlüsselten Nachrichten nie wieder lesen.',
    'Do this only if you have lost all your devices. You will get new keys, and you will never be able to read your earlier encrypted messages again.':
        'Tu das nur, wenn du alle Geräte verloren hast. Du bekommst neue Schlüssel und kannst deine bisherigen verschlüsselten Nachrichten nie wieder lesen.',
    'Does not repeat': 'Keine Wiederholung',
    'Does the other device say “Code scanned”?': 'Zeigt das andere Gerät „Code gescannt“ an?',
    'Done': 'Fertig',
    'Download': 'Herunterladen',
    'Download {name}': '{name} herunterladen',
    'Draft': 'Entwurf',
    'Draft: {text}': 'Entwurf: {text}',
    'Drafts': 'Entwürfe',
    'e.g. marketing': 'z. B. marketing',
    'Edit': 'Bearbeiten',
    'Edit topic': 'Thema bearbeiten',
    'Edit your last message (when the message box is empty)':
        'Deine letzte Nachricht bearbeiten (bei leerem Nachrichtenfeld)',
    'edited': 'bearbeitet',
    'Editing message': 'Nachricht bearbeiten',
    'Either word, phrase or filter': 'Eines der Wörter, eine der Wortfolgen oder einer der Filter',
    'Email a digest to {to} while I am away':
        'Bei Abwesenheit eine Zusammenfassung per E-Mail an {to} senden',
    'Email address': 'E-Mail-Adresse',
    'Emoji': 'Emoji',
    'Enable desktop notifications': 'Desktop-Benachrichtigungen aktivieren',
    'Encrypted chats are unavailable': 'Verschlüsselte Chats sind nicht verfügbar',
    'Encrypted chats were not searched.': 'Verschlüsselte Chats wurden nicht durchsucht.',
    'Encrypted chats work only on secure pages. Open Parley at an address that starts with https://, or ask your administrator for one.':
        'Verschlüsselte Chats funktionieren nur auf sicheren Seiten. Öffne Parley unter einer Adresse, die mit https:// beginnt, oder frag deinen Administrator danach.',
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
    'End series': 'Serie beenden',
    'End this series? What it has already sent is kept.':
        'Diese Serie beenden? Was sie schon gesendet hat, bleibt erhalten.',
    'End-to-end encrypted': 'Ende-zu-Ende-verschlüsselt',
    'End-to-end encryption': 'Ende-zu-Ende-Verschlüsselung',
    'Enter 2 to 10 options.': 'Gib 2 bis 10 Optionen ein.',
    'Enter a channel name.': 'Gib einen Channel-Namen ein.',
    'Enter a question.': 'Gib eine Frage ein.',
    'Enter at most {n} characters.': 'Gib höchstens {n} Zeichen ein.',
    'Enter one of the recovery codes that you saved. If you have none, ask an administrator to reset your two-factor authentication.':
        'Gib einen deiner gespeicherten Wiederherstellungscodes ein. Wenn du keinen hast, bitte einen Administrator, deine Zwei-Faktor-Authentifizierung zurückzusetzen.',
    'Enter the code from your authenticator app.':
        'Gib den Code aus deiner Authentifizierungs-App ein.',
    'Enter the recovery key that you saved when you set up encrypted chats.':
        'Gib den Wiederherstellungsschlüssel ein, den du beim Einrichten verschlüsselter Chats gespeichert hast.',
    'Enter your email address, or a username that does not mix alphabets.':
        'Gib deine E-Mail-Adresse oder einen Benutzernamen ein, der keine Alphabete mischt.',
    'Enter your password to continue.': 'Gib dein Passwort ein, um fortzufahren.',
    'Enter your recovery key to confirm that you have saved it.':
        'Gib deinen Wiederherstellungsschlüssel ein, um zu bestätigen, dass du ihn gespeichert hast.',
    'Erase permanently': 'Endgültig löschen',
    'Erase user': 'Person endgültig löschen',
    'Erased {on}': 'Hat {on} endgültig gelöscht',
    'Erasing starts in about a minute. The audit log shows when it has finished.':
        'Das Löschen beginnt in etwa einer Minute. Das Audit-Log zeigt, wann es abgeschlossen ist.',
    'Error': 'Fehler',
    'Every day': 'Jeden Tag',
    'Every month': 'Jeden Monat',
    'Every {period}': 'Alle {period}',
    'Every week': 'Jede Woche',
    'Every {weeks}': 'Alle {weeks}',
    'Every year': 'Jedes Jahr',
    'Everyone': 'Alle',
    'Everyone in {chat}': 'Alle in {chat}',
    'Everyone in this thread': 'Alle in diesem Thread',
    'Exclude a word, phrase or filter': 'Ein Wort, eine Wortfolge oder einen Filter ausschließen',
    'Expand': 'Vergrößern',
    'Export': 'Exportieren',
    'Export chat': 'Chat exportieren',
    'Export chat…': 'Chat exportieren…',
    'Exported all chats': 'Hat alle Chats exportiert',
    'Exported data for {on}': 'Hat die Daten von {on} exportiert',
    'Exported {on}': 'Hat {on} exportiert',
    'File unavailable': 'Datei nicht verfügbar',
    'Files': 'Dateien',
    '{files} (only on this device)': '{files} (nur auf diesem Gerät)',
    'Filter': 'Filter',
    'Finalized an upgrade': 'Hat ein Upgrade abgeschlossen',
    'Finished erasing {on}': 'Hat das Löschen von {on} abgeschlossen',
    'Finishing…': 'Wird abgeschlossen…',
    'Flags': 'Flaggen',
    'Follow this thread': 'Diesem Thread folgen',
    'Food and drink': 'Essen und Trinken',
    'For 1 hour': 'Für 1 Stunde',
    'For 8 hours': 'Für 8 Stunden',
    'For calls with more than six people. {room} is replaced by a random name.':
        'Für Anrufe mit mehr als sechs Personen. {room} wird durch einen zufälligen Namen ersetzt.',
    'For direct messages and private channels. The server cannot read encrypted chats.':
        'Für Direktnachrichten und private Channels. Der Server kann verschlüsselte Chats nicht lesen.',
    'For members who have not chosen their own.': 'Für Mitglieder ohne eigene Einstellung.',
    'For {n} people, expires {time}': {
        one: 'Für {n} Person, gültig bis {time}',
        other: 'Für {n} Personen, gültig bis {time}',
    },
    'For your security, log in again first. Then return here within 10 minutes.':
        'Melde dich zur Sicherheit zuerst erneut an. Komm dann innerhalb von 10 Minuten hierher zurück.',
    'Forever': 'Unbegrenzt',
    'Forgot your password?': 'Passwort vergessen?',
    'Formatting': 'Formatierung',
    'Forward': 'Weiterleiten',
    'Forward to': 'Weiterleiten an',
    'Forwarded': 'Weitergeleitet',
    'Forwarded from {who}': 'Weitergeleitet von {who}',
    'Forwarded to {chat}.': 'An {chat} weitergeleitet.',
    'Forward…': 'Weiterleiten…',
    '{frequency} at {time}': '{frequency} um {time}',
    '{frequency} on {days} at {time}': '{frequency} am {days} um {time}',
    '{frequency} on day {day} at {time}': '{frequency} am {day}. um {time}',
    '{frequency} on {date} at {time}': '{frequency} am {date} um {time}',
    'From': 'Von',
    'From anyone': 'Von allen',
    'From {who}': 'Von {who}',
    'Get notified of messages while Parley is closed.':
        'Lass dich über Nachrichten benachrichtigen, während Parley geschlossen ist.',
    'Give up your administrator role? You will lose access to this page.':
        'Deine Administratorrolle abgeben? Du verlierst dann den Zugriff auf diese Seite.',
    'Go to #general': 'Weiter zu #general',
    'Go to an incoming call': 'Zu einem eingehenden Anruf wechseln',
    'Go to message': 'Zur Nachricht',
    'Go to pinned message': 'Zur angepinnten Nachricht',
    'Group': 'Gruppe',
    'Group call': 'Gruppenanruf',
    'Group direct message': 'Gruppen-Direktnachricht',
    'Guest': 'Gast',
    'Guests': 'Gäste',
    'Guests see only the channels they are added to and the people in them.':
        'Gäste sehen nur die Channels, zu denen sie hinzugefügt wurden, und die Personen darin.',
    'Hang up': 'Auflegen',
    'Has a file': 'Enthält eine Datei',
    'Has a link': 'Enthält einen Link',
    'Has an image': 'Enthält ein Bild',
    'Health': 'Zustand',
    'Hidden until the next message': 'Bis zur nächsten Nachricht ausgeblendet',
    'Hide until the next message': 'Bis zur nächsten Nachricht ausblenden',
    'Home': 'Start',
    'How long messages are kept before they are deleted.':
        'Wie lange Nachrichten aufbewahrt werden, bevor sie gelöscht werden.',
    'I already have an account': 'Ich habe bereits ein Konto',
    'I cannot use any of these': 'Ich kann nichts davon verwenden',
    'I have a link': 'Ich habe einen Link',
    'I have saved my codes': 'Ich habe meine Codes gespeichert',
    'I no longer have it': 'Ich habe keinen Zugriff mehr darauf',
    'Identify a passkey': 'Passkey identifizieren',
    'Identity changed': 'Identität geändert',
    'identity changed': 'Identität geändert',
    'If {address} is the confirmed email address of an account, we have sent it a link. The link expires in 1 hour.':
        'Wenn {address} die bestätigte E-Mail-Adresse eines Kontos ist, haben wir einen Link dorthin gesendet. Er ist 1 Stunde gültig.',
    'If it does not appear, check Do Not Disturb and your device\u2019s notification settings.':
        'Wenn sie nicht erscheint, prüfe „Nicht stören“ und die Benachrichtigungseinstellungen deines Geräts.',
    'If the app asks you to log in, use your usual login.':
        'Wenn die App nach einer Anmeldung fragt, melde dich wie gewohnt an.',
    'If you have lost a device, report it so that it cannot read new messages.':
        'Wenn du ein Gerät verloren hast, melde es, damit es keine neuen Nachrichten lesen kann.',
    'If you log out a device, you will need a new login link to use it.':
        'Wenn du ein Gerät abmeldest, brauchst du einen neuen Anmeldelink, um es zu verwenden.',
    'If you log out a device, you will need to log in again to use it.':
        'Wenn du ein Gerät abmeldest, musst du dich dort erneut anmelden, um es zu verwenden.',
    'If you log out now, you may never be able to read your encrypted messages again. To keep them, save a recovery key first.':
        'Wenn du dich jetzt abmeldest, kannst du deine verschlüsselten Nachrichten vielleicht nie wieder lesen. Um sie zu behalten, speichere zuerst einen Wiederherstellungsschlüssel.',
    'If you lose your devices, you need this key to read your encrypted messages. Keep it somewhere safe, such as a password manager. Nobody can recover it for you.':
        'Wenn du deine Geräte verlierst, brauchst du diesen Schlüssel, um deine verschlüsselten Nachrichten zu lesen. Bewahre ihn sicher auf, etwa in einem Passwortmanager. Niemand kann ihn für dich wiederherstellen.',
    'If you used the same login link here, you will need a new link afterward.':
        'Wenn du hier denselben Anmeldelink verwendet hast, brauchst du danach einen neuen.',
    'Imported an archive of {how}': 'Hat ein Archiv von {how} importiert',
    'In a shorter month, it is due on the last day.':
        'In einem kürzeren Monat gilt der letzte Tag.',
    'In all chats': 'In allen Chats',
    'In an encrypted chat, members can still get the first version. To take it back, delete the message.':
        'In einem verschlüsselten Chat können Mitglieder die erste Version weiterhin abrufen. Lösche die Nachricht, um sie zurückzunehmen.',
    'In an encrypted chat, only the members’ devices can read messages. This feature is a preview.':
        'In einem verschlüsselten Chat können nur die Geräte der Mitglieder Nachrichten lesen. Diese Funktion ist eine Vorschau.',
    'In {chat}': 'In {chat}',
    'In reply to: {text}': 'Antwort auf: {text}',
    'In this call': 'In diesem Anruf',
    'Include archived': 'Archivierte einbeziehen',
    'Incoming call': 'Eingehender Anruf',
    'Incoming call. {why}': 'Eingehender Anruf. {why}',
    'Incoming video call': 'Eingehender Videoanruf',
    'Incoming webhooks': 'Eingehende Webhooks',
    'Incorrect username or password.': 'Benutzername oder Passwort ist falsch.',
    'Insert an emoji by name': 'Emoji über seinen Namen einfügen',
    'Install': 'Installieren',
    'Install Parley to open it like any other app.':
        'Installiere Parley, um es wie jede andere App zu öffnen.',
    'Installing and notifications need HTTPS. Contact your administrator.':
        'Installation und Benachrichtigungen benötigen HTTPS. Wende dich an deinen Administrator.',
    'Integrations': 'Integrationen',
    'Interval in days': 'Abstand in Tagen',
    'Interval in months': 'Abstand in Monaten',
    'Interval in weeks': 'Abstand in Wochen',
    'Interval in years': 'Abstand in Jahren',
    'Invitations': 'Einladungen',
    'Invite as guests': 'Als Gäste einladen',
    'Invite people': 'Personen einladen',
    'Invite people to {group}': 'Personen zu {group} einladen',
    'Invite with a link': 'Per Link einladen',
    'Invite your team': 'Lade dein Team ein',
    'Invited people to {on}: {how}': 'Hat Personen zu {on} eingeladen: {how}',
    'Invited people: {how}': 'Hat Personen eingeladen: {how}',
    'Issued a new token for the namespace {on}':
        'Hat ein neues Token für den Namespace {on} ausgestellt',
    'It can no longer connect. Contact your administrator.':
        'Es kann sich nicht mehr verbinden. Wende dich an deinen Administrator.',
    'It has expired, been used or been revoked. If you used it yourself, log in. Otherwise, ask for a new link.':
        'Er ist abgelaufen, wurde bereits verwendet oder widerrufen. Wenn du ihn selbst verwendet hast, melde dich an. Bitte sonst um einen neuen Link.',
    'It has expired or has already been used. Log in with the password you chose, or ask for a new link.':
        'Er ist abgelaufen oder wurde bereits verwendet. Melde dich mit dem gewählten Passwort an oder bitte um einen neuen Link.',
    'It is damaged, too large, or in an unsupported format.':
        'Sie ist beschädigt, zu groß oder hat ein nicht unterstütztes Format.',
    'It is posted under your name.': 'Sie wird unter deinem Namen gesendet.',
    'It is protected by a password.': 'Sie ist durch ein Passwort geschützt.',
    'Italic': 'Kursiv',
    'Job title': 'Position',
    'Join': 'Beitreten',
    'Join channel': 'Channel beitreten',
    'Join {group}': '{group} beitreten',
    'Join {org}': '{org} beitreten',
    'Join the meeting:': 'Am Meeting teilnehmen:',
    'Joined': 'Beigetreten',
    'Jump': 'Springen',
    'Jump to date': 'Zu Datum springen',
    'Jump to date…': 'Zu Datum springen…',
    'Jump to first unread': 'Zur ersten ungelesenen Nachricht',
    'Jump to latest': 'Zur neuesten Nachricht',
    'Keep current account': 'Aktuelles Konto behalten',
    'Keep messages': 'Nachrichten aufbewahren',
    Help: 'Hilfe',
    'Kept until {date}': 'Aufbewahrt bis {date}',
    'Keyboard shortcuts': 'Tastenkombinationen',
    '{keys} to send': '{keys} zum Senden',
    'Language': 'Sprache',
    'Last 12 months': 'Letzte 12 Monate',
    'Last 30 days': 'Letzte 30 Tage',
    'Last 7 days': 'Letzte 7 Tage',
    'Last connected': 'Zuletzt verbunden',
    'Last reply {when}': 'Letzte Antwort: {when}',
    'last seen {date}': 'zuletzt online am {date}',
    'last seen just now': 'zuletzt online gerade eben',
    'last seen {n} min ago': 'zuletzt online vor {n} Min.',
    'last seen today at {time}': 'zuletzt online heute um {time}',
    'last seen yesterday at {time}': 'zuletzt online gestern um {time}',
    'last used around {date}': 'zuletzt verwendet um den {date}',
    'Last used {time}': 'Zuletzt verwendet: {time}',
    'Leave': 'Verlassen',
    'Leave call': 'Anruf verlassen',
    'Leave channel': 'Channel verlassen',
    'Leave {chat}? You will no longer receive its messages.':
        '{chat} verlassen? Du erhältst dann keine Nachrichten mehr von dort.',
    'Leave conversation': 'Unterhaltung verlassen',
    'Let others see when I have read their messages':
        'Andere sehen lassen, wann ich ihre Nachrichten gelesen habe',
    'Let {who} read the messages from before they joined? This cannot be undone.':
        'Soll {who} die Nachrichten aus der Zeit vor dem Beitritt lesen dürfen? Das lässt sich nicht rückgängig machen.',
    'Light': 'Hell',
    'Limited users to seeing people who share a channel with them':
        'Hat festgelegt, dass Benutzer nur Personen aus gemeinsamen Channels sehen',
    'Link': 'Link',
    'Link account': 'Konto verknüpfen',
    'Link an account to also log in with single sign-on. You will choose the account on your provider’s login page.':
        'Verknüpfe ein Konto, um dich auch mit SSO anzumelden. Du wählst das Konto auf der Anmeldeseite deines Anbieters aus.',
    'Linked {on} to single sign-on': 'Hat {on} mit SSO verknüpft',
    'Linked the single sign-on account {how}': 'Hat das SSO-Konto {how} verknüpft',
    'Links to this address work only on this computer. To invite others, open Parley at an address that they can reach. If you use the quickstart, restart it with:':
        'Links zu dieser Adresse funktionieren nur auf diesem Computer. Um andere einzuladen, öffne Parley unter einer Adresse, die sie erreichen können. Wenn du den Quickstart verwendest, starte ihn so neu:',
    'Loading your chats…': 'Deine Chats werden geladen…',
    'Loading…': 'Wird geladen…',
    'Local time': 'Ortszeit',
    'Log in': 'Anmelden',
    'Log in as {name}?': 'Als {name} anmelden?',
    'Log in to confirm your email address.':
        'Melde dich an, um deine E-Mail-Adresse zu bestätigen.',
    'Log in to continue.': 'Melde dich an, um fortzufahren.',
    'Log in to {org}': 'Bei {org} anmelden',
    'Log out': 'Abmelden',
    'Log out all devices': 'Alle Geräte abmelden',
    'Log out all other devices': 'Alle anderen Geräte abmelden',
    'Log out anyway': 'Trotzdem abmelden',
    'Log out everywhere': 'Überall abmelden',
    'Log out {name}': '{name} abmelden',
    'Log out on all devices, including this one?': 'Auf allen Geräten abmelden, auch auf diesem?',
    'Log out {who} on all devices?': '{who} auf allen Geräten abmelden?',
    'Logged in {how}': 'Hat sich angemeldet: {how}',
    'Logged in with a passkey': 'Mit einem Passkey angemeldet',
    'Logged in with a password': 'Mit einem Passwort angemeldet',
    'Logged in with a password reset link':
        'Mit einem Link zum Zurücksetzen des Passworts angemeldet',
    'Logged in with an invitation': 'Mit einer Einladung angemeldet',
    'Logged in with single sign-on': 'Mit SSO angemeldet',
    'Logged in: {time}': 'Angemeldet: {time}',
    'Ended the access of {on}, whom the provider no longer confirms':
        'Hat den Zugriff von {on} beendet, da der Anbieter ihn nicht mehr bestätigt',
    'Logged out {on} everywhere': 'Hat {on} überall abgemeldet',
    'Logged out {on}, and removed their passkeys': 'Hat {on} abgemeldet und die Passkeys entfernt',
    'Also remove the passkeys': 'Auch die Passkeys entfernen',
    'Comment (optional)': 'Kommentar (optional)',
    'Company passwords keep working. Change them in the company directory first.':
        'Firmenpasswörter bleiben gültig. Ändere sie zuerst im Firmenverzeichnis.',
    'Logged out {on}, and removed their password and passkeys':
        'Hat {on} abgemeldet sowie Passwort und Passkeys entfernt',
    'Logged-in devices': 'Angemeldete Geräte',
    'Logging out deletes your keys from this browser. To read your encrypted chats again, you will need another device, a recovery key or a passkey.':
        'Beim Abmelden werden deine Schlüssel aus diesem Browser gelöscht. Um deine verschlüsselten Chats wieder zu lesen, brauchst du ein anderes Gerät, einen Wiederherstellungsschlüssel oder einen Passkey.',
    'Logging out will delete your drafts and unsent messages.':
        'Beim Abmelden werden deine Entwürfe und nicht gesendeten Nachrichten gelöscht.',
    'Login and password': 'Benutzername und Passwort',
    'Logins': 'Anmeldungen',
    'Lost or stolen device': 'Verlorenes oder gestohlenes Gerät',
    'Made {on} a guest': 'Hat {on} zum Gast gemacht',
    'Made {on} a regular member': 'Hat {on} zum regulären Mitglied gemacht',
    'Made {on} an administrator': 'Hat {on} zum Administrator gemacht',
    'Make admin': 'Zum Admin machen',
    'Make administrator': 'Zum Administrator machen',
    'Make guest': 'Zum Gast machen',
    'Make member': 'Zum Mitglied machen',
    'Make new messages, files and calls readable only by the members.':
        'Neue Nachrichten, Dateien und Anrufe nur für die Mitglieder zugänglich machen.',
    'Make owner': 'Zum Inhaber machen',
    'Make read-only': 'Auf Lesezugriff beschränken',
    'Make {who} an administrator? Only they or an operator of the server can undo this.':
        '{who} zum Administrator machen? Nur die Person selbst oder ein Betreiber des Servers kann das rückgängig machen.',
    'Mark all as read': 'Alle als gelesen markieren',
    'Mark as complete': 'Als erledigt markieren',
    'Mark as read': 'Als gelesen markieren',
    'Mark as unread': 'Als ungelesen markieren',
    'marked as unread': 'als ungelesen markiert',
    'Meeting link': 'Meeting-Link',
    'Member': 'Mitglied',
    'Members': 'Mitglieder',
    'Members and settings': 'Mitglieder und Einstellungen',
    '{mention} did not notify anyone. Pick a name from the suggestions.':
        '{mention} hat niemanden benachrichtigt. Wähle einen Namen aus den Vorschlägen.',
    '{mention} works in a reply only if you also send it to the channel.':
        '{mention} wirkt in einer Antwort nur, wenn sie auch an den Channel gesendet wird.',
    'Members whom you cannot see: {n}': 'Mitglieder, die du nicht sehen kannst: {n}',
    'Mention added': 'Erwähnung hinzugefügt',
    'Mention someone': 'Jemanden erwähnen',
    'Mentions': 'Erwähnungen',
    'Mentions and direct messages': 'Erwähnungen und Direktnachrichten',
    'Mentions of you and replies in your threads appear here.':
        'Hier erscheinen Erwähnungen und Antworten in deinen Threads.',
    'Mentions you': 'Erwähnt dich',
    'mentions you': 'erwähnt dich',
    'Menu': 'Menü',
    'Message': 'Nachricht',
    'Message {chat}': 'Nachricht an {chat}',
    'Message retention': 'Nachrichtenaufbewahrung',
    'Message retention in {name}': 'Nachrichtenaufbewahrung in {name}',
    'Messages': 'Nachrichten',
    'Messages and events to delete now: {n}':
        'Nachrichten und Ereignisse, die sofort gelöscht werden: {n}',
    'Messages and events to hide now, which you can bring back for 7 days: {n}':
        'Nachrichten und Ereignisse, die sofort ausgeblendet werden und 7 Tage lang wiederherstellbar sind: {n}',
    'Messages from a person': 'Nachrichten von einer Person',
    'Messages from before you joined are encrypted, and were not shared with you.':
        'Nachrichten aus der Zeit vor deinem Beitritt sind verschlüsselt und wurden nicht mit dir geteilt.',
    'Messages from before you reset your encryption cannot be read.':
        'Nachrichten aus der Zeit vor dem Zurücksetzen deiner Verschlüsselung sind nicht lesbar.',
    'Messages in a channel, or in your direct messages with a person':
        'Nachrichten in einem Channel oder in deinen Direktnachrichten mit einer Person',
    'Messages older than {n} days will be deleted.': {
        one: 'Nachrichten, die älter als {n} Tag sind, werden gelöscht.',
        other: 'Nachrichten, die älter als {n} Tage sind, werden gelöscht.',
    },
    'Messages sent while your account was deactivated cannot be read.':
        'Nachrichten aus der Zeit, in der dein Konto deaktiviert war, sind nicht lesbar.',
    'Messages that the last change removed are kept until {date}.':
        'Durch die letzte Änderung entfernte Nachrichten werden bis {date} aufbewahrt.',
    'Messages that you start are saved here until you send them.':
        'Angefangene Nachrichten werden hier gespeichert, bis du sie sendest.',
    'Messages with a link, a file or an image':
        'Nachrichten mit einem Link, einer Datei oder einem Bild',
    'Microphone': 'Mikrofon',
    'Microphone access is blocked in this browser.':
        'Der Zugriff auf das Mikrofon ist in diesem Browser blockiert.',
    'Microphone level': 'Mikrofonpegel',
    'Missed call': 'Verpasster Anruf',
    'Missed call.': 'Verpasster Anruf.',
    'Missed group call': 'Verpasster Gruppenanruf',
    'Missed video call': 'Verpasster Videoanruf',
    'More': 'Mehr',
    'More actions for {who}': 'Weitere Aktionen für {who}',
    'More than one user matches “{name}”. Choose one.':
        'Mehrere Benutzer passen zu „{name}“. Wähle einen aus.',
    'Most relevant': 'Relevanz',
    'Move down': 'Nach unten',
    'Move to section…': 'In Abschnitt verschieben…',
    'Move up': 'Nach oben',
    'Mute': 'Stummschalten',
    'Mute for 1 hour': 'Für 1 Stunde stummschalten',
    'Mute for 8 hours': 'Für 8 Stunden stummschalten',
    'Mute until tomorrow morning': 'Bis morgen früh stummschalten',
    'Mute user': 'Benutzer stummschalten',
    'Mute user…': 'Benutzer stummschalten…',
    'Muted': 'Stummgeschaltet',
    'muted': 'stummgeschaltet',
    'Muted {on} {how}': 'Hat {on} stummgeschaltet: {how}',
    'Mute…': 'Stummschalten…',
    'My device': 'Mein Gerät',
    'My keywords': 'Meine Schlüsselwörter',
    '{n} days': { one: '{n} Tag', other: '{n} Tage' },
    '{n} files': { one: '{n} Datei', other: '{n} Dateien' },
    '{n} invitation links are active. Anyone who has one can join with a new account.': {
        one: '{n} Einladungslink ist aktiv. Wer ihn hat, kann mit einem neuen Konto beitreten.',
        other: '{n} Einladungslinks sind aktiv. Wer einen davon hat, kann mit einem neuen Konto beitreten.',
    },
    '{n} members': { one: '{n} Mitglied', other: '{n} Mitglieder' },
    '{n} messages found': { one: '{n} Nachricht gefunden', other: '{n} Nachrichten gefunden' },
    '{n} min': '{n} Min.',
    '{n} or more members': '{n} oder mehr Mitglieder',
    '{n} others': { one: '{n} weitere Person', other: '{n} weitere' },
    '{n} people': { one: '{n} Person', other: '{n} Personen' },
    '{n} photos': { one: 'Foto', other: '{n} Fotos' },
    '{n} replies': { one: '{n} Antwort', other: '{n} Antworten' },
    '{n} reported messages': { one: '{n} gemeldete Nachricht', other: '{n} gemeldete Nachrichten' },
    '{n} unread': { one: '{n} ungelesen', other: '{n} ungelesen' },
    '{n} videos': { one: 'Video', other: '{n} Videos' },
    '{n} votes': { one: '{n} Stimme', other: '{n} Stimmen' },
    '{n}+ members': '{n}+ Mitglieder',
    'Name': 'Name',
    '{name} (encrypted chats)': '{name} (verschlüsselte Chats)',
    '{name} already has an account here. Is that you?':
        '{name} hat hier schon ein Konto. Bist du das?',
    '{name} has reset their encryption, or someone else has taken over their account. Check with them outside Parley.':
        '{name} hat die Verschlüsselung zurückgesetzt, oder jemand anderes hat das Konto übernommen. Frag außerhalb von Parley nach.',
    '{name} is too large. The maximum file size is {size}.':
        '{name} ist zu groß. Die maximale Dateigröße beträgt {size}.',
    '{name} wants to verify your identity.': '{name} möchte deine Identität verifizieren.',
    '{names} are in a call': {
        one: '{names} ist in einem Anruf',
        other: '{names} sind in einem Anruf',
    },
    '{names} are not in this channel and were not notified.': {
        one: '{names} ist nicht in diesem Channel und wurde nicht benachrichtigt.',
        other: '{names} sind nicht in diesem Channel und wurden nicht benachrichtigt.',
    },
    '{names} are typing': { one: '{names} schreibt', other: '{names} schreiben' },
    '{names} joined': '{names} sind beigetreten',
    '{names} replied to an earlier message': '{names}: Antwort auf eine frühere Nachricht',
    '{name}: {status}': '{name}: {status}',
    '{name}: {status}, until {time}': '{name}: {status}, bis {time}',
    '{name} has paused notifications until {time}.':
        '{name} hat Benachrichtigungen bis {time} pausiert.',
    '{name} is part of your note, and does not choose who is reminded. You can remind yourself, or a chat that you are in.':
        '{name} gehört zu deiner Notiz und legt nicht fest, wer erinnert wird. Du kannst dich selbst erinnern oder einen Chat, in dem du Mitglied bist.',
    'Never': 'Nie',
    'New chat': 'Neuer Chat',
    'New direct message': 'Neue Direktnachricht',
    'New direct messages are end-to-end encrypted if both people are logged in to Parley or have a recovery key.':
        'Neue Direktnachrichten sind Ende-zu-Ende-verschlüsselt, wenn beide Personen bei Parley angemeldet sind oder einen Wiederherstellungsschlüssel haben.',
    'New line': 'Neue Zeile',
    'New members can see earlier messages': 'Neue Mitglieder können frühere Nachrichten sehen',
    'New members join these channels. Guests do not.':
        'Neue Mitglieder treten diesen Channels bei, Gäste nicht.',
    'New members of this channel cannot see messages from before they joined.':
        'Neue Mitglieder dieses Channels sehen keine Nachrichten aus der Zeit vor ihrem Beitritt.',
    'New messages': 'Neue Nachrichten',
    'New password (at least {n} characters)': 'Neues Passwort (mindestens {n} Zeichen)',
    'Newest': 'Neueste',
    'Newest verified backup: {time}': 'Neuestes geprüftes Backup: {time}',
    'Next due on {time}. You can change it under Later.':
        'Nächster Termin: {time}. Du kannst ihn unter „Später“ ändern.',
    'Next page': 'Nächste Seite',
    'Next photo': 'Nächstes Foto',
    'Next: {time}': 'Nächster Termin: {time}',
    'No': 'Nein',
    'No active invitations': 'Keine aktiven Einladungen',
    'In your browser\u2019s menu, choose Install app or Add to Home screen.':
        'Wähle im Menü deines Browsers „App installieren“ oder „Zum Startbildschirm hinzufügen“.',
    'Inbox': 'Eingang',
    'Thread in {chat}': 'Thread in {chat}',
    'Open to see the rest': 'Öffnen, um den Rest zu sehen',
    'Show earlier unread messages': 'Frühere ungelesene Nachrichten anzeigen',
    'Mark all chats and threads as read? This cannot be undone.':
        'Alle Chats und Threads als gelesen markieren? Das lässt sich nicht rückgängig machen.',
    'Recent': 'Kürzlich',
    'Mentions, direct messages, replies and unread channels appear here.':
        'Hier erscheinen Erwähnungen, Direktnachrichten, Antworten und ungelesene Channels.',
    'You are all caught up': 'Du bist auf dem neuesten Stand',
    'For you': 'Für dich',
    'Reactions': 'Reaktionen',
    'Done: {name}': 'Erledigt: {name}',
    '{n} left': { one: 'noch {n}', other: 'noch {n}' },
    'Move': 'Wechseln',
    'React': 'Reagieren',
    'Reactions to your messages': 'Reaktionen auf deine Nachrichten',
    'In the Inbox: next or previous conversation':
        'Im Eingang: nächste oder vorherige Unterhaltung',
    'In the Inbox: done': 'Im Eingang: erledigt',
    'In the Inbox: open the conversation': 'Im Eingang: Unterhaltung öffnen',
    'In the Inbox: react': 'Im Eingang: reagieren',
    'In the Inbox: reply': 'Im Eingang: antworten',
    'In the Inbox: show earlier messages': 'Im Eingang: frühere Nachrichten anzeigen',
    'In the Inbox: undo': 'Im Eingang: rückgängig machen',
    'No activity yet': 'Noch keine Aktivität',
    'No answer.': 'Keine Antwort.',
    'No banned users.': 'Keine gesperrten Benutzer.',
    'No chats yet.': 'Noch keine Chats.',
    'no connection': 'keine Verbindung',
    'No details': 'Keine Details',
    'No drafts': 'Keine Entwürfe',
    'No messages yet. Say hello.': 'Noch keine Nachrichten. Sag hallo.',
    'No microphone was found.': 'Kein Mikrofon gefunden.',
    'No one else is here yet.': 'Noch ist sonst niemand hier.',
    'No one named “{name}” was found.': 'Es wurde niemand mit dem Namen „{name}“ gefunden.',
    'No open reports.': 'Keine offenen Meldungen.',
    'No other device can read your encrypted chats. To read them after you log out, you will need your recovery key or passkey. If you no longer have it, save a new key first.':
        'Kein anderes Gerät kann deine verschlüsselten Chats lesen. Um sie nach dem Abmelden zu lesen, brauchst du deinen Wiederherstellungsschlüssel oder Passkey. Wenn du ihn nicht mehr hast, speichere zuerst einen neuen Schlüssel.',
    'No other device is logged in, and you have no recovery key. If you still have a browser where you used encrypted chats, log in there first. Otherwise, reset encryption to start again.':
        'Kein anderes Gerät ist angemeldet, und du hast keinen Wiederherstellungsschlüssel. Wenn du noch einen Browser hast, in dem du verschlüsselte Chats genutzt hast, melde dich zuerst dort an. Setze sonst die Verschlüsselung zurück, um neu anzufangen.',
    'No passkey was used. Try again.': 'Es wurde kein Passkey verwendet. Versuche es erneut.',
    'No people found.': 'Keine Personen gefunden.',
    'No pinned messages.': 'Keine angepinnten Nachrichten.',
    'No problems found.': 'Keine Probleme gefunden.',
    'No public channels found.': 'Keine öffentlichen Channels gefunden.',
    'No public channels yet': 'Noch keine öffentlichen Channels',
    'No results': 'Keine Ergebnisse',
    'No results. “{text}” is not a filter here, so it was searched for as text.':
        'Keine Ergebnisse. „{text}“ ist hier kein Filter und wurde als Text gesucht.',
    'No saved messages': 'Keine gespeicherten Nachrichten',
    'No topic yet': 'Noch kein Thema',
    'No unread messages.': 'Keine ungelesenen Nachrichten.',
    'No, create a new account': 'Nein, neues Konto erstellen',
    'Not changed: {who}': 'Nicht geändert: {who}',
    'Not completed': 'Nicht erledigt',
    'Not delivered yet': 'Noch nicht zugestellt',
    'Not encrypted': 'Nicht verschlüsselt',
    'Not everyone has set up encryption. Ask them to open Parley once, then try again.':
        'Nicht alle haben die Verschlüsselung eingerichtet. Bitte sie, Parley einmal zu öffnen, und versuche es dann erneut.',
    'Not in this chat': 'Nicht in diesem Chat',
    'Not in this channel': 'Nicht in diesem Channel',
    'Not joined': 'Nicht beigetreten',
    'Not now': 'Nicht jetzt',
    'Not saved. Enter up to 30 short keywords, separated by commas.':
        'Nicht gespeichert. Gib bis zu 30 kurze Schlüsselwörter ein, durch Kommas getrennt.',
    'Not sent': 'Nicht gesendet',
    'Not sent: a file is too large.': 'Nicht gesendet: Eine Datei ist zu groß.',
    'Not sent: an administrator has muted you until {time}.':
        'Nicht gesendet: Ein Administrator hat dich bis {time} stummgeschaltet.',
    'Not sent: an administrator has muted you.':
        'Nicht gesendet: Ein Administrator hat dich stummgeschaltet.',
    'Not sent: it could not be encrypted for {names}. Ask them to open Parley.':
        'Nicht gesendet: Die Verschlüsselung für {names} war nicht möglich. Bitte darum, Parley zu öffnen.',
    'Not sent: the file is no longer available in this browser. Attach it again.':
        'Nicht gesendet: Die Datei ist in diesem Browser nicht mehr verfügbar. Hänge sie erneut an.',
    'Not sent: the identity of {names} has changed.':
        'Nicht gesendet: Die Identität von {names} hat sich geändert.',
    'Not sent: the message could not be encrypted.':
        'Nicht gesendet: Die Nachricht konnte nicht verschlüsselt werden.',
    'Not sent: the message is too long.': 'Nicht gesendet: Die Nachricht ist zu lang.',
    'Not sent: there is no proof that a member added {names}.':
        'Nicht gesendet: Es gibt keinen Nachweis, dass ein Mitglied {names} hinzugefügt hat.',
    'Not sent: the server no longer lists this chat as encrypted, probably after a restore. Try again once the other members have opened Parley, or ask your administrator.':
        'Nicht gesendet: Der Server führt diesen Chat nicht mehr als verschlüsselt, vermutlich nach einer Wiederherstellung. Versuche es erneut, sobald die anderen Mitglieder Parley geöffnet haben, oder frage deinen Administrator.',
    'Not sent: the server rejected the message.':
        'Nicht gesendet: Der Server hat die Nachricht abgelehnt.',
    'Not sent: this chat is now encrypted. Try again.':
        'Nicht gesendet: Dieser Chat ist jetzt verschlüsselt. Versuche es erneut.',
    'Not sent: unlock encrypted chats first.':
        'Nicht gesendet: Entsperre zuerst verschlüsselte Chats.',
    'Not sent: {why}.': 'Nicht gesendet: {why}.',
    'Not sent: you are not a member of this chat.':
        'Nicht gesendet: Du bist kein Mitglied dieses Chats.',
    'Not sent: you do not have permission to post here.':
        'Nicht gesendet: Du hast keine Berechtigung, hier zu posten.',
    'Not sent: you have reached your storage limit. Delete some files first.':
        'Nicht gesendet: Du hast dein Speicherlimit erreicht. Lösche zuerst einige Dateien.',
    'Not set up': 'Nicht eingerichtet',
    'Not verified': 'Nicht verifiziert',
    'Notes to self': 'Notizen an mich',
    'Nothing': 'Nichts',
    'Nothing here yet.': 'Hier gibt es noch nichts.',
    'Notifications': 'Benachrichtigungen',
    'Notifications are not enabled in this browser yet.':
        'Benachrichtigungen sind in diesem Browser noch nicht aktiviert.',
    'Notifications are working.': 'Benachrichtigungen funktionieren.',
    'Notifications from Parley are blocked. Allow them in your device\u2019s or browser\u2019s settings.':
        'Benachrichtigungen von Parley sind blockiert. Erlaube sie in den Einstellungen deines Geräts oder Browsers.',
    'Notifications: do not disturb until {time}': 'Benachrichtigungen: nicht stören bis {time}',
    'Notify everyone in this channel': 'Alle in diesem Channel benachrichtigen',
    'Notify me about…': 'Benachrichtigen über…',
    'Notify members who are online': 'Mitglieder benachrichtigen, die online sind',
    'now': 'jetzt',
    'Notify {name}': '{name} benachrichtigen',
    'Notify now': 'Jetzt benachrichtigen',
    'Number of people': 'Anzahl der Personen',
    'Numbered list': 'Nummerierte Liste',
    'Objects': 'Objekte',
    'Off': 'Aus',
    'Offline': 'Offline',
    'offline': 'offline',
    'OK': 'OK',
    'Older messages are temporarily unavailable.':
        'Ältere Nachrichten sind vorübergehend nicht verfügbar.',
    'On by default': 'Standardmäßig an',
    'On these days': 'An diesen Tagen',
    'On vacation': 'Im Urlaub',
    'Once every {n} hours': { one: 'Einmal pro Stunde', other: 'Einmal alle {n} Stunden' },
    'Once every {n} minutes': { one: 'Einmal pro Minute', other: 'Einmal alle {n} Minuten' },
    'Once every {n} seconds': { one: 'Einmal pro Sekunde', other: 'Einmal alle {n} Sekunden' },
    'online': 'online',
    'Only admins can post': 'Nur Admins können posten',
    'Only admins can post here.': 'Hier können nur Admins posten.',
    'Only admins can use {mention} in a channel this large.':
        'In einem so großen Channel können nur Admins {mention} verwenden.',
    'Only me': 'Nur ich',
    'Only on this device': 'Nur auf diesem Gerät',
    'Only people who are added': 'Nur hinzugefügte Personen',
    'Only the channel’s admins can turn on encryption.':
        'Nur die Admins des Channels können die Verschlüsselung einschalten.',
    'Only the members can read the messages and files, and hear the calls. Encryption cannot be turned off.':
        'Nur die Mitglieder können Nachrichten und Dateien lesen und Anrufe hören. Die Verschlüsselung lässt sich nicht ausschalten.',
    'Open': 'Öffnen',
    'Open in authenticator app': 'In der Authentifizierungs-App öffnen',
    'Open Parley from your Home Screen. The setup continues there.':
        'Öffne Parley vom Home-Bildschirm aus. Dort geht die Einrichtung weiter.',
    'Open Parley on a device where you can read encrypted chats, and accept the request there.':
        'Öffne Parley auf einem Gerät, auf dem du verschlüsselte Chats lesen kannst, und akzeptiere dort die Anfrage.',
    'Open unread thread': 'Ungelesenen Thread öffnen',
    'operator {who}': 'Betreiber {who}',
    'Optional': 'Optional',
    'Options, one per line': 'Optionen, eine pro Zeile',
    'or': 'oder',
    'Or set a password in the settings.': 'Oder lege in den Einstellungen ein Passwort fest.',
    'Organization': 'Organisation',
    'Organization default ({period})': 'Standard der Organisation ({period})',
    'Organization name': 'Name der Organisation',
    'outcome unknown': 'Ergebnis unbekannt',
    'Outgoing webhooks': 'Ausgehende Webhooks',
    'owner': 'Inhaber',
    'Page number': 'Seitenzahl',
    'Pages': 'Seiten',
    'Parley could not be loaded. Try again in a minute.':
        'Parley konnte nicht geladen werden. Versuche es in einer Minute erneut.',
    'Parley is open somewhere else': 'Parley ist woanders geöffnet',
    'Parley is out of date': 'Parley ist veraltet',
    'Parley will log out that device ({name}) and replace your keys, so that nobody can read new messages on it. You keep your message history.':
        'Parley meldet das Gerät ({name}) ab und ersetzt deine Schlüssel, damit niemand darauf neue Nachrichten lesen kann. Dein Verlauf bleibt erhalten.',
    'Passkey {n}': 'Passkey {n}',
    'Passkeys': 'Passkeys',
    'Password': 'Passwort',
    'Password (at least {n} characters)': 'Passwort (mindestens {n} Zeichen)',
    'Paste the invitation or login link that you were given.':
        'Füge den Einladungs- oder Anmeldelink ein, den du erhalten hast.',
    'Pause': 'Pausieren',
    'Paused': 'Pausiert',
    'People': 'Personen',
    'People and gestures': 'Personen und Gesten',
    'People in their channels': 'Personen in ihren Channels',
    'Photo: {name}': 'Foto: {name}',
    'Photos': 'Fotos',
    'Photos and files': 'Fotos und Dateien',
    'Permissions': 'Berechtigungen',
    'Pin': 'Anpinnen',
    'Pin to top': 'Oben anpinnen',
    'Pinned': 'Angepinnt',
    'pinned': 'angepinnt',
    'pinned by {who}, {time}': 'von {who} angepinnt, {time}',
    'pinned by you, {time}': 'von dir angepinnt, {time}',
    'Pinned messages': 'Angepinnte Nachrichten',
    'Plain text': 'Nur Text',
    'Play': 'Abspielen',
    'Play a sound for new messages in this browser':
        'In diesem Browser bei neuen Nachrichten einen Ton abspielen',
    'Playback position': 'Wiedergabeposition',
    'Playback speed': 'Wiedergabegeschwindigkeit',
    'Point the camera at the QR code on the other device.':
        'Richte die Kamera auf den QR-Code des anderen Geräts.',
    'Polls do not work in an encrypted chat.':
        'Umfragen funktionieren in verschlüsselten Chats nicht.',
    'Post only': 'Nur posten',
    'Posted in {on}': 'Hat in {on} gepostet',
    'Previous or next chat': 'Vorheriger oder nächster Chat',
    'Previous or next unread chat': 'Vorheriger oder nächster ungelesener Chat',
    'Previous page': 'Vorherige Seite',
    'Previous photo': 'Vorheriges Foto',
    'Private': 'Privat',
    'Private channel': 'Privater Channel',
    'Private channels are visible only to their members.':
        'Private Channels sind nur für ihre Mitglieder sichtbar.',
    'Profile': 'Profil',
    'Protect your account with a code from an authenticator app, in addition to your password.':
        'Schütze dein Konto zusätzlich zum Passwort mit einem Code aus einer Authentifizierungs-App.',
    'Public': 'Öffentlich',
    'Public channel': 'Öffentlicher Channel',
    'Push notifications show': 'Inhalt von Push-Benachrichtigungen',
    'QR code': 'QR-Code',
    'Question': 'Frage',
    'Quiet all day on': 'Ganztägig Ruhe am',
    'Quiet hours': 'Ruhezeiten',
    'Quote message': 'Nachricht zitieren',
    'React with another emoji': 'Mit einem anderen Emoji reagieren',
    'React with {emoji}': 'Mit {emoji} reagieren',
    'Reactions and pins': 'Reaktionen und Pins',
    'Reactivate': 'Reaktivieren',
    'Reactivated {on}': 'Hat {on} reaktiviert',
    'Read': 'Gelesen',
    'read by {n} of {all}': 'gelesen: {n} von {all}',
    'Read and post': 'Lesen und posten',
    'Read by {n} of {all}.': 'Gelesen: {n} von {all}.',
    'Read by {n} of the first {all} members.': 'Von {n} der ersten {all} Mitglieder gelesen.',
    'Deleted the stream {on}': 'Hat den Stream {on} gelöscht',
    'Read {on}': 'Hat {on} gelesen',
    'Read receipts': 'Lesebestätigungen',
    'read-only': 'nur Lesezugriff',
    'Recently deleted': 'Kürzlich gelöscht',
    'Recently used': 'Zuletzt verwendet',
    'Recovery code': 'Wiederherstellungscode',
    'Recovery codes': 'Wiederherstellungscodes',
    'Recovery key': 'Wiederherstellungsschlüssel',
    'Reload': 'Neu laden',
    'Remove': 'Entfernen',
    'Remove admin role': 'Adminrolle entziehen',
    'Remove authenticator app': 'Authentifizierungs-App entfernen',
    'Remove filter: {filter}': 'Filter entfernen: {filter}',
    'Remove from saved': 'Aus „Später“ entfernen',
    'Remove from section': 'Aus Abschnitt entfernen',
    'Remove logo': 'Logo entfernen',
    'Remove {name}': '{name} entfernen',
    'Remove {name}? It will stop working in all channels.':
        '{name} entfernen? Die Integration funktioniert dann in keinem Channel mehr.',
    'Remove my data from this browser': 'Meine Daten aus diesem Browser entfernen',
    'Remove photo': 'Foto entfernen',
    'Remove preview': 'Vorschau entfernen',
    'Remove quote': 'Zitat entfernen',
    'Remove this bot': 'Diesen Bot entfernen',
    'Remove {who} from the channel and prevent them from rejoining?':
        '{who} aus dem Channel entfernen und einen erneuten Beitritt verhindern?',
    'Remove {who} from the channel?': '{who} aus dem Channel entfernen?',
    'Remove {who}? Its token will be revoked and it will leave all its channels.':
        '{who} entfernen? Das Token des Bots wird widerrufen, und er verlässt alle seine Channels.',
    'Removed a passkey': 'Hat einen Passkey entfernt',
    'Removed from saved': 'Aus „Später“ entfernt',
    'Removed {on}': 'Hat {on} entfernt',
    'Made {on} private': 'Hat {on} privat gemacht',
    'Removed {on} from {how}': 'Hat {on} aus {how} entfernt',
    'Removed {on} from the cluster': 'Hat {on} aus dem Cluster entfernt',
    'Removed the command /{how} from {on}': 'Hat den Befehl /{how} aus {on} entfernt',
    'Removed their authenticator app': 'Hat die eigene Authentifizierungs-App entfernt',
    'Rename': 'Umbenennen',
    'Repeat': 'Wiederholen',
    'Replace': 'Ersetzen',
    'Replace keys': 'Schlüssel ersetzen',
    'Replaced {on}': 'Hat {on} ersetzt',
    'Replied in a thread': 'Hat in einem Thread geantwortet',
    'Replies in threads': 'Antworten in Threads',
    'Reply': 'Antworten',
    'Reply in thread': 'Im Thread antworten',
    'Reply not sent': 'Antwort nicht gesendet',
    'Reply not sent yet. Open Parley to send it.':
        'Antwort noch nicht gesendet. Zum Senden Parley öffnen.',
    'Reply…': 'Antworten…',
    'Report': 'Melden',
    'Report as lost or stolen': 'Als verloren oder gestohlen melden',
    'Report sent to the administrators.': 'Die Meldung wurde an die Administratoren gesendet.',
    'Report this message': 'Diese Nachricht melden',
    'Reported messages': 'Gemeldete Nachrichten',
    'Reports': 'Meldungen',
    'Report…': 'Melden…',
    'Request URL': 'Anfrage-URL',
    'Required for administrators': 'Erforderlich für Administratoren',
    'Required for everyone': 'Erforderlich für alle',
    'Resend welcome email': 'Willkommens-E-Mail erneut senden',
    'Reset encryption': 'Verschlüsselung zurücksetzen',
    'Reset password': 'Passwort zurücksetzen',
    'Reset password for {who}': 'Passwort für {who} zurücksetzen',
    'Reset their encryption keys': 'Hat die eigenen Schlüssel zurückgesetzt',
    'Restored {on} from a backup': 'Hat {on} aus einem Backup wiederhergestellt',
    'Restored the backup from {how}': 'Hat das Backup von {how} wiederhergestellt',
    'Resume': 'Fortsetzen',
    'Resume notifications': 'Benachrichtigungen fortsetzen',
    'Retention in channels': 'Aufbewahrung in Channels',
    'Retention in direct messages': 'Aufbewahrung in Direktnachrichten',
    'Retry': 'Erneut versuchen',
    'Review devices': 'Geräte prüfen',
    'Review the warning in the encrypted chat first.':
        'Sieh dir zuerst die Warnung im verschlüsselten Chat an.',
    'Revoke': 'Widerrufen',
    'Accepted an invitation to {on}': 'Hat eine Einladung zu {on} angenommen',
    'Revoked an invitation to {on}': 'Hat eine Einladung zu {on} widerrufen',
    'Added {on} to the user group {how}': 'Hat {on} zur Benutzergruppe {how} hinzugefügt',
    'Removed {on} from the user group {how}': 'Hat {on} aus der Benutzergruppe {how} entfernt',
    'Revoked an invitation': 'Hat eine Einladung widerrufen',
    'Revoked the certificates of {on}': 'Hat die Zertifikate von {on} widerrufen',
    'Ringing…': 'Es klingelt…',
    'Role': 'Rolle',
    'Role: {role}': 'Rolle: {role}',
    'Sample data': 'Beispieldaten',
    'Save': 'Speichern',
    'Save a message from its menu to come back to it later. Only you see this list.':
        'Speichere eine Nachricht über ihr Menü, um später darauf zurückzukommen. Nur du siehst diese Liste.',
    'Save a new recovery key': 'Neuen Wiederherstellungsschlüssel speichern',
    'Save a recovery key, or you could lose your encrypted messages':
        'Speichere einen Wiederherstellungsschlüssel, sonst kannst du verschlüsselte Nachrichten verlieren',
    'Save and log in': 'Speichern und anmelden',
    'Save for later': 'Für später speichern',
    'Save these recovery codes somewhere safe. If you lose your authenticator app, each code lets you log in once. They will not be shown again.':
        'Bewahre diese Wiederherstellungscodes sicher auf. Wenn du deine Authentifizierungs-App verlierst, kannst du dich mit jedem Code einmal anmelden. Sie werden nicht noch einmal angezeigt.',
    'Save your recovery key': 'Wiederherstellungsschlüssel speichern',
    'Saved': 'Später',
    'Saved for later': 'Für später gespeichert',
    'Saved.': 'Gespeichert.',
    'Saving also removes the passkeys that you added during other logins.':
        'Beim Speichern werden auch die Passkeys entfernt, die du in anderen Sitzungen hinzugefügt hast.',
    'Saving will log you out of other browsers.':
        'Beim Speichern wirst du in anderen Browsern abgemeldet.',
    'Scan a QR code to log in on your phone.':
        'Scanne einen QR-Code, um dich auf deinem Smartphone anzumelden.',
    'Scan QR code': 'QR-Code scannen',
    'Scan this code with your phone\u2019s camera. It works once, for 2 minutes.':
        'Scanne diesen Code mit der Kamera deines Smartphones. Er gilt einmal und 2 Minuten lang.',
    'Scan this QR code with an authenticator app, or enter the key in the app. Then enter the code that the app shows.':
        'Scanne diesen QR-Code mit einer Authentifizierungs-App oder gib den Schlüssel in der App ein. Gib dann den Code ein, den die App anzeigt.',
    'Search': 'Suchen',
    'Search by name': 'Nach Name suchen',
    'Search by name or email': 'Nach Name oder E-Mail-Adresse suchen',
    'Search channels': 'Channels suchen',
    'Search channels, people and messages': 'Channels, Personen und Nachrichten suchen',
    'Search chats': 'Chats suchen',
    'Search emoji': 'Emojis suchen',
    'Search encrypted chats too': 'Auch verschlüsselte Chats durchsuchen',
    'Search in this chat': 'In diesem Chat suchen',
    'Search messages': 'Nachrichten durchsuchen',
    'Search messages for “{text}”': 'Nachrichten nach „{text}“ durchsuchen',
    'Search people': 'Personen suchen',
    'Search them too': 'Auch dort suchen',
    'Search tips': 'Suchtipps',
    'Searching on this device…': 'Suche auf diesem Gerät…',
    'Searching…': 'Suche läuft…',
    'Section name': 'Name des Abschnitts',
    'Select a chat or start a new one.': 'Wähle einen Chat aus oder beginne einen neuen.',
    'Select all shown': 'Alle angezeigten auswählen',
    'Select {name}': '{name} auswählen',
    'Selected: {n}': 'Ausgewählt: {n}',
    'Semicolon': 'Semikolon',
    'Send': 'Senden',
    'Send a direct message': 'Direktnachricht senden',
    'Send a meeting link': 'Meeting-Link senden',
    'Send a message': 'Nachricht senden',
    'Send only to the thread': 'Nur an den Thread senden',
    'Send photos at full size': 'Fotos in Originalgröße senden',
    'Send reset link': 'Link zum Zurücksetzen senden',
    'Send this link to your colleagues. Up to {uses} people can join with it in the next {days} days.':
        'Sende diesen Link an dein Team. Bis zu {uses} Personen können in den nächsten {days} Tagen damit beitreten.',
    'Send welcome email': 'Willkommens-E-Mail senden',
    'Send welcome emails': 'Willkommens-E-Mails senden',
    'Sender and message': 'Absender und Nachricht',
    'Sender only': 'Nur Absender',
    'Sending': 'Wird gesendet',
    'Sending failed': 'Senden fehlgeschlagen',
    'Sent': 'Gesendet',
    'Sent a welcome email to {on}': 'Willkommens-E-Mail an {on} gesendet',
    'Sent before the sender reset their encryption':
        'Gesendet, bevor der Absender die Verschlüsselung zurückgesetzt hat',
    '{sent} of {size}': '{sent} von {size}',
    'Set a password to log in elsewhere': 'Lege ein Passwort fest, um dich anderswo anzumelden',
    'Set a username and password first, or you will not be able to log back in.':
        'Lege zuerst einen Benutzernamen und ein Passwort fest, sonst kannst du dich nicht wieder anmelden.',
    'Set a username and password first, or you will not be able to log back in. You can also close this dialog and add a passkey in Settings.':
        'Lege zuerst einen Benutzernamen und ein Passwort fest, sonst kannst du dich nicht wieder anmelden. Du kannst diesen Dialog auch schließen und in den Einstellungen einen Passkey hinzufügen.',
    'Set default notifications: {how}': 'Hat die Standardbenachrichtigungen festgelegt: {how}',
    'Set end-to-end encryption: {how}': 'Hat die Ende-zu-Ende-Verschlüsselung eingestellt: {how}',
    'Set notification content: {how}': 'Hat den Inhalt von Benachrichtigungen festgelegt: {how}',
    'Set the retention policy for all chats: {how}':
        'Hat die Aufbewahrungsrichtlinie für alle Chats festgelegt: {how}',
    'Set the retention policy for {on}: {how}':
        'Hat die Aufbewahrungsrichtlinie für {on} festgelegt: {how}',
    'Set up': 'Einrichten',
    'Set up an authenticator app': 'Authentifizierungs-App einrichten',
    'Set up an authenticator app for their account':
        'Hat eine Authentifizierungs-App für das eigene Konto eingerichtet',
    'Set up this device': 'Dieses Gerät einrichten',
    'Set up your organization': 'Richte deine Organisation ein',
    'Set who needs two-factor authentication: {how}':
        'Hat festgelegt, wer die Zwei-Faktor-Authentifizierung braucht: {how}',
    'Settings': 'Einstellungen',
    'Share earlier messages': 'Frühere Nachrichten teilen',
    'Share earlier messages with them': 'Frühere Nachrichten mit ihnen teilen',
    'Share screen': 'Bildschirm teilen',
    'Share to a chat': 'In einem Chat teilen',
    'Sharing your key with the members…': 'Dein Schlüssel wird mit den Mitgliedern geteilt…',
    'Show all': 'Alles anzeigen',
    'Show formatting as you type': 'Formatierung beim Schreiben anzeigen',
    'Show keyboard shortcuts': 'Tastenkombinationen anzeigen',
    'Show message': 'Nachricht anzeigen',
    'Show more': 'Mehr anzeigen',
    'Show my local time ({zone})': 'Meine Ortszeit anzeigen ({zone})',
    'Show older': 'Ältere anzeigen',
    'Show only unread': 'Nur Ungelesenes anzeigen',
    'Show QR code': 'QR-Code anzeigen',
    'No person or channel matches “{name}”.': 'Keine Person und kein Kanal passt zu „{name}“.',
    'Showing the best {n}': 'Die besten {n} werden angezeigt',
    'Showing the latest {n}': 'Die neuesten {n} werden angezeigt',
    'Sign-ups': 'Registrierungen',
    'Signed up': 'Hat sich registriert',
    'Signed up, invited by {on}': 'Hat sich auf Einladung von {on} registriert',
    'Signing secret': 'Signatur-Secret',
    'Single sign-on': 'Single Sign-on (SSO)',
    'Single sign-on may ask for your new password once.':
        'Single Sign-on fragt möglicherweise einmal nach deinem neuen Passwort.',
    'Single sign-on failed. Contact your administrator.':
        'Die Anmeldung mit SSO ist fehlgeschlagen. Wende dich an deinen Administrator.',
    'Skin tone': 'Hautton',
    'Skip': 'Überspringen',
    'Slash commands': 'Slash-Befehle',
    'Slow mode': 'Langsamer Modus',
    'Slow mode: you can post again in {time}.':
        'Langsamer Modus: Du kannst in {time} wieder posten.',
    'Smileys and emotion': 'Smileys und Emotionen',
    'Some messages may be missing because indexing is not complete yet.':
        'Möglicherweise fehlen Nachrichten, weil die Indexierung noch nicht abgeschlossen ist.',
    'someone': 'jemanden',
    'someone else': 'jemand anderes',
    'Someone else is uploading an emoji. Try again.':
        'Jemand anderes lädt gerade ein Emoji hoch. Versuche es noch einmal.',
    'Something went wrong: {why}': 'Etwas ist schiefgelaufen: {why}',
    'Sort by': 'Sortieren nach',
    'Start chat': 'Chat starten',
    'Start date and time': 'Startdatum und Uhrzeit',
    'Start video call': 'Videoanruf starten',
    'Starting encryption…': 'Verschlüsselung wird gestartet…',
    'Status': 'Status',
    'Stay logged in as {who}': 'Als {who} angemeldet bleiben',
    'Strikethrough': 'Durchgestrichen',
    'Suggestions': 'Vorschläge',
    'Suspended': 'Ausgesetzt',
    'suspended': 'ausgesetzt',
    'Symbols': 'Symbole',
    'Tab character': 'Tabulator',
    'Take ownership': 'Übernehmen',
    'Take ownership of {who}? It will run under your account, with a new secret.':
        '{who} übernehmen? Der Bot läuft dann unter deinem Konto und erhält ein neues Secret.',
    'Tap Share in the browser\u2019s toolbar or menu.':
        'Tippe in der Symbolleiste oder im Menü des Browsers auf „Teilen“.',
    'Text encoding': 'Textcodierung',
    'That is not a Parley link.': 'Das ist kein Parley-Link.',
    'That is too much to share at once. The limit is 10 files and 100 MB.':
        'Das ist zu viel auf einmal. Du kannst höchstens 10 Dateien und 100 MB teilen.',
    'That login attempt has expired or was already used. Log in again.':
        'Dieser Anmeldeversuch ist abgelaufen oder wurde bereits verwendet. Melde dich erneut an.',
    'That single sign-on account is already linked to another user.':
        'Dieses SSO-Konto ist bereits mit einem anderen Benutzer verknüpft.',
    'That username or email is taken. If it is yours, log in.':
        'Dieser Benutzername oder diese E-Mail-Adresse ist vergeben. Wenn das Konto dir gehört, melde dich an.',
    'The call could not be encrypted. Open the chat to see why.':
        'Der Anruf konnte nicht verschlüsselt werden. Öffne den Chat, um den Grund zu sehen.',
    'The call could not connect. Your network may need a relay (TURN) server. Contact your administrator.':
        'Der Anruf konnte nicht verbunden werden. Dein Netzwerk benötigt möglicherweise einen Relay-Server (TURN). Wende dich an deinen Administrator.',
    'The call with {who} was blocked because it is not securely encrypted.':
        'Der Anruf mit {who} wurde blockiert, weil er nicht sicher verschlüsselt ist.',
    'The camera is not available. Scan with the other device, or compare emoji.':
        'Die Kamera ist nicht verfügbar. Scanne mit dem anderen Gerät oder vergleiche Emojis.',
    'The clock on this server or at your single sign-on provider is wrong. Contact your administrator.':
        'Die Uhr dieses Servers oder deines SSO-Anbieters geht falsch. Wende dich an deinen Administrator.',
    'The codes did not match, so nothing was verified. Someone may be intercepting the connection. If this happens again, tell your administrator.':
        'Die Codes stimmten nicht überein, daher wurde nichts verifiziert. Möglicherweise fängt jemand die Verbindung ab. Wenn das wieder passiert, wende dich an deinen Administrator.',
    'The connection was lost.': 'Die Verbindung wurde unterbrochen.',
    'The identity of {names} has changed since you verified it. Someone else may be using the account.':
        'Die Identität von {names} hat sich seit deiner Verifizierung geändert. Vielleicht benutzt jemand anderes das Konto.',
    'The identity of {names} has changed. This happens when someone resets their encryption.':
        'Die Identität von {names} hat sich geändert. Das passiert, wenn jemand die Verschlüsselung zurücksetzt.',
    'The key to this message never reached you, or was lost when the server was restored. Ask the sender to send it again.':
        'Der Schlüssel zu dieser Nachricht hat dich nie erreicht oder ging beim Wiederherstellen des Servers verloren. Bitte den Absender, sie erneut zu senden.',
    'The link can be used once and expires {time}.':
        'Der Link kann einmal verwendet werden und ist bis {time} gültig.',
    'The link you opened is invalid. Ask for a new one.':
        'Der geöffnete Link ist ungültig. Bitte um einen neuen.',
    'The login was canceled on the phone.': 'Die Anmeldung wurde auf dem Handy abgebrochen.',
    'The login was denied.': 'Die Anmeldung wurde abgelehnt.',
    'The meeting is on another service, without the end-to-end encryption of this chat.':
        'Das Meeting findet bei einem anderen Dienst statt, außerhalb der Ende-zu-Ende-Verschlüsselung dieses Chats.',
    'The meeting link could not be sent.': 'Der Meeting-Link konnte nicht gesendet werden.',
    'The message is encrypted. This text comes from the reporter and cannot be verified.':
        'Die Nachricht ist verschlüsselt. Dieser Text stammt von der meldenden Person und lässt sich nicht prüfen.',
    'The new secret is shown only once. Copy it into the program that uses it.':
        'Das neue Secret wird nur einmal angezeigt. Kopiere es in das Programm, das es verwendet.',
    'The password does not change. If they have none, send them a password reset link afterward.':
        'Das Passwort bleibt gleich. Hat die Person keines, schicke ihr danach einen Link zum Zurücksetzen des Passworts.',
    'The request was declined.': 'Die Anfrage wurde abgelehnt.',
    'The sender’s identity has changed': 'Die Identität des Absenders hat sich geändert',
    'The series has stopped. Save it again to resume it.':
        'Die Serie wurde angehalten. Speichere sie erneut, um sie fortzusetzen.',
    'The server cannot handle this request right now. Try again in a moment.':
        'Der Server kann diese Anfrage gerade nicht bearbeiten. Versuche es gleich erneut.',
    'The server could not deliver to your push service. Contact your administrator.':
        'Der Server konnte nicht an deinen Push-Dienst zustellen. Wende dich an deinen Administrator.',
    'The server is busy.': 'Der Server ist überlastet.',
    'The server is not responding. Try again in a moment.':
        'Der Server antwortet nicht. Versuche es gleich erneut.',
    'The server is out of storage space. Retrying…':
        'Der Speicherplatz des Servers ist voll. Neuer Versuch…',
    'The server is running a newer version. Reload the page.':
        'Auf dem Server läuft eine neuere Version. Lade die Seite neu.',
    'The server will learn which message you open.':
        'Der Server erfährt, welche Nachricht du öffnest.',
    'The server’s settings have changed. Reload the page.':
        'Die Einstellungen des Servers haben sich geändert. Lade die Seite neu.',
    'The stored keys do not match your account, so they were not used.':
        'Die gespeicherten Schlüssel passen nicht zu deinem Konto und wurden daher nicht verwendet.',
    'The verification failed. Check the connection on both devices.':
        'Die Verifizierung ist fehlgeschlagen. Prüfe die Verbindung auf beiden Geräten.',
    'The verification timed out.': 'Die Zeit für die Verifizierung ist abgelaufen.',
    'The verification was canceled on the other device.':
        'Die Verifizierung wurde auf dem anderen Gerät abgebrochen.',
    'The viewer could not be loaded. Try again later.':
        'Die Dateiansicht konnte nicht geladen werden. Versuche es später erneut.',
    'Theme': 'Design',
    'There are more messages for you.': 'Es gibt noch weitere Nachrichten für dich.',
    'There are more results. Add words to narrow your search.':
        'Es gibt weitere Ergebnisse. Grenze die Suche mit mehr Wörtern ein.',
    'There are no messages on or after this date.':
        'An oder nach diesem Datum gibt es keine Nachrichten.',
    'There is nobody left to email.': 'Es ist niemand mehr anzuschreiben.',
    'There is not enough browser storage for these files. Keep this page open until they are sent.':
        'Der Browserspeicher reicht für diese Dateien nicht aus. Lass diese Seite geöffnet, bis sie gesendet sind.',
    'There is not enough browser storage to save this message until it is sent.':
        'Der Browserspeicher reicht nicht aus, um diese Nachricht bis zum Senden zu speichern.',
    'These messages cannot be read, because encryption did not start in this browser.':
        'Diese Nachrichten sind nicht lesbar, weil die Verschlüsselung in diesem Browser nicht gestartet ist.',
    'These times are in the time zone {zone}.': 'Diese Zeiten gelten in der Zeitzone {zone}.',
    'They are on another call.': 'Die Person ist in einem anderen Anruf.',
    'They cannot talk right now.': 'Die Person kann gerade nicht sprechen.',
    'They do not match': 'Sie stimmen nicht überein',
    'They match': 'Sie stimmen überein',
    'This account has been deactivated.': 'Dieses Konto wurde deaktiviert.',
    'This blocks {n} people until they set up or use two-factor authentication: {names}': {
        one: 'Dadurch wird {n} Person blockiert, bis sie die Zwei-Faktor-Authentifizierung einrichtet oder nutzt: {names}',
        other: 'Dadurch werden {n} Personen blockiert, bis sie die Zwei-Faktor-Authentifizierung einrichten oder nutzen: {names}',
    },
    'This browser': 'Dieser Browser',
    'This browser cannot play this file.': 'Dieser Browser kann diese Datei nicht abspielen.',
    'This browser cannot store your encryption keys. Allow site data for Parley, leave private browsing or free up disk space, then reload the page.':
        'Dieser Browser kann deine Schlüssel nicht speichern. Erlaube Websitedaten für Parley, beende den privaten Modus oder schaffe Speicherplatz, und lade die Seite dann neu.',
    'This browser could not reach its push service. Try again later.':
        'Dieser Browser konnte seinen Push-Dienst nicht erreichen. Versuche es später erneut.',
    'This browser does not support notifications.':
        'Dieser Browser unterstützt keine Benachrichtigungen.',
    'This browser is blocking notifications from Parley. Allow them in your browser settings.':
        'Dieser Browser blockiert Benachrichtigungen von Parley. Erlaube sie in den Browsereinstellungen.',
    'This browser is blocking storage for this site. Allow cookies and site data, then reload the page.':
        'Dieser Browser blockiert den Speicher für diese Website. Erlaube Cookies und Websitedaten und lade die Seite dann neu.',
    'This browser is too old for encrypted chats. Update it or use another one.':
        'Dieser Browser ist zu alt für verschlüsselte Chats. Aktualisiere ihn oder verwende einen anderen.',
    'This browser is too old. Parley requires at least Chrome 110, Edge 110, Firefox 115 or Safari 16.4.':
        'Dieser Browser ist zu alt. Parley benötigt mindestens Chrome 110, Edge 110, Firefox 115 oder Safari 16.4.',
    'This browser notifies you of new messages when you are not looking at Parley.':
        'Dieser Browser benachrichtigt dich über neue Nachrichten, wenn du Parley gerade nicht ansiehst.',
    'This browser\u2019s subscription had expired. Try again to renew it.':
        'Das Abonnement dieses Browsers war abgelaufen. Versuche es erneut, um es zu erneuern.',
    'This browser’s data was restored or copied, so it was set up as a new device. If you did not do that, review your devices.':
        'Die Daten dieses Browsers wurden wiederhergestellt oder kopiert, daher wurde er als neues Gerät eingerichtet. Wenn du das nicht warst, prüfe deine Geräte.',
    'This call is full.': 'Dieser Anruf ist voll.',
    'This call is full. Send a link to a larger meeting to everyone in this chat?':
        'Dieser Anruf ist voll. Allen in diesem Chat einen Link zu einem größeren Meeting senden?',
    'This chat has unread messages for you. Mark them as read?':
        'Dieser Chat enthält ungelesene Nachrichten für dich. Als gelesen markieren?',
    'This chat is encrypted. The report includes the text of this message, but no other messages and no files.':
        'Dieser Chat ist verschlüsselt. Die Meldung enthält den Text dieser Nachricht, aber keine anderen Nachrichten und keine Dateien.',
    'Your messages are waiting, because this chat cannot be encrypted ({why}).':
        'Deine Nachrichten warten, weil dieser Chat nicht verschlüsselt werden kann ({why}).',
    'Your messages will be sent once encryption is set up for {names}.':
        'Deine Nachrichten werden gesendet, sobald die Verschlüsselung für {names} eingerichtet ist.',
    'This chat is not encrypted, because encryption is not set up for {names}.':
        'Dieser Chat ist nicht verschlüsselt, weil die Verschlüsselung für {names} nicht eingerichtet ist.',
    'This code is incorrect or has already been used.':
        'Dieser Code ist falsch oder wurde bereits verwendet.',
    'This device already has a passkey.': 'Auf diesem Gerät gibt es bereits einen Passkey.',
    'This device can now read your encrypted chats.':
        'Dieses Gerät kann jetzt deine verschlüsselten Chats lesen.',
    'This device can read your encrypted chats.':
        'Dieses Gerät kann deine verschlüsselten Chats lesen.',
    'This device cannot confirm that a member added {names} to this chat. If you accept, they can read what you send.':
        'Dieses Gerät kann nicht bestätigen, dass ein Mitglied {names} zu diesem Chat hinzugefügt hat. Wenn du das akzeptierst, sind deine Nachrichten auch für sie lesbar.',
    'This device cannot read your encrypted chats yet.':
        'Dieses Gerät kann deine verschlüsselten Chats noch nicht lesen.',
    'This device has been blocked': 'Dieses Gerät wurde blockiert',
    'This image cannot be read. Choose a PNG, JPEG or WebP file.':
        'Dieses Bild kann nicht gelesen werden. Wähle eine PNG-, JPEG- oder WebP-Datei.',
    'This invitation has expired or has already been used. Ask for a new link.':
        'Diese Einladung ist abgelaufen oder wurde bereits verwendet. Bitte um einen neuen Link.',
    'This invitation is no longer valid': 'Diese Einladung ist nicht mehr gültig',
    'This is not available in an encrypted chat.':
        'Das ist in einem verschlüsselten Chat nicht verfügbar.',
    'This is not the key that was shown. Go back and save it again.':
        'Das ist nicht der angezeigte Schlüssel. Geh zurück und speichere ihn noch einmal.',
    'This is not the QR code of this verification.':
        'Das ist nicht der QR-Code dieser Verifizierung.',
    'This is passkey {n}.': 'Das ist Passkey {n}.',
    'This is the beginning of {channel}.': 'Hier beginnt {channel}.',
    'This is too long.': 'Das ist zu lang.',
    'This link has expired or has already been used. Ask for a new one.':
        'Dieser Link ist abgelaufen oder wurde bereits verwendet. Bitte um einen neuen.',
    'This link is no longer valid': 'Dieser Link ist nicht mehr gültig',
    'This message cannot be changed here. It may be waiting in another tab.':
        'Diese Nachricht lässt sich hier nicht ändern. Vielleicht wartet sie in einem anderen Tab.',
    'This message cannot be shown': 'Diese Nachricht kann nicht angezeigt werden',
    'This message has been deleted.': 'Diese Nachricht wurde gelöscht.',
    'This message has changed. Check it, and try again.':
        'Diese Nachricht wurde geändert. Prüfe sie und versuche es erneut.',
    'This message is damaged and cannot be decrypted. Ask the sender to send it again.':
        'Diese Nachricht ist beschädigt und lässt sich nicht entschlüsseln. Bitte den Absender, sie erneut zu senden.',
    'This message is hidden because it is a copy of an earlier one.':
        'Diese Nachricht ist ausgeblendet, weil sie eine Kopie einer früheren ist.',
    'This message is hidden because it may be forged.':
        'Diese Nachricht ist ausgeblendet, weil sie gefälscht sein könnte.',
    'This message is hidden because it was not encrypted.':
        'Diese Nachricht ist ausgeblendet, weil sie nicht verschlüsselt war.',
    'This message is temporarily unavailable.':
        'Diese Nachricht ist vorübergehend nicht verfügbar.',
    'This message is too long. Split it into shorter messages.':
        'Diese Nachricht ist zu lang. Teile sie in kürzere Nachrichten auf.',
    'This message was deleted': 'Diese Nachricht wurde gelöscht',
    'This message was deleted, or you can no longer see it.':
        'Diese Nachricht wurde gelöscht, oder du kannst sie nicht mehr sehen.',
    'This message was deleted, or you do not have access to it.':
        'Diese Nachricht wurde gelöscht, oder du hast keinen Zugriff darauf.',
    'This name is already taken. Choose another one.':
        'Dieser Name ist bereits vergeben. Wähle einen anderen.',
    'This name is empty or too long. Choose another one.':
        'Dieser Name ist leer oder zu lang. Wähle einen anderen.',
    'This passkey cannot unlock your encrypted chats. Use another passkey or method.':
        'Dieser Passkey kann deine verschlüsselten Chats nicht entsperren. Verwende einen anderen Passkey oder eine andere Methode.',
    'This passkey does not match an account, or the request timed out. Try again.':
        'Dieser Passkey gehört zu keinem Konto, oder die Anfrage hat zu lange gedauert. Versuche es erneut.',
    'This passkey only unlocks encrypted chats. Use another way to log in.':
        'Dieser Passkey entsperrt nur verschlüsselte Chats. Melde dich auf andere Weise an.',
    'This passkey or browser cannot protect encryption keys. Use a recovery key instead.':
        'Dieser Passkey oder Browser kann keine Schlüssel schützen. Verwende stattdessen einen Wiederherstellungsschlüssel.',
    'This password is too easy to guess. Choose another one.':
        'Dieses Passwort ist zu leicht zu erraten. Wähle ein anderes.',
    'This permanently erases the messages, files and account of {who}. It cannot be undone.':
        'Dadurch werden die Nachrichten, die Dateien und das Konto von {who} endgültig gelöscht. Das lässt sich nicht rückgängig machen.',
    'This QR code was denied, has expired or was already used. Scan a new one.':
        'Dieser QR-Code wurde abgelehnt, ist abgelaufen oder wurde schon verwendet. Scanne einen neuen.',
    'This recovery key is incorrect. Check it for typos, or use your newest key.':
        'Dieser Wiederherstellungsschlüssel ist falsch. Prüfe ihn auf Tippfehler oder verwende deinen neuesten Schlüssel.',
    'This replaces the login of {name} in this browser.':
        'Das ersetzt die Anmeldung von {name} in diesem Browser.',
    'This request was withdrawn, or answered in another tab or on another device.':
        'Diese Anfrage wurde zurückgezogen oder in einem anderen Tab oder auf einem anderen Gerät beantwortet.',
    'This saves the messages as a text file, which is not encrypted. Attachments are not included.':
        'Die Nachrichten werden als unverschlüsselte Textdatei gespeichert. Anhänge sind nicht enthalten.',
    'This server cannot send email. Ask its operator to set up email first.':
        'Dieser Server kann keine E-Mails senden. Bitte den Betreiber, zuerst E-Mail einzurichten.',
    'This user group was deleted, or you cannot see it.':
        'Diese Benutzergruppe wurde gelöscht oder ist für dich nicht sichtbar.',
    'This will log you out of other browsers.': 'Dadurch wirst du in anderen Browsern abgemeldet.',
    'This would block you. First set up an authenticator app, or log in with a passkey.':
        'Damit würdest du dich selbst aussperren. Richte zuerst eine Authenticator-App ein oder melde dich mit einem Passkey an.',
    'Thread': 'Thread',
    '{time} local time': '{time} Ortszeit',
    '{time}, by {who}': '{time}, von {who}',
    '{time}, by {who}: {why}': '{time}, von {who}: {why}',
    'Time zone': 'Zeitzone',
    'To': 'An',
    'To (one or more people)': 'An (eine oder mehrere Personen)',
    'To confirm that it is you, log in again, then repeat this within 10 minutes.':
        'Melde dich zur Bestätigung neu an und wiederhole dies innerhalb von 10 Minuten.',
    'To confirm, type {name}': 'Gib zur Bestätigung {name} ein',
    'To continue, open a new login link or paste it here. Your unsent messages are still saved in this browser.':
        'Öffne einen neuen Anmeldelink oder füge ihn hier ein, um fortzufahren. Deine nicht gesendeten Nachrichten sind weiterhin in diesem Browser gespeichert.',
    'to {group}': 'zu {group}',
    'To save one of your channels as a text file, use the Channels tab. An operator can export everything with this command:':
        'Einen deiner Channels kannst du im Tab „Channels“ als Textdatei speichern. Ein Betreiber kann mit diesem Befehl alles exportieren:',
    'to {who}': 'an {who}',
    'Today': 'Heute',
    'Token': 'Token',
    'Token valid until {time}': 'Token gültig bis {time}',
    'Token lifetime': 'Gültigkeit des Tokens',
    'tomorrow, {time}': 'morgen, {time}',
    'Too many attempts. Try again in {n} minutes.': {
        one: 'Zu viele Versuche. Versuche es in {n} Minute erneut.',
        other: 'Zu viele Versuche. Versuche es in {n} Minuten erneut.',
    },
    'Too many attempts. Try again in {n} seconds.': {
        one: 'Zu viele Versuche. Versuche es in {n} Sekunde erneut.',
        other: 'Zu viele Versuche. Versuche es in {n} Sekunden erneut.',
    },
    'Too many earlier messages were shared with you, so some cannot be read.':
        'Es wurden zu viele frühere Nachrichten mit dir geteilt, daher sind einige nicht lesbar.',
    'Too many messages are waiting to be sent. Try again once you are connected.':
        'Zu viele Nachrichten warten darauf, gesendet zu werden. Versuche es erneut, sobald du verbunden bist.',
    'Too many people are logging in right now. Try again.':
        'Gerade melden sich zu viele Personen an. Versuche es erneut.',
    'Took ownership of {on}': 'Hat {on} übernommen',
    'Topic': 'Thema',
    'Topic (optional)': 'Thema (optional)',
    'Traced requests from {on}': 'Hat die Anfragen von {on} aufgezeichnet',
    'Transfer ownership of this channel to {who}?':
        'Die Inhaberschaft dieses Channels an {who} übertragen?',
    'Transfer ownership of this channel to {who}? You will become an admin.':
        'Die Inhaberschaft dieses Channels an {who} übertragen? Du wirst dann Admin.',
    'Transferred ownership of {on} {how}': 'Hat die Inhaberschaft von {on} übertragen: {how}',
    'Translations were made by a language model and have not been reviewed by native speakers.':
        'Die Übersetzungen stammen von einem Sprachmodell und wurden nicht von Muttersprachlern geprüft.',
    'Travel and places': 'Reisen und Orte',
    'Try again': 'Erneut versuchen',
    'Turn on': 'Einschalten',
    'To set a reminder, type a time and a note. To see your reminders, type {command}.':
        'Gib für eine Erinnerung eine Zeit und eine Notiz ein. Mit {command} siehst du deine Erinnerungen.',
    'Turn on encryption…': 'Verschlüsselung einschalten…',
    'Turn on end-to-end encryption? Only the members will be able to read new messages. It cannot be turned off. Link previews, webhooks, commands and invitation links will stop working in this chat.':
        'Ende-zu-Ende-Verschlüsselung einschalten? Neue Nachrichten können dann nur die Mitglieder lesen. Sie lässt sich nicht wieder ausschalten. Linkvorschauen, Webhooks, Befehle und Einladungslinks funktionieren in diesem Chat dann nicht mehr.',
    'Turn on notifications': 'Benachrichtigungen aktivieren',
    'Two options are the same.': 'Zwei Optionen sind gleich.',
    'Two-factor authentication': 'Zwei-Faktor-Authentifizierung',
    'Two-factor authentication is now on.':
        'Die Zwei-Faktor-Authentifizierung ist jetzt aktiviert.',
    'Two-factor authentication is on. When you log in with your password, you also need a code from your authenticator app.':
        'Die Zwei-Faktor-Authentifizierung ist aktiviert. Für die Anmeldung mit deinem Passwort brauchst du auch einen Code aus deiner Authentifizierungs-App.',
    'Type a few words, or choose a filter.': 'Gib ein paar Wörter ein oder wähle einen Filter.',
    'typing': 'schreibt',
    'typing…': 'schreibt…',
    'Unarchive channel': 'Archivierung aufheben',
    'Unarchived {on}': 'Hat die Archivierung von {on} aufgehoben',
    'Unavailable channel': 'Nicht verfügbarer Channel',
    'Unban': 'Sperre aufheben',
    'Unblock': 'Blockierung aufheben',
    'Unencrypted chats were not searched, because the server would see these words.':
        'Unverschlüsselte Chats wurden nicht durchsucht, weil der Server diese Wörter sehen würde.',
    'Unknown browser': 'Unbekannter Browser',
    'Unlinked {on} from single sign-on': 'Hat die SSO-Verknüpfung von {on} aufgehoben',
    'Unlinked the single sign-on account {how}':
        'Hat die Verknüpfung mit dem SSO-Konto {how} aufgehoben',
    'Unlock': 'Entsperren',
    'Unlock encrypted chats': 'Verschlüsselte Chats entsperren',
    'Unlock encrypted chats to read and send messages here.':
        'Entsperre verschlüsselte Chats, um hier Nachrichten zu lesen und zu senden.',
    'Unlock encrypted chats to read these messages.':
        'Entsperre verschlüsselte Chats, um diese Nachrichten zu lesen.',
    'Unlocks your encrypted chats on a new device.':
        'Entsperrt deine verschlüsselten Chats auf einem neuen Gerät.',
    'Unmute': 'Stummschaltung aufheben',
    'Unmuted {on}': 'Hat die Stummschaltung von {on} aufgehoben',
    'Unpinned': 'Pin entfernt',
    'Unpin': 'Pin entfernen',
    'Unpin another message first.': 'Entferne zuerst den Pin einer anderen Nachricht.',
    'Unread': 'Ungelesen',
    'Until': 'Bis',
    'Until I unmute it': 'Bis ich die Stummschaltung aufhebe',
    'Until tomorrow morning': 'Bis morgen früh',
    'Updated the cluster’s node addresses': 'Hat die Adressen der Cluster-Knoten aktualisiert',
    'Upload logo': 'Logo hochladen',
    'Upload photo': 'Foto hochladen',
    'Use a different authenticator app': 'Andere Authentifizierungs-App verwenden',
    'Use a passkey': 'Passkey verwenden',
    'Use a passkey instead': 'Stattdessen einen Passkey verwenden',
    'Use a recovery code': 'Wiederherstellungscode verwenden',
    'Use another device': 'Anderes Gerät verwenden',
    'Use my default': 'Meine Standardeinstellung verwenden',
    'Use my time zone ({zone})': 'Meine Zeitzone verwenden ({zone})',
    'Use only letters and digits, with hyphens instead of spaces.':
        'Verwende nur Buchstaben und Ziffern, mit Bindestrichen statt Leerzeichen.',
    'Use Parley here': 'Parley hier verwenden',
    'Use single sign-on': 'Mit SSO anmelden',
    'Use these to log in on another phone or computer.':
        'Damit meldest du dich auf einem anderen Smartphone oder Computer an.',
    'Use your authenticator app': 'Authentifizierungs-App verwenden',
    'Use your recovery key': 'Wiederherstellungsschlüssel verwenden',
    'used in the last 24 hours': 'in den letzten 24 Stunden verwendet',
    'User muted. They cannot send messages.':
        'Die Person ist stummgeschaltet und kann keine Nachrichten senden.',
    'User profile': 'Benutzerprofil',
    'User unmuted. They can send messages again.':
        'Die Stummschaltung ist aufgehoben. Die Person kann wieder Nachrichten senden.',
    'Username or email': 'Benutzername oder E-Mail-Adresse',
    'Verified': 'Verifiziert',
    'verified': 'verifiziert',
    'Verify': 'Verifizieren',
    'Verify {name}': '{name} verifizieren',
    'Verify {name} to be sure that nobody is impersonating them in encrypted chats.':
        'Verifiziere {name}, um sicherzugehen, dass sich in verschlüsselten Chats niemand als diese Person ausgibt.',
    'Vertical bar': 'Senkrechter Strich',
    'Video call': 'Videoanruf',
    'View the message': 'Nachricht ansehen',
    'Visibility': 'Sichtbarkeit',
    'Visibility of people': 'Sichtbarkeit von Personen',
    'Voice message': 'Sprachnachricht',
    'Votes': 'Stimmen',
    'Waiting for approval': 'Warten auf Bestätigung',
    'Waiting for connection…': 'Warten auf Verbindung…',
    'Waiting for microphone access…': 'Warten auf Mikrofonzugriff…',
    'Waiting for the other device…': 'Warten auf das andere Gerät…',
    'Waiting…': 'Warten…',
    'Warning': 'Warnung',
    'We sent a confirmation link to {to}. It expires in 24 hours.':
        'Wir haben einen Bestätigungslink an {to} gesendet. Er ist 24 Stunden gültig.',
    'We sent you a test notification.': 'Wir haben dir eine Testbenachrichtigung gesendet.',
    'We will email you a link to choose a new password.':
        'Wir senden dir per E-Mail einen Link, mit dem du ein neues Passwort wählen kannst.',
    'Webhook name': 'Name des Webhooks',
    'Webhook URL': 'Webhook-URL',
    'Webhooks': 'Webhooks',
    'Webhooks and bots without encryption cannot be in an encrypted chat: {names}.':
        'Webhooks und Bots ohne Verschlüsselung können nicht in einem verschlüsselten Chat sein: {names}.',
    'Welcome email sent {date}': 'Willkommens-E-Mail gesendet: {date}',
    'Welcome to Parley': 'Willkommen bei Parley',
    'What may appear on a lock screen.': 'Was auf dem Sperrbildschirm erscheinen darf.',
    'When': 'Wann',
    'When I am away, notify me about': 'Bei Abwesenheit benachrichtigen über',
    '{mention} did not notify anyone.': '{mention} hat niemanden benachrichtigt.',
    'Other members of {mention} who were not notified: {n}':
        'Weitere Mitglieder von {mention}, die nicht benachrichtigt wurden: {n}',
    'A user group can notify at most {n} people.':
        'Eine Benutzergruppe kann höchstens {n} Personen benachrichtigen.',
    'Someone else has changed this user group. Close it and open it again.':
        'Jemand anderes hat diese Benutzergruppe geändert. Schließe sie und öffne sie erneut.',
    'This user group has been deleted.': 'Diese Benutzergruppe wurde gelöscht.',
    'Use letters of one alphabet and digits, with hyphens instead of spaces.':
        'Verwende Buchstaben eines Alphabets und Ziffern, mit Bindestrichen statt Leerzeichen.',
    'Chosen here': 'Hier ausgewählt',
    'Taken from the company directory': 'Aus dem Firmenverzeichnis übernommen',
    'Handle': 'Kurzname',
    'LDAP group (DN)': 'LDAP-Gruppe (DN)',
    'New user group': 'Neue Benutzergruppe',
    'Waiting for the next sync': 'Wartet auf die nächste Synchronisierung',
    'The LDAP group could not be read. Check its DN.':
        'Die LDAP-Gruppe konnte nicht gelesen werden. Prüfe ihren DN.',
    'Delete the user group {name}?': 'Benutzergruppe {name} löschen?',
    'A user group lets people mention a whole team, such as @oncall.':
        'Mit einer Benutzergruppe lässt sich ein ganzes Team erwähnen, etwa @oncall.',
    'User groups': 'Benutzergruppen',
    'No user groups': 'Keine Benutzergruppen',
    'Added the user group {how} to {on}': 'Hat die Benutzergruppe {how} zu {on} hinzugefügt',
    'Removed the user group {how} from {on}': 'Hat die Benutzergruppe {how} aus {on} entfernt',
    '{names} joined through {group}': 'Über {group} beigetreten: {names}',
    '{names} left with {group}': 'Nicht mehr über {group} dabei: {names}',
    'Remove {name}, and everyone who is here only through it?':
        '{name} entfernen, und alle, die nur darüber hier sind?',
    'User group': 'Benutzergruppe',
    'User groups cannot add people to an encrypted channel.':
        'Benutzergruppen können niemanden zu einem verschlüsselten Kanal hinzufügen.',
    'People join and leave this channel with its user groups. Administrators of the organization can add one.':
        'Personen betreten und verlassen diesen Kanal mit seinen Benutzergruppen. Administratoren der Organisation können eine hinzufügen.',
    'This user group is in a private channel to which you cannot add people.':
        'Diese Benutzergruppe ist in einem privaten Kanal, zu dem du niemanden hinzufügen kannst.',
    'Taken from single sign-on': 'Aus Single Sign-on übernommen',
    'Group at the identity provider': 'Gruppe beim Identitätsanbieter',
    'Saved the user group {how}': 'Hat die Benutzergruppe {how} gespeichert',
    'Custom emoji': 'Eigene Emojis',
    'Add emoji': 'Emoji hinzufügen',
    'Image': 'Bild',
    'Large images are scaled down. Only GIFs of up to 128 KiB stay animated.':
        'Große Bilder werden verkleinert. Nur GIFs bis 128 KiB bleiben animiert.',
    'There can be at most {n} custom emoji. Remove one first.':
        'Es sind höchstens {n} eigene Emojis möglich. Entferne zuerst eines.',
    'Remove {name}? Messages and reactions will show its name instead.':
        '{name} entfernen? Nachrichten und Reaktionen zeigen dann den Namen an.',
    'Add images that everyone can use in messages and reactions.':
        'Füge Bilder hinzu, die alle in Nachrichten und Reaktionen verwenden können.',
    'Added the emoji {how}': 'Hat das Emoji {how} hinzugefügt',
    'Removed the emoji {how}': 'Hat das Emoji {how} entfernt',
    'Removed the server settings: {how}': 'Hat Servereinstellungen entfernt: {how}',
    'Removed the webhook {how} from {on}': 'Hat den Webhook {how} aus {on} entfernt',
    'Deleted the user group {how}': 'Hat die Benutzergruppe {how} gelöscht',
    'Which people a member finds in the directory and in search, and whose profiles they can open.':
        'Welche Personen ein Mitglied im Verzeichnis und in der Suche findet und wessen Profile es öffnen kann.',
    '{who} added {names}': '{who} hat {names} hinzugefügt',
    '{who} added you': '{who} hat dich hinzugefügt',
    '{who} archived the channel': '{who} hat den Channel archiviert',
    '{who} banned {names}': '{who} hat {names} gesperrt',
    '{who} banned you': '{who} hat dich gesperrt',
    '{who} brought back the channel': '{who} hat den Channel zurückgeholt',
    '{who} called': '{who} hat angerufen',
    '{who} changed the channel settings': '{who} hat die Channel-Einstellungen geändert',
    '{who} changed the role of {names}': '{who} hat die Rolle für {names} geändert',
    '{who} changed who can read this channel.':
        '{who} hat geändert, wer diesen Channel lesen kann.',
    '{who} changed your role': '{who} hat deine Rolle geändert',
    '{who} deleted a message': '{who} hat eine Nachricht gelöscht',
    '{who} deleted the channel': '{who} hat den Channel gelöscht',
    '{who} invited you to “{group}”.': '{who} hat dich zu „{group}“ eingeladen.',
    '{who} invited you.': '{who} hat dich eingeladen.',
    '{who} is calling. Press F6 to answer.': '{who} ruft an. Drücke F6, um anzunehmen.',
    '{who} is calling. Unlock encrypted chats to answer.':
        '{who} ruft an. Entsperre verschlüsselte Chats, um anzunehmen.',
    '{who} joined': '{who} ist beigetreten',
    '{who} joined the call.': '{who} ist dem Anruf beigetreten.',
    '{who} left': '{who} hat den Chat verlassen',
    '{who} left the call.': '{who} hat den Anruf verlassen.',
    '{who} made this channel public.': '{who} hat diesen Channel öffentlich gemacht.',
    '{who} made {names} read-only': '{who} hat {names} auf Lesezugriff beschränkt',
    '{who} made you read-only': '{who} hat dich auf Lesezugriff beschränkt',
    'Who must use an authenticator app or a passkey to log in.':
        'Wer sich mit einer Authentifizierungs-App oder einem Passkey anmelden muss.',
    '{who} named the channel “{title}”': '{who} hat den Channel „{title}“ genannt',
    '{who} pinned a message': '{who} hat eine Nachricht angepinnt',
    '{who} promoted {names} to admin': '{who} hat {names} zum Admin gemacht',
    '{who} promoted you to admin': '{who} hat dich zum Admin gemacht',
    '{who} reacted with {emoji}': '{who} hat mit {emoji} reagiert',
    '{who} removed a {emoji} reaction': '{who} hat die Reaktion {emoji} entfernt',
    '{who} removed {names}': '{who} hat {names} entfernt',
    '{who} removed the topic': '{who} hat das Thema entfernt',
    '{who} removed you': '{who} hat dich entfernt',
    '{who} replied in a thread': '{who} hat in einem Thread geantwortet',
    '{who} set the topic: {topic}': '{who} hat das Thema festgelegt: {topic}',
    '{who} shared earlier messages with {names}':
        '{who} hat frühere Nachrichten für {names} freigegeben',
    '{who} took ownership of the channel': '{who} hat den Channel übernommen',
    '{who} transferred ownership to {names}': '{who} hat die Inhaberschaft an {names} übertragen',
    '{who} transferred ownership to you': '{who} hat dir die Inhaberschaft übertragen',
    '{who} unarchived the channel': '{who} hat die Archivierung des Channels aufgehoben',
    '{who} unbanned {names}': '{who} hat die Sperre für {names} aufgehoben',
    '{who} unbanned you': '{who} hat deine Sperre aufgehoben',
    '{who} unpinned a message': '{who} hat den Pin einer Nachricht entfernt',
    '{who}: {text}': '{who}: {text}',
    'Who to remind': 'Wer erinnert wird',
    'Why are you reporting it?': 'Warum meldest du die Nachricht?',
    'Without this passkey or a recovery key, you will lose your encrypted messages if you lose your devices.':
        'Ohne diesen Passkey oder einen Wiederherstellungsschlüssel verlierst du mit deinen Geräten auch deine verschlüsselten Nachrichten.',
    'Yes': 'Ja',
    'Yes, log in': 'Ja, anmelden',
    'Yesterday': 'Gestern',
    'You': 'Du',
    'you': 'dich',
    'You added {names}': 'Du hast {names} hinzugefügt',
    'You are already logged in. Create another account with this invitation?':
        'Du bist bereits angemeldet. Mit dieser Einladung ein weiteres Konto erstellen?',
    'You are logged in as {user}, but this link is for {other}. Continue as {other} in this tab?':
        'Du bist als {user} angemeldet, aber dieser Link ist für {other}. In diesem Tab als {other} fortfahren?',
    'You are no longer a member of this chat.': 'Du bist kein Mitglied dieses Chats mehr.',
    'You are not a member of this chat.': 'Du bist kein Mitglied dieses Chats.',
    'You are not connected. Try again in a moment.':
        'Du bist nicht verbunden. Versuche es gleich erneut.',
    'You are not logged in on any other device.': 'Du bist auf keinem anderen Gerät angemeldet.',
    'You are notified when a message contains one of these words. Separate them with commas.':
        'Du wirst benachrichtigt, wenn eine Nachricht eines dieser Wörter enthält. Trenne sie mit Kommas.',
    'You are offline.': 'Du bist offline.',
    'You are previewing {channel}.': 'Du siehst eine Vorschau von {channel}.',
    'You banned {names}': 'Du hast {names} gesperrt',
    'You called': 'Du hast angerufen',
    'You can attach up to {n} files to a message.':
        'Du kannst bis zu {n} Dateien an eine Nachricht anhängen.',
    'You can log in with single sign-on.': 'Du kannst dich mit SSO anmelden.',
    'You can now also log in with single sign-on.': 'Du kannst dich jetzt auch mit SSO anmelden.',
    'You can post again.': 'Du kannst wieder posten.',
    'You can review it before you send it.': 'Du kannst es vor dem Senden prüfen.',
    'You changed the channel settings': 'Du hast die Channel-Einstellungen geändert',
    'You changed the role of {names}': 'Du hast die Rolle für {names} geändert',
    'You deleted a message': 'Du hast eine Nachricht gelöscht',
    'You do not have permission to do that.': 'Dazu hast du keine Berechtigung.',
    'You have a passkey, but it cannot be used here. Open Parley at its usual address, in a browser that supports passkeys.':
        'Du hast einen Passkey, der hier aber nicht funktioniert. Öffne Parley unter der üblichen Adresse in einem Browser, der Passkeys unterstützt.',
    'You have been invited to “{group}”.': 'Du wurdest zu „{group}“ eingeladen.',
    'You have been logged out': 'Du wurdest abgemeldet',
    'You have blocked this person.': 'Du hast diese Person blockiert.',
    'You have too many reminders and scheduled messages. Delete one first.':
        'Du hast zu viele Erinnerungen und geplante Nachrichten. Lösche zuerst eine.',
    'You have {n} recovery codes left.': {
        one: 'Du hast noch {n} Wiederherstellungscode.',
        other: 'Du hast noch {n} Wiederherstellungscodes.',
    },
    'You have not saved a recovery key, so you need a device that can already read your encrypted chats.':
        'Du hast keinen Wiederherstellungsschlüssel gespeichert. Deshalb brauchst du ein Gerät, das deine verschlüsselten Chats bereits lesen kann.',
    'You have read-only access to this chat.': 'Du hast in diesem Chat nur Lesezugriff.',
    'You have too many repeating reminders and messages. End one first.':
        'Du hast zu viele wiederkehrende Erinnerungen und Nachrichten. Beende zuerst eine.',
    'You have verified {name}.': 'Du hast {name} verifiziert.',
    'You joined': 'Du bist beigetreten',
    'You left': 'Du hast den Chat verlassen',
    'You made {names} read-only': 'Du hast {names} auf Lesezugriff beschränkt',
    'You must be the owner or an admin of the channel.':
        'Du musst Inhaber oder Admin des Channels sein.',
    'You named the channel “{title}”': 'Du hast den Channel „{title}“ genannt',
    'You own {chat}. Transfer ownership to another member before you leave.':
        '{chat} gehört dir. Übertrage die Inhaberschaft an ein anderes Mitglied, bevor du gehst.',
    'You pinned a message': 'Du hast eine Nachricht angepinnt',
    'You promoted {names} to admin': 'Du hast {names} zum Admin gemacht',
    'You reacted with {emoji}': 'Du hast mit {emoji} reagiert',
    'You removed a {emoji} reaction': 'Du hast die Reaktion {emoji} entfernt',
    'You removed {names}': 'Du hast {names} entfernt',
    'You replied in a thread': 'Du hast in einem Thread geantwortet',
    'You shared earlier messages with {names}':
        'Du hast frühere Nachrichten für {names} freigegeben',
    'You took ownership of the channel': 'Du hast den Channel übernommen',
    'You transferred ownership to {names}': 'Du hast die Inhaberschaft an {names} übertragen',
    'You unbanned {names}': 'Du hast die Sperre für {names} aufgehoben',
    'You unpinned a message': 'Du hast den Pin einer Nachricht entfernt',
    'You use encrypted chats on too many devices. Log out one of them first.':
        'Du nutzt verschlüsselte Chats auf zu vielen Geräten. Melde zuerst eines davon ab.',
    'You will be its first administrator.': 'Du wirst ihr erster Administrator.',
    'You will be notified of new replies.': 'Du wirst über neue Antworten benachrichtigt.',
    'You will have to unlock encrypted chats again on your other devices. People you chat with will see that your identity has changed.':
        'Auf deinen anderen Geräten musst du verschlüsselte Chats erneut entsperren. Deine Kontakte sehen, dass sich deine Identität geändert hat.',
    'You will no longer be notified of new replies.':
        'Du wirst nicht mehr über neue Antworten benachrichtigt.',
    'You: {text}': 'Du: {text}',
    'Your account already has a password. Close this dialog and open it again.':
        'Dein Konto hat bereits ein Passwort. Schließe diesen Dialog und öffne ihn erneut.',
    'Your account has been deactivated. Contact your administrator.':
        'Dein Konto wurde deaktiviert. Wende dich an deinen Administrator.',
    'Your authenticator app and recovery codes will stop working.':
        'Deine Authentifizierungs-App und deine Wiederherstellungscodes funktionieren danach nicht mehr.',
    'Your authenticator app has been removed.': 'Deine Authentifizierungs-App wurde entfernt.',
    'Your current password is incorrect.': 'Dein aktuelles Passwort ist falsch.',
    'Your current recovery codes will stop working.':
        'Deine bisherigen Wiederherstellungscodes werden ungültig.',
    'Your current recovery key will stop working, and you will get a new one.':
        'Dein bisheriger Wiederherstellungsschlüssel wird ungültig, und du erhältst einen neuen.',
    'Your email address is confirmed.': 'Deine E-Mail-Adresse ist bestätigt.',
    'Your encryption passkeys will stop working.':
        'Deine Passkeys für die Verschlüsselung werden ungültig.',
    'Your encryption was reset on another device.':
        'Deine Verschlüsselung wurde auf einem anderen Gerät zurückgesetzt.',
    'Your key backup is full. A new device may not be able to read your newer messages, so stay logged in on this one.':
        'Deine Schlüsselsicherung ist voll. Ein neues Gerät kann deine neueren Nachrichten vielleicht nicht lesen. Bleib deshalb auf diesem angemeldet.',
    'Your login was changed by {who} on {time}. If you did not ask for it, contact your administrators.':
        '{who} hat deine Anmeldedaten geändert ({time}). Wenn du nicht darum gebeten hast, wende dich an deine Administratoren.',
    'Your message will be sent in {time}.': 'Deine Nachricht wird in {time} gesendet.',
    'Your name': 'Dein Name',
    'Your new device can now read your encrypted chats.':
        'Dein neues Gerät kann jetzt deine verschlüsselten Chats lesen.',
    'Your note is not end-to-end encrypted. The reminder only links to the message.':
        'Deine Notiz ist nicht Ende-zu-Ende-verschlüsselt. Die Erinnerung verlinkt die Nachricht nur.',
    'Your old recovery key will stop working, but your devices and passkeys keep their access. If someone else may have had the key, reset encryption instead.':
        'Dein alter Wiederherstellungsschlüssel wird ungültig, aber deine Geräte und Passkeys behalten ihren Zugriff. Falls jemand anderes den Schlüssel gehabt haben könnte, setze stattdessen die Verschlüsselung zurück.',
    'Your organization has turned off encrypted chats.':
        'Deine Organisation hat verschlüsselte Chats ausgeschaltet.',
    'Your organization requires an authenticator app or a passkey.':
        'Deine Organisation verlangt eine Authentifizierungs-App oder einen Passkey.',
    'Your organization requires you to log in with single sign-on.':
        'Deine Organisation verlangt, dass du dich per Single Sign-on anmeldest.',
    'Your organization requires you to log in with your passkey. If you have lost it, ask an administrator to reset your two-factor authentication.':
        'Deine Organisation verlangt, dass du dich mit deinem Passkey anmeldest. Wenn du ihn verloren hast, bitte einen Administrator, deine Zwei-Faktor-Authentifizierung zurückzusetzen.',
    'Your organization’s administrators will be able to read this message. No one else will be notified.':
        'Die Administratoren deiner Organisation können diese Nachricht dann lesen. Sonst wird niemand benachrichtigt.',
    'Your password': 'Dein Passwort',
    'Your password must be at least {n} characters long.':
        'Dein Passwort muss mindestens {n} Zeichen lang sein.',
    'Your phone cannot reach {host}. Open Parley by its network name first.':
        'Dein Smartphone kann {host} nicht erreichen. Öffne Parley zuerst über seinen Netzwerknamen.',
    'Your profile': 'Dein Profil',
    'Your recovery key is ready.': 'Dein Wiederherstellungsschlüssel ist eingerichtet.',
    'Your recovery key or passkeys were changed on another device. If you did not do that, review your devices and reset encryption in the settings.':
        'Dein Wiederherstellungsschlüssel oder deine Passkeys wurden auf einem anderen Gerät geändert. Wenn du das nicht warst, prüfe deine Geräte und setze die Verschlüsselung in den Einstellungen zurück.',
    'Your session expired or was ended from another device. Your unsent messages are still saved in this browser.':
        'Deine Sitzung ist abgelaufen oder wurde von einem anderen Gerät aus beendet. Deine nicht gesendeten Nachrichten sind weiterhin in diesem Browser gespeichert.',
    'Your session expires soon. Open a new login link to stay logged in.':
        'Deine Sitzung läuft bald ab. Öffne einen neuen Anmeldelink, um angemeldet zu bleiben.',
    'Your session has expired': 'Deine Sitzung ist abgelaufen',
    'Your single sign-on provider denied access.': 'Dein SSO-Anbieter hat den Zugriff verweigert.',
    'Your single sign-on provider is not responding. Try again in a moment.':
        'Dein SSO-Anbieter antwortet nicht. Versuche es gleich erneut.',
    'Zoom': 'Zoom',
    'Your single sign-on provider rejected this server. Contact your administrator.':
        'Dein SSO-Anbieter hat diesen Server abgelehnt. Wende dich an deinen Administrator.',
};
