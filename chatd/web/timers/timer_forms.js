/* timer_forms.js -- the forms that create and change reminders and scheduled messages. */

import { html, nothing } from 'lit-html';

import { unescaped } from '../../js/base/escapes.js';
import { bytesOf, cleanText, isVisible, linkTo, randomId } from '../../js/base/ids.js';
import { byName, referencesIn } from '../../js/base/mentions.js';
import { locale, t } from '../i18n/i18n.js';
import { sourceOf } from '../markdown/body.js';
import { asSent } from '../markdown/typed.js';
import { attempt, toast } from '../ui/dialogs.js';
import { form, hint, labeled } from '../ui/forms.js';
import { showDialog } from '../ui/kit.js';
import { showMenu } from '../ui/menu.js';
import { untilTime } from '../ui/time.js';
import { chosenTime, presets, timeField } from '../ui/time_field.js';
import { chatLabel, ownChannels } from '../users/chat_label.js';
import { nextText } from './recurrence.js';
import { choice, ScheduleFields } from './schedule_fields.js';
import { REMINDER_BOT } from './timers.js';

/** @import { Client } from '../../js/client.js' */
/** @import { App } from '../app/app.js' */
/** @import { Composer } from '../composer/composer.js' */
/** @import { Dialog } from '../ui/kit.js' */
/** @import { Reading } from './reminder_text.js' */
/** @import { Timer } from './timers.js' */
/** @typedef {{s: number, ts: number, b: {text: string}}} Due - a message from the reminder bot */

const BODY_BYTES_MAX = 16384; // The server's limit.
const NOTE_LETTERS_MAX = 1000;
const EXAMPLES = [
    '/remind me in 10 minutes to check the oven',
    '/remind #design Send your timesheets every Friday',
];
export const LINK_LINE = /(^|\n)\[[^\]\n]*\]\((\S+)\)$/;

/** Sends a request, and explains the refusals that are special here. @param {Client} client @param {string} op @param {any} fields */
export async function request(client, op, fields) {
    if (fields.b && bytesOf(fields.b) > BODY_BYTES_MAX)
        throw { msg: t('This message is too long. Split it into shorter messages.') };
    try {
        await client.session.request(op, fields);
    } catch (/** @type {any} */ refusal) {
        if (refusal.t === 'GONE') throw { msg: t('This has already been sent or deleted.') };
        if (refusal.t === 'QUOTA' && refusal.msg?.includes('repeating'))
            throw { msg: t('You have too many repeating reminders and messages. End one first.') };
        if (refusal.t === 'QUOTA')
            throw {
                msg: t('You have too many reminders and scheduled messages. Delete one first.'),
            };
        if (refusal.t !== 'REUSED') throw refusal;
        // The reply to an earlier attempt was lost.
        const { id, at, text, b, ment, repeat } = fields;
        await request(client, 'timer.set', { id, at, text, b, ment, repeat });
    }
}

/** @param {Client} client @param {Dialog} dialog @param {import('./schedule_fields.js').Schedule} schedule */
function confirm(client, dialog, { at, repeat }) {
    dialog.close();
    const now = client.now();
    if (repeat && 'every' in repeat)
        toast(
            t('Next due on {time}. You can change it under Later.', {
                time: nextText(repeat, now),
            }),
        );
    else if (at)
        toast(
            t('Scheduled for {time}. You can change it under Later.', { time: untilTime(at, now) }),
        );
}

/** Others choose the chat's name, so it is code, which has no markup. @param {Client} client @param {string} c */
const quotedName = (client, c) => `\`${chatLabel(client, c).replace(/[`\s]/g, ' ')}\``;

/** @param {Client} client @param {string} [c] */
const defaultNote = (client, c) =>
    c ? t('Reminder: {chat}', { chat: quotedName(client, c) }) : t('Reminder');

/**
 * The field that chooses between the user and a whole chat.
 * @param {Composer} composer
 * @param {{c: string, th?: number}} [about] - the composer's chat; without it, any channel can be chosen
 * @param {string} [to] - the chat that is chosen at first
 */
function recipientField(composer, about, to = '') {
    const { client } = composer.app;
    const encrypted = hint(
        t(
            'An encrypted chat cannot have a reminder for everyone, because the server cannot post there.',
        ),
    );
    const { one } = composer;
    if (about && composer.encrypted) return encrypted;
    if (about && (!one?.writes || one.phase !== 'open' || about.c === client.direct(client.me)))
        return nothing;
    const chats = about ? [[about.c, chatLabel(client, about.c)]] : ownChannels(client);
    const choices = chats.map(([c, chat]) => [
        c,
        about?.th ? t('Everyone in this thread') : t('Everyone in {chat}', { chat }),
    ]);
    /** @param {any} event */
    const chosen = ({ target: { value, form }, currentTarget }) => {
        currentTarget.lastElementChild.hidden = !value;
        form.elements.note.required = Boolean(value) || !about;
        if (value) composer.mentions.prepare(client.open(value)); // Mentions need its members.
    };
    if (to) composer.mentions.prepare(client.open(to));
    const omitsSome = !about && [...client.inbox.rows.values()].some((row) => row.encrypted);
    return html`<div class="fields" @change=${chosen}>
        ${labeled(t('Who to remind'), choice('to', [['', t('Only me')], ...choices], to))}
        ${omitsSome ? encrypted : nothing}
        <p class="quiet-text" ?hidden=${!to}>${t('It is posted under your name.')}</p>
    </div>`;
}

