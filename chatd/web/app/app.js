/* app.js -- the layout: list of chats, the open chat, its details; which chat is shown.
 *
 * Views draw themselves from the client when told to; changes are gathered and drawn once a frame.
 * The address and the browser's history follow the open chat or page: see navigation.js. */

import { html } from 'lit-html';

import { isDirect } from '../../js/base/ids.js';
import { overView } from '../auth/signin.js';
import { CallView } from '../calls/call_view.js';
import { Calls } from '../calls/calls.js';
import { Meet } from '../calls/meeting_bar.js';
import { openMedia, Peer } from '../calls/peer.js';
import { Signaling } from '../calls/signaling.js';
import { ThreadView } from '../chat/chat_view.js';
import { loadEditor, PLAIN_BOX } from '../composer/message_box.js';
import { loadConverter } from '../composer/paste.js';
import { loadChoices } from '../emoji/picker.js';
import { ChatTrust } from '../encryption/chat_trust.js';
import { loadPreparation } from '../files/attach.js';
import { t } from '../i18n/i18n.js';
import { addPreview } from '../messages/link_previews.js';
import { Quotes } from '../messages/quotes.js';
import { previewOf, textOf } from '../messages/rows.js';
import { isLookedAt, isSeen, notify, shareLooks } from '../notifications/desktop.js';
import { Attention } from '../notifications/idle.js';
import { chime } from '../notifications/sound.js';
import { pressed } from '../settings/shortcuts.js';
import { ListView } from '../sidebar/chat_list.js';
import { hasAddressed, hasNews, isListed, sumOver, titleCountOf } from '../sidebar/sections.js';
import { RepliesView } from '../threads/replies_view.js';
import { confirmDialog, loaded, toast } from '../ui/dialogs.js';
import { arrange, h } from '../ui/dom.js';
import { whyNot } from '../ui/errors.js';
import { composes, isField } from '../ui/keyboard.js';
import { isNarrow } from '../ui/kit.js';
import { isTouch } from '../ui/overlay.js';
import { ViewHost } from '../ui/view_host.js';
import { chatLabel } from '../users/chat_label.js';
import { labeledName } from '../users/names.js';
import { Banner } from './banner.js';
import { lazyView, loadScreens, screens, withScreens } from './lazy_view.js';
import { Navigation } from './navigation.js';
import { PAGES } from './pages.js';

const TICK_MS = 1000; // Countdowns, typing that ends, relative times.

const LAST_CHAT = 'last chat';

/* A letter that no field takes: whoever types means to say something. */
function writesNowhere({ key, target, altKey, ctrlKey, metaKey }) {
    const letter = [...key].length === 1 && key !== ' ';
    return (
        letter && !altKey && !ctrlKey && !metaKey && !isField(target)
    );
}

/* A file that is dropped beside a chat would take the place of the page. */
function stay(event) {
    if (event.dataTransfer?.types.includes('Files')) event.preventDefault();
}

