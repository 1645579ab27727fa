/* tests/model/random.mjs -- random choices that a seed determines. */
import { createHash } from 'node:crypto';

export class Random {
    #count = 0;

    constructor(seed) {
        this.seed = seed;
    }

    /* A number in [0, 1). */
    next() {
        const digest = createHash('sha1').update(`${this.seed}/${this.#count++}`).digest();
        return digest.readUInt32LE() / 2 ** 32;
    }

    below(limit) {
        return Math.floor(this.next() * limit);
    }

    chance(probability) {
        return this.next() < probability;
    }

    /* Returns undefined for an empty collection. */
    pick(collection) {
        const items = [...collection];
        return items[this.below(items.length)];
    }

    /* Picks from the first collection with the given probability, and otherwise from the second. */
    prefer(probability, preferred, others) {
        return (this.chance(probability) ? this.pick(preferred) : undefined) ?? this.pick(others);
    }

    shuffle(items) {
        const keyed = items.map((item) => [this.next(), item]);
        return keyed.sort(([a], [b]) => a - b).map(([, item]) => item);
    }
}
