export declare const ESCAPES: RegExp;
/** The text without its invisible escapes. @param {string} text */
export declare const unescaped: (text: string) => string;
