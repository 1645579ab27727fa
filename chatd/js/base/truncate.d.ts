/**
 * Returns at most `max` UTF-16 units, and never part of an emoji or of another character.
 * @param {string} text
 * @param {number} max
 */
export declare function truncate(text: string, max: number): string;
