/* peer.js -- sound and picture between two browsers: microphone, camera, and the connection.
 *
 * Both directions of both are agreed on from the start, so that a camera goes on and off without
 * asking anew, or shows the screen instead; a data channel tells when it does. Descriptions carry the candidates that are found
 * at once, so that a lost note costs nothing; later ones are told one by one. */

const GATHER_MS = 1000; // Nearby candidates take milliseconds, relays some more.
const LOUD = 0.02; // Of 1: what is said, and not the room.
const PAUSE_MS = 500; // Between words one still speaks.
const CANDIDATES_MAX = 64; // Kept before there is a description that they belong to.
const MICROPHONE = 'parley.microphone'; // In localStorage: the one that the user chose.

/** Whether this page may use microphone and camera at all: browsers want https, or localhost. */
export const canCall = () =>
    Boolean(globalThis.RTCPeerConnection && globalThis.navigator?.mediaDevices);

/**
 * Ask for the microphone, and for the camera if video is wanted and there is one.
 * @param {boolean} video
 * @returns {Promise<MediaStream>}
 */
export async function openMedia(video) {
    const chosen = chosenMicrophone();
    const microphones = chosen ? [{ deviceId: { exact: chosen } }, true] : [true];
    const cameras = video ? [true, false] : [false];
    let failure;
    // The chosen microphone may be unplugged, and the camera may be missing or in use.
    for (const camera of cameras) {
        for (const audio of microphones) {
            try {
                return await navigator.mediaDevices.getUserMedia({ audio, video: camera });
            } catch (/** @type {any} */ error) {
                if (error.name === 'NotAllowedError') throw error;
                failure = error;
            }
        }
    }
    throw failure;
}

/** @param {string} [id] - to store */
function chosenMicrophone(id) {
    try {
        if (id) localStorage.setItem(MICROPHONE, id);
        return localStorage.getItem(MICROPHONE);
    } catch {
        return null; // Without storage, the choice lasts for one call.
    }
}

export async function listMicrophones() {
    const devices = await navigator.mediaDevices.enumerateDevices().catch(() => []);
    return devices.filter(({ kind, deviceId }) => kind === 'audioinput' && deviceId !== '');
}

/**
 * Replaces the stream's microphone, also for later calls. A muted stream stays muted.
 * @param {MediaStream} stream
 * @param {string} id
 */
export async function changeMicrophone(stream, id) {
    const opened = await navigator.mediaDevices.getUserMedia({
        audio: { deviceId: { exact: id } },
    });
    const [track] = opened.getAudioTracks();
    for (const old of stream.getAudioTracks()) {
        track.enabled = old.enabled;
        old.stop();
        stream.removeTrack(old);
    }
    stream.addTrack(track);
    chosenMicrophone(id);
}

/** Whether this browser can show others its screen. */
export const canShare = () => Boolean(globalThis.navigator?.mediaDevices?.getDisplayMedia);

/** @type {WeakSet<MediaStreamTrack>} */
const screens = new WeakSet();

/** What a stream of mine shows. @param {MediaStream | null} stream @returns {'' | 'camera' | 'screen'} */
export function shownOf(stream) {
    const [track] = stream?.getVideoTracks() ?? [];
    if (!track) return '';
    return screens.has(track) ? 'screen' : 'camera';
}

/**
 * Show the camera, the screen or nothing from now on.
 * @param {MediaStream} stream
 * @param {'' | 'camera' | 'screen'} what
 * @param {() => void} ended - the person ended it by the browser's own button
 */
export async function changePicture(stream, what, ended) {
    const { mediaDevices } = navigator;
    let track;
    if (what === 'camera')
        [track] = (await mediaDevices.getUserMedia({ video: true })).getVideoTracks();
    if (what === 'screen') {
        [track] = (await mediaDevices.getDisplayMedia({ video: true })).getVideoTracks();
        screens.add(track);
    }
    for (const old of stream.getVideoTracks()) {
        old.stop(); // The lamp at the camera goes out.
        stream.removeTrack(old);
    }
    if (!track) return;
    stream.addTrack(track);
    track.onended = ended;
}

/* What tells one attempt to connect from the next. */
export const attemptOf = ({ sdp = '' } = {}) => /^a=ice-ufrag:(\S+)/m.exec(sdp)?.[1] ?? '';

export class Peer {
    /**
     * @param {RTCIceServer[]} servers
     * @param {MediaStream} stream - mine; it is stopped with the connection, unless others share it
     * @param {{candidate(candidate: object): void, state(state: RTCPeerConnectionState): void,
     *     picture(): void, closed(): void}} on - closed: the other side ended it
     * @param {boolean} shared
     */
    constructor(servers, stream, on, shared = false) {
        this.stream = stream;
        this.shared = shared;
        this.on = on;
        this.remote = new MediaStream();
        /** @type {'' | 'camera' | 'screen'} What the other side shows. */
        this.picture = '';
        this.loudMs = 0; // When the other one was heard last.
        this.told = false; // The description is on its way; what is found later is not in it.
        /** @type {object[]} */
        this.early = [];
        const pc = new RTCPeerConnection({ iceServers: servers });
        this.pc = pc;
        pc.onicecandidate = ({ candidate }) =>
            candidate && this.told && on.candidate(candidate.toJSON());
        pc.onconnectionstatechange = () => on.state(pc.connectionState);
        pc.ontrack = ({ track }) => this.remote.addTrack(track);
        this.channel = pc.createDataChannel('state', { negotiated: true, id: 0 });
        this.channel.onopen = () => this.tellPicture();
        let previous = '';
        this.channel.onmessage = ({ data }) => {
            if (data === 'video') this.picture = previous === 'screen' ? 'screen' : 'camera';
            else if (data !== 'screen') this.picture = '';
            previous = data;
            on.picture();
        };
        this.channel.onclose = () => on.closed();
    }

