/* tests/web/search/typed_filters.test.mjs -- what the server gets for `from:` and `in:` as people type them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { filtersIn, withQuotedNames } from '../../../chatd/web/search/typed_filters.js';

test('a name takes the next words only as far as they match a known name', () => {
    const names = { u: ['Fiona Grant', 'Zoë van Dijk'], c: ['Design', 'Design Team'] };
    for (const [typed, sent = typed] of [
        ['budget from:@Fiona Grant', 'budget from:"Fiona Grant"'],
        ['-FROM:zoe van dijk in:#design team x', '-from:"zoe van dijk" in:"design team" x'],
        ['from:“Fiona Grant” team', 'from:"Fiona Grant" team'],
        ['budget from:@', 'budget'],
        ['from: Fiona Grant', 'from:"Fiona Grant"'],
        ['from: fiona'],
        ['from: in:design', 'in:design'],
        ['from:fiona grants'],
        ['in:fiona grant'],
        ['"from:Fiona Grant" login:design team'],
    ])
        assert.equal(withQuotedNames(typed, filtersIn(typed, names)), sent);
});
