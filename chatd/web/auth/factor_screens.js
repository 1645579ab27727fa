/* factor_screens.js -- the entry points of second_factor.js, which is loaded on first use. */

import { html } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { loaded } from '../ui/dialogs.js';
import { card } from './steps.js';

/** @param {import('../ui/kit.js').Show} show */
export const secondFactorSettings = async (show) =>
    (await loaded(import('./second_factor.js')))?.secondFactorSettings(show);

/** @param {(() => unknown) | null} signOut */
export function secondFactorCard(signOut) {
    const place = document.createElement('div');
    const retry = html`<button type="button" class="primary" @click=${() => location.reload()}>
        ${t('Try again')}
    </button>`;
    import('./second_factor.js')
        .then(
            (screens) => screens.secondFactorCard(signOut),
            () => card(t('Two-factor authentication'), t('The connection was lost.'), retry),
        )
        .then((element) => place.append(element));
    return place;
}
