/* tests/web/lib/scenes.mjs -- every screen of the page and its states, each with the way there, in a
 * place full of talk. */
import { comeIn, jumpTo, messageBox, newContext, Pages, PATIENCE_MS, searchFor } from './pages.mjs';
import { fill } from './town.mjs';

const NAME = 'Ada Lindqvist'; // Whoever comes in first administers: the page has everything then.
const PHONE_PX = 600; // Narrower windows are phones.
const FLAGS = ['--use-fake-device-for-media-stream', '--use-fake-ui-for-media-stream'];

export class Stage {
    patience = PATIENCE_MS;
    usersWithKeys = 0;

    static async open() {
        const stage = new Stage();
        stage.pages = await Pages.open(FLAGS);
        const { cluster } = stage.pages;
        const named = (url) => url.replace('127.0.0.1', 'localhost'); // Passkeys want a name.
        stage.home = named(cluster.url(1));
        const page = await stage.pages.newcomer(named(stage.pages.invitation), 1280);
        await comeIn(page, NAME);
        stage.me = await page.evaluate(async () => {
            const reply = await fetch('/v1/me.get', { method: 'POST', body: '{}' });
            return (await reply.json()).u;
        });
        stage.signedIn = await page.context().storageState();
        await page.context().close();
        const token = (await cluster.parley('token', stage.me)).trim();
        Object.assign(stage, await fill(cluster, stage.me, token, NAME));
        stage.newcomer = (await cluster.parley('token', 'newcomer')).trim();
        const invited = await cluster.parley('invite');
        stage.invitation = named(invited.match(/http\S+#join=\S+/)[0]);
        return stage;
    }

    async close() {
        await this.pages?.close();
    }

    /**
     * A browser in which I am signed in, on a computer or on a phone.
     * @param {number} width
     * @param {import('playwright-core').BrowserContextOptions} options
     */
    async window(width, options = {}) {
        const phone = width < PHONE_PX;
        const context = await newContext(this.pages.browser, {
            viewport: { width, height: phone ? 844 : 800 },
            hasTouch: phone,
            isMobile: phone,
            locale: 'en-GB',
            storageState: this.signedIn,
            bypassCSP: true, // axe looks at the page by styles of its own.
            ...options,
        });
        context.setDefaultTimeout(this.patience);
        return context;
    }

    /** Show a scene in a window; ends with its page. @param {Scene} scene */
    async play(width, scene, options = {}) {
        const signedOut = scene.out ? { storageState: undefined } : {};
        const context = await this.window(width, { ...signedOut, ...options });
        return this.playIn(await this.pages.tab(context, scene.name), scene);
    }

    /** Loads the client again in an open page, and shows a scene there. @param {Scene} scene */
    async playIn(page, scene) {
        // The address and the history name the open chat.
        await page.evaluate(() => location.host && history.replaceState(null, '', '/'));
        await page.goto(scene.at?.(this) ?? this.home);
        if (!scene.out) await page.locator('.dot.online').waitFor();
        await scene.go?.(page, this);
        return page;
    }
}

const press = (page, name) => page.getByRole('button', { name, exact: true }).click();

/* Open a chat of the list by its key in town.mjs, and go on there. */
const inChat =
    (key, then = async () => {}) =>
    async (page, stage) => {
        await page.locator(`.chat[data-chat="${stage.chats[key]}"]`).click();
        await page.locator('.thread :is(.row, .thread-note.alone)').first().waitFor();
        await then(page, stage);
    };

async function openPage(page, name) {
    const inMenu = page.viewportSize().width < PHONE_PX && !['Inbox', 'Later'].includes(name);
    if (inMenu) await press(page.locator('.places'), 'More');
    await page.getByRole(inMenu ? 'menuitem' : 'link', { name }).click();
}

/* Open a page of the rail, and wait for its first row. */
const onPage = (name, row) => async (page) => {
    await openPage(page, name);
    await page.locator(row).first().waitFor();
};

const inConsole = (tab) => async (page) => {
    await openPage(page, 'Admin');
    await page.locator('.page .tabs').getByRole('button', { name: tab }).click();
    await page.locator('.page :is(.entry, .empty-state)').first().waitFor();
};

/* From the menu of the open chat. */
const ofChat =
    (...labels) =>
    async (page) => {
        await page.locator('.thread header').getByRole('button', { name: 'More' }).click();
        for (const label of labels) await page.getByRole('menuitem', { name: label }).click();
    };

/* Presses a button, and waits for a screen whose script may still be loading. */
const opens = (button, selector) => async (page) => {
    await press(page, button);
    await page.locator(selector).first().waitFor();
};

/* A command in the details of a channel. */
const inDetails = (label) =>
    inChat('harbour', async (page) => {
        await press(page, 'Members');
        await page.getByText('Moderation').click();
        await press(page, label);
        await page.locator('dialog[open]').waitFor();
    });

/* The tools of a message, and what its menu offers. */
const ofMessage =
    (text, ...labels) =>
    async (page) => {
        const message = page.locator('.thread .msg', { hasText: text }).last();
        await message.locator('.text').click({ position: { x: 8, y: 8 } });
        if (labels.length === 0) return;
        await message.getByRole('button', { name: 'More' }).click();
        for (const label of labels.filter(Boolean))
            await page.getByRole('menuitem', { name: label }).click();
        if (labels[0]) await page.locator('dialog[open]').waitFor();
    };

/* A part of what is mine. */
const inSettings = (part) => async (page) => {
    await press(page, 'Settings');
    if (part) await press(page.locator('dialog'), part);
    await page.getByText('Loading').waitFor({ state: 'hidden' });
};

const inMainMenu = (name) => async (page) => {
    await page.locator('button.org').click();
    await page.getByRole('menuitem', { name }).click();
    await page.getByRole('dialog', { name }).waitFor();
    await page.getByText('Loading').waitFor({ state: 'hidden' });
};

/* The settings of a new user who has keys. The other scenes save the cost of making them. */
const withKeys = (then) => async (page, stage) => {
    const { cluster } = stage.pages;
    await cluster.parley('org', 'encrypt', 'allowed');
    const token = (await cluster.parley('token', `keys${++stage.usersWithKeys}`)).trim();
    await page.goto('about:blank'); // A page from before the change would reload itself.
    await page.goto(`${stage.home}#token=${token}`);
    await page.locator('.dot.online').waitFor();
    await inSettings('Encryption')(page);
    await page.getByText('This device can read').waitFor();
    await cluster.parley('org', 'encrypt', 'off');
    await then?.(page);
};

/**
 * @typedef {object} Scene
 * @property {string} name
 * @property {boolean} [out] - nobody is signed in
 * @property {boolean} [alike] - made of the same parts as another one, so it is checked last
 * @property {(stage: Stage) => string} [at] - the address that is opened
 * @property {(page: import('playwright-core').Page, stage: Stage) => Promise<any>} [go]
 */

/** @type {Scene[]} */
export const SCENES = [
    {
        name: 'join',
        out: true,
        at: (stage) => stage.invitation,
        go: (page) => page.getByLabel('Your name').waitFor(),
    },
    {
        name: 'join-namesake',
        alike: true,
        out: true,
        at: (stage) => stage.invitation,
        async go(page) {
            await page.getByLabel('Your name').fill(NAME);
            await page.getByLabel('Username or email').fill('ada');
            await page.getByLabel('Password').fill('correct horse');
            await press(page, 'Join');
            await page.getByText('Is that you?').waitFor();
        },
    },
    {
        name: 'join-refused',
        alike: true,
        out: true,
        at: (stage) => `${stage.home}#join=0123456789abcdef`,
        go: (page) => page.locator('.card').waitFor(),
    },
    { name: 'log-in', out: true, go: (page) => page.locator('.card').waitFor() },
    {
        name: 'log-in-refused',
        alike: true,
        out: true,
        async go(page) {
            await page.getByLabel('Username or email').fill('ada');
            await page.getByLabel('Password').fill('not this one');
            await press(page, 'Log in');
            await page.getByText('Incorrect username or password').waitFor();
        },
    },
    { name: 'log-in-link', alike: true, out: true, go: (page) => press(page, 'I have a link') },
    {
        name: 'list-empty',
        alike: true,
        out: true,
        at: (stage) => `${stage.home}#token=${stage.newcomer}`,
        go: (page) => page.getByText('No chats yet').waitFor(),
    },
    { name: 'list', alike: true, go: (page) => page.locator('.chat').nth(8).waitFor() },
    {
        name: 'switcher',
        go: async (page) => (await jumpTo(page, 'e')).filter({ hasText: 'Emeka' }).waitFor(),
    },
    {
        name: 'search',
        async go(page) {
            await searchFor(page, 'pier');
            await page.locator('.found mark').first().waitFor();
        },
    },
    {
        name: 'search-found-nothing',
        alike: true,
        async go(page) {
            await searchFor(page, 'submarine');
            await page.getByText('0 messages found').waitFor();
        },
    },
    {
        name: 'search-filter',
        alike: true,
        async go(page) {
            await searchFor(page, 'pier');
            await press(page, 'In all chats');
            await page.getByRole('option', { name: 'Harbour' }).waitFor();
        },
    },
    {
        name: 'channels',
        alike: true,
        go: onPage('Browse', '.channel-entry'),
    },
    {
        name: 'chat',
        go: inChat('harbour', (page) =>
            page.locator('.called mark', { hasText: `@${NAME}` }).waitFor(),
        ),
    },
    { name: 'chat-direct', alike: true, go: inChat('ben') },
    {
        name: 'files',
        go: inChat('ben', async (page) => {
            await page.locator('.media-cell img').nth(1).waitFor();
            await page.locator('.thread input[type=file]').setInputFiles({
                name: 'notes.txt',
                mimeType: 'text/plain',
                buffer: Buffer.from('notes'),
            });
            await page.locator('.tray-file').waitFor();
        }),
    },
    {
        name: 'files-picture',
        go: inChat('ben', async (page) => {
            await page.locator('.media-cell').first().click();
            await page.locator('.viewer img[src]').waitFor();
        }),
    },
    {
        name: 'files-all',
        alike: true,
        go: inChat('ben', async (page) => {
            await press(page, 'User profile');
            await press(page, 'Photos and files');
            await page.getByText('3 files').waitFor();
        }),
    },
    { name: 'chat-long-name', alike: true, go: inChat('greta') },
    { name: 'chat-long-title', alike: true, go: inChat('long') },
    { name: 'chat-right-to-left', alike: true, go: inChat('fatima') },
    { name: 'chat-empty', alike: true, go: inChat('quiet') },
    { name: 'chat-unread', alike: true, go: inChat('alarms') },
    {
        name: 'message-formatting',
        go: inChat('lunch', async (page) => {
            await page.locator('.hljs-keyword').first().waitFor();
            await messageBox(page).fill('@nobody');
            await press(page.locator('.thread .composer'), 'Send');
            await page.locator('.mention-hint').waitFor();
        }),
    },
    {
        name: 'profile-card',
        go: inChat('harbour', async (page) => {
            await page.locator('.author', { hasText: 'Ben Okafor' }).last().click();
            await page.getByRole('dialog').getByText('Heads down until 3').waitFor();
        }),
    },
    { name: 'message-tools', alike: true, go: inChat('harbour', ofMessage('Shall we ship')) },
    { name: 'message-menu', go: inChat('harbour', ofMessage('Nice catch', '')) },
    {
        name: 'message-seen',
        alike: true,
        go: inChat('harbour', ofMessage('Nice catch', 'Read receipts')),
    },
    {
        name: 'message-forward',
        alike: true,
        go: inChat('harbour', ofMessage('Nice catch', 'Forward')),
    },
    {
        name: 'message-report',
        alike: true,
        go: inChat('harbour', ofMessage('I can test', 'Report')),
    },
    {
        name: 'message-edit',
        alike: true,
        go: inChat('harbour', async (page) => {
            await ofMessage('Nice catch', '')(page);
            await page.getByRole('menuitem', { name: 'Edit' }).click();
        }),
    },
    {
        name: 'message-delete',
        alike: true,
        go: inChat('harbour', ofMessage('Nice catch', 'Delete')),
    },
    {
        name: 'emoji',
        go: inChat('harbour', async (page) => {
            await press(page.locator('.thread .composer'), 'Emoji');
            await page.locator('.emoji-group [aria-label="grinning face"]').waitFor();
        }),
    },
    {
        name: 'emoji-proposed',
        alike: true,
        go: inChat('harbour', async (page) => {
            await messageBox(page).pressSequentially(':smi');
            await page.getByRole('option', { name: ':smile:' }).waitFor();
        }),
    },
    {
        name: 'thread',
        go: inChat('harbour', async (page) => {
            await press(page, '4 replies');
            await page.locator('.replies .msg').nth(4).waitFor();
        }),
    },
    { name: 'details-group', go: inChat('harbour', opens('Members', '.panel .member')) },
    { name: 'webhook', alike: true, go: inDetails('Add a webhook') },
    { name: 'banned-users', alike: true, go: inDetails('Banned users') },
    {
        name: 'details-person',
        alike: true,
        go: inChat('ben', opens('User profile', '.details-head')),
    },
    { name: 'chat-menu', alike: true, go: inChat('harbour', ofChat()) },
    { name: 'chat-mute', alike: true, go: inChat('harbour', ofChat('Mute')) },
    { name: 'chat-pins', alike: true, go: inChat('harbour', ofChat('Pinned messages')) },
    { name: 'inbox', go: onPage('Inbox', '.inbox-card .msg') },
    {
        name: 'inbox-reply',
        alike: true,
        async go(page) {
            await onPage('Inbox', '.inbox-card .msg')(page);
            await press(page.locator('.inbox-card').first(), 'Reply');
            await messageBox(page, '.inbox').waitFor();
        },
    },
    {
        name: 'inbox-recent',
        alike: true,
        async go(page) {
            await onPage('Inbox', '.tabs')(page);
            await press(page.locator('.tabs'), 'Recent');
            await page.locator('.message-entry').first().waitFor();
        },
    },
    {
        name: 'later',
        go: inChat('ben', async (page, stage) => {
            await messageBox(page).fill('About the ~~Monday~~ **Tuesday** ferry');
            if (page.viewportSize().width < PHONE_PX) await page.goBack();
            const me = stage.pages.cluster.user(stage.me);
            const at = Date.UTC(2090, 0, 2, 9);
            await me.ask('timer.remind', { id: 'due', at: 0, text: 'Renew the mooring permit' });
            await me.ask('timer.remind', { id: 'next', at, text: 'Order new charts' });
            await openPage(page, 'Later');
            await page.getByRole('button', { name: 'Snooze' }).waitFor();
            await page.getByRole('button', { name: 'Remove from saved' }).first().waitFor();
        }),
    },
    { name: 'main-menu', alike: true, go: (page) => page.locator('button.org').click() },
    {
        name: 'new-section',
        alike: true,
        async go(page) {
            await page.locator('button.org').click();
            await page.getByRole('menuitem', { name: 'Create a section' }).click();
            await page.getByRole('textbox', { name: 'Section name' }).waitFor();
        },
    },
    { name: 'new-chat', alike: true, go: opens('New chat', 'dialog[open]') },
    {
        name: 'new-group',
        async go(page) {
            await press(page, 'New chat');
            await page.getByText('Channel', { exact: true }).click();
            await page.locator('input[name=people]').fill('an');
        },
    },
    { name: 'settings', alike: true, go: inSettings('') },
    { name: 'settings-profile', go: inSettings('Profile') },
    { name: 'settings-notifications', alike: true, go: inSettings('Notifications') },
    { name: 'settings-appearance', alike: true, go: inSettings('Appearance') },
    { name: 'settings-language', alike: true, go: inSettings('Language') },
    {
        name: 'shortcuts',
        alike: true,
        go: (page) => page.getByRole('button', { name: 'New chat' }).press('?'),
    },
    { name: 'settings-devices', alike: true, go: inSettings('Devices') },
    { name: 'settings-encryption', alike: true, out: true, go: withKeys() },
    {
        name: 'recovery-key',
        alike: true,
        out: true,
        go: withKeys(async (page) => {
            await press(page, 'Set up');
            await page.locator('.recovery-key').waitFor();
        }),
    },
    { name: 'settings-password', alike: true, go: inSettings('Login and password') },
    {
        name: 'settings-two-factor',
        alike: true,
        async go(page) {
            await inSettings('Two-factor authentication')(page);
            await press(page, 'Set up an authenticator app');
            await page.getByRole('img', { name: 'QR code' }).waitFor();
        },
    },
    { name: 'settings-connect-phone', alike: true, go: inSettings('Connect a phone') },
    { name: 'settings-set-up-device', alike: true, go: inSettings('Set up this device') },
    { name: 'settings-passkeys', alike: true, go: inSettings('Passkeys') },
    { name: 'people', go: onPage('People', '.directory li') },
    { name: 'settings-organization', alike: true, go: inMainMenu('Organization') },
    { name: 'settings-invite', go: inMainMenu('Invite people') },
    { name: 'admin-people', go: inConsole('People') },
    ...['Invitations', 'Channels', 'Integrations', 'Reports', 'Settings', 'Audit log'].map(
        (tab) => ({
            name: `admin-${tab.split(' ')[0].toLowerCase()}`,
            alike: true,
            go: inConsole(tab),
        }),
    ),
    {
        name: 'notifications',
        alike: true,
        go: (page) => page.getByRole('button', { name: /^Notifications/ }).click(),
    },
    {
        name: 'offline',
        alike: true,
        go: inChat('ben', async (page) => {
            await page.context().setOffline(true);
            await page.locator('.dot:not(.online)').waitFor({ state: 'attached' });
            await messageBox(page).fill('Does this arrive?');
            await press(page.locator('.thread .composer'), 'Send');
            await page.locator('.tick.sending').waitFor();
        }),
    },
    {
        name: 'call',
        go: inChat('ben', async (page) => {
            await press(page, 'Call');
            await page.getByRole('menuitem', { name: 'Call', exact: true }).click();
            await page.getByText('Ringing').waitFor();
        }),
    },
    {
        name: 'call-group',
        alike: true,
        go: inChat('harbour', async (page) => {
            await press(page, 'Call');
            await page.getByRole('menuitem', { name: 'Start video call' }).click();
            await page.getByText('No one else is here yet.').waitFor();
        }),
    },
    { name: 'sign-out', alike: true, go: inSettings('Log out') },
];
