/* tests/chatd/sync/inbox.test.mjs -- the activity list, saved messages, marking as unread, @online,
 * keywords and private read receipts, through the SDK and against real front-ends.
 *
 * Users act over HTTP on front-end 1, which makes nobody appear online. Their SDK clients connect to
 * front-end 2. That a user is not notified is seen by what they are notified of next. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';

import { Client } from '../../../chatd/js/client.js';
import { WebSocket } from '../../../chatd/js/connection/socket.js';
import { Memory, Store } from '../../../chatd/js/storage/store.js';
import { Cluster } from '../../lib/cluster.mjs';
import { until } from '../../lib/until.mjs';
import { PushService } from '../../web/lib/push_service.mjs';

const LIMIT = { timeout: 180000 };

globalThis.WebSocket = WebSocket;

let cluster;
let service;
const clients = [];

const people = (...names) => names.map((name) => cluster.user(name));
const seqs = ({ items }) => items.map(({ s }) => s);
const rowOf = async (person, c) => (await person.ask('inbox')).chats.find((row) => row.c === c);

async function group(owner, members, key = 'group') {
    const users = members.map((member) => member.id ?? member);
    return (await owner.ask('chat.new', { key, title: key, users, settings: { history: 'all' } }))
        .c;
}

async function connect({ id, token }) {
    const identity = { user: id, tok: token, dev: `d${clients.length}` };
    const client = new Client(identity, cluster.socketUrl(2), new Store(new Memory()));
    clients.push(client);
    await client.start();
    await until('the inbox', () => client.inboxLoaded);
    return client;
}

async function open(client, c) {
    const conversation = client.open(c);
    await until('the chat opens', () => conversation.phase === 'open');
    return conversation;
}

before(async () => {
    cluster = await Cluster.start();
    service = await PushService.open();
    await Promise.all([1, 2].map((j) => cluster.startFront(j)));
});

after(async () => {
    for (const client of clients) client.session.stop();
    await cluster?.stop().finally(() => service?.close());
});

describe('the inbox', { concurrency: true }, () => {
    test('activity reads at most 20 messages at a time', LIMIT, async () => {
        const [writer, reader] = people('many-writer', 'many-reader');
        const c = await group(writer, [reader]);
        const unread = [];
        while (unread.length < 25) unread.push((await writer.say(c, 'hi')).s);
        await reader.ask('mention.mark', { c, unread });
        const { session, inbox, activity } = await connect(reader);
        await until('all are kept', () => inbox.rows.get(c)?.pending?.length === unread.length);
        const request = session.request.bind(session);
        let [waiting, most] = [0, 0];
        session.request = (op, ...rest) => {
            if (op !== 'hist') return request(op, ...rest);
            most = Math.max(most, ++waiting);
            return request(op, ...rest).finally(() => waiting--);
        };
        assert.deepEqual(new Set(seqs(await activity.list())), new Set(unread));
        assert.equal(most, 20);
    });

    test('activity lists mentions and replies as they are now', LIMIT, async () => {
        const [ada, bo, cy] = people('ada', 'bo', 'cy');
        const c = await group(ada, [cy]);
        await ada.say(c, 'before Bo joined', { ment: ['bo'] });
        await ada.ask('chat.add', { c, users: ['bo'] });
        const { s: th } = await bo.say(c, 'my own', { ment: ['@all'] });
        await ada.say(c, 'chatter');
        const named = await ada.say(c, 'Bo?', { ment: ['bo'] });
        const all = await cy.say(c, 'Everybody?', { ment: ['@all'] });
        const reply = await ada.say(c, 'a reply', { th });
        const inThread = await ada.say(c, 'Bo, here', { th, ment: ['bo'] });
        const deleted = await ada.say(c, 'oops', { ment: ['bo'] });
        await ada.ask('send', { c, key: 'del', k: 'del', re: deleted.s });
        await ada.say(c, 'an edited reply', { k: 'edit', re: reply.s });
        await bo.ask('mark', { c, read: named.s });
        await bo.ask('thread.mark', { c, th, read: reply.s });

        const client = await connect(bo);
        const { items } = await client.activity.list();
        assert.deepEqual(
            items.map(({ s, th, kind, unread, message }) => [
                s,
                th,
                kind,
                unread,
                (message.e ?? message).b.text,
            ]),
            [
                [inThread.s, th, 'mention', true, 'Bo, here'],
                [reply.s, th, 'reply', false, 'an edited reply'],
                [all.s, undefined, 'mention', true, 'Everybody?'],
                [named.s, undefined, 'mention', false, 'Bo?'],
            ],
        );
        assert.deepEqual(seqs(await bo.ask('activity', { kinds: ['reply'] })), [reply.s]);
        await bo.ask('me.block', { user: 'cy' });
        await until(
            'no blocked author',
            async () => !seqs(await client.activity.list()).includes(all.s),
        );
        await ada.ask('chat.kick', { c, users: ['bo'] });
        for (const fields of [{}, { c }])
            assert.deepEqual(seqs(await bo.ask('activity', fields)), []);
        assert.equal(await bo.status('activity', { from: 'x' }), 422);
    });

    test('activity pages through more chats than are read at once', LIMIT, async () => {
        const [dee, eli] = people('dee', 'eli');
        const chats = [];
        for (let i = 0; i < 20; i++) chats.push(await group(dee, [eli], `g${i}`));
        // One chat has more than one batch of mentions. They are sent together, so times are equal.
        const sent = await Promise.all(
            [...chats, ...Array(14).fill(chats[0])].map(async (c) => ({
                c,
                ...(await dee.say(c, 'Eli?', { ment: ['eli'] })),
            })),
        );
        await dee.say(chats[7], 'makes an old mention the most recently active chat');
        sent.sort((a, b) => b.ts - a.ts || (a.c === b.c ? b.s - a.s : a.c < b.c ? -1 : 1));
        const listed = [];
        for (let page = { more: true }; page.more; listed.push(...page.items))
            page = await eli.ask('activity', { from: page.next, limit: 12 });
        const names = (list) => list.map(({ c, s }) => `${c} ${s}`);
        assert.deepEqual(names(listed), names(sent));
    });

    test('a scheduled message is no read receipt of its author', LIMIT, async () => {
        const [asker, sleeper] = people('asker', 'sleeper');
        const c = await group(asker, [sleeper]);
        const { s } = await asker.say(c, 'Are you there?');
        const client = await connect(sleeper);
        const one = await open(client, c);
        await sleeper.ask('timer.send', { id: 'x', at: 0, c, b: { text: 'Good morning' } });
        await until('the message', () => one.chat.events.at(-1)?.scheduled);
        assert.ok(one.mine.read < s);
        await until('only the question is unread', () => {
            const { unread, ranges } = client.inbox.rows.get(c);
            return unread === 1 && ranges?.length === 1;
        });
    });

    test(
        'a saved message reaches other devices, and shows only what can be read',
        LIMIT,
        async () => {
            const [fay, gus, out] = people('fay', 'gus', 'outsider');
            const c = await group(fay, [gus]);
            const { s: th } = await fay.say(c, 'root');
            const { s } = await fay.say(c, 'reply', { th });
            const { saved } = await connect(gus);
            assert.equal(saved.has(c, s), false);
            await gus.ask('saved.set', { c, s, saved: true });
            await until('the other device', () => saved.has(c, s));
            await saved.set(c, th, true);
            await saved.set(c, s, true); // It keeps its place.
            const texts = async () =>
                (await saved.list()).items.map(({ message }) => message?.b.text);
            assert.deepEqual(await texts(), ['root', 'reply']);
            const { next } = await gus.ask('saved', { limit: 1 });
            assert.equal((await gus.ask('saved', { from: next })).items[0].th, th);

            assert.equal(await out.status('saved.set', { c, s, saved: true }), 404);
            assert.equal(await gus.status('saved.set', { c, s: s + 1, saved: true }), 422);
            await fay.ask('send', { c, key: 'del', k: 'del', re: s });
            assert.equal(await fay.status('saved.set', { c, s, saved: true }), 409);
            assert.deepEqual(await texts(), ['root', undefined]);
            await fay.ask('chat.kick', { c, users: ['gus'] });
            assert.deepEqual(await texts(), [undefined, undefined]);
            await gus.ask('saved.set', { c, s, saved: false });
            await until('the removal', () => !saved.has(c, s) && saved.has(c, th));
        },
    );

    test(
        'a chat stays unread from a message until everything is marked as read',
        LIMIT,
        async () => {
            const [hal, ida] = people('hal', 'ida');
            const c = await group(hal, [ida]);
            const { s: th } = await ida.say(c, 'root');
            const { s } = await hal.say(c, 'to come back to');
            const client = await connect(ida);
            await open(client, c);
            client.read(c, s); // This mark is still waiting to be sent.
            await client.markUnread(c, s);
            const later = await hal.say(c, 'later');
            await hal.say(c, 'a reply', { th });
            await until('an unread thread', () => client.threads.isUnread(c, th));
            assert.equal(client.threads.isUnread(c, s), false);
            client.read(c, later.s);
            await until('the marks are sent', () => !client.marksWait);
            const { read, unseen, unread_from } = await rowOf(ida, c);
            assert.deepEqual([read, unseen, unread_from], [s, true, s]);
            assert.equal(await ida.status('chat.mine', { c, unread_from: s }), 422);
            assert.equal(await ida.status('chat.mine', { c, unseen: true, unread_from: 99 }), 422);

            await client.markAllRead();
            await until('nothing unread', async () => {
                const row = await rowOf(ida, c);
                return row.unread + row.threads === 0 && !row.unseen && !('unread_from' in row);
            });
            await until('a read thread', () => !client.threads.isUnread(c, th));
        },
    );

    test('sections are the same on all devices', LIMIT, async () => {
        const [jo] = people('jo');
        const c = await group(jo, []);
        const [one, two] = await Promise.all([connect(jo), connect(jo)]);
        const [a, b] = await Promise.all(['A', 'B'].map((name) => one.prefs.addSection(name)));
        await one.prefs.moveSection(b, 0);
        await one.prefs.changeSection(a, { collapsed: true });
        await one.setMine(c, { section: a });
        await one.setMine(c, { pin: true });
        await until('the sections', () => two.prefs.sections[1]?.collapsed);
        assert.deepEqual(
            two.prefs.sections.map(({ name }) => name),
            ['B', 'A'],
        );
        await until('the row', () => two.inbox.rows.get(c)?.pin);
        assert.equal(two.inbox.rows.get(c).section, a);
        await one.setMine(c, { section: 0 });
        await until('no section', () => !('section' in two.inbox.rows.get(c)));
        const section = { id: 1, name: 'A' };
        for (const sections of [[section, section], [{ id: 1, name: ' ' }], [{ name: 'A' }], [7]])
            assert.match(await jo.refusal('me.prefs', { sections }), /sections must/);
    });

    test('@online mentions the connected members and those who are named', LIMIT, async () => {
        const [kai, lea, max, noa] = people('kai', 'lea', 'max', 'noa');
        const c = await group(kai, [lea, max, noa]);
        await connect(lea);
        const mentioned = async (chat, ment) => {
            const { s } = await kai.say(chat, 'Anyone?', { ment });
            const lists = await Promise.all(
                [lea, max, noa].map((one) => one.ask('activity', { c: chat })),
            );
            return lists.map((list) => seqs(list).includes(s));
        };
        assert.deepEqual(await mentioned(c, ['@online', 'noa']), [true, false, true]);
        assert.deepEqual(await mentioned(c, ['@online', '@all']), [true, true, true]);
        const crowd = Array.from({ length: 256 }, (_, i) => `crowd${i}`);
        const large = await group(kai, [lea, max, noa, ...crowd], 'large');
        assert.deepEqual(await mentioned(large, ['@online']), [true, false, false]);
    });

    test('a user who turns read receipts off reads unseen', LIMIT, async () => {
        const [oli, pia] = people('oli', 'pia');
        const c = await group(oli, [pia]);
        const first = await oli.say(c, 'first');
        await pia.ask('mark', { c, read: first.s });
        const watcher = await connect(oli);
        const marks = (await open(watcher, c)).chat.marks;
        await pia.ask('me.prefs', { receipts: false });
        const reader = await connect(pia);
        const own = (await open(reader, c)).chat.marks;
        const { s } = await oli.say(c, 'second');
        await until('the delivery', () => marks.get('pia').recv === s);

        const pushes = [];
        const markPushed = watcher.markPushed.bind(watcher);
        watcher.markPushed = (mark) => pushes.push(mark) && markPushed(mark);
        await pia.ask('mark', { c, read: s });
        await until('her own devices', () => own.get('pia').read === s);
        const seen = async (viewer) => (await viewer.ask('seen', { c, s })).read;
        assert.deepEqual([await seen(oli), await seen(pia)], [1, 2]);
        const opened = await watcher.session.request('open', { c });
        assert.equal(opened.marks.find(({ u }) => u === 'pia').read, first.s);
        assert.deepEqual(pushes, []);
        assert.equal((await rowOf(pia, c)).unread, 0);

        await reader.prefs.set({ receipts: true });
        await until('receipts again', async () => {
            await pia.ask('mark', { c, read: s });
            return marks.get('pia').read === s;
        });
    });

    test(
        'with the rule `mentions`, keywords and group direct messages notify too',
        LIMIT,
        async () => {
            const [quin, rae] = people('quin', 'rae');
            const [c, muted] = await Promise.all(['a', 'b'].map((key) => group(quin, [rae], key)));
            const settings = { add: 'members' };
            const { c: dm } = await quin.ask('chat.new', { key: 'dm', users: ['rae'], settings });
            await rae.ask('push.set', { rule: 'mentions' });
            await rae.ask('chat.mine', { c: muted, mute: true });
            await rae.ask('me.prefs', { keywords: ['Café', 'on call', 'c++', '障害'] });
            await rae.ask('push.get'); // This creates the server's key.
            await rae.ask('push.add', service.subscribe('/rae').toJSON());
            const client = await connect(rae);
            client.setAway(true);
            await until('the preferences', () => client.prefs.rule === 'mentions');
            await until('the titles', () => [c, muted, dm].every((chat) => client.title(chat)));
            const heard = () => service.told.filter(({ path }) => path === '/rae');
            await until(
                'she is away',
                async () => (await quin.say(c, 'cafe')) && heard().length > 0,
            );

            const cases = [
                [c, 'cafeteria, c and decafe', false],
                [muted, 'cafe', false],
                [dm, 'anything', true],
                [c, 'To the CAFE!', true],
                [c, 'Who is on\ncall?', true],
                [c, 'c++20', true],
                [c, '大きな障害です', true],
                [c, `${'far '.repeat(400)}café`, true],
            ];
            const sent = [];
            for (const [chat, text, notifies] of cases) {
                assert.equal(client.prefs.notifies({ c: chat, b: { text } }), notifies, text);
                const { s } = await quin.say(chat, text);
                sent.push(() => heard().some(({ notice }) => notice.c === chat && notice.s === s));
                if (notifies) await until(text, sent.at(-1));
            }
            assert.deepEqual(
                sent.map((wasHeard) => wasHeard()),
                cases.map(([, , notifies]) => notifies),
            );
            await cluster.parley('user', 'role', 'quin', 'guest');
            await quin.say(dm, 'from outside');
            await until('the label', () =>
                heard().some(({ notice }) => JSON.stringify(notice).includes('quin (guest)')),
            );
            for (const keywords of [[''], ['a\nb'], [7], Array(31).fill('a')])
                assert.match(await rae.refusal('me.prefs', { keywords }), /keywords must/);
        },
    );
});

test('everybody in a direct message follows its threads, until they unfollow', LIMIT, async () => {
    const [amy, bert, cora, dirk] = people('amy', 'bert', 'cora', 'dirk');
    const { c: dm } = await amy.ask('chat.new', {
        key: 'dm',
        users: ['bert', 'cora'],
        direct: true,
    });
    const follows = async (who, c, th) => (await who.ask('chat.thread', { c, th })).follow;
    for (const c of ['d/amy/bert', dm]) {
        const { s: th } = await amy.say(c, 'The call is at 15:00');
        await bert.ask('mark', { c, read: th });
        if (c === dm) await amy.ask('chat.add', { c, users: ['dirk'] });
        await amy.say(c, 'Moved to 13:00!', { th });
        assert.equal(await follows(bert, c, th), true);
        await until('a lasting sign', async () => (await rowOf(bert, c))?.threads === 1);
        await bert.ask('chat.thread', { c, th, follow: false });
        await amy.say(c, 'Or 14:00', { th });
        assert.equal(await follows(bert, c, th), false);
    }
    await until('her activity', async () => seqs(await cora.ask('activity')).length === 2);
    assert.deepEqual(seqs(await dirk.ask('activity')), []);
});

test('the last of 122 followers is notified, and has a lasting sign', LIMIT, async () => {
    const [host, zack, zora] = people('host', 'zack', 'zora');
    const crowd = Array.from({ length: 120 }, (_, i) => `crowd${i}`);
    const c = await group(host, [...crowd, zack, zora]);
    const { s: th } = await host.say(c, 'root');
    for (const at of [0, 60]) await host.say(c, 'join in', { th, ment: crowd.slice(at, at + 60) });
    await zora.ask('chat.thread', { c, th, follow: true });
    const client = await connect(zora);
    await until('her row', () => client.inbox.rows.has(c));
    const news = [];
    client.subscribe((what, ev) => what === 'news' && news.push(ev.s));
    await zack.ask('chat.thread', { c, th, follow: true });
    await zack.ask('push.get');
    await zack.ask('push.add', service.subscribe('/zack').toJSON());
    const { s } = await host.say(c, 'the decision', { th });
    await until('the open page', () => news.includes(s) && client.threads.unread === 1);
    await until('his list', async () => (await zack.ask('threads')).threads[0]?.unread);
    assert.deepEqual(seqs(await zack.ask('activity', { per_thread: true })), [s]);
    assert.deepEqual(seqs(await zack.ask('activity')), [s]);
    // Nothing is pushed until the sending front-end has learned of his subscription.
    await until('a push', async () => {
        await host.say(c, 'again', { th });
        return service.told.some(({ path, notice }) => path === '/zack' && notice.th === th);
    });
});

test('a reply that is also sent to the channel is one message in both places', LIMIT, async () => {
    const [gwyn, hans, iris] = people('gwyn', 'hans', 'iris');
    const c = await group(gwyn, [hans, iris]);
    const { s: th } = await gwyn.say(c, 'root');
    const plain = await gwyn.say(c, 'only here', { th });
    const { s } = await gwyn.say(c, 'both', { th, broadcast: true });
    const read = async (more) =>
        (await hans.ask('hist', { c, fold: true, ...more })).ev.filter((ev) => ev.s >= th);
    const [root, inChannel, ...others] = await read();
    assert.deepEqual([root.t[0], inChannel?.s, inChannel?.broadcast, others], [2, s, true, []]);
    assert.deepEqual(seqs({ items: await read({ th }) }), [th, plain.s, s]);
    await until('it is unread for others', async () => (await rowOf(iris, c))?.unread === 2);
    await until('but not for her', async () => (await rowOf(gwyn, c))?.read === s);

    await gwyn.say(c, 'edited', { k: 'edit', re: s });
    for (const more of [{}, { th }]) assert.equal((await read(more)).at(-1).e.b.text, 'edited');
    await gwyn.say(c, '', { k: 'del', re: s });
    for (const more of [{}, { th }]) assert.equal((await read(more)).at(-1).x, true);
    assert.equal((await read())[0].t[0], 1);

    await hans.say(c, 'he has not read the channel', { th, broadcast: true });
    assert.ok((await hans.ask('chat.get', { c })).read < th);
});

test('push and the open page notify of the same replies, and name the thread', LIMIT, async () => {
    const [edda, fritz] = people('edda', 'fritz');
    const [c, dm] = [await group(edda, [fritz]), 'd/edda/fritz'];
    const roots = { [c]: (await edda.say(c, 'root')).s, [dm]: (await edda.say(dm, 'root')).s };
    await fritz.ask('chat.mine', { c: dm, mute: true });
    await fritz.ask('me.prefs', { keywords: ['outage'] });
    await fritz.ask('push.get');
    await fritz.ask('push.add', service.subscribe('/fritz').toJSON());
    const client = await connect(fritz);
    const shown = [];
    client.subscribe(
        (what, ev) =>
            what === 'news' && ev.th && client.prefs.notifies(ev) && shown.push(ev.b.text),
    );
    client.setAway(true);
    await until(
        'the settings',
        () =>
            client.prefs.keywords.length > 0 && client.inbox.rows.get(dm)?.mute && client.title(c),
    );
    const pushed = () =>
        service.told.filter(({ path }) => path === '/fritz').map(({ notice }) => notice);
    for (const [chat, text, ment] of [
        [c, 'an outage'],
        [dm, 'Fritz?', ['fritz']],
    ]) {
        const th = roots[chat];
        await open(client, chat);
        // Nothing is pushed until the sending front-end has learned that he is away.
        await until(text, async () => {
            await edda.say(chat, 'chatter', { th });
            await edda.say(chat, text, { th, ment });
            return (
                shown.includes(text) && pushed().some((one) => one.text === text && one.th === th)
            );
        });
    }
    assert.ok(![...shown, ...pushed().map(({ text }) => text)].includes('chatter'));
});

test('quiet hours reach the page, and move with a device that travels', LIMIT, async () => {
    const [gita] = people('gita');
    const quiet = '22:00-07:00';
    assert.match(await gita.refusal('push.set', { quiet, tz: 'Europe/Berln' }), /tz must/);
    await gita.ask('push.set', { quiet, tz: 'Europe/Berlin' });
    const { prefs, store } = await connect(gita);
    for (const [zone, stored] of [
        ['UTC', 'Europe/Berlin'],
        ['Asia/Tokyo', 'Asia/Tokyo'],
    ]) {
        prefs.deviceZone = () => zone;
        prefs.load();
        await until(zone, () => store.get('zone') === zone && prefs.tz === stored);
        assert.deepEqual([prefs.quiet, (await gita.ask('push.get')).tz], [quiet, stored]);
    }
});

test('quiet days and quiet hours are set separately, and share a time zone', LIMIT, async () => {
    const [hana] = people('hana');
    const [night, weekend] = ['22:00-07:00', [6, 7]];
    for (const quiet_days of [[0], [8], ['6'], 6, [1.5]])
        assert.match(await hana.refusal('push.set', { quiet_days }), /quiet_days must/);
    assert.match(await hana.refusal('push.set', { quiet_days: [1], tz: 'Mars' }), /tz must/);
    for (const [fields, expected] of [
        [{ quiet_days: [7, 6, 6], tz: 'Asia/Tokyo' }, [undefined, weekend, 'Asia/Tokyo']],
        [{ quiet: night, tz: 'Europe/Paris' }, [night, weekend, 'Europe/Paris']],
        [{ quiet_days: [] }, [night, undefined, 'Europe/Paris']],
        [{ quiet_days: weekend }, [night, weekend, 'Europe/Paris']],
        [{ rule: 'mentions' }, [night, weekend, 'Europe/Paris']],
        [{ quiet: '', tz: 'UTC' }, [undefined, weekend, 'Europe/Paris']],
    ]) {
        await hana.ask('push.set', fields);
        const { quiet, quiet_days, tz } = await hana.ask('push.get');
        assert.deepEqual([quiet, quiet_days, tz], expected, JSON.stringify(fields));
    }
    const { prefs, store } = await connect(hana);
    store.set('zone', 'Europe/Paris');
    prefs.deviceZone = () => 'Asia/Tokyo';
    prefs.load();
    await until('the days move with the device', () => prefs.tz === 'Asia/Tokyo');
    assert.deepEqual(prefs.quiet_days, weekend);
});
