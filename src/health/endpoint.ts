/** A client of one etcd endpoint: the calls of etcd's gRPC API (api/etcdserverpb/rpc.proto) that are needed here. */

import { cleanLine } from '../base/clean.ts';
import { t } from '../base/language.ts';
import { toKeyRange } from '../etcd/key-range.ts';
import type { EtcdMember } from '../etcd/members.ts';
import type { KeysHash } from '../etcd/snapshot-file.ts';
import { getMinorVersion } from '../etcd/versions.ts';
import { EndpointError } from './failure.ts';
import { GrpcConnection } from './grpc.ts';
import type { ExchangeLimits, StreamLimits } from './grpc-request.ts';
import { encodeMessage, Message } from './protobuf.ts';
import type { StatusFields } from './types.ts';

/** The first key of a RangeResponse. */
const readPresent = (answer: Message): PresentKey | undefined => {
  const [found] = answer.messages(2);
  return found && { value: found.bytes(5), revision: found.number(3), lease: found.id(6) };
};

/** `errors`: complaints that are no alarms, such as "etcdserver: no leader". */
type EtcdStatus = StatusFields & { errors: string[] };

const ALARMS: Readonly<Record<number, string>> = { 1: 'NOSPACE', 2: 'CORRUPT' };
/** gRPC status code. */
const UNAVAILABLE = '14';
/** For work on the whole database, which may be gigabytes on an SD card. */
const LONG = { timeoutMs: 60 * 60_000 };
/** For changes that are not safe to repeat. ./change.ts reads the state before it sends them again. */
const ONCE = { isSentOnce: true };
/** etcd takes values of 1.5 MB, unless its settings allow more. */
const MAX_VALUE = { maxBytes: 1 << 24 };

/** Without the value. */
export interface KeyFacts {
  key: Buffer;
  /** How often it was written since it exists. */
  version: number;
  /** Of its last change. */
  revision: number;
}

export interface PresentKey {
  value: Buffer;
  /** Of its last change. */
  revision: number;
  /** Decimal; "0" without one. */
  lease: string;
}

type Fields = Parameters<typeof encodeMessage>[0];

