/* connection_status.js -- one quiet line: what is wrong with the connection, and whose fault it is. */

import { html, nothing } from 'lit-html';

import { t } from '../i18n/i18n.js';

/** '' when nothing is wrong. @param {import('../../js/connection/session.js').Session} session */
export function troubleText({ trouble }) {
    if (trouble === 'offline') return t('You are offline.');
    if (trouble === 'busy') return t('The server is busy.');
    return trouble && t('Cannot reach the server.');
}

/**
 * Above the list, where the state alone tells that this computer is offline.
 * @param {import('../../js/connection/session.js').Session} session
 */
export function troubleLine(session) {
    const text = troubleText(session);
    const retry = html`<button type="button" class="link" @click=${() => session.hurry()}>
        ${t('Retry')}
    </button>`;
    return html`<div class="trouble" ?hidden=${text === '' || session.trouble === 'offline'}>
        <span role="status">${text}</span>${session.state === 'waiting' ? retry : nothing}
    </div>`;
}
