/* tests/web/encryption/saved.test.mjs -- keys that were saved with each version of the library still open.
 *
 * Method: each file in saved/ has Alice's device store, and what the server held for her, as
 * save_formats.mjs wrote them. Never change or delete such a file once its version has been released. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { before, test } from 'node:test';

import { restoreAll } from '../../../chatd/js/encryption/engine/backup.js';
import { readDehydrated } from '../../../chatd/js/encryption/engine/dehydrated.js';
import { Device } from '../../../chatd/js/encryption/engine/device.js';
import { validateSecrets } from '../../../chatd/js/encryption/engine/identity.js';
import { userId } from '../../../chatd/js/encryption/platform/ids.js';
import { loadLibrary, withScratchMachine } from '../../../chatd/js/encryption/platform/library.js';
import { parseRecoveryKey } from '../../../chatd/js/encryption/engine/recovery_key.js';
import { exportRoomKeys } from '../../../chatd/js/encryption/engine/room_keys.js';
import { decryptEntry } from '../../../chatd/js/encryption/engine/secret_storage.js';
import { openEngine } from '../../../chatd/js/encryption/node_engine.js';
import { Memory, Store } from '../../../chatd/js/storage/store.js';

const user = 'alice';
const require = createRequire(import.meta.url);
const files = readdirSync(new URL('saved/', import.meta.url));

before(() => loadLibrary());

test('there is a file for the current version of the library', () => {
    const { devDependencies } = require('../../../chatd/js/package.json');
    const version = devDependencies['@matrix-org/matrix-sdk-crypto-wasm'];
    assert.ok(files.includes(`${version}.json`), 'run tests/web/encryption/save_formats.mjs');
});

/* Returns the ids of the room keys that read() gives a new device, if the server answers `answer`. */
function sessionsFrom(secrets, answer, read) {
    return withScratchMachine(userId(user), async (machine) => {
        const device = new Device(
            { user, request: async () => answer, heartbeat() {} },
            { put() {} },
        );
        device.secrets = secrets;
        await read(Object.defineProperty(device, 'machine', { value: machine }));
        return (await exportRoomKeys(machine)).map((key) => key.session_id).sort();
    });
}

for (const file of files) {
    const saved = require(`./saved/${file}`);
    const { c, events, mine } = saved;

    test(`${file}: the device's store opens, with its room keys and pins`, async (t) => {
        const store = new Store(new Memory());
        for (const [key, value] of Object.entries(saved.store)) store.set(key, value);
        const request = () => Promise.reject(new Error('offline'));
        const engine = await openEngine({ user, request, notify() {} }, store, 'Test');
        t.after(() => engine.close());
        const texts = (await engine.decrypt(c, events)).map(({ b, reason }) => reason ?? b.text);
        assert.deepEqual(texts, saved.texts);
        const { known, changed } = await engine.identity('bob');
        assert.deepEqual([known, changed], [true, false]);
    });

    test(`${file}: secret storage, the dehydrated device and the key backup open`, async () => {
        const open = (name, keys) => decryptEntry(user, name, keys, mine.secrets[name]);
        const bundle = await open('recovery', parseRecoveryKey(saved.recoveryKey));
        assert.deepEqual(await open('passkey/key', [Uint8Array.from(saved.prf)]), bundle);
        const secrets = await validateSecrets({ user }, mine, bundle, { checkBackupKey: true });
        const sessions = events.map(({ b }) => b.encrypted.session_id).sort();
        const fromQueue = (device) => readDehydrated(device, mine.dehydrated);
        assert.deepEqual(await sessionsFrom(secrets, saved.queue, fromQueue), sessions);
        assert.deepEqual(await sessionsFrom(secrets, saved.backup, restoreAll), sessions);
    });
}