export class App {
    /* options: {chat and th: to show first, login, signOut()}; in a frame, where the page around decides who
     * is here, there is neither login nor signOut. */
    constructor(client, { chat, th = 0, login, signOut }) {
        this.client = client;
        client.mentions.tracking = true;
        this.login = login;
        this.signOut = signOut;
        this.active = null; // The conversation shown.
        this.pages = PAGES;
        this.pageRoute = null; // The open page: {page, params}.
        this.pageWaits = false; // It is created once the client is connected.
        this.landing = false; // A chat is opened as soon as it is known which.
        this.justOpened = false; // The open chat's messages have not been in view yet.
        this.jumping = false; // What is drawn now is replaced before it is painted.
        this.linked = null; // The place of a link that may lead to a reply, until the server can be asked.
        this.details = undefined; // The view that showDetails() opened last.
        this.preloaded = false;
        /** @type {import('../composer/draft_sync.js').PageDraftSync | undefined} */
        this.draftSync = undefined;
        this.opener = null; // The element that had the focus before the panel opened.
        // A frame shares its history with the page around it.
        this.navigation = login && new Navigation(client.me, (route) => this.restore(route));
        this.scheduled = false;
        this.attention = new Attention();
        this.trust = new ChatTrust(this);
        this.quotes = new Quotes(this);
        this.signaling = new Signaling(client);
        this.calls = new Calls(client, {
            open: (video) => {
                this.meet.leave(); // One talks in one call.
                return openMedia(video);
            },
            peer: (servers, stream, on) => new Peer(servers, stream, on),
        });
        this.call = new CallView(this);
        this.meet = new Meet(this);
        this.list = new ListView(this);
        this.thread = new ThreadView(this);
        this.replies = new RepliesView(this);
        this.live = h('div.unseen', { 'aria-live': 'polite' });
        this.over = h('div');
        this.page = new ViewHost('page', () => this.close());
        this.panel = new ViewHost('panel', () => this.openPanel(null));
        this.banner = new Banner(this);
        this.icon = login && document.querySelector('link[rel=icon]');
        const panes = [this.banner, this.list, this.thread, this.page, this.replies, this.panel];
        this.root = h('div.app', {}, ...panes.map(({ root }) => root));
        document.body.append(this.call.root, this.root, this.live, this.over);

        client.subscribe((what, detail) => this.told(what, detail));
        document.addEventListener('visibilitychange', () => {
            this.client.setAway(this.attention.away);
            this.draw();
        });
        window.addEventListener('focus', () => this.draw());
        window.addEventListener('storage', ({ key }) => {
            if (key?.endsWith(`/${this.shown?.c}`)) client.changed(this.shown.c); // Another tab's outbox.
        });
        window.addEventListener('resize', () => this.schedule());
        document.addEventListener('close', () => this.schedule(), true); // A dialog has closed.
        document.addEventListener('controls-needed', () => {
            import('../messages/interactive.js').catch(() => {}); // The next draw tries again.
        });
        document.addEventListener('keydown', (event) => this.key(event));
        document.addEventListener('click', (event) => this.clicked(event));
        for (const what of ['dragover', 'drop']) window.addEventListener(what, stay);
        setInterval(() => this.tick(), TICK_MS);
        shareLooks(client.store);
        if (isTouch()) import('./touch.js').catch(() => {});

        /** @type {import('./navigation.js').Route} */
        const route = chat ? { c: chat, th } : (this.navigation?.route ?? {});
        this.landing = Boolean(login) && !route.c && !route.page && !isNarrow();
        this.navigation?.start(route);
        this.restore(route);
    }

    tick() {
        if (document.visibilityState === 'visible') this.client.look();
        const talks = this.calls.busy && this.calls.call.phase === 'on';
        if (talks || this.meet.meeting?.phase === 'on') this.attention.stay();
        this.client.setAway(this.attention.away);
        this.schedule();
    }

    /* Loads what the first view did not need, so that it opens at once. */
    preload() {
        this.preloaded = true;
        this.followEmoji();
        this.followDrafts();
        loadScreens().then(() => this.schedule());
        loadConverter();
        loadPreparation().catch(() => {}); // Its first use tries again.
        loadChoices().catch(() => {}); // Its first use tries again.
        if (!this.client.store.get(PLAIN_BOX)) loadEditor();
    }

    followDrafts() {
        this.draftsLoading ??= import('../composer/draft_sync.js').then(
            ({ PageDraftSync }) => (this.draftSync = new PageDraftSync(this.client)),
            () => (this.draftsLoading = null), // The next connection tries again.
        );
    }

    followEmoji() {
        if (!this.client.org.emoji) return;
        this.emojiSync ??= import('../emoji/custom_sync.js').then(
            ({ syncEmoji }) => syncEmoji(this.client),
            () => (this.emojiSync = null), // The next connection tries again.
        );
    }

