/* tests/web/lib/mailbox.mjs -- a mail server of its own, which keeps what it is given. */
import { SMTPServer } from 'smtp-server';

export class Mailbox {
    /** @type {{to: string, text: string}[]} */
    mails = [];

    /* options: of smtp-server; host: where it listens. */
    static async open(options = {}, host = '127.0.0.1') {
        const mailbox = new Mailbox();
        mailbox.server = new SMTPServer({
            hideSTARTTLS: true,
            authOptional: true,
            disableReverseLookup: true,
            onData: (stream, { envelope }, done) => mailbox.take(stream, envelope, done),
            ...options,
        });
        await new Promise((resolve) => mailbox.server.listen(0, host, resolve));
        return mailbox;
    }

    async take(stream, { rcptTo }, done) {
        const text = (await stream.toArray()).join('');
        this.mails.push({ to: rcptTo.map(({ address }) => address).join(), text });
        done();
    }

    get port() {
        return this.server.server.address().port;
    }

    close() {
        return new Promise((resolve) => this.server.close(resolve));
    }
}
