/* defines.d.ts -- the constants that build.mjs substitutes into the scripts. */
declare const ENCRYPTION_WORKER: string;
declare const TICKER: string;
declare const LIBRARY: string;
declare const FILES: string[];
declare const TEXTS: Record<string, Record<string, string> | undefined>;
declare const VIEWER_FILES: Record<string, string>;
declare const VIEWER_STYLE: string;
declare const SCREENS_STYLE: string;
declare const INTERACTIVE_STYLE: string;