    told(what, detail) {
        if (what === 'event') this.announce(detail);
        if (what === 'event') addPreview(this.client, detail);
        if (what === 'chat' && detail === this.shown?.c)
            this.thread.changed = this.replies.changed = true;
        if (what === 'people') this.thread.changed = this.replies.changed = true;
        if (what === 'org') this.followEmoji();
        if (what === 'state' && this.preloaded) this.followDrafts();
        if (what === 'show') this.go(detail);
        if (what === 'place') this.followLink(detail);
        if (what === 'note' && detail.k === 'command')
            this.thread.composer.commands.addPrivate(detail);
        else if (what === 'note') this.signaled(detail);
        if (what === 'encryption') this.trust.told(detail);
        if (what === 'encryption' && detail.what === 'chat')
            this.thread.changed = this.replies.changed = true;
        if (what === 'encryption' && detail.what === 'history-limit' && detail.c === this.active?.c)
            toast(t('Too many earlier messages were shared with you, so some cannot be read.'));
        this.meet.told(what, detail);
        if (what === 'call') this.thread.changed = true;
        if (what === 'news') this.notify(detail);
        if (what === 'inbox') this.pushed();
        if (what === 'refused') toast(whyNot(detail));
        if (what === 'expiring')
            toast(t('Your session expires soon. Open a new login link to stay logged in.'));
        this.schedule();
    }

    /* A note of a call. */
    signaled(note) {
        this.signaling.receive(
            note,
            (plain) => (isDirect(note.c) ? this.calls : this.meet.meeting)?.heard(plain),
            async (reason) => (await loaded(import('../calls/refused_calls.js')))?.tellRefused(this.client, note, reason),
        );
    }

    /* Say a new message of somebody else to those who listen to the page. */
    async announce(ev) {
        if (ev.u === this.client.me || ev.k !== 'msg' || ev.c !== this.shown?.c) return;
        if (ev.at) return; // An import has added an old message.
        await this.client.people.load([ev.u]);
        this.say(`${labeledName(this.client, ev.u)}: ${textOf(ev.b, ev.media)}`);
    }

    /* Tell those who listen to the page. */
    say(text) {
        this.live.replaceChildren(h('p', {}, text)); // The same text twice is said twice.
    }

    /* Whether I want to hear nothing of chat c now. */
    quiet(c) {
        const { inbox } = this.client;
        const row = inbox.rows.get(c);
        const muted = row !== undefined && inbox.muted(row, this.client.now());
        return this.client.prefs.paused || muted;
    }

    /* Whether the chat or thread of a message is on the screen. */
    shows({ c, th = 0, broadcast = false }) {
        if (c !== this.shown?.c) return false;
        const inThread = th === this.replies.replies?.root && this.replies.uncovered;
        return inThread || ((!th || broadcast) && this.inView);
    }

    /* The title and the text of a message's notification. */
    describe(ev, slot) {
        const name = (!isDirect(ev.c) && this.client.title(ev.c)) || labeledName(this.client, ev.u);
        const text = previewOf(ev, '', isDirect(ev.c), (user) => labeledName(this.client, user), slot);
        return { name, text };
    }

    async notify(ev) {
        const { store } = this.client;
        if (!this.client.prefs.notifies(ev)) return;
        await this.client.people.load([ev.u]); // A notification is not drawn again.
        if (!this.shows(ev)) this.banner.show(ev);
        const isWatched = this.shows(ev) && isLookedAt() && !this.attention.away;
        // A frame leaves sounds to the page around it. The browser may have no audio.
        if (this.login && !isWatched) chime(this.client, ev).catch(() => {});
        const { name, text } = this.describe(ev);
        const { push } = this.list.bell;
        if (push.page) {
            if (!isSeen(store)) push.page.show(ev, name, text);
            return;
        }
        notify(ev.c, name, text, store, () => (ev.th ? this.goTo(ev) : this.go(ev.c)));
    }

    /* The list is there, or changed. */
    pushed() {
        const { push } = this.list.bell;
        push.begin();
        push.tidy();
    }

    schedule() {
        if (this.scheduled) return;
        this.scheduled = true;
        const draw = () => {
            this.scheduled = false;
            this.draw();
        };
        if (document.visibilityState === 'visible') requestAnimationFrame(draw);
        else setTimeout(draw, 100); // A hidden page gets no frames, but has a title.
    }

