/* console_owned.js -- what users own, for the dialog that deactivates them: channels and integrations. */

import { adoptIntegration, adoptLabel, findIntegrations, glyph, html } from './console_kit.js';
import { linkAction, memberRow, nothing, t } from './console_kit.js';
import { placeName } from './console_parts.js';

const OWNERS_MAX = 100; // In one request.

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

/**
 * Resolves to a template that lists the users' integrations, and offers to take each one over.
 * @param {import('../../js/client.js').Client} client
 * @param {string[]} users
 * @returns {Promise<(draw: () => void) => unknown>}
 */
export async function ownedIntegrations(client, users) {
    /** @type {Awaited<ReturnType<typeof findIntegrations>>} */
    let owned = [];
    for (let i = 0; i < users.length; i += OWNERS_MAX) {
        const owners = users.slice(i, i + OWNERS_MAX);
        owned.push(
            ...(await findIntegrations(client, ['incoming', 'command', 'outgoing', 'bot'], {
                owners,
            })),
        );
    }
    /** @param {(typeof owned)[0]} integration @param {() => void} draw */
    const row = (integration, draw) => {
        const { name, kind, c, title, suspended, adoptable } = integration;
        const adopt = async () => {
            if (!(await adoptIntegration(client, integration))) return;
            owned = owned.filter((other) => other !== integration);
            draw();
        };
        const label = adoptLabel(kind === 'incoming', suspended);
        const outcome =
            kind === 'incoming' && !suspended
                ? t('Keeps working. They may still know its URL.')
                : t('Will not work until an administrator takes ownership.');
        return memberRow(
            glyph('link'),
            kind === 'command' ? `/${name}` : name,
            [c && placeName(client, c, title), outcome],
            adoptable ? linkAction(label, adopt, `${label}: ${name}`) : nothing,
        );
    };
    return (draw) =>
        owned.length === 0
            ? nothing
            : html`<p>${t('They own these integrations:')}</p>
                  <ul class="members">
                      ${owned.map((integration) => row(integration, draw))}
                  </ul>`;
}
