/* composer.js -- where one writes: grows with the text, Enter sends, Shift+Enter breaks a line;
 * on a phone and in a code block Enter breaks it, and the button or Ctrl+Enter sends.
 *
 * What is written but not sent is a draft (open_draft.js). A message that is edited takes its place
 * meanwhile; Escape gives that up. */

import { html, nothing, render } from 'lit-html';

import { duration } from '../../js/base/duration.js';
import { bytesOf, cleanText, isVisible, peerOf, randomId } from '../../js/base/ids.js';
import { emojiSource, pickEmoji } from '../emoji/picker.js';
import { ChatNotice } from '../encryption/chat_notice.js';
import { lockMark } from '../encryption/lock_mark.js';
import { t } from '../i18n/i18n.js';
import { textFields } from '../markdown/body.js';
import { insideFence, withClosedFence } from '../markdown/markdown.js';
import { asSent } from '../markdown/typed.js';
import { timerDialog } from '../timers/open.js';
import { confirmDialog, toast } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { composes, MAC } from '../ui/keyboard.js';
import { glyph, iconAction } from '../ui/kit.js';
import { chatLabel, isChannel } from '../users/chat_label.js';
import { absenceIn } from '../users/presence.js';
import { Tray } from './attachment_tray.js';
import { Completion } from './autocomplete.js';
import { ChannelLinks } from './channel_links.js';
import { Commands } from './commands.js';
import { formatBar } from './format_bar.js';
import { Mentions } from './mentions.js';
import { MessageBox, PLAIN_BOX } from './message_box.js';
import { Paste } from './paste.js';
import { notTaken } from './not_taken.js';
import { OpenDraft } from './open_draft.js';
import { canRecord, Recorder } from './recorder.js';
import { freeAt } from './slow_mode.js';
import { continueAddress, continueList, dropAddedMarker, indentItem, insertEmoji, marked } from './text_editing.js';

const SEND_KEYS = MAC ? '\u2318 Enter' : 'Ctrl+Enter';

/* Enter breaks a line on a phone's keyboard, which has no Shift+Enter. */
const byTouch = () => matchMedia('(hover: none) and (pointer: coarse)').matches;

/* Why one cannot write in a conversation; '' when one can. */
export function whyClosed(one) {
    const { blocks, me, people } = one.client;
    if (one.direct && people.of(peerOf(one.c, me)).deactivated)
        return t('This account has been deactivated.');
    if (one.direct && blocks.users.has(peerOf(one.c, me)))
        return t('You have blocked this person.');
    if (one.phase === 'gone') return t('You are no longer a member of this chat.');
    if (one.writes) return '';
    return one.info.role === 'reader'
        ? t('You have read-only access to this chat.')
        : t('Only admins can post here.');
}

/* What waits, for the message that is sent or for the next one, and how long; '' when nothing does.
 * free: the next one may be sent. */
function waitOf(one) {
    const now = one.client.now();
    const held = one.heldTo - now;
    const left = freeAt(one) - now;
    if (held > 0 && one.outbox.items.some(({ k }) => k === 'msg'))
        return {
            text: t('Your message will be sent in {time}.', { time: duration(held) }),
            free: left <= 0,
        };
    if (left <= 0) return { text: '', free: true };
    const time = duration(left);
    return { text: t('Slow mode: you can post again in {time}.', { time }), free: false };
}

