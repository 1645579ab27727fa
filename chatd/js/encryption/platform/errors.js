/* errors.js -- every failure of the engine has a named reason. ENCRYPTION.md lists them. */

export class EncryptionError extends Error {
    /**
     * @param {string} reason
     * @param {string} message
     * @param {object} [details] - `users`, or the fields of the server's refusal
     */
    constructor(reason, message, details) {
        super(message);
        Object.assign(this, details);
        this.reason = reason;
    }
}

/** @param {string} reason @param {string} message @param {string[]} users */
export function usersError(reason, message, users) {
    return new EncryptionError(reason, `${message}: ${users.join(', ')}`, { users });
}

export function lockedError() {
    return new EncryptionError('locked', 'this device does not have the encryption keys yet');
}

/** Whether the server's view of this device or its identity differs from ours. @param {any} error */
export function isOutdated(error) {
    return ['COUNTER', 'NODEVICE', 'VER'].includes(error.t);
}

/**
 * Names the reason for any error. The library reports a failure of its store only as text.
 * @param {any} error
 * @returns {EncryptionError}
 */
export function classify(error) {
    if (error instanceof EncryptionError) return error;
    const text = `${error?.name}: ${error?.message ?? error?.description ?? error}`;
    if (error?.name === 'RuntimeError') {
        return new EncryptionError('crashed', `the encryption library crashed (${text})`);
    }
    // When the quota is exceeded, the library says only that its transaction was aborted.
    if (/QuotaExceeded|Transaction to be committed/i.test(text)) {
        return new EncryptionError('storage-full', 'there is no space left for encryption keys');
    }
    if (error instanceof DOMException || /DomException|IndexedDB|crypto store/i.test(text)) {
        return new EncryptionError('storage-blocked', `cannot store encryption keys (${text})`);
    }
    return new EncryptionError('internal', `encryption failed (${text})`);
}

/**
 * Rethrows `error` unless it only means that the library rejected its input.
 * @param {unknown} error
 * @returns {undefined}
 */
export function throwUnlessBadInput(error) {
    const named = classify(error);
    if (named.reason !== 'internal') throw named;
}

/** Rethrows `error` unless it came from the server or the network. @param {any} error */
export function throwUnlessRemote(error) {
    if (error.reason !== 'offline' && error.reason !== 'refused') throw error;
}
