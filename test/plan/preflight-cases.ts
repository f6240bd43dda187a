/** Checks of the findings before a run. */
import { expect } from 'vitest';
import type { HostFacts } from '../../src/base/facts.ts';
import { planCluster } from '../../src/plan/plan.ts';
import type { Profile } from '../../src/profile/schema.ts';
import { brief, type newWorld, on, type World } from './fixtures.ts';

export const findingsOf = (world: World) => planCluster(world.input).findings;
export const profile = (change: (profile: Profile) => Partial<Profile>) => (world: World) => {
  world.input.profile = { ...world.input.profile, ...change(world.input.profile) };
};
export const DATA = '/var/lib/etcd/homelab';
export const mounted = (path: string, changes: Partial<HostFacts['mounts'][number]>) =>
  on('pi1', (facts) => setMount(facts, path, changes));
export const listens = (port: number, address: string, process: string, pid: number) =>
  on('pi1', ({ listeners }) => listeners.push({ port, address, process, pid }));
export const etcd = (version: string) => ({ etcd: { path: '/usr/bin/etcd', version } });

export type Case = [
  what: string,
  expected: string,
  change?: (world: World) => unknown,
  profile?: Record<string, unknown>,
];

export function setMount(facts: HostFacts, path: string, changes: Partial<HostFacts['mounts'][number]>): void {
  facts.mounts = facts.mounts.map((mount) => (mount.path === path ? { ...mount, ...changes } : mount));
}

function findWith(make: typeof newWorld, [, , change, changes]: Case, privilege: HostFacts['privilege']) {
  const world = make(changes);
  for (const facts of world.input.facts) facts.privilege = privilege;
  change?.(world);
  if (world.input.observed)
    world.input.observed.serving = world.input.observed.serving.filter((name) =>
      world.input.facts.some(({ host }) => host === name),
    );
  return findingsOf(world);
}

/** Finds what is expected, says what, why and what to do, and names commands that the host knows. */
export function check(make: typeof newWorld, each: Case): void {
  // Alpine has doas, and who logs in as root may have neither.
  for (const privilege of ['sudo', 'doas', 'root'] as const) {
    const findings = findWith(make, each, privilege);
    expect(brief(findings)).toBe(each[1]);
    if (findings.length === 0) return;
    for (const { id, severity, what, why, remedy } of findings) {
      expect(what).toMatch(/\.$/);
      expect(why).toMatch(/[.)]$|timed out/);
      if (severity === 'stop' && id !== 'unreachable') expect(remedy.length).toBeGreaterThan(0);
      const typed = remedy.filter((line) => /\bsudo /.test(line) && !line.includes('install sudo'));
      if (privilege !== 'sudo' && !what.startsWith('This computer’s clock')) expect(typed).toEqual([]);
    }
  }
}

/** The texts that users read, with the commands that they copy. After a change: npx vitest run test/plan/preflight -u */
export const checkTexts = (make: typeof newWorld, cases: readonly Case[], file: string): Promise<void> => {
  const texts = cases.flatMap((each) =>
    findWith(make, each, 'sudo').map(({ id, severity, what, why, remedy }) =>
      [`${severity} ${id}`, what, why, ...remedy.map((line) => `  ${line}`), ''].join('\n'),
    ),
  );
  // A text is pinned once, whichever hosts and numbers it names.
  const shapes = texts.map((text) => text.replaceAll(/\d+/g, '0'));
  return expect(texts.filter((_, at) => shapes.indexOf(shapes[at] ?? '') === at).join('\n')).toMatchFileSnapshot(file);
};
