/* tests/limits/fields.test.mjs -- each field of a request takes the largest value that the API
 * reference allows, and refuses the next one by name. The requests are the reference's examples. */
import assert from 'node:assert/strict';
import { createHash, randomUUID } from 'node:crypto';
import { test } from 'node:test';
import { Cluster } from '../lib/cluster.mjs';
import { program, run } from '../lib/environment.mjs';
import { newGroup, send, times, userId } from './setup.mjs';

const text = (size, start = '') => start.padEnd(size, 'x');
const ids = (count) => times(count, (i) => text(64, userId(i)));

function padded(size, object) {
    return {
        ...object,
        pad: text(size - Buffer.byteLength(JSON.stringify({ ...object, pad: '' }))),
    };
}

/* Makes a value of a given size, by the field's name or else its type. */
const VALUES = {
    url: (size, _, site) => text(size, site),
    avatar: (size) => text(size, 'https://localhost/'),
    endpoint: (size, _, site) => text(size, site),
    meeting_link: (size) => text(size, 'https://localhost/{room}'),
    domains: (size) => text(size, 'a.test,'.repeat(140)),
    site: (size) => text(size, 'https://'),
    to: (size) => padded(size, { u: 'bob' }),
    mime: (size) => text(size, 'text/plain; a='),
    sha256: (size) => text(size, createHash('sha256').digest('hex')), // The example is empty.
    quiet: (size) => text(size, '22:00-07:00'),
    records: (count) => times(count, () => 'x'),
    int: (size) => size,
    string: (size) => text(size),
    object: padded,
    'seq[]': (count) => times(count, () => 1),
    quiet_days: (count) => times(count, (i) => 1 + (i % 7)),
    'user[]': ids,
    'string[]': ids,
    'object[]': (count) => times(count, () => ({ url: 'https://localhost/' })),
    'section[]': (count) => times(count, (i) => ({ id: i + 1, name: text(200) })),
    'chat[]': (count) => times(count, (i) => `c/${`${i}`.padStart(32, '0')}`),
    '{chat: seq}': (count) => Object.fromEntries(times(count, (i) => [`d/alice/u${i}`, 0])),
};

/* Filler is not valid in these fields, or the operation needs more than this test sets up. So the
 * largest value may be refused, but not for the same reason as the next one. */
const MAY_FAIL = [
    / (tok|id|from|position|next|iv|master_key)$/,
    /^(keys\.secret proof|me\.passkey\.drop old|user\.login login|push\.set tz|chat\.direct to)$/,
    /^keys\.\w+ (device\w*|one_time_keys|secrets|signed|users|type|messages)$/,
    /^(action|command|me\.password|me\.passkey\.new|me\.photo|admin\.set|chat\.role) /,
    /^user\.erase old$/,
    /^org\.set (logo|channels)$/,
    /^usergroup\.set (ldap|oidc)$/,
    /^emoji\.add (data|offset)$/,
    /^draft\.set text$/, // Its quotes count too.
];

function* boundedFields(reference) {
    for (const section of reference.split('\n### ')) {
        const example = /^ {4}C (.*?)\n {4}S /ms.exec(section)?.[1];
        const rows = section
            .split('| answer |')[0]
            .matchAll(/^\| `(\w+)\??` \| ([^,|]+),[^|]*at most (\d+)/gm);
        for (const [, field, type, max] of example ? rows : [])
            yield { op: /`(.*?)`/.exec(section)[1], example, field, type, max: Number(max) };
    }
}

test('fields at their limit and beyond', async (t) => {
    const cluster = await Cluster.dev({ fronts: 1, partitions: 4, encryption: true });
    const alice = cluster.user('alice');
    t.after(() => (alice.close(), cluster.stop()));
    await cluster.parley('user', 'role', 'alice', 'admin');
    const token = (await cluster.parley('namespace', 'create', 'shop')).trim();
    const shop = cluster.user('shop', { token });
    await send(cluster.user('bob'), 'd/alice/bob');

    /* Resolves to the refusal, if there is one. */
    async function attempt({ op, example, field, type }, size) {
        const GROUP = example.includes('<GROUP>') && (await newGroup(alice, { users: ['bob'] }));
        const BOT = example.includes('<BOT>') && (await alice.ask('bot.add', { name: 'Bot' })).u;
        const names = {
            BOT,
            JWT: alice.token,
            CHAT: 'd/alice/bob',
            USER: 'bob',
            ACCOUNT: 'bob',
            GROUP,
        };
        const filled = example
            .replace(/<([A-Z]+)>/g, (all, name) => names[name] ?? all)
            .replace(/https:\/\/[^/"]+/g, cluster.origin());
        const fields = JSON.parse(filled)[op];
        if (op === 'send' || op === 'chat.new')
            Object.assign(fields, { n: undefined, key: randomUUID() });
        if (op.startsWith('timer.')) fields.id = randomUUID();
        if (op === 'timer.set') {
            const timer = { id: fields.id, at: 4e12 };
            if (field === 'text') await alice.ask('timer.remind', { ...timer, text: 'x' });
            else await alice.ask('timer.send', { ...timer, c: names.CHAT, b: fields.b });
            delete fields.b;
        }
        if (op === 'mention.send') fields.s = (await alice.say(names.CHAT, 'x')).s;
        if (op === 'stream.append')
            Object.assign(fields, { key: undefined }, field === 'producer' && { n: 1 });
        if (op === 'stream.follow') delete fields.from;
        if (op === 'stream.delete') delete fields.expect;
        if (op === 'stream.consume' || op === 'stream.reset') fields.consumer = randomUUID();
        if (op === 'stream.reset') fields.prefix = '';
        if (op === 'stream.renew') fields.lease = 0; // As an instance that stands by.
        delete fields.avatar; // It would need HTTPS.
        const special = op === 'chat.direct' ? undefined : VALUES[field];
        fields[field] = (special ?? VALUES[type])(size, fields[field], cluster.url());
        const caller = op.startsWith('stream.') ? shop : alice;
        const connection = await (op === 'hello' ? caller.socket() : caller.connect());
        const refusal = await connection.ask(op, fields).then(
            () => null,
            (error) => error,
        );
        connection.close();
        return refusal;
    }

    const rows = [...boundedFields((await run(program('chatd'), ['--protocol'])).stdout)];
    const wrong = [];
    assert.ok(rows.length > 100);
    for (const row of rows) {
        const name = `${row.op} ${row.field}`;
        const [at, beyond] = [await attempt(row, row.max), await attempt(row, row.max + 1)];
        if (!['FIELD', 'BIG'].includes(beyond?.t) || !beyond.msg.startsWith(row.field))
            wrong.push(`${name} beyond ${row.max}: ${beyond?.message}`);
        if (
            at &&
            (!MAY_FAIL.some((pattern) => pattern.test(name)) ||
                at.t === 'CLOSED' ||
                at.msg === beyond?.msg)
        )
            wrong.push(`${name} at ${row.max}: ${at.message}`);
    }
    assert.deepEqual(wrong, []);
    t.diagnostic(`${rows.length} fields`);
});
