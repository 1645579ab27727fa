/* tests/web/sdk/prefs.test.mjs -- the open page notifies in the same cases as push and email. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { Client } from '../../../chatd/js/client.js';
import { Memory, Store } from '../../../chatd/js/storage/store.js';

const CASES = JSON.parse(
    readFileSync(new URL('../../lib/notifications.json', import.meta.url), 'utf8'),
);

function clientWith(prefs, dnd = 0) {
    const store = new Store(new Memory());
    store.set('prefs', { keywords: ['outage'], ...prefs });
    store.set('people', [['zoe', { dnd }, Date.now()]]);
    return new Client({ user: 'zoe', tok: 'zoe', dev: '1' }, 'ws://127.0.0.1/ws', store);
}

test('the rules decide which messages notify', () => {
    const chats = {
        channel: [{ c: 'c/1', title: 'ops' }],
        direct: [{ c: 'd/ann/zoe' }, { c: 'c/2', title: '', direct: true }],
    };
    for (const { chat, rule, own, muted, blocked, notifies } of CASES.rules) {
        for (const row of chats[chat]) {
            const { blocks, inbox, prefs } = clientWith({ rule });
            blocks.heard({ block: blocked ? 'ann' : 'other' });
            inbox.rows.set(row.c, {
                ...row,
                rule: own,
                mute: muted !== 'no',
                until: muted === 'expired' ? 1 : undefined,
            });
            const notified = CASES.messages.filter(
                ({ text, ment, th, broadcast, follows = false }) =>
                    prefs.notifies(
                        { c: row.c, u: 'ann', th, broadcast, ment: ment && [ment], b: { text } },
                        follows,
                    ),
            );
            assert.deepEqual(
                notified.map(({ name }) => name),
                notifies,
                `${row.c} ${rule} ${own} ${muted}`,
            );
        }
    }
});

test('quiet hours and Do Not Disturb pause notifications', () => {
    for (const { quiet, quiet_days, tz, at, dnd_left_ms = 0, paused } of CASES.pauses) {
        const client = clientWith({ quiet, quiet_days, tz }, Date.parse(at) + dnd_left_ms);
        client.now = () => Date.parse(at);
        assert.equal(
            client.prefs.notifies({ c: 'd/ann/zoe', ment: ['zoe'] }),
            !paused,
            `${tz} ${at}`,
        );
    }
});
