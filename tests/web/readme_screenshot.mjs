/* tests/web/readme_screenshot.mjs -- takes admin/docs/screenshot.png, the picture in the README, on a
 * temporary cluster with sample data.
 *
 *     admin/install screenshot && node tests/web/readme_screenshot.mjs
 *
 * It needs the release build and the browser tooling, which `tests/run -R web_browser_test` sets up. */
import { execFileSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';

import { Pages } from './lib/pages.mjs';
import { addSampleTeam } from './lib/sample_team.mjs';

const OUTPUT = new URL('../../admin/docs/screenshot.png', import.meta.url);
const MAX_BYTES = 200000;

/** @returns {string} a time zone in which it is now between 11:00 and noon */
function lateMorningZone() {
    const hoursWest = new Date().getUTCHours() - 11;
    return `Etc/GMT${hoursWest < 0 ? '' : '+'}${hoursWest}`;
}

const pages = await Pages.open(['--font-render-hinting=none']);
try {
    const ids = await addSampleTeam(pages.cluster);
    const page = await pages.visit(1, ids.Alice, {
        viewport: { width: 1440, height: 824 },
        deviceScaleFactor: 2,
        locale: 'en-US',
        timezoneId: lateMorningZone(),
        bypassCSP: true,
    });
    // The client uses the system's font, which would make the picture depend on the machine.
    await page.addStyleTag({ content: ":root { font-family: Inter, 'Noto Color Emoji'; }" });
    for (const name of ['Bob', 'Carol', 'Erin']) await pages.cluster.user(ids[name]).connect();
    await page.locator('.list .presence').nth(2).waitFor();
    await page.locator('.chat', { hasText: 'checkout-launch' }).click();
    await page.getByRole('button', { name: '4 replies' }).click();
    await page.locator('.replies .msg').nth(4).waitFor();
    await page.mouse.move(0, 0);

    const input = await page.screenshot();
    const png = execFileSync('pngquant', ['--speed', '1', '--nofs', '--strip', '-'], { input });
    if (png.length > MAX_BYTES) throw new Error(`the screenshot is too large: ${png.length} bytes`);
    await writeFile(OUTPUT, png);
} finally {
    await pages.close();
}
