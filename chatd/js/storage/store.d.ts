export declare class Memory extends Map {
    get length(): number;
    key(at: any): any;
    getItem(key: any): any;
    setItem(key: any, value: any): void;
    removeItem(key: any): void;
}
/** @param {Window} window @param {'localStorage' | 'sessionStorage'} name */
export declare function storageOf(window: Window, name: 'localStorage' | 'sessionStorage'): Memory | Storage;
export declare class Store {
    storage: any;
    prefix: string;
    parent: any;
    erased: boolean;
    constructor(storage: any, prefix?: string, parent?: any);
    under(name: any): Store;
    erase(): void;
    get closed(): boolean;
    /** @param {string} key @param {any} fallback @returns {any} */
    get(key: string, fallback?: any): any;
    set(key: any, value: any): boolean;
    delete(key: any): void;
    keys(): any[];
}
