/* socket.js -- WebSocket for Node, which has its own from version 22 on. */
import Socket from 'ws';

export class WebSocket extends Socket {
    /** @param {string} url @param {string} protocol */
    constructor(url, protocol) {
        super(url, protocol);
        this.on('error', () => {}); // `close` follows, as in a browser.
    }
}
