/* user_groups.js -- suggests user groups such as @oncall, and finds out whom a mention of them missed.
 *
 * It is loaded at the first @. The whole list is fetched, so the server does not learn what is typed. */

import { html } from 'lit-html';

import { byName } from '../../js/base/mentions.js';
import { namedLike, plain } from '../../js/base/words.js';
import { t, tn } from '../i18n/i18n.js';
import { glyph } from '../ui/kit.js';

/** @typedef {{handle: string, about: string, count: number, sync?: string, oidc?: boolean}} UserGroup */

const FRESH_MS = 60000;
const RETRY_MS = 2000;
const SUGGESTED_MAX = 5;

export class UserGroups {
    /** @type {UserGroup[] | undefined} */
    list;
    /** @type {import('../../js/base/mentions.js').Lookup<string[]>} */
    entries = byName([]);
    staleAt = 0;

    /** @param {import('./composer.js').Composer} composer */
    constructor(composer) {
        this.composer = composer;
        this.client = composer.app.client;
    }

    refresh() {
        if (performance.now() >= this.staleAt) this.loading = this.load();
        return this.loading;
    }

    async load() {
        this.staleAt = Infinity;
        /** @type {{groups?: UserGroup[]}} */
        const { groups } = await this.client.session.request('usergroups', {}).catch(() => ({}));
        this.staleAt = performance.now() + (groups ? FRESH_MS : RETRY_MS);
        if (!groups) return;
        this.list = groups;
        this.entries = byName(groups.map(({ handle }) => [handle, `@group:${handle}`]));
        this.composer.area.editor?.refresh();
        if (groups.length > 0 && this.composer.completion.word) this.composer.completion.update();
    }

    /**
     * Returns the entry of `ment` that a name means. A user who has taken a group's handle as their
     * name is meant only if they were picked.
     * @param {string} name @param {Map<string, string>} chosen - the names of the picked users
     */
    lookup(name, chosen) {
        const found = this.entries(name);
        return found && ![...chosen.values()].includes(name) ? found : undefined;
    }

    /** Adds the matching groups after the users, and an exact match before them.
     * @param {string} wanted @param {import('./autocomplete.js').Proposal[]} proposals */
    suggest(wanted, proposals) {
        const matches = (this.list ?? []).filter(({ handle }) => namedLike(handle, wanted));
        const exact = matches.find(({ handle }) => plain(handle) === plain(wanted));
        const others = matches.filter((group) => group !== exact).slice(0, SUGGESTED_MAX);
        proposals.push(...others.map(proposal));
        if (exact) proposals.unshift(proposal(exact));
    }

    /**
     * Adds to `missed` whom the groups in its `ment` do not reach.
     * @param {string} c @param {number} th
     * @param {import('./mentions.js').Missed} missed
     * @param {string[]} unknown - the typed names that the composer did not know
     */
    async explain(c, th, missed, unknown) {
        const { ment = [] } = missed;
        /** @type {{groups: string[], users: string[], outside: string[], skipped: string[], others: number}} */
        const { groups, users, outside, skipped, others } = await this.client.session.request(
            'usergroup.reach',
            { c, th: th || undefined, ment },
        );
        const exists = byName(groups.map((handle) => [handle, true]));
        const asked = ment.filter((entry) => entry.startsWith('@group:'));
        const typed = new Set([...unknown, ...asked.map((entry) => entry.replace('group:', ''))]);
        missed.unknown = [...typed].filter((name) => !exists(name.slice(1)));
        missed.outsiders = [...new Set([...missed.outsiders, ...outside])];
        const mention = groups.map((handle) => `\u2068@${handle}\u2069`).join(', ');
        const n = skipped.length + others;
        if (groups.length > 0 && users.length === 0)
            missed.note = t('{mention} did not notify anyone.', { mention });
        else if (n > 0)
            missed.note = t('Other members of {mention} who were not notified: {n}', {
                mention,
                n,
            });
    }
}

/** @param {UserGroup} group */
function proposal({ handle, about, count }) {
    const details = [tn('{n} member', '{n} members', count), about].filter(Boolean);
    return {
        text: `@${handle}`,
        label: html`<span class="emoji-sign">${glyph('people')}</span
            ><span dir="auto">@${handle}</span
            ><span class="quiet-text" dir="auto">${details.join(' \u00b7 ')}</span>`,
    };
}
