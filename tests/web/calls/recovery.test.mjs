/* recovery.test.mjs -- calls between real browsers recover from signaling faults and outages. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { notYet, until } from '../../lib/until.mjs';
import { makeGroup, newContext, Pages, say, writeTo } from '../lib/pages.mjs';
import { byRelay, CALL_FLAGS, restartRelay, startRelay } from '../lib/relay.mjs';

let pages;
let relay;
let calls = 0;

before(async () => {
    pages = await Pages.open(CALL_FLAGS);
    relay = await startRelay(pages.cluster);
});

after(async () => {
    relay?.kill();
    await pages?.close();
    assert.deepEqual(pages.complaints, []);
});

/* In the page: applies `window.faults` to notes, and records the connections and the last join. */
function instrument(faults) {
    window.faults = faults;
    window.connections = [];
    const recordOffer = (sdp) => {
        const [session] = sdp.match(/^o=- \d+/m);
        const from = window.connections.find((one) => one.localDescription?.sdp.includes(session));
        window.offer = { sdp, waitedMs: performance.now() - from?.describedMs };
    };
    window.RTCPeerConnection = class extends window.RTCPeerConnection {
        constructor(options) {
            super(options);
            window.connections.push(this);
        }

        setLocalDescription(description) {
            this.describedMs = performance.now();
            return super.setLocalDescription(description);
        }
    };
    window.WebSocket = class extends window.WebSocket {
        send(text) {
            window.socket = this;
            if (window.faults.offline) return void this.close();
            for (const line of text.split('\n')) {
                const { note, 'call.join': join } = JSON.parse(line);
                if (join)
                    window.evict = () =>
                        super.send(JSON.stringify({ 'call.leave': { c: join.c } }));
                if (note?.k === 'offer') recordOffer(note.b.sdp);
                if (note) setTimeout(() => super.send(line), window.faults.delayMs ?? 0);
                else super.send(line);
            }
        }

        set onmessage(listener) {
            super.onmessage = (event) => {
                if (!listener) return;
                listener(event);
                const answers = event.data.split('\n').filter((line) => /"k":"answer"/.test(line));
                if (window.faults.duplicate) for (const data of answers) listener({ data });
            };
        }
    };
}

async function visit(t, user, faults = {}) {
    const context = await newContext(pages.browser);
    t.after(() => context.close());
    await context.addInitScript(byRelay);
    await context.addInitScript(instrument, faults);
    const page = await pages.tab(context, user);
    await page.goto(await pages.cluster.link(1, user));
    await page.locator('.dot.online').waitFor();
    return page;
}

/* Starts a direct call of two new users or a group call of three, and returns their pages. */
async function startCall(t, kind, faults = {}) {
    calls++;
    const names = kind === 'group' ? ['alice', 'bob', 'carol'] : ['alice', 'bob'];
    const users = names.map((name) => `${name}${calls}`);
    const all = [];
    for (const user of users) all.push(await visit(t, user, faults));
    const [caller, ...others] = all;
    await (kind === 'group'
        ? makeGroup(caller, 'Team', users.slice(1))
        : writeTo(caller, users[1]));
    await say(caller, 'hello');
    for (const page of others) await page.locator('.chat', { hasText: /hello|Team/ }).click();
    await caller.getByRole('button', { name: 'Call', exact: true }).click();
    await caller.getByRole('menuitem').first().click();
    for (const page of others)
        await page.getByRole('button', { name: /in a call|^Answer$/ }).press('Enter');
    await connected(all);
    return all;
}

const states = (page) => page.evaluate(() => window.connections.map((one) => one.connectionState));

/* The ICE usernames of a page's working connections. An ICE restart changes them. */
const attempts = (page) =>
    page.evaluate(() =>
        window.connections
            .filter((one) => one.connectionState === 'connected')
            .map((one) => one.currentLocalDescription.sdp.match(/^a=ice-ufrag:(\S+)/m)[1]),
    );

/* Waits until all pages are connected to each other, by attempts that are not in `stale`. */
async function connected(all, stale = []) {
    const peers = all.length - 1;
    const shown = new Set();
    for (const page of all)
        await until(`${peers} peers are connected`, async () => {
            const now = await states(page);
            // The page says why a call has ended, but only for a few seconds.
            for (const text of await page.locator('.call-state').allTextContents())
                shown.add(text.replace(/[\d:]+/, '').trim());
            const fresh = (await attempts(page)).filter((one) => !stale.includes(one));
            return fresh.length === peers || notYet([now, shown]);
        });
}

test('a device that the server removed from a group call reconnects to everyone', async (t) => {
    const all = await startCall(t, 'group');
    await all[1].evaluate(() => window.evict());
    for (const page of all)
        await until('a connection is closed', async () => (await states(page)).includes('closed'));
    await connected(all);
});

test('a device that reconnects leaves the call on the device that has replaced it', async (t) => {
    const user = pages.cluster.user('dora');
    const { c } = await user.ask('chat.new', { key: 'k', title: 'Team' });
    const laptop = await visit(t, 'dora');
    await laptop.locator('.chat', { hasText: 'Team' }).click();
    await laptop.getByRole('button', { name: 'Call', exact: true }).click();
    await laptop.getByRole('menuitem').first().click();
    await laptop.getByText('No one else is here yet').waitFor();
    await laptop.evaluate(() => {
        window.faults.offline = true;
        window.socket.close();
    });
    const phone = await user.connect({ dev: 'phone' });
    t.after(() => user.close());
    await phone.ask('call.join', { c });
    const device = async () => (await phone.ask('inbox')).chats[0]?.call?.in[0]?.d;
    await until('the phone is in the call', async () => (await device()) === 'phone');
    await laptop.evaluate(() => (window.faults.offline = false));
    await until('the laptop has left the call', async () => {
        assert.equal(await device(), 'phone');
        return laptop.getByRole('button', { name: 'Leave call' }).isHidden();
    });
});

for (const kind of ['direct', 'group']) {
    test(`a ${kind} call connects when each answer arrives twice`, async (t) => {
        for (const page of await startCall(t, kind, { duplicate: true }))
            assert.ok(!(await states(page)).includes('closed'));
    });

    test(`a ${kind} call moves to a restarted relay over slow signaling`, async (t) => {
        const all = await startCall(t, kind);
        for (const page of all) await page.evaluate(() => (window.faults.delayMs = 3000));
        const stale = (await Promise.all(all.map(attempts))).flat();
        relay = await restartRelay(relay);
        // One link may recover before another notices the outage, so they need not all be down at once.
        await connected(all, stale);
        const offerer = kind === 'direct' ? all[0] : all[1];
        // An offer waits up to a second for its candidates, which a busy machine may not find in time.
        const { sdp, waitedMs } = await offerer.evaluate(() => window.offer);
        assert.ok(/^a=candidate/m.test(sdp) || waitedMs >= 1000, `after ${waitedMs} ms: ${sdp}`);
    });
}
