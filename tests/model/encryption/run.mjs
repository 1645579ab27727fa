/* run.mjs -- one seed: a new cluster, and rounds of concurrent steps and faults, each with an audit. */
import { appendFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { Random } from '../random.mjs';
import { Audit } from './audit.mjs';
import { Cluster } from './cluster.mjs';
import { History } from './history.mjs';
import { stopAndSearch } from './leaks.mjs';
import { LIVES } from './lives.mjs';
import { Person } from './person.mjs';
import { attachment, reaction, takeStep, write } from './steps.mjs';
import { until } from './waiting.mjs';

const NAMES = ['alice', 'bob', 'carol', 'dave', 'erin'];
const OFFLINE_USER = 'frank'; // He is only in the plain chat, and gets its push notifications.
const ROUND_SECONDS = 30;
const SCRIPT_FAULT_SECONDS = 12;
const STEPS_MIN = 15; // Each person takes at least this many steps in a round.
const PAUSE_MS = 300;
const RESTORE_CHANCE = 0.3;
const EXAMPLES_MAX = 3; // Examples printed for each finding.

export class Run {
    /* Examples, by the rule that they break. */
    findings = new Map();
    /* The encrypted chats: {c, name, history, founders, admins, may}. Founders are never removed, and
     * `may` lists all who can become members. */
    chats = [];
    /* From the start of each restored backup until everyone had an identity again: {from, to}. */
    restores = [];
    clocksFailed = false;
    over = false;
    history = new History(this);

    /* counts: a Map that is shared by all seeds. */
    constructor(seed, options, counts) {
        Object.assign(this, { seed, options, counts });
        this.random = new Random(seed);
        this.people = NAMES.slice(0, options.people).map((name) => new Person(this, name));
    }

    person(name) {
        return this.people.find((one) => one.name === name);
    }

    count(what) {
        this.counts.set(what, (this.counts.get(what) ?? 0) + 1);
    }

    trace(who, ...words) {
        const text = words.map((word) =>
            typeof word === 'object' ? JSON.stringify(word).slice(0, 300) : word,
        );
        const time = `${new Date().toISOString().slice(11, 23)} ${this.history.now()}`;
        if (this.dir)
            appendFileSync(`${this.dir}/trace`, `${time} ${who.name ?? who} ${text.join(' ')}\n`);
    }

    note(device, what, ...details) {
        this.count(`a device ${what}`);
        this.trace(device, what, ...details);
    }

    report(rule, detail) {
        const examples = this.findings.get(rule) ?? [];
        if (examples.length === EXAMPLES_MAX || examples.includes(detail)) return;
        this.findings.set(rule, [...examples, detail]);
        this.trace('FINDING', rule, detail);
    }

    /* Begins no round after endMs. The folder is kept if there are findings. */
    async play(endMs) {
        this.dir = await mkdtemp(path.join(tmpdir(), 'parley-encryption-'));
        this.cluster = new Cluster(this.dir, (line) => {
            if (line.startsWith('+')) this.count('faults');
            this.clocksFailed ||= line.startsWith('+ clock');
            this.trace('fault', line);
        });
        try {
            await this.#setUp();
            const { script } = this.options;
            await (script ? this.#playScript(script) : this.#playRounds(endMs));
            if (script || this.findings.size === 0) await this.#finish();
        } catch (error) {
            this.report(
                'the run could not continue',
                `${error.during ?? ''} ${error.reason ?? ''} ${error.stack ?? JSON.stringify(error)}`,
            );
        }
        this.over = true;
        for (const device of this.#devices) device.turnOff();
        await this.cluster.stop();
        if (this.findings.size > 0) return;
        const { dir } = this;
        this.dir = undefined;
        await rm(dir, { recursive: true, maxRetries: 10 });
    }

    get #devices() {
        return this.people.flatMap(({ devices }) => devices);
    }

    #everyone(action) {
        return Promise.all(this.people.map(action));
    }

    async #setUp() {
        const { cluster, people } = this;
        await cluster.start({ ...this.options, seed: this.seed });
        await this.#everyone((person) => person.signUp());
        const names = people.map(({ name }) => name);
        for (const user of [...names, OFFLINE_USER]) {
            await cluster.request(user, 'push.get', {});
            await cluster.request(user, 'push.add', cluster.pushes.subscribe(`/${user}`).toJSON());
        }
        await this.#addGroup('all', names.slice(0, 2), names);
        if (!this.options.script) await this.#addOtherChats(names);
        await this.#writeControls([...names, OFFLINE_USER]);
        if (!this.options.script) await this.#backUp();
    }

    async #addOtherChats(names) {
        await this.#addGroup('joined', names.slice(1, 2), names);
        const pair = [names[0], names.at(-1)];
        await this.#addChat({
            c: `d/${pair.join('/')}`,
            name: 'the direct chat',
            founders: pair,
            admins: [],
            may: pair,
        });
    }

    async #addGroup(history, founders, may) {
        const [owner, ...admins] = founders;
        const users = may.slice(0, -1).filter((user) => user !== owner);
        const name = `the group with history "${history}"`;
        const fields = { key: history, title: name, users, settings: { history, add: 'members' } };
        const { c } = await this.cluster.request(owner, 'chat.new', fields);
        if (admins.length > 0)
            await this.cluster.request(owner, 'chat.role', { c, users: admins, role: 'admin' });
        await this.#addChat({ c, name, history, founders, admins: founders, may });
    }

    async #addChat(chat) {
        await this.cluster.request(chat.founders[0], 'chat.encrypt', { c: chat.c });
        this.chats.push(chat);
    }

    async #writeControls([owner, ...users]) {
        const { c } = await this.cluster.request(owner, 'chat.new', { key: 'plain', users });
        this.plain = { c, name: 'the plain chat', plain: true };
        const [person] = this.people;
        const [device] = person.devices;
        const { chat } = device.client.open(c);
        const find = (kind) => chat.events.find(({ k }) => k === kind);
        await write(person, device, this.plain, 'msg', attachment);
        await device.until('a plain message', () => find('msg'));
        await write(person, device, this.plain, 'react', (marker) => ({
            ...reaction(marker),
            re: find('msg').s,
        }));
        await device.until('a plain reaction', () => find('react'));
    }

    /* Everyone takes random steps at the same time, during faults and a backup. Two people first go
     * through a turning point. The backup waits for that, so no restore undoes one. */
    async #playRound(round) {
        const { random } = this;
        const backupDelayMs = random.below(ROUND_SECONDS * 1000);
        const people = [...this.people];
        const host = this.person(random.pick(this.chats[0].founders));
        const pair = [host, random.pick(people.filter((person) => person !== host))];
        const lives = Object.values(LIVES);
        const life = lives[(this.seed + round) % lives.length](...pair);
        let healed = false;
        const act = async (person) => {
            if (pair.includes(person)) await life;
            for (let steps = 0; (steps < STEPS_MIN || !healed) && !this.over; steps++) {
                await takeStep(person);
                await sleep(person.random.below(PAUSE_MS));
            }
        };
        await Promise.all([
            ...people.map(act),
            this.cluster.command(`inject ${ROUND_SECONDS}`).then(() => (healed = true)),
            Promise.all([life, sleep(backupDelayMs)]).then(() => this.#backUp()),
        ]);
        for (const device of this.#devices) device.fuse = Infinity;
        if (random.chance(RESTORE_CHANCE)) {
            await this.#restore();
            await this.#backUp();
        }
        const audit = await this.#audit(this.#devices.filter(({ client }) => client));
        await this.#auditAlone(audit, [random.pick(this.people)]);
    }

    async #playRounds(endMs) {
        for (let round = 1; round <= this.options.rounds; round++) {
            this.trace('round', round);
            await this.#playRound(round);
            if (this.findings.size > 0) return;
            if (performance.now() > endMs) break;
        }
        await this.#auditAlone(await Audit.begin(this), this.people);
    }

    /* A line is "PERSON STEP [DEVICE [USER]]", which is repeated until it is complete,
     * "HOST TURNING-POINT [PERSON]", or an action below. */
    async #playScript(script) {
        let faults;
        const actions = {
            faults: () => void (faults = this.cluster.command(`inject ${SCRIPT_FAULT_SECONDS}`)),
            healed: () => faults,
            backup: () => this.#backUp(),
            restore: () => this.#restore(),
            alone: async (person) => this.#auditAlone(await Audit.begin(this), [person]),
        };
        for (const line of script) {
            const [name, step, which = 0, user] = line.split(' ');
            const person = this.person(name);
            if (LIVES[step]) await LIVES[step](person, this.person(which));
            else if (person && !actions[step])
                await until(line, () => takeStep(person, step, which, user));
            else await actions[step ?? name](person);
        }
    }

    async #backUp() {
        const from = this.history.now();
        await this.cluster.parley('backup', this.cluster.backups);
        this.backup = { from, to: this.history.now() };
        this.trace('backup', this.backup);
        this.count('backups');
    }

    /* Devices that are on stay on, and their outboxes may hold messages. */
    async #restore() {
        const { cluster, history, backup } = this;
        await Audit.keepLogs(this, async () => {
            await cluster.parley('backup', 'revocations', cluster.backups);
            if (!this.options.script) await stopAndSearch(this);
            this.trace('restore', backup);
            history.restored(backup);
            await cluster.restore();
        });
        const reasons = ['missing-key', 'earlier-identity'];
        history.exceptions.push({ name: 'sent during the restored backup', ...backup, reasons });
        await this.#everyone(async (person) => {
            if (person.resetAt < backup.from) return;
            await person.recoverIdentity();
            const name = 'identity replaced after the restored backup';
            history.exceptions.push({
                name,
                user: person.name,
                from: 0,
                to: history.now(),
                reasons,
            });
        });
        this.restores.push({ from: backup.from, to: history.now() });
        this.count('restores');
    }

    /* Waits until these devices have sent everything, and checks what they show. */
    async #audit(devices) {
        const forEach = (action) =>
            this.#everyone(async (person) => {
                for (const device of devices.filter(({ user }) => user === person.name))
                    await action(person, device);
            });
        await forEach(async (person, device) => {
            await person.unlock(device);
            const waiting = () =>
                [...device.client.conversations.values()].filter(
                    ({ outbox }) => outbox.items.length > 0,
                );
            const describe = () =>
                JSON.stringify(waiting().map(({ c, phase, outbox }) => [c, phase, { ...outbox }]));
            await device.until(
                () => `the outboxes ${describe()}`,
                () => waiting().length === 0,
            );
        });
        const audit = await Audit.begin(this);
        audit.checkDrafts(devices);
        await forEach((person, device) => audit.checkDevice(person, device));
        audit.checkReadings();
        return audit;
    }

    /* Each of these people reads on a new device, with only the recovery key and nobody else online. */
    async #auditAlone(audit, people) {
        for (const person of people) {
            for (const device of this.#devices) device.turnOff();
            const device = person.newDevice();
            await person.unlock(device);
            await audit.checkDevice(person, device);
            this.note(device, 'reads alone');
        }
        audit.checkReadings();
    }

    async #finish() {
        await this.#audit(this.#devices);
        await this.#backUp();
        await stopAndSearch(this);
        for (const { notice } of this.cluster.pushes.told) {
            if (this.chats.some(({ c }) => c === notice?.c))
                this.count('pushes for encrypted chats');
        }
    }
}
