/* qr.js -- drawing a QR code, and scanning one with the camera. */

import decodeQR from 'qr/decode.js';

import { qrPath } from '../auth/qr_path.js';
import { html, t } from './kit.js';

const SCAN_INTERVAL_MS = 150;

/** @param {string} text */
export function qrCode(text) {
    const { box, path } = qrPath(text);
    return html`<svg class="qr-code" viewBox=${box} role="img" aria-label=${t('QR code')}>
        <path d=${path} />
    </svg>`;
}

export class Scanner {
    video = Object.assign(document.createElement('video'), {
        className: 'qr-camera',
        autoplay: true,
        playsInline: true,
        ariaHidden: 'true',
    });
    canvas = document.createElement('canvas');
    /** @type {MediaStream | null} */
    stream = null;
    stopped = false;

    /** Rejects if there is no camera to use. @param {(text: string) => void} found - for each new code */
    async start(found) {
        const video = { facingMode: 'environment', width: 1280, height: 720 };
        this.stream = await navigator.mediaDevices.getUserMedia({ video });
        if (this.stopped) return this.stop(); // The dialog closed while the browser was asking.
        this.video.muted = true;
        this.video.srcObject = this.stream;
        let last = '';
        this.timer = setInterval(() => {
            const text = this.read();
            if (text && text !== last) found((last = text));
        }, SCAN_INTERVAL_MS);
        return undefined;
    }

    read() {
        const { videoWidth: width, videoHeight: height } = this.video;
        if (width === 0) return null;
        Object.assign(this.canvas, { width, height });
        const context = this.canvas.getContext('2d', { willReadFrequently: true });
        if (!context) return null;
        context.drawImage(this.video, 0, 0);
        try {
            return decodeQR(context.getImageData(0, 0, width, height));
        } catch {
            return null; // This frame has no code.
        }
    }

    stop() {
        this.stopped = true;
        clearInterval(this.timer);
        for (const track of this.stream?.getTracks() ?? []) track.stop();
    }
}
