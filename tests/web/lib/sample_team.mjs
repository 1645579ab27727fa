/* tests/web/lib/sample_team.mjs -- a morning in the chats of a fictional team, for the README's
 * screenshot. The text is model-written.
 *
 * The history is imported as a Mattermost export, because only imported messages can have times in
 * the past. An import counts as read, so the unread messages are sent afterwards. */
import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';

const SURNAMES = {
    Alice: 'Moreau',
    Bob: 'Tanaka',
    Carol: 'Okafor',
    Dave: 'Lindqvist',
    Erin: 'Walsh',
    Frank: 'Romero',
    Grace: 'Patel',
};
const USERS = Object.keys(SURNAMES);
const PRIVATE = ['hiring'];
/** @type {Record<string, string>} */
const TOPICS = { 'checkout-launch': 'One-page checkout, launching today' };
const DAY = 24 * 60;

/**
 * @typedef {[minutesAgo: number, user: string, text: string, extras?: Extras]} Post
 * @typedef {object} Extras
 * @property {Record<string, string[]>} [reactions] - users by emoji name
 * @property {Post[]} [replies]
 * @property {string} [file] - the name of an attachment
 */

const RETRY_CODE = `Each retry had a new id, so I gave it a stable one:
\`\`\`js
await charge(cart, {
  idempotencyKey: cart.id,
});
\`\`\``;

/** Groups by title, and Alice's direct chats by the other user. @type {Record<string, Post[]>} */
const HISTORY = {
    'checkout-launch': [
        [118, 'Frank', 'The help center article is ready for review.'],
        [112, 'Alice', 'Thanks! I will read it before lunch.', { reactions: { pray: ['Frank'] } }],
        [
            96,
            'Erin',
            'Morning! The new checkout is on staging. Left to do:\n- [x] Apple Pay and Google Pay\n- [x] Address autocomplete\n- [ ] Load test',
        ],
        [91, 'Grace', 'It looks great on my phone.'],
        [
            74,
            'Bob',
            'One blocker: on a slow network, clicking **Pay** twice creates two orders.',
            {
                reactions: { eyes: ['Carol', 'Dave'] },
                replies: [
                    [71, 'Alice', 'Good catch. Who can take this?'],
                    [69, 'Carol', 'On it.'],
                    [41, 'Carol', RETRY_CODE, { reactions: { raised_hands: ['Alice', 'Bob'] } }],
                    [
                        33,
                        'Bob',
                        'Retested, and it is fixed!',
                        { reactions: { white_check_mark: ['Carol', 'Erin', 'Dave'] } },
                    ],
                ],
            },
        ],
        [
            27,
            'Dave',
            'The load test passed with room to spare.',
            { file: 'load-test-results.csv', reactions: { rocket: ['Alice', 'Erin', 'Grace'] } },
        ],
        [
            14,
            'Alice',
            'Great. Shall we launch at 2 pm?',
            { reactions: { '+1': ['Bob', 'Carol', 'Dave', 'Erin'], tada: ['Frank', 'Grace'] } },
        ],
        [9, 'Erin', '@alice yes, I will tell Support.'],
    ],
    design: [[130, 'Grace', 'I am reworking the empty cart page today.']],
    operations: [[200, 'Dave', 'I am on call this week.']],
    support: [[DAY + 45, 'Frank', 'The queue is empty!']],
    lunch: [[DAY, 'Bob', 'Same place tomorrow?']],
    announcements: [[DAY, 'Erin', 'Welcome aboard, Grace!']],
    general: [[DAY, 'Erin', 'The office is closed on Friday.']],
    engineering: [[DAY, 'Carol', 'The build is green again.']],
    hiring: [[DAY, 'Erin', 'Two interviews next week.']],
    marketing: [[DAY, 'Frank', 'The newsletter goes out tomorrow.']],
    releases: [[DAY, 'Dave', 'Version 4.2 is out.']],
    Erin: [[DAY, 'Erin', 'Thanks for the review.']],
    Grace: [[DAY, 'Grace', 'Glad to be here!']],
    Bob: [[88, 'Alice', 'Thanks, I will take a look.']],
    Carol: [[120, 'Alice', 'Let me know if you want to pair on it.']],
    Dave: [[35, 'Dave', 'See you at the retro.']],
};

