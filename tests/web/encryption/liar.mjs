/* tests/web/encryption/liar.mjs -- a server that lies to one client: it changes what a real cluster answers.
 *
 *     const liar = new Liar(client);
 *     await liar.lie({ hist: ({ ev }) => ev.pop() }, () => client.session.request('hist', { c }));
 */
export class Liar {
    /** Each maps an operation, or `push`, to a function that changes its answer in place. */
    lies = new Set();

    /** `client` is a Client or a bot. The answers to its engine are changed too. */
    constructor({ session: { on } }) {
        const { validate } = on;
        on.validate = (source, data) => {
            for (const lie of this.lies) lie[source]?.(data);
            return validate?.(source, data) ?? data;
        };
    }

    /** Tells a lie while `action` runs, and returns the action's result. */
    async lie(lie, action) {
        this.lies.add(lie);
        try {
            return await action();
        } finally {
            this.lies.delete(lie);
        }
    }
}
