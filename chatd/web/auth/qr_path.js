/* qr_path.js -- a QR code as an SVG path. The page loads this on first use. */

import encodeQR from 'qr';

/** @param {string} text */
export function qrPath(text) {
    const rows = encodeQR(text, 'raw', { ecc: 'low', border: 4 });
    const dots = rows.flatMap((row, y) => row.map((dark, x) => (dark ? `M${x} ${y}h1v1h-1z` : '')));
    return { box: `0 0 ${rows.length} ${rows.length}`, path: dots.join('') };
}
