/** Tables of situations whose findings or steps are compared as a whole. After a change of words run their test with -u. */
import { expect } from 'vitest';
import type { HostFacts } from '../../src/base/facts.ts';
import type { Allowed } from '../../src/plan/allowed.ts';
import type { ControllerState } from '../../src/plan/controller-state.ts';
import type { PlanInput } from '../../src/plan/input.ts';
import { planCluster } from '../../src/plan/plan.ts';
import type { Action, Plan } from '../../src/plan/types.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { brief, carryOut, healthyWorld, newWorld, observe, on, rootFile, stopMember, type World } from './fixtures.ts';
import { podWorld, runPods } from './worlds.ts';

export type Change = (world: World) => unknown;
export type Scenes = Readonly<Record<string, [make: () => World, ...changes: Change[]]>>;
type Settings = Record<string, unknown>;

export const CONF = '/etc/etcd/etcd.conf';

export const fresh = (settings: Settings) => () => newWorld(settings);
export const running = (settings: Settings) => () => healthyWorld(settings);
export const pods = (settings: Settings) => () => podWorld(settings);
/** Carries the plan out, and verifies the cluster. */
export const created: Change = (world) => {
  const plan = planCluster(world.input);
  carryOut(world, plan, plan.actions);
  runPods(world);
  world.input.state.bootstrappedAt = world.input.now;
  observe(world);
};

export const given =
  (more: Partial<PlanInput>): Change =>
  ({ input }) =>
    Object.assign(input, more);
export const recorded =
  (more: Partial<ControllerState>): Change =>
  ({ input }) =>
    Object.assign(input.state, more);
export const allowing = (allowed: Allowed): Change => given({ allowed });
/** The user has written the profile anew. */
export const edited = (settings: Settings): Change => given({ profile: profileOf(settings) });
export const everywhere =
  (change: (facts: HostFacts) => unknown): Change =>
  ({ input }) =>
    input.facts.forEach(change);
export const down =
  (...names: string[]): Change =>
  (world) => {
    for (const name of names) stopMember(world, name);
  };
export const allDown = down('pi1', 'pi2', 'pi3');
export const file = (host: string, ...[path, ...rest]: Parameters<typeof rootFile>): Change =>
  on(host, ({ files }) => Object.assign(files, { [path]: rootFile(path, ...rest) }));
export const rewritten = (host: string, path: string, from: string | RegExp, to: string): Change =>
  on(host, ({ files }) => {
    const found = files[path];
    if (found?.content === undefined) throw new Error(`${host} has no ${path}`);
    found.content = found.content.replace(from, to);
  });
export const gone = (host: string, path: string): Change => on(host, ({ files }) => delete files[path]);
/** @param more settings of single hosts, from the first on */
export const hostsOf = (count: number, ...more: Settings[]) => ({
  hosts: Array.from({ length: count }, (_, at) => ({ name: `pi${at + 1}`, address: `10.0.${at + 1}1.1`, ...more[at] })),
});

export const showFindings = ({ findings }: Plan): string[] =>
  findings.map((each) => [brief([each]), each.what, each.why, ...each.remedy].join('\n  '));

/** Long lists of files and certificates have text files of their own. */
function showStep({ id, kind, host, title, why, commands, ...rest }: Action): string {
  const data = JSON.stringify(rest, (key, value: unknown) =>
    ['files', 'folders', 'leaves', 'leaf', 'certificatePem'].includes(key) ? undefined : value,
  );
  return [`${id}: ${title}`, why, ...commands.map((line) => `$ ${line}`), ...(data === '{}' ? [] : [data])].join(
    '\n  ',
  );
}

/** All findings by their ids, the order of all steps, and the whole of those whose id matches. */
export const showSteps =
  (ids: RegExp) =>
  ({ findings, actions }: Plan): string[] => [
    `findings: ${brief(findings) || 'none'}`,
    `steps: ${actions.map(({ id }) => id).join(' ') || 'none'}`,
    ...actions.filter(({ id }) => ids.test(id)).map(showStep),
  ];

export function build([make, ...changes]: Scenes[string]): World {
  const world = make();
  for (const change of changes) change(world);
  return world;
}

/** Longer paragraphs that an earlier text has are there with their first line and the title of that text. */
class Paragraphs {
  readonly #titles = new Map<string, string>();

  shorten(title: string, text: string): string {
    const paragraphs = text.split('\n\n').map((paragraph) => {
      const [first = '', ...more] = paragraph.split('\n');
      const known = this.#titles.get(paragraph);
      if (known === undefined) this.#titles.set(paragraph, title);
      return known === undefined || more.length === 0 ? paragraph : `${first} (as with ${known})`;
    });
    return paragraphs.join('\n\n');
  }
}

/** A finding, a step or a long line is written in full only the first time. */
export function checkScenes(scenes: Scenes, path: string, show = showFindings): Promise<void> {
  const paragraphs = new Paragraphs();
  const known = new Set<string>();
  const shorten = (line: string): string => {
    if (line.length > 90 && line.startsWith(' ') && known.has(line)) return `${line.slice(0, 40)} … ${line.slice(-25)}`;
    known.add(line);
    return line;
  };
  const texts = Object.entries(scenes).map(([title, scene]) => {
    const lines = show(planCluster(build(scene).input)).flatMap((each) =>
      paragraphs.shorten(`"${title}"`, each).split('\n').map(shorten),
    );
    return `=== ${title}\n${lines.join('\n') || '(nothing)'}\n`;
  });
  return expect(texts.join('\n')).toMatchFileSnapshot(path);
}
