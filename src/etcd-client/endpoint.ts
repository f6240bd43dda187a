/**
 * A client of one etcd endpoint, with the cluster and maintenance calls of etcd's gRPC API. The numbers in requests and
 * answers are the field numbers of api/etcdserverpb/rpc.proto.
 */

import { cleanLine } from '../base/clean.ts';
import type { EtcdMember } from '../etcd/members.ts';
import { Message } from '../etcd/protobuf.ts';
import type { KeysHash } from '../etcd/snapshot-file.ts';
import { getMinorVersion } from '../etcd/versions.ts';
import { EndpointError } from './failure.ts';
import type { StreamLimits } from './grpc-request.ts';
import { KeyClient } from './key-client.ts';

/** What a member reports of itself. */
export interface StatusFields {
  version: string;
  clusterId: string;
  memberId: string;
  /** '0' while there is no leader. */
  leaderId: string;
  isLearner: boolean;
  term: number;
  raftIndex: number;
  raftAppliedIndex: number;
  dbBytes: number;
  dbInUseBytes: number;
  /** The size at which etcd refuses writes. Reported since etcd 3.6. */
  dbQuotaBytes?: number;
  /** Minor version of its storage format. Reported since etcd 3.6. */
  storageVersion?: string;
  /** NOSPACE, CORRUPT, of the whole cluster. */
  alarms: string[];
}

/** `errors`: problems other than alarms, such as "etcdserver: no leader". */
type EtcdStatus = StatusFields & { errors: string[] };

const ALARMS: Readonly<Record<number, string>> = { 1: 'NOSPACE', 2: 'CORRUPT' };
/** gRPC status code. */
const UNAVAILABLE = '14';
/** For work on the whole database, which may be gigabytes on an SD card. */
const LONG_TIMEOUT = { timeoutMs: 60 * 60_000 };
/** For changes that are not safe to repeat. health/change.ts reads the state before it sends them again. */
const SEND_ONCE = { isSentOnce: true };

