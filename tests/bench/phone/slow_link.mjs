/* tests/bench/phone/slow_link.mjs -- a TCP proxy on loopback that adds a round-trip time.
 *
 * The browser's own throttling does not delay WebSocket frames or handshakes. */
import { once } from 'node:events';
import net from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const HANDSHAKES = 2; // The round trips of TCP and TLS 1.3, which a connection on loopback lacks.

export class SlowLink {
    origin = ''; // For the browser.
    serverPort = 0;
    rttMs = 0;
    /** @type {{at: number, bytes: number, trips: number}[]} What the browser has received. `trips` is
     * the length of the chain of requests and responses that led to it. */
    received = [];

    static async open() {
        const link = new SlowLink();
        const server = net.createServer({ noDelay: true }, (browser) => link.connect(browser));
        await once(server.listen(0, '127.0.0.1').unref(), 'listening');
        link.origin = `http://127.0.0.1:${/** @type {net.AddressInfo} */ (server.address()).port}`;
        return link;
    }

    /** @param {net.Socket} browser */
    connect(browser) {
        const server = net.connect({ port: this.serverPort, host: '127.0.0.1', noDelay: true });
        const { received } = this; // A new list gets only the traffic of new connections.
        const openAt = Date.now() + HANDSHAKES * this.rttMs;
        let [sent, delivered] = [HANDSHAKES, 0];
        this.forward(browser, server, openAt, () => {
            const trips = Math.max(delivered, HANDSHAKES) + 1;
            return () => (sent = trips);
        });
        this.forward(server, browser, openAt, (bytes) => {
            const trips = sent;
            return () => received.push({ at: Date.now(), bytes, trips: (delivered = trips) });
        });
    }

    /**
     * @param {net.Socket} from @param {net.Socket} to @param {number} openAt
     * @param {(bytes: number) => () => void} sending - returns what to do on arrival
     */
    forward(from, to, openAt, sending) {
        let queue = Promise.resolve();
        /** @param {() => void} deliver */
        const later = (deliver) => {
            const due = Math.max(Date.now(), openAt) + this.rttMs / 2;
            queue = queue.then(() => sleep(Math.max(0, due - Date.now()))).then(deliver);
        };
        from.on('data', (data) => {
            const arrived = sending(data.length);
            later(() => {
                arrived();
                to.write(data);
            });
        });
        from.on('close', () => later(() => to.end())).on('error', () => {});
    }

    /** The bytes and the sequential round trips in a period. @param {number} from @param {number} to */
    traffic(from, to) {
        const chunks = this.received.filter(({ at }) => at >= from && at <= to);
        const before = Math.max(
            0,
            ...this.received.filter(({ at }) => at < from).map(({ trips }) => trips),
        );
        return {
            bytes: chunks.reduce((sum, { bytes }) => sum + bytes, 0),
            trips: Math.max(before, ...chunks.map(({ trips }) => trips)) - before,
        };
    }
}
