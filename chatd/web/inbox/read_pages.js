/* read_pages.js -- reads folded history pages of many chats with few requests. */

const BATCH_MAX = 50; // The server's limit.

/**
 * @typedef {{c: string, th?: number, from?: number, to?: number, limit: number, back?: boolean,
 *     replies?: boolean}} PageRequest - the fields of `hist`
 * @typedef {{ev: any[], head: number, prev?: number, read?: number}} Page
 */

/** @param {string} c @param {number} s @returns {PageRequest} */
export const pageOfMessage = (c, s) => ({ c, from: s, to: s, limit: 1, replies: true });

/**
 * Returns a promise for each page. One that the batch lacks, such as a page of cold history, is
 * requested by itself, so that it delays no other.
 * @param {import('../../js/client.js').Client} client
 * @param {PageRequest[]} requests
 * @returns {Promise<Page>[]}
 */
export function readPages(client, requests) {
    const { session } = client;
    if (requests.length === 0) return [];
    /** @param {PageRequest} request */
    const readOne = (request) => session.request('hist', { ...request, fold: true });
    const batch = session
        .request('hist.batch', { pages: requests.slice(0, BATCH_MAX) })
        .then(({ pages }) => {
            const first = requests
                .slice(0, Math.max(1, pages.length))
                .map((request, at) => (pages[at]?.ev ? pages[at] : readOne(request)));
            return [...first, ...readPages(client, requests.slice(first.length))];
        });
    return requests.map(async (_, at) => (await batch)[at]);
}
