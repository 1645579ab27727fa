import Socket from 'ws';
export declare class WebSocket extends Socket {
    #private;
    /** @param {string} url @param {string} protocol */
    constructor(url: string, protocol: string);
    /**
     * Appends can come by the thousand, so they skip compression and share system calls.
     * @param {string} text
     */
    send(text: string): void;
}
