/** Servers in the place of a cluster's members, on loopback and without TLS. */
import { encodeMessage, Message } from '../../src/etcd/protobuf.ts';
import { answerCall, etcdServer, type Running } from './servers.ts';

export interface FakeMembers {
  /** By name; also of those that are off. */
  ports: ReadonlyMap<string, number>;
  /** Requests that change something, with the texts in them. */
  changes: readonly string[];
  close(): Promise<void>;
}

const CHANGES = /\/(Member(?:Add|Update|Remove|Promote)|MoveLeader|(?:User|Role|Auth)(?!enticate)\w+)$/;

const NO_USERS = { 'grpc-status': '9', 'grpc-message': 'etcdserver: authentication is not enabled' };
/** The member that is meant, and what can be read. */
const readRequest = (change: string, data: Buffer): string[] => [
  ...(/^M.*(Update|Remove|Promote|Leader)$/.test(change) ? [new Message(data.subarray(5)).id(1)] : []),
  ...(data.toString('latin1').match(/[\w:/.-]{3,}/g) ?? []),
];

/**
 * @param list a name alone serves; "pi2 off" and "pi4 learner" tell their state, and "pi4 new" is a learner once a member was
 * added. The first one leads.
 */
export async function serveMembers(list: readonly string[], version = '3.5.33'): Promise<FakeMembers> {
  const members = list.map((each, index) => {
    const [name = '', state] = each.split(' ');
    return { name, state, id: BigInt(index + 1) };
  });
  const ports = new Map<string, number>();
  const changes: string[] = [];
  const servers: Running[] = [];
  const off: Running[] = [];
  const encodeList = () =>
    members
      .filter(({ state }) => state !== 'new' || changes.some((change) => change.startsWith('MemberAdd')))
      .map(({ name, state, id }) => {
        const isLearner = state === 'learner' || state === 'new';
        return encodeMessage({ 2: encodeMessage({ 1: id, 2: name, 3: `https://${name}:2380`, 5: isLearner }) });
      });
  for (const { name, state, id } of members) {
    const header = encodeMessage({ 1: 7n, 2: id });
    const status = { 1: header, 2: version, 4: 1n, 5: 9n, 6: 2n };
    const server = await etcdServer(undefined, (stream, path) => {
      const change = CHANGES.exec(path)?.[1];
      if (change) stream.once('data', (data: Buffer) => changes.push([change, ...readRequest(change, data)].join(' ')));
      if (path.endsWith('/MemberList'))
        answerCall(stream, Buffer.concat([encodeMessage({ 1: header }), ...encodeList()]));
      else if (path.endsWith('/Authenticate')) answerCall(stream, Buffer.alloc(0), NO_USERS);
      else answerCall(stream, encodeMessage(path.endsWith('/Status') ? status : {}));
    });
    ports.set(name, server.port);
    (state === 'off' ? off : servers).push(server);
  }
  // Only now: the system would give the port of a closed one to the next.
  await Promise.all(off.map((server) => server.close()));
  return { ports, changes, close: async () => void (await Promise.all(servers.map((server) => server.close()))) };
}
