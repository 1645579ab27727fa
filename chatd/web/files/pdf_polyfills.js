/* pdf_polyfills.js -- what PDF.js needs, and the oldest browsers that Parley supports lack.
 *
 * The build puts this text before each module of PDF.js, so it must declare no names. */

/** @type {any} */ (Promise).withResolvers ??= () => {
    /** @type {Record<string, unknown>} */
    const parts = {};
    parts.promise = new Promise((resolve, reject) => Object.assign(parts, { resolve, reject }));
    return parts;
};

// PDF.js only shortens buffers with this.
if (!('transferToFixedLength' in ArrayBuffer.prototype))
    Object.defineProperty(ArrayBuffer.prototype, 'transferToFixedLength', {
        /** @this {ArrayBuffer} @param {number} length */
        value(length) {
            return this.slice(0, length);
        },
    });
