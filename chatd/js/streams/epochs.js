/* epochs.js -- sends positions with their epoch, so that a restore cannot change their meaning. */

const STREAMS_MAX = 100000; // In each of two generations.

/**
 * @typedef {object} Known
 * @property {number} epoch
 * @property {number} highest - the highest position that the program got in that epoch
 * @property {boolean} read - whether the program may rely on records that it read
 */

/** @param {any} error */
export const isRestore = (error) => error?.reason === 'restored';

/** Remembers in which epoch the program got each stream's positions, for plain numbers. */
export class Epochs {
    /** @type {Map<string, Known>} */
    recent = new Map();
    /** @type {Map<string, Known>} */
    older = new Map();

    /** @param {string} stream */
    get(stream) {
        return this.recent.get(stream) ?? this.older.get(stream);
    }

    /**
     * After a restore, an append or info() does not vouch for records that were read before it.
     * @param {string} stream
     * @param {number} position
     * @param {number} [epoch]
     */
    note(stream, position, epoch, read = false) {
        const known = this.get(stream);
        if (known && known.epoch === epoch) {
            known.highest = Math.max(known.highest, position);
            known.read ||= read;
        } else if (epoch && (read || !known?.read)) {
            if (this.recent.size >= STREAMS_MAX)
                [this.older, this.recent] = [this.recent, new Map()];
            this.recent.set(stream, { epoch, highest: position, read });
        }
    }

    /**
     * The program has been told of the restore, so the next position that it gets replaces the old ones.
     * @param {string} stream
     */
    reported(stream) {
        const known = this.get(stream);
        if (known) known.read = false;
    }

    /**
     * Returns the request fields for a position or a cursor.
     * @param {string} stream
     * @param {'from' | 'trim' | 'expect' | 'seq'} name
     * @param {number | string} [value]
     * @returns {Record<string, number>}
     */
    fields(stream, name, value) {
        if (value === undefined) return {};
        // These name the record after the one that the program has seen.
        const after = Number(name === 'from' || name === 'trim');
        const cursor = typeof value === 'string' && /^(\d+)@(\d+)(?::.*~(.*)~)?$/.exec(value);
        if (cursor && (cursor[3] ?? stream) === stream)
            return { [name]: Number(cursor[1]) + after, epoch: Number(cursor[2]) };
        // JSON would drop a NaN.
        if (typeof value !== 'number' || !Number.isInteger(value))
            throw new TypeError(
                `"${value}" is neither an integer nor a cursor of the stream "${stream}"`,
            );
        const known = this.get(stream);
        const isKnown = known && value > after && value - after <= known.highest;
        return isKnown ? { [name]: value, epoch: known.epoch } : { [name]: value };
    }
}
