/* encryption_worker.js -- runs the encryption engine off the page's thread. engine_proxy.js starts it.
 *
 * Its requests go through the page's connection. The build substitutes LIBRARY. */

import { Engine } from '../../js/encryption/engine/engine.js';
import { connect } from './rpc.js';

/** @type {any} */
let engine;

const callPage = connect(self, async (method, args) => {
    if (method !== 'open') return engine[method](...args);
    engine = await Engine.open({
        ...args[0],
        wasmUrl: new URL(LIBRARY, location.href).href,
        request: (op, fields) => callPage('request', op, fields),
        notify: (what, detail) => void callPage('notify', what, detail),
    });
    return undefined;
});