/** The fields of timer.send for a reminder to a whole chat. @param {Composer} composer @param {string} c @param {string} note */
function chatReminder(composer, c, note) {
    const { client } = composer.app;
    if (client.encryption.isEncrypted(c))
        throw { msg: t('This is not available in an encrypted chat.') };
    const one = client.open(c);
    const { b, ment, missed } = composer.bodyOf(one, `${t('Reminder')}: ${note}`);
    if (missed.group && !one.direct) throw { msg: composer.mentions.whyNotAll(one, missed.group) };
    const stopped = t('Your reminder for {chat} could not be posted, and has stopped.', {
        chat: quotedName(client, c),
    });
    const notice = `${stopped}\n[${t('View the message')}](${location.origin}/#page=later)`;
    return { c, b: { ...b, reminder: true }, ment, notice };
}

/**
 * Reads whom the text of a /remind command starts with.
 * @param {Client} client @param {string} text
 * @returns {{note: string, to?: string, ignored?: string}} ignored: a name that cannot be reminded
 */
function addressee(client, text) {
    const chats = byName(ownChannels(client).map(([c, label]) => [label.slice(1), c]));
    const [first] = [
        ...referencesIn(text, '#', chats),
        ...referencesIn(text, '@', () => undefined),
    ].filter(({ from }) => from === 0);
    if (!first) return { note: text };
    if (first.target?.length === 1)
        return { note: text.slice(first.to).replace(/^[\s:,]+/, ''), to: first.target[0] };
    return { note: text, ignored: text.slice(0, first.to) };
}

/**
 * A reminder links to its message and does not quote it, because that may be deleted or encrypted.
 * @param {Client} client
 * @param {Dialog} dialog
 * @param {object} options
 * @param {{c: string, s: number, th?: number}} [options.about]
 * @param {Timer} [options.timer]
 * @param {Reading & {to?: string, ignored?: string}} [options.given] - what a /remind command says
 * @param {Composer} [options.composer] - with it, a new reminder can go to a whole chat
 * @param {() => void} [options.saved]
 */
export function reminderForm(client, dialog, { about, timer, given, composer, saved }) {
    const old = timer?.text ?? '';
    let id = timer?.id ?? randomId(8);
    let recipient = '';
    const link = about
        ? `[${about.s ? t('View the message') : t('Open the chat')}](${linkTo(location.href, { th: 0, ...about })})`
        : (LINK_LINE.exec(old)?.[0].trim() ?? '');
    const note = old.replace(LINK_LINE, '').replaceAll('\n', ' ');
    const { to, ignored, at, repeat } = given ?? {};
    const here = to ? undefined : about; // A channel that the command names takes the place of this chat.
    const input = html`<input
        name="note"
        dir="auto"
        autocomplete="off"
        maxlength=${NOTE_LETTERS_MAX}
        ?required=${!link || Boolean(to)}
        value=${given ? given.note.replace(/\s*\n\s*/g, ' ') : unescaped(note)}
    />`;
    const when = new ScheduleFields(client, timer, { suggested: given });
    const fields = [
        when.element,
        given && !at && !repeat
            ? hint(t('No future time was found in your text. Choose it here.'))
            : nothing,
        labeled(t('Note'), input),
        ignored
            ? hint(
                  t(
                      '{name} is part of your note, and does not choose who is reminded. You can remind yourself, or a chat that you are in.',
                      { name: `\u2068${ignored}\u2069` },
                  ),
              )
            : nothing,
        composer ? recipientField(composer, here, to) : nothing,
        about && client.encryption.isEncrypted(about.c)
            ? hint(
                  t(
                      'Your note is not end-to-end encrypted. The reminder only links to the message.',
                  ),
              )
            : nothing,
    ];
    return form(fields, t('Save'), async (values) => {
        const schedule = when.read(values);
        const typed = cleanText(values.note).trim();
        const text = `${asSent(typed) || defaultNote(client, about?.c)}\n${link}`.trim();
        // A retry changes the timer with the same id, but that cannot change its chat.
        if (!timer && values.to !== recipient) [id, recipient] = [randomId(8), values.to];
        if (composer && values.to) {
            const message = chatReminder(composer, values.to, typed);
            await request(client, 'timer.send', {
                id,
                ...schedule,
                ...message,
                th: here?.th || undefined,
            });
        } else
            await request(client, timer ? 'timer.set' : 'timer.remind', { id, ...schedule, text });
        confirm(client, dialog, schedule);
        saved?.();
    });
}

