/* files.test.mjs -- a large file is encrypted in parts, which the server cannot cut or reorder. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';

import * as engine from '../../../chatd/js/encryption/engine/files.js';
import { Files, PART_BYTES } from '../../../chatd/js/encryption/files.js';
import { loadLibrary } from '../../../chatd/js/encryption/platform/library.js';

await loadLibrary();

let largest = 0;
const files = new Files({
    from: () => 1,
    call(method, bytes, info) {
        largest = Math.max(largest, bytes.length);
        return engine[method](bytes, info);
    },
});

/* The server answers with these bytes, in chunks that do not end where parts do. */
async function download(served, media) {
    const chunks = [served.subarray(0, 7), served.subarray(7, -3), served.subarray(7).subarray(-3)];
    files.fetch = async () => new Response(ReadableStream.from(chunks));
    return Buffer.from(await (await files.download('c', media)).arrayBuffer());
}

async function encrypted(size) {
    const plain = randomBytes(size);
    const { blob, encryption } = await files.encrypt(new Blob([plain]));
    return { plain, served: Buffer.from(await blob.arrayBuffer()), media: { size, encryption } };
}

test('a small file is one attachment', async () => {
    for (const size of [0, 1, 100]) {
        const { plain, served, media } = await encrypted(size);
        assert.equal(media.encryption.parts, undefined);
        assert.deepEqual(await download(served, media), plain);
        const longer = Buffer.concat([served, Buffer.of(0)]);
        await assert.rejects(download(longer, media), { t: 'BIG' });
    }
});

test('a large file reaches the library in parts, and only the whole of it is accepted', async () => {
    const { plain, served, media } = await encrypted(PART_BYTES + 100);
    assert.ok(plain.equals(await download(served, media)));
    assert.equal(largest, PART_BYTES);
    const [first, second] = [served.subarray(0, PART_BYTES), served.subarray(PART_BYTES)];
    for (const wrong of [first, second])
        await assert.rejects(download(wrong, media), { reason: 'malformed' });
});
