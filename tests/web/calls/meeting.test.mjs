/* tests/web/calls/meeting.test.mjs -- several people in a group's call: each is connected with each, also
 * when notes get lost, and when a page is loaded again.
 *
 * Method: real Meetings on a table that tells who is in the call, and passes notes on as the server
 * does; connections are made of descriptions that match. */
import assert from 'node:assert/strict';
import { afterEach, beforeEach, mock, test } from 'node:test';

import { Meeting } from '../../../chatd/web/calls/meeting.js';
import { pass, takeClock } from '../lib/browser.mjs';

const C = 'c/team';

let devices; // Pages that are open.
let call; // As the server tells it.
let lose; // Whether a note is lost.
let noteMs; // How long a note takes to arrive.
let unavailable; // Whether the server refuses all requests for now.
let ids;
let ownNotes; // Those that users have sent to their own devices.

beforeEach(() => {
    takeClock();
    devices = [];
    call = { c: C, ver: 1, s: 7, in: [] };
    lose = () => false;
    noteMs = 5;
    unavailable = false;
    ids = 0;
    ownNotes = [];
});
afterEach(() => {
    for (const { meeting } of devices) clearInterval(meeting.timer);
    mock.reset();
});

/* One end: it is connected once both have the same attempt, and while the other end is there. */
class Peer {
    static offerers = new Map();
    constructor(on) {
        this.on = on;
        this.closed = false;
    }
    async offer() {
        Peer.offerers.set((this.attempt = `a=ice-ufrag:o${++ids}`), this);
        return { type: 'offer', sdp: this.attempt };
    }
    async answer({ sdp }) {
        this.attempt = sdp;
        Peer.offerers.get(sdp).other = this;
        this.other = Peer.offerers.get(sdp);
        this.on.state('connected');
        return { type: 'answer', sdp };
    }
    async accept({ sdp }) {
        if (sdp === this.accepted) throw new Error('a browser accepts one answer per offer');
        this.accepted = sdp;
        if (sdp === this.attempt) this.on.state('connected');
    }
    close() {
        this.closed = true;
        setTimeout(() => this.other?.closed === false && this.other.on.closed(), 5);
    }
}

function tellAll(change) {
    call = { ...call, ver: call.ver + 1, in: change(call.in) };
    const told = call;
    for (const { meeting } of devices) setTimeout(() => meeting.told(told), 5);
    return { seq: call.s, ver: call.ver };
}

function request(me, op) {
    if (unavailable) throw Object.assign(new Error('no leader'), { retry: true });
    if (op === 'turn') return { servers: [] };
    const others = call.in.filter(({ u }) => u !== me.u);
    const here = call.in.some(({ u, d }) => u === me.u && d === me.d);
    if (op === 'call.leave') return tellAll(() => others);
    if (op !== 'call.join' || here) return { seq: call.s, ver: call.ver };
    if (others.length === 6) throw Object.assign(new Error('full'), { code: 409, t: 'CROWDED' });
    return tellAll(() => [...others, me]);
}

/* Somebody opens a page and joins. */
async function join(u, d = 'phone') {
    const tell = (op, { k, re, to, b }) => {
        if (to.u === u) ownNotes.push([u, k, re, b.why]);
        if (lose(u)) return;
        for (const one of devices.filter((other) => other.u === to.u && other.d === to.dev))
            setTimeout(() => one.meeting.heard({ c: C, u, d, k, re, b }), noteMs);
    };
    const session = { online: true, request: async (op) => request({ u, d }, op), tell };
    const stream = { getTracks: () => [], getAudioTracks: () => [] };
    const kit = {
        openMedia: async () => stream,
        makePeer: (servers, mine, on) => new Peer(on),
        randomId: () => `p${++ids}`,
        whyNot: (refusal) => refusal.t,
    };
    const client = { me: u, dev: d, session, blocks: { users: new Set() } };
    client.emit = () => {};
    const meeting = new Meeting(client, kit, C, () => {});
    devices.push({ u, d, meeting });
    meeting.told(call); // The list has it.
    await meeting.join(false);
    return meeting;
}

const sees = ({ links }) => [...links.values()].map(({ user, phase }) => `${user} ${phase}`).sort();

test("joining stops the ringing on the user's other devices, and rejoining does not repeat that", async () => {
    const ann = await join('ann');
    await ann.enter();
    assert.deepEqual(ownNotes, [['ann', 'end', 7, 'answered']]);
});

