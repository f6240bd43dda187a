/** Ways to break one thing in the snapshot of a cluster that is well. */
import type { HostFacts } from '../../../src/base/facts.ts';
import type { DialEvidence, Evidence, FileEvidence, FileRole, MemberEvidence } from '../../../src/doctor/evidence.ts';
import type { EffectiveSetting } from '../../../src/etcd/effective-settings.ts';
import { inspectCertificates } from '../../../src/pki/certificate.ts';
import { type Bench, fileOf, healthy, type Issued, type MEMBERS, NOW, type Shape } from './healthy.ts';

/** What a fault changes; the snapshot may be written to. */
export type Break = (bench: Bench & Record<(typeof MEMBERS)[number], MemberEvidence>) => void | Promise<void>;

export async function broken(change: Break, shape?: Shape): Promise<Evidence> {
  const bench = await healthy(shape);
  const [pi1, pi2, pi3] = bench.evidence.members;
  if (pi1 && pi2 && pi3) await change({ ...bench, pi1, pi2, pi3 });
  return bench.evidence;
}

/** Changes the dials that have these properties. */
export function redial({ dials }: Evidence, having: Partial<DialEvidence>, more: object): void {
  for (const dial of dials)
    if (Object.entries(having).every(([key, value]) => dial[key as keyof DialEvidence] === value))
      Object.assign(dial, more);
}

/** Changes what every member list has for a member. */
export function relist({ members }: Evidence, name: string, more: object): void {
  for (const { memberList = [] } of members)
    for (const entry of memberList) if (entry.name === name) Object.assign(entry, more);
}

/** Further healthy members, of which only the network shows something. */
export function addMembers({ members }: Evidence, count: number): void {
  const [first] = members;
  for (let number = members.length + 1; count > 0; count--, number++) {
    if (first?.sample === undefined) return;
    const [name, address] = [`pi${number}`, `10.0.20.1${number}`];
    const [clientUrl, peerUrl] = [`https://${address}:2379`, `https://${address}:2380`];
    const sample = { ...structuredClone(first.sample), endpoint: { name, url: clientUrl }, memberId: `${number}a` };
    const more = { settings: [], unknownSettings: [], files: {}, addresses: [] };
    members.push({ name, clientUrl, peerUrl, sample, memberList: structuredClone(first.memberList ?? []), ...more });
    for (const { memberList } of members)
      memberList?.push({ id: `${number}a`, name, peerUrls: [peerUrl], clientUrls: [clientUrl], isLearner: false });
  }
}

/** Puts a file in a member's place, at its old path. */
export function put(
  member: MemberEvidence,
  role: FileRole,
  content: string | Buffer,
  more: Partial<FileEvidence> = {},
): void {
  const before = member.files[role];
  member.files[role] = fileOf(before?.path ?? `/etc/etcd/${role}.pem`, content, {
    ...(before?.modifiedAt !== undefined && { modifiedAt: before.modifiedAt }),
    ...more,
  });
}

/** Sets a flag where it was set before, or on the command line; '' takes it away. */
export function set(member: MemberEvidence, flag: string, value: string, more: Partial<EffectiveSetting> = {}): void {
  const before = member.settings.find((each) => each.flag === flag);
  member.settings = member.settings.filter((each) => each !== before);
  if (value !== '') member.settings.push({ flag, from: 'command line', kind: 'flag', ...before, value, ...more });
}

/** The last letters of an EC key are its public half, which follows from the private one. */
export const damagePublicHalf = (keyPem: string): string =>
  keyPem.replace(/.(?=.{9}\s+-----END)/, (letter) => (letter === 'x' ? 'y' : 'x'));

/** A certificate as it lies there and as it is sent. */
export function replaceCertificate(
  evidence: Evidence,
  member: MemberEvidence,
  role: 'server' | 'peer',
  issued: Issued,
): void {
  if (member.host !== undefined) {
    put(member, `${role}-cert`, issued.chainPem);
    put(member, `${role}-key`, issued.keyPem);
  }
  for (const dial of evidence.dials) {
    if (dial.to !== member.name || dial.port !== (role === 'peer' ? 'peer' : 'client')) continue;
    dial.chain = inspectCertificates(issued.chainPem);
    dial.chainPem = issued.chainPem;
  }
}

/** It was stopped, or it ended: nobody answers on its ports. */
export function down(evidence: Evidence, member: MemberEvidence, exitCode?: number): void {
  member.notRunning = {
    manager: 'systemd: etcd.service',
    said: exitCode === undefined ? 'inactive (dead)' : 'failed (Result: exit-code)',
    ...(exitCode !== undefined && { exitCode }),
  };
  delete member.process;
  member.sample = {
    endpoint: { name: member.name, url: member.clientUrl ?? '' },
    at: NOW,
    reachable: false,
    failedAt: 'tcp',
    failure: 'refused',
    tls: 'none',
    healthy: false,
    alarms: [],
    chain: [],
  };
  failDials(evidence, member.name, 'ECONNREFUSED');
}

/** A member that runs has no leader if more than half of its cluster is gone. */
export function loseQuorum(evidence: Evidence): void {
  const running = evidence.members.filter(({ sample }) => sample?.reachable === true);
  for (const { name, sample, memberList = [] } of running) {
    const left = memberList.filter((listed) => running.some((member) => member.name === listed.name));
    if (left.length * 2 > memberList.length) continue;
    Object.assign(sample ?? {}, { healthy: false, quorumRead: false, leaderId: '0', complaint: 'no leader' });
    const health = { status: 503, healthy: false, reason: 'RAFT NO LEADER' };
    redial(evidence, { to: name, answered: true }, { etcd: { version: '3.5.16', health } });
  }
}

export function failDials(evidence: Evidence, to: string, code: string, stage: 'tcp' | 'dns' = 'tcp'): void {
  evidence.dials = evidence.dials.map((dial) =>
    dial.to === to
      ? { from: dial.from, to, port: dial.port, url: dial.url, certificate: dial.certificate, stage, code, chain: [] }
      : dial,
  );
}

/** What a host says of itself. */
export const factsOf = (more: Partial<HostFacts>): HostFacts =>
  ({
    resolves: {},
    listeners: [],
    mounts: [],
    etcdProcesses: [],
    addresses: [],
    kernelArch: 'aarch64',
    userlandBits: 64,
    ...more,
  }) as unknown as HostFacts;

export const withFacts = (member: MemberEvidence, more: object): void => {
  member.facts = factsOf({ etcd: { path: '/usr/bin/etcd', version: '3.5.16' }, ...more } as Partial<HostFacts>);
};

export const getSettingValue = ({ settings }: MemberEvidence, flag: string): string =>
  settings.find((each) => each.flag === flag)?.value ?? '';
