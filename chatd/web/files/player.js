/* player.js -- plays a sound where it stands: a voice message, or music. One at a time. */

import { duration } from '../../js/base/duration.js';
import { t } from '../i18n/i18n.js';
import { toast } from '../ui/dialogs.js';
import { h, icon, iconButton } from '../ui/dom.js';

const SPEEDS = [1, 1.5, 2];
/** @type {HTMLAudioElement | null} */
let playing = null;

/**
 * @param {import('./media.js').Media} media
 * @param {() => Promise<string>} address
 */
export function player({ name, dur = 0, voice }, address) {
    const audio = h('audio');
    const label = voice ? t('Voice message') : name;
    const known = Number.isFinite(dur) && dur > 0 ? dur : 0; // What was just spoken has no length inside.
    const length = () => (Number.isFinite(audio.duration) ? audio.duration : known);
    const time = h('span.player-time', {}, known > 0 ? duration(known * 1000) : '');
    const place = h('input', {
        type: 'range',
        min: '0',
        max: '1000',
        value: '0',
        'aria-label': t('Playback position'),
        oninput: () => (audio.currentTime = (place.value / 1000) * length()),
    });
    const play = iconButton('play', t('Play'), () => toggle(), 'accent');
    const speed = h('button.link.player-speed', { type: 'button' });
    const showSpeed = () => {
        speed.textContent = `${audio.playbackRate}\u00d7`;
        speed.setAttribute('aria-label', `${t('Playback speed')} ${speed.textContent}`);
    };
    showSpeed();
    speed.addEventListener('click', () => {
        const next = SPEEDS[(SPEEDS.indexOf(audio.playbackRate) + 1) % SPEEDS.length];
        audio.playbackRate = audio.defaultPlaybackRate = next;
        showSpeed();
    });
    const toggle = async () => {
        if (!audio.paused) {
            audio.pause();
            return;
        }
        if (!audio.src) audio.src = await address();
        if (playing !== audio) playing?.pause();
        playing = audio;
        const tell = () => toast(t('This browser cannot play this file.'));
        await audio
            .play()
            .catch((/** @type {Error} */ { name: why }) => why !== 'AbortError' && tell());
    };
    const draw = () => {
        const text = audio.paused ? t('Play') : t('Pause');
        if (play.title === text) return;
        play.title = text;
        play.setAttribute('aria-label', text);
        play.replaceChildren(icon(audio.paused ? 'play' : 'pause'));
    };
    const move = () => {
        const whole = length();
        if (whole > 0) place.value = String((audio.currentTime / whole) * 1000);
        time.textContent = duration((audio.currentTime || whole) * 1000);
    };
    for (const what of ['play', 'pause', 'ended']) audio.addEventListener(what, draw);
    audio.addEventListener('timeupdate', move);
    audio.addEventListener('ended', () => (audio.currentTime = 0));
    const about = voice ? null : h('span.player-name', { dir: 'auto' }, name);
    const parts = [audio, play, about, place, time, speed];
    return h('div.player', { role: 'group', 'aria-label': label }, ...parts);
}
