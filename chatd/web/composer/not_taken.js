/* not_taken.js -- explains why a message could not be queued for sending. */

import { t } from '../i18n/i18n.js';

/** Why the outbox did not take a message. @param {string} why */
export function notTaken(why) {
    if (why === 'gone')
        return t('This message cannot be changed here. It may be waiting in another tab.');
    return why === 'full'
        ? t('Too many messages are waiting to be sent. Try again once you are connected.')
        : t('There is not enough browser storage to save this message until it is sent.');
}
