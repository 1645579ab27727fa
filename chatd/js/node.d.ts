import { Parley } from './parley.js';
export * from './index.js';
export { file } from './storage/file.js';
/**
 * Connects to a Parley server as the user that the token belongs to.
 * @param {string | string[]} url - one or more front-end URLs, such as http://HOST:PORT. One
 *     reachable front-end is enough on the first start, because it reports the others.
 * @param {string | (() => string | Promise<string>)} token - a token, or a function that returns
 *     one. The function is called again before the token expires.
 * @param {import('./parley.js').Options} [options]
 */
export declare function connect(url: string | string[], token: string | (() => string | Promise<string>), options?: import('./parley.js').Options): Parley;
