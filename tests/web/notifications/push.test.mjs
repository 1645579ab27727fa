/* tests/web/notifications/push.test.mjs -- who looks at no device is told of messages: once, of what they want to
 * hear, and so that nobody else can read it.
 *
 * A push service on this machine plays that of the browsers. People ask over HTTP: that makes nobody
 * appear online. That somebody is not told is seen by what they are told next. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';

import { User } from '../../lib/client.mjs';
import { Cluster } from '../../lib/cluster.mjs';
import { until } from '../../lib/until.mjs';
import { startBrowser } from '../lib/pages.mjs';
import { PushService } from '../lib/push_service.mjs';

const LIMIT = { timeout: 120000 };

let cluster;
let service;
let browser;

class Person extends User {
    constructor(id) {
        super(cluster.origin(), { id, token: cluster.token(id), device: 'phone' });
    }

    subscribe(device = 'phone') {
        const subscription = service.subscribe(`/${this.id}/${device}`);
        return this.ask('push.add', { ...subscription.toJSON(), site: 'https://x.test' }, device);
    }

    /* What this person's device is told next. */
    async hears(device = 'phone') {
        return (
            await service.next(({ path, notice }) => notice && path === `/${this.id}/${device}`)
        ).notice;
    }
}

const people = (ids) => ids.map((id) => new Person(id));

before(async () => {
    cluster = await Cluster.dev();
    service = await PushService.open();
    browser = await startBrowser();
});

after(async () => {
    await browser?.close();
    await service?.close();
    await cluster?.stop();
});

