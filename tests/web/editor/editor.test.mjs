/* editor.test.mjs -- the message box in a browser: the editor, the text area, and the change between them. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { notYet, until } from '../../lib/until.mjs';
import { violationsIn } from '../lib/axe.mjs';
import { has, messageBox, newContext, Pages, showsLine } from '../lib/pages.mjs';
import { randomDrafts } from './random_drafts.mjs';

const CHAT = 'd/ann/ben';
let pages, page, box, devtools;

before(async () => {
    pages = await Pages.open();
    await pages.cluster.user('ben').say(CHAT, 'Hello');
    await pages.cluster.user('cat').say('d/ann/cat', 'Hi');
});

after(() => pages?.close());

async function open(c, text) {
    await page.locator(`[data-chat="${c}"]`).click();
    await has(page, text);
}

/* Opens the chat in a new browser. Returns a function that lets the editor's script run, and waits for that. */
async function visitWithoutEditor(options) {
    await page?.context().close();
    const context = await newContext(pages.browser, options);
    let release;
    const held = new Promise((resolve) => (release = resolve));
    await context.route('**/editor-*', (route) => held.then(() => route.continue()));
    page = await pages.tab(context, 'ann');
    box = messageBox(page);
    devtools = await context.newCDPSession(page);
    await page.goto(await pages.cluster.link(1, 'ann'), { waitUntil: 'commit' });
    await open(CHAT, 'Hello');
    await page.locator('.thread textarea').click();
    return async () => {
        const sheets = await page.evaluate(() => document.adoptedStyleSheets.length);
        release();
        await page.waitForFunction((count) => document.adoptedStyleSheets.length > count, sheets);
        await page.evaluate(() => new Promise(requestAnimationFrame));
    };
}

const compose = (text) =>
    devtools.send('Input.imeSetComposition', {
        text,
        selectionStart: text.length,
        selectionEnd: text.length,
    });
const holds = (text) =>
    until(text, async () => (await box.inputValue()) === text || notYet(await box.inputValue()));
const lines = () => box.locator('.cm-line').allTextContents();

async function press(...keys) {
    for (const key of keys) await page.keyboard.press(key);
}

test('on a phone, the editor waits for the end of a composition, and Enter breaks the line', async () => {
    const phone = { viewport: { width: 390, height: 700 }, hasTouch: true, isMobile: true };
    const load = await visitWithoutEditor(phone);
    await compose('お');
    await load();
    await compose('おちゃ');
    await page.keyboard.insertText('お茶');
    await holds('お茶');
    await press('Enter');
    await page.keyboard.type('- a');
    await press('Enter');
    await holds('お茶\n- a\n- ');
    await box.fill(''); // The draft would follow Ann to the next browser.
    const ann = pages.cluster.user('ann');
    await until('no draft is shared', async () => (await ann.ask('drafts')).drafts.length === 0);
});

test('the editor takes over the text, the selection and the focus', async () => {
    const load = await visitWithoutEditor();
    await page.keyboard.type('**one** two!');
    await press('ArrowLeft', 'Shift+ArrowLeft', 'Shift+ArrowLeft');
    await load();
    await box.waitFor();
    await press('Shift+ArrowLeft', '2');
    await holds('**one** 2!');
    await press('Tab', 'Shift+Tab', '?');
    await holds('**one** 2?!');
});

test('marks appear only at the cursor, and an input method works between them', async () => {
    await box.fill('**one** two');
    assert.deepEqual(await lines(), ['one two']);
    assert.ok(
        (await box.locator('.md-b').evaluate((bold) => getComputedStyle(bold).fontWeight)) > 500,
    );
    await box.setSelectionRange(5, 5);
    assert.deepEqual(await lines(), ['**one** two']);
    for (const text of ['お', 'おちゃ']) await compose(text);
    await page.keyboard.insertText('お茶');
    await holds('**oneお茶** two');
});

test('an escape stays off the clipboard, and is deleted with its character', async () => {
    await box.fill('a \u2060*');
    await box.evaluate((field) =>
        field.addEventListener(
            'cut',
            (event) => (window.cut = event.clipboardData.getData('text/plain')),
        ),
    );
    await press('Control+a', 'Control+x');
    await holds('');
    assert.equal(await page.evaluate('window.cut'), 'a *');
    await press('Control+v');
    await holds('a \u2060*');
    await press('Backspace');
    await holds('a ');
});

test('each line has its own direction, which the arrow keys follow', async () => {
    await box.fill('abc\nאבג');
    const directions = (all) => all.map((line) => getComputedStyle(line).direction);
    assert.deepEqual(await box.locator('.cm-line').evaluateAll(directions), ['ltr', 'rtl']);
    await press('ArrowRight');
    await page.keyboard.insertText('ד');
    await holds('abc\nאבדג');
});

test('undo does not bring back the text of another chat', async () => {
    await box.fill('for Ben');
    await open('d/ann/cat', 'Hi');
    await box.press('Control+z');
    assert.equal(await box.inputValue(), '');
    await open(CHAT, 'Hello');
    await holds('for Ben');
});

