/**
 * Returns a text without case and accents. Syllables stay decomposed, so that a name matches while
 * an input method is still composing it.
 * @param {string} text
 */
export declare function plain(text: string): string;
/** The same for finished text: composed, and with single spaces. @param {string} text */
export declare const phrase: (text: string) => string;
/**
 * Whether two spellings can mean the same word. People leave accents out, but do not type others.
 * @param {string} a @param {string} b - with the same plain() as a
 */
export declare const accentsAgree: (a: string, b: string) => boolean;
/**
 * Returns a function that gives the kind of boundary at a position in the text.
 * @param {string} text
 * @returns {(at: number) => 'none' | 'compound' | 'unmarked' | 'clear'} none: it is inside a word;
 *     compound: inside a word of a script without spaces; unmarked: between two such words, or next
 *     to a Korean syllable; clear: there is no letter on one side
 */
export declare function boundariesOf(text: string): (at: number) => 'none' | 'compound' | 'unmarked' | 'clear';
/** Whether a text has one of the keywords, as whole words. @param {string} text @param {string[]} keywords */
export declare function hasKeyword(text: string, keywords: string[]): boolean;
/**
 * Whether each word of a query starts a word of a name or title. Symbols such as emoji count only
 * if the query has nothing else.
 * @param {string} name @param {string} query
 */
export declare function namedLike(name: string, query: string): boolean;
