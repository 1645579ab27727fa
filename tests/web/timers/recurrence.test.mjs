/* tests/web/timers/recurrence.test.mjs -- the next occurrence that a form predicts. The cases are
 * those of the server's recurrence_test. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { nextOccurrence } from '../../../chatd/web/timers/recurrence.js';

/* Each date is the occurrence after the one before it. */
function expect(fields, ...dates) {
    const rule = { interval: 1, tz: 'UTC', ...fields, start: `${fields.start}T09:00` };
    const next = (date) =>
        nextOccurrence(rule, Date.parse(`${date}T09:00Z`))
            .toISOString()
            .slice(0, 10);
    assert.deepEqual(dates.slice(0, -1).map(next), dates.slice(1));
}

test('intervals count from the start, and weeks begin on Monday', () => {
    expect(
        { every: 'day', interval: 3, start: '2027-01-01' },
        '2027-02-01',
        '2027-02-03',
        '2027-02-06',
    );
    const weekly = { every: 'week', interval: 2, days: [1, 7], start: '2026-12-23' };
    expect(weekly, '2026-12-01', '2026-12-27', '2027-01-04', '2027-01-10', '2027-01-18');
    expect(
        { every: 'month', interval: 5, start: '2027-01-15' },
        '2027-07-01',
        '2027-11-15',
        '2028-04-15',
    );
});

test('a short month uses its last day', () => {
    expect(
        { every: 'month', start: '2027-12-31' },
        '2028-01-31',
        '2028-02-29',
        '2028-03-31',
        '2028-04-30',
    );
    expect({ every: 'year', start: '2028-02-29' }, '2030-02-28', '2031-02-28', '2032-02-29');
});

test('the zone of the rule decides whether today is over', () => {
    const daily = { every: 'day', start: '2027-01-01' };
    expect({ ...daily, tz: 'America/New_York' }, '2027-03-14', '2027-03-14');
    expect({ ...daily, tz: 'Asia/Tokyo' }, '2027-03-14', '2027-03-15');
    expect({ ...daily, tz: 'Nowhere/Town' }, '2027-03-14', '2027-03-15');
});
