/* build_modules.mjs -- the modules that other pages import by name, such as /client.js.
 *
 * Their addresses and exports are public. Each one re-exports from one of two shared bundles, so
 * that a class is the same in all of them, and the protocol modules load without a DOM. */

/** Exports by module. @type {Record<string, string>} */
const EXPORTS = {
    chat: 'HELD_MAX PAGE Chat',
    client: 'Client',
    conversation: 'Conversation asList',
    device: 'takeDevice inherit',
    ids:
        'isUser isChat directId isDirect peerOf randomId userOfToken readFragment cleanText ' +
        'isVisible bytesOf listNames',
    inbox: 'Inbox',
    login: 'Login',
    outbox: 'INFLIGHT_MAX QUEUE_MAX Outbox',
    session: 'Session',
    store: 'Store',
    wire: 'Refusal Wire',
    ui_app: 'App',
    ui_composer: 'Composer',
    ui_details: 'DetailsView',
    ui_dialogs: 'toast confirmDialog textDialog newChatDialog',
    ui_dom: 'h setText icon iconButton avatar hueOf arrange',
    ui_list: 'ListView',
    ui_message: 'messageElement',
    ui_notify: 'bell isLookedAt shareLooks notify',
    ui_rows: 'rowsOf textOf systemText previewOf',
    ui_signin: 'askSwitch showSignIn overView',
    ui_thread: 'ThreadView',
    ui_time: 'clockTime exactTime sameDay listTime dayName lastSeen',
};

/** Source files by module. @type {Record<string, string>} */
const SOURCES = {
    chat: '../js/chats/chat',
    client: '../js/client',
    conversation: '../js/chats/conversation',
    device: '../js/device',
    ids: '../js/base/ids',
    inbox: '../js/chats/inbox',
    login: 'auth/login',
    outbox: '../js/chats/outbox',
    session: '../js/connection/session',
    store: '../js/storage/store',
    wire: '../js/connection/wire',
    ui_app: 'app/app',
    ui_composer: 'composer/composer',
    ui_details: 'details/details',
    ui_dialogs: 'ui/dialogs',
    ui_dom: 'ui/dom',
    ui_list: 'sidebar/chat_list',
    ui_notify: 'notifications/desktop',
    ui_rows: 'messages/rows',
    ui_signin: 'auth/signin',
    ui_thread: 'chat/chat_view',
    ui_time: 'ui/time',
};

/* These come from app/public.js, because the page's own code has other signatures. */
const ADAPTED = new Set(
    'avatar hueOf messageElement bell notify confirmDialog showSignIn'.split(' '),
);

/** @param {string} module */
const bundleOf = (module) => (module.startsWith('ui_') ? 'views' : 'protocol');

/** @param {string} bundle @returns {string} its source */
function sourceOf(bundle) {
    const modules = Object.entries(EXPORTS).filter(([module]) => bundleOf(module) === bundle);
    const lines = modules.flatMap(([module, names]) =>
        names
            .split(' ')
            .map(
                (name) =>
                    `export { ${name} } from './${ADAPTED.has(name) ? 'app/public' : SOURCES[module]}.js';`,
            ),
    );
    return lines.join('\n');
}

/** @type {import('esbuild').Plugin} */
const sources = {
    name: 'modules',
    setup({ onResolve, onLoad }) {
        onResolve({ filter: /^(views|protocol)$/ }, ({ path }) => ({ path, namespace: 'modules' }));
        onLoad({ filter: /./, namespace: 'modules' }, ({ path }) => ({
            contents: sourceOf(path),
            resolveDir: '.',
        }));
    },
};

/**
 * @param {Record<string, string>} page - the built names of main.js and main.css
 * @param {(name: string, body: string) => Promise<void>} write
 * @param {(options: import('esbuild').BuildOptions) => Promise<Record<string, string>>} bundle
 */
export async function writeModules(page, write, bundle) {
    const built = await bundle({
        entryPoints: ['protocol', 'views'],
        entryNames: '[name]-[hash]',
        chunkNames: '[name]-[hash]',
        format: 'esm',
        splitting: true,
        plugins: [sources],
    });
    for (const [module, names] of Object.entries(EXPORTS)) {
        const from = built[`modules:${bundleOf(module)}`];
        await write(
            `${module}.js`,
            `export { ${names.replaceAll(' ', ', ')} } from './${from}';\n`,
        );
    }
    await write('main.js', `import './${page['main.js']}';\n`);
    await write('style.css', `@import './${page['main.css']}';\n`);
}
