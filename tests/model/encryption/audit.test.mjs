/* audit.test.mjs -- which reasons the audit accepts for an unreadable message around a restore. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Audit } from './audit.mjs';
import { Run } from './run.mjs';

const MESSAGE = { k: 'msg', b: { encrypted: { session_id: 'session', ciphertext: 'AwgA' } } };
const [JOIN, KICK] = ['join', 'kick'].map((k) => ({ k, b: { users: ['carol'] } }));
const BACKUP = [JOIN, { k: 'encrypt' }, MESSAGE];
const WRONG_REASON = 'an unreadable message has the wrong reason';

/* Carol's device says before-join about the message, before or after a restore that drops the `lost`
 * events. Returns the rules that the audit reports. */
async function findings({ lost = [KICK, JOIN], deactivated = true, afterRestore = false } = {}) {
    const run = new Run(1, { people: 0 }, new Map());
    const { history } = run;
    let log = [...BACKUP, ...lost];
    run.chats.push({ c: 'c/group', name: 'the group', founders: ['alice'] });
    run.cluster = {
        request: async () => ({
            ev: log.map((event, at) => ({ ...event, s: at + 1, u: 'alice' })),
        }),
    };
    history.shared(MESSAGE.b.encrypted, []);
    history.encrypted('draft', MESSAGE.b);
    history.requested({ user: 'alice' }, 'send', MESSAGE);
    if (deactivated) {
        const off = { user: 'carol', from: 0, to: history.now() };
        history.exceptions.push({ ...off, name: 'deactivated', reasons: ['deactivated'] });
    }
    const read = () =>
        history.decrypted(
            { name: 'carol-1', user: 'carol' },
            [MESSAGE],
            [{ reason: 'before-join' }],
        );
    if (!afterRestore) read();
    await Audit.keepLogs(run, async () => (log = BACKUP));
    if (afterRestore) read();
    (await Audit.begin(run)).checkReadings();
    return [...run.findings.keys()];
}

test('before-join is accepted after a rejoin that a restore later undoes', async () => {
    assert.deepEqual(await findings(), []);
});

test('before-join is wrong once the restore has undone the rejoin', async () => {
    assert.deepEqual(await findings({ afterRestore: true }), [WRONG_REASON]);
});

test('before-join is wrong for a member who never left', async () => {
    assert.deepEqual(await findings({ lost: [] }), [WRONG_REASON]);
});

test('a rejoin does not excuse a missing key', async () => {
    assert.deepEqual(await findings({ deactivated: false }), ['a message is unreadable']);
});
