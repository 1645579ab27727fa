/* tests/web/sdk/faulty_proxy.mjs -- a reverse proxy that makes chosen requests fail, over HTTP and
 * WebSocket alike.
 *
 * decide(name) gets an operation, `connect` for a WebSocket handshake, or the method of a file
 * transfer. It returns nothing to pass the request on, or a fault:
 *   'reset'         closes the connection instead
 *   'lose'          passes the request on, and closes the connection in place of the response
 *   'cut'           closes the connection after the first half of a file
 *   'hang'          never responds
 *   {err}           responds with this error of the protocol
 *   {status, type}  responds with a page of its own, which echoes the request's headers */
import { once } from 'node:events';
import http from 'node:http';

import WebSocket, { WebSocketServer } from 'ws';

const ignore = () => {};
const half = (body) => body.subarray(0, body.length >> 1);

async function serve(origin, decide, request, response) {
    const { url, method, headers } = request;
    const body = Buffer.concat(await request.toArray());
    const fault = decide(url.startsWith('/v1/files/') ? method : url.slice('/v1/'.length));
    if (fault === 'hang') return;
    if (fault === 'reset') return void response.destroy();
    if (fault?.err || fault?.status) {
        const type = fault.type ?? 'application/json';
        response.writeHead(fault.status ?? fault.err.code, { 'content-type': type });
        return void response.end(JSON.stringify(fault.err ?? { headers }));
    }
    const sent = fault === 'cut' ? half(body) : body;
    const options = {
        method,
        headers: { ...headers, 'content-length': sent.length },
        agent: false,
    };
    const upstream = http.request(origin + url, options).on('error', ignore);
    response.on('close', () => upstream.destroy());
    const [reply] = await once(upstream.end(sent), 'response');
    const content = Buffer.concat(await reply.toArray());
    if (fault === 'lose' || sent.length < body.length) return void response.destroy();
    response.writeHead(reply.statusCode, reply.headers);
    if (fault === 'cut') response.write(half(content), () => response.destroy());
    else response.end(content);
}

function relay(client, upstream, decide, rewrite) {
    let lost;
    client.on('error', ignore).on('message', (frame) => {
        const { i, ...request } = JSON.parse(frame);
        const fault = decide(Object.keys(request)[0]);
        if (fault === 'lose') lost = `{"i":${i},`;
        if (!fault || fault === 'lose') upstream.send(`${frame}`);
        else if (fault.err) client.send(JSON.stringify({ i, err: fault.err }));
        else if (fault !== 'hang') client.terminate();
    });
    upstream.on('message', (frame) =>
        lost && frame.includes(lost) ? client.terminate() : client.send(rewrite(`${frame}`)),
    );
    upstream.on('close', (code) => client.close(code >= 4000 ? code : 1011));
}

/* Returns the proxy's URL. It closes with the test t. rewrite() changes the server's WebSocket frames. */
export async function faultyProxy(t, origin, decide, rewrite = (frame) => frame) {
    const sockets = new WebSocketServer({ noServer: true });
    const server = http.createServer((request, response) =>
        serve(origin, decide, request, response).catch(() => response.destroy()),
    );
    server.on('upgrade', (request, socket, head) => {
        const { status } = decide('connect') ?? {};
        socket.on('error', ignore);
        if (status) return void socket.end(`HTTP/1.1 ${status} No\r\ncontent-length: 0\r\n\r\n`);
        const upstream = new WebSocket(`${origin.replace('http', 'ws')}/ws`, 'parley.v1');
        socket.on('close', () => upstream.terminate());
        upstream.on('error', () => socket.destroy());
        upstream.on('open', () =>
            sockets.handleUpgrade(request, socket, head, (client) =>
                relay(client, upstream, decide, rewrite),
            ),
        );
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close().closeAllConnections());
    return `http://127.0.0.1:${server.address().port}`;
}
