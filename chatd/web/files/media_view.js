/* media_view.js -- the files of a message: pictures and films in a grid, sound with a player, all else as
 * a card. Names are text. */

import { thumbHashToDataURL } from 'thumbhash';

import { t } from '../i18n/i18n.js';
import { loaded, toast } from '../ui/dialogs.js';
import { h, icon, iconButton } from '../ui/dom.js';
import { endingOf, kindOf, mayOpen, shapeOf, sizeText } from './media.js';
import { player } from './player.js';

const ALONE_PX = 360; // A picture that stands alone is no larger.
const DEFAULT_SHAPE = { w: ALONE_PX, h: (ALONE_PX * 3) / 4 };
const BLUR_MAX = 60; // Characters; a ThumbHash has 25 bytes.

/**
 * @typedef {import('./media.js').Media} Media
 *
 * @typedef {object} Files - where they are
 * @property {string} c - the chat
 * @property {import('../../js/files/file_urls.js').FileUrls} addresses
 * @property {(media: Media) => void} look - at a picture, as large as the window
 */

/** @param {Media[]} media @param {Files} files @returns {Node} */
export function mediaNode(media, files) {
    /** @param {Media} one */
    const isSeen = (one) =>
        ['picture', 'video'].includes(kindOf(one)) && files.addresses.shows(one);
    /** @param {Media} one */
    const isHeard = (one) => ['voice', 'audio'].includes(kindOf(one));
    const seen = media.filter(isSeen);
    const box = h('div.media');
    if (seen.length > 0) {
        const cells = seen.map((one) => cell(one, files, seen.length === 1));
        box.append(h('div.media-grid', { 'data-count': seen.length }, ...cells));
    }
    const others = media.filter((one) => !isSeen(one));
    box.append(
        ...others.map((one) =>
            isHeard(one) ? player(one, () => address(one, files)) : fileCard(one, files),
        ),
    );
    return box;
}

/** @param {Media} media @param {Files} files */
const address = (media, { c, addresses }) => addresses.of(c, media);

/** @param {HTMLElement} box @param {{w: number, h: number}} shape */
function fit(box, { w, h: height }) {
    const scale = Math.min(1, ALONE_PX / Math.max(w, height));
    box.style.aspectRatio = `${Math.max(0.5, Math.min(3, w / height))}`;
    box.style.width = `${Math.max(120, Math.round(w * scale))}px`;
}

/** A picture or a film; alone it keeps its shape. @param {Media} media @param {Files} files @param {boolean} [alone] */
export function cell(media, files, alone = false) {
    const isPicture = kindOf(media) === 'picture';
    const label = isPicture ? t('Photo: {name}', { name: media.name }) : media.name;
    const shown = isPicture
        ? h('img', { alt: '', decoding: 'async', draggable: 'false' })
        : h('video', {
              controls: true,
              playsinline: true,
              preload: 'metadata',
              'aria-label': label,
          });
    const look = { type: 'button', 'aria-label': label, onclick: () => files.look(media) };
    const box = isPicture ? h('button.media-cell', look, shown) : h('div.media-cell', {}, shown);
    if (alone) fit(box, shapeOf(media) ?? DEFAULT_SHAPE);
    // Imports and bots may leave out the dimensions.
    if (alone && !shapeOf(media) && shown instanceof HTMLImageElement)
        shown.addEventListener('load', () => {
            const measured = { ...media, w: shown.naturalWidth, h: shown.naturalHeight };
            fit(box, shapeOf(measured) ?? DEFAULT_SHAPE);
            // The message list has to keep its scroll position.
            box.dispatchEvent(new Event('reshaped', { bubbles: true }));
        });
    const blur = blurOf(media);
    if (blur) box.style.backgroundImage = `url(${blur})`;
    // What cannot be shown can be had, at least.
    const give = () => box.replaceWith(fileCard(media, files));
    shown.addEventListener('error', give);
    address(media, files).then((url) => (url ? (shown.src = url) : give()));
    return box;
}

/** @param {Media} media @returns {string} an address; '' when there is none */
export function blurOf({ blur }) {
    if (typeof blur !== 'string' || blur.length > BLUR_MAX) return '';
    try {
        return thumbHashToDataURL(Uint8Array.from(atob(blur), (char) => char.charCodeAt(0)));
    } catch {
        return ''; // Its sender made it up.
    }
}

/** @param {Media} media @param {Files} files */
export async function save(media, { c, addresses }) {
    if (!(await addresses.save(c, media))) toast(t('File unavailable'));
}

/** The kinds of files that people know by their color. */
const COLORS = {
    pdf: /\.pdf$/i,
    table: /\.(xls.?|ods|csv|tsv)$/i,
    document: /\.(doc.?|odt|rtf)$/i,
    slides: /\.(ppt.?|odp)$/i,
};

/** @param {string} name */
const colorOf = (name) => Object.entries(COLORS).find(([, pattern]) => pattern.test(name))?.[0];

/** @param {Media} media @param {Files} files */
export function fileCard(media, files) {
    const { name, size } = media;
    const told = [endingOf(name), sizeText(size)].filter(Boolean).join(' \u00b7 ');
    const download = () => save(media, files);
    const open = async () =>
        (await loaded(import('./document_viewer.js')))?.showDocument(media, files, download);
    const opens = mayOpen(media);
    const title = opens ? t('Open') : t('Download');
    const card = h(
        'button.file-card',
        { type: 'button', title, onclick: opens ? open : download },
        h(
            'span.file-sign',
            { 'aria-hidden': 'true', 'data-kind': colorOf(name) },
            endingOf(name).slice(0, 4),
        ),
        h('span.unseen', {}, title),
        h('span.file-text', {}, h('span.file-name', { dir: 'auto' }, name), h('span', {}, told)),
    );
    if (!opens) {
        card.append(icon('save'));
        return card;
    }
    return h(
        'div.file-row',
        {},
        card,
        iconButton('save', t('Download {name}', { name }), download),
    );
}
