/* validate.js -- checks what other users wrote, at the one place where it enters the page. Pure.
 *
 * The server passes message bodies, media and notes on as they were sent, so any field may hold
 * any JSON value. A field that the page reads is removed here unless it has the expected type, and
 * the code behind this file can rely on those types. Other fields pass through, so add a field
 * here when the page starts to read it. The client libraries deliver events as they were sent. */

const TIME_MAX = Date.UTC(9999, 0); // Date and Intl throw on times that are much later.
const DURATION_MAX_MS = 365 * 24 * 3600_000;

/** @typedef {(value: any) => any} Rule - returns the valid value, or undefined to remove it */

/** @param {(value: any) => boolean} isValid @returns {Rule} */
const only = (isValid) => (value) => (isValid(value) ? value : undefined);

/** @param {number} most @returns {Rule} */
const upTo = (most) => only((value) => typeof value === 'number' && value >= 0 && value <= most);

/** @param {Rule} rule @returns {Rule} */
const listOf = (rule) => (value) =>
    Array.isArray(value) ? value.map(rule).filter((item) => item !== undefined) : undefined;

/** @param {Record<string, Rule>} rules @returns {Rule} */
const object = (rules) => (value) => {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return undefined;
    const valid = { ...value };
    for (const [name, rule] of Object.entries(rules)) {
        if (!Object.hasOwn(valid, name)) continue;
        valid[name] = rule(valid[name]);
        if (valid[name] === undefined) delete valid[name];
    }
    return valid;
};

const never = only(() => false);
const string = only((value) => typeof value === 'string');
const boolean = only((value) => typeof value === 'boolean');
const count = upTo(Number.MAX_SAFE_INTEGER);
/** @type {Rule} */
const time = (value) => (value > TIME_MAX ? TIME_MAX : count(value));
const link = object({ url: string, title: string, text: string, site: string, image: string });

const choice = { label: string, value: string };
const body = object({
    text: string,
    literal: listOf(listOf(count)),
    boundaries: listOf(count),
    type: string,
    as: string,
    mentions: listOf(string),
    named: listOf(string), // People whom the text names, but who are not notified.
    channels: listOf(object({ c: string, name: string })),
    link: (value) => (value === false ? value : link(value)),
    quote: object({ s: only(Number.isSafeInteger), ts: count }),
    poll: boolean,
    actions: listOf(
        object({
            ...choice,
            id: string,
            confirm: string,
            line: count,
            options: listOf(object(choice)),
        }),
    ),
    e: string,
    on: boolean,
    forwarded: boolean,
    link_only: boolean, // Edits have changed only the link preview or imported links.
    users: listOf(string),
    video: boolean,
    group: boolean,
    ms: upTo(DURATION_MAX_MS),
    why: only((why) => ['refused', 'busy', 'lost', 'crossed'].includes(why)),
});

const file = object({
    id: string,
    key: never, // This and `up` name an upload in this browser.
    up: never,
    name: string,
    mime: string,
    size: count,
    w: count,
    h: count,
    blur: string,
    dur: upTo(DURATION_MAX_MS / 1000),
    voice: boolean,
});

const event = object({ b: body, e: object({ b: body }), media: listOf(file), at: time });
const inbox = object({ chats: listOf(object({ last: event })) });
const person = object({ dnd: time });
const note = object({ b: object({ sdp: string, video: boolean }) });

/** By operation; `push` is any push, and `cache` a record of chatd/js/chats/cache.js. @type {Record<string, Rule>} */
const RULES = {
    push: object({ ev: event, inbox, note, pres: person }),
    cache: object({ chats: listOf(object({ last: event })), events: listOf(event) }),
    hist: object({ ev: listOf(event) }),
    'hist.batch': object({ pages: listOf(object({ ev: listOf(event) })) }),
    inbox,
    reports: object({ reports: listOf(object({ ev: event })) }),
    'user.get': person,
    'user.batch': object({ users: listOf(person) }),
    'pres.watch': object({ states: listOf(person) }),
};

/**
 * Returns a copy of the data without the fields that have the wrong type or range.
 * @param {string} source - the operation that returned it, `push` or `cache`
 * @param {any} data
 */
export function validate(source, data) {
    return RULES[source]?.(data) ?? data;
}
