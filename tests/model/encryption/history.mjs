/* history.mjs -- what people wrote, which room keys went to which devices, and what was decrypted.
 * audit.mjs compares that with the chats' logs. All times are ticks of one logical clock. */
import { Outbox } from '../../../chatd/js/chats/outbox.js';
import { userOf } from '../../../chatd/js/encryption/platform/ids.js';
import { sdk } from '../../../chatd/js/encryption/platform/library.js';
import { SECRET } from './leaks.mjs';

/* The History that gets the observations of the patched methods below. */
let current;

/* A Megolm message starts with a version, a tag, and its index in the session as a varint. */
export function megolmIndex({ ciphertext }) {
    const bytes = Buffer.from(ciphertext, 'base64').subarray(2, 7);
    const length = bytes.findIndex((byte) => byte < 128) + 1;
    return bytes.subarray(0, length).reduceRight((index, byte) => index * 128 + (byte & 127), 0);
}

/* Only the library knows which key its Olm messages carry. It is the key that it encrypts with next. */
const lastShare = new WeakMap(); // By OlmMachine.
const { shareRoomKey, encryptRoomEvent } = sdk.OlmMachine.prototype;
Object.assign(sdk.OlmMachine.prototype, {
    async shareRoomKey(room, ...args) {
        const requests = await shareRoomKey.call(this, room, ...args);
        const recipients = requests
            .filter((request) => request.event_type === 'm.room.encrypted')
            .flatMap(({ body }) => Object.entries(JSON.parse(body).messages))
            .flatMap(([id, devices]) => Object.keys(devices).map((one) => [userOf(id), one]));
        lastShare.set(this, { room: room.toString(), recipients });
        return requests;
    },
    async encryptRoomEvent(room, ...args) {
        const json = await encryptRoomEvent.call(this, room, ...args);
        const share = lastShare.get(this);
        lastShare.delete(this);
        if (share?.room === room.toString()) current.shared(JSON.parse(json), share.recipients);
        return json;
    },
});

/* The outbox does not say which edit or reaction it gave up. */
const { keepRefused } = Outbox.prototype;
Outbox.prototype.keepRefused = function (item, error) {
    const draft = current.drafts.get(item.key);
    if (draft?.device.client?.conversations.get(draft.c)?.outbox === this) {
        draft.refusal = { ...error, at: current.now() };
        current.run.trace(draft.device, 'is refused', item.key, error);
    }
    keepRefused.call(this, item, error);
};

/* What identifies the encrypted body of a message, an edit or a reaction, or the body of a pin. */
const fingerprint = (b) => b?.encrypted?.ciphertext ?? b?.e ?? b?.key;

export class History {
    #clock = 0;
    /* What was put into an outbox, by key: {key, device, login, c, k, b, re?, th?, file?, target?,
     * source?, at}. One that is `optional` may have been lost, and one with a `refusal` was reported to
     * its sender. `target` is the draft of message `re`, and `source` is what a forward copies. */
    drafts = new Map();
    /* By fingerprint: {draft?, encryptedAt, sentAt}. A draft has one for each attempt. */
    #ciphertexts = new Map();
    /* By session id: each {user, device, index} that was sent its key, from that index on. */
    recipients = new Map();
    /* When the removal of a device was acknowledged, by the device's id. */
    removals = new Map();
    /* The ids of the devices that the server has accepted, by user. */
    #published = new Map();
    #dehydrated = new Set(); // Their ids.
    /* The users who are replacing their identity. */
    resetting = new Set();
    /* The users who ever began to. */
    everReset = new Set();
    /* While a user was certainly deactivated: {user, from, to}. */
    deactivations = [];
    /* The devices that an identity replaces, by its master key. */
    #replaced = new Map();
    /* The engines' results since the last audit: {device, user, ciphertext, reason?, logs?}. One from
     * before a restore has the `logs` that the restore replaced. */
    readings = [];
    /* The exceptions to G12: {user?, from, to, reasons, name}. */
    exceptions = [];
    /* Until when earlier messages were shared with a new member, by "chat user". */
    sharedUntil = new Map();

    constructor(run) {
        this.run = run;
        current = this;
    }

    now() {
        return ++this.#clock;
    }

    ciphertextOf(b) {
        return this.#ciphertexts.get(fingerprint(b));
    }

    /* The drafts of kind k that change message s of chat c. */
    changesOf(c, s, k) {
        return [...this.drafts.values()].filter(
            (one) => one.c === c && one.re === s && one.k === k,
        );
    }

    /* A restore brings back the dehydrated devices that were replaced since the backup. */
    restored(backup) {
        for (const draft of this.drafts.values())
            if (!(draft.storedAt < backup.from)) {
                draft.optional = true;
                draft.overlapsBackup ||= draft.at < backup.to;
            }
        for (const id of this.#dehydrated)
            if (this.removals.get(id) > backup.from) this.removals.delete(id);
    }

    abandonOutbox(device) {
        for (const draft of this.drafts.values()) draft.optional ||= draft.device === device;
    }

    encrypted(key, b) {
        if (!b) return; // It is a deletion.
        this.#ciphertexts.set(fingerprint(b), {
            draft: this.drafts.get(key),
            encryptedAt: this.now(),
        });
    }

    shared(content, recipients) {
        const index = megolmIndex(content);
        const known = this.recipients.get(content.session_id) ?? [];
        const added = recipients.map(([user, device]) => ({ user, device, index }));
        this.recipients.set(content.session_id, [...known, ...added]);
    }

    /* The server is honest, so a warning about a user's keys needs a reset by that user. */
    warned(device, user, warning) {
        if (this.everReset.has(user)) this.run.count('warnings after a reset');
        else
            this.run.report('a false security warning', `${device.name} about ${user}: ${warning}`);
    }

    decrypted(device, events, results) {
        for (const [at, { reason, warning }] of results.entries()) {
            if (warning) this.warned(device, events[at].u, warning);
            const ciphertext = this.ciphertextOf(events[at].b);
            if (reason === 'locked' || reason === 'offline') continue; // These are tried again.
            if (reason === 'closed') continue; // The user is logging out.
            this.readings.push({ device: device.name, user: device.user, ciphertext, reason });
        }
    }

    /* Returns a function to call if the request succeeds. */
    requested({ user, name }, op, fields) {
        const text = JSON.stringify(fields) ?? '';
        if (text.includes(SECRET)) this.run.report('plain text was sent', `${name}: ${op} ${text}`);
        const ciphertext = op === 'send' && this.ciphertextOf(fields.b);
        if (ciphertext) ciphertext.sentAt ??= this.now();
        if (!this.#published.has(user)) this.#published.set(user, new Set());
        const published = this.#published.get(user);
        const remove = (id) => this.removals.has(id) || this.removals.set(id, this.now());
        if (fields?.device_data || fields?.dehydrated)
            this.#dehydrated.add(fields.dehydrated?.device_id ?? fields.device);
        if (op === 'keys.upload') return () => published.add(fields.device);
        if (op === 'keys.remove') return () => remove(fields.device);
        if (op !== 'keys.identity') return undefined;
        const [masterKey] = Object.values(fields.identity.master_key.keys);
        if (!this.#replaced.has(masterKey)) {
            const others = [...published].filter((id) => id !== fields.device);
            this.#replaced.set(masterKey, this.resetting.has(user) ? others : []);
        }
        return () => {
            this.#replaced.get(masterKey).forEach(remove);
            published.add(fields.dehydrated.device_id);
        };
    }
}
