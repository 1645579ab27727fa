/* keyed.js -- h() for content that is redrawn often: it reuses the elements of the previous draw.
 *
 * Because the elements stay in place, so do the focus, the selection and a playing video. Changes
 * are found by comparing with the previous arguments, which is much faster than reading the DOM. */

import { arrange, h, icon } from './dom.js';

/**
 * @typedef {Node | string | false | null | undefined} Child - falsy children are left out
 *
 * @typedef {object} Entry
 * @property {any} node
 * @property {number} draw - the last draw that used it
 * @property {Record<string, any>} attributes
 * @property {Child[]} children
 */

export class Keyed {
    /** @type {Map<string, Entry>} */
    #entries = new Map();
    #draw = 0;

    /**
     * Makes what build() returns the children of parent, and forgets the nodes that it did not use.
     * @param {HTMLElement} parent - the same in every call
     * @param {() => Child[]} build
     */
    draw(parent, build) {
        this.#draw++;
        const root = this.#entry('', () => parent);
        setChildren(root, build());
        for (const [key, { draw }] of this.#entries)
            if (draw !== this.#draw) this.#entries.delete(key);
    }

    /**
     * Returns the node that the previous draw had for this key, or builds a new one.
     * @param {string} key - includes every value that build() depends on
     * @param {() => Node} build
     */
    once(key, build) {
        return this.#entry(key, build).node;
    }

    /**
     * Works like h(), but updates the previous element with the same spec and `key` attribute. That
     * pair must be unique within a draw. To remove an attribute or a listener, pass null.
     * @param {string} spec
     * @param {Record<string, any>} attributes
     * @param {...Child} children
     * @returns {HTMLElement}
     */
    h(spec, attributes, ...children) {
        const entry = this.#entry(attributes.key ? `${spec} ${attributes.key}` : spec, () =>
            h(spec),
        );
        const { node } = entry;
        for (const name in attributes) {
            const value = attributes[name];
            if (name === 'key' || value === entry.attributes[name]) continue;
            if (name.startsWith('on')) node[name] = value;
            else if (typeof value === 'boolean') node.toggleAttribute(name, value);
            else if (value === null || value === undefined) node.removeAttribute(name);
            else node.setAttribute(name, value);
        }
        entry.attributes = attributes;
        setChildren(entry, children);
        return node;
    }

    /** Works like icon(). A name may be used only once within a draw. @param {string} name */
    icon(name) {
        return this.once(`icon ${name}`, () => icon(name));
    }

    /** @param {string} key @param {() => Node} build @returns {Entry} */
    #entry(key, build) {
        let entry = this.#entries.get(key);
        if (!entry) {
            entry = { node: build(), draw: 0, attributes: {}, children: [] };
            this.#entries.set(key, entry);
        }
        entry.draw = this.#draw;
        return entry;
    }
}

/** @param {Entry} entry @param {Child[]} children */
function setChildren(entry, children) {
    const { node, children: before } = entry;
    if (children.length === before.length && children.every((child, at) => child === before[at]))
        return;
    entry.children = children;
    const present = children.filter(Boolean);
    if (!node.firstChild) node.append(...present);
    else arrange(node, present.map(toNode));
}

/** @param {Child} child */
const toNode = (child) => (child instanceof Node ? child : new Text(String(child)));
