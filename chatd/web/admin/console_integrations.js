/* console_integrations.js -- bots, webhooks and slash commands: listing, creating and removing. */

import { adoptIntegration, adoptLabel, formatFields, formatNames } from './console_kit.js';
import {
    confirmDialog,
    dateAndTime,
    emptyState,
    glyph,
    html,
    showDialog,
    t,
} from './console_kit.js';
import { hint, labeled, labeledName, nothing, ownChannels, tabs, working } from './console_kit.js';
import { attempt, entry, formDialog, List, named, placeName } from './console_parts.js';
import { retentionText, rowMenu, select } from './console_parts.js';

/** @import { Client } from '../../js/client.js' */
/** @import { Integration } from '../../js/users/admin.js' */
/** @import { App } from '../app/app.js' */

/** By kind: the name of its list, the title of its form, what it is for, how to start, and the operation that creates one. */
const kinds = () => ({
    bot: {
        list: t('Bots'),
        title: t('Create bot'),
        about: t('A bot reads and sends messages through the API.'),
        recipe: t(
            'Create one, and give its token to your program. To send alerts from another tool, use an incoming webhook instead.',
        ),
        op: 'bot.add',
    },
    incoming: {
        list: t('Incoming webhooks'),
        title: t('Add a webhook'),
        about: t('An incoming webhook lets another tool post to a channel.'),
        recipe: t(
            'Add one, and paste its URL wherever a tool asks for a Slack webhook, as Grafana, GitLab and Jenkins do.',
        ),
        op: 'hook.new',
    },
    outgoing: {
        list: t('Outgoing webhooks'),
        title: t('Add a webhook'),
        about: t('An outgoing webhook sends a channel\u2019s messages to your server.'),
        recipe: t(
            'Add one with the URL of your server, and check each request with the signing secret.',
        ),
        op: 'webhook.add',
    },
    command: {
        list: t('Slash commands'),
        title: t('Add a slash command'),
        about: t('A slash command calls your server when someone types it.'),
        recipe: t(
            'Add one, such as /deploy, with the URL of your server. Its response appears in the chat.',
        ),
        op: 'command.add',
    },
});
/** @typedef {keyof ReturnType<typeof kinds>} Kind */

const ROLES_AT_ONCE = 20;
const TOKEN_DAYS = [0, 7, 30, 90, 365];

function tokenFields() {
    const chosen = { scope: 'all', days: '0' };
    /** @param {'scope' | 'days'} name @param {string} label @param {[string, string][]} choices */
    const field = (name, label, choices) =>
        labeled(
            label,
            select(label, choices, chosen[name], (value) => (chosen[name] = value), name),
        );
    return () => [
        field('scope', t('Permissions'), [
            ['all', t('Read and post')],
            ['post', t('Post only')],
        ]),
        field(
            'days',
            t('Token lifetime'),
            TOKEN_DAYS.map((days) => [String(days), retentionText(days)]),
        ),
    ];
}

/** The channels that the user may add integrations to. The chat list does not have the roles.
 * @param {Client} client */
async function managedChannels(client) {
    const [all, managed] = [ownChannels(client), /** @type {[string, string][]} */ ([])];
    /** @param {[string, string]} channel */
    const manages = ([c]) =>
        client.session.request('chat.get', { c }).then(
            ({ role }) => role === 'owner' || role === 'admin',
            (refusal) => (refusal.t === 'NOCHAT' ? false : Promise.reject(refusal)),
        );
    while (all.length > 0) {
        const batch = all.splice(0, ROLES_AT_ONCE);
        const allowed = await Promise.all(batch.map(manages));
        managed.push(...batch.filter((_, i) => allowed[i]));
    }
    return managed;
}

/** @param {Kind} kind @param {[string, string][]} channels */
function fieldsOf(kind, channels) {
    let channel = channels[0]?.[0] ?? '';
    const calls = kind === 'outgoing' || kind === 'command';
    const pattern = kind === 'command' ? '[a-z][a-z0-9_\\-]{0,31}' : nothing;
    const name = html`<input
        type="text"
        name="name"
        required
        autofocus
        maxlength="64"
        pattern=${pattern}
    />`;
    const url = html`<input type="url" name="url" dir="ltr" required maxlength="1000" />`;
    const help = html`<input type="text" name="help" maxlength="66" />`;
    const limits = tokenFields();
    const place = () => [
        labeled(
            t('Channel'),
            select(t('Channel'), channels, channel, (c) => (channel = c), 'c'),
        ),
        hint(t('You must be the owner or an admin of the channel.')),
    ];
    return () => [
        labeled(
            kind === 'command' ? t('Command, in lowercase and without the slash') : t('Name'),
            name,
        ),
        kind === 'bot' ? limits() : place(),
        calls ? labeled(t('Request URL'), url) : nothing,
        kind === 'command' ? labeled(t('Description'), help) : nothing,
    ];
}

