/* paged_list.js -- a list that loads older entries on request, one page at a time. */

import { t } from '../i18n/i18n.js';
import { h } from '../ui/dom.js';
import { whyNot } from '../ui/errors.js';

/**
 * @typedef {object} Page
 * @property {Node[]} rows
 * @property {any} before - the cursor of the next page
 * @property {boolean} more
 * @property {string} emptyText - shown if the list still has no rows
 */

/**
 * Shows the list, and resolves once its first page has loaded.
 * @param {import('../settings/preferences.js').Show} show
 * @param {string} title
 * @param {HTMLElement} list
 * @param {(before: any) => Promise<Page>} loadPage
 */
export async function showPagedList(show, title, list, loadPage) {
    const note = h('p.quiet-text', { role: 'status' }, t('Loading\u2026'));
    const more = h('button.link', { type: 'button', hidden: true }, t('Show older'));
    show(title, note, list, more);
    /** @type {unknown} */
    let before;
    const load = async () => {
        try {
            const page = await loadPage(before);
            list.append(...page.rows);
            before = page.before;
            more.hidden = !page.more;
            note.textContent = list.children.length > 0 ? '' : page.emptyText;
        } catch (refusal) {
            note.textContent = whyNot(refusal);
        }
    };
    more.addEventListener('click', load);
    await load();
}
