/* viewer.test.mjs -- files arrive as they were meant and open in place, on a phone.
 *
 * With SCREENSHOTS=FOLDER it also takes pictures of the viewer. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, before, beforeEach, test } from 'node:test';

import { until } from '../../lib/until.mjs';
import { violationsIn } from '../lib/axe.mjs';
import { Pages, say } from '../lib/pages.mjs';
import { pdfOf, pdfText } from '../lib/pdf.mjs';

let pages, page, viewer;

before(async () => {
    pages = await Pages.open();
    page = await pages.visit(1, 'ada', { viewport: { width: 390, height: 700 } });
    viewer = page.locator('.viewer');
    await page.getByRole('button', { name: 'Notes to self' }).click();
});
beforeEach(async () => (await viewer?.count()) && close());
after(() => pages?.close());

const button = (scope, name) => scope.getByRole('button', { name, exact: true });

async function close() {
    await page.keyboard.press('Escape');
    await viewer.waitFor({ state: 'detached' });
}

/* Returns the message once the server has it. */
async function send(name, content, mimeType = 'application/octet-stream') {
    const file = { name, mimeType, buffer: Buffer.from(content) };
    await page.locator('.thread input[type=file]').setInputFiles(file);
    await page.locator('.thread .tray-file').waitFor();
    await say(page, `sent ${name}`);
    const message = page.locator('.thread .msg', { hasText: `sent ${name}` });
    await message.locator('.tick:not(.sending)').waitFor({ state: 'attached' });
    return message;
}

async function open(name, content, mimeType) {
    const message = await send(name, content, mimeType);
    await message.getByRole('button', { name: `Open ${name}` }).click();
}

async function check(name) {
    if (process.env.SCREENSHOTS)
        await page.screenshot({ path: `${process.env.SCREENSHOTS}/viewer-${name}.png` });
    assert.deepEqual(await violationsIn(page), []);
}

async function downloaded(control) {
    const [download] = await Promise.all([page.waitForEvent('download'), control.click()]);
    return readFile(await download.path());
}

/* Black text on a transparent ground. */
const imageOf = (type, width, height) =>
    page
        .evaluate(
            async ([type, width, height]) => {
                const canvas = Object.assign(document.createElement('canvas'), { width, height });
                const context = canvas.getContext('2d');
                for (let y = 10; y < height; y += 40) context.fillText(`Line ${y}`, 10, y);
                return canvas.toDataURL(type, 1).split(',')[1];
            },
            [type, width, height],
        )
        .then((text) => Buffer.from(text, 'base64'));

async function openPhoto(name, content, mimeType) {
    await (await send(name, content, mimeType)).locator('.media-cell').click();
    const image = viewer.locator('img');
    await until('the photo is shown', () => image.evaluate((img) => img.naturalWidth > 0));
    return image;
}

test('long screenshots and transparent images arrive unchanged, and can be read', async () => {
    for (const format of ['png', 'jpeg', 'webp']) {
        const bytes = await imageOf(`image/${format}`, 200, 9000);
        const image = await openPhoto(`long.${format}`, bytes, `image/${format}`);
        assert.ok(bytes.equals(await downloaded(button(viewer, 'Download'))), format);
        await viewer.locator('.viewer-stage').dblclick();
        const { width, y } = await image.boundingBox();
        assert.ok(width > 190 && width < 390, `${width} pixels wide`);
        await page.keyboard.press('ArrowDown');
        assert.ok((await image.boundingBox()).y < y);
        await close();
    }
});

test('a large photo is scaled down, even if it has no type', async () => {
    const image = await openPhoto('IMG_1', await imageOf('image/jpeg', 2800, 2100));
    assert.equal(await image.evaluate((img) => img.naturalWidth), 2560);
});

test('Back closes only the viewer, and closing it leaves no step in the history', async () => {
    await openPhoto('small.png', await imageOf('image/png', 50, 50), 'image/png');
    const url = page.url();
    await page.goBack();
    assert.equal(page.url(), url);
    await viewer.waitFor({ state: 'detached' });
    await button(page, 'Photo: small.png').click();
    await button(viewer, 'Close').click();
    await viewer.waitFor({ state: 'detached' });
    await page.goBack();
    await page.locator('.thread .composer').waitFor({ state: 'hidden' });
    await page.goForward();
    await page.locator('.thread .composer').waitFor();
});

test('a PDF shows its text, fonts that it does not embed, and scans', async () => {
    const japanese = 'BT /Japanese 24 Tf 40 440 Td <93fa967b> Tj ET';
    await open(
        'timetable',
        pdfOf(pdfText('Night ferries'), `${japanese} 400 0 0 400 0 0 cm /Scan Do`),
    );
    await viewer.getByText('Night ferries').waitFor();
    await check('pdf');
    const center = () =>
        viewer.locator('canvas').evaluate((canvas) => {
            const { data } = canvas
                .getContext('2d')
                .getImageData(canvas.width / 2, canvas.height / 2, 1, 1);
            return data.join();
        });
    assert.equal(await center(), '255,255,255,255');
    await page.keyboard.press('PageDown');
    await viewer.getByText('\u65e5\u672c').waitFor();
    assert.equal(await center(), '0,0,0,255');
    await viewer.getByRole('combobox', { name: 'Zoom' }).selectOption('2');
    await page.waitForFunction(() => document.querySelector('.viewer canvas').offsetWidth > 700);
    const workers = () => page.workers().filter((one) => one.url().includes('viewer_'));
    assert.equal(workers().length, 2);
    await close();
    await until('the workers have ended', () => workers().length === 0);
});