    /** @param {string} kind */
    trackOf(kind) {
        return this.stream.getTracks().find((track) => track.kind === kind) ?? null;
    }

    /** Begin, or with again connect anew after the network changed. */
    async offer(again = false) {
        const { pc } = this;
        if (pc.getTransceivers().length === 0) {
            pc.addTransceiver(this.trackOf('audio') ?? 'audio');
            pc.addTransceiver(this.trackOf('video') ?? 'video');
        }
        return this.describe(await pc.createOffer({ iceRestart: again }));
    }

    /** @param {RTCSessionDescriptionInit} offer */
    async answer(offer) {
        const { pc } = this;
        await pc.setRemoteDescription({ ...offer, type: 'offer' });
        for (const transceiver of pc.getTransceivers()) {
            transceiver.direction = 'sendrecv';
            await transceiver.sender.replaceTrack(this.trackOf(transceiver.receiver.track.kind));
        }
        await this.addEarly();
        return this.describe(await pc.createAnswer());
    }

    /** Call this only once per offer. @param {RTCSessionDescriptionInit} answer */
    async accept(answer) {
        await this.pc.setRemoteDescription({ ...answer, type: 'answer' });
        await this.addEarly();
    }

    /** @param {RTCSessionDescriptionInit} description */
    async describe(description) {
        const { pc } = this;
        this.told = false;
        await pc.setLocalDescription(description);
        /** @type {Promise<void>} */
        const gathered = new Promise((resolve) => {
            // Wait for the event: just after an ICE restart, the state is still the old 'complete'.
            pc.onicegatheringstatechange = () => pc.iceGatheringState === 'complete' && resolve();
            setTimeout(resolve, GATHER_MS);
        });
        await gathered;
        this.told = true;
        return /** @type {RTCSessionDescription} */ (pc.localDescription).toJSON();
    }

    /** @param {object} candidate */
    async add(candidate) {
        if (!this.pc.remoteDescription) {
            if (this.early.length < CANDIDATES_MAX) this.early.push(candidate);
            return;
        }
        const one = { sdpMLineIndex: 0, ...candidate }; // Everything goes by one connection.
        await this.pc.addIceCandidate(one).catch(() => {}); // Of an attempt before: no use.
    }

    async addEarly() {
        for (const candidate of this.early.splice(0)) await this.add(candidate);
    }

    get muted() {
        return !this.trackOf('audio')?.enabled;
    }

    /** @param {boolean} muted */
    mute(muted) {
        const track = this.trackOf('audio');
        if (track) track.enabled = !muted;
    }

    get shows() {
        return shownOf(this.stream);
    }

    /** @param {'' | 'camera' | 'screen'} what */
    async show(what) {
        await changePicture(this.stream, what, () => this.show(''));
        if (this.stopIfClosed()) return;
        await this.showPicture();
        this.on.picture();
    }

    /** @param {string} id */
    async useMicrophone(id) {
        await changeMicrophone(this.stream, id);
        if (!this.stopIfClosed()) await this.send('audio');
    }

    /** The call may have ended while the browser was opening a device. */
    stopIfClosed() {
        const closed = this.pc.signalingState === 'closed';
        if (closed) this.close();
        return closed;
    }

    /* The stream has another picture, or none. */
    async showPicture() {
        await this.send('video');
        this.tellPicture();
    }

    /** Sends the stream's current track of a kind. @param {string} kind */
    async send(kind) {
        const transceiver = this.pc
            .getTransceivers()
            .find((one) => one.receiver.track.kind === kind);
        await transceiver?.sender.replaceTrack(this.trackOf(kind));
    }

    /** Whether the other one is heard just now. */
    get speaks() {
        const [receiver] = this.pc.getReceivers().filter(({ track }) => track.kind === 'audio');
        const sources = receiver?.getSynchronizationSources?.() ?? [];
        if (sources.some(({ audioLevel = 0 }) => audioLevel > LOUD)) this.loudMs = Date.now();
        return Date.now() - this.loudMs < PAUSE_MS;
    }

    tellPicture() {
        if (this.channel.readyState !== 'open') return;
        // The peer shows a picture only after 'video'. 'screen' says what kind it is.
        if (this.shows === 'screen') this.channel.send('screen');
        this.channel.send(this.shows ? 'video' : 'audio');
    }

    close() {
        this.channel.onclose = this.pc.onconnectionstatechange = null;
        if (!this.shared) for (const track of this.stream.getTracks()) track.stop();
        this.pc.close();
    }
}
