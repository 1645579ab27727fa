/* chat_list.js -- the left pane: who I am and whether connected, the search, the list of chats. */

import { isDirect, peerOf } from '../../js/base/ids.js';
import { plain } from '../../js/base/words.js';
import { mentionsOf, timeOf } from '../../js/chats/inbox.js';
import { reportsDialog } from '../admin/reports.js';
import { inviteDialog, mayInvite } from '../auth/invite.js';
import { passwordReminder } from '../auth/password.js';
import { chatMenu } from '../chat/chat_menu.js';
import { TroubleLine } from '../chat/connection_status.js';
import { KeyNotices } from '../encryption/key_notices.js';
import { lockMark } from '../encryption/lock_mark.js';
import { t, tn } from '../i18n/i18n.js';
import { previewOf } from '../messages/rows.js';
import { Bell } from '../notifications/bell.js';
import { PushOffer } from '../notifications/push_settings.js';
import { FindView } from '../search/open_groups.js';
import { SearchView } from '../search/search.js';
import { preferencesDialog } from '../settings/preferences.js';
import { threadsDialog } from '../threads/threads_dialog.js';
import { avatar } from '../ui/avatar.js';
import { arrange, h, icon, iconButton, setText } from '../ui/dom.js';
import { composes } from '../ui/keyboard.js';
import { onMenuAsked } from '../ui/menu.js';
import { listTime } from '../ui/time.js';
import { listNames } from '../users/names.js';
import { drawDot, presenceOf } from '../users/presence.js';
import { Filters } from './filters.js';

const SHOWN_MAX = 500; // Lines drawn; the search reaches all.

export class ListView {
    constructor(app) {
        this.app = app;
        this.lines = new Map(); // c -> {root, ...parts}
        const { client } = app;
        this.dot = h('span.dot');
        this.state = h('span.state-text');
        this.trouble = new TroubleLine(client.session);
        this.drawnMe = ''; // My face as it is drawn.
        this.me = h('button.me', {
            type: 'button',
            'aria-label': t('Your profile'),
            title: t('Your profile'),
            onclick: () => preferencesDialog(app),
        });
        this.name = h('div.bar-title', { dir: 'auto' });
        this.search = h('input', {
            type: 'search',
            placeholder: t('Search chats and groups'),
            'aria-label': t('Search chats'),
            autocomplete: 'off',
            spellcheck: 'false',
            oninput: () => this.draw(),
        });
        this.find = new FindView(app);
        this.messages = new SearchView(app);
        this.bell = new Bell(client);
        this.offer = new PushOffer(client, this.bell.push);
        this.reminder = passwordReminder(client);
        this.keyNotices = new KeyNotices(app);
        this.filters = new Filters(() => this.draw());
        const place = (name, label, onclick) =>
            h('button.place', { type: 'button', onclick }, icon(name), h('span', {}, label));
        this.threads = place('thread', t('Threads'), () => threadsDialog(app));
        this.threadsUnread = h('span.badge', { hidden: true });
        this.threads.append(this.threadsUnread);
        const notes = place('note', t('Notes to self'), () => app.go(client.direct(client.me)));
        this.places = h('div.places', {}, this.threads, notes);
        this.reports = h('button.notice', {
            type: 'button',
            onclick: () => reportsDialog(client),
        });
        this.invite = h(
            'button.notice',
            { type: 'button', onclick: () => inviteDialog(client) },
            t('Invite others'),
        );
        this.items = h('ul.chats', { 'aria-label': t('Chats') });
        this.note = h('div.list-note');
        this.root = h(
            'aside.list',
            { 'aria-label': t('Chats'), onkeydown: (event) => this.key(event) },
            h('h1.unseen', {}, t('Chats')),
            h(
                'header.bar',
                {},
                this.me,
                h('div.bar-text', {}, this.name, h('div.bar-sub', {}, this.dot, this.state)),
                this.bell.root,
                iconButton('settings', t('Settings'), () => preferencesDialog(app)),
                iconButton('plus', t('New chat'), () => app.newChat(), 'accent'),
            ),
            this.trouble.root,
            h('label.search', {}, icon('search'), this.search),
            this.offer.root,
            this.reminder,
            this.keyNotices.root,
            this.reports,
            this.invite,
            this.filters.root,
            h(
                'div.scroll',
                {},
                this.places,
                this.items,
                this.messages.root,
                this.find.root,
                this.note,
            ),
        );
    }