test('each is connected with each; who leaves is gone for all', async () => {
    const [ann, ben, cat] = [await join('ann'), await join('ben'), await join('cat')];
    await pass(100);
    assert.deepEqual(sees(ann), ['ben on', 'cat on']);
    assert.deepEqual(sees(ben), ['ann on', 'cat on']);
    assert.deepEqual(sees(cat), ['ann on', 'ben on']);
    const [{ peer }] = ann.links.values();
    ben.leave();
    await pass(100);
    assert.deepEqual([sees(ann), sees(cat)], [['cat on'], ['ann on']]);
    assert.ok(peer.closed);
    assert.equal(ben.why, 'ended');
});

test('of every three notes of a device two are lost: they are connected all the same', async () => {
    const count = {};
    lose = (u) => (count[u] = (count[u] ?? 0) + 1) % 3 > 0;
    const all = [await join('ann'), await join('ben'), await join('cat')];
    await pass(60_000);
    for (const one of all) assert.ok(sees(one).every((text) => text.endsWith(' on')));
});

/* The server still counts them in: their place in the call is the same. */
test('a page that is loaded again is connected anew, whoever offered before', async () => {
    for (const again of ['ann', 'ben']) {
        const [ann, ben] = [await join('ann'), await join('ben')];
        await pass(100);
        const gone = again === 'ann' ? ann : ben;
        const left = again === 'ann' ? ben : ann;
        clearInterval(gone.timer);
        devices = devices.filter(({ meeting }) => meeting !== gone);
        for (const { peer } of left.links.values()) peer.on.state('disconnected');
        const back = await join(again);
        await pass(30_000);
        const other = again === 'ann' ? 'ben' : 'ann';
        assert.deepEqual([sees(left), sees(back)], [[`${again} on`], [`${other} on`]]);
        left.leave();
        back.leave();
        await pass(100);
        devices = [];
    }
});

test('who takes the call on another device, or finds it full, is told so', async () => {
    const phone = await join('ann');
    await pass(100);
    const laptop = await join('ann', 'laptop');
    await pass(100);
    assert.deepEqual([phone.why, laptop.phase], ['elsewhere', 'on']);
    for (const user of ['ben', 'cat', 'dan', 'eve', 'fay']) await join(user);
    const gus = await join('gus');
    assert.deepEqual([gus.phase, gus.why], ['over', 'CROWDED']);
});

/* It lost the connection for a while, and does not know it yet. */
test('whom the server took out comes in again', async () => {
    const ann = await join('ann');
    await pass(100);
    tellAll(() => []);
    await pass(100);
    assert.deepEqual([ann.phase, call.in], ['on', [{ u: 'ann', d: 'phone' }]]);
});

async function joinAll(...users) {
    const meetings = [];
    for (const user of users) meetings.push(await join(user));
    await pass(100);
    return meetings;
}

function assertAllConnected() {
    for (const { u, meeting } of devices) {
        const others = devices.filter((one) => one.u !== u).map((one) => `${one.u} on`);
        assert.deepEqual(sees(meeting), others.sort(), `as seen by ${u}`);
        for (const { peer } of meeting.links.values()) assert.equal(peer.other.other, peer);
    }
}

const remove = (user) => tellAll((all) => all.filter(({ u }) => u !== user));
const firstPeer = ({ links }) => [...links.values()][0].peer;

for (const user of ['ann', 'ben', 'cat'])
    test(`everyone reconnects after the server removes ${user}`, async () => {
        await joinAll('ann', 'ben', 'cat');
        remove(user);
        await pass(10_000);
        assertAllConnected();
    });

test('a removed device rejoins after a long server outage', async () => {
    await joinAll('ann', 'ben');
    unavailable = true;
    remove('ben');
    await pass(30_000);
    unavailable = false;
    await pass(10_000);
    assertAllConnected();
});

test('a repeated join accepts a participant list that is older than its response', async () => {
    const [ann] = await joinAll('ann');
    const offline = devices.pop();
    await joinAll('ben');
    const list = call;
    call = { ...call, ver: call.ver + 1 }; // Any message or read receipt raises the chat's version.
    devices.push(offline);
    await ann.enter();
    ann.told(list);
    await pass(10_000);
    assertAllConnected();
});

for (const ms of [3000, 7000])
    test(`devices connect and reconnect when a note takes ${ms} ms`, async () => {
        noteMs = ms;
        const all = await joinAll('ann', 'ben');
        const first = firstPeer(all[1]);
        await pass(40_000);
        assertAllConnected();
        for (const meeting of all) firstPeer(meeting).on.state('disconnected');
        await pass(40_000);
        assertAllConnected();
        assert.equal(first.closed, false, 'duplicate answers do not break the connection');
    });

