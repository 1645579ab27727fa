/* tests/web/timers/reminder_text.test.mjs -- what /remind reads from the phrases that people type. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { localText, nextOccurrence } from '../../../chatd/web/timers/recurrence.js';
import { readReminder } from '../../../chatd/web/timers/reminder_text.js';
import { findRepetition } from '../../../chatd/web/timers/repeat_text.js';

process.env.TZ = 'America/New_York';
const NOW = Date.parse('2027-03-10T14:20:30'); // A Wednesday. The clocks change on Sunday.

/** Each case has the text, the note, the first time that is due, and any repetition. @param {string} locale @param {string[][]} cases */
function expect(locale, cases) {
    const found = cases.map(([text]) => {
        const { note, at, repeat } = readReminder(text, NOW, locale);
        if (!repeat)
            return at ? [text, note, localText(at, process.env.TZ).slice(5)] : [text, note];
        const rule = [repeat.interval, repeat.every, repeat.days].join(' ').trim();
        return [text, note, nextOccurrence(repeat, NOW).toISOString().slice(5, 16), rule];
    });
    assert.deepEqual(found.map(String), cases.map(String));
}

test('a month may come first in any region, and an unclear date gives no time', () => {
    for (const locale of ['en', 'en-GB', 'de'])
        expect(locale, [
            ['me on Dec 24 to file', 'file', '12-24T09:00'],
            ['me on May 15 at 3pm to file', 'file', '05-15T15:00'],
            ['me in Jan 2015 to file', 'in Jan 2015 to file'],
            ['me in an hour and a half to eat', 'in an hour and a half to eat'],
        ]);
    expect('en', [['me on 4/5 to file', 'file', '04-05T09:00']]);
    expect('en-GB', [['me on 4/5 to file', 'file', '05-04T09:00']]);
});

test('a time is read from either end of the text, and leaves the note', () => {
    expect('en-US', [
        ['me in 10 minutes to check the oven', 'check the oven', '03-10T14:30'],
        ['me to check the oven in 2 hours', 'check the oven', '03-10T16:20'],
        ['me today at 15:00 to call Ann', 'call Ann', '03-10T15:00'],
        ['remind me tomorrow at 9', '', '03-11T09:00'],
        ['me to pay the rent tomorrow.', 'pay the rent', '03-11T09:00'],
        ['me on Monday that the office is closed', 'the office is closed', '03-15T09:00'],
        ['me on Wednesday to vote', 'vote', '03-17T09:00'],
        ['me next week to ask again', 'ask again', '03-17T09:00'],
        ['me in 3 days to ask again', 'ask again', '03-13T09:00'],
        ['me at 3 to leave', 'leave', '03-10T15:00'],
        ['me at 9am to leave', 'leave', '03-11T09:00'],
        ['me tomorrow at noon to eat', 'eat', '03-11T12:00'],
        ['me tomorrow afternoon to eat', 'eat', '03-11T15:00'],
        ['me at 21:00 UTC to deploy', 'deploy', '03-10T16:00'],
        ['me at 2:00 UTC to deploy', 'deploy', '03-10T21:00'],
        ['me to renew it on 4/5', 'renew it', '04-05T09:00'],
        ['me to renew it on June 1 at 10:30', 'renew it', '06-01T10:30'],
        ['me tomorrow to call Bob at 4pm', 'call Bob', '03-11T16:00'],
        ['me tomorrow at 8 to prepare the Friday demo', 'prepare the Friday demo', '03-11T08:00'],
        ['call Bob tomorrow about the bill', 'call Bob tomorrow about the bill', '03-11T09:00'],
        ['me "lunch at 12 on Friday" in 1 hour', 'lunch at 12 on Friday', '03-10T15:20'],
        ['me to send the daily report at 5pm', 'send the daily report', '03-10T17:00'],
        ['me on the 15th at 3pm to pay', 'pay', '03-15T15:00'],
        ['me to go to the 3rd floor tomorrow morning', 'go to the 3rd floor', '03-11T09:00'],
        ['me on the 2nd of May to pay', 'pay', '05-02T09:00'],
        ['me to thank every speaker tomorrow', 'thank every speaker', '03-11T09:00'],
    ]);
    expect('en-GB', [['me to renew it on 4/5', 'renew it', '05-04T09:00']]);
});

