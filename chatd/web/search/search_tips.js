/* search_tips.js -- the dialog that explains the search syntax. */

import { t } from '../i18n/i18n.js';
import { sheet } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';

const tips = () => [
    ['"next week"', t('An exact phrase')],
    ['lake OR river', t('Either word, phrase or filter')],
    ['-rain\n-from:me', t('Exclude a word, phrase or filter')],
    ['from:alice', t('Messages from a person')],
    ['in:general', t('Messages in a channel, or in your direct messages with a person')],
    ['has:link\nhas:file\nhas:image', t('Messages with a link, a file or an image')],
    [
        'before:2026\nafter:2026-03\non:2026-03-17',
        t('Before, after or during a year, month or day'),
    ],
];

/** @param {string} example */
const exampleLine = (example) => h('div', {}, h('kbd', { dir: 'ltr' }, example));

export function searchTipsDialog() {
    const rows = tips().map(([examples, text]) =>
        h('div', {}, h('dt', {}, ...examples.split('\n').map(exampleLine)), h('dd', {}, text)),
    );
    return sheet(t('Search tips'), h('dl.keys', {}, ...rows));
}
