import { Chat } from './chat.js';
import { Past } from './history.js';
import { Outbox } from './outbox.js';
import { SeenRange } from './seen_range.js';
export declare class Conversation {
    client: any;
    c: any;
    box: any;
    chat: Chat;
    past: Past;
    seen: SeenRange;
    outbox: Outbox;
    recent: any[];
    phase: string;
    fresh: boolean;
    asking: boolean;
    reading: boolean;
    loading: boolean;
    hotFrom: number;
    pauseTimer: number;
    heldTimer: number;
    heldTo: number;
    typedAt: number;
    typingTimer: number;
    unwatched: {
        from: number;
        to: number;
    };
    watchedThread: number;
    pushedMarks: Set<any>;
    listedHead: any;
    passed: number;
    missedChecked: boolean;
    newReplies: any[];
    info: any;
    members: any;
    partial: boolean;
    count: number;
    infoAt: number;
    membersAt: number;
    infoTimer: number;
    wantsMembers: boolean;
    stale: boolean;
    checked: boolean;
    outside: any;
    checkTimer: number;
    preparing: boolean;
    recalling: any;
    typingIn: number;
    constructor(client: any, c: any, box: any);
    get direct(): boolean;
    get manages(): boolean;
    get writes(): boolean;
    get setsTopic(): boolean;
    get previewing(): boolean;
    get readFields(): {
        c: any;
        preview: boolean;
    } | {
        preview?: undefined;
        c: any;
    };
    get large(): boolean;
    get mine(): any;
    others(): any;
    recall(end: any): void;
    open(): Promise<void>;
    preview(): Promise<void>;
    pageUpTo(head: any): {
        from: number;
        head: any;
        page: Promise<any>;
    };
    opened(reply: any, early: any): void;
    watchReceipts(s: any, th?: number): Promise<void>;
    takeMarks({ marks, mine, head, wrote }: {
        head: any;
        marks?: any[];
        mine: any;
        wrote?: any;
    }): void;
    takeMark(u: any, mark: any, pushed?: boolean): boolean;
    resumed(): void;
    disconnected(): void;
    reset(): void;
    pushed(ev: any): void;
    learned(): void;
    fillHole(): Promise<void>;
    skipToPresent(): void;
    hist(from: any, limit: any): Promise<{
        events: any;
        next: any;
    }>;
    older(early?: any): Promise<void>;
    pageSize(head?: number): number;
    closed({ why, head, first }: {
        first?: number;
        head?: number;
        why: any;
    }): Promise<void>;
    later(again: any, { after_ms: afterMs }: {
        after_ms?: number;
    }): number;
    trim(): void;
    /**
     * Queue a message, with th one in the thread of another, or with k and re an event about one; null
     * when it is on its way, else why not: 'full' or 'storage'. The bytes of its files are in
     * client.uploads.kept.
     * @param {object | undefined} b
     * @param {string} key
     * @param {{k?: string, re?: number, th?: number, broadcast?: boolean, ment?: string[],
     *     media?: import('../files/uploads.js').Media[]}} [about]
     */
    send(b: object | undefined, key: string, { k, re, th, broadcast, ment, media }?: {
        k?: string;
        re?: number;
        th?: number;
        broadcast?: boolean;
        ment?: string[];
        media?: import('../files/uploads.js').Media[];
    }): "full" | "storage";
    loaded(item: any): void;
    refuseFiles(item: any, refusal: any): void;
    pauseFiles(key: any, paused: any): void;
    stored({ key, k, th }: {
        k: any;
        key: any;
        th: any;
    }, s: any): void;
    seqOf(key: any): any;
    giveUp(key: any): void;
    /**
     * Edits a waiting message, or cancels it if content is null. Returns null, or why nothing has
     * changed: 'gone' if it is not waiting on this device, 'full' or 'storage'.
     * @param {string} key
     * @param {{b: object, ment?: string[]} | null} content
     */
    revise(key: string, content: {
        b: object;
        ment?: string[];
    } | null): "full" | "gone" | "storage";
    letPass(): void;
    retry(key: any, content?: {}): "full" | "gone" | "storage";
    adopt(item: any): void;
    forget(key: any): void;
    save(): any;
    pump(): void;
    keepMentions(): boolean;
    post(item: any, untried: any): Promise<void>;
    goOn(): void;
    unstall(): void;
    maySend(): boolean;
    check(): Promise<void>;
    encrypted(): void;
    encryptNext(): Promise<void>;
    confirmTarget({ re, unconfirmed: { earlier } }: {
        re: any;
        unconfirmed: {
            earlier: any;
        };
    }): Promise<void>;
    typing(th?: number): void;
    sayTyping(): void;
    applyToGroup(ev: any): void;
    refreshInfo(withMembers?: boolean): void;
    loadInfo(): Promise<void>;
    loadMembers(): Promise<void>;
    setMembers(members: any): void;
    /** Whether somebody is in the group, whose list of members may end before them. @param {string} user */
    hasMember(user: string): Promise<boolean>;
}
export declare function asList(value: any): any[];
