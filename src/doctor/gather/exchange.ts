/** Queries etcd's HTTP endpoints over an open connection, with limits on time and size. */

import { once } from 'node:events';
import { Agent, type IncomingHttpHeaders, type IncomingMessage, type RequestOptions, request } from 'node:http';
import type { Duplex } from 'node:stream';
import { getErrorCode } from '../../base/errors.ts';
import { parseJson } from '../../base/objects.ts';
import { unlessAborted } from '../../base/parallel.ts';
import type { DialAnswers } from '../dial-answers.ts';
import type { DialEvidence } from '../evidence.ts';

interface Answer {
  status: number;
  headers: IncomingHttpHeaders;
  body: string;
}

/** etcd's answers have a few hundred bytes. */
const MAX_BODY_BYTES = 64 * 1024;
/** The timeout of the requests after the first. Without a quorum, /health would block until etcd's own timeout. */
const LATER_TIMEOUT_MS = 1500;

/** The result for a client port that serves gRPC but no HTTP. */
export const GRPC_ONLY = { stage: 'ok', answered: true, etcd: { grpcOnly: true } } as const;

/**
 * @param port decides what is requested: a client port's version, health and JSON gateway, or a peer port's members
 * @param timeoutMs limit of the first answer
 * @throws the connection's error before the first answer; later failures only omit their part
 */
export async function queryEtcd(
  socket: Duplex,
  address: { host: string; port: number },
  port: DialEvidence['port'],
  timeoutMs: number,
): Promise<Pick<DialEvidence, 'stage' | 'answered' | 'httpStatus' | 'serverDate' | 'etcd'>> {
  const agent = createAgent(socket);
  const ask = (path: string, limit: number, content?: string) =>
    sendRequest({ ...address, agent, path, method: content === undefined ? 'GET' : 'POST' }, limit, content);
  try {
    const first = await ask(port === 'peer' ? '/members' : '/version', timeoutMs).catch((error: unknown) => {
      if (port === 'client' && isHttp2Error(error)) return undefined;
      throw error;
    });
    if (first === undefined) return GRPC_ONLY;
    const limit = Math.min(timeoutMs, LATER_TIMEOUT_MS);
    // A failed request gets the status 0.
    const askOptional = async (...parts: Parameters<typeof ask>): Promise<Answer> =>
      await ask(...parts).catch((error: unknown) => ({
        status: 0,
        headers: {},
        body: getErrorCode(error) === 'ETIMEDOUT' ? '' : getErrorCode(error),
      }));
    const etcd: DialAnswers = port === 'peer' ? parseMembers(first) : parseVersion(first);
    if (port === 'client') {
      etcd.health = parseHealth(await askOptional('/health', limit));
      if (etcd.health.status !== 0)
        etcd.gateway = parseGateway(await askOptional('/v3/maintenance/status', limit, '{}'));
    }
    return {
      // etcd's gRPC proxy reports its health but no version.
      stage: first.status < 400 || etcd.health?.healthy === true ? 'ok' : 'http',
      answered: true,
      httpStatus: first.status,
      serverDate: Date.parse(first.headers.date ?? '') || undefined,
      etcd,
    };
  } finally {
    agent.destroy();
    socket.destroy();
  }
}

/** Sends one request over an open connection, and closes it. @throws as {@link sendRequest}, and the connection's error */
export async function requestOnce(socket: Duplex, target: RequestOptions, timeoutMs: number, content?: string) {
  if (socket.destroyed) throw { code: 'ECONNRESET' };
  const agent = createAgent(socket);
  try {
    return await sendRequest({ ...target, agent }, timeoutMs, content);
  } finally {
    agent.destroy();
    socket.destroy();
  }
}

/** Uses the open connection for every request; does not reconnect after the server closes. */
function createAgent(socket: Duplex): Agent {
  // Node expects socket methods, which an SSH channel lacks.
  const returnSocket = () => socket;
  if (!('setKeepAlive' in socket))
    Object.assign(socket, {
      setKeepAlive: returnSocket,
      setTimeout: returnSocket,
      ref: returnSocket,
      unref: returnSocket,
    });
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  let unusedSocket: Duplex | undefined = socket;
  agent.createConnection = (_options, callback) => {
    const connection = unusedSocket;
    unusedSocket = undefined;
    // Node's types require a stream beside an error, but Node ignores it.
    if (!connection) callback?.(Object.assign(new Error(), { code: 'ECONNRESET' }), undefined as unknown as Duplex);
    return connection;
  };
  return agent;
}

