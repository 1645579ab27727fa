/* join_runs.js -- folds consecutive joins into one line. Pure.
 *
 * A line still says who added whom: it has either people who joined by themselves, or people whom
 * the same member added. The reader's own join keeps its line, and so does a user group's. */

import { sameDay } from '../ui/time.js';

/** The kind of the event that stands for several people who joined by themselves. */
export const JOINED = Symbol();

/* History loads until the screen is full, so a line must not take up any number of events. */
const RUN_MAX = 20;

export class JoinRuns {
    /** @type {{row: any, by: string, users: string[], length: number}[]} */
    runs = [];

    /** @param {any[]} rows - to which the lines are added @param {string} me */
    constructor(rows, me) {
        this.rows = rows;
        this.me = me;
    }

    /**
     * Returns false for a join that is left to the caller.
     * @param {{s: number, u: string, ts: number, at?: number, b?: {users?: string[], via?: string}}} event
     */
    take({ s, u, b, ts: stored, at: ts = stored }) {
        const added = (b?.users ?? []).filter((user) => user !== u);
        const [by, users] = added.length > 0 ? [u, added] : ['', [u]];
        if (users.includes(this.me) || b?.via) return false;
        let run = this.runs.at(-1);
        const open = run && run.row === this.rows.at(-1) && sameDay(run.row.ts, ts);
        if (!open || run?.by !== by || run.length === RUN_MAX) {
            run = { row: { key: `s:${s}`, kind: 'system', s, ts }, by, users: [], length: 0 };
            this.runs.push(run);
            this.rows.push(run.row);
        }
        run.users.push(...users);
        run.length++;
        run.row.to = s;
        return true;
    }

    /** @param {(event: object) => object} describe - returns the text of an event's row */
    end(describe) {
        for (const { row, by, users: all } of this.runs) {
            const users = [...new Set(all)];
            const k = by || users.length === 1 ? 'join' : JOINED;
            Object.assign(row, describe({ k, u: by || users[0], b: { users } }));
        }
    }
}
