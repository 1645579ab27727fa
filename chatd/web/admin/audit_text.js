/* audit_text.js -- what an administrator or an operator did, in words. */

import { t, tn } from './console_kit.js';

/** "admin", or "admin, by the identity provider". @param {{on: string, how: string}} about */
function roleText({ on, how: said }) {
    const [rank, how] = said.split(', ');
    if (how && rank === 'admin') return t('Became an administrator {how}', { how });
    if (how && rank === 'guest') return t('Became a guest {how}', { how });
    if (how) return t('Became a regular member {how}', { how });
    if (rank === 'admin') return t('Made {on} an administrator', { on });
    // What follows is the end date, in the words of the server.
    if (rank.startsWith('guest'))
        return t('Made {on} a guest', { on }) + rank.slice('guest'.length);
    return t('Made {on} a regular member', { on });
}

/** @param {{on: string, how: string}} about */
function loginText({ how }) {
    const text = {
        'by a password': t('Logged in with a password'),
        'by a passkey': t('Logged in with a passkey'),
        'by an invitation': t('Logged in with an invitation'),
        'by a link that sets a password': t('Logged in with a password reset link'),
        'by the identity provider': t('Logged in with single sign-on'),
    }[how];
    return text ?? t('Logged in {how}', { how });
}

/** how: such as "2 uses until TIME, for guests". @param {{on: string, how: string}} about */
function invitationText({ on, how: said }) {
    const [, uses, time, role] = /^(\d+) uses? until (.+?)(?:, for (\w+))?$/.exec(said) ?? [];
    const roles = { guests: t('Guest'), administrators: t('Administrator') };
    const parts = [
        tn('For {n} person, expires {time}', 'For {n} people, expires {time}', Number(uses), {
            time,
        }),
        role === 'guests' || role === 'administrators'
            ? t('Role: {role}', { role: roles[role] })
            : role,
    ];
    const how = uses ? parts.filter(Boolean).join(' \u00b7 ') : said;
    return on === ''
        ? t('Invited people: {how}', { how })
        : t('Invited people to {on}: {how}', { on, how });
}

/** how: such as "direct chats keep: 30 days". @param {{how: string}} about */
function defaultRetentionText({ how: said }) {
    const [kind, how = said] = said.split(' keep: ');
    const on = { groups: t('Channels'), 'direct chats': t('Direct messages') }[kind];
    return on
        ? t('Set the retention policy for {on}: {how}', { on, how })
        : t('Set the retention policy for all chats: {how}', { how });
}

/**
 * By the act's code. on: as people call it; how: in the words of the server.
 * @type {Map<string, (about: {on: string, how: string}) => string>}
 */
