/* fr.js -- French, translated by a language model. Sorted by English text. */

/** @type {import('./i18n.js').Catalogue} */
export default {
    '(edited)': '(modifié)',
    '6-digit code': 'Code à 6 chiffres',
    '/{name} is not a command in this chat.': 'Il n’y a pas de commande /{name} ici.',
    '[no text]': '[pas de texte]',
    '\u201c{name}\u201d is not a user ID.': '«\u00a0{name}\u00a0» n’est pas un identifiant.',
    'A bot is a program that reads and sends messages like any other user. Copy its token, which is shown only once, and add the bot to groups by name. To remove a bot, open a direct message with it and go to its profile.':
        'Un bot est un programme qui lit et écrit comme une personne. Il lui faut son jeton, affiché une seule fois, et il s’ajoute aux groupes par son nom. Il se supprime dans les détails d’une discussion avec lui.',
    'A message from before you joined': 'Un message d’avant votre arrivée',
    'A new device ({name}) can now read your encrypted chats.':
        'Un nouvel appareil ({name}) peut désormais lire vos discussions chiffrées.',
    'A new device ({name}) wants to read your encrypted chats. Is it yours?':
        'Un nouvel appareil ({name}) veut lire vos discussions chiffrées. Est-ce le vôtre\u00a0?',
    'A passkey lets you log in with your fingerprint, face or device PIN.':
        'Avec une clé d’accès, vous vous connectez par votre empreinte, votre visage ou le code de votre appareil.',
    'A public channel cannot be encrypted.': 'Un canal public ne peut pas être chiffré.',
    'A URL that starts with https://': 'Une adresse qui commence par https://',
    'Accept': 'Accepter',
    'Accept new identity': 'Accepter la nouvelle identité',
    'Active invitations': 'Invitations ouvertes',
    Activities: 'Activités',
    'Activity': 'Activité',
    Add: 'Ajouter',
    'Add a passkey': 'Ajouter une clé d’accès',
    'Add a webhook': 'Ajouter un webhook',
    'Add channels': 'Ajouter des canaux',
    'Add people (optional)': 'Ajouter des personnes (facultatif)',
    'Add people by name': 'Ajouter des personnes par nom',
    'Add to channel': 'Ajouter au canal',
    'added by the server': 'ajouté par le serveur',
    'Added {on} to the cluster': 'A ajouté {on} au cluster',
    'Added {time}': 'Ajoutée\u00a0: {time}',
    admin: 'admin',
    'All': 'Tout',
    'All messages': 'Tous les messages',
    'Allow mentions such as @channel': 'Autoriser les mentions comme @channel',
    'Allow posting': 'Autoriser à écrire',
    'Allowed users to see everyone': 'A permis à tous de se voir',
    'Also reset two-factor authentication':
        'Réinitialiser aussi l’authentification à deux facteurs',
    'An administrator has muted you.': 'Un administrateur vous a réduit au silence.',
    'An edit of this message cannot be decrypted':
        'Une modification de ce message ne peut pas être déchiffrée',
    'An encrypted channel can have at most {most} members.':
        'Un canal chiffré peut compter au plus {most} membres.',
    'An exact phrase': 'Une expression exacte',
    'an operator': 'un opérateur',
    'Animals and nature': 'Animaux et nature',
    'Another app is using your microphone.': 'Un autre programme utilise le micro.',
    'Another browser has connected as this device. Your unsent messages are still saved in this browser.':
        'Un autre navigateur s’est connecté en tant que cet appareil même. Ce que vous n’aviez pas envoyé est toujours dans ce navigateur.',
    Answer: 'Répondre',
    'Answer with video': 'Répondre avec la caméra',
    'Answered on another device.': 'Pris sur un autre appareil.',
    'Any content': 'Tout contenu',
    'Any member can add people': 'Tout membre peut ajouter des personnes',
    'Any time': 'Toute date',
    'Anyone can find and join this channel': 'Tout le monde peut trouver et rejoindre ce canal',
    'Anyone can read and join': 'Tout le monde peut lire et rejoindre',
    'Anyone can read it before joining': 'Tout le monde peut le lire avant de le rejoindre',
    'Anyone who opens this link can log in as {who}. Do not share it with anyone else.':
        'La personne qui ouvre ce lien devient {who}\u00a0: ne le donnez à personne d’autre.',
    Appearance: 'Apparence',
    'Approve a new device': 'Approuver un nouvel appareil',
    'Archive': 'Archiver',
    'Archive channel': 'Archiver le canal',
    'Archive {channel}? Its messages stay readable, but no one can post. You can unarchive it later.':
        'Archiver {channel} ? Ses messages restent lisibles, mais personne ne peut publier. Vous pourrez le désarchiver plus tard.',
    'Archived': 'Archivé',
    'as administrators': 'comme administrateurs',
    'as guests': 'en tant qu’invités',
    'Ask an administrator for a link to reset your password.':
        'Demandez à un administrateur un lien pour réinitialiser votre mot de passe.',
    'Ask {name} to open Parley and accept your request. You need to be together, or on a call where you recognize each other.':
        'Demandez à {name} d’ouvrir Parley et d’accepter votre demande. Vous devez être ensemble, ou dans un appel où vous vous reconnaissez.',
    'Attach files': 'Joindre des fichiers',
    Attachments: 'Fichiers à envoyer',
    'Audit events': 'Actions',
    'Audit log': 'Qui a fait quoi',
    Automatic: 'Automatique',
    away: 'absent',
    'Back': 'Retour',
    'Back to chats': 'Retour aux discussions',
    'Back to settings': 'Retour aux réglages',
    Ban: 'Bannir',
    Banned: 'Bannis',
    'Banned users': 'Qui est banni',
    'Banned users cannot join or be added.':
        'Ces personnes ne peuvent ni rejoindre le groupe ni y être ajoutées.',
    'Became a regular member {how}': 'Est redevenu membre comme les autres : {how}',
    'Became an administrator {how}': 'Est devenu administrateur : {how}',
    'Become owner': 'Reprendre le groupe',
    'Become the owner of this channel? This is only possible if {who} has been deactivated.':
        'Devenir propriétaire de ce canal ? Ce n’est possible que si le compte de {who} a été désactivé.',
    'Before, after or during a year, month or day':
        'Avant, après ou pendant une année, un mois ou un jour',
    Block: 'Bloquer',
    'Block {who}? You will not be able to send each other direct messages. They will not be notified.':
        'Bloquer {who}\u202f? Aucun de vous deux ne pourra plus écrire ici. L’autre personne n’en est pas informée.',
    Bold: 'Gras',
    bot: 'bot',
    Bots: 'Bots',
    'Browse channels': 'Parcourir les canaux',
    'Browsers allow microphone and camera access only on secure pages. Open this page over HTTPS, or at localhost on the server itself.':
        'Les navigateurs ne donnent accès au micro et à la caméra qu’aux pages sécurisées\u00a0: ouvrez celle-ci en https ou, sur cet ordinateur, avec localhost.',
    'Bulleted list': 'Liste à puces',
    busy: 'occupé',
    'by an operator': 'par un opérateur',
    'by {who}': 'par {who}',
    Call: 'Appel',
    'Call declined.': 'Refusé.',
    'Call ended.': 'Appel terminé.',
    '{call}, {how}': '{call}, {how}',
    Camera: 'Caméra',
    'Can read encrypted chats': 'Peut lire les discussions chiffrées',
    Cancel: 'Annuler',
    'Cannot reach the server.': 'Le serveur est injoignable.',
    'Cannot read encrypted chats': 'Ne peut pas lire les discussions chiffrées',
    'Change your password too.': 'Changez aussi votre mot de passe.',
    'Channel': 'Canal',
    '{channel} is archived. You can read it, but not post.':
        '{channel} est archivé. Vous pouvez le lire, mais pas y publier.',
    'Channel name': 'Nom du canal',
    'Channels': 'Canaux',
    Chat: 'Discussion',
    '{chat} is not encrypted, so the server can read the copy. Forward it anyway?':
        'La discussion {chat} n’est pas chiffrée : le serveur pourra lire la copie. Transférer quand même ?',
    'Chat type': 'Type',
    Chats: 'Discussions',
    'Check that both devices show the same emoji in the same order.':
        'Vérifiez que les deux appareils affichent les mêmes émojis dans le même ordre.',
    'Choose a new password. This will log you out of other browsers and remove your passkeys and authenticator app.':
        'Choisissez un nouveau mot de passe. Les autres navigateurs seront déconnectés, et vos clés d’accès et votre application d’authentification seront supprimées.',
    'Choose a new password. This will log you out of other browsers and remove your passkeys.':
        'Choisissez un nouveau mot de passe. Les autres navigateurs sont déconnectés et les clés d’accès de ce compte ne sont plus valables.',
    'Choose a username and password for your next login.':
        'Choisissez comment vous connecter la prochaine fois.',
    'Choose a username, or use your email address':
        'Pour vous connecter\u00a0: un nom ou votre adresse e-mail',
    'Choose at most {n} people, or create a channel.':
        'Choisissez au plus {n} personnes, ou créez un canal.',
    'Choose one person for a direct message.':
        'Une discussion directe se fait avec une seule personne.',
    'Choose “Scan QR code” on one device and point it at the other, or compare emoji.':
        'Choisissez «\u00a0Scanner le code QR\u00a0» sur un appareil et dirigez-le vers l’autre, ou comparez des émojis.',
    Close: 'Fermer',
    'Close the current dialog or panel': 'Fermer ce qui est au premier plan',
    'Close the report about {who}': 'Clore le signalement concernant {who}',
    'Closed {on}': 'A clos {on}',
    Code: 'Code',
    'Code block': 'Bloc de code',
    'Code scanned. Confirm on the other device.': 'Code scanné. Confirmez sur l’autre appareil.',
    'Compare emoji': 'Comparer des émojis',
    'Completed': 'Terminée',
    'Confirm': 'Confirmer',
    'Confirm that it is you to read and send encrypted messages on this device.':
        'Confirmez votre identité pour lire et envoyer des messages chiffrés sur cet appareil.',
    'Confirm your email address': 'Confirmer votre adresse e-mail',
    'Connect to the server to decrypt these messages.':
        'Connectez-vous au serveur pour déchiffrer ces messages.',
    connected: 'connecté',
    'Connecting…': 'Connexion…',
    'Connection lost. Reconnecting\u2026': 'Connexion perdue, nouvel essai…',
    'Content': 'Contenu',
    Continue: 'Continuer',
    'Continue as {who}': 'Continuer en tant que {who}',
    'Continue only if the other device is yours and in front of you.':
        'Ne continuez que si l’autre appareil est à vous et se trouve devant vous.',
    Copied: 'Copié',
    Copy: 'Copier',
    'Copy code': 'Copier le code',
    'Copy it manually': 'Copiez-le à la main',
    'Copy key': 'Copier la clé',
    'Copy link': 'Copier le lien',
    'Copy text': 'Copier le texte',
    'Could not access your camera.': 'Le navigateur ne donne pas de caméra à cette page.',
    'Could not add {who}: {why}': 'Impossible d’ajouter {who}\u00a0: {why}',
    'Could not join: {why}': 'Impossible de rejoindre\u00a0: {why}',
    'Could not load emoji. Try again in a minute.':
        'Les emoji ne peuvent pas être chargés pour le moment. Réessayez dans une minute.',
    'Could not read {name}.': 'Impossible de lire {name}.',
    'Create': 'Créer',
    'Create a channel': 'Créer un canal',
    'Create a section…': 'Créer une section…',
    'Create another account': 'Créer un autre compte',
    'Create bot': 'Créer un bot',
    'Create channel': 'Créer le canal',
    'Create link': 'Créer un lien',
    'Create new recovery codes': 'Créer de nouveaux codes de récupération',
    'Created a backup': 'A fait une sauvegarde',
    'Created a link that resets the password and two-factor authentication of {on}':
        'A créé un lien qui réinitialise le mot de passe et l’authentification à deux facteurs de {on}',
    'Created a password reset link for {on}':
        'A créé un lien pour que {on} choisisse un nouveau mot de passe',
    'Created an account for {on}': 'A créé un compte pour {on}',
    'Created new recovery codes': 'A créé de nouveaux codes de récupération',
    'Created the bot {how}': 'A créé le bot {how}',
    'Current password': 'Ancien mot de passe',
    Dark: 'Sombre',
    'Date': 'Date',
    '{date}, {time}': '{date}, {time}',
    'Days until it expires': 'Pour combien de jours',
    'Deactivated': 'Compte désactivé',
    'Deactivated {on}': 'A désactivé {on}',
    Decline: 'Refuser',
    declined: 'refusé',
    'Decrypting…': 'Déchiffrement…',
    Delete: 'Supprimer',
    'Delete channel': 'Supprimer le canal',
    'Delete {channel} and all its messages for everyone? This cannot be undone.':
        'Supprimer {channel} et tous ses messages pour tout le monde ? Cette action est irréversible.',
    'Delete section': 'Supprimer la section',
    'Delete this message for everyone?': 'Supprimer ce message pour tout le monde\u202f?',
    Delivered: 'Distribué',
    'Delivered, not read yet': 'Reçu, pas encore lu',
    'Details': 'Détails',
    Devices: 'Appareils',
    'Direct message': 'Directe',
    'Direct messages': 'Messages directs',
    Discard: 'Ne pas envoyer',
    'Dismiss': 'Ignorer',
    'Do not disturb for 1 hour': 'Ne pas déranger pendant une heure',
    'Do not disturb for 8 hours': 'Ne pas déranger pendant 8 heures',
    'Do not disturb until {time}': 'Ne pas déranger jusqu’à {time}',
    'do not disturb until {time}': 'ne pas déranger jusqu’à {time}',
    'Do not disturb until tomorrow morning': 'Ne pas déranger jusqu’à demain matin',
    'Do this if someone else may have one of your devices. You will get new keys and keep your message history.':
        'Faites ceci si quelqu’un d’autre a peut-être l’un de vos appareils. Vous aurez de nouvelles clés et conserverez votre historique.',
    'Do this if someone else may have your recovery key or one of your devices. You will get new keys and keep your message history.':
        'Faites ceci si quelqu’un d’autre a peut-être votre clé de récupération ou l’un de vos appareils. Vous aurez de nouvelles clés et conserverez votre historique.',
    'Do this only if you have lost all your devices and your recovery key. You will get new keys, and you will never be able to read your earlier encrypted messages again.':
        'Ne faites ceci que si vous avez perdu tous vos appareils et votre clé de récupération. Vous aurez de nouvelles clés et ne pourrez plus jamais lire vos anciens messages chiffrés.',
    'Do this only if you have lost all your devices. You will get new keys, and you will never be able to read your earlier encrypted messages again.':
        'Ne faites ceci que si vous avez perdu tous vos appareils. Vous aurez de nouvelles clés et ne pourrez plus jamais lire vos anciens messages chiffrés.',
    'Does the other device say “Code scanned”?':
        'L’autre appareil affiche-t-il «\u00a0Code scanné\u00a0»\u00a0?',
    'Done': 'Terminé',
    Download: 'Télécharger',
    'Draft': 'Brouillon',
    'Draft: {text}': 'Brouillon : {text}',
    'e.g. marketing': 'par ex. marketing',
    Edit: 'Modifier',
    'Edit topic': 'Modifier le sujet',
    'Edit your last message (when the message box is empty)':
        'Modifier votre dernier message, si vous n’écrivez rien',
    edited: 'modifié',
    'Editing message': 'Modification d’un message',
    'Either word, phrase or filter': 'L’un ou l’autre des mots, expressions ou filtres',
    'Email a digest to {to} after 1 hour away':
        'Après une heure d’absence, envoyer un résumé à {to}',
    'Email address': 'Adresse e-mail',
    Emoji: 'Emoji',
    'Enable desktop notifications': 'M’avertir des nouveaux messages',
    'Encrypted chats are unavailable': 'Les discussions chiffrées sont indisponibles',
    'Encrypted chats were not searched.': 'La recherche n’inclut pas les discussions chiffrées.',
    'Encrypted chats work only on secure pages. Open Parley at an address that starts with https://, or ask your administrator for one.':
        'Les discussions chiffrées ne fonctionnent que sur une page sécurisée. Ouvrez Parley à une adresse commençant par https://, ou demandez-en une à votre administrateur.',
    'Encrypted from here on': 'Chiffré à partir d’ici',
    'Encrypted message': 'Message chiffré',
    'Encryption': 'Chiffrement',
    'Encryption could not start. Check your connection, then reload the page.':
        'Le chiffrement n’a pas pu démarrer. Vérifiez votre connexion, puis rechargez la page.',
    'Encryption details': 'Détails du chiffrement',
    'Encryption failed ({reason}). Reload the page and try again.':
        'Le chiffrement a échoué ({reason}). Rechargez la page et réessayez.',
    'Encryption is not set up for {names}. Ask them to open Parley once, then try again.':
        'Le chiffrement n’est pas configuré pour {names}. Demandez-leur d’ouvrir Parley une fois, puis réessayez.',
    'Encryption turned on': 'Chiffrement activé',
    'End-to-end encrypted': 'Chiffré de bout en bout',
    'End-to-end encryption': 'Chiffrement de bout en bout',
    'Enter a channel name.': 'Saisissez un nom de canal.',
    'Enter at most {n} characters.': 'C’est trop long : {n} caractères au maximum.',
    'Enter one of the recovery codes that you saved. If you have none, ask an administrator to reset your two-factor authentication.':
        'Saisissez l’un des codes de récupération que vous avez enregistrés. Si vous n’en avez pas, demandez à un administrateur de réinitialiser votre authentification à deux facteurs.',
    'Enter the code from your authenticator app.':
        'Saisissez le code de votre application d’authentification.',
    'Enter the recovery key that you saved when you set up encrypted chats.':
        'Saisissez la clé de récupération enregistrée lors de la configuration des discussions chiffrées.',
    'Enter your email address, or a username that does not mix alphabets.':
        'Choisissez pour vous connecter un nom avec les lettres d’un seul alphabet, ou votre adresse e-mail.',
    'Enter your recovery key to confirm that you have saved it.':
        'Saisissez votre clé de récupération pour confirmer que vous l’avez enregistrée.',
    'Erased {on}': 'A effacé {on}',
    'Exclude a word, phrase or filter': 'Exclure un mot, une expression ou un filtre',
    Expand: 'Agrandir',
    'Export': 'Exporter',
    'Export chat': 'Exporter la discussion',
    'Export chat…': 'Exporter la discussion…',
    'Exported all chats': 'A exporté toutes les discussions',
    'Exported data for {on}': 'A exporté les données de {on}',
    'Exported {on}': 'A exporté {on}',
    'File unavailable': 'Ce fichier n’est pas disponible pour l’instant.',
    Files: 'Fichiers',
    'Finalized an upgrade': 'A gardé une version plus récente',
    'Finishing…': 'Finalisation…',
    Flags: 'Drapeaux',
    'Follow this thread': 'Suivre ce fil',
    'Food and drink': 'Nourriture et boissons',
    'For 1 hour': 'Pendant une heure',
    'For 8 hours': 'Pendant 8 heures',
    'For {n} people, expires {time}': {
        one: 'Pour {n} personne, jusqu’à {time}',
        other: 'Pour {n} personnes, jusqu’à {time}',
    },
    'Forgot your password?': 'Mot de passe oublié\u202f?',
    'Formatting': 'Mise en forme',
    'Forward': 'Transférer',
    'Forward to': 'Transférer à',
    'Forwarded': 'Transféré',
    'Forwarded from {who}': 'Transféré de {who}',
    'Forwarded to {chat}.': 'Transféré à {chat}.',
    'Forward…': 'Transférer…',
    From: 'De',
    'From anyone': 'De tout le monde',
    'From {who}': 'De {who}',
    'Go to an incoming call': 'Aller à l’appel entrant',
    'Go to pinned message': 'Aller au message épinglé',
    Group: 'Groupe',
    'Group call': 'Appel de groupe',
    'Group direct message': 'Message direct de groupe',
    'Guests see only the groups they are added to and the people in them.':
        'Les invités ne voient que les groupes auxquels ils sont ajoutés et leurs membres.',
    'Hang up': 'Raccrocher',
    'Has a file': 'Contient un fichier',
    'Has a link': 'Contient un lien',
    'Has an image': 'Contient une image',
    'Hide until the next message': 'Masquer jusqu’au prochain message',
    'Home': 'Accueil',
    'I already have an account': 'J’ai un compte',
    'I cannot use any of these': 'Je ne peux utiliser aucune de ces options',
    'I have a link': 'J’ai un lien',
    'I have saved my codes': 'J’ai enregistré mes codes',
    'I no longer have it': 'Je n’y ai plus accès',
    'Identity changed': 'L’identité a changé',
    'identity changed': 'identité modifiée',
    'If you have lost a device, report it so that it cannot read new messages.':
        'Si vous avez perdu un appareil, signalez-le pour qu’il ne puisse pas lire les nouveaux messages.',
    'If you log out now, you may never be able to read your encrypted messages again. To keep them, save a recovery key first.':
        'Si vous vous déconnectez maintenant, vous risquez de ne plus jamais pouvoir lire vos messages chiffrés. Pour les conserver, enregistrez d’abord une clé de récupération.',
    'If you lose your devices, you need this key to read your encrypted messages. Keep it somewhere safe, such as a password manager. Nobody can recover it for you.':
        'Si vous perdez vos appareils, il vous faudra cette clé pour lire vos messages chiffrés. Gardez-la en lieu sûr, par exemple dans un gestionnaire de mots de passe. Personne ne pourra la retrouver pour vous.',
    'If you used the same login link here, you will need a new link afterward.':
        'Si vous avez utilisé le même lien de connexion ici, il vous en faudra ensuite un nouveau.',
    'If {address} is the confirmed email address of an account, we have sent it a link. The link expires in 1 hour.':
        'Si quelqu’un se connecte avec {address} et a confirmé cette adresse, un lien y est en route. Il est valable une heure.',
    'If you log out a device, you will need a new login link to use it.':
        'Si vous déconnectez un appareil ici, il lui faudra un nouveau lien.',
    'If you log out a device, you will need to log in again to use it.':
        'Si vous déconnectez un appareil ici, il faudra vous y connecter à nouveau.',
    'Imported an archive of {how}': 'A importé une archive de {how}',
    'In all chats': 'Dans toutes les discussions',
    'In an encrypted chat, only the members’ devices can read messages. This feature is a preview.':
        'Dans une discussion chiffrée, seuls les appareils des membres peuvent lire les messages. Cette fonction est en préversion.',
    'In {chat}': 'Dans {chat}',
    'In reply to: {text}': 'En réponse à : {text}',
    'In this call': 'Dans cet appel',
    'Include archived': 'Inclure les canaux archivés',
    'Incoming call': 'vous appelle',
    'Incoming call. {why}': 'vous appelle. {why}',
    'Incoming video call': 'vous appelle en vidéo',
    'Incorrect username or password.': 'Le nom ou le mot de passe est incorrect.',
    'Insert an emoji by name': 'Emoji par son nom',
    'Insert URL': 'Insérer une URL',
    'Invite as guests': 'Inviter avec un accès invité',
    'Invite others': 'Inviter d’autres personnes',
    'Invite people': 'Inviter des personnes',
    'Invite people to {group}': 'Inviter des personnes dans {group}',
    'Invite with a link': 'Inviter des personnes par un lien',
    'Invited people to {on}: {how}': 'A invité des personnes dans {on} : {how}',
    'Invited people: {how}': 'A invité des personnes : {how}',
    'It can no longer connect. Contact your administrator.':
        'Il ne peut plus se connecter. Demandez à la personne qui gère ce serveur.',
    'It has expired or has already been used. If you used it yourself, log in. Otherwise, ask for a new link.':
        'Elle a déjà servi ou est trop ancienne. Si vous l’avez utilisée vous-même, connectez-vous\u00a0; sinon, demandez un nouveau lien.',
    'It has expired or has already been used. Log in with the password you chose, or ask for a new link.':
        'Il a déjà servi ou est trop ancien. Connectez-vous avec le mot de passe que vous avez choisi, ou demandez un nouveau lien.',
    Italic: 'Italique',
    Join: 'Rejoindre',
    'Join channel': 'Rejoindre le canal',
    'Join {group}': 'Rejoindre {group}',
    'Joined': 'Rejoint',
    'Jump to latest': 'Aller aux derniers messages',
    'Keep current account': 'Continuer comme avant',
    'Keyboard shortcuts': 'Touches',
    '{keys} to send': '{keys} pour envoyer',
    Language: 'Langue',
    'Last 12 months': '12 derniers mois',
    'Last 30 days': '30 derniers jours',
    'Last 7 days': '7 derniers jours',
    'Last reply {when}': 'Dernière réponse : {when}',
    'last seen {date}': 'en ligne le {date}',
    'last seen just now': 'en ligne à l’instant',
    'last seen {n} min ago': 'en ligne il y a {n} min',
    'last seen today at {time}': 'en ligne aujourd’hui à {time}',
    'last seen yesterday at {time}': 'en ligne hier à {time}',
    'last used around {date}': 'dernière utilisation vers le {date}',
    'Last used {time}': 'Dernière utilisation\u00a0: {time}',
    Leave: 'Quitter',
    'Leave call': 'Quitter l’appel',
    'Leave channel': 'Quitter le canal',
    'Leave {chat}? You will no longer receive its messages.':
        'Quitter {chat} ? Vous ne recevrez plus ses messages.',
    'Leave conversation': 'Quitter la conversation',
    'Let others see when I have read their messages':
        'Permettre aux autres de voir que j’ai lu leurs messages',
    'Let {who} read the messages from before they joined? This cannot be undone.':
        'Autoriser {who} à lire les messages antérieurs à son arrivée ? Cette action est irréversible.',
    Light: 'Clair',
    'Limited users to seeing people who share a group with them':
        'N’a laissé voir que les personnes d’un même groupe',
    Link: 'Lien',
    'Link account': 'Associer mon compte d’entreprise',
    'Link an account to also log in with single sign-on. You will choose the account on your provider\u2019s login page.':
        'Vous pouvez aussi vous connecter ici avec votre compte d’entreprise. Vous le choisissez sur une page de votre entreprise.',
    'Linked the single sign-on account {how}': 'A lié le compte d’entreprise {how}',
    'Loading your chats…': 'Chargement de vos discussions…',
    'Loading…': 'Chargement…',
    'Local time': 'Heure locale',
    'Log in': 'Se connecter',
    'Log in to confirm your email address.': 'Connectez-vous pour confirmer votre adresse e-mail.',
    'Log in to continue.': 'Connectez-vous.',
    'Log out': 'Se déconnecter',
    'Log out all devices': 'Déconnecter partout',
    'Log out all other devices': 'Déconnecter partout ailleurs',
    'Log out anyway': 'Se déconnecter quand même',
    'Log out {name}': 'Déconnecter {name}',
    'Log out on all devices, including this one?':
        'Se déconnecter de tous les appareils, celui-ci aussi\u202f?',
    'Logged in {how}': 'S’est connecté : {how}',
    'Logged in: {time}': 'Connexion : {time}',
    'Logged-in devices': 'Où vous êtes connecté',
    'Logging out will delete your drafts and unsent messages.':
        'Ce que vous avez écrit sans l’envoyer sera supprimé à la déconnexion.',
    'Login and password': 'Identifiant et mot de passe',
    'Lost or stolen device': 'Appareil perdu ou volé',
    'Made {on} a guest': 'A fait de {on} un invité',
    'Made {on} a regular member': 'A fait de {on} un membre comme les autres',
    'Made {on} an administrator': 'A nommé {on} administrateur',
    'Make admin': 'Nommer admin',
    'Make new messages, files and calls readable only by the members.':
        'Réserver aux membres l’accès aux nouveaux messages, fichiers et appels.',
    'Make owner': 'Nommer propriétaire',
    'Make read-only': 'Limiter à la lecture',
    'Mark all as read': 'Tout marquer comme lu',
    'Mark as read': 'Marquer comme lu',
    'Mark as unread': 'Marquer comme non lu',
    'Mark unread': 'Marquer comme non lu',
    'marked as unread': 'marqué comme non lu',
    Members: 'Membres',
    '{mention} does not notify anyone in a thread.':
        '{mention} ne notifie personne dans un fil de discussion.',
    '{mention} notified nobody. Pick a name from the suggestions.':
        '{mention} n’a notifié personne. Choisissez un nom dans les suggestions.',
    'Mention someone': 'Mentionner quelqu’un',
    'Mentioned you in a thread': 'Vous a mentionné dans un fil de discussion',
    'Mentions': 'Mentions',
    'Mentions and direct messages': 'Mentions et discussions directes',
    'Mentions of you and replies in your threads appear here.':
        'Vos mentions et les réponses dans vos fils de discussion apparaissent ici.',
    'Mentions you': 'Vous mentionne',
    'mentions you': 'vous mentionne',
    'Menu': 'Menu',
    Message: 'Message',
    'Message {chat}': 'Envoyer un message à {chat}',
    Messages: 'Messages',
    'Messages from a person': 'Messages d’une personne',
    'Messages from before you joined are encrypted, and were not shared with you.':
        'Les messages antérieurs à votre arrivée sont chiffrés et ne vous ont pas été partagés.',
    'Messages from before you reset your encryption cannot be read.':
        'Les messages antérieurs à la réinitialisation de votre chiffrement sont illisibles.',
    'Messages in a channel, or in your direct messages with a person':
        'Messages d’un canal ou de vos messages directs avec une personne',
    'Messages sent while your account was deactivated cannot be read.':
        'Les messages envoyés pendant que votre compte était désactivé sont illisibles.',
    'Messages with a link, a file or an image':
        'Messages contenant un lien, un fichier ou une image',
    Microphone: 'Micro',
    'Microphone access is blocked in this browser.':
        'Le navigateur ne permet pas à cette page d’utiliser le micro.',
    'Microphone level': 'Volume',
    'Missed call': 'Appel manqué',
    'Missed call.': 'Appel manqué.',
    'Missed video call': 'Appel vidéo manqué',
    More: 'Plus',
    'More actions for {who}': 'Plus sur {who}',
    'More than one user matches \u201c{name}\u201d. Choose one.':
        'Choisissez qui est «\u00a0{name}\u00a0».',
    'Most relevant': 'Plus pertinents',
    'Move down': 'Descendre',
    'Move to section…': 'Déplacer vers une section…',
    'Move up': 'Monter',
    Mute: 'Mettre en sourdine',
    'Mute for 1 hour': 'Réduire au silence pendant une heure',
    'Mute for 8 hours': 'Réduire au silence pendant 8 heures',
    'Mute until tomorrow morning': 'Réduire au silence jusqu’à demain matin',
    'Mute user': 'Réduire au silence',
    'Mute user\u2026': 'Réduire au silence…',
    Muted: 'En sourdine',
    muted: 'en sourdine',
    'Muted {on} {how}': 'A réduit {on} au silence : {how}',
    'Mute…': 'Mettre en sourdine…',
    'My device': 'Mon appareil',
    'My keywords': 'Mes mots-clés',
    '{name} (encrypted chats)': '{name} (discussions chiffrées)',
    '{name} has reset their encryption, or someone else has taken over their account. Check with them outside Parley.':
        '{name} a réinitialisé son chiffrement, ou quelqu’un a pris le contrôle de son compte. Posez-lui la question en dehors de Parley.',
    '{name} wants to verify your identity.': '{name} veut vérifier votre identité.',
    '{n} files': { one: '{n} fichier', many: '{n} de fichiers', other: '{n} fichiers' },
    '{n} members': {
        one: '{n} membre',
        other: '{n} membres',
    },
    '{n} messages found': {
        one: '{n} message trouvé',
        many: '{n} de messages trouvés',
        other: '{n} messages trouvés',
    },
    '{n} min': '{n} min',
    '{n} others': {
        one: '{n} autre',
        other: '{n} autres',
    },
    '{n} photos': { one: 'Photo', other: '{n} photos' },
    '{n} replies': {
        one: '{n} réponse',
        other: '{n} réponses',
    },
    '{n} reported messages': {
        one: '{n} message signalé',
        other: '{n} messages signalés',
    },
    '{n} unread': {
        one: '{n} non lu',
        other: '{n} non lus',
    },
    '{n} videos': { one: 'Vidéo', other: '{n} vidéos' },
    '{n}+ members': '{n}+ membres',
    Name: 'Nom',
    '{name} is too large. The maximum file size is {size}.':
        '{name} est trop volumineux : un fichier peut faire {size}.',
    '{names} are in a call': {
        one: '{names} est en appel',
        other: '{names} sont en appel',
    },
    '{names} are not in this channel and were not notified.': {
        one: '{names} n’est pas dans ce canal et n’a pas reçu de notification.',
        many: '{names} ne sont pas dans ce canal et n’ont pas reçu de notification.',
        other: '{names} ne sont pas dans ce canal et n’ont pas reçu de notification.',
    },
    '{names} are typing': {
        one: '{names} est en train d’écrire',
        other: '{names} sont en train d’écrire',
    },
    '{names} replied to an earlier message': '{names}\u00a0: réponse à un message précédent',
    'New chat': 'Nouvelle discussion',
    'New direct message': 'Nouveau message direct',
    'New direct messages are end-to-end encrypted if both people have opened Parley.':
        'Les nouveaux messages directs sont chiffrés de bout en bout si les deux personnes ont déjà ouvert Parley.',
    'New line': 'Nouvelle ligne',
    'New members can see earlier messages': 'Les nouveaux membres voient ce qui a été écrit avant',
    'New messages': 'Nouveaux messages',
    'New password (at least {n} characters)': 'Nouveau mot de passe, au moins {n} caractères',
    'Newest': 'Plus récents',
    'Next photo': 'Image suivante',
    'No': 'Non',
    'No activity yet': 'Aucune activité pour le moment',
    'No answer.': 'Pas de réponse.',
    'No banned users.': 'Personne.',
    'No chats yet.': 'Pas encore de discussions.',
    'no connection': 'pas de connexion',
    'No events yet.': 'Personne n’a encore rien fait.',
    'No messages yet. Say hello.': 'Pas encore de messages. Dites bonjour.',
    'No microphone was found.': 'Aucun micro trouvé.',
    'No one else is here yet.': 'Personne d’autre n’est encore là.',
    'No one named \u201c{name}\u201d was found.': 'Personne ne s’appelle «\u00a0{name}\u00a0» ici.',
    'No open reports.': 'Rien à traiter.',
    'No other device can read your encrypted chats. To read them after you log out, you will need your recovery key or passkey. If you no longer have it, save a new key first.':
        'Aucun autre appareil ne peut lire vos discussions chiffrées. Pour les lire après la déconnexion, il vous faudra votre clé de récupération ou votre clé d’accès. Si vous ne l’avez plus, enregistrez d’abord une nouvelle clé.',
    'No other device is logged in, and you have no recovery key. If you still have a browser where you used encrypted chats, log in there first. Otherwise, reset encryption to start again.':
        'Aucun autre appareil n’est connecté et vous n’avez pas de clé de récupération. S’il vous reste un navigateur où vous avez utilisé les discussions chiffrées, connectez-vous-y d’abord. Sinon, réinitialisez le chiffrement pour repartir de zéro.',
    'No passkey was used. Try again.': 'Aucune clé d’accès n’a été utilisée. Réessayez.',
    'No pinned messages.': 'Rien n’est épinglé ici.',
    'No public channels yet': 'Pas encore de canaux publics',
    'No results': 'Aucun résultat',
    'No saved messages': 'Aucun message enregistré',
    'No threads yet': 'Pas encore de fils de discussion',
    'No topic yet': 'Pas encore de sujet',
    'Not completed': 'Non terminée',
    'Not delivered yet': 'Pas encore reçu',
    'Not everyone has set up encryption. Ask them to open Parley once, then try again.':
        'Tout le monde n’a pas configuré le chiffrement. Demandez-leur d’ouvrir Parley une fois, puis réessayez.',
    'Not in this channel': 'Pas dans ce canal',
    'Not joined': 'Non rejoint',
    'Not saved. Enter up to 30 short keywords, separated by commas.':
        'Non enregistré. Saisissez jusqu’à 30 mots-clés courts, séparés par des virgules.',
    'Not sent': 'Non envoyé',
    'Not sent: unlock encrypted chats first.':
        'Non envoyé\u00a0: déverrouillez d’abord les discussions chiffrées.',
    'Not sent: a file is too large.': 'Non envoyé : un fichier est trop volumineux.',
    'Not sent: an administrator has muted you until {time}.':
        'Non envoyé\u00a0: un administrateur vous a réduit au silence jusqu’à {time}.',
    'Not sent: an administrator has muted you.':
        'Non envoyé\u00a0: un administrateur vous a réduit au silence.',
    'Not sent: it could not be encrypted for {names}. Ask them to open Parley.':
        'Non envoyé : le chiffrement pour {names} a échoué. Demandez-leur d’ouvrir Parley.',
    'Not sent: the file is no longer available in this browser. Attach it again.':
        'Non envoyé : ce navigateur n’a plus le fichier. Choisissez-le à nouveau.',
    'Not sent: the identity of {names} has changed.':
        'Non envoyé : l’identité de {names} a changé.',
    'Not sent: the message could not be encrypted.':
        'Non envoyé : le message n’a pas pu être chiffré.',
    'Not sent: the message is too long.': 'Non envoyé\u00a0: il est trop long.',
    'Not sent: the server added {names} to this chat.':
        'Non envoyé : le serveur a ajouté {names} à cette discussion.',
    'Not sent: the server rejected the message.': 'Non envoyé\u00a0: le serveur l’a refusé.',
    'Not sent: this chat is now encrypted. Try again.':
        'Non envoyé : cette discussion est désormais chiffrée. Réessayez.',
    'Not sent: {why}.': 'Non envoyé\u00a0: {why}.',
    'Not sent: you are not a member of this chat.':
        'Non envoyé\u00a0: vous n’êtes pas dans cette discussion.',
    'Not sent: you do not have permission to post here.':
        'Non envoyé\u00a0: vous ne pouvez pas écrire ici.',
    'Not sent: you have reached your storage limit. Delete some files first.':
        'Non envoyé : vos fichiers occupent toute la place dont vous disposez ici. Supprimez-en d’abord.',
    'Not set up': 'Non configurée',
    'Not verified': 'Identité non vérifiée',
    'Notes to self': 'Notes pour moi',
    Nothing: 'Rien',
    'Nothing here yet.': 'Il n’y en a pas ici.',
    'Nothing is unread.': 'Aucun message non lu.',
    Notifications: 'Notifications',
    'Notifications are not enabled in this browser yet.':
        'Ce navigateur ne vous avertit pas encore des nouveaux messages.',
    'Notifications paused until {time}': 'Ne pas déranger jusqu’à {time}',
    'Notifications: do not disturb until {time}':
        'Notifications\u00a0: ne pas déranger jusqu’à {time}',
    'Notify everyone in this channel': 'Notifier tout le monde dans ce canal',
    'Notify me about\u2026': 'Me notifier de…',
    'Notify the members who are online': 'Notifier les membres en ligne',
    now: 'maintenant',
    'Number of people': 'Pour combien de personnes',
    'Numbered list': 'Liste numérotée',
    Objects: 'Objets',
    Off: 'Désactivé',
    Offline: 'Hors ligne',
    offline: 'hors ligne',
    'OK': 'OK',
    'Older messages are temporarily unavailable.':
        'Les anciens messages sont temporairement indisponibles.',
    'On vacation': 'En vacances',
    'Once every {n} hours': {
        one: 'Un message par heure',
        other: 'Un message toutes les {n} heures',
    },
    'Once every {n} minutes': {
        one: 'Un message par minute',
        other: 'Un message toutes les {n} minutes',
    },
    'Once every {n} seconds': {
        one: 'Un message par seconde',
        other: 'Un message toutes les {n} secondes',
    },
    online: 'en ligne',
    'Only admins can post': 'Seuls les admins écrivent',
    'Only admins can post here.': 'Seuls les admins écrivent ici.',
    'Only admins can use {mention} in a channel this large.':
        'Seuls les administrateurs peuvent utiliser {mention} dans un canal de cette taille.',
    'Only people who are added': 'Seules les personnes ajoutées',
    'Only the channel’s admins can turn on encryption.':
        'Seuls les administrateurs du canal peuvent activer le chiffrement.',
    'Only the members can read the messages and files, and hear the calls. Encryption cannot be turned off.':
        'Seuls les membres peuvent lire les messages et les fichiers et entendre les appels. Le chiffrement ne peut pas être désactivé.',
    'Open in authenticator app': 'Ouvrir dans l’application d’authentification',
    'Open Parley on a device where you can read encrypted chats, and accept the request there.':
        'Ouvrez Parley sur un appareil où vous pouvez lire les discussions chiffrées, et acceptez-y la demande.',
    'operator {who}': 'opérateur {who}',
    'or': 'ou',
    'Others can find you by your name or your user ID: {id}':
        'Les autres vous trouvent par votre nom ou votre identifiant\u00a0: {id}',
    'outcome unknown': 'issue inconnue',
    owner: 'propriétaire',
    'Pages': 'Pages',
    'Parley could not be loaded. Try again in a minute.':
        'Parley ne peut pas être chargé pour le moment. Réessayez dans une minute.',
    'Parley is open somewhere else': 'Parley continue ailleurs',
    'Parley is out of date': 'Parley n’est pas à jour',
    'Parley will log out that device ({name}) and replace your keys, so that nobody can read new messages on it. You keep your message history.':
        'Parley déconnectera cet appareil ({name}) et remplacera vos clés, afin que personne ne puisse y lire les nouveaux messages. Vous conservez votre historique.',
    'Passkey {n}': 'Clé d’accès {n}',
    Passkeys: 'Clés d’accès',
    Password: 'Mot de passe',
    'Paste the invitation or login link that you were given.':
        'Collez le lien d’invitation ou de connexion que vous avez reçu.',
    Pause: 'Pause',
    Paused: 'En pause',
    People: 'Personnes',
    'People and gestures': 'Personnes et gestes',
    'Photo: {name}': 'Photo : {name}',
    Photos: 'Images',
    'Photos and files': 'Images et fichiers',
    Pin: 'Épingler',
    'Pin to top': 'Épingler en haut',
    Pinned: 'Épinglé',
    pinned: 'épinglé',
    'pinned by {who}, {time}': 'épinglé par {who}, {time}',
    'pinned by you, {time}': 'épinglé par vous, {time}',
    'Pinned messages': 'Messages épinglés',
    Play: 'Lire',
    'Playback position': 'Position dans le son',
    'Playback speed': 'Vitesse',
    'Point the camera at the QR code on the other device.':
        'Dirigez la caméra vers le code QR de l’autre appareil.',
    'Posted in {on}': 'A écrit dans {on}',
    'Previous or next chat': 'Discussion précédente ou suivante',
    'Previous or next unread chat': 'Discussion non lue précédente ou suivante',
    'Previous photo': 'Image précédente',
    'Private': 'Privé',
    'Private channel': 'Canal privé',
    Profile: 'Profil',
    'Profile photo URL': 'Adresse d’une image',
    'Protect your account with a code from an authenticator app, in addition to your password.':
        'Protégez votre compte avec le code d’une application d’authentification, en plus de votre mot de passe.',
    'Public': 'Public',
    'Public channel': 'Canal public',
    'QR code': 'Code QR',
    'Quiet hours': 'Pas à ces heures',
    'Quote': 'Citation',
    'React with another emoji': 'Réagir avec un autre emoji',
    'React with {emoji}': 'Réagir avec {emoji}',
    'Reactions and pins': 'Réactions et épinglages',
    'Reactivated {on}': 'A permis à {on} de se reconnecter',
    Read: 'Lu',
    'read by {n} of {all}': 'lu par {n} sur {all}',
    'Read by {n} of {all}.': 'Lu par {n} sur {all}.',
    'Read by {n} of the first {all} members.': 'Lu par {n} des {all} premiers membres.',
    'Read {on}': 'A lu {on}',
    'Read receipts': 'Qui l’a lu',
    'read-only': 'lecture seule',
    'Recently used': 'Utilisés récemment',
    'Recovery code': 'Code de récupération',
    'Recovery codes': 'Codes de récupération',
    'Recovery key': 'Clé de récupération',
    Reload: 'Recharger',
    Remove: 'Retirer',
    'Remove admin role': 'Retirer des admins',
    'Remove authenticator app': 'Supprimer l’application d’authentification',
    'Remove filter: {filter}': 'Retirer le filtre : {filter}',
    'Remove from saved': 'Retirer des messages enregistrés',
    'Remove from section': 'Retirer de la section',
    'Remove {name}': 'Supprimer {name}',
    'Remove preview': 'Retirer l’aperçu',
    'Remove this bot': 'Supprimer ce bot',
    'Remove {who} from the channel and prevent them from rejoining?':
        'Retirer {who} du canal et l’empêcher de le rejoindre à nouveau ?',
    'Remove {who} from the channel?': 'Retirer {who} du canal ?',
    'Remove {who}? Its token will be revoked and it will leave all its groups.':
        'Supprimer {who} ? Son jeton prend fin et il quitte ses groupes.',
    'Removed from saved': 'Retiré des éléments enregistrés',
    'Removed {on}': 'Suppression de {on}',
    'Removed {on} from the cluster': 'A retiré {on} du cluster',
    'Removed their authenticator app': 'A supprimé son application d’authentification',
    Rename: 'Renommer',
    'Replace': 'Remplacer',
    'Replace keys': 'Remplacer les clés',
    'Replaced {on}': 'A remplacé {on}',
    'Replied in a thread': 'A répondu dans un fil de discussion',
    'Replies': 'Réponses',
    Reply: 'Répondre',
    'Reply in thread': 'Répondre dans un fil',
    'Reply…': 'Répondre…',
    Report: 'Signaler',
    'Report as lost or stolen': 'Signaler comme perdu ou volé',
    'Report sent to the administrators.': 'Les administrateurs le voient maintenant.',
    'Report this message': 'Signaler ce message',
    'Reported messages': 'Messages signalés',
    Reports: 'Signalements',
    'Report…': 'Signaler…',
    'Reset encryption': 'Réinitialiser le chiffrement',
    'Reset password': 'Permettre un nouveau mot de passe',
    'Reset password for {who}': 'Nouveau mot de passe pour {who}',
    'Restored the backup from {how}': 'A restauré la sauvegarde du {how}',
    'Resume notifications': 'Désactiver «\u00a0Ne pas déranger\u00a0»',
    Retry: 'Réessayer',
    'Review devices': 'Voir les appareils',
    'Review the warning in the encrypted chat first.':
        'Consultez d’abord l’avertissement dans la discussion chiffrée.',
    Revoke: 'Révoquer',
    'Revoked an invitation': 'A mis fin à une invitation',
    'Ringing…': 'Ça sonne…',
    'Sample data': 'Données d’exemple',
    Save: 'Enregistrer',
    'Save a message from its menu to come back to it later. Only you see this list.':
        'Enregistrez un message depuis son menu pour y revenir plus tard. Cette liste n’est visible que par vous.',
    'Save a new recovery key': 'Enregistrer une nouvelle clé de récupération',
    'Save a recovery key, or you could lose your encrypted messages':
        'Enregistrez une clé de récupération pour ne pas perdre vos messages chiffrés',
    'Save and log in': 'Enregistrer et se connecter',
    'Save for later': 'Enregistrer pour plus tard',
    'Save these recovery codes somewhere safe. If you lose your authenticator app, each code lets you log in once. They will not be shown again.':
        'Conservez ces codes de récupération en lieu sûr. Si vous perdez votre application d’authentification, chaque code permet de vous connecter une fois. Ils ne seront plus affichés.',
    'Save your recovery key': 'Enregistrez votre clé de récupération',
    'Saved': 'Enregistrés',
    'Saved for later': 'Enregistré pour plus tard',
    'Saved.': 'Enregistré.',
    'Saving will log you out of other browsers.':
        'Les autres navigateurs sont déconnectés à l’enregistrement.',
    'Scan QR code': 'Scanner le code QR',
    'Scan this QR code with an authenticator app, or enter the key in the app. Then enter the code that the app shows.':
        'Scannez ce code QR avec une application d’authentification, ou saisissez-y la clé. Saisissez ensuite le code qu’elle affiche.',
    'Search': 'Rechercher',
    'Search channels': 'Rechercher des canaux',
    'Search channels, people and messages': 'Rechercher des canaux, des personnes et des messages',
    'Search chats': 'Rechercher des discussions',
    'Search emoji': 'Rechercher un emoji',
    'Search encrypted chats too': 'Chercher aussi dans les discussions chiffrées',
    'Search in this chat': 'Rechercher dans cette discussion',
    'Search messages': 'Rechercher des messages',
    'Search messages for “{text}”': 'Rechercher « {text} » dans les messages',
    'Search people': 'Rechercher des personnes',
    'Search tips': 'Astuces de recherche',
    'Searching on this device…': 'Recherche sur cet appareil…',
    'Searching…': 'Recherche…',
    'Section name': 'Nom de la section',
    'Select a chat or start a new one.': 'Choisissez une discussion ou commencez-en une.',
    Send: 'Envoyer',
    'Send a direct message': 'Envoyer un message',
    'Send a message': 'Envoyer un message',
    'Send photos at full size': 'Envoyer les images en taille réelle',
    'Send reset link': 'M’envoyer un lien',
    Sending: 'Envoi',
    'Sending failed': 'Échec de l’envoi',
    Sent: 'Envoyé',
    'Sent before the sender reset their encryption':
        'Envoyé avant que l’expéditeur ne réinitialise son chiffrement',
    '{sent} of {size}': '{sent} sur {size}',
    'Set a password to log in elsewhere': 'Choisissez un mot de passe pour vous connecter ailleurs',
    'Set a username and password first, or you will not be able to log back in.':
        'Choisissez comment vous connecter la prochaine fois\u00a0: sans cela, vous ne pourriez pas revenir.',
    'Set a username and password first, or you will not be able to log back in. You can also close this dialog and add a passkey in Settings.':
        'Choisissez comment vous connecter la prochaine fois\u00a0: sans cela, vous ne pourriez pas revenir. Ou fermez ceci et ajoutez une clé d’accès dans votre profil.',
    'Set end-to-end encryption: {how}': 'A réglé le chiffrement de bout en bout : {how}',
    'Reset their encryption keys': 'A réinitialisé ses clés de chiffrement',
    'Set notification content: {how}': 'A choisi ce que disent les notifications : {how}',
    'Set the retention policy for all chats: {how}':
        'A défini ce que gardent toutes les discussions : {how}',
    'Set the retention policy for {on}: {how}': 'A défini ce que {on} conserve : {how}',
    'Set up': 'Configurer',
    'Set up an authenticator app': 'Configurer une application d’authentification',
    'Set up an authenticator app for their account':
        'A configuré une application d’authentification pour son compte',
    'Set who needs two-factor authentication: {how}':
        'A défini qui doit utiliser l’authentification à deux facteurs : {how}',
    Settings: 'Réglages',
    'Share earlier messages': 'Partager les messages précédents',
    'Share earlier messages with them': 'Leur partager les messages précédents',
    'Share screen': 'Montrer votre écran',
    'Sharing your key with the members…': 'Partage de votre clé avec les membres…',
    'Show all': 'Tout afficher',
    'Show keyboard shortcuts': 'Afficher ces touches',
    'Show more': 'Afficher plus',
    'Show my local time ({zone})': 'Afficher mon heure locale ({zone})',
    'Show older': 'Afficher les plus anciennes',
    'Show only unread': 'Afficher uniquement les non-lus',
    'Showing the latest {n}': 'Affichage des {n} plus récents',
    'Single sign-on': 'Compte d’entreprise',
    'Single sign-on failed. Contact your administrator.':
        'La connexion de votre entreprise a échoué. Prévenez la personne qui gère ce serveur.',
    'Skin tone': 'Couleur de peau',
    'Slow mode': 'Mode lent',
    'Slow mode: you can post again in {time}.':
        'Mode lent\u00a0: vous pourrez écrire à nouveau dans {time}.',
    'Smileys and emotion': 'Smileys et émotions',
    'Some messages may be missing because indexing is not complete yet.':
        'Des messages peuvent manquer : la recherche n\u2019est pas encore complète.',
    someone: 'quelqu’un',
    'someone else': 'quelqu’un d’autre',
    'Something went wrong: {why}': 'Cela n’a pas marché\u00a0: {why}',
    'Sort by': 'Trier par',
    'Start chat': 'Démarrer la discussion',
    'Start video call': 'Appel vidéo',
    'Starting encryption…': 'Démarrage du chiffrement…',
    Status: 'Statut',
    'Stay logged in as {who}': 'Rester {who}',
    Strikethrough: 'Barré',
    Suggestions: 'Propositions',
    suspended: 'suspendu',
    Symbols: 'Symboles',
    'Take ownership': 'Reprendre',
    'Take ownership of {who}? It will run under your account, with a new secret.':
        'Reprendre {who} ? Ce bot fonctionnera sous votre compte, avec un nouveau secret.',
    'That is not a Parley link.': 'Ce n’est pas un lien Parley.',
    'That login attempt has expired or was already used. Log in again.':
        'Cette connexion a déjà servi ou a pris trop de temps. Connectez-vous à nouveau.',
    'That single sign-on account is already linked to another user.':
        'Quelqu’un d’autre se connecte ici avec ce compte d’entreprise.',
    'The call could not be encrypted. Open the chat to see why.':
        'L’appel n’a pas pu être chiffré. Ouvrez la discussion pour savoir pourquoi.',
    'The call could not connect. Your network may need a relay (TURN) server. Contact your administrator.':
        'La connexion n’a pas pu s’établir. Le réseau a peut-être besoin d’un relais\u00a0: demandez à la personne qui gère ce serveur.',
    'The call with {who} was blocked because it is not securely encrypted.':
        'L’appel avec {who} a été bloqué, car il n’est pas chiffré de façon sûre.',
    'The camera is not available. Scan with the other device, or compare emoji.':
        'La caméra est indisponible. Scannez avec l’autre appareil, ou comparez des émojis.',
    'The clock on this server or at your single sign-on provider is wrong. Contact your administrator.':
        'L’horloge de ce serveur ou celle de la connexion de votre entreprise n’est pas à l’heure. Prévenez la personne qui gère ce serveur.',
    'The codes did not match, so nothing was verified. Someone may be intercepting the connection. If this happens again, tell your administrator.':
        'Les codes ne correspondent pas, rien n’a donc été vérifié. Quelqu’un intercepte peut-être la connexion. Si cela se reproduit, prévenez votre administrateur.',
    'The connection was lost.': 'La connexion a été perdue.',
    'The identity of {names} has changed since you verified it. Someone else may be using the account.':
        'L’identité de {names} a changé depuis votre vérification. Quelqu’un d’autre utilise peut-être le compte.',
    'The identity of {names} has changed. This happens when someone resets their encryption.':
        'L’identité de {names} a changé. Cela arrive quand une personne réinitialise son chiffrement.',
    'The key to this message never reached you, or was lost when the server was restored. Ask the sender to send it again.':
        'La clé de ce message ne vous est jamais parvenue, ou a été perdue lors de la restauration du serveur. Demandez à l’expéditeur de le renvoyer.',
    'The link can be used once and expires {time}.': 'Il sert une seule fois, jusqu’à {time}.',
    'The link you opened is invalid. Ask for a new one.':
        'Le lien que vous avez ouvert est abîmé. Demandez-en un nouveau.',
    'The message is encrypted. This text comes from the reporter and cannot be verified.':
        'Le message est chiffré. Ce texte provient de l’auteur du signalement et ne peut pas être vérifié.',
    'The new secret is shown only once. Copy it into the program that uses it.':
        'Le nouveau secret ne s’affiche qu’une fois. Transmettez-le au programme qui l’utilise.',
    'The request was declined.': 'La demande a été refusée.',
    'The sender’s identity has changed': 'L’identité de l’expéditeur a changé',
    'The server added {names} to this chat, without proof that a member asked for it. If you accept, they can read what you send.':
        'Le serveur a ajouté {names} à cette discussion, sans preuve qu’un membre l’ait demandé. Si vous acceptez, vos messages leur seront lisibles.',
    'The server cannot handle this request right now. Try again in a moment.':
        'Le serveur ne peut pas le faire pour l’instant. Réessayez dans un instant.',
    'The server is busy.': 'Le serveur est occupé.',
    'The server is not responding. Try again in a moment.':
        'Le serveur ne répond pas. Réessayez dans un instant.',
    'The server is out of storage space. Retrying\u2026':
        'Le serveur n’a plus de place pour l’instant. Un nouvel essai suivra.',
    'The server is running a newer version. Reload the page.':
        'Le serveur utilise une version plus récente. Rechargez la page.',
    'The server’s settings have changed. Reload the page.':
        'Les paramètres du serveur ont changé. Rechargez la page.',
    'The stored keys do not match your account, so they were not used.':
        'Les clés enregistrées ne correspondent pas à votre compte et n’ont donc pas été utilisées.',
    'The verification failed. Check the connection on both devices.':
        'La vérification a échoué. Vérifiez la connexion des deux appareils.',
    'The verification timed out.': 'Le délai de vérification a expiré.',
    'The verification was canceled on the other device.':
        'La vérification a été annulée sur l’autre appareil.',
    Theme: 'Couleurs',
    'There are more results. Add words to narrow your search.':
        'Il y a d’autres résultats. Ajoutez des mots pour affiner la recherche.',
    'There is not enough browser storage for these files. Keep this page open until they are sent.':
        'Ce navigateur n’a pas de place pour les fichiers : laissez cette page ouverte jusqu’à leur envoi.',
    'There is not enough browser storage to save this message until it is sent.':
        'Ce navigateur n’a pas de place pour garder le message jusqu’à son envoi.',
    'These links work only on this computer.': 'Ces liens ne s’ouvrent que sur cet ordinateur.',
    'These messages cannot be read, because encryption did not start in this browser.':
        'Ces messages sont illisibles, car le chiffrement n’a pas démarré dans ce navigateur.',
    'They are on another call.': 'Déjà en ligne sur un autre appel.',
    'They cannot talk right now.': 'Indisponible pour le moment.',
    'They do not match': 'Ils sont différents',
    'They match': 'Ils sont identiques',
    'This account has been deactivated.': 'Ce compte a été désactivé.',
    'This browser': 'Ce navigateur',
    'This browser cannot play this file.': 'Ce navigateur ne peut pas le lire.',
    'This browser cannot store your encryption keys. Allow site data for Parley, leave private browsing or free up disk space, then reload the page.':
        'Ce navigateur ne peut pas enregistrer vos clés de chiffrement. Autorisez les données de site pour Parley, quittez la navigation privée ou libérez de l’espace, puis rechargez la page.',
    'This browser does not support notifications.':
        'Ce navigateur ne peut pas vous avertir des nouveaux messages.',
    'This browser is blocking notifications from Parley. Allow them in your browser settings.':
        'Ce navigateur ne laisse pas Parley vous avertir des messages. Vous pouvez le changer dans ses réglages.',
    'This browser is blocking storage for this site. Allow cookies and site data, then reload the page.':
        'Ce navigateur ne conserve rien pour cette page. Autorisez-lui les cookies et les données de site, puis rechargez-la.',
    'This browser is too old for encrypted chats. Update it or use another one.':
        'Ce navigateur est trop ancien pour les discussions chiffrées. Mettez-le à jour ou utilisez-en un autre.',
    'This browser is too old. Parley requires at least Chrome 110, Edge 110, Firefox 115 or Safari 16.4.':
        'Ce navigateur est trop ancien. Parley fonctionne avec Chrome et Edge à partir de la version 110, Firefox à partir de la 115 et Safari à partir de la 16.4.',
    'This browser notifies you of new messages when you are not looking at Parley.':
        'Ce navigateur vous avertit des nouveaux messages quand vous regardez ailleurs.',
    'This browser’s data was restored or copied, so it was set up as a new device. If you did not do that, review your devices.':
        'Les données de ce navigateur ont été restaurées ou copiées, il a donc été configuré comme un nouvel appareil. Si ce n’était pas vous, vérifiez vos appareils.',
    'This call is full.': 'L’appel compte déjà le nombre maximal de participants.',
    'This chat is encrypted. The report includes the text of this message, but no other messages and no files.':
        'Cette discussion est chiffrée. Le signalement contient le texte de ce message, mais aucun autre message ni aucun fichier.',
    'This code is incorrect or has already been used.':
        'Ce code est incorrect ou a déjà été utilisé.',
    'This device already has a passkey.': 'Il y a déjà une clé d’accès ici.',
    'This device can now read your encrypted chats.':
        'Cet appareil peut désormais lire vos discussions chiffrées.',
    'This device can read your encrypted chats.':
        'Cet appareil peut lire vos discussions chiffrées.',
    'This device cannot read your encrypted chats yet.':
        'Cet appareil ne peut pas encore lire vos discussions chiffrées.',
    'This device has been blocked': 'Cet appareil a été exclu',
    'This group does not show new members the messages from before they joined.':
        'Ce groupe ne montre pas aux nouveaux membres les messages antérieurs à leur arrivée.',
    'This invitation has expired or has already been used. Ask for a new link.':
        'Cette invitation a servi entre-temps ou a expiré. Demandez un nouveau lien.',
    'This invitation is no longer valid': 'Cette invitation ne fonctionne plus',
    'This is not available in an encrypted chat.':
        'Cette fonction n’est pas disponible dans une discussion chiffrée.',
    'This is not the key that was shown. Go back and save it again.':
        'Ce n’est pas la clé affichée. Revenez en arrière et enregistrez-la de nouveau.',
    'This is not the QR code of this verification.':
        'Ce n’est pas le code QR de cette vérification.',
    'This is too long.': 'C’est trop long.',
    'This link has expired or has already been used. Ask for a new one.':
        'Ce lien a servi entre-temps ou a expiré. Demandez-en un nouveau.',
    'This link is no longer valid': 'Ce lien n’est plus valable',
    'This message cannot be shown': 'Impossible d’afficher ce message',
    'This message has been deleted.': 'Ce message est supprimé.',
    'This message is damaged and cannot be decrypted. Ask the sender to send it again.':
        'Ce message est endommagé et ne peut pas être déchiffré. Demandez à l’expéditeur de le renvoyer.',
    'This message is hidden because it is a copy of an earlier one.':
        'Ce message est masqué, car c’est la copie d’un message précédent.',
    'This message is hidden because it may be forged.':
        'Ce message est masqué, car il pourrait être falsifié.',
    'This message is hidden because it was not encrypted.':
        'Ce message est masqué, car il n’était pas chiffré.',
    'This message is temporarily unavailable.': 'Ce message est temporairement indisponible.',
    'This message is too long. Split it into shorter messages.':
        'Ce message est trop long. Envoyez-le en plusieurs parties.',
    'This message was deleted': 'Ce message a été supprimé',
    'This message was deleted, or you can no longer see it.':
        'Ce message a été supprimé, ou vous n’y avez plus accès.',
    'This name is already taken. Choose another one.':
        'Quelqu’un d’autre se connecte avec ce nom ou s’appelle ainsi. Choisissez-en un autre.',
    'This name is empty or too long. Choose another one.':
        'Ce nom est vide ou trop long. Choisissez-en un autre.',
    'This passkey does not match an account, or the request timed out. Try again.':
        'Cette clé d’accès n’ouvre aucun compte ici, ou cela a pris trop de temps. Réessayez.',
    'This passkey or browser cannot protect encryption keys. Use a recovery key instead.':
        'Cette clé d’accès ou ce navigateur ne peut pas protéger de clés de chiffrement. Utilisez plutôt une clé de récupération.',
    'This password is too easy to guess. Choose another one.':
        'Ce mot de passe est trop facile à deviner. Choisissez-en un autre.',
    'This recovery key is incorrect. Check it for typos, or use your newest key.':
        'Cette clé de récupération est incorrecte. Vérifiez la saisie, ou utilisez votre clé la plus récente.',
    'This request was withdrawn, or answered in another tab or on another device.':
        'Cette demande a été retirée, ou traitée dans un autre onglet ou sur un autre appareil.',
    'This saves the messages as a text file, which is not encrypted. Attachments are not included.':
        'Les messages sont enregistrés dans un fichier texte non chiffré. Les pièces jointes ne sont pas incluses.',
    'This will log you out of other browsers.': 'Les autres navigateurs seront déconnectés.',
    Thread: 'Fil',
    Threads: 'Fils',
    '{time} local time': '{time}, heure locale',
    '{time}, by {who}': '{time}, par {who}',
    '{time}, by {who}: {why}': '{time}, par {who}\u00a0: {why}',
    'To': 'À',
    'To (one or more people)': 'À (une ou plusieurs personnes)',
    'To confirm that it is you, log in again, then repeat this within 10 minutes.':
        'Pour confirmer votre identité, reconnectez-vous, puis recommencez dans les 10 minutes.',
    'To continue, open a new login link or paste it here. Your unsent messages are still saved in this browser.':
        'Ouvrez un nouveau lien pour continuer, ou collez-le ici. Ce que vous n’aviez pas envoyé est toujours dans ce navigateur.',
    'to {group}': 'dans {group}',
    'to {who}': 'à {who}',
    Today: 'Aujourd’hui',
    Token: 'Jeton',
    'tomorrow, {time}': 'demain, {time}',
    'Too many attempts. Try again in {n} minutes.': {
        one: 'Trop d’essais. Réessayez dans {n} minute.',
        other: 'Trop d’essais. Réessayez dans {n} minutes.',
    },
    'Too many attempts. Try again in {n} seconds.': {
        one: 'Trop d’essais. Réessayez dans {n} seconde.',
        other: 'Trop d’essais. Réessayez dans {n} secondes.',
    },
    'Too many earlier messages were shared with you, so some cannot be read.':
        'Trop d’anciens messages ont été partagés avec vous, certains sont donc illisibles.',
    'Too many messages are waiting to be sent. Try again once you are connected.':
        'Trop de messages en attente. Attendez la connexion.',
    'Too many people are logging in right now. Try again.':
        'Trop de personnes se connectent en ce moment. Réessayez.',
    'Took ownership of {on}': 'A repris {on}',
    'Topic': 'Sujet',
    'Topic (optional)': 'Sujet (facultatif)',
    'Traced requests from {on}': 'A suivi les requêtes de {on}',
    'Transfer ownership of this channel to {who}?': 'Transférer la propriété de ce canal à {who} ?',
    'Transfer ownership of this channel to {who}? You will become an admin.':
        'Transférer la propriété de ce canal à {who} ? Vous deviendrez administrateur.',
    'Transferred ownership of {on} {how}': 'A transmis {on} : {how}',
    'Travel and places': 'Voyages et lieux',
    'Try again': 'Réessayer',
    'Turn on': 'Activer',
    'Turn on encryption…': 'Activer le chiffrement…',
    'Turn on end-to-end encryption? Only the members will be able to read new messages. It cannot be turned off. Link previews, webhooks, commands and invitation links will stop working in this chat.':
        'Activer le chiffrement de bout en bout ? Seuls les membres pourront lire les nouveaux messages. Il ne pourra pas être désactivé. Les aperçus de liens, les webhooks, les commandes et les liens d’invitation ne fonctionneront plus dans cette discussion.',
    'Turn on notifications': 'Être averti des réponses, même quand Parley est fermé',
    'Two-factor authentication': 'Authentification à deux facteurs',
    'Two-factor authentication is on. Logging in with your password also takes a code from your authenticator app.':
        'L’authentification à deux facteurs est activée. Pour vous connecter avec votre mot de passe, il faut aussi un code de votre application d’authentification.',
    'Type a few words, or choose a filter.': 'Saisissez quelques mots ou choisissez un filtre.',
    typing: 'écrit',
    'typing…': 'écrit…',
    'Unarchive channel': 'Désarchiver le canal',
    Unban: 'Lever le bannissement',
    Unblock: 'Débloquer',
    'Unknown browser': 'Autre navigateur',
    'Unlink account': 'Le dissocier',
    'Unlinked the single sign-on account {how}': 'A dissocié le compte d’entreprise {how}',
    'Unlock': 'Déverrouiller',
    'Unlock encrypted chats': 'Déverrouiller les discussions chiffrées',
    'Unlock encrypted chats to read and send messages here.':
        'Déverrouillez les discussions chiffrées pour lire et envoyer des messages ici.',
    'Unlock encrypted chats to read these messages.':
        'Déverrouillez les discussions chiffrées pour lire ces messages.',
    'Unlocks your encrypted chats on a new device.':
        'Déverrouille vos discussions chiffrées sur un nouvel appareil.',
    Unmute: 'Réactiver le son',
    'Unmuted {on}': 'A permis à {on} d’écrire à nouveau',
    Unpin: 'Désépingler',
    Unread: 'Non lus',
    Until: 'À',
    'Until I unmute it': 'Jusqu’à ce que je réactive le son',
    'Until tomorrow morning': 'Jusqu’à demain matin',
    'Updated the cluster\u2019s node addresses': 'A indiqué au cluster où sont ses nœuds',
    'Use a different authenticator app': 'Utiliser une autre application d’authentification',
    'Use a passkey': 'Utiliser une clé d’accès',
    'Use a passkey instead': 'Utiliser plutôt une clé d’accès',
    'Use a recovery code': 'Utiliser un code de récupération',
    'Use another device': 'Utiliser un autre appareil',
    'Use my default': 'Comme dans mes réglages',
    'Use Parley here': 'Utiliser Parley ici',
    'Use single sign-on': 'Utiliser le compte de votre entreprise',
    'Use these to log in on another phone or computer.':
        'Avec ceci, vous vous connectez sur un autre téléphone ou ordinateur.',
    'Use this link in any tool that supports Slack webhooks. Anyone who has it can post here. To revoke it, remove its bot from the group.':
        'Donnez ce lien aux outils qui écrivent sur Slack par un webhook. Quiconque l’a peut écrire ici ; retirer son bot du groupe y met fin.',
    'Use your authenticator app': 'Utiliser l’application d’authentification',
    'Use your recovery key': 'Utiliser la clé de récupération',
    'used in the last 24 hours': 'utilisé ces dernières 24 heures',
    'User muted. They cannot send messages.': 'Cette personne ne peut plus écrire.',
    'User profile': 'À propos de cette personne',
    'User unmuted. They can send messages again.': 'Cette personne peut écrire.',
    'Username or email': 'Nom ou adresse e-mail',
    'Verified': 'Identité vérifiée',
    'verified': 'vérifié',
    'Verify': 'Vérifier',
    'Verify {name}': 'Vérifier {name}',
    'Verify {name} to be sure that nobody is impersonating them in encrypted chats.':
        'Vérifiez {name} pour vous assurer que personne n’usurpe son identité dans les discussions chiffrées.',
    'Video call': 'Appel vidéo',
    'Visibility': 'Visibilité',
    'Voice message': 'Message vocal',
    'Waiting for connection\u2026': 'En attente de la connexion…',
    'Waiting for microphone access\u2026': 'En attente de votre micro…',
    'Waiting for the other device…': 'En attente de l’autre appareil…',
    'Waiting…': 'En attente…',
    'We sent a confirmation link to {to}. It expires in 24 hours.':
        'Ouvrez le lien envoyé à {to}. Il est valable un jour.',
    'We will email you a link to choose a new password.':
        'Nous vous enverrons par e-mail un lien pour choisir un nouveau mot de passe.',
    'Webhook name': 'Ce qui y écrit',
    'Webhooks and bots without encryption cannot be in an encrypted chat: {names}.':
        'Les webhooks et les bots sans chiffrement ne peuvent pas faire partie d’une discussion chiffrée : {names}.',
    'Welcome to Parley': 'Bienvenue sur Parley',
    'When I am away, notify me about': 'Quand vous ne regardez aucun appareil, ils vous signalent',
    '{who} added {names}': '{who} a ajouté {names}',
    '{who} added you': '{who} vous a ajouté',
    '{who} archived the channel': '{who} a archivé le canal',
    '{who} banned {names}': '{who} a banni {names}',
    '{who} banned you': '{who} vous a banni',
    '{who} called': '{who} a appelé',
    '{who} changed the group settings': '{who} a modifié les réglages du groupe',
    '{who} changed the role of {names}': '{who} a changé le rôle de {names}',
    '{who} changed your role': '{who} a changé votre rôle',
    '{who} deleted a message': '{who} a supprimé un message',
    '{who} deleted the channel': '{who} a supprimé le canal',
    '{who} invited you to \u201c{group}\u201d. What is your name?':
        '{who} vous invite dans «\u00a0{group}\u00a0». Comment vous appelez-vous\u202f?',
    '{who} invited you. What is your name?': '{who} vous invite. Comment vous appelez-vous\u202f?',
    '{who} is calling. Press F6 to answer.': '{who} vous appelle. Appuyez sur F6 pour répondre.',
    '{who} is calling. Unlock encrypted chats to answer.':
        '{who} vous appelle. Déverrouillez les discussions chiffrées pour répondre.',
    '{who} joined': '{who} a rejoint le groupe',
    '{who} joined the call.': '{who} a rejoint l’appel.',
    '{who} left': '{who} a quitté le groupe',
    '{who} left the call.': '{who} a quitté l’appel.',
    '{who} made {names} read-only': '{who} a limité à la lecture {names}',
    '{who} made you read-only': '{who} vous a limité à la lecture',
    '{who} named the group “{title}”': '{who} a nommé le groupe «\u00a0{title}\u00a0»',
    '{who} pinned a message': '{who} a épinglé un message',
    '{who} promoted {names} to admin': '{who} a nommé admin {names}',
    '{who} promoted you to admin': '{who} vous a nommé admin',
    '{who} reacted with {emoji}': '{who} a réagi avec {emoji}',
    '{who} removed a {emoji} reaction': '{who} a retiré {emoji}',
    '{who} removed {names}': '{who} a retiré {names}',
    '{who} removed the topic': '{who} a supprimé le sujet',
    '{who} removed you': '{who} vous a retiré',
    '{who} replied in a thread': '{who} a écrit dans un fil',
    '{who} set the topic: {topic}': '{who} a défini le sujet : {topic}',
    '{who} shared earlier messages with {names}':
        '{who} a partagé les messages précédents avec {names}',
    '{who} took ownership of the group': '{who} a repris le groupe',
    '{who} transferred ownership to {names}': '{who} a confié le groupe à {names}',
    '{who} transferred ownership to you': '{who} vous a confié le groupe',
    '{who} unarchived the channel': '{who} a désarchivé le canal',
    '{who} unbanned {names}': '{who} a levé le bannissement de {names}',
    '{who} unbanned you': '{who} a levé votre bannissement',
    '{who} unpinned a message': '{who} a désépinglé un message',
    '{who}: {text}': '{who}\u00a0: {text}',
    'Why are you reporting it?': 'Quel est le problème\u202f?',
    'Without this passkey or a recovery key, you will lose your encrypted messages if you lose your devices.':
        'Sans cette clé d’accès ni clé de récupération, vous perdrez vos messages chiffrés si vous perdez vos appareils.',
    'Yes': 'Oui',
    Yesterday: 'Hier',
    You: 'Vous',
    you: 'vous',
    'You added {names}': 'Vous avez ajouté {names}',
    'You are already logged in. Create another account with this invitation?':
        'Vous êtes déjà connecté ici. Créer un autre compte avec cette invitation\u202f?',
    'You are logged in as {user}, but this link is for {other}. Continue as {other} in this tab?':
        'Vous êtes {user} ici, et ce lien est pour {other}. Continuer en tant que {other} dans cet onglet\u202f?',
    'You are no longer a member of this chat.': 'Vous n’êtes plus dans cette discussion.',
    'You are not a member of this chat.': 'Vous n’êtes pas dans cette discussion.',
    'You are not connected. Try again in a moment.': 'Pas de connexion. Réessayez dans un instant.',
    'You are not logged in on any other device.': 'Vous n’êtes connecté nulle part ailleurs.',
    'You are notified when a message contains one of these words. Separate them with commas.':
        'Vous recevez une notification lorsqu’un message contient l’un de ces mots. Séparez-les par des virgules.',
    'You are offline.': 'Vous êtes hors ligne.',
    'You are previewing {channel}.': 'Vous consultez un aperçu de {channel}.',
    'You banned {names}': 'Vous avez banni {names}',
    'You called': 'Vous avez appelé',
    'You can attach up to {n} files to a message.': 'Un message peut contenir {n} fichiers.',
    'You can log in with single sign-on.': 'Votre compte d’entreprise vous connecte ici.',
    'You can now also log in with single sign-on.':
        'Désormais, votre compte d’entreprise vous connecte aussi.',
    'You can post again.': 'Vous pouvez écrire à nouveau.',
    'You changed the group settings': 'Vous avez modifié les réglages du groupe',
    'You changed the role of {names}': 'Vous avez changé le rôle de {names}',
    'You deleted a message': 'Vous avez supprimé un message',
    'You do not have permission to do that.': 'Vous n’avez pas le droit de faire cela.',
    'You follow the threads that you post in or are mentioned in.':
        'Vous suivez les fils de discussion où vous publiez ou êtes mentionné.',
    'You have been invited to \u201c{group}\u201d. What is your name?':
        'Vous êtes invité dans «\u00a0{group}\u00a0». Comment vous appelez-vous\u202f?',
    'You have been invited. What is your name?':
        'Vous êtes invité. Comment vous appelez-vous\u202f?',
    'You have been logged out': 'Vous êtes déconnecté ici',
    'You have blocked this person.': 'Vous avez bloqué cette personne.',
    'You have {n} recovery codes left.': {
        one: 'Il vous reste {n} code de récupération.',
        many: 'Il vous reste {n} codes de récupération.',
        other: 'Il vous reste {n} codes de récupération.',
    },
    'You have not saved a recovery key, so you need a device that can already read your encrypted chats.':
        'Vous n’avez pas enregistré de clé de récupération. Il vous faut donc un appareil qui peut déjà lire vos discussions chiffrées.',
    'You have read-only access to this chat.': 'Vous pouvez seulement lire ici.',
    'You have verified {name}.': 'Vous avez vérifié {name}.',
    'You joined': 'Vous avez rejoint le groupe',
    'You left': 'Vous avez quitté le groupe',
    'You made {names} read-only': 'Vous avez limité à la lecture {names}',
    'You named the group “{title}”': 'Vous avez nommé le groupe «\u00a0{title}\u00a0»',
    'You pinned a message': 'Vous avez épinglé un message',
    'You promoted {names} to admin': 'Vous avez nommé admin {names}',
    'You reacted with {emoji}': 'Vous avez réagi avec {emoji}',
    'You removed a {emoji} reaction': 'Vous avez retiré {emoji}',
    'You removed {names}': 'Vous avez retiré {names}',
    'You replied in a thread': 'Vous avez écrit dans un fil',
    'You shared earlier messages with {names}':
        'Vous avez partagé les messages précédents avec {names}',
    'You took ownership of the group': 'Vous avez repris le groupe',
    'You transferred ownership to {names}': 'Vous avez confié le groupe à {names}',
    'You unbanned {names}': 'Vous avez levé le bannissement de {names}',
    'You unpinned a message': 'Vous avez désépinglé un message',
    'You use encrypted chats on too many devices. Log out one of them first.':
        'Vous utilisez les discussions chiffrées sur trop d’appareils. Déconnectez d’abord l’un d’eux.',
    'You will be notified of new replies.': 'Vous serez averti de ce qui se dit ici.',
    'You will have to unlock encrypted chats again on your other devices. People you chat with will see that your identity has changed.':
        'Vous devrez de nouveau déverrouiller les discussions chiffrées sur vos autres appareils. Vos contacts verront que votre identité a changé.',
    'You will no longer be notified of new replies.': 'Vous ne serez plus averti pour ce fil.',
    'You: {text}': 'Vous\u00a0: {text}',
    'Your account already has a password. Close this dialog and open it again.':
        'Vous avez maintenant un mot de passe. Fermez ceci et ouvrez-le à nouveau.',
    'Your account has been deactivated. Contact your administrator.':
        'Votre compte est désactivé. Demandez à la personne qui gère ce serveur.',
    'Your authenticator app and recovery codes will stop working.':
        'Votre application d’authentification et vos codes de récupération ne fonctionneront plus.',
    'Your authenticator app has been removed.':
        'Votre application d’authentification a été supprimée.',
    'Your current password is incorrect.': 'L’ancien mot de passe n’est pas correct.',
    'Your current recovery codes will stop working.':
        'Vos codes de récupération actuels ne fonctionneront plus.',
    'Your current recovery key will stop working, and you will get a new one.':
        'Votre clé de récupération actuelle ne fonctionnera plus, et vous en recevrez une nouvelle.',
    'Your email address is confirmed.': 'Votre adresse e-mail est confirmée.',
    'Your encryption passkeys will stop working.':
        'Vos clés d’accès de chiffrement ne fonctionneront plus.',
    'Your encryption was reset on another device.':
        'Votre chiffrement a été réinitialisé sur un autre appareil.',
    'Your key backup is full. A new device may not be able to read your newer messages, so stay logged in on this one.':
        'Votre sauvegarde de clés est pleine. Un nouvel appareil risque de ne pas pouvoir lire vos messages récents. Restez donc connecté sur celui-ci.',
    'Your message will be sent in {time}.': 'Votre message sera envoyé dans {time}.',
    'Your name': 'Votre nom',
    'Your new device can now read your encrypted chats.':
        'Votre nouvel appareil peut désormais lire vos discussions chiffrées.',
    'Your old recovery key will stop working.':
        'Votre ancienne clé de récupération ne fonctionnera plus.',
    'Your organization has turned off encrypted chats.':
        'Votre organisation a désactivé les discussions chiffrées.',
    'Your organization requires an authenticator app or a passkey.':
        'Votre organisation exige une application d’authentification ou une clé d’accès.',
    'Your organization requires you to log in with your passkey. If you have lost it, ask an administrator to reset your two-factor authentication.':
        'Votre organisation exige que vous vous connectiez avec votre clé d’accès. Si vous l’avez perdue, demandez à un administrateur de réinitialiser votre authentification à deux facteurs.',
    'Your organization\u2019s administrators will be able to read this message. No one else will be notified.':
        'Les administrateurs de l’organisation pourront lire ce message. Les autres n’en sont pas informés.',
    'Your password': 'Votre mot de passe',
    'Your password must be at least {n} characters long.':
        'Ce mot de passe est trop court\u00a0: il faut {n} caractères.',
    'Your profile': 'Votre profil',
    'Your recovery key is ready.': 'Votre clé de récupération est prête.',
    'Your session expired or was ended from another device. Your unsent messages are still saved in this browser.':
        'Votre session a expiré ou a été fermée depuis un autre appareil. Ce que vous n’aviez pas envoyé est toujours dans ce navigateur.',
    'Your session expires soon. Open a new login link to stay logged in.':
        'Votre session se termine bientôt. Ouvrez un nouveau lien pour rester.',
    'Your session has expired': 'Votre session est terminée',
    'Your single sign-on account has been unlinked.':
        'Votre compte d’entreprise ne vous connecte plus.',
    'Your single sign-on provider denied access.':
        'La connexion de votre entreprise ne vous a pas laissé entrer.',
    'Your single sign-on provider is not responding. Try again in a moment.':
        'La connexion de votre entreprise ne répond pas. Réessayez dans un instant.',
    'Your single sign-on provider rejected this server. Contact your administrator.':
        'La connexion de votre entreprise n’accepte pas ce serveur. Prévenez la personne qui gère ce serveur.',
};
