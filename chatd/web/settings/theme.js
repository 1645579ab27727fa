/* theme.js -- light or dark: as the device is, or as the person chose for this browser. */

import { t } from '../i18n/i18n.js';
import { h } from '../ui/dom.js';

/** Show the page so. @param {string | null} theme - light, dark; null: as the device */
export function applyTheme(theme) {
    const { dataset } = document.documentElement;
    if (theme === null) delete dataset.theme;
    else dataset.theme = theme;
}

/** Among the settings. @param {import('../auth/login.js').Login} login @param {import('./preferences.js').Show} show */
export function appearance(login, show) {
    /** @param {'light' | 'dark' | null} theme @param {string} label */
    const choice = (theme, label) => {
        const choose = () => {
            login.theme = theme;
            applyTheme(theme);
        };
        const checked = login.theme === theme;
        const input = h('input', { type: 'radio', name: 'theme', checked, onchange: choose });
        return h('label.choice', {}, input, h('span', {}, label));
    };
    const choices = h(
        'div.choices',
        { role: 'radiogroup', 'aria-label': t('Theme') },
        choice(null, t('Automatic')),
        choice('light', t('Light')),
        choice('dark', t('Dark')),
    );
    show(t('Appearance'), choices);
}
