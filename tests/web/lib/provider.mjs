/* tests/web/lib/provider.mjs -- a company's identity provider: a certified one, on this machine.
 *
 * Whatever name one types is an account there; "boss" is in the group "admins" at first, and "eve"
 * may not use Parley. */
import { generateKeyPairSync } from 'node:crypto';
import http from 'node:http';

import Provider from 'oidc-provider';

const CLIENT = 'parley';
const SECRET = 'a secret of 32 letters or more: +/&=%';

const newKey = (kid, type) => ({
    ...generateKeyPairSync(type, { modulusLength: 2048 }).privateKey.export({ format: 'jwk' }),
    kid,
    use: 'sig',
});

/* Nobody is asked whether Parley may know them. */
async function grantOf(ctx) {
    const { provider, client, session } = ctx.oidc;
    const grant = new provider.Grant({
        clientId: client.clientId,
        accountId: session.accountId,
    });
    grant.addOIDCScope('openid email profile groups offline_access');
    await grant.save();
    return grant;
}

/* Its own pages load fonts from elsewhere. */
const page = (body) => `<!doctype html><link rel="icon" href="data:," />${body}`;
const LOGIN = page('<form method="post"><input name="login" /><button>Sign in</button></form>');
const LEAVE = '<button form="op.logoutForm" name="logout" value="yes">Sign out</button>';

const FEATURES = {
    backchannelLogout: { enabled: true },
    devInteractions: { enabled: false },
    jwtUserinfo: { enabled: true },
    rpInitiatedLogout: {
        enabled: true,
        logoutSource: (ctx, form) => (ctx.body = page(form + LEAVE)),
        postLogoutSuccessSource: (ctx) => (ctx.body = page('Signed out')),
    },
};

export class IdentityProvider {
    secret = SECRET;
    client = CLIENT;
    admins = ['boss'];
    names = true; // Says who left, not only which session.
    userinfoStatus = 200; // Any other status makes the userinfo endpoint fail.
    disabled = new Set(); // These people can neither log in nor refresh a token.
    refreshes = []; // Whose tokens were refreshed, in order.
    tokenStatus = () => 200; // Any other status makes a request to the token endpoint fail.
    held = Promise.resolve(); // Until it is kept, nobody hears who came.

    /** @param {string[]} fronts Addresses of the front-ends. */
    static async start(fronts) {
        const provider = new IdentityProvider();
        provider.server = http.createServer(async (request, response) => {
            if (request.url.startsWith('/interaction/')) return provider.ask(request, response);
            if (request.url.startsWith('/token')) await provider.held;
            const status = request.url === '/token' ? provider.tokenStatus() : 200;
            if (status !== 200) {
                return response.writeHead(status, status === 429 ? { 'retry-after': 1 } : {}).end();
            }
            if (request.url === '/me' && provider.userinfoStatus !== 200) {
                return response.writeHead(provider.userinfoStatus).end();
            }
            return provider.answer(request, response);
        });
        await provider.listen(0);
        provider.port = provider.server.address().port;
        provider.issuer = `http://127.0.0.1:${provider.port}`;
        provider.fronts = fronts;
        provider.renew('first');
        return provider;
    }

