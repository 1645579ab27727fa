/* timer_forms.js -- the forms that create and change reminders and scheduled messages. */

import { html, nothing } from 'lit-html';

import { unescaped } from '../../js/base/escapes.js';
import { bytesOf, cleanText, isVisible, linkTo, randomId } from '../../js/base/ids.js';
import { t } from '../i18n/i18n.js';
import { sourceOf } from '../markdown/body.js';
import { asSent } from '../markdown/typed.js';
import { attempt, toast } from '../ui/dialogs.js';
import { form, hint, labeled } from '../ui/forms.js';
import { showDialog } from '../ui/kit.js';
import { showMenu } from '../ui/menu.js';
import { untilTime } from '../ui/time.js';
import { chosenTime, presets, timeField } from '../ui/time_field.js';
import { chatLabel } from '../users/chat_label.js';
import { REMINDER_BOT } from './timers.js';

/** @import { Client } from '../../js/client.js' */
/** @import { App } from '../app/app.js' */
/** @import { Dialog } from '../ui/kit.js' */
/** @import { Timer } from './timers.js' */
/** @typedef {{s: number, ts: number, b: {text: string}}} Due - a message from the reminder bot */

const BODY_BYTES_MAX = 16384; // The server's limit.
const NOTE_LETTERS_MAX = 1000;
export const LINK_LINE = /(^|\n)\[[^\]\n]*\]\((\S+)\)$/;

/** Sends a request, and explains the refusals that are special here. @param {Client} client @param {string} op @param {any} fields */
export async function request(client, op, fields) {
    if (fields.b && bytesOf(fields.b) > BODY_BYTES_MAX)
        throw { msg: t('This message is too long. Split it into shorter messages.') };
    try {
        await client.session.request(op, fields);
    } catch (/** @type {any} */ refusal) {
        if (refusal.t === 'GONE') throw { msg: t('This has already been sent or deleted.') };
        if (refusal.t === 'QUOTA')
            throw {
                msg: t('You have too many reminders and scheduled messages. Delete one first.'),
            };
        if (refusal.t !== 'REUSED') throw refusal;
        await request(client, 'timer.set', fields); // The reply to an earlier attempt was lost.
    }
}

/** @param {Client} client @param {Dialog | null} dialog @param {number} at */
function confirm(client, dialog, at) {
    dialog?.close();
    if (at === 0) return;
    const time = untilTime(at, client.now());
    toast(t('Scheduled for {time}. You can change it under Later.', { time }));
}

/** Others choose the chat's name, so it is code, which has no markup. @param {Client} client @param {string} [c] */
function defaultNote(client, c) {
    if (!c) return t('Reminder');
    return t('Reminder: {chat}', { chat: `\`${chatLabel(client, c).replace(/[`\s]/g, ' ')}\`` });
}

/**
 * A reminder links to its message and does not quote it, because that may be deleted or encrypted.
 * @param {Client} client
 * @param {Dialog} dialog
 * @param {{about?: {c: string, s: number, th?: number}, timer?: Timer, given?: string, saved?: () => void}} options
 *     - `given` is the text of a /remind command
 */
export function reminderForm(client, dialog, { about, timer, given, saved }) {
    const { id = randomId(8), text: old = '' } = timer ?? {};
    const link = about
        ? `[${about.s ? t('View the message') : t('Open the chat')}](${linkTo(location.href, { th: 0, ...about })})`
        : (LINK_LINE.exec(old)?.[0].trim() ?? '');
    const note = old.replace(LINK_LINE, '').replaceAll('\n', ' ');
    const input = html`<input
        name="note"
        dir="auto"
        autocomplete="off"
        maxlength=${NOTE_LETTERS_MAX}
        ?required=${!link}
        value=${given?.replace(/\s*\n\s*/g, ' ') ?? unescaped(note)}
    />`;
    const fields = [
        timeField(t('When'), client.now(), timer?.at),
        given ? hint(t('Choose the time here. It is not read from your note.')) : nothing,
        labeled(t('Note'), input),
        about && client.encryption.isEncrypted(about.c)
            ? hint(
                  t(
                      'Your note is not end-to-end encrypted. The reminder only links to the message.',
                  ),
              )
            : nothing,
    ];
    return form(fields, t('Save'), async (values) => {
        const at = chosenTime(values, client.now());
        const typed = asSent(cleanText(values.note).trim());
        const text = `${typed || defaultNote(client, about?.c)}\n${link}`.trim();
        await request(client, timer ? 'timer.set' : 'timer.remind', { id, at, text });
        confirm(client, dialog, at);
        saved?.();
    });
}

/**
 * The form for /remind. The command stays in the composer until the reminder is saved.
 * @param {import('../composer/composer.js').Composer} composer
 * @param {Dialog} dialog
 * @param {{c: string, th: number, typed: string, text: string}} command
 */
export function remindCommand(composer, dialog, { c, th, typed, text }) {
    const { client } = composer.app;
    const about = c === client.direct(REMINDER_BOT) ? undefined : { c, s: 0, th };
    const saved = () => {
        if (composer.one?.c !== c || composer.th !== th || composer.text !== typed) return;
        composer.area.value = '';
        composer.changed();
    };
    return reminderForm(client, dialog, { about, given: text, saved });
}

