/* tests/web/calls/talk.test.mjs -- people call each other by the page, with sound and picture.
 *
 * The browsers make up what microphone and camera give. All of it goes by a relay on loopback, which
 * stands still for a while: so a network is lost, and comes back. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { notYet, until } from '../../lib/until.mjs';
import { makeGroup, newContext, Pages, say, writeTo } from '../lib/pages.mjs';
import { byRelay, CALL_FLAGS, startRelay } from '../lib/relay.mjs';

const PLAIN = 'parley.test'; // A name of this machine that browsers do not take for it.

let pages;
let relay;
let alice;
let laptop;
let phone;

async function visit(user, viewport) {
    const context = await newContext(pages.browser, { viewport });
    await context.addInitScript(byRelay);
    const page = await pages.tab(context, user);
    await page.goto(await pages.cluster.link(1, user));
    await page.locator('.dot.online').waitFor();
    return page;
}

before(async () => {
    pages = await Pages.open([...CALL_FLAGS, `--host-resolver-rules=MAP ${PLAIN} 127.0.0.1`]);
    const plain = new URL(pages.cluster.url(1).replace('127.0.0.1', PLAIN));
    relay = await startRelay(pages.cluster, '--origin', plain.origin);
    alice = await visit('alice', { width: 1100, height: 700 });
    laptop = await visit('bob', { width: 1100, height: 700 });
    phone = await visit('bob', { width: 390, height: 800 });
    await writeTo(alice, 'bob');
    await say(alice, 'may I call you?');
});

after(async () => {
    relay?.kill('SIGCONT');
    relay?.kill();
    await pages?.close();
});

const call = (page) => page.getByRole('region', { name: 'Call', exact: true });

async function ring(page, label) {
    await page.getByRole('button', { name: 'Call', exact: true }).click();
    await page.getByRole('menuitem', { name: label, exact: true }).click();
}

/* What comes of the other one: sound, and how wide the picture is. */
const comes = (page) =>
    page.locator('.call .tile:not(.is-own) video').evaluate((video) => {
        const [sound] = video.srcObject?.getAudioTracks() ?? [];
        return { sound: sound?.muted === false, width: video.videoWidth, paused: video.paused };
    });

test('a call rings on all devices; where it is taken they see and hear each other', async () => {
    await ring(alice, 'Start video call');
    await call(laptop).getByText('Incoming video call').waitFor();
    await call(phone).getByText('Incoming video call').waitFor();
    await call(phone).getByRole('button', { name: 'Answer', exact: true }).waitFor();
    await phone.keyboard.press('F6');
    await phone.keyboard.press('Tab');
    await phone.keyboard.press('Tab');
    await phone.keyboard.press('Enter'); // With camera.
    await call(laptop).getByText('Answered on another device').waitFor();
    for (const page of [alice, phone]) {
        await call(page).getByRole('timer').filter({ hasText: ':' }).waitFor();
        await until('sound and picture come', async () => {
            const now = await comes(page);
            return (now.sound && now.width > 0 && !now.paused) || notYet(now);
        });
    }
});

test('the camera goes off and on; the chat is there meanwhile', async () => {
    await call(phone).getByRole('button', { name: 'Camera' }).click();
    await call(alice).getByRole('button', { name: 'Camera' }).click();
    await alice.locator('.call.is-voice').waitFor();
    assert.ok((await call(alice).boundingBox()).height < 80, 'a voice call is only a bar');
    await say(alice, 'I hear you well');
    await laptop.locator('.chat', { hasText: 'I hear you well' }).waitFor();
    await call(phone).getByRole('button', { name: 'Camera' }).click();
    await alice.locator('.call.is-video').waitFor();
});

test('a shared screen takes most of the window', async () => {
    const share = call(phone).getByRole('button', { name: 'Share screen' });
    await phone.evaluate(() => {
        const devices = navigator.mediaDevices;
        devices.getDisplayMedia = devices.getUserMedia; // A real screen takes more CPU time.
    });
    await share.click();
    const { width, height } = await alice.locator('.tile.is-main').boundingBox();
    assert.ok(width > 800 && height > 400, `it is ${width} x ${height}`);
    await share.click();
    await alice.locator('.call.is-voice').waitFor();
});

test('another microphone is used at once, and a muted user stays muted', async () => {
    const mute = call(alice).getByRole('button', { name: 'Microphone', exact: true });
    const sent = () =>
        alice.evaluate(() => {
            const tracks = window.connection.getSenders().map(({ track }) => track);
            const { label, enabled, readyState } = tracks.find((track) => track?.kind === 'audio');
            return `${label}, ${readyState}, ${enabled ? 'audible' : 'muted'}`;
        });
    await mute.click();
    await call(alice).getByRole('button', { name: 'Choose a microphone' }).click();
    await alice.getByRole('menuitemradio', { name: 'Input 2', checked: false }).click();
    await until(
        'it is sent',
        async () => /Input 2, live, muted/.test(await sent()) || notYet(await sent()),
    );
    await mute.click();
    assert.match(await sent(), /Input 2, live, audible/);
});

