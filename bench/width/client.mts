/**
 * A client that sends a request to every endpoint every 20 ms, until it is killed. It prints `ok` for each success and `closed` for
 * each refused connection, with the time in epoch milliseconds. Arguments: `put` or `get`, then the endpoints. Its certificate is in `root/`.
 */
import { readFileSync } from 'node:fs';
import { type ClientHttp2Session, connect } from 'node:http2';
import { createSecureContext } from 'node:tls';

const INTERVAL_MS = 20;
const TIMEOUT_MS = 500;
const [verb, ...endpoints] = process.argv.slice(2);
const [ca, cert, key] = ['ca', 'root', 'root-key'].map((name) => readFileSync(`root/${name}.pem`));
const secureContext = createSecureContext({ ca, cert, key });
/** gRPC messages for the key "k": a put of "v", and a serializable range, which a member serves without a quorum. */
const [method, message] = verb === 'put' ? ['Put', '0a016b120176'] : ['Range', '0a016b3801'];
const body = Buffer.from(`00${(message.length / 2).toString(16).padStart(8, '0')}${message}`, 'hex');
const headers = { ':method': 'POST', ':path': `/etcdserverpb.KV/${method}`, 'content-type': 'application/grpc' };
const sessions = new Map<string, ClientHttp2Session>();
const report = ({ code }: NodeJS.ErrnoException) => code === 'ECONNREFUSED' && console.log(`closed ${Date.now()}`);

function send(endpoint: string): void {
  const known = sessions.get(endpoint);
  const session = known && !known.closed && !known.destroyed ? known : connect(endpoint, { secureContext });
  if (session !== known) sessions.set(endpoint, session.on('error', report));
  // A member accepts connections before it has a leader. Requests would only pile up there.
  else if (session.connecting) return;
  session
    .request({ ...headers, te: 'trailers' }, { signal: AbortSignal.timeout(TIMEOUT_MS) })
    .on('trailers', (trailers) => trailers['grpc-status'] === '0' && console.log(`ok ${Date.now()}`))
    .on('error', () => undefined)
    .resume()
    .end(body);
}

setInterval(() => endpoints.forEach(send), INTERVAL_MS);
console.log('started');
