/* tests/web/lib/ports.mjs -- ranges of TCP ports that no other test uses. tests/lib/ports.h describes
 * their layout and the locks. */
import { spawnSync } from 'node:child_process';
import { closeSync, existsSync, openSync } from 'node:fs';
import net from 'node:net';

const RANGES = 150;
const OFFSETS = [0, 100, 200, 1000, 1100].flatMap((group) =>
    Array.from({ length: 10 }, (_, n) => group + n),
);

const locks = new Map(); // File descriptors by base port.

/* Reserves a range until releasePort or the end of this process, and returns its base. */
export async function freePort() {
    for (let i = 0; i < RANGES; i++) {
        const base =
            21000 + Math.floor(i / 30) * 2000 + (Math.floor(i / 10) % 3) * 300 + (i % 10) * 10;
        if (locks.has(base)) continue;
        const file = `/tmp/parley-test-port-${base}.lock`;
        const fd = openSync(file, existsSync(file) ? 'r' : 'a'); // It may belong to another user.
        locks.set(base, fd);
        // Node has no flock. The lock belongs to the open file, so it outlives the command.
        const { status } = spawnSync('flock', ['--nonblock', '0'], { stdio: [fd, 'ignore', 2] });
        const free = () => Promise.all(OFFSETS.map((offset) => isFree(base + offset)));
        if (status === 0 && (await free()).every(Boolean)) return base;
        releasePort(base);
    }
    throw new Error('all port ranges for tests are taken');
}

export function releasePort(base) {
    if (locks.has(base)) closeSync(locks.get(base));
    locks.delete(base);
}

function isFree(port) {
    return new Promise((resolve) => {
        const server = net.createServer().once('error', () => resolve(false));
        server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
    });
}
