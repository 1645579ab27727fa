/* meeting_link.js -- links to the organization's own meeting service, for calls of any size. */

import { randomId } from '../../js/base/ids.js';
import { t } from '../i18n/i18n.js';
import { chooseDialog, toast } from '../ui/dialogs.js';

/** Anyone who knows a room's name can enter it, so the name has 128 random bits.
 * @param {string} template */
export const newLink = (template) => template.replace('{room}', randomId(16));

/**
 * Sends a link to a new room to a chat.
 * @param {import('../../js/client.js').Client} client
 * @param {string} c
 * @param {boolean} [full] - the user did not ask for this, but tried to join a full call
 */
export async function sendMeetingLink(client, c, full = false) {
    const question = [
        full && t('This call is full. Send a link to a larger meeting to everyone in this chat?'),
        client.encryption.isEncrypted(c) &&
            t('The meeting is on another service, without the end-to-end encryption of this chat.'),
    ].filter(Boolean);
    const yes = t('Send a meeting link');
    if (question.length > 0 && !(await chooseDialog(question.join(' '), yes, t('Cancel')))) return;
    const text = `${t('Join the meeting:')} ${newLink(client.org.meetingLink)}`;
    if (client.open(c).send({ text }, client.newKey()) !== null)
        toast(t('The meeting link could not be sent.'));
}
