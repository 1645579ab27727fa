/* tests/model/steps.mjs -- all steps, by name. Each operation of the protocol has one of its name.
 *
 * A step is {weight?, run(t, given), readOnly?, feature?}. t is the Run. `given` fixes choices that
 * are otherwise random. A step with a feature is left out if `feat` of `hello` lacks it. */
import accounts from './ops/accounts.mjs';
import actions from './ops/actions.mjs';
import activity from './ops/activity.mjs';
import administration from './ops/administration.mjs';
import audits from './ops/audits.mjs';
import channels from './ops/channels.mjs';
import connections from './ops/connections.mjs';
import deliveries from './ops/deliveries.mjs';
import devices from './ops/devices.mjs';
import encryption from './ops/encryption.mjs';
import exports from './ops/exports.mjs';
import drafts from './ops/drafts.mjs';
import emoji from './ops/emoji.mjs';
import files from './ops/files.mjs';
import groupDms from './ops/group_dms.mjs';
import groups from './ops/groups.mjs';
import history from './ops/history.mjs';
import imports from './ops/imports.mjs';
import integrations from './ops/integrations.mjs';
import invitations from './ops/invitations.mjs';
import keys from './ops/keys.mjs';
import live from './ops/live.mjs';
import lives from './ops/lives.mjs';
import messages from './ops/messages.mjs';
import moderation from './ops/moderation.mjs';
import overlaps from './ops/overlaps.mjs';
import passkeys from './ops/passkeys.mjs';
import people from './ops/people.mjs';
import repeats from './ops/repeats.mjs';
import routes from './ops/routes.mjs';
import sequences from './ops/sequences.mjs';
import streams from './ops/streams.mjs';
import timers from './ops/timers.mjs';
import usergroups from './ops/usergroups.mjs';
import unread from './ops/unread.mjs';

export const STEPS = {
    ...accounts,
    ...actions,
    ...activity,
    ...administration,
    ...audits,
    ...channels,
    ...connections,
    ...deliveries,
    ...devices,
    ...encryption,
    ...exports,
    ...files,
    ...groupDms,
    ...groups,
    ...history,
    ...imports,
    ...integrations,
    ...invitations,
    ...keys,
    ...live,
    ...lives,
    ...messages,
    ...moderation,
    ...overlaps,
    ...passkeys,
    ...people,
    ...repeats,
    ...routes,
    ...sequences,
    ...streams,
    ...timers,
    ...usergroups,
    ...drafts,
    ...emoji,
    ...unread,
};