test('a repetition is read', () => {
    expect('en-US', [
        ['me every Thursday and Saturday at 8:30 am to run', 'run', '03-11T08:30', '1 week 4,6'],
        ['to stand up at 9:15 every weekday', 'stand up', '03-11T09:15', '1 week 1,2,3,4,5'],
        ['me every day at 5pm to go home', 'go home', '03-10T17:00', '1 day'],
        ['me to stretch daily', 'stretch', '03-11T09:00', '1 day'],
        ['me every evening to lock up', 'lock up', '03-10T20:00', '1 day'],
        ['me every Mon-Fri at 9 to plan', 'plan', '03-11T09:00', '1 week 1,2,3,4,5'],
        ['me on Mondays to plan', 'plan', '03-15T09:00', '1 week 1'],
        ['me every Mon, Tues and Fri to plan', 'plan', '03-12T09:00', '1 week 1,2,5'],
        ['me every other Monday to plan', 'plan', '03-15T09:00', '2 week 1'],
        ['me every 3 weeks on Friday to plan', 'plan', '03-12T09:00', '3 week 5'],
        ['me to pay on the 31st of every month', 'pay', '03-31T09:00', '1 month'],
        ['me every 3 months on the 1st to pay', 'pay', '04-01T09:00', '3 month'],
        ['me every 2 months on the 20th to pay', 'pay', '03-20T09:00', '2 month'],
        ['me every January 5 to renew', 'renew', '01-05T09:00', '1 year'],
        ['me every day starting Monday to log', 'log', '03-15T09:00', '1 day'],
    ]);
});

test('a text that names no usable time gets none, and keeps its words', () => {
    const texts = [
        'call Ann',
        'Meeting notes',
        'review the March report',
        'buy sun cream now',
        'take a second look',
        'book the 2 day course',
        'say good morning to Ann',
        'every day except Sunday feed the cat',
        'every day at 9am and 5pm feed the cat',
        'every Tuesday to Thursday at 9 feed the cat',
        'every 15th at 9 pay',
        'in 99999 years pay',
        'fix 2-3 bugs',
        'read https://example.org/2027-04-01/today',
        'today at 8:00 call Ann',
        'drink every 2 hours',
        'every last Friday at 4pm demo',
        'the first Monday of every month report',
        'every day until Friday water the plants',
    ];
    expect(
        'en-US',
        texts.map((text) => [text, text]),
    );
});

test('a long run of separators is read quickly', () => {
    const start = performance.now();
    const { rule } = findRepetition(`every Monday${', '.repeat(28)}x`, 'en-US');
    assert.deepEqual(rule.days, [1]);
    assert.ok(performance.now() - start < 2000);
});

test("the page's language is read, and so is English", () => {
    expect('de-DE', [
        ['mich morgen um 15 Uhr Ann anrufen', 'Ann anrufen', '03-11T15:00'],
        ['jeden Montag um 10 Uhr planen', 'planen', '03-15T10:00', '1 week 1'],
        ['me in 10 minutes to eat', 'eat', '03-10T14:30'],
    ]);
    expect('fr-FR', [
        ['demain à 15h appeler Ann', 'appeler Ann', '03-11T15:00'],
        ['tous les lundis à 10h planifier', 'planifier', '03-15T10:00', '1 week 1'],
    ]);
    expect('es-ES', [['llamar a Ann el viernes a las 15:00', 'llamar a Ann', '03-12T15:00']]);
    expect('ja-JP', [
        ['明日の15時に電話する', '電話する', '03-11T15:00'],
        ['毎週月曜日の10時に会議', '会議', '03-15T10:00', '1 week 1'],
    ]);
    expect('ar', [['me tomorrow to eat', 'eat', '03-11T09:00']]);
});
