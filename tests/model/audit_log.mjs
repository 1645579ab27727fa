/* tests/model/audit_log.mjs -- what the audit log must contain, and what it must not.
 *
 * The expectations follow the section "Audit log" of admin/docs/security.md. They deliberately do
 * not use that page's table of guards, which is generated from the server's own declarations. */
import { expect } from './findings.mjs';

const STEPS_TO_FINISH = 50; // A result is written after the reply, so a later kill can lose it.

/** @typedef {{what: string, on?: string, by?: string, min?: number, max?: number}} Expected */

/* The actions whose target is compared. */
const HAS_TARGET = /^(user\.(?!join)|chat\.|bot\.(remove|adopt|bind)|message\.|keep$)/;
/* The model does not know which of its integrations are slash commands. */
const keyOf = ({ by = 'an operator', what, on }) =>
    `${what.replace('command.remove', 'hook.remove')} by ${by} ${HAS_TARGET.test(what) && on ? `on ${on}` : ''}`;

/* Requests that are recorded whenever they succeed, with the names of their actions. */
const sameNames = (...names) => Object.fromEntries(names.map((name) => [name, name]));
const ALWAYS = {
    // Administrators' changes to users, invitations, bots, reports, settings and retention.
    ...sameNames('user.role', 'user.deactivate', 'user.activate', 'user.silence', 'user.reset'),
    ...sameNames('user.login', 'user.logout', 'invite.new', 'invite.end', 'org.set'),
    ...sameNames('bot.add', 'bot.bind', 'bot.remove', 'bot.adopt', 'report.close', 'user.erase'),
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

/* Whether a request or command changes anything. The world is still as it was before. */
const CHANGES = {
    'user.role': (world, { user, rank }) => world.user(user)?.rank !== rank,
    'user.deactivate': (world, { user }) => !world.user(user)?.deactivated,
    'user.activate': (world, { user }) => Boolean(world.user(user)?.deactivated),
    'user.erase': (world, { user }) => !world.user(user)?.erased,
    'user.silence': (world, { user, until }) => until > 0 !== Boolean(world.user(user)?.silenced),
    'bot.remove': (world, { user }) => !world.user(user)?.removed,
    'org.people': (world, { value }) => world.people !== value,
    'org.notices': (world, { value }) => world.notices !== value,
    'org.factor': (world, { value }) => (world.secondFactor ?? 'optional') !== value,
    'emoji.remove': (world, { name }) => world.emoji.has(name),
    'usergroup.delete': (world, { handle }) => world.userGroups.has(handle),
    'usergroup.set': (world, { handle, users }) =>
        world.userGroups
            .get(handle)
            ?.filter(({ erased }) => !erased)
            .map(({ id }) => id)
            .sort()
            .join() !==
        users
            .filter((id) => !world.user(id)?.erased)
            .sort()
            .join(),
    'invite.end': (world, { id }) => world.invitations.some((one) => one.id === id && !one.ended),
    keep: (world, { c, days }) => world.groups.find(({ id }) => id === c)?.retentionDays !== days,
};

/** The entry of a request or command that succeeded. @returns {Expected} */
function entryOf(world, what, on, fields) {
    const hook = what === 'bot.remove' && world.user(on);
    if (hook?.kind === 'hook' && hook.chat.members.has(hook)) return { what: 'hook.remove' };
    return ifChanged(CHANGES[what]?.(world, fields) ?? true, what, on);
}

/** A webhook or command starts and stops with its bot's membership. @returns {Expected[]} */
function membershipEntries(world, op, { c, users }) {
    if (!['chat.add', 'chat.kick', 'chat.ban'].includes(op) || !Array.isArray(users)) return [];
    const hooks = users
        .map((id) => world.user(id))
        .filter((user) => user?.kind === 'hook' && user.chat.id === c && !user.removed);
    if (op === 'chat.add')
        return hooks.flatMap(() => ['hook.add', 'command.add'].map((what) => ({ what, min: 0 })));
    // An outgoing webhook has ended for good if its bot has left once.
    return hooks.map((hook) => ifChanged(hook.path && hook.chat.members.has(hook), 'hook.remove'));
}

/** @returns {Expected[]} */
function userGroupEntries(world, op, { handle, users = [] }) {
    if (op !== 'usergroup.set' && op !== 'usergroup.delete') return [];
    const present = (ids) => new Set(ids.filter((id) => !world.user(id)?.erased));
    const before = present((world.userGroups.get(handle) ?? []).map(({ id }) => id));
    const after = present(users);
    return [
        ...(after.isSubsetOf(before) ? [] : [{ what: 'usergroup.add' }]),
        ...(before.isSubsetOf(after) ? [] : [{ what: 'usergroup.remove' }]),
    ];
}

/* Every command that the model runs is recorded, by default under its first two words. */
const COMMANDS = {
    'org.notifications': 'org.notices',
    'org.second-factor': 'org.factor',
    'org.visibility': 'org.people',
    'user.mute': 'user.silence',
    'webhook.add': 'hook.add',
};

/** A request that changes nothing needs no entry. audit_paths_test checks that it has none. @returns {Expected} */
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
        const { world } = this.run;
        const always = ALWAYS[op]
            ? [entryOf(world, ALWAYS[op], fields.user ?? fields.c, fields)]
            : membershipEntries(world, op, fields);
        const by = client?.user.id ?? value?.user;
        for (const entry of [...always, ...userGroupEntries(world, op, fields), ...further]) {
            if (code < 300) this.expect({ by, ...entry });
            // Each attempt whose reply was lost may have an entry of its own.
            if (repeated) this.expect({ by, ...entry, min: 0, max: repeated });
        }
    }

    /** @param {string[]} words The arguments of a `parley` command that succeeded. */
    noteCommand([noun, verb, target, rank, hours]) {
        const name = noun === 'invite' ? 'invite.new' : `${noun}.${verb}`;
        const fields = { user: target, value: target, rank, until: Number(hours) };
        const on = target === 'all' ? undefined : target;
        this.expect(entryOf(this.run.world, COMMANDS[name] ?? name, on, fields));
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
