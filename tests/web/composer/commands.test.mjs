/* tests/web/composer/commands.test.mjs -- which texts ask for a command, and which are messages. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { commandOf } from '../../../chatd/web/composer/commands.js';

test('a slash and a name ask for a command; paths and double slashes are text', () => {
    assert.deepEqual(commandOf('/deploy'), { name: 'deploy', text: '' });
    assert.deepEqual(commandOf('/deploy web\nnow'), { name: 'deploy', text: 'web\nnow' });
    assert.deepEqual(commandOf('/tell /etc/hosts'), { name: 'tell', text: '/etc/hosts' });
    for (const text of ['/', '//deploy', '/etc/hosts', '/Deploy', ' /deploy', '/1', 'a /deploy'])
        assert.equal(commandOf(text), null, text);
});
