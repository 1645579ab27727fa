"""tests/chatd/mail/smtp_server.py -- aiosmtpd and an OAuth token endpoint on loopback, for smtp_test.

    /usr/bin/python3 smtp_server.py FOLDER

It writes its certificate to FOLDER/cert.pem, and appends what it receives to FOLDER/log. Its first line
of output is the token endpoint's port. Each line of input starts another SMTP server, and is answered
with that server's port. The line has options as NAME=VALUE; see DEFAULTS. It exits at the end of input.
"""
import asyncio
import hmac
import json
import logging
import ssl
import subprocess
import sys
import threading
from base64 import b64encode
from email import message_from_bytes, policy
from http.server import BaseHTTPRequestHandler, HTTPServer
from urllib.parse import parse_qsl

from aiosmtpd.smtp import SMTP, AuthResult

DEFAULTS = {
    'host': '127.0.0.2',
    'tls': 'starttls',  # Or implicit, or none.
    'auth': '',  # The mechanisms to offer, separated by commas. With any, a login is required.
    'revoked': '',  # A token to reject as Gmail does.
    'greeting': '0', 'final': '0', 'quit': '0',  # Seconds to wait before that reply.
}
USER, PASSWORD, SECRET = 'chat@example.org', 'pass:word', 'a+secret&~'
folder = sys.argv[1]
tokens = []


def record(line):
    with open(f'{folder}/log', 'a', encoding='utf-8') as log:
        print(line, file=log)


class TokenEndpoint(BaseHTTPRequestHandler):
    def do_POST(self):
        form = dict(parse_qsl(self.rfile.read(int(self.headers['Content-Length'])).decode()))
        if (form['client_id'], form['client_secret']) == ('parley', SECRET):
            # Microsoft's tokens are too long for the AUTH command's line.
            tokens.append(f'token{len(tokens) + 1}.' + 'x' * 600)
            record(f'token{len(tokens)} {form["grant_type"]} {form.get("scope") or form.get("refresh_token")}')
            status, body = 200, {'access_token': tokens[-1], 'expires_in': 3599}
        else:
            status, body = 401, {'error': 'invalid_client', 'error_description': 'The secret\r\nhas "expired".'}
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def log_message(self, *args):
        pass


class Handler:
    def __init__(self, options):
        self.options = options

    async def handle_EHLO(self, server, session, envelope, hostname, responses):
        session.host_name = hostname
        record(f'EHLO {hostname}')
        offer = f'250-AUTH {self.options["auth"].replace(",", " ")}'
        return [offer if line.startswith('250-AUTH') else line for line in responses]

    async def handle_RCPT(self, server, session, envelope, address, options):
        if address.startswith('nobody@'):
            return '550-5.1.1 There is no such mailbox.\r\n550 5.1.1 Check the address.'
        envelope.rcpt_tos.append(address)
        return '250 OK'

    async def handle_DATA(self, server, session, envelope):
        if envelope.rcpt_tos[0].startswith('full@'):
            return '452 4.2.2 The mailbox is full.'
        message = message_from_bytes(envelope.content, policy=policy.default)
        encrypted = server.transport.get_extra_info('cipher') is not None
        record(f'{envelope.mail_from} -> {envelope.rcpt_tos[0]} tls={encrypted}')
        record(f'To: {message["To"]}\nDate: {message["Date"]}\n{message.get_content()!r}')
        await asyncio.sleep(float(self.options['final']))
        return '250 OK'

    async def handle_QUIT(self, server, session, envelope):
        await asyncio.sleep(float(self.options['quit']))
        return '221 Bye'

    async def auth_CRAM__MD5(self, server, args):
        answer = await server.challenge_auth('<1@example.org>')
        expected = f'{USER} {hmac.new(PASSWORD.encode(), b"<1@example.org>", "md5").hexdigest()}'
        record('AUTH CRAM-MD5')
        return AuthResult(success=answer == expected.encode(), handled=False)

    async def auth_XOAUTH2(self, server, args):
        answer = (await server.challenge_auth('')).decode()
        [token] = [token for token in tokens if answer == f'user={USER}\1auth=Bearer {token}\1\1']
        name = token.split('.')[0]
        record(f'AUTH XOAUTH2 {name}')
        if self.options['revoked'] not in (name, 'all'):
            return AuthResult(success=True)
        await server.push(f'334 {b64encode(json.dumps({"status": "401"}).encode()).decode()}')
        return AuthResult(success=False, handled=True)


def authenticate(server, session, envelope, mechanism, login):
    record(f'AUTH {mechanism}')
    return AuthResult(success=(login.login.decode(), login.password.decode()) == (USER, PASSWORD), handled=False)


class Server(SMTP):
    async def _handle_client(self):
        await asyncio.sleep(float(self.event_handler.options['greeting']))
        await super()._handle_client()


async def listen(options, tls):
    def create():
        starttls = options['tls'] == 'starttls'
        return Server(Handler(options), hostname='mail.example.org', tls_context=tls if starttls else None,
                      require_starttls=starttls, authenticator=authenticate, auth_required=options['auth'] != '')
    server = await asyncio.get_running_loop().create_server(
        create, options['host'], 0, ssl=tls if options['tls'] == 'implicit' else None)
    return server.sockets[0].getsockname()[1]


def main():
    logging.disable()  # Several tests hang up on purpose.
    subprocess.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes',
                    '-subj', '/CN=smtp', '-addext', 'subjectAltName=IP:127.0.0.2',
                    '-keyout', f'{folder}/key.pem', '-out', f'{folder}/cert.pem'], check=True, capture_output=True)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(f'{folder}/cert.pem', f'{folder}/key.pem')
    endpoint = HTTPServer(('127.0.0.1', 0), TokenEndpoint)
    loop = asyncio.new_event_loop()
    for serve in endpoint.serve_forever, loop.run_forever:
        threading.Thread(target=serve, daemon=True).start()
    print(endpoint.server_port, flush=True)
    for line in sys.stdin:
        options = DEFAULTS | dict(word.split('=') for word in line.split())
        print(asyncio.run_coroutine_threadsafe(listen(options, tls), loop).result(), flush=True)


main()
