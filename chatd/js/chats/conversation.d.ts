import { Chat } from './chat.js';
import { Past } from './history.js';
import { Outbox } from './outbox.js';
export declare class Conversation {
    client: any;
    c: any;
    box: any;
    chat: Chat;
    past: Past;
    outbox: Outbox;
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
    info: any;
    members: any;
    infoTimer: number;
    checked: boolean;
    preparing: boolean;
    recalling: any;
    constructor(client: any, c: any, box: any);
    get direct(): boolean;
    get manages(): boolean;
    get writes(): boolean;
    get mine(): any;
    others(): any;
    recall(end: any): void;
    open(): Promise<void>;
    opened(reply: any): void;
    takeMarks({ marks, mine }: {
        marks?: any[];
        mine: any;
    }): void;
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
    older(): Promise<void>;
    pageSize(): number;
    closed({ why, head, first }: {
        first?: number;
        head?: number;
        why: any;
    }): Promise<void>;
    later(again: any, { after_ms: afterMs }: {
        after_ms?: number;
    }): void;
    trim(): void;
    /**
     * Queue a message, with th one in the thread of another, or with k and re an event about one; null
     * when it is on its way, else why not: 'full' or 'storage'. The bytes of its files are in
     * client.uploads.kept.
     * @param {object | undefined} b
     * @param {string} key
     * @param {{k?: string, re?: number, th?: number, ment?: string[],
     *     media?: import('../files/uploads.js').Media[]}} [about]
     */
    send(b: object | undefined, key: string, { k, re, th, ment, media }?: {
        k?: string;
        re?: number;
        th?: number;
        ment?: string[];
        media?: import('../files/uploads.js').Media[];
    }): "full" | "storage";
    loaded(item: any): void;
    refuseFiles(item: any, refusal: any): void;
    pauseFiles(key: any, paused: any): void;
    giveUp(key: any): void;
    letPass(): void;
    retry(key: any): void;
    adopt(item: any): void;
    forget(key: any): void;
    save(): any;
    pump(): void;
    post(item: any): Promise<void>;
    goOn(): void;
    unstall(): void;
    maySend(): boolean;
    check(): Promise<void>;
    encrypted(): void;
    encryptNext(): Promise<void>;
    typing(): void;
    sayTyping(): void;
    refreshInfo(): void;
    loadInfo(): Promise<void>;
    loadMembers(): Promise<void>;
    /** Whether somebody is in the group, whose list of members may end before them. @param {string} user */
    hasMember(user: string): Promise<boolean>;
}
export declare function asList(value: any): any[];
