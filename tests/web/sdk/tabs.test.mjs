/* tests/web/sdk/tabs.test.mjs -- several tabs of one person: each a device, each line sent once. */
import assert from 'node:assert/strict';
import { afterEach, beforeEach, mock, test } from 'node:test';

import { Client } from '../../../chatd/js/client.js';
import { inherit, replaceDropped, takeDevice } from '../../../chatd/js/device.js';
import { Store } from '../../../chatd/js/storage/store.js';
import { notify, shareLooks } from '../../../chatd/web/notifications/desktop.js';
import { Memory, pass, Tab, takeClock } from '../lib/browser.mjs';
import { Model } from '../lib/model.mjs';

const CHAT = 'd/alice/bob';

let model;
let held;
let store;

beforeEach(() => {
    takeClock();
    model = new Model(1);
    model.c = CHAT;
    model.kind = true;
    globalThis.WebSocket = model.socketClass();
    held = new Set();
    store = new Store(new Memory());
    store.set('token', 'alice');
});
afterEach(() => mock.reset());

async function openTab(own = new Store(new Memory())) {
    const tab = new Tab(held);
    tab.own = own;
    const dev = await takeDevice(store, own, tab);
    tab.client = new Client({ user: 'alice', tok: store.get('token'), dev }, 'ws://x/ws', store);
    tab.client.open(CHAT);
    return tab;
}

const write = (tab, text) => tab.client.conversation(CHAT).send({ text }, text);
const stored = () => model.events.map((ev) => ev.b.text);

test('two tabs write at once, each under its own numbers', async () => {
    const tabs = [await openTab(), await openTab()];
    assert.notEqual(tabs[0].client.dev, tabs[1].client.dev);
    for (const { client } of tabs) client.start();
    for (let at = 1; at <= 20; at++)
        for (const tab of tabs) write(tab, `${tabs.indexOf(tab)} ${at}`);
    await pass(3000);
    assert.equal(stored().length, 40);
    assert.equal(new Set(stored()).size, 40);
    for (const { client } of tabs) client.session.stop();
});

test('a reload goes on as the same device, a duplicated tab does not', async () => {
    const first = await openTab();
    write(first, 'unsent');
    const copy = await openTab(new Store(new Memory(first.own.storage)));
    assert.notEqual(copy.client.dev, first.client.dev);
    first.close();
    const again = await openTab(first.own);
    assert.equal(again.client.dev, first.client.dev);
    assert.equal(again.client.conversation(CHAT).outbox.items[0].b.text, 'unsent');
});

test('a new tab takes what a dead one left, before it makes a device of its own', async () => {
    const first = await openTab();
    write(first, 'unsent');
    first.crash();
    assert.equal((await openTab()).client.dev, first.client.dev);
});

test('what a tab left unsent is sent by one that lives, once, and only after it is gone', async () => {
    const dying = await openTab();
    const living = await openTab();
    dying.client.conversation(CHAT).adopt({ key: 'r', n: 9, k: 'msg', b: { text: 'refused' } });
    for (const text of ['one', 'two']) write(dying, text);
    living.client.start();
    inherit(living.client, living.navigator.locks);
    await pass(12000);
    assert.deepEqual(stored(), []);
    dying.crash();
    await pass(12000);
    assert.deepEqual(stored(), ['one', 'two']);
    const { refused } = living.client.conversation(CHAT).outbox;
    assert.deepEqual(
        refused.map((item) => item.b.text),
        ['refused'],
    );
    assert.equal(store.get(`out/${dying.client.dev}/${CHAT}`).refused.length, 0);
    living.client.session.stop();
});

/* A tab of the browser is loaded, and again if it asks for that. Returns the last one. */
async function load(own) {
    for (let loads = 1; ; loads++) {
        const tab = await openTab(own);
        let again = false;
        replaceDropped(tab.client, own, () => (again = true));
        tab.client.start();
        await pass(1000);
        if (!again) return Object.assign(tab, { loads });
        tab.client.session.stop();
        tab.close();
    }
}

test('a device that was signed out is replaced; the person decides on what it had not sent', async () => {
    const own = new Store(new Memory());
    const first = await openTab(own);
    write(first, 'unsent');
    first.close();
    const dropped = first.client.dev;
    model.hello = (link, fields) => {
        if (fields.dev === dropped) throw { code: 401, t: 'AUTH' };
        return Model.prototype.hello.call(model, link, fields);
    };
    const tab = await load(own);
    assert.equal(tab.loads, 2);
    const { refused } = tab.client.conversation(CHAT).outbox;
    assert.deepEqual([refused.map((item) => item.b.text), stored()], [['unsent'], []]);
    tab.client.session.stop();
});

test('a token that is no good ends it, and the device stays what it was', async () => {
    const own = new Store(new Memory());
    const first = await openTab(own);
    write(first, 'unsent');
    first.close();
    model.hello = (link, fields) => {
        if (fields.tok === 'bad') throw { code: 401, t: 'AUTH' };
        return Model.prototype.hello.call(model, link, fields);
    };
    store.set('token', 'bad');
    const tab = await load(own);
    assert.deepEqual([tab.loads, tab.client.session.why], [2, 'token']);
    tab.close();
    store.set('token', 'alice');
    const later = await load(own);
    assert.deepEqual([later.client.dev, stored()], [first.client.dev, ['unsent']]);
    later.client.session.stop();
});

test('no tab tells of news while another one is looked at', async () => {
    const told = [];
    let focus = true;
    globalThis.window = new EventTarget();
    globalThis.document = { visibilityState: 'visible', hasFocus: () => focus };
    globalThis.Notification = class {
        static permission = 'granted';
        constructor(name, { body }) {
            told.push(body);
        }
    };
    const hiddenGets = (text) => {
        const before = focus;
        focus = false;
        notify(CHAT, 'bob', text, store, () => {});
        focus = before;
    };
    shareLooks(store);
    await pass(10000);
    hiddenGets('read in the other tab');
    focus = false;
    window.dispatchEvent(new Event('blur'));
    hiddenGets('nobody looks');
    focus = true;
    window.dispatchEvent(new Event('focus'));
    hiddenGets('somebody looks again');
    focus = false; // That tab crashed.
    await pass(3000);
    hiddenGets('nobody is left');
    assert.deepEqual(told, ['nobody looks', 'nobody is left']);
});