/** Deletes a reminder that is due. @param {Client} client @param {Due} reminder */
export async function complete(client, { s }) {
    const fields = { c: client.direct(REMINDER_BOT), key: randomId(8), k: 'del', re: s };
    await client.session.request('send', fields).catch((/** @type {any} */ refusal) => {
        if (refusal.t !== 'GONE') throw refusal; // Another device has deleted it.
    });
}

/**
 * Offers times at which a reminder comes back.
 * @param {Client} client @param {Due} reminder @param {any} event
 */
export function snoozeMenu(client, reminder, event) {
    /** The new timer comes first, so that a failure cannot lose the reminder. @param {Record<string, string>} when @param {Dialog | null} dialog */
    const snooze = async (when, dialog) => {
        const at = chosenTime(when, client.now());
        const id = `snooze-${reminder.s}-${reminder.ts}`; // A retry changes the same timer.
        await request(client, 'timer.remind', { id, at, text: sourceOf(reminder.b) });
        await complete(client, reminder);
        confirm(client, dialog, at);
    };
    const custom = () =>
        showDialog(t('Snooze'), (dialog) =>
            form(timeField(t('When'), client.now()), t('Snooze'), (when) => snooze(when, dialog)),
        )
            .element.querySelector('select')
            ?.focus();
    showMenu(t('Snooze'), event, [
        ...presets(client.now()).map(([when, label]) => ({
            label,
            act: () => attempt(snooze({ when: String(when) }, null)),
        })),
        { label: t('Custom time'), act: custom },
    ]);
}

/** Schedules the text in the composer. @param {import('../composer/composer.js').Composer} composer @param {Dialog} dialog */
export function scheduleForm(composer, dialog) {
    const { app, one, th, text } = composer;
    const { client } = app;
    const encrypted = t(
        'Messages in an encrypted chat cannot be scheduled, because only your devices can encrypt them.',
    );
    if (composer.encrypted) {
        const remind = () => {
            dialog.close();
            const about = { c: one.c, s: 0, th };
            const { element } = showDialog(t('New reminder'), (next) =>
                reminderForm(client, next, { about }),
            );
            element.querySelector('select')?.focus();
        };
        return html`${hint(encrypted)}
            <div class="buttons">
                <button type="button" class="primary" @click=${remind}>
                    ${t('Remind me instead')}
                </button>
            </div>`;
    }
    if (one.phase === 'absent' || composer.confidential)
        return hint(t('Send a first message in this chat before you schedule one.'));
    if (composer.tray.files.length > 0 || composer.tray.reading > 0)
        return hint(t('Messages with files cannot be scheduled.'));
    if (composer.broadcast.checked) return hint(t('A scheduled reply can only go to its thread.'));
    if (/^\/[\w-]+(\s|$)/.test(text)) return hint(t('Slash commands cannot be scheduled.'));
    const id = randomId(8);
    const list = `${location.origin}/#page=scheduled`;
    const notice = `${t('A scheduled message could not be sent.')}\n[${t('View the message')}](${list})`;
    return form(timeField(t('When'), client.now()), t('Schedule'), async (values) => {
        if (client.encryption.isEncrypted(one.c)) throw { msg: encrypted };
        const { b, ment, missed } = composer.bodyOf(one, text);
        const at = chosenTime(values, client.now());
        await request(client, 'timer.send', {
            id,
            at,
            c: one.c,
            th: th || undefined,
            b: { ...b, ...composer.draft.extras },
            ment,
            notice,
        });
        confirm(client, dialog, at);
        // The user may have closed the dialog meanwhile, and written something else.
        if (composer.one !== one || composer.th !== th || composer.text !== text) return;
        composer.mentions.sent(one);
        composer.showHint(missed, { b, scheduled: true });
        composer.quote();
        composer.area.value = '';
        composer.changed();
        composer.focus();
    });
}

/** A body may hold any JSON. @param {Timer} timer @returns {string} */
export const textOfTimer = ({ text, b }) => text ?? (typeof b.text === 'string' ? sourceOf(b) : '');

/** Changes a scheduled message. @param {App} app @param {Dialog} dialog @param {Timer} timer */
export function messageForm({ client, thread: { composer } }, dialog, timer) {
    const { id, c = '' } = timer;
    const old = textOfTimer(timer);
    const one = client.open(c); // New mentions need its members.
    const mentioned = [timer.b.mentions].flat().filter((user) => typeof user === 'string');
    const area = html`<textarea
        name="text"
        rows="5"
        dir="auto"
        required
        .value=${old}
        @input=${() => composer.mentions.prepare(one)}
    ></textarea>`;
    const fields = [
        labeled(t('Message'), area),
        timeField(t('When'), client.now(), timer.at, [[0, t('Send now')]]),
    ];
    return form(fields, t('Save'), async (values) => {
        if (client.encryption.isEncrypted(c))
            throw { msg: t('This is not available in an encrypted chat.') };
        const text = cleanText(values.text.replaceAll('\r', ''));
        const at = chosenTime(values, client.now());
        await client.people.load(mentioned);
        for (const user of mentioned)
            composer.mentions.chosenIn(one).set(user, client.people.name(user));
        const { b, ment = [] } = composer.bodyOf(one, text, old);
        await request(client, 'timer.set', {
            id,
            at,
            ...(text !== old && isVisible(text) && { b: { ...b, quote: timer.b.quote }, ment }),
        });
        confirm(client, dialog, at);
    });
}
