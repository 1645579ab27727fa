/* socket.js -- WebSocket for Node, whose own cannot skip compression or batch writes. */
import { setImmediate } from 'node:timers';

import Socket from 'ws';

const APPEND = /^\{"i":\d+,"stream\.append"/;

export class WebSocket extends Socket {
    /** @type {any} */
    #tcp;

    /** @param {string} url @param {string} protocol */
    constructor(url, protocol) {
        super(url, protocol);
        this.on('error', () => {}); // `close` follows, as in a browser.
        this.on('upgrade', (response) => (this.#tcp = response.socket));
    }

    /**
     * Appends can come by the thousand, so they skip compression and share system calls.
     * @param {string} text
     */
    send(text) {
        const isAppend = APPEND.test(text);
        if (isAppend && !this.#tcp.writableCorked) {
            this.#tcp.cork();
            setImmediate(() => this.#tcp.uncork());
        }
        super.send(text, { compress: !isAppend });
    }
}
