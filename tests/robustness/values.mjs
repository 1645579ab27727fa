/* tests/robustness/values.mjs -- the values that are tried in every field, and how they get there.
 *
 * Values are JSON text, because JavaScript cannot represent all that a sender can write. */
import { SOAKING } from '../lib/environment.mjs';

const json = JSON.stringify;

/* One character of each class that a terminal acts on. */
export const CONTROLS = 'a\x1b[2J\x07\b\r\n\x7f\x9b31m\u061c\u200f\u2028\u202e\u2066z';
/* Any of them but the newline. */
export const RAW_CONTROL = /[^\P{Cc}\n]|[\p{Bidi_Control}\u2028\u2029]/u;

/* By name: every JSON type, and some huge values. The field is left out for `missing`. */
const TYPICAL = {
    missing: undefined,
    null: 'null',
    true: 'true',
    'largest integer': '9007199254740991',
    'control characters and HTML': json(
        `${CONTROLS}"><img src=x onerror=alert(1)><script>alert(1)</script>`,
    ),
    'deep emphasis': json(`${'*'.repeat(7000)}a${'*'.repeat(7000)}`),
    'name of a prototype member': '"constructor"',
    'unclosed markup': json('[_http://(`~~\n> - '.repeat(700)),
    'array over several lines': '[\r\n\tnull,\n\n{"toString":1}\n]',
    'object without a string form':
        '{"toString":1,"valueOf":1,"length":1e9,"__proto__":{"text":1}}',
};

const RARE = {
    false: 'false',
    zero: '0',
    negative: '-1.5',
    'largest number': '1e308',
    'infinite number': '1e999',
    'number of 5,000 digits': '9'.repeat(5000),
    'empty string': '""',
    'control characters': json(CONTROLS),
    'null character': json('a\0z'),
    HTML: json('"><img src=x onerror=alert(1)><script>alert(1)</script>'),
    'long word': json('w'.repeat(30000)),
    'empty array': '[]',
    'deep array': `${'['.repeat(25)}${']'.repeat(25)}`,
    'long array': json(Array(7000).fill(0)),
    'empty object': '{}',
};

/* Only `tests/run --soak` tries the rare values too. */
export const VALUES = SOAKING ? { ...TYPICAL, ...RARE } : TYPICAL;

/* The paths of all members and elements of a value, such as ['media', '0', 'id']. */
export function pathsOf(value) {
    if (typeof value !== 'object') return [];
    const below = ([key, member]) => [[key], ...pathsOf(member).map((path) => [key, ...path])];
    return Object.entries(value).flatMap(below);
}

/* Returns `fields` as JSON text, with the JSON text `value` at `path`. */
export function withValue(fields, path, value) {
    const copy = structuredClone(fields);
    const parent = path.slice(0, -1).reduce((object, key) => object[key], copy);
    parent[path.at(-1)] = value === undefined ? undefined : '<value>';
    return json(copy).replace('"<value>"', () => value);
}