test('a formatted draft is accessible and spell-checked, and its columns line up', async () => {
    await box.fill(
        '# Plan\n- [x] **tea** _or_ ~cake~ `now`\n1. a\n1. [b](https://a.test/)\n> שלום\n\n| a | **b** | c |\n|---|---|---|\n| 1 || 3 |\n```js\nlet x;\n```\nend',
    );
    assert.ok(
        await page.getByRole('textbox', { name: 'Message' }).evaluate((field) => field.spellcheck),
    );
    const lefts = (cells) =>
        box.locator(cells).evaluateAll((all) => all.map((cell) => cell.offsetLeft));
    assert.deepEqual(await lefts('.md-td'), await lefts('.md-th'));
    assert.deepEqual(await violationsIn(page), []);
    if (process.env.SCREENSHOTS)
        await page.screenshot({ path: `${process.env.SCREENSHOTS}/editor.png` });
    await box.fill('');
});

test('editing without a change changes nothing', async () => {
    const ann = pages.cluster.user('ann');
    for (const [at, draft] of ['a ~b~\r\n```\nc \n', ...randomDrafts(1, 8)].entries()) {
        const text = `Draft ${at}\n\n${draft}`;
        await ann.say(CHAT, text);
        await has(page, `Draft ${at}`);
        await box.press('ArrowUp');
        await holds(text.replace('\r', ''));
        await press('x', 'Backspace', 'Control+Enter');
        await holds('');
    }
    // An edit would be stored before this message.
    await box.fill('Done');
    await press('Enter');
    const done = page.locator('.thread .msg', { hasText: 'Done' });
    await done.locator('.tick.sent, .tick.recv, .tick.read').waitFor();
    assert.equal(await page.locator('.thread .meta', { hasText: 'edited' }).count(), 0);
});

test('the chat stays at its end when the box grows just as a message arrives', async () => {
    await page.locator('.thread').evaluate((thread) => {
        const observer = new MutationObserver(() => {
            if (!thread.textContent.includes('Lunch?')) return;
            observer.disconnect();
            // A task runs after this frame's resize observers, and before the next one's scroll event.
            setTimeout(() => (thread.querySelector('.composer').style.minHeight = '300px'));
        });
        observer.observe(thread, { childList: true, subtree: true });
    });
    const ben = pages.cluster.user('ben');
    await ben.say(CHAT, 'Lunch?');
    const composer = page.locator('.thread .composer[style*=min-height]');
    await composer.evaluate(() => new Promise(requestAnimationFrame));
    await ben.say(CHAT, 'At noon');
    await showsLine(page, 'At noon');
    await composer.evaluate(({ style }) => style.removeProperty('min-height'));
});

test('a second Ctrl+B or Ctrl+I ends the formatting', async () => {
    for (const [key, tag, parts] of [
        ['Control+b', 'b', ['This is ', 'very', ' good']],
        ['Control+i', 'i', ['one ', 'two ', 'three']],
        ['Control+b', 'b', ['これは', '「重要」', 'です']],
        ['Control+i', 'i', ['それは', '大切', 'でした']],
    ]) {
        await box.fill('');
        for (const [at, part] of parts.entries()) {
            await page.keyboard.insertText(part);
            await press(at < 2 ? key : 'Enter');
        }
        const text = page.locator('.thread .msg .text', { hasText: parts[2] });
        assert.equal(await text.textContent(), parts.join(''));
        assert.equal(await text.locator(tag).textContent(), parts[1].trim());
    }
});

test('Ctrl+B leaves an opening mark where it is', async () => {
    await box.fill('**a**\n**(b)**');
    await box.setSelectionRange(6, 6);
    await press('Control+b');
    assert.match(await box.inputValue(), /^\*\*a\*\*\n.+\*\*\(b\)\*\*$/);
});

test('a list whose numbers are typed gets each only once', async () => {
    for (const list of ['1. a\n1. b\n1. c', '1. a\n   more\n2. b\n3. c', 'On\n3. 3. 2027']) {
        await box.fill('');
        await press(...[...list].map((key) => (key === '\n' ? 'Shift+Enter' : key)));
        await holds(list);
    }
});

test('Tab nests an item, and a direct message suggests the other person', async () => {
    await box.fill('- a');
    await press('Shift+Enter', 'Tab');
    await page.keyboard.type('@be');
    await page.getByRole('option', { name: 'ben', selected: true }).waitFor();
    await press('Tab');
    await holds('- a\n  - @ben ');
});

test('Enter sends text that was just made a code block', async () => {
    await box.fill('make\nmake install');
    await press('Control+a', 'Control+e', 'Enter');
    await page.locator('.thread .msg pre', { hasText: 'make install' }).waitFor();
});

test('a table keeps its direction after a line of Arabic', async () => {
    await box.fill('مرحبا\n\n| Region | Q1 |\n| --- | --- |\n| EU | 9 |');
    await press('Enter');
    await page.locator('.thread .msg table:dir(ltr)', { hasText: 'Region' }).waitFor();
});

test('a setting gives a plain box, also after a reload', async () => {
    await box.fill('tea');
    await page.getByRole('button', { name: 'Settings', exact: true }).click();
    await page.getByRole('button', { name: 'Appearance' }).click();
    await page.getByLabel('Show formatting as you type').uncheck();
    await page.locator('.thread textarea').waitFor();
    await holds('tea');
    await page.reload();
    await holds('tea');
    await box.setSelectionRange(0, 3);
    await press('Control+b');
    assert.equal(await page.locator('.thread textarea').inputValue(), '**tea**');
    await press('Control+z');
    await holds('tea');
    await press('End', 'Shift+Enter', '2', 'Enter');
    await has(page, 'tea 2');
    assert.deepEqual(pages.complaints, []);
});
