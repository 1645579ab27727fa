/* frame.js -- the client in a frame of somebody else's page, where element.js puts it.
 *
 * The page around gives the token, and that alone decides who is here: no log-in of this browser is
 * read, used or changed. What is to be shown, and in which theme, comes from there, too. We say there
 * {parley: 'token'}, when we need one, and {parley: 'unread', count}; chatd's `frame` says which pages
 * may be around us, so it need not be judged here. */

import { isChat, userOfToken } from '../../js/base/ids.js';
import { Client } from '../../js/client.js';
import { watchNetwork } from '../../js/connection/network.js';
import { inherit, takeDevice } from '../../js/device.js';
import { Store, storageOf } from '../../js/storage/store.js';
import { agentOf } from '../auth/user_agent.js';
import { loadLanguage } from '../i18n/i18n.js';
import { validate } from '../messages/validate.js';
import { applyTheme } from '../settings/theme.js';
import { scriptUrl } from '../ui/trusted_types.js';
import { App } from './app.js';
import { useWorker } from './engine_proxy.js';
import { watchPolicy } from './stale_policy.js';

/** @param {object} what */
const tell = (what) => window.parent.postMessage(what, '*'); // Nothing that others may not know.

/* Back and Escape stay inside: the browser's history is that of the page around. */
class FramedApp extends App {
    /** @param {Client} client @param {string | null} home - the chat that it is for; null: all */
    constructor(client, home) {
        super(client, { chat: null, login: null, signOut: null });
        const focus = this.thread.focus.bind(this.thread);
        this.thread.focus = () => document.hasFocus() && focus(); // Somebody may write elsewhere.
        this.settle(home);
    }

    /** @param {string | null} home */
    settle(home) {
        this.home = home;
        document.documentElement.classList.toggle('alone', home !== null);
        this.show(home);
    }

    close() {
        this.show(this.home);
    }
}

/** @param {string} own - the address of this page's front-end */
export async function showFramed(own) {
    /** @type {FramedApp | null} */
    let app = null;
    /** @type {(tok: string) => void} */
    let given;
    /** What the page around says: {parley: 'show', chat, theme, language}, {parley: 'token', token}. */
    let shown = { chat: null, theme: null, language: null };
    window.addEventListener('message', ({ source, data }) => {
        if (source !== window.parent || !data) return;
        if (data.parley === 'token') given?.(String(data.token));
        if (data.parley !== 'show') return;
        const { chat } = shown;
        shown = data;
        applyTheme(['light', 'dark'].includes(data.theme) ? data.theme : null);
        if (app && data.chat !== chat) app.settle(wanted());
    });
    const wanted = () => (isChat(shown.chat ?? '') ? shown.chat : null);
    /** @returns {Promise<string>} */
    const askToken = () =>
        new Promise((resolve) => {
            given = resolve;
            tell({ parley: 'token' });
        });

    const tok = await askToken();
    await loadLanguage(shown.language);
    const user = userOfToken(tok) ?? '';
    /** @param {'localStorage' | 'sessionStorage'} name */
    const of = (name) => new Store(storageOf(window, name), 'parley frame/').under(user);
    const store = of('localStorage');
    const dev = await takeDevice(store, of('sessionStorage'), window);
    const identity = { user, tok, dev, ua: agentOf(navigator.userAgent) };
    const client = new Client(identity, own, store, null, validate);
    useWorker(client, `parley frame keys ${user}`); // It is a device of its own.
    watchNetwork(client.session, window, scriptUrl(TICKER));
    let doubted = false; // The last token was refused.
    client.subscribe(async (/** @type {string} */ what) => {
        const { online, state, why } = client.session;
        if (online) doubted = false;
        const ended = state === 'over' && why === 'token' && !doubted;
        if (what !== 'expiring' && !(what === 'state' && ended)) return;
        doubted = ended;
        client.session.renew(await askToken());
    });
    app = new FramedApp(client, wanted());
    client.subscribe((/** @type {string} */ what) => {
        if (what === 'inbox') tell({ parley: 'unread', count: client.inbox.unread(client.now()) });
    });
    client.start();
    client.encryption.start();
    watchPolicy(app);
    inherit(client, navigator.locks);
}
