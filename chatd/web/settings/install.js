/* install.js -- whether the page runs as an installed app, and the browser's offer to install it. */

/** In the user's store: true after a login by QR code, and false once the installed app is set up. */
export const SETUP_DUE = 'phone setup';

/** `prompt` is the `beforeinstallprompt` event, which comes once, soon after the page loads.
 * @type {{prompt: any}} */
export const installOffer = { prompt: null };

export const isInstalled = () => matchMedia('(display-mode: standalone)').matches;

export function keepInstallOffer() {
    window.addEventListener('beforeinstallprompt', (event) => (installOffer.prompt = event));
}
