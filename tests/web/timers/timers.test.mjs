/* tests/web/timers/timers.test.mjs -- reminders, scheduled messages and an expiring status in a
 * browser, by keyboard. It checks each screen with axe, and saves it if SCREENSHOTS names a folder. */
import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import { after, before, test } from 'node:test';

import { until } from '../../lib/until.mjs';
import { violationsIn } from '../lib/axe.mjs';
import { has, messageBox, Pages, secondClick } from '../lib/pages.mjs';

let pages, page, alice, bob, c;

const press = (name, within = page) =>
    within.getByRole('button', { name, exact: true }).press('Enter');
const dialog = () => page.getByRole('dialog');
const entry = (text) => page.locator('.page .message-entry', { hasText: text });
const timers = async () => (await bob.ask('timers')).timers;

async function check(name) {
    assert.deepEqual(await violationsIn(page), []);
    if (process.env.SCREENSHOTS)
        await page.screenshot({ path: `${process.env.SCREENSHOTS}/${name}.png` });
}

async function submit(name) {
    await press(name, dialog());
    await page.locator('dialog').waitFor({ state: 'detached' });
}

async function openChat(id, text) {
    await page.locator(`.chat[data-chat="${id}"]`).press('Enter');
    await has(page, text);
}

async function openLater() {
    await page.getByRole('link', { name: 'Later' }).press('Enter');
    await page.getByRole('heading', { name: 'Later' }).waitFor();
}

before(async () => {
    pages = await Pages.open();
    [alice, bob] = ['alice', 'bob'].map((name) => pages.cluster.user(name));
    ({ c } = await alice.ask('chat.new', { key: 'k', title: 'launch', users: ['bob'] }));
    await alice.say(c, 'Who has the keys?');
    page = await pages.visit(2, 'bob', {
        timezoneId: 'Asia/Tokyo',
        bypassCSP: true,
        reducedMotion: 'reduce',
    });
});

after(() => pages?.close());

test('a reminder arrives unread, leads to its message, and can be deleted', async () => {
    await openChat(c, 'Who has the keys?');
    const row = page.locator('.thread .msg', { hasText: 'Who has the keys?' });
    await row.hover();
    await row.getByRole('button', { name: 'More' }).press('Enter');
    await page.getByRole('menuitem', { name: 'Remind me' }).press('Enter');
    await dialog().locator('select:focus').press('End');
    await page.getByLabel('Date and time').fill('2090-01-02T09:30');
    await dialog().getByLabel('Note').fill('Ask around');
    await check('reminder');
    await submit('Save');
    const [{ id, at }] = await timers();
    assert.equal(at, Date.UTC(2090, 0, 2, 0, 30));
    await openLater();
    await entry('Ask around').getByText('Who has the keys?').waitFor();
    await check('reminder-row');
    await bob.ask('timer.set', { id, at: 0 });
    await page.locator('.chat', { hasText: 'Reminders' }).locator('.badge').waitFor();
    await openChat('d/bob/bot:reminders', 'Ask around');
    await page.getByRole('link', { name: 'View the message' }).press('Enter');
    await has(page, 'Who has the keys?');

    await openChat('d/bob/bot:reminders', 'Ask around');
    const reminder = page.locator('.thread .msg', { hasText: 'Ask around' });
    await reminder.hover();
    await reminder.getByRole('button', { name: 'More' }).press('Enter');
    await page.getByRole('menuitem', { name: 'Delete' }).press('Enter');
    await submit('Delete');
    await reminder.waitFor({ state: 'detached' });
    await openChat(c, 'Who has the keys?');
});

