/* tests/web/messages/cold.test.mjs -- what the page says while cold history is unavailable. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';

import { until } from '../../lib/until.mjs';
import { Bucket } from '../lib/bucket.mjs';
import { ColdHistory, Member } from '../lib/cold.mjs';
import { has, inboxCard, openInbox, Pages, say, searchFor } from '../lib/pages.mjs';

const OLDER = 'Older messages are temporarily unavailable.';
const LINKED = 'This message is temporarily unavailable.';

let pages, cold, alice, page;
let team, root;

/* Waits for the notice in a pane, brings the bucket back, and presses its button until it goes. */
async function recover(pane, text) {
    const notice = page.locator(`${pane} .cold-notice`);
    await notice.getByText(text).waitFor();
    if (process.env.SCREENSHOTS)
        await page.screenshot({ path: `${process.env.SCREENSHOTS}/cold-${Date.now()}.png` });
    cold.resume();
    await notice.getByRole('button', { name: 'Try again' }).click();
    await notice.getByText(text).waitFor({ state: 'detached' });
}

/* A new browser, after the bucket has stopped answering. */
async function openTeam(place = '') {
    await page?.context().close();
    cold.hang();
    await cold.restartNode();
    page = await pages.visit(1, 'bob');
    await page.goto(`${pages.cluster.url(1)}#chat=${team}${place}`);
}

describe('cold history', { skip: !Bucket.there && 'MinIO is not installed' }, () => {
    before(async () => {
        pages = await Pages.open();
        cold = await ColdHistory.open(pages.cluster);
        alice = await Member.connect(pages.cluster, 'alice');
        team = await alice.createGroup('Team', ['bob']);
        root = await alice.send(team, { b: { text: 'the root' } });
        await alice.fill(team, await alice.send(team, { th: root, b: { text: 'walrus' } }), 340);
        const find = () => alice.ask('find', { q: 'message 340' });
        await until('it is indexed', async () => (await find()).hits.length > 0);
        await cold.move(async () => (await alice.hotFrom(team)) === 321);
        const bob = await Member.connect(pages.cluster, 'bob');
        await bob.ask('mark', { c: team, read: 340 });
        bob.connection.close();
    });

    after(async () => {
        alice?.connection.close();
        await cold?.close();
        await pages?.close();
        assert.deepEqual(pages.complaints, []);
    });

    test('a chat shows its recent messages, and older ones after a retry', async () => {
        await openTeam();
        await has(page, 'message 321.');
        await say(page, 'still here');
        await has(page, 'still here');
        await page.locator('.thread .messages').evaluate((list) => (list.scrollTop = 0));
        await recover('.thread', OLDER);
        await has(page, 'message 320.');
    });

    test('a link leads to its message after a retry', async () => {
        await openTeam('&s=70');
        await has(page, 'message 340.');
        await recover('.thread', LINKED);
        await has(page, 'message 70.');
    });

    test('so does a search result, and one in a thread', async () => {
        for (const [q, pane, text, shown] of [
            ['message 150', '.thread', LINKED, 'message 150.'],
            ['walrus', '.replies', OLDER, 'the root'],
        ]) {
            await openTeam();
            await searchFor(page, q);
            await page.locator('.found .entry').first().click();
            await recover(pane, text);
            await page.locator(`${pane} .msg .text`, { hasText: shown }).waitFor();
        }
    });

    test('the Inbox shows the new reply of a cold thread, and leads to the rest', async () => {
        await page.context().close(); // It has the thread open, and would read the reply.
        await alice.send(team, { th: root, b: { text: 'any news?' }, ment: ['bob'] });
        await pages.cluster.user('alice').say('d/alice/bob', 'got a minute?');
        await openTeam();
        await openInbox(page);
        await inboxCard(page, 'd/alice/bob').getByText('got a minute?').waitFor();
        const card = inboxCard(page, team, root);
        await card.getByText('any news?').waitFor();
        await card.getByRole('button', { name: 'Open to see the rest' }).click();
        await recover('.replies', OLDER);
        await page.locator('.replies .msg .text', { hasText: 'walrus' }).waitFor();
    });
});
