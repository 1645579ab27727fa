/* failover_clients.mjs URL PROFILE TOKENS -- the JavaScript clients of failover_test.py: a bot, a sender,
 * and a visible and a hidden tab. Each prints its name and what it has received or sent. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';

import { WebSocket } from '../../../chatd/js/connection/socket.js';
import { connect } from '../../../chatd/js/node.js';
import { Chromium } from '../../bench/phone/chromium.mjs';
import { until } from '../../lib/until.mjs';

const [url, profile] = process.argv.slice(2);
const tokens = JSON.parse(process.argv[4]);
globalThis.WebSocket = WebSocket;

/* In the page: reports announcements, and records when a repeating timer last ran. */
function observe(name) {
    globalThis.WebSocket = class extends globalThis.WebSocket {
        constructor(...args) {
            super(...args);
            this.addEventListener('message', ({ data }) => {
                for (const text of data.match(/announcement-\d+/g) ?? [])
                    globalThis.report(`${name} ${text}`);
            });
        }
    };
    setInterval(() => (globalThis.tickedAt = performance.now()), 100);
}

async function openTab(browser, name) {
    const tab = await browser.newPage();
    await tab.send('Page.enable');
    await tab.send('Runtime.enable');
    await tab.send('Runtime.addBinding', { name: 'report' });
    await tab.send('Page.addScriptToEvaluateOnNewDocument', { source: `(${observe})('${name}')` });
    await tab.send('Page.navigate', { url: `${url}/#token=${tokens.tabs}` });
    await until(`${name} is online`, () => tab.evaluate('!!document.querySelector(".dot.online")'));
    return tab;
}

/* Playwright would turn throttling off, and make every tab visible. */
async function openTabs() {
    const browser = new Chromium(profile, [
        '--headless',
        '--ignore-certificate-errors',
        '--enable-features=IntensiveWakeUpThrottling:grace_period_seconds/5', // Normally up to 5 minutes.
    ]);
    browser.on('Runtime.bindingCalled', ({ payload }) => console.log(payload));
    const hidden = await openTab(browser, 'hidden-tab');
    const visible = await openTab(browser, 'visible-tab');
    await until('timers are throttled', () =>
        hidden.evaluate('performance.now() - tickedAt > 10000'),
    );
    assert.equal(await visible.evaluate('document.visibilityState'), 'visible');
    console.log('hidden-tab throttled');
}

async function send(parley) {
    for (;;) {
        await parley.send('d/js-sender/sink', 'hello');
        console.log('js-sender sent');
        await sleep(200);
    }
}

await openTabs();
send(connect(url, tokens['js-sender']));
for await (const { text } of connect(url, tokens['js-bot']).messages())
    console.log(`js-bot ${text}`);
