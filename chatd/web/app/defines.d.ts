/* defines.d.ts -- the constants that build.mjs substitutes into sw.js and boot.js. */
declare const FILES: string[];
declare const TEXTS: Record<string, Record<string, string> | undefined>;
