/* user_agent.js -- what this client calls itself when it connects: "web/1 (Firefox, Android)". */

/** @type {[RegExp, string][]} */
const BROWSERS = [
    [/Edg/, 'Edge'],
    [/OPR/, 'Opera'],
    [/Firefox|FxiOS/, 'Firefox'],
    [/Chrome|CriOS/, 'Chrome'],
    [/Safari/, 'Safari'],
];
/** @type {[RegExp, string][]} */
const SYSTEMS = [
    [/Android/, 'Android'],
    [/iPhone|iPad/, 'iOS'],
    [/Windows/, 'Windows'],
    [/Mac OS/, 'macOS'],
    [/CrOS/, 'ChromeOS'],
    [/Linux/, 'Linux'],
];

/** "Firefox, Android"; '' when neither is known. @param {string} userAgent - as the browser gives it */
export function browserOf(userAgent) {
    /** @param {[RegExp, string][]} table */
    const find = (table) => table.find(([pattern]) => pattern.test(userAgent))?.[1];
    return [find(BROWSERS), find(SYSTEMS)].filter(Boolean).join(', ');
}

/** @param {string} userAgent @returns {string} */
export function agentOf(userAgent) {
    const known = browserOf(userAgent);
    return known ? `web/1 (${known})` : 'web/1';
}
