/* composer.js -- where one writes: grows with the text, Enter sends, Shift+Enter breaks a line;
 * on a phone Enter breaks it, and the button sends.
 *
 * What is written but not sent is a draft (chatd/js/storage/drafts.js). A message that is edited takes its place
 * meanwhile; Escape gives that up. */

import { duration } from '../../js/base/duration.js';
import { bytesOf, cleanText, isVisible, peerOf, randomId } from '../../js/base/ids.js';
import { emojiSource, pickEmoji } from '../emoji/picker.js';
import { ChatNotice } from '../encryption/chat_notice.js';
import { lockMark } from '../encryption/lock_mark.js';
import { t } from '../i18n/i18n.js';
import { toast } from '../ui/dialogs.js';
import { h, iconButton, setText } from '../ui/dom.js';
import { composes } from '../ui/keyboard.js';
import { Tray } from './attachment_tray.js';
import { Completion } from './autocomplete.js';
import { Commands } from './commands.js';
import { Mentions } from './mentions.js';
import { canRecord, Recorder } from './recorder.js';
import { freeAt } from './slow_mode.js';
import { insert, marked } from './text_editing.js';

const HEIGHT_MAX_PX = 180;

/* Enter breaks a line on a phone's keyboard, which has no Shift+Enter. */
const byTouch = () => matchMedia('(hover: none) and (pointer: coarse)').matches;

/** Why the outbox did not take a message. @param {string} why */
export function notTaken(why) {
    return why === 'full'
        ? t('Too many messages are waiting to be sent. Try again once you are connected.')
        : t('There is not enough browser storage to save this message until it is sent.');
}

const notKept = () =>
    t(
        'There is not enough browser storage for these files. Keep this page open until they are sent.',
    );

