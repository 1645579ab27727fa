/* join_card.js -- the screens that an invitation opens: creating an account, and for the first
 * administrator also naming the organization and inviting the team. */

import { html, nothing, render } from 'lit-html';

import { photoPath } from '../../js/users/people.js';
import { t } from '../i18n/i18n.js';
import { busy } from '../ui/dialogs.js';
import { copyField } from '../ui/forms.js';
import { glyph } from '../ui/kit.js';
import { checkBytes, LOGIN_BYTES_MAX, NAME_BYTES_MAX } from '../ui/length_limit.js';
import { post } from './api.js';
import { channelTitles } from './channel_titles.js';
import { accessEnd, localLinkWarning } from './invite.js';
import { checkLength, LETTERS_MIN } from './password.js';

const TEAM_INVITATION = { uses: 100, days: 7 };

/**
 * @typedef {object} Invitation - as `/v1/invitation` returns it
 * @property {string} [by]
 * @property {string} [title] - of the first channel that it leads to
 * @property {{c: string, title?: string}[]} [channels]
 * @property {number} [guest_until]
 * @property {string} [org]
 * @property {string} [logo]
 * @property {boolean} [sample]
 * @property {boolean} [founder]
 */

export class JoinCard {
    root = Object.assign(document.createElement('div'), { className: 'cover' });
    error = '';
    /** The name that an existing user has too, while the card asks whether that is this person. */
    namesake = '';
    /** After an attempt, the user with this name may be the one that the attempt created. */
    attempted = false;
    hasProvider = false;

    /**
     * @param {Invitation} invitation
     * @param {{code: string}} secret - the code, and the key that makes retries safe
     * @param {(user: string | null) => void} enter - null: the person wants to log in instead
     */
    constructor(invitation, secret, enter) {
        this.invitation = invitation;
        this.secret = secret;
        this.enter = enter;
        this.draw();
        if (!invitation.founder) this.offerSingleSignOn();
    }

    async offerSingleSignOn() {
        /** @type {{ways: {way: string}[]} | null} */
        const offered = await post('ways', {}).catch(() => null);
        this.hasProvider = offered?.ways.some(({ way }) => way === 'oidc') === true;
        if (this.hasProvider) this.draw();
    }

    /** @param {Event} event */
    async useSingleSignOn({ currentTarget }) {
        const go = async () => {
            await post('oidc/prepare', { invitation: this.secret.code });
            this.enter(null); // The tab must forget the invitation before it comes back.
            location.assign('/v1/oidc/login?link=1');
        };
        await busy(/** @type {HTMLButtonElement} */ (currentTarget), go, (text) => {
            this.error = text;
            this.draw();
        });
    }

    draw() {
        const { founder, org, sample } = this.invitation;
        const end = accessEnd(this.invitation.guest_until);
        const joining = org ? t('Join {org}', { org }) : t('Welcome to Parley');
        const submit = founder ? t('Create organization') : t('Join');
        const logIn = this.namesake ? t('Yes, log in') : t('I already have an account');
        const singleSignOn = html`<button
            type="button"
            class="secondary"
            @click=${(/** @type {Event} */ event) => this.useSingleSignOn(event)}
        >
            ${t('Use single sign-on')}
        </button>`;
        this.show(
            founder ? t('Set up your organization') : joining,
            html`${sample ? html`<span class="tag">${t('Sample data')}</span>` : nothing}
                <p>${greeting(this.invitation)}</p>
                ${end ? html`<p class="quiet-text">${end}</p>` : nothing}
                <form class="fields" @submit=${(/** @type {Event} */ event) => this.submit(event)}>
                    ${this.fields()}
                    <div class="namesake" role="status">${this.question()}</div>
                    <button class=${this.namesake ? 'secondary' : 'primary'} type="submit">
                        ${this.namesake ? t('No, create a new account') : submit}
                    </button>
                    <p class="why" role="alert">${this.error}</p>
                </form>
                ${this.hasProvider ? singleSignOn : nothing}
                <button
                    type="button"
                    class=${this.namesake ? 'primary' : 'secondary'}
                    ?hidden=${founder}
                    @click=${() => this.enter(null)}
                >
                    ${logIn}
                </button>`,
        );
    }

