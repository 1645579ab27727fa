/* network.js -- what the browser knows of this computer's network, for the session. */

/**
 * Makes the session retry when the network changes or the page becomes visible.
 * @param {import('./session.js').Session} session
 * @param {Window} window
 */
export function watchNetwork(session, window) {
    const { navigator, document } = window;
    const look = () => session.network(!navigator.onLine);
    window.addEventListener('online', look);
    window.addEventListener('offline', look);
    document.addEventListener('visibilitychange', () => {
        if (document.visibilityState === 'visible') session.hurry();
    });
    session.offline = !navigator.onLine;
}
