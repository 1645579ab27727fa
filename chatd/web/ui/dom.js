/* dom.js -- making elements. Data enters the page as text and attributes, never as HTML. */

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

const ICONS = {
    plus: 'M12 5v14M5 12h14',
    back: 'M15 5l-7 7 7 7',
    send: 'M4 12l16-8-5.5 16-3-6.5z',
    down: 'M6 9l6 6 6-6',
    more: 'M5 12h.01M12 12h.01M19 12h.01',
    mute: 'M6 16V11a6 6 0 0110-4.5M18 11v5l1.5 2h-15M10 20.5h4M4 4l16 16',
    close: 'M6 6l12 12M18 6L6 18',
    info: 'M12 11v6M12 7.5v.5M21 12a9 9 0 11-18 0 9 9 0 0118 0z',
    search: 'M16 16l4.5 4.5M18 11a7 7 0 11-14 0 7 7 0 0114 0z',
    people:
        'M9 11a3.5 3.5 0 100-7 3.5 3.5 0 000 7zM2.5 20c.5-4 3-6 6.5-6s6 2 6.5 6' +
        'M16 4.5a3.5 3.5 0 010 6.5M17.5 14.3c2.3.7 3.7 2.6 4 5.7',
    thread: 'M4 6a2 2 0 012-2h12a2 2 0 012 2v9a2 2 0 01-2 2h-7l-4.5 4v-4H6a2 2 0 01-2-2zM8 9h8M8 12.5h5',
    note: 'M7 4h10v16l-5-4-5 4z',
    settings: 'M4 7h9M17 7h3M4 17h3M11 17h9M15 4.5v5M9 14.5v5',
    bubble: 'M4 6a2 2 0 012-2h12a2 2 0 012 2v9a2 2 0 01-2 2h-7l-4.5 4v-4H6a2 2 0 01-2-2z',
    bell: 'M6 16V11a6 6 0 0112 0v5l1.5 2h-15zM10 20.5h4',
    smile: 'M21 12a9 9 0 11-18 0 9 9 0 0118 0zM8.5 14.5a4.5 4.5 0 007 0M9 9.5h.01M15 9.5h.01',
    pen: 'M4 20l1-4L16.5 4.5l3 3L8 19z',
    pin: 'M9 4h6l-1 6 3 3H7l3-3zM12 13v7',
    copy: 'M9 9h9a1 1 0 011 1v9a1 1 0 01-1 1H9a1 1 0 01-1-1v-9a1 1 0 011-1zM5 15V5a1 1 0 011-1h9',
    bin: 'M5 7h14M10 7V4h4v3M7 7l1 13h8l1-13',
    phone:
        'M5 4h4l1.5 5-2.5 1.5a11 11 0 005.5 5.5L15 13.5l5 1.5v4a2 2 0 01-2 2' +
        'A15 15 0 013 6a2 2 0 012-2z',
    hangup: 'M3 14.5c5-5 13-5 18 0l-2.5 3-4-2v-2.5a9 9 0 00-5 0v2.5l-4 2z',
    video: 'M4 7h10a1 1 0 011 1v8a1 1 0 01-1 1H4a1 1 0 01-1-1V8a1 1 0 011-1zM15 11l6-3.5v9L15 13',
    mic: 'M12 4a3 3 0 013 3v4a3 3 0 01-6 0V7a3 3 0 013-3zM6 11a6 6 0 0012 0M12 17v3',
    clip: 'M20 11.5l-8 8a5 5 0 01-7-7l8.5-8.5a3.3 3.3 0 014.7 4.7L9.8 17.1a1.6 1.6 0 01-2.3-2.3l7.5-7.5',
    play: 'M8 5l11 7-11 7z',
    pause: 'M9 5v14M15 5v14',
    save: 'M12 4v11M7 10.5l5 5 5-5M5 20h14',
    screen: 'M4 5h16v11H4zM9 20h6M12 16v4',
    large: 'M14 5h5v5M10 19H5v-5M19 5l-5.5 5.5M5 19l5.5-5.5',
    lock: 'M6 11h12a1 1 0 011 1v7a1 1 0 01-1 1H6a1 1 0 01-1-1v-7a1 1 0 011-1zM8 11V8a4 4 0 018 0v3',
    shield: 'M12 3l7.5 3v5.5c0 4.5-3 7.8-7.5 9.5-4.5-1.7-7.5-5-7.5-9.5V6zM9 12l2.2 2.2L15.2 10',
    warning: 'M12 4l9 16H3zM12 10v4.5M12 17v.5',
    clock: 'M12 7v5l3 2M20 12a8 8 0 11-16 0 8 8 0 0116 0z',
    one: 'M6 12.5l4 4 8.5-9',
    two: 'M2 12.5l4 4 8.5-9M11.5 15.5l1 1 8.5-9',
    failed: 'M12 7v6M12 16.5v.5M20 12a8 8 0 11-16 0 8 8 0 0116 0z',
};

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

/** Returns the title bar of a side pane. @param {string} title @param {...Node} buttons */
export function paneHeader(title, ...buttons) {
    return h('header.bar', {}, h('div.bar-text', {}, h('div.bar-title', {}, title)), ...buttons);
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
