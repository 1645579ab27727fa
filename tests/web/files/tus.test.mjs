/* tests/web/files/tus.test.mjs -- uploads by tus-js-client, and by clients that send chunked bodies,
 * as the Java tus client does. */
import assert from 'node:assert/strict';
import { createCipheriv } from 'node:crypto';
import { once } from 'node:events';
import http from 'node:http';
import { Readable } from 'node:stream';
import { after, before, test } from 'node:test';

import { Upload } from 'tus-js-client';

import { Cluster } from '../../lib/cluster.mjs';
import { until } from '../../lib/until.mjs';

const CHUNK = 60 * 1024; // The cluster stores a file's bytes as soon as this many have arrived.
const SIZE = 8 * CHUNK;
const BYTES = createCipheriv('aes-128-ctr', Buffer.alloc(16), Buffer.alloc(16)).update(
    Buffer.alloc(SIZE),
);
const NOTHING = Buffer.alloc(0);

let cluster, endpoint, headers;

before(async () => {
    cluster = await Cluster.dev();
    endpoint = `${cluster.url(1)}v1/files?c=d/alice/bob`;
    headers = { authorization: `Bearer ${(await cluster.parley('token', 'alice')).trim()}` };
});

after(() => cluster?.stop());

function upload(source, options) {
    return new Promise((resolve, onError) => {
        const onSuccess = () => resolve(job.url);
        const settings = { endpoint, headers, retryDelays: null, onSuccess, onError, ...options };
        const job = new Upload(source, settings);
        job.start();
    });
}

async function assertStored(url, bytes = BYTES) {
    const response = await fetch(url, { headers });
    assert.equal(response.status, 200);
    assert.ok(bytes.equals(Buffer.from(await response.arrayBuffer())));
}

const post = (url, more) =>
    fetch(url, { method: 'POST', headers: { ...headers, 'tus-resumable': '1.0.0', ...more } });

async function create() {
    const response = await post(endpoint, { 'upload-length': SIZE });
    return new URL(response.headers.get('location'), endpoint).href;
}

async function offsetOf(url) {
    const response = await post(url, { 'x-http-method-override': 'HEAD' });
    return Number(response.headers.get('upload-offset'));
}

/* Begins a chunked PATCH with the headers of the Java client. */
async function patch(url, offset, bytes) {
    const request = http.request(url, {
        method: 'POST',
        headers: {
            ...headers,
            'x-http-method-override': 'PATCH',
            'content-type': 'application/offset+octet-stream',
            'transfer-encoding': 'chunked',
            'upload-offset': offset,
            expect: '100-continue',
        },
    });
    await once(request, 'continue');
    for (let at = 0; at < bytes.length; at += 30001) request.write(bytes.subarray(at, at + 30001));
    return request;
}

async function statusOf(request) {
    const [response] = await once(request, 'response');
    response.resume();
    return response.statusCode;
}

test('tus-js-client uploads buffers and streams, also with overridePatchMethod', async () => {
    await assertStored(await upload(BYTES, { metadata: { filename: 'ä.bin' } }));
    await assertStored(await upload(NOTHING), NOTHING);
    const stream = Readable.from([BYTES], { objectMode: false });
    const options = { uploadSize: SIZE, chunkSize: 200000, overridePatchMethod: true };
    await assertStored(await upload(stream, options));
});

test('tus-js-client resumes at another front-end what a broken chunked body left', async () => {
    const url = await create();
    const request = await patch(url, 0, BYTES.subarray(0, 1000));
    request.on('error', () => {}).write('', () => request.socket.end());
    await until('the bytes are stored', async () => (await offsetOf(url)) === 1000);
    const uploadUrl = url.replace(cluster.url(1), cluster.url(2));
    assert.equal(await upload(BYTES, { uploadUrl }), uploadUrl);
    await assertStored(url);
});

test('an upload is canceled by tus-js-client, or by a POST that names DELETE', async () => {
    const [first, second] = [await create(), await create()];
    await Upload.terminate(first, { headers });
    assert.equal((await post(second, { 'x-http-method-override': 'DELETE' })).status, 204);
    for (const url of [first, second]) {
        assert.equal((await post(url, { 'x-http-method-override': 'HEAD' })).status, 404);
    }
});

test('a chunked body is stored, and a complete file accepts only an empty one', async () => {
    const url = await create();
    assert.equal(await statusOf((await patch(url, 0, BYTES.subarray(0, 7))).end()), 204);
    assert.equal(await statusOf((await patch(url, 7, BYTES.subarray(7))).end()), 204);
    assert.equal(await statusOf((await patch(url, SIZE, NOTHING)).end()), 204);
    assert.equal(await statusOf((await patch(url, SIZE, NOTHING)).end('x')), 409);
    await assertStored(url);
});

test('a chunked body that is too long or malformed does not complete the file', async () => {
    const endings = [
        [413, (request) => request.end('x')],
        [400, (request) => request.socket.write('no size\r\n')],
    ];
    for (const [status, end] of endings) {
        const uploadUrl = await create();
        const request = await patch(uploadUrl, 0, BYTES);
        await until('it is being stored', async () => (await offsetOf(uploadUrl)) >= SIZE - CHUNK);
        assert.ok((await offsetOf(uploadUrl)) < SIZE);
        end(request);
        assert.equal(await statusOf(request), status);
        await assertStored(await upload(BYTES, { uploadUrl, retryDelays: [10, 100, 1000] }));
    }
});
