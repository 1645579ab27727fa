/* account.js -- my account: the name and the password that I log in with, passkeys, and whether the
 * company's identity provider lets me in.
 *
 * Who comes by a token of another application has none here. */

export class Account {
    /** @param {import('../client.js').Client} client */
    constructor(client) {
        this.client = client;
        /** @type {string | null} What I log in with; '': there is no password yet; null: not known. */
        this.login = null;
        this.keys = 0; // Passkeys, as far as they were asked for.
        this.provided = false; // The identity provider lets me in.
        this.managed = false; // The company directory has the password.
        this.unconfirmed = false; // login is a mail address; I have yet to show that it is mine.
    }

    get able() {
        return !this.client.session.identity.tok;
    }

    /* Whom the identity provider lets in begins no other way in. */
    get chooses() {
        return this.able && (!this.provided || this.login !== '');
    }

    /* Whoever signs out cannot come back. */
    get stranded() {
        return this.login === '' && this.keys === 0 && !this.provided;
    }

    /* Asks until there is a password: from then on there always is one. Returns login. */
    async ask() {
        if (this.login || !this.able) return this.login;
        const known = await this.client.session.request('me.sessions', {}).catch(() => null);
        const login = known === null ? null : (known.login ?? '');
        if (login === '') await this.passkeys().catch(() => 0);
        this.login = login;
        this.provided = known?.oidc ?? false;
        this.managed = known?.ldap ?? false;
        this.unconfirmed = known?.unconfirmed === true && this.client.feat.has('confirm');
        this.client.emit('state');
        return this.login;
    }

    /** Whether other browsers are signed in; true, too, when the server does not say. */
    async isElsewhere() {
        const known = await this.client.session.request('me.sessions', {}).catch(() => null);
        return known?.sessions.some((/** @type {{this?: boolean}} */ one) => !one.this) ?? true;
    }

    /** @param {{old?: string, login: string, new: string}} fields */
    async setPassword(fields) {
        await this.client.session.request('me.password', fields);
        this.login = null;
        if ((await this.ask()) === null) this.login = fields.login.trim(); // No answer: we know it.
    }

    /** @returns {Promise<{id: string, name: string, made: number, last: number}[]>} */
    async passkeys() {
        const { passkeys } = await this.client.session.request('me.passkeys', {});
        this.keys = passkeys.length;
        this.client.emit('state');
        return passkeys;
    }

    /** @param {Record<string, string>} fields */
    async addPasskey(fields) {
        await this.client.session.request('me.passkey.new', fields);
    }

    /** @param {string} id @param {string} [old] the password, unless the login is recent */
    async dropPasskey(id, old) {
        await this.client.session.request('me.passkey.drop', { id, old });
        await this.passkeys();
    }
}