    /** @param {string} title @param {unknown} body */
    show(title, body) {
        const logo = photoPath(this.invitation.logo);
        const mark = logo
            ? html`<img class="org-logo" alt="" src=${logo} />`
            : html`<span class="logo">${glyph('bubble')}</span>`;
        const card = html`<section class="card join" aria-label=${title}>
            ${mark}
            <h1>${title}</h1>
            ${body}
        </section>`;
        render(card, this.root);
    }

    fields() {
        const renamed = (/** @type {Event} */ event) => {
            checkBytes(NAME_BYTES_MAX)(event);
            this.namesake = '';
            this.draw();
        };
        const organization = html`<label class="field">
            <span>${t('Organization name')}</span>
            <input
                name="org"
                autocomplete="organization"
                required
                @input=${checkBytes(NAME_BYTES_MAX)}
            />
        </label>`;
        return html`${this.invitation.founder ? organization : nothing}
            <label class="field">
                <span>${t('Your name')}</span>
                <input name="name" autocomplete="name" required @input=${renamed} />
            </label>
            <label class="field">
                <span>${t('Username or email')}</span>
                <input
                    name="login"
                    autocomplete="username"
                    autocapitalize="off"
                    spellcheck="false"
                    required
                    @input=${checkBytes(LOGIN_BYTES_MAX)}
                />
            </label>
            <label class="field">
                <span>${t('Password (at least {n} characters)', { n: LETTERS_MIN })}</span>
                <input name="password" type="password" autocomplete="new-password" required />
            </label>`;
    }

    question() {
        const name = this.namesake;
        if (!name) return nothing;
        return html`<p>${t('{name} already has an account here. Is that you?', { name })}</p>`;
    }

    /** @param {Event} event */
    async submit(event) {
        event.preventDefault();
        const form = /** @type {HTMLFormElement} */ (event.target);
        const fields = /** @type {Record<string, string>} */ (
            Object.fromEntries(new FormData(form))
        );
        const button = /** @type {HTMLButtonElement} */ (form.querySelector('[type=submit]'));
        this.error = '';
        await busy(
            button,
            () => this.join(fields),
            (text) => (this.error = text),
        );
        if (form.isConnected) this.draw();
    }

    /** @param {Record<string, string>} fields */
    async join(fields) {
        checkLength(fields.password);
        if (!this.attempted && !this.namesake && (await this.isTaken(fields.name))) {
            this.namesake = fields.name.trim();
            return;
        }
        this.attempted = true;
        this.namesake = '';
        const { user, c, channel } = await post('join', { ...this.secret, ...fields }).catch(
            (refusal) => {
                if (refusal.t !== 'TAKEN') throw refusal;
                throw { msg: t('That username or email is taken. If it is yours, log in.') };
            },
        );
        if (c ?? channel) history.replaceState(history.state, '', `#chat=${c ?? channel}`);
        const team =
            this.invitation.founder &&
            (await post('invite.new', TEAM_INVITATION).catch(() => null));
        if (team) this.inviteTeam(team.code, () => this.enter(user));
        else this.enter(user);
    }

    /** This is only advice, so joining goes on if the request fails. @param {string} name */
    async isTaken(name) {
        const reply = await post('invitation', { code: this.secret.code, name }).catch(() => null);
        return reply?.taken === true;
    }

    /** @param {string} code @param {() => void} proceed */
    inviteTeam(code, proceed) {
        this.show(
            t('Invite your team'),
            html`<p>
                    ${t('Send this link to your colleagues. Up to {uses} people can join with it in the next {days} days.', TEAM_INVITATION)}
                </p>
                ${copyField(t('Link'), `${location.origin}/#join=${code}`)} ${localLinkWarning()}
                <button type="button" class="secondary" @click=${proceed}>
                    ${t('Go to #general')}
                </button>`,
        );
        /** @type {HTMLElement} */ (this.root.querySelector('.made-link button')).focus();
    }
}

/** @param {Invitation} invitation */
function greeting(invitation) {
    const { by: who, founder } = invitation;
    const group = channelTitles(invitation);
    if (founder) return t('You will be its first administrator.');
    if (who && group) return t('{who} invited you to \u201c{group}\u201d.', { who, group });
    if (who) return t('{who} invited you.', { who });
    if (group) return t('You have been invited to \u201c{group}\u201d.', { group });
    return t('Create an account to get started.');
}
