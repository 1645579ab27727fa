/* ja.js -- Japanese, translated by a language model and not reviewed by a native speaker.
 * Entries are sorted by their English text. README.md in this folder has the glossary. */

/** @type {import('./i18n.js').Catalogue} */
export default {
    '(edited)': '（編集済み）',
    '/{name} is not a command in this chat.':
        '/{name} はこのチャットで使えるコマンドではありません。',
    '6-digit code': '6桁のコード',
    'No email address': 'メールアドレスなし',
    'No future time was found in your text. Choose it here.':
        '入力内容に今後の日時が見つかりませんでした。ここで選択してください。',
    '[no text]': '[テキストなし]',
    'A bot reads and sends messages through the API.':
        'ボットはAPIを通じてメッセージを読み取り、送信します。',
    'a message by {who} in {chat}': '{chat}の{who}のメッセージ',
    'A message cannot be empty. To remove it, delete it.':
        'メッセージを空にはできません。不要な場合は削除してください。',
    'A message from before you joined': '参加前のメッセージ',
    'A new device ({name}) can now read your encrypted chats.':
        '新しいデバイス（{name}）で暗号化チャットを読めるようになりました。',
    'A new device ({name}) wants to read your encrypted chats. Is it yours?':
        '新しいデバイス（{name}）が暗号化チャットへのアクセスを求めています。あなたのデバイスですか？',
    'A passkey lets you log in with your fingerprint, face or device PIN.':
        'パスキーを使うと、指紋、顔認証、またはデバイスのPINでログインできます。',
    'A password reset link for your account was created by {who} on {time}. If you did not ask for it, contact your administrators.':
        '{time}に{who}があなたのアカウントのパスワードリセット用リンクを作成しました。依頼していない場合は管理者に連絡してください。',
    'A public channel cannot be encrypted.': '公開チャンネルは暗号化できません。',
    'A question can have 300 characters, and an option 200.':
        '質問は300文字、選択肢は200文字までです。',
    'A scheduled message could not be sent.': '予約したメッセージを送信できませんでした。',
    'A scheduled reply can only go to its thread.': '予約した返信はスレッドにのみ送信できます。',
    'A slash command calls your server when someone types it.':
        'スラッシュコマンドが入力されると、指定のサーバーが呼び出されます。',
    'Accept': '承認',
    'Accept new identity': '新しいIDを承認',
    'Access ended': 'アクセス終了',
    'Access ends {time}': 'アクセス終了：{time}',
    'Account created': 'アカウント作成日',
    'Actions': '操作',
    'Actions for {name}': '{name}の操作',
    'Active invitations': '有効な招待',
    'Activities': 'アクティビティ',
    'Add': '追加',
    'Add a passkey': 'パスキーを追加',
    'Add a slash command': 'スラッシュコマンドを追加',
    'Add a webhook': 'Webhookを追加',
    'Add channels': 'チャンネルを追加',
    'Add link': 'リンクを追加',
    'Add one with the URL of your server, and check each request with the signing secret.':
        'サーバーのURLを指定して追加し、各リクエストを署名シークレットで検証してください。',
    'Add one, and paste its URL wherever a tool asks for a Slack webhook, as Grafana, GitLab and Jenkins do.':
        '追加して、Grafana、GitLab、JenkinsなどのSlack Webhookの欄にURLを貼り付けてください。',
    'Add one, such as /deploy, with the URL of your server. Its response appears in the chat.':
        '/deployなどのコマンドを、サーバーのURLを指定して追加してください。応答がチャットに表示されます。',
    'Add Parley to your Home Screen to get notifications.':
        '通知を受け取るには、Parley をホーム画面に追加してください。',
    'Add people': 'メンバーを追加',
    'Add people (optional)': 'メンバーを追加（任意）',
    'Add people by name': '名前でメンバーを追加',
    'Add them to': '追加先',
    'Add to channel': 'チャンネルに追加',
    'added by the server': 'サーバーが追加',
    'Added a passkey': 'パスキーを追加しました',
    'Added {on} to the cluster': '{on}をクラスターに追加しました',
    'Added {time}': '追加日：{time}',
    'Added to your draft. Finish editing to see it.':
        '下書きに追加しました。編集を終えると表示されます。',
    'Address not confirmed': 'アドレス未確認',
    'Admin': '管理',
    'admin': '管理者',
    'Admin console': '管理コンソール',
    'Administrator': '管理者',
    'Administrators': '管理者',
    'All': 'すべて',
    'All actions': 'すべての操作',
    'All messages': 'すべてのメッセージ',
    'Allow posting': '投稿を許可',
    'Allowed users to see everyone': 'ユーザーに全員が表示されるようにしました',
    'Already emailed': '送信済み',
    'Also remove the password and passkeys': 'パスワードとパスキーも削除',
    'Also reset two-factor authentication': '2要素認証もリセットする',
    'Also revoke all invitation links': 'すべての招待リンクも取り消す',
    'Also send to channel': 'チャンネルにも送信',
    'Also send to chat': 'チャットにも送信',
    'Also sent to the channel': 'チャンネルにも送信済み',
    'Also sent to the chat': 'チャットにも送信済み',
    'An administrator has muted you.': '管理者によってミュートされています。',
    'An administrator recently created a reset link for your account. To protect your messages, you can reset encryption only 7 days after that. Unlock this device instead, or ask the people who run the server for a new link.':
        '管理者が最近、あなたのアカウントのリセットリンクを作成しました。メッセージを保護するため、暗号化をリセットできるのはその7日後からです。代わりにこのデバイスのロックを解除するか、サーバーの運用者に新しいリンクを依頼してください。',
    'An archived channel has this name. Unarchive it, or choose another name.':
        'アーカイブ済みのチャンネルがこの名前を使用しています。アーカイブを解除するか、別の名前にしてください。',
    'An edit of this message cannot be decrypted': 'このメッセージの編集内容を復号できません',
    'An encrypted channel can have at most {most} members.':
        '暗号化されたチャンネルのメンバーは{most}人までです。',
    'An encrypted chat cannot have a reminder for everyone, because the server cannot post there.':
        '暗号化されたチャットにはサーバーが投稿できないため、全員へのリマインダーは設定できません。',
    'An exact phrase': '完全に一致するフレーズ',
    'An incoming webhook lets another tool post to a channel.':
        '着信Webhookを使うと、他のツールからチャンネルに投稿できます。',
    'an operator': '運用者',
    'An outgoing webhook sends a channel’s messages to your server.':
        '発信Webhookはチャンネルのメッセージを指定のサーバーに送ります。',
    'Animals and nature': '動物と自然',
    'Another app is using your microphone.': '別のアプリがマイクを使用中です。',
    'Another browser has connected as this device. Your unsent messages are still saved in this browser.':
        '別のブラウザがこのデバイスとして接続しました。未送信のメッセージはこのブラウザに保存されています。',
    'Another channel has this name now. Rename that one first.':
        'この名前は別のチャンネルで使われています。先にそのチャンネルの名前を変更してください。',
    'Answer': '応答',
    'Answer with video': 'ビデオで応答',
    'Answered on another device.': '別のデバイスで応答しました。',
    'Any content': 'すべてのコンテンツ',
    'Any member can add people': 'メンバーなら誰でもほかの人を追加できる',
    'Any member will be able to add people, who can read all earlier messages.':
        'すべてのメンバーがユーザーを追加できるようになり、追加された人は過去のメッセージをすべて読めます。',
    'Any time': '全期間',
    'Anyone can find and join this channel': '誰でもこのチャンネルを検索して参加できる',
    'Anyone can read and join': '誰でも閲覧・参加できます',
    'Anyone can read it before joining': '誰でも参加前に閲覧できる',
    'Anyone in the organization will be able to join and read new messages.':
        '組織の全員が参加して新しいメッセージを読めるようになります。',
    'Anyone in the organization will be able to read all messages, including earlier ones.':
        '組織の全員が過去の分を含むすべてのメッセージを読めるようになります。',
    'Anyone who has this link can post here. To revoke it, remove its bot from the channel.':
        'このリンクを知っている人は誰でもここに投稿できます。無効にするには、ボットをチャンネルから外してください。',
    'Anyone who opens this link can log in as {who}. Do not share it with anyone else.':
        'このリンクを開いた人は誰でも{who}さんとしてログインできます。ほかの人には共有しないでください。',
    'Appearance': '外観',
    'Apply formatting': '書式を適用',
    'Apply this to {who}?': '{who}に適用しますか？',
    'Approve': '承認',
    'Approve a new device': '新しいデバイスを承認',
    'Approve only if the phone is in your hand and shows this number.':
        '手元のスマートフォンにこの番号が表示されている場合のみ承認してください。',
    'Approved. Continue on your phone.': '承認しました。スマートフォンで続けてください。',
    'Archive': 'アーカイブ',
    'Archive channel': 'チャンネルをアーカイブ',
    'Archive {channel}? Its messages stay readable, but no one can post, not even webhooks and bots. You can unarchive it later.':
        '{channel}をアーカイブしますか？メッセージは閲覧できますが、Webhookやボットを含め、投稿はできなくなります。後で解除できます。',
    'Archived': 'アーカイブ済み',
    'Archived {on}': '{on}をアーカイブしました',
    'Ask your administrator to upgrade it to Parley 0.5 or later.':
        'Parley 0.5以降へのアップグレードを管理者に依頼してください。',
    'Balanced the partitions': 'パーティションを再配置しました',
    'Become the owner of this channel?': 'このチャンネルのオーナーになりますか？',
    'Blockquote': '引用ブロック',
    'Browse': '探す',
    'Canceled the rebuild of the search index': '検索インデックスの再構築をキャンセルしました',
    'Changed a consumer of {on}': '{on}のコンシューマーを変更しました',
    'Changed the limits of the namespace {on}': '名前空間{on}の制限を変更しました',
    'Channel name that the bot uses': 'ボットが使うチャンネル名',
    'Choose at least one channel for guests.': 'ゲスト用のチャンネルを1つ以上選択してください。',
    'Clear after': '削除するタイミング',
    'Confirmed that {on} was reset after a restore':
        '復元後に{on}がリセットされたことを確認しました',
    'Connect a phone': 'スマートフォンを接続',
    'Connect other tools': '他のツールと連携',
    'Create one, and give its token to your program. To send alerts from another tool, use an incoming webhook instead.':
        '作成して、トークンをプログラムに設定してください。他のツールからアラートを送るには、受信Webhookを使います。',
    'Created the namespace {on}': '名前空間{on}を作成しました',
    'Custom time': '日時を指定',
    'Date and time': '日時',
    'Delete this scheduled message?': 'この予約メッセージを削除しますか？',
    'Deleted user': '削除されたユーザー',
    'Deleted': '削除しました',
    'Deliveries have failed since {time}. They are retried every 10 minutes.':
        '{time}から配信に失敗しています。10分ごとに再試行されます。',
    'DMs': 'DM',
    'Deleted unused objects from the bucket': 'バケットから未使用のオブジェクトを削除しました',
    'Deleting…': '削除中…',
    'Do not disturb': 'おやすみモード',
    'Do not disturb ends': 'おやすみモードの終了',
    'Don’t clear': '削除しない',
    'Due': '期限です',
    'Email addresses': 'メールアドレスの表示',
    'Email domains': 'メールドメイン',
    'Email me a link instead': '代わりにメールでリンクを受け取る',
    'Export your workspace, copy the archive to the server, and run this command there. Add --dry-run to see first what it would import.':
        'ワークスペースをエクスポートし、アーカイブをサーバーにコピーして、このコマンドを実行してください。--dry-runを付けると、インポートされる内容を事前に確認できます。',
    'Failing': '失敗中',
    'For Slack, the command also downloads files and profile photos, so run it before you close the workspace. Add --slack-token-file to get custom emoji too.':
        'Slackの場合、このコマンドはファイルとプロフィール写真もダウンロードします。ワークスペースを閉鎖する前に実行してください。--slack-token-fileを付けると、カスタム絵文字も取得できます。',
    'First steps': 'はじめに',
    'Format': '形式',
    'From {bot}, only visible to you': '{bot}から（あなただけに表示）',
    'from the command line': 'コマンドラインで作成',
    Hidden: '非表示',
    'Import command': 'インポートコマンド',
    'Import from Slack or Mattermost': 'SlackまたはMattermostからインポート',
    'In 1 hour': '1時間後',
    'In 30 minutes': '30分後',
    'In 4 hours': '4時間後',
    'In the settings of your GitHub repository, add a webhook with this URL and secret.':
        'GitHubリポジトリの設定で、このURLとシークレットを使ってWebhookを追加してください。',
    'Issued a new token for {on}': '{on}の新しいトークンを発行しました',
    'Check that your other device shows this number, and approve the login there.':
        'もう一方のデバイスにこの番号が表示されていることを確認し、そちらでログインを承認してください。',
    'Checked and repaired the derived data': '派生データを検査して修復しました',
    'Keeps working. They may still know its URL.':
        '引き続き動作します。本人がURLを知っている可能性があります。',
    'Last day of access (optional)': 'アクセス最終日（任意）',
    'Later': '後で',
    'Leave unencrypted': '暗号化しない',
    'Legal holds, backups and exports keep their copies.':
        'リーガルホールド、バックアップ、エクスポートのコピーは残ります。',
    'Lifted the legal hold on {on}': '{on}のリーガルホールドを解除しました',
    'Log in with your company login to link it to your account.':
        '会社のログインでログインして、アカウントにリンクしてください。',
    'Log in with your company username and password.':
        '会社のユーザー名とパスワードでログインしてください。',
    'Markdown (tools for Mattermost)': 'Markdown（Mattermost向けツール）',
    'Message to {chat}': '{chat}へのメッセージ',
    'Messages in an encrypted chat cannot be scheduled, because only your devices can encrypt them.':
        '暗号化されたチャットのメッセージは、お使いのデバイスでしか暗号化できないため予約できません。',
    'Messages with files cannot be scheduled.': 'ファイル付きのメッセージは予約できません。',
    'Moderation': 'モデレーション',
    'Monday at {time}': '月曜日の{time}',
    'Moved all partitions off {on}': '{on}からすべてのパーティションを移動しました',
    'Moved cold history back to the servers': 'コールド履歴をサーバーに戻しました',
    'Moved partitions back onto {on}': '{on}にパーティションを戻しました',
    'Never logged in': '未ログイン',
    'Never logged in, no email address': '未ログイン（メールアドレスなし）',
    'New reminder': '新しいリマインダー',
    'Next scheduled message: {time}': '次の予約メッセージ：{time}',
    'no answer': '応答なし',
    'No reminders': 'リマインダーはありません',
    'Not sent, and kept for 30 days. {why}': '未送信です（30日間保持されます）。{why}',
    'Note': 'メモ',
    'Nothing for later': '後で見る項目はありません',
    'Nothing is scheduled': '予約はありません',
    'Open the chat': 'チャットを開く',
    'Password of your existing account': '既存のアカウントのパスワード',
    'People with a verified address in these domains can join by single sign-on, and get their imported account at their first company login.':
        'これらのドメインの確認済みアドレスを持つ人は、シングルサインオンで参加でき、会社のログインの初回にインポート済みのアカウントを引き継ぎます。',
    'Placed a legal hold on {on}': '{on}にリーガルホールドを設定しました',
    'Preview': 'プレビュー',
    'Quiet hours cannot start and end at the same time.':
        '開始時刻と終了時刻を同じにはできません。',
    'Reassign a channel name': 'チャンネル名の対応先を変更',
    'Recorded which clusters this one replaces':
        'このクラスターが置き換えるクラスターを記録しました',
    'Remind me instead': '代わりにリマインド',
    'Remind me…': 'リマインド…',
    'Reminder for {chat}': '{chat}へのリマインダー',
    'Reminder snoozed until {time}.': 'リマインダーを{time}までスヌーズしました。',
    'Reminder: {chat}': 'リマインダー：{chat}',
    'Reminder': 'リマインダー',
    'Reminders': 'リマインダー',
    'Replace the URL of {who}? The old one will stop working at once.':
        '{who}のURLを再発行しますか？古いURLはすぐに使えなくなります。',
    'Replace URL': 'URLを再発行',
    'Restored lost objects from a backup': '失われたオブジェクトをバックアップから復元しました',
    'Revoke this invitation? Its link will stop working.':
        'この招待を取り消しますか？リンクは使えなくなります。',
    'Revoked a token of the namespace {on}': '名前空間{on}のトークンを失効させました',
    'Removed': '削除しました',
    'Removed the namespace {on}': '名前空間{on}を削除しました',
    'Reply in {chat}': '{chat}での返信',
    'Saving…': '保存中…',
    'Schedule': '予約',
    'Schedule a message with the clock next to the Send button.':
        '送信ボタンの横の時計からメッセージを予約できます。',
    'Schedule for later': '送信を予約',
    'Scheduled': '予約済み',
    'Scheduled for {time}. You can change it under Later.':
        '{time}に予約しました。「後で」から変更できます。',
    'Search this file': 'このファイルを検索',
    'Selection deleted': '選択範囲を削除しました',
    'Send a first message in this chat before you schedule one.':
        '予約する前に、このチャットで最初のメッセージを送信してください。',
    'Send a test notification': 'テスト通知を送信',
    'Send again': '再送信',
    'Send as a message': 'メッセージとして送信',
    'Send {n} emails': { other: '{n}通を送信' },
    'Send now': '今すぐ送信',
    'Set a reminder from a message\u2019s menu.':
        'メッセージのメニューからリマインダーを設定できます。',
    'Set end date': '終了日を設定',
    'Set the number of replicas: {on}': 'レプリカ数を設定しました：{on}',
    'Set the preferred zones': '優先ゾーンを設定しました',
    'Set the rule for cold history: {how}': 'コールド履歴のルールを設定しました：{how}',
    'Slack (most tools)': 'Slack（ほとんどのツール）',
    'Slash commands cannot be scheduled.': 'スラッシュコマンドは予約できません。',
    'Snooze': 'スヌーズ',
    'Started rebuilding the search index': '検索インデックスの再構築を開始しました',
    'Status ends': 'ステータスの終了',
    'Take ownership of {who}? It will keep sending to {host}, so make sure that you trust that server.':
        '{who}を引き継ぎますか？引き続き{host}に送信されるため、信頼できるサーバーであることを確認してください。',
    'The chat is encrypted now. Copy the text and send it yourself.':
        'チャットが暗号化されました。テキストをコピーして送信してください。',
    'The email says where the chat is and how to log in. Keep this tab open until all are sent.':
        'メールにはチャットのURLとログイン方法が記載されます。すべて送信されるまで、このタブを開いたままにしてください。',
    'The invitation link that they joined with and any links that they created will be revoked.':
        '参加に使われた招待リンクと、本人が作成したリンクはすべて取り消されます。',
    'The QR code has expired.': 'QRコードの有効期限が切れました。',
    'The recovery key that was shown will not work until you confirm it.':
        '確認が完了するまで、表示された復元キーは使用できません。',
    'The server is out of date': 'サーバーのバージョンが古くなっています',
    'They own these integrations:': '次のインテグレーションを所有しています：',
    'This account is linked to another company login. Contact your administrator.':
        'このアカウントは別の会社のログインにリンクされています。管理者に連絡してください。',
    'This cannot be undone.': 'この操作は元に戻せません。',
    'This chat is not encrypted. {why}': 'このチャットは暗号化されていません。{why}',
    'To use encryption, finish setting up your recovery key.':
        '暗号化を使うには、復元キーの設定を完了してください。',
    'To use encryption, unlock this device.':
        '暗号化を使うには、このデバイスのロックを解除してください。',
    'Treat plain text such as @channel as a mention':
        '@channel などのプレーンテキストをメンションとして扱う',
    'Turning on encryption\u2026': '暗号化をオンにしています…',
    'Undo': '元に戻す',
    'Visible to members': 'メンバーに表示',
    'Whether members and bots can see and look up addresses. Guests never can.':
        'メンバーとボットがアドレスを表示・検索できるかどうか。ゲストはできません。',
    'Will not work until an administrator takes ownership.': '管理者が引き継ぐまで動作しません。',
    'You already have an account here. Enter its password to link it to your company login. If it is not yours, contact your administrator.':
        'すでにアカウントがあります。そのパスワードを入力して、会社のログインにリンクしてください。ご自身のアカウントでない場合は、管理者に連絡してください。',
    'You are not connected. Only your drafts are up to date.':
        '接続されていません。最新の状態なのは下書きのみです。',
    'You do not have access to this organization. An administrator can invite you, add your email domain under Admin, or admit your group with the setting oidc-users.':
        'この組織へのアクセス権がありません。管理者は、招待を送るか、管理画面でメールドメインを追加するか、設定oidc-usersでグループを許可できます。',
    'The login that set this up has ended. Check that you wrote it.':
        'これを設定したセッションは終了しました。自分が書いた内容か確認してください。',
    'The server was restored from a backup.': 'サーバーがバックアップから復元されました。',
    'The server was unavailable for more than a day.': 'サーバーが1日以上利用できませんでした。',
    'This draft could not be saved in the browser. Keep this page open until you send it.':
        'この下書きをブラウザに保存できませんでした。送信するまでこのページを開いたままにしてください。',
    'This draft has files on another device. They are not sent from here.':
        'この下書きのファイルは別のデバイスにあります。ここからは送信されません。',
    'This draft was also changed on another device. Both versions are here.':
        'この下書きは別のデバイスでも変更されました。両方の内容を残しています。',
    'This file cannot be shown': 'このファイルは表示できません',
    'This has already been sent or deleted.': 'すでに送信または削除されています。',
    'This may have been sent. Check the chat.':
        '送信済みの可能性があります。チャットを確認してください。',
    'To change or reset your company password, contact your IT department.':
        '会社のパスワードを変更またはリセットするには、IT部門にお問い合わせください。',
    'I do not use a company password': '会社のパスワードを使用していない場合',
    'The company directory is unavailable. Try again later.':
        '会社のディレクトリを利用できません。後でもう一度お試しください。',
    'Ask an administrator to link your existing account to your company login.':
        '既存のアカウントを会社のログインに連携するよう管理者に依頼してください。',
    'Each person has one vote, and can change it. Everyone sees who voted for what.':
        '投票は1人1票で、後から変更できます。誰がどれに投票したかは全員に表示されます。',
    'Earlier messages are hidden from {names}. Send yours again.':
        '{names}には以前のメッセージが表示されません。もう一度送信してください。',
    'Editing a message does not notify {names}.':
        'メッセージを編集しても{names}には通知されません。',
    'Enter your company password. This will log you out of other browsers and remove your passkeys.':
        '会社のパスワードを入力してください。他のブラウザからログアウトされ、パスキーが削除されます。',
    'Linked {on} to the company directory': '{on}を会社のディレクトリに連携しました',
    'To notify a group, mention it in a new message.':
        'グループに通知するには、新しいメッセージでメンションしてください。',
    'Tomorrow at {time}': '明日の{time}',
    'Unknown user': '不明なユーザー',
    'Unlinked {on} from the company directory': '{on}と会社のディレクトリの連携を解除しました',
    'Synced the accounts with the company directory':
        'アカウントを会社のディレクトリと同期しました',
    'Updated the profile of {on} from the company directory':
        '{on}のプロフィールを会社のディレクトリから更新しました',
    'Ask an administrator for a link to reset your password.':
        'パスワードをリセットするリンクを管理者に依頼してください。',
    'Ask {name} to open Parley and accept your request. You need to be together, or on a call where you recognize each other.':
        '{name}さんにParleyを開いてリクエストを承認してもらってください。対面か、相手が本人だとわかる通話中に行ってください。',
    'Attach files': 'ファイルを添付',
    'Attachments': '添付ファイル',
    'Attempted {action}': '{action}を試みました',
    'Audit events': '監査イベント',
    'Audit log': '監査ログ',
    'Automatic': '自動',
    'away': '離席中',
    'Back': '戻る',
    'Back to chats': 'チャット一覧に戻る',
    'Back to settings': '設定に戻る',
    'Ban': '参加禁止にする',
    'Banned': '参加禁止',
    'Banned users': '参加禁止のユーザー',
    'Banned users cannot join or be added.':
        '参加禁止のユーザーは、参加することも追加されることもできません。',
    'Became a guest {how}': 'ゲストになりました：{how}',
    'Became a regular member {how}': '一般メンバーになりました：{how}',
    'Became an administrator {how}': '管理者になりました：{how}',
    'Become owner': 'オーナーになる',
    'Become the owner of this channel? This is only possible if {who} has been deactivated.':
        'このチャンネルのオーナーになりますか？{who}さんのアカウントが無効になっている場合のみ可能です。',
    'Before, after or during a year, month or day': '指定した年、月、日の前、後、またはその期間',
    'Block': 'ブロック',
    'Block {who}? You will not be able to send each other direct messages. They will not be notified.':
        '{who}さんをブロックしますか？お互いにダイレクトメッセージを送信できなくなります。相手には通知されません。',
    'Bold': '太字',
    'bot': 'ボット',
    '{bot} is not available, so your click had no effect.':
        '{bot}は現在利用できないため、操作は実行されませんでした。',
    '{bot} did not respond. Check whether it acted before you try again.':
        '{bot}から応答がありません。再試行する前に、実行されたかどうか確認してください。',
    '{bot}, only to you: {text}': '{bot}からあなただけに: {text}',
    'Bots': 'ボット',
    'Bring back': '復元',
    'Brought back the channel {on}': 'チャンネル{on}を復元しました',
    'Browse channels': 'チャンネル一覧',
    'Browsers allow microphone and camera access only on secure pages. Open this page over HTTPS, or at localhost on the server itself.':
        'ブラウザは安全なページでのみマイクとカメラへのアクセスを許可します。このページをHTTPSで開くか、サーバー上でlocalhostから開いてください。',
    'Bulleted list': '箇条書き',
    'busy': '通話中',
    'Buttons do not work in an encrypted chat.': '暗号化されたチャットではボタンを利用できません。',
    'by {who}': '作成：{who}',
    'Call': '通話',
    'Call answered': '通話に応答しました',
    'Call declined': '通話を拒否しました',
    'Call declined.': '通話は拒否されました。',
    'Call ended.': '通話が終了しました。',
    'Change owner': 'オーナーを変更',
    'Choose a member of the channel.': 'チャンネルのメンバーを選択してください。',
    'Current and future members will be able to read all earlier messages.':
        '現在と今後のメンバーが過去のメッセージをすべて読めるようになります。',
    'Let more people read {channel}?': '{channel}を閲覧できる人を増やしますか？',
    'Make public': '公開',
    'Make {channel} public?': '{channel}を公開しますか？',
    'New owner': '新しいオーナー',
    'Paste as plain text': 'プレーンテキストとして貼り付け',
    'Pasted text': '貼り付けたテキスト',
    'People you add cannot read earlier messages.': '追加された人は過去のメッセージを読めません。',
    'Private channels that you cannot see will need a new owner ({n}). Their admins or an operator can choose one.':
        'あなたが閲覧できないプライベートチャンネル（{n}件）に新しいオーナーが必要です。チャンネルの管理者または運用者が選択できます。',
    'The owner is still active. Ask them to transfer ownership.':
        'オーナーのアカウントは有効です。本人に譲渡を依頼してください。',
    'These channels will need a new owner: {names}. Choose one afterward under Channels, or in the member list of a private channel.':
        '次のチャンネルには新しいオーナーが必要です：{names}。後で「チャンネル」またはプライベートチャンネルのメンバー一覧から選択してください。',
    'Your edit was not saved, because the message was changed on another device.':
        'メッセージが別のデバイスで変更されたため、編集は保存されませんでした。',
    'Your edit was not saved.': '編集は保存されませんでした。',
    'Your message was not sent, because its files were not ready. It is still a draft.':
        'ファイルの準備ができていなかったため、メッセージは送信されませんでした。下書きとして残っています。',
    'Your message was not sent. It is still a draft.':
        'メッセージは送信されませんでした。下書きのまま残っています。',
    'Your reminder for {chat} could not be posted, and has stopped.':
        '{chat}へのリマインダーを投稿できなかったため、停止しました。',
    'Your reminders, drafts, scheduled messages and saved messages appear here.':
        'リマインダー、下書き、予約したメッセージ、保存したメッセージがここに表示されます。',
    'Your voice recording was discarded.': '録音は破棄されました。',
    '{call}, {how}': '{call}、{how}',
    'Call started': '通話が開始されました',
    'Camera': 'カメラ',
    'Can read encrypted chats': '暗号化チャットを読めます',
    'Cancel': 'キャンセル',
    'Cancel message': '送信をキャンセル',
    'Cannot reach the server.': 'サーバーに接続できません。',
    'Cannot read encrypted chats': '暗号化チャットを読めません',
    'Change login': 'ログイン名を変更',
    'Change login for {who}': '{who}のログイン名を変更',
    'Change your password too.': 'パスワードも変更してください。',
    'Changed the login of {on}': '{on}のログイン名を変更しました',
    'Changed the organization profile: {how}': '組織のプロフィールを変更しました：{how}',
    'Changed the server settings: {how}': 'サーバー設定を変更しました: {how}',
    'Changed the server setup: {how}': 'サーバー構成を変更しました: {how}',
    'Changed their recovery key or an encryption passkey':
        '復元キーまたは暗号化用のパスキーを変更しました',
    'Changed where the clicks of {on} are sent': '{on}のクリックの送信先を変更しました',
    'Changed which channel a name means for {on}': '{on}が使うチャンネル名の対応先を変更しました',
    'Channel': 'チャンネル',
    '{channel} is archived. You can read it, but not post.':
        '{channel}はアーカイブされています。閲覧はできますが、投稿はできません。',
    'Channel name': 'チャンネル名',
    'Channels': 'チャンネル',
    'Chat': 'チャット',
    '{chat} is not encrypted, so the server can read the copy. Forward it anyway?':
        '{chat}は暗号化されていないため、サーバーがコピーを読めます。転送しますか？',
    'Chat type': 'チャットの種類',
    'Chats': 'チャット',
    'Check that both devices show the same emoji in the same order.':
        '両方のデバイスに同じ絵文字が同じ順序で表示されていることを確認してください。',
    'Choose a microphone': 'マイクを選択',
    'Choose a new password. This will log you out of other browsers and remove your passkeys and authenticator app.':
        '新しいパスワードを設定してください。ほかのブラウザからはログアウトされ、パスキーと認証アプリは削除されます。',
    'Choose a new password. This will log you out of other browsers and remove your passkeys.':
        '新しいパスワードを設定してください。ほかのブラウザからはログアウトされ、パスキーは削除されます。',
    'Choose a time': '日時を選択してください',
    'Choose a password for your account.': 'アカウントのパスワードを設定してください。',
    'Choose a username and password for your next login.':
        '次回のログインに使うユーザー名とパスワードを設定してください。',
    'Choose a username, or use your email address': 'ユーザー名を決めるか、メールアドレスを入力',
    'Choose Add to Home Screen, and then Add.':
        '「ホーム画面に追加」を選び、「追加」をタップします。',
    'Choose at least one day.': '曜日を1つ以上選んでください。',
    'Choose at most {n} people, or create a channel.':
        '{n}人まで選択するか、チャンネルを作成してください。',
    'Choose one person for a direct message.': 'ダイレクトメッセージの相手を1人選択してください。',
    'Choose “Scan QR code” on one device and point it at the other, or compare emoji.':
        '一方のデバイスで「QRコードをスキャン」を選んでもう一方に向けるか、絵文字を比較してください。',
    'Close': '閉じる',
    'Close the current dialog or panel, or mark the chat as read':
        'ダイアログやパネルを閉じる、またはチャットを既読にする',
    'Close the report about {who}': '{who}さんに関する報告を閉じる',
    'Closed a report about {how}': '{how}についての報告を閉じました',
    'Closed a report after deleting {how}': '{how}を削除して報告を閉じました',
    'Closed {on}': '{on}を閉じました',
    'Code': 'コード',
    'Code block': 'コードブロック',
    'Code scanned. Confirm on the other device.':
        'スキャン完了。もう一方のデバイスで確認してください。',
    'Column separator': '列の区切り文字',
    'Comma': 'カンマ',
    'Command to send a test message': 'テストメッセージを送信するコマンド',
    'Command, in lowercase and without the slash': 'コマンド（小文字、スラッシュなし）',
    'Compare emoji': '絵文字を比較',
    'Completed': '完了',
    'Confirm': '確認',
    'Confirm that it is you to read and send encrypted messages on this device.':
        'このデバイスで暗号化されたメッセージを送受信するには、本人であることを確認してください。',
    'Confirm your email address': 'メールアドレスを確認',
    'Connect to the server to decrypt these messages.':
        'これらのメッセージを復号するには、サーバーに接続してください。',
    'connected': '接続済み',
    'Connecting…': '接続中…',
    'Connection lost. Reconnecting…': '接続が切れました。再接続中…',
    'Content': 'コンテンツ',
    'Continue': '続ける',
    'Continue as {who}': '{who}さんとして続ける',
    'Continue only if the other device is yours and in front of you.':
        'もう一方のデバイスが自分のもので、手元にある場合にのみ続けてください。',
    'Continue only if you scanned this code from your own screen.':
        '自分の画面でスキャンしたコードの場合のみ続けてください。',
    'Copied': 'コピーしました',
    'Copy': 'コピー',
    'Copy code': 'コードをコピー',
    'Copy it manually': '手動でコピーしてください',
    'Copy key': 'キーをコピー',
    'Copy link': 'リンクをコピー',
    'Copy text': 'テキストをコピー',
    'Copy this now. It is shown only once.':
        '今すぐコピーしてください。表示されるのは一度だけです。',
    'Could not access your camera.': 'カメラにアクセスできませんでした。',
    'Could not add {who}: {why}': '{who}さんを追加できませんでした：{why}',
    'Could not join: {why}': '参加できませんでした：{why}',
    'Could not load emoji. Try again in a minute.':
        '絵文字を読み込めませんでした。1分後にもう一度お試しください。',
    'Could not log in': 'ログインできませんでした',
    'Could not read {name}.': '{name}を読み込めませんでした。',
    'Create': '作成',
    'Create a channel': 'チャンネルを作成',
    'Create a section…': 'セクションを作成…',
    'Create an account to get started.': 'アカウントを作成して始めましょう。',
    'Create another account': '別のアカウントを作成',
    'Create bot': 'ボットを作成',
    'Create channel': 'チャンネルを作成',
    'Create link': 'リンクを作成',
    'Create new recovery codes': '新しいリカバリーコードを作成',
    'Create organization': '組織を作成',
    'Create poll': '投票を作成',
    'Created a backup': 'バックアップを作成しました',
    'Created a link that resets the password and two-factor authentication of {on}':
        '{on}のパスワードと2要素認証をリセットするリンクを作成しました',
    'Created a password reset link for {on}': '{on}のパスワードリセット用リンクを作成しました',
    'Created an account for {on}': '{on}のアカウントを作成しました',
    'Created new recovery codes': '新しいリカバリーコードを作成しました',
    'Created the bot {how}': 'ボット「{how}」を作成しました',
    'Created the command /{how} in {on}': '{on}にコマンド /{how} を作成しました',
    'Created the webhook {how} in {on}': '{on}にWebhook「{how}」を作成しました',
    'Current password': '現在のパスワード',
    'Dark': 'ダーク',
    'Date': '日付',
    '{date}, {time}': '{date} {time}',
    'Days until it expires': '有効期限（日数）',
    'Deactivate': '無効にする',
    'Deactivate {who}? They will be logged out everywhere. Their messages are kept.':
        '{who}さんのアカウントを無効にしますか？すべてのデバイスからログアウトされます。メッセージは残ります。',
    'Deactivated': '無効化済み',
    'Deactivated {on}': '{on}を無効にしました',
    'Decline': '拒否',
    'declined': '拒否',
    'Decrypting…': '復号中…',
    'Default channels': 'デフォルトのチャンネル',
    'Default notifications': 'デフォルトの通知',
    'Delete': '削除',
    'Delete channel': 'チャンネルを削除',
    'Delete {channel} and all its messages for everyone? An administrator can undo this for 7 days.':
        '{channel}とそのすべてのメッセージを削除しますか？全員の画面から削除されます。管理者は7日間、この操作を元に戻せます。',
    'Delete {channel} and all its messages for everyone? This cannot be undone.':
        '{channel}とそのすべてのメッセージを削除しますか？全員の画面から削除されます。この操作は元に戻せません。',
    'Delete message': 'メッセージを削除',
    'Delete {name} and all its messages? This cannot be undone.':
        '{name}とそのすべてのメッセージを削除しますか？この操作は元に戻せません。',
    'Delete {name} and all its messages? You can undo this for 7 days.':
        '{name}とそのすべてのメッセージを削除しますか？この操作は7日間、元に戻せます。',
    'Delete section': 'セクションを削除',
    'Delete this draft?': 'この下書きを削除しますか？',
    'Delete this message for everyone?':
        'このメッセージを削除しますか？全員の画面から削除されます。',
    'Deleted a message by {on} in {how}': '{how}で{on}のメッセージを削除しました',
    'Deleted messages': '削除されたメッセージ',
    'Deleted the channel {on}': 'チャンネル{on}を削除しました',
    'Deleted the message in {on}': '{on}のメッセージを削除しました',
    'Delivered': '配信済み',
    'Delivered, not read yet': '配信済み、未読',
    'Deny': '拒否',
    'Description': '説明',
    'Details': '詳細',
    '{device} wants to log in to your account.':
        '{device} があなたのアカウントへのログインを求めています。',
    'Devices': 'デバイス',
    'Direct message': 'ダイレクトメッセージ',
    'Direct messages': 'ダイレクトメッセージ',
    'Discarded': '破棄しました',
    'Discard': '破棄',
    'Discard what you typed?': '入力した内容を破棄しますか？',
    'Discard your unsaved edit?': '保存していない編集を破棄しますか？',
    'Dismiss': '閉じる',
    'Do not disturb for 1 hour': '1時間おやすみモード',
    'Do not disturb for 8 hours': '8時間おやすみモード',
    'Do not disturb until {time}': '{time}までおやすみモード',
    'do not disturb until {time}': '{time}までおやすみモード',
    'Do not disturb until tomorrow morning': '明日の朝までおやすみモード',
    'Do not disturb until…': '指定日時までおやすみモード…',
    'Do this if someone else may have one of your devices. You will get new keys and keep your message history.':
        'デバイスが他人の手に渡ったおそれがある場合に実行してください。新しい鍵が作成され、メッセージの履歴は残ります。',
    'Do this if someone else may have your recovery key or one of your devices. You will get new keys and keep your message history.':
        '復元キーやデバイスが他人の手に渡ったおそれがある場合に実行してください。新しい鍵が作成され、メッセージの履歴は残ります。',
    'Do this only if you have lost all your devices and your recovery key. You will get new keys, and you will never be able to read your earlier encrypted messages again.':
        'すべてのデバイスと復元キーをなくした場合にのみ実行してください。新しい鍵が作成され、これまでの暗号化されたメッセージは二度と読めなくなります。',
    'Do this only if you have lost all your devices. You will get new keys, and you will never be able to read your earlier encrypted messages again.':
        'すべてのデバイスをなくした場合にのみ実行してください。新しい鍵が作成され、これまでの暗号化されたメッセージは二度と読めなくなります。',
    'Does not repeat': '繰り返さない',
    'Does the other device say “Code scanned”?':
        'もう一方のデバイスに「スキャン完了」と表示されていますか？',
    'Done': '完了',
    'Download': 'ダウンロード',
    'Download {name}': '{name}をダウンロード',
    'Draft': '下書き',
    'Draft: {text}': '下書き：{text}',
    'Drafts': '下書き',
    'e.g. marketing': '例：マーケティング',
    'Edit': '編集',
    'Edit topic': 'トピックを編集',
    'Edit your last message (when the message box is empty)':
        '自分の最後のメッセージを編集（入力欄が空のとき）',
    'edited': '編集済み',
    'Editing message': 'メッセージを編集中',
    'Either word, phrase or filter': 'いずれかの単語、フレーズ、フィルター',
    'Email a digest to {to} while I am away': '離席中は{to}にダイジェストをメールで送信',
    'Email address': 'メールアドレス',
    'Emoji': '絵文字',
    'Enable desktop notifications': 'デスクトップ通知を有効にする',
    'Encrypted chats are unavailable': '暗号化チャットを利用できません',
    'Encrypted chats were not searched.': '暗号化チャットは検索されていません。',
    'Encrypted chats work only on secure pages. Open Parley at an address that starts with https://, or ask your administrator for one.':
        '暗号化チャットは安全なページでのみ使えます。https:// で始まるアドレスでParleyを開くか、管理者に問い合わせてください。',
    'Encrypted from here on': 'ここから暗号化されています',
    'Encrypted message': '暗号化されたメッセージ',
    'Encryption': '暗号化',
    'Encryption could not start. Check your connection, then reload the page.':
        '暗号化を開始できませんでした。接続を確認して、ページを再読み込みしてください。',
    'Encryption details': '暗号化の詳細',
    'Encryption failed ({reason}). Reload the page and try again.':
        '暗号化に失敗しました（{reason}）。ページを再読み込みして、もう一度お試しください。',
    'Encryption is not set up for {names}. Ask them to open Parley once, then try again.':
        '{names}は暗号化が未設定です。一度Parleyを開いてもらってから、もう一度お試しください。',
    'Encryption turned on': '暗号化がオンになりました',
    'End series': '繰り返しを終了',
    'End this series? What it has already sent is kept.':
        'この繰り返しを終了しますか？送信済みのものは残ります。',
    'End-to-end encrypted': 'エンドツーエンドで暗号化済み',
    'End-to-end encryption': 'エンドツーエンド暗号化',
    'Enter 2 to 10 options.': '選択肢を2～10個入力してください。',
    'Enter a channel name.': 'チャンネル名を入力してください。',
    'Enter a question.': '質問を入力してください。',
    'Enter at most {n} characters.': '{n}文字以内で入力してください。',
    'Enter one of the recovery codes that you saved. If you have none, ask an administrator to reset your two-factor authentication.':
        '保存したリカバリーコードを1つ入力してください。ない場合は、管理者に2要素認証のリセットを依頼してください。',
    'Enter the code from your authenticator app.': '認証アプリのコードを入力してください。',
    'Enter the recovery key that you saved when you set up encrypted chats.':
        '暗号化チャットの設定時に保存した復元キーを入力してください。',
    'Enter your email address, or a username that does not mix alphabets.':
        'メールアドレス、または異なる文字体系が混在しないユーザー名を入力してください。',
    'Enter your password to continue.': '続けるにはパスワードを入力してください。',
    'Enter your recovery key to confirm that you have saved it.':
        '保存できたことを確認するため、復元キーを入力してください。',
    'Erase permanently': '完全に消去',
    'Erase user': 'ユーザーを消去',
    'Erased {on}': '{on}を完全に消去しました',
    'Erasing starts in about a minute. The audit log shows when it has finished.':
        '消去は約1分後に始まります。完了すると監査ログに表示されます。',
    'Error': 'エラー',
    'Every day': '毎日',
    'Every month': '毎月',
    'Every {period}': '{period}ごと',
    'Every week': '毎週',
    'Every {weeks}': '{weeks}ごと',
    'Every year': '毎年',
    'Everyone': '全員',
    'Everyone in {chat}': '{chat}の全員',
    'Everyone in this thread': 'このスレッドの全員',
    'Exclude a word, phrase or filter': '単語、フレーズ、フィルターを除外',
    'Expand': '拡大',
    'Export': 'エクスポート',
    'Export chat': 'チャットをエクスポート',
    'Export chat…': 'チャットをエクスポート…',
    'Exported all chats': 'すべてのチャットをエクスポートしました',
    'Exported data for {on}': '{on}のデータをエクスポートしました',
    'Exported {on}': '{on}をエクスポートしました',
    'File unavailable': 'ファイルを利用できません',
    'Files': 'ファイル',
    '{files} (only on this device)': '{files}（このデバイスのみ）',
    'Filter': 'フィルター',
    'Finalized an upgrade': 'アップグレードを確定しました',
    'Finished erasing {on}': '{on}の消去を完了しました',
    'Finishing…': '完了処理中…',
    'Flags': '旗',
    'Follow this thread': 'このスレッドをフォロー',
    'Food and drink': '食べ物と飲み物',
    'For 1 hour': '1時間',
    'For 8 hours': '8時間',
    'For calls with more than six people. {room} is replaced by a random name.':
        '7 人以上の通話に使います。{room} はランダムな名前に置き換えられます。',
    'For direct messages and private channels. The server cannot read encrypted chats.':
        'ダイレクトメッセージとプライベートチャンネルが対象です。サーバーは暗号化チャットを読めません。',
    'For members who have not chosen their own.': '自分で設定していないメンバーに適用されます。',
    'For {n} people, expires {time}': { other: '{n}人用、有効期限：{time}' },
    'For your security, log in again first. Then return here within 10 minutes.':
        '安全のため、もう一度ログインしてから、10分以内にここへ戻ってください。',
    'Forever': '無期限',
    'Forgot your password?': 'パスワードをお忘れですか？',
    'Formatting': '書式設定',
    'Forward': '転送',
    'Forward to': '転送先',
    'Forwarded': '転送済み',
    'Forwarded from {who}': '{who}さんから転送',
    'Forwarded to {chat}.': '{chat}に転送しました。',
    'Forward…': '転送…',
    '{frequency} at {time}': '{frequency} {time}',
    '{frequency} on {days} at {time}': '{frequency} {days} {time}',
    '{frequency} on day {day} at {time}': '{frequency} {day}日 {time}',
    '{frequency} on {date} at {time}': '{frequency} {date} {time}',
    'From': '開始',
    'From anyone': 'すべての送信者',
    'From {who}': '送信者：{who}',
    'Get notified of messages while Parley is closed.':
        'Parley を閉じている間もメッセージの通知を受け取れます。',
    'Give up your administrator role? You will lose access to this page.':
        '管理者の権限を手放しますか？このページにアクセスできなくなります。',
    'Go to #general': '#general に移動',
    'Go to an incoming call': '着信中の通話に移動',
    'Go to message': 'メッセージに移動',
    'Go to pinned message': 'ピン留めしたメッセージに移動',
    'Group': 'グループ',
    'Group call': 'グループ通話',
    'Group direct message': 'グループダイレクトメッセージ',
    'Guest': 'ゲスト',
    'Guests': 'ゲスト',
    'Guests see only the channels they are added to and the people in them.':
        'ゲストには、追加されたチャンネルとそのメンバーだけが表示されます。',
    'Hang up': '通話を終了',
    'Has a file': 'ファイルを含む',
    'Has a link': 'リンクを含む',
    'Has an image': '画像を含む',
    'Health': '稼働状況',
    'Hidden until the next message': '次のメッセージまで非表示にしました',
    'Hide until the next message': '次のメッセージまで非表示',
    'Home': 'ホーム',
    'How long messages are kept before they are deleted.': 'メッセージが削除されるまでの期間です。',
    'I already have an account': 'すでにアカウントを持っています',
    'I cannot use any of these': 'どの方法も使えません',
    'I have a link': 'リンクを持っています',
    'I have saved my codes': 'コードを保存しました',
    'I no longer have it': 'もう手元にありません',
    'Identify a passkey': 'パスキーを識別',
    'Identity changed': 'IDが変更されました',
    'identity changed': 'ID変更あり',
    'If {address} is the confirmed email address of an account, we have sent it a link. The link expires in 1 hour.':
        '{address}がアカウントの確認済みメールアドレスであれば、リンクを送信しました。有効期限は1時間です。',
    'If it does not appear, check Do Not Disturb and your device\u2019s notification settings.':
        '表示されない場合は、おやすみモードとデバイスの通知設定を確認してください。',
    'If the app asks you to log in, use your usual login.':
        'アプリでログインを求められたら、いつもの方法でログインしてください。',
    'If you have lost a device, report it so that it cannot read new messages.':
        'デバイスを紛失した場合は、新しいメッセージを読まれないように報告してください。',
    'If you log out a device, you will need a new login link to use it.':
        'ログアウトしたデバイスを使うには、新しいログインリンクが必要です。',
    'If you log out a device, you will need to log in again to use it.':
        'ログアウトしたデバイスを使うには、もう一度ログインする必要があります。',
    'If you log out now, you may never be able to read your encrypted messages again. To keep them, save a recovery key first.':
        '今ログアウトすると、暗号化されたメッセージを二度と読めなくなるおそれがあります。残すには、先に復元キーを保存してください。',
    'If you lose your devices, you need this key to read your encrypted messages. Keep it somewhere safe, such as a password manager. Nobody can recover it for you.':
        'デバイスをなくした場合、暗号化されたメッセージを読むにはこのキーが必要です。パスワードマネージャーなど安全な場所に保管してください。なくしたキーは誰にも復元できません。',
    'If you used the same login link here, you will need a new link afterward.':
        'このデバイスでも同じログインリンクを使った場合は、この後に新しいリンクが必要になります。',
    'Imported an archive of {how}': '{how}のアーカイブをインポートしました',
    'In a shorter month, it is due on the last day.': 'その日がない月は、末日になります。',
    'In all chats': 'すべてのチャット',
    'In an encrypted chat, members can still get the first version. To take it back, delete the message.':
        '暗号化されたチャットでは、メンバーは編集前の最初の内容を引き続き取得できます。取り消すには、メッセージを削除してください。',
    'In an encrypted chat, only the members’ devices can read messages. This feature is a preview.':
        '暗号化チャットのメッセージは、メンバーのデバイスでのみ読めます。この機能はプレビュー版です。',
    'In {chat}': '場所：{chat}',
    'In reply to: {text}': '返信先：{text}',
    'In this call': 'この通話の参加者',
    'Include archived': 'アーカイブ済みを含める',
    'Incoming call': '着信中です',
    'Incoming call. {why}': '着信中です。{why}',
    'Incoming video call': 'ビデオ通話の着信中です',
    'Incoming webhooks': '着信Webhook',
    'Incorrect username or password.': 'ユーザー名またはパスワードが正しくありません。',
    'Insert an emoji by name': '名前で絵文字を入力',
    'Install': 'インストール',
    'Install Parley to open it like any other app.':
        'Parley をインストールすると、ほかのアプリと同じように開けます。',
    'Installing and notifications need HTTPS. Contact your administrator.':
        'インストールと通知には HTTPS が必要です。管理者に連絡してください。',
    'Integrations': 'インテグレーション',
    'Interval in days': '間隔（日）',
    'Interval in months': '間隔（月）',
    'Interval in weeks': '間隔（週）',
    'Interval in years': '間隔（年）',
    'Invitations': '招待',
    'Invite as guests': 'ゲストとして招待',
    'Invite people': 'メンバーを招待',
    'Invite people to {group}': '{group}にメンバーを招待',
    'Invite with a link': 'リンクで招待',
    'Invite your team': 'チームを招待',
    'Invited people to {on}: {how}': '{on}にユーザーを招待しました：{how}',
    'Invited people: {how}': 'ユーザーを招待しました：{how}',
    'Issued a new token for the namespace {on}': '名前空間{on}の新しいトークンを発行しました',
    'It can no longer connect. Contact your administrator.':
        'このデバイスからは接続できません。管理者に連絡してください。',
    'It has expired, been used or been revoked. If you used it yourself, log in. Otherwise, ask for a new link.':
        '有効期限が切れたか、使用済みか、取り消されています。ご自身で使用した場合はログインしてください。それ以外の場合は、新しいリンクを依頼してください。',
    'It has expired or has already been used. Log in with the password you chose, or ask for a new link.':
        '有効期限が切れているか、すでに使用されています。設定したパスワードでログインするか、新しいリンクを依頼してください。',
    'It is damaged, too large, or in an unsupported format.':
        '破損しているか、大きすぎるか、対応していない形式です。',
    'It is posted under your name.': 'あなたの名前で投稿されます。',
    'It is protected by a password.': 'パスワードで保護されています。',
    'Italic': '斜体',
    'Job title': '役職',
    'Join': '参加',
    'Join channel': 'チャンネルに参加',
    'Join {group}': '{group}に参加',
    'Join {org}': '{org}に参加',
    'Join the meeting:': 'ミーティングに参加：',
    'Joined': '参加中',
    'Jump': '移動',
    'Jump to date': '日付に移動',
    'Jump to date…': '日付に移動…',
    'Jump to first unread': '最初の未読メッセージに移動',
    'Jump to latest': '最新のメッセージに移動',
    'Keep current account': '現在のアカウントを使う',
    'Keep messages': 'メッセージの保存期間',
    Help: 'ヘルプ',
    'Kept until {date}': '{date}まで保持',
    'Keyboard shortcuts': 'キーボードショートカット',
    '{keys} to send': '{keys}で送信',
    'Language': '言語',
    'Last 12 months': '過去12か月間',
    'Last 30 days': '過去30日間',
    'Last 7 days': '過去7日間',
    'Last connected': '最終接続',
    'Last reply {when}': '最終返信：{when}',
    'last seen {date}': '最終オンライン：{date}',
    'last seen just now': '最終オンライン：たった今',
    'last seen {n} min ago': '最終オンライン：{n}分前',
    'last seen today at {time}': '最終オンライン：今日{time}',
    'last seen yesterday at {time}': '最終オンライン：昨日{time}',
    'last used around {date}': '最終使用：{date}ごろ',
    'Last used {time}': '最終使用：{time}',
    'Leave': '退出',
    'Leave call': '通話から退出',
    'Leave channel': 'チャンネルから退出',
    'Leave {chat}? You will no longer receive its messages.':
        '{chat}から退出しますか？メッセージは届かなくなります。',
    'Leave conversation': '会話から退出',
    'Let others see when I have read their messages': 'メッセージの既読を相手に表示する',
    'Let {who} read the messages from before they joined? This cannot be undone.':
        '{who}さんが参加前のメッセージを読めるようにしますか？この操作は元に戻せません。',
    'Light': 'ライト',
    'Limited users to seeing people who share a channel with them':
        'ユーザーに同じチャンネルの人だけが表示されるようにしました',
    'Link': 'リンク',
    'Link account': 'アカウントを連携',
    'Link an account to also log in with single sign-on. You will choose the account on your provider’s login page.':
        'アカウントを連携すると、シングルサインオンでもログインできます。アカウントはプロバイダーのログインページで選択します。',
    'Linked {on} to single sign-on': '{on}をシングルサインオンに連携しました',
    'Linked the single sign-on account {how}': 'シングルサインオンのアカウント{how}を連携しました',
    'Links to this address work only on this computer. To invite others, open Parley at an address that they can reach. If you use the quickstart, restart it with:':
        'このアドレスへのリンクはこのコンピューターでのみ使えます。他の人を招待するには、相手がアクセスできるアドレスでParleyを開いてください。クイックスタートを使っている場合は、次のコマンドで再起動します：',
    'Loading your chats…': 'チャットを読み込み中…',
    'Loading…': '読み込み中…',
    'Local time': '現地時間',
    'Log in': 'ログイン',
    'Log in as {name}?': '{name} としてログインしますか？',
    'Log in to confirm your email address.': 'メールアドレスを確認するにはログインしてください。',
    'Log in to continue.': '続けるにはログインしてください。',
    'Log in to {org}': '{org}にログイン',
    'Log out': 'ログアウト',
    'Log out all devices': 'すべてのデバイスからログアウト',
    'Log out all other devices': 'ほかのすべてのデバイスからログアウト',
    'Log out anyway': 'このままログアウト',
    'Log out everywhere': 'すべてのデバイスでログアウト',
    'Log out {name}': '{name}からログアウト',
    'Log out on all devices, including this one?':
        'このデバイスを含むすべてのデバイスからログアウトしますか？',
    'Log out {who} on all devices?': '{who}をすべてのデバイスでログアウトさせますか？',
    'Logged in {how}': 'ログインしました：{how}',
    'Logged in with a passkey': 'パスキーでログインしました',
    'Logged in with a password': 'パスワードでログインしました',
    'Logged in with a password reset link': 'パスワード再設定リンクでログインしました',
    'Logged in with an invitation': '招待でログインしました',
    'Logged in with single sign-on': 'シングルサインオンでログインしました',
    'Logged in: {time}': 'ログイン：{time}',
    'Ended the access of {on}, whom the provider no longer confirms':
        'プロバイダーが確認しなくなったため、{on}のアクセスを終了しました',
    'Logged out {on} everywhere': '{on}をすべてのデバイスでログアウトさせました',
    'Logged out {on}, and removed their passkeys': '{on}をログアウトさせ、パスキーを削除しました',
    'Also remove the passkeys': 'パスキーも削除',
    'Comment (optional)': 'コメント（任意）',
    'Company passwords keep working. Change them in the company directory first.':
        '会社のパスワードは引き続き使用できます。先に会社のディレクトリで変更してください。',
    'Logged out {on}, and removed their password and passkeys':
        '{on}をログアウトさせ、パスワードとパスキーを削除しました',
    'Logged-in devices': 'ログイン中のデバイス',
    'Logging out deletes your keys from this browser. To read your encrypted chats again, you will need another device, a recovery key or a passkey.':
        'ログアウトすると、このブラウザから鍵が削除されます。暗号化チャットを再び読むには、別のデバイス、復元キー、またはパスキーが必要です。',
    'Logging out will delete your drafts and unsent messages.':
        'ログアウトすると、下書きと未送信のメッセージは削除されます。',
    'Login and password': 'ユーザー名とパスワード',
    'Logins': 'ログイン',
    'Lost or stolen device': 'デバイスの紛失・盗難',
    'Made {on} a guest': '{on}をゲストにしました',
    'Made {on} a regular member': '{on}を一般メンバーにしました',
    'Made {on} an administrator': '{on}を管理者にしました',
    'Make admin': '管理者にする',
    'Make administrator': '管理者にする',
    'Make guest': 'ゲストにする',
    'Make member': 'メンバーにする',
    'Make new messages, files and calls readable only by the members.':
        '新しいメッセージ、ファイル、通話をメンバーだけが確認できるようにします。',
    'Make owner': 'オーナーにする',
    'Make read-only': '閲覧のみにする',
    'Make {who} an administrator? Only they or an operator of the server can undo this.':
        '{who}さんを管理者にしますか？取り消せるのは本人またはサーバーの運用者だけです。',
    'Mark all as read': 'すべて既読にする',
    'Mark as complete': '完了にする',
    'Mark as read': '既読にする',
    'Mark as unread': '未読にする',
    'marked as unread': '未読としてマーク済み',
    'Meeting link': 'ミーティングのリンク',
    'Member': 'メンバー',
    'Members': 'メンバー',
    'Members and settings': 'メンバーと設定',
    '{mention} did not notify anyone. Pick a name from the suggestions.':
        '{mention} は誰にも通知されませんでした。候補から名前を選んでください。',
    '{mention} works in a reply only if you also send it to the channel.':
        '返信の {mention} は、チャンネルにも送信する場合にのみ有効です。',
    'Members whom you cannot see: {n}': '表示できないメンバー：{n}',
    'Mention added': 'メンションが追加されました',
    'Mention someone': 'ユーザーをメンション',
    'Mentions': 'メンション',
    'Mentions and direct messages': 'メンションとダイレクトメッセージ',
    'Mentions of you and replies in your threads appear here.':
        'あなたへのメンションと、スレッドへの返信がここに表示されます。',
    'Mentions you': 'あなた宛てのメンション',
    'mentions you': 'あなた宛てのメンション',
    'Menu': 'メニュー',
    'Message': 'メッセージ',
    'Message {chat}': '{chat}へのメッセージ',
    'Message retention': 'メッセージの保存期間',
    'Message retention in {name}': '{name}のメッセージの保存期間',
    'Messages': 'メッセージ',
    'Messages and events to delete now: {n}': '今すぐ削除されるメッセージとイベント: {n}',
    'Messages and events to hide now, which you can bring back for 7 days: {n}':
        '今すぐ非表示になり、7日間は復元できるメッセージとイベント: {n}',
    'Messages from a person': '特定の人からのメッセージ',
    'Messages from before you joined are encrypted, and were not shared with you.':
        '参加前のメッセージは暗号化されており、あなたには共有されていません。',
    'Messages from before you reset your encryption cannot be read.':
        '暗号化をリセットする前のメッセージは読めません。',
    'Messages in a channel, or in your direct messages with a person':
        'チャンネル内、または特定の人とのダイレクトメッセージ',
    'Messages older than {n} days will be deleted.': {
        other: '{n}日より前のメッセージは削除されます。',
    },
    'Messages sent while your account was deactivated cannot be read.':
        'アカウントが無効だった間に送信されたメッセージは読めません。',
    'Messages that the last change removed are kept until {date}.':
        '前回の変更で削除されたメッセージは{date}まで保持されます。',
    'Messages that you start are saved here until you send them.':
        '書きかけのメッセージは、送信するまでここに保存されます。',
    'Messages with a link, a file or an image': 'リンク、ファイル、画像を含むメッセージ',
    'Microphone': 'マイク',
    'Microphone access is blocked in this browser.':
        'このブラウザではマイクへのアクセスがブロックされています。',
    'Microphone level': 'マイクの音量',
    'Missed call': '不在着信',
    'Missed call.': '不在着信がありました。',
    'Missed group call': 'グループ通話の不在着信',
    'Missed video call': 'ビデオ通話の不在着信',
    'More': 'その他',
    'More actions for {who}': '{who}さんに対するその他の操作',
    'More than one user matches “{name}”. Choose one.':
        '「{name}」に一致するユーザーが複数います。1人選択してください。',
    'Most relevant': '関連度順',
    'Move down': '下に移動',
    'Move to section…': 'セクションに移動…',
    'Move up': '上に移動',
    'Mute': 'ミュート',
    'Mute for 1 hour': '1時間ミュート',
    'Mute for 8 hours': '8時間ミュート',
    'Mute until tomorrow morning': '明日の朝までミュート',
    'Mute user': 'ユーザーをミュート',
    'Mute user…': 'ユーザーをミュート…',
    'Muted': 'ミュート中',
    'muted': 'ミュート中',
    'Muted {on} {how}': '{on}をミュートしました：{how}',
    'Mute…': 'ミュート…',
    'My device': '自分のデバイス',
    'My keywords': 'マイキーワード',
    '{n} days': { other: '{n}日' },
    '{n} files': { other: '{n}個のファイル' },
    '{n} invitation links are active. Anyone who has one can join with a new account.': {
        other: '有効な招待リンクが{n}件あります。リンクを知っている人は、新しいアカウントで参加できます。',
    },
    '{n} members': { other: 'メンバー{n}人' },
    '{n} messages found': { other: '{n}件のメッセージが見つかりました' },
    '{n} min': '{n}分前',
    '{n} or more members': 'メンバー{n}人以上',
    '{n} others': { other: 'ほか{n}人' },
    '{n} people': { other: '{n}人' },
    '{n} photos': { other: '写真{n}枚' },
    '{n} replies': { other: '返信{n}件' },
    '{n} reported messages': { other: '報告されたメッセージ{n}件' },
    '{n} unread': { other: '未読{n}件' },
    '{n} videos': { other: '動画{n}本' },
    '{n} votes': { other: '{n}票' },
    '{n}+ members': 'メンバー{n}人以上',
    'Name': '名前',
    '{name} (encrypted chats)': '{name}（暗号化チャット）',
    '{name} already has an account here. Is that you?':
        '{name}さんのアカウントはすでにあります。ご本人ですか？',
    '{name} has reset their encryption, or someone else has taken over their account. Check with them outside Parley.':
        '{name}さんが暗号化をリセットしたか、別の人がアカウントを乗っ取った可能性があります。Parley以外の方法で本人に確認してください。',
    '{name} is too large. The maximum file size is {size}.':
        '{name}は大きすぎます。ファイルの上限は{size}です。',
    '{name} wants to verify your identity.': '{name}さんが本人確認を求めています。',
    '{names} are in a call': { other: '{names}が通話中' },
    '{names} are not in this channel and were not notified.': {
        other: '{names}はこのチャンネルに参加していないため、通知されませんでした。',
    },
    '{names} are typing': { other: '{names}が入力中' },
    '{names} joined': '{names}が参加しました',
    '{names} replied to an earlier message': '{names}が以前のメッセージに返信しました',
    '{name}: {status}': '{name}：{status}',
    '{name}: {status}, until {time}': '{name}：{status}（{time}まで）',
    '{name} has paused notifications until {time}.': '{name}は{time}まで通知を一時停止しています。',
    '{name} is part of your note, and does not choose who is reminded. You can remind yourself, or a chat that you are in.':
        '{name} はメモの一部であり、リマインドする相手の指定にはなりません。リマインドできるのは自分か、参加しているチャットです。',
    'Never': 'なし',
    'New chat': '新しいチャット',
    'New direct message': '新しいダイレクトメッセージ',
    'New direct messages are end-to-end encrypted if both people are logged in to Parley or have a recovery key.':
        '双方がParleyにログインしているか復元キーを持っていれば、新しいダイレクトメッセージはエンドツーエンドで暗号化されます。',
    'New line': '改行',
    'New members can see earlier messages': '新しいメンバーも過去のメッセージを閲覧できる',
    'New members join these channels. Guests do not.':
        '新しいメンバーはこれらのチャンネルに参加します。ゲストは参加しません。',
    'New members of this channel cannot see messages from before they joined.':
        'このチャンネルでは、新しいメンバーは参加前のメッセージを閲覧できません。',
    'New messages': '新しいメッセージ',
    'New password (at least {n} characters)': '新しいパスワード（{n}文字以上）',
    'Newest': '新しい順',
    'Newest verified backup: {time}': '検証済みの最新バックアップ: {time}',
    'Next due on {time}. You can change it under Later.':
        '次回は{time}です。「後で」から変更できます。',
    'Next page': '次のページ',
    'Next photo': '次の写真',
    'Next: {time}': '次回：{time}',
    'No': 'いいえ',
    'No active invitations': '有効な招待はありません',
    'In your browser\u2019s menu, choose Install app or Add to Home screen.':
        'ブラウザーのメニューで「アプリをインストール」または「ホーム画面に追加」を選んでください。',
    'Inbox': '受信トレイ',
    'Thread in {chat}': '{chat}のスレッド',
    'Open to see the rest': '開いて残りを見る',
    'Show earlier unread messages': '以前の未読メッセージを表示',
    'Mark all chats and threads as read? This cannot be undone.':
        'すべてのチャットとスレッドを既読にしますか？元に戻すことはできません。',
    'Recent': '最近',
    'Mentions, direct messages, replies and unread channels appear here.':
        'メンション、ダイレクトメッセージ、返信、未読のチャンネルがここに表示されます。',
    'You are all caught up': 'すべて確認済みです',
    'For you': 'あなた宛て',
    'Reactions': 'リアクション',
    'Done: {name}': '完了：{name}',
    '{n} left': { other: '残り{n}件' },
    'Move': '移動',
    'React': 'リアクション',
    'Reactions to your messages': 'あなたのメッセージへのリアクション',
    'In the Inbox: next or previous conversation': '受信トレイ：次または前の会話',
    'In the Inbox: done': '受信トレイ：完了',
    'In the Inbox: open the conversation': '受信トレイ：会話を開く',
    'In the Inbox: react': '受信トレイ：リアクション',
    'In the Inbox: reply': '受信トレイ：返信',
    'In the Inbox: show earlier messages': '受信トレイ：以前のメッセージを表示',
    'In the Inbox: undo': '受信トレイ：元に戻す',
    'No activity yet': '新着はまだありません',
    'No answer.': '応答がありません。',
    'No banned users.': '参加禁止のユーザーはいません。',
    'No chats yet.': 'チャットはまだありません。',
    'no connection': '接続なし',
    'No details': '詳細なし',
    'No drafts': '下書きはありません',
    'No messages yet. Say hello.': 'まだメッセージがありません。あいさつしましょう。',
    'No microphone was found.': 'マイクが見つかりません。',
    'No one else is here yet.': 'まだほかに誰もいません。',
    'No one named “{name}” was found.': '「{name}」という名前のユーザーは見つかりませんでした。',
    'No open reports.': '未対応の報告はありません。',
    'No other device can read your encrypted chats. To read them after you log out, you will need your recovery key or passkey. If you no longer have it, save a new key first.':
        '暗号化チャットを読めるデバイスはほかにありません。ログアウト後に読むには、復元キーまたはパスキーが必要です。手元にない場合は、先に新しいキーを保存してください。',
    'No other device is logged in, and you have no recovery key. If you still have a browser where you used encrypted chats, log in there first. Otherwise, reset encryption to start again.':
        'ほかにログイン中のデバイスがなく、復元キーもありません。暗号化チャットを使ったことのあるブラウザが残っていれば、先にそちらでログインしてください。なければ、暗号化をリセットしてやり直してください。',
    'No passkey was used. Try again.': 'パスキーは使われませんでした。もう一度お試しください。',
    'No people found.': 'メンバーが見つかりません。',
    'No pinned messages.': 'ピン留めしたメッセージはありません。',
    'No problems found.': '問題は見つかりませんでした。',
    'No public channels found.': 'パブリックチャンネルが見つかりません。',
    'No public channels yet': 'パブリックチャンネルはまだありません',
    'No results': '該当する結果はありません',
    'No results. “{text}” is not a filter here, so it was searched for as text.':
        '結果はありません。「{text}」はここではフィルターとして使えないため、テキストとして検索しました。',
    'No saved messages': '保存したメッセージはありません',
    'No topic yet': 'トピックは未設定です',
    'No unread messages.': '未読メッセージはありません。',
    'No, create a new account': 'いいえ、新しいアカウントを作成する',
    'Not changed: {who}': '未変更：{who}',
    'Not completed': '未完了',
    'Not delivered yet': '未配信',
    'Not encrypted': '暗号化されていません',
    'Not everyone has set up encryption. Ask them to open Parley once, then try again.':
        '暗号化が未設定の人がいます。一度Parleyを開いてもらってから、もう一度お試しください。',
    'Not in this chat': 'このチャットに未参加',
    'Not in this channel': 'このチャンネルに未参加',
    'Not joined': '未参加',
    'Not now': '後で',
    'Not saved. Enter up to 30 short keywords, separated by commas.':
        '保存されませんでした。短いキーワードをカンマで区切って30個まで入力してください。',
    'Not sent': '未送信',
    'Not sent: a file is too large.': '未送信：サイズが大きすぎるファイルがあります。',
    'Not sent: an administrator has muted you until {time}.':
        '未送信：管理者によって{time}までミュートされています。',
    'Not sent: an administrator has muted you.': '未送信：管理者によってミュートされています。',
    'Not sent: it could not be encrypted for {names}. Ask them to open Parley.':
        '未送信：{names}宛てに暗号化できませんでした。Parleyを開くよう依頼してください。',
    'Not sent: the file is no longer available in this browser. Attach it again.':
        '未送信：ファイルがこのブラウザに残っていません。もう一度添付してください。',
    'Not sent: the identity of {names} has changed.': '未送信：{names}のIDが変更されました。',
    'Not sent: the message could not be encrypted.': '未送信：メッセージを暗号化できませんでした。',
    'Not sent: the message is too long.': '未送信：メッセージが長すぎます。',
    'Not sent: there is no proof that a member added {names}.':
        '未送信: メンバーが{names}を追加した証明がありません。',
    'Not sent: the server no longer lists this chat as encrypted, probably after a restore. Try again once the other members have opened Parley, or ask your administrator.':
        '未送信：サーバーの復元などにより、このチャットの暗号化が解除されています。他のメンバーがParleyを開いた後にもう一度試すか、管理者に連絡してください。',
    'Not sent: the server rejected the message.': '未送信：サーバーがメッセージを拒否しました。',
    'Not sent: this chat is now encrypted. Try again.':
        '未送信：このチャットは暗号化されました。もう一度お試しください。',
    'Not sent: unlock encrypted chats first.':
        '未送信：先に暗号化チャットのロックを解除してください。',
    'Not sent: {why}.': '未送信：{why}。',
    'Not sent: you are not a member of this chat.':
        '未送信：このチャットのメンバーではありません。',
    'Not sent: you do not have permission to post here.':
        '未送信：ここに投稿する権限がありません。',
    'Not sent: you have reached your storage limit. Delete some files first.':
        '未送信：保存容量の上限に達しました。先にファイルをいくつか削除してください。',
    'Not set up': '未設定',
    'Not verified': '未確認',
    'Notes to self': '自分用メモ',
    'Nothing': 'なし',
    'Nothing here yet.': 'まだ何もありません。',
    'Notifications': '通知',
    'Notifications are not enabled in this browser yet.':
        'このブラウザではまだ通知が有効になっていません。',
    'Notifications are working.': '通知は正常に動作しています。',
    'Notifications from Parley are blocked. Allow them in your device\u2019s or browser\u2019s settings.':
        'Parley の通知はブロックされています。デバイスまたはブラウザーの設定で許可してください。',
    'Notifications: do not disturb until {time}': '通知：{time}までおやすみモード',
    'Notify everyone in this channel': 'このチャンネルの全員に通知',
    'Notify me about…': '通知する内容…',
    'Notify members who are online': 'オンラインのメンバーに通知',
    'now': 'たった今',
    'Notify {name}': '{name}に通知',
    'Notify now': '今すぐ通知',
    'Number of people': '人数',
    'Numbered list': '番号付きリスト',
    'Objects': '物',
    'Off': 'オフ',
    'Offline': 'オフライン',
    'offline': 'オフライン',
    'OK': 'OK',
    'Older messages are temporarily unavailable.': '古いメッセージは一時的に利用できません。',
    'On by default': 'デフォルトでオン',
    'On these days': '曜日',
    'On vacation': '休暇中',
    'Once every {n} hours': { other: '{n}時間に1回' },
    'Once every {n} minutes': { other: '{n}分に1回' },
    'Once every {n} seconds': { other: '{n}秒に1回' },
    'online': 'オンライン',
    'Only admins can post': '管理者だけが投稿できる',
    'Only admins can post here.': 'ここに投稿できるのは管理者だけです。',
    'Only admins can use {mention} in a channel this large.':
        'この規模のチャンネルで {mention} を使えるのは管理者だけです。',
    'Only me': '自分のみ',
    'Only on this device': 'このデバイスのみ',
    'Only people who are added': '追加されたメンバーのみ',
    'Only the channel’s admins can turn on encryption.':
        '暗号化をオンにできるのはチャンネルの管理者だけです。',
    'Only the members can read the messages and files, and hear the calls. Encryption cannot be turned off.':
        'メッセージ、ファイル、通話の内容はメンバーだけが確認できます。暗号化はオフにできません。',
    'Open': '開く',
    'Open in authenticator app': '認証アプリで開く',
    'Open Parley from your Home Screen. The setup continues there.':
        'ホーム画面から Parley を開きます。設定はそこで続きます。',
    'Open Parley on a device where you can read encrypted chats, and accept the request there.':
        '暗号化チャットを読めるデバイスでParleyを開き、リクエストを承認してください。',
    'Open unread thread': '未読のスレッドを開く',
    'operator {who}': '運用者{who}',
    'Optional': '任意',
    'Options, one per line': '選択肢（1行に1つ）',
    'or': 'または',
    'Or set a password in the settings.': 'または、設定でパスワードを設定してください。',
    'Organization': '組織',
    'Organization default ({period})': '組織のデフォルト（{period}）',
    'Organization name': '組織名',
    'outcome unknown': '結果不明',
    'Outgoing webhooks': '発信Webhook',
    'owner': 'オーナー',
    'Page number': 'ページ番号',
    'Pages': 'ページ',
    'Parley could not be loaded. Try again in a minute.':
        'Parleyを読み込めませんでした。1分後にもう一度お試しください。',
    'Parley is open somewhere else': 'Parleyは別の場所で開かれています',
    'Parley is out of date': 'Parleyの更新が必要です',
    'Parley will log out that device ({name}) and replace your keys, so that nobody can read new messages on it. You keep your message history.':
        'そのデバイス（{name}）をログアウトさせて鍵を交換し、新しいメッセージを読まれないようにします。メッセージの履歴は残ります。',
    'Passkey {n}': 'パスキー{n}',
    'Passkeys': 'パスキー',
    'Password': 'パスワード',
    'Password (at least {n} characters)': 'パスワード（{n}文字以上）',
    'Paste the invitation or login link that you were given.':
        '受け取った招待リンクまたはログインリンクを貼り付けてください。',
    'Pause': '一時停止',
    'Paused': '一時停止中',
    'People': 'ユーザー',
    'People and gestures': '人とジェスチャー',
    'People in their channels': '同じチャンネルの人',
    'Photo: {name}': '写真：{name}',
    'Photos': '写真',
    'Photos and files': '写真とファイル',
    'Permissions': '権限',
    'Pin': 'ピン留め',
    'Pin to top': '上部にピン留め',
    'Pinned': 'ピン留め済み',
    'pinned': 'ピン留め済み',
    'pinned by {who}, {time}': '{who}さんがピン留め、{time}',
    'pinned by you, {time}': 'あなたがピン留め、{time}',
    'Pinned messages': 'ピン留めしたメッセージ',
    'Plain text': 'プレーンテキスト',
    'Play': '再生',
    'Play a sound for new messages in this browser': 'このブラウザで新着メッセージの通知音を鳴らす',
    'Playback position': '再生位置',
    'Playback speed': '再生速度',
    'Point the camera at the QR code on the other device.':
        'もう一方のデバイスのQRコードにカメラを向けてください。',
    'Polls do not work in an encrypted chat.': '暗号化されたチャットでは投票を利用できません。',
    'Post only': '投稿のみ',
    'Posted in {on}': '{on}に投稿しました',
    'Previous or next chat': '前または次のチャット',
    'Previous or next unread chat': '前または次の未読チャット',
    'Previous page': '前のページ',
    'Previous photo': '前の写真',
    'Private': 'プライベート',
    'Private channel': 'プライベートチャンネル',
    'Private channels are visible only to their members.':
        'プライベートチャンネルはそのメンバーにのみ表示されます。',
    'Profile': 'プロフィール',
    'Protect your account with a code from an authenticator app, in addition to your password.':
        'パスワードに加えて、認証アプリのコードでアカウントを保護します。',
    'Public': 'パブリック',
    'Public channel': 'パブリックチャンネル',
    'Push notifications show': 'プッシュ通知の表示内容',
    'QR code': 'QRコード',
    'Question': '質問',
    'Quiet all day on': '終日通知しない曜日',
    'Quiet hours': '通知しない時間帯',
    'Quote message': 'メッセージを引用',
    'React with another emoji': '別の絵文字でリアクション',
    'React with {emoji}': '{emoji}でリアクション',
    'Reactions and pins': 'リアクションとピン留め',
    'Reactivate': '再び有効にする',
    'Reactivated {on}': '{on}を再び有効にしました',
    'Read': '既読',
    'read by {n} of {all}': '既読{n}/{all}',
    'Read and post': '閲覧と投稿',
    'Read by {n} of {all}.': '{all}人中{n}人が既読です。',
    'Read by {n} of the first {all} members.': '最初の{all}人のうち{n}人が既読です。',
    'Deleted the stream {on}': 'ストリーム{on}を削除しました',
    'Read {on}': '{on}を閲覧しました',
    'Read receipts': '既読の状況',
    'read-only': '閲覧のみ',
    'Recently deleted': '最近削除した項目',
    'Recently used': '最近使った絵文字',
    'Recovery code': 'リカバリーコード',
    'Recovery codes': 'リカバリーコード',
    'Recovery key': '復元キー',
    'Reload': '再読み込み',
    'Remove': '削除',
    'Remove admin role': '管理者の権限を解除',
    'Remove authenticator app': '認証アプリを削除',
    'Remove filter: {filter}': 'フィルターを解除：{filter}',
    'Remove from saved': '保存済みから削除',
    'Remove from section': 'セクションから外す',
    'Remove logo': 'ロゴを削除',
    'Remove {name}': '{name}を削除',
    'Remove {name}? It will stop working in all channels.':
        '{name}を削除しますか？すべてのチャンネルで動作しなくなります。',
    'Remove my data from this browser': 'このブラウザから自分のデータを削除',
    'Remove photo': '写真を削除',
    'Remove preview': 'プレビューを削除',
    'Remove quote': '引用を削除',
    'Remove this bot': 'このボットを削除',
    'Remove {who} from the channel and prevent them from rejoining?':
        '{who}さんをチャンネルから外し、再参加できないようにしますか？',
    'Remove {who} from the channel?': '{who}さんをチャンネルから外しますか？',
    'Remove {who}? Its token will be revoked and it will leave all its channels.':
        '{who}を削除しますか？トークンは無効になり、すべてのチャンネルから退出します。',
    'Removed a passkey': 'パスキーを削除しました',
    'Removed from saved': '保存済みから削除しました',
    'Removed {on}': '{on}を削除しました',
    'Made {on} private': '{on}をプライベートにしました',
    'Removed {on} from {how}': '{on}を{how}から削除しました',
    'Removed {on} from the cluster': '{on}をクラスターから削除しました',
    'Removed the command /{how} from {on}': '{on}からコマンド/{how}を削除しました',
    'Removed their authenticator app': '自分の認証アプリを削除しました',
    'Rename': '名前を変更',
    'Repeat': '繰り返し',
    'Replace': '再発行',
    'Replace keys': '鍵を交換',
    'Replaced {on}': '{on}を置き換えました',
    'Replied in a thread': 'スレッドで返信しました',
    'Replies in threads': 'スレッド内の返信',
    'Reply': '返信',
    'Reply in thread': 'スレッドで返信',
    'Reply not sent': '返信は送信されませんでした',
    'Reply not sent yet. Open Parley to send it.':
        '返信はまだ送信されていません。送信するには Parley を開いてください。',
    'Reply…': '返信する…',
    'Report': '報告',
    'Report as lost or stolen': '紛失・盗難として報告',
    'Report sent to the administrators.': '管理者に報告しました。',
    'Report this message': 'このメッセージを報告',
    'Reported messages': '報告されたメッセージ',
    'Reports': '報告',
    'Report…': '報告…',
    'Request URL': 'リクエストURL',
    'Required for administrators': '管理者は必須',
    'Required for everyone': '全員必須',
    'Resend welcome email': 'ウェルカムメールを再送信',
    'Reset encryption': '暗号化をリセット',
    'Reset password': 'パスワードをリセット',
    'Reset password for {who}': '{who}さんのパスワードをリセット',
    'Reset their encryption keys': '自分の暗号鍵をリセットしました',
    'Restored {on} from a backup': '{on}をバックアップから復元しました',
    'Restored the backup from {how}': '{how}のバックアップから復元しました',
    'Resume': '再開',
    'Resume notifications': '通知を再開',
    'Retention in channels': 'チャンネルのメッセージの保存期間',
    'Retention in direct messages': 'ダイレクトメッセージの保存期間',
    'Retry': '再試行',
    'Review devices': 'デバイスを確認',
    'Review the warning in the encrypted chat first.':
        '先に暗号化チャットの警告を確認してください。',
    'Revoke': '取り消す',
    'Accepted an invitation to {on}': '{on}への招待を承諾しました',
    'Revoked an invitation to {on}': '{on}への招待を取り消しました',
    'Added {on} to the user group {how}': '{on}をユーザーグループ{how}に追加しました',
    'Removed {on} from the user group {how}': '{on}をユーザーグループ{how}から削除しました',
    'Revoked an invitation': '招待を取り消しました',
    'Revoked the certificates of {on}': '{on}の証明書を失効させました',
    'Ringing…': '呼び出し中…',
    'Role': '役割',
    'Role: {role}': '役割：{role}',
    'Sample data': 'サンプルデータ',
    'Save': '保存',
    'Save a message from its menu to come back to it later. Only you see this list.':
        'メッセージをメニューから保存すると、後で見返せます。このリストは自分だけに表示されます。',
    'Save a new recovery key': '新しい復元キーを保存',
    'Save a recovery key, or you could lose your encrypted messages':
        '暗号化されたメッセージを失わないよう、復元キーを保存してください',
    'Save and log in': '保存してログイン',
    'Save for later': '後で読むために保存',
    'Save these recovery codes somewhere safe. If you lose your authenticator app, each code lets you log in once. They will not be shown again.':
        'これらのリカバリーコードを安全な場所に保管してください。認証アプリを使えなくなったとき、各コードで1回ずつログインできます。再表示はされません。',
    'Save your recovery key': '復元キーを保存',
    'Saved': '保存済み',
    'Saved for later': '保存しました',
    'Saved.': '保存しました。',
    'Saving also removes the passkeys that you added during other logins.':
        '保存すると、ほかのセッションで追加したパスキーも削除されます。',
    'Saving will log you out of other browsers.':
        '保存すると、ほかのブラウザからはログアウトされます。',
    'Scan a QR code to log in on your phone.':
        'QRコードをスキャンして、スマートフォンでログインします。',
    'Scan QR code': 'QRコードをスキャン',
    'Scan this code with your phone\u2019s camera. It works once, for 2 minutes.':
        'スマートフォンのカメラでこのコードをスキャンしてください。2分以内に1回だけ使えます。',
    'Scan this QR code with an authenticator app, or enter the key in the app. Then enter the code that the app shows.':
        '認証アプリでこのQRコードをスキャンするか、アプリにキーを入力してください。次に、アプリに表示されるコードを入力します。',
    'Search': '検索',
    'Search by name': '名前で検索',
    'Search by name or email': '名前またはメールアドレスで検索',
    'Search channels': 'チャンネルを検索',
    'Search channels, people and messages': 'チャンネル、メンバー、メッセージを検索',
    'Search chats': 'チャットを検索',
    'Search emoji': '絵文字を検索',
    'Search encrypted chats too': '暗号化チャットも検索',
    'Search in this chat': 'このチャット内を検索',
    'Search messages': 'メッセージを検索',
    'Search messages for “{text}”': 'メッセージから「{text}」を検索',
    'Search people': 'メンバーを検索',
    'Search them too': 'これらも検索',
    'Search tips': '検索のヒント',
    'Searching on this device…': 'このデバイスで検索中…',
    'Searching…': '検索中…',
    'Section name': 'セクション名',
    'Select a chat or start a new one.': 'チャットを選択するか、新しいチャットを始めましょう。',
    'Select all shown': '表示中の全員を選択',
    'Select {name}': '{name}を選択',
    'Selected: {n}': '選択中：{n}',
    'Semicolon': 'セミコロン',
    'Send': '送信',
    'Send a direct message': 'ダイレクトメッセージを送信',
    'Send a meeting link': 'ミーティングのリンクを送信',
    'Send a message': 'メッセージを送信',
    'Send only to the thread': 'スレッドにのみ送信',
    'Send photos at full size': '写真を元のサイズで送信',
    'Send reset link': 'リセット用リンクを送信',
    'Send this link to your colleagues. Up to {uses} people can join with it in the next {days} days.':
        'このリンクを同僚に送ってください。{days}日以内に最大{uses}人が参加できます。',
    'Send welcome email': 'ウェルカムメールを送信',
    'Send welcome emails': 'ウェルカムメールを一括送信',
    'Sender and message': '送信者とメッセージ',
    'Sender only': '送信者のみ',
    'Sending': '送信中',
    'Sending failed': '送信に失敗しました',
    'Sent': '送信済み',
    'Sent a welcome email to {on}': '{on}にウェルカムメールを送信しました',
    'Sent before the sender reset their encryption':
        '送信者が暗号化をリセットする前に送信されました',
    '{sent} of {size}': '{size}中{sent}',
    'Set a password to log in elsewhere': 'ほかのデバイスでログインするためのパスワードを設定',
    'Set a username and password first, or you will not be able to log back in.':
        '先にユーザー名とパスワードを設定してください。設定しないと再びログインできなくなります。',
    'Set a username and password first, or you will not be able to log back in. You can also close this dialog and add a passkey in Settings.':
        '先にユーザー名とパスワードを設定してください。設定しないと再びログインできなくなります。このダイアログを閉じて、「設定」でパスキーを追加することもできます。',
    'Set default notifications: {how}': 'デフォルトの通知を設定しました：{how}',
    'Set end-to-end encryption: {how}': 'エンドツーエンド暗号化を設定しました：{how}',
    'Set notification content: {how}': '通知に表示する内容を設定しました：{how}',
    'Set the retention policy for all chats: {how}':
        'すべてのチャットの保存ポリシーを設定しました：{how}',
    'Set the retention policy for {on}: {how}': '{on}の保存ポリシーを設定しました：{how}',
    'Set up': '設定',
    'Set up an authenticator app': '認証アプリを設定',
    'Set up an authenticator app for their account': '自分のアカウントに認証アプリを設定しました',
    'Set up this device': 'このデバイスを設定',
    'Set up your organization': '組織の設定',
    'Set who needs two-factor authentication: {how}': '2要素認証が必須の対象を設定しました：{how}',
    'Settings': '設定',
    'Share earlier messages': '過去のメッセージを共有',
    'Share earlier messages with them': '過去のメッセージも共有する',
    'Share screen': '画面を共有',
    'Share to a chat': 'チャットに共有',
    'Sharing your key with the members…': 'メンバーと鍵を共有しています…',
    'Show all': 'すべて表示',
    'Show formatting as you type': '入力中に書式を表示する',
    'Show keyboard shortcuts': 'キーボードショートカットを表示',
    'Show message': 'メッセージを表示',
    'Show more': 'さらに表示',
    'Show my local time ({zone})': '現地時間を表示（{zone}）',
    'Show older': '以前のものを表示',
    'Show only unread': '未読のみ表示',
    'Show QR code': 'QRコードを表示',
    'No person or channel matches “{name}”.':
        '「{name}」に一致するユーザーやチャンネルはありません。',
    'Showing the best {n}': '関連度の高い{n}件を表示中',
    'Showing the latest {n}': '最新の{n}件を表示中',
    'Sign-ups': '新規登録',
    'Signed up': '登録しました',
    'Signed up, invited by {on}': '{on}の招待で登録しました',
    'Signing secret': '署名シークレット',
    'Single sign-on': 'シングルサインオン',
    'Single sign-on may ask for your new password once.':
        'シングルサインオンで、新しいパスワードの入力を一度求められる場合があります。',
    'Single sign-on failed. Contact your administrator.':
        'シングルサインオンに失敗しました。管理者に連絡してください。',
    'Skin tone': '肌の色',
    'Skip': 'スキップ',
    'Slash commands': 'スラッシュコマンド',
    'Slow mode': '低速モード',
    'Slow mode: you can post again in {time}.': '低速モード：{time}後に再び投稿できます。',
    'Smileys and emotion': 'スマイリーと感情',
    'Some messages may be missing because indexing is not complete yet.':
        'インデックスの作成が完了していないため、一部のメッセージが表示されない場合があります。',
    'someone': '不明なユーザー',
    'someone else': '別の人',
    'Someone else is uploading an emoji. Try again.':
        'ほかの人が絵文字をアップロード中です。もう一度お試しください。',
    'Something went wrong: {why}': '問題が発生しました：{why}',
    'Sort by': '並べ替え',
    'Start chat': 'チャットを開始',
    'Start date and time': '開始日時',
    'Start video call': 'ビデオ通話を開始',
    'Starting encryption…': '暗号化を開始しています…',
    'Status': 'ステータス',
    'Stay logged in as {who}': '{who}さんとしてログインしたままにする',
    'Strikethrough': '取り消し線',
    'Suggestions': '候補',
    'Suspended': '停止中',
    'suspended': '停止中',
    'Symbols': '記号',
    'Tab character': 'タブ',
    'Take ownership': 'オーナーになる',
    'Take ownership of {who}? It will run under your account, with a new secret.':
        '{who}のオーナーになりますか？ボットはあなたのアカウントで動作し、シークレットは新しくなります。',
    'Tap Share in the browser\u2019s toolbar or menu.':
        'ブラウザーのツールバーまたはメニューで「共有」をタップします。',
    'Text encoding': '文字コード',
    'That is not a Parley link.': 'Parleyのリンクではありません。',
    'That is too much to share at once. The limit is 10 files and 100 MB.':
        '一度に共有できる量を超えています。上限は10ファイル、100 MBです。',
    'That login attempt has expired or was already used. Log in again.':
        'このログイン操作は有効期限が切れているか、すでに使用されています。もう一度ログインしてください。',
    'That single sign-on account is already linked to another user.':
        'そのシングルサインオンのアカウントは、すでに別のユーザーに連携されています。',
    'That username or email is taken. If it is yours, log in.':
        'このユーザー名またはメールアドレスは使用されています。ご自身のものであればログインしてください。',
    'The call could not be encrypted. Open the chat to see why.':
        '通話を暗号化できませんでした。チャットを開いて理由を確認してください。',
    'The call could not connect. Your network may need a relay (TURN) server. Contact your administrator.':
        '通話を接続できませんでした。お使いのネットワークでは中継（TURN）サーバーが必要な可能性があります。管理者に連絡してください。',
    'The call with {who} was blocked because it is not securely encrypted.':
        '安全に暗号化されていないため、{who}さんとの通話をブロックしました。',
    'The camera is not available. Scan with the other device, or compare emoji.':
        'カメラを使えません。もう一方のデバイスでスキャンするか、絵文字を比較してください。',
    'The clock on this server or at your single sign-on provider is wrong. Contact your administrator.':
        'このサーバーまたはシングルサインオンのプロバイダーの時計がずれています。管理者に連絡してください。',
    'The codes did not match, so nothing was verified. Someone may be intercepting the connection. If this happens again, tell your administrator.':
        'コードが一致しなかったため、確認は行われませんでした。通信が傍受されているおそれがあります。再び起きた場合は管理者に連絡してください。',
    'The connection was lost.': '接続が切れました。',
    'The identity of {names} has changed since you verified it. Someone else may be using the account.':
        '本人確認の後に{names}のIDが変更されました。別の人がアカウントを使っている可能性があります。',
    'The identity of {names} has changed. This happens when someone resets their encryption.':
        '{names}のIDが変更されました。暗号化をリセットすると変更されます。',
    'The key to this message never reached you, or was lost when the server was restored. Ask the sender to send it again.':
        'このメッセージの鍵は届いていないか、サーバーの復元時に失われました。送信者に再送を依頼してください。',
    'The link can be used once and expires {time}.':
        'このリンクは1回だけ使えます。有効期限は{time}です。',
    'The link you opened is invalid. Ask for a new one.':
        '開いたリンクは無効です。新しいリンクを依頼してください。',
    'The login was canceled on the phone.': 'スマートフォンでログインがキャンセルされました。',
    'The login was denied.': 'ログインを拒否しました。',
    'The meeting is on another service, without the end-to-end encryption of this chat.':
        'ミーティングは別のサービスで行われ、このチャットのエンドツーエンド暗号化の対象外です。',
    'The meeting link could not be sent.': 'ミーティングのリンクを送信できませんでした。',
    'The message is encrypted. This text comes from the reporter and cannot be verified.':
        'このメッセージは暗号化されています。このテキストは報告者が提供したもので、検証できません。',
    'The new secret is shown only once. Copy it into the program that uses it.':
        '新しいシークレットは一度だけ表示されます。使用するプログラムに設定してください。',
    'The password does not change. If they have none, send them a password reset link afterward.':
        'パスワードは変わりません。未設定の場合は、変更後にパスワード再設定リンクを送ってください。',
    'The request was declined.': 'リクエストは拒否されました。',
    'The sender’s identity has changed': '送信者のIDが変更されました',
    'The series has stopped. Save it again to resume it.':
        '繰り返しは停止しています。再開するには、もう一度保存してください。',
    'The server cannot handle this request right now. Try again in a moment.':
        'サーバーは現在このリクエストを処理できません。しばらくしてからもう一度お試しください。',
    'The server could not deliver to your push service. Contact your administrator.':
        'サーバーからプッシュサービスに送信できませんでした。管理者に連絡してください。',
    'The server is busy.': 'サーバーが混み合っています。',
    'The server is not responding. Try again in a moment.':
        'サーバーが応答しません。しばらくしてからもう一度お試しください。',
    'The server is out of storage space. Retrying…': 'サーバーの空き容量がありません。再試行中…',
    'The server is running a newer version. Reload the page.':
        'サーバーで新しいバージョンが動作しています。ページを再読み込みしてください。',
    'The server will learn which message you open.':
        'どのメッセージを開いたかがサーバーに伝わります。',
    'The server’s settings have changed. Reload the page.':
        'サーバーの設定が変更されました。ページを再読み込みしてください。',
    'The stored keys do not match your account, so they were not used.':
        '保存されている鍵がアカウントと一致しないため、使用しませんでした。',
    'The verification failed. Check the connection on both devices.':
        '確認に失敗しました。両方のデバイスの接続を確認してください。',
    'The verification timed out.': '確認がタイムアウトしました。',
    'The verification was canceled on the other device.':
        'もう一方のデバイスで確認がキャンセルされました。',
    'The viewer could not be loaded. Try again later.':
        'ビューアーを読み込めませんでした。後でもう一度お試しください。',
    'Theme': 'テーマ',
    'There are more messages for you.': 'ほかにもあなた宛てのメッセージがあります。',
    'There are more results. Add words to narrow your search.':
        'ほかにも結果があります。単語を追加して絞り込んでください。',
    'There are no messages on or after this date.': 'この日付以降のメッセージはありません。',
    'There is nobody left to email.': '送信が必要な人はいません。',
    'There is not enough browser storage for these files. Keep this page open until they are sent.':
        'ブラウザの空き容量が足りないため、これらのファイルを保存できません。送信が終わるまでこのページを開いたままにしてください。',
    'There is not enough browser storage to save this message until it is sent.':
        'ブラウザの空き容量が足りないため、このメッセージを送信まで保存できません。',
    'These messages cannot be read, because encryption did not start in this browser.':
        'このブラウザで暗号化を開始できなかったため、これらのメッセージは読めません。',
    'These times are in the time zone {zone}.': 'これらの時刻のタイムゾーンは{zone}です。',
    'They are on another call.': '相手は通話中です。',
    'They cannot talk right now.': '相手は現在応答できません。',
    'They do not match': '一致しません',
    'They match': '一致します',
    'This account has been deactivated.': 'このアカウントは無効化されています。',
    'This blocks {n} people until they set up or use two-factor authentication: {names}': {
        other: '2要素認証を設定または使用するまで、{n}人がブロックされます：{names}',
    },
    'This browser': 'このブラウザ',
    'This browser cannot play this file.': 'このブラウザではこのファイルを再生できません。',
    'This browser cannot store your encryption keys. Allow site data for Parley, leave private browsing or free up disk space, then reload the page.':
        'このブラウザでは暗号鍵を保存できません。Parleyのサイトデータを許可するか、プライベートブラウズを終了するか、空き容量を増やしてから、ページを再読み込みしてください。',
    'This browser could not reach its push service. Try again later.':
        'このブラウザーはプッシュサービスに接続できませんでした。後でもう一度お試しください。',
    'This browser does not support notifications.': 'このブラウザは通知に対応していません。',
    'This browser is blocking notifications from Parley. Allow them in your browser settings.':
        'このブラウザはParleyからの通知をブロックしています。ブラウザの設定で許可してください。',
    'This browser is blocking storage for this site. Allow cookies and site data, then reload the page.':
        'このブラウザはこのサイトのデータの保存をブロックしています。Cookieとサイトデータを許可してから、ページを再読み込みしてください。',
    'This browser is too old for encrypted chats. Update it or use another one.':
        'このブラウザは古いため暗号化チャットを使えません。更新するか、別のブラウザを使ってください。',
    'This browser is too old. Parley requires at least Chrome 110, Edge 110, Firefox 115 or Safari 16.4.':
        'このブラウザは古いため使えません。ParleyにはChrome 110、Edge 110、Firefox 115、Safari 16.4以降が必要です。',
    'This browser notifies you of new messages when you are not looking at Parley.':
        'Parleyを見ていないときは、このブラウザが新しいメッセージを通知します。',
    'This browser\u2019s subscription had expired. Try again to renew it.':
        'このブラウザーの通知登録は期限切れでした。もう一度試すと更新されます。',
    'This browser’s data was restored or copied, so it was set up as a new device. If you did not do that, review your devices.':
        'このブラウザのデータが復元またはコピーされたため、新しいデバイスとして設定しました。心当たりがない場合は、デバイスの一覧を確認してください。',
    'This call is full.': '通話の参加者数が上限に達しています。',
    'This call is full. Send a link to a larger meeting to everyone in this chat?':
        'この通話は満員です。このチャットの全員に、より大きなミーティングのリンクを送信しますか？',
    'This chat has unread messages for you. Mark them as read?':
        'このチャットにはあなた宛ての未読メッセージがあります。既読にしますか？',
    'This chat is encrypted. The report includes the text of this message, but no other messages and no files.':
        'このチャットは暗号化されています。報告にはこのメッセージのテキストが含まれますが、他のメッセージやファイルは含まれません。',
    'Your messages are waiting, because this chat cannot be encrypted ({why}).':
        'このチャットは暗号化できないため、メッセージは送信待ちです（{why}）。',
    'Your messages will be sent once encryption is set up for {names}.':
        '{names}の暗号化が設定されると、メッセージが送信されます。',
    'This chat is not encrypted, because encryption is not set up for {names}.':
        '{names}の暗号化が未設定のため、このチャットは暗号化されていません。',
    'This code is incorrect or has already been used.':
        'このコードは正しくないか、すでに使用されています。',
    'This device already has a passkey.': 'このデバイスにはすでにパスキーがあります。',
    'This device can now read your encrypted chats.':
        'このデバイスで暗号化チャットを読めるようになりました。',
    'This device can read your encrypted chats.': 'このデバイスで暗号化チャットを読めます。',
    'This device cannot confirm that a member added {names} to this chat. If you accept, they can read what you send.':
        'メンバーが{names}をこのチャットに追加したことを、このデバイスでは確認できません。承認すると、あなたの送信内容を読めるようになります。',
    'This device cannot read your encrypted chats yet.':
        'このデバイスではまだ暗号化チャットを読めません。',
    'This device has been blocked': 'このデバイスはブロックされています',
    'This image cannot be read. Choose a PNG, JPEG or WebP file.':
        'この画像は読み込めません。PNG、JPEG、WebPのいずれかを選んでください。',
    'This invitation has expired or has already been used. Ask for a new link.':
        'この招待は有効期限が切れているか、すでに使用されています。新しいリンクを依頼してください。',
    'This invitation is no longer valid': 'この招待は無効になりました',
    'This is not available in an encrypted chat.': '暗号化チャットでは利用できません。',
    'This is not the key that was shown. Go back and save it again.':
        '表示されたキーと違います。戻ってもう一度保存してください。',
    'This is not the QR code of this verification.': 'この確認用のQRコードではありません。',
    'This is passkey {n}.': 'これはパスキー{n}です。',
    'This is the beginning of {channel}.': 'ここが {channel} の始まりです。',
    'This is too long.': '長すぎます。',
    'This link has expired or has already been used. Ask for a new one.':
        'このリンクは有効期限が切れているか、すでに使用されています。新しいリンクを依頼してください。',
    'This link is no longer valid': 'このリンクは無効になりました',
    'This message cannot be changed here. It may be waiting in another tab.':
        'このメッセージはここでは変更できません。別のタブで送信待ちの可能性があります。',
    'This message cannot be shown': 'このメッセージは表示できません',
    'This message has been deleted.': 'このメッセージは削除されています。',
    'This message has changed. Check it, and try again.':
        'このメッセージは変更されました。確認してからもう一度お試しください。',
    'This message is damaged and cannot be decrypted. Ask the sender to send it again.':
        'このメッセージは破損しているため復号できません。送信者に再送を依頼してください。',
    'This message is hidden because it is a copy of an earlier one.':
        '以前のメッセージの複製であるため、このメッセージは非表示です。',
    'This message is hidden because it may be forged.':
        '偽造の可能性があるため、このメッセージは非表示です。',
    'This message is hidden because it was not encrypted.':
        '暗号化されていなかったため、このメッセージは非表示です。',
    'This message is temporarily unavailable.': 'このメッセージは一時的に利用できません。',
    'This message is too long. Split it into shorter messages.':
        'メッセージが長すぎます。分けて送信してください。',
    'This message was deleted': 'このメッセージは削除されました',
    'This message was deleted, or you can no longer see it.':
        'このメッセージは削除されたか、表示できなくなりました。',
    'This message was deleted, or you do not have access to it.':
        'このメッセージは削除されたか、アクセス権がありません。',
    'This name is already taken. Choose another one.':
        'この名前はすでに使用されています。別の名前にしてください。',
    'This name is empty or too long. Choose another one.':
        '名前が空か、長すぎます。別の名前にしてください。',
    'This passkey cannot unlock your encrypted chats. Use another passkey or method.':
        'このパスキーでは暗号化チャットのロックを解除できません。別のパスキーまたは方法をお使いください。',
    'This passkey does not match an account, or the request timed out. Try again.':
        'このパスキーに対応するアカウントがないか、リクエストがタイムアウトしました。もう一度お試しください。',
    'This passkey only unlocks encrypted chats. Use another way to log in.':
        'このパスキーは暗号化されたチャットのロック解除専用です。別の方法でログインしてください。',
    'This passkey or browser cannot protect encryption keys. Use a recovery key instead.':
        'このパスキーまたはブラウザでは暗号鍵を保護できません。代わりに復元キーを使ってください。',
    'This password is too easy to guess. Choose another one.':
        'このパスワードは推測されやすいものです。別のものにしてください。',
    'This permanently erases the messages, files and account of {who}. It cannot be undone.':
        '{who}のメッセージ、ファイル、アカウントを完全に消去します。元に戻すことはできません。',
    'This QR code was denied, has expired or was already used. Scan a new one.':
        'このQRコードは拒否されたか、期限切れか、使用済みです。新しいコードをスキャンしてください。',
    'This recovery key is incorrect. Check it for typos, or use your newest key.':
        '復元キーが正しくありません。入力ミスがないか確認するか、最新のキーを使ってください。',
    'This replaces the login of {name} in this browser.':
        'このブラウザーでの {name} のログインは置き換えられます。',
    'This request was withdrawn, or answered in another tab or on another device.':
        'このリクエストは取り消されたか、別のタブまたはデバイスで応答されました。',
    'This saves the messages as a text file, which is not encrypted. Attachments are not included.':
        'メッセージを暗号化されていないテキストファイルとして保存します。添付ファイルは含まれません。',
    'This server cannot send email. Ask its operator to set up email first.':
        'このサーバーはメールを送信できません。先に運用者にメールの設定を依頼してください。',
    'This user group was deleted, or you cannot see it.':
        'このユーザーグループは削除されたか、表示する権限がありません。',
    'This will log you out of other browsers.': 'ほかのブラウザからはログアウトされます。',
    'This would block you. First set up an authenticator app, or log in with a passkey.':
        'この設定ではあなた自身がブロックされます。先に認証アプリを設定するか、パスキーでログインしてください。',
    'Thread': 'スレッド',
    '{time} local time': '現地時間{time}',
    '{time}, by {who}': '{time}、報告者：{who}',
    '{time}, by {who}: {why}': '{time}、報告者：{who}、理由：{why}',
    'Time zone': 'タイムゾーン',
    'To': '宛先',
    'To (one or more people)': '宛先（複数可）',
    'To confirm that it is you, log in again, then repeat this within 10 minutes.':
        '本人確認のため、ログインし直してから10分以内にもう一度実行してください。',
    'To confirm, type {name}': '確認のため「{name}」と入力してください',
    'To continue, open a new login link or paste it here. Your unsent messages are still saved in this browser.':
        '続けるには、新しいログインリンクを開くか、ここに貼り付けてください。未送信のメッセージはこのブラウザに保存されています。',
    'to {group}': '招待先：{group}',
    'To save one of your channels as a text file, use the Channels tab. An operator can export everything with this command:':
        '参加中のチャンネルは「チャンネル」タブからテキストファイルとして保存できます。運用者は次のコマンドですべてをエクスポートできます：',
    'to {who}': '{who}宛て',
    'Today': '今日',
    'Token': 'トークン',
    'Token valid until {time}': 'トークンの有効期限：{time}',
    'Token lifetime': 'トークンの有効期間',
    'tomorrow, {time}': '明日{time}',
    'Too many attempts. Try again in {n} minutes.': {
        other: '試行回数が多すぎます。{n}分後にもう一度お試しください。',
    },
    'Too many attempts. Try again in {n} seconds.': {
        other: '試行回数が多すぎます。{n}秒後にもう一度お試しください。',
    },
    'Too many earlier messages were shared with you, so some cannot be read.':
        '共有された過去のメッセージが多すぎるため、一部は読めません。',
    'Too many messages are waiting to be sent. Try again once you are connected.':
        '送信待ちのメッセージが多すぎます。接続してからもう一度お試しください。',
    'Too many people are logging in right now. Try again.':
        '現在ログインが混み合っています。もう一度お試しください。',
    'Took ownership of {on}': '{on}のオーナーになりました',
    'Topic': 'トピック',
    'Topic (optional)': 'トピック（任意）',
    'Traced requests from {on}': '{on}のリクエストを追跡しました',
    'Transfer ownership of this channel to {who}?':
        'このチャンネルのオーナー権限を{who}さんに譲渡しますか？',
    'Transfer ownership of this channel to {who}? You will become an admin.':
        'このチャンネルのオーナー権限を{who}さんに譲渡しますか？あなたは管理者になります。',
    'Transferred ownership of {on} {how}': '{on}のオーナー権限を譲渡しました：{how}',
    'Translations were made by a language model and have not been reviewed by native speakers.':
        '翻訳は言語モデルによるもので、ネイティブスピーカーによる確認は受けていません。',
    'Travel and places': '旅行と場所',
    'Try again': '再試行',
    'Turn on': 'オンにする',
    'To set a reminder, type a time and a note. To see your reminders, type {command}.':
        'リマインダーを設定するには、日時とメモを入力します。一覧を見るには{command}と入力します。',
    'Turn on encryption…': '暗号化をオンにする…',
    'Turn on end-to-end encryption? Only the members will be able to read new messages. It cannot be turned off. Link previews, webhooks, commands and invitation links will stop working in this chat.':
        'エンドツーエンド暗号化をオンにしますか？新しいメッセージはメンバーだけが読めるようになります。後からオフにはできません。このチャットでは、リンクのプレビュー、Webhook、コマンド、招待リンクが使えなくなります。',
    'Turn on notifications': '通知をオンにする',
    'Two options are the same.': '同じ選択肢が2つあります。',
    'Two-factor authentication': '2要素認証',
    'Two-factor authentication is now on.': '2要素認証がオンになりました。',
    'Two-factor authentication is on. When you log in with your password, you also need a code from your authenticator app.':
        '2要素認証は有効です。パスワードでログインするときは、認証アプリのコードも必要です。',
    'Type a few words, or choose a filter.':
        'キーワードを入力するか、フィルターを選択してください。',
    'typing': '入力中',
    'typing…': '入力中…',
    'Unarchive channel': 'チャンネルのアーカイブを解除',
    'Unarchived {on}': '{on}のアーカイブを解除しました',
    'Unavailable channel': '利用できないチャンネル',
    'Unban': '参加禁止を解除',
    'Unblock': 'ブロックを解除',
    'Unencrypted chats were not searched, because the server would see these words.':
        '検索語がサーバーに送信されるため、暗号化されていないチャットは検索されていません。',
    'Unknown browser': '不明なブラウザ',
    'Unlinked {on} from single sign-on': '{on}のシングルサインオン連携を解除しました',
    'Unlinked the single sign-on account {how}':
        'シングルサインオンのアカウント{how}の連携を解除しました',
    'Unlock': 'ロック解除',
    'Unlock encrypted chats': '暗号化チャットのロックを解除',
    'Unlock encrypted chats to read and send messages here.':
        'ここでメッセージを送受信するには、暗号化チャットのロックを解除してください。',
    'Unlock encrypted chats to read these messages.':
        'これらのメッセージを読むには、暗号化チャットのロックを解除してください。',
    'Unlocks your encrypted chats on a new device.':
        '新しいデバイスで暗号化チャットのロックを解除します。',
    'Unmute': 'ミュートを解除',
    'Unmuted {on}': '{on}のミュートを解除しました',
    'Unpinned': 'ピン留めを解除しました',
    'Unpin': 'ピン留めを解除',
    'Unpin another message first.': '先に別のメッセージのピン留めを外してください。',
    'Unread': '未読',
    'Until': '終了',
    'Until I unmute it': '解除するまで',
    'Until tomorrow morning': '明日の朝まで',
    'Updated the cluster’s node addresses': 'クラスターのノードのアドレスを更新しました',
    'Upload logo': 'ロゴをアップロード',
    'Upload photo': '写真をアップロード',
    'Use a different authenticator app': '別の認証アプリを使う',
    'Use a passkey': 'パスキーを使う',
    'Use a passkey instead': '代わりにパスキーを使う',
    'Use a recovery code': 'リカバリーコードを使う',
    'Use another device': '別のデバイスを使う',
    'Use my default': '自分のデフォルト設定を使う',
    'Use my time zone ({zone})': '自分のタイムゾーン（{zone}）を使用',
    'Use only letters and digits, with hyphens instead of spaces.':
        '文字と数字だけを使い、スペースの代わりにハイフンを使ってください。',
    'Use Parley here': 'ここでParleyを使う',
    'Use single sign-on': 'シングルサインオンを使う',
    'Use these to log in on another phone or computer.':
        '別のスマートフォンやコンピューターでログインするときに使います。',
    'Use your authenticator app': '認証アプリを使う',
    'Use your recovery key': '復元キーを使う',
    'used in the last 24 hours': '24時間以内に使用',
    'User muted. They cannot send messages.':
        'ユーザーをミュートしました。このユーザーはメッセージを送信できません。',
    'User profile': 'ユーザープロフィール',
    'User unmuted. They can send messages again.':
        'ユーザーのミュートを解除しました。このユーザーは再びメッセージを送信できます。',
    'Username or email': 'ユーザー名またはメールアドレス',
    'Verified': '確認済み',
    'verified': '確認済み',
    'Verify': '本人確認',
    'Verify {name}': '{name}さんの本人確認',
    'Verify {name} to be sure that nobody is impersonating them in encrypted chats.':
        '{name}さんの本人確認をすると、暗号化チャットでなりすましがないことを確かめられます。',
    'Vertical bar': '縦棒',
    'Video call': 'ビデオ通話',
    'View the message': 'メッセージを表示',
    'Visibility': '公開範囲',
    'Visibility of people': 'メンバーの表示範囲',
    'Voice message': 'ボイスメッセージ',
    'Votes': '投票者',
    'Waiting for approval': '承認を待っています',
    'Waiting for connection…': '接続を待っています…',
    'Waiting for microphone access…': 'マイクへのアクセス許可を待っています…',
    'Waiting for the other device…': 'もう一方のデバイスを待っています…',
    'Waiting…': '待機中…',
    'Warning': '警告',
    'We sent a confirmation link to {to}. It expires in 24 hours.':
        '{to}に確認用のリンクを送信しました。有効期限は24時間です。',
    'We sent you a test notification.': 'テスト通知を送信しました。',
    'We will email you a link to choose a new password.':
        '新しいパスワードを設定するためのリンクをメールでお送りします。',
    'Webhook name': 'Webhook名',
    'Webhook URL': 'WebhookのURL',
    'Webhooks': 'Webhook',
    'Webhooks and bots without encryption cannot be in an encrypted chat: {names}.':
        'Webhookと暗号化に対応していないボットは暗号化チャットに参加できません：{names}',
    'Welcome email sent {date}': 'ウェルカムメール送信日時：{date}',
    'Welcome to Parley': 'Parleyへようこそ',
    'What may appear on a lock screen.': 'ロック画面に表示される内容です。',
    'When': 'タイミング',
    'When I am away, notify me about': '離席中に通知する内容',
    '{mention} did not notify anyone.': '{mention}は誰にも通知されませんでした。',
    'Other members of {mention} who were not notified: {n}':
        '通知されなかった{mention}のその他のメンバー：{n}人',
    'A user group can notify at most {n} people.':
        'ユーザーグループで通知できるのは最大{n}人です。',
    'Someone else has changed this user group. Close it and open it again.':
        'このユーザーグループは他の人が変更しました。閉じてから開き直してください。',
    'This user group has been deleted.': 'このユーザーグループは削除されました。',
    'Use letters of one alphabet and digits, with hyphens instead of spaces.':
        '同じ文字体系の文字と数字を使い、スペースの代わりにハイフンを使ってください。',
    'Chosen here': 'ここで選択',
    'Taken from the company directory': '社内ディレクトリから取得',
    'Handle': 'ハンドル名',
    'LDAP group (DN)': 'LDAPグループ（DN）',
    'New user group': '新しいユーザーグループ',
    'Waiting for the next sync': '次回の同期を待っています',
    'The LDAP group could not be read. Check its DN.':
        'LDAPグループを読み取れませんでした。DNを確認してください。',
    'Delete the user group {name}?': 'ユーザーグループ{name}を削除しますか？',
    'A user group lets people mention a whole team, such as @oncall.':
        'ユーザーグループを使うと、@oncallのようにチーム全体をメンションできます。',
    'User groups': 'ユーザーグループ',
    'No user groups': 'ユーザーグループはありません',
    'Added the user group {how} to {on}': 'ユーザーグループ{how}を{on}に追加しました',
    'Removed the user group {how} from {on}': 'ユーザーグループ{how}を{on}から削除しました',
    '{names} joined through {group}': '{names}が{group}経由で参加しました',
    '{names} left with {group}': '{names}の{group}経由の参加が終了しました',
    'Remove {name}, and everyone who is here only through it?':
        '{name}と、このグループ経由でのみ参加している全員を削除しますか？',
    'User group': 'ユーザーグループ',
    'User groups cannot add people to an encrypted channel.':
        'ユーザーグループから暗号化されたチャンネルにメンバーを追加することはできません。',
    'People join and leave this channel with its user groups. Administrators of the organization can add one.':
        'ユーザーグループへの出入りに合わせて、このチャンネルに参加・退出します。グループは組織の管理者が追加できます。',
    'This user group is in a private channel to which you cannot add people.':
        'このユーザーグループは、あなたがメンバーを追加できないプライベートチャンネルに参加しています。',
    'Taken from single sign-on': 'シングルサインオンから取得',
    'Group at the identity provider': 'IDプロバイダーのグループ',
    'Saved the user group {how}': 'ユーザーグループ{how}を保存しました',
    'Custom emoji': 'カスタム絵文字',
    'Add emoji': '絵文字を追加',
    'Image': '画像',
    'Large images are scaled down. Only GIFs of up to 128 KiB stay animated.':
        '大きな画像は縮小されます。アニメーションが残るのは128 KiB以下のGIFのみです。',
    'There can be at most {n} custom emoji. Remove one first.':
        'カスタム絵文字は{n}個までです。先にどれかを削除してください。',
    'Remove {name}? Messages and reactions will show its name instead.':
        '{name}を削除しますか？メッセージとリアクションには代わりに名前が表示されます。',
    'Add images that everyone can use in messages and reactions.':
        '全員がメッセージやリアクションで使える画像を追加できます。',
    'Added the emoji {how}': '絵文字{how}を追加しました',
    'Removed the emoji {how}': '絵文字{how}を削除しました',
    'Removed the server settings: {how}': 'サーバー設定を削除しました: {how}',
    'Removed the webhook {how} from {on}': '{on}からWebhook {how}を削除しました',
    'Deleted the user group {how}': 'ユーザーグループ{how}を削除しました',
    'Which people a member finds in the directory and in search, and whose profiles they can open.':
        'メンバーがディレクトリや検索で見つけたり、プロフィールを開いたりできる相手の範囲です。',
    '{who} added {names}': '{who}さんが{names}を追加しました',
    '{who} added you': '{who}さんがあなたを追加しました',
    '{who} archived the channel': '{who}さんがチャンネルをアーカイブしました',
    '{who} banned {names}': '{who}さんが{names}を参加禁止にしました',
    '{who} banned you': '{who}さんがあなたを参加禁止にしました',
    '{who} brought back the channel': '{who}がチャンネルを復元しました',
    '{who} called': '{who}さんが発信しました',
    '{who} changed the channel settings': '{who}さんがチャンネルの設定を変更しました',
    '{who} changed the role of {names}': '{who}さんが{names}の権限を変更しました',
    '{who} changed who can read this channel.': '{who}がこのチャンネルの閲覧範囲を変更しました。',
    '{who} changed your role': '{who}さんがあなたの権限を変更しました',
    '{who} deleted a message': '{who}さんがメッセージを削除しました',
    '{who} deleted the channel': '{who}さんがチャンネルを削除しました',
    '{who} invited you to “{group}”.': '{who}さんから「{group}」に招待されました。',
    '{who} invited you.': '{who}さんから招待されました。',
    '{who} is calling. Press F6 to answer.': '{who}さんから着信中です。F6キーで応答できます。',
    '{who} is calling. Unlock encrypted chats to answer.':
        '{who}さんから着信中です。応答するには、暗号化チャットのロックを解除してください。',
    '{who} joined': '{who}さんが参加しました',
    '{who} joined the call.': '{who}さんが通話に参加しました。',
    '{who} left': '{who}さんが退出しました',
    '{who} left the call.': '{who}さんが通話から退出しました。',
    '{who} made this channel public.': '{who}がこのチャンネルを公開しました。',
    '{who} made {names} read-only': '{who}さんが{names}を閲覧のみにしました',
    '{who} made you read-only': '{who}さんがあなたを閲覧のみにしました',
    'Who must use an authenticator app or a passkey to log in.':
        'ログインに認証アプリまたはパスキーが必要なユーザーです。',
    '{who} named the channel “{title}”': '{who}さんがチャンネル名を「{title}」に設定しました',
    '{who} pinned a message': '{who}さんがメッセージをピン留めしました',
    '{who} promoted {names} to admin': '{who}さんが{names}を管理者にしました',
    '{who} promoted you to admin': '{who}さんがあなたを管理者にしました',
    '{who} reacted with {emoji}': '{who}さんが{emoji}でリアクションしました',
    '{who} removed a {emoji} reaction': '{who}さんが{emoji}のリアクションを取り消しました',
    '{who} removed {names}': '{who}さんが{names}をメンバーから外しました',
    '{who} removed the topic': '{who}さんがトピックを削除しました',
    '{who} removed you': '{who}さんがあなたをメンバーから外しました',
    '{who} replied in a thread': '{who}さんがスレッドで返信しました',
    '{who} set the topic: {topic}': '{who}さんがトピックを設定しました：{topic}',
    '{who} shared earlier messages with {names}':
        '{who}さんが{names}と過去のメッセージを共有しました',
    '{who} took ownership of the channel': '{who}さんがチャンネルのオーナーになりました',
    '{who} transferred ownership to {names}': '{who}さんが{names}にオーナー権限を譲渡しました',
    '{who} transferred ownership to you': '{who}さんがあなたにオーナー権限を譲渡しました',
    '{who} unarchived the channel': '{who}さんがチャンネルのアーカイブを解除しました',
    '{who} unbanned {names}': '{who}さんが{names}の参加禁止を解除しました',
    '{who} unbanned you': '{who}さんがあなたの参加禁止を解除しました',
    '{who} unpinned a message': '{who}さんがメッセージのピン留めを解除しました',
    '{who}: {text}': '{who}：{text}',
    'Who to remind': 'リマインドする相手',
    'Why are you reporting it?': '報告する理由を教えてください',
    'Without this passkey or a recovery key, you will lose your encrypted messages if you lose your devices.':
        'このパスキーも復元キーもない状態でデバイスをなくすと、暗号化されたメッセージは失われます。',
    'Yes': 'はい',
    'Yes, log in': 'はい、ログインする',
    'Yesterday': '昨日',
    'You': 'あなた',
    'you': 'あなた',
    'You added {names}': 'あなたが{names}を追加しました',
    'You are already logged in. Create another account with this invitation?':
        'すでにログインしています。この招待で別のアカウントを作成しますか？',
    'You are logged in as {user}, but this link is for {other}. Continue as {other} in this tab?':
        '現在は{user}さんとしてログインしていますが、このリンクは{other}さん宛てです。このタブで{other}さんとして続けますか？',
    'You are no longer a member of this chat.': 'このチャットのメンバーではなくなりました。',
    'You are not a member of this chat.': 'このチャットのメンバーではありません。',
    'You are not connected. Try again in a moment.':
        '接続されていません。しばらくしてからもう一度お試しください。',
    'You are not logged in on any other device.': 'ほかのデバイスではログインしていません。',
    'You are notified when a message contains one of these words. Separate them with commas.':
        'これらの単語を含むメッセージがあると通知されます。カンマで区切ってください。',
    'You are offline.': 'オフラインです。',
    'You are previewing {channel}.': '{channel}をプレビューしています。',
    'You banned {names}': 'あなたが{names}を参加禁止にしました',
    'You called': '発信しました',
    'You can attach up to {n} files to a message.':
        '1件のメッセージに添付できるのは{n}ファイルまでです。',
    'You can log in with single sign-on.': 'シングルサインオンでログインできます。',
    'You can now also log in with single sign-on.':
        'シングルサインオンでもログインできるようになりました。',
    'You can post again.': '再び投稿できるようになりました。',
    'You can review it before you send it.': '送信する前に内容を確認できます。',
    'You changed the channel settings': 'あなたがチャンネルの設定を変更しました',
    'You changed the role of {names}': 'あなたが{names}の権限を変更しました',
    'You deleted a message': 'あなたがメッセージを削除しました',
    'You do not have permission to do that.': 'この操作を行う権限がありません。',
    'You have a passkey, but it cannot be used here. Open Parley at its usual address, in a browser that supports passkeys.':
        'パスキーは登録されていますが、ここでは使えません。パスキー対応のブラウザで、通常のアドレスからParleyを開いてください。',
    'You have been invited to “{group}”.': '「{group}」に招待されました。',
    'You have been logged out': 'ログアウトされました',
    'You have blocked this person.': 'この人をブロックしています。',
    'You have too many reminders and scheduled messages. Delete one first.':
        'リマインダーと予約メッセージが多すぎます。先にいずれかを削除してください。',
    'You have {n} recovery codes left.': { other: 'リカバリーコードは残り{n}個です。' },
    'You have not saved a recovery key, so you need a device that can already read your encrypted chats.':
        '復元キーを保存していないため、暗号化チャットをすでに読めるデバイスが必要です。',
    'You have read-only access to this chat.': 'このチャットは閲覧のみ可能です。',
    'You have too many repeating reminders and messages. End one first.':
        '繰り返しのリマインダーとメッセージが多すぎます。先に1つ終了してください。',
    'You have verified {name}.': '{name}さんの本人確認が完了しました。',
    'You joined': '参加しました',
    'You left': '退出しました',
    'You made {names} read-only': 'あなたが{names}を閲覧のみにしました',
    'You must be the owner or an admin of the channel.':
        'チャンネルのオーナーまたは管理者である必要があります。',
    'You named the channel “{title}”': 'あなたがチャンネル名を「{title}」に設定しました',
    'You own {chat}. Transfer ownership to another member before you leave.':
        'あなたは {chat} のオーナーです。退出する前に、他のメンバーにオーナー権限を譲渡してください。',
    'You pinned a message': 'あなたがメッセージをピン留めしました',
    'You promoted {names} to admin': 'あなたが{names}を管理者にしました',
    'You reacted with {emoji}': 'あなたが{emoji}でリアクションしました',
    'You removed a {emoji} reaction': 'あなたが{emoji}のリアクションを取り消しました',
    'You removed {names}': 'あなたが{names}をメンバーから外しました',
    'You replied in a thread': 'あなたがスレッドで返信しました',
    'You shared earlier messages with {names}': '{names}と過去のメッセージを共有しました',
    'You took ownership of the channel': 'あなたがチャンネルのオーナーになりました',
    'You transferred ownership to {names}': 'あなたが{names}にオーナー権限を譲渡しました',
    'You unbanned {names}': 'あなたが{names}の参加禁止を解除しました',
    'You unpinned a message': 'あなたがメッセージのピン留めを解除しました',
    'You use encrypted chats on too many devices. Log out one of them first.':
        '暗号化チャットを使っているデバイスが多すぎます。先にどれか1台をログアウトしてください。',
    'You will be its first administrator.': 'あなたが最初の管理者になります。',
    'You will be notified of new replies.': '新しい返信があると通知されます。',
    'You will have to unlock encrypted chats again on your other devices. People you chat with will see that your identity has changed.':
        'ほかのデバイスでは、暗号化チャットのロックをもう一度解除する必要があります。チャットの相手には、あなたのIDが変わったことが表示されます。',
    'You will no longer be notified of new replies.': '新しい返信があっても通知されなくなります。',
    'You: {text}': 'あなた：{text}',
    'Your account already has a password. Close this dialog and open it again.':
        'このアカウントにはすでにパスワードが設定されています。このダイアログを閉じて、開き直してください。',
    'Your account has been deactivated. Contact your administrator.':
        'アカウントが無効になっています。管理者に連絡してください。',
    'Your authenticator app and recovery codes will stop working.':
        '認証アプリとリカバリーコードは使えなくなります。',
    'Your authenticator app has been removed.': '認証アプリを削除しました。',
    'Your current password is incorrect.': '現在のパスワードが正しくありません。',
    'Your current recovery codes will stop working.': '現在のリカバリーコードは使えなくなります。',
    'Your current recovery key will stop working, and you will get a new one.':
        '現在の復元キーは使えなくなり、新しい復元キーが発行されます。',
    'Your email address is confirmed.': 'メールアドレスを確認しました。',
    'Your encryption passkeys will stop working.': '暗号化用のパスキーは使えなくなります。',
    'Your encryption was reset on another device.': '別のデバイスで暗号化がリセットされました。',
    'Your key backup is full. A new device may not be able to read your newer messages, so stay logged in on this one.':
        '鍵のバックアップがいっぱいです。新しいデバイスでは最近のメッセージを読めない可能性があるため、このデバイスではログインしたままにしてください。',
    'Your login was changed by {who} on {time}. If you did not ask for it, contact your administrators.':
        '{time}に{who}があなたのログイン情報を変更しました。依頼していない場合は、管理者に連絡してください。',
    'Your message will be sent in {time}.': 'メッセージは{time}後に送信されます。',
    'Your name': 'お名前',
    'Your new device can now read your encrypted chats.':
        '新しいデバイスで暗号化チャットを読めるようになりました。',
    'Your note is not end-to-end encrypted. The reminder only links to the message.':
        'メモはエンドツーエンドで暗号化されません。リマインダーにはメッセージへのリンクのみが含まれます。',
    'Your old recovery key will stop working, but your devices and passkeys keep their access. If someone else may have had the key, reset encryption instead.':
        '以前の復元キーは使えなくなりますが、デバイスとパスキーは引き続きアクセスできます。ほかの人にキーを知られた可能性がある場合は、代わりに暗号化をリセットしてください。',
    'Your organization has turned off encrypted chats.':
        '組織の設定で暗号化チャットは無効になっています。',
    'Your organization requires an authenticator app or a passkey.':
        'この組織では認証アプリまたはパスキーが必須です。',
    'Your organization requires you to log in with single sign-on.':
        'この組織ではシングルサインオンでのログインが必須です。',
    'Your organization requires you to log in with your passkey. If you have lost it, ask an administrator to reset your two-factor authentication.':
        'この組織ではパスキーでのログインが必須です。紛失した場合は、管理者に2要素認証のリセットを依頼してください。',
    'Your organization’s administrators will be able to read this message. No one else will be notified.':
        '組織の管理者がこのメッセージを読めるようになります。ほかの人には通知されません。',
    'Your password': 'パスワード',
    'Your password must be at least {n} characters long.':
        'パスワードは{n}文字以上にしてください。',
    'Your phone cannot reach {host}. Open Parley by its network name first.':
        'スマートフォンから {host} には接続できません。先にネットワーク上の名前で Parley を開いてください。',
    'Your profile': '自分のプロフィール',
    'Your recovery key is ready.': '復元キーを設定しました。',
    'Your recovery key or passkeys were changed on another device. If you did not do that, review your devices and reset encryption in the settings.':
        '別のデバイスで復元キーまたはパスキーが変更されました。心当たりがない場合は、デバイスの一覧を確認し、設定で暗号化をリセットしてください。',
    'Your session expired or was ended from another device. Your unsent messages are still saved in this browser.':
        'セッションの有効期限が切れたか、別のデバイスからログアウトされました。未送信のメッセージはこのブラウザに保存されています。',
    'Your session expires soon. Open a new login link to stay logged in.':
        'セッションの有効期限が近づいています。ログインしたままにするには、新しいログインリンクを開いてください。',
    'Your session has expired': 'セッションの有効期限が切れました',
    'Your single sign-on provider denied access.':
        'シングルサインオンのプロバイダーにアクセスを拒否されました。',
    'Your single sign-on provider is not responding. Try again in a moment.':
        'シングルサインオンのプロバイダーが応答しません。しばらくしてからもう一度お試しください。',
    'Zoom': 'ズーム',
    'Your single sign-on provider rejected this server. Contact your administrator.':
        'シングルサインオンのプロバイダーがこのサーバーを拒否しました。管理者に連絡してください。',
};
