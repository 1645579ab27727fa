/* tests/search/site.mjs -- a cluster whose front-ends search with either engine. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';

import { Cluster } from '../lib/cluster.mjs';
import { PARLEY, run } from '../lib/environment.mjs';
import { notYet, until } from '../lib/until.mjs';
import { Proxy } from './proxy.mjs';

export const DIRECT = 'd/ann/ben';
export const NO_LIMITS = ['cpu', 'user', 'chat', 'address'].flatMap((name) => [
    `--limit-${name}`,
    0,
]);

export const textsOf = ({ hits }) => hits.map(({ text }) => text.join(''));

/* The offset from UTC, in minutes, at which it is noon now. No day ends there during a test. */
export const NOON_ZONE = 720 - (Math.floor(Date.now() / 60000) % 1440);

/* Returns the first page that the server calls complete. On a busy machine, a search may time out. */
export const completePage = (user, fields) =>
    until(`the results of ${JSON.stringify(fields)} are complete`, async () => {
        const page = await user.ask('find', fields);
        return page.whole ? page : notYet(page);
    });

/* The sorted texts of all pages. `query` is the text of a query, or the fields of `find`. */
export async function found(user, query) {
    const fields = { limit: 25, ...(typeof query === 'string' ? { q: query } : query) };
    const pages = [await completePage(user, fields)];
    while (pages.at(-1).more) {
        assert.ok(pages.length < 1000, 'the pages do not end');
        pages.push(await completePage(user, { ...fields, next: pages.at(-1).next }));
    }
    return pages.flatMap(textsOf).sort();
}

/* Waits until a search finds exactly these texts. */
export const finds = (user, query, texts) =>
    until(`${user.id} finds ${texts.slice(0, 9)} with ${JSON.stringify(query)}`, async () => {
        const actual = await found(user, query);
        return isDeepStrictEqual(actual, texts.toSorted()) || notYet(actual);
    });

/* Asserts that a page of the manual shows this output for a command. Addresses and names may differ. */
export function documented(page, command, output) {
    const text = readFileSync(new URL(`../../admin/docs/${page}.md`, import.meta.url), 'utf8');
    const general = (one) =>
        one
            .replace(/\S+:\d{4,5}\S*|(parley|test\w{8})(?=-)/g, 'X')
            .replace(/\s+/g, ' ')
            .trim();
    const patterns = [...text.matchAll(/\$ parley (.*)\n([^]*?)```/g)]
        .filter((example) => example[1] === command)
        .map((example) =>
            general(example[2])
                .replace(/[*+?()[\]]/g, '\\$&')
                .replace(/ ?\.\.\. ?/g, '.*'),
        );
    assert.match(general(output), new RegExp(`^(${patterns.join('|')})$`));
}

export class Site {
    prefix = `test${randomUUID().slice(0, 8)}`;
    cleanups = [];

    /* Runs use(site), and then removes the site. `server` is an OpenSearch, if the test needs one. */
    static async with({ server, partitions = 2 }, use) {
        const site = new Site();
        const cluster = await Cluster.start({ partitions, encryption: true });
        const proxy = new Proxy(cluster.port + 8, server?.urls[0]);
        Object.assign(site, { server, cluster, proxy });
        for (const id of ['ann', 'ben', 'cleo']) site[id] = cluster.user(id);
        try {
            await proxy.open();
            await use(site);
        } catch (error) {
            console.error(error, cluster.log.slice(-8000));
            throw error;
        } finally {
            await cluster.stop().finally(() => {
                proxy.close();
                return Promise.all(site.cleanups.map((cleanup) => cleanup()));
            });
            if (server) await site.deleteIndexes();
        }
    }

    /* The whole request fails if a front-end is deleting one of the indexes at the same time. */
    deleteIndexes() {
        return until('the indexes are deleted', () =>
            this.server.ask('DELETE', `/${this.prefix}*?ignore_unavailable`).catch((error) => {
                if (!error.message.includes('index_not_found_exception')) throw error;
                return notYet(error);
            }),
        );
    }

    /* `engines` has sqlite, opensearch, both or neither. */
    startFront(j, engines, { url = this.proxy.url, prefix = this.prefix, more = [], env } = {}) {
        const options = {
            sqlite: ['--index', this.cluster.path(`index-${j}`)],
            opensearch: ['--opensearch', url, '--opensearch-prefix', prefix],
        };
        const chosen = engines.flatMap((engine) => options[engine]);
        return this.cluster.startFront(j, [...NO_LIMITS, ...chosen, ...more], { env });
    }

    /* Sends a request for this site's indexes straight to OpenSearch. */
    index(method, route = '', body = undefined) {
        return this.server.ask(method, `/${this.prefix}-*${route}`, body);
    }

    async indexNames() {
        const names = Object.keys(await this.index('GET', '/_settings'));
        return names.filter((name) => !name.endsWith('-progress'));
    }

    /* Whether OpenSearch has a document with this word, stored or only indexed. */
    async stores(word) {
        await this.index('POST', '/_refresh');
        const all = await this.index('POST', '/_search', { size: 10000 });
        const { count } = await this.index('POST', '/_count', { query: { term: { words: word } } });
        return count > 0 || JSON.stringify(all.hits.hits).includes(word);
    }

    forgets(word) {
        return until(`OpenSearch no longer has ${word}`, async () => !(await this.stores(word)));
    }

    async searchStatus() {
        return JSON.parse(await this.cluster.parley('search', 'status', '--json')).front_ends;
    }

    frontsReport(count) {
        return until(
            'the front-ends report',
            async () => (await this.searchStatus()).length === count,
        );
    }

    status() {
        return this.cluster.parley('status').catch(({ stdout }) => stdout);
    }

    /* Waits until `parley status` matches a pattern, or with false until it no longer does. */
    reports(pattern, wanted = true) {
        return until(
            `parley status ${wanted ? 'has' : 'lacks'} ${pattern}`,
            async () => {
                const text = await this.status();
                return (text && pattern.test(text) === wanted) || notYet(text);
            },
            { pauseMs: 500 },
        );
    }

    /* Resolves to { code, output } of `parley doctor opensearch`. */
    async doctor(settings = { opensearch: this.proxy.url }) {
        const all = {
            listen: this.cluster.address(1001),
            key: `HS256::${this.cluster.path('secret')}`,
            nodes: this.cluster.nodeAddresses,
            'opensearch-prefix': this.prefix,
            ...settings,
        };
        const lines = Object.entries(all).map(([name, value]) => `${name} = ${value}\n`);
        const file = await this.cluster.file('doctor.ini', `[chatd]\n${lines.join('')}`);
        const {
            code = 0,
            stdout,
            stderr,
        } = await run(PARLEY, ['doctor', 'opensearch', '--config', file]).catch((error) => error);
        return { code, stdout, output: stdout + stderr };
    }

    async doctorFails(cause, settings) {
        const { code, stdout, output } = await this.doctor(settings);
        assert.match(output, cause);
        assert.equal(code, 1, output);
        return stdout;
    }
}
