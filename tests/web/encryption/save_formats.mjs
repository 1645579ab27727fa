/* tests/web/encryption/save_formats.mjs -- writes saved/<version of the library>.json for saved.test.mjs.
 *
 *     node tests/web/encryption/save_formats.mjs
 *
 * Run it after each upgrade of the library, and keep the earlier files. The keys in them belong to a
 * cluster that exists only while this script runs. */
import { mkdir, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';

import { expect, World } from './clients.mjs';

const { devDependencies } = createRequire(import.meta.url)('../../../chatd/js/package.json');
const version = devDependencies['@matrix-org/matrix-sdk-crypto-wasm'];
const c = 'd/alice/bob';
const texts = ['from Bob', 'from Alice'];
const prf = Array.from({ length: 32 }, (_, i) => i);

const world = await World.start();
try {
    const [alice, bob] = [await world.tab('alice'), await world.tab('bob')];
    const { encryption, session } = alice;
    const recoveryKey = await encryption.call('createRecoveryKey');
    await encryption.call('addPasskey', { id: 'key', prf: Uint8Array.from(prf) });
    await bob.encryption.enable(c);
    for (const [at, client] of [bob, alice].entries()) {
        client.say(c, texts[at]);
        await expect(() => alice.texts(c), texts.slice(0, at + 1));
    }
    await encryption.call('sync');

    const mine = await session.request('keys.mine', {});
    const { ev } = await world.cluster.user('alice').ask('hist', { c });
    const store = alice.browser.under('keys');
    const saved = {
        c,
        texts,
        recoveryKey,
        prf,
        mine,
        events: ev.filter(({ k }) => k === 'msg'),
        queue: await session.request('keys.receive', {
            device: mine.dehydrated[0].device,
            from: 0,
        }),
        backup: await session.request('keys.restore', {}),
        store: Object.fromEntries(store.keys().map((key) => [key, store.get(key)])),
    };
    await mkdir(new URL('saved/', import.meta.url), { recursive: true });
    await writeFile(
        new URL(`saved/${version}.json`, import.meta.url),
        `${JSON.stringify(saved)}\n`,
    );
} finally {
    await world.stop();
}
