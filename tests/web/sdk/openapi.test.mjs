/* tests/web/sdk/openapi.test.mjs -- the served OpenAPI description, with other people's tools.
 *
 * Method: openapi-typescript writes the types, and the test writes an openapi-fetch call for each
 * example. tsc compiles that program, which then runs on a cluster. Ajv validates the requests and the
 * real responses. Operations without a path go over a WebSocket. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFile, symlink } from 'node:fs/promises';
import http from 'node:http';
import { after, before, test } from 'node:test';
import { fileURLToPath, pathToFileURL } from 'node:url';

import Ajv from 'ajv/dist/2020.js';
import createClient from 'openapi-fetch';

import { Cluster } from '../../lib/cluster.mjs';
import { run } from '../../lib/environment.mjs';
import { notYet, until } from '../../lib/until.mjs';
import { newPasskey } from '../../model/ops/passkeys.mjs';

const pathOf = (name) => fileURLToPath(new URL(name, import.meta.url));
const PASSWORD = 'correct horse';

let cluster, site, text, api, alice, bob, zoe, shop, approver;
const values = { '<CHAT>': 'd/alice/bob', '<USER>': 'bob' }; // For the examples' placeholders.

const exampleOf = (op, part = 'request') => api.components.schemas[`${op}.${part}`].examples[0];
const spareGroup = async () => ({ c: (await alice.ask('chat.new', { key: 'spare' })).c });

function fill(example) {
    let json = JSON.stringify(example);
    for (const [name, value] of Object.entries(values)) json = json.replaceAll(name, value);
    return JSON.parse(json);
}

async function untilListed(op, list) {
    await until(`${op} lists something`, () =>
        alice.ask(op, exampleOf(op)).then((reply) => reply[list].length > 0, notYet),
    );
}

/* What an example needs besides the ones before it. A result replaces some of its fields. */
const PREPARE = {
    'chat.archive': spareGroup,
    'chat.unarchive': spareGroup,
    'chat.delete': spareGroup,
    'chat.undelete': spareGroup,
    async 'chat.encrypt'() {
        for (const user of [cluster.user('frank'), cluster.user('grace')])
            for (const op of ['keys.upload', 'keys.identity', 'keys.secret'])
                await user.ask(op, exampleOf(op));
    },
    async command() {
        const where = ['--to', values['https://example.org'], '--chat', values['<GROUP>']];
        await cluster.parley('command', 'add', 'deploy', ...where, '--url', cluster.origin());
    },
    async action() {
        const { u, token } = await alice.ask('bot.add', { name: 'Approver' });
        const { c } = await alice.ask('chat.new', { key: 'approvals', users: [u] });
        const server = ['--to', values['https://example.org'], '--url', cluster.origin()];
        await cluster.parley('bot', 'actions', u, ...server);
        approver = cluster.user(u, { token });
        const b = { text: 'Deploy?', actions: [{ id: 'approve', label: 'Approve', value: '41' }] };
        return { c, s: (await approver.ask('send', { c, key: 'ask', k: 'msg', b })).s };
    },
    async 'bot.adopt'() {
        await cluster.parley('user', 'role', 'bob', 'admin');
        values['<SUSPENDED>'] = (await bob.ask('bot.add', { name: 'Orphan' })).u;
        await cluster.parley('user', 'role', 'bob', 'member');
    },
    async 'report.delete'() {
        await bob.ask('report', { c: 'd/bob/bob', s: (await bob.say('d/bob/bob', 'spam')).s });
        return { id: (await alice.ask('reports')).reports[0].id };
    },
    find: () => untilListed('find', 'hits'),
    inbox: () => untilListed('inbox', 'chats'),
    'chat.find': () => untilListed('chat.find', 'groups'),
    'user.find': () => untilListed('user.find', 'users'),
    async 'me.passkey.new'() {
        const model = { deployment: cluster, request: (_, op) => zoe.ask(op) };
        return (await newPasskey(model, { password: PASSWORD })).fields;
    },
    async 'user.erase'() {
        await cluster.user('leaver').ask('me.set', { name: 'Leaver' });
        await cluster.parley('user', 'deactivate', 'leaver');
    },
    async 'user.logout'() {
        await cluster.user('oscar').ask('me.set', { name: 'Oscar' });
    },
};
const CREATES = {
    'chat.new': ['<GROUP>', 'c'],
    'bot.add': ['<BOT>', 'u'],
    'file.new': ['<FILE>', 'id'],
};

function callerOf(op) {
    if (op.startsWith('stream.')) return shop;
    if (op === 'action.take') return approver;
    if (op === 'chat.encrypt') return cluster.user('frank');
    return /^me\.(pass|sessions)/.test(op) ? zoe : alice;
}

