/* tests/web/lib/town.mjs -- a place full of talk: people, groups and what they say, so that pages can be
 * looked at as they are after a month. Written by a model; nobody in it exists. */

/** Who there is, by id. @type {Record<string, {name: string, status?: string}>} */
export const PEOPLE = {
    ben: { name: 'Ben Okafor', status: 'Heads down until 3' },
    chiara: { name: 'Chiara Lombardi' },
    dmitri: { name: 'Dmitri Volkov', status: 'On the ferry' },
    emeka: { name: 'Emeka' },
    fatima: { name: '\u0641\u0627\u0637\u0645\u0629 \u0627\u0644\u0632\u0647\u0631\u0627\u0621' },
    greta: { name: 'Greta Lindqvist-Papadopoulou von und zu Hohenberg-Waldenstein' },
    haruto: { name: '\u4e2d\u6751 \u967d\u6597' },
    ines: { name: 'In\u00eas Duarte' },
    status_page: { name: 'Status page', status: 'I am a program' },
};

const HARBOUR = [
    ['ines', 'Morning! The new timetable is on staging.'],
    ['ines', 'Could two people look at the night ferries before lunch?'],
    ['ben', 'I can. Is the 23:40 really gone, or hidden by the filter?'],
    ['ines', 'Gone until March, they repair the pier.'],
    ['me', 'Then the map still shows it. I will take it out today.', { pin: ['ines'] }],
    [
        'chiara',
        'Small thing: on my phone the price stands below the button, see https://example.com/harbour/tickets?from=north-pier&to=lighthouse&adults=2 for an example.',
    ],
    ['chiara', 'Only with two adults, one is fine.', { react: { '\u{1f440}': ['ben', 'me'] } }],
    ['me', 'Thanks, that is the long word for \u201cconcession\u201d. Shorter label?'],
    [
        'greta',
        '\u201cReduced\u201d is what the machines at the pier say. People know it, and it fits in all five languages but one.',
        { react: { '\u{1f44d}': ['ines', 'chiara', 'me', 'ben'], '\u2764\ufe0f': ['dmitri'] } },
    ],
    ['me', 'Reduced it is.', { edit: '\u201cReduced\u201d it is.' }],
    ['dmitri', '\u{1f389}'],
    [
        'fatima',
        '\u0647\u0644 \u0646\u062d\u062a\u0627\u062c \u0625\u0644\u0649 \u062a\u0631\u062c\u0645\u0629 \u062c\u062f\u064a\u062f\u0629 \u0644\u0644\u0648\u062d\u0629\u061f',
    ],
    ['haruto', '\u660e\u65e5\u306e\u671d\u307e\u3067\u306b\u78ba\u8a8d\u3057\u307e\u3059\u3002'],
    ['ben', 'wrong window, sorry', { del: true }],
    [
        'ben',
        'Found it. The query takes the day from the browser:\n\nconst day = new Date().toISOString().slice(0, 10);\n\nAfter midnight that is yesterday for half of our users.',
        {
            thread: [
                ['me', 'Ouch. So everybody east of London sees the wrong ferries?'],
                ['ben', 'Only between midnight and 1. Or 2, in summer.'],
                ['chiara', 'That explains the mails from Haruto\u2019s team.'],
                ['ben', 'Fix is up. I added the zone of the pier to the query.'],
            ],
        },
    ],
    ['me', 'Nice catch. Shall we ship it with the timetable?'],
    ['ines', '@me yes please. I will write the note for the pier.'],
    ['chiara', 'I can test at noon, on the old phone as well.'],
];

const FORMATTED = `# Friday :tada:
- [x] Book a table
- [ ] Split the bill
| Dish | Price |
|---|--:|
| Noodles | 9.50 |
\`\`\`js
const each = total(bill, 'EUR') / 4; // With the tip.
\`\`\``;

/* Groups: key, title, members, what was said. A plain text is of the one before. */
const GROUPS = [
    ['harbour', 'Harbour timetable', Object.keys(PEOPLE), HARBOUR],
    [
        'lunch',
        'Lunch \u{1f35c}',
        ['ben', 'ines', 'emeka'],
        [
            ['emeka', 'Noodles or the place with the dogs?'],
            ['ben', FORMATTED],
            ['ben', 'Dogs. Always dogs.'],
        ],
    ],
    [
        'long',
        'Everybody who helps with the summer festival at the old lighthouse (please read the notes)',
        ['greta', 'haruto'],
        [
            [
                'greta',
                'The notes are pinned. Whoever brings a tent tells me its colour, so that we find it again.',
            ],
        ],
    ],
    ['quiet', 'Reading circle', ['chiara', 'dmitri'], []],
];

const TALKS = {
    ben: [
        ['ben', 'Do you have ten minutes after lunch?'],
        ['me', 'Sure. About the pier?'],
        ['ben', 'About my desk. It has a plant now. It was not me.'],
        ['me', 'It was not me either.'],
        ['ben', 'Suspicious.'],
        ['me', 'The sign for the pier', { files: ['icon-512.png', 'icon-192.png', 'icon.svg'] }],
    ],
    greta: [['greta', 'Thank you for the flowers!']],
    fatima: [['fatima', '\u0634\u0643\u0631\u0627! \u0623\u0631\u0627\u0643 \u063a\u062f\u0627.']],
    dmitri: [['me', 'How is the sea today?']],
};

