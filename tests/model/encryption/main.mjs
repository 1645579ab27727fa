/* main.mjs -- the command line of the model test of end-to-end encryption; README.md describes it. */
import { parseArgs } from 'node:util';

import { Bucket } from '../../web/lib/bucket.mjs';
import { Run } from './run.mjs';

const { values } = parseArgs({
    options: {
        seed: { type: 'string', default: process.env.PARLEY_SEED ?? '1' },
        minutes: { type: 'string' },
        rounds: { type: 'string', default: '8' },
        faults: { type: 'string' },
        short: { type: 'boolean' },
        'keep-going': { type: 'boolean' },
    },
});

/* A first login costs a second of CPU, so the short form has few people and a fixed order of steps. */
const SHORT = {
    people: 3,
    faults: 'kill,front',
    script: [
        ...['alice send', 'bob attach', 'alice add', 'carol send', 'backup', 'bob send', 'restore'],
        ...[
            'faults',
            'alice crash',
            'alice edit',
            'carol react',
            'bob copy',
            'bob send',
            'alice kick',
        ],
        ...['carol loseAll', 'alice send', 'alice send', 'healed', 'carol alone'],
    ],
};
const LONG = { people: 5, faults: 'all', rounds: Number(values.rounds), bucket: Bucket.there };

/* A run proves too little unless all of this has happened. */
const REQUIRED = [
    ...['msg', 'edit', 'react'].map((kind) => `${kind} events stored`),
    ...['files stored', 'files downloaded', 'decryptions', 'unreadable: not a member'],
    ...['faults', 'restores', 'leak searches', 'a device reads alone'],
];
/* And these too in a run of ten minutes or more. */
const REQUIRED_IN_LONG_RUNS = [
    ...['before a request', 'during a request', 'before a reply', 'before a write'].map(
        (point) => `a device crashes ${point}`,
    ),
    ...[
        'is approved by another device',
        'logs out',
        'removes a device',
        'notices a rollback or copy',
    ].map((what) => `a device ${what}`),
    ...['a device replaces the dehydrated device', 'a device resets the identity'],
    'pushes for encrypted chats',
];

// The harness ends its daemons when its input closes, but MinIO needs this.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

const options = values.short ? SHORT : LONG;
options.faults = values.faults ?? options.faults;
const counts = new Map();
const endMs = values.minutes ? performance.now() + values.minutes * 60_000 : Infinity;
const problems = [];
for (let seed = Number(values.seed); ; seed++) {
    const start = performance.now();
    const run = new Run(seed, options, counts);
    await run.play(endMs);
    const form = values.short ? '--short' : `--rounds ${options.rounds}`;
    const command = `node tests/model/encryption/main.mjs --seed ${seed} ${form} --faults ${options.faults}`;
    console.log(`${command}  # ${Math.round((performance.now() - start) / 1000)} s`);
    for (const [rule, examples] of run.findings) {
        console.log(`FINDING: ${rule}\n    ${examples.join('\n    ')}`);
        problems.push(`${rule} (seed ${seed}; the trace and the logs are in ${run.dir})`);
    }
    if (problems.length > 0 && !values['keep-going']) break;
    if (!values.minutes || performance.now() > endMs) break;
}
for (const what of [...counts.keys()].sort())
    console.log(`${`${counts.get(what)}`.padStart(8)} ${what}`);
if (problems.length === 0 && (values.short || values.minutes)) {
    const required = values.minutes >= 10 ? [...REQUIRED, ...REQUIRED_IN_LONG_RUNS] : REQUIRED;
    problems.push(
        ...required
            .filter((what) => !counts.has(what))
            .map((what) => `too little happened: no count of "${what}"`),
    );
}
console.log(problems.length > 0 ? `FAILED\n${problems.join('\n')}` : 'no findings');
process.exit(problems.length > 0 ? 1 : 0); // Crashed clients still have timers.
