/* stale_policy.js -- reloads the page when its Content Security Policy lacks the server's bucket.
 *
 * A page keeps the policy that it was loaded with, and sw.js keeps a copy of the page. If the operator
 * adds a bucket, both must be replaced, or files would stop working. */

import { Store, storageOf } from '../../js/storage/store.js';
import { t } from '../i18n/i18n.js';
import { toast } from '../ui/dialogs.js';

const RECHECK_MS = 10000; // After a blocked request, others are ignored for this long.
const PAUSE_MS = 250;
const TRIES_MAX = 8;
const RELOAD_MS = 60000; // Front-ends behind one name may disagree while they are being restarted.

/** The bucket is the only host in `media-src`. @param {string | null | undefined} policy */
const mediaSources = (policy) => /media-src [^;]*/.exec(policy ?? '')?.[0];

/** With `reload`, sw.js replaces its copy first. @param {RequestCache} cache */
async function fetchSources(cache) {
    const reply = await fetch(location.pathname, { cache }).catch(() => null);
    return mediaSources(reply?.ok ? reply.headers.get('content-security-policy') : null);
}

/** Drafts and unsent messages survive a reload, but these do not. @param {import('./app.js').App} app */
const isBusy = ({ calls, meet, thread, replies }) =>
    calls.busy ||
    (meet.meeting !== null && !meet.meeting.over) ||
    document.querySelector('dialog[open]') !== null ||
    [thread.composer, replies.composer].some(
        ({ tray, recorder, edited }) => tray.files.length > 0 || recorder.active || edited,
    );

/** @param {import('./app.js').App} app */
export function watchPolicy(app) {
    const { client } = app;
    const { session } = client;
    const tab = new Store(storageOf(window, 'sessionStorage'));
    const loaded = fetchSources('default');
    let retry = 0;
    /** @param {string | undefined} own */
    const check = async (own, tries = 0) => {
        if (!own) return; // Another web server has sent the page, with a policy of its own.
        const current = await fetchSources('reload');
        clearTimeout(retry);
        // The client may have failed over while the page's own front-end restarts.
        if (!current && tries < TRIES_MAX)
            retry = setTimeout(check, PAUSE_MS * 2 ** tries, own, tries + 1);
        if (!current || own === current) return;
        if (isBusy(app) || Date.now() - tab.get('policy reload', 0) < RELOAD_MS) {
            toast(t('The server\u2019s settings have changed. Reload the page.'));
            return;
        }
        tab.set('policy reload', Date.now());
        location.reload();
    };
    let online = false;
    // Without a service worker, the page has only just come from the server.
    let fresh = !navigator.serviceWorker?.controller;
    client.subscribe(() => {
        if (session.online === online) return;
        online = session.online;
        if (online && !fresh) loaded.then((own) => check(own));
        fresh = false;
    });
    let blockedAt = -Infinity;
    document.addEventListener('securitypolicyviolation', ({ originalPolicy }) => {
        if (performance.now() - blockedAt < RECHECK_MS) return;
        blockedAt = performance.now();
        check(mediaSources(originalPolicy));
    });
}