    draw() {
        const { session } = this.client;
        if (this.landing && this.land()) return;
        if (this.linked && session.online) this.findThread(this.linked);
        const pageReady = session.online || PAGES[this.pageRoute?.page]?.offline;
        if (this.pageWaits && pageReady && !this.createPage()) return;
        this.root.classList.toggle('has-chat', this.active !== null || this.page.view !== null);
        this.root.classList.toggle('has-page', this.page.view !== null);
        this.root.classList.toggle('has-details', this.hasPanel);
        this.thread.root.hidden = this.page.view !== null;
        this.trust.update(this.shown);
        this.call.draw();
        this.meet.incoming.draw();
        // Panels come first, because what they cover must not be marked as read.
        this.panel.draw();
        this.replies.draw();
        this.thread.draw();
        this.clearUnreadMark();
        if (this.active) this.active.reading = !this.thread.atEnd;
        this.shown?.seen.report(); // Now, so that the list has no badge for what is on the screen.
        if (!this.thread.scrolling) this.list.draw();
        this.page.draw();
        if (this.client.inboxLoaded && !this.preloaded) this.preload();
        this.banner.draw();
        this.drawTitle();
        this.root.inert = session.state === 'over';
        arrange(this.over, session.state === 'over' ? [this.overNow(session.why)] : []);
    }

    /* Counts the unread mentions and direct messages outside of one chat. */
    countUnread(except = '') {
        return sumOver(this.client, (row) => (row.c === except ? 0 : titleCountOf(this.client, row)));
    }

    /* For example "(2) #general - Acme". Only mentions and direct messages count. */
    drawTitle() {
        const { client, active, page } = this;
        const count = this.countUnread();
        const icon = count > 0 || hasNews(client) ? '/icon-unread.svg' : '/icon.svg';
        if (this.icon?.getAttribute('href') !== icon) this.icon?.setAttribute('href', icon);
        const place = active ? chatLabel(client, active.c) : page.view?.title;
        const name = [place, client.org.name || 'Parley'].filter(Boolean).join(' - ');
        const title = count > 0 ? `(${count > 99 ? '99+' : count}) ${name}` : name;
        if (document.title !== title) document.title = title;
    }

    overNow(why) {
        if (this.overWhy !== why) {
            this.overWhy = why;
            this.overElement = overView(why, this.signOut, this.client.session.deactivated);
        }
        return this.overElement;
    }

    /* Whether the open chat's messages are on the screen, and nothing covers them. */
    get inView() {
        return this.active !== null && this.thread.uncovered;
    }

    /* The open conversation, or that of the thread beside a page, or the one that the page replies to. */
    get shown() {
        return this.active ?? this.replies.one ?? this.page.view?.one ?? null;
    }

    get hasPanel() {
        return this.replies.replies !== null || this.panel.view !== null;
    }

    /* What is on the screen, as a Route of navigation.js. */
    get route() {
        if (this.pageRoute) return this.pageRoute;
        return this.active ? { c: this.active.c, th: this.replies.replies?.root } : {};
    }

    /** Shows a route without adding to the history. @param {import('./navigation.js').Route} route */
    restore({ c = null, th = 0, page, params = {} }) {
        if (page) {
            this.showPage(page, params);
            return;
        }
        if (c !== (this.active?.c ?? null) || c === null) this.show(c, th);
        if (th !== (this.replies.replies?.root ?? 0) || this.panel.view) this.showPanel(th, null);
    }

    /* The chat that was open last, or else a default channel, but none that is hidden or marked as unread. */
    homeChat(except) {
        const { store, org, inbox } = this.client;
        const fits = (row) => row && row.c !== except && isListed(row) && !row.unseen;
        return [store.get(LAST_CHAT), ...org.channels].find((c) => fits(inbox.rows.get(c)));
    }

    /* Returns whether there was a chat to start in. */
    land() {
        const c = this.homeChat();
        if (!c) return false;
        this.show(c);
        this.navigation.replace({ c });
        return true;
    }

