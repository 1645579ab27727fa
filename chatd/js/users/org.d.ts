export declare class Organization {
    client: import("../client.js").Client;
    name: string;
    logo: string;
    emoji: string;
    sample: boolean;
    /** @type {string[]} The groups that new members join. */
    channels: string[];
    /** @param {import('../client.js').Client} client */
    constructor(client: import('../client.js').Client);
    get editable(): boolean;
    load(): Promise<void>;
    /**
     * Changes the given fields. `logo` is a small PNG, JPEG or WebP image in base64.
     * @param {{name?: string, logo?: string, channels?: string[]}} fields
     */
    set(fields: {
        name?: string;
        logo?: string;
        channels?: string[];
    }): Promise<void>;
    /** @param {object} profile - as `org.get` returns it */
    learn(profile: object): void;
    /** @param {string} emoji - the new version, from a push */
    emojiChanged(emoji: string): void;
    /** @param {Record<string, any>} profile */
    take({ name, logo, sample, channels, emoji }: Record<string, any>): void;
}