const WORDS = new Map([
    ['user.add', ({ on }) => t('Created an account for {on}', { on })],
    [
        'user.join',
        ({ on }) => (on === '' ? t('Signed up') : t('Signed up, invited by {on}', { on })),
    ],
    ['user.deactivate', ({ on }) => t('Deactivated {on}', { on })],
    ['user.activate', ({ on }) => t('Reactivated {on}', { on })],
    [
        'user.reset',
        ({ on, how }) =>
            how === ''
                ? t('Created a password reset link for {on}', { on })
                : t(
                      'Created a link that resets the password and two-factor authentication of {on}',
                      { on },
                  ),
    ],
    ['user.welcome', ({ on }) => t('Sent a welcome email to {on}', { on })],
    ['user.login', ({ on }) => t('Changed the login of {on}', { on })],
    [
        'user.logout',
        ({ on, how }) =>
            how === ''
                ? t('Logged out {on} everywhere', { on })
                : how === 'by the provider'
                  ? t('Ended the access of {on}, whom the provider no longer confirms', { on })
                  : how === 'with the passkeys'
                    ? t('Logged out {on}, and removed their passkeys', { on })
                    : t('Logged out {on}, and removed their password and passkeys', { on }),
    ],
    ['user.link', ({ on }) => t('Linked {on} to single sign-on', { on })],
    ['user.unlink', ({ on }) => t('Unlinked {on} from single sign-on', { on })],
    ['org.issuer', ({ how }) => `${t('Single sign-on')}: ${how}`],
    ['login', loginText],
    ['factor.enable', () => t('Set up an authenticator app for their account')],
    ['factor.disable', () => t('Removed their authenticator app')],
    ['factor.codes', () => t('Created new recovery codes')],
    ['passkey.add', () => t('Added a passkey')],
    ['passkey.remove', () => t('Removed a passkey')],
    ['org.factor', ({ how }) => t('Set who needs two-factor authentication: {how}', { how })],
    ['oidc.link', ({ how }) => t('Linked the single sign-on account {how}', { how })],
    ['oidc.unlink', ({ how }) => t('Unlinked the single sign-on account {how}', { how })],
    ['user.role', roleText],
    [
        'user.silence',
        ({ on, how }) =>
            how === 'no longer' ? t('Unmuted {on}', { on }) : t('Muted {on} {how}', { on, how }),
    ],
    ['invite.new', invitationText],
    ['invite.accept', ({ on }) => t('Accepted an invitation to {on}', { on })],
    [
        'invite.end',
        ({ on, how }) =>
            how ? t('Revoked an invitation to {on}', { on }) : t('Revoked an invitation'),
    ],
    ['bot.add', ({ how }) => t('Created the bot {how}', { how })],
    ['hook.add', ({ on, how }) => t('Created the webhook {how} in {on}', { on, how })],
    ['hook.remove', ({ on, how }) => t('Removed the webhook {how} from {on}', { on, how })],
    ['command.remove', ({ on, how }) => t('Removed the command /{how} from {on}', { on, how })],
    ['command.add', ({ on, how }) => t('Created the command /{how} in {on}', { on, how })],
    ['bot.adopt', ({ on }) => t('Took ownership of {on}', { on })],
    ['bot.remove', ({ on }) => t('Removed {on}', { on })],
    [
        'report.close',
        ({ on, how }) =>
            how ? t('Closed a report about {how}', { how }) : t('Closed {on}', { on }),
    ],
    [
        'report.delete',
        ({ on, how }) =>
            how
                ? t('Closed a report after deleting {how}', { how })
                : t('Deleted the message in {on}', { on }),
    ],
    ['message.delete', ({ on, how }) => t('Deleted a message by {on} in {how}', { on, how })],
    ['chat.owner', ({ on, how }) => t('Transferred ownership of {on} {how}', { on, how })],
    ['chat.private', ({ on }) => t('Made {on} private', { on })],
    ['user.kick', ({ on, how }) => t('Removed {on} from {how}', { on, how })],
    ['chat.export', ({ on }) => (on === '' ? t('Exported all chats') : t('Exported {on}', { on }))],
    ['user.export', ({ on }) => t('Exported data for {on}', { on })],
    ['ldap.link', ({ on }) => t('Linked {on} to the company directory', { on })],
    ['ldap.unlink', ({ on }) => t('Unlinked {on} from the company directory', { on })],
    ['ldap.sync', () => t('Synced the accounts with the company directory')],
    ['user.sync', ({ on }) => t('Updated the profile of {on} from the company directory', { on })],
    [
        'user.erase',
        ({ on, how }) => (how ? t('Finished erasing {on}', { on }) : t('Erased {on}', { on })),
    ],
    ['trace', ({ on }) => t('Traced requests from {on}', { on })],
    ['import', ({ how }) => t('Imported an archive of {how}', { how })],
    ['org.keep', defaultRetentionText],
    ['chat.archive', ({ on }) => t('Archived {on}', { on })],
    ['chat.unarchive', ({ on }) => t('Unarchived {on}', { on })],
    ['chat.restore', ({ on }) => t('Restored {on} from a backup', { on })],
    ['chat.delete', ({ on }) => t('Deleted the channel {on}', { on })],
    ['chat.undelete', ({ on }) => t('Brought back the channel {on}', { on })],
    ['stream.reset', ({ on }) => t('Changed a consumer of {on}', { on })],
    ['stream.read', ({ on }) => t('Read {on}', { on })],
    ['stream.append', ({ on }) => t('Posted in {on}', { on })],
    ['stream.delete', ({ on }) => t('Deleted the stream {on}', { on })],
    ['chat.tail', ({ on }) => t('Read {on}', { on })],
    ['chat.post', ({ on }) => t('Posted in {on}', { on })],
    ['keep', ({ on, how }) => t('Set the retention policy for {on}: {how}', { on, how })],
    [
        'org.people',
        ({ how }) =>
            how === 'all'
                ? t('Allowed users to see everyone')
                : t('Limited users to seeing people who share a channel with them'),
    ],
    ['usergroup.set', ({ how }) => t('Saved the user group {how}', { how })],
    ['usergroup.add', ({ on, how }) => t('Added {on} to the user group {how}', { on, how })],
    ['usergroup.remove', ({ on, how }) => t('Removed {on} from the user group {how}', { on, how })],
    ['usergroup.link', ({ on, how }) => t('Added the user group {how} to {on}', { on, how })],
    ['usergroup.unlink', ({ on, how }) => t('Removed the user group {how} from {on}', { on, how })],
    ['usergroup.delete', ({ how }) => t('Deleted the user group {how}', { how })],
    ['emoji.add', ({ how }) => t('Added the emoji {how}', { how })],
    ['emoji.remove', ({ how }) => t('Removed the emoji {how}', { how })],
    ['org.set', ({ how }) => t('Changed the organization profile: {how}', { how })],
    ['org.encrypt', ({ how }) => t('Set end-to-end encryption: {how}', { how })],
    ['keys.secret', () => t('Changed their recovery key or an encryption passkey')],
    ['keys.identity', () => t('Reset their encryption keys')],
    ['org.addresses', ({ how }) => `${t('Email addresses')}: ${how}`],
    ['org.notify', ({ how }) => t('Set default notifications: {how}', { how })],
    ['org.notices', ({ how }) => t('Set notification content: {how}', { how })],
    ['namespace.create', ({ on }) => t('Created the namespace {on}', { on })],
    ['namespace.set', ({ on }) => t('Changed the limits of the namespace {on}', { on })],
    ['namespace.rotate', ({ on }) => t('Issued a new token for the namespace {on}', { on })],
    ['namespace.token', ({ on }) => t('Issued a new token for the namespace {on}', { on })],
    ['namespace.revoke', ({ on }) => t('Revoked a token of the namespace {on}', { on })],
    ['namespace.remove', ({ on }) => t('Removed the namespace {on}', { on })],
    ['config.set', ({ how }) => t('Changed the server settings: {how}', { how })],
    ['config.unset', ({ how }) => t('Removed the server settings: {how}', { how })],
    ['config.import', ({ how }) => t('Changed the server settings: {how}', { how })],
    ['server.change', ({ how }) => t('Changed the server setup: {how}', { how })],
    ['cluster.add', ({ on }) => t('Added {on} to the cluster', { on })],
    ['cluster.remove', ({ on }) => t('Removed {on} from the cluster', { on })],
    ['cert.revoke', ({ on }) => t('Revoked the certificates of {on}', { on })],
    ['cluster.drain', ({ on }) => t('Moved all partitions off {on}', { on })],
    ['cluster.undrain', ({ on }) => t('Moved partitions back onto {on}', { on })],
    ['cluster.replicas', ({ on }) => t('Set the number of replicas: {on}', { on })],
    ['cluster.balance', () => t('Balanced the partitions')],
    ['cluster.regions', () => t('Set the preferred zones')],
    ['cluster.replace', ({ on }) => t('Replaced {on}', { on })],
    ['cluster.move', () => t('Updated the cluster\u2019s node addresses')],
    ['cluster.upgrade', () => t('Finalized an upgrade')],
    ['cluster.backup', () => t('Created a backup')],
    ['cluster.restore', ({ how }) => t('Restored the backup from {how}', { how })],
    ['restore.confirm', ({ on }) => t('Confirmed that {on} was reset after a restore', { on })],
    ['hold.add', ({ on }) => t('Placed a legal hold on {on}', { on })],
    ['check.repair', () => t('Checked and repaired the derived data')],
    ['hold.lift', ({ on }) => t('Lifted the legal hold on {on}', { on })],
    ['bot.bind', ({ on }) => t('Changed which channel a name means for {on}', { on })],
    ['bot.actions', ({ on }) => t('Changed where the clicks of {on} are sent', { on })],
    ['bot.token', ({ on }) => t('Issued a new token for {on}', { on })],
    ['cluster.supersede', () => t('Recorded which clusters this one replaces')],
    ['cold.rule', ({ how }) => t('Set the rule for cold history: {how}', { how })],
    ['cold.recall', () => t('Moved cold history back to the servers')],
    ['cold.sweep', () => t('Deleted unused objects from the bucket')],
    ['objects.restore', () => t('Restored lost objects from a backup')],
    ['search.rebuild', () => t('Started rebuilding the search index')],
    ['search.cancel', () => t('Canceled the rebuild of the search index')],
]);

/**
 * An act that this page does not know is told as it is recorded.
 * @param {string} what @param {string} on @param {string} how
 */
export function actText(what, on, how) {
    const words = WORDS.get(what);
    return words ? words({ on, how }) : [what, on, how].filter(Boolean).join(' ');
}
