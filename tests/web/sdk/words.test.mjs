/* tests/web/sdk/words.test.mjs -- what people search for is found as they type it. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { plain } from '../../../chatd/js/base/words.js';

test('case, accents and normal forms make no difference', () => {
    const same = [
        ['cafe', 'Café', 'Cafe\u0301', 'CAFÉ'],
        ['strasse', 'Straße', 'STRASSE'],
        ['lodz', 'Łódź'],
        ['istanbul', 'İstanbul'],
        ['οδυσσευσ', 'Οδυσσεύς', 'ΟΔΥΣΣΕΥΣ'],
        ['احمد', 'أحمد'],
        ['ab 12', 'ＡＢ　１２', 'ab ١٢', 'ab ۱۲', 'a\u00adb\u200f १२'],
        ['كريم', 'کریم', 'كـــرِيم'],
        ["o'neill", 'O’Neill'],
        ['caesar', 'Cæsar'],
    ];
    for (const texts of same)
        assert.deepEqual(
            texts.map(plain),
            texts.map(() => texts[0]),
        );
    assert.notEqual(plain('がく'), plain('かく'));
    assert.ok(plain('서울 팀').includes(plain('서울')));
});
