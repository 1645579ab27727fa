/* element.js -- <parley-chat>, for other people's pages: a chat of this server, or all, in a frame.
 *
 *     <script src="https://chat.example.org/parley-chat.js"></script>
 *     <parley-chat chat="c/support" theme="dark"></parley-chat>
 *     document.querySelector('parley-chat').token = async () => (await fetch('/chat-token')).text();
 *
 * Styles, scripts and log-ins of the page and of the chat stay apart. token is a text, or a function
 * that is asked when one is needed: at first, and when the last one ends. */

const here = /** @type {HTMLScriptElement} */ (document.currentScript)?.src ?? location.href;
const STYLE = `
:host { display: block; height: 32rem; }
:host([hidden]) { display: none; }
iframe { width: 100%; height: 100%; border: 0; color-scheme: normal; }`;

class ParleyChat extends HTMLElement {
    static observedAttributes = ['chat', 'theme', 'lang', 'server'];

    /** @type {string | (() => string | Promise<string>) | undefined} */
    #token;
    #wanted = false; // The frame waits for a token.
    #heard = false; // It said something.
    #frame = document.createElement('iframe');
    /** Messages that were not read. */
    unread = 0;

    constructor() {
        super();
        const style = document.createElement('style');
        style.textContent = STYLE;
        this.#frame.title = 'Chat';
        this.#frame.allow = 'camera; microphone; clipboard-write';
        this.#frame.onload = () => this.#loaded();
        this.attachShadow({ mode: 'open' }).append(style);
    }

    connectedCallback() {
        if (Object.hasOwn(this, 'token')) {
            const { token } = this; // It was set before this script came.
            delete this.token;
            this.token = token;
        }
        window.addEventListener('message', this);
        this.#load();
    }

    disconnectedCallback() {
        window.removeEventListener('message', this);
    }

    /** @param {string} name @param {string | null} before @param {string | null} now */
    attributeChangedCallback(name, before, now) {
        if (before === now || !this.isConnected) return;
        if (name === 'server') this.#load();
        else this.#show();
    }

    get token() {
        return this.#token;
    }

    set token(token) {
        this.#token = token;
        if (this.#wanted) this.#answer();
    }

    get #server() {
        return new URL(this.getAttribute('server') ?? here, location.href).origin;
    }

    #load() {
        this.#heard = this.#wanted = false;
        this.#frame.src = `${this.#server}/frame.html`;
        this.shadowRoot?.append(this.#frame); // Now, or an empty page would be loaded first.
    }

    #loaded() {
        if (!this.#heard)
            console.error(
                `<parley-chat>: cannot embed ${this.#server}. Add this to its chatd configuration: frame = ${location.origin}`,
            );
    }

    /** @param {MessageEvent} event */
    handleEvent({ source, origin, data }) {
        if (source !== this.#frame.contentWindow || origin !== this.#server) return;
        this.#heard = true;
        if (data.parley === 'token') {
            this.#wanted = true;
            this.#show();
            this.#answer();
        }
        if (data.parley === 'unread' && data.count !== this.unread) {
            this.unread = data.count;
            this.dispatchEvent(new Event('unread'));
        }
    }

    async #answer() {
        if (this.#token === undefined) return; // The page sets it later.
        this.#wanted = false;
        const token = typeof this.#token === 'function' ? await this.#token() : this.#token;
        this.#say({ parley: 'token', token });
    }

    #show() {
        const [chat, theme, language] = ['chat', 'theme', 'lang'].map((name) =>
            this.getAttribute(name),
        );
        this.#say({ parley: 'show', chat, theme, language });
    }

    /** To that server alone. @param {object} what */
    #say(what) {
        this.#frame.contentWindow?.postMessage(what, this.#server);
    }
}

customElements.define('parley-chat', ParleyChat);