test('the network is lost and comes back; the call goes on, and the chat tells how long it was', async () => {
    relay.kill('SIGSTOP');
    await call(alice).getByText('Connection lost').waitFor();
    relay.kill('SIGCONT');
    await call(alice).getByRole('timer').filter({ hasText: ':' }).waitFor();
    await call(phone).getByRole('timer').filter({ hasText: ':' }).waitFor();
    await call(phone).getByRole('button', { name: 'Hang up' }).click();
    await call(alice).getByText('Call ended').waitFor();
    await alice.locator('.call-row span', { hasText: /^Video call, \d+:\d\d$/ }).waitFor();
    await call(alice).waitFor({ state: 'hidden' });
});

test('who declines is left alone; who did not answer finds a missed call', async () => {
    await ring(alice, 'Call');
    await call(laptop).getByRole('button', { name: 'Decline' }).click();
    await call(alice).getByText('They cannot talk right now').waitFor();
    await call(phone).waitFor({ state: 'hidden' });
    await alice.locator('.call-row', { hasText: 'Call, declined' }).waitFor();
    await ring(alice, 'Call');
    await call(laptop).getByText('Incoming call').waitFor();
    await call(alice).getByRole('button', { name: 'Choose a microphone' }).click();
    await alice.getByRole('menuitemradio', { name: 'Input 2', checked: true }).waitFor();
    await alice.keyboard.press('Escape');
    await call(alice).getByRole('button', { name: 'Hang up' }).click();
    await laptop.locator('.chat').first().click();
    await laptop.locator('.call-row.missed', { hasText: 'Missed call' }).waitFor();
});

test('a page that gets no microphone says why', async () => {
    const context = await newContext(pages.browser);
    const plain = await pages.tab(context, 'bob');
    const link = await pages.cluster.link(1, 'bob');
    await plain.goto(link.replace('127.0.0.1', PLAIN));
    await plain.locator('.chat').first().click();
    await plain.getByRole('button', { name: 'Call', exact: true }).click();
    await plain.locator('.toast', { hasText: 'Open this page over HTTPS' }).waitFor();
    await ring(alice, 'Call');
    await call(plain).getByText('Open this page over HTTPS').waitFor();
    assert.equal(await call(plain).getByRole('button', { name: 'Answer' }).count(), 0);
    await call(plain).getByRole('button', { name: 'Decline' }).click();
    await context.close();
});

/* Of each of the others who are seen, whether sound comes, and a picture. */
const others = (page) =>
    page.locator('.tile').evaluateAll((tiles) =>
        tiles.slice(1).map((tile) => {
            const video = tile.querySelector('video');
            const [sound] = video.srcObject?.getAudioTracks() ?? [];
            const shown = tile.classList.contains('has-picture') && video.videoWidth > 0;
            return {
                name: tile.querySelector('.tile-name').textContent,
                sound: sound?.muted === false,
                shown,
            };
        }),
    );

const see = (page, who) =>
    until(`${JSON.stringify(who)} are seen`, async () => {
        const now = await others(page);
        const all = now.every(({ sound }) => sound);
        const names = now.map(({ name, shown }) => (shown ? `${name}, filmed` : name)).sort();
        return (all && JSON.stringify(names) === JSON.stringify(who)) || notYet(now);
    });

test('three people talk in a group, each with each; who calls somebody leaves it', async () => {
    const carol = await visit('carol', { width: 390, height: 800 });
    await makeGroup(alice, 'Team', ['bob', 'carol']);
    await ring(alice, 'Start video call');
    for (const page of [laptop, carol]) {
        await page.locator('.chat', { hasText: 'Team' }).click();
        await page.getByRole('button', { name: 'in a call' }).press('Enter');
    }
    await see(alice, ['bob', 'carol']);
    await see(laptop, ['alice, filmed', 'carol']);
    await see(carol, ['alice, filmed', 'bob']);
    await carol.locator('.tile.is-speaking').first().waitFor();
    await carol.getByRole('button', { name: 'Camera' }).click();
    await see(alice, ['bob', 'carol, filmed']);
    await laptop.locator('.chat[data-chat="d/alice/bob"]').click();
    await ring(laptop, 'Call');
    await see(alice, ['carol, filmed']);
    await call(alice).getByRole('button', { name: 'Decline' }).click();
    await carol.getByRole('button', { name: 'Leave call' }).click();
    await see(alice, []);
    await alice.getByRole('button', { name: 'Leave call' }).click();
    await alice.locator('.call-row span', { hasText: /^Group call, \d+:\d\d$/ }).waitFor();
    await carol.context().close();
});

test('the pages had nothing to complain about', () => {
    assert.deepEqual(pages.complaints, []);
});
