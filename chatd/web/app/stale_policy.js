/* stale_policy.js -- reloads the page when its Content Security Policy is not the server's current one.
 *
 * A page keeps the policy that it was loaded with, and sw.js keeps a copy of the page. Both must be
 * replaced if the operator adds a bucket, or files would stop working. The same goes for a page that
 * may connect to any host, once encryption is allowed. */

import { Store, storageOf } from '../../js/storage/store.js';
import { usesEncryption } from '../encryption/key_status.js';
import { t } from '../i18n/i18n.js';
import { toast } from '../ui/dialogs.js';

const RECHECK_MS = 10000; // After a blocked request, others are ignored for this long.
const PAUSE_MS = 250;
const TRIES_MAX = 8;
const RELOAD_MS = 60000; // Front-ends behind one name may disagree while they are being restarted.

/** `media-src` has either the bucket or all hosts. @param {string | null | undefined} policy */
const mediaSources = (policy) => /media-src [^;]*/.exec(policy ?? '')?.[0];

/** @param {string | undefined} sources */
const allowsAnyHost = (sources) => sources?.includes(' http: https:') ?? false;

const PAGE = location.pathname;

/** With `reload`, sw.js replaces its copy first. @param {RequestCache} cache */
async function fetchSources(cache) {
    const reply = await fetch(PAGE, { cache }).catch(() => null);
    // A front-end that does not know the encryption policy yet says `no-store`.
    const undecided = cache === 'reload' && reply?.headers.get('cache-control') === 'no-store';
    if (!reply?.ok || undecided) return undefined;
    return mediaSources(reply.headers.get('content-security-policy'));
}

// A script cannot read its page's headers, so it asks again before the user can linger on the login form.
const loaded = fetchSources('default');

/** Drafts and unsent messages survive a reload, but these may not. @param {import('./app.js').App} app */
const isBusy = ({ calls, client, meet, thread, replies }) =>
    calls.busy ||
    client.drafts.unkept.size > 0 ||
    (meet.meeting !== null && !meet.meeting.over) ||
    document.querySelector('dialog[open]') !== null ||
    [thread.composer, replies.composer].some(
        ({ tray, recorder, draft }) => tray.files.length > 0 || recorder.active || !draft.isSaved,
    );

/** @param {import('./app.js').App} app */
export function watchPolicy(app) {
    const { client } = app;
    const { session } = client;
    const tab = new Store(storageOf(window, 'sessionStorage'));
    let retry = 0;
    /** @param {string | undefined} sources */
    const isUnsafe = (sources) => allowsAnyHost(sources) && usesEncryption(client);
    const reloadIfIdle = () => {
        if (isBusy(app) || Date.now() - tab.get('policy reload', 0) < RELOAD_MS) return false;
        tab.set('policy reload', Date.now());
        location.reload();
        return true;
    };
    /** @param {string | undefined} own */
    const check = async (own, tries = 0) => {
        if (!own) return; // Another web server has sent the page, with a policy of its own.
        const current = await fetchSources('reload');
        clearTimeout(retry);
        // The page's own front-end may be restarting, or may hear of a new policy after this client.
        if (!current || isUnsafe(current)) {
            if (tries < TRIES_MAX) retry = setTimeout(check, PAUSE_MS * 2 ** tries, own, tries + 1);
        } else if (own !== current && !reloadIfIdle()) {
            toast(t('The server\u2019s settings have changed. Reload the page.'));
            if (isUnsafe(own)) retry = setInterval(reloadIfIdle, RECHECK_MS);
        }
    };
    /** The encryption policy of the current connection, or null while offline. @type {unknown} */
    let known = null;
    // Without a service worker, the page has only just come from the server.
    let fresh = !navigator.serviceWorker?.controller;
    client.subscribe(() => {
        const policy = session.online ? client.encryption.policy : null;
        if (policy === known) return;
        const reconnected = !fresh && (known === null || known === 'unknown');
        [known, fresh] = [policy, false];
        if (!session.online) return;
        loaded.then((own) => (reconnected || isUnsafe(own) ? check(own) : undefined));
    });
    let blockedAt = -Infinity;
    document.addEventListener('securitypolicyviolation', ({ originalPolicy }) => {
        if (performance.now() - blockedAt < RECHECK_MS) return;
        blockedAt = performance.now();
        check(mediaSources(originalPolicy));
    });
}