test('overloaded devices connect although an offer takes a minute to be answered', async () => {
    noteMs = 30_000;
    await joinAll('ann', 'ben');
    await pass(65_000);
    assertAllConnected();
});

test('a step that fails after the connection has recovered starts a new connection', async () => {
    const [, ben] = await joinAll('ann', 'ben');
    const peer = firstPeer(ben);
    peer.accept = async () => {
        peer.on.state('connected');
        throw new Error('the answer was rejected');
    };
    peer.on.state('disconnected');
    await pass(15_000);
    assert.ok(peer.closed);
    assertAllConnected();
});

test('a late failure of a replaced connection leaves the new one open', async () => {
    const [, ben] = await joinAll('ann', 'ben');
    let fail;
    firstPeer(ben).offer = () => new Promise((_, reject) => (fail = reject));
    firstPeer(ben).on.state('disconnected');
    await pass(30_000);
    fail(new Error('the connection is closed'));
    await pass(100);
    assertAllConnected();
});

test('a change of order keeps a working connection, and applies once it is lost', async () => {
    const [ann] = await joinAll('ann', 'ben');
    const peer = firstPeer(ann);
    tellAll((all) => [...all].reverse());
    await pass(10_000);
    assert.equal(peer.closed, false);
    peer.on.state('disconnected');
    await pass(10_000);
    assertAllConnected();
});

test("the list of an ended call does not replace the new call's number", async () => {
    const [ann] = await joinAll('ann');
    call = { ...call, s: 9, in: [] };
    await ann.enter();
    assert.equal(ann.re, 9);
});

test('a successful join is not repeated', async (t) => {
    const [ann] = await joinAll('ann');
    const requests = t.mock.method(ann.client.session, 'request');
    ann.told({ ...call, ver: call.ver + 100, in: [] });
    await pass(10_000);
    assert.equal(requests.mock.callCount(), 1);
});

test('an answer that has only an SDP is accepted', async () => {
    const [ann] = await joinAll('ann');
    const { tell } = ann.client.session;
    ann.client.session.tell = (op, note) => tell(op, { ...note, b: { sdp: note.b.sdp } });
    await joinAll('ben');
    assertAllConnected();
});

test('an offer that was created offline is replaced, not repeated', async () => {
    const [, ben] = await joinAll('ann', 'ben');
    const { session } = ben.client;
    lose = () => !session.online;
    session.online = false;
    firstPeer(ben).on.state('disconnected');
    await pass(10_000);
    const { attempt } = firstPeer(ben);
    session.online = true;
    await pass(5000);
    assertAllConnected();
    assert.notEqual(firstPeer(ben).attempt, attempt);
});

test('a device whose session ends leaves the call and releases the microphone', async (t) => {
    const [, ben] = await joinAll('ann', 'ben');
    const [peer, stop] = [firstPeer(ben), t.mock.fn()];
    ben.stream.getTracks = () => [{ stop }];
    Object.assign(ben.client.session, { state: 'over', online: false });
    await pass(1100);
    assert.deepEqual([ben.phase, peer.closed, stop.mock.callCount()], ['over', true, 1]);
});

test('a locked device leaves a call only in an encrypted chat', async () => {
    const [, ben] = await joinAll('ann', 'ben');
    const peer = firstPeer(ben);
    for (const encrypted of [false, true]) {
        ben.client.encryption = { isEncrypted: () => encrypted, status: { state: 'locked' } };
        await pass(1100);
        assert.deepEqual([ben.over, Boolean(peer.closed)], [encrypted, encrypted]);
    }
});

for (const [blocked, other] of [
    ['ann', 'cat'],
    ['cat', 'ann'],
])
    test(`blocking ${blocked} during a call ends only that connection, until it is undone`, async () => {
        const [, ben] = await joinAll('ann', 'ben', 'cat');
        const { peer } = ben.links.get(`${blocked}/phone`);
        lose = (u) => u === blocked;
        ben.client.blocks.users.add(blocked);
        await pass(1100);
        assert.ok(peer.closed);
        await pass(30_000);
        assert.deepEqual(sees(ben), [`${blocked} lost`, `${other} on`].sort());
        lose = () => false;
        ben.client.blocks.users.clear();
        await pass(30_000);
        assertAllConnected();
    });
