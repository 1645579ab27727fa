/* duration.js -- formats a length of time. */

/** Returns "0:42" or "1:02:05", rounded up to whole seconds. @param {number} ms */
export function duration(ms) {
    const seconds = Math.max(0, Math.ceil(ms / 1000));
    /** @param {number} number */
    const two = (number) => String(number).padStart(2, '0');
    const minutes = Math.floor(seconds / 60);
    const rest = two(seconds % 60);
    if (minutes < 60) return `${minutes}:${rest}`;
    return `${Math.floor(minutes / 60)}:${two(minutes % 60)}:${rest}`;
}
