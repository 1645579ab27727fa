/* index.js -- the library's exports: the bot API, streams, and the modules that the web client uses. */
import { Parley } from './parley.js';

export { Action } from './actions.js';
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
export { StreamRecord } from './streams/record.js';
export { Streams } from './streams/streams.js';

/**
 * Connects to a Parley server as the user that the token belongs to.
 * @param {string | string[]} url - one or more front-end URLs, such as http://HOST:PORT. One
 *     reachable front-end is enough on the first start, because it reports the others.
 * @param {string | (() => string | Promise<string>)} token - a token, or a function that returns
 *     one. The function is called again before the token expires.
 * @param {import('./parley.js').Options} [options]
 */
export function connect(url, token, options) {
    return new Parley(url, token, options);
}
