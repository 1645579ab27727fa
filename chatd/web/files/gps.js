/* gps.js -- takes out of a picture or a film where it was taken. Pure.
 *
 * Phones and cameras write that into a block of tags (Exif, which has the form of TIFF), some programs
 * into a text, too (XMP). Both are blanked where they stand, in whatever format the picture is: nothing
 * else changes, not even how it is turned. PNG has check sums for its parts, so there the parts go.
 * A film (MP4, MOV) has it as a text, in the part that tells of the film: `moov`. */

const GPS = 0x8825; // The tag that leads to it.
const ENTRY_BYTES = 12;
const ENTRIES_MAX = 1000; // More than any camera writes: it is no block of tags.
const VALUE_BYTES = [0, 1, 1, 2, 4, 8, 1, 1, 2, 4, 8, 4, 8]; // By type.
const TIFF = /II\*\0|MM\0\*/g;
const XMP = /<x:xmpmeta[^]*?<\/x:xmpmeta>/g;
const PLACE = /[+-]\d+\.\d+[+-]\d+\.\d+(?:[+-][\d.]+)?\//g; // "+53.5503+009.9920/", as ISO 6709 has it.
const MOOV_BYTES_MAX = 100_000_000; // Of hours of film it is a few megabytes.
const PNG = '\x89PNG\r\n\x1a\n';

/** Byte n is character n. @param {Uint8Array} bytes */
const textOf = (bytes) => new TextDecoder('latin1').decode(bytes);

/**
 * @param {Uint8Array} bytes - of the picture; they are changed
 * @returns {Uint8Array[]} what is left, in pieces
 */
export function withoutPlace(bytes) {
    if (PNG.split('').every((sign, at) => bytes[at] === sign.charCodeAt(0))) return partsOf(bytes);
    const text = textOf(bytes);
    for (const { index } of text.matchAll(TIFF)) blankTags(bytes.subarray(index));
    for (const { 0: xmp, index } of text.matchAll(XMP))
        if (xmp.includes('GPS')) bytes.fill(0x20, index, index + xmp.length);
    return [bytes];
}

/** Those of a PNG that hold no Exif and no text. @param {Uint8Array} bytes */
function partsOf(bytes) {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const parts = [bytes.subarray(0, PNG.length)];
    for (let at = PNG.length, next; at + 12 <= bytes.length; at = next) {
        next = at + 12 + view.getUint32(at);
        const name = textOf(bytes.subarray(at + 4, at + 8));
        if (!/^(eXIf|[itz][ET]Xt)$/.test(name)) parts.push(bytes.subarray(at, next));
    }
    return parts;
}

/** @param {Uint8Array} bytes - they begin as a TIFF does */
function blankTags(bytes) {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const little = bytes[0] === 0x49;
    if (bytes.length < 8) return; // The file ends here.
    /** @param {number} start */
    const entriesAt = (start) => {
        const count = start + 2 <= bytes.length ? view.getUint16(start, little) : 0;
        const end = start + 2 + count * ENTRY_BYTES;
        if (count > ENTRIES_MAX || end > bytes.length) return [];
        return Array.from({ length: count }, (_, at) => start + 2 + at * ENTRY_BYTES);
    };
    for (const entry of entriesAt(view.getUint32(4, little))) {
        if (view.getUint16(entry, little) !== GPS) continue;
        const start = view.getUint32(entry + 8, little);
        const entries = entriesAt(start);
        for (const one of entries) {
            const size =
                VALUE_BYTES[view.getUint16(one + 2, little)] * view.getUint32(one + 4, little);
            const value = view.getUint32(one + 8, little);
            if (size > 4) bytes.fill(0, value, value + size); // Else it stands in the entry.
        }
        if (entries.length > 0) bytes.fill(0, start, entries[entries.length - 1] + ENTRY_BYTES);
    }
}

/** @param {Blob} film @returns {Promise<Blob[]>} what is left, in pieces */
export async function filmWithoutPlace(film) {
    for (let start = 0, end; start + 16 <= film.size; start = end) {
        const head = await film.slice(start, start + 16).arrayBuffer();
        const view = new DataView(head);
        const size = view.getUint32(0);
        end = start + (size === 1 ? Number(view.getBigUint64(8)) : size);
        const isMoov = textOf(new Uint8Array(head, 4, 4)) === 'moov';
        if (end < start + 8 || (isMoov && end - start > MOOV_BYTES_MAX)) break;
        if (!isMoov) continue;
        const moov = new Uint8Array(await film.slice(start, end).arrayBuffer());
        for (const { 0: place, index } of textOf(moov).matchAll(PLACE))
            moov.fill(0x20, index, index + place.length);
        return [film.slice(0, start), new Blob([moov]), film.slice(end)];
    }
    return [film];
}
