/* signaling.test.mjs -- the notes of a call in an encrypted chat, with an engine that is slow or fails. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as later } from 'node:timers/promises';

import { Signaling } from '../../../chatd/web/calls/signaling.js';

const note = (k, b = {}) => ({ c: 'd/alice/bob', k, re: 7, u: 'bob', to: { u: 'bob' }, b });

function signalingWith(engine) {
    const told = [];
    const session = { tell: (op, sent) => told.push(sent) };
    const encryption = { isEncrypted: () => true, call: engine };
    return { told, signaling: new Signaling({ session, encryption, validate: (_, data) => data }) };
}

test('notes keep their order, and a repeated offer is encrypted and decrypted once', async (t) => {
    const engine = t.mock.fn((method) =>
        later(method === 'encryptSignal' ? { encrypted: 'x' } : { sdp: 'v=0' }),
    );
    const { told, signaling } = signalingWith(engine);
    const offer = note('offer', { sdp: 'v=0' });
    for (const one of [offer, offer, note('end')]) signaling.send(one, assert.fail);
    await signaling.outgoing.last;
    assert.deepEqual(
        told.map(({ b }) => b),
        [{ encrypted: 'x' }, { encrypted: 'x' }, {}],
    );
    const heard = [];
    for (const one of told) signaling.receive(one, (plain) => heard.push(plain), assert.fail);
    await signaling.incoming.last;
    assert.deepEqual(heard, [offer, offer, note('end')]);
    assert.equal(engine.mock.callCount(), 2);
});

test('without encryption, an offer is neither sent nor accepted', async () => {
    const { told, signaling } = signalingWith(() => Promise.reject({ reason: 'locked' }));
    const outcomes = [];
    signaling.send(note('offer', { sdp: 'v=0' }), () => outcomes.push('failed'));
    await signaling.outgoing.last;
    signaling.receive(
        note('answer', { sdp: 'v=0' }),
        () => outcomes.push('heard'),
        (why) => outcomes.push(why),
    );
    await signaling.incoming.last;
    assert.deepEqual([told, outcomes], [[], ['failed', 'unencrypted']]);
});

test('an offer that is repeated in a new call is encrypted for that call', async () => {
    const { told, signaling } = signalingWith(async (method, c, { call }) => ({ encrypted: call }));
    const offer = note('offer', { sdp: 'v=0' });
    for (const re of [7, 9]) signaling.send({ ...offer, re }, assert.fail);
    await signaling.outgoing.last;
    assert.deepEqual(
        told.map(({ b }) => b.encrypted),
        [7, 9],
    );
});
