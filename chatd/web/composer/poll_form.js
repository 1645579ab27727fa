/* poll_form.js -- the form that `/poll` opens. It is loaded on first use. */

import { html } from 'lit-html';

import { cleanText, randomId } from '../../js/base/ids.js';
import { KEYCAPS, pollBody } from '../../js/chats/polls.js';
import { t } from '../i18n/i18n.js';
import { form, hint, labeled } from '../ui/forms.js';
import { notTaken } from './not_taken.js';
import { linesOf, partsOf } from './poll_text.js';
import { findUsernames } from './usernames.js';

const QUESTION_MAX = 300;
const OPTION_MAX = 200;

/** Returns what is wrong with the poll, or ''. @param {string} question @param {string[]} options */
function problemOf(question, options) {
    if (question === '') return t('Enter a question.');
    if (options.length < 2 || options.length > KEYCAPS.length) return t('Enter 2 to 10 options.');
    if (new Set(options).size < options.length) return t('Two options are the same.');
    if (question.length > QUESTION_MAX || options.some(({ length }) => length > OPTION_MAX))
        return t('A question can have 300 characters, and an option 200.');
    return '';
}

/**
 * @param {import('./composer.js').Composer} composer
 * @param {import('../ui/kit.js').Dialog} dialog
 * @param {{one: any, th?: number, typed: string, text: string}} command - where and what the user typed
 */
export function pollForm(composer, dialog, { one, th, typed, text }) {
    if (composer.confidential) return hint(t('Polls do not work in an encrypted chat.'));
    const [question = '', ...options] = partsOf(text);
    const { mentions } = composer;
    mentions.prepare(one);
    /** @param {Record<string, string>} fields */
    const create = async (fields) => {
        const poll = /** @type {const} */ ([fields.question.trim(), linesOf(fields.options)]);
        const problem = problemOf(...poll);
        if (problem) throw { msg: problem };
        const draft = cleanText(pollBody(...poll).text);
        const withNames = await findUsernames(
            mentions,
            one,
            mentions.read(one, draft).missed.unknown,
        );
        const { b, ment, missed } = composer.bodyOf(one, withNames(draft));
        const isHere = composer.one === one && composer.th === th;
        const broadcast = isHere && composer.broadcast.checked;
        const why = one.send({ ...b, poll: true }, randomId(8), {
            th: th || undefined,
            broadcast,
            ment,
        });
        if (why !== null) throw { msg: notTaken(why) };
        dialog.close();
        mentions.sent(one);
        if (!isHere) return;
        composer.broadcast.checked = false;
        composer.showHint(missed, { b });
        if (composer.text !== typed) return;
        composer.area.value = '';
        composer.changed();
    };
    return form(
        html`${labeled(t('Question'), html`<input name="question" autofocus dir="auto" autocomplete="off" value=${question} />`)}
        ${labeled(t('Options, one per line'), html`<textarea name="options" dir="auto" rows="5" .defaultValue=${options.join('\n')}></textarea>`)}
        ${hint(t('Each person has one vote, and can change it. Everyone sees who voted for what.'))}`,
        t('Create poll'),
        create,
    );
}
