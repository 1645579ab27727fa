/** To compare with others of its kind, not to be shown. @param {string} text */
export declare function plain(text: string): string;