    /* Opens chat c, with a place in the history. A chat that is not open yet starts with thread th. */
    go(c, th = 0) {
        if (this.active?.c !== c) {
            this.navigation?.push({ c, th });
            this.show(c, th);
            return;
        }
        this.navigation?.replace(this.route); // A pasted link has emptied the address.
        this.justOpened = true;
        this.schedule();
        this.thread.focus();
    }

    /* Opening a chat undoes "Mark unread", but only once its messages are in view. */
    clearUnreadMark() {
        if (!this.justOpened || !this.inView) return;
        this.justOpened = false;
        const { client } = this;
        const { c } = this.active;
        if (client.inbox.rows.get(c)?.unseen) client.setMine(c, { unseen: false }).catch(() => {});
    }

    /** Open a message. @param {{c: string, s: number, th?: number}} place - th: in whose thread it is */
    goTo({ c, s, th }) {
        if (isDirect(c) && !c.split('/').includes(this.client.me, 1)) {
            toast(t('You are not a member of this chat.'));
            return;
        }
        this.jumping = s > 0;
        this.go(c, th);
        if (th && th !== this.replies.replies?.root) this.openThread(th);
        else if (th) this.replies.focus();
        this.jumping = false;
        if (s > 0) (th ? this.replies : this.thread).goTo(s);
    }

    /* The notifications and emails of version 0.3 do not name a reply's thread. */
    followLink(place) {
        this.goTo(place);
        this.linked = place.s > 0 && !place.th ? place : null;
        this.schedule();
    }

    async findThread({ c, s }) {
        this.linked = null;
        await this.client.messages.load(c, s).catch(() => null);
        const message = this.client.messages.event(c, s); // It may be deleted.
        if (message?.th && this.active?.c === c) this.goTo({ c, s, th: message.th });
    }

    back() {
        if (this.hasPanel) this.openPanel(null);
        else this.close();
    }

    /* Leaves the open chat or page: for the list on a phone, and otherwise for another chat. */
    close() {
        const c = isNarrow() ? undefined : this.homeChat(this.active?.c);
        if (c) {
            this.go(c);
            return;
        }
        this.show(null);
        if (isNarrow()) this.navigation?.up({});
        else this.navigation?.push({});
    }

    show(c, th = 0) {
        const before = this.active;
        this.landing &&= c === null && before === null && this.pageRoute === null;
        this.pageRoute = null;
        this.pageWaits = false;
        this.page.show(null);
        this.panel.show(null);
        if (before) before.reading = false;
        this.active = c === null ? null : this.client.open(c);
        if (c !== null) this.client.store.set(LAST_CHAT, c);
        this.thread.show(this.active);
        this.justOpened = true;
        this.replies.show(th);
        this.draw();
        if (this.active) (th ? this.replies : this.thread).focus();
        else if (before) this.list.focus(before.c);
    }

    toggleDetails() {
        if (this.panel.view === this.details) this.openPanel(null);
        else this.showDetails();
    }

    showDetails() {
        const one = this.active;
        const kind = isDirect(one.c) ? 'PersonView' : 'DetailsView';
        one.refreshInfo();
        this.details = lazyView(this.panel, (screens) => (this.details = new screens[kind](this, one)));
        this.openPanel(this.details);
    }

    /** Shows a thread beside the open chat or page. @param {number} root - 0: none */
    openThread(root, one = this.shown) {
        this.changePanel(root, null, one);
    }

    /** Shows a view in the side panel. @param {import('../ui/view_host.js').View | null} view - null closes it */
    openPanel(view) {
        this.changePanel(0, view);
    }

    /* On a phone a panel covers the chat, so it has a history entry of its own and Back closes it. */
    changePanel(th, view, one) {
        const had = this.hasPanel;
        const closesThread = this.replies.replies !== null && !th && !view;
        // The user came for the thread, so the chat behind it is neither shown nor marked as read.
        if (closesThread && isNarrow() && this.navigation?.backToPage()) return;
        this.showPanel(th, view, one);
        if (!isNarrow() || had === this.hasPanel) this.navigation?.replace(this.route);
        else if (had) this.navigation?.up(this.route);
        else this.navigation?.push(this.route);
    }

