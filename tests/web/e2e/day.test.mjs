/* tests/web/e2e/day.test.mjs -- five people have a day at work, each in a browser of their own; one has
 * only a phone.
 *
 * With PICTURES=FOLDER each stage leaves pictures of the pages there: look at them after a change of
 * what people see. With BROWSER_NAME=firefox it runs in Firefox, where the phone is a narrow window
 * with a mouse. That needs a network namespace: see lib/firefox.mjs. */
import assert from 'node:assert/strict';
import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { after, before, test } from 'node:test';

import { Cluster } from '../../lib/cluster.mjs';
import { notYet, until } from '../../lib/until.mjs';
import {
    has,
    makeGroup,
    messageBox,
    Pages,
    say,
    showsLine,
    startBrowser,
    texts,
    writeMany,
    writeTo,
} from '../lib/pages.mjs';
import { CALL_FLAGS } from '../lib/relay.mjs';

const { PICTURES } = process.env;
const firefox = process.env.BROWSER_NAME === 'firefox' && (await import('../lib/firefox.mjs'));
const NIGHT = 300; // Messages of a program that works while people sleep.
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: !firefox, isMobile: !firefox };
const NAMES = {
    ada: 'Ada Lindqvist',
    ben: 'Ben Okafor',
    chiara: 'Chiara',
    dmitri: 'Dmitri',
    emeka: 'Emeka',
};

let pages;
let cluster;
/** @type {Record<string, import('playwright-core').Page>} By user. */
const at = {};

before(async () => {
    pages = new Pages();
    cluster = pages.cluster = await Cluster.dev();
    pages.browser = await (firefox ? firefox.startPlaywrightFirefox() : startBrowser(CALL_FLAGS));
    for (const [place, user] of Object.keys(NAMES).entries()) {
        at[user] = await pages.visit(1 + (place % 2), user, user === 'emeka' ? PHONE : {});
        await rename(user);
    }
    if (firefox) {
        await at.dmitri.context().addInitScript(firefox.closeSocketsWhenOffline);
        await at.dmitri.reload();
    }
    if (PICTURES) await mkdir(PICTURES, { recursive: true });
});

after(() => pages?.close());

const rename = (user) => cluster.user(user).ask('me.set', { name: NAMES[user] });

let stages = 0;

/* The pages as they are now. */
async function picture(stage, users = Object.keys(at)) {
    stages++;
    for (const user of PICTURES ? users : [])
        await at[user].screenshot({
            path: path.join(PICTURES, `${String(stages).padStart(2, '0')}-${stage}-${user}.png`),
        });
}

const chat = (page, title) => page.locator('.chat', { hasText: title }).first().click();
const everybody = (check) => Promise.all(Object.values(at).map(check));
const setOffline = (page, offline) =>
    firefox
        ? firefox.setFirefoxOffline(page.context(), offline)
        : page.context().setOffline(offline);

/* On a touch screen, Enter only breaks the line. */
const sendFromPhone = () =>
    firefox ? at.emeka.keyboard.press('Enter') : at.emeka.locator('.thread .composer .send').tap();

test('in the morning they meet in a group', async () => {
    const { ada, ben, emeka } = at;
    await makeGroup(ada, 'Launch', ['ben', 'chiara', 'dmitri', 'emeka']);
    await say(ada, 'Good morning! Today is the day.');
    await Promise.all(Object.values(at).map((page) => page !== ada && chat(page, 'Launch')));
    await everybody((page) => has(page, 'Today is the day'));
    await say(ben, 'I have *tested* the `old` phones.\n- all four\n- and the tablet');
    await say(emeka, 'On the train, back at ten');
    await sendFromPhone();
    await everybody((page) => has(page, 'On the train'));
    await picture('morning');
});

test('somebody is asked by name, answers in a thread, and gets a reaction', async () => {
    const { ada, ben, chiara } = at;
    const area = messageBox(ada);
    await area.pressSequentially('@chi');
    await ada.getByRole('option', { name: 'Chiara', selected: true }).waitFor();
    await picture('mention', ['ada']);
    await area.press('Enter');
    await area.pressSequentially('is the note ready? :pray:');
    await until('the word is an emoji', async () => !(await area.inputValue()).includes('pray'));
    await area.press('Enter');
    const question = chiara.locator('.thread .msg', { hasText: 'is the note ready?' });
    await question.hover();
    await question.getByRole('button', { name: 'Reply in thread' }).click();
    await messageBox(chiara, '.replies').fill('In five minutes.');
    await chiara.keyboard.press('Enter');
    await ada.getByRole('button', { name: '1 reply' }).click();
    const reply = ada.locator('.replies .msg', { hasText: 'In five minutes.' });
    await reply.hover();
    await picture('thread', ['ada', 'chiara']);
    await reply.locator('.offered').first().click();
    await chiara.locator('.replies .reaction').waitFor();
    await ada.getByRole('button', { name: 'Close' }).click();
    await ben.getByRole('button', { name: '1 reply' }).waitFor();
});