test('a PDF opens without the functions that Safari 16.4 and Chrome 110 lack', async (t) => {
    const missing = [
        'Promise.withResolvers',
        'ArrayBuffer.prototype.transferToFixedLength',
        'AbortSignal.any',
        'Response.prototype.bytes',
        'Blob.prototype.bytes',
        'ReadableStream.prototype[Symbol.asyncIterator]',
    ];
    const deletions = missing.map((name) => `delete ${name};`).join('');
    const modules = /viewer_(pdf|parser|renderer)/;
    const changed = new Set();
    await page.context().route(modules, async (route) => {
        const response = await route.fetch();
        changed.add(modules.exec(route.request().url())[1]);
        await route.fulfill({ response, body: deletions + (await response.text()) });
    });
    t.after(() => page.context().unroute(modules));
    await page.reload();
    await open('old browser', pdfOf(pdfText('Day ferries')));
    await viewer.getByText('Day ferries').waitFor();
    assert.equal(changed.size, 3);
});

test('a table from Excel has its cells, and the user can correct the guesses', async () => {
    const table = Buffer.from('Artikel;Preis\r\nM\xfctze <b>;12,50 \x80\r\n', 'latin1');
    await open('prices.csv', table, 'application/vnd.ms-excel');
    await viewer.getByRole('table').waitFor();
    assert.deepEqual(await viewer.locator('tbody td').allTextContents(), [
        'Artikel',
        'Preis',
        'M\xfctze <b>',
        '12,50 \u20ac',
    ]);
    await check('table');
    await viewer.getByRole('combobox', { name: 'Text encoding' }).selectOption('windows-1251');
    await viewer.getByRole('combobox', { name: 'Column separator' }).selectOption('Plain text');
    await viewer.getByText('M\u044ctze <b>;12,50').waitFor();
});

test('source code has colors and pages, although the browser calls it a video', async () => {
    await open('app.ts', `${'\n'.repeat(2000)}const tag = '<img src=x>';\n`, 'video/mp2t');
    await button(viewer, 'Next page').click();
    await viewer.locator('[data-line="2001"] .hljs-string', { hasText: '<img src=x>' }).waitFor();
    await check('code');
    assert.equal(await viewer.getByRole('combobox', { name: 'Text encoding' }).count(), 0);
    await button(viewer, 'Previous page').click();
    await viewer.getByRole('searchbox').pressSequentially('TAG');
    await viewer.locator('[data-line="2001"]:only-child').waitFor();
    await viewer.getByRole('searchbox').press('s');
    await viewer.getByText('No results').waitFor();
    await page.keyboard.press('Escape');
    await button(viewer, 'Next page').waitFor();

    await close();
    await open('many.log', 'match\n'.repeat(4000));
    await button(viewer, 'Next page').click();
    await viewer.locator('[data-line="1"]').waitFor({ state: 'detached' });
    await viewer.getByRole('searchbox').fill('match');
    await viewer.locator('[data-line="1"]').waitFor();
    await page.keyboard.press('Escape'); // This clears the search, so the next one closes the viewer.
});

test('a damaged or binary file gets a download button', async () => {
    for (const [name, content] of [
        ['cut.pdf', '%PDF-1.7\n1 0 obj'],
        ['core.log', '\x7fELF\x02\x01\x01\0\0\0\0'],
    ]) {
        await open(name, content);
        const control = button(viewer.getByRole('alert'), 'Download');
        assert.equal(String(await downloaded(control)), content);
        await check('damaged');
        await close();
    }
});

test('a very long line is laid out in pieces, and copied whole', async () => {
    const line = 'word '.repeat(600).trim();
    await open('long.log', `${line}\n\nend`);
    await viewer.locator('.document-piece').nth(2).waitFor();
    const copied = await viewer.locator('.document-lines').evaluate((lines) => {
        getSelection().selectAllChildren(lines);
        return String(getSelection());
    });
    assert.equal(copied, `${line}\n\nend`);
});

test('a file that takes too long gets a download button', async () => {
    await page.route('**/viewer_parser-*', (route) =>
        route.fulfill({ contentType: 'text/javascript', body: '' }),
    );
    await page.evaluate(() => {
        const start = setInterval;
        window.setInterval = (work, ms) => start(work, ms === 30_000 ? 100 : ms);
    });
    await open('endless.pdf', pdfOf(''));
    await button(viewer.getByRole('alert'), 'Download').waitFor();
});

test('the page had no errors and broke no policy', () => assert.deepEqual(pages.complaints, []));
