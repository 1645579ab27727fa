/* encryption_sw.js -- the service worker of a browser that has notifications and encryption keys:
 * sw.js, plus the engine to decrypt the message that a push is about.
 *
 * The engine takes the same Web Lock as those of the open tabs. The build substitutes LIBRARY. */

import { truncate } from '../../js/base/truncate.js';
import { Engine } from '../../js/encryption/engine/engine.js';
import { loadAccount } from '../notifications/push_account.js';
import { requestAs } from '../notifications/push_request.js';
import { decryptPushes } from './sw.js';

const TEXT_MAX = 300;

/** @param {{c: string, s: number}} push @returns {Promise<string | undefined>} */
async function decrypt({ c, s }) {
    const account = await loadAccount();
    if (!account) return undefined;
    const { user, tok, storeName } = account;
    const request = requestAs(tok);
    const [me, page] = await Promise.all([
        request('me.get', {}),
        request('hist', { c, from: s, limit: 1 }),
    ]);
    const [event] = page.ev;
    // Another user may have logged in to this browser since.
    if (me.u !== user || event?.s !== s || event.b?.encrypted === undefined) return undefined;
    const wasmUrl = new URL(LIBRARY, location.href).href;
    const engine = await Engine.open({ user, request, notify() {}, storeName, wasmUrl });
    try {
        const [{ b, media, warning }] = await engine.decrypt(c, [event]);
        if (warning) return undefined; // A notification has no room to explain it.
        const text = [b?.text, media?.[0]?.name].find((one) => typeof one === 'string' && one);
        return text && truncate(text, TEXT_MAX);
    } finally {
        await engine.close();
    }
}

decryptPushes(decrypt);
