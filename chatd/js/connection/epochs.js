/* epochs.js -- sends positions with their epoch, so that a restore cannot change their meaning. */

const STREAMS_MAX = 100000; // In each of two generations.
export const FIRST_EPOCH = 1; // No position is older.

/**
 * @typedef {object} Known
 * @property {number} epoch
 * @property {number} highest - the highest position that the program got in that epoch
 * @property {boolean} read - whether the program may rely on records that it read
 * @property {number[]} inHand - the positions in the record or event that it read last
 */

/** @param {any} error */
export const isRestore = (error) => error?.reason === 'restored';

/** Remembers in which epoch the program got the positions of each stream or chat. */
export class Epochs {
    /** @type {Map<string, Known>} */
    recent = new Map();
    /** @type {Map<string, Known>} */
    older = new Map();

    /** @param {() => number} currentEpoch */
    constructor(currentEpoch) {
        this.currentEpoch = currentEpoch;
    }

    /** @param {string} stream */
    get(stream) {
        return this.recent.get(stream) ?? this.older.get(stream);
    }

    /**
     * After a restore, an append or info() does not vouch for records that were read before it.
     * @param {string} stream
     * @param {number} position
     * @param {number} [epoch]
     * @param {number[]} [inHand] - set if the program has read the record
     */
    note(stream, position, epoch, inHand) {
        const known = this.get(stream);
        const read = inHand !== undefined;
        if (known && known.epoch === epoch) {
            known.highest = Math.max(known.highest, position);
            known.read ||= read;
            known.inHand = inHand ?? known.inHand;
        } else if (epoch && (read || !known?.read)) {
            if (this.recent.size >= STREAMS_MAX)
                [this.older, this.recent] = [this.recent, new Map()];
            this.recent.set(stream, { epoch, highest: position, read, inHand: inHand ?? [] });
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
     * Returns the epoch of positions that this instance has given to the program. After a restore, a
     * number from the program's database may equal a new one, so only the record in hand gets the new
     * epoch.
     * @param {string} stream
     * @param {number[]} positions
     */
    of(stream, positions) {
        const known = this.get(stream);
        if (!known || positions.length === 0) return undefined;
        const { epoch, highest, inHand } = known;
        const isReused = epoch !== FIRST_EPOCH && epoch === this.currentEpoch();
        const isKnown = positions.every((one) =>
            isReused ? inHand.includes(one) : one <= highest,
        );
        return isKnown ? epoch : undefined;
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
        // As a start or a trim, the program may pass either a record that it got, or the next one.
        const epoch =
            value > after && (this.of(stream, [value - after]) ?? this.of(stream, [value]));
        return epoch ? { [name]: value, epoch } : { [name]: value };
    }
}
