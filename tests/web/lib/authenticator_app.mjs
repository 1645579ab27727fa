/* tests/web/lib/authenticator_app.mjs -- an authenticator app, played by OATH Toolkit's oathtool. */
import { execFileSync } from 'node:child_process';

/* Returns the current code and the next one. A code works once, so a test sets up the app with the
 * first, and logs in with the second. */
export const appCodes = (secret) =>
    execFileSync('oathtool', ['--totp', '--base32', '--window', '1', secret], { encoding: 'utf8' })
        .trim()
        .split('\n');
