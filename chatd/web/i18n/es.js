/* es.js -- Spanish, translated by a language model and not reviewed by a native speaker.
 * Entries are sorted by their English text. README.md in this folder has the glossary. */

/** @type {import('./i18n.js').Catalogue} */
export default {
    '(edited)': '(editado)',
    '/{name} is not a command in this chat.': '/{name} no es un comando en este chat.',
    '6-digit code': 'Código de 6 dígitos',
    'No email address': 'Sin dirección de correo',
    'No future time was found in your text. Choose it here.':
        'No se encontró una hora futura en tu texto. Elígela aquí.',
    '[no text]': '[sin texto]',
    'A bot reads and sends messages through the API.':
        'Un bot lee y envía mensajes a través de la API.',
    'a message by {who} in {chat}': 'un mensaje de {who} en {chat}',
    'A message cannot be empty. To remove it, delete it.':
        'Un mensaje no puede estar vacío. Para quitarlo, elimínalo.',
    'A message from before you joined': 'Un mensaje anterior a tu llegada',
    'A new device ({name}) can now read your encrypted chats.':
        'Un dispositivo nuevo ({name}) ya puede leer tus chats cifrados.',
    'A new device ({name}) wants to read your encrypted chats. Is it yours?':
        'Un dispositivo nuevo ({name}) quiere leer tus chats cifrados. ¿Es tuyo?',
    'A passkey lets you log in with your fingerprint, face or device PIN.':
        'Una llave de acceso te permite iniciar sesión con tu huella, tu cara o el PIN de tu dispositivo.',
    'A password reset link for your account was created by {who} on {time}. If you did not ask for it, contact your administrators.':
        'El {time}, {who} creó un enlace para restablecer la contraseña de tu cuenta. Si no lo pediste, contacta con tus administradores.',
    'A public channel cannot be encrypted.': 'Un canal público no se puede cifrar.',
    'A question can have 300 characters, and an option 200.':
        'Una pregunta puede tener 300 caracteres y una opción, 200.',
    'A scheduled message could not be sent.': 'No se pudo enviar un mensaje programado.',
    'A scheduled reply can only go to its thread.':
        'Una respuesta programada solo puede enviarse a su hilo.',
    'A slash command calls your server when someone types it.':
        'Un comando de barra diagonal llama a tu servidor cuando alguien lo escribe.',
    'Accept': 'Aceptar',
    'Accept new identity': 'Aceptar la nueva identidad',
    'Access ended': 'Acceso finalizado',
    'Access ends {time}': 'El acceso termina: {time}',
    'Account created': 'Cuenta creada',
    'Actions': 'Acciones',
    'Actions for {name}': 'Acciones para {name}',
    'Active invitations': 'Invitaciones activas',
    'Activities': 'Actividades',
    'Add': 'Añadir',
    'Add a passkey': 'Añadir una llave de acceso',
    'Add a slash command': 'Añadir un comando de barra diagonal',
    'Add a webhook': 'Añadir un webhook',
    'Add channels': 'Añadir canales',
    'Add link': 'Añadir enlace',
    'Add one with the URL of your server, and check each request with the signing secret.':
        'Añade uno con la URL de tu servidor y comprueba cada solicitud con el secreto de firma.',
    'Add one, and paste its URL wherever a tool asks for a Slack webhook, as Grafana, GitLab and Jenkins do.':
        'Añade uno y pega su URL donde una herramienta pida un webhook de Slack, como Grafana, GitLab o Jenkins.',
    'Add one, such as /deploy, with the URL of your server. Its response appears in the chat.':
        'Añade uno, como /deploy, con la URL de tu servidor. Su respuesta aparece en el chat.',
    'Add Parley to your Home Screen to get notifications.':
        'Añade Parley a tu pantalla de inicio para recibir notificaciones.',
    'Add people': 'Añadir personas',
    'Add people (optional)': 'Añadir personas (opcional)',
    'Add people by name': 'Añadir personas por nombre',
    'Add them to': 'Añadir a',
    'Add to channel': 'Añadir al canal',
    'added by the server': 'añadido por el servidor',
    'Added a passkey': 'Añadió una llave de acceso',
    'Added {on} to the cluster': 'Añadió {on} al clúster',
    'Added {time}': 'Añadida: {time}',
    'Added to your draft. Finish editing to see it.':
        'Se añadió a tu borrador. Termina de editar para verlo.',
    'Address not confirmed': 'Dirección sin confirmar',
    'Admin': 'Admin.',
    'admin': 'administrador',
    'Admin console': 'Consola de administración',
    'Administrator': 'Administrador',
    'Administrators': 'Administradores',
    'All': 'Todo',
    'All actions': 'Todas las acciones',
    'All messages': 'Todos los mensajes',
    'Allow posting': 'Permitir publicar',
    'Allowed users to see everyone': 'Permitió que los usuarios vean a todo el mundo',
    'Already emailed': 'Correo ya enviado',
    'Also remove the password and passkeys': 'Quitar también la contraseña y las llaves de acceso',
    'Also reset two-factor authentication': 'Restablecer también la autenticación de dos factores',
    'Also revoke all invitation links': 'Revocar también todos los enlaces de invitación',
    'Also send to channel': 'Enviar también al canal',
    'Also send to chat': 'Enviar también al chat',
    'Also sent to the channel': 'Enviado también al canal',
    'Also sent to the chat': 'Enviado también al chat',
    'An administrator has muted you.': 'Un administrador te ha silenciado.',
    'An administrator recently created a reset link for your account. To protect your messages, you can reset encryption only 7 days after that. Unlock this device instead, or ask the people who run the server for a new link.':
        'Un administrador ha creado hace poco un enlace para restablecer tu cuenta. Para proteger tus mensajes, solo podrás restablecer el cifrado 7 días después. Desbloquea este dispositivo o pide un enlace nuevo a quienes operan el servidor.',
    'An archived channel has this name. Unarchive it, or choose another name.':
        'Un canal archivado tiene este nombre. Desarchívalo o elige otro nombre.',
    'An edit of this message cannot be decrypted':
        'No se puede descifrar una edición de este mensaje',
    'An encrypted channel can have at most {most} members.':
        'Un canal cifrado puede tener como máximo {most} miembros.',
    'An encrypted chat cannot have a reminder for everyone, because the server cannot post there.':
        'Un chat cifrado no puede tener un recordatorio para todos, porque el servidor no puede publicar allí.',
    'An exact phrase': 'Una frase exacta',
    'An incoming webhook lets another tool post to a channel.':
        'Un webhook entrante permite que otra herramienta publique en un canal.',
    'an operator': 'un operador',
    'An outgoing webhook sends a channel’s messages to your server.':
        'Un webhook saliente envía los mensajes de un canal a tu servidor.',
    'Animals and nature': 'Animales y naturaleza',
    'Another app is using your microphone.': 'Otra aplicación está usando tu micrófono.',
    'Another browser has connected as this device. Your unsent messages are still saved in this browser.':
        'Otro navegador se ha conectado como este dispositivo. Tus mensajes sin enviar siguen guardados en este navegador.',
    'Another channel has this name now. Rename that one first.':
        'Ahora otro canal tiene este nombre. Primero hay que cambiarle el nombre.',
    'Answer': 'Contestar',
    'Answer with video': 'Contestar con vídeo',
    'Answered on another device.': 'Contestada en otro dispositivo.',
    'Any content': 'Cualquier contenido',
    'Any member can add people': 'Cualquier miembro puede añadir personas',
    'Any member will be able to add people, who can read all earlier messages.':
        'Cualquier miembro podrá añadir personas, que podrán leer todos los mensajes anteriores.',
    'Any time': 'Cualquier fecha',
    'Anyone can find and join this channel': 'Cualquiera puede encontrar este canal y unirse',
    'Anyone can read and join': 'Cualquiera puede leer y unirse',
    'Anyone can read it before joining': 'Cualquiera puede leerlo antes de unirse',
    'Anyone in the organization will be able to join and read new messages.':
        'Cualquier persona de la organización podrá unirse y leer los mensajes nuevos.',
    'Anyone in the organization will be able to read all messages, including earlier ones.':
        'Cualquier persona de la organización podrá leer todos los mensajes, incluidos los anteriores.',
    'Anyone who has this link can post here. To revoke it, remove its bot from the channel.':
        'Cualquiera que tenga este enlace puede publicar aquí. Para revocarlo, quita su bot del canal.',
    'Anyone who opens this link can log in as {who}. Do not share it with anyone else.':
        'Cualquiera que abra este enlace puede iniciar sesión como {who}. No lo compartas con nadie más.',
    'Appearance': 'Apariencia',
    'Apply formatting': 'Aplicar formato',
    'Apply this to {who}?': '¿Aplicar esto a {who}?',
    'Approve': 'Aprobar',
    'Approve a new device': 'Aprobar un dispositivo nuevo',
    'Approve only if the phone is in your hand and shows this number.':
        'Aprueba solo si tienes el teléfono en la mano y muestra este número.',
    'Approved. Continue on your phone.': 'Aprobado. Continúa en tu teléfono.',
    'Archive': 'Archivar',
    'Archive channel': 'Archivar canal',
    'Archive {channel}? Its messages stay readable, but no one can post, not even webhooks and bots. You can unarchive it later.':
        '¿Archivar {channel}? Sus mensajes se podrán leer, pero nadie podrá publicar, tampoco los webhooks ni los bots. Puedes desarchivarlo más tarde.',
    'Archived': 'Archivado',
    'Archived {on}': 'Archivó {on}',
    'Ask your administrator to upgrade it to Parley 0.5 or later.':
        'Pide a tu administrador que lo actualice a Parley 0.5 o posterior.',
    'Balanced the partitions': 'Equilibró las particiones',
    'Become the owner of this channel?': '¿Convertirte en propietario de este canal?',
    'Blockquote': 'Cita en bloque',
    'Browse': 'Explorar',
    'Canceled the rebuild of the search index': 'Canceló la reconstrucción del índice de búsqueda',
    'Changed a consumer of {on}': 'Cambió un consumidor de {on}',
    'Changed the limits of the namespace {on}': 'Cambió los límites del espacio de nombres {on}',
    'Channel name that the bot uses': 'Nombre de canal que usa el bot',
    'Choose at least one channel for guests.': 'Elige al menos un canal para los invitados.',
    'Clear after': 'Borrar automáticamente',
    'Confirmed that {on} was reset after a restore':
        'Confirmó que {on} se restableció tras una restauración',
    'Connect a phone': 'Conectar un teléfono',
    'Connect other tools': 'Conectar otras herramientas',
    'Create one, and give its token to your program. To send alerts from another tool, use an incoming webhook instead.':
        'Crea uno y dale su token a tu programa. Para enviar alertas desde otra herramienta, usa un webhook entrante.',
    'Created the namespace {on}': 'Creó el espacio de nombres {on}',
    'Custom time': 'Hora personalizada',
    'Date and time': 'Fecha y hora',
    'Delete this scheduled message?': '¿Eliminar este mensaje programado?',
    'Deleted user': 'Usuario eliminado',
    'Deleted': 'Eliminado',
    'Deliveries have failed since {time}. They are retried every 10 minutes.':
        'Las entregas fallan desde {time}. Se reintentan cada 10 minutos.',
    'DMs': 'Directos',
    'Deleted unused objects from the bucket': 'Eliminó del bucket los objetos sin usar',
    'Deleting…': 'Eliminando…',
    'Do not disturb': 'No molestar',
    'Do not disturb ends': 'Fin de «No molestar»',
    'Don’t clear': 'No borrar',
    'Due': 'Pendiente',
    'Email addresses': 'Direcciones de correo',
    'Email domains': 'Dominios de correo',
    'Email me a link instead': 'Enviarme un enlace por correo',
    'Export your workspace, copy the archive to the server, and run this command there. Add --dry-run to see first what it would import.':
        'Exporta tu espacio de trabajo, copia el archivo al servidor y ejecuta allí este comando. Añade --dry-run para ver antes qué se importaría.',
    'Failing': 'Con errores',
    'For Slack, the command also downloads files and profile photos, so run it before you close the workspace. Add --slack-token-file to get custom emoji too.':
        'Con Slack, el comando también descarga los archivos y las fotos de perfil, así que ejecútalo antes de cerrar el espacio de trabajo. Añade --slack-token-file para obtener también los emojis personalizados.',
    'First steps': 'Primeros pasos',
    'Format': 'Formato',
    'From {bot}, only visible to you': 'De {bot}, solo visible para ti',
    'from the command line': 'desde la línea de comandos',
    Hidden: 'Ocultas',
    'Import command': 'Comando de importación',
    'Import from Slack or Mattermost': 'Importar desde Slack o Mattermost',
    'In 1 hour': 'En 1 hora',
    'In 30 minutes': 'En 30 minutos',
    'In 4 hours': 'En 4 horas',
    'In the settings of your GitHub repository, add a webhook with this URL and secret.':
        'En los ajustes de tu repositorio de GitHub, añade un webhook con esta URL y este secreto.',
    'Issued a new token for {on}': 'Emitió un nuevo token para {on}',
    'Check that your other device shows this number, and approve the login there.':
        'Comprueba que tu otro dispositivo muestra este número y aprueba allí el inicio de sesión.',
    'Checked and repaired the derived data': 'Comprobó y reparó los datos derivados',
    'Keeps working. They may still know its URL.':
        'Seguirá funcionando. Puede que esa persona aún conozca su URL.',
    'Last day of access (optional)': 'Último día de acceso (opcional)',
    'Later': 'Más tarde',
    'Leave unencrypted': 'Dejar sin cifrar',
    'Legal holds, backups and exports keep their copies.':
        'Las retenciones legales, las copias de seguridad y las exportaciones conservan sus copias.',
    'Lifted the legal hold on {on}': 'Levantó la retención legal de {on}',
    'Log in with your company login to link it to your account.':
        'Inicia sesión con tus datos de la empresa para vincularlos a tu cuenta.',
    'Log in with your company username and password.':
        'Inicia sesión con tu usuario y contraseña de la empresa.',
    'Markdown (tools for Mattermost)': 'Markdown (herramientas para Mattermost)',
    'Message to {chat}': 'Mensaje para {chat}',
    'Messages in an encrypted chat cannot be scheduled, because only your devices can encrypt them.':
        'Los mensajes de un chat cifrado no se pueden programar, porque solo tus dispositivos pueden cifrarlos.',
    'Messages with files cannot be scheduled.': 'No se pueden programar mensajes con archivos.',
    'Moderation': 'Moderación',
    'Monday at {time}': 'El lunes a las {time}',
    'Moved all partitions off {on}': 'Retiró todas las particiones de {on}',
    'Moved cold history back to the servers': 'Devolvió el historial en frío a los servidores',
    'Moved partitions back onto {on}': 'Devolvió particiones a {on}',
    'Never logged in': 'Nunca han iniciado sesión',
    'Never logged in, no email address': 'Nunca han iniciado sesión, sin correo',
    'New reminder': 'Nuevo recordatorio',
    'Next scheduled message: {time}': 'Próximo mensaje programado: {time}',
    'no answer': 'sin respuesta',
    'No reminders': 'No hay recordatorios',
    'Not sent, and kept for 30 days. {why}': 'No se envió y se conserva 30 días. {why}',
    'Note': 'Nota',
    'Nothing for later': 'Nada para más tarde',
    'Nothing is scheduled': 'No hay nada programado',
    'Open the chat': 'Abrir el chat',
    'Password of your existing account': 'Contraseña de tu cuenta actual',
    'People with a verified address in these domains can join by single sign-on, and get their imported account at their first company login.':
        'Las personas con una dirección verificada en estos dominios pueden unirse con el inicio de sesión único y reciben su cuenta importada al iniciar sesión por primera vez con sus datos de la empresa.',
    'Placed a legal hold on {on}': 'Aplicó una retención legal a {on}',
    'Preview': 'Vista previa',
    'Quiet hours cannot start and end at the same time.':
        'Las horas de silencio no pueden empezar y terminar a la misma hora.',
    'Reassign a channel name': 'Reasignar un nombre de canal',
    'Recorded which clusters this one replaces': 'Registró a qué clústeres reemplaza este',
    'Remind me instead': 'Crear un recordatorio',
    'Remind me…': 'Recordármelo…',
    'Reminder for {chat}': 'Recordatorio para {chat}',
    'Reminder snoozed until {time}.': 'Recordatorio pospuesto hasta: {time}.',
    'Reminder: {chat}': 'Recordatorio: {chat}',
    'Reminder': 'Recordatorio',
    'Reminders': 'Recordatorios',
    'Replace the URL of {who}? The old one will stop working at once.':
        '¿Reemplazar la URL de {who}? La anterior dejará de funcionar de inmediato.',
    'Replace URL': 'Reemplazar URL',
    'Restored lost objects from a backup': 'Restauró objetos perdidos desde una copia de seguridad',
    'Revoke this invitation? Its link will stop working.':
        '¿Revocar esta invitación? Su enlace dejará de funcionar.',
    'Revoked a token of the namespace {on}': 'Revocó un token del espacio de nombres {on}',
    'Removed': 'Se ha quitado',
    'Removed the namespace {on}': 'Eliminó el espacio de nombres {on}',
    'Reply in {chat}': 'Respuesta en {chat}',
    'Saving…': 'Guardando…',
    'Schedule': 'Programar',
    'Schedule a message with the clock next to the Send button.':
        'Programa un mensaje con el reloj junto al botón Enviar.',
    'Schedule for later': 'Programar para más tarde',
    'Scheduled': 'Programados',
    'Scheduled for {time}. You can change it under Later.':
        'Programado para {time}. Puedes cambiarlo en «Más tarde».',
    'Search this file': 'Buscar en este archivo',
    'Selection deleted': 'Selección eliminada',
    'Send a first message in this chat before you schedule one.':
        'Envía un primer mensaje en este chat antes de programar uno.',
    'Send a test notification': 'Enviar una notificación de prueba',
    'Send again': 'Enviar de nuevo',
    'Send as a message': 'Enviar como mensaje',
    'Send {n} emails': { one: 'Enviar {n} correo', other: 'Enviar {n} correos' },
    'Send now': 'Enviar ahora',
    'Set a reminder from a message\u2019s menu.':
        'Crea un recordatorio desde el menú de un mensaje.',
    'Set end date': 'Definir fecha de fin',
    'Set the number of replicas: {on}': 'Estableció el número de réplicas: {on}',
    'Set the preferred zones': 'Estableció las zonas preferidas',
    'Set the rule for cold history: {how}': 'Estableció la regla del historial en frío: {how}',
    'Slack (most tools)': 'Slack (la mayoría de las herramientas)',
    'Slash commands cannot be scheduled.': 'No se pueden programar comandos de barra.',
    'Snooze': 'Posponer',
    'Started rebuilding the search index': 'Inició la reconstrucción del índice de búsqueda',
    'Status ends': 'Fin del estado',
    'Take ownership of {who}? It will keep sending to {host}, so make sure that you trust that server.':
        '¿Asumir la propiedad de {who}? Seguirá enviando datos a {host}, así que asegúrate de que confías en ese servidor.',
    'The chat is encrypted now. Copy the text and send it yourself.':
        'El chat ahora está cifrado. Copia el texto y envíalo tú.',
    'The email says where the chat is and how to log in. Keep this tab open until all are sent.':
        'El correo indica dónde está el chat y cómo iniciar sesión. Mantén esta pestaña abierta hasta que se envíen todos.',
    'The invitation link that they joined with and any links that they created will be revoked.':
        'Se revocarán el enlace de invitación con el que se unió y los enlaces que haya creado.',
    'The QR code has expired.': 'El código QR ha caducado.',
    'The recovery key that was shown will not work until you confirm it.':
        'La clave de recuperación mostrada no funcionará hasta que la confirmes.',
    'The server is out of date': 'El servidor está desactualizado',
    'They own these integrations:': 'Estas integraciones son de su propiedad:',
    'This account is linked to another company login. Contact your administrator.':
        'Esta cuenta está vinculada a otro inicio de sesión de la empresa. Contacta con tu administrador.',
    'This cannot be undone.': 'Esto no se puede deshacer.',
    'This chat is not encrypted. {why}': 'Este chat no está cifrado. {why}',
    'To use encryption, finish setting up your recovery key.':
        'Para usar el cifrado, termina de configurar tu clave de recuperación.',
    'To use encryption, unlock this device.': 'Para usar el cifrado, desbloquea este dispositivo.',
    'Treat plain text such as @channel as a mention':
        'Tratar texto simple como @channel como mención',
    'Turning on encryption\u2026': 'Activando el cifrado…',
    'Undo': 'Deshacer',
    'Visible to members': 'Visibles para los miembros',
    'Whether members and bots can see and look up addresses. Guests never can.':
        'Si los miembros y los bots pueden ver y buscar direcciones. Los invitados nunca pueden.',
    'Will not work until an administrator takes ownership.':
        'No funcionará hasta que un administrador asuma su propiedad.',
    'You already have an account here. Enter its password to link it to your company login. If it is not yours, contact your administrator.':
        'Ya tienes una cuenta aquí. Introduce su contraseña para vincularla a tu inicio de sesión de la empresa. Si no es tuya, contacta con tu administrador.',
    'You are not connected. Only your drafts are up to date.':
        'No tienes conexión. Solo tus borradores están actualizados.',
    'You do not have access to this organization. An administrator can invite you, add your email domain under Admin, or admit your group with the setting oidc-users.':
        'No tienes acceso a esta organización. Un administrador puede invitarte, añadir tu dominio de correo en la administración o admitir a tu grupo con el ajuste oidc-users.',
    'The login that set this up has ended. Check that you wrote it.':
        'La sesión en la que se programó esto ha terminado. Comprueba que lo escribiste tú.',
    'The server was restored from a backup.':
        'El servidor se restauró desde una copia de seguridad.',
    'The server was unavailable for more than a day.':
        'El servidor no estuvo disponible durante más de un día.',
    'This draft could not be saved in the browser. Keep this page open until you send it.':
        'No se pudo guardar este borrador en el navegador. Mantén esta página abierta hasta que lo envíes.',
    'This draft has files on another device. They are not sent from here.':
        'Este borrador tiene archivos en otro dispositivo. No se envían desde aquí.',
    'This draft was also changed on another device. Both versions are here.':
        'Este borrador también se modificó en otro dispositivo. Aquí están las dos versiones.',
    'This file cannot be shown': 'No se puede mostrar este archivo',
    'This has already been sent or deleted.': 'Ya se ha enviado o eliminado.',
    'This may have been sent. Check the chat.': 'Puede que se haya enviado. Revisa el chat.',
    'To change or reset your company password, contact your IT department.':
        'Para cambiar o restablecer tu contraseña de la empresa, contacta con tu departamento de TI.',
    'I do not use a company password': 'No uso una contraseña de la empresa',
    'The company directory is unavailable. Try again later.':
        'El directorio de la empresa no está disponible. Inténtalo más tarde.',
    'Ask an administrator to link your existing account to your company login.':
        'Pide a un administrador que vincule tu cuenta actual con tu usuario de la empresa.',
    'Each person has one vote, and can change it. Everyone sees who voted for what.':
        'Cada persona tiene un voto y puede cambiarlo. Todos ven quién ha votado qué.',
    'Earlier messages are hidden from {names}. Send yours again.':
        'Los mensajes anteriores están ocultos para {names}. Vuelve a enviar el tuyo.',
    'Editing a message does not notify {names}.': 'Editar un mensaje no notifica a {names}.',
    'Enter your company password. This will log you out of other browsers and remove your passkeys.':
        'Introduce tu contraseña de la empresa. Se cerrará tu sesión en otros navegadores y se quitarán tus llaves de acceso.',
    'Linked {on} to the company directory': 'Vinculó a {on} con el directorio de la empresa',
    'To notify a group, mention it in a new message.':
        'Para notificar a un grupo, menciónalo en un mensaje nuevo.',
    'Tomorrow at {time}': 'Mañana a las {time}',
    'Unknown user': 'Usuario desconocido',
    'Unlinked {on} from the company directory': 'Desvinculó a {on} del directorio de la empresa',
    'Synced the accounts with the company directory':
        'Sincronizó las cuentas con el directorio de la empresa',
    'Updated the profile of {on} from the company directory':
        'Actualizó el perfil de {on} desde el directorio de la empresa',
    'Ask an administrator for a link to reset your password.':
        'Pide a un administrador un enlace para restablecer tu contraseña.',
    'Ask {name} to open Parley and accept your request. You need to be together, or on a call where you recognize each other.':
        'Pide a {name} que abra Parley y acepte tu solicitud. Hazlo en persona o en una llamada en la que ambas partes se reconozcan.',
    'Attach files': 'Adjuntar archivos',
    'Attachments': 'Archivos adjuntos',
    'Attempted {action}': 'Intentó {action}',
    'Audit events': 'Eventos de auditoría',
    'Audit log': 'Registro de auditoría',
    'Automatic': 'Automático',
    'away': 'ausente',
    'Back': 'Atrás',
    'Back to chats': 'Volver a los chats',
    'Back to settings': 'Volver a los ajustes',
    'Ban': 'Expulsar',
    'Banned': 'Expulsados',
    'Banned users': 'Usuarios expulsados',
    'Banned users cannot join or be added.':
        'Los usuarios expulsados no pueden unirse ni se les puede añadir.',
    'Became a guest {how}': 'Pasó a ser invitado: {how}',
    'Became a regular member {how}': 'Pasó a ser miembro normal: {how}',
    'Became an administrator {how}': 'Pasó a ser administrador: {how}',
    'Become owner': 'Asumir la propiedad',
    'Become the owner of this channel? This is only possible if {who} has been deactivated.':
        '¿Asumir la propiedad de este canal? Solo es posible si se ha desactivado a {who}.',
    'Before, after or during a year, month or day':
        'Antes, después o durante un año, un mes o un día',
    'Block': 'Bloquear',
    'Block {who}? You will not be able to send each other direct messages. They will not be notified.':
        '¿Bloquear a {who}? No podrás enviarle mensajes directos ni recibir los suyos. No se le notificará.',
    'Bold': 'Negrita',
    'bot': 'bot',
    '{bot} is not available, so your click had no effect.':
        '{bot} no está disponible, así que tu clic no ha tenido efecto.',
    '{bot} did not respond. Check whether it acted before you try again.':
        '{bot} no ha respondido. Comprueba si ha actuado antes de volver a intentarlo.',
    '{bot}, only to you: {text}': '{bot}, solo para ti: {text}',
    'Bots': 'Bots',
    'Bring back': 'Recuperar',
    'Brought back the channel {on}': 'Recuperó el canal {on}',
    'Browse channels': 'Explorar canales',
    'Browsers allow microphone and camera access only on secure pages. Open this page over HTTPS, or at localhost on the server itself.':
        'Los navegadores solo permiten el acceso al micrófono y a la cámara en páginas seguras. Abre esta página con HTTPS, o en localhost desde el propio servidor.',
    'Bulleted list': 'Lista con viñetas',
    'busy': 'ocupado',
    'Buttons do not work in an encrypted chat.': 'Los botones no funcionan en un chat cifrado.',
    'by {who}': 'de {who}',
    'Call': 'Llamada',
    'Call answered': 'Llamada contestada',
    'Call declined': 'Llamada rechazada',
    'Call declined.': 'Llamada rechazada.',
    'Call ended.': 'Llamada finalizada.',
    'Change owner': 'Cambiar propietario',
    'Choose a member of the channel.': 'Elige un miembro del canal.',
    'Current and future members will be able to read all earlier messages.':
        'Los miembros actuales y futuros podrán leer todos los mensajes anteriores.',
    'Let more people read {channel}?': '¿Permitir que más personas lean {channel}?',
    'Make public': 'Hacer público',
    'Make {channel} public?': '¿Hacer público {channel}?',
    'New owner': 'Nuevo propietario',
    'Paste as plain text': 'Pegar como texto sin formato',
    'Pasted text': 'Texto pegado',
    'People you add cannot read earlier messages.':
        'Las personas que añadas no podrán leer los mensajes anteriores.',
    'Private channels that you cannot see will need a new owner ({n}). Their admins or an operator can choose one.':
        'Hay canales privados que no puedes ver y que necesitarán un nuevo propietario ({n}). Sus administradores o un operador pueden elegirlo.',
    'The owner is still active. Ask them to transfer ownership.':
        'El propietario sigue activo. Pídele que transfiera la propiedad.',
    'These channels will need a new owner: {names}. Choose one afterward under Channels, or in the member list of a private channel.':
        'Estos canales necesitarán un nuevo propietario: {names}. Elígelo después en «Canales» o en la lista de miembros de un canal privado.',
    'Your edit was not saved, because the message was changed on another device.':
        'Tu edición no se guardó porque el mensaje se modificó en otro dispositivo.',
    'Your edit was not saved.': 'Tu edición no se guardó.',
    'Your message was not sent, because its files were not ready. It is still a draft.':
        'Tu mensaje no se envió porque sus archivos no estaban listos. Sigue siendo un borrador.',
    'Your message was not sent. It is still a draft.':
        'El mensaje no se envió. Sigue siendo un borrador.',
    'Your reminder for {chat} could not be posted, and has stopped.':
        'Tu recordatorio para {chat} no se pudo publicar y se ha detenido.',
    'Your reminders, drafts, scheduled messages and saved messages appear here.':
        'Aquí aparecen tus recordatorios, borradores, mensajes programados y mensajes guardados.',
    'Your voice recording was discarded.': 'Se descartó tu grabación de voz.',
    '{call}, {how}': '{call}, {how}',
    'Call started': 'Llamada iniciada',
    'Camera': 'Cámara',
    'Can read encrypted chats': 'Puede leer los chats cifrados',
    'Cancel': 'Cancelar',
    'Cancel message': 'Cancelar el envío',
    'Cannot reach the server.': 'No se puede acceder al servidor.',
    'Cannot read encrypted chats': 'No puede leer los chats cifrados',
    'Change login': 'Cambiar nombre de usuario',
    'Change login for {who}': 'Cambiar el nombre de usuario de {who}',
    'Change your password too.': 'Cambia también tu contraseña.',
    'Changed the login of {on}': 'Cambió el nombre de usuario de {on}',
    'Changed the organization profile: {how}': 'Cambió el perfil de la organización: {how}',
    'Changed the server settings: {how}': 'Cambió los ajustes del servidor: {how}',
    'Changed the server setup: {how}': 'Cambió la instalación del servidor: {how}',
    'Changed their recovery key or an encryption passkey':
        'Cambió su clave de recuperación o una llave de acceso de cifrado',
    'Changed where the clicks of {on} are sent': 'Cambió adónde se envían los clics de {on}',
    'Changed which channel a name means for {on}':
        'Cambió el canal al que se refiere un nombre para {on}',
    'Channel': 'Canal',
    '{channel} is archived. You can read it, but not post.':
        '{channel} está archivado. Puedes leerlo, pero no publicar.',
    'Channel name': 'Nombre del canal',
    'Channels': 'Canales',
    'Chat': 'Chat',
    '{chat} is not encrypted, so the server can read the copy. Forward it anyway?':
        '{chat} no está cifrado, así que el servidor podrá leer la copia. ¿Reenviar de todos modos?',
    'Chat type': 'Tipo de chat',
    'Chats': 'Chats',
    'Check that both devices show the same emoji in the same order.':
        'Comprueba que ambos dispositivos muestran los mismos emojis en el mismo orden.',
    'Choose a microphone': 'Elegir un micrófono',
    'Choose a new password. This will log you out of other browsers and remove your passkeys and authenticator app.':
        'Elige una contraseña nueva. Se cerrará la sesión en los demás navegadores y se quitarán tus llaves de acceso y tu aplicación de autenticación.',
    'Choose a new password. This will log you out of other browsers and remove your passkeys.':
        'Elige una contraseña nueva. Se cerrará la sesión en los demás navegadores y se quitarán tus llaves de acceso.',
    'Choose a time': 'Elige una hora',
    'Choose a password for your account.': 'Elige una contraseña para tu cuenta.',
    'Choose a username and password for your next login.':
        'Elige un nombre de usuario y una contraseña para tu próximo inicio de sesión.',
    'Choose a username, or use your email address':
        'Elige un nombre de usuario o usa tu dirección de correo',
    'Choose Add to Home Screen, and then Add.': 'Elige Añadir a pantalla de inicio y luego Añadir.',
    'Choose at least one day.': 'Elige al menos un día.',
    'Choose at most {n} people, or create a channel.':
        'Elige como máximo {n} personas o crea un canal.',
    'Choose one person for a direct message.': 'Elige a una persona para un mensaje directo.',
    'Choose “Scan QR code” on one device and point it at the other, or compare emoji.':
        'Elige «Escanear código QR» en un dispositivo y apunta al otro, o compara emojis.',
    'Close': 'Cerrar',
    'Close the current dialog or panel, or mark the chat as read':
        'Cerrar el diálogo o el panel, o marcar el chat como leído',
    'Close the report about {who}': 'Cerrar la denuncia sobre {who}',
    'Closed a report about {how}': 'Cerró una denuncia sobre {how}',
    'Closed a report after deleting {how}': 'Cerró una denuncia tras eliminar {how}',
    'Closed {on}': 'Cerró {on}',
    'Code': 'Código',
    'Code block': 'Bloque de código',
    'Code scanned. Confirm on the other device.':
        'Código escaneado. Confirma en el otro dispositivo.',
    'Column separator': 'Separador de columnas',
    'Comma': 'Coma',
    'Command to send a test message': 'Comando para enviar un mensaje de prueba',
    'Command, in lowercase and without the slash': 'Comando, en minúsculas y sin la barra',
    'Compare emoji': 'Comparar emojis',
    'Completed': 'Completada',
    'Confirm': 'Confirmar',
    'Confirm that it is you to read and send encrypted messages on this device.':
        'Confirma que eres tú para leer y enviar mensajes cifrados en este dispositivo.',
    'Confirm your email address': 'Confirmar tu dirección de correo',
    'Connect to the server to decrypt these messages.':
        'Conéctate al servidor para descifrar estos mensajes.',
    'connected': 'conectado',
    'Connecting…': 'Conectando…',
    'Connection lost. Reconnecting…': 'Se perdió la conexión. Reconectando…',
    'Content': 'Contenido',
    'Continue': 'Continuar',
    'Continue as {who}': 'Continuar como {who}',
    'Continue only if the other device is yours and in front of you.':
        'Continúa solo si el otro dispositivo es tuyo y lo tienes delante.',
    'Continue only if you scanned this code from your own screen.':
        'Continúa solo si escaneaste este código en tu propia pantalla.',
    'Copied': 'Copiado',
    'Copy': 'Copiar',
    'Copy code': 'Copiar código',
    'Copy it manually': 'Cópialo manualmente',
    'Copy key': 'Copiar clave',
    'Copy link': 'Copiar enlace',
    'Copy text': 'Copiar texto',
    'Copy this now. It is shown only once.': 'Cópialo ahora. Solo se muestra una vez.',
    'Could not access your camera.': 'No se pudo acceder a tu cámara.',
    'Could not add {who}: {why}': 'No se pudo añadir a {who}: {why}',
    'Could not join: {why}': 'No pudiste unirte: {why}',
    'Could not load emoji. Try again in a minute.':
        'No se pudieron cargar los emojis. Inténtalo de nuevo en un minuto.',
    'Could not log in': 'No se pudo iniciar sesión',
    'Could not read {name}.': 'No se pudo leer {name}.',
    'Create': 'Crear',
    'Create a channel': 'Crear un canal',
    'Create a section…': 'Crear una sección…',
    'Create an account to get started.': 'Crea una cuenta para empezar.',
    'Create another account': 'Crear otra cuenta',
    'Create bot': 'Crear bot',
    'Create channel': 'Crear canal',
    'Create link': 'Crear enlace',
    'Create new recovery codes': 'Crear nuevos códigos de recuperación',
    'Create organization': 'Crear organización',
    'Create poll': 'Crear encuesta',
    'Created a backup': 'Creó una copia de seguridad',
    'Created a link that resets the password and two-factor authentication of {on}':
        'Creó un enlace que restablece la contraseña y la autenticación de dos factores de {on}',
    'Created a password reset link for {on}':
        'Creó un enlace para restablecer la contraseña de {on}',
    'Created an account for {on}': 'Creó una cuenta para {on}',
    'Created new recovery codes': 'Creó nuevos códigos de recuperación',
    'Created the bot {how}': 'Creó el bot {how}',
    'Created the command /{how} in {on}': 'Creó el comando /{how} en {on}',
    'Created the webhook {how} in {on}': 'Creó el webhook {how} en {on}',
    'Current password': 'Contraseña actual',
    'Dark': 'Oscuro',
    'Date': 'Fecha',
    '{date}, {time}': 'el {date} a las {time}',
    'Days until it expires': 'Días hasta que caduque',
    'Deactivate': 'Desactivar',
    'Deactivate {who}? They will be logged out everywhere. Their messages are kept.':
        '¿Desactivar a {who}? Se cerrarán todas sus sesiones. Sus mensajes se conservan.',
    'Deactivated': 'Cuenta desactivada',
    'Deactivated {on}': 'Desactivó a {on}',
    'Decline': 'Rechazar',
    'declined': 'rechazada',
    'Decrypting…': 'Descifrando…',
    'Default channels': 'Canales predeterminados',
    'Default notifications': 'Notificaciones predeterminadas',
    'Delete': 'Eliminar',
    'Delete channel': 'Eliminar canal',
    'Delete {channel} and all its messages for everyone? An administrator can undo this for 7 days.':
        '¿Eliminar {channel} y todos sus mensajes para todos? Un administrador puede deshacerlo durante 7 días.',
    'Delete {channel} and all its messages for everyone? This cannot be undone.':
        '¿Eliminar {channel} y todos sus mensajes para todos? No se puede deshacer.',
    'Delete message': 'Eliminar mensaje',
    'Delete {name} and all its messages? This cannot be undone.':
        '¿Eliminar {name} y todos sus mensajes? No se puede deshacer.',
    'Delete {name} and all its messages? You can undo this for 7 days.':
        '¿Eliminar {name} y todos sus mensajes? Se puede deshacer durante 7 días.',
    'Delete section': 'Eliminar sección',
    'Delete this draft?': '¿Eliminar este borrador?',
    'Delete this message for everyone?': '¿Eliminar este mensaje para todos?',
    'Deleted a message by {on} in {how}': 'Eliminó un mensaje de {on} en {how}',
    'Deleted messages': 'Mensajes eliminados',
    'Deleted the channel {on}': 'Eliminó el canal {on}',
    'Deleted the message in {on}': 'Eliminó el mensaje de {on}',
    'Delivered': 'Entregado',
    'Delivered, not read yet': 'Entregado, aún sin leer',
    'Deny': 'Denegar',
    'Description': 'Descripción',
    'Details': 'Detalles',
    '{device} wants to log in to your account.': '{device} quiere iniciar sesión en tu cuenta.',
    'Devices': 'Dispositivos',
    'Direct message': 'Mensaje directo',
    'Direct messages': 'Mensajes directos',
    'Discarded': 'Se ha descartado',
    'Discard': 'Descartar',
    'Discard what you typed?': '¿Descartar lo que escribiste?',
    'Discard your unsaved edit?': '¿Descartar la edición sin guardar?',
    'Dismiss': 'Descartar',
    'Do not disturb for 1 hour': 'No molestar durante 1 hora',
    'Do not disturb for 8 hours': 'No molestar durante 8 horas',
    'Do not disturb until {time}': 'No molestar hasta {time}',
    'do not disturb until {time}': 'no molestar hasta {time}',
    'Do not disturb until tomorrow morning': 'No molestar hasta mañana por la mañana',
    'Do not disturb until…': 'No molestar hasta…',
    'Do this if someone else may have one of your devices. You will get new keys and keep your message history.':
        'Hazlo si otra persona puede tener uno de tus dispositivos. Tendrás claves nuevas y conservarás tu historial.',
    'Do this if someone else may have your recovery key or one of your devices. You will get new keys and keep your message history.':
        'Hazlo si otra persona puede tener tu clave de recuperación o uno de tus dispositivos. Tendrás claves nuevas y conservarás tu historial.',
    'Do this only if you have lost all your devices and your recovery key. You will get new keys, and you will never be able to read your earlier encrypted messages again.':
        'Hazlo solo si has perdido todos tus dispositivos y tu clave de recuperación. Tendrás claves nuevas y nunca podrás volver a leer tus mensajes cifrados anteriores.',
    'Do this only if you have lost all your devices. You will get new keys, and you will never be able to read your earlier encrypted messages again.':
        'Hazlo solo si has perdido todos tus dispositivos. Tendrás claves nuevas y nunca podrás volver a leer tus mensajes cifrados anteriores.',
    'Does not repeat': 'No se repite',
    'Does the other device say “Code scanned”?': '¿El otro dispositivo dice «Código escaneado»?',
    'Done': 'Listo',
    'Download': 'Descargar',
    'Download {name}': 'Descargar {name}',
    'Draft': 'Borrador',
    'Draft: {text}': 'Borrador: {text}',
    'Drafts': 'Borradores',
    'e.g. marketing': 'p. ej., marketing',
    'Edit': 'Editar',
    'Edit topic': 'Editar tema',
    'Edit your last message (when the message box is empty)':
        'Editar tu último mensaje (con el cuadro de mensaje vacío)',
    'edited': 'editado',
    'Editing message': 'Editando mensaje',
    'Either word, phrase or filter': 'Cualquiera de las palabras, frases o filtros',
    'Email a digest to {to} while I am away':
        'Enviar un resumen por correo a {to} cuando esté ausente',
    'Email address': 'Dirección de correo electrónico',
    'Emoji': 'Emoji',
    'Enable desktop notifications': 'Activar las notificaciones de escritorio',
    'Encrypted chats are unavailable': 'Los chats cifrados no están disponibles',
    'Encrypted chats were not searched.': 'No se ha buscado en los chats cifrados.',
    'Encrypted chats work only on secure pages. Open Parley at an address that starts with https://, or ask your administrator for one.':
        'Los chats cifrados solo funcionan en páginas seguras. Abre Parley en una dirección que empiece por https://, o pídesela a tu administrador.',
    'Encrypted from here on': 'Cifrado a partir de aquí',
    'Encrypted message': 'Mensaje cifrado',
    'Encryption': 'Cifrado',
    'Encryption could not start. Check your connection, then reload the page.':
        'No se pudo iniciar el cifrado. Comprueba tu conexión y vuelve a cargar la página.',
    'Encryption details': 'Detalles del cifrado',
    'Encryption failed ({reason}). Reload the page and try again.':
        'Error de cifrado ({reason}). Vuelve a cargar la página e inténtalo de nuevo.',
    'Encryption is not set up for {names}. Ask them to open Parley once, then try again.':
        'El cifrado no está configurado para {names}. Pide que abran Parley una vez e inténtalo de nuevo.',
    'Encryption turned on': 'Cifrado activado',
    'End series': 'Finalizar la serie',
    'End this series? What it has already sent is kept.':
        '¿Finalizar esta serie? Lo que ya ha enviado se conserva.',
    'End-to-end encrypted': 'Cifrado de extremo a extremo',
    'End-to-end encryption': 'Cifrado de extremo a extremo',
    'Enter 2 to 10 options.': 'Escribe entre 2 y 10 opciones.',
    'Enter a channel name.': 'Introduce un nombre para el canal.',
    'Enter a question.': 'Escribe una pregunta.',
    'Enter at most {n} characters.': 'Introduce {n} caracteres como máximo.',
    'Enter one of the recovery codes that you saved. If you have none, ask an administrator to reset your two-factor authentication.':
        'Introduce uno de los códigos de recuperación que guardaste. Si no tienes ninguno, pide a un administrador que restablezca tu autenticación de dos factores.',
    'Enter the code from your authenticator app.':
        'Introduce el código de tu aplicación de autenticación.',
    'Enter the recovery key that you saved when you set up encrypted chats.':
        'Introduce la clave de recuperación que guardaste al configurar los chats cifrados.',
    'Enter your email address, or a username that does not mix alphabets.':
        'Introduce tu dirección de correo o un nombre de usuario que no mezcle alfabetos.',
    'Enter your password to continue.': 'Escribe tu contraseña para continuar.',
    'Enter your recovery key to confirm that you have saved it.':
        'Introduce tu clave de recuperación para confirmar que la has guardado.',
    'Erase permanently': 'Borrar para siempre',
    'Erase user': 'Borrar usuario',
    'Erased {on}': 'Eliminó definitivamente a {on}',
    'Erasing starts in about a minute. The audit log shows when it has finished.':
        'El borrado empieza en un minuto aproximadamente. El registro de auditoría indica cuándo ha terminado.',
    'Error': 'Error',
    'Every day': 'Cada día',
    'Every month': 'Cada mes',
    'Every {period}': 'Cada {period}',
    'Every week': 'Cada semana',
    'Every {weeks}': 'Cada {weeks}',
    'Every year': 'Cada año',
    'Everyone': 'Todos',
    'Everyone in {chat}': 'Todos en {chat}',
    'Everyone in this thread': 'Todos en este hilo',
    'Exclude a word, phrase or filter': 'Excluir una palabra, una frase o un filtro',
    'Expand': 'Ampliar',
    'Export': 'Exportar',
    'Export chat': 'Exportar chat',
    'Export chat…': 'Exportar chat…',
    'Exported all chats': 'Exportó todos los chats',
    'Exported data for {on}': 'Exportó los datos de {on}',
    'Exported {on}': 'Exportó {on}',
    'File unavailable': 'Archivo no disponible',
    'Files': 'Archivos',
    '{files} (only on this device)': '{files} (solo en este dispositivo)',
    'Filter': 'Filtro',
    'Finalized an upgrade': 'Finalizó una actualización',
    'Finished erasing {on}': 'Terminó de borrar a {on}',
    'Finishing…': 'Terminando…',
    'Flags': 'Banderas',
    'Follow this thread': 'Seguir este hilo',
    'Food and drink': 'Comida y bebida',
    'For 1 hour': 'Durante 1 hora',
    'For 8 hours': 'Durante 8 horas',
    'For calls with more than six people. {room} is replaced by a random name.':
        'Para llamadas de más de seis personas. {room} se sustituye por un nombre aleatorio.',
    'For direct messages and private channels. The server cannot read encrypted chats.':
        'Para mensajes directos y canales privados. El servidor no puede leer los chats cifrados.',
    'For members who have not chosen their own.': 'Para los miembros que no han elegido las suyas.',
    'For {n} people, expires {time}': {
        one: 'Para {n} persona, válida hasta {time}',
        other: 'Para {n} personas, válida hasta {time}',
    },
    'For your security, log in again first. Then return here within 10 minutes.':
        'Por seguridad, vuelve a iniciar sesión primero. Después, regresa aquí en menos de 10 minutos.',
    'Forever': 'Para siempre',
    'Forgot your password?': '¿Olvidaste tu contraseña?',
    'Formatting': 'Formato',
    'Forward': 'Reenviar',
    'Forward to': 'Reenviar a',
    'Forwarded': 'Reenviado',
    'Forwarded from {who}': 'Reenviado de {who}',
    'Forwarded to {chat}.': 'Reenviado a {chat}.',
    'Forward…': 'Reenviar…',
    '{frequency} at {time}': '{frequency} a las {time}',
    '{frequency} on {days} at {time}': '{frequency}, el {days}, a las {time}',
    '{frequency} on day {day} at {time}': '{frequency}, el día {day}, a las {time}',
    '{frequency} on {date} at {time}': '{frequency}, el {date}, a las {time}',
    'From': 'Desde',
    'From anyone': 'De cualquiera',
    'From {who}': 'De {who}',
    'Get notified of messages while Parley is closed.':
        'Recibe notificaciones de mensajes cuando Parley esté cerrado.',
    'Give up your administrator role? You will lose access to this page.':
        '¿Renunciar a tu rol de administrador? Perderás el acceso a esta página.',
    'Go to #general': 'Ir a #general',
    'Go to an incoming call': 'Ir a una llamada entrante',
    'Go to message': 'Ir al mensaje',
    'Go to pinned message': 'Ir al mensaje fijado',
    'Group': 'Grupo',
    'Group call': 'Llamada de grupo',
    'Group direct message': 'Mensaje directo de grupo',
    'Guest': 'Invitado',
    'Guests': 'Invitados',
    'Guests see only the channels they are added to and the people in them.':
        'Los invitados solo ven los canales a los que se les añade y a las personas que hay en ellos.',
    'Hang up': 'Colgar',
    'Has a file': 'Tiene un archivo',
    'Has a link': 'Tiene un enlace',
    'Has an image': 'Tiene una imagen',
    'Health': 'Estado',
    'Hidden until the next message': 'Oculto hasta el próximo mensaje',
    'Hide until the next message': 'Ocultar hasta el próximo mensaje',
    'Home': 'Inicio',
    'How long messages are kept before they are deleted.':
        'Cuánto tiempo se conservan los mensajes antes de eliminarlos.',
    'I already have an account': 'Ya tengo una cuenta',
    'I cannot use any of these': 'No puedo usar ninguna de estas opciones',
    'I have a link': 'Tengo un enlace',
    'I have saved my codes': 'He guardado mis códigos',
    'I no longer have it': 'Ya no tengo acceso',
    'Identify a passkey': 'Identificar una llave de acceso',
    'Identity changed': 'La identidad ha cambiado',
    'identity changed': 'identidad cambiada',
    'If {address} is the confirmed email address of an account, we have sent it a link. The link expires in 1 hour.':
        'Si {address} es la dirección de correo confirmada de una cuenta, le hemos enviado un enlace. El enlace caduca en 1 hora.',
    'If it does not appear, check Do Not Disturb and your device\u2019s notification settings.':
        'Si no aparece, revisa No molestar y los ajustes de notificaciones del dispositivo.',
    'If the app asks you to log in, use your usual login.':
        'Si la aplicación te pide iniciar sesión, hazlo como siempre.',
    'If you have lost a device, report it so that it cannot read new messages.':
        'Si has perdido un dispositivo, márcalo como perdido para que no pueda leer mensajes nuevos.',
    'If you log out a device, you will need a new login link to use it.':
        'Si cierras la sesión de un dispositivo, necesitarás un nuevo enlace de inicio de sesión para usarlo.',
    'If you log out a device, you will need to log in again to use it.':
        'Si cierras la sesión de un dispositivo, tendrás que volver a iniciarla para usarlo.',
    'If you log out now, you may never be able to read your encrypted messages again. To keep them, save a recovery key first.':
        'Si cierras sesión ahora, puede que nunca vuelvas a leer tus mensajes cifrados. Para conservarlos, guarda antes una clave de recuperación.',
    'If you lose your devices, you need this key to read your encrypted messages. Keep it somewhere safe, such as a password manager. Nobody can recover it for you.':
        'Si pierdes tus dispositivos, necesitarás esta clave para leer tus mensajes cifrados. Guárdala en un lugar seguro, como un gestor de contraseñas. Nadie puede recuperarla por ti.',
    'If you used the same login link here, you will need a new link afterward.':
        'Si usaste aquí el mismo enlace de inicio de sesión, después necesitarás uno nuevo.',
    'Imported an archive of {how}': 'Importó un archivo de {how}',
    'In a shorter month, it is due on the last day.': 'En un mes más corto, vence el último día.',
    'In all chats': 'En todos los chats',
    'In an encrypted chat, members can still get the first version. To take it back, delete the message.':
        'En un chat cifrado, los miembros aún pueden obtener la primera versión. Para retirarla, elimina el mensaje.',
    'In an encrypted chat, only the members’ devices can read messages. This feature is a preview.':
        'En un chat cifrado, solo los dispositivos de los miembros pueden leer los mensajes. Esta función es una versión preliminar.',
    'In {chat}': 'En {chat}',
    'In reply to: {text}': 'En respuesta a: {text}',
    'In this call': 'En esta llamada',
    'Include archived': 'Incluir archivados',
    'Incoming call': 'Llamada entrante',
    'Incoming call. {why}': 'Llamada entrante. {why}',
    'Incoming video call': 'Videollamada entrante',
    'Incoming webhooks': 'Webhooks entrantes',
    'Incorrect username or password.': 'El nombre de usuario o la contraseña son incorrectos.',
    'Insert an emoji by name': 'Insertar un emoji por su nombre',
    'Install': 'Instalar',
    'Install Parley to open it like any other app.':
        'Instala Parley para abrirlo como cualquier otra aplicación.',
    'Installing and notifications need HTTPS. Contact your administrator.':
        'La instalación y las notificaciones necesitan HTTPS. Contacta con tu administrador.',
    'Integrations': 'Integraciones',
    'Interval in days': 'Intervalo en días',
    'Interval in months': 'Intervalo en meses',
    'Interval in weeks': 'Intervalo en semanas',
    'Interval in years': 'Intervalo en años',
    'Invitations': 'Invitaciones',
    'Invite as guests': 'Invitar con acceso de invitado',
    'Invite people': 'Invitar a personas',
    'Invite people to {group}': 'Invitar a personas a {group}',
    'Invite with a link': 'Invitar con un enlace',
    'Invite your team': 'Invita a tu equipo',
    'Invited people to {on}: {how}': 'Invitó a personas a {on}: {how}',
    'Invited people: {how}': 'Invitó a personas: {how}',
    'Issued a new token for the namespace {on}':
        'Emitió un token nuevo para el espacio de nombres {on}',
    'It can no longer connect. Contact your administrator.':
        'Ya no puede conectarse. Contacta con tu administrador.',
    'It has expired, been used or been revoked. If you used it yourself, log in. Otherwise, ask for a new link.':
        'Ha caducado, ya se ha usado o se ha revocado. Si lo usaste tú, inicia sesión. Si no, pide un enlace nuevo.',
    'It has expired or has already been used. Log in with the password you chose, or ask for a new link.':
        'Ha caducado o ya se ha usado. Inicia sesión con la contraseña que elegiste o pide un enlace nuevo.',
    'It is damaged, too large, or in an unsupported format.':
        'Está dañado, es demasiado grande o tiene un formato no compatible.',
    'It is posted under your name.': 'Se publica con tu nombre.',
    'It is protected by a password.': 'Está protegido con contraseña.',
    'Italic': 'Cursiva',
    'Job title': 'Cargo',
    'Join': 'Unirse',
    'Join channel': 'Unirse al canal',
    'Join {group}': 'Unirse a {group}',
    'Join {org}': 'Únete a {org}',
    'Join the meeting:': 'Únete a la reunión:',
    'Joined': 'Eres miembro',
    'Jump': 'Ir',
    'Jump to date': 'Ir a una fecha',
    'Jump to date…': 'Ir a una fecha…',
    'Jump to first unread': 'Ir al primer mensaje no leído',
    'Jump to latest': 'Ir al último mensaje',
    'Keep current account': 'Mantener la cuenta actual',
    'Keep messages': 'Conservar los mensajes',
    Help: 'Ayuda',
    'Kept until {date}': 'Se conserva hasta el {date}',
    'Keyboard shortcuts': 'Atajos de teclado',
    '{keys} to send': '{keys} para enviar',
    'Language': 'Idioma',
    'Last 12 months': 'Últimos 12 meses',
    'Last 30 days': 'Últimos 30 días',
    'Last 7 days': 'Últimos 7 días',
    'Last connected': 'Última conexión',
    'Last reply {when}': 'Última respuesta: {when}',
    'last seen {date}': 'última conexión el {date}',
    'last seen just now': 'última conexión hace un momento',
    'last seen {n} min ago': 'última conexión hace {n} min',
    'last seen today at {time}': 'última conexión hoy a las {time}',
    'last seen yesterday at {time}': 'última conexión ayer a las {time}',
    'last used around {date}': 'usado por última vez hacia el {date}',
    'Last used {time}': 'Último uso: {time}',
    'Leave': 'Abandonar',
    'Leave call': 'Salir de la llamada',
    'Leave channel': 'Abandonar el canal',
    'Leave {chat}? You will no longer receive its messages.':
        '¿Abandonar {chat}? Dejarás de recibir sus mensajes.',
    'Leave conversation': 'Abandonar la conversación',
    'Let others see when I have read their messages':
        'Permitir que otros vean cuándo he leído sus mensajes',
    'Let {who} read the messages from before they joined? This cannot be undone.':
        '¿Permitir que {who} lea los mensajes anteriores a su llegada? No se puede deshacer.',
    'Light': 'Claro',
    'Limited users to seeing people who share a channel with them':
        'Permitió que los usuarios solo vean a las personas con las que comparten un canal',
    'Link': 'Enlace',
    'Link account': 'Vincular cuenta',
    'Link an account to also log in with single sign-on. You will choose the account on your provider’s login page.':
        'Vincula una cuenta para acceder también con el inicio de sesión único. Elegirás la cuenta en la página de inicio de sesión de tu proveedor.',
    'Linked {on} to single sign-on': 'Vinculó a {on} al inicio de sesión único',
    'Linked the single sign-on account {how}': 'Vinculó la cuenta de inicio de sesión único {how}',
    'Links to this address work only on this computer. To invite others, open Parley at an address that they can reach. If you use the quickstart, restart it with:':
        'Los enlaces a esta dirección solo funcionan en este equipo. Para invitar a otras personas, abre Parley en una dirección a la que puedan acceder. Si usas el inicio rápido, reinícialo con:',
    'Loading your chats…': 'Cargando tus chats…',
    'Loading…': 'Cargando…',
    'Local time': 'Hora local',
    'Log in': 'Iniciar sesión',
    'Log in as {name}?': '¿Iniciar sesión como {name}?',
    'Log in to confirm your email address.': 'Inicia sesión para confirmar tu dirección de correo.',
    'Log in to continue.': 'Inicia sesión para continuar.',
    'Log in to {org}': 'Inicia sesión en {org}',
    'Log out': 'Cerrar sesión',
    'Log out all devices': 'Cerrar sesión en todos los dispositivos',
    'Log out all other devices': 'Cerrar sesión en los demás dispositivos',
    'Log out anyway': 'Cerrar sesión de todos modos',
    'Log out everywhere': 'Cerrar todas las sesiones',
    'Log out {name}': 'Cerrar sesión en {name}',
    'Log out on all devices, including this one?':
        '¿Cerrar sesión en todos los dispositivos, incluido este?',
    'Log out {who} on all devices?': '¿Cerrar la sesión de {who} en todos los dispositivos?',
    'Logged in {how}': 'Inició sesión: {how}',
    'Logged in with a passkey': 'Inició sesión con una llave de acceso',
    'Logged in with a password': 'Inició sesión con una contraseña',
    'Logged in with a password reset link':
        'Inició sesión con un enlace para restablecer la contraseña',
    'Logged in with an invitation': 'Inició sesión con una invitación',
    'Logged in with single sign-on': 'Inició sesión con el inicio de sesión único',
    'Logged in: {time}': 'Inicio de sesión: {time}',
    'Ended the access of {on}, whom the provider no longer confirms':
        'Finalizó el acceso de {on}, que el proveedor ya no confirma',
    'Logged out {on} everywhere': 'Cerró todas las sesiones de {on}',
    'Logged out {on}, and removed their passkeys':
        'Cerró las sesiones de {on} y quitó sus llaves de acceso',
    'Also remove the passkeys': 'Quitar también las llaves de acceso',
    'Comment (optional)': 'Comentario (opcional)',
    'Company passwords keep working. Change them in the company directory first.':
        'Las contraseñas de la empresa siguen funcionando. Cámbialas primero en el directorio de la empresa.',
    'Logged out {on}, and removed their password and passkeys':
        'Cerró las sesiones de {on} y quitó su contraseña y sus llaves de acceso',
    'Logged-in devices': 'Dispositivos con sesión iniciada',
    'Logging out deletes your keys from this browser. To read your encrypted chats again, you will need another device, a recovery key or a passkey.':
        'Al cerrar sesión se eliminan tus claves de este navegador. Para volver a leer tus chats cifrados, necesitarás otro dispositivo, una clave de recuperación o una llave de acceso.',
    'Logging out will delete your drafts and unsent messages.':
        'Al cerrar sesión, se eliminarán tus borradores y los mensajes sin enviar.',
    'Login and password': 'Usuario y contraseña',
    'Logins': 'Inicios de sesión',
    'Lost or stolen device': 'Dispositivo perdido o robado',
    'Made {on} a guest': 'Convirtió a {on} en invitado',
    'Made {on} a regular member': 'Convirtió a {on} en miembro normal',
    'Made {on} an administrator': 'Convirtió a {on} en administrador',
    'Make admin': 'Convertir en administrador',
    'Make administrator': 'Convertir en administrador',
    'Make guest': 'Convertir en invitado',
    'Make member': 'Convertir en miembro',
    'Make new messages, files and calls readable only by the members.':
        'Haz que solo los miembros tengan acceso a los nuevos mensajes, archivos y llamadas.',
    'Make owner': 'Convertir en propietario',
    'Make read-only': 'Limitar a solo lectura',
    'Make {who} an administrator? Only they or an operator of the server can undo this.':
        '¿Convertir a {who} en administrador? Solo esa persona o un operador del servidor podrá deshacerlo.',
    'Mark all as read': 'Marcar todo como leído',
    'Mark as complete': 'Marcar como completado',
    'Mark as read': 'Marcar como leído',
    'Mark as unread': 'Marcar como no leído',
    'marked as unread': 'marcado como no leído',
    'Meeting link': 'Enlace de reunión',
    'Member': 'Miembro',
    'Members': 'Miembros',
    'Members and settings': 'Miembros y ajustes',
    '{mention} did not notify anyone. Pick a name from the suggestions.':
        '{mention} no notificó a nadie. Elige un nombre de las sugerencias.',
    '{mention} works in a reply only if you also send it to the channel.':
        '{mention} solo funciona en una respuesta si también se envía al canal.',
    'Members whom you cannot see: {n}': 'Miembros que no puedes ver: {n}',
    'Mention added': 'Mención añadida',
    'Mention someone': 'Mencionar a alguien',
    'Mentions': 'Menciones',
    'Mentions and direct messages': 'Menciones y mensajes directos',
    'Mentions of you and replies in your threads appear here.':
        'Aquí aparecen tus menciones y las respuestas en tus hilos.',
    'Mentions you': 'Te menciona',
    'mentions you': 'te menciona',
    'Menu': 'Menú',
    'Message': 'Mensaje',
    'Message {chat}': 'Enviar un mensaje a {chat}',
    'Message retention': 'Retención de mensajes',
    'Message retention in {name}': 'Retención de mensajes en {name}',
    'Messages': 'Mensajes',
    'Messages and events to delete now: {n}': 'Mensajes y eventos que se eliminarán ahora: {n}',
    'Messages and events to hide now, which you can bring back for 7 days: {n}':
        'Mensajes y eventos que se ocultarán ahora y que podrás recuperar durante 7 días: {n}',
    'Messages from a person': 'Mensajes de una persona',
    'Messages from before you joined are encrypted, and were not shared with you.':
        'Los mensajes anteriores a tu llegada están cifrados y no se han compartido contigo.',
    'Messages from before you reset your encryption cannot be read.':
        'No se pueden leer los mensajes anteriores al restablecimiento de tu cifrado.',
    'Messages in a channel, or in your direct messages with a person':
        'Mensajes de un canal o de tus mensajes directos con una persona',
    'Messages older than {n} days will be deleted.': {
        one: 'Los mensajes de más de {n} día se eliminarán.',
        other: 'Los mensajes de más de {n} días se eliminarán.',
    },
    'Messages sent while your account was deactivated cannot be read.':
        'No se pueden leer los mensajes enviados mientras tu cuenta estaba desactivada.',
    'Messages that the last change removed are kept until {date}.':
        'Los mensajes que quitó el último cambio se conservan hasta el {date}.',
    'Messages that you start are saved here until you send them.':
        'Los mensajes que empieces se guardan aquí hasta que los envíes.',
    'Messages with a link, a file or an image': 'Mensajes con un enlace, un archivo o una imagen',
    'Microphone': 'Micrófono',
    'Microphone access is blocked in this browser.':
        'El acceso al micrófono está bloqueado en este navegador.',
    'Microphone level': 'Nivel del micrófono',
    'Missed call': 'Llamada perdida',
    'Missed call.': 'Llamada perdida.',
    'Missed group call': 'Llamada de grupo perdida',
    'Missed video call': 'Videollamada perdida',
    'More': 'Más',
    'More actions for {who}': 'Más acciones para {who}',
    'More than one user matches “{name}”. Choose one.':
        'Hay varios usuarios que coinciden con «{name}». Elige uno.',
    'Most relevant': 'Más relevantes',
    'Move down': 'Mover hacia abajo',
    'Move to section…': 'Mover a una sección…',
    'Move up': 'Mover hacia arriba',
    'Mute': 'Silenciar',
    'Mute for 1 hour': 'Silenciar durante 1 hora',
    'Mute for 8 hours': 'Silenciar durante 8 horas',
    'Mute until tomorrow morning': 'Silenciar hasta mañana por la mañana',
    'Mute user': 'Silenciar usuario',
    'Mute user…': 'Silenciar usuario…',
    'Muted': 'Silenciado',
    'muted': 'silenciado',
    'Muted {on} {how}': 'Silenció a {on}: {how}',
    'Mute…': 'Silenciar…',
    'My device': 'Mi dispositivo',
    'My keywords': 'Mis palabras clave',
    '{n} days': { one: '{n} día', other: '{n} días' },
    '{n} files': { one: '{n} archivo', other: '{n} archivos' },
    '{n} invitation links are active. Anyone who has one can join with a new account.': {
        one: 'Hay {n} enlace de invitación activo. Quien lo tenga puede unirse con una cuenta nueva.',
        many: 'Hay {n} enlaces de invitación activos. Quien tenga uno puede unirse con una cuenta nueva.',
        other: 'Hay {n} enlaces de invitación activos. Quien tenga uno puede unirse con una cuenta nueva.',
    },
    '{n} members': { one: '{n} miembro', other: '{n} miembros' },
    '{n} messages found': { one: '{n} mensaje encontrado', other: '{n} mensajes encontrados' },
    '{n} min': '{n} min',
    '{n} or more members': '{n} miembros o más',
    '{n} others': { one: '{n} persona más', other: '{n} personas más' },
    '{n} people': { one: '{n} persona', other: '{n} personas' },
    '{n} photos': { one: 'Foto', other: '{n} fotos' },
    '{n} replies': { one: '{n} respuesta', other: '{n} respuestas' },
    '{n} reported messages': { one: '{n} mensaje denunciado', other: '{n} mensajes denunciados' },
    '{n} unread': { one: '{n} sin leer', other: '{n} sin leer' },
    '{n} videos': { one: 'Vídeo', other: '{n} vídeos' },
    '{n} votes': { one: '{n} voto', other: '{n} votos' },
    '{n}+ members': '{n}+ miembros',
    'Name': 'Nombre',
    '{name} (encrypted chats)': '{name} (chats cifrados)',
    '{name} already has an account here. Is that you?':
        '{name} ya tiene una cuenta aquí. ¿Eres tú?',
    '{name} has reset their encryption, or someone else has taken over their account. Check with them outside Parley.':
        '{name} ha restablecido su cifrado, u otra persona se ha apoderado de su cuenta. Pregúntale fuera de Parley.',
    '{name} is too large. The maximum file size is {size}.':
        '{name} es demasiado grande. El tamaño máximo de archivo es {size}.',
    '{name} wants to verify your identity.': '{name} quiere verificar tu identidad.',
    '{names} are in a call': {
        one: '{names} está en una llamada',
        other: '{names} están en una llamada',
    },
    '{names} are not in this channel and were not notified.': {
        one: '{names} no está en este canal y no recibió ninguna notificación.',
        other: '{names} no están en este canal y no recibieron ninguna notificación.',
    },
    '{names} are typing': { one: '{names} está escribiendo', other: '{names} están escribiendo' },
    '{names} joined': '{names} se unieron',
    '{names} replied to an earlier message': '{names}: respuesta a un mensaje anterior',
    '{name}: {status}': '{name}: {status}',
    '{name}: {status}, until {time}': '{name}: {status}, hasta {time}',
    '{name} has paused notifications until {time}.':
        '{name} ha pausado las notificaciones hasta {time}.',
    '{name} is part of your note, and does not choose who is reminded. You can remind yourself, or a chat that you are in.':
        '{name} forma parte de tu nota y no determina quién recibe el recordatorio. Puedes crearlo para ti o para un chat en el que estés.',
    'Never': 'Nunca',
    'New chat': 'Nuevo chat',
    'New direct message': 'Nuevo mensaje directo',
    'New direct messages are end-to-end encrypted if both people are logged in to Parley or have a recovery key.':
        'Los mensajes directos nuevos se cifran de extremo a extremo si ambas personas tienen una sesión abierta en Parley o una clave de recuperación.',
    'New line': 'Nueva línea',
    'New members can see earlier messages':
        'Los miembros nuevos pueden ver los mensajes anteriores',
    'New members join these channels. Guests do not.':
        'Los miembros nuevos se unen a estos canales. Los invitados no.',
    'New members of this channel cannot see messages from before they joined.':
        'Los miembros nuevos de este canal no pueden ver los mensajes anteriores a su llegada.',
    'New messages': 'Mensajes nuevos',
    'New password (at least {n} characters)': 'Contraseña nueva (al menos {n} caracteres)',
    'Newest': 'Más recientes',
    'Newest verified backup: {time}': 'Última copia de seguridad verificada: {time}',
    'Next due on {time}. You can change it under Later.':
        'Próxima vez: {time}. Puedes cambiarlo en «Más tarde».',
    'Next page': 'Página siguiente',
    'Next photo': 'Foto siguiente',
    'Next: {time}': 'Próxima vez: {time}',
    'No': 'No',
    'No active invitations': 'No hay invitaciones activas',
    'In your browser\u2019s menu, choose Install app or Add to Home screen.':
        'En el menú del navegador, elige Instalar aplicación o Añadir a pantalla de inicio.',
    'Inbox': 'Bandeja',
    'Thread in {chat}': 'Hilo en {chat}',
    'Open to see the rest': 'Abrir para ver el resto',
    'Show earlier unread messages': 'Mostrar mensajes anteriores sin leer',
    'Mark all chats and threads as read? This cannot be undone.':
        '¿Marcar todos los chats e hilos como leídos? No se puede deshacer.',
    'Recent': 'Recientes',
    'Mentions, direct messages, replies and unread channels appear here.':
        'Aquí aparecen las menciones, los mensajes directos, las respuestas y los canales sin leer.',
    'You are all caught up': 'Estás al día',
    'For you': 'Para ti',
    'Reactions': 'Reacciones',
    'Done: {name}': 'Hecho: {name}',
    '{n} left': { one: 'queda {n}', many: 'quedan {n}', other: 'quedan {n}' },
    'Move': 'Moverse',
    'React': 'Reaccionar',
    'Reactions to your messages': 'Reacciones a tus mensajes',
    'In the Inbox: next or previous conversation':
        'En la bandeja: conversación siguiente o anterior',
    'In the Inbox: done': 'En la bandeja: hecho',
    'In the Inbox: open the conversation': 'En la bandeja: abrir la conversación',
    'In the Inbox: react': 'En la bandeja: reaccionar',
    'In the Inbox: reply': 'En la bandeja: responder',
    'In the Inbox: show earlier messages': 'En la bandeja: mostrar mensajes anteriores',
    'In the Inbox: undo': 'En la bandeja: deshacer',
    'No activity yet': 'Aún no hay actividad',
    'No answer.': 'Sin respuesta.',
    'No banned users.': 'No hay usuarios expulsados.',
    'No chats yet.': 'Aún no hay chats.',
    'no connection': 'sin conexión',
    'No details': 'Sin detalles',
    'No drafts': 'No hay borradores',
    'No messages yet. Say hello.': 'Aún no hay mensajes. Saluda.',
    'No microphone was found.': 'No se encontró ningún micrófono.',
    'No one else is here yet.': 'Aún no hay nadie más.',
    'No one named “{name}” was found.': 'No se encontró a nadie con el nombre «{name}».',
    'No open reports.': 'No hay denuncias pendientes.',
    'No other device can read your encrypted chats. To read them after you log out, you will need your recovery key or passkey. If you no longer have it, save a new key first.':
        'Ningún otro dispositivo puede leer tus chats cifrados. Para leerlos después de cerrar sesión, necesitarás tu clave de recuperación o tu llave de acceso. Si ya no la tienes, guarda antes una clave nueva.',
    'No other device is logged in, and you have no recovery key. If you still have a browser where you used encrypted chats, log in there first. Otherwise, reset encryption to start again.':
        'No hay otro dispositivo con la sesión iniciada y no tienes clave de recuperación. Si aún tienes un navegador en el que usaste chats cifrados, inicia sesión allí primero. Si no, restablece el cifrado para empezar de nuevo.',
    'No passkey was used. Try again.': 'No se usó ninguna llave de acceso. Inténtalo de nuevo.',
    'No people found.': 'No se encontraron personas.',
    'No pinned messages.': 'No hay mensajes fijados.',
    'No problems found.': 'No se encontraron problemas.',
    'No public channels found.': 'No se encontraron canales públicos.',
    'No public channels yet': 'Aún no hay canales públicos',
    'No results': 'No hay resultados',
    'No results. “{text}” is not a filter here, so it was searched for as text.':
        'Sin resultados. «{text}» no es un filtro aquí, así que se buscó como texto.',
    'No saved messages': 'No hay mensajes guardados',
    'No topic yet': 'Aún no hay tema',
    'No unread messages.': 'No hay mensajes sin leer.',
    'No, create a new account': 'No, crear una cuenta nueva',
    'Not changed: {who}': 'Sin cambios: {who}',
    'Not completed': 'Sin completar',
    'Not delivered yet': 'Aún sin entregar',
    'Not encrypted': 'Sin cifrar',
    'Not everyone has set up encryption. Ask them to open Parley once, then try again.':
        'No todos han configurado el cifrado. Pide que abran Parley una vez e inténtalo de nuevo.',
    'Not in this chat': 'No está en este chat',
    'Not in this channel': 'No está en este canal',
    'Not joined': 'No eres miembro',
    'Not now': 'Ahora no',
    'Not saved. Enter up to 30 short keywords, separated by commas.':
        'No se guardó. Introduce hasta 30 palabras clave cortas, separadas por comas.',
    'Not sent': 'No enviado',
    'Not sent: a file is too large.': 'No enviado: un archivo es demasiado grande.',
    'Not sent: an administrator has muted you until {time}.':
        'No enviado: un administrador te ha silenciado hasta {time}.',
    'Not sent: an administrator has muted you.': 'No enviado: un administrador te ha silenciado.',
    'Not sent: it could not be encrypted for {names}. Ask them to open Parley.':
        'No enviado: no se pudo cifrar para {names}. Pide que abran Parley.',
    'Not sent: the file is no longer available in this browser. Attach it again.':
        'No enviado: el archivo ya no está disponible en este navegador. Vuelve a adjuntarlo.',
    'Not sent: the identity of {names} has changed.':
        'No enviado: la identidad de {names} ha cambiado.',
    'Not sent: the message could not be encrypted.': 'No enviado: no se pudo cifrar el mensaje.',
    'Not sent: the message is too long.': 'No enviado: el mensaje es demasiado largo.',
    'Not sent: there is no proof that a member added {names}.':
        'No enviado: no hay prueba de que un miembro haya añadido a {names}.',
    'Not sent: the server no longer lists this chat as encrypted, probably after a restore. Try again once the other members have opened Parley, or ask your administrator.':
        'No enviado: este chat ya no consta como cifrado en el servidor, probablemente tras una restauración. Vuelve a intentarlo cuando los demás miembros hayan abierto Parley, o consulta a tu administrador.',
    'Not sent: the server rejected the message.': 'No enviado: el servidor rechazó el mensaje.',
    'Not sent: this chat is now encrypted. Try again.':
        'No enviado: este chat ahora está cifrado. Inténtalo de nuevo.',
    'Not sent: unlock encrypted chats first.': 'No enviado: desbloquea primero los chats cifrados.',
    'Not sent: {why}.': 'No enviado: {why}.',
    'Not sent: you are not a member of this chat.': 'No enviado: no eres miembro de este chat.',
    'Not sent: you do not have permission to post here.':
        'No enviado: no tienes permiso para publicar aquí.',
    'Not sent: you have reached your storage limit. Delete some files first.':
        'No enviado: has alcanzado tu límite de almacenamiento. Elimina primero algunos archivos.',
    'Not set up': 'Sin configurar',
    'Not verified': 'Sin verificar',
    'Notes to self': 'Notas para mí',
    'Nothing': 'Nada',
    'Nothing here yet.': 'Aún no hay nada aquí.',
    'Notifications': 'Notificaciones',
    'Notifications are not enabled in this browser yet.':
        'Las notificaciones aún no están activadas en este navegador.',
    'Notifications are working.': 'Las notificaciones funcionan.',
    'Notifications from Parley are blocked. Allow them in your device\u2019s or browser\u2019s settings.':
        'Las notificaciones de Parley están bloqueadas. Permítelas en los ajustes del dispositivo o del navegador.',
    'Notifications: do not disturb until {time}': 'Notificaciones: no molestar hasta {time}',
    'Notify everyone in this channel': 'Notificar a todos en este canal',
    'Notify me about…': 'Notificarme sobre…',
    'Notify members who are online': 'Notificar a los miembros en línea',
    'now': 'ahora',
    'Notify {name}': 'Notificar a {name}',
    'Notify now': 'Notificar ahora',
    'Number of people': 'Número de personas',
    'Numbered list': 'Lista numerada',
    'Objects': 'Objetos',
    'Off': 'Desactivado',
    'Offline': 'Sin conexión',
    'offline': 'desconectado',
    'OK': 'Entendido',
    'Older messages are temporarily unavailable.':
        'Los mensajes antiguos no están disponibles temporalmente.',
    'On by default': 'Activado de forma predeterminada',
    'On these days': 'En estos días',
    'On vacation': 'De vacaciones',
    'Once every {n} hours': { one: 'Una vez por hora', other: 'Una vez cada {n} horas' },
    'Once every {n} minutes': { one: 'Una vez por minuto', other: 'Una vez cada {n} minutos' },
    'Once every {n} seconds': { one: 'Una vez por segundo', other: 'Una vez cada {n} segundos' },
    'online': 'en línea',
    'Only admins can post': 'Solo los administradores pueden publicar',
    'Only admins can post here.': 'Solo los administradores pueden publicar aquí.',
    'Only admins can use {mention} in a channel this large.':
        'Solo los administradores pueden usar {mention} en un canal tan grande.',
    'Only me': 'Solo yo',
    'Only on this device': 'Solo en este dispositivo',
    'Only people who are added': 'Solo las personas añadidas',
    'Only the channel’s admins can turn on encryption.':
        'Solo los administradores del canal pueden activar el cifrado.',
    'Only the members can read the messages and files, and hear the calls. Encryption cannot be turned off.':
        'Solo los miembros pueden leer los mensajes y archivos y oír las llamadas. El cifrado no se puede desactivar.',
    'Open': 'Abrir',
    'Open in authenticator app': 'Abrir en la aplicación de autenticación',
    'Open Parley from your Home Screen. The setup continues there.':
        'Abre Parley desde tu pantalla de inicio. La configuración continúa allí.',
    'Open Parley on a device where you can read encrypted chats, and accept the request there.':
        'Abre Parley en un dispositivo en el que puedas leer los chats cifrados y acepta allí la solicitud.',
    'Open unread thread': 'Abrir el hilo no leído',
    'operator {who}': 'operador {who}',
    'Optional': 'Opcional',
    'Options, one per line': 'Opciones, una por línea',
    'or': 'o',
    'Or set a password in the settings.': 'O establece una contraseña en los ajustes.',
    'Organization': 'Organización',
    'Organization default ({period})': 'Valor predeterminado de la organización ({period})',
    'Organization name': 'Nombre de la organización',
    'outcome unknown': 'resultado desconocido',
    'Outgoing webhooks': 'Webhooks salientes',
    'owner': 'propietario',
    'Page number': 'Número de página',
    'Pages': 'Páginas',
    'Parley could not be loaded. Try again in a minute.':
        'No se pudo cargar Parley. Inténtalo de nuevo en un minuto.',
    'Parley is open somewhere else': 'Parley está abierto en otro lugar',
    'Parley is out of date': 'Parley no está actualizado',
    'Parley will log out that device ({name}) and replace your keys, so that nobody can read new messages on it. You keep your message history.':
        'Parley cerrará la sesión de ese dispositivo ({name}) y reemplazará tus claves para que nadie pueda leer mensajes nuevos en él. Conservarás tu historial.',
    'Passkey {n}': 'Llave de acceso {n}',
    'Passkeys': 'Llaves de acceso',
    'Password': 'Contraseña',
    'Password (at least {n} characters)': 'Contraseña (al menos {n} caracteres)',
    'Paste the invitation or login link that you were given.':
        'Pega el enlace de invitación o de inicio de sesión que recibiste.',
    'Pause': 'Pausar',
    'Paused': 'En pausa',
    'People': 'Personas',
    'People and gestures': 'Personas y gestos',
    'People in their channels': 'Personas de sus canales',
    'Photo: {name}': 'Foto: {name}',
    'Photos': 'Fotos',
    'Photos and files': 'Fotos y archivos',
    'Permissions': 'Permisos',
    'Pin': 'Fijar',
    'Pin to top': 'Fijar arriba',
    'Pinned': 'Fijados',
    'pinned': 'fijado',
    'pinned by {who}, {time}': 'fijado por {who}, {time}',
    'pinned by you, {time}': 'fijado por ti, {time}',
    'Pinned messages': 'Mensajes fijados',
    'Plain text': 'Texto sin formato',
    'Play': 'Reproducir',
    'Play a sound for new messages in this browser':
        'Reproducir un sonido al recibir mensajes en este navegador',
    'Playback position': 'Posición de reproducción',
    'Playback speed': 'Velocidad de reproducción',
    'Point the camera at the QR code on the other device.':
        'Apunta la cámara al código QR del otro dispositivo.',
    'Polls do not work in an encrypted chat.': 'Las encuestas no funcionan en un chat cifrado.',
    'Post only': 'Solo publicar',
    'Posted in {on}': 'Publicó en {on}',
    'Previous or next chat': 'Chat anterior o siguiente',
    'Previous or next unread chat': 'Chat sin leer anterior o siguiente',
    'Previous page': 'Página anterior',
    'Previous photo': 'Foto anterior',
    'Private': 'Privado',
    'Private channel': 'Canal privado',
    'Private channels are visible only to their members.':
        'Los canales privados solo son visibles para sus miembros.',
    'Profile': 'Perfil',
    'Protect your account with a code from an authenticator app, in addition to your password.':
        'Protege tu cuenta con un código de una aplicación de autenticación, además de tu contraseña.',
    'Public': 'Público',
    'Public channel': 'Canal público',
    'Push notifications show': 'Contenido de las notificaciones push',
    'QR code': 'Código QR',
    'Question': 'Pregunta',
    'Quiet all day on': 'Días de silencio',
    'Quiet hours': 'Horas de silencio',
    'Quote message': 'Citar mensaje',
    'React with another emoji': 'Reaccionar con otro emoji',
    'React with {emoji}': 'Reaccionar con {emoji}',
    'Reactions and pins': 'Reacciones y mensajes fijados',
    'Reactivate': 'Reactivar',
    'Reactivated {on}': 'Reactivó a {on}',
    'Read': 'Leído',
    'read by {n} of {all}': 'leído por {n} de {all}',
    'Read and post': 'Leer y publicar',
    'Read by {n} of {all}.': 'Leído por {n} de {all}.',
    'Read by {n} of the first {all} members.': 'Leído por {n} de los primeros {all} miembros.',
    'Deleted the stream {on}': 'Eliminó el flujo {on}',
    'Read {on}': 'Leyó {on}',
    'Read receipts': 'Confirmaciones de lectura',
    'read-only': 'solo lectura',
    'Recently deleted': 'Eliminados recientemente',
    'Recently used': 'Usados recientemente',
    'Recovery code': 'Código de recuperación',
    'Recovery codes': 'Códigos de recuperación',
    'Recovery key': 'Clave de recuperación',
    'Reload': 'Volver a cargar',
    'Remove': 'Quitar',
    'Remove admin role': 'Quitar el rol de administrador',
    'Remove authenticator app': 'Quitar la aplicación de autenticación',
    'Remove filter: {filter}': 'Quitar el filtro: {filter}',
    'Remove from saved': 'Quitar de guardados',
    'Remove from section': 'Quitar de la sección',
    'Remove logo': 'Quitar logotipo',
    'Remove {name}': 'Quitar {name}',
    'Remove {name}? It will stop working in all channels.':
        '¿Quitar {name}? Dejará de funcionar en todos los canales.',
    'Remove my data from this browser': 'Eliminar mis datos de este navegador',
    'Remove photo': 'Quitar foto',
    'Remove preview': 'Quitar vista previa',
    'Remove quote': 'Quitar la cita',
    'Remove this bot': 'Quitar este bot',
    'Remove {who} from the channel and prevent them from rejoining?':
        '¿Quitar a {who} del canal e impedir que vuelva a unirse?',
    'Remove {who} from the channel?': '¿Quitar a {who} del canal?',
    'Remove {who}? Its token will be revoked and it will leave all its channels.':
        '¿Quitar a {who}? Se revocará su token y saldrá de todos sus canales.',
    'Removed a passkey': 'Quitó una llave de acceso',
    'Removed from saved': 'Se quitó de guardados',
    'Removed {on}': 'Quitó a {on}',
    'Made {on} private': 'Hizo privado {on}',
    'Removed {on} from {how}': 'Quitó a {on} de {how}',
    'Removed {on} from the cluster': 'Quitó {on} del clúster',
    'Removed the command /{how} from {on}': 'Quitó el comando /{how} de {on}',
    'Removed their authenticator app': 'Quitó su aplicación de autenticación',
    'Rename': 'Cambiar nombre',
    'Repeat': 'Repetir',
    'Replace': 'Reemplazar',
    'Replace keys': 'Reemplazar claves',
    'Replaced {on}': 'Reemplazó {on}',
    'Replied in a thread': 'Respondió en un hilo',
    'Replies in threads': 'Respuestas en hilos',
    'Reply': 'Responder',
    'Reply in thread': 'Responder en el hilo',
    'Reply not sent': 'Respuesta no enviada',
    'Reply not sent yet. Open Parley to send it.':
        'La respuesta aún no se ha enviado. Abre Parley para enviarla.',
    'Reply…': 'Responder…',
    'Report': 'Denunciar',
    'Report as lost or stolen': 'Marcar como perdido o robado',
    'Report sent to the administrators.': 'Denuncia enviada a los administradores.',
    'Report this message': 'Denunciar este mensaje',
    'Reported messages': 'Mensajes denunciados',
    'Reports': 'Denuncias',
    'Report…': 'Denunciar…',
    'Request URL': 'URL de solicitud',
    'Required for administrators': 'Obligatoria para administradores',
    'Required for everyone': 'Obligatoria para todos',
    'Resend welcome email': 'Reenviar correo de bienvenida',
    'Reset encryption': 'Restablecer el cifrado',
    'Reset password': 'Restablecer contraseña',
    'Reset password for {who}': 'Restablecer la contraseña de {who}',
    'Reset their encryption keys': 'Restableció sus claves de cifrado',
    'Restored {on} from a backup': 'Restauró {on} desde una copia de seguridad',
    'Restored the backup from {how}': 'Restauró la copia de seguridad del {how}',
    'Resume': 'Reanudar',
    'Resume notifications': 'Reanudar las notificaciones',
    'Retention in channels': 'Retención en los canales',
    'Retention in direct messages': 'Retención en los mensajes directos',
    'Retry': 'Reintentar',
    'Review devices': 'Revisar dispositivos',
    'Review the warning in the encrypted chat first.':
        'Revisa primero la advertencia del chat cifrado.',
    'Revoke': 'Revocar',
    'Accepted an invitation to {on}': 'Aceptó una invitación a {on}',
    'Revoked an invitation to {on}': 'Revocó una invitación a {on}',
    'Added {on} to the user group {how}': 'Añadió a {on} al grupo de usuarios {how}',
    'Removed {on} from the user group {how}': 'Quitó a {on} del grupo de usuarios {how}',
    'Revoked an invitation': 'Revocó una invitación',
    'Revoked the certificates of {on}': 'Revocó los certificados de {on}',
    'Ringing…': 'Llamando…',
    'Role': 'Rol',
    'Role: {role}': 'Rol: {role}',
    'Sample data': 'Datos de ejemplo',
    'Save': 'Guardar',
    'Save a message from its menu to come back to it later. Only you see this list.':
        'Guarda un mensaje desde su menú para volver a él más tarde. Solo tú ves esta lista.',
    'Save a new recovery key': 'Guardar una nueva clave de recuperación',
    'Save a recovery key, or you could lose your encrypted messages':
        'Guarda una clave de recuperación o podrías perder tus mensajes cifrados',
    'Save and log in': 'Guardar e iniciar sesión',
    'Save for later': 'Guardar para más tarde',
    'Save these recovery codes somewhere safe. If you lose your authenticator app, each code lets you log in once. They will not be shown again.':
        'Guarda estos códigos de recuperación en un lugar seguro. Si pierdes tu aplicación de autenticación, cada código te permite iniciar sesión una vez. No se volverán a mostrar.',
    'Save your recovery key': 'Guarda tu clave de recuperación',
    'Saved': 'Guardados',
    'Saved for later': 'Guardado para más tarde',
    'Saved.': 'Guardado.',
    'Saving also removes the passkeys that you added during other logins.':
        'Al guardar, también se quitan las llaves de acceso que añadiste en otras sesiones.',
    'Saving will log you out of other browsers.':
        'Al guardar, se cerrará la sesión en los demás navegadores.',
    'Scan a QR code to log in on your phone.':
        'Escanea un código QR para iniciar sesión en tu teléfono.',
    'Scan QR code': 'Escanear código QR',
    'Scan this code with your phone\u2019s camera. It works once, for 2 minutes.':
        'Escanea este código con la cámara de tu teléfono. Sirve una vez, durante 2 minutos.',
    'Scan this QR code with an authenticator app, or enter the key in the app. Then enter the code that the app shows.':
        'Escanea este código QR con una aplicación de autenticación o introduce la clave en la aplicación. Después, introduce el código que muestre.',
    'Search': 'Buscar',
    'Search by name': 'Buscar por nombre',
    'Search by name or email': 'Buscar por nombre o correo',
    'Search channels': 'Buscar canales',
    'Search channels, people and messages': 'Buscar canales, personas y mensajes',
    'Search chats': 'Buscar chats',
    'Search emoji': 'Buscar emojis',
    'Search encrypted chats too': 'Buscar también en los chats cifrados',
    'Search in this chat': 'Buscar en este chat',
    'Search messages': 'Buscar mensajes',
    'Search messages for “{text}”': 'Buscar «{text}» en los mensajes',
    'Search people': 'Buscar personas',
    'Search them too': 'Buscar también en ellos',
    'Search tips': 'Consejos de búsqueda',
    'Searching on this device…': 'Buscando en este dispositivo…',
    'Searching…': 'Buscando…',
    'Section name': 'Nombre de la sección',
    'Select a chat or start a new one.': 'Elige un chat o inicia uno nuevo.',
    'Select all shown': 'Seleccionar todos los mostrados',
    'Select {name}': 'Seleccionar a {name}',
    'Selected: {n}': 'Seleccionados: {n}',
    'Semicolon': 'Punto y coma',
    'Send': 'Enviar',
    'Send a direct message': 'Enviar un mensaje directo',
    'Send a meeting link': 'Enviar un enlace de reunión',
    'Send a message': 'Enviar un mensaje',
    'Send only to the thread': 'Enviar solo al hilo',
    'Send photos at full size': 'Enviar las fotos en tamaño original',
    'Send reset link': 'Enviar enlace de restablecimiento',
    'Send this link to your colleagues. Up to {uses} people can join with it in the next {days} days.':
        'Envía este enlace a tus compañeros. Hasta {uses} personas pueden unirse con él en los próximos {days} días.',
    'Send welcome email': 'Enviar correo de bienvenida',
    'Send welcome emails': 'Enviar correos de bienvenida',
    'Sender and message': 'Remitente y mensaje',
    'Sender only': 'Solo el remitente',
    'Sending': 'Enviando',
    'Sending failed': 'Error al enviar',
    'Sent': 'Enviado',
    'Sent a welcome email to {on}': 'Envió un correo de bienvenida a {on}',
    'Sent before the sender reset their encryption':
        'Enviado antes de que el remitente restableciera su cifrado',
    '{sent} of {size}': '{sent} de {size}',
    'Set a password to log in elsewhere':
        'Define una contraseña para iniciar sesión en otros dispositivos',
    'Set a username and password first, or you will not be able to log back in.':
        'Define primero un nombre de usuario y una contraseña, o no podrás volver a iniciar sesión.',
    'Set a username and password first, or you will not be able to log back in. You can also close this dialog and add a passkey in Settings.':
        'Define primero un nombre de usuario y una contraseña, o no podrás volver a iniciar sesión. También puedes cerrar esta ventana y añadir una llave de acceso en Ajustes.',
    'Set default notifications: {how}': 'Definió las notificaciones predeterminadas: {how}',
    'Set end-to-end encryption: {how}': 'Configuró el cifrado de extremo a extremo: {how}',
    'Set notification content: {how}': 'Definió el contenido de las notificaciones: {how}',
    'Set the retention policy for all chats: {how}':
        'Definió la política de retención de todos los chats: {how}',
    'Set the retention policy for {on}: {how}': 'Definió la política de retención de {on}: {how}',
    'Set up': 'Configurar',
    'Set up an authenticator app': 'Configurar una aplicación de autenticación',
    'Set up an authenticator app for their account':
        'Configuró una aplicación de autenticación para su cuenta',
    'Set up this device': 'Configurar este dispositivo',
    'Set up your organization': 'Configura tu organización',
    'Set who needs two-factor authentication: {how}':
        'Definió quién necesita la autenticación de dos factores: {how}',
    'Settings': 'Ajustes',
    'Share earlier messages': 'Compartir mensajes anteriores',
    'Share earlier messages with them': 'Compartir los mensajes anteriores',
    'Share screen': 'Compartir pantalla',
    'Share to a chat': 'Compartir en un chat',
    'Sharing your key with the members…': 'Compartiendo tu clave con los miembros…',
    'Show all': 'Mostrar todo',
    'Show formatting as you type': 'Mostrar el formato al escribir',
    'Show keyboard shortcuts': 'Mostrar los atajos de teclado',
    'Show message': 'Mostrar mensaje',
    'Show more': 'Mostrar más',
    'Show my local time ({zone})': 'Mostrar mi hora local ({zone})',
    'Show older': 'Mostrar anteriores',
    'Show only unread': 'Mostrar solo no leídos',
    'Show QR code': 'Mostrar código QR',
    'No person or channel matches “{name}”.': 'Ninguna persona ni canal coincide con «{name}».',
    'Showing the best {n}': 'Se muestran los {n} más relevantes',
    'Showing the latest {n}': 'Se muestran los {n} más recientes',
    'Sign-ups': 'Cuentas nuevas',
    'Signed up': 'Se registró',
    'Signed up, invited by {on}': 'Se registró por invitación de {on}',
    'Signing secret': 'Secreto de firma',
    'Single sign-on': 'Inicio de sesión único',
    'Single sign-on may ask for your new password once.':
        'Es posible que el inicio de sesión único te pida una vez la nueva contraseña.',
    'Single sign-on failed. Contact your administrator.':
        'Falló el inicio de sesión único. Contacta con tu administrador.',
    'Skin tone': 'Tono de piel',
    'Skip': 'Omitir',
    'Slash commands': 'Comandos de barra diagonal',
    'Slow mode': 'Modo lento',
    'Slow mode: you can post again in {time}.': 'Modo lento: podrás volver a publicar en {time}.',
    'Smileys and emotion': 'Caras y emociones',
    'Some messages may be missing because indexing is not complete yet.':
        'Puede que falten mensajes porque la indexación aún no ha terminado.',
    'someone': 'alguien',
    'someone else': 'otra persona',
    'Someone else is uploading an emoji. Try again.':
        'Otra persona está subiendo un emoji. Inténtalo de nuevo.',
    'Something went wrong: {why}': 'Se produjo un error: {why}',
    'Sort by': 'Ordenar por',
    'Start chat': 'Iniciar chat',
    'Start date and time': 'Fecha y hora de inicio',
    'Start video call': 'Iniciar videollamada',
    'Starting encryption…': 'Iniciando el cifrado…',
    'Status': 'Estado',
    'Stay logged in as {who}': 'Mantener la sesión como {who}',
    'Strikethrough': 'Tachado',
    'Suggestions': 'Sugerencias',
    'Suspended': 'Suspendido',
    'suspended': 'suspendido',
    'Symbols': 'Símbolos',
    'Tab character': 'Tabulación',
    'Take ownership': 'Asumir la propiedad',
    'Take ownership of {who}? It will run under your account, with a new secret.':
        '¿Asumir la propiedad de {who}? Funcionará con tu cuenta y con un secreto nuevo.',
    'Tap Share in the browser\u2019s toolbar or menu.':
        'Toca Compartir en la barra o el menú del navegador.',
    'Text encoding': 'Codificación del texto',
    'That is not a Parley link.': 'Ese no es un enlace de Parley.',
    'That is too much to share at once. The limit is 10 files and 100 MB.':
        'Es demasiado para compartir de una vez. El límite es de 10 archivos y 100 MB.',
    'That login attempt has expired or was already used. Log in again.':
        'Ese intento de inicio de sesión ha caducado o ya se ha usado. Vuelve a iniciar sesión.',
    'That single sign-on account is already linked to another user.':
        'Esa cuenta de inicio de sesión único ya está vinculada a otro usuario.',
    'That username or email is taken. If it is yours, log in.':
        'Ese nombre de usuario o correo ya está en uso. Si es tuyo, inicia sesión.',
    'The call could not be encrypted. Open the chat to see why.':
        'No se pudo cifrar la llamada. Abre el chat para ver por qué.',
    'The call could not connect. Your network may need a relay (TURN) server. Contact your administrator.':
        'No se pudo conectar la llamada. Puede que tu red necesite un servidor de retransmisión (TURN). Contacta con tu administrador.',
    'The call with {who} was blocked because it is not securely encrypted.':
        'Se bloqueó la llamada con {who} porque no está cifrada de forma segura.',
    'The camera is not available. Scan with the other device, or compare emoji.':
        'La cámara no está disponible. Escanea con el otro dispositivo o compara emojis.',
    'The clock on this server or at your single sign-on provider is wrong. Contact your administrator.':
        'El reloj de este servidor o el de tu proveedor de inicio de sesión único no está en hora. Contacta con tu administrador.',
    'The codes did not match, so nothing was verified. Someone may be intercepting the connection. If this happens again, tell your administrator.':
        'Los códigos no coinciden, así que no se verificó nada. Puede que alguien esté interceptando la conexión. Si vuelve a ocurrir, contacta con tu administrador.',
    'The connection was lost.': 'Se perdió la conexión.',
    'The identity of {names} has changed since you verified it. Someone else may be using the account.':
        'La identidad de {names} ha cambiado desde que la verificaste. Puede que otra persona esté usando la cuenta.',
    'The identity of {names} has changed. This happens when someone resets their encryption.':
        'La identidad de {names} ha cambiado. Esto ocurre cuando alguien restablece su cifrado.',
    'The key to this message never reached you, or was lost when the server was restored. Ask the sender to send it again.':
        'La clave de este mensaje nunca te llegó o se perdió al restaurar el servidor. Pide que te lo vuelvan a enviar.',
    'The link can be used once and expires {time}.':
        'El enlace solo se puede usar una vez y es válido hasta {time}.',
    'The link you opened is invalid. Ask for a new one.':
        'El enlace que abriste no es válido. Pide uno nuevo.',
    'The login was canceled on the phone.': 'El inicio de sesión se canceló en el teléfono.',
    'The login was denied.': 'Se denegó el inicio de sesión.',
    'The meeting is on another service, without the end-to-end encryption of this chat.':
        'La reunión es en otro servicio, fuera del cifrado de extremo a extremo de este chat.',
    'The meeting link could not be sent.': 'No se pudo enviar el enlace de reunión.',
    'The message is encrypted. This text comes from the reporter and cannot be verified.':
        'El mensaje está cifrado. Este texto procede de quien lo denunció y no se puede comprobar.',
    'The new secret is shown only once. Copy it into the program that uses it.':
        'El secreto nuevo solo se muestra una vez. Cópialo en el programa que lo usa.',
    'The password does not change. If they have none, send them a password reset link afterward.':
        'La contraseña no cambia. Si no tiene ninguna, envíale después un enlace para restablecerla.',
    'The request was declined.': 'Se rechazó la solicitud.',
    'The sender’s identity has changed': 'La identidad del remitente ha cambiado',
    'The series has stopped. Save it again to resume it.':
        'La serie se ha detenido. Guárdala de nuevo para reanudarla.',
    'The server cannot handle this request right now. Try again in a moment.':
        'El servidor no puede atender esta solicitud ahora. Inténtalo de nuevo en un momento.',
    'The server could not deliver to your push service. Contact your administrator.':
        'El servidor no pudo entregarla a tu servicio push. Contacta con tu administrador.',
    'The server is busy.': 'El servidor está ocupado.',
    'The server is not responding. Try again in a moment.':
        'El servidor no responde. Inténtalo de nuevo en un momento.',
    'The server is out of storage space. Retrying…':
        'El servidor no tiene espacio de almacenamiento. Reintentando…',
    'The server is running a newer version. Reload the page.':
        'El servidor usa una versión más reciente. Vuelve a cargar la página.',
    'The server will learn which message you open.': 'El servidor sabrá qué mensaje abres.',
    'The server’s settings have changed. Reload the page.':
        'Los ajustes del servidor han cambiado. Vuelve a cargar la página.',
    'The stored keys do not match your account, so they were not used.':
        'Las claves guardadas no corresponden a tu cuenta, así que no se usaron.',
    'The verification failed. Check the connection on both devices.':
        'La verificación falló. Comprueba la conexión en ambos dispositivos.',
    'The verification timed out.': 'Se agotó el tiempo de la verificación.',
    'The verification was canceled on the other device.':
        'La verificación se canceló en el otro dispositivo.',
    'The viewer could not be loaded. Try again later.':
        'No se pudo cargar el visor. Inténtalo más tarde.',
    'Theme': 'Tema',
    'There are more messages for you.': 'Hay más mensajes para ti.',
    'There are more results. Add words to narrow your search.':
        'Hay más resultados. Añade palabras para acotar la búsqueda.',
    'There are no messages on or after this date.': 'No hay mensajes en esta fecha ni después.',
    'There is nobody left to email.': 'No queda nadie a quien escribir.',
    'There is not enough browser storage for these files. Keep this page open until they are sent.':
        'El navegador no tiene espacio suficiente para estos archivos. Deja esta página abierta hasta que se envíen.',
    'There is not enough browser storage to save this message until it is sent.':
        'El navegador no tiene espacio suficiente para guardar este mensaje hasta que se envíe.',
    'These messages cannot be read, because encryption did not start in this browser.':
        'No se pueden leer estos mensajes porque el cifrado no se inició en este navegador.',
    'These times are in the time zone {zone}.':
        'Estas horas corresponden a la zona horaria {zone}.',
    'They are on another call.': 'Está en otra llamada.',
    'They cannot talk right now.': 'No puede hablar ahora.',
    'They do not match': 'No coinciden',
    'They match': 'Coinciden',
    'This account has been deactivated.': 'Esta cuenta se ha desactivado.',
    'This blocks {n} people until they set up or use two-factor authentication: {names}': {
        one: 'Esto bloquea a {n} persona hasta que configure o use la autenticación de dos factores: {names}',
        other: 'Esto bloquea a {n} personas hasta que configuren o usen la autenticación de dos factores: {names}',
    },
    'This browser': 'Este navegador',
    'This browser cannot play this file.': 'Este navegador no puede reproducir este archivo.',
    'This browser cannot store your encryption keys. Allow site data for Parley, leave private browsing or free up disk space, then reload the page.':
        'Este navegador no puede guardar tus claves de cifrado. Permite los datos del sitio para Parley, sal de la navegación privada o libera espacio, y vuelve a cargar la página.',
    'This browser could not reach its push service. Try again later.':
        'Este navegador no pudo acceder a su servicio push. Inténtalo más tarde.',
    'This browser does not support notifications.': 'Este navegador no admite notificaciones.',
    'This browser is blocking notifications from Parley. Allow them in your browser settings.':
        'Este navegador bloquea las notificaciones de Parley. Permítelas en los ajustes del navegador.',
    'This browser is blocking storage for this site. Allow cookies and site data, then reload the page.':
        'Este navegador bloquea el almacenamiento de este sitio. Permite las cookies y los datos del sitio, y vuelve a cargar la página.',
    'This browser is too old for encrypted chats. Update it or use another one.':
        'Este navegador es demasiado antiguo para los chats cifrados. Actualízalo o usa otro.',
    'This browser is too old. Parley requires at least Chrome 110, Edge 110, Firefox 115 or Safari 16.4.':
        'Este navegador es demasiado antiguo. Parley requiere como mínimo Chrome 110, Edge 110, Firefox 115 o Safari 16.4.',
    'This browser notifies you of new messages when you are not looking at Parley.':
        'Este navegador te notifica los mensajes nuevos cuando no estás mirando Parley.',
    'This browser\u2019s subscription had expired. Try again to renew it.':
        'La suscripción de este navegador había caducado. Inténtalo de nuevo para renovarla.',
    'This browser’s data was restored or copied, so it was set up as a new device. If you did not do that, review your devices.':
        'Los datos de este navegador se restauraron o se copiaron, así que se configuró como un dispositivo nuevo. Si no fuiste tú, revisa tus dispositivos.',
    'This call is full.': 'Esta llamada está llena.',
    'This call is full. Send a link to a larger meeting to everyone in this chat?':
        'Esta llamada está llena. ¿Enviar a todos en este chat un enlace a una reunión más grande?',
    'This chat has unread messages for you. Mark them as read?':
        'Este chat tiene mensajes sin leer para ti. ¿Marcarlos como leídos?',
    'This chat is encrypted. The report includes the text of this message, but no other messages and no files.':
        'Este chat está cifrado. La denuncia incluye el texto de este mensaje, pero no otros mensajes ni archivos.',
    'Your messages are waiting, because this chat cannot be encrypted ({why}).':
        'Tus mensajes están en espera porque este chat no se puede cifrar ({why}).',
    'Your messages will be sent once encryption is set up for {names}.':
        'Tus mensajes se enviarán cuando el cifrado esté configurado para {names}.',
    'This chat is not encrypted, because encryption is not set up for {names}.':
        'Este chat no está cifrado porque el cifrado no está configurado para {names}.',
    'This code is incorrect or has already been used.':
        'Este código es incorrecto o ya se ha usado.',
    'This device already has a passkey.': 'Este dispositivo ya tiene una llave de acceso.',
    'This device can now read your encrypted chats.':
        'Este dispositivo ya puede leer tus chats cifrados.',
    'This device can read your encrypted chats.': 'Este dispositivo puede leer tus chats cifrados.',
    'This device cannot confirm that a member added {names} to this chat. If you accept, they can read what you send.':
        'Este dispositivo no puede confirmar que un miembro haya añadido a {names} a este chat. Si aceptas, podrán leer lo que envíes.',
    'This device cannot read your encrypted chats yet.':
        'Este dispositivo aún no puede leer tus chats cifrados.',
    'This device has been blocked': 'Este dispositivo se ha bloqueado',
    'This image cannot be read. Choose a PNG, JPEG or WebP file.':
        'No se puede leer esta imagen. Elige un archivo PNG, JPEG o WebP.',
    'This invitation has expired or has already been used. Ask for a new link.':
        'Esta invitación ha caducado o ya se ha usado. Pide un enlace nuevo.',
    'This invitation is no longer valid': 'Esta invitación ya no es válida',
    'This is not available in an encrypted chat.': 'Esto no está disponible en un chat cifrado.',
    'This is not the key that was shown. Go back and save it again.':
        'Esta no es la clave que se mostró. Vuelve atrás y guárdala de nuevo.',
    'This is not the QR code of this verification.':
        'Este no es el código QR de esta verificación.',
    'This is passkey {n}.': 'Esta es la llave de acceso {n}.',
    'This is the beginning of {channel}.': 'Este es el comienzo de {channel}.',
    'This is too long.': 'El texto es demasiado largo.',
    'This link has expired or has already been used. Ask for a new one.':
        'Este enlace ha caducado o ya se ha usado. Pide uno nuevo.',
    'This link is no longer valid': 'Este enlace ya no es válido',
    'This message cannot be changed here. It may be waiting in another tab.':
        'Este mensaje no se puede cambiar aquí. Puede que esté en espera en otra pestaña.',
    'This message cannot be shown': 'No se puede mostrar este mensaje',
    'This message has been deleted.': 'Este mensaje se ha eliminado.',
    'This message has changed. Check it, and try again.':
        'Este mensaje ha cambiado. Revísalo y vuelve a intentarlo.',
    'This message is damaged and cannot be decrypted. Ask the sender to send it again.':
        'Este mensaje está dañado y no se puede descifrar. Pide que te lo vuelvan a enviar.',
    'This message is hidden because it is a copy of an earlier one.':
        'Este mensaje está oculto porque es una copia de otro anterior.',
    'This message is hidden because it may be forged.':
        'Este mensaje está oculto porque podría estar falsificado.',
    'This message is hidden because it was not encrypted.':
        'Este mensaje está oculto porque no estaba cifrado.',
    'This message is temporarily unavailable.': 'Este mensaje no está disponible temporalmente.',
    'This message is too long. Split it into shorter messages.':
        'Este mensaje es demasiado largo. Divídelo en mensajes más cortos.',
    'This message was deleted': 'Se eliminó este mensaje',
    'This message was deleted, or you can no longer see it.':
        'Este mensaje se eliminó o ya no puedes verlo.',
    'This message was deleted, or you do not have access to it.':
        'Este mensaje se eliminó o no tienes acceso a él.',
    'This name is already taken. Choose another one.': 'Este nombre ya está en uso. Elige otro.',
    'This name is empty or too long. Choose another one.':
        'Este nombre está vacío o es demasiado largo. Elige otro.',
    'This passkey cannot unlock your encrypted chats. Use another passkey or method.':
        'Esta llave de acceso no puede desbloquear tus chats cifrados. Usa otra llave de acceso u otro método.',
    'This passkey does not match an account, or the request timed out. Try again.':
        'Esta llave de acceso no corresponde a ninguna cuenta, o se agotó el tiempo de la solicitud. Inténtalo de nuevo.',
    'This passkey only unlocks encrypted chats. Use another way to log in.':
        'Esta llave de acceso solo desbloquea los chats cifrados. Inicia sesión de otra forma.',
    'This passkey or browser cannot protect encryption keys. Use a recovery key instead.':
        'Esta llave de acceso o este navegador no puede proteger claves de cifrado. Usa una clave de recuperación.',
    'This password is too easy to guess. Choose another one.':
        'Esta contraseña es demasiado fácil de adivinar. Elige otra.',
    'This permanently erases the messages, files and account of {who}. It cannot be undone.':
        'Esto borra para siempre los mensajes, los archivos y la cuenta de {who}. No se puede deshacer.',
    'This QR code was denied, has expired or was already used. Scan a new one.':
        'Este código QR se denegó, ha caducado o ya se usó. Escanea uno nuevo.',
    'This recovery key is incorrect. Check it for typos, or use your newest key.':
        'Esta clave de recuperación es incorrecta. Comprueba si tiene errores o usa tu clave más reciente.',
    'This replaces the login of {name} in this browser.':
        'Esto sustituye la sesión de {name} en este navegador.',
    'This request was withdrawn, or answered in another tab or on another device.':
        'Esta solicitud se retiró, o se respondió en otra pestaña o en otro dispositivo.',
    'This saves the messages as a text file, which is not encrypted. Attachments are not included.':
        'Los mensajes se guardan en un archivo de texto sin cifrar. No se incluyen los adjuntos.',
    'This server cannot send email. Ask its operator to set up email first.':
        'Este servidor no puede enviar correo. Pide a su operador que lo configure primero.',
    'This user group was deleted, or you cannot see it.':
        'Este grupo de usuarios se eliminó o no puedes verlo.',
    'This will log you out of other browsers.': 'Se cerrará la sesión en los demás navegadores.',
    'This would block you. First set up an authenticator app, or log in with a passkey.':
        'Esto te bloquearía. Configura primero una app de autenticación o inicia sesión con una llave de acceso.',
    'Thread': 'Hilo',
    '{time} local time': '{time}, hora local',
    '{time}, by {who}': '{time}, por {who}',
    '{time}, by {who}: {why}': '{time}, por {who}: {why}',
    'Time zone': 'Zona horaria',
    'To': 'Para',
    'To (one or more people)': 'Para (una o varias personas)',
    'To confirm that it is you, log in again, then repeat this within 10 minutes.':
        'Para confirmar que eres tú, vuelve a iniciar sesión y repite este paso en un plazo de 10 minutos.',
    'To confirm, type {name}': 'Para confirmar, escribe {name}',
    'To continue, open a new login link or paste it here. Your unsent messages are still saved in this browser.':
        'Para continuar, abre un nuevo enlace de inicio de sesión o pégalo aquí. Tus mensajes sin enviar siguen guardados en este navegador.',
    'to {group}': 'a {group}',
    'To save one of your channels as a text file, use the Channels tab. An operator can export everything with this command:':
        'Para guardar uno de tus canales como archivo de texto, usa la pestaña Canales. Un operador puede exportarlo todo con este comando:',
    'to {who}': 'para {who}',
    'Today': 'Hoy',
    'Token': 'Token',
    'Token valid until {time}': 'Token válido hasta {time}',
    'Token lifetime': 'Duración del token',
    'tomorrow, {time}': 'mañana a las {time}',
    'Too many attempts. Try again in {n} minutes.': {
        one: 'Demasiados intentos. Inténtalo de nuevo en {n} minuto.',
        other: 'Demasiados intentos. Inténtalo de nuevo en {n} minutos.',
    },
    'Too many attempts. Try again in {n} seconds.': {
        one: 'Demasiados intentos. Inténtalo de nuevo en {n} segundo.',
        other: 'Demasiados intentos. Inténtalo de nuevo en {n} segundos.',
    },
    'Too many earlier messages were shared with you, so some cannot be read.':
        'Se han compartido contigo demasiados mensajes anteriores, por lo que algunos no se pueden leer.',
    'Too many messages are waiting to be sent. Try again once you are connected.':
        'Hay demasiados mensajes pendientes de envío. Inténtalo de nuevo cuando tengas conexión.',
    'Too many people are logging in right now. Try again.':
        'Hay demasiadas personas iniciando sesión en este momento. Inténtalo de nuevo.',
    'Took ownership of {on}': 'Asumió la propiedad de {on}',
    'Topic': 'Tema',
    'Topic (optional)': 'Tema (opcional)',
    'Traced requests from {on}': 'Rastreó las solicitudes de {on}',
    'Transfer ownership of this channel to {who}?':
        '¿Transferir la propiedad de este canal a {who}?',
    'Transfer ownership of this channel to {who}? You will become an admin.':
        '¿Transferir la propiedad de este canal a {who}? Pasarás a ser administrador.',
    'Transferred ownership of {on} {how}': 'Transfirió la propiedad de {on}: {how}',
    'Translations were made by a language model and have not been reviewed by native speakers.':
        'Las traducciones son obra de un modelo de lenguaje y no han sido revisadas por hablantes nativos.',
    'Travel and places': 'Viajes y lugares',
    'Try again': 'Reintentar',
    'Turn on': 'Activar',
    'To set a reminder, type a time and a note. To see your reminders, type {command}.':
        'Para crear un recordatorio, escribe una hora y una nota. Para ver tus recordatorios, escribe {command}.',
    'Turn on encryption…': 'Activar el cifrado…',
    'Turn on end-to-end encryption? Only the members will be able to read new messages. It cannot be turned off. Link previews, webhooks, commands and invitation links will stop working in this chat.':
        '¿Activar el cifrado de extremo a extremo? Solo los miembros podrán leer los mensajes nuevos. No se puede desactivar. Las vistas previas de enlaces, los webhooks, los comandos y los enlaces de invitación dejarán de funcionar en este chat.',
    'Turn on notifications': 'Activar las notificaciones',
    'Two options are the same.': 'Hay dos opciones iguales.',
    'Two-factor authentication': 'Autenticación de dos factores',
    'Two-factor authentication is now on.': 'La autenticación de dos factores ya está activada.',
    'Two-factor authentication is on. When you log in with your password, you also need a code from your authenticator app.':
        'La autenticación de dos factores está activada. Para iniciar sesión con tu contraseña también necesitas un código de tu aplicación de autenticación.',
    'Type a few words, or choose a filter.': 'Escribe unas palabras o elige un filtro.',
    'typing': 'escribiendo',
    'typing…': 'escribiendo…',
    'Unarchive channel': 'Desarchivar canal',
    'Unarchived {on}': 'Desarchivó {on}',
    'Unavailable channel': 'Canal no disponible',
    'Unban': 'Readmitir',
    'Unblock': 'Desbloquear',
    'Unencrypted chats were not searched, because the server would see these words.':
        'No se ha buscado en los chats sin cifrar, porque el servidor vería estas palabras.',
    'Unknown browser': 'Navegador desconocido',
    'Unlinked {on} from single sign-on': 'Desvinculó a {on} del inicio de sesión único',
    'Unlinked the single sign-on account {how}':
        'Desvinculó la cuenta de inicio de sesión único {how}',
    'Unlock': 'Desbloquear',
    'Unlock encrypted chats': 'Desbloquear los chats cifrados',
    'Unlock encrypted chats to read and send messages here.':
        'Desbloquea los chats cifrados para leer y enviar mensajes aquí.',
    'Unlock encrypted chats to read these messages.':
        'Desbloquea los chats cifrados para leer estos mensajes.',
    'Unlocks your encrypted chats on a new device.':
        'Desbloquea tus chats cifrados en un dispositivo nuevo.',
    'Unmute': 'Dejar de silenciar',
    'Unmuted {on}': 'Dejó de silenciar a {on}',
    'Unpinned': 'Ya no está fijado',
    'Unpin': 'Desfijar',
    'Unpin another message first.': 'Primero desfija otro mensaje.',
    'Unread': 'Sin leer',
    'Until': 'Hasta',
    'Until I unmute it': 'Hasta que deje de silenciarlo',
    'Until tomorrow morning': 'Hasta mañana por la mañana',
    'Updated the cluster’s node addresses': 'Actualizó las direcciones de los nodos del clúster',
    'Upload logo': 'Subir logotipo',
    'Upload photo': 'Subir foto',
    'Use a different authenticator app': 'Usar otra aplicación de autenticación',
    'Use a passkey': 'Usar una llave de acceso',
    'Use a passkey instead': 'Usar una llave de acceso en su lugar',
    'Use a recovery code': 'Usar un código de recuperación',
    'Use another device': 'Usar otro dispositivo',
    'Use my default': 'Usar mi ajuste predeterminado',
    'Use my time zone ({zone})': 'Usar mi zona horaria ({zone})',
    'Use only letters and digits, with hyphens instead of spaces.':
        'Usa solo letras y dígitos, con guiones en lugar de espacios.',
    'Use Parley here': 'Usar Parley aquí',
    'Use single sign-on': 'Usar inicio de sesión único',
    'Use these to log in on another phone or computer.':
        'Usa estos datos para iniciar sesión en otro teléfono o equipo.',
    'Use your authenticator app': 'Usar la aplicación de autenticación',
    'Use your recovery key': 'Usar la clave de recuperación',
    'used in the last 24 hours': 'usado en las últimas 24 horas',
    'User muted. They cannot send messages.': 'Usuario silenciado. No puede enviar mensajes.',
    'User profile': 'Perfil del usuario',
    'User unmuted. They can send messages again.':
        'El usuario ya no está silenciado y puede volver a enviar mensajes.',
    'Username or email': 'Nombre de usuario o correo electrónico',
    'Verified': 'Identidad verificada',
    'verified': 'verificado',
    'Verify': 'Verificar',
    'Verify {name}': 'Verificar a {name}',
    'Verify {name} to be sure that nobody is impersonating them in encrypted chats.':
        'Verifica a {name} para asegurarte de que nadie suplanta su identidad en los chats cifrados.',
    'Vertical bar': 'Barra vertical',
    'Video call': 'Videollamada',
    'View the message': 'Ver el mensaje',
    'Visibility': 'Visibilidad',
    'Visibility of people': 'Visibilidad de las personas',
    'Voice message': 'Mensaje de voz',
    'Votes': 'Votos',
    'Waiting for approval': 'Esperando aprobación',
    'Waiting for connection…': 'Esperando conexión…',
    'Waiting for microphone access…': 'Esperando el acceso al micrófono…',
    'Waiting for the other device…': 'Esperando al otro dispositivo…',
    'Waiting…': 'Esperando…',
    'Warning': 'Advertencia',
    'We sent a confirmation link to {to}. It expires in 24 hours.':
        'Enviamos un enlace de confirmación a {to}. Caduca en 24 horas.',
    'We sent you a test notification.': 'Te hemos enviado una notificación de prueba.',
    'We will email you a link to choose a new password.':
        'Te enviaremos por correo un enlace para elegir una contraseña nueva.',
    'Webhook name': 'Nombre del webhook',
    'Webhook URL': 'URL del webhook',
    'Webhooks': 'Webhooks',
    'Webhooks and bots without encryption cannot be in an encrypted chat: {names}.':
        'Los webhooks y los bots sin cifrado no pueden estar en un chat cifrado: {names}.',
    'Welcome email sent {date}': 'Correo de bienvenida enviado: {date}',
    'Welcome to Parley': 'Te damos la bienvenida a Parley',
    'What may appear on a lock screen.': 'Lo que puede aparecer en la pantalla de bloqueo.',
    'When': 'Cuándo',
    'When I am away, notify me about': 'Cuando esté ausente, notificarme sobre',
    '{mention} did not notify anyone.': '{mention} no notificó a nadie.',
    'Other members of {mention} who were not notified: {n}':
        'Otros miembros de {mention} que no recibieron la notificación: {n}',
    'A user group can notify at most {n} people.':
        'Un grupo de usuarios puede notificar a {n} personas como máximo.',
    'Someone else has changed this user group. Close it and open it again.':
        'Otra persona ha cambiado este grupo de usuarios. Ciérralo y vuelve a abrirlo.',
    'This user group has been deleted.': 'Este grupo de usuarios se ha eliminado.',
    'Use letters of one alphabet and digits, with hyphens instead of spaces.':
        'Usa letras de un solo alfabeto y dígitos, con guiones en lugar de espacios.',
    'Chosen here': 'Elegidos aquí',
    'Taken from the company directory': 'Tomados del directorio de la empresa',
    'Handle': 'Identificador',
    'LDAP group (DN)': 'Grupo LDAP (DN)',
    'New user group': 'Nuevo grupo de usuarios',
    'Waiting for the next sync': 'Esperando la próxima sincronización',
    'The LDAP group could not be read. Check its DN.':
        'No se pudo leer el grupo LDAP. Comprueba su DN.',
    'Delete the user group {name}?': '¿Eliminar el grupo de usuarios {name}?',
    'A user group lets people mention a whole team, such as @oncall.':
        'Un grupo de usuarios permite mencionar a todo un equipo, como @oncall.',
    'User groups': 'Grupos de usuarios',
    'No user groups': 'No hay grupos de usuarios',
    'Added the user group {how} to {on}': 'Añadió el grupo de usuarios {how} a {on}',
    'Removed the user group {how} from {on}': 'Quitó el grupo de usuarios {how} de {on}',
    '{names} joined through {group}': 'Se han unido a través de {group}: {names}',
    '{names} left with {group}': 'Ya no están a través de {group}: {names}',
    'Remove {name}, and everyone who is here only through it?':
        '¿Quitar {name} y a quienes solo están aquí por ese grupo?',
    'User group': 'Grupo de usuarios',
    'User groups cannot add people to an encrypted channel.':
        'Los grupos de usuarios no pueden añadir personas a un canal cifrado.',
    'People join and leave this channel with its user groups. Administrators of the organization can add one.':
        'Las personas entran y salen de este canal con sus grupos de usuarios. Los administradores de la organización pueden añadir uno.',
    'This user group is in a private channel to which you cannot add people.':
        'Este grupo de usuarios está en un canal privado al que no puedes añadir personas.',
    'Taken from single sign-on': 'Tomados del inicio de sesión único',
    'Group at the identity provider': 'Grupo en el proveedor de identidad',
    'Saved the user group {how}': 'Guardó el grupo de usuarios {how}',
    'Custom emoji': 'Emojis personalizados',
    'Add emoji': 'Añadir emoji',
    'Image': 'Imagen',
    'Large images are scaled down. Only GIFs of up to 128 KiB stay animated.':
        'Las imágenes grandes se reducen. Solo los GIF de hasta 128 KiB conservan la animación.',
    'There can be at most {n} custom emoji. Remove one first.':
        'Puede haber como máximo {n} emojis personalizados. Quita uno primero.',
    'Remove {name}? Messages and reactions will show its name instead.':
        '¿Quitar {name}? Los mensajes y las reacciones mostrarán su nombre en su lugar.',
    'Add images that everyone can use in messages and reactions.':
        'Añade imágenes que todos puedan usar en mensajes y reacciones.',
    'Added the emoji {how}': 'Añadió el emoji {how}',
    'Removed the emoji {how}': 'Quitó el emoji {how}',
    'Removed the server settings: {how}': 'Eliminó los ajustes del servidor: {how}',
    'Removed the webhook {how} from {on}': 'Quitó el webhook {how} de {on}',
    'Deleted the user group {how}': 'Eliminó el grupo de usuarios {how}',
    'Which people a member finds in the directory and in search, and whose profiles they can open.':
        'A qué personas encuentra un miembro en el directorio y en la búsqueda, y qué perfiles puede abrir.',
    '{who} added {names}': '{who} añadió a {names}',
    '{who} added you': '{who} te añadió',
    '{who} archived the channel': '{who} archivó el canal',
    '{who} banned {names}': '{who} expulsó a {names}',
    '{who} banned you': '{who} te expulsó',
    '{who} brought back the channel': '{who} recuperó el canal',
    '{who} called': '{who} llamó',
    '{who} changed the channel settings': '{who} cambió los ajustes del canal',
    '{who} changed the role of {names}': '{who} cambió el rol a {names}',
    '{who} changed who can read this channel.': '{who} cambió quién puede leer este canal.',
    '{who} changed your role': '{who} cambió tu rol',
    '{who} deleted a message': '{who} eliminó un mensaje',
    '{who} deleted the channel': '{who} eliminó el canal',
    '{who} invited you to “{group}”.': '{who} te invitó a «{group}».',
    '{who} invited you.': '{who} te invitó.',
    '{who} is calling. Press F6 to answer.': '{who} está llamando. Pulsa F6 para contestar.',
    '{who} is calling. Unlock encrypted chats to answer.':
        '{who} está llamando. Desbloquea los chats cifrados para contestar.',
    '{who} joined': '{who} se unió',
    '{who} joined the call.': '{who} se unió a la llamada.',
    '{who} left': '{who} abandonó el chat',
    '{who} left the call.': '{who} salió de la llamada.',
    '{who} made this channel public.': '{who} hizo público este canal.',
    '{who} made {names} read-only': '{who} limitó a {names} a solo lectura',
    '{who} made you read-only': '{who} te limitó a solo lectura',
    'Who must use an authenticator app or a passkey to log in.':
        'Quién debe usar una aplicación de autenticación o una llave de acceso para iniciar sesión.',
    '{who} named the channel “{title}”': '{who} cambió el nombre del canal a «{title}»',
    '{who} pinned a message': '{who} fijó un mensaje',
    '{who} promoted {names} to admin': '{who} dio permisos de administrador a {names}',
    '{who} promoted you to admin': '{who} te dio permisos de administrador',
    '{who} reacted with {emoji}': '{who} reaccionó con {emoji}',
    '{who} removed a {emoji} reaction': '{who} quitó la reacción {emoji}',
    '{who} removed {names}': '{who} quitó a {names}',
    '{who} removed the topic': '{who} quitó el tema',
    '{who} removed you': '{who} te quitó del chat',
    '{who} replied in a thread': '{who} respondió en un hilo',
    '{who} set the topic: {topic}': '{who} definió el tema: {topic}',
    '{who} shared earlier messages with {names}':
        '{who} dio acceso a los mensajes anteriores a {names}',
    '{who} took ownership of the channel': '{who} asumió la propiedad del canal',
    '{who} transferred ownership to {names}': '{who} transfirió la propiedad a {names}',
    '{who} transferred ownership to you': '{who} te transfirió la propiedad',
    '{who} unarchived the channel': '{who} desarchivó el canal',
    '{who} unbanned {names}': '{who} readmitió a {names}',
    '{who} unbanned you': '{who} te readmitió',
    '{who} unpinned a message': '{who} desfijó un mensaje',
    '{who}: {text}': '{who}: {text}',
    'Who to remind': 'A quién recordárselo',
    'Why are you reporting it?': '¿Por qué lo denuncias?',
    'Without this passkey or a recovery key, you will lose your encrypted messages if you lose your devices.':
        'Sin esta llave de acceso ni una clave de recuperación, perderás tus mensajes cifrados si pierdes tus dispositivos.',
    'Yes': 'Sí',
    'Yes, log in': 'Sí, iniciar sesión',
    'Yesterday': 'Ayer',
    'You': 'Tú',
    'you': 'ti',
    'You added {names}': 'Añadiste a {names}',
    'You are already logged in. Create another account with this invitation?':
        'Ya has iniciado sesión. ¿Crear otra cuenta con esta invitación?',
    'You are logged in as {user}, but this link is for {other}. Continue as {other} in this tab?':
        'Has iniciado sesión como {user}, pero este enlace es para {other}. ¿Continuar como {other} en esta pestaña?',
    'You are no longer a member of this chat.': 'Ya no eres miembro de este chat.',
    'You are not a member of this chat.': 'No eres miembro de este chat.',
    'You are not connected. Try again in a moment.':
        'No tienes conexión. Inténtalo de nuevo en un momento.',
    'You are not logged in on any other device.':
        'No has iniciado sesión en ningún otro dispositivo.',
    'You are notified when a message contains one of these words. Separate them with commas.':
        'Recibirás una notificación cuando un mensaje contenga una de estas palabras. Sepáralas con comas.',
    'You are offline.': 'No tienes conexión.',
    'You are previewing {channel}.': 'Estás viendo una vista previa de {channel}.',
    'You banned {names}': 'Expulsaste a {names}',
    'You called': 'Llamaste',
    'You can attach up to {n} files to a message.':
        'Puedes adjuntar hasta {n} archivos a un mensaje.',
    'You can log in with single sign-on.': 'Puedes acceder con el inicio de sesión único.',
    'You can now also log in with single sign-on.':
        'Ahora también puedes acceder con el inicio de sesión único.',
    'You can post again.': 'Ya puedes volver a publicar.',
    'You can review it before you send it.': 'Puedes revisarlo antes de enviarlo.',
    'You changed the channel settings': 'Cambiaste los ajustes del canal',
    'You changed the role of {names}': 'Cambiaste el rol de {names}',
    'You deleted a message': 'Eliminaste un mensaje',
    'You do not have permission to do that.': 'No tienes permiso para hacer eso.',
    'You have a passkey, but it cannot be used here. Open Parley at its usual address, in a browser that supports passkeys.':
        'Tienes una llave de acceso, pero no se puede usar aquí. Abre Parley en su dirección habitual, en un navegador que admita llaves de acceso.',
    'You have been invited to “{group}”.': 'Te invitaron a «{group}».',
    'You have been logged out': 'Se ha cerrado tu sesión',
    'You have blocked this person.': 'Has bloqueado a esta persona.',
    'You have too many reminders and scheduled messages. Delete one first.':
        'Tienes demasiados recordatorios y mensajes programados. Elimina uno primero.',
    'You have {n} recovery codes left.': {
        one: 'Te queda {n} código de recuperación.',
        other: 'Te quedan {n} códigos de recuperación.',
    },
    'You have not saved a recovery key, so you need a device that can already read your encrypted chats.':
        'No has guardado una clave de recuperación, así que necesitas un dispositivo que ya pueda leer tus chats cifrados.',
    'You have read-only access to this chat.': 'Tienes acceso de solo lectura a este chat.',
    'You have too many repeating reminders and messages. End one first.':
        'Tienes demasiados recordatorios y mensajes periódicos. Finaliza uno primero.',
    'You have verified {name}.': 'Has verificado a {name}.',
    'You joined': 'Te uniste',
    'You left': 'Abandonaste el chat',
    'You made {names} read-only': 'Limitaste a {names} a solo lectura',
    'You must be the owner or an admin of the channel.':
        'Debes ser propietario o administrador del canal.',
    'You named the channel “{title}”': 'Cambiaste el nombre del canal a «{title}»',
    'You own {chat}. Transfer ownership to another member before you leave.':
        '{chat} es de tu propiedad. Transfiere la propiedad a otro miembro antes de salir.',
    'You pinned a message': 'Fijaste un mensaje',
    'You promoted {names} to admin': 'Diste permisos de administrador a {names}',
    'You reacted with {emoji}': 'Reaccionaste con {emoji}',
    'You removed a {emoji} reaction': 'Quitaste la reacción {emoji}',
    'You removed {names}': 'Quitaste a {names}',
    'You replied in a thread': 'Respondiste en un hilo',
    'You shared earlier messages with {names}': 'Diste acceso a los mensajes anteriores a {names}',
    'You took ownership of the channel': 'Asumiste la propiedad del canal',
    'You transferred ownership to {names}': 'Transferiste la propiedad a {names}',
    'You unbanned {names}': 'Readmitiste a {names}',
    'You unpinned a message': 'Desfijaste un mensaje',
    'You use encrypted chats on too many devices. Log out one of them first.':
        'Usas chats cifrados en demasiados dispositivos. Cierra antes la sesión en uno de ellos.',
    'You will be its first administrator.': 'Serás su primer administrador.',
    'You will be notified of new replies.': 'Recibirás notificaciones de las respuestas nuevas.',
    'You will have to unlock encrypted chats again on your other devices. People you chat with will see that your identity has changed.':
        'Tendrás que volver a desbloquear los chats cifrados en tus otros dispositivos. Tus contactos verán que tu identidad ha cambiado.',
    'You will no longer be notified of new replies.':
        'Ya no recibirás notificaciones de las respuestas nuevas.',
    'You: {text}': 'Tú: {text}',
    'Your account already has a password. Close this dialog and open it again.':
        'Tu cuenta ya tiene una contraseña. Cierra esta ventana y vuelve a abrirla.',
    'Your account has been deactivated. Contact your administrator.':
        'Tu cuenta se ha desactivado. Contacta con tu administrador.',
    'Your authenticator app and recovery codes will stop working.':
        'Tu aplicación de autenticación y tus códigos de recuperación dejarán de funcionar.',
    'Your authenticator app has been removed.': 'Se ha quitado tu aplicación de autenticación.',
    'Your current password is incorrect.': 'La contraseña actual es incorrecta.',
    'Your current recovery codes will stop working.':
        'Tus códigos de recuperación actuales dejarán de funcionar.',
    'Your current recovery key will stop working, and you will get a new one.':
        'Tu clave de recuperación actual dejará de funcionar y recibirás una nueva.',
    'Your email address is confirmed.': 'Tu dirección de correo está confirmada.',
    'Your encryption passkeys will stop working.':
        'Tus llaves de acceso para el cifrado dejarán de funcionar.',
    'Your encryption was reset on another device.':
        'Tu cifrado se restableció en otro dispositivo.',
    'Your key backup is full. A new device may not be able to read your newer messages, so stay logged in on this one.':
        'Tu copia de seguridad de claves está llena. Puede que un dispositivo nuevo no pueda leer tus mensajes más recientes, así que mantén la sesión iniciada en este.',
    'Your login was changed by {who} on {time}. If you did not ask for it, contact your administrators.':
        '{who} cambió tus datos de acceso ({time}). Si no lo pediste, contacta con tus administradores.',
    'Your message will be sent in {time}.': 'Tu mensaje se enviará en {time}.',
    'Your name': 'Tu nombre',
    'Your new device can now read your encrypted chats.':
        'Tu nuevo dispositivo ya puede leer tus chats cifrados.',
    'Your note is not end-to-end encrypted. The reminder only links to the message.':
        'Tu nota no está cifrada de extremo a extremo. El recordatorio solo enlaza al mensaje.',
    'Your old recovery key will stop working, but your devices and passkeys keep their access. If someone else may have had the key, reset encryption instead.':
        'Tu clave de recuperación anterior dejará de funcionar, pero tus dispositivos y llaves de acceso conservarán el acceso. Si otra persona pudo tener la clave, restablece el cifrado en su lugar.',
    'Your organization has turned off encrypted chats.':
        'Tu organización ha desactivado los chats cifrados.',
    'Your organization requires an authenticator app or a passkey.':
        'Tu organización exige una aplicación de autenticación o una llave de acceso.',
    'Your organization requires you to log in with single sign-on.':
        'Tu organización exige que uses el inicio de sesión único.',
    'Your organization requires you to log in with your passkey. If you have lost it, ask an administrator to reset your two-factor authentication.':
        'Tu organización exige que inicies sesión con tu llave de acceso. Si la has perdido, pide a un administrador que restablezca tu autenticación de dos factores.',
    'Your organization’s administrators will be able to read this message. No one else will be notified.':
        'Los administradores de tu organización podrán leer este mensaje. No se notificará a nadie más.',
    'Your password': 'Tu contraseña',
    'Your password must be at least {n} characters long.':
        'La contraseña debe tener al menos {n} caracteres.',
    'Your phone cannot reach {host}. Open Parley by its network name first.':
        'Tu teléfono no puede acceder a {host}. Abre primero Parley con su nombre de red.',
    'Your profile': 'Tu perfil',
    'Your recovery key is ready.': 'Tu clave de recuperación está lista.',
    'Your recovery key or passkeys were changed on another device. If you did not do that, review your devices and reset encryption in the settings.':
        'Tu clave de recuperación o tus llaves de acceso se cambiaron en otro dispositivo. Si no fuiste tú, revisa tus dispositivos y restablece el cifrado en los ajustes.',
    'Your session expired or was ended from another device. Your unsent messages are still saved in this browser.':
        'Tu sesión caducó o se cerró desde otro dispositivo. Tus mensajes sin enviar siguen guardados en este navegador.',
    'Your session expires soon. Open a new login link to stay logged in.':
        'Tu sesión caducará pronto. Abre un nuevo enlace de inicio de sesión para mantenerla.',
    'Your session has expired': 'Tu sesión ha caducado',
    'Your single sign-on provider denied access.':
        'Tu proveedor de inicio de sesión único denegó el acceso.',
    'Your single sign-on provider is not responding. Try again in a moment.':
        'Tu proveedor de inicio de sesión único no responde. Inténtalo de nuevo en un momento.',
    'Zoom': 'Zoom',
    'Your single sign-on provider rejected this server. Contact your administrator.':
        'Tu proveedor de inicio de sesión único rechazó este servidor. Contacta con tu administrador.',
};