/**
 * HTTP/2 servers start with SETTINGS on stream 0 (RFC 9113, 3.4 and 6.5). Node's parser returns the bytes that it could
 * not parse.
 */
function isHttp2Error(error: unknown): boolean {
  const { rawPacket } = error as { rawPacket?: unknown };
  return getErrorCode(error).startsWith('HPE_') && Buffer.isBuffer(rawPacket) && isHttp2Frame(rawPacket);
}

/**
 * Whether the bytes start with an HTTP/2 SETTINGS frame. Its 9-byte header has a short length (byte 0 is zero), the
 * type 4 (byte 3) and the stream 0 (from byte 5).
 */
export const isHttp2Frame = (bytes: Buffer): boolean =>
  bytes.length >= 9 && bytes[0] === 0 && bytes[3] === 4 && bytes.readUInt32BE(5) === 0;

/** @throws Error with code ETIMEDOUT, ERR_TOO_LARGE, or ERR_CUT_OFF if the connection ends within the answer */
async function sendRequest(target: RequestOptions, timeoutMs: number, content = ''): Promise<Answer> {
  const timeout = AbortSignal.timeout(timeoutMs);
  const headers = content === '' ? {} : { 'content-type': 'application/json', 'content-length': content.length };
  const outgoing = request({ ...target, headers });
  const read = async (): Promise<Answer> => {
    const [incoming] = (await once(outgoing.end(content), 'response')) as [IncomingMessage];
    outgoing.on('error', () => undefined); // the response reports it, too
    let body = '';
    try {
      for await (const chunk of incoming.setEncoding('utf8')) {
        body += chunk;
        if (body.length > MAX_BODY_BYTES) throw { code: 'ERR_TOO_LARGE' };
      }
    } catch (error) {
      throw getErrorCode(error) === 'ECONNRESET' ? { code: 'ERR_CUT_OFF' } : error;
    }
    return { status: incoming.statusCode ?? 0, headers: incoming.headers, body };
  };
  try {
    return await unlessAborted(read(), timeout);
  } catch (error) {
    outgoing.on('error', () => undefined).destroy();
    throw error === timeout.reason ? { code: 'ETIMEDOUT' } : error;
  }
}

/** Parses a JSON object; `{}` for anything else. */
export function parseFields(body: string): Record<string, unknown> {
  const value = parseJson(body);
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
}
const toText = (value: unknown): string => (typeof value === 'string' ? value.slice(0, 500) : '');

const parseVersion = ({ body }: Answer): DialAnswers => ({
  version: toText(parseFields(body).etcdserver) || undefined,
});

function parseHealth({ status, body }: Answer): NonNullable<DialAnswers['health']> {
  const { health, reason } = parseFields(body);
  return {
    status,
    healthy: health === undefined ? undefined : String(health) === 'true',
    reason: toText(reason) || undefined,
  };
}

function parseGateway({ status, body }: Answer): NonNullable<DialAnswers['gateway']> {
  const { code, message, error } = parseFields(body);
  return {
    status,
    code: typeof code === 'number' ? code : undefined,
    said: toText(message) || toText(error) || undefined,
  };
}

/** Parses a peer port's /members. The IDs may exceed JavaScript's safe integers, so they are quoted before parsing. */
function parseMembers({ headers, body, status }: Answer): DialAnswers {
  const bodyWithQuotedIds = body.replace(/"id":\s?(\d{1,20})([,}])/g, '"id":"$1"$2');
  // The body is a JSON array, and `parseFields` reads only objects.
  const list: unknown = status === 200 ? Object.values(parseFields(`{"list":${bodyWithQuotedIds}}`))[0] : undefined;
  const members = Array.isArray(list) ? list.slice(0, 100) : undefined;
  return {
    clusterId: toText(headers['x-etcd-cluster-id']) || undefined,
    members: members?.map((each: { id?: unknown; name?: unknown; peerURLs?: unknown } | null) => ({
      id: toHexadecimal(toText(each?.id)),
      name: toText(each?.name),
      peerUrls: Array.isArray(each?.peerURLs) ? each.peerURLs.slice(0, 10).map(toText) : [],
    })),
  };
}

/** etcd's log and etcdctl show IDs in hexadecimal. */
const toHexadecimal = (decimal: string): string => (/^\d+$/.test(decimal) ? BigInt(decimal).toString(16) : '');