export class Composer {
    /**
     * @param {import('../app/app.js').App} app
     * @param {string} label
     */
    constructor(app, label = t('Message')) {
        this.app = app;
        this.th = 0; // The message in whose thread it is said, if any.
        this.broadcast = h('input', { type: 'checkbox', onchange: () => this.toggled() }); // The next reply also goes to the channel.
        this.one = null;
        this.draft = new OpenDraft(app.client);
        this.free = true; // Slow mode lets me write.
        this.editLast = () => false; // Of the messages above it; they set it.
        this.editChanged = () => {}; // They set this too.
        this.area = new MessageBox(this);
        this.area.setAttributes({ 'aria-label': label, enterkeyhint: byTouch() ? 'enter' : 'send' });
        this.area.addEventListener('keydown', (event) => this.key(event));
        this.mentions = new Mentions(this);
        this.commands = new Commands(this);
        this.paste = new Paste(this);
        this.channels = new ChannelLinks(this);
        this.hint = null; // A MentionHint, once a mention has missed somebody.
        const sources = [this.commands, this.mentions, this.channels].map(({ source }) => source);
        this.completion = new Completion(this.area, t('Suggestions'), [...sources, emojiSource(app)]);
        this.eager = false; // To be sent as soon as its files are ready.
        this.tray = new Tray(app.client, () => {
            this.draw();
            if (this.eager && this.tray.reading === 0) this.submit();
        });
        this.tray.input.addEventListener('change', () => this.focus()); // Enter then sends.
        this.recorder = new Recorder(
            this.tray,
            (file) => this.sendRecording(file),
            () => {
                this.draw();
                if (!this.recorder.active) this.focus();
            },
        );
        this.notice = new ChatNotice(app, () => this.focus());
        this.root = h('div.composer-box');
        this.draw();
        // It may have been written on in another tab, meanwhile.
        window.addEventListener('focus', () => this.takeDraft());
        window.addEventListener('storage', ({ key }) => {
            if (key?.startsWith(app.client.drafts.store.prefix) && !document.hasFocus()) this.takeDraft();
        });
        app.client.subscribe((what) => what === 'draft' && app.draftSync?.refresh(this));
    }

    /* The edit in progress, or null. */
    get edited() {
        return this.draft.edit;
    }

    /* Shows the draft as it is saved. */
    takeDraft() {
        const text = this.draft.load();
        this.broadcast.checked = this.draft.saved.broadcast ?? this.broadcast.checked;
        this.tray.show(this.draft);
        this.editChanged();
        if (text === this.area.value) return;
        this.completion.close();
        this.area.value = text;
        this.draw();
        this.area.grow();
    }

    /* Whether a reply may mention everybody depends on where it goes. */
    toggled() {
        this.save();
        this.draw();
    }

    save() {
        this.draft.type(this.area.value, this.broadcast.checked);
    }

    /* Starts to edit a stored, waiting or failed message. `typed` is the text of a refused edit. */
    async edit(row, typed = undefined) {
        const { draft, one } = this;
        if (!draft.edits(row)) {
            if (draft.edit?.changed && !(await confirmDialog(t('Discard your unsaved edit?'), t('Discard')))) return;
            draft.beginEdit(row);
        }
        if (typed !== undefined) draft.type(typed, false);
        // The mentions of an unsent message have yet to notify, so a name must keep meaning the same user.
        for (const user of (!row.s && row.b.mentions) || [])
            this.mentions.chosenIn(one).set(user, this.app.client.people.name(user));
        this.takeDraft();
        this.changed();
        this.area.focus();
    }

    saveEdit(b, ment) {
        const why = this.draft.sendEdit(this.one, b, ment);
        if (why !== null) toast(notTaken(why));
        return why === null;
    }

    editEnd() {
        this.draft.endEdit();
        this.takeDraft();
    }

    cancelEdit() {
        const { edit } = this.draft.saved;
        if (edit?.changed) this.offerUndo(t('Discarded'), { edit });
        this.editEnd();
    }

    /* Undo puts these fields back into the draft, even if another chat is open by then. */
    offerUndo(text, fields) {
        const { draft } = this;
        toast(text, async () => {
            draft.update(fields);
            this.takeDraft();
        });
    }

    /* Quotes a message in the next one. Without a row, it removes the quote. */
    quote(row) {
        const { quote, quotedUser } = this.draft.saved;
        if (!row) this.offerUndo(t('Removed'), { quote, quotedUser });
        this.draft.update({ quote: row && { s: row.s, ts: row.ts }, quotedUser: row?.user });
        this.draw();
        this.area.focus();
    }

    /* Empties the draft once it was sent with these files. */
    clear(media = []) {
        this.draft.clear(media);
        this.takeDraft();
        this.changed();
    }

