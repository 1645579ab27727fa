/* fences.js -- code blocks as in Slack, whose fences may share a line with text or code. Pure. */

import { addLine, textAt } from './lines.js';

/** @import { State } from './lines.js' */

export const FENCE = '```';

/** The names that highlighter.js knows, and other common ones. Any other word after a fence is code. */
const LANGUAGES = `apache arduino asm atom bash bat c c# c++ cc cfg cjs clojure cmake cmd conf
console cpp cs csharp css csv cts cxx dart diff docker dockerfile dotenv elixir
erlang fish gemspec go golang gql gradle graphql groovy gyp h h++ haskell hcl hh
hpp html http hxx ini ino ipython irb java javascript jinja js json json5 json5
jsonc jsp jsx julia kotlin kt kts latex less log lua mak make makefile markdown
matlab md mermaid mjs mk mkd mkdown mm mts nginx nix none obj-c obj-c++ objc
objective-c++ objectivec ocaml output patch perl php php-template pl plain
plaintext plist pluto pm podspec powershell promql proto protobuf ps1 py pycon
python python-repl r rb rs rss ruby rust scala scss sh shell shellsession
solidity sql svelte svg swift terraform tex text tf thor toml ts tsx txt
typescript vb vbnet vim vue wasm wsf xhtml xjb xml xsd xsl yaml yml zig zsh`.split(/\s+/);

/** @param {string} info - what follows an opening fence */
export const isLanguage = (info) => LANGUAGES.includes(info.trim().toLowerCase());

/** Returns the index of three backticks that nothing in the line closes, or -1. @param {string} text */
function openerIn(text) {
    let open = '';
    let at = 0;
    for (const run of text.matchAll(/`+/g)) {
        // An escape applies to one backtick, so the rest of its run can open a span.
        const escaped = text[run.index - 1] === '\u2060' ? 1 : 0;
        if (!open) [open, at] = [run[0].slice(escaped), run.index + escaped];
        else if (run[0] === open) open = '';
    }
    return open === FENCE ? at : -1;
}

/**
 * Returns the line that closes a block, or `end`. If the opening fence has a line to itself, then a
 * fence at the start of a line wins over earlier ones, which are code.
 * @param {State} state @param {number} first @param {number} end @param {boolean} regular
 */
function closerOf(state, first, end, regular) {
    /** @param {number} line */
    const leads = (line) =>
        state.sCount[line] - state.blkIndent < 4 && /^```+(?![\w`])/.test(textAt(state, line));
    let line = first + 1;
    if (regular) {
        state.leadingFence = Math.max(state.leadingFence, line);
        while (state.leadingFence < end && !leads(state.leadingFence)) state.leadingFence++;
        if (state.leadingFence < end) return state.leadingFence;
    }
    const closes = regular ? /[^`\u2060]```(\s|$)/ : /```/;
    while (line < end && !closes.test(textAt(state, line))) line++;
    return line;
}

/** Leaves CommonMark's own form to the library. @type {import('./block_rules.js').Rule} */
export function slackFence(state, line, end) {
    const text = textAt(state, line);
    const at = text.includes(FENCE) ? openerIn(text) : -1;
    if (at < 0) return false;
    const info = text.slice(at + 3);
    const bare = !info.trim() || isLanguage(info);
    const indent = state.sCount[line];
    const regular =
        at === 0 && indent - state.blkIndent < 4 && /^ ?[\w+#.-]*$/.test(info.trimEnd());
    const last = closerOf(state, line, end, regular);
    const closed = last < end;
    const closing = closed ? textAt(state, last) : '';
    if (at === 0 && (!closed || (regular && state.blkIndent === 0 && /^`+ *$/.test(closing))))
        return false;
    // A sentence may mention a fence, also before a real block.
    const opensNext = closing.startsWith(FENCE) && state.src.includes(FENCE, state.eMarks[last]);
    if (at > 0 && (closed ? !bare && opensNext : !bare || !state.isDraft)) return false;

    const [, code = '', rest = ''] = /^(.*?)```+\s*(.*)/s.exec(closing) ?? [];
    const margin = at > 0 ? state.blkIndent : indent;
    // Code under a list item need not be indented.
    const lines = state.getLines(
        line + 1,
        code ? last + 1 : last,
        Math.min(margin, state.sCount[line + 1]),
        !code,
    );
    const content = code ? lines.slice(0, code.length - closing.length) : lines;
    const before = text.slice(0, at).trimEnd();
    if (at > 0) addLine(state, line, before);
    state.line = closed && !rest ? last + 1 : last;
    const fields = {
        info,
        content,
        markup: FENCE,
        map: [line, state.line],
        meta: { closed, last, opener: text.slice(before.length) },
    };
    Object.assign(state.push('fence', 'code', 0), fields);
    if (rest) {
        // The parser continues with the rest as if it were the whole line.
        state.bMarks[last] = state.eMarks[last] - rest.length;
        state.tShift[last] = 0;
        state.sCount[last] = state.blkIndent;
    }
    return true;
}
