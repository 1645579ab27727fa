/** Returns "0:42" or "1:02:05", rounded up to whole seconds. @param {number} ms */
export declare function duration(ms: number): string;
