/* tests/web/i18n/i18n.test.mjs -- the language of the page: how texts are found, filled and counted. */
import assert from 'node:assert/strict';
import { afterEach, test } from 'node:test';

import { choose, list, speak, t, tn } from '../../../chatd/web/i18n/i18n.js';

afterEach(() => speak({ code: 'en', locale: 'en' }, {}));

test('English needs no catalogue', () => {
    assert.equal(t('{who} left', { who: 'Anna' }), 'Anna left');
    assert.equal(t('{who} left', { who: '$& {who}' }), '$& {who} left');
    assert.equal(tn('{n} message', '{n} messages', 1), '1 message');
    assert.equal(tn('{n} message', '{n} messages', 1200), '1,200 messages');
    assert.equal(list(['a', 'b', 'c']), 'a, b and c');
});

test('a language has its own plurals, and English where it lacks a text', () => {
    const messages = { one: 'رسالة', few: '{n} رسائل', other: '{n} رسالة' };
    speak({ code: 'ar', locale: 'ar-EG' }, { '{n} messages': messages });
    const said = [1, 3, 100].map((n) => tn('{n} message', '{n} messages', n));
    assert.deepEqual(said, ['رسالة', '3 رسائل', '100 رسالة']);
    assert.equal(t('Cancel'), 'Cancel');
});

test('a name in the other direction stands apart from its sentence', () => {
    assert.equal(t('{who} left', { who: 'דנה' }), '\u2068דנה\u2069 left');
    speak({ code: 'ar', locale: 'ar' }, { '{who} left': 'غادر {who}' });
    assert.equal(t('{who} left', { who: 'Anna' }), 'غادر \u2068Anna\u2069');
});

test('dates are written as in the reader\u2019s region', () => {
    assert.deepEqual(choose(null, ['en-US', 'en', 'de']), { code: 'en', locale: 'en-US' });
    assert.deepEqual(choose(null, ['pt-BR']), { code: 'en', locale: 'en-GB' });
    assert.deepEqual(choose('xx', []), { code: 'en', locale: 'en-GB' });
});
