/* i18n.js -- the language of the page: its text, plurals, lists, numbers and direction.
 *
 * Text is written in English where it is shown, t('{who} left', { who }), and is the key of its
 * translation in de.js and so on. The catalogue is loaded before the first drawing, after the modules: so
 * t() is called while drawing, never while a module loads. What has no translation is English. */

import { setTranslator } from '../../js/base/translate.js';

/** @typedef {Record<string, string | Record<string, string>>} Catalogue - plurals: by category */
/** @typedef {Record<string, string | number>} Values */

/** By code. @type {Record<string, {name: string, load: () => Promise<{default: Catalogue}>}>} */
export const LANGUAGES = {
    de: { name: 'Deutsch', load: () => import('./de.js') },
    en: { name: 'English', load: async () => ({ default: {} }) },
    es: { name: 'Español', load: () => import('./es.js') },
    fr: { name: 'Français', load: () => import('./fr.js') },
    ar: { name: 'العربية', load: () => import('./ar.js') },
    ja: { name: '日本語', load: () => import('./ja.js') },
};
const RTL = new Set(['ar']);
export const RTL_LETTER = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufeff]/;

let page = inLanguage('en', 'en', {});

/** Formatters are slow to create, so that waits for their first use. @template T @param {() => T} create */
function once(create) {
    /** @type {T | undefined} */
    let value;
    return () => (value ??= create());
}

/** @param {string} code @param {string} locale @param {Catalogue} catalogue */
function inLanguage(code, locale, catalogue) {
    // Arabic has digits of its own, which do not fit those in names, versions and durations.
    const written = new Intl.Locale(locale, { numberingSystem: 'latn' }).toString();
    return {
        code,
        locale: written,
        catalogue,
        dir: RTL.has(code) ? 'rtl' : 'ltr',
        plurals: once(() => new Intl.PluralRules(code)),
        numbers: once(() => new Intl.NumberFormat(written)),
        // British lists have no comma before "and".
        lists: once(() => new Intl.ListFormat(code === 'en' ? 'en-GB' : code)),
    };
}

/**
 * Which language, and in which region's way dates and numbers are written.
 * @param {string | null} chosen - by the person; null: as the browser
 * @param {readonly string[]} browser - its languages, the best first
 */
export function choose(chosen, browser) {
    /** @param {string} tag */
    const codeOf = (tag) => tag.split('-')[0].toLowerCase();
    const wanted = [chosen ?? '', ...browser].map(codeOf);
    const code = wanted.find((one) => Object.hasOwn(LANGUAGES, one)) ?? 'en';
    // Who reads English as a foreign language expects 24 hours and the day before the month.
    const usual = code === 'en' ? 'en-GB' : code;
    return { code, locale: browser.find((tag) => codeOf(tag) === code) ?? usual };
}

/**
 * From now on the page is in this language.
 * @param {{code: string, locale: string}} choice
 * @param {Catalogue} catalogue
 */
export function speak({ code, locale }, catalogue) {
    page = inLanguage(code, locale, catalogue);
    setTranslator(t);
}

/**
 * Load the page's language; when that fails, it is English.
 * @param {string | null} chosen - by the person; null: as the browser
 */
export async function loadLanguage(chosen) {
    const choice = choose(chosen, navigator.languages);
    try {
        speak(choice, (await LANGUAGES[choice.code].load()).default);
    } catch {
        // No connection: text in English is better than none.
    }
    document.documentElement.lang = page.code;
    document.documentElement.dir = page.dir;
}

/** The page's language: a key of LANGUAGES. */
export const language = () => page.code;

/** For Intl: the page's language, as the reader's region writes it. */
export const locale = () => page.locale;

/**
 * Values take the place of {their names}; without a value the braces stay. Names written in the
 * other direction do not turn the sentence around them.
 * @param {string} text @param {Values} values
 */
export function fill(text, values) {
    return text.replace(/\{(\w+)\}/g, (whole, name) => {
        const value = values[name];
        if (typeof value === 'number') return page.numbers().format(value);
        return value === undefined ? whole : isolate(value);
    });
}

/** @param {string} value */
function isolate(value) {
    const apart = page.dir === 'rtl' || RTL_LETTER.test(value);
    return apart ? `\u2068${value}\u2069` : value;
}

/** @param {string} text - in English @param {Values} values @returns {string} */
export function t(text, values = {}) {
    return fill(/** @type {string} */ (page.catalogue[text] ?? text), values);
}

/**
 * For a count: tn('{n} message', '{n} messages', n). The text for many is the key.
 * @param {string} one @param {string} many @param {number} n @param {Values} values
 */
export function tn(one, many, n, values = {}) {
    const forms = /** @type {Record<string, string>} */ (
        page.catalogue[many] ?? { one, other: many }
    );
    return fill(forms[page.plurals().select(n)] ?? forms.other, { n, ...values });
}

/** "Anna", "Anna and Ben", "Anna, Ben and Cy". @param {string[]} names */
export function list(names) {
    return page.lists().format(names.map(isolate));
}
