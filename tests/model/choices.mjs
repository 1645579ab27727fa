/* tests/model/choices.mjs -- chooses the actor and the subject of a step.
 *
 * Bugs hide where features meet, so choices favor what the previous steps touched. They also favor
 * actors who are allowed to act, and after those, actors who almost are. */

export class Choices {
    focus = {}; // The chat, message, user and file that were used last.
    sticky = false; // While set, choices nearly always stay with the focus.

    constructor(world, random) {
        Object.assign(this, { world, random });
    }

    #focused(kind, probability, candidates) {
        const recent = candidates.filter((candidate) => candidate === this.focus[kind]);
        return (this.focus[kind] = this.random.prefer(
            this.sticky ? 0.9 : probability,
            recent,
            candidates,
        ));
    }

    get actors() {
        return this.world.users.filter((user) => user.kind !== 'hook');
    }

    /* Mostly a user with access for whom `preferred` holds. */
    actor(preferred = () => true) {
        const { user: last } = this.focus;
        if (this.sticky && this.actors.includes(last) && this.random.chance(0.3)) return last;
        const able = this.actors.filter((user) => user.clients.some((client) => client.valid));
        const candidates = this.random.chance(0.8) ? able.filter(preferred) : [];
        if (candidates.length > 0) return this.#focused('user', 0.3, candidates);
        return this.#focused(
            'user',
            0.4,
            this.random.chance(0.7) && able.length ? able : this.actors,
        );
    }

    orgAdmin() {
        return this.actor((user) => user.isAdmin);
    }

    /* Mostly a user with at least this role in the chat; otherwise often a lesser or former
     * member. */
    actorIn(chat, role = 'reader') {
        const { s = 1 } = this.focus.message?.chat === chat ? this.focus.message : {};
        const joinedLater = (user) => chat.members.has(user) && !chat.canRead(user, s);
        if (role === 'reader' && this.actors.some(joinedLater) && this.random.chance(0.3)) {
            return this.actor(joinedLater);
        }
        const tooLow = (user) => chat.members.has(user) && !chat.holds(user, role);
        if (this.actors.some(tooLow) && this.random.chance(0.12)) return this.actor(tooLow);
        if (this.random.chance(0.85)) {
            return this.actor((user) => chat.holds(user, role) || chat.pair?.includes(user));
        }
        return this.actor((user) => chat.former.has(user) || chat.members.has(user));
    }

    /* A user to whom something is done; undefined if `suitable` holds for nobody. */
    subject(suitable = () => true) {
        const candidates = this.actors.filter(suitable);
        return candidates.length > 0 ? this.#focused('user', 0.5, candidates) : undefined;
    }

    group() {
        return this.#focused('chat', 0.6, this.world.groups);
    }

    /* Sometimes a direct chat that does not exist yet. */
    chat() {
        if (this.focus.chat && this.random.chance(this.sticky ? 0.9 : 0.5)) return this.focus.chat;
        if (this.random.chance(0.15)) {
            return (this.focus.chat = this.world.direct(this.actor(), this.subject()));
        }
        return (this.focus.chat = this.random.prefer(0.6, this.world.groups, this.world.chats));
    }

    /* Often a recent event, or one from before a member joined; undefined if none is suitable. */
    event(suitable = (event) => event.k === 'msg') {
        const all = this.world.chats.flatMap((chat) => [...chat.events.values()]).filter(suitable);
        const recent = all.filter((event) => event.chat === this.focus.chat).slice(-5);
        const hidden = all.filter(({ chat, s }) =>
            [...chat.members.keys()].some((user) => !chat.canRead(user, s)),
        );
        const others = this.random.pick([recent, recent, hidden, all]);
        const event = this.#focused('message', 0.5, [
            ...all.filter((event) => event === this.focus.message),
            ...(others.length > 0 ? others : all),
        ]);
        if (event) this.focus.chat = event.chat;
        return event;
    }

    file(suitable = () => true) {
        return this.#focused('file', 0.5, this.world.files.filter(suitable));
    }

    /* Mostly a client whose credential is valid. */
    client(user) {
        const valid = user.clients.filter((client) => client.valid);
        return this.random.prefer(0.93, valid, user.clients);
    }
}