const ALARMS = 120;

/**
 * Fill a cluster with talk, in which user me takes part.
 * @param {import('../../lib/cluster.mjs').Cluster} cluster
 * @param {string} me
 * @param {string} token - of theirs
 * @param {string} name - whom "@me" mentions
 * @returns {Promise<{chats: Record<string, string>, say: (who: string, c: string, text: string) => Promise<any>}>}
 *     chats: their ids, by their key or the other one's id
 */
export async function fill(cluster, me, token, name) {
    const tokens = { me: token };
    const ask = (who, operation, fields) =>
        cluster.user(who, { token: tokens[who], device: 'town' }).ask(operation, fields);
    for (const [user, profile] of Object.entries(PEOPLE)) {
        tokens[user] = cluster.token(user);
        await ask(user, 'me.set', profile);
    }
    /* A file of the page's own. */
    const upload = async (who, c, name) => {
        const bytes = await (await fetch(cluster.url(1) + name)).arrayBuffer();
        const headers = { authorization: `Bearer ${tokens[who]}`, 'tus-resumable': '1.0.0' };
        const type = name.endsWith('.png') ? 'image/png' : 'image/svg+xml';
        const said = Object.entries({ filename: name, filetype: type });
        const begun = await fetch(`${cluster.url(1)}v1/files?c=${encodeURIComponent(c)}`, {
            method: 'POST',
            headers: {
                ...headers,
                'upload-length': String(bytes.byteLength),
                'upload-metadata': said.map(([key, value]) => `${key} ${btoa(value)}`).join(),
            },
        });
        const place = begun.headers.get('location');
        const about = { 'upload-offset': '0', 'content-type': 'application/offset+octet-stream' };
        const body = { method: 'PATCH', headers: { ...headers, ...about }, body: bytes };
        await fetch(new URL(place, cluster.url(1)), body);
        const px = Number(name.match(/\d+/)?.[0]) || undefined;
        return {
            id: place.split('/').pop(),
            name,
            mime: type,
            size: bytes.byteLength,
            w: px,
            h: px,
        };
    };
    let count = 0;
    const send = (who, c, fields) => ask(who, 'send', { c, key: `town ${++count}`, ...fields });
    const talk = async (c, lines) => {
        for (const [who, text, more = {}] of lines) {
            const said = text.replace('@me', `@${name}`);
            const b = said === text ? { text } : { text: said, mentions: [me] };
            const files = (more.files ?? []).map((name) => upload(who, c, name));
            const media = files.length > 0 ? await Promise.all(files) : undefined;
            const { s } = await send(who, c, { k: 'msg', b, media });
            const about = (user, k, b) => send(user, c, { k, re: s, ...(b ? { b } : {}) });
            for (const [e, users] of Object.entries(more.react ?? {}))
                for (const user of users) await about(user, 'react', { e, on: true });
            for (const user of more.pin ?? []) await about(user, 'pin', { on: true });
            if (more.edit) await about(who, 'edit', { text: more.edit });
            if (more.del) await about(who, 'del');
            for (const [user, said] of more.thread ?? [])
                await send(user, c, { k: 'msg', b: { text: said }, th: s });
        }
    };
    const chats = {};
    const direct = (user) => `d/${[me, user].sort().join('/')}`;
    for (const [user, lines] of Object.entries(TALKS)) {
        chats[user] = direct(user);
        await talk(chats[user], lines);
    }
    for (const [key, title, users, lines] of GROUPS) {
        const settings = key === 'quiet' ? {} : { join: 'open', history: 'all' };
        chats[key] = (await ask('me', 'chat.new', { key, title, users, settings })).c;
        await talk(chats[key], lines);
    }
    chats.alarms = (
        await ask('me', 'chat.new', {
            key: 'alarms',
            title: 'Alarms',
            users: ['status_page', 'ben'],
        })
    ).c;
    for (let i = 1; i <= ALARMS; i++) {
        const text = `Buoy ${i % 17} answers ${i % 3 === 0 ? 'again' : 'late'}: ${i * 37} ms`;
        await send('status_page', chats.alarms, { k: 'msg', b: { text } });
    }
    const question = { text: 'Is buoy 4 yours?', mentions: [me] };
    const { s } = await send('ben', chats.alarms, { k: 'msg', b: question });
    await ask('me', 'saved.set', { c: chats.alarms, s, saved: true });
    await ask('me', 'chat.mine', { c: chats.lunch, mute: true });
    await ask('me', 'chat.mine', { c: chats.harbour, pin: true });
    await ask('me', 'mark', { c: chats.ben, read: 5 });
    return { chats, say: (who, c, text) => send(who, c, { k: 'msg', b: { text } }) };
}