    /* The arrows walk through the chats, from the search on; Enter there opens the first. */
    key(event) {
        const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
        const chats = [...this.root.querySelectorAll('.chat, .found .member')];
        const at = chats.indexOf(event.target);
        if (event.key === 'Enter' && event.target === this.search && !composes(event)) {
            event.preventDefault(); // Or it breaks a line in the composer, which has the focus then.
            if (chats.length === 0) {
                this.messages.enter().then((opened) => {
                    if (opened) this.searchEnd();
                });
                return;
            }
            chats[0].click();
            this.searchEnd();
        }
        if (!step || (at < 0 && event.target !== this.search)) return;
        event.preventDefault();
        (chats[at + step] ?? (at === 0 ? this.search : null))?.focus();
    }

    searchBegin() {
        this.search.focus();
        this.search.select();
    }

    /* Open the chat above or below the open one. @param {number} step @param {boolean} unread */
    step(step, unread) {
        const { inbox } = this.app.client;
        const open = this.app.active?.c;
        const chats = [...this.items.querySelectorAll('[data-chat]')]
            .map((one) => /** @type {HTMLElement} */ (one).dataset.chat)
            .filter((c) => c === open || !unread || inbox.rows.get(c)?.unread > 0);
        const at = chats.indexOf(open);
        const next = chats[at < 0 && step < 0 ? -1 : at + step];
        if (next) this.app.go(next);
    }

    searchEnd() {
        this.search.value = '';
        this.draw();
    }

    focus(c) {
        this.lines.get(c)?.button.focus();
    }

    draw() {
        this.drawMe();
        this.drawState();
        this.bell.draw();
        this.offer.draw();
        this.keyNotices.draw();
        this.threads.hidden = !this.app.client.feat.has('threads');
        const { unread } = this.app.client.threads;
        setText(this.threadsUnread, unread > 99 ? '99+' : String(unread));
        this.threadsUnread.hidden = unread === 0;
        const { open } = this.app.client.reports;
        this.reports.hidden = open === 0;
        setText(this.reports, tn('{n} reported message', '{n} reported messages', open));
        this.reminder.hidden = !this.app.client.account.stranded;
        if (this.app.client.feat.has('find'))
            this.search.placeholder = t('Search chats and messages');
        const wanted = plain(this.search.value.trim());
        this.find.search(this.search.value.trim());
        this.messages.search(this.search.value.trim());
        const all = this.rows(wanted !== '');
        this.filters.draw(all.length);
        const rows = all.filter(
            (row) =>
                (!wanted || this.words(row.c).includes(wanted)) &&
                (this.filters.lets(row) || row.c === this.app.active?.c),
        );
        this.places.hidden = wanted !== '' || this.filters.chosen !== 'all';
        const shown = rows.slice(0, SHOWN_MAX);
        arrange(
            this.items,
            shown.map((row) => this.line(row)),
        );
        const kept = new Set(shown.map((row) => row.c));
        for (const c of this.lines.keys()) if (!kept.has(c)) this.lines.delete(c);
        this.drawNote(rows.length, wanted !== '' || this.filters.chosen !== 'all');
    }

    /* What the search looks at: the name, and of a person the id, too. */
    words(c) {
        const { client } = this.app;
        const id = isDirect(c) ? peerOf(c, client.me) : '';
        return plain(`${client.title(c) ?? ''} ${id}`);
    }

    /* The inbox, and above it what was begun here but is not yet in it. */
    rows(hidden) {
        const { client, active } = this.app;
        const rows = client.inbox.list(hidden);
        const listed = client.inbox.rows;
        for (const [c, one] of client.conversations) {
            const begun =
                one.outbox.items.length > 0 || one.outbox.refused.length > 0 || one === active;
            if (begun && !listed.has(c)) rows.unshift({ c, unread: 0, head: 0 });
        }
        return rows;
    }

    drawMe() {
        const { people, me } = this.app.client;
        const face = people.face(me);
        if (this.drawnMe === JSON.stringify(face)) return;
        this.drawnMe = JSON.stringify(face);
        this.me.replaceChildren(avatar(face));
        setText(this.name, face.name);
    }

    drawState() {
        const { session } = this.app.client;
        const { quiet } = this.bell;
        const online = quiet
            ? t('Notifications paused until {time}', { time: quiet })
            : t('Online');
        const state = session.online ? online : t('Connecting\u2026');
        const troubled = session.trouble === 'busy' ? t('Waiting\u2026') : t('Offline');
        setText(this.state, session.trouble ? troubled : state);
        this.dot.className = `dot ${session.trouble || session.state}`;
        this.trouble.draw();
    }

    /* chosen: only some of the chats are looked for. */
    drawNote(count, chosen) {
        const { client } = this.app;
        let text = '';
        if (this.find.any || this.messages.any) text = '';
        else if (count === 0 && chosen)
            text = this.search.value
                ? t('No chats match your search.')
                : t('No chats match this filter.');
        else if (count === 0 && client.inboxLoaded)
            text = t('No chats yet. Use the + button above to start one.');
        else if (count === 0) text = t('Loading your chats\u2026');
        // Who starts alone has nobody to write to.
        this.invite.hidden = !mayInvite(client) || !client.inboxLoaded || count > 0 || chosen;
        setText(this.note, text);
        this.note.hidden = text === '';
    }

