/* network.js -- what the browser knows of this computer's network and of the tab, for the session. */

/** The script of a worker that takes the place of a hidden tab's timers. */
export const TICKER_SOURCE = 'setInterval(() => postMessage(0), 500);';
const TICKER_DELAY_MS = 1000; // A page that is being closed is hidden first.

const tickerBlob = () =>
    URL.createObjectURL(new Blob([TICKER_SOURCE], { type: 'text/javascript' }));

/**
 * Makes the session retry when the network changes or the page becomes visible, and keeps it on time
 * while the page is hidden. Chromium then delays the page's timers by up to a minute, but not a worker's.
 * @param {import('./session.js').Session} session
 * @param {Window} window
 * @param {string} [tickerUrl] - a script with TICKER_SOURCE, if the page may not run `blob:` workers
 */
export function watchNetwork(session, window, tickerUrl) {
    const { navigator, document } = window;
    const look = () => session.network(!navigator.onLine);
    /** @type {Worker | undefined} */
    let ticker;
    const startTicker = () => {
        if (ticker || document.visibilityState === 'visible') return;
        ticker = new Worker((tickerUrl ??= tickerBlob()));
        ticker.onmessage = () => session.tick();
    };
    window.addEventListener('online', look);
    window.addEventListener('offline', look);
    document.addEventListener('visibilitychange', () => {
        ticker?.terminate();
        ticker = undefined;
        if (document.visibilityState === 'visible') session.hurry();
        else setTimeout(startTicker, TICKER_DELAY_MS);
    });
    setTimeout(startTicker, TICKER_DELAY_MS);
    session.offline = !navigator.onLine;
}
