/* lock_mark.js -- the lock that marks an encrypted chat. */

import { t } from '../i18n/i18n.js';
import { h, icon } from '../ui/dom.js';

/** @returns {HTMLElement} */
export function lockMark(shown = false) {
    const label = t('End-to-end encrypted');
    const attributes = { role: 'img', 'aria-label': label, title: label, hidden: !shown };
    return h('span.lock-mark', attributes, icon('lock'));
}
