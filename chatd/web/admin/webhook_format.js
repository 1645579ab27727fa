/* webhook_format.js -- the form fields that choose what an incoming webhook accepts. */

import { html, nothing } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { labeled } from '../ui/forms.js';

export const formatNames = () => ({
    slack: t('Slack (most tools)'),
    markdown: t('Markdown (tools for Mattermost)'),
    github: 'GitHub',
});

/** Returns the fields' template, and their values as the arguments of `hook.new`. */
export function formatFields() {
    let [format, mentions] = ['slack', false];
    /** @param {() => void} draw */
    const render = (draw) => {
        const choose = (/** @type {any} */ event) => {
            format = event.target.value;
            mentions &&= format !== 'github';
            draw();
        };
        const toggle = (/** @type {any} */ event) => (mentions = event.target.checked);
        const options = Object.entries(formatNames()).map(
            ([value, name]) => html`<option value=${value}>${name}</option>`,
        );
        return [
            labeled(
                t('Format'),
                html`<select aria-label=${t('Format')} @change=${choose}>
                    ${options}
                </select>`,
            ),
            format === 'github'
                ? nothing
                : html`<label class="check">
                      <input type="checkbox" role="switch" @change=${toggle} />
                      <span>${t('Treat plain text such as @channel as a mention')}</span>
                  </label>`,
        ];
    };
    return { render, values: () => ({ format, mentions }) };
}
