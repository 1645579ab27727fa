/* tests/model/ops/routes.mjs -- the HTTP routes that no other step uses. */
import { validClient } from '../barriers.mjs';
import { authHeaders } from '../connection.mjs';
import { FRONTS } from '../deployment.mjs';
import { expectEqual } from '../findings.mjs';
import { mayRefuse, needsMember, needsWriter, refuse } from '../rules.mjs';
import { outsider } from './encryption.mjs';

const SLACK_RESPONSES = 5;

/* Resolves to the reply, or to null if the request is refused. */
function call(t, name, method, path, { client = null, headers, body, rules = [], once } = {}) {
    const front = t.random.pick(FRONTS);
    const all = { ...(client && authHeaders(t.deployment, client)), ...headers };
    const send = Object.assign(() => t.deployment.http(front, method, path, all, body), { front });
    return t.requests.perform(client, name, { path }, send, rules, { once });
}

export default {
    'public routes': {
        weight: 0.1,
        readOnly: true,
        async run(t) {
            const { ways } = await t.request(null, 'ways', {});
            const expected = ['forgot', 'oidc', 'passkey', 'password'];
            expectEqual(ways.map(({ way }) => way).sort(), expected, 'the login methods differ');
            const { text } = await call(t, 'connection', 'GET', '/v1/connection');
            expectEqual(JSON.parse(text).scheme, 'http', 'the connection is misstated');
            const api = await call(t, 'openapi', 'GET', '/v1/openapi.json');
            expectEqual(JSON.parse(api.text).openapi, '3.1.0', 'the API description differs');
        },
    },

    'view an outside photo': {
        weight: 0.1,
        readOnly: true,
        async run(t, { user = t.choose.actor() }) {
            const image = t.name('GIF89a');
            const url = `https://127.0.0.1:${t.deployment.photoHost.address().port}/${image}`;
            if (!(await t.request(user, 'me.set', { avatar: url }))) return;
            const query = new URLSearchParams({ user: user.id, url });
            const photo = await call(t, 'avatar', 'GET', `/v1/avatar?${query}`);
            expectEqual(photo.text, image, 'the photo differs', user.id);
        },
    },

    'other routes to operations': {
        weight: 1,
        readOnly: true,
        async run(t, { chat = t.choose.group(), user = t.choose.actorIn(chat) }) {
            const client = t.client(user);
            const me = await call(t, 'GET me', 'GET', '/v1/me', { client });
            if (me) expectEqual(JSON.parse(me.text).u, user.id, 'me.get differs');
            await call(t, 'GET events', 'GET', `/v1/events?c=${chat.id}`, {
                client,
                rules: needsMember(chat, user),
            });
            await call(t, 'POST file', 'POST', `/v1/files?c=${chat.id}`, {
                client,
                headers: { 'Tus-Resumable': '1.0.0', 'Upload-Length': '1' },
                rules: needsWriter(chat, user),
            });
        },
    },

    'a Slack app responds': {
        weight: 0,
        async run(t) {
            const owner = outsider(t);
            const { c } = await t.request(owner, 'chat.new', { key: 'app' });
            let path;
            const url = t.deployment.receivers.serve((body, reply) => {
                path = new URL(new URLSearchParams(`${body}`).get('response_url')).pathname;
                reply.end();
            });
            const flags = ['--chat', c, '--to', url, '--url', t.deployment.origin()];
            const text = await t.operator('command', 'add', 'app', '--format', 'slack', ...flags);
            const { token, user } = JSON.parse(text);
            const reply = await call(t, 'auth.test', 'POST', '/hooks/api/auth.test', {
                headers: { Authorization: `Bearer ${token}` },
            });
            expectEqual(JSON.parse(reply.text).user_id, user, 'auth.test differs', text);
            await t.request(owner, 'command', { c, name: 'app', text: '' }, [], { once: true });
            for (let i = 0; i <= SLACK_RESPONSES; i++) {
                const rules = [refuse(404, i === SLACK_RESPONSES, 'used five times')];
                const body = JSON.stringify({ text: 'done' });
                await call(t, 'response_url', 'POST', path, { body, rules, once: true });
            }
        },
    },

    /* Which users have a digest depends on timing, so this is not among the random steps. */
    unsubscribe: {
        weight: 0,
        async run(t) {
            for (const { user, mails } of t.deployment.receivers.mailboxes.values()) {
                const path = mails
                    .join('\n')
                    .match(/\/v1\/unsubscribe\?[^\s>]+/g)
                    ?.at(-1);
                if (!path || !user.digests || !validClient(user)) continue;
                const rules = [mayRefuse(404, user.resubscribed, 'the link may be outdated')];
                if (!(await call(t, 'unsubscribe', 'POST', path, { rules }))) continue;
                user.digests = false;
                await t.poll(validClient(user), 'push.get', {}, [], ({ mail = false }) =>
                    expectEqual(mail, false, 'unsubscribing has no effect', user.id),
                );
                await t.do('enable digests', { user });
                return;
            }
            // There is no current link, so get one for the next attempt.
            for (const name of ['sign in', 'enable digests', 'await a digest']) await t.do(name);
        },
    },
};
