/* tests/web/paste/paste.test.mjs -- pasting into the message box, through the browser's clipboard. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { notYet, until } from '../../lib/until.mjs';
import { violationsIn } from '../lib/axe.mjs';
import { has, messageBox, newContext, Pages, say } from '../lib/pages.mjs';

const LINK = { 'text/plain': 'the plan', 'text/html': 'the <a href="https://a.test/">plan</a>' };
const MARKDOWN = 'the [plan](https://a.test/)';

let pages, page, area, releaseConverter;
const requests = [];

before(async () => {
    pages = await Pages.open();
    await pages.cluster.user('ben').say('d/ann/ben', 'Hello');
    const context = await newContext(pages.browser, { serviceWorkers: 'block' });
    const held = new Promise((resolve) => (releaseConverter = resolve));
    await context.route('**/convert-*', (route) => held.then(() => route.continue()));
    page = await pages.tab(context, 'ann');
    page.on('request', (request) => requests.push(request.url()));
    await page.goto(await pages.cluster.link(1, 'ann'), { waitUntil: 'commit' });
    await page.locator('[data-chat="d/ann/ben"]').click();
    await has(page, 'Hello');
    area = messageBox(page);
});

after(() => pages?.close());

async function paste(data) {
    await page.evaluate((data) => {
        const fill = (event) => {
            for (const type in data) event.clipboardData.setData(type, data[type]);
            event.preventDefault();
            event.stopPropagation();
        };
        document.addEventListener('copy', fill, { once: true, capture: true });
        document.execCommand('copy');
    }, data);
    await area.press('Control+v');
}

const holds = (text) =>
    until(text, async () => (await area.inputValue()) === text || notYet(await area.inputValue()));
const highlights = (names) =>
    until(`${names} is highlighted`, async () => {
        const found = (await area.locator('.md-reference').allTextContents()).join();
        return found === names || notYet(found);
    });
const press = (name) => page.getByRole('button', { name, exact: true }).click();

test('keystrokes keep their order while the converter loads, and Enter waits for it', async () => {
    for (const typed of [' or ', '!']) {
        await paste(LINK);
        await page.keyboard.type(typed);
    }
    await area.press('Enter');
    await holds('the plan or the plan!');
    releaseConverter();
    await has(page, 'the plan or the plan!');
    await page.locator('.thread .text a[href="https://a.test/"]').nth(1).waitFor();
});

test('one undo takes back a paste, and its HTML neither runs nor loads', async () => {
    const traps =
        '<img alt="" src=/trap onerror="window.ran=1"><link rel=stylesheet href=/trap><script>window.ran=1</script>';
    await area.pressSequentially('See ');
    await paste({ ...LINK, 'text/html': LINK['text/html'] + traps });
    await holds(`See ${MARKDOWN}`);
    await area.press('Control+z');
    await holds('See ');
    await paste(LINK);
    await press('Paste as plain text');
    await holds('See the plan');
    assert.equal(await page.evaluate('window.ran'), undefined);
    assert.ok(!requests.some((url) => url.endsWith('/trap')));
});

test('plain text arrives as it was, but text that is moved within the box keeps its marks', async () => {
    await area.fill('**moved** ');
    for (const key of 'axv') await area.press(`Control+${key}`);
    await paste({ 'text/plain': '*a* ~b~\n# c' });
    await area.press('Enter');
    await has(page, 'moved *a* ~b~ # c');
});

test('Ctrl+I works inside a Japanese sentence', async () => {
    await area.fill('これは重要です');
    await area.setSelectionRange(3, 5);
    for (const key of ['Control+i', 'Control+i']) await area.press(key);
    await holds('これは重要です');
    for (const key of ['Control+i', 'Enter']) await area.press(key);
    await page.locator('.thread .text i', { hasText: '重要' }).waitFor();
});

test('what looks like a command is sent to a colleague only on request', async () => {
    await say(page, '/giphy me to ask');
    await page.getByText('/giphy is not a command in this chat.').waitFor();
    await holds('/giphy me to ask');
    await press('Send as a message');
    await has(page, '/giphy me to ask');
    await holds('');
});

test('pasted mentions and emoji stay text, and the box shows which ones work', async () => {
    const ben = pages.cluster.user('ben');
    const { c } = await ben.ask('chat.new', { key: 'k', title: 'ops', users: ['ann'] });
    await ben.say(c, 'Welcome');
    await page.locator(`[data-chat="${c}"]`).press('Enter');
    await has(page, 'Welcome');
    const text = '@channel @ben :smile:';
    await area.fill(':tada: #ops `@ben :tada:` ');
    await paste({ 'text/plain': text });
    await area.getByText('🎉').waitFor();
    await highlights('#ops');
    await area.press('Enter');
    await has(page, `🎉 #ops @ben :tada: ${text}`);
    const { b, ment } = await until('the message is stored', async () =>
        (await ben.ask('hist', { c })).ev.find(({ u, k }) => u === 'ann' && k === 'msg'),
    );
    assert.deepEqual([b.mentions, ment], [undefined, undefined]);
    assert.equal(b.text, `:tada: #ops \`@ben :tada:\` ${text}`);

    await paste({ 'text/plain': `> @here\n${text} @nobody!` });
    await press('Apply formatting');
    await area.getByText('😄').waitFor();
    await highlights('@channel,@ben');
    await area.fill('');
});

