/** Requests other than gRPC's on an HTTP/2 session. */
import type { ClientHttp2Session, OutgoingHttpHeaders } from 'node:http2';

const toHeaders = (url: URL) => ({
  ':scheme': url.protocol.slice(0, -1),
  ':authority': url.host,
  ':path': url.pathname,
});

/** @returns the body, cut off at about `maxBytes` @throws if it does not arrive in time */
export async function readPage(
  session: ClientHttp2Session,
  url: URL,
  timeoutMs: number,
  maxBytes: number,
): Promise<string> {
  const stream = session.request(toHeaders(url), { signal: AbortSignal.timeout(timeoutMs) });
  let text = '';
  for await (const chunk of stream.setEncoding('latin1')) {
    text += chunk;
    if (text.length > maxBytes) break;
  }
  return text;
}

/** @returns the HTTP status; the body is dropped @throws if it does not arrive in time */
export function postJson(
  session: ClientHttp2Session,
  url: URL,
  { body, headers, timeoutMs }: { body: string; headers: OutgoingHttpHeaders; timeoutMs: number },
): Promise<number> {
  return new Promise((resolve, reject) => {
    const allHeaders = { ...toHeaders(url), ':method': 'POST', 'content-type': 'application/json', ...headers };
    const stream = session.request(allHeaders, { signal: AbortSignal.timeout(timeoutMs) });
    stream.once('response', (response) => resolve(Number(response[':status'])));
    stream.on('error', reject);
    stream.once('close', () => reject({ code: 'ECONNRESET' }));
    stream.resume().end(body);
  });
}
