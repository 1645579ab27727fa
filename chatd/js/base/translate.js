/* translate.js -- the SDK's few labels are English unless the application installs a translator. */

/** Returns the translation of an English label. @type {(text: string) => string} */
export let t = (text) => text;

/** @param {(text: string) => string} translator */
export function setTranslator(translator) {
    t = translator;
}
