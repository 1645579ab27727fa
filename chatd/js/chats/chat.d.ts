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
    firsts: Map<any, any>;
    typing: Map<any, any>;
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
    readsFrom(user: any, first?: number): boolean;
    ticks(s: any, members: any): {
        state: string;
        read: any;
        all: any;
    };
    typed(user: any, now: any): void;
    typists(now: any): any[];
    trim(keep: any): void;
    hold(ev: any): void;
    release(): void;
    apply(ev: any): void;
}
