/* tests/web/i18n/translations.test.mjs -- the page says everything in every language.
 *
 * When texts have no translation yet, the test prints them as lines for the catalogue. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { LANGUAGES } from '../../../chatd/web/i18n/i18n.js';
import { sourceFiles } from '../lib/sources.mjs';

const LITERAL = String.raw`('(?:[^'\\\n]|\\.)*')`;
const CALL = new RegExp(String.raw`(?<![\w.])(tn?)\(\s*${LITERAL}?(?:,\s*${LITERAL})?`, 'g');
const COUNTS = Array.from({ length: 1000 }, (_, n) => n);

/** @param {string} literal - in single quotes */
const read = (literal) =>
    JSON.parse(`"${literal.slice(1, -1).replaceAll('"', '\\"').replaceAll("\\'", "'")}"`);

/** What t() and tn() are called with: the text, and whether it counts. */
function textsOf(file) {
    const source = readFileSync(file, 'utf8');
    return [...source.matchAll(CALL)].map(([call, name, first, second]) => {
        const text = name === 'tn' ? second : first;
        assert.ok(text, `${file}: write the text where it is translated: ${call}`);
        return [read(text), name === 'tn'];
    });
}

const files = sourceFiles('.js').filter((file) => !/\/i18n\/\w+\.js$/.test(file));
const texts = new Map(files.flatMap(textsOf));

const namesIn = (text) => [...new Set(text.match(/\{\w+\}/g))].sort().join(' ');

/** What is wrong with a translation; '' when nothing is. */
function faultOf(text, counts, said, forms) {
    const all = counts ? forms.map((form) => said[form]) : [said];
    if (all.some((one) => typeof one !== 'string' || one === '')) return 'a form is missing';
    // "One message" needs no number.
    const wanted = (one) => (counts && !one.includes('{n}') ? text.replace('{n}', '') : text);
    return all.every((one) => namesIn(one) === namesIn(wanted(one))) ? '' : 'other {names}';
}

for (const [code, { name, load }] of Object.entries(LANGUAGES)) {
    if (code === 'en') continue;
    test(name, async () => {
        const { default: catalogue } = await load();
        const plurals = new Intl.PluralRules(code);
        const forms = [...new Set(COUNTS.map((n) => plurals.select(n)))];
        const empty = (counts) =>
            counts ? `{ ${forms.map((form) => `${form}: ''`).join(', ')} }` : "''";
        const missing = [...texts].filter(([text]) => !Object.hasOwn(catalogue, text));
        const lines = missing.map(([text, counts]) => `    '${text}': ${empty(counts)},`);
        assert.ok(lines.length === 0, `chatd/web/i18n/${code}.js lacks\n${lines.join('\n')}`);
        const unused = Object.keys(catalogue).filter((text) => !texts.has(text));
        assert.deepEqual(unused, [], 'no source says this');
        for (const [text, counts] of texts)
            assert.equal(faultOf(text, counts, catalogue[text], forms), '', text);
    });
}
