/* tests/model/run.mjs -- one seed: a fresh cluster, a cast of actors, and a series of steps. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';

import { AuditLog } from './audit_log.mjs';
import { actorKinds, assembleCast } from './cast.mjs';
import { Choices } from './choices.mjs';
import { stepsForGaps } from './coverage.mjs';
import { Deployment } from './deployment.mjs';
import { eventually, Finding } from './findings.mjs';
import { Kills } from './kills.mjs';
import { Random } from './random.mjs';
import { markersIn, World } from './reference.mjs';
import { NEEDS_SOCKET, Requests } from './requests.mjs';
import { STEPS } from './steps.mjs';
import { Watchdog } from './watchdog.mjs';

const EXPLAINING_STEPS = 25;
const GAP_ROUNDS = 20;

export class Run {
    world = new World();
    deployment = new Deployment();
    watchdog = new Watchdog(this);
    requests = new Requests(this);
    kills = new Kills(this);
    auditLog = new AuditLog(this);
    history = []; // The actors' successful requests, each {client, op, fields, options, ok, step}.
    features = new Set(); // `feat` of `hello`.
    step = 0;
    settled = 0; // The last step whose effects have reached both front-ends.
    scripted = false; // While set, no step uses an ended credential.
    thorough = false; // While set, steps are not skipped for being slow.
    #trace = [];
    #current = {};
    #barriers = [];
    #names = 0;
    #isAside = false;

    /* coverage and findings are shared by all seeds. */
    constructor(seed, options, coverage, findings) {
        Object.assign(this, { seed, options, coverage, findings });
        this.random = new Random(seed);
        this.choose = new Choices(this.world, this.random);
    }

    /* Runs until the step limit, or until the time `endMs` of performance.now(). */
    async play(endMs) {
        const folder = await mkdtemp(path.join(tmpdir(), 'parley-model-'));
        try {
            await this.deployment.start(folder, this.options.nodes, this);
            await this.script(() => assembleCast(this));
            const limit = this.step + this.options.steps;
            let deck = [];
            while (this.step < limit && performance.now() < endMs) {
                if (deck.length === 0) deck = this.#shuffledDeck();
                await this.do(deck.pop());
            }
            if (this.options.operations.includes('stream.append'))
                await this.aside(() => this.do('namespaces'));
            this.thorough = true;
            if (this.options.coverage) await this.#fillGaps();
            await this.script(() => this.do('write during a removal'));
            await this.do('parley import');
            await this.do('final audit');
            if (this.supports('timers fire')) await this.script(() => this.do('timers fire'));
            await this.#checkCopies();
        } finally {
            for (const user of this.world.users) {
                for (const client of user.clients) client.connection?.close();
            }
            await this.deployment.stop();
            await rm(folder, { recursive: true, force: true });
        }
    }

    async #checkCopies() {
        await this.deployment.cluster.parley('check').catch(({ stdout, stderr }) => {
            this.report(new Finding('derived data matches its source', stdout + stderr));
        });
    }

    /* Each step is in the deck as often as its weight says, so even short runs include all. */
    #shuffledDeck() {
        const names = Object.keys(STEPS).filter(
            (name) => 'weight' in STEPS[name] && this.supports(name),
        );
        const copies = (weight) => Math.floor(weight + this.random.next());
        return this.random.shuffle(
            names.flatMap((name) => Array(copies(STEPS[name].weight)).fill(name)),
        );
    }

    /* Repeats the steps whose operation or channel has not been exercised by chance. */
    async #fillGaps() {
        for (let round = 0; round < GAP_ROUNDS; round++) {
            const names = stepsForGaps(this).filter((name) => this.supports(name));
            for (const name of names) await this.do(name);
        }
    }

    supports(name) {
        return !STEPS[name].feature || this.features.has(STEPS[name].feature);
    }

    async script(steps) {
        const before = this.scripted;
        this.scripted = true;
        try {
            return await steps();
        } finally {
            this.scripted = before;
        }
    }

    /* Runs steps whose number depends on timing, without using up the seed's random choices. */
    async aside(steps) {
        const { random } = this;
        this.random = this.choose.random = new Random(random.next());
        this.#isAside = true;
        try {
            return await this.script(steps);
        } finally {
            this.random = this.choose.random = random;
            this.#isAside = false;
        }
    }

    /* Performs a step. It chooses at random whatever `given` leaves out. */
    async do(name, given = {}) {
        const outer = this.#current;
        if (outer.run && !outer.readOnly) await this.#endStep(outer);
        this.#current = STEPS[name];
        this.step++;
        let result;
        try {
            result = await STEPS[name].run(this, given);
        } catch (error) {
            if (!(error instanceof Finding)) throw error;
            this.report(error);
        }
        await this.#endStep(STEPS[name]);
        this.#current = outer;
        return result;
    }

    async #endStep({ readOnly }) {
        if (!readOnly) this.watchdog.update();
        for (const barrier of this.#barriers.splice(0)) await this.eventually(barrier);
        this.settled = this.step;
        this.watchdog.drain();
        const { cluster } = this.deployment;
        if (cluster.crashed.length > 0)
            throw new Finding(
                'a daemon crashed',
                `${cluster.crashed}: ${cluster.log.slice(-2000)}`,
            );
    }

    /* The step ends only when this check passes. It runs after the model has been updated. */
    barrier(check) {
        this.#barriers.push(check);
    }

    /* Returns a unique name that depends only on the seed. */
    name(prefix) {
        return `${prefix}${++this.#names}`;
    }

    client(user) {
        const valid = this.scripted && user.clients.findLast((client) => client.valid);
        return valid || this.choose.client(user);
    }

    /* Sends an operation as a user or from a client. Returns the result, or null if it is
     * refused. */
    async request(actor, op, fields, rules = [], options = {}) {
        const client = actor?.clients ? this.client(actor) : actor;
        if (client && !options.quiet) {
            for (const kind of actorKinds(this.world, client)) this.coverage.add(`actor ${kind}`);
        }
        const send = this.requests.sender(client, op, fields, options);
        const ok = (await this.requests.perform(client, op, fields, send, rules, options))?.value;
        const repeatable = !options.isRepeat && !options.quiet && !NEEDS_SOCKET.test(op);
        if (ok && repeatable && this.world.users.includes(client?.user) && !this.#isAside)
            this.history.push({ client, op, fields: { ...fields }, options, ok, step: this.step });
        return ok ?? null;
    }

    /* Repeats a request until its result passes the check, for results that lag behind. */
    async poll(actor, op, fields, rules, check, options = {}) {
        const client = actor.clients ? this.client(actor) : actor;
        let result = await this.request(client, op, fields, rules, options);
        const again = { ...options, quiet: true, front: this.random.pick([1, 2]) };
        const send = this.requests.sender(client, op, fields, again);
        await this.eventually(async () => {
            try {
                if (result) await check(result);
            } catch (error) {
                result = (await this.requests.perform(client, op, fields, send, rules, again))
                    ?.value;
                throw error;
            }
        });
    }

    /* Runs an operator command, and returns its output. */
    async operator(...words) {
        try {
            const text = await this.deployment.cluster.parley(...words, '--json');
            this.log(`parley ${words.join(' ')} -> ${text.trim().slice(0, 80)}`);
            this.auditLog.noteCommand(words);
            return text;
        } catch (error) {
            const rule = `parley ${words.slice(0, 2).join(' ')} fails`;
            throw new Finding(rule, `${words.join(' ')}: ${error.stderr}`);
        }
    }

    /* Waits for a condition. A finding that is known already is not waited for at length again. */
    async eventually(check) {
        const patience = ({ rule }) => (this.findings.has(rule) ? 50 : this.options.patienceMs);
        try {
            await eventually(patience, check);
        } catch (error) {
            if (!(error instanceof Finding)) throw error;
            this.report(error);
        }
    }

    attempt(check) {
        try {
            check();
        } catch (error) {
            if (!(error instanceof Finding)) throw error;
            this.report(error);
        }
    }

    /* Records a finding, and ends the run unless it is to keep going. */
    report(finding) {
        if (!this.findings.has(finding.rule)) {
            const { seed, step } = this;
            const known = { seed, step, count: 0, explanation: this.#explain(finding) };
            this.findings.set(finding.rule, known);
            console.log(`seed ${seed}, step ${step}: ${finding.rule}`);
        }
        this.findings.get(finding.rule).count++;
        if (!this.options.keepGoing) throw new Stopped();
    }

    log(text, refused = false) {
        const line = `${String(this.step).padStart(6)} ${text}`;
        this.#trace.push({ line, step: this.step, changes: !refused && !this.#current.readOnly });
        if (this.options.trace) console.log(this.#readable(line));
    }

    /* Selects the steps that changed most of what the finding names: users, chats and markers. */
    #explain({ message }) {
        const { users, groups, directs } = this.world;
        const named = ({ id, name }) => message.includes(id) || message.includes(`${name} `);
        const subjects = [...users, ...groups, ...directs.values()].filter(named);
        const seq = /(\d+) of /.exec(message)?.[1];
        const terms = [
            ...subjects.map(
                ({ id, name }) =>
                    (line) =>
                        line.includes(id) || line.includes(` ${name} (`),
            ),
            ...markersIn(message).map((marker) => (line) => 2 * line.includes(marker)),
            (line) => new RegExp(`"(s|re|th)":${seq}\\b`).test(line),
        ];
        const score = ({ line }) => terms.reduce((sum, term) => sum + term(line), 0);
        const changes = this.#trace.filter((entry) => entry.changes && score(entry) > 0);
        const best = new Set(changes.sort((a, b) => score(a) - score(b)).slice(-EXPLAINING_STEPS));
        const shown = this.#trace.filter((entry) => best.has(entry) || entry.step > this.step - 3);
        return this.#readable([message, ...shown.map(({ line }) => line)].join('\n'));
    }

    /* Replaces random ids by the names that the model gave. */
    #readable(text) {
        const { users, groups } = this.world;
        return [...users, ...groups].reduce((all, { id, name }) => all.replaceAll(id, name), text);
    }
}

/* Unwinds a run after its first finding. */
export class Stopped extends Error {}
