/* attachment.js -- a file that is ready to be sent. prepare.js makes one of a chosen file. */

import { randomId } from '../../js/base/ids.js';

/**
 * @typedef {import('./media.js').Media} Media
 *
 * @typedef {object} Attachment
 * @property {File} file
 * @property {Media} media
 * @property {Attachment | null} original - when this is a smaller copy
 */

/** @param {File} file @param {Partial<Media>} about @param {Attachment | null} original */
export function attachment(file, about, original = null) {
    const { name, type: mime, size } = file;
    return { file, media: { key: randomId(8), name, mime, size, ...about }, original };
}
