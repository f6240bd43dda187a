/** Applies a plan to hosts that accept every script and write it down, beside members that serve. */
import { mkdtempSync, rmSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { WizardError } from '../../../src/base/errors.ts';
import type { HostFacts } from '../../../src/base/facts.ts';
import { groupBy } from '../../../src/base/group.ts';
import { createOwnSource } from '../../../src/ca/own.ts';
import { getCaName } from '../../../src/engine/apply/authority.ts';
import { createMemberService } from '../../../src/engine/apply/member-service.ts';
import { applyPlan } from '../../../src/engine/apply/run.ts';
import { type ApplyContext, REPLAY } from '../../../src/engine/options.ts';
import BOOT from '../../../src/hosts/scripts/boot.sh';
import type { ExecOptions } from '../../../src/hosts/transport.ts';
import type { RunEvent } from '../../../src/plan/events.ts';
import type { Plan } from '../../../src/plan/types.ts';
import type { Profile } from '../../../src/profile/schema.ts';
import { ClusterState } from '../../../src/state/cluster.ts';
import { serveMembers } from '../../health/fake-members.ts';
import { fakeTransport } from '../../support/fake-transport.ts';

/** Longer scripts have tests of their own. */
const MOST_LINES = 8;

/** Manifest and last script of a bundle of files; its other entries are certificates, or texts of the plan. */
function readBundle(input: Buffer): string[] {
  const found: string[] = [];
  for (let at = input.indexOf('sums\0'); at >= 0 && at < input.length && input[at] !== 0;) {
    const name = input.toString('latin1', at, input.indexOf(0, at));
    const size = Number.parseInt(input.toString('latin1', at + 124, at + 135), 8);
    if (name === 'manifest' || name === 'after')
      found.push(
        ...input
          .toString('utf8', at + 512, at + 512 + size)
          .trimEnd()
          .split('\n'),
      );
    at += 512 + Math.ceil(size / 512) * 512;
  }
  return found;
}

function describe(script: string, { args = [], input, label, privileged }: ExecOptions): string {
  const lines = script === BOOT && Buffer.isBuffer(input) ? readBundle(input) : script.trimEnd().split('\n');
  const shown = script === BOOT || lines.length <= MOST_LINES ? lines : [`(${lines[0]} …)`];
  return [`${privileged ? '#' : '$'} ${[label, ...args].join(' | ')}`, ...shown.map((line) => `    ${line}`)].join(
    '\n',
  );
}

export interface Run {
  plan: Plan;
  profile: Profile;
  facts: readonly HostFacts[];
  /** The cluster's list; default: all hosts serve. */
  members?: string[];
  more?: Partial<ApplyContext>;
  /** Of commands that fail on the hosts, by what they do. */
  fails?: string;
}

/** @returns what ran on each host, what changed in the cluster, and what is on this machine afterwards */
export async function record({
  plan: planned,
  profile: given,
  facts,
  members: list,
  more,
  fails,
}: Run): Promise<string[]> {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-wizard-apply-'));
  const members = await serveMembers(list ?? given.hosts.map(({ name }) => name));
  onTestFinished(async () => {
    await members.close();
    rmSync(folder, { recursive: true, force: true });
  });
  const hosts = given.hosts.map((host) => ({
    ...host,
    address: '127.0.0.1',
    clientPort: members.ports.get(host.name) ?? 1,
  }));
  // The leader is asked directly before it leaves.
  const here = (host: string) => ({ clientUrl: `http://127.0.0.1:${members.ports.get(host)}` });
  const actions = planned.actions
    // Runs beside other steps, in no order.
    .filter(({ kind }) => kind !== 'measure-disk')
    .map((each) => ({ ...each, ...('clientUrl' in each && here(each.host)) }));
  const plan = { ...planned, actions };
  const profile = { ...given, addressing: 'ip', hosts } as Profile;
  const state = new ClusterState(folder, profile.name);
  const source = createOwnSource({ profile: given, state, ask: async () => undefined, now: Date.now });
  if (plan.actions.every(({ kind }) => kind !== 'mint-ca'))
    for (const anchor of ['client', 'peer'] as const)
      await state.saveCa(anchor, await source.mint(anchor, { commonName: getCaName(given, anchor), validityDays: 9 }));
  const names = [...new Set([...hosts.map(({ name }) => name), ...plan.actions.map(({ host }) => host)])];
  const ran = new Map(names.map((name): [string, string[]] => [name, []]));
  const restarts: string[] = [];
  const transports = names
    .filter((name) => name !== 'controller')
    .map((name) => {
      const transport = fakeTransport(name, (script, options) => {
        ran.get(name)?.push(describe(script, options).replace(`| ${members.ports.get(name)} |`, '| PORT |'));
        if (options.label === fails) return { code: 1, stderr: 'mv: Input/output error\n' };
        return {};
      });
      const init = facts.find(({ host }) => host === name)?.init;
      return [name, Object.assign(transport, { init })] as const;
    });
  const emit = (event: RunEvent) => {
    if (event.type === 'note') restarts.push(event.text);
    if (event.type !== 'action' || event.state === 'started') return;
    ran.get(event.host)?.push(`${event.state}: ${event.id}`);
    if (event.kind === 'restart') restarts.push(`restart of ${event.host}: ${event.state}`);
  };
  const context: Partial<ApplyContext> = {
    profile,
    profileArg: profile.name,
    plan,
    state,
    source,
    transports: new Map(transports),
    service: createMemberService(given, () => undefined),
    authority: () => source.open(),
    credentials: async () => ({ caPem: '', certPem: '', keyPem: '' }),
    plain: true,
    operation: REPLAY,
    takeOver: [],
    stamp: '20261121T120000Z',
    peerCredentials: new Map(),
    touched: new Set(),
    emit,
    signal: new AbortController().signal,
    now: () => 0,
    ...more,
  };
  const error = await applyPlan(context as ApplyContext).then(
    () => undefined,
    (thrown: WizardError) => thrown,
  );
  const groups = groupBy(
    [...ran].filter(([, lines]) => lines.length > 0),
    ([name, lines]) => lines.join('\n').replaceAll(name, 'HOST'),
  );
  const files = await readdir(join(folder, profile.name), { recursive: true });
  return [
    ...[...groups.values()].flatMap((same) => [
      `--- ${same.map(([name]) => name).join(' ')}`,
      ...(same[0]?.[1].map((line) => line.replaceAll(same[0]?.[0] ?? '', 'HOST')) ?? []),
    ]),
    '--- afterwards',
    ...restarts,
    ...members.changes,
    ...(error ? [formatError(error)] : []),
    `on this machine: ${files.sort().join(' ')}`,
  ];
}

const formatError = ({ message, why, next, evidence }: WizardError): string =>
  ['error:', message, why, ...(next ?? []), ...(evidence ?? [])].filter(Boolean).join('\n  ');
