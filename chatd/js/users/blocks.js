/* blocks.js -- whom I have blocked: asked for once a connection, kept up by pushes. */

export class Blocks {
    /** @param {import('../client.js').Client} client */
    constructor(client) {
        this.client = client;
        /** @type {Set<string>} */
        this.users = new Set();
    }

    /** After hello: what changed meanwhile was not pushed. */
    async load() {
        try {
            const { users } = await this.client.session.request('me.blocks', {});
            this.users = new Set(users);
            this.client.emit('people');
        } catch {
            // As it was known; the next connection asks again.
        }
    }

    /** A push about me. @param {{block?: string, unblock?: string}} push */
    heard({ block, unblock }) {
        if (block) this.users.add(block);
        if (unblock) this.users.delete(unblock);
        this.client.emit('people');
    }

    /** @param {string} user @param {boolean} on */
    async set(user, on) {
        await this.client.session.request(on ? 'me.block' : 'me.unblock', { user });
        this.heard(on ? { block: user } : { unblock: user });
    }
}
