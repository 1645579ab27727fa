/* tests/model/audit_log.mjs -- what the audit log must contain, and what it must not.
 *
 * The expectations follow the section "Audit log" of admin/docs/security.md. They deliberately do
 * not use that page's table of guards, which is generated from the server's own declarations. */
import { expect } from './findings.mjs';

const STEPS_TO_FINISH = 50; // A result is written after the reply, so a later kill can lose it.

/** @typedef {{what: string, on?: string, by?: string, min?: number, max?: number}} Expected */

/* The actions whose target is compared. */
const HAS_TARGET = /^(user\.(?!join)|chat\.|bot\.(remove|adopt)|message\.|keep$)/;
const keyOf = ({ by = 'an operator', what, on }) =>
    `${what} by ${by} ${HAS_TARGET.test(what) && on ? `on ${on}` : ''}`;

/* Requests that are recorded whenever they succeed, with the names of their actions. */
const sameNames = (...names) => Object.fromEntries(names.map((name) => [name, name]));
const ALWAYS = {
    // Administrators' changes to users, invitations, bots, reports, settings and retention.
    ...sameNames('user.role', 'user.deactivate', 'user.activate', 'user.silence', 'user.reset'),
    ...sameNames('user.login', 'user.logout', 'invite.new', 'invite.end', 'org.set'),
    ...sameNames('bot.add', 'bot.remove', 'bot.adopt', 'report.close', 'report.delete'),
    ...sameNames('usergroup.set', 'usergroup.delete', 'emoji.add', 'emoji.remove'),
    'admin.set': 'org.people',
    'retention.set': 'keep',
    // By anyone.
    ...sameNames('chat.delete', 'chat.undelete', 'command.add', 'keys.secret'),
    'hook.new': 'hook.add',
    'webhook.add': 'hook.add',
    'me.passkey.new': 'passkey.add',
    'factor/passkey': 'passkey.add',
    'factor/enable': 'factor.enable',
    'factor/codes': 'factor.codes',
};

/* Every command that the model runs is recorded, by default under its first two words. */
const COMMANDS = {
    'org.notifications': 'org.notices',
    'org.second-factor': 'org.factor',
    'org.visibility': 'org.people',
    'user.mute': 'user.silence',
    'webhook.add': 'hook.add',
};

/** A request that changes nothing may be recorded, but need not be. @returns {Expected} */
export const ifChanged = (changed, what, on) => ({ what, on, min: changed ? 1 : 0 });

/** Only administrators' logins are recorded. @returns {Expected[]} */
export const loginOf = (user) => (user.isAdmin ? [{ what: 'login', by: user.id }] : []);

/** A reset link logs its user in, and removes their passkeys. @returns {Expected[]} */
export function resetOf(user) {
    const max = user.passkeys.filter(({ dropped }) => !dropped).length;
    return [...loginOf(user), { what: 'passkey.remove', by: user.id, min: Math.min(1, max), max }];
}

export class AuditLog {
    #expected = [];

    constructor(run) {
        this.run = run;
    }

    /** @param {...Expected} entries Without `by`, an operator acted. */
    expect(...entries) {
        for (const entry of entries)
            this.#expected.push({ min: 1, max: 1, step: this.run.step, ...entry });
    }

    /** @param {Expected[]} further The entries that depend on the state, which the step knows. */
    noteRequest(client, op, fields, { code, repeated, value }, further = []) {
        const always = ALWAYS[op] ? [{ what: ALWAYS[op], on: fields.user ?? fields.c }] : [];
        const by = client?.user.id ?? value?.user;
        for (const entry of [...always, ...further]) {
            // A sign-up is recorded afterward, so a kill can come in between.
            const mayBeLost = repeated && entry.what === 'user.join';
            if (code < 300) this.expect({ by, ...entry, ...(mayBeLost && { min: 0 }) });
            // Each attempt whose reply was lost may have an entry of its own.
            if (repeated) this.expect({ by, ...entry, min: 0, max: repeated });
        }
    }

    /** @param {string[]} words The arguments of a `parley` command that succeeded. */
    noteCommand([noun, verb, target]) {
        const name = noun === 'invite' ? 'invite.new' : `${noun}.${verb}`;
        this.expect({ what: COMMANDS[name] ?? name, on: target === 'all' ? undefined : target });
    }

    /** @param {object[]} entries The whole log. */
    compare(entries) {
        const { kills, coverage } = this.run;
        const tallies = new Map();
        const tally = (entry) => {
            const [key, { what }] = [keyOf(entry), entry];
            if (!tallies.has(key))
                tallies.set(key, { what, min: 0, max: 0, minDone: 0, done: 0, unfinished: 0 });
            return tallies.get(key);
        };
        for (const { min, max, step, ...entry } of this.#expected) {
            const counts = tally(entry);
            counts.min += min;
            counts.max += max;
            if (!kills.near(step, STEPS_TO_FINISH)) counts.minDone += min;
        }
        for (const entry of entries) {
            if (entry.end === 'done') tally(entry).done++;
            else if (!entry.end) tally(entry).unfinished++;
        }
        const all = [...tallies];
        const check = (rule, holds) => {
            const wrong = all.filter(([, counts]) => !holds(counts));
            expect(wrong.length === 0, rule, wrong.map((each) => JSON.stringify(each)).join('\n'));
        };
        check('the audit log omits an action', (n) => n.done + n.unfinished >= n.min);
        check('the audit log has an entry that it must not have', (n) => n.done <= n.max);
        check('the audit log omits a result', (n) => n.done >= n.minDone);
        for (const [, { what, min }] of all) if (min > 0) coverage.add(`audited ${what}`);
    }
}
