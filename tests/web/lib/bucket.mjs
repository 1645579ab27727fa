/* tests/web/lib/bucket.mjs -- MinIO with one bucket, beside a cluster and in its folder. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import path from 'node:path';

import { notYet, until } from '../../lib/until.mjs';

const MINIO = new URL('../../../build-tools/bin/minio', import.meta.url).pathname;

export class Bucket {
    /* admin/install brings it where there is micromamba. */
    static there = existsSync(MINIO);

    /**
     * @param {import('../../lib/cluster.mjs').Cluster} cluster
     * @param {Record<string, string>} settings - more of MinIO's environment
     */
    static async open({ dir, port }, settings = {}) {
        const bucket = new Bucket();
        const address = `127.0.0.1:${port + 9}`; // The cluster has no node 9.
        const login = path.join(dir, 's3.login');
        bucket.url = `http://${address}/chat`;
        bucket.options = ['--files', 's3', '--s3', bucket.url, '--s3-login', login];
        bucket.folder = path.join(dir, 's3', 'chat');
        await mkdir(bucket.folder, { recursive: true });
        await writeFile(login, 'parley:a-secret-word\n');
        const env = {
            MINIO_ROOT_USER: 'parley',
            MINIO_ROOT_PASSWORD: 'a-secret-word',
            MINIO_UPDATE: 'off',
            MINIO_BROWSER: 'off',
            HOME: dir,
            ...settings,
        };
        const args = ['server', '--quiet', '--address', address, path.join(dir, 's3')];
        bucket.process = spawn(MINIO, args, { env, stdio: ['ignore', 2, 2] });
        const health = () => fetch(`http://${address}/minio/health/cluster`);
        await until('the store answers', () => health().then(({ ok }) => ok, notYet));
        return bucket;
    }

    /* Its objects. */
    async count() {
        return (await readdir(this.folder)).length;
    }

    async close() {
        if (this.process.kill('SIGKILL')) await once(this.process, 'exit');
    }
}
