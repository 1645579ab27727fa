/* lock_mark.js -- the shield that marks an encrypted chat. A padlock marks a private channel. */

import { t } from '../i18n/i18n.js';
import { h, icon } from '../ui/dom.js';

/** @returns {HTMLElement} */
export function lockMark(shown = false) {
    const label = t('End-to-end encrypted');
    const attributes = { role: 'img', 'aria-label': label, title: label, hidden: !shown };
    return h('span.lock-mark', attributes, icon('shield'));
}
