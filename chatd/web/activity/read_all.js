/* read_all.js -- "Mark all as read" on the Activity page. */

import { pendingOf } from '../../js/chats/inbox.js';
import { RANGES_MAX } from '../../js/chats/seen_ranges.js';

/**
 * Marks only the listed messages as read, each with a range. If a chat has no space for that many
 * ranges, its read mark moves to the last mention instead: a further range would replace an earlier
 * one, whose mention would be unread again.
 * @param {import('../../js/client.js').Client} client
 */
export async function readAll(client) {
    const rows = [...client.inbox.rows.values()];
    for (const row of rows) {
        const { c } = row;
        // Marking just an encrypted keyword as read would reveal it.
        const isEncrypted = client.encryption.isEncrypted(c);
        const seqs = pendingOf(row).flatMap(({ s, th, kept, keyword, broadcast }) =>
            (th && !(keyword && broadcast)) || kept || (keyword && isEncrypted) ? [] : s,
        );
        client.mentions.dismiss(c, 0);
        const stored = client.inbox.rows.get(c)?.ranges?.length ?? 0;
        if (client.mentions.hasRanges && stored + seqs.length <= RANGES_MAX)
            for (const s of seqs) await client.session.request('mark.range', { c, from: s, to: s });
        else if (seqs.length > 0) client.mark(c, { read: Math.max(...seqs) });
        if (client.activity.markedUnread(row) > 0) await client.setMine(c, { unseen: false });
    }
    for (const { c } of rows) await client.threads.readAll(c);
}
