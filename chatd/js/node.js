/* node.js -- the library as Node loads it: with stores in files. */
export * from './index.js';
export { file } from './storage/file.js';
