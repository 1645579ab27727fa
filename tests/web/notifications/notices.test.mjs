/* tests/web/notifications/notices.test.mjs -- what the page's worker does when a push service wakes it: of a
 * message there is one notice, of a chat the latest, and a click leads to it.
 *
 * The worker runs here, in a browser that is played. */
import assert from 'node:assert/strict';
import { beforeEach, test } from 'node:test';

const handlers = {};
let shown; // By tag.
let pages;
let opened;

const registration = {
    getNotifications: async ({ tag } = {}) =>
        [...shown.values()].filter((notice) => tag === undefined || notice.tag === tag),
    showNotification: async (title, options) => {
        const close = () => shown.delete(options.tag);
        shown.set(options.tag, { title, ...options, close });
    },
};
const clients = {
    matchAll: async () => pages,
    openWindow: async (url) => (opened = url),
};
globalThis.FILES = ['/page-AAAAAAAA.html'];
globalThis.self = {
    addEventListener: (name, handler) => (handlers[name] = handler),
    navigator: {},
    clients,
    registration,
};
await import('../../../chatd/web/app/sw.js');

beforeEach(() => {
    shown = new Map();
    pages = [];
    opened = null;
});

/* Until all is done that the worker wants to have waited for. */
async function happen(name, event) {
    let done;
    handlers[name]({ ...event, waitUntil: (promise) => (done = promise) });
    await done;
}
const push = (told) => happen('push', { data: { json: () => told } });
const bodies = () => [...shown.values()].map(({ title, body }) => `${title}: ${body}`);

test('of a chat the latest message is shown, whatever order and number they come in', async () => {
    await push({ c: 'd/a/b', s: 2, name: 'Anna', text: 'Two' });
    await push({ c: 'd/a/b', s: 1, name: 'Anna', text: 'One' });
    await push({ c: 'c/1', s: 7, name: 'Ben', title: 'Picnic', text: 'Bread' });
    assert.deepEqual(bodies(), ['Anna: Two', 'Picnic: Ben: Bread']);
    const [first] = shown.values();
    await push({ c: 'd/a/b', s: 2, name: 'Anna', text: 'Two' });
    assert.equal(shown.get('d/a/b'), first, 'it is not shown anew');
});

test('an organisation may have nothing told but that there is something', async () => {
    await push({ c: 'd/a/b', s: 2 });
    assert.deepEqual(bodies(), ['Parley: ']);
});

test('who looks at a page is told there', async () => {
    pages = [{ focused: true }];
    await push({ c: 'd/a/b', s: 2, name: 'Anna', text: 'Two' });
    assert.deepEqual(bodies(), []);
});

test('a click leads to the message, in a page that is there or a new one', async () => {
    await push({ c: 'd/a/b', s: 2, name: 'Anna', text: 'Two' });
    const notification = shown.get('d/a/b');
    await happen('notificationclick', { notification });
    assert.equal(opened, '/#chat=d/a/b&s=2');
    assert.deepEqual(bodies(), []);
    const heard = [];
    const postMessage = (data) => heard.push(data);
    pages = [{ url: 'https://x.test/', postMessage, focus: async () => heard.push('focus') }];
    await happen('notificationclick', { notification });
    assert.deepEqual(heard, [{ place: { c: 'd/a/b', s: 2 } }, 'focus']);
});
