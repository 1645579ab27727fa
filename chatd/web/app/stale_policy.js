/* stale_policy.js -- asks for a reload when the page's Content Security Policy is out of date.
 *
 * A page keeps the policy that it was loaded with, which does not list a bucket or a front-end that
 * the operator has added since. */

import { t } from '../i18n/i18n.js';
import { toast } from '../ui/dialogs.js';

const CHECK_MS = 10000; // The shortest time between two checks.

/** @param {string | null} policy */
const connectSources = (policy) => /connect-src [^;]*/.exec(policy ?? '')?.[0];

export function watchPolicy() {
    let checkedAt = -Infinity;
    document.addEventListener('securitypolicyviolation', async ({ originalPolicy }) => {
        const loaded = connectSources(originalPolicy);
        if (!loaded || performance.now() - checkedAt < CHECK_MS) return;
        checkedAt = performance.now();
        fetch('/').catch(() => {}); // This makes sw.js update its copy.
        const reply = await fetch('/frame.html', { method: 'HEAD' }).catch(() => null);
        if (reply?.ok && connectSources(reply.headers.get('content-security-policy')) !== loaded)
            toast(t('The server\u2019s settings have changed. Reload the page.'));
    });
}
