/* tests/search/sharing.mjs -- front-ends share one index in OpenSearch, and the job of writing it. */
import assert from 'node:assert/strict';

import { notYet, until } from '../lib/until.mjs';
import { newGroup, repeat, times } from '../limits/setup.mjs';
import { edit, expireAll, remove } from './both_engines.mjs';
import { DIRECT, finds, found } from './site.mjs';

export const SHARING = {
    async 'a new front-end indexes nothing again, and takes over from a killed one'(site) {
        const { ann, cluster, proxy } = site;
        await site.startFront(1, ['opensearch']);
        const texts = times(12, (i) => `note ancient ${i}`);
        await repeat(texts.length, (i) => ann.say(`d/ann/user${i}`, texts[i]));
        await finds(ann, 'note', texts);
        // A takeover may repeat a chat's last write, if its position was not saved yet.
        await repeat(texts.length, (i) => ann.say(`d/ann/user${i}`, 'later'));
        await finds(
            ann,
            'later',
            texts.map(() => 'later'),
        );

        proxy.requests = [];
        await site.startFront(2, ['opensearch']);
        const moved = cluster.user('ann', { front: 2 });
        assert.deepEqual(await found(moved, 'note'), texts.toSorted());
        await cluster.killFront(1);
        await repeat(texts.length, (i) => moved.say(`d/ann/user${i}`, 'fresh'));
        await finds(
            moved,
            'fresh',
            texts.map(() => 'fresh'),
        );
        assert.deepEqual(proxy.bulksWith('ancient'), []);
    },

    async 'late writes of a former job holder bring nothing back, even after gc_deletes'(site) {
        const { ann, cluster, proxy } = site;
        await site.startFront(1, ['opensearch']);
        const [short, doomed] = [await newGroup(ann), await newGroup(ann)];
        const chats = [DIRECT, DIRECT, short, doomed];
        const [edited, deleted] = await Promise.all(chats.map((c) => ann.say(c, 'zombie')));
        await finds(
            ann,
            'zombie',
            chats.map(() => 'zombie'),
        );
        await site.index('PUT', '/_settings', { 'index.gc_deletes': '0s' });
        await cluster.stopFront(1);
        const late = proxy.bulksWith('zombie');

        await site.startFront(2, ['opensearch']);
        const moved = cluster.user('ann', { front: 2 });
        await edit(moved, DIRECT, edited.s, 'corrected');
        await remove(moved, DIRECT, deleted.s);
        await expireAll(cluster, short);
        await cluster.parley('chat', 'delete', '--now', '--yes', doomed);
        await site.forgets('zombie');
        await finds(moved, 'from:me', ['corrected']);
        await cluster.stopFront(2); // Nothing can clean up after the late writes.
        await site.index('POST', '/_flush');

        // OpenSearch's clock ticks only five times a second. A deletion of our own shows when it forgets.
        const [name] = await site.indexNames();
        const probe = (method, version, body) =>
            site.server.ask(
                method,
                `/${name}/_doc/probe?routing=0&refresh&version_type=external&version=${version}`,
                body,
            );
        await probe('PUT', 1, {});
        await probe('DELETE', 2);
        await until('deleted versions are forgotten', () => probe('PUT', 1, {}).catch(notYet));
        assert.ok(late.length > 0);
        for (const request of late) await proxy.forward(request);
        assert.ok(!(await site.stores('zombie')));
        assert.deepEqual(await site.indexNames(), [name]);
    },

    async 'a backlog is indexed in bounded requests, the recent messages first'(site) {
        const { ann, cluster, proxy } = site;
        await site.startFront(1, []);
        await ann.say(DIRECT, 'oldest');
        await repeat(100, () => ann.say(DIRECT, `padding ${'.'.repeat(30000)}`), 4);
        await ann.say(DIRECT, 'newest');
        await site.startFront(2, ['opensearch']);
        await finds(cluster.user('ann', { front: 2 }), 'oldest OR newest', ['oldest', 'newest']);
        const [oldest, newest] = ['oldest', 'newest'].map((word) =>
            proxy.requests.indexOf(proxy.bulksWith(word)[0]),
        );
        assert.ok(newest < oldest, `requests ${newest} and ${oldest}`);
        for (const { body } of proxy.requests)
            assert.ok(body.length < 2 ** 20, `${body.length} bytes`);
    },

    async 'the largest queries stay within the limits of OpenSearch'(site) {
        const { ann } = site;
        await site.startFront(1, ['opensearch']);
        // More words with one prefix than max_clause_count, and a word as long as a message.
        await ann.say(DIRECT, times(3000, (i) => `w${i}`).join(' '));
        await ann.say(DIRECT, 'x'.repeat(32700));
        const [chinese, arabic] = [
            times(255, (i) => String.fromCodePoint(0x4e00 + i)).join(''),
            times(140, () => 'علم').join(' '),
        ];
        for (const text of [chinese, arabic, 'finished']) await ann.say(DIRECT, text);
        await finds(ann, 'finished', ['finished']);
        const many = times(32, (i) => `w${i}*`);
        for (const q of [
            'w*',
            'w2998.w*',
            many.join(' '),
            many.join(' OR '),
            'x'.repeat(1024),
            chinese,
            `"${arabic}"`,
        ])
            assert.equal((await found(ann, q)).length, 1, q);
    },
};