/** Oldest first. @type {[chat: string, user: string, text: string][]} */
const UNREAD = [
    ['engineering', 'Bob', 'Who has time for a review?'],
    ['lunch', 'Frank', 'Ramen or tacos?'],
    ['lunch', 'Carol', 'We had ramen yesterday.'],
    ['lunch', 'Dave', 'And the day before.'],
    ['lunch', 'Grace', 'I see no problem with that.'],
    ['lunch', 'Bob', 'Tacos at 12:30 \u{1f32e}'],
    ['operations', 'Dave', 'Restarting the staging database.'],
    ['operations', 'Dave', 'Staging is back up.'],
    ['design', 'Grace', 'I have two drafts of the empty cart.'],
    ['design', 'Frank', 'I like B.'],
    ['design', 'Grace', '@Alice A or B?'],
    ['Carol', 'Carol', 'Got five minutes for a call?'],
];

/** @param {string} name */
const slug = (name) => name.toLowerCase().replaceAll(' ', '-');

/** @param {Post} post @returns {object} the post in Mattermost's format */
function exportPost([minutesAgo, user, message, { reactions = {}, replies = [], file } = {}]) {
    return {
        user: slug(user),
        message,
        create_at: Date.now() - minutesAgo * 60000,
        reactions: Object.entries(reactions).flatMap(([emoji_name, users]) =>
            users.map((name) => ({ user: slug(name), emoji_name })),
        ),
        replies: replies.map(exportPost),
        attachments: file ? [{ path: file }] : [],
    };
}

/** Writes HISTORY as a Mattermost bulk export. @param {string} folder */
async function writeExport(folder) {
    /** @type {object[]} */
    const lines = [{ type: 'version', version: 1 }];
    /** @param {string} type @param {object} fields */
    const add = (type, fields) => lines.push({ type, [type]: fields });
    const team = 'sample';
    const groups = Object.keys(HISTORY).filter((chat) => !USERS.includes(chat));

    add('team', { name: team });
    for (const title of groups)
        add('channel', {
            team,
            name: slug(title),
            display_name: title,
            header: TOPICS[title],
            type: PRIVATE.includes(title) ? 'P' : 'O',
        });
    for (const name of USERS) {
        add('user', {
            username: slug(name),
            first_name: name,
            last_name: SURNAMES[name],
            email: `${slug(name)}@example.org`,
            teams: [{ name: team, channels: groups.map((title) => ({ name: slug(title) })) }],
        });
    }
    for (const [chat, posts] of Object.entries(HISTORY)) {
        for (const post of posts.map(exportPost)) {
            if (groups.includes(chat)) add('post', { team, channel: slug(chat), ...post });
            else add('direct_post', { channel_members: ['alice', slug(chat)], ...post });
        }
    }

    await mkdir(path.join(folder, 'data'), { recursive: true });
    const jsonl = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
    await writeFile(path.join(folder, 'import.jsonl'), jsonl);
    await writeFile(path.join(folder, 'data/load-test-results.csv'), 'sample,data\n'.repeat(4000));
}

/**
 * Fills a cluster with the team's chats.
 * @param {import('../../lib/cluster.mjs').Cluster} cluster
 * @returns {Promise<Record<string, string>>} user ids by name
 */
export async function addSampleTeam(cluster) {
    const folder = cluster.path('sample');
    await writeExport(folder);
    await cluster.parley('import', folder);

    /** @param {string} noun @returns {Promise<any[]>} */
    const list = async (noun) => JSON.parse(await cluster.parley(noun, 'list', '--json'));
    const ids = Object.fromEntries(
        (await list('user')).map(({ name, user }) => [name?.split(' ')[0], user]),
    );
    const chats = Object.fromEntries((await list('chat')).map(({ title, c }) => [title, c]));
    for (const name of USERS) chats[name] = `d/${[ids.Alice, ids[name]].sort().join('/')}`;

    /** @param {string} name @param {string} operation @param {object} fields */
    const request = (name, operation, fields) => cluster.user(ids[name]).ask(operation, fields);
    for (const [chat, name, text] of UNREAD) {
        const b = text.includes('@Alice') ? { text, mentions: [ids.Alice] } : { text };
        await request(name, 'send', { c: chats[chat], key: text, k: 'msg', b });
    }
    const launch = chats['checkout-launch'];
    await request('Alice', 'chat.mine', { c: launch, pin: true });
    await request('Alice', 'chat.mine', { c: chats.lunch, mute: true });
    const { ev } = await request('Alice', 'hist', { c: launch, fold: true });
    const th = ev.find((/** @type {{t?: number[]}} */ { t }) => t?.[0]).s;
    await request('Alice', 'chat.thread', { c: launch, th, follow: true });
    await cluster.parley('user', 'role', ids.Alice, 'admin');
    await request('Alice', 'org.set', { name: 'Northwind' });
    return ids;
}