    /* th: the message whose thread it is. */
    show(one, th = 0) {
        if (this.eager) toast(t('Your message was not sent, because its files were not ready. It is still a draft.'));
        this.draft.close();
        this.draft = new OpenDraft(this.app.client, one?.c, th);
        if (one !== this.one || th !== this.th) this.area.reset();
        this.completion.close();
        this.one = one;
        this.hint?.clear();
        this.th = th;
        this.broadcast.checked = false;
        this.free = true;
        this.eager = false;
        this.recorder.end(false);
        this.takeDraft();
    }

    get encrypted() {
        return this.one !== null && this.app.client.encryption.isEncrypted(this.one.c);
    }

    /* Whether the server must not learn what is typed. The first message may encrypt a new chat. */
    get confidential() {
        const { policy, awaitingKeys } = this.app.client.encryption;
        if (!this.one?.direct || this.encrypted) return this.encrypted;
        return Boolean(awaitingKeys.get(this.one.c)) || (this.one.phase !== 'open' && ['default', 'unknown'].includes(policy));
    }

    /* Whether files can be sent from here now. */
    get takesFiles() {
        return this.one !== null && !this.edited && whyClosed(this.one) === '';
    }

    /* On a phone the keyboard would cover the chat before it was seen. */
    focus() {
        if (matchMedia('(hover: hover)').matches) this.area.focus();
    }

    /* Says where the message goes. */
    get placeholder() {
        if (this.th) return t('Reply\u2026');
        return this.one ? t('Message {chat}', { chat: chatLabel(this.app.client, this.one.c) }) : '';
    }

    draw() {
        const { one, edited, tray, recorder } = this;
        const closed = one ? whyClosed(one) : '';
        const { text: wait, free } = one ? waitOf(one) : { text: '', free: true };
        if (free && !this.free) this.app.say(t('You can post again.'));
        this.free = free;
        const notice = one && !closed ? this.app.trust.notice : null;
        tray.encrypted = this.encrypted;
        tray.root.hidden = tray.files.length === 0 || edited !== null;
        this.area.root.hidden = recorder.active;
        this.area.setAttributes({ placeholder: this.placeholder });
        const { inbox, inboxLoaded, store } = this.app.client;
        if (one && (inboxLoaded || inbox.rows.size > 0)) this.area.choose(!store.get(PLAIN_BOX));
        // In an encrypted chat, only the page can tell which names of a draft are user groups.
        if (this.encrypted && one.phase === 'open' && /[@\uff20]/.test(this.area.value)) this.mentions.prepare(one);
        this.area.editor?.refresh();
        recorder.root.hidden = !recorder.active;
        const cancel = html`<button type="button" class="link" @click=${() => this.cancelEdit()}>
            ${t('Cancel')}
        </button>`;
        const { quote } = this.draft.saved;
        const unsaved = t('This draft could not be saved in the browser. Keep this page open until you send it.');
        const firstVersion = t('In an encrypted chat, members can still get the first version. To take it back, delete the message.');
        const absence = one?.direct && !closed && !edited && absenceIn(this.app.client, one.c);
        const above = [
            absence ? html`<div class="editing absence" dir="auto">${absence}</div>` : nothing,
            html`<div role="status">${this.notice.render(notice)}</div>`,
            this.commands.render(),
            this.paste.render(),
            html`<div role="status">${this.mentions.threadWarning() ?? this.hint?.render()}</div>`,
            edited ? html`<div class="editing"><span>${t('Editing message')}</span>${cancel}</div>` : nothing,
            edited?.s && this.encrypted ? html`<div class="editing">${firstVersion}</div>` : nothing,
            wait && !edited && !closed ? html`<div class="editing" role="timer">${wait}</div>` : nothing,
            this.draft.isSaved ? nothing : html`<div class="editing" role="alert">${unsaved}</div>`,
            this.app.draftSync?.notice(this),
            quote && !edited ? this.quoteBar(quote) : nothing,
            one && !edited && !closed ? this.mentions.offer(one) : nothing,
            tray.root,
            this.completion.root,
        ];
        render(
            html`${above}${this.form(closed !== '', (free || edited) && !notice?.blocks)}
            ${closed ? html`<div class="composer-closed">${closed}</div>` : nothing}`,
            this.root,
        );
    }

