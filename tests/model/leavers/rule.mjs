/* tests/model/leavers/rule.mjs -- "A leaver is out within 10 minutes, by every path."
 *
 * People of both sources set up every path, and most of them are then removed at their source.
 * Nothing else happens for 10 minutes. After that, no path of a leaver may work, and every path of
 * those who stay must. */
import { expect } from '../findings.mjs';
import { Company } from './company.mjs';
import { deliver, DELIVERIES, PATHS } from './paths.mjs';

/** @import { Person, Source } from './company.mjs' */
/** @import { Probe, Scene } from './paths.mjs' */
/** @typedef {Person & {leaves: boolean, equipped: boolean, probes: Record<string, Probe>}} Employee */

const PROMISE_MS = 10 * 60000;
const SETUP_MS = 2 * 60000;

/** @type {Record<Source, string[]>} The first stays. A mass departure must be no exception. */
const STAFF = {
    LDAP: ['lena', 'lars', 'lea', 'leo', 'lina', 'luis', 'luz'],
    'OpenID Connect': ['olga', 'omar', 'otto'],
};
const EQUIPPED = 2; // Of each source. The others have only a session.

/** @param {Company} company @returns {Promise<[Scene, Employee[]]>} */
async function setUp(company) {
    const people = [];
    for (const [source, names] of Object.entries(STAFF)) {
        for (const [at, name] of names.entries()) {
            const equipped = at < EQUIPPED;
            const person = await company.logIn(source, name, equipped);
            people.push({ ...person, leaves: at > 0, equipped, probes: {} });
        }
    }
    const owner = company.client(1, { token: company.cluster.token('owner') });
    const users = people.map(({ id }) => id);
    const { c: chat } = await owner.ask('chat.new', { key: 'all', title: 'Everyone', users });
    const scene = { company, chat, owner, scheduledMs: Date.now() + SETUP_MS + PROMISE_MS };
    for (const person of people) {
        if (person.equipped) {
            await company.cluster.parley('user', 'role', person.id, 'admin');
            await owner.ask('chat.role', { c: chat, users: [person.id], role: 'admin' });
        }
        const paths = person.equipped ? { ...PATHS, ...DELIVERIES } : { session: PATHS.session };
        for (const [name, path] of Object.entries(paths))
            person.probes[name] = await path(scene, person);
    }
    return [scene, people];
}

/** Calls `report` with each finding. @param {(finding: Error) => void} report */
export async function checkLeavers(report) {
    const company = new Company();
    /** @param {Employee[]} people @param {object} paths @param {boolean} haveLeft */
    const check = async (people, paths, haveLeft) => {
        for (const path of Object.keys(paths)) {
            for (const { name, source, leaves, probes } of people) {
                if (!probes[path]) continue;
                try {
                    const [works, who] = [await probes[path](), `${name} (${source}), by ${path}`];
                    if (leaves && haveLeft) expect(!works, 'a leaver still has access', who);
                    else expect(works, 'an employee has lost access', who);
                } catch (error) {
                    report(error);
                }
            }
        }
    };
    try {
        await company.start(STAFF.LDAP);
        const [scene, people] = await setUp(company);
        await check(people, PATHS, false);

        const deadlineMs = Date.now() + PROMISE_MS;
        expect(deadlineMs < scene.scheduledMs, 'the setup of the leavers took too long');
        await company.dismiss(people.filter(({ leaves }) => leaves));
        while (Date.now() < deadlineMs) await company.tick();
        await check(people, PATHS, true);

        const controls = people
            .filter(({ leaves }) => !leaves)
            .flatMap(({ probes }) => Object.keys(DELIVERIES).map((path) => probes[path]));
        const arrived = async () =>
            (await Promise.all(controls.map((probe) => probe()))).every(Boolean);
        await deliver(scene, people, arrived);
        await check(people, DELIVERIES, true);
    } finally {
        await company.stop();
    }
}
