/* console_kit.js -- the parts of the page that the console's screens use. */

export { html, nothing, render } from 'lit-html';
export { live } from 'lit-html/directives/live.js';
export { repeat } from 'lit-html/directives/repeat.js';

export { isDirect } from '../../js/base/ids.js';
export { accessEnd, channelsOf, endDateField, endTime, inviteDialog } from '../auth/invite.js';
export { oldPasswordField } from '../auth/password.js';
export { mayReset, resetDialog } from '../auth/reset_dialog.js';
export { exportChat } from '../encryption/chat_export.js';
export { t, tn } from '../i18n/i18n.js';
export { textOf } from '../messages/rows.js';
export { busy, chooseDialog, confirmDialog, toast } from '../ui/dialogs.js';
export { whyNot } from '../ui/errors.js';
export {
    copyField,
    form,
    hint,
    labeled,
    linkAction,
    memberRow,
    offerCopy,
    working,
} from '../ui/forms.js';
export { emptyState, glyph, iconAction, portrait, searchBox, showDialog, tabs } from '../ui/kit.js';
export { checkBytes, NAME_BYTES_MAX } from '../ui/length_limit.js';
export { showMenu } from '../ui/menu.js';
export { Pager } from '../ui/pager.js';
export { dateAndTime } from '../ui/time.js';
export { chatLabel, ownChannels } from '../users/chat_label.js';
export { distinctName, labeledName } from '../users/names.js';
export { NamesField } from '../users/user_picker.js';
export { photoPicker } from '../users/photo_picker.js';
export { adoptIntegration, adoptLabel, findIntegrations } from './bots.js';
export { silenceMenu } from './mute_user.js';
export { formatFields, formatNames } from './webhook_format.js';