    quoteBar(quote) {
        const { quotes } = this.app;
        const { c } = this.one;
        return html`<div class="quoting">
            ${quotes.render(quotes.card(c, { ...quote, c }))}
            ${iconAction('close', t('Remove quote'), () => this.quote())}
        </div>`;
    }

    form(closed, maySend) {
        const { area, tray, recorder, takesFiles } = this;
        const hasFiles = !this.edited && (tray.files.length > 0 || tray.reading > 0);
        const filled = isVisible(area.value) || hasFiles;
        const speaks = recorder.active;
        recorder.button.hidden = !(takesFiles && canRecord() && maySend) || filled || speaks;
        const emoji = (event) => pickEmoji(this.app, event, (one) => insertEmoji(area, one));
        const expanded = !speaks && (area.value !== '' || (this.th > 0 && !byTouch()));
        const fenced = insideFence(area.value.trimEnd()) && !byTouch();
        const later = t('Schedule for later');
        const schedule = () => timerDialog(later, (screens, dialog) => screens.scheduleForm(this, dialog));
        const schedules = filled && !speaks && !this.edited;
        const broadcasts = this.one && this.th > 0 && !closed && !this.edited;
        const also = broadcasts && isChannel(this.app.client, this.one.c) ? t('Also send to channel') : t('Also send to chat');
        // The Send button does not take the focus, so that a phone keeps its keyboard.
        return html`<form
                class="composer ${expanded ? 'expanded' : ''}"
                ?hidden=${closed}
                @submit=${(event) => this.submit(event)}
            >
                ${takesFiles && !speaks ? iconAction('clip', t('Attach files'), () => tray.choose()) : nothing}
                ${tray.input}${area.root}${speaks ? nothing : formatBar(area)}${this.encrypted && !speaks ? lockMark() : nothing}
                ${speaks ? nothing : iconAction('smile', t('Emoji'), emoji)}
                ${schedules ? iconAction('clock', later, schedule) : nothing}
                ${recorder.root}${recorder.button}
                <button
                    type="submit"
                    class="round send"
                    aria-label=${t('Send')}
                    title=${t('Send')}
                    ?hidden=${!recorder.button.hidden || speaks}
                    ?disabled=${!filled || !maySend}
                    @mousedown=${(event) => event.preventDefault()}
                >
                    ${glyph('send')}
                </button>
            </form>
            ${broadcasts ? html`<label class="check">${this.broadcast}${also}</label>` : nothing}
            ${fenced ? html`<p class="composer-tip">${t('{keys} to send', { keys: SEND_KEYS })}</p>` : nothing}`;
    }

    changed() {
        dropAddedMarker(this.area);
        continueAddress(this.area);
        this.save();
        if (this.one && /[@\uff20]/.test(this.area.value)) this.mentions.prepare(this.one);
        this.completion.update();
        this.draw();
        this.area.grow();
        const hasText = isVisible(this.area.value);
        this.app.trust.typed(hasText);
        if (hasText && !this.edited) this.one?.typing(this.th);
    }

    key(event) {
        if (this.completion.key(event) || marked(this.area, event) || indentItem(this.area, event)) return;
        if (event.key === 'Escape' && this.edited) {
            event.preventDefault(); // The chat stays open.
            this.cancelEdit();
        } else if (event.key === 'Escape' && this.draft.saved.quote && !composes(event)) {
            event.preventDefault();
            this.quote();
        }
        if (event.key === 'ArrowUp' && this.area.value === '' && !this.edited && !event.altKey) {
            if (this.editLast()) event.preventDefault();
        }
        if (event.key !== 'Enter' || composes(event)) return;
        const { value, selectionStart } = this.area;
        // On Android, the editor repeats a Shift+Enter as a synthetic Enter.
        const breaks = event.shiftKey || event.synthetic || byTouch() || insideFence(value.slice(0, selectionStart));
        if (event.ctrlKey || event.metaKey || !breaks) this.submit(event);
        else if (continueList(this.area)) event.preventDefault();
    }

    /* The text as it is sent. */
    get text() {
        const typed = cleanText(this.area.value.replace(/^\s*\n/, '').trimEnd()); // Code is indented.
        return withClosedFence(typed);
    }