/* Why one cannot write in a conversation; '' when one can. */
export function whyClosed(one) {
    const { blocks, me } = one.client;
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
        this.one = null;
        this.edited = null; // {save}
        this.free = true; // Slow mode lets me write.
        this.editLast = () => false; // Of the messages above it; they set it.
        this.area = h('textarea', {
            rows: '1',
            placeholder: label,
            'aria-label': label,
            enterkeyhint: byTouch() ? 'enter' : 'send',
            dir: 'auto',
            oninput: () => this.changed(),
            onkeydown: (event) => this.key(event),
        });
        this.mentions = new Mentions(this);
        this.commands = new Commands(this);
        const sources = [this.commands.source, this.mentions.source, emojiSource(app)];
        this.completion = new Completion(this.area, t('Suggestions'), sources);
        this.emoji = iconButton('smile', t('Emoji'), (event) =>
            pickEmoji(this.app, event, (emoji) => insert(this.area, emoji)),
        );
        this.button = iconButton('send', t('Send'), null, 'send');
        // Whoever sends by it goes on writing: a phone keeps its keyboard.
        this.button.addEventListener('mousedown', (event) => event.preventDefault());
        this.closed = h('div.composer-closed', { hidden: true });
        this.eager = false; // To be sent as soon as its files are ready.
        this.tray = new Tray(app.client, () => {
            this.draw();
            if (this.eager && this.tray.reading === 0) this.form.requestSubmit();
        });
        this.clip = iconButton('clip', t('Attach files'), () => this.tray.choose());
        this.recorder = new Recorder(
            (file) => this.sendFiles({}, [file]),
            () => {
                this.draw();
                if (!this.recorder.active) this.focus();
            },
        );
        this.lock = lockMark();
        this.notice = new ChatNotice(app, () => this.focus());
        this.form = h(
            'form.composer',
            { onsubmit: (event) => this.submit(event) },
            this.clip,
            this.tray.input,
            this.area,
            this.lock,
            this.emoji,
            this.recorder.root,
            this.recorder.button,
            this.button,
        );
        this.editing = h(
            'div.editing',
            { hidden: true },
            h('span', {}, t('Editing message')),
            h('button.link', { type: 'button', onclick: () => this.editEnd() }, t('Cancel')),
        );
        this.waiting = h('div.editing', { hidden: true, role: 'timer' });
        const above = [
            this.notice.root,
            this.commands.root,
            this.editing,
            this.waiting,
            this.tray.root,
            this.completion.root,
        ];
        const parts = [...above, this.form, this.closed];
        this.root = h('div.composer-box', {}, ...parts);
        // It may have been written on in another tab, meanwhile.
        window.addEventListener('focus', () => !this.edited && this.takeDraft());
    }

    takeDraft() {
        const text = this.one ? this.app.client.drafts.get(this.one.c, this.th) : '';
        if (text === this.area.value) return;
        this.completion.close();
        this.area.value = text;
        this.grow();
        this.draw();
    }

    /* Write another text for a message; save(b) when it is sent tells whether it was taken. */
    edit(row, save) {
        this.editEnd();
        this.edited = { save };
        this.area.value = row.text;
        this.editing.hidden = false;
        this.changed();
        this.area.focus();
    }

    editEnd() {
        if (!this.edited) return;
        this.edited = null;
        this.editing.hidden = true;
        this.takeDraft();
    }

    /* th: the message whose thread it is. */
    show(one, th = 0) {
        this.editEnd();
        this.one = one;
        this.commands.draw();
        this.th = th;
        this.free = true;
        this.eager = false;
        this.recorder.end(false);
        this.tray.show(one ? `${one.c} ${th}` : '');
        this.takeDraft();
    }

    get encrypted() {
        return this.one !== null && this.app.client.encryption.isEncrypted(this.one.c);
    }

    /* Whether files can be sent from here now. */
    get takesFiles() {
        const { able } = this.app.client.uploads;
        return able && this.one !== null && !this.edited && whyClosed(this.one) === '';
    }

    /* On a phone the keyboard would cover the chat before it was seen. */
    focus() {
        if (matchMedia('(hover: hover)').matches) this.area.focus({ preventScroll: true });
    }

    draw() {
        const closed = this.one ? whyClosed(this.one) : '';
        this.form.hidden = closed !== '';
        this.closed.hidden = closed === '';
        setText(this.closed, closed);
        const { text, free } = this.one ? waitOf(this.one) : { text: '', free: true };
        this.waiting.hidden = text === '' || this.edited !== null || closed !== '';
        setText(this.waiting, text);
        if (free && !this.free) this.app.say(t('You can post again.'));
        this.free = free;
        const notice = this.one && !closed ? this.app.trust.notice : null;
        this.notice.draw(notice);
        this.tray.encrypted = this.encrypted;
        this.lock.hidden = !this.encrypted || this.recorder.active;
        const says = isVisible(this.area.value);
        this.tray.root.hidden = this.tray.files.length === 0 || this.edited !== null;
        const has = says || (this.tray.files.length > 0 && !this.edited);
        const reads = this.tray.reading > 0 && !this.edited;
        this.button.disabled = !(has || reads) || !(free || this.edited) || Boolean(notice?.blocks);
        const speaks = this.recorder.active;
        this.recorder.root.hidden = !speaks;
        this.clip.hidden = !this.takesFiles || speaks;
        this.area.hidden = this.emoji.hidden = speaks;
        const offered =
            this.takesFiles && canRecord() && !has && !reads && !speaks && free && !notice?.blocks;
        this.recorder.button.hidden = !offered;
        this.button.hidden = offered || speaks;
    }

    changed() {
        if (this.one && !this.edited)
            this.app.client.drafts.set(this.one.c, this.th, this.area.value);
        this.completion.update();
        this.grow();
        this.draw();
        const hasText = isVisible(this.area.value);
        this.app.trust.typed(hasText);
        if (hasText && !this.edited) this.one?.typing();
    }

    grow() {
        this.area.style.height = '';
        if (this.area.value === '') return;
        this.area.style.height = `${Math.min(HEIGHT_MAX_PX, this.area.scrollHeight)}px`;
    }

    key(event) {
        if (this.completion.key(event) || marked(this.area, event)) return;
        if (event.key === 'Escape' && this.edited) {
            event.preventDefault(); // The chat stays open.
            this.editEnd();
        }
        if (event.key === 'ArrowUp' && this.area.value === '' && !this.edited && !event.altKey) {
            if (this.editLast()) event.preventDefault();
        }
        if (event.key !== 'Enter' || event.shiftKey || composes(event) || byTouch()) return;
        this.submit(event);
    }

    submit(event) {
        event.preventDefault();
        const text = cleanText(this.area.value.replace(/^\s*\n/, '').trimEnd()); // Code is indented.
        const files = this.edited ? [] : this.tray.chosen();
        this.eager = this.tray.reading > 0 && !this.edited;
        if (!this.one || this.eager || !(isVisible(text) || files.length > 0)) return;
        if (this.app.trust.notice?.blocks) {
            toast(this.notice.text);
            return;
        }
        const { limits } = this.app.client;
        const { mentions, ment } = this.mentions.read(this.one, text);
        const b = mentions.length > 0 ? { text, mentions } : { text };
        if (bytesOf(b) > limits.body) {
            toast(t('This message is too long. Split it into shorter messages.'));
            return;
        }
        if (files.length === 0 && this.commands.take(text)) {
            this.area.value = '';
            this.changed();
            return;
        }
        if (this.edited) {
            if (this.edited.save(b)) this.editEnd();
            return;
        }
        const wait = waitOf(this.one);
        if (!wait.free) {
            this.app.say(wait.text);
            return;
        }
        if (!this.sendFiles(b, files, ment)) return;
        this.mentions.sent(this.one);
        this.tray.clear();
        this.area.value = '';
        this.changed();
    }

    /** What was not done is written there again, unless something else is. */
    giveBack(one, text) {
        if (this.one !== one || this.edited || this.area.value !== '') return;
        this.area.value = text;
        this.changed();
    }

    /**
     * Send a message, with files or without; false: it was not taken.
     * @param {object} b
     * @param {import('../files/attachment.js').Attachment[]} files
     * @param {string[]} [ment]
     */
    sendFiles(b, files, ment) {
        const { uploads } = this.app.client;
        const media = files.length > 0 ? files.map((file) => file.media) : undefined;
        if (media) uploads.keep(files).then((kept) => kept || toast(notKept()));
        const why = this.one.send(b, randomId(8), { th: this.th || undefined, ment, media });
        if (why !== null) {
            uploads.forget({ media });
            toast(notTaken(why));
        }
        this.app.schedule();
        return why === null;
    }
}
