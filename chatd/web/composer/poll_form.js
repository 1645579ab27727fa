/* poll_form.js -- the form that `/poll` opens. It is loaded on first use. */

import { html } from 'lit-html';

import { randomId } from '../../js/base/ids.js';
import { KEYCAPS, pollBody } from '../../js/chats/polls.js';
import { t } from '../i18n/i18n.js';
import { form, hint, labeled } from '../ui/forms.js';
import { notTaken } from './not_taken.js';

const QUESTION_MAX = 300;
const OPTION_MAX = 200;

/** Reads `Question`, `"Question" "A" "B"` with any kind of quotes, or one part per line. @param {string} text */
export function partsOf(text) {
    const QUOTED =
        /["\u201c\u201d\u201e\u00ab]([^"\u201c\u201d\u201e\u00bb]*)["\u201c\u201d\u00bb]/g;
    const allQuoted = text.replace(QUOTED, '').trim() === '';
    return linesOf(
        allQuoted ? [...text.matchAll(QUOTED)].map(([, part]) => part).join('\n') : text,
    );
}

/** @param {string} text */
const linesOf = (text) =>
    text
        .split('\n')
        .map((line) => line.trim())
        .filter(Boolean);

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
    /** @param {Record<string, string>} fields */
    const create = (fields) => {
        const poll = /** @type {const} */ ([fields.question.trim(), linesOf(fields.options)]);
        const problem = problemOf(...poll);
        if (problem) throw { msg: problem };
        const why = one.send(pollBody(...poll), randomId(8), { th: th || undefined });
        if (why !== null) throw { msg: notTaken(why) };
        dialog.close();
        if (composer.one !== one || composer.th !== th || composer.text !== typed) return;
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
