import Socket from 'ws';
export declare class WebSocket extends Socket {
    /** @param {string} url @param {string} protocol */
    constructor(url: string, protocol: string);
}