    /* Returns the body of a message for a conversation, and whom it mentions. `stored` is the source before an edit. */
    bodyOf(one, text, stored = '') {
        const source = asSent(text, undefined, stored);
        const { mentions, ment, missed } = this.mentions.read(one, source);
        const channels = this.channels.read(source);
        /** @type {import('../markdown/body.js').TextFields & Record<string, any>} */
        const b = textFields(source);
        if (mentions.length > 0) b.mentions = mentions;
        // Readers look these users up, which would tell the server whom an encrypted message names.
        if (missed.outsiders.length > 0 && !this.confidential) b.named = missed.outsiders;
        if (channels.length > 0) b.channels = channels;
        return { b, ment, missed };
    }

    /* hasChosen: the user has answered the warning about `@channel` in a reply. */
    submit(event, hasChosen = false) {
        event?.preventDefault();
        if (this.paste.delaysSending()) return;
        if (this.area.value === this.edited?.original) return this.editEnd();
        const { text } = this;
        const files = this.edited ? [] : this.tray.chosen();
        this.eager = this.tray.reading > 0 && !this.edited;
        const isEmpty = !isVisible(text) && files.length === 0 && !this.edited?.hasFiles;
        if (isEmpty && this.edited) toast(t('A message cannot be empty. To remove it, delete it.'));
        if (!this.one || this.eager || isEmpty) return;
        if (this.app.trust.notice?.blocks) {
            toast(this.notice.text);
            return;
        }
        const { limits } = this.app.client;
        const { b, ment, missed } = this.bodyOf(this.one, text, this.edited?.original);
        Object.assign(b, this.draft.extras);
        if (bytesOf(b) > limits.body) {
            toast(t('This message is too long. Split it into shorter messages.'));
            return;
        }
        if (files.length === 0 && this.commands.take(text)) {
            this.area.value = '';
            this.changed();
            return;
        }
        if (this.mentions.delaysSending(missed.unknown, () => this.submit(undefined, hasChosen))) return;
        if (this.edited) {
            if (!this.saveEdit(b, ment)) return;
            this.showHint(missed, this.edited.s ? { b, edit: { row: this.edited, ment } } : { b });
            this.editEnd();
            return;
        }
        const choice = !hasChosen && this.root.querySelector('.mention-hint .link');
        if (choice instanceof HTMLElement) return choice.focus();
        const wait = waitOf(this.one);
        if (!wait.free) {
            this.app.say(wait.text);
            return;
        }
        if (!this.sendMedia(b, files, ment)) return;
        this.mentions.sent(this.one);
        this.showHint(hasChosen ? { ...missed, group: '' } : missed, { b });
        this.clear(files);
    }

    /* Tells the sender about mentions that notified nobody. */
    async showHint(missed, sent) {
        const { one, th } = this;
        const after = one.chat.head;
        this.hint?.clear();
        if (!/[@\uff20]/.test(sent.b.text)) return;
        const loaded = await import('./mention_hint.js').catch(() => null);
        if (!loaded || this.one !== one || this.th !== th) return;
        (this.hint ??= new loaded.MentionHint(this)).show(one, missed, { ...sent, after });
        this.draw();
    }

    /** What was not done is written there again, unless something else is. */
    giveBack(one, text) {
        if (this.one !== one || this.edited || this.area.value !== '') return;
        this.area.value = text;
        this.changed();
    }

    sendRecording(file) {
        this.tray.keep([file]);
        if (this.sendMedia(this.edited ? {} : this.draft.extras, [file.media])) this.draft.update({ quote: undefined });
        else this.tray.save(this.draft, file).then(() => this.tray.draw());
    }

    /**
     * Send a message, with files or without; false: it was not taken.
     * @param {object} b
     * @param {import('../../js/files/uploads.js').Media[]} files - their bytes are in `uploads.kept`
     * @param {string[]} [ment]
     */
    sendMedia(b, files, ment) {
        const media = files.length > 0 ? files : undefined;
        const broadcast = this.broadcast.checked;
        const why = this.one.send(b, randomId(8), { th: this.th || undefined, broadcast, ment, media });
        if (why === null) this.broadcast.checked = false;
        else toast(notTaken(why));
        this.app.schedule();
        return why === null;
    }
}
