/* files_dialog.js -- the pictures and files of a chat, the latest first: a dialog that shows and saves
 * them. */

import { t, tn } from '../i18n/i18n.js';
import { sheet } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { whyNot } from '../ui/errors.js';
import { listTime } from '../ui/time.js';
import { kindOf, mediaOf } from './media.js';
import { cell, mediaNode } from './media_view.js';
import { viewer } from './viewer.js';

/** @import { WireEvent } from '../../js/base/types.js' */
/** @import { Media } from '../../js/files/uploads.js' */

const PAGE = 200; // Messages.
const WANTED = 20; // Files that a look further back brings, if there are so many
const PAGES_MAX = 10; // within so many pages.

/** In the details of the open chat. @param {import('../app/app.js').App} app */
export const filesButton = (app) =>
    h(
        'button.link.files-way',
        { type: 'button', onclick: () => filesDialog(app, app.active.c) },
        t('Photos and files'),
    );

/** @param {import('../app/app.js').App} app @param {string} c */
export async function filesDialog(app, c) {
    const { client } = app;
    /** @type {import('./media.js').Media[]} */
    const pictures = [];
    /** @type {import('./media_view.js').Files} */
    const files = {
        c,
        addresses: client.addresses,
        look: (picture) => viewer(pictures, picture, files),
    };
    const grid = h('div.media-grid.all-pictures');
    const list = h('ul.all-files', { 'aria-label': t('Files') });
    const note = h('p.quiet-text', { role: 'status' });
    const more = h('button.link', { type: 'button', onclick: () => load() }, t('Show older'));
    sheet(t('Photos and files'), grid, list, note, more);

    /** @type {number | undefined} */
    let from;
    const page = async () => {
        const fields = { c, back: true, fold: true, limit: PAGE, from };
        /** @type {{ev: WireEvent[], prev?: number}} */
        const { ev, prev = 0 } = await client.session.request('hist', fields);
        from = prev;
        return ev.filter(({ x }) => !x).reverse();
    };
    /** @param {WireEvent} event @param {Media} media */
    const add = ({ u, ts, at = ts }, media) => {
        if (kindOf(media) === 'picture') {
            pictures.push(media);
            grid.append(cell(media, files));
            return;
        }
        const told = `${client.people.name(u)}, ${listTime(at, client.now())}`;
        list.append(
            h('li', {}, mediaNode([media], files), h('span.quiet-text', { dir: 'auto' }, told)),
        );
    };
    const count = () => pictures.length + list.children.length;
    const load = async () => {
        note.textContent = t('Loading\u2026');
        more.hidden = true;
        const wanted = count() + WANTED;
        try {
            for (let pages = 0; pages < PAGES_MAX && count() < wanted && from !== 0; pages++)
                for (const ev of await page())
                    for (const media of mediaOf(ev.media)) add(ev, media);
            note.textContent =
                count() > 0 ? tn('{n} file', '{n} files', count()) : t('Nothing here yet.');
        } catch (refusal) {
            note.textContent = whyNot(refusal);
        }
        more.hidden = from === 0;
    };
    await load();
}
