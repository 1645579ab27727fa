/* index.js -- the client library: a bot in a few lines, and the modules under the web client. */
import { Parley } from './parley.js';

export { directId, isDirect, isUser, peerOf, randomId, userOfToken } from './base/ids.js';
export { Cache } from './chats/cache.js';
export { Chat } from './chats/chat.js';
export { foldOf } from './chats/fold.js';
export { Inbox } from './chats/inbox.js';
export { Outbox } from './chats/outbox.js';
export { Client } from './client.js';
export { watchNetwork } from './connection/network.js';
export { Session } from './connection/session.js';
export { Refusal, Wire } from './connection/wire.js';
export { inherit, replaceDropped, takeDevice } from './device.js';
export { Message, Parley } from './parley.js';
export { indexedDb } from './storage/indexed.js';
export { Memory, Store, storageOf } from './storage/store.js';

/**
 * Connect to a chat server as the user of a token.
 * @param {string | string[]} url - of front-ends: http://HOST:PORT. One is enough that lives at the
 *     first start: it tells of the others
 * @param {string | (() => string | Promise<string>)} token - the function is asked again before one ends
 * @param {import('./parley.js').Options} [options]
 */
export function connect(url, token, options) {
    return new Parley(url, token, options);
}