    line(row) {
        const part = this.lines.get(row.c) ?? this.makeLine(row.c);
        this.lines.set(row.c, part);
        const { app } = this;
        const { client } = app;
        const direct = isDirect(row.c);
        const title = client.title(row.c);
        const one = client.conversations.get(row.c);
        const nameOf = (user) => client.people.name(user);
        const typists = (one?.chat.typists(performance.now()) ?? []).map(nameOf);
        const face = app.face(row.c);
        if (part.drawn !== JSON.stringify(face)) {
            part.drawn = JSON.stringify(face);
            part.face.replaceChildren(avatar(face), part.online);
        }
        setText(part.title, title ?? '\u2026');
        const pending =
            one?.outbox.items.findLast(({ k }) => k === 'msg') ?? one?.outbox.refused.at(-1);
        const last = pending ? { ...pending, u: client.me } : row.last;
        const names = listNames(typists, 2);
        let typing = '';
        if (typists.length > 0)
            typing = direct ? t('typing\u2026') : t('{names} typing\u2026', { names });
        // The open chat shows it itself.
        const text = app.active?.c === row.c ? '' : client.drafts.get(row.c);
        setText(
            part.preview,
            typing ||
                (text && t('Draft: {text}', { text })) ||
                previewOf(last, client.me, direct, nameOf) ||
                (row.head > 0 ? '' : t('Say hello')),
        );
        part.preview.classList.toggle('typing', typing !== '');
        const time = timeOf(row);
        setText(part.time, time ? listTime(time, client.now()) : '');
        const marks = this.drawMarks(part, row);
        const presence = presenceOf(client, direct ? peerOf(row.c, client.me) : client.me);
        drawDot(part.online, presence);
        const current = app.active?.c === row.c;
        part.button.setAttribute('aria-current', String(current));
        setText(part.told, [presence.state && presence.text, ...marks].filter(Boolean).join(', '));
        return part.root;
    }

    /* What is unread, and whether the chat is pinned or muted; returns it in words. */
    drawMarks(part, { unread = 0, pin = false, unseen = false, ...row }) {
        const { client } = this.app;
        const ment = mentionsOf(row);
        const muted = client.inbox.muted(row, client.now());
        part.lock.hidden = !client.encryption.isEncrypted(row.c);
        part.pinned.hidden = !pin;
        part.muted.hidden = !muted;
        part.named.hidden = ment === 0;
        setText(part.badge, unread > 999 ? '999+' : unread > 0 ? String(unread) : '');
        part.badge.hidden = unread === 0 && !unseen;
        part.badge.classList.toggle('quiet', muted);
        part.button.classList.toggle('is-new', (unread > 0 && !muted) || unseen || ment > 0);
        part.more.hidden = !client.feat.has('chat.mine');
        return [
            unread > 0 && tn('{n} unread', '{n} unread', unread),
            unread === 0 && unseen && t('marked as unread'),
            ment > 0 && t('mentions you'),
            pin && t('pinned'),
            muted && t('muted'),
        ];
    }

    makeLine(c) {
        const mark = { hidden: true, 'aria-hidden': 'true' };
        const part = {
            face: h('span.face'),
            online: h('span.presence', { hidden: true }),
            title: h('span.chat-title', { dir: 'auto' }),
            told: h('span.unseen'), // What the marks say.
            preview: h('span.chat-preview', { dir: 'auto' }),
            time: h('span.chat-time'),
            lock: lockMark(),
            pinned: h('span.chat-mark', { ...mark, title: t('Pinned') }, icon('pin')),
            muted: h('span.chat-mark', { ...mark, title: t('Muted') }, icon('mute')),
            named: h('span.mention', { ...mark, title: t('Mentions you') }, '@'),
            badge: h('span.badge', mark),
        };
        const menu = (event) => chatMenu(this.app, c, event);
        part.more = iconButton('more', t('More'), menu, 'chat-more');
        part.button = h(
            'button.chat',
            { type: 'button', 'data-chat': c, onclick: () => this.app.go(c) },
            part.face,
            h(
                'span.chat-text',
                {},
                h(
                    'span.chat-row',
                    {},
                    part.title,
                    part.told,
                    part.lock,
                    part.muted,
                    part.pinned,
                    part.time,
                ),
                h('span.chat-row', {}, part.preview, part.named, part.badge),
            ),
        );
        onMenuAsked(part.button, menu);
        part.root = h('li', {}, part.button, part.more);
        return part;
    }
}