/**
 * The form for /remind. The command stays in the composer until the reminder is saved.
 * It opens without waiting for the server, and gives way if the chat has its own /remind.
 * @param {Composer} composer
 * @param {Dialog} dialog
 * @param {{c: string, th: number, typed: string, text: string}} command
 * @param {typeof import('./reminder_text.js').readReminder} readReminder
 */
export function remindCommand(composer, dialog, { c, th, typed, text }, readReminder) {
    const { client } = composer.app;
    const about = c === client.direct(REMINDER_BOT) ? undefined : { c, s: 0, th };
    const saved = () => {
        if (composer.one?.c !== c || composer.th !== th || composer.text !== typed) return;
        composer.area.value = '';
        composer.changed();
    };
    /** @param {{name: string}[]} commands */
    const giveWay = (commands) => {
        if (!dialog.element.open || !commands.some(({ name }) => name === 'remind')) return;
        dialog.close();
        saved();
        composer.commands.ask(typed, { name: 'remind', text });
    };
    if (composer.commands.able) client.groups.commands(c).then(giveWay, () => {});
    const { note, ...whom } = addressee(client, text);
    const given = text ? { ...whom, ...readReminder(note, client.now(), locale()) } : undefined;
    return reminderForm(client, dialog, { about, given, composer, saved });
}

/** Answers `/remind list` and `/remind help`. @param {Composer} composer @param {string} c @param {string} action */
export function remindAction({ app, commands }, c, action) {
    const help = t(
        'To set a reminder, type a time and a note. To see your reminders, type {command}.',
        { command: '`/remind list`' },
    );
    const text = [help, ...EXAMPLES.map((example) => `- \`${example}\``)].join('\n');
    if (/^list/i.test(action)) app.openPage('later');
    else commands.add({ c, text });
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
        dialog?.close();
        toast(t('Reminder snoozed until {time}.', { time: untilTime(at, client.now()) }));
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

/** Schedules the text in the composer. @param {Composer} composer @param {Dialog} dialog */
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
    const tooEarly = t('Send a first message in this chat before you schedule one.');
    if (one.phase === 'absent' || composer.confidential) return hint(tooEarly);
    if (composer.tray.files.length > 0 || composer.tray.reading > 0)
        return hint(t('Messages with files cannot be scheduled.'));
    if (composer.broadcast.checked) return hint(t('A scheduled reply can only go to its thread.'));
    if (/^\/[\w-]+(\s|$)/.test(text)) return hint(t('Slash commands cannot be scheduled.'));
    const id = randomId(8);
    const list = `${location.origin}/#page=scheduled`;
    const notice = `${t('A scheduled message could not be sent.')}\n[${t('View the message')}](${list})`;
    const when = new ScheduleFields(client);
    return form(when.element, t('Schedule'), async (values) => {
        if (client.encryption.isEncrypted(one.c)) throw { msg: encrypted };
        if (client.encryption.awaitingKeys.get(one.c)) throw { msg: tooEarly };
        const { b, ment, missed } = composer.bodyOf(one, text);
        const schedule = when.read(values);
        await request(client, 'timer.send', {
            id,
            ...schedule,
            c: one.c,
            th: th || undefined,
            b: { ...b, ...composer.draft.extras },
            ment,
            notice,
        });
        confirm(client, dialog, schedule);
        // The user may have closed the dialog meanwhile, and written something else.
        if (composer.one !== one || composer.th !== th || composer.text !== text) return;
        composer.mentions.sent(one);
        composer.showHint(missed, { b, scheduled: true });
        composer.draft.update({ quote: undefined, quotedUser: undefined });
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
    const { quote, reminder } = timer.b;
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
    const when = new ScheduleFields(client, timer, { more: [[0, t('Send now')]] });
    const fields = [labeled(t('Message'), area), when.element];
    return form(fields, t('Save'), async (values) => {
        if (client.encryption.isEncrypted(c))
            throw { msg: t('This is not available in an encrypted chat.') };
        const text = cleanText(values.text.replaceAll('\r', ''));
        if (text !== old && !isVisible(text))
            throw { msg: t('A message cannot be empty. To remove it, delete it.') };
        const schedule = when.read(values);
        await client.people.load(mentioned);
        for (const user of mentioned)
            composer.mentions.chosenIn(one).set(user, client.people.name(user));
        const { b, ment = [] } = composer.bodyOf(one, text, old);
        await request(client, 'timer.set', {
            id,
            ...schedule,
            ...(text !== old && { b: { ...b, quote, reminder }, ment }),
        });
        confirm(client, dialog, schedule);
    });
}