describe('who is away', { concurrency: true }, () => {
    test(
        'a message to somebody who is away comes by their push service, encrypted',
        LIMIT,
        async () => {
            const [anna, ben] = people(['anna', 'ben']);
            await anna.ask('me.set', { name: 'Anna Bell' });
            const { key, on } = await ben.ask('push.get');
            assert.equal(on, false);
            await ben.subscribe();
            assert.equal((await ben.ask('push.get')).on, true);
            const { s } = await anna.say('d/anna/ben', 'Tea?');
            const told = await service.next(({ path }) => path === '/ben/phone');
            assert.equal(told.key, key);
            const { ts, ...notice } = told.notice;
            assert.ok(Math.abs(Date.now() - ts) < 60000);
            assert.deepEqual(notice, { c: 'd/anna/ben', s, name: 'Anna Bell', text: 'Tea?' });
        },
    );

    test(
        'of a group everybody hears who is away and wants to, but not its author',
        LIMIT,
        async () => {
            const names = ['cleo', 'dan', 'eve', 'finn'];
            const [cleo, dan, eve, finn] = people(names);
            await Promise.all([cleo, dan, eve, finn].map((person) => person.subscribe()));
            const { c } = await cleo.ask('chat.new', {
                key: 'x',
                title: 'Picnic',
                users: names.slice(1),
            });
            await eve.ask('push.set', { rule: 'mentions' });
            await finn.ask('chat.mine', { c, mute: true });
            await cleo.say(c, 'Who brings bread?');
            const { title, text } = await dan.hears();
            assert.deepEqual([title, text], ['Picnic', 'Who brings bread?']);
            await cleo.say(c, 'Eve and Finn?', { ment: ['eve', 'finn'] });
            assert.equal((await eve.hears()).text, 'Eve and Finn?');
            assert.equal((await finn.hears()).text, 'Eve and Finn?');
            await cleo.ask('chat.kick', { c, users: ['dan'] });
            await cleo.say(c, 'Dan is gone.', { ment: ['eve'] });
            assert.equal((await eve.hears()).text, 'Dan is gone.');
            assert.equal((await dan.hears()).text, 'Eve and Finn?');
            assert.equal(service.told.filter(({ path }) => path === '/cleo/phone').length, 0);
            await cleo.say('d/cleo/dan', 'Sorry!');
            assert.equal((await dan.hears()).text, 'Sorry!', 'and nothing of the group');
        },
    );

    test('a chat may have a rule of its own', LIMIT, async () => {
        const [mia, ned] = people(['mia', 'ned']);
        await mia.subscribe();
        const c = 'd/mia/ned';
        await mia.say(c, 'Hello');
        await mia.ask('chat.mine', { c, rule: 'mentions' });
        await mia.ask('chat.mine', { c, pin: true });
        const listed = (wanted) => async () => {
            const [entry] = (await mia.ask('inbox')).chats;
            return entry?.pin && entry.rule === wanted;
        };
        await until('the rule in the list', listed('mentions'));
        await ned.say(c, 'Chatter');
        await ned.say(c, 'Mia?', { ment: ['mia'] });
        assert.equal((await mia.hears()).text, 'Mia?');
        await mia.ask('chat.mine', { c, rule: 'default' });
        await until('no rule in the list', listed(undefined));
    });

    test(
        'a service that is busy is asked again; one that forgot a browser is not',
        LIMIT,
        async () => {
            const [gus, hana] = people(['gus', 'hana']);
            await gus.subscribe();
            service.faults.set('/gus/phone', [503, { 'Retry-After': '1' }]);
            await hana.say('d/gus/hana', 'One');
            assert.equal((await service.next(({ path }) => path === '/gus/phone')).status, 503);
            assert.equal((await gus.hears()).text, 'One');
            service.subscriptions.delete('/gus/phone');
            await hana.say('d/gus/hana', 'Two');
            assert.equal((await service.next(({ path }) => path === '/gus/phone')).status, 410);
            await until('it is forgotten', async () => !(await gus.ask('push.get')).on);
        },
    );

    /* A browser's push manager would ask its maker's service: this one gives our subscription. What
     * the worker does with a notice is told by notices.test.mjs. */
    test('whose browser may tell of messages has a subscription from then on', LIMIT, async () => {
        const context = await browser.newContext();
        context.setDefaultTimeout(LIMIT.timeout);
        await context.addInitScript((told) => {
            Object.defineProperty(Notification, 'permission', { get: () => 'granted' });
            PushManager.prototype.getSubscription = async () => null;
            PushManager.prototype.subscribe = async () => ({ toJSON: () => told });
        }, service.subscribe('/ida/browser').toJSON());
        const page = await context.newPage();
        await page.goto(await cluster.link(1, 'ida'));
        await page.locator('.dot.online').waitFor();
        const [ida, jan] = people(['ida', 'jan']);
        await until('a subscription', async () => {
            const { devices } = await ida.ask('me.devices');
            const there = devices.map(({ dev }) => ida.ask('push.get', {}, dev));
            return (await Promise.all(there)).some(({ on }) => on);
        });
        await context.close();
        await until('the server has noticed that she left', async () =>
            (await ida.ask('me.devices')).devices.every(({ dev, on }) => !on || dev === ida.device),
        );
        await jan.say('d/ida/jan', 'Hello?');
        assert.equal((await ida.hears('browser')).text, 'Hello?');
    });
});

test('an organisation may keep what is said from the screens of phones', LIMIT, async () => {
    const [kim, leo] = people(['kim', 'leo']);
    await kim.subscribe();
    await cluster.parley('org', 'notifications', 'none');
    let notice = { text: '' };
    for (let i = 1; 'text' in notice; i++) {
        await leo.say('d/kim/leo', `Secret ${i}`); // Front-ends hear of the setting in a moment.
        notice = await kim.hears();
    }
    assert.deepEqual(Object.keys(notice), ['c', 's', 'ts']);
});

test('push.get finds a subscription that is stored after 16 KiB of others', LIMIT, async () => {
    const mia = new Person('mia');
    const subscription = service.subscribe(`/mia/${'x'.repeat(950)}`).toJSON();
    const devices = Array.from({ length: 20 }, (_, i) => `device-${10 + i}`);
    for (const device of devices) await mia.ask('push.add', subscription, device);
    assert.equal((await mia.ask('push.get', {}, devices.at(-1))).on, true);
});
