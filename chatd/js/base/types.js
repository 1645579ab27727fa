/* types.js -- the protocol objects that several modules handle. This file contains only types. */

/**
 * @typedef {object} Refusal - why a request failed
 * @property {number} [code] - the HTTP status, or 0 if the connection was lost
 * @property {string} [t] - the error code, such as `DENIED`
 * @property {string} [msg] - the server's explanation
 * @property {string} [message] - set if this is an Error
 * @property {number} [after_ms] - how long to wait before retrying
 * @property {boolean} [lost] - no reply arrived
 * @property {boolean} [retry] - the same request may succeed later
 */

/**
 * @typedef {object} WireEvent - a chat event, as the server sends it
 * @property {number} s - its sequence number
 * @property {number} ts
 * @property {string} u - the sender
 * @property {string} k - the kind, such as `msg` or `edit`
 * @property {any} [b] - the body, which the sender chooses freely
 * @property {number} [re] - the message that it refers to
 * @property {number} [th] - the root of its thread
 * @property {boolean} [broadcast] - it is a reply that was also sent to the channel
 * @property {number} [at] - the original time of an imported message
 * @property {number} [after] - if it was imported after newer events: the time of the newest one
 * @property {boolean} [x] - the message was deleted
 * @property {import('../files/uploads.js').Media[]} [media]
 */

/**
 * @typedef {object} InboxRow - an entry of the chat list
 * @property {string} c
 * @property {number} head - the sequence number of the latest event
 * @property {WireEvent} [last] - the latest message
 * @property {number} [first] - earlier events have expired, or the user may not read them
 * @property {boolean} [large] - the group has more than 256 members
 * @property {string} [rule] - the notification preference
 */

/** @typedef {{u: string, role: string, via?: string}} Member */

export {};
