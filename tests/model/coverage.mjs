/* tests/model/coverage.mjs -- what a run must have exercised for a clean result to mean
 * something. */
import { checked } from './findings.mjs';
import { PROMISED, ROUTES } from './promises.mjs';

const ACTORS = [
    ...['owner', 'admin', 'member', 'reader', 'guest', 'late joiner', 'blocked', 'banned'],
    ...['silenced', 'deactivated', 'erased', 'bot', 'expired single sign-on', 'dropped device'],
];

/* Each output channel must have carried a marker. The values are steps that can make it do so. */
const CHANNELS = {
    history: ['hist'],
    threads: ['send reply', 'hist of a thread'],
    pins: ['send pin', 'pins'],
    inbox: ['inbox'],
    find: ['find'],
    files: ['send file', 'download'],
    forwards: ['send forward'],
    reports: ['report', 'reports'],
    'ev pushes': ['open', 'send'],
    'inbox pushes': ['hello', 'await inbox pushes'],
    'note pushes': ['hello', 'note'],
    'event streams': ['hello', 'send'],
    'slash commands': ['parley command add', 'command'],
    notifications: ['parley org notifications', 'await a notification'],
    'retried notifications': ['parley org notifications', 'await a retry'],
    email: ['parley org notifications', 'enable digests', 'await a digest'],
    'outgoing webhooks': ['parley webhook add --to', 'await outgoing webhooks'],
    'retried outgoing webhooks': [
        'parley webhook add --to',
        'await a retry',
        'await outgoing webhooks',
    ],
    'overlapping reads': ['hist', 'read during a change'],
    'chat exports': ['parley chat export'],
    'user exports': ['parley user export'],
};

/* Operations that succeed only after certain other steps. */
const PREPARATIONS = {
    action: ['parley command add'],
    'bot.adopt': ['hook.new', 'user.silence'],
    'me.passkey.drop': ['me.passkey.new'],
    'invite.end': ['invite.new'],
    'timer.set': ['timer.remind'],
    'timer.cancel': ['timer.remind'],
    'usergroup.get': ['usergroup.set'],
    'usergroup.members': ['usergroup.set'],
    'report.close': ['report'],
    'report.delete': ['report'],
    'webhook.add': ['make a group admin an administrator'],
    'command.add': ['make a group admin an administrator'],
    'user.activate': ['user.deactivate'],
    'user.welcome': ['invite.new', 'join'],
    'user.erase': ['user.deactivate'],
};

/* The scripted steps of every seed use all routes, but a kill can make them skip the digest. */
const ROUTE_STEPS = { '/v1/unsubscribe': ['unsubscribe'] };

const lacking = (run, kind, names) => names.filter((name) => !run.coverage.has(`${kind} ${name}`));

export const stepsForGaps = (run) => [
    'keep an administrator',
    ...lacking(run, 'operation', run.options.operations).flatMap((op) => [
        ...(PREPARATIONS[op] ?? []),
        op,
    ]),
    ...lacking(run, 'channel', Object.keys(CHANNELS)).flatMap((channel) => CHANNELS[channel]),
    ...lacking(run, 'route', ROUTES).flatMap((route) => ROUTE_STEPS[route] ?? []),
    ...(checked.has('a repeated send is stored again') ? [] : ['repeat a send']),
];

export function missingCoverage(run) {
    const actors = ACTORS.filter((kind) => kind !== 'guest' || run.features.has('guests'));
    const required = {
        operation: run.options.operations,
        channel: Object.keys(CHANNELS),
        actor: actors,
        route: ROUTES,
    };
    const gaps = Object.entries(required).flatMap(([kind, names]) =>
        lacking(run, kind, names).map((name) => `${kind} ${name}`),
    );
    const promises = PROMISED.filter((name) => !checked.has(name) && !run.coverage.has(name));
    return [...gaps, ...promises.map((name) => `"${name}", which security.md names`)];
}
