/* import_dialog.js -- explains how to import a workspace, which only the command line can do. */

import { t } from '../i18n/i18n.js';
import { copyField, hint } from '../ui/forms.js';
import { showDialog } from '../ui/kit.js';

export const importDialog = () =>
    showDialog(t('Import from Slack or Mattermost'), () => [
        hint(
            t(
                'Export your workspace, copy the archive to the server, and run this command there. Add --dry-run to see first what it would import.',
            ),
        ),
        copyField(t('Import command'), 'parley import export.zip'),
        hint(
            t(
                'For Slack, the command also downloads files and profile photos, so run it before you close the workspace. Add --slack-token-file to get custom emoji too.',
            ),
        ),
    ]);
