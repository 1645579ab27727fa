/* tests/web/messages/polls.test.mjs -- the format of a poll, and the rule of one vote per person. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { KEYCAPS, pollBody, pollOf, Tally } from '../../../chatd/js/chats/polls.js';
import { partsOf } from '../../../chatd/web/composer/poll_text.js';

test('a poll is read back from its text, and other texts are not polls', () => {
    const body = pollBody(' Where\nto? ', ['A', '2️⃣ B']);
    assert.deepEqual(pollOf(body), { question: 'Where to?', options: ['A', '2️⃣ B'] });
    for (const text of ['Q', 'Q\n1️⃣ A', 'Q\n1️⃣ A\n3️⃣ B', 7])
        assert.equal(pollOf({ poll: true, text }), null);
    assert.equal(pollOf({ text: body.text }), null);
});

test('the text of /poll is split however people separate its parts', () => {
    for (const text of [
        '"Lunch?" "Pizza" "Soup"',
        'Lunch? "Pizza" "Soup"',
        '“Lunch?”, “Pizza", "Soup”',
        "'Lunch?' 'Pizza' ‘Soup’",
        '「Lunch?」「Pizza」、「Soup」',
        'Lunch? «Pizza» or «Soup»?',
        'Lunch? Pizza, Soup',
        'Lunch?, Pizza,Soup',
        'Lunch? Pizza or Soup',
        'Lunch? | Pizza | Soup',
        'Lunch?\n- Pizza\n2. Soup',
    ])
        assert.deepEqual(partsOf(text), ['Lunch?', 'Pizza', 'Soup'], text);
    assert.deepEqual(partsOf('Watch "Dune"? "Yes" "No"'), ['Watch "Dune"?', 'Yes', 'No']);
    assert.deepEqual(partsOf("Who's in? 'I'm in' 'No'"), ["Who's in?", "I'm in", 'No']);
    assert.deepEqual(partsOf('Price? 1,000, 2,000'), ['Price?', '1,000', '2,000']);
    assert.deepEqual(partsOf('昼食？ピザ、スープ'), ['昼食？', 'ピザ', 'スープ']);
    for (const text of [
        'Best day: Mon, Tue',
        'Best day: Mon or Tue',
        'Best day: Mon | Tue',
        'Best day：Mon、Tue',
    ])
        assert.deepEqual(partsOf(text), ['Best day', 'Mon', 'Tue'], text);
    assert.deepEqual(partsOf('Start: 9:30, 10:00, 11:00'), ['Start', '9:30', '10:00', '11:00']);
    assert.deepEqual(partsOf('Vote: day | Mon | Tue'), ['Vote: day', 'Mon', 'Tue']);
    assert.deepEqual(partsOf('Vote: day? Mon, Tue'), ['Vote: day?', 'Mon', 'Tue']);
    assert.deepEqual(partsOf('A :pizza: day, Mon, Tue'), ['A :pizza: day', 'Mon', 'Tue']);
    for (const text of ['Hi all, who is in, and when?', 'Shall we watch "Dune"', 'Tea or coffee?'])
        assert.deepEqual(partsOf(text), [text]);
});

test("only a person's latest vote counts, until they take that one back", () => {
    const tally = new Tally(1, 2, { votes: { ann: 1 }, head: 5 });
    const events = [];
    const react = (u, option, on, re = 1) => {
        events.push({ s: 5 + events.length, k: 'react', re, u, b: { e: KEYCAPS[option - 1], on } });
        tally.advance(events);
        return Object.fromEntries(tally.votes);
    };
    assert.deepEqual(react('ann', 2, true), { ann: 1 }, 'the result already includes this event');
    assert.deepEqual(react('ann', 2, true), { ann: 2 });
    assert.deepEqual(react('ann', 1, false), { ann: 2 });
    assert.deepEqual(react('ann', 7, true), { ann: 2 }, 'there is no such option');
    assert.deepEqual(react('bob', 1, true, 2), { ann: 2 }, 'that is another message');
    assert.deepEqual(react('ann', 2, false), {});
    assert.equal(tally.outdated, false);
    tally.advance([{ s: 20, k: 'del', re: 6, b: { of: 1 } }]);
    assert.equal(tally.outdated, true);
});
