/* console_owned.js -- warns that deactivating users leaves their channels without an owner. */

import { html, t } from './console_kit.js';

/**
 * Resolves to the paragraphs of the warning, if any.
 * @param {import('../../js/client.js').Client} client
 * @param {string[]} users
 */
export async function ownerWarning({ session }, users) {
    const titles = [];
    let [hidden, more] = [0, false];
    for (const user of users) {
        const owned = await session.request('user.owned', { user });
        titles.push(...owned.titles);
        hidden += owned.hidden;
        more ||= owned.more;
    }
    const names =
        titles
            .sort()
            .map((title) => `#${title}`)
            .join(', ') + (more ? ', \u2026' : '');
    const texts = [
        titles.length > 0 &&
            t(
                'These channels will need a new owner: {names}. Choose one afterward under Channels, or in the member list of a private channel.',
                { names },
            ),
        hidden > 0 &&
            t(
                'Private channels that you cannot see will need a new owner ({n}). Their admins or an operator can choose one.',
                { n: hidden },
            ),
    ];
    return texts.filter(Boolean).map((text) => html`<p>${text}</p>`);
}