before(async () => {
    site = http.createServer(({ method }, response) => {
        response.setHeader('content-type', method === 'GET' ? 'text/html' : 'application/json');
        response.end(method === 'GET' ? '<title>Ferry</title>' : '{"text":"on its way"}');
    });
    await once(site.listen(0, '127.0.0.1'), 'listening');
    values['https://example.org'] = `http://127.0.0.1:${site.address().port}`;
    values['push.example.net'] = `127.0.0.1:${site.address().port}`;
    cluster = await Cluster.start({ partitions: 1, encryption: true });
    await cluster.parley('user', 'role', 'alice', 'admin');
    await cluster.startFront(1, ['--index', cluster.path('index')]);
    [alice, bob] = ['alice', 'bob'].map((name) => cluster.user(name));
    zoe = await cluster.visitor().signIn('join', { code: await cluster.invite(), name: 'Zoe' });
    const token = (await cluster.parley('namespace', 'create', 'shop')).trim();
    shop = cluster.user('shop', { token });
    Object.assign(values, { '<JWT>': alice.token, '<ACCOUNT>': zoe.id });
    text = await (await fetch(`${cluster.origin()}/v1/openapi.json`)).text();
    api = JSON.parse(text);
});

after(async () => {
    alice?.close();
    site?.close().closeAllConnections();
    await cluster?.stop();
});

/* Returns a function for each operation, which makes the example's request. */
async function compile(ops) {
    const calls = ops.map((op) => {
        const body = `fill<Schemas['${op}.request']>(${JSON.stringify(exampleOf(op))})`;
        const call = api.paths[`/v1/${op}`]
            ? `client.POST('/v1/${op}', { body: ${body} })`
            : `socket(${body})`;
        return `'${op}': ({ client, socket, fill }: Tools) => ${call},`;
    });
    const program = `import type { Client } from 'openapi-fetch';
        import type { components, paths } from './api.js';
        type Schemas = components['schemas'];
        type Tools = { client: Client<paths>; socket(body: object): void; fill<T>(body: T): T };
        export default { ${calls.join('\n')} };
        // @ts-expect-error: there is no such kind.
        (client: Client<paths>) => client.POST('/v1/send', { body: { c: '', k: 'letter' } });`;
    await symlink(pathOf('../node_modules'), cluster.path('node_modules'));
    const generator = pathOf('../../../chatd/js/pack/node_modules/.bin/openapi-typescript');
    await run(generator, [await cluster.file('api.json', text), '-o', cluster.path('api.ts')]);
    const flags = [
        '--strict',
        '--skipLibCheck',
        '--module',
        'nodenext',
        await cluster.file('examples.mts', program),
    ];
    await run(pathOf('../node_modules/.bin/tsc'), flags, { cwd: cluster.dir }).catch(({ stdout }) =>
        assert.fail(stdout),
    );
    return (await import(pathToFileURL(cluster.path('examples.mjs')))).default;
}

test('the server has the description that the npm package is built from', async () => {
    assert.ok(text === (await readFile(pathOf('../../../chatd/openapi.json'), 'utf8')));
});

test("a generated client runs each operation's example", async () => {
    const reference = await readFile(pathOf('../../../chatd/REFERENCE.md'), 'utf8');
    const ops = [...reference.matchAll(/^### `(.*)`$/gm)].map(([, op]) => op);
    assert.ok(ops.length > 100);
    const calls = await compile(ops);
    const ajv = new Ajv({ keywords: ['components', 'x-maxBytes'], formats: { int64: true } });
    ajv.addSchema({ components: api.components }, 'api');
    const valid = (name, value) => {
        assert.ok(
            ajv.validate(`api#/components/schemas/${name}`, value),
            `${name}: ${ajv.errorsText()}`,
        );
        return value;
    };
    const connection = await alice.socket();
    for (const op of ops) {
        const changes = await PREPARE[op]?.();
        const { headers } = callerOf(op);
        const { data, error } = await calls[op]({
            client: createClient({ baseUrl: cluster.origin(), headers }),
            socket: async (body) => ({ data: await connection.ask(op, body) }),
            fill: (example) => valid(`${op}.request`, { ...fill(example), ...changes }),
        });
        assert.ok(data, `${op}: ${JSON.stringify(error)}`);
        valid(`${op}.response`, data);
        valid(`${op}.response`, exampleOf(op, 'response'));
        if (CREATES[op]) values[CREATES[op][0]] = data[CREATES[op][1]];
    }
    const anonymous = createClient({ baseUrl: cluster.origin() });
    assert.equal(
        valid('error', (await anonymous.POST('/v1/me.get', { body: {} })).error).t,
        'AUTH',
    );
});
