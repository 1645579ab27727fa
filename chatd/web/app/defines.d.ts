/* defines.d.ts -- the constants that build.mjs substitutes into the scripts in this folder. */
declare const ENCRYPTION_WORKER: string;
declare const LIBRARY: string;
declare const FILES: string[];
declare const TEXTS: Record<string, Record<string, string> | undefined>;
