/* tests/robustness/terminal.test.mjs -- what users write cannot control an operator's terminal.
 *
 * A user puts control characters wherever text is accepted. No command and no log line may print
 * them raw, and JSON output must still parse to the text that the user wrote. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { after, before, test } from 'node:test';

import { Cluster } from '../lib/cluster.mjs';
import { PARLEY, run } from '../lib/environment.mjs';
import { until } from '../lib/until.mjs';
import { attempt } from './corpus.mjs';
import { CONTROLS, RAW_CONTROL } from './values.mjs';

let cluster, eve, c;

const stringsIn = (value) =>
    typeof value === 'object' && value !== null ? Object.values(value).flatMap(stringsIn) : [value];

/* All that a command prints, whether it succeeds or not. */
async function outputOf(args) {
    const { stdout, stderr } = await run(PARLEY, args).catch((failure) => failure);
    return stdout + stderr;
}

/* `wanted` must be among the JSON values, which proves that the command printed the user's text. */
async function expectEscaped(args, wanted = CONTROLS) {
    const text = await outputOf(args);
    assert.doesNotMatch(text, RAW_CONTROL);
    assert.match(text, /\\u202e/);
    const json = await outputOf([...args, '--json']);
    assert.doesNotMatch(json, RAW_CONTROL);
    const lines = json.startsWith('[') ? [json] : json.trim().split('\n');
    const values = lines.map((line) => JSON.parse(line)).flatMap(stringsIn);
    assert.ok(
        values.some((value) => String(value).includes(wanted)),
        json.slice(0, 1000),
    );
}

const online = (...args) => [...args, '--nodes', cluster.nodeAddresses];

before(async () => {
    cluster = await Cluster.start();
    await cluster.startFront(1, ['--log-level', 'debug']);
    eve = cluster.user('eve');
    await cluster.parley('user', 'role', 'eve', 'admin');
    await eve.ask('me.set', { name: CONTROLS, status: CONTROLS });
    ({ c } = await eve.ask('chat.new', { key: 'group', title: CONTROLS }));
    await eve.say(c, CONTROLS);
    await eve.say(c, 'only \u202e bidirectional');
    await eve.ask('bot.add', { name: 'bot \u202e\x9b' });
});

after(() => cluster?.stop());

test('chat tail', () => expectEscaped(online('chat', 'tail', c)));
test('chat list', () => expectEscaped(online('chat', 'list')));
test('user list', () => expectEscaped(online('user', 'list')));
test('user show', () => expectEscaped(online('user', 'show', 'eve')));
test('bot list', () => expectEscaped(online('bot', 'list'), '\u202e\x9b'));
test('audit', () => expectEscaped(online('audit')));
test('an error message', () => expectEscaped(online('chat', 'tail', CONTROLS)));

test('top', async () => {
    let sending = true;
    const sent = (async () => {
        while (sending) await eve.say('d/eve/eve', 'busy');
    })();
    await expectEscaped(online('top')).finally(() => (sending = false));
    await sent;
});

test('trace', async (t) => {
    for (const format of [[], ['--json']]) {
        const child = spawn(PARLEY, online('trace', 'eve', ...format));
        t.after(() => child.kill());
        let output = '';
        for (const stream of [child.stdout, child.stderr])
            stream.setEncoding('utf8').on('data', (data) => (output += data));
        await until('a traced request', async () => {
            await attempt(eve, 'chat.get', JSON.stringify({ c: CONTROLS }));
            await eve.ask('chat.members', { c });
            return /chat\.get[^]*chat\.members/.test(output);
        });
        assert.doesNotMatch(output, RAW_CONTROL);
    }
});

test("the daemons' logs", async () => {
    await attempt(eve, 'link.get', JSON.stringify({ url: `${cluster.origin()}/${CONTROLS}` }));
    const headers = { Origin: 'http://\x9b\xe2\x80\xae', 'User-Agent': '\x9b' };
    await fetch(`${cluster.origin()}/v1/login`, { method: 'POST', headers, body: '{}' });
    assert.equal(await cluster.end('chatd-1', 'SIGTERM'), 0);
    await cluster.end('logd-1', 'SIGTERM');
    assert.doesNotMatch(cluster.log, RAW_CONTROL);
});

test('log dump', () => expectEscaped(['log', 'dump', cluster.path('logd-1'), c], '\u202e'));
test('log search', () => expectEscaped(['log', 'search', cluster.dir, 'only \u202e'], '\u202e'));
