/* tests/web/lib/store_gate.mjs -- a proxy in front of a node that holds back chosen transactions, so
 * that a test decides the order of a race. raft/wire/frame.h describes the format. */
import { once } from 'node:events';
import net from 'node:net';

import { until } from '../../lib/until.mjs';

const HEAD_BYTES = 13;
const TXNS = [3, 17]; // Without and with a deadline.

export class StoreGate {
    #wanted;
    #server;

    /** Starts a new cluster's only node behind the gate.
     * @param {import('../../lib/cluster.mjs').Cluster} cluster */
    async startNode(cluster) {
        this.#server = net.createServer({ noDelay: true }, (client) => {
            const node = net.connect({ host: '127.0.0.1', port: cluster.port + 2, noDelay: true });
            client.on('error', () => node.destroy()).on('close', () => node.destroy());
            node.on('error', () => client.destroy()).pipe(client);
            this.#forward(client, node);
        });
        await once(this.#server.listen(cluster.port + 1, '127.0.0.1').unref(), 'listening');
        await cluster.startNode(1, ['--listen-client', cluster.address(2)]);
    }

    /** Waits for the next transaction that contains the text, and holds it back.
     * @param {string} text @returns {Promise<() => void>} a function that lets it through */
    hold(text) {
        const wanted = (this.#wanted = { text });
        return until(`a transaction with ${text}`, () => wanted.release);
    }

    /** @param {net.Socket} client @param {net.Socket} node */
    #forward(client, node) {
        let rest = Buffer.alloc(0);
        client.on('data', (data) => {
            rest = Buffer.concat([rest, data]);
            while (rest.length >= HEAD_BYTES && rest.length >= HEAD_BYTES + rest.readUInt32LE()) {
                const frame = rest.subarray(0, HEAD_BYTES + rest.readUInt32LE());
                rest = rest.subarray(frame.length);
                if (this.#wanted && TXNS.includes(frame[4]) && frame.includes(this.#wanted.text)) {
                    this.#wanted.release = () => node.write(frame);
                    this.#wanted = undefined;
                } else node.write(frame);
            }
        });
    }

    close() {
        this.#server?.close();
    }
}
