/* tests/web/screenshots.mjs FOLDER [PATTERN] -- a picture of every scene whose name matches, on a
 * computer, a tablet and a phone, light and dark: look at them after each change of what people see.
 *
 * A scene that fails does not end the others. */
import { mkdir } from 'node:fs/promises';
import path from 'node:path';

import { SCENES, Stage } from './lib/scenes.mjs';

const [folder = '/tmp/parley-screenshots', pattern = ''] = process.argv.slice(2);
const WIDTHS = [1440, 820, 390];
const SCHEMES = /** @type {const} */ (['light', 'dark']);

async function shoot(stage, scene, width) {
    const page = await stage.play(width, scene);
    for (const colorScheme of SCHEMES) {
        await page.emulateMedia({ colorScheme });
        await page.screenshot({
            path: path.join(folder, `${scene.name}-${width}-${colorScheme}.png`),
        });
    }
    await page.context().close();
}

await mkdir(folder, { recursive: true });
const stage = await Stage.open();
stage.patience = 10000;
try {
    for (const scene of SCENES.filter(({ name }) => new RegExp(pattern).test(name)))
        for (const width of WIDTHS)
            await shoot(stage, scene, width).catch((error) => {
                process.exitCode = 1;
                console.error(`${scene.name} ${width}: ${error.message}`);
            });
} finally {
    await stage.close();
}
