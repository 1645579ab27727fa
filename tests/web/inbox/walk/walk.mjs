/* walk.mjs -- one walk: it draws the steps from a seed, takes them, and has the oracle check each. */
import { setTimeout as sleep } from 'node:timers/promises';

import { newContext, PATIENCE_MS } from '../../lib/pages.mjs';
import { below, pick, reseed } from '../../lib/seeded.mjs';
import { ACTIVITY, INBOX } from './inboxes.mjs';
import { Oracle } from './oracle.mjs';
import { Reader } from './reader.mjs';
import { READER_STEPS, WRITER_STEPS } from './steps.mjs';
import { Writer } from './writer.mjs';

const CHECK_EVERY = 20; // Steps between two checks of the Inbox on another device.
const STEPS_PRINTED = 12;
const ROLLS = 4; // The most that a step uses.
/* The client reports what it has shown after a short delay. A reader who moved on at once could
 * uncover a message before a wrong "Read" arrives. No check needs this pause in order to pass. */
const LINGER_MS = 600;

/** @param {import('./steps.mjs').Step[]} steps */
const draw = (steps) => pick(steps.flatMap((step) => Array(step.weight).fill(step)));

export class Walk {
    /** @type {string[]} */
    log = [];
    /** @type {string[]} What is wrong, each with the steps that led to it. */
    findings = [];
    /** @type {Promise<unknown> | undefined} The writer's step that runs during the reader's. */
    writing;
    /** @type {number[]} */
    #rolls = [];

    /** @param {import('../../lib/pages.mjs').Pages} pages @param {number} seed */
    static async create(pages, seed) {
        const walk = new Walk();
        const user = `reader${seed}`;
        walk.writer = await Writer.create(pages.cluster, user);
        walk.reader = await Reader.create(pages, user);
        const { page } = walk.reader;
        walk.inbox = (await page.locator(`[href="${ACTIVITY.hash}"]`).count()) ? ACTIVITY : INBOX;
        walk.patienceMs = walk.inbox === INBOX ? PATIENCE_MS : PATIENCE_MS / 6;
        walk.oracle = new Oracle(page, walk.writer, walk.inbox, (text) => walk.found(text));
        const storageState = await page.context().storageState();
        const viewport = { width: 1100, height: 1400 };
        const other = await newContext(pages.browser, { storageState, viewport });
        walk.otherDevice = await pages.tab(other, user);
        reseed(seed);
        return walk;
    }

    async close() {
        this.writer.close();
        for (const page of [this.reader.page, this.otherDevice]) await page.context().close();
    }

    /** @param {string} text */
    found(text) {
        this.findings.push([text, ...this.log.slice(-STEPS_PRINTED)].join('\n    '));
    }

    roll = () => this.#rolls.pop();

    /** @template T @param {T[]} list @returns {T} */
    choose = (list) => list[this.roll() % list.length];

    /** Each step draws equally many numbers, so what is on the screen cannot change later steps.
     * @param {import('./steps.mjs').Step} step */
    async #take(step, prefix = '') {
        this.#rolls = Array.from({ length: ROLLS }, () => below(2 ** 16));
        const description = await step.run(this);
        if (description) this.log.push(`${this.log.length + 1}. ${prefix}${description}`);
        return Boolean(description);
    }

    /** @param {number} count - of the reader's steps, including those that the screen does not offer */
    async run(count) {
        const { reader, oracle } = this;
        for (let i = 1; i <= count; i++) {
            const step = draw(READER_STEPS);
            const writes = pick(['not', 'not', 'not', 'during', 'after', 'after']);
            if (!step.keepsDialog) await reader.closeDialogs();
            if (writes === 'during') this.writing = this.#take(draw(WRITER_STEPS), 'meanwhile, ');
            await Promise.all([this.writing, this.#take(step)]);
            await reader.drawn();
            await oracle.update();
            if (writes === 'after') {
                await this.#take(draw(WRITER_STEPS));
                await sleep(LINGER_MS);
            }
            await oracle.checkReceipts({ quick: true });
            if (i % CHECK_EVERY === 0) await this.checkOtherDevice();
        }
        await reader.closeDialogs();
        await reader.setOnline(true);
        await reader.clickInSidebar(`[href="${this.inbox.hash}"]`);
        await oracle.checkInbox(reader.page, this.patienceMs);
    }

    /** Checks the Inbox without disturbing the reader's page.
     * @param {import('./writer.mjs').Message[]} [restored] - see Oracle.checkInbox() */
    async checkOtherDevice(restored) {
        const page = this.otherDevice;
        await page.goto(new URL(`/${this.inbox.hash}`, this.reader.page.url()).href);
        await page.locator('.dot.online').waitFor();
        await this.oracle.checkInbox(page, this.patienceMs, restored);
        await page.goto('about:blank');
    }
}
