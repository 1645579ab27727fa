/* language.js -- the language of the page, among the settings: the browser's, or a chosen one. */

import { LANGUAGES, t } from '../i18n/i18n.js';
import { h } from '../ui/dom.js';

/** Also in English, for who cannot read the page. */
export const languageName = () => [...new Set([t('Language'), 'Language'])].join(' \u00b7 ');

/** @param {import('../auth/login.js').Login} login @param {import('./preferences.js').Show} show */
export function languages(login, show) {
    /** @param {[string, {name: string}]} language */
    const choice = ([code, { name }]) =>
        h('option', { value: code, lang: code, selected: login.language === code }, name);
    const select = h(
        'select',
        {},
        h('option', { value: '' }, t('Automatic')),
        ...Object.entries(LANGUAGES).map(choice),
    );
    const save = () => {
        login.language = select.value || null;
        location.reload();
    };
    const button = h('button.primary', { type: 'button', onclick: save }, t('Save'));
    const field = h('label.check', {}, h('span', {}, t('Language')), select);
    const note = t(
        'Translations were made by a language model and have not been reviewed by native speakers.',
    );
    show(languageName(), field, h('p.quiet-text', {}, note), h('div.buttons', {}, button));
}