test('a reminder without a note names its chat, and the bot cannot be called', async () => {
    const call = page.getByRole('button', { name: 'Call', exact: true });
    const row = page.locator('.thread .msg', { hasText: 'Who has the keys?' });
    await page.getByRole('heading', { name: 'launch' }).first().waitFor();
    await call.waitFor();
    await row.hover();
    await row.getByRole('button', { name: 'More' }).press('Enter');
    await page.getByRole('menuitem', { name: 'Remind me' }).press('Enter');
    await submit('Save');
    const { id } = (await timers()).find(({ text }) => text.includes('#launch'));
    await bob.ask('timer.set', { id, at: 0 });
    await openChat('d/bob/bot:reminders', 'Reminder: #launch');
    await call.waitFor({ state: 'detached' });
    assert.equal(await page.locator('.bar-sub', { hasText: 'offline' }).count(), 0);
    await until('the timer is gone', async () => (await timers()).length === 0);
    await openChat(c, 'Who has the keys?');
});

test('a due reminder stays in Later until it is done or snoozed, by keyboard', async () => {
    const focused = (text) => entry(text).locator('.entry:focus').waitFor();
    // A reminder is briefly listed as both pending and due.
    const due = (text) => entry(text).filter({ hasText: 'Due' });
    const keys = async (...names) => {
        for (const name of names) await page.keyboard.press(name);
    };
    await openLater();
    await due('Reminder: #launch').getByText('Who has the keys?').waitFor();
    await bob.ask('timer.remind', { id: 'plants', at: 0, text: 'Water the plants' });
    await entry('Water the plants').getByText('Due').waitFor();
    const badge = page.locator('.chat', { hasText: 'Reminders' }).locator('.badge');
    await badge.waitFor();
    await check('due');
    await due('Water the plants').locator('.entry').focus();
    await keys('Tab', 'Enter');
    await entry('Water the plants').getByRole('button', { name: 'Undo' }).waitFor();
    await badge.waitFor({ state: 'detached' });
    await keys('Enter');
    await entry('Water the plants').getByText('Due').waitFor();

    await due('Water the plants').locator('.entry').focus();
    await keys('ArrowDown');
    await focused('Reminder: #launch');
    await keys('Tab', 'Tab', 'Enter');
    await page.getByRole('menuitem', { name: 'In 1 hour' }).press('Enter');
    await page.locator('.toast', { hasText: 'Reminder snoozed until' }).waitFor();
    await entry('Reminder: #launch').getByText('Due').waitFor({ state: 'detached' });
    await page.locator('.page .entry:focus').waitFor();
    const [{ id, at, text }] = await timers();
    assert.ok(Math.abs(at - Date.now() - 3600000) < 600000);
    assert.match(text, /#launch`\n\[View the message\]/);
    await bob.ask('timer.cancel', { id });

    await page.reload();
    await entry('Water the plants').getByText('Due').waitFor();
    assert.equal(await entry('').count(), 1);
    await openChat('d/bob/bot:reminders', 'Water the plants');
    await press('Snooze');
    await page.getByRole('menuitem', { name: 'Custom time' }).waitFor();
    await keys('Escape');
    await press('Mark as complete');
    await openLater();
    await page.getByText('Nothing for later').waitFor();

    // Due reminders load 50 at a time, and marking one as done keeps the pages that are shown.
    for (let n = 1; n <= 52; n++) {
        await bob.ask('timer.remind', { id: `chore-${n}`, at: 0, text: `Chore ${n}.` });
        if (n <= 2) await entry(`Chore ${n}.`).getByText('Due').waitFor();
    }
    await until('all are delivered', async () => (await timers()).length === 0);
    await page.reload();
    await entry('Chore 52.').getByText('Due').waitFor();
    assert.equal(await entry('Chore').count(), 50);
    await press('Show more');
    await entry('Chore 1.').waitFor();
    await entry('Chore 1.').getByRole('button', { name: 'Mark as complete' }).click();
    const undo = entry('Chore 1.').getByRole('button', { name: 'Undo' });
    await undo.waitFor();
    const isDeleted = async () =>
        (await bob.ask('hist', { c: 'd/bob/bot:reminders', back: true })).ev.at(-1).k === 'del';
    await until('the reminder is deleted', isDeleted);
    // The second half of a double click does nothing, wherever it lands.
    for (const target of [undo, entry('Chore 1.').locator('.entry')])
        await target.dispatchEvent('click', { detail: 2 });
    await bob.ask('timer.remind', { id: 'last', at: 0, text: 'Chore 53.' });
    await entry('Chore 53.').getByText('Due').waitFor();
    assert.ok(await undo.isVisible());
    assert.equal(await due('Chore').count(), 52);
});

test('the addresses of Saved, Drafts and Scheduled lead to Later', async () => {
    for (const name of ['Saved', 'Drafts', 'Scheduled']) {
        await page.evaluate((hash) => (location.hash = hash), `page=${name.toLowerCase()}`);
        await page.getByRole('button', { name, pressed: true }).waitFor();
        await page.locator('[href="#page=later"][aria-current=page]').waitFor();
    }
    await openChat(c, 'Who has the keys?');
});

test('a scheduled message that fails is reported, edited and sent', async () => {
    const area = messageBox(page);
    await page.getByTitle('2 members').waitFor(); // Only members can be mentioned.
    await area.fill('@alice I do.');
    await press('Schedule for later');
    await dialog().locator('select:focus').waitFor();
    await check('schedule');
    await submit('Schedule');
    assert.equal(await area.inputValue(), '');
    const note = page.getByRole('button', { name: 'Next scheduled message' });
    await note.waitFor();
    await check('scheduled-note');
    const otherDevice = await pages.visit(2, 'bob');
    await otherDevice.locator(`.chat[data-chat="${c}"]`).click();
    await otherDevice.getByRole('button', { name: 'Next scheduled message' }).waitFor();
    await otherDevice.context().close();

    await alice.ask('chat.archive', { c });
    await bob.ask('timer.set', { id: (await timers()).find(({ b }) => b).id, at: 0 });
    await openChat('d/bob/bot:reminders', 'could not be sent');
    await page.getByRole('link', { name: 'View the message' }).last().press('Enter');
    await entry('You do not have permission').waitFor();
    await check('failed');
    await alice.ask('chat.unarchive', { c });
    await entry('I do.').locator('.entry').press('Enter');
    await dialog().locator('textarea:focus').fill('  ');
    await press('Save', dialog());
    await dialog().getByText('A message cannot be empty').waitFor();
    await dialog().locator('textarea').fill('@alice I did.');
    await dialog().getByLabel('When').selectOption('Send now');
    await check('edit');
    await submit('Save');
    await page.getByText('Nothing is scheduled').waitFor();
    const { b } = (await alice.ask('hist', { c })).ev.findLast(({ u }) => u === 'bob');
    assert.deepEqual(b, { text: '@alice I did.', mentions: ['alice'] });
});

test('a glob keeps its stars in a scheduled message, and in a reminder that is snoozed', async () => {
    const typed = { text: 'rm a/*.o b/*.o', literal: [[5, 12]] };
    const inbox = 'd/bob/bot:reminders';
    const pending = async () =>
        (await timers()).find(({ b, text = b.text }) => text.startsWith('rm a/'));
    /* Fires the timer, and returns the text fields of the message that it posts. */
    const fire = async (chat) => {
        const { id } = await until('it is scheduled', pending);
        await bob.ask('timer.set', { id, at: 0 });
        await until('it has fired', async () => !(await pending()));
        const { ev } = await bob.ask('hist', { c: chat, back: true });
        const { text, literal } = ev.findLast(({ k }) => k === 'msg').b;
        return { text: text.split('\n')[0], literal };
    };
    await openChat(c, 'Who has the keys?');
    await messageBox(page).fill(typed.text);
    await press('Schedule for later');
    await submit('Schedule');
    assert.deepEqual(await fire(c), typed);

    const row = page.locator('.thread .msg', { hasText: typed.text });
    await row.hover();
    await row.getByRole('button', { name: 'More' }).press('Enter');
    await page.getByRole('menuitem', { name: 'Remind me' }).press('Enter');
    await dialog().getByLabel('Note').fill(typed.text);
    await submit('Save');
    assert.deepEqual(await fire(inbox), typed);
    await openLater();
    await press('Snooze', entry(typed.text).filter({ hasText: 'Due' }));
    await page.getByRole('menuitem', { name: 'In 1 hour' }).press('Enter');
    await entry(typed.text).getByText('Due').waitFor({ state: 'detached' });
    assert.deepEqual(await fire(inbox), typed);
    await press('Mark as complete', entry(typed.text).filter({ hasText: 'Due' }));
    await entry(typed.text).getByRole('button', { name: 'Undo' }).waitFor();
    await openChat(c, 'Who has the keys?');
});

test('Do Not Disturb ends by itself, for its user and for others', async () => {
    const connection = await alice.connect();
    await alice.say('d/alice/bob', 'Busy today');
    await openChat('d/alice/bob', 'Busy today');
    const signs = ['.state-text', '.thread header'].map((where) =>
        page.locator(where, { hasText: /do not disturb/i }),
    );
    for (const [ms, state] of [
        [3600000, 'visible'],
        [1500, 'detached'],
    ]) {
        for (const user of [alice, bob]) await user.ask('me.set', { dnd: Date.now() + ms });
        for (const sign of signs) await sign.waitFor({ state });
    }
    connection.close();
});

test('a status, Do Not Disturb and a reminder are listed and canceled', async () => {
    await press('Settings');
    await dialog().getByLabel('Status').fill('At lunch');
    await dialog().getByLabel('Clear after').selectOption('In 4 hours');
    await submit('Save');
    await openLater();
    await entry('At lunch').waitFor();
    await press('Notifications');
    await page.getByRole('menuitem', { name: '8 hours' }).press('Enter');
    await entry('Do not disturb').waitFor();
    await press('New reminder');
    await dialog().getByLabel('Note').fill('Buy tea');
    await submit('Save');
    await entry('Buy tea').waitFor();
    await page.setViewportSize({ width: 390, height: 700 });
    await check('list');
    for (const text of ['At lunch', 'Buy tea', 'Do not disturb']) {
        await press('Delete', entry(text));
        await entry(text).waitFor({ state: 'detached' });
        await page.locator('.page .entry:focus').waitFor();
        await press('Undo', page.locator('.toast'));
        await press('Delete', entry(text));
        await entry(text).waitFor({ state: 'detached' });
    }
    const { status, dnd } = await bob.ask('me.get');
    assert.deepEqual([status, dnd, await timers()], [undefined, undefined, []]);
});

test('a double click removes one row, which Undo brings back', async () => {
    const at = Date.UTC(2090, 0, 1);
    for (const i of [1, 2]) {
        await bob.ask('timer.remind', { id: `tea${i}`, at: at + i, text: `Tea ${i}` });
        const { s } = await alice.say(c, `Cake ${i}`);
        await bob.ask('saved.set', { c, s, saved: true });
    }
    for (const [first, second, name] of [
        ['Tea 1', 'Tea 2', 'Delete'],
        ['Cake 2', 'Cake 1', 'Remove from saved'],
    ]) {
        await entry(second).waitFor();
        await entry(first).getByRole('button', { name, exact: true }).click();
        await entry(first).waitFor({ state: 'detached' });
        await secondClick(page);
        await press('Undo', page.locator('.toast'));
        await entry(first).waitFor();
        assert.equal(await entry(second).count(), 1);
    }
    const left = await timers();
    assert.deepEqual(
        left.map((one) => [one.text, one.at - at]),
        [
            ['Tea 1', 1],
            ['Tea 2', 2],
        ],
    );
    for (const { id } of left) await bob.ask('timer.cancel', { id });
    for (const text of ['Cake 1', 'Cake 2']) await press('Remove from saved', entry(text));
});

test('a failure is reported even if its dialog has been closed', async () => {
    await bob.ask('timer.remind', { id: 'late', at: Date.UTC(2090, 0), text: 'Too late' });
    await entry('Too late').locator('.entry').press('Enter');
    await dialog().getByLabel('Note').waitFor();
    await bob.ask('timer.cancel', { id: 'late' });
    await dialog().evaluate((element) => {
        element.querySelector('form').requestSubmit();
        element.close();
    });
    await page.locator('.toast', { hasText: 'already been sent or deleted' }).waitFor();
});

test('quiet days name their time zone, and a pause lasts until a date', async () => {
    await page.setViewportSize({ width: 1100, height: 700 });
    await bob.ask('push.set', { quiet: '22:00-07:00', tz: 'Europe/London' });
    const saved = (wanted) =>
        until(wanted, async () => {
            const { quiet, quiet_days, tz } = await bob.ask('push.get');
            return `${quiet} ${quiet_days} ${tz}` === wanted;
        });
    await press('Settings');
    await press('Notifications', dialog());
    await dialog().getByText('in the time zone Europe/London').waitFor();
    await dialog().getByLabel('Saturday').press('Space');
    await dialog().getByLabel('Sunday').press('Space');
    await saved('22:00-07:00 6,7 Europe/London');
    await check('quiet-days');
    await dialog().getByLabel('Until', { exact: true }).fill('22:00');
    await dialog().getByText('Quiet hours cannot start and end').waitFor();
    await dialog().getByLabel('Until', { exact: true }).fill('07:00');
    await press('Use my time zone (Asia/Tokyo)');
    await saved('22:00-07:00 6,7 Asia/Tokyo');
    await dialog().getByText('in the time zone').waitFor({ state: 'detached' });
    assert.ok(await dialog().getByLabel('Sunday').isChecked());
    await page.keyboard.press('Escape');

    await press('Notifications');
    await page.getByRole('menuitem', { name: 'Do not disturb until…' }).press('Enter');
    await dialog().getByLabel('Until').fill('2090-01-02T09:30');
    await check('pause');
    await submit('Save');
    assert.equal((await bob.ask('user.get', { user: 'bob' })).dnd, Date.UTC(2090, 0, 2, 0, 30));
    await press('Notifications: do not disturb until Jan 2, 2090, 9:30 AM');
    await page.getByRole('menuitem', { name: 'Resume notifications' }).press('Enter');
    await page.getByRole('button', { name: 'Notifications', exact: true }).waitFor();
});

test('/remind and a message to the bot open the form, which keeps the text until it is saved', async () => {
    const area = messageBox(page);
    const reminder = async (start) => (await timers()).find(({ text }) => text?.startsWith(start));
    const { c: plans } = await alice.ask('chat.new', { key: 'p', title: 'plans', users: ['bob'] });
    await alice.say(plans, 'Any plans?');
    await openChat(plans, 'Any plans?');
    await area.fill('/rem');
    await page.getByRole('option', { name: /remind.*New reminder/ }).waitFor();
    await area.fill('/remind call Ann');
    await page.evaluate(() => {
        const { send } = WebSocket.prototype;
        const held = [];
        WebSocket.prototype.send = function (text) {
            held.push(() => send.call(this, text));
        };
        window.release = () => {
            WebSocket.prototype.send = send;
            for (const request of held) request();
        };
    });
    try {
        await area.press('Enter'); // The form must open although the server hears nothing.
        await dialog().locator('select:focus').press('Escape', { timeout: 15000 });
    } finally {
        await page.evaluate(() => window.release());
    }
    assert.equal(await area.inputValue(), '/remind call Ann');
    await area.press('Enter');
    await dialog().locator('select:focus').waitFor();
    await check('remind-command');
    await press('Save', dialog());
    await dialog().getByRole('alert').getByText('Choose a time').waitFor();
    await dialog().getByLabel('When').selectOption('In 1 hour');
    await submit('Save');
    assert.match((await reminder('call Ann')).text, /Open the chat/);
    assert.equal(await area.inputValue(), '');

    await bob.ask('timer.remind', { id: 'hello', at: 0, text: 'Stretch' });
    await openChat('d/bob/bot:reminders', 'Stretch');
    await area.fill('remind me on 3 January 2090 at 9 to check the oven');
    await area.press('Enter');
    await dialog()
        .getByLabel('When')
        .locator('option:checked', { hasText: '2090' })
        .waitFor({ state: 'attached' });
    await submit('Save');
    const { text, at } = await reminder('check');
    assert.deepEqual([text, at], ['check the oven', Date.parse('2090-01-03T09:00+09:00')]);
    const { ev } = await bob.ask('hist', { c: 'd/bob/bot:reminders', back: true });
    assert.equal(ev.at(-1).b.text, 'Stretch');
});

test('/remind #channel chooses that channel, and any other name is pointed out', async () => {
    const remind = async (text) => {
        await messageBox(page).fill(text);
        await messageBox(page).press('Enter');
    };
    await openChat('d/bob/bot:reminders', 'Stretch');
    await remind('/remind #launch Send the invoices every Thursday and Saturday at 8:30 am');
    assert.equal(await dialog().getByLabel('Note').inputValue(), 'Send the invoices');
    await dialog().getByText('Every week on Thursday and Saturday at').waitFor();
    await submit('Save');
    const timer = (await timers()).find(({ b }) => b?.text === 'Reminder: Send the invoices');
    assert.deepEqual(
        [timer.c, timer.repeat.days, timer.repeat.start.slice(11)],
        [c, [4, 6], '08:30'],
    );
    await bob.ask('timer.cancel', { id: timer.id });
    for (const name of ['#nowhere', '@alice']) {
        await remind(`/remind ${name} Call back`);
        await dialog().getByText('does not choose who is reminded').waitFor();
        await page.keyboard.press('Escape');
    }
    await remind('/remind ');
    await dialog().locator('select:focus').press('Escape');
    assert.equal(await messageBox(page).inputValue(), '');
});

test('/remind help shows examples, and /remind list opens Later', async () => {
    await openChat(c, 'Who has the keys?');
    await messageBox(page).fill('/remind help');
    await messageBox(page).press('Enter');
    await page.locator('.answer code', { hasText: '/remind list' }).waitFor();
    assert.deepEqual([await dialog().count(), await messageBox(page).inputValue()], [0, '']);
    await press('Close', page.locator('.thread .answer'));
    await messageBox(page).fill('/remind List ');
    await messageBox(page).press('Enter');
    await page.waitForURL(/#page=later/);
    assert.equal(await dialog().count(), 0);
});

test('a channel that has its own /remind keeps it', async (t) => {
    const server = createServer((_, response) => response.end('{"text":"Noted by the bot"}'));
    await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
    t.after(() => server.close().closeAllConnections());
    const { c: ops } = await alice.ask('chat.new', { key: 'o', title: 'ops', users: ['bob'] });
    const url = `http://127.0.0.1:${server.address().port}/`;
    await pages.cluster.parley('command', 'add', 'remind', '--chat', ops, '--to', url);
    await alice.say(ops, 'All quiet');
    await openChat(ops, 'All quiet');
    for (const text of ['/remind the team', '/remind list']) {
        await messageBox(page).fill(text);
        await messageBox(page).press('Enter');
        await page.getByText('Noted by the bot').waitFor();
        assert.deepEqual([await dialog().count(), await messageBox(page).inputValue()], [0, '']);
        await press('Close', page.locator('.thread .answer'));
    }
});

const series = async () => (await timers()).find(({ repeat }) => repeat);

test('a reminder repeats for a channel, and is changed and ended under Later', async () => {
    const field = (label) => dialog().getByLabel(label);
    await openChat(c, 'Who has the keys?');
    await page.getByTitle('2 members').waitFor(); // Only members can be mentioned.
    await messageBox(page).fill('/remind Stand-up with @alice');
    await messageBox(page).press('Enter');
    await field('When').selectOption('In 4 hours');
    await field('Repeat').selectOption('Every week');
    const start = Date.parse(`${await field('Start date and time').inputValue()}+09:00`);
    assert.ok(Math.abs(start - Date.now() - 4 * 3600000) < 180000, 'the chosen time is kept');
    await field('Start date and time').fill('2090-01-03T09:30');
    await field('Tuesday').press('Space');
    await press('Save', dialog());
    await dialog().getByText('Choose at least one day.').waitFor();
    for (const day of ['Monday', 'Friday']) await field(day).press('Space');
    await field('Interval in weeks').fill('2');
    await field('Who to remind').selectOption('Everyone in #launch');
    await dialog().getByText('Every 2 weeks on Monday and Friday at 9:30 AM').waitFor();
    await dialog().getByText('Next: Friday, January 6, 2090 at 9:30 AM').waitFor();
    await check('repeat');
    await submit('Save');
    await page.locator('.toast', { hasText: 'Next due on Friday, January 6, 2090' }).waitFor();
    const { id, at } = await series();
    assert.equal(at, Date.UTC(2090, 0, 6, 0, 30));
    await bob.ask('timer.set', { id, at: 0 });
    await has(page, 'Reminder: Stand-up with');
    const { b } = (await alice.ask('hist', { c })).ev.findLast(({ u }) => u === 'bob');
    assert.deepEqual(b.mentions, ['alice']);
    await until('it is waiting again', async () => (await series()).at === at);

    await openLater();
    await press('Reminders');
    await entry('Reminder for #launch').getByText('Next: Jan 6, 2090, 9:30 AM').waitFor();
    await check('series');
    await entry('Every 2 weeks').locator('.entry').press('Enter');
    await field('Message').fill('Reminder: Invoices');
    await field('Repeat').selectOption('Every month');
    await field('Start date and time').fill('2090-01-31T08:00');
    await field('Time zone').selectOption('Europe/London');
    await dialog().getByText('it is due on the last day').waitFor();
    await submit('Save');
    await entry('Invoices')
        .getByText('Every 2 months on day 31 at 8:00 AM (Europe/London)')
        .waitFor();
    assert.equal((await series()).at, Date.UTC(2090, 0, 31, 8));
    await press('End series', entry('Reminder for #launch'));
    await submit('End series');
    await until('the series has ended', async () => !(await series()));
});

test('completing or snoozing an occurrence leaves its series alone', async () => {
    const due = entry('Vitamins').filter({ hasText: 'Due' });
    await press('New reminder');
    await dialog().getByLabel('Note').fill('Vitamins');
    await dialog().getByLabel('Repeat').selectOption('Every day');
    await dialog().getByLabel('Start date and time').fill('2090-01-03T07:00');
    await submit('Save');
    const original = await series();
    await bob.ask('timer.set', { id: original.id, at: 0 });
    await press('Snooze', due);
    await page.getByRole('menuitem', { name: 'In 1 hour' }).press('Enter');
    await due.waitFor({ state: 'detached' });
    await bob.ask('timer.set', { id: original.id, at: 0 });
    await press('Mark as complete', due);
    await entry('Vitamins').getByText('Completed').waitFor();
    await until('it is waiting again', async () => (await series()).at === original.at);
    assert.deepEqual(await series(), original);

    // The form starts from the time in the row, which follows the server a moment later.
    await entry('Every day at 7:00 AM').getByText('Next: Jan 3, 2090, 7:00 AM').waitFor();
    await entry('Every day at 7:00 AM').locator('.entry').press('Enter');
    await dialog().getByLabel('Repeat').selectOption('Does not repeat');
    await submit('Save');
    const once = (await timers()).find(({ id }) => id === original.id);
    assert.deepEqual([once.at, once.repeat], [original.at, undefined]);
});
