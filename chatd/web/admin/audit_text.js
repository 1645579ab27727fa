/* audit_text.js -- what an administrator or an operator did, in words. */

import { t } from '../i18n/i18n.js';

/** "admin", or "admin, by the identity provider". @param {{on: string, how: string}} about */
function roleText({ on, how: said }) {
    const [rank, how] = said.split(', ');
    if (how && rank === 'admin') return t('Became an administrator {how}', { how });
    if (how) return t('Became a member like others {how}', { how });
    if (rank === 'admin') return t('Made {on} an administrator', { on });
    if (rank === 'guest') return t('Made {on} a guest', { on });
    return t('Made {on} a member like others', { on });
}

/**
 * By the act's code. on: as people call it; how: in the words of the server.
 * @type {Map<string, (about: {on: string, how: string}) => string>}
 */
const WORDS = new Map([
    ['user.add', ({ on }) => t('Made an account for {on}', { on })],
    ['user.deactivate', ({ on }) => t('Deactivated {on}', { on })],
    ['user.activate', ({ on }) => t('Let {on} sign in again', { on })],
    ['user.reset', ({ on }) => t('Made a link by which {on} sets a new password', { on })],
    ['login', ({ how }) => t('Logged in {how}', { how })],
    ['oidc.link', ({ how }) => t('Linked the company account {how}', { how })],
    ['oidc.unlink', ({ how }) => t('Unlinked the company account {how}', { how })],
    ['user.role', roleText],
    [
        'user.silence',
        ({ on, how }) =>
            how === 'no longer'
                ? t('Let {on} write again', { on })
                : t('Silenced {on} {how}', { on, how }),
    ],
    [
        'invite.new',
        ({ on, how }) =>
            on === ''
                ? t('Invited people: {how}', { how })
                : t('Invited people into {on}: {how}', { on, how }),
    ],
    ['invite.end', () => t('Ended an invitation')],
    ['bot.add', ({ how }) => t('Made the bot {how}', { how })],
    ['bot.adopt', ({ on }) => t('Took over {on}', { on })],
    ['bot.remove', ({ on }) => t('Removed {on}', { on })],
    ['report.close', ({ on }) => t('Closed {on}', { on })],
    ['chat.owner', ({ on, how }) => t('Handed {on} over {how}', { on, how })],
    [
        'chat.export',
        ({ on }) => (on === '' ? t('Exported all chats') : t('Exported {on}', { on })),
    ],
    ['user.export', ({ on }) => t('Exported the data of {on}', { on })],
    ['user.erase', ({ on }) => t('Erased {on}', { on })],
    ['trace', ({ on }) => t('Traced the requests of {on}', { on })],
    ['import', ({ how }) => t('Imported an archive of {how}', { how })],
    ['org.keep', ({ how }) => t('Set what all chats keep: {how}', { how })],
    ['chat.tail', ({ on }) => t('Read {on}', { on })],
    ['chat.post', ({ on }) => t('Wrote in {on}', { on })],
    ['keep', ({ on, how }) => t('Set what {on} keeps: {how}', { on, how })],
    [
        'org.people',
        ({ how }) =>
            how === 'all'
                ? t('Let people see everybody')
                : t('Let people see those alone with whom they share a group'),
    ],
    ['org.notices', ({ how }) => t('Set what notices tell: {how}', { how })],
    ['cluster.add', ({ on }) => t('Added {on} to the cluster', { on })],
    ['cluster.remove', ({ on }) => t('Removed {on} from the cluster', { on })],
    ['cluster.replace', ({ on }) => t('Replaced {on}', { on })],
    ['cluster.move', () => t('Told the cluster where its nodes are')],
    ['cluster.upgrade', () => t('Kept a newer build')],
    ['cluster.backup', () => t('Made a backup')],
    ['cluster.restore', ({ how }) => t('Restored the backup of {how}', { how })],
]);

/**
 * An act that this page does not know is told as it is recorded.
 * @param {string} what @param {string} on @param {string} how
 */
export function actText(what, on, how) {
    const words = WORDS.get(what);
    return words ? words({ on, how }) : [what, on, how].filter(Boolean).join(' ');
}
