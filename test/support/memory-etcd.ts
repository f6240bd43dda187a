/** As much of a cluster's etcd as commands ask, in memory: every member answers at a port of its own. */
import { createHash } from 'node:crypto';
import type { IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import type { TLSSocket } from 'node:tls';
import { encodeMessage, Message } from '../../src/etcd/protobuf.ts';
import { bucket, formatHeads, page, revision } from '../etcd/bolt-pages.ts';
import { answerCall, type EtcdTls, etcdServer, type Running } from '../health/servers.ts';
import { MemoryUsers } from './memory-users.ts';

interface MemoryMember {
  id: bigint;
  name: string;
  peerUrl: string;
  clientUrl: string;
  isLearner?: boolean;
  version: string;
  /** Bytes. */
  size: number;
  used: number;
  isDown?: boolean;
}

type Fields = Parameters<typeof encodeMessage>[0];

const MIB = 2 ** 20;

export class MemoryEtcd {
  members: MemoryMember[] = [];
  readonly #running = new Map<string, readonly Running[]>();
  /** Values by key. */
  readonly keys = new Map<string, string>();
  /** Of the last change of a key; the others are from revision 5. */
  readonly #revisions = new Map<string, number>();
  /** Absent: changes to users limit reads, but are not listed. */
  users: MemoryUsers | undefined;
  #unlistedUsers = new MemoryUsers();
  clusterId = 7n;
  revision = 9;
  leader = 1n;
  isFull = false;
  /** Its keys alone fill it. */
  isCrammed = false;
  /** So many questions it was asked. */
  calls = 0;
  /** Is called after each call that changes something. */
  onChange: ((member: string, call: string) => void) | undefined;
  #compacted = 0;
  #lastId = 0n;
  readonly #report: (member: string, call: string) => void;

  /** @param report gets each call that changes something */
  constructor(report: (member: string, call: string) => void = () => {}) {
    this.#report = (member, call) => {
      report(member, call);
      this.onChange?.(member, call);
    };
  }

  /**
   * Starts a member of its own list.
   * @param pair absent: without TLS @param at absent: a free port of 127.0.0.1
   */
  async start(name: string, pair?: EtcdTls, at?: { host: string; port: number; peerPort: number }): Promise<number> {
    const running = await this.#serve(name, pair, at);
    const { port } = running;
    const origin = `${at && !pair ? 'http' : 'https'}://${at?.host ?? '127.0.0.1'}`;
    this.#running.set(name, [running]);
    this.#add(name, `${origin}:${at?.peerPort ?? port + 1}`, `${origin}:${port}`);
    return port;
  }

  /** Starts a member as its settings say: it begins a cluster, or joins the one that lists it. */
  async run(
    name: string,
    version: string,
    settings: Readonly<Record<string, string>>,
    { client, peer }: Record<'client' | 'peer', EtcdTls>,
  ): Promise<void> {
    if (this.members.length === 0)
      for (const each of settings.ETCD_INITIAL_CLUSTER?.split(',') ?? []) {
        const [other = '', url = ''] = each.split('=');
        this.#add(other, url);
      }
    const clientUrl = settings.ETCD_ADVERTISE_CLIENT_URLS?.split(',').at(-1) ?? '';
    const ownUrl = settings.ETCD_INITIAL_ADVERTISE_PEER_URLS ?? '';
    const own = this.members.find(({ peerUrl }) => peerUrl === ownUrl);
    if (own) Object.assign(own, { name, version, clientUrl });
    const locate = (url: string) => ({ host: new URL(url).hostname, port: Number(new URL(url).port) });
    // Both ports read the same list.
    const readRevoked = settings.ETCD_PEER_CRL_FILE ? client.readRevoked : undefined;
    const peerTls = { ...peer, readRevoked, allowedName: settings.ETCD_PEER_CERT_ALLOWED_HOSTNAME };
    this.#running.set(
      name,
      await Promise.all([this.#serve(name, client, locate(clientUrl)), etcdServer(peerTls, undefined, locate(ownUrl))]),
    );
  }

  /** Stops all members, and forgets them and their data. */
  async reset(): Promise<void> {
    await this.stop();
    Object.assign(this, { members: [], revision: 9, leader: 1n, isFull: false, isCrammed: false, onChange: undefined });
    this.clusterId = 7n;
    this.#unlistedUsers = new MemoryUsers();
    this.#compacted = 0;
    this.#lastId = 0n;
    this.keys.clear();
    this.#revisions.clear();
  }

  async halt(name: string): Promise<void> {
    const running = this.#running.get(name) ?? [];
    this.#running.delete(name);
    await Promise.all(running.map((each) => each.close()));
    // At once, not by the next call, which may come after its return.
    this.#elect();
  }

  isRunning = (name: string): boolean => this.#running.has(name);

  versionOf = (name: string) => this.members.find((each) => each.name === name)?.version;

  stop = (): Promise<unknown> => Promise.all([...this.#running.keys()].map((name) => this.halt(name)));

  #add(name: string, peerUrl: string, clientUrl = '', isLearner = false): void {
    this.#lastId = BigInt(Math.max(Number(this.#lastId), ...this.members.map(({ id }) => Number(id)))) + 1n;
    this.members.push({
      id: this.#lastId,
      name,
      peerUrl,
      clientUrl,
      isLearner,
      version: '3.5.16',
      size: MIB,
      used: MIB,
    });
  }

  #serve(name: string, tls?: EtcdTls, at?: { host: string; port: number }): Promise<Running> {
    const answer = (stream: ServerHttp2Stream, path: string, headers: IncomingHttpHeaders) => {
      const chunks: Buffer[] = [];
      stream.on('data', (chunk: Buffer) => chunks.push(chunk));
      // The first five bytes are gRPC's.
      stream.on('end', () => {
        const member = this.members.find((each) => each.name === name);
        const body = Buffer.concat(chunks);
        if (path === '/v3/kv/range') return this.#answerJson(stream, headers, body);
        const request = new Message(body.subarray(5));
        if (member && !this.#checkAccess(stream, path, headers, request)) this.#answer(member, stream, path, request);
      });
    };
    return etcdServer(tls, answer, at);
  }

  /** As etcd's gateway does it, including its use of the server's name for a request without Accept. */
  #answerJson(stream: ServerHttp2Stream, { accept, authorization }: IncomingHttpHeaders, body: Buffer): void {
    if (stream.destroyed) return;
    const users = this.users ?? this.#unlistedUsers;
    const socket = stream.session?.socket as TLSSocket;
    const name = authorization ?? (accept ? undefined : `${socket.getX509Certificate()?.toLegacyObject().subject.CN}`);
    const isNamed = users.isOn && socket.getPeerCertificate().subject?.CN !== undefined;
    const canRead = !isNamed && users.canRead(name, Buffer.from(JSON.parse(body.toString()).key, 'base64'));
    stream.respond({ ':status': canRead ? 200 : 403 }, { endStream: true });
  }

  /** Answers a client's login and a read that is denied. A token is the user's name. @returns whether it has answered */
  #checkAccess(stream: ServerHttp2Stream, path: string, { token }: IncomingHttpHeaders, request: Message): boolean {
    const users = this.users ?? this.#unlistedUsers;
    if (!users.isOn || stream.destroyed) return false;
    const deny = (status: string, message: string) =>
      answerCall(stream, Buffer.alloc(0), { 'grpc-status': status, 'grpc-message': `etcdserver: ${message}` });
    if (path.endsWith('/Authenticate') && request.text(2) !== '') {
      const name = request.text(1);
      if (users.passwords.get(name) === request.text(2)) answerCall(stream, encodeMessage({ 2: name }));
      else deny('3', 'authentication failed, invalid user ID or password');
      return true;
    }
    if (!path.endsWith('/Range')) return false;
    const socket = stream.session?.socket as TLSSocket;
    if (users.canRead(`${token ?? socket.getPeerCertificate().subject?.CN}`, request.bytes(1))) return false;
    deny('7', 'permission denied');
    return true;
  }

  /** The leader, or 0 without a quorum. */
  #elect(): bigint {
    const voters = this.members.filter(({ isLearner }) => !isLearner);
    const serving = voters.filter(({ name }) => this.#running.has(name));
    if (serving.length * 2 <= voters.length) return 0n;
    if (serving.every(({ id }) => id !== this.leader)) this.leader = serving[0]?.id ?? 0n;
    return this.leader;
  }

  #answer(member: MemoryMember, stream: ServerHttp2Stream, path: string, request: Message): void {
    this.calls += 1;
    const fail = (message: string) =>
      answerCall(stream, Buffer.alloc(0), { 'grpc-status': '11', 'grpc-message': `etcdserver: ${message}` });
    const header = encodeMessage({ 1: encodeMessage({ 1: this.clusterId, 2: member.id, 3: BigInt(this.revision) }) });
    const answer = (...fields: Fields[]) => answerCall(stream, Buffer.concat([header, ...fields.map(encodeMessage)]));
    const change = (call: string, ...fields: Fields[]) => {
      this.#report(member.name, call);
      answer(...fields);
    };
    const find = () => this.members.find(({ id }) => id === BigInt(request.id(1)));
    const leader = this.#elect();
    const calls: Record<string, () => void> = {
      Status: () =>
        answer(
          { 2: member.version, 3: BigInt(member.size), 4: leader, 5: 9n, 6: 2n, 9: BigInt(member.used) },
          { 10: member.isLearner === true },
          { 8: this.isFull ? `memberID:${member.id} alarm:NOSPACE ` : undefined },
        ),
      MemberList: () =>
        answer(
          ...this.members.map(({ id, name, peerUrl, clientUrl, isLearner }) => ({
            2: encodeMessage({ 1: id, 2: name, 3: peerUrl, 4: clientUrl || undefined, 5: isLearner }),
          })),
        ),
      Range: () => {
        const revision = request.number(4);
        if (revision > 0 && revision < this.#compacted) fail('mvcc: required revision has been compacted');
        else answer(...this.#listKeys(request));
      },
      Compact: () => {
        this.#compacted = request.number(1);
        change(`compact ${this.#compacted}`);
      },
      Put: () => {
        this.keys.set(request.text(1), request.text(2));
        answer();
      },
      DeleteRange: () => answer({ 2: BigInt(this.keys.delete(request.text(1))) }),
      Authenticate: () => (this.users?.isOn ? answer() : fail('authentication is not enabled')),
      LeaseGrant: () => (this.isCrammed ? fail('mvcc: database space exceeded') : answer({ 2: 5n })),
      MemberAdd: () => {
        this.#add('', request.text(1), '', request.number(2) === 1);
        change(`add ${request.text(1)}`);
      },
      MemberPromote: () => {
        const promoted = find();
        if (promoted) promoted.isLearner = false;
        change(`promote ${promoted?.name}`);
      },
      MemberUpdate: () => {
        const moved = find();
        if (moved) moved.peerUrl = request.text(2);
        change(`move ${moved?.name} to ${request.text(2)}`);
      },
      MemberRemove: () => {
        const removed = find();
        if (removed) this.members.splice(this.members.indexOf(removed), 1);
        change(`remove ${removed?.name}`);
      },
      Defragment: () => {
        member.size = member.used;
        change('defragment');
      },
      Txn: () => answer(this.#transact(member.name, request)),
      HashKV: () => answer({ 2: 77n, 3: BigInt(this.#compacted) }),
      Snapshot: () => answer({ 3: this.formatSnapshot() }),
      MoveLeader: () => {
        this.leader = BigInt(request.id(1));
        change(`leadership to ${this.leader}`);
      },
      Alarm: () => {
        if (request.number(1) !== 2) {
          answer(...(this.isFull ? [{ 2: encodeMessage({ 1: member.id, 2: 1n }) }] : []));
          return;
        }
        this.isFull = false;
        change('clear the alarm');
      },
    };
    const method = path.slice(path.lastIndexOf('/') + 1);
    if (path.includes('.Auth/'))
      calls[method] ??= () => {
        const listed = (this.users ?? this.#unlistedUsers).answer(method, request);
        answer(...(this.users ? listed : []));
      };
    const isServed =
      leader !== 0n || ['Status', 'MemberList', 'Snapshot', 'HashKV'].some((call) => path.endsWith(call));
    if (member.isDown || !isServed) fail('no leader');
    else (calls[method] ?? answer)();
  }

  #listKeys(request: Message): Fields[] {
    // An end of one zero byte is none.
    const [from, end] = [request.text(1), request.text(2)];
    const found = [...this.keys].filter(([key]) =>
      end === '' ? key === from : key >= from && (end === '\0' || key < end),
    );
    return [{ 4: BigInt(found.length) }, ...found.sort().map(([key]) => ({ 2: this.#formatKey(key) }))];
  }

  #formatKey(key: string): Buffer {
    return encodeMessage({ 1: key, 3: BigInt(this.#revisions.get(key) ?? 5), 4: 2n, 5: this.keys.get(key) });
  }

  /** Writes a key if its last change is the one that the request names, or runs the nested transactions. */
  #transact(member: string, request: Message): Fields {
    const [comparison] = request.messages(1);
    const operations = request.messages(2);
    if (comparison === undefined) {
      const nested = operations.flatMap((each) => each.messages(4));
      return { 2: true, 3: nested.map((each) => encodeMessage({ 4: encodeMessage(this.#transact(member, each)) })) };
    }
    const [put] = operations.flatMap((each) => each.messages(2));
    const key = put?.text(1) ?? '';
    if (comparison.number(6) !== (this.keys.has(key) ? (this.#revisions.get(key) ?? 5) : 0)) return {};
    this.revision += 1;
    this.#revisions.set(key, this.revision);
    this.keys.set(key, put?.text(2) ?? '');
    this.#report(member, `put ${key}`);
    return { 2: true };
  }

  /** The database of a member, and its checksum. */
  formatSnapshot(storageVersion?: string): Buffer {
    const keys = [...this.keys.keys()].map((key, index) => ({ key: revision(2 + index), value: this.#formatKey(key) }));
    const members = this.members.map(({ id, name }) => ({
      key: id.toString(16),
      value: JSON.stringify({ name, peerURLs: [`https://${name}:2380`] }),
    }));
    const pages = [
      page(2, [bucket('key', 3), bucket('members', 4), bucket('meta', 5)]),
      page(3, [...keys, { key: revision(this.revision), value: '' }]),
      page(4, members),
      page(5, [
        { key: 'finishedCompactRev', value: revision(this.#compacted) },
        ...(storageVersion ? [{ key: 'storageVersion', value: storageVersion }] : []),
      ]),
    ];
    const database = Buffer.concat([...formatHeads(6), ...pages]);
    return Buffer.concat([database, createHash('sha256').update(database).digest()]);
  }
}
