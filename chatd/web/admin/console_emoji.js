/* console_emoji.js -- adding and removing the organization's custom emoji. */

import { guard } from 'lit-html/directives/guard.js';

import { shortcodeNode } from '../emoji/custom.js';
import { foldName } from '../emoji/emoji.js';
import { shrink } from '../users/photo_picker.js';
import {
    confirmDialog,
    emptyState,
    glyph,
    hint,
    html,
    iconAction,
    labeled,
    t,
} from './console_kit.js';
import { attempt, entry, formDialog, List, named } from './console_parts.js';

/** @import { Client } from '../../js/client.js' */

const COUNT_MAX = 500; // The server's limits.
const BYTES_MAX = 128 * 1024;
const PART_BYTES = 45000; // Per request.
const NAME_BYTES_MAX = 60;
const NAME = /^[\p{L}\p{N}][\p{L}\p{M}\p{N}_+-]*$/u;
const SIDE_PX = 96; // Even an uncompressed PNG of this size fits, so transparency is never lost.

/**
 * Returns the image's parts in base64. A GIF that fits stays as it is, since it may be animated.
 * @param {Blob} file
 */
async function prepare(file) {
    const scaled = await shrink(file, false, SIDE_PX); // This also refuses what is not an image.
    if (file.size > BYTES_MAX || (await file.slice(0, 3).text()) !== 'GIF') return [scaled];
    const bytes = new Uint8Array(await file.arrayBuffer());
    const parts = [];
    for (let at = 0; at < bytes.length; at += PART_BYTES)
        parts.push(btoa(String.fromCharCode(...bytes.subarray(at, at + PART_BYTES))));
    return parts;
}

/** @param {Client} client @param {string} name @param {Blob} file */
async function upload({ session }, name, file) {
    const parts = await prepare(file);
    for (const [i, data] of parts.entries()) {
        const more = i < parts.length - 1;
        await session.request('emoji.add', { name, data, offset: i * PART_BYTES, more });
    }
}

/** Fills an empty name from the file's. @param {any} event */
function suggestName({ target: { files, form } }) {
    const name = foldName(files[0]?.name.replace(/\.\w+$/, '') ?? '');
    form.elements.code.value ||= (name.match(/[\p{L}\p{M}\p{N}_]+/gu) ?? []).join('-');
}

/** @param {Client} client @param {() => void} added */
function addDialog(client, added) {
    const fields = () => [
        labeled(
            t('Image'),
            html`<input
                type="file"
                name="image"
                accept="image/png,image/jpeg,image/webp,image/gif,image/avif"
                required
                @change=${suggestName}
            />`,
        ),
        hint(t('Large images are scaled down. Only GIFs of up to 128 KiB stay animated.')),
        labeled(
            t('Name'),
            html`<input
                type="text"
                name="code"
                dir="auto"
                placeholder="ship-it"
                autocomplete="off"
                autocapitalize="off"
                required
            />`,
        ),
    ];
    formDialog(t('Add emoji'), fields, t('Save'), async (/** @type {any} */ { code, image }) => {
        const name = foldName(code.trim()).replace(/^:|:$/g, '');
        if (!NAME.test(name))
            throw new Error(t('Use only letters and digits, with hyphens instead of spaces.'));
        if (new TextEncoder().encode(name).length > NAME_BYTES_MAX)
            throw new Error(t('This name is empty or too long. Choose another one.'));
        await upload(client, name, image).catch((refusal) => {
            if (refusal.t === 'VER')
                throw new Error(t('Someone else is uploading an emoji. Try again.'));
            if (refusal.t !== 'QUOTA') throw refusal;
            throw new Error(
                t('There can be at most {n} custom emoji. Remove one first.', { n: COUNT_MAX }),
            );
        });
        added();
    });
}

/** @param {import('../app/app.js').App} app @returns {import('./console_parts.js').Screen} */
export function emojiScreen(app) {
    const { client } = app;
    /** @type {List<{name: string}>} */
    const list = new List(app, async () => ({
        items: (await client.session.request('emoji.list', {})).emoji,
    }));
    /** @param {{name: string}} one */
    const row = (one) => {
        const name = `:${one.name}:`;
        const remove = attempt(app, async () => {
            const question = t(
                'Remove {name}? Messages and reactions will show its name instead.',
                { name },
            );
            if (!(await confirmDialog(question, t('Remove')))) return;
            await client.session.request('emoji.remove', { name: one.name });
            list.remove(one);
            document.getElementById('add-emoji')?.focus(); // The row had the focus.
        });
        const image = guard([name], () => shortcodeNode(name));
        return entry(
            html`<span class="console-emoji" aria-hidden="true">${image}</span>`,
            named(name),
            [],
            iconAction('close', t('Remove {name}', { name }), remove),
        );
    };
    const add = () => addDialog(client, () => list.pager.reload());
    const render = () => {
        const help = t('Add images that everyone can use in messages and reactions.');
        return html`<div class="toolbar">
                <button type="button" id="add-emoji" class="secondary" @click=${add}>
                    ${glyph('plus')} ${t('Add emoji')}
                </button>
            </div>
            ${list.render(t('Custom emoji'), row, emptyState('smile', t('Custom emoji'), help))}`;
    };
    return { render, close: () => list.pager.stop() };
}
