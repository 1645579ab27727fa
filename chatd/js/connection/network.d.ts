/**
 * Makes the session retry when the network changes or the page becomes visible.
 * @param {import('./session.js').Session} session
 * @param {Window} window
 */
export declare function watchNetwork(session: import('./session.js').Session, window: Window): void;
