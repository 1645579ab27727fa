/* tests/web/lib/relay.mjs -- a relay for calls on loopback, which front-end 1 knows; and browsers with a
 * microphone and a camera that make up what they hear and see. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';

const SECRET = 'between the front-ends and the relay';

export const CALL_FLAGS = [
    '--allow-loopback-in-peer-connection',
    '--disable-features=WebRtcHideLocalIpsWithMdns',
    '--use-fake-device-for-media-stream=fps=5', // Video is most of a call's CPU time.
    '--use-fake-ui-for-media-stream',
];

/**
 * @param {import('../../lib/cluster.mjs').Cluster} cluster
 * @param {...string} options - more of front-end 1
 */
export async function startRelay(cluster, ...options) {
    const port = cluster.port + 7; // The cluster has no node 7.
    const relay = spawn(
        'turnserver',
        ['-n', '--listening-ip', '127.0.0.1', '--listening-port', port, '--relay-ip', '127.0.0.1']
            .concat('--use-auth-secret', `--static-auth-secret=${SECRET}`, '--realm', 'parley')
            .concat('--allow-loopback-peers', '--no-cli', '--no-tls', '--no-dtls')
            .concat('--log-file', 'stdout', '--pidfile', cluster.path('relay'))
            .map(String),
        { stdio: 'ignore' },
    );
    const secret = await cluster.file('turn.secret', SECRET);
    await cluster.killFront(1);
    await cluster.startFront(1, ['--turn', `${secret} turn:127.0.0.1:${port}`, ...options]);
    return relay;
}

/* The new process has none of the old allocations, so calls need an ICE restart to recover. */
export async function restartRelay(relay) {
    relay.kill('SIGKILL');
    await once(relay, 'exit');
    return spawn(relay.spawnfile, relay.spawnargs.slice(1), { stdio: 'ignore' });
}

/* In the page, before all else: connections by relays alone. `window.connection` is the latest. */
export function byRelay() {
    const Connection = window.RTCPeerConnection;
    window.RTCPeerConnection = class extends Connection {
        constructor(options) {
            super({ ...options, iceTransportPolicy: 'relay' });
            window.connection = this;
        }
    };
}
