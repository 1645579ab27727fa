/* tests/fairness/flood.mjs -- runs one workload against the bystander, and measures the effect. */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Bystander } from './bystander.mjs';
import { Refusal } from '../lib/client.mjs';
import { MIB, PASSWORD, Rig, times } from './rig.mjs';
import { makeFixtures } from './fixtures.mjs';

export const CHATD_MEMORY = 256 * MIB;
const PAUSE_MS = 100; // After a refusal that does not say how long to wait.
const PAUSE_MS_MAX = 1000;
const ANSWER_MS_MAX = 60000; // The work budget can hold back a flood's first answer for seconds.

/* What a workload is given: a fresh user, and ways to keep the server busy as that user. */
class Flood {
    outcomes = {}; // How often each occurred: `ok`, or the name of a refusal.
    hasOutcome = false; // Unlike `outcomes`, this leaves out what came before the repetition.
    readers = []; // Other users' connections, which the flood must not break.
    #repeated = [];
    #loops = [];
    #stop = new AbortController();
    #stopped = once(this.#stop.signal, 'abort');
    #count = 0;
    #steps = 0;

    constructor(scene, user) {
        Object.assign(this, scene.fixtures, { rig: scene.rig, victim: scene.bystander.id, user });
    }

    /* A text that was not returned before. */
    unique() {
        return `${this.user.id}-${++this.#count}`;
    }

    /* Ids of users who do not exist, as long as ids may be. */
    strangers(count = 500) {
        return times(count, () => this.unique().padEnd(64, 'x'));
    }

    /* A new group that the user owns. */
    async group(fields = {}) {
        return (await this.user.ask('chat.new', { key: this.unique(), ...fields })).c;
    }

    async #attempt(action) {
        let outcome = 'ok';
        let pauseMs = 0;
        try {
            await action();
        } catch (error) {
            if (!(error instanceof Refusal)) throw error;
            outcome = error.t;
            if (['RATE', 'QUOTA', 'CLOSED', '429'].includes(outcome))
                pauseMs = error.after_ms ?? PAUSE_MS;
        }
        this.outcomes[outcome] = (this.outcomes[outcome] ?? 0) + 1;
        this.hasOutcome = true;
        return Math.min(pauseMs, PAUSE_MS_MAX);
    }

    /* From start() on, keeps `depth` calls of action in flight, and pauses only when the server asks
     * it to. */
    repeat(depth, action) {
        this.#repeated.push({ depth, action });
    }

    /* Calls the action of the last repeat() once. */
    step() {
        const { depth, action } = this.#repeated.at(-1);
        return this.#attempt(() => action(this.#steps++ % depth));
    }

    start() {
        const loop = async (action, lane) => {
            while (!this.#stop.signal.aborted) {
                const pauseMs = await this.#attempt(() => action(lane));
                if (pauseMs > 0) await Promise.race([sleep(pauseMs), this.#stopped]);
            }
        };
        if (this.#repeated.length > 0) this.hasOutcome = false;
        this.#loops = this.#repeated.flatMap(({ depth, action }) =>
            times(depth, (lane) => loop(action, lane).catch((error) => (this.error ??= error))),
        );
    }

    /* Starts action `count` times at once; what it opens stays open until the end. */
    async hold(count, action) {
        await Promise.all(times(count, (i) => this.#attempt(() => action(i))));
    }

    /* Keeps `count` HTTP requests open without reading their answers; see User.open for `args`. */
    occupy(count, ...args) {
        this.repeat(count, async () => {
            const response = await this.user.open(...args);
            if (response.statusCode < 400) return this.#stopped;
            response.resume();
            throw new Refusal(args[1], { t: `${response.statusCode}`, after_ms: PAUSE_MS_MAX });
        });
    }

    /* Repeats an operation on several connections, `depth` at a time on each. `fields` may be a
     * function of the lane. */
    async requests(op, fields, { connections = 4, depth = 16 } = {}) {
        const all = await Promise.all(times(connections, () => this.user.connect()));
        this.repeat(connections * depth, (lane) =>
            all[lane % connections].request(
                op,
                typeof fields === 'function' ? fields(lane) : fields,
            ),
        );
    }

    async stop() {
        this.#stop.abort();
        this.user.close();
        await Promise.all(this.#loops);
        const replies = await Promise.allSettled(this.readers.map((one) => one.request('me.get')));
        this.dropped = replies.filter(({ reason }) => reason?.t === 'CLOSED').length;
        for (const reader of this.readers) reader.close();
        this.rig.hangUp();
        if (this.error) throw this.error;
    }
}

/* One worker, so that both accounts are certain to share every pool and queue. */
export async function startScene(nodes) {
    const rig = await Rig.start({ workers: 1, memory: CHATD_MEMORY }, nodes);
    try {
        const fixtures = await makeFixtures(rig);
        const bystander = await Bystander.start(rig, PASSWORD);
        const stop = () => bystander.stop().then(() => rig.stop());
        return { rig, fixtures, bystander, stop };
    } catch (error) {
        await rig.stop();
        throw error;
    }
}

async function userFor(rig, workload) {
    const user = workload.as === 'account' ? await rig.account(workload.login) : rig.user();
    if (workload.as === 'admin') {
        await user.ask('me.set', { name: user.id });
        await rig.cluster.parley('user', 'role', user.id, 'admin');
    }
    if (workload.as === 'namespace')
        user.token = (await rig.cluster.parley('namespace', 'create', user.id)).trim();
    user.forwardedFor = workload.from;
    return user;
}

/* The flood lasts for at least `ms`, and until the bystander has finished a round and the server has
 * given the answer that the workload is meant to get. `beforeFlood` runs after the workload's setup. */
export async function measure(scene, workload, ms, beforeFlood) {
    const { rig, bystander } = scene;
    const flood = new Flood(scene, await userFor(rig, workload));
    const expected = workload.expect ?? 'ok';
    const isAnswered = () => flood.hasOutcome && flood.outcomes[expected] > 0;
    let start, round, before, after, seconds;
    try {
        await workload.run(flood);
        await beforeFlood?.(flood);
        before = await rig.work();
        start = performance.now();
        flood.start();
        const deadline = performance.now() + ANSWER_MS_MAX;
        do round = await bystander.round(ms, workload.extra);
        while (!round.error && !isAnswered() && performance.now() < deadline);
        after = await rig.work();
        seconds = (performance.now() - start) / 1000;
    } finally {
        await flood.stop();
    }
    const daemons = ['chatd-1', ...rig.cluster.running('logd')];
    const peaks = await Promise.all(daemons.map((name) => rig.peakMemory(name)));
    return {
        ...round,
        seconds,
        usedSeconds: after.used - before.used,
        chargedSeconds: after.charged - before.charged,
        dropped: flood.dropped,
        outcomes: flood.outcomes,
        answered: isAnswered(),
        chatdBytes: peaks[0],
        logdBytes: Math.max(...peaks.slice(1)),
    };
}