test('a button notifies the person in a pasted mention, or the author of a quote', async () => {
    await paste({ 'text/plain': '@ben please restart db2' });
    await press('Notify ben');
    await highlights('@ben');
    await area.fill('');
    const welcome = page.locator('.thread .msg', { hasText: 'Welcome' });
    await welcome.hover();
    await welcome.getByRole('button', { name: 'More' }).click();
    await page.getByRole('menuitem', { name: /^Quote/ }).click();
    await area.pressSequentially('Thank');
    await press('Notify ben');
    await page.keyboard.type('s');
    await holds('@ben Thanks');
    assert.equal(await page.getByRole('button', { name: 'Notify ben' }).count(), 0);
    await area.press('Escape');
    await area.fill('');
});

test('a message that is copied from the page keeps its styles and indentation', async () => {
    const text = 'Try **this**:\n    if ready:\n        go()\n- one\n- ~~two~~';
    await area.fill(text);
    await area.press('Enter');
    await page.locator('.thread .msg .text', { hasText: 'if ready' }).evaluate((message) => {
        document.activeElement.blur();
        getSelection().selectAllChildren(message);
        document.execCommand('copy');
    });
    await area.press('Control+v');
    await holds(`${text.replace('\n-', '\n\n-')}\n`);
    await area.fill('');
});

test('a URL that is pasted over words links them', async () => {
    await area.fill('the plan');
    await area.setSelectionRange(4, 8);
    await paste({ 'text/plain': 'https://a.test/' });
    await holds(MARKDOWN);
    await area.fill('');
});

test('typed wildcards stay, also after an edit, and Enter sends despite a list of emoji', async () => {
    const text = 'rm build/*.o dist/*.map at :30';
    await area.pressSequentially(text);
    await page.getByRole('listbox', { name: 'Suggestions' }).waitFor();
    assert.equal(await area.textContent(), text);
    assert.deepEqual(await violationsIn(page), []);
    await area.press('Enter');
    await has(page, text);
    await area.press('ArrowUp');
    await page.getByText('Editing message').waitFor();
    await area.pressSequentially(' sharp');
    await area.press('Enter');
    await has(page, `${text} sharp`);
});

test("a table's row of dashes shows only at the cursor", async () => {
    await paste({ 'text/plain': 'Region\tQ1\nEU\t900' });
    await area.getByText('900').waitFor();
    assert.doesNotMatch(await area.textContent(), /---/);
    const at = (await area.inputValue()).indexOf('---');
    await area.setSelectionRange(at, at);
    await area.getByText('---').waitFor();
    await area.fill('');
});

test('Arabic sentences and lists are on the same side in the box and in the message', async () => {
    const sides = ([root]) => {
        if (!root) return '';
        const { left, right } = root.closest('.msg-body, .message-box').getBoundingClientRect();
        const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
        const found = [];
        for (const range = new Range(); walker.nextNode();) {
            range.selectNode(walker.currentNode);
            if (/مرحبا|واحد|two|Bye/.test(range))
                found.push(range.getBoundingClientRect().x > (left + right) / 2 ? 'right' : 'left');
        }
        return found.join();
    };
    await area.fill('@ben مرحبا\n- واحد\n- two\nBye');
    await highlights('@ben');
    assert.equal(await area.evaluateAll(sides), 'right,right,right,left');
    await area.press('Enter');
    const sent = page.locator('.thread .msg .text', { hasText: 'Bye' });
    await until('the message is aligned', async () => {
        const found = await sent.evaluateAll(sides);
        return found === 'right,right,right,left' || notYet(found);
    });
});

test('a very long paste becomes a file', async () => {
    await paste({ 'text/plain': 'a line\n'.repeat(300) });
    await page.locator('.tray-file', { hasText: 'Pasted text.txt' }).waitFor();
    await holds('');
});

test('so does a paste that is too long only with the positions of its literal signs', async () => {
    await paste({ 'text/plain': '*1* '.repeat(6000) });
    await page.locator('.tray-file', { hasText: 'Pasted text.txt' }).nth(1).waitFor();
    await holds('');
    assert.deepEqual(pages.complaints, []);
});
