/* leaks.mjs -- searches everything that the servers keep or send for the content of encrypted chats.
 *
 * Each text, file name, file and emoji starts with SECRET, or in the plain chat with PUBLIC. A search
 * counts only if it finds its controls. */
import { randomUUID } from 'node:crypto';
import { mkdtemp, readdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';

import { program, run as execute } from '../../lib/environment.mjs';
import { until } from './waiting.mjs';

export const SECRET = 'zqsecretmarker';
export const PUBLIC = 'zqpublicmarker';

const SEAL_HEADER_BYTES = 64;
const SEAL_TAG_BYTES = 16;

/* The marker as it is, and in base64 at each of the three alignments. */
const ENCODINGS = [
    SECRET,
    ...[0, 1, 2].map((skip) => Buffer.from(SECRET.slice(skip, skip + 12)).toString('base64')),
];

async function search(run, place, folder, controls) {
    const args = ['log', 'search', folder, ...ENCODINGS, ...controls, '--json'];
    const { stdout, stderr } = await execute(program('parley'), args).catch((error) => error);
    if (!stdout || stderr) throw new Error(`cannot search ${folder}: ${stderr.split('\n')[0]}`);
    const { found } = JSON.parse(stdout);
    judge(run, place, controls, (text) => JSON.stringify(found.find((hit) => hit.text === text)));
}

async function readAll(folder) {
    const entries = await readdir(folder, { recursive: true, withFileTypes: true });
    const files = entries.filter((entry) => entry.isFile());
    return Promise.all(files.map((file) => readFile(path.join(file.path, file.name), 'latin1')));
}

function searchLines(run, place, lines, control) {
    judge(run, place, [control], (text) => lines.find((line) => line.includes(text)));
}

/* find(text) describes where the text is, or returns undefined. */
function judge(run, place, controls, find) {
    for (const hit of ENCODINGS.map(find).filter(Boolean))
        run.report(`plain text in ${place}`, hit);
    for (const control of controls.filter((text) => !find(text))) {
        run.report(`the search of ${place} is blind`, `it does not find ${control}`);
    }
    run.count('leak searches');
}

/* `parley log search` refuses backups, but it reads the compressed runs that they contain. This writes
 * those, and the content of all other files, to a new data folder. log/FORMAT.md describes the files. */
async function unpack(backups) {
    const folder = await mkdtemp(`${backups}-unpacked-`);
    const names = (await readdir(backups, { recursive: true })).filter((name) =>
        /\.|latest/.test(name),
    );
    for (const [number, name] of names.entries()) {
        const file = await readFile(path.join(backups, name));
        const pieces = [];
        for (
            let at = SEAL_HEADER_BYTES;
            at < file.length;
            at += 4 + pieces.at(-1).length + SEAL_TAG_BYTES
        ) {
            pieces.push(file.subarray(at + 4, at + 4 + (file.readUInt32LE(at) & 0x7fffffff)));
        }
        const content = Buffer.concat(pieces);
        const run = name.endsWith('.rows') && content.subarray(4 + content.readUInt32LE());
        const target = `${number + 1}`.padStart(16, '0') + (run ? '.run' : '');
        await writeFile(path.join(folder, target), run || content);
    }
    await writeFile(path.join(folder, 'LOCK'), '');
    return folder;
}

/* Kills the cluster, because only the files of stopped daemons can be searched. */
export async function stopAndSearch(run) {
    const { cluster } = run;
    const { backups, bucket, dataFolders, indexes, pushes } = cluster;
    const [text, name, emoji, content] = ['text', 'name', 'emoji', 'content'].map(
        (kind) => PUBLIC + kind,
    );
    // A restore suppresses the notifications for older messages.
    const control = { c: run.plain.c, key: randomUUID(), k: 'msg', b: { text } };
    await cluster.request(run.people[0].name, 'send', control);
    for (const front of cluster.fronts) {
        const find = () => cluster.request(run.people[0].name, 'find', { q: `${text}*` }, front);
        await until('the search index', async () => (await find()).hits.length > 0);
    }
    await until('a push notification', () =>
        pushes.told.some(({ notice }) => notice?.c === run.plain.c),
    );
    await cluster.command('kill');

    const stored = [text, emoji, bucket ? name : content]; // One search takes at most seven texts.
    for (const folder of dataFolders) await search(run, 'a data folder', folder, stored);
    for (const folder of indexes) await search(run, 'a search index', folder, [text]);
    await search(run, 'the backup', await unpack(backups), stored);
    if (bucket) searchLines(run, 'the bucket', await readAll(bucket.folder), content);
    // The daemons log no message of any chat, so the control is a word that each of them logs.
    const logs = path.join(cluster.dir, 'cluster');
    for (const file of (await readdir(logs)).filter((one) => /^[nf]\d\.log$/.test(one))) {
        const lines = (await readFile(path.join(logs, file), 'utf8')).split('\n');
        searchLines(run, 'a log', lines, ' info ');
    }
    const payloads = pushes.told.map(({ notice }) => JSON.stringify(notice) ?? '');
    searchLines(run, 'the push payloads', payloads, text);
}
