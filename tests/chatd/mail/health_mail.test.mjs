/* tests/chatd/mail/health_mail.test.mjs -- administrators get an email about a health condition.
 *
 * A condition must last for three checks, a minute apart, so this test mostly waits. health_test
 * covers the rules on virtual time. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';

import { Cluster } from '../../lib/cluster.mjs';
import { until } from '../../lib/until.mjs';
import { Mailbox } from '../../web/lib/mailbox.mjs';

async function joinWithConfirmedAddress(cluster, mailbox, login, ...options) {
    const headers = { Origin: cluster.origin() };
    const post = async (route, fields) => {
        const request = { method: 'POST', headers, body: JSON.stringify(fields) };
        const reply = await fetch(`${cluster.origin()}/v1/${route}`, request);
        assert.ok(reply.ok, await reply.text());
        headers.Cookie ??= reply.headers.get('Set-Cookie').split(';')[0];
    };
    const code = await cluster.invite(...options);
    await post('join', { code, name: login.split('@')[0], login, password: 'correct horse' });
    await post('confirm', {});
    const { text } = await until('the confirmation', () => mailbox.mails.pop());
    await post('confirm', { code: /#confirm=(\S+)/.exec(text)[1] });
}

test('only administrators are emailed when a backup fails its verification', async (t) => {
    const [cluster, mailbox] = [await Cluster.start({ partitions: 1 }), await Mailbox.open()];
    t.after(() => cluster.stop().finally(() => mailbox.close()));
    const server = `smtp://127.0.0.1:${mailbox.port}`;
    await cluster.startFront(1, ['--mail', server, '--mail-from', 'chat@example.org']);
    await joinWithConfirmedAddress(cluster, mailbox, 'ann@example.org', '--admin');
    await joinWithConfirmedAddress(cluster, mailbox, 'bob@example.org');

    await cluster.parley('backup', cluster.path('backup'));
    fs.rmSync(cluster.path('backup/00000001-000.rows'));
    await assert.rejects(cluster.parley('backup', 'verify', cluster.path('backup'), '--record'));

    const { text } = await until('the email', () => mailbox.mails[0], { timeoutMs: 400000 });
    assert.match(text, /Subject: Parley needs attention[^]*Error: .*backup/);
    await cluster.stopFront(1);
    assert.equal(mailbox.mails.map(({ to }) => to).join(), 'ann@example.org');
});
