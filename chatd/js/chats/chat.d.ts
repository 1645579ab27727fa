export declare const HELD_MAX = 500;
export declare const PAGE = 50;
export declare class Chat {
    c: any;
    events: any[];
    lo: number;
    last: number;
    first: number;
    head: number;
    held: Map<any, any>;
    news: any[];
    marks: Map<any, any>;
    thread: {
        th: number;
        reads: Map<any, any>;
    };
    firsts: Map<any, any>;
    onTicks: (s: number, th?: number) => any;
    typing: Map<any, any>;
    typingIn: Map<any, any>;
    constructor(c: any);
    begin({ head, first }: {
        first?: number;
        head: any;
    }): void;
    restore({ events, lo, last, first, marks }: {
        events: any;
        first: any;
        last: any;
        lo: any;
        marks: any;
    }): void;
    forget(first: any): void;
    get whole(): boolean;
    push(ev: any): "hole" | "new" | "old";
    hole(): {
        from: number;
        to: number;
    };
    fill(from: any, events: any, next: any): boolean;
    takeNews(): any[];
    mark(user: any, { recv, read }: {
        read?: number;
        recv?: number;
    }): boolean;
    except(user: any, { from, skipped }: {
        from?: number;
        skipped?: any;
    }): void;
    readsFrom(user: any, first?: number): boolean;
    ticks(s: any, members: any, th?: number): {
        state: string;
        read: any;
        all: any;
    };
    onlyJoined(user: any, s: any): boolean;
    typed(user: any, now: any, th?: number): void;
    typists(now: any, th: any): any[];
    trim(keep: any): void;
    hold(ev: any): void;
    release(): void;
    apply(ev: any): void;
}
