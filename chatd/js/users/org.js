/* org.js -- the organization's name, logo and default channels. They are read once per connection,
 * and saved so that a reload shows them at once. */

import { oneLine, photoPath } from './people.js';

export class Organization {
    /** @param {import('../client.js').Client} client */
    constructor(client) {
        this.client = client;
        this.name = '';
        this.logo = ''; // A URL path.
        this.emoji = ''; // The version of the custom emoji, if there are any.
        this.meetingLink = ''; // The template for links to a meeting service, with {room} in it.
        this.domains = ''; // The company's email domains, separated by commas.
        this.sample = false; // The cluster has the sample data of `parley dev --demo`.
        /** @type {string[]} The groups that new members join. */
        this.channels = [];
        this.take(client.store.get('org') ?? {});
    }

    get editable() {
        return this.client.rank === 'admin';
    }

    async load() {
        const profile = await this.client.session.request('org.get', {}).catch(() => null);
        if (profile !== null) this.learn(profile); // Otherwise the next connection tries again.
    }

    /**
     * Changes the given fields. `logo` is a small PNG, JPEG or WebP image in base64.
     * @param {{name?: string, logo?: string, domains?: string, channels?: string[], meeting_link?: string}} fields
     */
    async set(fields) {
        this.learn(await this.client.session.request('org.set', fields));
    }

    /** @param {object} profile - as `org.get` returns it */
    learn(profile) {
        this.take(profile);
        this.client.store.set('org', profile);
        this.client.emit('people');
        this.client.emit('org');
    }

    /** @param {string} emoji - the new version, from a push */
    emojiChanged(emoji) {
        const { name, logo, sample, channels, domains, meetingLink } = this;
        this.learn({ name, logo, sample, channels, domains, emoji, meeting_link: meetingLink });
    }

    /** @param {Record<string, any>} profile */
    take({ name, logo, sample, channels, domains = '', emoji = '', meeting_link = '' }) {
        this.name = oneLine(name);
        this.logo = photoPath(logo);
        this.domains = String(domains);
        this.emoji = emoji;
        this.meetingLink = String(meeting_link);
        this.sample = sample === true;
        this.channels = Array.isArray(channels) ? channels : [];
    }
}
