/* desktop.js -- new messages told by the system while nobody looks at the page.
 *
 * The browser is asked only when the person wants it, by the bell. A chat has one notice at a time,
 * whichever tab shows it, and none while any tab is looked at. */

const LOOK_MS = 1000; // How often a tab says that it is looked at.
const LOOKED_MS = 3 * LOOK_MS; // One that says so no more is gone.

/* 'default' until the person decided; undefined where there are no notices. */
export function permission() {
    return globalThis.Notification?.permission;
}

export async function askPermission() {
    await Notification.requestPermission();
}

/* Whether somebody looks at this tab. */
export function isLookedAt() {
    return document.visibilityState === 'visible' && document.hasFocus();
}

/* Say in the user's store, which all their tabs share, while somebody looks at this one. */
export function shareLooks(store) {
    const say = () => isLookedAt() && store.set('looked', Date.now());
    window.addEventListener('focus', say);
    window.addEventListener('blur', () => store.delete('looked'));
    setInterval(say, LOOK_MS);
    say();
}

/* Whether somebody looks at any tab of the user's. */
export function isSeen(store) {
    return isLookedAt() || Date.now() - store.get('looked', 0) < LOOKED_MS;
}

/* Tell of news in chat c, unless somebody looks at any tab; go() opens it. Returns the notice, if
 * there is one. */
export function notify(c, name, text, store, go) {
    if (isSeen(store) || permission() !== 'granted') return null;
    try {
        const notice = new Notification(name, { body: text, tag: c });
        notice.onclick = () => {
            window.focus();
            notice.close();
            go();
        };
        return notice;
    } catch {
        return null; // Phones take notices from service workers alone.
    }
}
