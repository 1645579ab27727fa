/* language.js -- the language of the page, among the settings: the browser's, or a chosen one. */

import { html } from 'lit-html';

import { LANGUAGES, t } from '../i18n/i18n.js';
import { form, hint, labeled } from '../ui/forms.js';

/** Also in English, for who cannot read the page. */
export const languageName = () => [...new Set([t('Language'), 'Language'])].join(' \u00b7 ');

/** @param {import('../auth/login.js').Login} login @param {import('../ui/kit.js').Show} show */
export function languages(login, show) {
    /** @param {[string, {name: string}]} language */
    const choice = ([code, { name }]) =>
        html`<option value=${code} lang=${code} ?selected=${login.language === code}>
            ${name}
        </option>`;
    const select = html`<select name="language">
        <option value="">${t('Automatic')}</option>
        ${Object.entries(LANGUAGES).map(choice)}
    </select>`;
    /** @param {Record<string, string>} fields */
    const save = ({ language }) => {
        login.language = language || null;
        location.reload();
    };
    const note = t(
        'Translations were made by a language model and have not been reviewed by native speakers.',
    );
    show(languageName(), () => form([labeled(t('Language'), select), hint(note)], t('Save'), save));
}
