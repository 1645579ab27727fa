/* prepare.js -- prepares a file for sending. It removes the location from a photo or video, shrinks a
 * huge photo, and adds the size and a blurred preview, which others see until the file has loaded.
 *
 * A file that this browser cannot read is sent unchanged. */

import { rgbaToThumbHash } from 'thumbhash';

import { attachment } from './attachment.js';
import { typeOf } from './file_type.js';
import { filmWithoutPlace, withoutPlace } from './gps.js';
import { PICTURE_BYTES_MAX, PICTURES } from './media.js';

const EDGE_PX = 2560; // It fills any screen; of a longer one a smaller copy is made.
const SHORT_EDGE_PX = 1920; // A copy is never narrower, so that a long image stays readable.
const WEBP_EDGE_PX = 16383; // The format's limit.
const QUALITY = 0.85;
const BLUR_PX = 100; // Of what a ThumbHash is made.
const CLEANED_BYTES_MAX = 200_000_000; // No camera's picture is larger.
const FILM_MS = 5000; // A browser knows a film by then, or does not know its format.

/** @import { Attachment, Media } from './attachment.js' */

/** @param {File} chosen @returns {Promise<Attachment>} */
export async function prepare(chosen) {
    const type = await typeOf(chosen);
    const file = type === chosen.type ? chosen : new File([chosen], chosen.name, { type });
    const [kind] = file.type.split('/');
    if (kind === 'image' && file.type !== 'image/svg+xml') return picture(file);
    if (kind !== 'video' && kind !== 'audio') return attachment(file, {});
    const parts = await filmWithoutPlace(file);
    return attachment(new File(parts, file.name, { type: file.type }), await film(file));
}

/** @param {File} file */
async function picture(file) {
    const bitmap = await createImageBitmap(file).catch(() => null); // Turned as it is to be seen.
    const original = attachment(await cleaned(file), bitmap ? aboutOf(bitmap) : {});
    if (!bitmap) return original;
    const copy = await copyOf(bitmap, file);
    bitmap.close();
    const { blur } = original.media;
    return copy ? attachment(copy.file, { ...copy.size, blur }, original) : original;
}

/** @param {File} file */
async function cleaned(file) {
    if (file.size > CLEANED_BYTES_MAX) return file;
    const parts = withoutPlace(new Uint8Array(await file.arrayBuffer()));
    return new File(/** @type {BlobPart[]} */ (parts), file.name, { type: file.type });
}

/** @param {CanvasImageSource} source @param {number} w @param {number} h */
function draw(source, w, h) {
    const canvas = document.createElement('canvas');
    Object.assign(canvas, { width: w, height: h });
    const context = /** @type {CanvasRenderingContext2D} */ (canvas.getContext('2d'));
    context.imageSmoothingQuality = 'high';
    context.drawImage(source, 0, 0, w, h);
    return canvas;
}

/** @param {CanvasImageSource} source @param {number} w @param {number} h */
function pixelsOf(source, w, h) {
    const context = /** @type {CanvasRenderingContext2D} */ (draw(source, w, h).getContext('2d'));
    return context.getImageData(0, 0, w, h).data;
}

/** @param {number} edge - as long as the longer one may be @param {number} width @param {number} height */
function within(edge, width, height) {
    const scale = Math.min(1, edge / Math.max(width, height));
    /** @param {number} length */
    const px = (length) => Math.max(1, Math.round(length * scale));
    return { w: px(width), h: px(height) };
}

/**
 * A copy that all browsers show, and that is no larger than a screen; null: it is so itself.
 * @param {ImageBitmap} bitmap
 * @param {File} file
 */
async function copyOf(bitmap, { name, type, size: bytes }) {
    const { width, height } = bitmap;
    const edge = Math.max(EDGE_PX, SHORT_EDGE_PX * Math.max(width / height, height / width));
    const size = within(edge, width, height);
    const known = PICTURES.test(type);
    // The other formats hold screenshots, drawings and animations, which a copy would damage.
    const shrinks =
        type === 'image/jpeg' ? size.w < width : type === 'image/png' && bytes > PICTURE_BYTES_MAX;
    if (known && !shrinks) return null;
    if (type === 'image/tiff') return null; // It may have several pages, or be a camera's raw file.
    const opaque = pixelsOf(bitmap, BLUR_PX, BLUR_PX).every(
        (value, at) => at % 4 < 3 || value > 250,
    );
    const wanted = opaque ? 'image/jpeg' : edge > WEBP_EDGE_PX ? 'image/png' : 'image/webp';
    const canvas = draw(bitmap, size.w, size.h);
    const blob = await new Promise((resolve) => canvas.toBlob(resolve, wanted, QUALITY));
    if (!blob || (known && blob.size >= bytes)) return null;
    const ending = blob.type.replace('image/', '.').replace('jpeg', 'jpg');
    return {
        size,
        file: new File([blob], name.replace(/\.\w+$/, '') + ending, { type: blob.type }),
    };
}

/** @param {ImageBitmap | HTMLVideoElement} source */
function aboutOf(source) {
    const [width, height] =
        source instanceof HTMLVideoElement
            ? [source.videoWidth, source.videoHeight]
            : [source.width, source.height];
    const { w, h } = within(BLUR_PX, width, height);
    const data = pixelsOf(source, w, h);
    return { w: width, h: height, blur: btoa(String.fromCharCode(...rgbaToThumbHash(w, h, data))) };
}

/** Of a film or a sound. @param {File} file @returns {Promise<Partial<Media>>} */
async function film(file) {
    const video = document.createElement('video');
    const url = URL.createObjectURL(file);
    const known = new Promise((resolve) => {
        video.onloadeddata = resolve;
        video.onerror = resolve;
        setTimeout(resolve, FILM_MS);
    });
    Object.assign(video, { muted: true, preload: 'auto', src: url });
    await known;
    const { duration, videoWidth } = video;
    const dur = Number.isFinite(duration) ? { dur: Math.round(duration * 10) / 10 } : {};
    const about = videoWidth > 0 ? { ...aboutOf(video), ...dur } : dur;
    video.removeAttribute('src');
    URL.revokeObjectURL(url);
    return about;
}
