/* login.js -- who this tab is: tokens from links, kept per user.
 *
 * A link carries a token in its fragment, which no server or proxy sees; it is taken out of the
 * address at once. localStorage keeps each user's token, sessionStorage which user this tab is. A
 * link of another user than the tab's (or this browser's last) replaces it only after the person
 * agreed: otherwise anybody's link could make them write under a foreign name. */

import { randomId, readFragment } from '../../js/base/ids.js';
import { Store } from '../../js/storage/store.js';

export class Login {
    constructor(local, session) {
        this.local = new Store(local);
        this.tab = new Store(session);
    }

    /* The link in the address, if any, as readFragment tells it. It is gone from the address after;
     * one that asks something stays with the tab until it is answered, however often that loads. */
    takeLink(location, history) {
        const link = readFragment(location.hash);
        if (link?.place && history.state?.route) return null; // The app wrote this address.
        if (link) history.replaceState(history.state, '', location.pathname + location.search);
        if (link?.join) this.takeInvitation(link.join);
        if (link?.reset) this.tab.set('reset', link.reset);
        if (link?.qr && link.qr !== this.qr?.code) this.tab.set('qr', { code: link.qr, key: randomId() });
        if (link?.confirm) this.tab.set('confirm', link.confirm);
        if (link?.place) this.tab.set('place', link.place);
        return link;
    }

    /* Tabs of this browser share the key: who opens a link in two of them gets one account. */
    takeInvitation(code) {
        const shared = this.local.get('invitation');
        const invitation = shared?.code === code ? shared : { code, key: randomId() };
        this.local.set('invitation', invitation);
        this.tab.set('invitation', invitation);
    }

    /* {code, key}; who asks again with the same key gets the same account. Or null. */
    get invitation() {
        return this.tab.get('invitation');
    }

    /* The person has an account, which joins the invitation's channels after its login. */
    deferInvitation({ code }) {
        this.answerInvitation();
        this.tab.set('invitation', { code, existing: true });
    }

    answerInvitation() {
        this.tab.delete('invitation');
        this.local.delete('invitation');
    }

    /* The code of a link that sets a password, or null. */
    get reset() {
        return this.tab.get('reset');
    }

    answerReset() {
        this.tab.delete('reset');
    }

    /* {code, key} of a scanned QR code, or null. A reload keeps the key, and so continues the login. */
    get qr() {
        return this.tab.get('qr');
    }

    answerQr() {
        this.tab.delete('qr');
    }

    /* The code of a link that confirms a mail address, or null: whoever takes it uses it. */
    takeConfirmation() {
        const code = this.tab.get('confirm');
        this.tab.delete('confirm');
        return code;
    }

    /* The message to which a link led, {c, s, th}, or null: one may have had to log in first. */
    takePlace() {
        const place = this.tab.get('place');
        this.tab.delete('place');
        return place;
    }

    /* The language that was chosen in this browser; null: the browser's own. */
    get language() {
        return this.local.get('language');
    }
    set language(code) {
        this.local.set('language', code);
    }

    /* light or dark, as chosen in this browser; null: as the device. */
    get theme() {
        return this.local.get('theme');
    }
    set theme(theme) {
        this.local.set('theme', theme);
    }

    /* The organization's name, as this browser last saw it. The server does not tell strangers. */
    get organization() {
        return this.local.get('organization', '');
    }
    set organization(name) {
        this.local.set('organization', name);
    }

    /* The user of this tab, or the one this browser used last, if a token of it is kept. */
    get user() {
        const user = this.tab.get('user') ?? this.local.get('last');
        return user !== null && this.token(user) !== null ? user : null;
    }

    token(user) {
        return this.storeOf(user).get('token');
    }

    storeOf(user) {
        return this.local.under('user').under(user);
    }

    /* This tab is user from now on; the token, when given, is the newest. An empty one: the browser
     * has a cookie. */
    enter(user, tok = null) {
        if (tok !== null) {
            this.storeOf(user).set('token', tok);
            this.leaving = false;
        }
        this.tab.delete('left');
        this.tab.set('user', user);
        this.local.set('last', user);
    }

    /* By what name this browser knows them. */
    nameOf(user) {
        const people = this.storeOf(user).get('people', []);
        return people.find?.(([id]) => id === user)?.[1]?.name || user;
    }

    /* Whether the person left in this tab, and nobody came since. */
    get left() {
        return this.tab.get('left', false);
    }

    /* The users whose logout has not reached the server, or false. It is sent before the cookie is used. */
    get leaving() {
        return this.local.get('leaving', false);
    }

    set leaving(leaving) {
        if (leaving) this.local.set('leaving', leaving);
        else this.local.delete('leaving');
    }

    /* Forget the token; the devices and what is unsent stay, for the next time. */
    leave(user) {
        this.tab.set('left', true);
        this.storeOf(user).delete('token');
        this.tab.delete('user');
        if (this.local.get('last') === user) this.local.delete('last');
    }
}
