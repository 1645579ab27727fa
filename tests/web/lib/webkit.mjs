/* webkit.mjs -- Debian's WebKitGTK on a virtual display, driven over WebDriver.
 *
 * It has Safari's engine, but not its network stack, push notifications or keyboard. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';

import { notYet, until } from '../../lib/until.mjs';
import { MESSAGE_FIELD } from './pages.mjs';

export const KEYS = { enter: '\ue007', escape: '\ue00c' };

const ELEMENT = 'element-6066-11e4-a52e-4f735466cecf'; // WebDriver's key for an element's id.
const COMMAND_MS = 120000;
/* These mean that a command had no effect, because the page changed after the element was found. */
const REDRAWN = /^(stale element reference|element not interactable|element click intercepted)/;

/* Ends its process group when its input closes, so that nothing outlives even a killed test.
 * Xvfb picks a free display, and prints its number once it is ready. */
const LAUNCHER = `
    Xvfb -displayfd 1 -nolisten tcp -screen 0 1200x900x24 |
        { read display && DISPLAY=:$display exec WebKitWebDriver --host=127.0.0.1 --port=$1; } &
    read _
    kill 0`;

/* In the page: the last visible match that has this text or label, in the top dialog if one is open. */
function findInPage(selector, text) {
    const scope = [...document.querySelectorAll('dialog:modal')].at(-1) ?? document;
    const hasText = ({ ariaLabel, textContent }) => `${ariaLabel} ${textContent}`.includes(text);
    const matches = [...scope.querySelectorAll(selector)];
    return matches.findLast((one) => !one.disabled && one.checkVisibility() && hasText(one));
}

/* In the page: WebDriver has no events, so errors are collected for errors(). */
function collectErrors() {
    window.errors = [];
    const add = (error) => window.errors.push(`${error}\n${error?.stack}`);
    window.addEventListener('error', ({ error, message }) => add(error ?? message));
    window.addEventListener('unhandledrejection', ({ reason }) => add(reason));
    window.addEventListener('securitypolicyviolation', (event) => add(event.violatedDirective));
}

/* One window. Its clicks and keys are real input events. */
export class WebKit {
    #launcher;
    #url;
    #output = '';

    /** It uses a port and a folder of the cluster. @param {import('../../lib/cluster.mjs').Cluster} cluster */
    async start(cluster) {
        const port = cluster.port + 8; // The cluster has no node 8.
        const home = cluster.path('webkit');
        mkdirSync(home);
        const env = {
            PATH: process.env.PATH,
            HOME: home,
            XDG_RUNTIME_DIR: home,
            LANG: 'C.UTF-8',
            DBUS_SESSION_BUS_ADDRESS: 'disabled:',
            NO_AT_BRIDGE: '1',
            WEBKIT_DISABLE_COMPOSITING_MODE: '1', // Without a GPU, it only costs CPU.
        };
        this.#launcher = spawn('sh', ['-c', LAUNCHER, 'sh', port], { env, detached: true });
        for (const pipe of [this.#launcher.stdout, this.#launcher.stderr])
            pipe.on('data', (data) => (this.#output = (this.#output + data).slice(-4000)));
        this.#url = `http://127.0.0.1:${port}`;
        await until(
            () => `WebKitWebDriver is up (admin/install full has it): ${this.#output}`,
            () => this.#command('GET', '/status').catch(notYet),
        );
        const { sessionId } = await this.#command('POST', '/session', { capabilities: {} });
        this.#url += `/session/${sessionId}`;
    }

    /* Resolves once every process has ended, because each of them holds the launcher's stderr. */
    async close() {
        if (!this.#launcher) return;
        const closed = once(this.#launcher, 'close');
        this.#launcher.stdin.end();
        await closed;
    }

    async #command(method, route, fields) {
        const signal = AbortSignal.timeout(COMMAND_MS);
        const body = JSON.stringify(fields);
        const reply = await fetch(this.#url + route, { method, body, signal });
        const { value } = await reply.json();
        if (!reply.ok) throw new Error(`${value.error}: ${value.message} (${route})`);
        return value;
    }

    goto(url) {
        return this.#command('POST', '/url', { url });
    }

    /* Runs a function in the page, and returns its result. */
    evaluate(run, ...args) {
        const script = `return (${run})(...arguments)`;
        return this.#command('POST', '/execute/sync', { script, args });
    }

    /* Starts to collect errors, until the page is loaded again. */
    watchErrors() {
        return this.evaluate(collectErrors);
    }

    errors() {
        return this.evaluate(() => window.errors);
    }

    /* Waits for an element. The page may be loading meanwhile. */
    async find(selector, text = '') {
        const look = () => this.evaluate(findInPage, selector, text).catch(notYet);
        return until(`${selector} has "${text}"`, look).catch(async (cause) => {
            const shown = await this.evaluate(() => document.body.innerText);
            throw new Error(`no ${selector} with "${text}" in: ${shown}`, { cause });
        });
    }

    #act(selector, text, action, fields) {
        return until(`${selector} takes a ${action}`, async () => {
            const element = await this.find(selector, text);
            return this.#command('POST', `/element/${element[ELEMENT]}/${action}`, fields).then(
                () => true,
                (error) => (REDRAWN.test(error.message) ? notYet(error) : Promise.reject(error)),
            );
        });
    }

    click(selector, text) {
        return this.#act(selector, text, 'click', {});
    }

    press(name, within = '') {
        return this.click(`${within} button`, name);
    }

    type(selector, text) {
        return this.#act(selector, '', 'value', { text });
    }

    say(text, pane = '.thread') {
        return this.type(`${pane} ${MESSAGE_FIELD}`, text + KEYS.enter);
    }

    has(text) {
        return this.find('.thread .msg .text', text);
    }

    async upload(file) {
        const input = await this.evaluate(() => document.querySelector('.thread input[type=file]'));
        await this.#command('POST', `/element/${input[ELEMENT]}/value`, { text: file });
    }
}