    /* It forgets everybody, and signs by another key from now on. With groupsScope, groups
     * have a scope of their own. metadata is added to the client's registration, and
     * idClaims to the claims of the ID token. With refresh, it issues refresh tokens after a
     * consent screen, rotates them, and revokes a token that is used twice. */
    renew(kid, options = {}) {
        const { keyType = 'rsa', groupsScope, metadata, idClaims = [], refresh, adapter } = options;
        const client = {
            client_id: CLIENT,
            client_secret: SECRET,
            redirect_uris: this.fronts.map((front) => `${front}v1/oidc/back`),
            backchannel_logout_uri: `${this.fronts[1]}v1/oidc/logout`,
            backchannel_logout_session_required: true,
            grant_types: ['authorization_code', ...(refresh ? ['refresh_token'] : [])],
            ...metadata,
        };
        this.oidc = new Provider(this.issuer, {
            clients: [client],
            jwks: { keys: [newKey(kid, keyType)] },
            cookies: { keys: ['signs cookies'] },
            scopes: [
                'openid',
                ...(groupsScope ? ['email', 'profile', 'groups'] : []),
                ...(refresh ? ['offline_access'] : []),
            ],
            rotateRefreshToken: true,
            ...(adapter && { adapter }),
            claims: {
                openid: ['sub', 'roles', ...idClaims], // Only these are in the ID token.
                email: ['email', 'email_verified'],
                ...(groupsScope
                    ? { profile: ['name'], groups: ['groups'] }
                    : { profile: ['name', 'groups'] }),
            },
            features: FEATURES,
            // The default dispatcher refuses loopback, where the test's own front-ends listen.
            fetch: (url, options) => fetch(url, { ...options, dispatcher: undefined }),
            findAccount: (ctx, id) => this.findAccount(ctx, id),
            loadExistingGrant: grantOf,
            renderError: (ctx, { error }) => (ctx.body = page(error)),
        });
        const { prototype } = this.oidc.Client;
        const tell = prototype.backchannelLogout;
        const namesThem = () => this.names;
        prototype.backchannelLogout = function (who, session) {
            return tell.call(this, namesThem() ? who : undefined, session);
        };
        this.answer = this.oidc.callback();
    }

    findAccount(ctx, id) {
        if (this.disabled.has(id)) return undefined;
        if (ctx.oidc.params?.grant_type === 'refresh_token') this.refreshes.push(id);
        return { accountId: id, claims: () => this.claimsOf(id) };
    }

    claimsOf(id) {
        return {
            sub: id,
            name: `${id[0].toUpperCase()}${id.slice(1)} at work`,
            email: `${id}@example.org`,
            email_verified: true,
            groups: this.admins.includes(id) ? ['staff', 'admins'] : ['staff'],
        };
    }

    listen(port) {
        return new Promise((resolve) => this.server.listen(port, '127.0.0.1', resolve));
    }

    /* It does not answer until it comes back. */
    async goAway() {
        const gone = new Promise((resolve) => this.server.close(resolve));
        this.server.closeAllConnections();
        await gone;
    }

    comeBack() {
        return this.listen(this.port);
    }

    /* Log in at a front-end as a browser would, without the cost of one. `edit` may change each
     * URL, and `cookies` are the browser's. Returns the page's result, and a Cookie header. */
    async signIn(front, name, { edit = (url) => url, cookies = new Map(), query = '' } = {}) {
        const header = () => [...cookies].map((pair) => pair.join('=')).join('; ');
        let url = new URL(`v1/oidc/login${query}`, front);
        for (let redirects = 0; !url.hash; redirects++) {
            if (redirects > 24) throw new Error('the redirects do not end');
            const isForm = url.pathname.startsWith('/interaction/');
            const response = await fetch(url, {
                ...(isForm && { method: 'POST', body: `login=${name}` }),
                headers: { cookie: header(), origin: url.origin },
                redirect: 'manual',
            });
            await response.arrayBuffer();
            for (const line of response.headers.getSetCookie())
                cookies.set(...line.match(/^([^=]*)=([^;]*)/).slice(1));
            url = new URL(edit(response.headers.get('location')), url);
        }
        return { result: url.hash, cookie: header() };
    }

    /* Its page: who are you? */
    async ask(request, response) {
        const { prompt } = await this.oidc.interactionDetails(request, response);
        if (prompt.name === 'consent') {
            await this.oidc.interactionFinished(request, response, { consent: {} });
            return;
        }
        if (request.method !== 'POST') {
            response.setHeader('content-type', 'text/html').end(LOGIN);
            return;
        }
        let body = '';
        for await (const part of request) body += part;
        const accountId = new URLSearchParams(body).get('login');
        const isRefused = accountId === 'eve' || this.disabled.has(accountId);
        const answer = isRefused ? { error: 'access_denied' } : { login: { accountId } };
        await this.oidc.interactionFinished(request, response, answer);
    }
}
