/** Returns the translation of an English label. @type {(text: string) => string} */
export declare let t: (text: string) => string;
/** @param {(text: string) => string} translator */
export declare function setTranslator(translator: (text: string) => string): void;
