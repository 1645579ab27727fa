/* fr.js -- French, translated by a language model and not reviewed by a native speaker.
 * Entries are sorted by their English text. README.md in this folder has the glossary. */

/** @type {import('./i18n.js').Catalogue} */
export default {
    '(edited)': '(modifié)',
    '/{name} is not a command in this chat.':
        '/{name} n’est pas une commande dans cette conversation.',
    '6-digit code': 'Code à 6 chiffres',
    'No email address': 'Aucune adresse e-mail',
    'No future time was found in your text. Choose it here.':
        'Aucune heure future n’a été trouvée dans votre texte. Choisissez-la ici.',
    '[no text]': '[aucun texte]',
    'A bot reads and sends messages through the API.':
        'Un bot lit et envoie des messages via l’API.',
    'a message by {who} in {chat}': 'un message de {who} dans {chat}',
    'A message cannot be empty. To remove it, delete it.':
        'Un message ne peut pas être vide. Pour le retirer, supprimez-le.',
    'A message from before you joined': 'Un message antérieur à votre arrivée',
    'A new device ({name}) can now read your encrypted chats.':
        'Un nouvel appareil ({name}) peut désormais lire vos conversations chiffrées.',
    'A new device ({name}) wants to read your encrypted chats. Is it yours?':
        'Un nouvel appareil ({name}) veut lire vos conversations chiffrées. Est-ce le vôtre\u00a0?',
    'A passkey lets you log in with your fingerprint, face or device PIN.':
        'Une clé d’accès vous permet de vous connecter avec votre empreinte digitale, votre visage ou le code de votre appareil.',
    'A password reset link for your account was created by {who} on {time}. If you did not ask for it, contact your administrators.':
        'Un lien de réinitialisation de votre mot de passe a été créé par {who} le {time}. Si vous ne l’avez pas demandé, contactez vos administrateurs.',
    'A public channel cannot be encrypted.': 'Un canal public ne peut pas être chiffré.',
    'A question can have 300 characters, and an option 200.':
        'Une question peut compter 300 caractères, et une option 200.',
    'A scheduled message could not be sent.': 'Un message programmé n’a pas pu être envoyé.',
    'A scheduled reply can only go to its thread.':
        'Une réponse programmée ne peut être envoyée que dans son fil de discussion.',
    'A slash command calls your server when someone types it.':
        'Une commande slash appelle votre serveur lorsque quelqu’un la saisit.',
    'Accept': 'Accepter',
    'Accept new identity': 'Accepter la nouvelle identité',
    'Access ended': 'Accès terminé',
    'Access ends {time}': 'Fin de l’accès\u00a0: {time}',
    'Account created': 'Compte créé',
    'Actions': 'Actions',
    'Actions for {name}': 'Actions pour {name}',
    'Active invitations': 'Invitations actives',
    'Activities': 'Activités',
    'Add': 'Ajouter',
    'Add a passkey': 'Ajouter une clé d’accès',
    'Add a slash command': 'Ajouter une commande slash',
    'Add a webhook': 'Ajouter un webhook',
    'Add channels': 'Ajouter des canaux',
    'Add link': 'Ajouter un lien',
    'Add one with the URL of your server, and check each request with the signing secret.':
        'Ajoutez-en un avec l’URL de votre serveur, et vérifiez chaque requête avec le secret de signature.',
    'Add one, and paste its URL wherever a tool asks for a Slack webhook, as Grafana, GitLab and Jenkins do.':
        'Ajoutez-en un et collez son URL là où un outil demande un webhook Slack, comme Grafana, GitLab ou Jenkins.',
    'Add one, such as /deploy, with the URL of your server. Its response appears in the chat.':
        'Ajoutez-en une, comme /deploy, avec l’URL de votre serveur. Sa réponse apparaît dans la conversation.',
    'Add Parley to your Home Screen to get notifications.':
        'Ajoutez Parley à votre écran d’accueil pour recevoir des notifications.',
    'Add people': 'Ajouter des personnes',
    'Add people (optional)': 'Ajouter des personnes (facultatif)',
    'Add people by name': 'Ajouter des personnes par nom',
    'Add them to': 'Les ajouter à',
    'Add to channel': 'Ajouter au canal',
    'added by the server': 'ajouté par le serveur',
    'Added a passkey': 'A ajouté une clé d’accès',
    'Added {on} to the cluster': 'A ajouté {on} au cluster',
    'Added {time}': 'Ajoutée\u00a0: {time}',
    'Added to your draft. Finish editing to see it.':
        'Ajouté à votre brouillon. Terminez la modification pour le voir.',
    'Address not confirmed': 'Adresse non confirmée',
    'Admin': 'Admin',
    'admin': 'admin',
    'Admin console': 'Console d’administration',
    'Administrator': 'Administrateur',
    'Administrators': 'Administrateurs',
    'All': 'Tout',
    'All actions': 'Toutes les actions',
    'All messages': 'Tous les messages',
    'Allow posting': 'Autoriser à publier',
    'Allowed users to see everyone': 'A autorisé les utilisateurs à voir tout le monde',
    'Already emailed': 'E-mail déjà envoyé',
    'Also remove the password and passkeys': 'Retirer aussi le mot de passe et les clés d’accès',
    'Also reset two-factor authentication':
        'Réinitialiser aussi l’authentification à deux facteurs',
    'Also revoke all invitation links': 'Révoquer aussi tous les liens d’invitation',
    'Also send to channel': 'Envoyer aussi dans le canal',
    'Also send to chat': 'Envoyer aussi dans la conversation',
    'Also sent to the channel': 'Également envoyé dans le canal',
    'Also sent to the chat': 'Également envoyé dans la conversation',
    'An administrator has muted you.': 'Un administrateur vous a mis en sourdine.',
    'An administrator recently created a reset link for your account. To protect your messages, you can reset encryption only 7 days after that. Unlock this device instead, or ask the people who run the server for a new link.':
        'Un administrateur a récemment créé un lien de réinitialisation pour votre compte. Pour protéger vos messages, vous ne pourrez réinitialiser le chiffrement que 7 jours après. Déverrouillez plutôt cet appareil, ou demandez un nouveau lien aux personnes qui exploitent le serveur.',
    'An archived channel has this name. Unarchive it, or choose another name.':
        'Un canal archivé porte ce nom. Désarchivez-le ou choisissez un autre nom.',
    'An edit of this message cannot be decrypted':
        'Une modification de ce message ne peut pas être déchiffrée',
    'An encrypted channel can have at most {most} members.':
        'Un canal chiffré peut compter au plus {most} membres.',
    'An encrypted chat cannot have a reminder for everyone, because the server cannot post there.':
        'Une discussion chiffrée ne peut pas avoir de rappel pour tout le monde, car le serveur ne peut pas y publier.',
    'An exact phrase': 'Une expression exacte',
    'An incoming webhook lets another tool post to a channel.':
        'Un webhook entrant permet à un autre outil de publier dans un canal.',
    'an operator': 'un opérateur',
    'An outgoing webhook sends a channel’s messages to your server.':
        'Un webhook sortant envoie les messages d’un canal à votre serveur.',
    'Animals and nature': 'Animaux et nature',
    'Another app is using your microphone.': 'Une autre application utilise votre micro.',
    'Another browser has connected as this device. Your unsent messages are still saved in this browser.':
        'Un autre navigateur s’est connecté sous l’identité de cet appareil. Vos messages non envoyés sont toujours enregistrés dans ce navigateur.',
    'Another channel has this name now. Rename that one first.':
        'Un autre canal porte maintenant ce nom. Renommez-le d’abord.',
    'Answer': 'Répondre',
    'Answer with video': 'Répondre avec la vidéo',
    'Answered on another device.': 'Appel pris sur un autre appareil.',
    'Any content': 'Tout contenu',
    'Any member can add people': 'Tout membre peut ajouter des personnes',
    'Any member will be able to add people, who can read all earlier messages.':
        'Tout membre pourra ajouter des personnes, qui pourront lire tous les anciens messages.',
    'Any time': 'Toutes les dates',
    'Anyone can find and join this channel': 'Tout le monde peut trouver et rejoindre ce canal',
    'Anyone can read and join': 'Tout le monde peut lire et rejoindre',
    'Anyone can read it before joining': 'Tout le monde peut le lire avant de le rejoindre',
    'Anyone in the organization will be able to join and read new messages.':
        'Toute personne de l’organisation pourra le rejoindre et lire les nouveaux messages.',
    'Anyone in the organization will be able to read all messages, including earlier ones.':
        'Toute personne de l’organisation pourra lire tous les messages, y compris les anciens.',
    'Anyone who has this link can post here. To revoke it, remove its bot from the channel.':
        'Toute personne qui a ce lien peut publier ici. Pour le révoquer, retirez son bot du canal.',
    'Anyone who opens this link can log in as {who}. Do not share it with anyone else.':
        'Toute personne qui ouvre ce lien peut se connecter en tant que {who}. Ne le communiquez à personne d’autre.',
    'Appearance': 'Apparence',
    'Apply formatting': 'Appliquer la mise en forme',
    'Apply this to {who}?': 'Appliquer à {who}\u00a0?',
    'Approve': 'Approuver',
    'Approve a new device': 'Approuver un nouvel appareil',
    'Approve only if the phone is in your hand and shows this number.':
        'N’approuvez que si vous avez le téléphone en main et qu’il affiche ce nombre.',
    'Approved. Continue on your phone.': 'Approuvé. Continuez sur votre téléphone.',
    'Archive': 'Archiver',
    'Archive channel': 'Archiver le canal',
    'Archive {channel}? Its messages stay readable, but no one can post, not even webhooks and bots. You can unarchive it later.':
        'Archiver {channel}\u00a0? Ses messages restent lisibles, mais personne ne peut publier, pas même les webhooks et les bots. Vous pourrez le désarchiver plus tard.',
    'Archived': 'Archivé',
    'Archived {on}': 'A archivé {on}',
    'Ask your administrator to upgrade it to Parley 0.5 or later.':
        'Demandez à votre administrateur de le mettre à niveau vers Parley 0.5 ou une version ultérieure.',
    'Balanced the partitions': 'A équilibré les partitions',
    'Become the owner of this channel?': 'Devenir propriétaire de ce canal\u00a0?',
    'Blockquote': 'Bloc de citation',
    'Browse': 'Parcourir',
    'Canceled the rebuild of the search index':
        'A annulé la reconstruction de l’index de recherche',
    'Changed a consumer of {on}': 'A modifié un consommateur de {on}',
    'Changed the limits of the namespace {on}': 'A modifié les limites de l’espace de noms {on}',
    'Channel name that the bot uses': 'Nom de canal utilisé par le bot',
    'Choose at least one channel for guests.': 'Choisissez au moins un canal pour les invités.',
    'Clear after': 'Effacer automatiquement',
    'Confirmed that {on} was reset after a restore':
        'A confirmé la réinitialisation de {on} après une restauration',
    'Connect a phone': 'Connecter un téléphone',
    'Connect other tools': 'Connecter d’autres outils',
    'Create one, and give its token to your program. To send alerts from another tool, use an incoming webhook instead.':
        'Créez-en un et donnez son jeton à votre programme. Pour envoyer des alertes depuis un autre outil, utilisez plutôt un webhook entrant.',
    'Created the namespace {on}': 'A créé l’espace de noms {on}',
    'Custom time': 'Heure personnalisée',
    'Date and time': 'Date et heure',
    'Delete this scheduled message?': 'Supprimer ce message programmé\u00a0?',
    'Deleted user': 'Utilisateur supprimé',
    'Deleted': 'Supprimé',
    'Deliveries have failed since {time}. They are retried every 10 minutes.':
        'Les envois échouent depuis {time}. Ils sont relancés toutes les 10 minutes.',
    'DMs': 'Directs',
    'Deleted unused objects from the bucket': 'A supprimé du bucket les objets inutilisés',
    'Deleting…': 'Suppression…',
    'Do not disturb': 'Ne pas déranger',
    'Do not disturb ends': 'Fin du mode Ne pas déranger',
    'Don’t clear': 'Ne pas effacer',
    'Due': 'À traiter',
    'Email addresses': 'Adresses e-mail',
    'Email domains': 'Domaines de messagerie',
    'Email me a link instead': 'Recevoir plutôt un lien par e-mail',
    'Export your workspace, copy the archive to the server, and run this command there. Add --dry-run to see first what it would import.':
        'Exportez votre espace de travail, copiez l’archive sur le serveur et exécutez-y cette commande. Ajoutez --dry-run pour voir d’abord ce qui serait importé.',
    'Failing': 'En échec',
    'For Slack, the command also downloads files and profile photos, so run it before you close the workspace. Add --slack-token-file to get custom emoji too.':
        'Pour Slack, la commande télécharge aussi les fichiers et les photos de profil. Exécutez-la donc avant de fermer l’espace de travail. Ajoutez --slack-token-file pour obtenir aussi les émojis personnalisés.',
    'First steps': 'Premiers pas',
    'Format': 'Format',
    'From {bot}, only visible to you': 'De {bot}, visible uniquement par vous',
    'from the command line': 'depuis la ligne de commande',
    Hidden: 'Masquées',
    'Import command': 'Commande d’importation',
    'Import from Slack or Mattermost': 'Importer depuis Slack ou Mattermost',
    'In 1 hour': 'Dans 1 heure',
    'In 30 minutes': 'Dans 30 minutes',
    'In 4 hours': 'Dans 4 heures',
    'In the settings of your GitHub repository, add a webhook with this URL and secret.':
        'Dans les paramètres de votre dépôt GitHub, ajoutez un webhook avec cette URL et ce secret.',
    'Issued a new token for {on}': 'A émis un nouveau jeton pour {on}',
    'Check that your other device shows this number, and approve the login there.':
        'Vérifiez que votre autre appareil affiche ce nombre, et approuvez-y la connexion.',
    'Checked and repaired the derived data': 'A vérifié et réparé les données dérivées',
    'Keeps working. They may still know its URL.':
        'Continue de fonctionner. Cette personne connaît peut-être encore son URL.',
    'Last day of access (optional)': 'Dernier jour d’accès (facultatif)',
    'Later': 'Plus tard',
    'Leave unencrypted': 'Laisser non chiffrée',
    'Legal holds, backups and exports keep their copies.':
        'Les conservations légales, les sauvegardes et les exports gardent leurs copies.',
    'Lifted the legal hold on {on}': 'A levé la conservation légale de {on}',
    'Log in with your company login to link it to your account.':
        'Connectez-vous avec votre identifiant d’entreprise pour l’associer à votre compte.',
    'Log in with your company username and password.':
        'Connectez-vous avec votre identifiant et votre mot de passe d’entreprise.',
    'Markdown (tools for Mattermost)': 'Markdown (outils pour Mattermost)',
    'Message to {chat}': 'Message pour {chat}',
    'Messages in an encrypted chat cannot be scheduled, because only your devices can encrypt them.':
        'Les messages d’une conversation chiffrée ne peuvent pas être programmés, car seuls vos appareils peuvent les chiffrer.',
    'Messages with files cannot be scheduled.':
        'Les messages contenant des fichiers ne peuvent pas être programmés.',
    'Moderation': 'Modération',
    'Monday at {time}': 'Lundi à {time}',
    'Moved all partitions off {on}': 'A retiré toutes les partitions de {on}',
    'Moved cold history back to the servers': 'A rapatrié l’historique froid sur les serveurs',
    'Moved partitions back onto {on}': 'A replacé des partitions sur {on}',
    'Never logged in': 'Jamais connectés',
    'Never logged in, no email address': 'Jamais connectés, sans adresse e-mail',
    'New reminder': 'Nouveau rappel',
    'Next scheduled message: {time}': 'Prochain message programmé\u00a0: {time}',
    'no answer': 'pas de réponse',
    'No reminders': 'Aucun rappel',
    'Not sent, and kept for 30 days. {why}': 'Non envoyé, conservé pendant 30 jours. {why}',
    'Note': 'Note',
    'Nothing for later': 'Rien pour plus tard',
    'Nothing is scheduled': 'Rien n’est programmé',
    'Open the chat': 'Ouvrir la conversation',
    'Password of your existing account': 'Mot de passe de votre compte existant',
    'People with a verified address in these domains can join by single sign-on, and get their imported account at their first company login.':
        'Les personnes ayant une adresse vérifiée dans ces domaines peuvent s’inscrire par authentification unique et retrouvent leur compte importé à leur première connexion d’entreprise.',
    'Placed a legal hold on {on}': 'A placé {on} sous conservation légale',
    'Preview': 'Aperçu',
    'Quiet hours cannot start and end at the same time.':
        'Les heures de silence ne peuvent pas commencer et finir à la même heure.',
    'Reassign a channel name': 'Réattribuer un nom de canal',
    'Recorded which clusters this one replaces': 'A enregistré les clusters que celui-ci remplace',
    'Remind me instead': 'Créer plutôt un rappel',
    'Remind me…': 'Me le rappeler…',
    'Reminder for {chat}': 'Rappel pour {chat}',
    'Reminder snoozed until {time}.': 'Rappel reporté à : {time}.',
    'Reminder: {chat}': 'Rappel : {chat}',
    'Reminder': 'Rappel',
    'Reminders': 'Rappels',
    'Replace the URL of {who}? The old one will stop working at once.':
        'Remplacer l’URL de {who}\u00a0? L’ancienne cessera aussitôt de fonctionner.',
    'Replace URL': 'Remplacer l’URL',
    'Restored lost objects from a backup': 'A restauré des objets perdus depuis une sauvegarde',
    'Revoke this invitation? Its link will stop working.':
        'Révoquer cette invitation ? Son lien ne fonctionnera plus.',
    'Revoked a token of the namespace {on}': 'A révoqué un jeton de l’espace de noms {on}',
    'Removed': 'Retiré',
    'Removed the namespace {on}': 'A supprimé l’espace de noms {on}',
    'Reply in {chat}': 'Réponse dans {chat}',
    'Saving…': 'Enregistrement…',
    'Schedule': 'Programmer',
    'Schedule a message with the clock next to the Send button.':
        'Programmez un message avec l’horloge à côté du bouton Envoyer.',
    'Schedule for later': 'Programmer pour plus tard',
    'Scheduled': 'Programmés',
    'Scheduled for {time}. You can change it under Later.':
        'Programmé pour {time}. Vous pouvez le modifier dans «\u00a0Plus tard\u00a0».',
    'Search this file': 'Rechercher dans ce fichier',
    'Selection deleted': 'Sélection supprimée',
    'Send a first message in this chat before you schedule one.':
        'Envoyez un premier message dans cette conversation avant d’en programmer un.',
    'Send a test notification': 'Envoyer une notification de test',
    'Send again': 'Renvoyer',
    'Send as a message': 'Envoyer comme message',
    'Send {n} emails': { one: 'Envoyer {n} e-mail', other: 'Envoyer {n} e-mails' },
    'Send now': 'Envoyer maintenant',
    'Set a reminder from a message\u2019s menu.': 'Créez un rappel depuis le menu d’un message.',
    'Set end date': 'Définir une date de fin',
    'Set the number of replicas: {on}': 'A défini le nombre de réplicas\u00a0: {on}',
    'Set the preferred zones': 'A défini les zones préférées',
    'Set the rule for cold history: {how}': 'A défini la règle de l’historique froid\u00a0: {how}',
    'Slack (most tools)': 'Slack (la plupart des outils)',
    'Slash commands cannot be scheduled.': 'Les commandes slash ne peuvent pas être programmées.',
    'Snooze': 'Reporter',
    'Started rebuilding the search index': 'A lancé la reconstruction de l’index de recherche',
    'Status ends': 'Fin du statut',
    'Take ownership of {who}? It will keep sending to {host}, so make sure that you trust that server.':
        'Devenir propriétaire de {who}\u00a0? Les données seront toujours envoyées à {host}. Assurez-vous que ce serveur est fiable.',
    'The chat is encrypted now. Copy the text and send it yourself.':
        'La conversation est désormais chiffrée. Copiez le texte et envoyez-le vous-même.',
    'The email says where the chat is and how to log in. Keep this tab open until all are sent.':
        'L’e-mail indique où se trouve la messagerie et comment se connecter. Gardez cet onglet ouvert jusqu’à la fin de l’envoi.',
    'The invitation link that they joined with and any links that they created will be revoked.':
        'Le lien d’invitation utilisé à l’inscription et tous les liens créés par ce compte seront révoqués.',
    'The QR code has expired.': 'Le code QR a expiré.',
    'The recovery key that was shown will not work until you confirm it.':
        'La clé de récupération affichée ne fonctionnera pas tant que vous ne l’aurez pas confirmée.',
    'The server is out of date': 'Le serveur n’est pas à jour',
    'They own these integrations:': 'Ces intégrations sont concernées\u00a0:',
    'This account is linked to another company login. Contact your administrator.':
        'Ce compte est associé à un autre identifiant d’entreprise. Contactez votre administrateur.',
    'This cannot be undone.': 'Cette action est irréversible.',
    'This chat is not encrypted. {why}': 'Cette conversation n’est pas chiffrée. {why}',
    'To use encryption, finish setting up your recovery key.':
        'Pour utiliser le chiffrement, terminez la configuration de votre clé de récupération.',
    'To use encryption, unlock this device.':
        'Pour utiliser le chiffrement, déverrouillez cet appareil.',
    'Treat plain text such as @channel as a mention':
        'Traiter le texte brut tel que @channel comme une mention',
    'Turning on encryption\u2026': 'Activation du chiffrement…',
    'Undo': 'Annuler',
    'Visible to members': 'Visibles par les membres',
    'Whether members and bots can see and look up addresses. Guests never can.':
        'Indique si les membres et les bots peuvent voir et rechercher les adresses. Les invités ne le peuvent jamais.',
    'Will not work until an administrator takes ownership.':
        'Ne fonctionnera plus tant qu’un administrateur n’en sera pas devenu propriétaire.',
    'You already have an account here. Enter its password to link it to your company login. If it is not yours, contact your administrator.':
        'Vous avez déjà un compte ici. Saisissez son mot de passe pour l’associer à votre identifiant d’entreprise. Si ce n’est pas le vôtre, contactez votre administrateur.',
    'You are not connected. Only your drafts are up to date.':
        'Vous n’êtes pas connecté. Seuls vos brouillons sont à jour.',
    'You do not have access to this organization. An administrator can invite you, add your email domain under Admin, or admit your group with the setting oidc-users.':
        'Vous n’avez pas accès à cette organisation. Un administrateur peut vous inviter, ajouter votre domaine de messagerie dans l’administration ou admettre votre groupe avec le paramètre oidc-users.',
    'The login that set this up has ended. Check that you wrote it.':
        'La session qui a programmé ceci a pris fin. Vérifiez que ce texte est bien de vous.',
    'The server was restored from a backup.':
        'Le serveur a été restauré à partir d’une sauvegarde.',
    'The server was unavailable for more than a day.':
        'Le serveur a été indisponible pendant plus d’un jour.',
    'This draft could not be saved in the browser. Keep this page open until you send it.':
        'Ce brouillon n’a pas pu être enregistré dans le navigateur. Gardez cette page ouverte jusqu’à son envoi.',
    'This draft has files on another device. They are not sent from here.':
        'Ce brouillon a des fichiers sur un autre appareil. Ils ne sont pas envoyés d’ici.',
    'This draft was also changed on another device. Both versions are here.':
        'Ce brouillon a aussi été modifié sur un autre appareil. Les deux versions sont ici.',
    'This file cannot be shown': 'Impossible d’afficher ce fichier',
    'This has already been sent or deleted.': 'Cet élément a déjà été envoyé ou supprimé.',
    'This may have been sent. Check the chat.':
        'Ce message a peut-être été envoyé. Vérifiez la conversation.',
    'To change or reset your company password, contact your IT department.':
        'Pour modifier ou réinitialiser votre mot de passe d’entreprise, contactez votre service informatique.',
    'I do not use a company password': 'Je n’utilise pas de mot de passe d’entreprise',
    'The company directory is unavailable. Try again later.':
        'L’annuaire de l’entreprise est indisponible. Réessayez plus tard.',
    'Ask an administrator to link your existing account to your company login.':
        'Demandez à un administrateur d’associer votre compte existant à votre identifiant d’entreprise.',
    'Each person has one vote, and can change it. Everyone sees who voted for what.':
        'Chaque personne a une voix et peut la modifier. Tout le monde voit qui a voté pour quoi.',
    'Earlier messages are hidden from {names}. Send yours again.':
        'Les messages précédents sont masqués pour {names}. Renvoyez le vôtre.',
    'Editing a message does not notify {names}.': 'Modifier un message ne notifie pas {names}.',
    'Enter your company password. This will log you out of other browsers and remove your passkeys.':
        'Saisissez votre mot de passe d’entreprise. Vos autres navigateurs seront déconnectés et vos clés d’accès retirées.',
    'Linked {on} to the company directory': 'A associé {on} à l’annuaire de l’entreprise',
    'To notify a group, mention it in a new message.':
        'Pour notifier un groupe, mentionnez-le dans un nouveau message.',
    'Tomorrow at {time}': 'Demain à {time}',
    'Unknown user': 'Utilisateur inconnu',
    'Unlinked {on} from the company directory': 'A dissocié {on} de l’annuaire de l’entreprise',
    'Synced the accounts with the company directory':
        'A synchronisé les comptes avec l’annuaire de l’entreprise',
    'Updated the profile of {on} from the company directory':
        'A mis à jour le profil de {on} depuis l’annuaire de l’entreprise',
    'Ask an administrator for a link to reset your password.':
        'Demandez à un administrateur un lien pour réinitialiser votre mot de passe.',
    'Ask {name} to open Parley and accept your request. You need to be together, or on a call where you recognize each other.':
        'Demandez à {name} d’ouvrir Parley et d’accepter votre demande. Vous devez être ensemble, ou dans un appel où vous vous reconnaissez.',
    'Attach files': 'Joindre des fichiers',
    'Attachments': 'Pièces jointes',
    'Attempted {action}': 'A tenté {action}',
    'Audit events': 'Événements d’audit',
    'Audit log': 'Journal d’audit',
    'Automatic': 'Automatique',
    'away': 'absent',
    'Back': 'Retour',
    'Back to chats': 'Retour aux conversations',
    'Back to settings': 'Retour aux paramètres',
    'Ban': 'Bannir',
    'Banned': 'Bannis',
    'Banned users': 'Utilisateurs bannis',
    'Banned users cannot join or be added.':
        'Les utilisateurs bannis ne peuvent ni rejoindre le canal ni y être ajoutés.',
    'Became a guest {how}': 'Est devenu invité\u00a0: {how}',
    'Became a regular member {how}': 'Est devenu membre standard\u00a0: {how}',
    'Became an administrator {how}': 'Est devenu administrateur\u00a0: {how}',
    'Become owner': 'Devenir propriétaire',
    'Become the owner of this channel? This is only possible if {who} has been deactivated.':
        'Devenir propriétaire de ce canal\u00a0? Ce n’est possible que si le compte de {who} a été désactivé.',
    'Before, after or during a year, month or day':
        'Avant, après ou pendant une année, un mois ou un jour',
    'Block': 'Bloquer',
    'Block {who}? You will not be able to send each other direct messages. They will not be notified.':
        'Bloquer {who}\u00a0? Vous ne pourrez plus échanger de messages directs. Cette personne n’en sera pas informée.',
    'Bold': 'Gras',
    'bot': 'bot',
    '{bot} is not available, so your click had no effect.':
        '{bot} n’est pas disponible ; votre clic est donc sans effet.',
    '{bot} did not respond. Check whether it acted before you try again.':
        '{bot} n’a pas répondu. Vérifiez si l’action a eu lieu avant de réessayer.',
    '{bot}, only to you: {text}': '{bot}, pour vous uniquement : {text}',
    'Bots': 'Bots',
    'Bring back': 'Rétablir',
    'Brought back the channel {on}': 'A rétabli le canal {on}',
    'Browse channels': 'Parcourir les canaux',
    'Browsers allow microphone and camera access only on secure pages. Open this page over HTTPS, or at localhost on the server itself.':
        'Les navigateurs n’autorisent l’accès au micro et à la caméra que sur les pages sécurisées. Ouvrez cette page en HTTPS, ou via localhost sur le serveur lui-même.',
    'Bulleted list': 'Liste à puces',
    'busy': 'occupé',
    'Buttons do not work in an encrypted chat.':
        'Les boutons ne fonctionnent pas dans une discussion chiffrée.',
    'by {who}': 'par {who}',
    'Call': 'Appel',
    'Call answered': 'Appel pris',
    'Call declined': 'Appel refusé',
    'Call declined.': 'Appel refusé.',
    'Call ended.': 'Appel terminé.',
    'Change owner': 'Changer de propriétaire',
    'Choose a member of the channel.': 'Choisissez un membre du canal.',
    'Current and future members will be able to read all earlier messages.':
        'Les membres actuels et futurs pourront lire tous les anciens messages.',
    'Let more people read {channel}?':
        'Permettre à davantage de personnes de lire {channel}\u00a0?',
    'Make public': 'Rendre public',
    'Make {channel} public?': 'Rendre {channel} public\u00a0?',
    'New owner': 'Nouveau propriétaire',
    'Paste as plain text': 'Coller en texte brut',
    'Pasted text': 'Texte collé',
    'People you add cannot read earlier messages.':
        'Les personnes ajoutées ne peuvent pas lire les anciens messages.',
    'Private channels that you cannot see will need a new owner ({n}). Their admins or an operator can choose one.':
        'Des canaux privés que vous ne voyez pas auront besoin d’un nouveau propriétaire ({n}). Leurs administrateurs ou un opérateur peuvent le choisir.',
    'The owner is still active. Ask them to transfer ownership.':
        'Le propriétaire est toujours actif. Demandez-lui de transférer la propriété.',
    'These channels will need a new owner: {names}. Choose one afterward under Channels, or in the member list of a private channel.':
        'Ces canaux auront besoin d’un nouveau propriétaire\u00a0: {names}. Choisissez-le ensuite dans Canaux, ou dans la liste des membres d’un canal privé.',
    'Your edit was not saved, because the message was changed on another device.':
        'Votre modification n’a pas été enregistrée, car le message a été modifié sur un autre appareil.',
    'Your edit was not saved.': 'Votre modification n’a pas été enregistrée.',
    'Your message was not sent, because its files were not ready. It is still a draft.':
        'Votre message n’a pas été envoyé, car ses fichiers n’étaient pas prêts. Il reste en brouillon.',
    'Your message was not sent. It is still a draft.':
        'Le message n’a pas été envoyé. Il reste un brouillon.',
    'Your reminder for {chat} could not be posted, and has stopped.':
        'Votre rappel pour {chat} n’a pas pu être publié et a été arrêté.',
    'Your reminders, drafts, scheduled messages and saved messages appear here.':
        'Vos rappels, brouillons, messages programmés et messages enregistrés apparaissent ici.',
    'Your voice recording was discarded.': 'Votre enregistrement vocal a été supprimé.',
    '{call}, {how}': '{call}, {how}',
    'Call started': 'Appel démarré',
    'Camera': 'Caméra',
    'Can read encrypted chats': 'Peut lire les conversations chiffrées',
    'Cancel': 'Annuler',
    'Cancel message': 'Annuler l’envoi',
    'Cannot reach the server.': 'Le serveur est injoignable.',
    'Cannot read encrypted chats': 'Ne peut pas lire les conversations chiffrées',
    'Change login': 'Modifier l’identifiant',
    'Change login for {who}': 'Modifier l’identifiant de {who}',
    'Change your password too.': 'Changez aussi votre mot de passe.',
    'Changed the login of {on}': 'A modifié l’identifiant de {on}',
    'Changed the organization profile: {how}': 'A modifié le profil de l’organisation\u00a0: {how}',
    'Changed the server settings: {how}': 'A modifié les paramètres du serveur\u00a0: {how}',
    'Changed the server setup: {how}': 'A modifié l’installation du serveur\u00a0: {how}',
    'Changed their recovery key or an encryption passkey':
        'A modifié sa clé de récupération ou une clé d’accès de chiffrement',
    'Changed where the clicks of {on} are sent': 'A modifié la destination des clics de {on}',
    'Changed which channel a name means for {on}':
        'A modifié le canal désigné par un nom pour {on}',
    'Channel': 'Canal',
    '{channel} is archived. You can read it, but not post.':
        '{channel} est archivé. Vous pouvez le lire, mais pas y publier.',
    'Channel name': 'Nom du canal',
    'Channels': 'Canaux',
    'Chat': 'Conversation',
    '{chat} is not encrypted, so the server can read the copy. Forward it anyway?':
        'La conversation {chat} n’est pas chiffrée\u00a0: le serveur pourra lire la copie. Transférer quand même\u00a0?',
    'Chat type': 'Type de conversation',
    'Chats': 'Conversations',
    'Check that both devices show the same emoji in the same order.':
        'Vérifiez que les deux appareils affichent les mêmes émojis dans le même ordre.',
    'Choose a microphone': 'Choisir un micro',
    'Choose a new password. This will log you out of other browsers and remove your passkeys and authenticator app.':
        'Choisissez un nouveau mot de passe. Les autres navigateurs seront déconnectés, et vos clés d’accès et votre application d’authentification seront supprimées.',
    'Choose a new password. This will log you out of other browsers and remove your passkeys.':
        'Choisissez un nouveau mot de passe. Les autres navigateurs seront déconnectés et vos clés d’accès seront supprimées.',
    'Choose a time': 'Choisissez une heure',
    'Choose a password for your account.': 'Choisissez un mot de passe pour votre compte.',
    'Choose a username and password for your next login.':
        'Choisissez un nom d’utilisateur et un mot de passe pour votre prochaine connexion.',
    'Choose a username, or use your email address':
        'Choisissez un nom d’utilisateur ou utilisez votre adresse e-mail',
    'Choose Add to Home Screen, and then Add.': 'Choisissez Sur l’écran d’accueil, puis Ajouter.',
    'Choose at least one day.': 'Choisissez au moins un jour.',
    'Choose at most {n} people, or create a channel.':
        'Choisissez au plus {n} personnes, ou créez un canal.',
    'Choose one person for a direct message.':
        'Choisissez une seule personne pour un message direct.',
    'Choose “Scan QR code” on one device and point it at the other, or compare emoji.':
        'Choisissez «\u00a0Scanner le code QR\u00a0» sur un appareil et dirigez-le vers l’autre, ou comparez des émojis.',
    'Close': 'Fermer',
    'Close the current dialog or panel, or mark the chat as read':
        'Fermer la boîte de dialogue ou le panneau, ou marquer la conversation comme lue',
    'Close the report about {who}': 'Fermer le signalement concernant {who}',
    'Closed a report about {how}': 'A clos un signalement concernant {how}',
    'Closed a report after deleting {how}': 'A clos un signalement après avoir supprimé {how}',
    'Closed {on}': 'A fermé {on}',
    'Code': 'Code',
    'Code block': 'Bloc de code',
    'Code scanned. Confirm on the other device.': 'Code scanné. Confirmez sur l’autre appareil.',
    'Column separator': 'Séparateur de colonnes',
    'Comma': 'Virgule',
    'Command to send a test message': 'Commande pour envoyer un message de test',
    'Command, in lowercase and without the slash':
        'Commande, en minuscules et sans la barre oblique',
    'Compare emoji': 'Comparer des émojis',
    'Completed': 'Terminée',
    'Confirm': 'Confirmer',
    'Confirm that it is you to read and send encrypted messages on this device.':
        'Confirmez votre identité pour lire et envoyer des messages chiffrés sur cet appareil.',
    'Confirm your email address': 'Confirmer votre adresse e-mail',
    'Connect to the server to decrypt these messages.':
        'Connectez-vous au serveur pour déchiffrer ces messages.',
    'connected': 'connecté',
    'Connecting…': 'Connexion…',
    'Connection lost. Reconnecting…': 'Connexion perdue. Reconnexion…',
    'Content': 'Contenu',
    'Continue': 'Continuer',
    'Continue as {who}': 'Continuer en tant que {who}',
    'Continue only if the other device is yours and in front of you.':
        'Ne continuez que si l’autre appareil est à vous et se trouve devant vous.',
    'Continue only if you scanned this code from your own screen.':
        'Ne continuez que si vous avez scanné ce code sur votre propre écran.',
    'Copied': 'Copié',
    'Copy': 'Copier',
    'Copy code': 'Copier le code',
    'Copy it manually': 'Copiez-le manuellement',
    'Copy key': 'Copier la clé',
    'Copy link': 'Copier le lien',
    'Copy text': 'Copier le texte',
    'Copy this now. It is shown only once.':
        'Copiez ces informations maintenant. Elles ne sont affichées qu’une fois.',
    'Could not access your camera.': 'Impossible d’accéder à votre caméra.',
    'Could not add {who}: {why}': 'Impossible d’ajouter {who}\u00a0: {why}',
    'Could not join: {why}': 'Impossible de rejoindre\u00a0: {why}',
    'Could not load emoji. Try again in a minute.':
        'Impossible de charger les émojis. Réessayez dans une minute.',
    'Could not log in': 'Connexion impossible',
    'Could not read {name}.': 'Impossible de lire {name}.',
    'Create': 'Créer',
    'Create a channel': 'Créer un canal',
    'Create a section…': 'Créer une section…',
    'Create an account to get started.': 'Créez un compte pour commencer.',
    'Create another account': 'Créer un autre compte',
    'Create bot': 'Créer un bot',
    'Create channel': 'Créer le canal',
    'Create link': 'Créer un lien',
    'Create new recovery codes': 'Créer de nouveaux codes de récupération',
    'Create organization': 'Créer l’organisation',
    'Create poll': 'Créer un sondage',
    'Created a backup': 'A créé une sauvegarde',
    'Created a link that resets the password and two-factor authentication of {on}':
        'A créé un lien qui réinitialise le mot de passe et l’authentification à deux facteurs de {on}',
    'Created a password reset link for {on}':
        'A créé un lien de réinitialisation du mot de passe pour {on}',
    'Created an account for {on}': 'A créé un compte pour {on}',
    'Created new recovery codes': 'A créé de nouveaux codes de récupération',
    'Created the bot {how}': 'A créé le bot {how}',
    'Created the command /{how} in {on}': 'A créé la commande /{how} dans {on}',
    'Created the webhook {how} in {on}': 'A créé le webhook {how} dans {on}',
    'Current password': 'Mot de passe actuel',
    'Dark': 'Sombre',
    'Date': 'Date',
    '{date}, {time}': '{date} à {time}',
    'Days until it expires': 'Jours avant expiration',
    'Deactivate': 'Désactiver',
    'Deactivate {who}? They will be logged out everywhere. Their messages are kept.':
        'Désactiver {who}\u00a0? Toutes ses sessions seront fermées. Ses messages sont conservés.',
    'Deactivated': 'Compte désactivé',
    'Deactivated {on}': 'A désactivé {on}',
    'Decline': 'Refuser',
    'declined': 'refusé',
    'Decrypting…': 'Déchiffrement…',
    'Default channels': 'Canaux par défaut',
    'Default notifications': 'Notifications par défaut',
    'Delete': 'Supprimer',
    'Delete channel': 'Supprimer le canal',
    'Delete {channel} and all its messages for everyone? An administrator can undo this for 7 days.':
        'Supprimer {channel} et tous ses messages pour tout le monde\u00a0? Un administrateur peut annuler cette action pendant 7 jours.',
    'Delete {channel} and all its messages for everyone? This cannot be undone.':
        'Supprimer {channel} et tous ses messages pour tout le monde\u00a0? Cette action est irréversible.',
    'Delete message': 'Supprimer le message',
    'Delete {name} and all its messages? This cannot be undone.':
        'Supprimer {name} et tous ses messages\u00a0? Cette action est irréversible.',
    'Delete {name} and all its messages? You can undo this for 7 days.':
        'Supprimer {name} et tous ses messages\u00a0? Vous pouvez annuler cette action pendant 7 jours.',
    'Delete section': 'Supprimer la section',
    'Delete this draft?': 'Supprimer ce brouillon\u00a0?',
    'Delete this message for everyone?': 'Supprimer ce message pour tout le monde\u00a0?',
    'Deleted a message by {on} in {how}': 'A supprimé un message de {on} dans {how}',
    'Deleted messages': 'Messages supprimés',
    'Deleted the channel {on}': 'A supprimé le canal {on}',
    'Deleted the message in {on}': 'A supprimé le message de {on}',
    'Delivered': 'Distribué',
    'Delivered, not read yet': 'Distribué, pas encore lu',
    'Deny': 'Refuser',
    'Description': 'Description',
    'Details': 'Détails',
    '{device} wants to log in to your account.': '{device} demande à se connecter à votre compte.',
    'Devices': 'Appareils',
    'Direct message': 'Message direct',
    'Direct messages': 'Messages directs',
    'Discarded': 'Abandonné',
    'Discard': 'Abandonner',
    'Discard what you typed?': 'Abandonner votre saisie ?',
    'Discard your unsaved edit?': 'Abandonner votre modification non enregistrée\u00a0?',
    'Dismiss': 'Ignorer',
    'Do not disturb for 1 hour': 'Ne pas déranger pendant 1 heure',
    'Do not disturb for 8 hours': 'Ne pas déranger pendant 8 heures',
    'Do not disturb until {time}': 'Ne pas déranger jusqu’à {time}',
    'do not disturb until {time}': 'ne pas déranger jusqu’à {time}',
    'Do not disturb until tomorrow morning': 'Ne pas déranger jusqu’à demain matin',
    'Do not disturb until…': 'Ne pas déranger jusqu’à…',
    'Do this if someone else may have one of your devices. You will get new keys and keep your message history.':
        'Faites-le si vous pensez que quelqu’un d’autre détient l’un de vos appareils. Vous aurez de nouvelles clés et conserverez votre historique.',
    'Do this if someone else may have your recovery key or one of your devices. You will get new keys and keep your message history.':
        'Faites-le si vous pensez que quelqu’un d’autre détient votre clé de récupération ou l’un de vos appareils. Vous aurez de nouvelles clés et conserverez votre historique.',
    'Do this only if you have lost all your devices and your recovery key. You will get new keys, and you will never be able to read your earlier encrypted messages again.':
        'Ne le faites que si vous avez perdu tous vos appareils et votre clé de récupération. Vous aurez de nouvelles clés et ne pourrez plus jamais lire vos anciens messages chiffrés.',
    'Do this only if you have lost all your devices. You will get new keys, and you will never be able to read your earlier encrypted messages again.':
        'Ne le faites que si vous avez perdu tous vos appareils. Vous aurez de nouvelles clés et ne pourrez plus jamais lire vos anciens messages chiffrés.',
    'Does not repeat': 'Ne se répète pas',
    'Does the other device say “Code scanned”?':
        'L’autre appareil affiche-t-il «\u00a0Code scanné\u00a0»\u00a0?',
    'Done': 'Terminé',
    'Download': 'Télécharger',
    'Download {name}': 'Télécharger {name}',
    'Draft': 'Brouillon',
    'Draft: {text}': 'Brouillon\u00a0: {text}',
    'Drafts': 'Brouillons',
    'e.g. marketing': 'par ex. marketing',
    'Edit': 'Modifier',
    'Edit topic': 'Modifier le sujet',
    'Edit your last message (when the message box is empty)':
        'Modifier votre dernier message (quand le champ de message est vide)',
    'edited': 'modifié',
    'Editing message': 'Modification du message',
    'Either word, phrase or filter': 'L’un ou l’autre des mots, expressions ou filtres',
    'Email a digest to {to} while I am away':
        'Envoyer un récapitulatif par e-mail à {to} en mon absence',
    'Email address': 'Adresse e-mail',
    'Emoji': 'Émoji',
    'Enable desktop notifications': 'Activer les notifications de bureau',
    'Encrypted chats are unavailable': 'Les conversations chiffrées sont indisponibles',
    'Encrypted chats were not searched.': 'La recherche n’inclut pas les conversations chiffrées.',
    'Encrypted chats work only on secure pages. Open Parley at an address that starts with https://, or ask your administrator for one.':
        'Les conversations chiffrées ne fonctionnent que sur une page sécurisée. Ouvrez Parley à une adresse commençant par https://, ou demandez-en une à votre administrateur.',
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
    'End series': 'Arrêter la série',
    'End this series? What it has already sent is kept.':
        'Arrêter cette série ? Ce qu’elle a déjà envoyé est conservé.',
    'End-to-end encrypted': 'Chiffré de bout en bout',
    'End-to-end encryption': 'Chiffrement de bout en bout',
    'Enter 2 to 10 options.': 'Saisissez de 2 à 10 options.',
    'Enter a channel name.': 'Saisissez un nom de canal.',
    'Enter a question.': 'Saisissez une question.',
    'Enter at most {n} characters.': 'Saisissez {n} caractères au maximum.',
    'Enter one of the recovery codes that you saved. If you have none, ask an administrator to reset your two-factor authentication.':
        'Saisissez l’un des codes de récupération que vous avez enregistrés. Si vous n’en avez pas, demandez à un administrateur de réinitialiser votre authentification à deux facteurs.',
    'Enter the code from your authenticator app.':
        'Saisissez le code de votre application d’authentification.',
    'Enter the recovery key that you saved when you set up encrypted chats.':
        'Saisissez la clé de récupération enregistrée lors de la configuration des conversations chiffrées.',
    'Enter your email address, or a username that does not mix alphabets.':
        'Saisissez votre adresse e-mail, ou un nom d’utilisateur qui ne mélange pas plusieurs alphabets.',
    'Enter your password to continue.': 'Saisissez votre mot de passe pour continuer.',
    'Enter your recovery key to confirm that you have saved it.':
        'Saisissez votre clé de récupération pour confirmer que vous l’avez enregistrée.',
    'Erase permanently': 'Effacer définitivement',
    'Erase user': 'Effacer l’utilisateur',
    'Erased {on}': 'A supprimé définitivement {on}',
    'Erasing starts in about a minute. The audit log shows when it has finished.':
        'L’effacement commence dans une minute environ. Le journal d’audit indique quand il est terminé.',
    'Error': 'Erreur',
    'Every day': 'Tous les jours',
    'Every month': 'Tous les mois',
    'Every {period}': 'Tous les {period}',
    'Every week': 'Toutes les semaines',
    'Every {weeks}': 'Toutes les {weeks}',
    'Every year': 'Tous les ans',
    'Everyone': 'Tout le monde',
    'Everyone in {chat}': 'Tout le monde dans {chat}',
    'Everyone in this thread': 'Tout le monde dans ce fil',
    'Exclude a word, phrase or filter': 'Exclure un mot, une expression ou un filtre',
    'Expand': 'Agrandir',
    'Export': 'Exporter',
    'Export chat': 'Exporter la conversation',
    'Export chat…': 'Exporter la conversation…',
    'Exported all chats': 'A exporté toutes les conversations',
    'Exported data for {on}': 'A exporté les données de {on}',
    'Exported {on}': 'A exporté {on}',
    'File unavailable': 'Fichier indisponible',
    'Files': 'Fichiers',
    '{files} (only on this device)': '{files} (uniquement sur cet appareil)',
    'Filter': 'Filtre',
    'Finalized an upgrade': 'A finalisé une mise à niveau',
    'Finished erasing {on}': 'A terminé d’effacer {on}',
    'Finishing…': 'Finalisation…',
    'Flags': 'Drapeaux',
    'Follow this thread': 'Suivre ce fil de discussion',
    'Food and drink': 'Nourriture et boissons',
    'For 1 hour': 'Pendant 1 heure',
    'For 8 hours': 'Pendant 8 heures',
    'For calls with more than six people. {room} is replaced by a random name.':
        'Pour les appels de plus de six personnes. {room} est remplacé par un nom aléatoire.',
    'For direct messages and private channels. The server cannot read encrypted chats.':
        'Pour les messages directs et les canaux privés. Le serveur ne peut pas lire les conversations chiffrées.',
    'For members who have not chosen their own.':
        'Pour les membres qui n’ont pas choisi les leurs.',
    'For {n} people, expires {time}': {
        one: 'Pour {n} personne, expiration\u00a0: {time}',
        other: 'Pour {n} personnes, expiration\u00a0: {time}',
    },
    'For your security, log in again first. Then return here within 10 minutes.':
        'Par sécurité, reconnectez-vous d’abord. Revenez ensuite ici dans les 10 minutes.',
    'Forever': 'Indéfiniment',
    'Forgot your password?': 'Mot de passe oublié\u00a0?',
    'Formatting': 'Mise en forme',
    'Forward': 'Transférer',
    'Forward to': 'Transférer à',
    'Forwarded': 'Transféré',
    'Forwarded from {who}': 'Message de {who} transféré',
    'Forwarded to {chat}.': 'Transféré à {chat}.',
    'Forward…': 'Transférer…',
    '{frequency} at {time}': '{frequency} à {time}',
    '{frequency} on {days} at {time}': '{frequency}, le {days}, à {time}',
    '{frequency} on day {day} at {time}': '{frequency}, le {day}, à {time}',
    '{frequency} on {date} at {time}': '{frequency}, le {date}, à {time}',
    'From': 'De',
    'From anyone': 'De tout le monde',
    'From {who}': 'De {who}',
    'Get notified of messages while Parley is closed.':
        'Recevez une notification des messages quand Parley est fermé.',
    'Give up your administrator role? You will lose access to this page.':
        'Renoncer à votre rôle d’administrateur\u00a0? Vous perdrez l’accès à cette page.',
    'Go to #general': 'Accéder à #general',
    'Go to an incoming call': 'Accéder à un appel entrant',
    'Go to message': 'Accéder au message',
    'Go to pinned message': 'Accéder au message épinglé',
    'Group': 'Groupe',
    'Group call': 'Appel de groupe',
    'Group direct message': 'Message direct de groupe',
    'Guest': 'Invité',
    'Guests': 'Invités',
    'Guests see only the channels they are added to and the people in them.':
        'Les invités ne voient que les canaux auxquels ils sont ajoutés et les personnes qui en font partie.',
    'Hang up': 'Raccrocher',
    'Has a file': 'Contient un fichier',
    'Has a link': 'Contient un lien',
    'Has an image': 'Contient une image',
    'Health': 'État',
    'Hidden until the next message': 'Masqué jusqu’au prochain message',
    'Hide until the next message': 'Masquer jusqu’au prochain message',
    'Home': 'Accueil',
    'How long messages are kept before they are deleted.':
        'Durée de conservation des messages avant leur suppression.',
    'I already have an account': 'J’ai déjà un compte',
    'I cannot use any of these': 'Je ne peux utiliser aucune de ces options',
    'I have a link': 'J’ai un lien',
    'I have saved my codes': 'J’ai enregistré mes codes',
    'I no longer have it': 'Je n’y ai plus accès',
    'Identify a passkey': 'Identifier une clé d’accès',
    'Identity changed': 'L’identité a changé',
    'identity changed': 'identité modifiée',
    'If {address} is the confirmed email address of an account, we have sent it a link. The link expires in 1 hour.':
        'Si {address} est l’adresse e-mail confirmée d’un compte, nous y avons envoyé un lien. Il expire dans 1 heure.',
    'If it does not appear, check Do Not Disturb and your device\u2019s notification settings.':
        'Si elle n’apparaît pas, vérifiez le mode Ne pas déranger et les paramètres de notification de l’appareil.',
    'If the app asks you to log in, use your usual login.':
        'Si l’application vous demande de vous connecter, faites-le comme d’habitude.',
    'If you have lost a device, report it so that it cannot read new messages.':
        'Si vous avez perdu un appareil, signalez-le pour qu’il ne puisse pas lire les nouveaux messages.',
    'If you log out a device, you will need a new login link to use it.':
        'Si vous déconnectez un appareil, il vous faudra un nouveau lien de connexion pour l’utiliser.',
    'If you log out a device, you will need to log in again to use it.':
        'Si vous déconnectez un appareil, vous devrez vous reconnecter pour l’utiliser.',
    'If you log out now, you may never be able to read your encrypted messages again. To keep them, save a recovery key first.':
        'Si vous vous déconnectez maintenant, vous risquez de ne plus jamais pouvoir lire vos messages chiffrés. Pour les conserver, enregistrez d’abord une clé de récupération.',
    'If you lose your devices, you need this key to read your encrypted messages. Keep it somewhere safe, such as a password manager. Nobody can recover it for you.':
        'Si vous perdez vos appareils, il vous faudra cette clé pour lire vos messages chiffrés. Gardez-la en lieu sûr, par exemple dans un gestionnaire de mots de passe. Personne ne pourra la retrouver pour vous.',
    'If you used the same login link here, you will need a new link afterward.':
        'Si vous avez utilisé le même lien de connexion ici, il vous en faudra ensuite un nouveau.',
    'Imported an archive of {how}': 'A importé une archive de {how}',
    'In a shorter month, it is due on the last day.':
        'Si le mois est plus court, l’échéance tombe le dernier jour.',
    'In all chats': 'Dans toutes les conversations',
    'In an encrypted chat, members can still get the first version. To take it back, delete the message.':
        'Dans une conversation chiffrée, les membres peuvent encore obtenir la première version. Pour la retirer, supprimez le message.',
    'In an encrypted chat, only the members’ devices can read messages. This feature is a preview.':
        'Dans une conversation chiffrée, seuls les appareils des membres peuvent lire les messages. Cette fonction est en préversion.',
    'In {chat}': 'Dans {chat}',
    'In reply to: {text}': 'En réponse à\u00a0: {text}',
    'In this call': 'Dans cet appel',
    'Include archived': 'Inclure les canaux archivés',
    'Incoming call': 'Appel entrant',
    'Incoming call. {why}': 'Appel entrant. {why}',
    'Incoming video call': 'Appel vidéo entrant',
    'Incoming webhooks': 'Webhooks entrants',
    'Incorrect username or password.': 'Nom d’utilisateur ou mot de passe incorrect.',
    'Insert an emoji by name': 'Insérer un émoji par son nom',
    'Install': 'Installer',
    'Install Parley to open it like any other app.':
        'Installez Parley pour l’ouvrir comme toute autre application.',
    'Installing and notifications need HTTPS. Contact your administrator.':
        'L’installation et les notifications nécessitent HTTPS. Contactez votre administrateur.',
    'Integrations': 'Intégrations',
    'Interval in days': 'Intervalle en jours',
    'Interval in months': 'Intervalle en mois',
    'Interval in weeks': 'Intervalle en semaines',
    'Interval in years': 'Intervalle en années',
    'Invitations': 'Invitations',
    'Invite as guests': 'Inviter avec un accès invité',
    'Invite people': 'Inviter des personnes',
    'Invite people to {group}': 'Inviter des personnes dans {group}',
    'Invite with a link': 'Inviter avec un lien',
    'Invite your team': 'Invitez votre équipe',
    'Invited people to {on}: {how}': 'A invité des personnes dans {on}\u00a0: {how}',
    'Invited people: {how}': 'A invité des personnes\u00a0: {how}',
    'Issued a new token for the namespace {on}':
        'A émis un nouveau jeton pour l’espace de noms {on}',
    'It can no longer connect. Contact your administrator.':
        'Il ne peut plus se connecter. Contactez votre administrateur.',
    'It has expired, been used or been revoked. If you used it yourself, log in. Otherwise, ask for a new link.':
        'Il a expiré, a déjà été utilisé ou a été révoqué. Si vous l’avez utilisé vous-même, connectez-vous. Sinon, demandez un nouveau lien.',
    'It has expired or has already been used. Log in with the password you chose, or ask for a new link.':
        'Il a expiré ou a déjà été utilisé. Connectez-vous avec le mot de passe que vous avez choisi, ou demandez un nouveau lien.',
    'It is damaged, too large, or in an unsupported format.':
        'Il est endommagé, trop volumineux ou dans un format non pris en charge.',
    'It is posted under your name.': 'Il est publié en votre nom.',
    'It is protected by a password.': 'Il est protégé par un mot de passe.',
    'Italic': 'Italique',
    'Job title': 'Fonction',
    'Join': 'Rejoindre',
    'Join channel': 'Rejoindre le canal',
    'Join {group}': 'Rejoindre {group}',
    'Join {org}': 'Rejoindre {org}',
    'Join the meeting:': 'Rejoindre la réunion :',
    'Joined': 'Membre',
    'Jump': 'Aller',
    'Jump to date': 'Aller à une date',
    'Jump to date…': 'Aller à une date…',
    'Jump to first unread': 'Accéder au premier message non lu',
    'Jump to latest': 'Accéder aux derniers messages',
    'Keep current account': 'Garder le compte actuel',
    'Keep messages': 'Conserver les messages',
    Help: 'Aide',
    'Kept until {date}': 'Conservé jusqu’au {date}',
    'Keyboard shortcuts': 'Raccourcis clavier',
    '{keys} to send': '{keys} pour envoyer',
    'Language': 'Langue',
    'Last 12 months': '12 derniers mois',
    'Last 30 days': '30 derniers jours',
    'Last 7 days': '7 derniers jours',
    'Last connected': 'Dernière connexion',
    'Last reply {when}': 'Dernière réponse\u00a0: {when}',
    'last seen {date}': 'en ligne le {date}',
    'last seen just now': 'en ligne à l’instant',
    'last seen {n} min ago': 'en ligne il y a {n} min',
    'last seen today at {time}': 'en ligne aujourd’hui à {time}',
    'last seen yesterday at {time}': 'en ligne hier à {time}',
    'last used around {date}': 'dernière utilisation vers le {date}',
    'Last used {time}': 'Dernière utilisation\u00a0: {time}',
    'Leave': 'Quitter',
    'Leave call': 'Quitter l’appel',
    'Leave channel': 'Quitter le canal',
    'Leave {chat}? You will no longer receive its messages.':
        'Quitter {chat}\u00a0? Vous ne recevrez plus ses messages.',
    'Leave conversation': 'Quitter la conversation',
    'Let others see when I have read their messages':
        'Permettre aux autres de voir que j’ai lu leurs messages',
    'Let {who} read the messages from before they joined? This cannot be undone.':
        'Autoriser {who} à lire les messages antérieurs à son arrivée\u00a0? Cette action est irréversible.',
    'Light': 'Clair',
    'Limited users to seeing people who share a channel with them':
        'A limité la visibilité aux personnes ayant un canal en commun',
    'Link': 'Lien',
    'Link account': 'Associer un compte',
    'Link an account to also log in with single sign-on. You will choose the account on your provider’s login page.':
        'Associez un compte pour vous connecter aussi avec l’authentification unique. Vous choisirez le compte sur la page de connexion de votre fournisseur.',
    'Linked {on} to single sign-on': 'A associé {on} à l’authentification unique',
    'Linked the single sign-on account {how}':
        'A associé le compte d’authentification unique {how}',
    'Links to this address work only on this computer. To invite others, open Parley at an address that they can reach. If you use the quickstart, restart it with:':
        'Les liens vers cette adresse ne fonctionnent que sur cet ordinateur. Pour inviter d’autres personnes, ouvrez Parley à une adresse qui leur est accessible. Si vous utilisez le démarrage rapide, relancez-le avec :',
    'Loading your chats…': 'Chargement de vos conversations…',
    'Loading…': 'Chargement…',
    'Local time': 'Heure locale',
    'Log in': 'Se connecter',
    'Log in as {name}?': 'Se connecter en tant que {name} ?',
    'Log in to confirm your email address.': 'Connectez-vous pour confirmer votre adresse e-mail.',
    'Log in to continue.': 'Connectez-vous pour continuer.',
    'Log in to {org}': 'Se connecter à {org}',
    'Log out': 'Se déconnecter',
    'Log out all devices': 'Déconnecter tous les appareils',
    'Log out all other devices': 'Déconnecter tous les autres appareils',
    'Log out anyway': 'Se déconnecter quand même',
    'Log out everywhere': 'Déconnecter partout',
    'Log out {name}': 'Déconnecter {name}',
    'Log out on all devices, including this one?':
        'Se déconnecter de tous les appareils, y compris celui-ci\u00a0?',
    'Log out {who} on all devices?': 'Déconnecter {who} de tous les appareils\u00a0?',
    'Logged in {how}': 'S’est connecté\u00a0: {how}',
    'Logged in with a passkey': 'Connexion avec une clé d’accès',
    'Logged in with a password': 'Connexion avec un mot de passe',
    'Logged in with a password reset link':
        'Connexion avec un lien de réinitialisation du mot de passe',
    'Logged in with an invitation': 'Connexion avec une invitation',
    'Logged in with single sign-on': 'Connexion avec l’authentification unique',
    'Logged in: {time}': 'Connexion\u00a0: {time}',
    'Ended the access of {on}, whom the provider no longer confirms':
        'A mis fin à l’accès de {on}, que le fournisseur ne confirme plus',
    'Logged out {on} everywhere': 'A déconnecté {on} partout',
    'Logged out {on}, and removed their passkeys': 'A déconnecté {on} et retiré ses clés d’accès',
    'Also remove the passkeys': 'Retirer aussi les clés d’accès',
    'Comment (optional)': 'Commentaire (facultatif)',
    'Company passwords keep working. Change them in the company directory first.':
        'Les mots de passe d’entreprise restent valides. Modifiez-les d’abord dans l’annuaire de l’entreprise.',
    'Logged out {on}, and removed their password and passkeys':
        'A déconnecté {on} et retiré son mot de passe et ses clés d’accès',
    'Logged-in devices': 'Appareils connectés',
    'Logging out deletes your keys from this browser. To read your encrypted chats again, you will need another device, a recovery key or a passkey.':
        'La déconnexion supprime vos clés de ce navigateur. Pour relire vos conversations chiffrées, il vous faudra un autre appareil, une clé de récupération ou une clé d’accès.',
    'Logging out will delete your drafts and unsent messages.':
        'La déconnexion supprimera vos brouillons et vos messages non envoyés.',
    'Login and password': 'Identifiant et mot de passe',
    'Logins': 'Connexions',
    'Lost or stolen device': 'Appareil perdu ou volé',
    'Made {on} a guest': 'A attribué le rôle d’invité à {on}',
    'Made {on} a regular member': 'A attribué le rôle de membre standard à {on}',
    'Made {on} an administrator': 'A nommé {on} administrateur',
    'Make admin': 'Nommer administrateur',
    'Make administrator': 'Nommer administrateur',
    'Make guest': 'Définir comme invité',
    'Make member': 'Définir comme membre',
    'Make new messages, files and calls readable only by the members.':
        'Réserver aux membres l’accès aux nouveaux messages, fichiers et appels.',
    'Make owner': 'Nommer propriétaire',
    'Make read-only': 'Passer en lecture seule',
    'Make {who} an administrator? Only they or an operator of the server can undo this.':
        'Nommer {who} administrateur\u00a0? Seule cette personne ou un opérateur du serveur pourra revenir en arrière.',
    'Mark all as read': 'Tout marquer comme lu',
    'Mark as complete': 'Marquer comme terminé',
    'Mark as read': 'Marquer comme lu',
    'Mark as unread': 'Marquer comme non lu',
    'marked as unread': 'marqué comme non lu',
    'Meeting link': 'Lien de réunion',
    'Member': 'Membre',
    'Members': 'Membres',
    'Members and settings': 'Membres et paramètres',
    '{mention} did not notify anyone. Pick a name from the suggestions.':
        '{mention} n’a notifié personne. Choisissez un nom dans les suggestions.',
    '{mention} works in a reply only if you also send it to the channel.':
        '{mention} ne fonctionne dans une réponse que si elle est aussi envoyée dans le canal.',
    'Members whom you cannot see: {n}': 'Membres que vous ne pouvez pas voir\u00a0: {n}',
    'Mention added': 'Mention ajoutée',
    'Mention someone': 'Mentionner quelqu’un',
    'Mentions': 'Mentions',
    'Mentions and direct messages': 'Mentions et messages directs',
    'Mentions of you and replies in your threads appear here.':
        'Vos mentions et les réponses dans vos fils de discussion apparaissent ici.',
    'Mentions you': 'Vous mentionne',
    'mentions you': 'vous mentionne',
    'Menu': 'Menu',
    'Message': 'Message',
    'Message {chat}': 'Envoyer un message à {chat}',
    'Message retention': 'Conservation des messages',
    'Message retention in {name}': 'Conservation des messages dans {name}',
    'Messages': 'Messages',
    'Messages and events to delete now: {n}':
        'Messages et événements supprimés immédiatement : {n}',
    'Messages and events to hide now, which you can bring back for 7 days: {n}':
        'Messages et événements masqués immédiatement, récupérables pendant 7 jours : {n}',
    'Messages from a person': 'Messages d’une personne',
    'Messages from before you joined are encrypted, and were not shared with you.':
        'Les messages antérieurs à votre arrivée sont chiffrés et n’ont pas été partagés avec vous.',
    'Messages from before you reset your encryption cannot be read.':
        'Les messages antérieurs à la réinitialisation de votre chiffrement sont illisibles.',
    'Messages in a channel, or in your direct messages with a person':
        'Messages d’un canal ou de vos messages directs avec une personne',
    'Messages older than {n} days will be deleted.': {
        one: 'Les messages de plus de {n} jour seront supprimés.',
        other: 'Les messages de plus de {n} jours seront supprimés.',
    },
    'Messages sent while your account was deactivated cannot be read.':
        'Les messages envoyés pendant que votre compte était désactivé sont illisibles.',
    'Messages that the last change removed are kept until {date}.':
        'Les messages retirés par la dernière modification sont conservés jusqu’au {date}.',
    'Messages that you start are saved here until you send them.':
        'Les messages que vous commencez sont enregistrés ici jusqu’à leur envoi.',
    'Messages with a link, a file or an image':
        'Messages contenant un lien, un fichier ou une image',
    'Microphone': 'Micro',
    'Microphone access is blocked in this browser.':
        'L’accès au micro est bloqué dans ce navigateur.',
    'Microphone level': 'Niveau du micro',
    'Missed call': 'Appel manqué',
    'Missed call.': 'Appel manqué.',
    'Missed group call': 'Appel de groupe manqué',
    'Missed video call': 'Appel vidéo manqué',
    'More': 'Plus',
    'More actions for {who}': 'Plus d’actions pour {who}',
    'More than one user matches “{name}”. Choose one.':
        'Plusieurs utilisateurs correspondent à «\u00a0{name}\u00a0». Choisissez-en un.',
    'Most relevant': 'Plus pertinents',
    'Move down': 'Descendre',
    'Move to section…': 'Déplacer vers une section…',
    'Move up': 'Monter',
    'Mute': 'Mettre en sourdine',
    'Mute for 1 hour': 'Mettre en sourdine pendant 1 heure',
    'Mute for 8 hours': 'Mettre en sourdine pendant 8 heures',
    'Mute until tomorrow morning': 'Mettre en sourdine jusqu’à demain matin',
    'Mute user': 'Mettre l’utilisateur en sourdine',
    'Mute user…': 'Mettre l’utilisateur en sourdine…',
    'Muted': 'En sourdine',
    'muted': 'en sourdine',
    'Muted {on} {how}': 'A mis {on} en sourdine\u00a0: {how}',
    'Mute…': 'Mettre en sourdine…',
    'My device': 'Mon appareil',
    'My keywords': 'Mes mots-clés',
    '{n} days': { one: '{n} jour', other: '{n} jours' },
    '{n} files': { one: '{n} fichier', other: '{n} fichiers' },
    '{n} invitation links are active. Anyone who has one can join with a new account.': {
        one: '{n} lien d’invitation est actif. Toute personne qui le possède peut créer un nouveau compte.',
        many: '{n} liens d’invitation sont actifs. Toute personne qui en possède un peut créer un nouveau compte.',
        other: '{n} liens d’invitation sont actifs. Toute personne qui en possède un peut créer un nouveau compte.',
    },
    '{n} members': { one: '{n} membre', other: '{n} membres' },
    '{n} messages found': { one: '{n} message trouvé', other: '{n} messages trouvés' },
    '{n} min': '{n} min',
    '{n} or more members': '{n} membres ou plus',
    '{n} others': { one: '{n} autre', other: '{n} autres' },
    '{n} people': { one: '{n} personne', other: '{n} personnes' },
    '{n} photos': { one: 'Photo', other: '{n} photos' },
    '{n} replies': { one: '{n} réponse', other: '{n} réponses' },
    '{n} reported messages': { one: '{n} message signalé', other: '{n} messages signalés' },
    '{n} unread': { one: '{n} non lu', other: '{n} non lus' },
    '{n} videos': { one: 'Vidéo', other: '{n} vidéos' },
    '{n} votes': { one: '{n} vote', other: '{n} votes' },
    '{n}+ members': '{n}+ membres',
    'Name': 'Nom',
    '{name} (encrypted chats)': '{name} (conversations chiffrées)',
    '{name} already has an account here. Is that you?':
        '{name} a déjà un compte ici. Est-ce vous\u00a0?',
    '{name} has reset their encryption, or someone else has taken over their account. Check with them outside Parley.':
        '{name} a réinitialisé son chiffrement, ou quelqu’un a pris le contrôle de son compte. Posez-lui la question en dehors de Parley.',
    '{name} is too large. The maximum file size is {size}.':
        '{name} est trop volumineux. La taille maximale d’un fichier est de {size}.',
    '{name} wants to verify your identity.': '{name} veut vérifier votre identité.',
    '{names} are in a call': { one: '{names} est en appel', other: '{names} sont en appel' },
    '{names} are not in this channel and were not notified.': {
        one: '{names} n’est pas dans ce canal et n’a pas reçu de notification.',
        other: '{names} ne sont pas dans ce canal et n’ont pas reçu de notification.',
    },
    '{names} are typing': {
        one: '{names} est en train d’écrire',
        other: '{names} sont en train d’écrire',
    },
    '{names} joined': '{names} ont rejoint la conversation',
    '{names} replied to an earlier message': '{names}\u00a0: réponse à un message précédent',
    '{name}: {status}': '{name}\u00a0: {status}',
    '{name}: {status}, until {time}': '{name}\u00a0: {status}, jusqu’à {time}',
    '{name} has paused notifications until {time}.':
        '{name} a suspendu ses notifications jusqu’à {time}.',
    '{name} is part of your note, and does not choose who is reminded. You can remind yourself, or a chat that you are in.':
        '{name} fait partie de votre note et ne désigne pas le destinataire du rappel. Vous pouvez créer un rappel pour vous-même ou pour une discussion dont vous faites partie.',
    'Never': 'Jamais',
    'New chat': 'Nouvelle conversation',
    'New direct message': 'Nouveau message direct',
    'New direct messages are end-to-end encrypted if both people are logged in to Parley or have a recovery key.':
        'Les nouveaux messages directs sont chiffrés de bout en bout si les deux personnes sont connectées à Parley ou ont une clé de récupération.',
    'New line': 'Nouvelle ligne',
    'New members can see earlier messages':
        'Les nouveaux membres peuvent voir les messages précédents',
    'New members join these channels. Guests do not.':
        'Les nouveaux membres rejoignent ces canaux, mais pas les invités.',
    'New members of this channel cannot see messages from before they joined.':
        'Les nouveaux membres de ce canal ne peuvent pas voir les messages antérieurs à leur arrivée.',
    'New messages': 'Nouveaux messages',
    'New password (at least {n} characters)': 'Nouveau mot de passe (au moins {n} caractères)',
    'Newest': 'Plus récents',
    'Newest verified backup: {time}': 'Dernière sauvegarde vérifiée : {time}',
    'Next due on {time}. You can change it under Later.':
        'Prochaine fois : {time}. Vous pouvez le modifier dans « Plus tard ».',
    'Next page': 'Page suivante',
    'Next photo': 'Photo suivante',
    'Next: {time}': 'Prochaine fois : {time}',
    'No': 'Non',
    'No active invitations': 'Aucune invitation active',
    'In your browser\u2019s menu, choose Install app or Add to Home screen.':
        'Dans le menu du navigateur, choisissez Installer l’application ou Ajouter à l’écran d’accueil.',
    'Inbox': 'Réception',
    'Thread in {chat}': 'Fil de discussion dans {chat}',
    'Open to see the rest': 'Ouvrir pour voir le reste',
    'Show earlier unread messages': 'Afficher les messages non lus précédents',
    'Mark all chats and threads as read? This cannot be undone.':
        'Marquer toutes les conversations et tous les fils de discussion comme lus\u00a0? Cette action est irréversible.',
    'Recent': 'Récents',
    'Mentions, direct messages, replies and unread channels appear here.':
        'Les mentions, messages directs, réponses et canaux non lus apparaissent ici.',
    'You are all caught up': 'Vous êtes à jour',
    'For you': 'Pour vous',
    'Reactions': 'Réactions',
    'Done: {name}': 'Terminé\u00a0: {name}',
    '{n} left': { one: '{n} restante', many: '{n} restantes', other: '{n} restantes' },
    'Move': 'Naviguer',
    'React': 'Réagir',
    'Reactions to your messages': 'Réactions à vos messages',
    'In the Inbox: next or previous conversation':
        'Dans la boîte de réception\u00a0: conversation suivante ou précédente',
    'In the Inbox: done': 'Dans la boîte de réception\u00a0: terminé',
    'In the Inbox: open the conversation':
        'Dans la boîte de réception\u00a0: ouvrir la conversation',
    'In the Inbox: react': 'Dans la boîte de réception\u00a0: réagir',
    'In the Inbox: reply': 'Dans la boîte de réception\u00a0: répondre',
    'In the Inbox: show earlier messages':
        'Dans la boîte de réception\u00a0: afficher les messages précédents',
    'In the Inbox: undo': 'Dans la boîte de réception\u00a0: annuler',
    'No activity yet': 'Aucune activité pour le moment',
    'No answer.': 'Pas de réponse.',
    'No banned users.': 'Aucun utilisateur banni.',
    'No chats yet.': 'Aucune conversation pour le moment.',
    'no connection': 'pas de connexion',
    'No details': 'Aucun détail',
    'No drafts': 'Aucun brouillon',
    'No messages yet. Say hello.': 'Aucun message pour le moment. Dites bonjour.',
    'No microphone was found.': 'Aucun micro trouvé.',
    'No one else is here yet.': 'Il n’y a personne d’autre pour le moment.',
    'No one named “{name}” was found.':
        'Aucune personne nommée «\u00a0{name}\u00a0» n’a été trouvée.',
    'No open reports.': 'Aucun signalement en attente.',
    'No other device can read your encrypted chats. To read them after you log out, you will need your recovery key or passkey. If you no longer have it, save a new key first.':
        'Aucun autre appareil ne peut lire vos conversations chiffrées. Pour les lire après la déconnexion, il vous faudra votre clé de récupération ou votre clé d’accès. Si vous ne l’avez plus, enregistrez d’abord une nouvelle clé.',
    'No other device is logged in, and you have no recovery key. If you still have a browser where you used encrypted chats, log in there first. Otherwise, reset encryption to start again.':
        'Aucun autre appareil n’est connecté et vous n’avez pas de clé de récupération. S’il vous reste un navigateur où vous avez utilisé les conversations chiffrées, connectez-vous-y d’abord. Sinon, réinitialisez le chiffrement pour repartir de zéro.',
    'No passkey was used. Try again.': 'Aucune clé d’accès n’a été utilisée. Réessayez.',
    'No people found.': 'Aucune personne trouvée.',
    'No pinned messages.': 'Aucun message épinglé.',
    'No problems found.': 'Aucun problème détecté.',
    'No public channels found.': 'Aucun canal public trouvé.',
    'No public channels yet': 'Aucun canal public pour le moment',
    'No results': 'Aucun résultat',
    'No results. “{text}” is not a filter here, so it was searched for as text.':
        'Aucun résultat. «\u00a0{text}\u00a0» n’est pas un filtre ici et a été recherché comme du texte.',
    'No saved messages': 'Aucun message enregistré',
    'No topic yet': 'Aucun sujet pour le moment',
    'No unread messages.': 'Aucun message non lu.',
    'No, create a new account': 'Non, créer un nouveau compte',
    'Not changed: {who}': 'Sans modification\u00a0: {who}',
    'Not completed': 'Non terminée',
    'Not delivered yet': 'Pas encore distribué',
    'Not encrypted': 'Non chiffré',
    'Not everyone has set up encryption. Ask them to open Parley once, then try again.':
        'Certaines personnes n’ont pas configuré le chiffrement. Demandez-leur d’ouvrir Parley une fois, puis réessayez.',
    'Not in this chat': 'Pas dans cette conversation',
    'Not in this channel': 'Pas dans ce canal',
    'Not joined': 'Non membre',
    'Not now': 'Pas maintenant',
    'Not saved. Enter up to 30 short keywords, separated by commas.':
        'Non enregistré. Saisissez jusqu’à 30 mots-clés courts, séparés par des virgules.',
    'Not sent': 'Non envoyé',
    'Not sent: a file is too large.': 'Non envoyé\u00a0: un fichier est trop volumineux.',
    'Not sent: an administrator has muted you until {time}.':
        'Non envoyé\u00a0: un administrateur vous a mis en sourdine jusqu’à {time}.',
    'Not sent: an administrator has muted you.':
        'Non envoyé\u00a0: un administrateur vous a mis en sourdine.',
    'Not sent: it could not be encrypted for {names}. Ask them to open Parley.':
        'Non envoyé\u00a0: le chiffrement pour {names} a échoué. Demandez-leur d’ouvrir Parley.',
    'Not sent: the file is no longer available in this browser. Attach it again.':
        'Non envoyé\u00a0: le fichier n’est plus disponible dans ce navigateur. Joignez-le de nouveau.',
    'Not sent: the identity of {names} has changed.':
        'Non envoyé\u00a0: l’identité de {names} a changé.',
    'Not sent: the message could not be encrypted.':
        'Non envoyé\u00a0: le message n’a pas pu être chiffré.',
    'Not sent: the message is too long.': 'Non envoyé\u00a0: le message est trop long.',
    'Not sent: there is no proof that a member added {names}.':
        'Non envoyé : rien ne prouve qu’un membre a ajouté {names}.',
    'Not sent: the server no longer lists this chat as encrypted, probably after a restore. Try again once the other members have opened Parley, or ask your administrator.':
        'Non envoyé\u00a0: le serveur ne considère plus cette conversation comme chiffrée, sans doute après une restauration. Réessayez quand les autres membres auront ouvert Parley, ou contactez votre administrateur.',
    'Not sent: the server rejected the message.':
        'Non envoyé\u00a0: le serveur a refusé le message.',
    'Not sent: this chat is now encrypted. Try again.':
        'Non envoyé\u00a0: cette conversation est désormais chiffrée. Réessayez.',
    'Not sent: unlock encrypted chats first.':
        'Non envoyé\u00a0: déverrouillez d’abord les conversations chiffrées.',
    'Not sent: {why}.': 'Non envoyé\u00a0: {why}.',
    'Not sent: you are not a member of this chat.':
        'Non envoyé\u00a0: vous n’êtes pas membre de cette conversation.',
    'Not sent: you do not have permission to post here.':
        'Non envoyé\u00a0: vous n’avez pas l’autorisation de publier ici.',
    'Not sent: you have reached your storage limit. Delete some files first.':
        'Non envoyé\u00a0: vous avez atteint votre limite de stockage. Supprimez d’abord des fichiers.',
    'Not set up': 'Non configurée',
    'Not verified': 'Identité non vérifiée',
    'Notes to self': 'Notes pour moi',
    'Nothing': 'Rien',
    'Nothing here yet.': 'Rien pour le moment.',
    'Notifications': 'Notifications',
    'Notifications are not enabled in this browser yet.':
        'Les notifications ne sont pas encore activées dans ce navigateur.',
    'Notifications are working.': 'Les notifications fonctionnent.',
    'Notifications from Parley are blocked. Allow them in your device\u2019s or browser\u2019s settings.':
        'Les notifications de Parley sont bloquées. Autorisez-les dans les paramètres de l’appareil ou du navigateur.',
    'Notifications: do not disturb until {time}':
        'Notifications\u00a0: ne pas déranger jusqu’à {time}',
    'Notify everyone in this channel': 'Notifier tout le monde dans ce canal',
    'Notify me about…': 'M’avertir pour…',
    'Notify members who are online': 'Notifier les membres en ligne',
    'now': 'maintenant',
    'Notify {name}': 'Notifier {name}',
    'Notify now': 'Notifier maintenant',
    'Number of people': 'Nombre de personnes',
    'Numbered list': 'Liste numérotée',
    'Objects': 'Objets',
    'Off': 'Désactivé',
    'Offline': 'Hors ligne',
    'offline': 'hors ligne',
    'OK': 'OK',
    'Older messages are temporarily unavailable.':
        'Les anciens messages sont temporairement indisponibles.',
    'On by default': 'Activé par défaut',
    'On these days': 'Ces jours-là',
    'On vacation': 'En vacances',
    'Once every {n} hours': { one: 'Une fois par heure', other: 'Une fois toutes les {n} heures' },
    'Once every {n} minutes': {
        one: 'Une fois par minute',
        other: 'Une fois toutes les {n} minutes',
    },
    'Once every {n} seconds': {
        one: 'Une fois par seconde',
        other: 'Une fois toutes les {n} secondes',
    },
    'online': 'en ligne',
    'Only admins can post': 'Seuls les administrateurs peuvent publier',
    'Only admins can post here.': 'Seuls les administrateurs peuvent publier ici.',
    'Only admins can use {mention} in a channel this large.':
        'Seuls les administrateurs peuvent utiliser {mention} dans un canal de cette taille.',
    'Only me': 'Moi uniquement',
    'Only on this device': 'Uniquement sur cet appareil',
    'Only people who are added': 'Seules les personnes ajoutées',
    'Only the channel’s admins can turn on encryption.':
        'Seuls les administrateurs du canal peuvent activer le chiffrement.',
    'Only the members can read the messages and files, and hear the calls. Encryption cannot be turned off.':
        'Seuls les membres peuvent lire les messages et les fichiers et entendre les appels. Le chiffrement ne peut pas être désactivé.',
    'Open': 'Ouvrir',
    'Open in authenticator app': 'Ouvrir dans l’application d’authentification',
    'Open Parley from your Home Screen. The setup continues there.':
        'Ouvrez Parley depuis votre écran d’accueil. La configuration s’y poursuit.',
    'Open Parley on a device where you can read encrypted chats, and accept the request there.':
        'Ouvrez Parley sur un appareil où vous pouvez lire les conversations chiffrées, et acceptez-y la demande.',
    'Open unread thread': 'Ouvrir le fil de discussion non lu',
    'operator {who}': 'opérateur {who}',
    'Optional': 'Facultatif',
    'Options, one per line': 'Options, une par ligne',
    'or': 'ou',
    'Or set a password in the settings.': 'Ou définissez un mot de passe dans les paramètres.',
    'Organization': 'Organisation',
    'Organization default ({period})': 'Valeur par défaut de l’organisation ({period})',
    'Organization name': 'Nom de l’organisation',
    'outcome unknown': 'résultat inconnu',
    'Outgoing webhooks': 'Webhooks sortants',
    'owner': 'propriétaire',
    'Page number': 'Numéro de page',
    'Pages': 'Pages',
    'Parley could not be loaded. Try again in a minute.':
        'Impossible de charger Parley. Réessayez dans une minute.',
    'Parley is open somewhere else': 'Parley est ouvert ailleurs',
    'Parley is out of date': 'Parley n’est pas à jour',
    'Parley will log out that device ({name}) and replace your keys, so that nobody can read new messages on it. You keep your message history.':
        'Parley déconnectera cet appareil ({name}) et remplacera vos clés, afin que personne ne puisse y lire les nouveaux messages. Vous conservez votre historique.',
    'Passkey {n}': 'Clé d’accès {n}',
    'Passkeys': 'Clés d’accès',
    'Password': 'Mot de passe',
    'Password (at least {n} characters)': 'Mot de passe (au moins {n} caractères)',
    'Paste the invitation or login link that you were given.':
        'Collez le lien d’invitation ou de connexion que vous avez reçu.',
    'Pause': 'Mettre en pause',
    'Paused': 'En pause',
    'People': 'Personnes',
    'People and gestures': 'Personnes et gestes',
    'People in their channels': 'Personnes de leurs canaux',
    'Photo: {name}': 'Photo\u00a0: {name}',
    'Photos': 'Photos',
    'Photos and files': 'Photos et fichiers',
    'Permissions': 'Autorisations',
    'Pin': 'Épingler',
    'Pin to top': 'Épingler en haut',
    'Pinned': 'Épinglés',
    'pinned': 'épinglé',
    'pinned by {who}, {time}': 'épinglé par {who}, {time}',
    'pinned by you, {time}': 'épinglé par vous, {time}',
    'Pinned messages': 'Messages épinglés',
    'Plain text': 'Texte brut',
    'Play': 'Lire',
    'Play a sound for new messages in this browser':
        'Émettre un son pour les nouveaux messages dans ce navigateur',
    'Playback position': 'Position de lecture',
    'Playback speed': 'Vitesse de lecture',
    'Point the camera at the QR code on the other device.':
        'Dirigez la caméra vers le code QR de l’autre appareil.',
    'Polls do not work in an encrypted chat.':
        'Les sondages ne fonctionnent pas dans une discussion chiffrée.',
    'Post only': 'Publier uniquement',
    'Posted in {on}': 'A publié dans {on}',
    'Previous or next chat': 'Conversation précédente ou suivante',
    'Previous or next unread chat': 'Conversation non lue précédente ou suivante',
    'Previous page': 'Page précédente',
    'Previous photo': 'Photo précédente',
    'Private': 'Privé',
    'Private channel': 'Canal privé',
    'Private channels are visible only to their members.':
        'Les canaux privés ne sont visibles que par leurs membres.',
    'Profile': 'Profil',
    'Protect your account with a code from an authenticator app, in addition to your password.':
        'Protégez votre compte avec le code d’une application d’authentification, en plus de votre mot de passe.',
    'Public': 'Public',
    'Public channel': 'Canal public',
    'Push notifications show': 'Contenu des notifications push',
    'QR code': 'Code QR',
    'Question': 'Question',
    'Quiet all day on': 'Jours de silence',
    'Quiet hours': 'Heures de silence',
    'Quote message': 'Citer le message',
    'React with another emoji': 'Réagir avec un autre émoji',
    'React with {emoji}': 'Réagir avec {emoji}',
    'Reactions and pins': 'Réactions et messages épinglés',
    'Reactivate': 'Réactiver',
    'Reactivated {on}': 'A réactivé {on}',
    'Read': 'Lu',
    'read by {n} of {all}': 'lu par {n} sur {all}',
    'Read and post': 'Lire et publier',
    'Read by {n} of {all}.': 'Lu par {n} sur {all}.',
    'Read by {n} of the first {all} members.': 'Lu par {n} des {all} premiers membres.',
    'Deleted the stream {on}': 'A supprimé le flux {on}',
    'Read {on}': 'A lu {on}',
    'Read receipts': 'Confirmations de lecture',
    'read-only': 'lecture seule',
    'Recently deleted': 'Supprimés récemment',
    'Recently used': 'Utilisés récemment',
    'Recovery code': 'Code de récupération',
    'Recovery codes': 'Codes de récupération',
    'Recovery key': 'Clé de récupération',
    'Reload': 'Recharger',
    'Remove': 'Retirer',
    'Remove admin role': 'Retirer le rôle d’administrateur',
    'Remove authenticator app': 'Supprimer l’application d’authentification',
    'Remove filter: {filter}': 'Retirer le filtre\u00a0: {filter}',
    'Remove from saved': 'Retirer des messages enregistrés',
    'Remove from section': 'Retirer de la section',
    'Remove logo': 'Supprimer le logo',
    'Remove {name}': 'Retirer {name}',
    'Remove {name}? It will stop working in all channels.':
        'Retirer {name}\u00a0? Cette intégration cessera de fonctionner dans tous les canaux.',
    'Remove my data from this browser': 'Supprimer mes données de ce navigateur',
    'Remove photo': 'Supprimer la photo',
    'Remove preview': 'Retirer l’aperçu',
    'Remove quote': 'Retirer la citation',
    'Remove this bot': 'Retirer ce bot',
    'Remove {who} from the channel and prevent them from rejoining?':
        'Retirer {who} du canal et l’empêcher de le rejoindre à nouveau\u00a0?',
    'Remove {who} from the channel?': 'Retirer {who} du canal\u00a0?',
    'Remove {who}? Its token will be revoked and it will leave all its channels.':
        'Retirer {who}\u00a0? Son jeton sera révoqué et ce bot quittera tous ses canaux.',
    'Removed a passkey': 'A supprimé une clé d’accès',
    'Removed from saved': 'Retiré des messages enregistrés',
    'Removed {on}': 'A retiré {on}',
    'Made {on} private': 'A rendu {on} privé',
    'Removed {on} from {how}': 'A retiré {on} de {how}',
    'Removed {on} from the cluster': 'A retiré {on} du cluster',
    'Removed the command /{how} from {on}': 'A retiré la commande /{how} de {on}',
    'Removed their authenticator app': 'A supprimé son application d’authentification',
    'Rename': 'Renommer',
    'Repeat': 'Répéter',
    'Replace': 'Remplacer',
    'Replace keys': 'Remplacer les clés',
    'Replaced {on}': 'A remplacé {on}',
    'Replied in a thread': 'A répondu dans un fil de discussion',
    'Replies in threads': 'Réponses dans les fils de discussion',
    'Reply': 'Répondre',
    'Reply in thread': 'Répondre dans un fil de discussion',
    'Reply not sent': 'Réponse non envoyée',
    'Reply not sent yet. Open Parley to send it.':
        'Réponse pas encore envoyée. Ouvrez Parley pour l’envoyer.',
    'Reply…': 'Répondre…',
    'Report': 'Signaler',
    'Report as lost or stolen': 'Signaler comme perdu ou volé',
    'Report sent to the administrators.': 'Signalement envoyé aux administrateurs.',
    'Report this message': 'Signaler ce message',
    'Reported messages': 'Messages signalés',
    'Reports': 'Signalements',
    'Report…': 'Signaler…',
    'Request URL': 'URL de requête',
    'Required for administrators': 'Obligatoire pour les administrateurs',
    'Required for everyone': 'Obligatoire pour tous',
    'Resend welcome email': 'Renvoyer l’e-mail de bienvenue',
    'Reset encryption': 'Réinitialiser le chiffrement',
    'Reset password': 'Réinitialiser le mot de passe',
    'Reset password for {who}': 'Réinitialiser le mot de passe de {who}',
    'Reset their encryption keys': 'A réinitialisé ses clés de chiffrement',
    'Restored {on} from a backup': 'A restauré {on} depuis une sauvegarde',
    'Restored the backup from {how}': 'A restauré la sauvegarde du {how}',
    'Resume': 'Reprendre',
    'Resume notifications': 'Reprendre les notifications',
    'Retention in channels': 'Conservation dans les canaux',
    'Retention in direct messages': 'Conservation dans les messages directs',
    'Retry': 'Réessayer',
    'Review devices': 'Vérifier les appareils',
    'Review the warning in the encrypted chat first.':
        'Consultez d’abord l’avertissement dans la conversation chiffrée.',
    'Revoke': 'Révoquer',
    'Accepted an invitation to {on}': 'A accepté une invitation à {on}',
    'Revoked an invitation to {on}': 'A révoqué une invitation à {on}',
    'Added {on} to the user group {how}': 'A ajouté {on} au groupe d’utilisateurs {how}',
    'Removed {on} from the user group {how}': 'A retiré {on} du groupe d’utilisateurs {how}',
    'Revoked an invitation': 'A révoqué une invitation',
    'Revoked the certificates of {on}': 'A révoqué les certificats de {on}',
    'Ringing…': 'Appel en cours…',
    'Role': 'Rôle',
    'Role: {role}': 'Rôle\u00a0: {role}',
    'Sample data': 'Données d’exemple',
    'Save': 'Enregistrer',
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
    'Saving also removes the passkeys that you added during other logins.':
        'L’enregistrement retire aussi les clés d’accès que vous avez ajoutées lors d’autres sessions.',
    'Saving will log you out of other browsers.':
        'L’enregistrement déconnectera les autres navigateurs.',
    'Scan a QR code to log in on your phone.':
        'Scannez un code QR pour vous connecter sur votre téléphone.',
    'Scan QR code': 'Scanner le code QR',
    'Scan this code with your phone\u2019s camera. It works once, for 2 minutes.':
        'Scannez ce code avec l’appareil photo de votre téléphone. Il est valable une fois, pendant 2 minutes.',
    'Scan this QR code with an authenticator app, or enter the key in the app. Then enter the code that the app shows.':
        'Scannez ce code QR avec une application d’authentification, ou saisissez-y la clé. Saisissez ensuite le code qu’elle affiche.',
    'Search': 'Rechercher',
    'Search by name': 'Rechercher par nom',
    'Search by name or email': 'Rechercher par nom ou e-mail',
    'Search channels': 'Rechercher des canaux',
    'Search channels, people and messages': 'Rechercher des canaux, des personnes et des messages',
    'Search chats': 'Rechercher des conversations',
    'Search emoji': 'Rechercher un émoji',
    'Search encrypted chats too': 'Rechercher aussi dans les conversations chiffrées',
    'Search in this chat': 'Rechercher dans cette conversation',
    'Search messages': 'Rechercher des messages',
    'Search messages for “{text}”': 'Rechercher «\u00a0{text}\u00a0» dans les messages',
    'Search people': 'Rechercher des personnes',
    'Search them too': 'Y rechercher aussi',
    'Search tips': 'Astuces de recherche',
    'Searching on this device…': 'Recherche sur cet appareil…',
    'Searching…': 'Recherche…',
    'Section name': 'Nom de la section',
    'Select a chat or start a new one.': 'Sélectionnez une conversation ou démarrez-en une.',
    'Select all shown': 'Sélectionner toutes les lignes affichées',
    'Select {name}': 'Sélectionner {name}',
    'Selected: {n}': 'Sélection\u00a0: {n}',
    'Semicolon': 'Point-virgule',
    'Send': 'Envoyer',
    'Send a direct message': 'Envoyer un message direct',
    'Send a meeting link': 'Envoyer un lien de réunion',
    'Send a message': 'Envoyer un message',
    'Send only to the thread': 'Envoyer uniquement dans le fil',
    'Send photos at full size': 'Envoyer les photos en taille d’origine',
    'Send reset link': 'Envoyer le lien de réinitialisation',
    'Send this link to your colleagues. Up to {uses} people can join with it in the next {days} days.':
        'Envoyez ce lien à vos collègues. Jusqu’à {uses} personnes peuvent l’utiliser dans les {days} prochains jours.',
    'Send welcome email': 'Envoyer l’e-mail de bienvenue',
    'Send welcome emails': 'Envoyer les e-mails de bienvenue',
    'Sender and message': 'Expéditeur et message',
    'Sender only': 'Expéditeur uniquement',
    'Sending': 'Envoi en cours',
    'Sending failed': 'Échec de l’envoi',
    'Sent': 'Envoyé',
    'Sent a welcome email to {on}': 'A envoyé un e-mail de bienvenue à {on}',
    'Sent before the sender reset their encryption':
        'Envoyé avant que l’expéditeur ne réinitialise son chiffrement',
    '{sent} of {size}': '{sent} sur {size}',
    'Set a password to log in elsewhere': 'Définissez un mot de passe pour vous connecter ailleurs',
    'Set a username and password first, or you will not be able to log back in.':
        'Définissez d’abord un nom d’utilisateur et un mot de passe, sinon vous ne pourrez pas vous reconnecter.',
    'Set a username and password first, or you will not be able to log back in. You can also close this dialog and add a passkey in Settings.':
        'Définissez d’abord un nom d’utilisateur et un mot de passe, sinon vous ne pourrez pas vous reconnecter. Vous pouvez aussi fermer cette fenêtre et ajouter une clé d’accès dans les paramètres.',
    'Set default notifications: {how}': 'A défini les notifications par défaut\u00a0: {how}',
    'Set end-to-end encryption: {how}': 'A configuré le chiffrement de bout en bout\u00a0: {how}',
    'Set notification content: {how}': 'A défini le contenu des notifications\u00a0: {how}',
    'Set the retention policy for all chats: {how}':
        'A défini la politique de conservation de toutes les conversations\u00a0: {how}',
    'Set the retention policy for {on}: {how}':
        'A défini la politique de conservation pour {on}\u00a0: {how}',
    'Set up': 'Configurer',
    'Set up an authenticator app': 'Configurer une application d’authentification',
    'Set up an authenticator app for their account':
        'A configuré une application d’authentification pour son compte',
    'Set up this device': 'Configurer cet appareil',
    'Set up your organization': 'Configurez votre organisation',
    'Set who needs two-factor authentication: {how}':
        'A défini qui doit utiliser l’authentification à deux facteurs\u00a0: {how}',
    'Settings': 'Paramètres',
    'Share earlier messages': 'Partager les messages précédents',
    'Share earlier messages with them': 'Partager les messages précédents avec ces personnes',
    'Share screen': 'Partager l’écran',
    'Share to a chat': 'Partager dans une conversation',
    'Sharing your key with the members…': 'Partage de votre clé avec les membres…',
    'Show all': 'Tout afficher',
    'Show formatting as you type': 'Afficher la mise en forme pendant la saisie',
    'Show keyboard shortcuts': 'Afficher les raccourcis clavier',
    'Show message': 'Afficher le message',
    'Show more': 'Afficher plus',
    'Show my local time ({zone})': 'Afficher mon heure locale ({zone})',
    'Show older': 'Afficher les plus anciens',
    'Show only unread': 'Afficher uniquement les non-lus',
    'Show QR code': 'Afficher le code QR',
    'No person or channel matches “{name}”.':
        'Aucune personne ni aucun canal ne correspond à « {name} ».',
    'Showing the best {n}': 'Affichage des {n} plus pertinents',
    'Showing the latest {n}': 'Affichage des {n} plus récents',
    'Sign-ups': 'Inscriptions',
    'Signed up': 'A créé son compte',
    'Signed up, invited by {on}': 'A créé son compte sur invitation de {on}',
    'Signing secret': 'Secret de signature',
    'Single sign-on': 'Authentification unique',
    'Single sign-on may ask for your new password once.':
        'L’authentification unique peut vous demander une fois votre nouveau mot de passe.',
    'Single sign-on failed. Contact your administrator.':
        'L’authentification unique a échoué. Contactez votre administrateur.',
    'Skin tone': 'Couleur de peau',
    'Skip': 'Passer',
    'Slash commands': 'Commandes slash',
    'Slow mode': 'Mode lent',
    'Slow mode: you can post again in {time}.':
        'Mode lent\u00a0: vous pourrez de nouveau publier dans {time}.',
    'Smileys and emotion': 'Smileys et émotions',
    'Some messages may be missing because indexing is not complete yet.':
        'Il peut manquer des messages, car l’indexation n’est pas encore terminée.',
    'someone': 'quelqu’un',
    'someone else': 'quelqu’un d’autre',
    'Someone else is uploading an emoji. Try again.':
        'Quelqu’un d’autre est en train d’importer un emoji. Réessayez.',
    'Something went wrong: {why}': 'Une erreur s’est produite\u00a0: {why}',
    'Sort by': 'Trier par',
    'Start chat': 'Démarrer la conversation',
    'Start date and time': 'Date et heure de début',
    'Start video call': 'Démarrer un appel vidéo',
    'Starting encryption…': 'Démarrage du chiffrement…',
    'Status': 'Statut',
    'Stay logged in as {who}': 'Garder la session de {who}',
    'Strikethrough': 'Barré',
    'Suggestions': 'Suggestions',
    'Suspended': 'Suspendu',
    'suspended': 'suspendu',
    'Symbols': 'Symboles',
    'Tab character': 'Tabulation',
    'Take ownership': 'Devenir propriétaire',
    'Take ownership of {who}? It will run under your account, with a new secret.':
        'Devenir propriétaire de {who}\u00a0? Ce bot fonctionnera sous votre compte, avec un nouveau secret.',
    'Tap Share in the browser\u2019s toolbar or menu.':
        'Touchez Partager dans la barre d’outils ou le menu du navigateur.',
    'Text encoding': 'Encodage du texte',
    'That is not a Parley link.': 'Ce n’est pas un lien Parley.',
    'That is too much to share at once. The limit is 10 files and 100 MB.':
        'C’est trop pour un seul partage. La limite est de 10 fichiers et 100 Mo.',
    'That login attempt has expired or was already used. Log in again.':
        'Cette tentative de connexion a expiré ou a déjà été utilisée. Reconnectez-vous.',
    'That single sign-on account is already linked to another user.':
        'Ce compte d’authentification unique est déjà associé à un autre utilisateur.',
    'That username or email is taken. If it is yours, log in.':
        'Ce nom d’utilisateur ou cet e-mail est déjà utilisé. Si c’est le vôtre, connectez-vous.',
    'The call could not be encrypted. Open the chat to see why.':
        'L’appel n’a pas pu être chiffré. Ouvrez la conversation pour savoir pourquoi.',
    'The call could not connect. Your network may need a relay (TURN) server. Contact your administrator.':
        'Impossible d’établir l’appel. Votre réseau a peut-être besoin d’un serveur relais (TURN). Contactez votre administrateur.',
    'The call with {who} was blocked because it is not securely encrypted.':
        'L’appel avec {who} a été bloqué, car il n’est pas chiffré de façon sûre.',
    'The camera is not available. Scan with the other device, or compare emoji.':
        'La caméra est indisponible. Scannez avec l’autre appareil, ou comparez des émojis.',
    'The clock on this server or at your single sign-on provider is wrong. Contact your administrator.':
        'L’horloge de ce serveur ou de votre fournisseur d’authentification unique n’est pas à l’heure. Contactez votre administrateur.',
    'The codes did not match, so nothing was verified. Someone may be intercepting the connection. If this happens again, tell your administrator.':
        'Les codes ne correspondent pas, rien n’a donc été vérifié. Quelqu’un intercepte peut-être la connexion. Si cela se reproduit, contactez votre administrateur.',
    'The connection was lost.': 'La connexion a été perdue.',
    'The identity of {names} has changed since you verified it. Someone else may be using the account.':
        'L’identité de {names} a changé depuis votre vérification. Quelqu’un d’autre utilise peut-être le compte.',
    'The identity of {names} has changed. This happens when someone resets their encryption.':
        'L’identité de {names} a changé. Cela arrive quand une personne réinitialise son chiffrement.',
    'The key to this message never reached you, or was lost when the server was restored. Ask the sender to send it again.':
        'La clé de ce message ne vous est jamais parvenue, ou a été perdue lors de la restauration du serveur. Demandez à l’expéditeur de le renvoyer.',
    'The link can be used once and expires {time}.':
        'Le lien ne peut être utilisé qu’une fois. Expiration\u00a0: {time}.',
    'The link you opened is invalid. Ask for a new one.':
        'Le lien que vous avez ouvert n’est pas valable. Demandez-en un nouveau.',
    'The login was canceled on the phone.': 'La connexion a été annulée sur le téléphone.',
    'The login was denied.': 'La connexion a été refusée.',
    'The meeting is on another service, without the end-to-end encryption of this chat.':
        'La réunion a lieu sur un autre service, hors du chiffrement de bout en bout de cette conversation.',
    'The meeting link could not be sent.': 'Le lien de réunion n’a pas pu être envoyé.',
    'The message is encrypted. This text comes from the reporter and cannot be verified.':
        'Le message est chiffré. Ce texte provient de l’auteur du signalement et ne peut pas être vérifié.',
    'The new secret is shown only once. Copy it into the program that uses it.':
        'Le nouveau secret ne s’affiche qu’une fois. Copiez-le dans le programme qui l’utilise.',
    'The password does not change. If they have none, send them a password reset link afterward.':
        'Le mot de passe ne change pas. Si la personne n’en a pas, envoyez-lui ensuite un lien de réinitialisation.',
    'The request was declined.': 'La demande a été refusée.',
    'The sender’s identity has changed': 'L’identité de l’expéditeur a changé',
    'The series has stopped. Save it again to resume it.':
        'La série est arrêtée. Enregistrez-la de nouveau pour la reprendre.',
    'The server cannot handle this request right now. Try again in a moment.':
        'Le serveur ne peut pas traiter cette demande pour le moment. Réessayez dans un instant.',
    'The server could not deliver to your push service. Contact your administrator.':
        'Le serveur n’a pas pu la remettre à votre service push. Contactez votre administrateur.',
    'The server is busy.': 'Le serveur est occupé.',
    'The server is not responding. Try again in a moment.':
        'Le serveur ne répond pas. Réessayez dans un instant.',
    'The server is out of storage space. Retrying…':
        'Le serveur n’a plus d’espace de stockage. Nouvelle tentative…',
    'The server is running a newer version. Reload the page.':
        'Le serveur utilise une version plus récente. Rechargez la page.',
    'The server will learn which message you open.': 'Le serveur saura quel message vous ouvrez.',
    'The server’s settings have changed. Reload the page.':
        'Les paramètres du serveur ont changé. Rechargez la page.',
    'The stored keys do not match your account, so they were not used.':
        'Les clés enregistrées ne correspondent pas à votre compte et n’ont donc pas été utilisées.',
    'The verification failed. Check the connection on both devices.':
        'La vérification a échoué. Vérifiez la connexion des deux appareils.',
    'The verification timed out.': 'Le délai de vérification a expiré.',
    'The verification was canceled on the other device.':
        'La vérification a été annulée sur l’autre appareil.',
    'The viewer could not be loaded. Try again later.':
        'Impossible de charger la visionneuse. Réessayez plus tard.',
    'Theme': 'Thème',
    'There are more messages for you.': 'Il y a d’autres messages pour vous.',
    'There are more results. Add words to narrow your search.':
        'Il y a d’autres résultats. Ajoutez des mots pour affiner la recherche.',
    'There are no messages on or after this date.':
        'Il n’y a aucun message à partir de cette date.',
    'There is nobody left to email.': 'Il ne reste personne à qui écrire.',
    'There is not enough browser storage for these files. Keep this page open until they are sent.':
        'L’espace de stockage du navigateur est insuffisant pour ces fichiers. Laissez cette page ouverte jusqu’à leur envoi.',
    'There is not enough browser storage to save this message until it is sent.':
        'L’espace de stockage du navigateur est insuffisant pour conserver ce message jusqu’à son envoi.',
    'These messages cannot be read, because encryption did not start in this browser.':
        'Ces messages sont illisibles, car le chiffrement n’a pas démarré dans ce navigateur.',
    'These times are in the time zone {zone}.': 'Ces heures sont dans le fuseau horaire {zone}.',
    'They are on another call.': 'Cette personne est déjà en communication.',
    'They cannot talk right now.': 'Cette personne ne peut pas répondre pour le moment.',
    'They do not match': 'Ils sont différents',
    'They match': 'Ils sont identiques',
    'This account has been deactivated.': 'Ce compte a été désactivé.',
    'This blocks {n} people until they set up or use two-factor authentication: {names}': {
        one: '{n} personne sera bloquée jusqu’à ce qu’elle configure ou utilise l’authentification à deux facteurs\u00a0: {names}',
        other: '{n} personnes seront bloquées jusqu’à ce qu’elles configurent ou utilisent l’authentification à deux facteurs\u00a0: {names}',
    },
    'This browser': 'Ce navigateur',
    'This browser cannot play this file.': 'Ce navigateur ne peut pas lire ce fichier.',
    'This browser cannot store your encryption keys. Allow site data for Parley, leave private browsing or free up disk space, then reload the page.':
        'Ce navigateur ne peut pas enregistrer vos clés de chiffrement. Autorisez les données de site pour Parley, quittez la navigation privée ou libérez de l’espace, puis rechargez la page.',
    'This browser could not reach its push service. Try again later.':
        'Ce navigateur n’a pas pu joindre son service push. Réessayez plus tard.',
    'This browser does not support notifications.':
        'Ce navigateur ne prend pas en charge les notifications.',
    'This browser is blocking notifications from Parley. Allow them in your browser settings.':
        'Ce navigateur bloque les notifications de Parley. Autorisez-les dans les paramètres du navigateur.',
    'This browser is blocking storage for this site. Allow cookies and site data, then reload the page.':
        'Ce navigateur bloque le stockage pour ce site. Autorisez les cookies et les données de site, puis rechargez la page.',
    'This browser is too old for encrypted chats. Update it or use another one.':
        'Ce navigateur est trop ancien pour les conversations chiffrées. Mettez-le à jour ou utilisez-en un autre.',
    'This browser is too old. Parley requires at least Chrome 110, Edge 110, Firefox 115 or Safari 16.4.':
        'Ce navigateur est trop ancien. Parley nécessite au minimum Chrome 110, Edge 110, Firefox 115 ou Safari 16.4.',
    'This browser notifies you of new messages when you are not looking at Parley.':
        'Ce navigateur vous avertit des nouveaux messages quand vous ne regardez pas Parley.',
    'This browser\u2019s subscription had expired. Try again to renew it.':
        'L’abonnement de ce navigateur avait expiré. Réessayez pour le renouveler.',
    'This browser’s data was restored or copied, so it was set up as a new device. If you did not do that, review your devices.':
        'Les données de ce navigateur ont été restaurées ou copiées, il a donc été configuré comme un nouvel appareil. Si ce n’était pas vous, vérifiez vos appareils.',
    'This call is full.': 'Cet appel est complet.',
    'This call is full. Send a link to a larger meeting to everyone in this chat?':
        'Cet appel est complet. Envoyer à tous les membres de cette conversation un lien vers une réunion plus grande ?',
    'This chat has unread messages for you. Mark them as read?':
        'Cette conversation contient des messages non lus pour vous. Les marquer comme lus\u00a0?',
    'This chat is encrypted. The report includes the text of this message, but no other messages and no files.':
        'Cette conversation est chiffrée. Le signalement contient le texte de ce message, mais aucun autre message ni aucun fichier.',
    'Your messages are waiting, because this chat cannot be encrypted ({why}).':
        'Vos messages sont en attente, car cette conversation ne peut pas être chiffrée ({why}).',
    'Your messages will be sent once encryption is set up for {names}.':
        'Vos messages seront envoyés dès que le chiffrement sera configuré pour {names}.',
    'This chat is not encrypted, because encryption is not set up for {names}.':
        'Cette conversation n’est pas chiffrée, car le chiffrement n’est pas configuré pour {names}.',
    'This code is incorrect or has already been used.':
        'Ce code est incorrect ou a déjà été utilisé.',
    'This device already has a passkey.': 'Cet appareil possède déjà une clé d’accès.',
    'This device can now read your encrypted chats.':
        'Cet appareil peut désormais lire vos conversations chiffrées.',
    'This device can read your encrypted chats.':
        'Cet appareil peut lire vos conversations chiffrées.',
    'This device cannot confirm that a member added {names} to this chat. If you accept, they can read what you send.':
        'Cet appareil ne peut pas confirmer qu’un membre a ajouté {names} à cette conversation. Si vous acceptez, ces personnes pourront lire ce que vous envoyez.',
    'This device cannot read your encrypted chats yet.':
        'Cet appareil ne peut pas encore lire vos conversations chiffrées.',
    'This device has been blocked': 'Cet appareil a été bloqué',
    'This image cannot be read. Choose a PNG, JPEG or WebP file.':
        'Cette image est illisible. Choisissez un fichier PNG, JPEG ou WebP.',
    'This invitation has expired or has already been used. Ask for a new link.':
        'Cette invitation a expiré ou a déjà été utilisée. Demandez un nouveau lien.',
    'This invitation is no longer valid': 'Cette invitation n’est plus valable',
    'This is not available in an encrypted chat.':
        'Cette fonction n’est pas disponible dans une conversation chiffrée.',
    'This is not the key that was shown. Go back and save it again.':
        'Ce n’est pas la clé affichée. Revenez en arrière et enregistrez-la de nouveau.',
    'This is not the QR code of this verification.':
        'Ce n’est pas le code QR de cette vérification.',
    'This is passkey {n}.': 'C’est la clé d’accès {n}.',
    'This is the beginning of {channel}.': 'Ceci est le début de {channel}.',
    'This is too long.': 'Ce texte est trop long.',
    'This link has expired or has already been used. Ask for a new one.':
        'Ce lien a expiré ou a déjà été utilisé. Demandez-en un nouveau.',
    'This link is no longer valid': 'Ce lien n’est plus valable',
    'This message cannot be changed here. It may be waiting in another tab.':
        'Ce message ne peut pas être modifié ici. Il est peut-être en attente dans un autre onglet.',
    'This message cannot be shown': 'Impossible d’afficher ce message',
    'This message has been deleted.': 'Ce message a été supprimé.',
    'This message has changed. Check it, and try again.':
        'Ce message a changé. Vérifiez-le, puis réessayez.',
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
        'Ce message est trop long. Divisez-le en messages plus courts.',
    'This message was deleted': 'Ce message a été supprimé',
    'This message was deleted, or you can no longer see it.':
        'Ce message a été supprimé, ou vous n’y avez plus accès.',
    'This message was deleted, or you do not have access to it.':
        'Ce message a été supprimé, ou vous n’y avez pas accès.',
    'This name is already taken. Choose another one.':
        'Ce nom est déjà utilisé. Choisissez-en un autre.',
    'This name is empty or too long. Choose another one.':
        'Ce nom est vide ou trop long. Choisissez-en un autre.',
    'This passkey cannot unlock your encrypted chats. Use another passkey or method.':
        'Cette clé d’accès ne peut pas déverrouiller vos conversations chiffrées. Utilisez une autre clé d’accès ou une autre méthode.',
    'This passkey does not match an account, or the request timed out. Try again.':
        'Cette clé d’accès ne correspond à aucun compte, ou la demande a expiré. Réessayez.',
    'This passkey only unlocks encrypted chats. Use another way to log in.':
        'Cette clé d’accès ne déverrouille que les conversations chiffrées. Connectez-vous autrement.',
    'This passkey or browser cannot protect encryption keys. Use a recovery key instead.':
        'Cette clé d’accès ou ce navigateur ne peut pas protéger de clés de chiffrement. Utilisez plutôt une clé de récupération.',
    'This password is too easy to guess. Choose another one.':
        'Ce mot de passe est trop facile à deviner. Choisissez-en un autre.',
    'This permanently erases the messages, files and account of {who}. It cannot be undone.':
        'Les messages, les fichiers et le compte de {who} seront effacés définitivement. Cette action est irréversible.',
    'This QR code was denied, has expired or was already used. Scan a new one.':
        'Ce code QR a été refusé, a expiré ou a déjà servi. Scannez-en un nouveau.',
    'This recovery key is incorrect. Check it for typos, or use your newest key.':
        'Cette clé de récupération est incorrecte. Vérifiez la saisie, ou utilisez votre clé la plus récente.',
    'This replaces the login of {name} in this browser.':
        'Cela remplace la connexion de {name} dans ce navigateur.',
    'This request was withdrawn, or answered in another tab or on another device.':
        'Cette demande a été retirée, ou traitée dans un autre onglet ou sur un autre appareil.',
    'This saves the messages as a text file, which is not encrypted. Attachments are not included.':
        'Les messages sont enregistrés dans un fichier texte non chiffré. Les pièces jointes ne sont pas incluses.',
    'This server cannot send email. Ask its operator to set up email first.':
        'Ce serveur ne peut pas envoyer d’e-mails. Demandez d’abord à son opérateur de configurer l’envoi.',
    'This user group was deleted, or you cannot see it.':
        'Ce groupe d’utilisateurs a été supprimé, ou vous ne pouvez pas le voir.',
    'This will log you out of other browsers.': 'Les autres navigateurs seront déconnectés.',
    'This would block you. First set up an authenticator app, or log in with a passkey.':
        'Cela vous bloquerait. Configurez d’abord une application d’authentification ou connectez-vous avec une clé d’accès.',
    'Thread': 'Fil de discussion',
    '{time} local time': '{time}, heure locale',
    '{time}, by {who}': '{time}, par {who}',
    '{time}, by {who}: {why}': '{time}, par {who}\u00a0: {why}',
    'Time zone': 'Fuseau horaire',
    'To': 'À',
    'To (one or more people)': 'À (une ou plusieurs personnes)',
    'To confirm that it is you, log in again, then repeat this within 10 minutes.':
        'Pour confirmer votre identité, reconnectez-vous, puis recommencez dans les 10 minutes.',
    'To confirm, type {name}': 'Pour confirmer, saisissez {name}',
    'To continue, open a new login link or paste it here. Your unsent messages are still saved in this browser.':
        'Pour continuer, ouvrez un nouveau lien de connexion ou collez-le ici. Vos messages non envoyés sont toujours enregistrés dans ce navigateur.',
    'to {group}': 'dans {group}',
    'To save one of your channels as a text file, use the Channels tab. An operator can export everything with this command:':
        'Pour enregistrer l’un de vos canaux dans un fichier texte, utilisez l’onglet Canaux. Un opérateur peut tout exporter avec cette commande\u00a0:',
    'to {who}': 'à {who}',
    'Today': 'Aujourd’hui',
    'Token': 'Jeton',
    'Token valid until {time}': 'Jeton valide jusqu’à {time}',
    'Token lifetime': 'Durée de validité du jeton',
    'tomorrow, {time}': 'demain à {time}',
    'Too many attempts. Try again in {n} minutes.': {
        one: 'Trop de tentatives. Réessayez dans {n} minute.',
        other: 'Trop de tentatives. Réessayez dans {n} minutes.',
    },
    'Too many attempts. Try again in {n} seconds.': {
        one: 'Trop de tentatives. Réessayez dans {n} seconde.',
        other: 'Trop de tentatives. Réessayez dans {n} secondes.',
    },
    'Too many earlier messages were shared with you, so some cannot be read.':
        'Trop de messages précédents ont été partagés avec vous\u00a0: certains sont donc illisibles.',
    'Too many messages are waiting to be sent. Try again once you are connected.':
        'Trop de messages sont en attente d’envoi. Réessayez une fois la connexion rétablie.',
    'Too many people are logging in right now. Try again.':
        'Trop de personnes se connectent en ce moment. Réessayez.',
    'Took ownership of {on}': 'A pris la propriété de {on}',
    'Topic': 'Sujet',
    'Topic (optional)': 'Sujet (facultatif)',
    'Traced requests from {on}': 'A tracé les requêtes de {on}',
    'Transfer ownership of this channel to {who}?':
        'Transférer la propriété de ce canal à {who}\u00a0?',
    'Transfer ownership of this channel to {who}? You will become an admin.':
        'Transférer la propriété de ce canal à {who}\u00a0? Vous deviendrez administrateur.',
    'Transferred ownership of {on} {how}': 'A transféré la propriété de {on}\u00a0: {how}',
    'Translations were made by a language model and have not been reviewed by native speakers.':
        'Les traductions ont été réalisées par un modèle de langage et n’ont pas été relues par des locuteurs natifs.',
    'Travel and places': 'Voyages et lieux',
    'Try again': 'Réessayer',
    'Turn on': 'Activer',
    'To set a reminder, type a time and a note. To see your reminders, type {command}.':
        'Pour créer un rappel, saisissez une heure et une note. Pour voir vos rappels, saisissez {command}.',
    'Turn on encryption…': 'Activer le chiffrement…',
    'Turn on end-to-end encryption? Only the members will be able to read new messages. It cannot be turned off. Link previews, webhooks, commands and invitation links will stop working in this chat.':
        'Activer le chiffrement de bout en bout\u00a0? Seuls les membres pourront lire les nouveaux messages. Il ne pourra pas être désactivé. Les aperçus de liens, les webhooks, les commandes et les liens d’invitation ne fonctionneront plus dans cette conversation.',
    'Turn on notifications': 'Activer les notifications',
    'Two options are the same.': 'Deux options sont identiques.',
    'Two-factor authentication': 'Authentification à deux facteurs',
    'Two-factor authentication is now on.':
        'L’authentification à deux facteurs est maintenant activée.',
    'Two-factor authentication is on. When you log in with your password, you also need a code from your authenticator app.':
        'L’authentification à deux facteurs est activée. Pour vous connecter avec votre mot de passe, il faut aussi un code de votre application d’authentification.',
    'Type a few words, or choose a filter.': 'Saisissez quelques mots ou choisissez un filtre.',
    'typing': 'en train d’écrire',
    'typing…': 'écrit…',
    'Unarchive channel': 'Désarchiver le canal',
    'Unarchived {on}': 'A désarchivé {on}',
    'Unavailable channel': 'Canal indisponible',
    'Unban': 'Lever le bannissement',
    'Unblock': 'Débloquer',
    'Unencrypted chats were not searched, because the server would see these words.':
        'La recherche n’inclut pas les conversations non chiffrées, car le serveur verrait ces mots.',
    'Unknown browser': 'Navigateur inconnu',
    'Unlinked {on} from single sign-on': 'A dissocié {on} de l’authentification unique',
    'Unlinked the single sign-on account {how}':
        'A dissocié le compte d’authentification unique {how}',
    'Unlock': 'Déverrouiller',
    'Unlock encrypted chats': 'Déverrouiller les conversations chiffrées',
    'Unlock encrypted chats to read and send messages here.':
        'Déverrouillez les conversations chiffrées pour lire et envoyer des messages ici.',
    'Unlock encrypted chats to read these messages.':
        'Déverrouillez les conversations chiffrées pour lire ces messages.',
    'Unlocks your encrypted chats on a new device.':
        'Déverrouille vos conversations chiffrées sur un nouvel appareil.',
    'Unmute': 'Désactiver la sourdine',
    'Unmuted {on}': 'A levé la mise en sourdine de {on}',
    'Unpinned': 'Désépinglé',
    'Unpin': 'Désépingler',
    'Unpin another message first.': 'Désépinglez d’abord un autre message.',
    'Unread': 'Non lu',
    'Until': 'À',
    'Until I unmute it': 'Jusqu’à ce que je désactive la sourdine',
    'Until tomorrow morning': 'Jusqu’à demain matin',
    'Updated the cluster’s node addresses': 'A mis à jour les adresses des nœuds du cluster',
    'Upload logo': 'Importer un logo',
    'Upload photo': 'Importer une photo',
    'Use a different authenticator app': 'Utiliser une autre application d’authentification',
    'Use a passkey': 'Utiliser une clé d’accès',
    'Use a passkey instead': 'Utiliser plutôt une clé d’accès',
    'Use a recovery code': 'Utiliser un code de récupération',
    'Use another device': 'Utiliser un autre appareil',
    'Use my default': 'Utiliser mon paramètre par défaut',
    'Use my time zone ({zone})': 'Utiliser mon fuseau horaire ({zone})',
    'Use only letters and digits, with hyphens instead of spaces.':
        'Utilisez uniquement des lettres et des chiffres, avec des tirets à la place des espaces.',
    'Use Parley here': 'Utiliser Parley ici',
    'Use single sign-on': 'Utiliser l’authentification unique',
    'Use these to log in on another phone or computer.':
        'Utilisez ces identifiants pour vous connecter sur un autre téléphone ou ordinateur.',
    'Use your authenticator app': 'Utiliser l’application d’authentification',
    'Use your recovery key': 'Utiliser la clé de récupération',
    'used in the last 24 hours': 'utilisé au cours des dernières 24 heures',
    'User muted. They cannot send messages.':
        'Utilisateur mis en sourdine. Il ne peut plus envoyer de messages.',
    'User profile': 'Profil de l’utilisateur',
    'User unmuted. They can send messages again.':
        'Mise en sourdine levée. L’utilisateur peut de nouveau envoyer des messages.',
    'Username or email': 'Nom d’utilisateur ou e-mail',
    'Verified': 'Identité vérifiée',
    'verified': 'vérifié',
    'Verify': 'Vérifier',
    'Verify {name}': 'Vérifier l’identité de {name}',
    'Verify {name} to be sure that nobody is impersonating them in encrypted chats.':
        'Vérifiez l’identité de {name} pour vous assurer que personne ne l’usurpe dans les conversations chiffrées.',
    'Vertical bar': 'Barre verticale',
    'Video call': 'Appel vidéo',
    'View the message': 'Voir le message',
    'Visibility': 'Visibilité',
    'Visibility of people': 'Visibilité des personnes',
    'Voice message': 'Message vocal',
    'Votes': 'Votes',
    'Waiting for approval': 'En attente d’approbation',
    'Waiting for connection…': 'En attente de connexion…',
    'Waiting for microphone access…': 'En attente de l’accès au micro…',
    'Waiting for the other device…': 'En attente de l’autre appareil…',
    'Waiting…': 'En attente…',
    'Warning': 'Avertissement',
    'We sent a confirmation link to {to}. It expires in 24 hours.':
        'Nous avons envoyé un lien de confirmation à {to}. Il expire dans 24 heures.',
    'We sent you a test notification.': 'Nous vous avons envoyé une notification de test.',
    'We will email you a link to choose a new password.':
        'Nous vous enverrons par e-mail un lien pour choisir un nouveau mot de passe.',
    'Webhook name': 'Nom du webhook',
    'Webhook URL': 'URL du webhook',
    'Webhooks': 'Webhooks',
    'Webhooks and bots without encryption cannot be in an encrypted chat: {names}.':
        'Les webhooks et les bots sans chiffrement ne peuvent pas faire partie d’une conversation chiffrée\u00a0: {names}.',
    'Welcome email sent {date}': 'E-mail de bienvenue envoyé le {date}',
    'Welcome to Parley': 'Bienvenue sur Parley',
    'What may appear on a lock screen.': 'Ce qui peut apparaître sur l’écran de verrouillage.',
    'When': 'Quand',
    'When I am away, notify me about': 'En mon absence, m’avertir pour',
    '{mention} did not notify anyone.': '{mention} n’a notifié personne.',
    'Other members of {mention} who were not notified: {n}':
        'Autres membres de {mention} non notifiés\u00a0: {n}',
    'A user group can notify at most {n} people.':
        'Un groupe d’utilisateurs peut notifier {n} personnes au maximum.',
    'Someone else has changed this user group. Close it and open it again.':
        'Quelqu’un d’autre a modifié ce groupe d’utilisateurs. Fermez-le, puis rouvrez-le.',
    'This user group has been deleted.': 'Ce groupe d’utilisateurs a été supprimé.',
    'Use letters of one alphabet and digits, with hyphens instead of spaces.':
        'Utilisez des lettres d’un seul alphabet et des chiffres, avec des tirets à la place des espaces.',
    'Chosen here': 'Choisis ici',
    'Taken from the company directory': 'Issus de l’annuaire de l’entreprise',
    'Handle': 'Identifiant',
    'LDAP group (DN)': 'Groupe LDAP (DN)',
    'New user group': 'Nouveau groupe d’utilisateurs',
    'Waiting for the next sync': 'En attente de la prochaine synchronisation',
    'The LDAP group could not be read. Check its DN.':
        'Impossible de lire le groupe LDAP. Vérifiez son DN.',
    'Delete the user group {name}?': 'Supprimer le groupe d’utilisateurs {name}\u00a0?',
    'A user group lets people mention a whole team, such as @oncall.':
        'Un groupe d’utilisateurs permet de mentionner toute une équipe, comme @oncall.',
    'User groups': 'Groupes d’utilisateurs',
    'No user groups': 'Aucun groupe d’utilisateurs',
    'Added the user group {how} to {on}': 'A ajouté le groupe d’utilisateurs {how} à {on}',
    'Removed the user group {how} from {on}': 'A retiré le groupe d’utilisateurs {how} de {on}',
    '{names} joined through {group}': 'Arrivée via {group}\u00a0: {names}',
    '{names} left with {group}': 'Départ avec {group}\u00a0: {names}',
    'Remove {name}, and everyone who is here only through it?':
        'Retirer {name} et toutes les personnes qui ne sont ici que par ce groupe\u00a0?',
    'User group': 'Groupe d’utilisateurs',
    'User groups cannot add people to an encrypted channel.':
        'Les groupes d’utilisateurs ne peuvent ajouter personne à un canal chiffré.',
    'People join and leave this channel with its user groups. Administrators of the organization can add one.':
        'Les personnes rejoignent et quittent ce canal avec ses groupes d’utilisateurs. Les administrateurs de l’organisation peuvent en ajouter un.',
    'This user group is in a private channel to which you cannot add people.':
        'Ce groupe d’utilisateurs est dans un canal privé auquel vous ne pouvez ajouter personne.',
    'Taken from single sign-on': 'Issus de l’authentification unique',
    'Group at the identity provider': 'Groupe chez le fournisseur d’identité',
    'Saved the user group {how}': 'A enregistré le groupe d’utilisateurs {how}',
    'Custom emoji': 'Émojis personnalisés',
    'Add emoji': 'Ajouter un émoji',
    'Image': 'Image',
    'Large images are scaled down. Only GIFs of up to 128 KiB stay animated.':
        'Les grandes images sont réduites. Seuls les GIF de 128 Kio au plus restent animés.',
    'There can be at most {n} custom emoji. Remove one first.':
        'Il peut y avoir au plus {n} émojis personnalisés. Retirez-en un d’abord.',
    'Remove {name}? Messages and reactions will show its name instead.':
        'Retirer {name}\u00a0? Les messages et les réactions afficheront son nom à la place.',
    'Add images that everyone can use in messages and reactions.':
        'Ajoutez des images que tout le monde peut utiliser dans les messages et les réactions.',
    'Added the emoji {how}': 'A ajouté l’émoji {how}',
    'Removed the emoji {how}': 'A retiré l’émoji {how}',
    'Removed the server settings: {how}': 'A supprimé les paramètres du serveur\u00a0: {how}',
    'Removed the webhook {how} from {on}': 'A retiré le webhook {how} de {on}',
    'Deleted the user group {how}': 'A supprimé le groupe d’utilisateurs {how}',
    'Which people a member finds in the directory and in search, and whose profiles they can open.':
        'Les personnes qu’un membre trouve dans l’annuaire et la recherche, et dont il peut ouvrir le profil.',
    '{who} added {names}': '{who} a ajouté {names}',
    '{who} added you': '{who} vous a ajouté',
    '{who} archived the channel': '{who} a archivé le canal',
    '{who} banned {names}': '{who} a banni {names}',
    '{who} banned you': '{who} vous a banni',
    '{who} brought back the channel': '{who} a rétabli le canal',
    '{who} called': '{who} a appelé',
    '{who} changed the channel settings': '{who} a modifié les paramètres du canal',
    '{who} changed the role of {names}': '{who} a changé le rôle de {names}',
    '{who} changed who can read this channel.': '{who} a modifié l’accès en lecture à ce canal.',
    '{who} changed your role': '{who} a changé votre rôle',
    '{who} deleted a message': '{who} a supprimé un message',
    '{who} deleted the channel': '{who} a supprimé le canal',
    '{who} invited you to “{group}”.': '{who} vous invite dans «\u00a0{group}\u00a0».',
    '{who} invited you.': '{who} vous invite.',
    '{who} is calling. Press F6 to answer.': '{who} vous appelle. Appuyez sur F6 pour répondre.',
    '{who} is calling. Unlock encrypted chats to answer.':
        '{who} vous appelle. Déverrouillez les conversations chiffrées pour répondre.',
    '{who} joined': '{who} a rejoint la conversation',
    '{who} joined the call.': '{who} a rejoint l’appel.',
    '{who} left': '{who} a quitté la conversation',
    '{who} left the call.': '{who} a quitté l’appel.',
    '{who} made this channel public.': '{who} a rendu ce canal public.',
    '{who} made {names} read-only': '{who} a passé {names} en lecture seule',
    '{who} made you read-only': '{who} vous a passé en lecture seule',
    'Who must use an authenticator app or a passkey to log in.':
        'Qui doit utiliser une application d’authentification ou une clé d’accès pour se connecter.',
    '{who} named the channel “{title}”': '{who} a nommé le canal «\u00a0{title}\u00a0»',
    '{who} pinned a message': '{who} a épinglé un message',
    '{who} promoted {names} to admin': '{who} a attribué le rôle d’administrateur à {names}',
    '{who} promoted you to admin': '{who} vous a attribué le rôle d’administrateur',
    '{who} reacted with {emoji}': '{who} a réagi avec {emoji}',
    '{who} removed a {emoji} reaction': '{who} a retiré la réaction {emoji}',
    '{who} removed {names}': '{who} a retiré {names}',
    '{who} removed the topic': '{who} a supprimé le sujet',
    '{who} removed you': '{who} vous a retiré',
    '{who} replied in a thread': '{who} a répondu dans un fil de discussion',
    '{who} set the topic: {topic}': '{who} a défini le sujet\u00a0: {topic}',
    '{who} shared earlier messages with {names}':
        '{who} a partagé les messages précédents avec {names}',
    '{who} took ownership of the channel': '{who} a pris la propriété du canal',
    '{who} transferred ownership to {names}': '{who} a transféré la propriété à {names}',
    '{who} transferred ownership to you': '{who} vous a transféré la propriété',
    '{who} unarchived the channel': '{who} a désarchivé le canal',
    '{who} unbanned {names}': '{who} a levé le bannissement de {names}',
    '{who} unbanned you': '{who} a levé votre bannissement',
    '{who} unpinned a message': '{who} a désépinglé un message',
    '{who}: {text}': '{who}\u00a0: {text}',
    'Who to remind': 'Destinataire du rappel',
    'Why are you reporting it?': 'Pourquoi le signalez-vous\u00a0?',
    'Without this passkey or a recovery key, you will lose your encrypted messages if you lose your devices.':
        'Sans cette clé d’accès ni clé de récupération, vous perdrez vos messages chiffrés si vous perdez vos appareils.',
    'Yes': 'Oui',
    'Yes, log in': 'Oui, me connecter',
    'Yesterday': 'Hier',
    'You': 'Vous',
    'you': 'vous',
    'You added {names}': 'Vous avez ajouté {names}',
    'You are already logged in. Create another account with this invitation?':
        'Une session est déjà ouverte. Créer un autre compte avec cette invitation\u00a0?',
    'You are logged in as {user}, but this link is for {other}. Continue as {other} in this tab?':
        'Votre session est ouverte en tant que {user}, mais ce lien est destiné à {other}. Continuer en tant que {other} dans cet onglet\u00a0?',
    'You are no longer a member of this chat.': 'Vous n’êtes plus membre de cette conversation.',
    'You are not a member of this chat.': 'Vous n’êtes pas membre de cette conversation.',
    'You are not connected. Try again in a moment.': 'Pas de connexion. Réessayez dans un instant.',
    'You are not logged in on any other device.':
        'Aucun autre appareil n’est connecté à votre compte.',
    'You are notified when a message contains one of these words. Separate them with commas.':
        'Vous recevez une notification lorsqu’un message contient l’un de ces mots. Séparez-les par des virgules.',
    'You are offline.': 'Vous êtes hors ligne.',
    'You are previewing {channel}.': 'Vous consultez un aperçu de {channel}.',
    'You banned {names}': 'Vous avez banni {names}',
    'You called': 'Vous avez appelé',
    'You can attach up to {n} files to a message.':
        'Vous pouvez joindre jusqu’à {n} fichiers à un message.',
    'You can log in with single sign-on.':
        'Vous pouvez vous connecter avec l’authentification unique.',
    'You can now also log in with single sign-on.':
        'Vous pouvez désormais aussi vous connecter avec l’authentification unique.',
    'You can post again.': 'Vous pouvez de nouveau publier.',
    'You can review it before you send it.': 'Vous pourrez le relire avant de l’envoyer.',
    'You changed the channel settings': 'Vous avez modifié les paramètres du canal',
    'You changed the role of {names}': 'Vous avez changé le rôle de {names}',
    'You deleted a message': 'Vous avez supprimé un message',
    'You do not have permission to do that.':
        'Vous n’avez pas l’autorisation d’effectuer cette action.',
    'You have a passkey, but it cannot be used here. Open Parley at its usual address, in a browser that supports passkeys.':
        'Vous avez une clé d’accès, mais elle est inutilisable ici. Ouvrez Parley à son adresse habituelle, dans un navigateur compatible avec les clés d’accès.',
    'You have been invited to “{group}”.': 'Vous avez une invitation pour «\u00a0{group}\u00a0».',
    'You have been logged out': 'Votre session a été fermée',
    'You have blocked this person.': 'Vous avez bloqué cette personne.',
    'You have too many reminders and scheduled messages. Delete one first.':
        'Vous avez trop de rappels et de messages programmés. Supprimez-en un d’abord.',
    'You have {n} recovery codes left.': {
        one: 'Il vous reste {n} code de récupération.',
        other: 'Il vous reste {n} codes de récupération.',
    },
    'You have not saved a recovery key, so you need a device that can already read your encrypted chats.':
        'Vous n’avez pas enregistré de clé de récupération. Il vous faut donc un appareil qui peut déjà lire vos conversations chiffrées.',
    'You have read-only access to this chat.':
        'Vous avez un accès en lecture seule à cette conversation.',
    'You have too many repeating reminders and messages. End one first.':
        'Vous avez trop de rappels et de messages récurrents. Arrêtez-en un d’abord.',
    'You have verified {name}.': 'Vous avez vérifié l’identité de {name}.',
    'You joined': 'Vous avez rejoint la conversation',
    'You left': 'Vous avez quitté la conversation',
    'You made {names} read-only': 'Vous avez passé {names} en lecture seule',
    'You must be the owner or an admin of the channel.':
        'Vous devez être propriétaire ou administrateur du canal.',
    'You named the channel “{title}”': 'Vous avez nommé le canal «\u00a0{title}\u00a0»',
    'You own {chat}. Transfer ownership to another member before you leave.':
        'Vous êtes propriétaire de {chat}. Transférez la propriété à un autre membre avant de partir.',
    'You pinned a message': 'Vous avez épinglé un message',
    'You promoted {names} to admin': 'Vous avez attribué le rôle d’administrateur à {names}',
    'You reacted with {emoji}': 'Vous avez réagi avec {emoji}',
    'You removed a {emoji} reaction': 'Vous avez retiré la réaction {emoji}',
    'You removed {names}': 'Vous avez retiré {names}',
    'You replied in a thread': 'Vous avez répondu dans un fil de discussion',
    'You shared earlier messages with {names}':
        'Vous avez partagé les messages précédents avec {names}',
    'You took ownership of the channel': 'Vous avez pris la propriété du canal',
    'You transferred ownership to {names}': 'Vous avez transféré la propriété à {names}',
    'You unbanned {names}': 'Vous avez levé le bannissement de {names}',
    'You unpinned a message': 'Vous avez désépinglé un message',
    'You use encrypted chats on too many devices. Log out one of them first.':
        'Vous utilisez les conversations chiffrées sur trop d’appareils. Déconnectez d’abord l’un d’eux.',
    'You will be its first administrator.': 'Vous en serez le premier administrateur.',
    'You will be notified of new replies.':
        'Vous recevrez une notification pour les nouvelles réponses.',
    'You will have to unlock encrypted chats again on your other devices. People you chat with will see that your identity has changed.':
        'Vous devrez de nouveau déverrouiller les conversations chiffrées sur vos autres appareils. Vos contacts verront que votre identité a changé.',
    'You will no longer be notified of new replies.':
        'Vous ne recevrez plus de notification pour les nouvelles réponses.',
    'You: {text}': 'Vous\u00a0: {text}',
    'Your account already has a password. Close this dialog and open it again.':
        'Votre compte a déjà un mot de passe. Fermez cette fenêtre et rouvrez-la.',
    'Your account has been deactivated. Contact your administrator.':
        'Votre compte a été désactivé. Contactez votre administrateur.',
    'Your authenticator app and recovery codes will stop working.':
        'Votre application d’authentification et vos codes de récupération ne fonctionneront plus.',
    'Your authenticator app has been removed.':
        'Votre application d’authentification a été supprimée.',
    'Your current password is incorrect.': 'Votre mot de passe actuel est incorrect.',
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
    'Your login was changed by {who} on {time}. If you did not ask for it, contact your administrators.':
        'Votre identifiant a été modifié par {who} ({time}). Si vous ne l’avez pas demandé, contactez vos administrateurs.',
    'Your message will be sent in {time}.': 'Votre message sera envoyé dans {time}.',
    'Your name': 'Votre nom',
    'Your new device can now read your encrypted chats.':
        'Votre nouvel appareil peut désormais lire vos conversations chiffrées.',
    'Your note is not end-to-end encrypted. The reminder only links to the message.':
        'Votre note n’est pas chiffrée de bout en bout. Le rappel contient seulement un lien vers le message.',
    'Your old recovery key will stop working, but your devices and passkeys keep their access. If someone else may have had the key, reset encryption instead.':
        'Votre ancienne clé de récupération ne fonctionnera plus, mais vos appareils et vos clés d’accès conserveront leur accès. Si une autre personne a pu obtenir la clé, réinitialisez plutôt le chiffrement.',
    'Your organization has turned off encrypted chats.':
        'Votre organisation a désactivé les conversations chiffrées.',
    'Your organization requires an authenticator app or a passkey.':
        'Votre organisation exige une application d’authentification ou une clé d’accès.',
    'Your organization requires you to log in with single sign-on.':
        'Votre organisation exige que vous vous connectiez avec l’authentification unique.',
    'Your organization requires you to log in with your passkey. If you have lost it, ask an administrator to reset your two-factor authentication.':
        'Votre organisation exige que vous vous connectiez avec votre clé d’accès. Si vous l’avez perdue, demandez à un administrateur de réinitialiser votre authentification à deux facteurs.',
    'Your organization’s administrators will be able to read this message. No one else will be notified.':
        'Les administrateurs de votre organisation pourront lire ce message. Personne d’autre ne sera informé.',
    'Your password': 'Votre mot de passe',
    'Your password must be at least {n} characters long.':
        'Votre mot de passe doit contenir au moins {n} caractères.',
    'Your phone cannot reach {host}. Open Parley by its network name first.':
        'Votre téléphone ne peut pas joindre {host}. Ouvrez d’abord Parley avec son nom réseau.',
    'Your profile': 'Votre profil',
    'Your recovery key is ready.': 'Votre clé de récupération est prête.',
    'Your recovery key or passkeys were changed on another device. If you did not do that, review your devices and reset encryption in the settings.':
        'Votre clé de récupération ou vos clés d’accès ont été modifiées sur un autre appareil. Si ce n’était pas vous, vérifiez vos appareils et réinitialisez le chiffrement dans les paramètres.',
    'Your session expired or was ended from another device. Your unsent messages are still saved in this browser.':
        'Votre session a expiré ou a été fermée depuis un autre appareil. Vos messages non envoyés sont toujours enregistrés dans ce navigateur.',
    'Your session expires soon. Open a new login link to stay logged in.':
        'Votre session expire bientôt. Ouvrez un nouveau lien de connexion pour la prolonger.',
    'Your session has expired': 'Votre session a expiré',
    'Your single sign-on provider denied access.':
        'Votre fournisseur d’authentification unique a refusé l’accès.',
    'Your single sign-on provider is not responding. Try again in a moment.':
        'Votre fournisseur d’authentification unique ne répond pas. Réessayez dans un instant.',
    'Zoom': 'Zoom',
    'Your single sign-on provider rejected this server. Contact your administrator.':
        'Votre fournisseur d’authentification unique a rejeté ce serveur. Contactez votre administrateur.',
};
