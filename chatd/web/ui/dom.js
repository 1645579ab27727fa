/* dom.js -- making elements. Data enters the page as text and attributes, never as HTML. */

import { ICONS } from './icons.js';

const SVG = 'http://www.w3.org/2000/svg';

/**
 * h('button.primary', {onclick, 'aria-label': 'Send', hidden: true}, 'text', element, ...).
 * Functions become listeners, booleans properties of presence, all else attributes.
 * @param {string} spec
 * @param {Record<string, any>} attributes
 * @param {...(Node | string | null)} children
 * @returns {any} the element, of whatever kind
 */
export function h(spec, attributes = {}, ...children) {
    const [tag, ...classes] = spec.split('.');
    const element = document.createElement(tag);
    if (classes.length > 0) element.className = classes.join(' ');
    for (const [name, value] of Object.entries(attributes)) {
        if (typeof value === 'function') element.addEventListener(name.slice(2), value);
        else if (typeof value === 'boolean') element.toggleAttribute(name, value);
        else if (value !== null && value !== undefined) element.setAttribute(name, value);
    }
    element.append(...children.filter((child) => child !== null && child !== undefined));
    return element;
}

/* Change an element's text only if it is another, so that nothing is laid out in vain. */
export function setText(element, text) {
    if (element.textContent !== text) element.textContent = text;
}

export function icon(name) {
    const svg = document.createElementNS(SVG, 'svg');
    svg.setAttribute('viewBox', '0 0 24 24');
    svg.setAttribute('aria-hidden', 'true');
    svg.setAttribute('class', `icon icon-${name}`);
    const path = document.createElementNS(SVG, 'path');
    path.setAttribute('d', ICONS[name]);
    svg.append(path);
    return svg;
}

/**
 * A round button with an icon; without onclick it submits its form.
 * @param {string} name
 * @param {string} label
 * @param {((event: MouseEvent) => void) | null} onclick
 */
export function iconButton(name, label, onclick = null, more = '') {
    const classes = more ? `round.${more}` : 'round';
    const attributes = { type: onclick ? 'button' : 'submit', 'aria-label': label, title: label };
    if (onclick) attributes.onclick = onclick;
    return h(`button.${classes}`, attributes, icon(name));
}

/* Make parent's children exactly nodes, moving as little as possible. */
export function arrange(parent, nodes) {
    const wanted = new Set(nodes);
    for (const node of [...parent.childNodes]) if (!wanted.has(node)) node.remove();
    let at = parent.firstChild;
    for (const node of nodes) {
        if (node === at) at = at.nextSibling;
        else parent.insertBefore(node, at);
    }
}
