/* console_screens.js -- the admin console: a row of tabs, and the screen that is chosen. */

import { auditScreen } from './console_audit.js';
import { channelsScreen } from './console_channels.js';
import { emojiScreen } from './console_emoji.js';
import { healthScreen } from './console_health.js';
import { integrationsScreen } from './console_integrations.js';
import { invitationsScreen } from './console_invitations.js';
import { html, t, tabs } from './console_kit.js';
import { peopleScreen } from './console_people.js';
import { reportsScreen } from './console_reports.js';
import { settingsScreen } from './console_settings.js';
import { userGroupsScreen } from './console_user_groups.js';

export { organizationDialog } from './console_organization.js';

/** @import { App } from '../app/app.js' */
/** @import { Screen } from './console_parts.js' */

/** @type {Record<string, (app: App) => Screen>} */
const SCREENS = {
    people: peopleScreen,
    usergroups: userGroupsScreen,
    invitations: invitationsScreen,
    channels: channelsScreen,
    integrations: integrationsScreen,
    emoji: emojiScreen,
    reports: reportsScreen,
    settings: settingsScreen,
    audit: auditScreen,
    health: healthScreen,
};

export class Console {
    /** @param {App} app @param {string} [tab] - from the address, so it may be anything */
    constructor(app, tab = '') {
        this.app = app;
        this.tab = Object.hasOwn(SCREENS, tab) ? tab : 'people';
        this.screen = SCREENS[this.tab](app);
    }

    /** @param {string} tab */
    choose(tab) {
        this.close();
        this.tab = tab;
        this.screen = SCREENS[tab](this.app);
        this.app.setPageParams({ tab });
        this.app.schedule();
    }

    close() {
        this.screen.close();
    }

    render() {
        const { open } = this.app.client.reports;
        const labels = {
            people: t('People'),
            usergroups: t('User groups'),
            invitations: t('Invitations'),
            channels: t('Channels'),
            integrations: t('Integrations'),
            emoji: t('Emoji'),
            reports: open > 0 ? `${t('Reports')} (${open})` : t('Reports'),
            settings: t('Settings'),
            audit: t('Audit log'),
            health: t('Health'),
        };
        return html`<div class="console-tabs">
                ${tabs(t('Admin console'), labels, this.tab, (tab) => this.choose(tab))}
            </div>
            ${this.screen.render()}`;
    }
}
