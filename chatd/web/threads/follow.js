/* follow.js -- the bell of a thread: whether I hear of what is said there. */

import { html, nothing } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { toast } from '../ui/dialogs.js';
import { whyNot } from '../ui/errors.js';
import { glyph } from '../ui/kit.js';

export class FollowButton {
    /** @param {import('../app/app.js').App} app */
    constructor(app) {
        this.app = app;
        /** @type {boolean | null} */
        this.follow = null; // Not known yet.
        /** @type {import('./replies.js').Replies | null} */
        this.replies = null;
    }

    render() {
        const { follow } = this;
        if (follow === null) return nothing;
        const label = t('Follow this thread');
        return html`<button
            type="button"
            class="round"
            aria-label=${label}
            title=${label}
            aria-pressed=${follow}
            @click=${() => this.toggle()}
        >
            ${glyph(follow ? 'bell' : 'mute')}
        </button>`;
    }

    /** Look again, for the thread that is shown. @param {import('./replies.js').Replies} replies */
    async draw(replies) {
        const { threads } = this.app.client;
        if (this.replies !== replies) this.show(null);
        this.replies = replies;
        try {
            const follow = await threads.follows(replies.one.c, replies.root);
            if (this.replies === replies) this.show(follow);
        } catch {
            // Not connected, or the message is gone: the next drawing asks again.
        }
    }

    /** @param {boolean | null} follow */
    show(follow) {
        if (this.follow === follow) return;
        this.follow = follow;
        this.app.schedule();
    }

    async toggle() {
        const { replies } = this;
        if (!replies) return;
        const follow = !this.follow;
        try {
            await this.app.client.threads.set(replies.one.c, replies.root, follow);
            if (this.replies === replies) this.show(follow);
            toast(
                follow
                    ? t('You will be notified of new replies.')
                    : t('You will no longer be notified of new replies.'),
            );
        } catch (refusal) {
            toast(whyNot(refusal));
        }
    }
}