export class EndpointClient extends GrpcConnection {
  /** @throws EndpointError */
  status(): Promise<EtcdStatus> {
    return this.#call('Maintenance/Status', {}, (answer) => {
      const [header] = answer.messages(1);
      const complaints = answer.texts(8).map(cleanLine);
      // Alarms are among them as text of the AlarmMember message: "memberID:… alarm:NOSPACE ".
      const storageVersion = getMinorVersion(cleanLine(answer.text(11)));
      const quota = answer.number(12);
      const alarms = complaints.flatMap((each) => /\balarm:(\w+)/.exec(each)?.[1] ?? []);
      return {
        version: cleanLine(answer.text(2)),
        clusterId: header?.id(1) ?? '0',
        memberId: header?.id(2) ?? '0',
        leaderId: answer.id(4),
        isLearner: answer.number(10) !== 0,
        term: answer.number(6),
        raftIndex: answer.number(5),
        raftAppliedIndex: answer.number(7),
        dbBytes: answer.number(3),
        dbInUseBytes: answer.number(9),
        ...(quota > 0 && { dbQuotaBytes: quota }),
        ...(storageVersion && { storageVersion }),
        alarms: [...new Set(alarms)],
        errors: complaints.filter((each) => !/\balarm:/.test(each)),
      };
    });
  }

  /** @throws EndpointError */
  members(): Promise<{ clusterId: string; members: EtcdMember[] }> {
    return this.#call('Cluster/MemberList', {}, (answer) => ({
      clusterId: answer.messages(1)[0]?.id(1) ?? '0',
      members: answer.messages(2).map((member) => ({
        id: member.id(1),
        name: cleanLine(member.text(2)),
        peerUrls: member.texts(3).map(cleanLine),
        clientUrls: member.texts(4).map(cleanLine),
        isLearner: member.number(5) !== 0,
      })),
    }));
  }

  /** Agreed on by a quorum, and in force for every member at once. @param id decimal @throws EndpointError */
  updateMember(id: string, peerUrls: readonly string[]): Promise<void> {
    return this.#call('Cluster/MemberUpdate', { 1: BigInt(id), 2: peerUrls });
  }

  /** The new member has no vote until it is promoted. @throws EndpointError */
  addLearner(peerUrls: readonly string[]): Promise<void> {
    return this.#call('Cluster/MemberAdd', { 1: peerUrls, 2: true }, undefined, ONCE);
  }

  /** @param id decimal @throws EndpointError */
  removeMember(id: string): Promise<void> {
    return this.#call('Cluster/MemberRemove', { 1: BigInt(id) }, undefined, ONCE);
  }

  /** Gives a learner its vote. @param id decimal @throws EndpointError */
  promoteMember(id: string): Promise<void> {
    return this.#call('Cluster/MemberPromote', { 1: BigInt(id) }, undefined, ONCE);
  }

  /** Only the leader can do it. @param id of the next leader, decimal @throws EndpointError */
  moveLeader(id: string): Promise<void> {
    return this.#call('Maintenance/MoveLeader', { 1: BigInt(id) }, undefined, ONCE);
  }

  /** Whether etcd's own users and roles are on. Only from 3.5 on etcd says so; a login tells it in all versions. @throws EndpointError */
  async usesAuth(): Promise<boolean> {
    try {
      await this.#call('Auth/Authenticate', { 1: 'etcd-wizard', 2: '' });
      return true;
    } catch (error) {
      if (!(error instanceof EndpointError) || error.stage !== 'etcd') throw error;
      if (/authentication is not enabled/.test(error.message)) return false;
      // A timeout or an election says nothing about the users.
      if (error.code === UNAVAILABLE) throw error;
      return true;
    }
  }

  /** A call of etcd's user management (./users.ts). @throws EndpointError */
  askAuth(method: string, request: Buffer, isSentOnce = false): Promise<Message> {
    return this.call(`/etcdserverpb.Auth/${method}`, request, { isSentOnce }).then((answer) => new Message(answer));
  }

  /** Alarms of all members. @throws EndpointError */
  alarms(): Promise<{ memberId: string; kind: string }[]> {
    return this.#call('Maintenance/Alarm', {}, (answer) =>
      answer.messages(2).map((alarm) => ({
        memberId: alarm.id(1),
        kind: ALARMS[alarm.number(2)] ?? alarm.id(2),
      })),
    );
  }

  /** Clears the alarm NOSPACE of one member. @param id decimal @throws EndpointError */
  clearNoSpace(id: string): Promise<void> {
    return this.#call('Maintenance/Alarm', { 1: 2n, 2: BigInt(id), 3: 1n });
  }

  /**
   * Deletes former values of keys up to a revision, in the whole cluster. Returns when this member has done so, also where another
   * request began it.
   * @throws EndpointError
   */
  async compact(revision: number): Promise<void> {
    await this.#unlessCompacted(this.#call('KV/Compact', { 1: BigInt(revision), 2: true }, undefined, LONG));
  }

  /** Whether the history up to a revision is deleted already. @throws EndpointError */
  async isCompacted(revision: number): Promise<boolean> {
    // The revision itself can still be read.
    if (revision < 2) return true;
    return !(await this.#unlessCompacted(this.#call('KV/Range', { 1: '\0', 4: BigInt(revision - 1), 9: true })));
  }

  /** @returns false if etcd refused because of a compaction */
  #unlessCompacted(call: Promise<void>): Promise<boolean> {
    return call.then(
      () => true,
      (thrown: unknown) => {
        if (thrown instanceof EndpointError && /revision has been compacted/.test(thrown.message)) return false;
        throw thrown;
      },
    );
  }

  /** Writes this member's database anew, without unused space. It answers nothing else meanwhile. @throws EndpointError */
  defragment(): Promise<void> {
    return this.#call('Maintenance/Defragment', {}, undefined, { ...LONG, ...ONCE });
  }

  /**
   * The checksum of all keys and of their history, at the present revision or an earlier one. It reads the whole database.
   * @throws EndpointError also for a revision that was compacted
   */
  hashKeys(revision = 0): Promise<KeysHash> {
    return this.#call(
      'Maintenance/HashKV',
      { 1: BigInt(revision) },
      (answer) => ({
        revision: revision || (answer.messages(1)[0]?.number(3) ?? 0),
        hash: answer.number(2),
        compacted: Math.max(0, Number(BigInt.asIntN(64, BigInt(answer.id(3))))),
      }),
      LONG,
    );
  }

  /** The member's whole database, and at its end the SHA-256 of that. @throws EndpointError */
  async *snapshot(limits: StreamLimits): AsyncGenerator<{ bytes: Buffer; remaining: number }, void> {
    for await (const payload of this.receive('/etcdserverpb.Maintenance/Snapshot', Buffer.alloc(0), limits)) {
      const answer = new Message(payload);
      yield { bytes: answer.bytes(3), remaining: answer.number(2) };
    }
  }

  /** @param lease the key vanishes with it @throws EndpointError */
  put(key: string, value: string, lease?: string): Promise<void> {
    return this.#call('KV/Put', { 1: key, 2: value, 3: lease === undefined ? undefined : BigInt(lease) });
  }

  /** @returns the lease's id; etcd revokes it by itself after `seconds` @throws EndpointError */
  grantLease(seconds: number): Promise<string> {
    return this.#call('Lease/LeaseGrant', { 1: BigInt(seconds) }, (answer) => answer.id(2));
  }

  /** Deletes the lease and all its keys. Succeeds if it is gone already, so it is safe to repeat. @throws EndpointError */
  async revokeLease(lease: string): Promise<void> {
    await this.#call('Lease/LeaseRevoke', { 1: BigInt(lease) }).catch((thrown: unknown) => {
      if (!(thrown instanceof EndpointError && /lease not found/.test(thrown.message))) throw thrown;
    });
  }

  /** A linearizable read: succeeds only if the member has a quorum. @throws EndpointError */
  get(key: string): Promise<string | undefined> {
    return this.#call('KV/Range', { 1: key }, (answer) => answer.messages(2)[0]?.text(5));
  }

  /** The cluster's present revision, by a linearizable read. @throws EndpointError */
  revision(): Promise<number> {
    return this.#call('KV/Range', { 1: '\0', 9: true }, (answer) => answer.messages(1)[0]?.number(3) ?? 0);
  }

  /** How many keys begin with the prefix ('' for all), by a linearizable read. @throws EndpointError */
  count(prefix: string): Promise<number> {
    const { key, end } = toKeyRange(prefix);
    return this.#call('KV/Range', { 1: key, 2: end, 9: true }, (answer) => answer.number(4));
  }

  /**
   * Keys without their values, as this member has them.
   * @param from the first one @param end the first one after them; default: none
   * @returns `next`: where the following page begins
   * @throws EndpointError
   */
  listKeys(
    from: Buffer,
    limit: number,
    end: Buffer = Buffer.alloc(1),
  ): Promise<{ keys: KeyFacts[]; revision: number; next: Buffer | undefined }> {
    const read = (answer: Message) => {
      const keys = answer
        .messages(2)
        .map((each) => ({ key: each.bytes(1), version: each.number(4), revision: each.number(3) }));
      const last = keys.at(-1)?.key;
      const next = answer.number(3) === 0 || last === undefined ? undefined : Buffer.concat([last, Buffer.alloc(1)]);
      return { keys, revision: answer.messages(1)[0]?.number(3) ?? 0, next };
    };
    // Names may be as long as values.
    return this.#call('KV/Range', { 1: from, 2: end, 3: BigInt(limit), 7: true, 8: true }, read, MAX_VALUE);
  }

  /** The size of a key's value, as this member has it; 0 if it is gone. @throws EndpointError */
  measure(key: Buffer): Promise<number> {
    return this.#call(
      'KV/Range',
      { 1: key, 7: true },
      (answer) => answer.messages(2)[0]?.bytes(5).length ?? 0,
      MAX_VALUE,
    );
  }

  /** By a linearizable read. @returns undefined if there is no such key @throws EndpointError */
  read(key: Buffer): Promise<PresentKey | undefined> {
    return this.#call('KV/Range', { 1: key }, readPresent, MAX_VALUE);
  }

  /**
   * Writes a key unless it was written or deleted since.
   * @param revision of the last change that the caller knows; 0: there was no such key
   * @returns what is there instead, or that nothing is
   * @throws EndpointError
   */
  replace(
    key: Buffer,
    { value, lease }: Pick<PresentKey, 'value' | 'lease'>,
    revision: number,
  ): Promise<{ written: true } | { written: false; present: PresentKey | undefined }> {
    const compare = encodeMessage({ 1: 0n, 2: 2n, 3: key, 6: BigInt(revision) });
    const put = encodeMessage({ 2: encodeMessage({ 1: key, 2: value, 3: BigInt(lease) }) });
    const range = encodeMessage({ 1: encodeMessage({ 1: key }) });
    return this.#call(
      'KV/Txn',
      { 1: compare, 2: put, 3: range },
      (answer) => {
        if (answer.number(2) === 1) return { written: true };
        const [found] = answer.messages(3).flatMap((each) => each.messages(1));
        return { written: false, present: found && readPresent(found) };
      },
      MAX_VALUE,
    );
  }

  /** @param lease decimal @throws EndpointError */
  hasLease(lease: string): Promise<boolean> {
    return this.#call(
      'Lease/LeaseTimeToLive',
      { 1: BigInt(lease) },
      (answer) => BigInt.asIntN(64, BigInt(answer.id(3))) > 0n,
    );
  }

  /** Deletes one key. @returns how many were deleted @throws EndpointError */
  delete(key: string): Promise<number> {
    return this.#call('KV/DeleteRange', { 1: key }, (answer) => answer.number(2));
  }

  /** Deletes all keys that begin with the prefix. @throws EndpointError */
  deleteAll(prefix: string): Promise<void> {
    const { key, end } = toKeyRange(prefix);
    return this.#call('KV/DeleteRange', { 1: key, 2: end });
  }

  async #call(method: string, request: Fields, read?: undefined, limits?: Partial<ExchangeLimits>): Promise<void>;
  async #call<T>(
    method: string,
    request: Fields,
    read: (answer: Message) => T,
    limits?: Partial<ExchangeLimits>,
  ): Promise<T>;
  async #call<T>(
    method: string,
    request: Fields,
    read?: (answer: Message) => T,
    limits?: Partial<ExchangeLimits>,
  ): Promise<T | undefined> {
    const payload = await this.call(`/etcdserverpb.${method}`, encodeMessage(request), limits);
    try {
      return read?.(new Message(payload));
    } catch (error) {
      throw new EndpointError('http', 'not-etcd', t`${this.host} answers gRPC, but not as etcd does`, undefined, error);
    }
  }
}
