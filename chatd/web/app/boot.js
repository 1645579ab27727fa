/* boot.js -- starts the page, or says why it cannot start.
 *
 * In the oldest JavaScript, for browsers that understand no other; the build puts in TEXTS, what is
 * said here by language. While front-ends are upgraded, one may lack a file that another's page
 * names: it is asked for again, since the next front-end may have it. */
(function () {
    'use strict';
    var TRIES = 8;
    var PAUSE_MS = 200;
    var note = /** @type {HTMLElement} */ (document.getElementById('start'));
    var script = /** @type {Element} */ (document.querySelector('script[data-main]'));
    var styles = /** @type {HTMLLinkElement} */ (document.querySelector('link[rel=stylesheet]'));
    /* Says that the page was loaded anew already. */
    var forgetful = {
        getItem: function () {
            return 'yes';
        },
        setItem: function () {},
        removeItem: function () {},
    };
    // If this is null, the page stops below, before anything uses it.
    var kept = /** @type {Storage} */ (storage());
    /* page.html requires Trusted Types. The only URL is the one that the page itself names. */
    var types = /** @type {any} */ (window).trustedTypes;
    var policy = types && types.createPolicy('parley-boot', { createScriptURL: String });

    /** @param {string} text */
    var t = function (text) {
        var own = TEXTS[(navigator.language || 'en').slice(0, 2)];
        return (own && own[text]) || text;
    };

    /* As TARGET of build.mjs says. Safari learned to look behind last. */
    function isNewEnough() {
        try {
            return 'toSorted' in Array.prototype && Boolean(new RegExp('(?<=a)b'));
        } catch (error) {
            return false;
        }
    }

    /* What the tab keeps; null: the browser refuses. Many keep nothing for pages in frames of others. */
    function storage() {
        try {
            return window.localStorage && window.sessionStorage;
        } catch (error) {
            return window.parent === window ? null : forgetful;
        }
    }

    /* What did not come has no sheet, or one that may not be read. */
    function hasStyles() {
        try {
            return /** @type {CSSStyleSheet} */ (styles.sheet).cssRules.length > 0;
        } catch (error) {
            return false;
        }
    }

    /** @param {string} text */
    function say(text) {
        note.textContent = text;
        note.className = 'said';
    }

    /* No front-end has this version any more: load the page anew, once. */
    function giveUp() {
        var isSecond = kept.getItem('reloaded');
        if (isSecond) kept.removeItem('reloaded');
        else kept.setItem('reloaded', 'yes');
        if (isSecond) say(t('Parley could not be loaded. Try again in a minute.'));
        else location.reload();
    }

    /**
     * @param {(address: string) => HTMLElement} make - returns an element that loads the address
     * @param {string} address
     * @param {number} tries - the number of earlier attempts
     * @param {() => void} done
     */
    function load(make, address, tries, done) {
        var part = make(tries === 0 ? address : address + '?' + tries);
        part.onload = done;
        part.onerror = function () {
            if (tries === TRIES) giveUp();
            else setTimeout(load, PAUSE_MS, make, address, tries + 1, done);
        };
        document.head.appendChild(part);
    }

    /** @param {string} address */
    function makeStyles(address) {
        var link = document.createElement('link');
        link.rel = 'stylesheet';
        link.href = address;
        return link;
    }

    /** @param {string} address */
    function makeScript(address) {
        var main = document.createElement('script');
        main.type = 'module';
        main.src = policy ? policy.createScriptURL(address) : address;
        return main;
    }

    function start() {
        load(makeScript, String(script.getAttribute('data-main')), 0, function () {
            kept.removeItem('reloaded');
            document.body.removeChild(note);
        });
    }

    if (!isNewEnough())
        say(
            t(
                'This browser is too old. Parley requires at least Chrome 110, Edge 110, Firefox 115 or Safari 16.4.',
            ),
        );
    else if (!kept)
        say(
            t(
                'This browser is blocking storage for this site. Allow cookies and site data, then reload the page.',
            ),
        );
    else if (hasStyles()) start();
    else load(makeStyles, String(styles.getAttribute('href')), 1, start);
})();
