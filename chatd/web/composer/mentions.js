/* mentions.js -- whom one can mention where one writes: proposals for `@an`, and what was chosen.
 *
 * Members whose names are known are found here. For others the server is asked, when somebody has
 * stopped typing for a moment. */

import { isAccount } from '../../js/base/ids.js';
import { mentionsAll, mentionsIn, namedLike } from '../../js/base/mentions.js';
import { plain } from '../../js/base/words.js';
import { t } from '../i18n/i18n.js';
import { avatar } from '../ui/avatar.js';
import { h, icon } from '../ui/dom.js';

/** @import { Member } from '../../js/base/types.js' */
/** @import { Proposal } from './autocomplete.js' */

const PAUSE_MS = 200; // After the last key.
const PROPOSED_MAX = 8;
const LOADED_MAX = 200; // Members of a larger group are not all asked for their names.
const ALL_MAX = 100; // The server's: in larger groups only those who run them mention all.
const FOUND_MAX = 20; // Some may be no members.

/** @typedef {import('../../js/chats/conversation.js').Conversation} Conversation */

/** @param {{members?: Member[] | null}} conversation */
const userIdsOf = ({ members }) => (members ?? []).map(({ u }) => u);

export class Mentions {
    /** @param {import('./composer.js').Composer} composer */
    constructor(composer) {
        this.composer = composer;
        /** @type {WeakMap<Conversation, Map<string, string>>} Whom one chose, and their names. */
        this.chosen = new WeakMap();
        this.timer = 0;
        this.nobody = ''; // Is called so, or longer.
        /** @type {import('./autocomplete.js').Source} */
        this.source = {
            pattern: /(?<![\w.+-])[@＠]((?:[^\s@＠](?:[^@＠\n]*[^\s@＠])?)?)$/,
            find: (wanted, show) => this.find(wanted, show),
        };
    }

    /** @returns {import('../../js/client.js').Client} */
    get client() {
        return this.composer.app.client;
    }

    /** @param {Conversation} one */
    chosenIn(one) {
        const chosen = this.chosen.get(one) ?? new Map();
        this.chosen.set(one, chosen);
        return chosen;
    }

    /** As far as it is known: nobody is asked for it. @param {Conversation} one @param {string} user */
    nameOf(one, user) {
        return this.chosenIn(one).get(user) ?? this.client.people.known.get(user)?.name ?? user;
    }

    /** Whether one may mention everybody at once. @param {Conversation} one */
    mayAll(one) {
        const few = (one.members ?? []).length <= ALL_MAX;
        return this.client.feat.has('ment') && this.composer.th === 0 && (few || one.manages);
    }

    /**
     * What a message says beside its text.
     * @param {Conversation} one
     * @param {string} text
     * @returns {{mentions: string[], ment?: string[]}}
     */
    read(one, text) {
        const chosen = this.chosenIn(one);
        const users = new Set([...userIdsOf(one), ...chosen.keys()]);
        const mentions = mentionsIn(text, [...users], (user) => this.nameOf(one, user), chosen);
        return mentionsAll(text) && !one.direct && this.mayAll(one)
            ? { mentions, ment: ['@all'] }
            : { mentions };
    }

    /** The message was sent. @param {Conversation} one */
    sent(one) {
        this.chosen.delete(one);
    }

    // ---- Proposals -------------------------------------------------------------------------

    /** @param {string} wanted @param {import('./autocomplete.js').Show} show */
    find(wanted, show) {
        const { one } = this.composer;
        clearTimeout(this.timer);
        if (!one || one.direct || (this.nobody !== '' && wanted.startsWith(this.nobody))) {
            show([]);
            return;
        }
        this.nobody = '';
        const known = this.known(one, wanted);
        this.tell(one, wanted, known, show);
        if (known.length === PROPOSED_MAX) return;
        const ask = async () => {
            const more = await this.ask(one, wanted).catch(() => null); // The next key asks again.
            const users = [...new Set([...known, ...(more ?? [])])].slice(0, PROPOSED_MAX);
            if (users.length > known.length) this.tell(one, wanted, users, show);
            else if (more && users.length === 0) this.nobody = wanted;
        };
        this.timer = setTimeout(ask, PAUSE_MS);
    }

    /**
     * @param {Conversation} one
     * @param {string} wanted
     * @param {string[]} users
     * @param {import('./autocomplete.js').Show} show
     */
    tell(one, wanted, users, show) {
        const all = this.mayAll(one) && namedLike(`all ${t('everyone in this chat')}`, wanted);
        /** @type {Proposal[]} */
        const proposals = users.map((user) => this.proposal(one, user));
        const sign = h('span.emoji-sign', {}, icon('people'));
        const everybody = [sign, h('span', {}, '@all'), about(t('everyone in this chat'))];
        if (all) proposals.push({ text: '@all', label: everybody });
        // Who has typed all of it wants to go on, and Enter sends.
        const [first, second] = proposals;
        show(!second && first && plain(first.text) === plain(`@${wanted}`) ? [] : proposals);
    }

    /** @param {Conversation} one @param {string} user */
    proposal(one, user) {
        const name = this.nameOf(one, user);
        const label = [
            avatar({ ...this.client.people.face(user), name }),
            h('span', { dir: 'auto' }, name),
            user === name || isAccount(user) ? '' : about(user),
        ];
        return { text: `@${name}`, label, chosen: () => this.chosenIn(one).set(user, name) };
    }

    /**
     * Members who are known to be called so; who spoke last comes first.
     * @param {Conversation} one
     * @param {string} wanted
     */
    known(one, wanted) {
        const { me } = this.client;
        const spoke = new Map(one.chat.events.map(({ u, s }) => [u, s]));
        const found = userIdsOf(one).filter(
            (user) => user !== me && namedLike(`${this.nameOf(one, user)} ${user}`, wanted),
        );
        found.sort((a, b) => (spoke.get(b) ?? 0) - (spoke.get(a) ?? 0));
        return found.slice(0, PROPOSED_MAX);
    }

    /**
     * Those whose names are not known here.
     * @param {Conversation} one
     * @param {string} wanted
     * @returns {Promise<string[]>}
     */
    async ask(one, wanted) {
        const { me, feat, people } = this.client;
        const members = userIdsOf(one);
        if (members.length <= LOADED_MAX) {
            await people.load(members);
            return this.known(one, wanted);
        }
        if (wanted === '' || !feat.has('user.find')) return [];
        const found = (await people.find(wanted, FOUND_MAX)).filter(({ user }) => user !== me);
        const member = await Promise.all(found.map(({ user }) => one.hasMember(user)));
        const users = found.filter((_, at) => member[at]);
        await people.load(users.map(({ user }) => user));
        return users.map(({ user }) => user);
    }
}

/** @param {string} text */
const about = (text) => h('span.quiet-text', { dir: 'auto' }, text);