    showPanel(th, view, one) {
        const { opener } = this;
        this.opener = (view || this.pageRoute) && /** @type {HTMLElement} */ (document.activeElement);
        this.replies.show(th, one);
        this.panel.show(view);
        this.draw();
        if (th > 0) this.replies.focus();
        else if (view) this.panel.focus();
        else if (opener?.isConnected && opener !== document.body) opener.focus();
        else this.thread.focus();
    }

    /** Shows a page of pages.js in place of the chat. @param {string} page @param {Record<string, string>} params */
    openPage(page, params = {}) {
        if (this.pageRoute?.page === page) this.navigation?.replace({ page, params });
        else this.navigation?.push({ page, params });
        this.showPage(page, params);
    }

    showPage(page, params) {
        this.landing = false;
        this.show(null);
        this.pageRoute = { page, params };
        this.pageWaits = true;
        const waiting = () => html`<p class="list-note">${t('Connecting\u2026')}</p>`;
        this.page.show({ title: PAGES[page]?.link?.label() ?? 'Parley', render: waiting });
        this.draw();
    }

    /* Returns false, and leaves, if the address names no page that this user has. */
    createPage() {
        const { page, params } = this.pageRoute;
        this.pageWaits = false;
        if (!Object.hasOwn(PAGES, page) || PAGES[page].available?.(this.client) === false) {
            this.navigation?.replace({});
            this.show(null);
            return false;
        }
        this.page.show(PAGES[page].create(this, params));
        this.root.classList.add('has-chat'); // Only a visible page can take the focus.
        this.page.draw();
        this.page.focus();
        return true;
    }

    /** Records the open page's state in the address. @param {Record<string, string>} params */
    setPageParams(params) {
        if (!this.pageRoute) return;
        this.pageRoute = { ...this.pageRoute, params };
        this.navigation?.replace(this.pageRoute);
    }

    /** The exports of screens.js, once it has loaded. */
    get screens() {
        return screens;
    }

    /** Opens a dialog, menu or panel of screens.js. @param {(screens: typeof import('./screens.js')) => void} open */
    withScreens(open) {
        withScreens(open);
    }

    showProfile(user, currentTarget) {
        withScreens(({ showProfile }) => showProfile(this, user, { currentTarget }));
    }

    /** @param {'direct' | 'channel'} kind */
    newChat(kind = 'direct') {
        withScreens(({ newChatDialog }) => newChatDialog(this.client, (c) => this.go(c), kind));
    }

    turnOnEncryption() {
        withScreens(({ turnOnFromMenu }) => turnOnFromMenu(this));
    }

    jumpToDate(c) {
        withScreens(({ dateDialog }) => dateDialog(this, c));
    }

    clicked({ target }) {
        const name = target.closest?.('dialog .opens-profile[data-user]');
        if (name) this.showProfile(name.dataset.user, name);
    }

    key(event) {
        if (pressed(this, event)) return;
        const { key, target, defaultPrevented } = event;
        if (defaultPrevented || composes(event) || document.querySelector('dialog[open]')) return;
        const pane = this.replies.root.contains(target) ? this.replies : this.thread;
        if (writesNowhere(event) && pane.one) pane.focus(); // The letter arrives there.
        const field = target.closest?.('.message-box')?.box ?? target;
        if (key !== 'Escape' || field.value) return; // What one writes stays open.
        event.preventDefault();
        if (this.hasPanel || this.pageRoute || isNarrow()) this.back();
        else if (this.client.inbox.rows.has(this.active?.c) && this.trust.readable)
            this.dismissChat();
    }

    /* Escape is easily pressed once too often, so ask before it marks a mention or direct message as read. */
    async dismissChat() {
        const { client, active } = this;
        const question = t('This chat has unread messages for you. Mark them as read?');
        const isAddressed = hasAddressed(client, client.inbox.rows.get(active.c));
        if (isAddressed && !(await confirmDialog(question, t('Mark as read')))) return;
        if (this.active === active) this.thread.dismiss();
    }
}
