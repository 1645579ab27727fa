/* connection_status.js -- one quiet line: what is wrong with the connection, and whose fault it is. */

import { t } from '../i18n/i18n.js';
import { h, setText } from '../ui/dom.js';

/** '' when nothing is wrong. @param {import('../../js/connection/session.js').Session} session */
export function troubleText({ trouble }) {
    if (trouble === 'offline') return t('You are offline.');
    if (trouble === 'busy') return t('The server is busy.');
    return trouble && t('Cannot reach the server.');
}

/* Above the list, where the state alone tells that this computer is offline. */
export class TroubleLine {
    /** @param {import('../../js/connection/session.js').Session} session */
    constructor(session) {
        this.session = session;
        this.text = h('span', { role: 'status' });
        const hurry = () => session.hurry();
        this.retry = h('button.link', { type: 'button', onclick: hurry }, t('Retry'));
        this.root = h('div.trouble', { hidden: true }, this.text, this.retry);
    }

    draw() {
        const text = troubleText(this.session);
        setText(this.text, text);
        this.root.hidden = text === '' || this.session.trouble === 'offline';
        this.retry.hidden = this.session.state !== 'waiting';
    }
}
