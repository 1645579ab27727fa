/* tests/fairness/fixtures.mjs -- data that makes reads expensive, shared by all workloads. */
import { createECDH } from 'node:crypto';
import { SEED } from '../lib/environment.mjs';
import { MIB, times } from './rig.mjs';

export const BODY_BYTES = 32000;
const MEMBERS = 2000;
const MESSAGES = 100;

let state = SEED || 1;
function random() {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return state >>> 0;
}

export const coin = () => random() % 2 === 0;

/* Random words: the search index has seen none of them. */
export function words(bytes) {
    let text = '';
    while (text.length < bytes) text += `${random().toString(36)} `;
    return text.slice(0, bytes);
}

/* The fields of push.add. */
export function subscription(endpoint) {
    const p256dh = createECDH('prime256v1').generateKeys('base64url');
    return { endpoint, keys: { p256dh, auth: Buffer.alloc(16, 1).toString('base64url') } };
}

/* An open group with many members, pinned messages with threads and reactions, and a large file.
 * Many users fill it, so that nobody has to wait for their budget. */
export async function makeFixtures(rig) {
    const owner = rig.user();
    const settings = { join: 'open', history: 'all' };
    const { c } = await owner.ask('chat.new', { key: 'big', title: 'Big group', settings });
    const members = times(MEMBERS, (i) => `member-${i}`);
    for (let i = 0; i < MEMBERS; i += 500) {
        await owner.ask('chat.add', { c, users: members.slice(i, i + 500) });
    }
    const post = async (id) => {
        const member = rig.user(id);
        const send = (k, fields) => member.ask('send', { c, key: words(20), k, ...fields });
        const { s } = await send('msg', { b: { text: words(BODY_BYTES / 4) } });
        await send('msg', { th: s, b: { text: 'reply' } });
        await send('react', { re: s, b: { e: '❤', on: true } });
        await send('pin', { re: s, b: { on: true } });
        await member.ask('me.set', { name: `Member ${id}` });
        await member.ask('chat.new', { key: 'open', title: `Group of ${id}`, settings });
        member.close();
        return s;
    };
    const messages = await Promise.all(members.slice(0, MESSAGES).map(post));
    const id = await owner.upload(c, Buffer.alloc(8 * MIB, 'large'));
    await owner.ask('send', { c, key: 'file', k: 'msg', b: {}, media: [{ id }] });
    owner.close();
    return { big: { c, members, messages, file: id }, invitation: await rig.invite() };
}