/** @param {Client} client @param {Kind} kind @param {() => void} created */
async function createDialog(client, kind, created) {
    const { title, op } = kinds()[kind];
    const channels = kind === 'bot' ? [] : await managedChannels(client);
    if (kind !== 'bot' && channels.length === 0) {
        showDialog(title, () => hint(t('You must be the owner or an admin of the channel.')));
        return;
    }
    const [common, format] = [
        fieldsOf(kind, channels),
        kind === 'incoming' ? formatFields() : null,
    ];
    /** @param {() => void} draw */
    const render = (draw) => [common(), format?.render(draw)];
    formDialog(title, render, t('Create'), async (values) => {
        const more = kind === 'bot' ? { days: Number(values.days) } : format?.values();
        const { token, secret, path } = await client.session.request(op, { ...values, ...more });
        created();
        const url = path && `${location.origin}${path}`;
        const testable = format?.values().format === 'github' ? '' : url;
        /** @type {[string, string][]} */
        const secrets = [
            [t('Token'), token],
            [t('Signing secret'), secret],
            [t('Webhook URL'), url],
            [t('Command to send a test message'), testable && `curl ${url} -d '{"text":"Hello"}'`],
        ];
        return secrets.filter(([, value]) => value);
    });
}

/** Points a name by which a bot posts at another channel. @param {Client} client @param {string} user */
function bindDialog(client, user) {
    const channels = ownChannels(client);
    let channel = channels[0]?.[0] ?? '';
    const fields = () => [
        labeled(
            t('Channel name that the bot uses'),
            html`<input type="text" name="name" required autofocus maxlength="64" />`,
        ),
        labeled(
            t('Channel'),
            select(t('Channel'), channels, channel, (c) => (channel = c), 'c'),
        ),
    ];
    formDialog(t('Reassign a channel name'), fields, t('Save'), async (values) => {
        await client.session.request('bot.bind', { user, ...values });
    });
}

/** @param {App} app @returns {import('./console_parts.js').Screen} */
export function integrationsScreen(app) {
    const { client } = app;
    /** @type {Kind} */
    let kind = 'bot';
    const list = new List(app, async (q, from) => {
        const { integrations, next } = await client.admin.integrations({ kind, q, from });
        return { items: integrations, next };
    });
    const reload = () => list.pager.reload();
    /** @param {Integration} integration */
    const actions = (integration) => {
        const { u, name, owner, suspended, adoptable } = integration;
        const remove = async () => {
            const question = t('Remove {name}? It will stop working in all channels.', { name });
            if (!(await confirmDialog(question, t('Remove')))) return;
            await client.session.request('bot.remove', { user: u });
            list.pager.items = list.pager.items.filter((other) => other.u !== u);
        };
        return [
            Boolean(adoptable) && {
                label: adoptLabel(kind === 'incoming', suspended),
                act: attempt(app, () =>
                    adoptIntegration(client, { ...integration, kind }).then(reload),
                ),
            },
            kind === 'bot' &&
                owner === client.me && {
                    label: t('Reassign a channel name'),
                    act: () => bindDialog(client, u),
                },
            { label: t('Remove'), act: attempt(app, remove), danger: true },
        ];
    };
    /** @param {Integration} integration */
    const row = (integration) => {
        const { name, owner, c, title, host, help, suspended, scope, until } = integration;
        const { format, failing } = integration;
        return entry(
            glyph(kind === 'command' ? 'codeblock' : 'link'),
            named(
                kind === 'command' ? `/${name}` : name,
                suspended && t('Suspended'),
                Boolean(failing) && t('Failing'),
            ),
            [
                c && placeName(client, c, title),
                host,
                help,
                format && formatNames()[format],
                failing
                    ? t('Deliveries have failed since {time}. They are retried every 10 minutes.', {
                          time: dateAndTime(failing),
                      })
                    : '',
                scope && t('Post only'),
                until ? t('Token valid until {time}', { time: dateAndTime(until) }) : '',
                owner
                    ? t('by {who}', { who: labeledName(client, owner) })
                    : t('from the command line'),
            ],
            rowMenu(name, () => actions(integration)),
        );
    };
    /** @param {string} value */
    const choose = (value) => {
        kind = /** @type {Kind} */ (value);
        list.pager.items = [];
        reload();
    };
    const render = () => {
        const all = kinds();
        const choices = Object.fromEntries(
            Object.entries(all).map(([key, { list: name }]) => [key, name]),
        );
        const empty = list.query.trim()
            ? emptyState('link', t('No results'))
            : emptyState('link', all[kind].about, all[kind].recipe);
        return html`<div class="console-tabs">
                ${tabs(t('Integrations'), choices, kind, choose)}
            </div>
            <div class="toolbar">
                ${list.search(t('Search by name'))}
                <button
                    type="button"
                    class="secondary"
                    @click=${working(() => createDialog(client, kind, reload))}
                >
                    ${glyph('plus')} ${all[kind].title}
                </button>
            </div>
            ${list.render(all[kind].list, row, empty)}`;
    };
    return { render, close: () => list.pager.stop() };
}
