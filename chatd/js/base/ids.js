/* ids.js -- ids of users and chats, and the links and tokens that carry them. */

const USER = /^[A-Za-z0-9][A-Za-z0-9._@+=|:~-]{0,63}$/;

export function isUser(text) {
    return USER.test(text);
}

const SIGNS = '+-.0123456789:=@ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz|~'; // In order.
const USER_MAX = 64;

/**
 * The id just before another one in the order of lists: what comes next there is the other one, if it
 * is in the list. undefined: it is the first of all.
 * @param {string} user
 */
export function idBefore(user) {
    const start = user.slice(0, -1);
    const before = [...SIGNS].filter((sign) => sign < user.at(-1) && isUser(start + sign)).at(-1);
    return before ? (start + before).padEnd(USER_MAX, '~') : start || undefined;
}

/* Whether it is an account that was made here; others come by tokens. */
export function isAccount(user) {
    return /^u[a-z2-7]{15}$/.test(user);
}

/** Whether the user is a program. @param {string} user */
export function isBot(user) {
    return user.startsWith('bot:');
}

export function isChat(text) {
    return (
        /^c\/[^/\s]{1,200}$/.test(text) ||
        (isDirect(text) && text.split('/').slice(1).every(isUser))
    );
}

/* Returns the id of the direct chat between two users. Ids are ASCII, so they sort by byte. */
export function directId(a, b) {
    return a <= b ? `d/${a}/${b}` : `d/${b}/${a}`;
}

export function isDirect(c) {
    return /^d\/[^/]+\/[^/]+$/.test(c);
}

/* Returns the other user in a direct chat, or `me` for notes to self. */
export function peerOf(c, me) {
    const [, a, b] = c.split('/');
    return a === me ? b : a;
}

/** @param {Uint8Array} bytes */
export function toHex(bytes) {
    return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}

/* Returns a string made from `bytes` random bytes. It also works outside a secure context. */
export function randomId(bytes = 16) {
    return toHex(crypto.getRandomValues(new Uint8Array(bytes)));
}

/* Returns a token's user id, or null if it is not a token. Only the server verifies tokens. */
export function userOfToken(tok) {
    try {
        const part = tok.split('.')[1].replace(/-/g, '+').replace(/_/g, '/');
        const bytes = Uint8Array.from(atob(part), (char) => char.charCodeAt(0));
        const { sub } = JSON.parse(new TextDecoder().decode(bytes));
        return isUser(sub) ? sub : null;
    } catch {
        return null;
    }
}

/* A code or token without what was pasted with it: a blank, a bracket, the end of a sentence. */
function codeIn(text) {
    return text?.match(/[\w-]+(\.[\w-]+)*/)?.[0] ?? null;
}

/* What a link's fragment says: {tok, user, chat}, {join} of an invitation, {reset} of a link that
 * sets a password, {confirm} of one that confirms a mail address, {qr} of a QR code,
 * {linking} of one that links a company login,
 * {place} of one to a message, or {signin}: how it went at the company's identity provider; null when it holds
 * none of them. */
export function readFragment(hash) {
    const fields = new URLSearchParams(hash.replace(/^#/, ''));
    const tok = codeIn(fields.get('token'));
    const join = codeIn(fields.get('join'));
    const signin = fields.get('signin');
    if (join) return { join };
    const reset = codeIn(fields.get('reset'));
    if (reset) return { reset };
    const confirm = codeIn(fields.get('confirm'));
    if (confirm) return { confirm };
    const linking = codeIn(fields.get('link'));
    if (linking) return { linking };
    const qr = codeIn(fields.get('qr'));
    if (qr) return { qr };
    if (signin) return { signin };
    const user = tok ? userOfToken(tok) : null;
    const named = fields.get('chat');
    const chat = named && isChat(named) ? named : null;
    if (tok) return { tok, user, chat };
    const at = (name) => (/^\d{1,15}$/.test(fields.get(name) ?? '') ? Number(fields.get(name)) : 0);
    return chat ? { place: { c: chat, s: at('s'), th: at('th') } } : null;
}

/**
 * A link to a message, for members of its chat.
 * @param {string} page - its address
 * @param {{c: string, s: number, th?: number}} place - th: the message in whose thread it is, if any
 */
export function linkTo(page, { c, s, th }) {
    const chat = encodeURIComponent(c).replaceAll('%2F', '/');
    return `${page.replace(/[#?].*/, '')}#chat=${chat}${th ? `&th=${th}` : ''}&s=${s}`;
}

/* Text as the protocol takes it: no lone surrogates. */
export function cleanText(text) {
    return text.replace(
        /[\uD800-\uDBFF](?![\uDC00-\uDFFF])|(?<![\uD800-\uDBFF])[\uDC00-\uDFFF]/g,
        '\uFFFD',
    );
}

/* Whether there is anything to see in text: not only spaces and what joins or hides. */
export function isVisible(text) {
    return /[^\p{White_Space}\p{Default_Ignorable_Code_Point}\p{C}\u2800]/u.test(text);
}

export function bytesOf(value) {
    return new TextEncoder().encode(JSON.stringify(value)).length;
}
