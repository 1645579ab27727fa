/* tests/bench/streams/jetstream.mjs -- three NATS servers that sync every write, and their Node client. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';

import { jetstream, jetstreamManager } from '@nats-io/jetstream';
import { connect } from '@nats-io/transport-node';

import { Cluster } from '../../lib/cluster.mjs';
import { notYet, until } from '../../lib/until.mjs';

const SERVERS = [1, 2, 3];

/* Calls use(publish), where publish(stream, bytes) resolves with the acknowledgment. */
export async function withJetStream(program, streams, use) {
    const place = await Cluster.create(); // For its ports and its folder.
    const routes = SERVERS.map((i) => `nats://${place.address(100 + i)}`);
    const children = [];
    let client;
    try {
        for (const i of SERVERS) {
            const config = `server_name: n${i}
                listen: "${place.address(i)}"
                jetstream { store_dir: "${place.path(`nats${i}`)}", sync_interval: always }
                cluster { name: bench, listen: "${place.address(100 + i)}", routes: ${JSON.stringify(routes)} }\n`;
            const child = spawn(program, ['--config', await place.file(`${i}.conf`, config)], {
                stdio: 'ignore',
            });
            children.push(child);
        }
        client = await until('NATS listens', () =>
            connect({ servers: place.address(1) }).catch(notYet),
        );
        const manager = await until('JetStream is up', () =>
            jetstreamManager(client).catch(notYet),
        );
        for (const name of streams)
            await until(`${name} exists`, () =>
                manager.streams
                    .add({ name, subjects: [name], storage: 'file', num_replicas: 3 })
                    .catch(notYet),
            );
        const publisher = jetstream(client, { timeout: 60000 });
        return await use((stream, bytes) => publisher.publish(stream, bytes));
    } finally {
        await client?.close();
        for (const child of children) if (child.kill('SIGKILL')) await once(child, 'exit');
        await place.stop();
    }
}
