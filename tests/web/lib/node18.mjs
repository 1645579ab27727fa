/* tests/web/lib/node18.mjs -- gives Debian 12's Node 18 the parts of Node 20 that the tests and the
 * web client's modules use. CMake preloads it into tests. It does nothing in later versions. */
import { File } from 'node:buffer';
import { webcrypto } from 'node:crypto';
import http from 'node:http';
import https from 'node:https';
import { createRequire } from 'node:module';
import { mock } from 'node:test';

function define(target, values) {
    for (const [name, value] of Object.entries(values))
        Object.defineProperty(target, name, { value, writable: true, configurable: true });
}

function addStandardApis() {
    define(globalThis, { crypto: webcrypto, CryptoKey: webcrypto.CryptoKey, File });
    define(Array.prototype, {
        toReversed() {
            return [...this].reverse();
        },
        toSorted(compare) {
            return [...this].sort(compare);
        },
        with(index, value) {
            return Object.assign([...this], { [index < 0 ? this.length + index : index]: value });
        },
    });
    define(Headers.prototype, {
        getSetCookie() {
            // The cookies are joined by commas, but so are the parts of an expiry date.
            return this.get('set-cookie')?.split(/, (?=[^ ;=]+=)/) ?? [];
        },
    });
}

function makeCloseReturnTheServer({ prototype }) {
    const { close } = prototype;
    prototype.close = function (callback) {
        close.call(this, callback);
        return this;
    };
}

/* The mock timers of Node 18 take other arguments, and cannot mock Date. */
function replaceMockTimers() {
    const clocks = new WeakMap();
    define(Object.getPrototypeOf(mock.timers), {
        enable({ apis }) {
            const toFake = apis.flatMap((api) =>
                api === 'Date' ? api : [api, api.replace('set', 'clear')],
            );
            const { install } = createRequire(import.meta.url)('@sinonjs/fake-timers');
            clocks.set(this, install({ toFake, shouldClearNativeTimers: true }));
        },
        tick(ms) {
            clocks.get(this).jump(ms); // As in Node 20, callbacks see the time at the end of the step.
        },
        reset() {
            clocks.get(this)?.uninstall();
            clocks.delete(this);
        },
    });
}

if (process.version.startsWith('v18.')) {
    addStandardApis();
    makeCloseReturnTheServer(http.Server);
    makeCloseReturnTheServer(https.Server);
    replaceMockTimers();
}