export class EndpointClient extends KeyClient {
  /** @throws EndpointError */
  status(): Promise<EtcdStatus> {
    return this.request('Maintenance/Status', {}, (answer) => {
      const [header] = answer.messages(1);
      const statusErrors = answer.texts(8).map(cleanLine);
      const storageVersion = getMinorVersion(cleanLine(answer.text(11)));
      const quota = answer.number(12);
      // Alarms are among the statusErrors, as the text of an AlarmMember message: "memberID:… alarm:NOSPACE ".
      const alarms = statusErrors.flatMap((each) => /\balarm:(\w+)/.exec(each)?.[1] ?? []);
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
        errors: statusErrors.filter((each) => !/\balarm:/.test(each)),
      };
    });
  }

  /**
   * Needs neither a quorum nor the right to read keys. The revision is that of this member's own copy.
   * @throws EndpointError
   */
  header(): Promise<{ clusterId: string; memberId: string; revision: number }> {
    return this.request('Maintenance/Status', {}, (answer) => {
      const [header] = answer.messages(1);
      return { clusterId: header?.id(1) ?? '0', memberId: header?.id(2) ?? '0', revision: header?.number(3) ?? 0 };
    });
  }

  /** @throws EndpointError */
  members(): Promise<{ clusterId: string; members: EtcdMember[] }> {
    return this.request('Cluster/MemberList', {}, (answer) => ({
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

  /** Needs a quorum, and takes effect on all members at once. @param id decimal @throws EndpointError */
  updateMember(id: string, peerUrls: readonly string[]): Promise<void> {
    return this.request('Cluster/MemberUpdate', { 1: BigInt(id), 2: peerUrls });
  }

  /** The new member has no vote until it is promoted. @throws EndpointError */
  addLearner(peerUrls: readonly string[]): Promise<void> {
    return this.request('Cluster/MemberAdd', { 1: peerUrls, 2: true }, undefined, SEND_ONCE);
  }

  /** @param id decimal @throws EndpointError */
  removeMember(id: string): Promise<void> {
    return this.request('Cluster/MemberRemove', { 1: BigInt(id) }, undefined, SEND_ONCE);
  }

  /** Gives a learner its vote. @param id decimal @throws EndpointError */
  promoteMember(id: string): Promise<void> {
    return this.request('Cluster/MemberPromote', { 1: BigInt(id) }, undefined, SEND_ONCE);
  }

  /** Only the leader can do it. @param id of the next leader, decimal @throws EndpointError */
  moveLeader(id: string): Promise<void> {
    return this.request('Maintenance/MoveLeader', { 1: BigInt(id) }, undefined, SEND_ONCE);
  }

  /**
   * Whether etcd's authentication is enabled. AuthStatus exists only since 3.5; a login attempt works in all versions.
   * @throws EndpointError
   */
  async usesAuth(): Promise<boolean> {
    try {
      await this.request('Auth/Authenticate', { 1: 'etcd-wizard', 2: '' });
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
    return this.request('Maintenance/Alarm', {}, (answer) =>
      answer.messages(2).map((alarm) => ({
        memberId: alarm.id(1),
        kind: ALARMS[alarm.number(2)] ?? alarm.id(2),
      })),
    );
  }

  /** Clears the alarm NOSPACE of one member. @param id decimal @throws EndpointError */
  clearNoSpace(id: string): Promise<void> {
    // Action 2 is DEACTIVATE, and alarm 1 is NOSPACE.
    return this.request('Maintenance/Alarm', { 1: 2n, 2: BigInt(id), 3: 1n });
  }

  /** @param id decimal @throws EndpointError */
  raiseNoSpace(id: string): Promise<void> {
    // Action 1 is ACTIVATE, and alarm 1 is NOSPACE.
    return this.request('Maintenance/Alarm', { 1: 1n, 2: BigInt(id), 3: 1n });
  }

  /**
   * Deletes old values of keys up to a revision, in the whole cluster. Returns when this member has finished, even if
   * another request started the compaction.
   * @throws EndpointError
   */
  async compact(revision: number): Promise<void> {
    // Field 2 is `physical`: the answer waits until the old values are removed from the database.
    await this.#succeedsUnlessCompacted(
      this.request('KV/Compact', { 1: BigInt(revision), 2: true }, undefined, LONG_TIMEOUT),
    );
  }

  /** Whether the history up to a revision is deleted already. @throws EndpointError */
  async isCompacted(revision: number): Promise<boolean> {
    // A compaction keeps its own revision readable, so the one before is requested (4), as a count only (9).
    if (revision < 2) return true;
    return !(await this.#succeedsUnlessCompacted(
      this.request('KV/Range', { 1: '\0', 4: BigInt(revision - 1), 9: true }),
    ));
  }

  /** @returns false if etcd refused because of a compaction */
  #succeedsUnlessCompacted(call: Promise<void>): Promise<boolean> {
    return call.then(
      () => true,
      (thrown: unknown) => {
        if (thrown instanceof EndpointError && /revision has been compacted/.test(thrown.message)) return false;
        throw thrown;
      },
    );
  }

  /**
   * Rewrites this member's database without its unused space. The member is blocked meanwhile.
   * @throws EndpointError
   */
  defragment(): Promise<void> {
    return this.request('Maintenance/Defragment', {}, undefined, { ...LONG_TIMEOUT, ...SEND_ONCE });
  }

  /**
   * The checksum of all keys and of their history, at the present revision or an earlier one. It reads the whole database.
   * @throws EndpointError also for a revision that was compacted
   */
  hashKeys(revision = 0): Promise<KeysHash> {
    return this.request(
      'Maintenance/HashKV',
      { 1: BigInt(revision) },
      (answer) => ({
        revision: revision || (answer.messages(1)[0]?.number(3) ?? 0),
        hash: answer.number(2),
        // A signed field: -1 if nothing was compacted. `id` reads all 64 bits, as unsigned decimal text.
        compacted: Math.max(0, Number(BigInt.asIntN(64, BigInt(answer.id(3))))),
      }),
      LONG_TIMEOUT,
    );
  }

  /** Streams the member's database, followed by its SHA-256. @throws EndpointError */
  async *snapshot(limits: StreamLimits): AsyncGenerator<{ bytes: Buffer; remaining: number }, void> {
    for await (const payload of this.receive('/etcdserverpb.Maintenance/Snapshot', Buffer.alloc(0), limits)) {
      const answer = new Message(payload);
      yield { bytes: answer.bytes(3), remaining: answer.number(2) };
    }
  }
}
