/* emoji_files.js -- where the emoji are, by language. The build writes the files, and puts their
 * addresses here (build.mjs): they come when they are first wanted, not with the page. */

/** @type {Record<string, string>} */
export const EMOJI_FILES = {};
