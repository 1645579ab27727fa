/* touch.js -- what only a touch screen needs: room for the keyboard, long presses on messages, and the
 * special cases of Back. Loading it turns them on. */

import { t } from '../i18n/i18n.js';
import { confirmDialog } from '../ui/dialogs.js';
import { onMenuAsked } from '../ui/menu.js';

/* Not searches, which are quickly typed again. */
const TEXT_FIELDS =
    ':is(.dialog-body, .part-body) :is(textarea, input:not([type=search], [type=checkbox], [type=radio]))';

/**
 * Android shrinks the page for the keyboard, but iOS covers it, and may pan it too. The covered parts
 * become insets of the safe area (ui/tokens.css).
 * @param {VisualViewport} viewport
 */
function avoidKeyboard(viewport) {
    const root = document.documentElement;
    const measure = () => {
        const covered = root.clientHeight - viewport.height;
        const isOpen = covered > 1 && viewport.scale < 1.01; // Zooming in shrinks the viewport too.
        const panned = isOpen ? Math.max(0, viewport.offsetTop) : 0;
        root.classList.toggle('has-keyboard', isOpen);
        root.style.setProperty('--panned', `${panned}px`);
        root.style.setProperty('--keyboard', `${isOpen ? Math.max(0, covered - panned) : 0}px`);
    };
    viewport.addEventListener('scroll', measure);
    viewport.addEventListener('resize', () => {
        measure();
        if (viewport.scale < 1.01)
            document
                .querySelector(':is(input, textarea, .cm-content):focus')
                ?.scrollIntoView({ block: 'nearest' });
    });
    measure();
}

/** A message shows its sheet while it has the focus (messages/toolbar.css). */
function openSheetOnLongPress() {
    const open = (/** @type {any} */ { target }) => target.closest('.msg').focus();
    if (matchMedia('(hover: none)').matches)
        onMenuAsked(document.body, open, '.row.msg > :not(.tools)');
}

/** Back first leaves a section of the settings, and asks before it discards typed text. */
function guardDialogs() {
    /** @type {WeakSet<EventTarget>} The fields that were changed since their form was submitted. */
    const edited = new WeakSet();
    /** @type {WeakSet<EventTarget>} The fields that were ever changed. */
    const typed = new WeakSet();
    let isEscape = false;

    /** A form that shows an error has not been saved. @param {any} field */
    const isUnsaved = (field) =>
        field.value.trim() !== '' &&
        (edited.has(field) || (typed.has(field) && field.form?.querySelector('.why')?.textContent));

    /** @param {Event} event */
    const back = async (event) => {
        const dialog = event.target;
        if (!(dialog instanceof HTMLDialogElement) || !event.cancelable || isEscape) return;
        const up = /** @type {HTMLElement | null} */ (dialog.querySelector('.dialog-head .back'));
        const leave = () => (up?.offsetParent ? up.click() : dialog.close());
        const hasText = [...dialog.querySelectorAll(TEXT_FIELDS)].some(isUnsaved);
        if (!hasText && !up?.offsetParent) return;
        event.preventDefault();
        if (!hasText || (await confirmDialog(t('Discard what you typed?'), t('Discard')))) leave();
    };

    /** @param {string} type @param {(event: any) => unknown} listener */
    const on = (type, listener) => document.addEventListener(type, listener, true);
    on('input', ({ target }) => [edited, typed].forEach((fields) => fields.add(target)));
    on('submit', ({ target }) => [...target.elements].forEach((field) => edited.delete(field)));
    // Android's Back button and the Escape key both cancel a dialog.
    on('keydown', ({ key }) => (isEscape = key === 'Escape'));
    on('keyup', () => (isEscape = false));
    on('cancel', back);
    on('back', back);
}

/**
 * Chrome's Back button skips the history entries that a page added before the user touched it, and so
 * would leave an app that a notification has opened. A close watcher gets that button first.
 */
function watchBackUntilTouched() {
    const { CloseWatcher } = /** @type {any} */ (window);
    if (!CloseWatcher) return;
    const touched = new AbortController();
    const { signal } = touched;
    /** @type {any} */
    let watcher = null;
    const watch = () => {
        watcher?.destroy();
        if (!(history.state?.depth > 0)) return;
        watcher = new CloseWatcher({ signal });
        watcher.onclose = () => history.back();
    };
    /** @type {any} */ (window).navigation?.addEventListener('currententrychange', watch, {
        signal,
    });
    for (const type of ['pointerup', 'keydown'])
        window.addEventListener(type, () => touched.abort(), { capture: true, signal });
    watch();
}

if (window.visualViewport) avoidKeyboard(window.visualViewport);
openSheetOnLongPress();
guardDialogs();
watchBackUntilTouched();
