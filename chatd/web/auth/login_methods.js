/* login_methods.js -- how one may log in here: a form or a button for each way that the server offers and
 * this page knows. */

import { t } from '../i18n/i18n.js';
import { h } from '../ui/dom.js';
import { post } from './api.js';
import { passwordForm } from './join.js';
import { passkeyForm } from './passkeys.js';
import { forgotForm } from './password_reset.js';

/** @typedef {{way: string}} Way One of /v1/ways. */
/** @typedef {(user: string) => void} Enter To be called once they are in. */

/* The browser goes to the company's identity provider, and comes back to this page. */
function companyButton() {
    const go = () => location.assign('/v1/oidc/login');
    return h('button.primary', { type: 'button', onclick: go }, t('Use single sign-on'));
}

/** @type {Map<string, (enter: Enter, way: Way) => HTMLElement | null>} null: not here. */
const SHOWN = new Map([
    ['oidc', companyButton],
    ['password', passwordForm],
    ['forgot', forgotForm],
    ['passkey', passkeyForm],
]);

/**
 * @param {Enter} enter
 * @returns {Promise<HTMLElement[]>}
 */
export async function waysIn(enter) {
    const told = await post('ways', {}).catch(() => null);
    /** @type {Way[]} */
    const ways = told?.ways ?? [{ way: 'password' }]; // An older front-end, or none that answers.
    return ways.flatMap((way) => SHOWN.get(way.way)?.(enter, way) ?? []);
}
