/* push_settings.js -- the form for the notification rule, quiet hours and email digests. */

import { html, nothing } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { busy } from '../ui/dialogs.js';
import { labeled } from '../ui/forms.js';

/** @import { Client } from '../../js/client.js' */

const NIGHT = '22:00-07:00';

/**
 * Loads the rules, and returns a function that renders their form.
 * @param {Client} client
 * @param {() => void} changed
 */
export function pushRules({ session }, changed) {
    const tz = Intl.DateTimeFormat().resolvedOptions().timeZone;
    /** @type {{rule: string, quiet?: string, mail?: boolean, to?: string} | null} */
    let stored = null; // The form stays disabled without an answer from the server.
    session.request('push.get', {}).then(
        (reply) => {
            stored = reply;
            changed();
        },
        () => {},
    );
    /** Saves the control that has changed. @param {any} event */
    const save = ({ target, currentTarget: { elements } }) => {
        const { rule, quiet, from, to, mail } = elements;
        /** @type {object} */
        let fields = { quiet: quiet.checked ? `${from.value}-${to.value}` : '', tz };
        if (target === rule) fields = { rule: rule.value };
        else if (target === mail) fields = { mail: mail.checked };
        else if (!from.value || !to.value) return;
        busy(target, () => session.request('push.set', fields));
    };
    return () => {
        const { rule, quiet, mail, to } = stored ?? {};
        const [start, end] = (quiet || NIGHT).split('-');
        const options = Object.entries({
            all: t('All messages'),
            mentions: t('Mentions and direct messages'),
            nothing: t('Nothing'),
        }).map(
            ([value, text]) =>
                html`<option value=${value} .selected=${value === rule}>${text}</option>`,
        );
        const digest = html`<label class="check">
            <input type="checkbox" name="mail" .checked=${mail === true} />
            <span>${t('Email a digest to {to} while I am away', { to: to ?? '' })}</span>
        </label>`;
        return html`<fieldset
            class="fields push-rules"
            ?disabled=${stored === null}
            @change=${save}
        >
            ${labeled(
                t('When I am away, notify me about'),
                html`<select name="rule">
                    ${options}
                </select>`,
            )}
            <label class="check">
                <input type="checkbox" name="quiet" .checked=${Boolean(quiet)} />
                <span>${t('Quiet hours')}</span>
            </label>
            <div class="times">
                ${labeled(t('From'), html`<input type="time" name="from" required .value=${start} />`)}
                ${labeled(t('Until'), html`<input type="time" name="to" required .value=${end} />`)}
            </div>
            ${to ? digest : nothing}
        </fieldset>`;
    };
}