test('two tabs of one person, and somebody who is offline for a while, miss nothing', async () => {
    const { ada, ben, chiara, dmitri } = at;
    const second = await pages.tab(ben.context(), 'ben');
    await second.goto(cluster.url(2));
    await chat(second, 'Launch');
    await has(second, 'is the note ready?');
    await setOffline(dmitri, true);
    await dmitri.locator('.bar-sub', { hasText: 'You are offline' }).waitFor();
    await say(dmitri, 'written in the lift');
    await say(ben, 'from the first tab');
    await say(second, 'from the second tab');
    await has(chiara, 'from the second tab');
    await picture('offline', ['dmitri']);
    await setOffline(dmitri, false);
    await everybody((page) => has(page, 'written in the lift'));
    await has(dmitri, 'from the first tab');
    await second.close();
    await has(ada, 'from the second tab');
});

test('two of them call each other, with the chat beside it', async () => {
    const { ada, ben } = at;
    const call = (page) => page.getByRole('region', { name: 'Call' });
    await writeTo(ada, 'ben');
    await ada.getByRole('button', { name: 'Call', exact: true }).click();
    await ada.getByRole('menuitem', { name: 'Start video call' }).click();
    await call(ben).getByText('Incoming video call').waitFor();
    await picture('ringing', ['ada', 'ben']);
    await call(ben).getByRole('button', { name: 'Answer', exact: true }).click();
    for (const page of [ada, ben])
        await call(page).getByRole('timer').filter({ hasText: ':' }).waitFor();
    await say(ada, 'here is the list');
    await chat(ben, 'Ada');
    await has(ben, 'here is the list');
    await picture('call', ['ada', 'ben']);
    await call(ben).getByRole('button', { name: 'Hang up' }).click();
    await ada.locator('.call-row').waitFor();
    await Promise.all([ada, ben].map((page) => chat(page, 'Launch')));
});

test('a front-end dies while all of them write', async () => {
    const write = async ([user, page]) => {
        for (let n = 1; n <= 5; n++) {
            await say(page, `${user} ${n}`);
            if (page === at.emeka) await sendFromPhone();
            if (user === 'ada' && n === 2) await cluster.killFront(1);
        }
    };
    await Promise.all(Object.entries(at).map(write));
    const said = Object.keys(at).flatMap((user) => [1, 2, 3, 4, 5].map((n) => `${user} ${n}`));
    const order = async (page) => (await texts(page)).filter((text) => /^\w+ \d$/.test(text));
    await until('everybody has every line once, in one order', async () => {
        const orders = await everybody(order);
        const whole = JSON.stringify([...orders[0]].sort()) === JSON.stringify([...said].sort());
        return (whole && new Set(orders.map((one) => one.join())).size === 1) || notYet(orders);
    });
    await cluster.startFront(1);
    await picture('killed');
});

test('in the evening hundreds of messages are new; a link leads to one of them', async () => {
    const { ada, chiara, emeka } = at;
    const c = await ada.locator('.chat', { hasText: 'Launch' }).getAttribute('data-chat');
    for (const user of ['ada', 'ben', 'dmitri']) {
        await at[user].context().close(); // They have gone home. Chiara still watches the chat.
        delete at[user];
    }
    await emeka.getByRole('button', { name: 'Back to chats' }).click();
    // The count below needs a closed chat with nothing unread. Going back is asynchronous, and the
    // last stage's burst can push lines off a phone's screen before they are drawn.
    const row = emeka.locator(`.chat[data-chat="${c}"]`);
    await row.waitFor();
    const { chats } = await cluster.user('emeka').ask('inbox');
    await cluster.user('emeka').ask('mark', { c, read: chats.find((one) => one.c === c).head });
    const lines = Array.from({ length: NIGHT }, (_, n) => `Build ${n + 1} has passed.`);
    await writeMany(cluster.user('dmitri'), c, lines);
    await until('the night is unread', async () => {
        const label = await row.textContent();
        return new RegExp(`\\b${NIGHT} unread`).test(label) || notYet(label);
    });
    await picture('evening', ['emeka']);
    await chat(emeka, 'Launch');
    await showsLine(emeka, lines[0]);
    await emeka.locator('.thread .unread-line').waitFor();
    const text = emeka.locator('.text', { hasText: lines[0] });
    const first = emeka.locator('.thread .msg', { has: text });
    await first.locator('.text').click();
    await picture('tools', ['emeka']);
    await first.getByRole('button', { name: 'More' }).click();
    await emeka.getByRole('menuitem', { name: 'Copy link' }).click();
    await messageBox(emeka).focus();
    await emeka.keyboard.press('Control+v');
    await sendFromPhone();
    await showsLine(chiara, lines.at(-1));
    await chiara.locator('.thread .msg a').last().click();
    await showsLine(chiara, lines[0]);
    await picture('linked');
});

test('the pages had nothing to complain about', () => {
    assert.deepEqual(pages.complaints, []);
});
