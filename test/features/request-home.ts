/** A home in which requests of operations are built. Their runs are fakes: no host is asked. */
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { beforeEach } from 'vitest';
import type { ConvergeResult } from '../../src/engine/converge.ts';
import { FEATURE_HOOKS } from '../../src/features/index.ts';
import type { CommandIo } from '../../src/frontends/io.ts';
import type { Interaction, RunContext } from '../../src/plan/interaction.ts';
import { type LoadedProfile, openProfile } from '../../src/profile/store.ts';
import type { ConvergeRequest } from '../../src/runner/converge.ts';
import type { OperationRequest } from '../../src/runner/run.ts';
import { ClusterState } from '../../src/state/cluster.ts';
import { controllerPaths } from '../../src/state/paths.ts';
import { formatOutcome, settle } from '../engine/outcome.ts';
import { Home } from '../support/home.ts';

const HOSTS = 'hosts: [{ name: pi1, address: 10.0.11.1 }, { name: pi2, address: 10.0.21.1 }]';

/** What a fake run comes to. */
export type FakeEnd = ConvergeResult['outcome'] | ((request: ConvergeRequest, run: RunContext) => Promise<unknown>);

/** Each test begins with an empty one. */
export class RequestHome extends Home {
  readonly paths = controllerPaths({ HOME: this.path });
  readonly state = new ClusterState(this.paths.state, 'lab');

  constructor() {
    super();
    beforeEach(() => this.clear());
  }

  io = (more: Partial<CommandIo> = {}): CommandIo =>
    ({
      environment: { HOME: this.path },
      paths: this.paths,
      secrets: {},
      features: FEATURE_HOOKS,
      flags: {},
      signal: new AbortController().signal,
      ...more,
    }) as CommandIo;

  /** Writes the profile `lab`. @param more its lines @param options.isOwn a file of the user's own */
  async load(more = '', { isOwn = false, hosts = HOSTS } = {}): Promise<LoadedProfile> {
    const path = isOwn ? join(this.path, 'lab.yaml') : join(this.paths.config, 'profiles/lab.yaml');
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, `schemaVersion: 1\nname: lab\n${hosts}\n${more}\n`);
    return openProfile(this, isOwn ? path : 'lab');
  }

  /** Asserts that a command refuses to rewrite `./lab.yaml`, and says what to write into it. @param more lines of that profile */
  async expectAdvice(line: string, more: string, advice: string): Promise<void> {
    await this.load(more, { isOwn: true });
    await this.expectRun(line, 65, ['lab.yaml is your own file, so the wizard does not change it.', advice]);
  }

  format = (value: unknown, names: Record<string, string> = {}): string =>
    formatOutcome(value, { [this.path]: '~', ...names });
}

/** @param ends of one run after another @returns the end or the error, the notes, and the request of each run */
export async function runAround(
  { around }: OperationRequest,
  ends: readonly FakeEnd[],
  interaction: Partial<Interaction> = {},
  signal = new AbortController().signal,
) {
  if (around === undefined) throw new Error('It is a plain run.');
  const notes: string[] = [];
  const requests: ConvergeRequest[] = [];
  const run: RunContext = {
    interaction: interaction as Interaction,
    emit: (event) => void notes.push(event.type === 'note' ? event.text : `(${event.type})`),
    signal,
  };
  const end = await settle(
    around(async (request, by) => {
      const next = ends[requests.push(request) - 1];
      if (next === undefined) throw new Error('One run too many.');
      const result = typeof next === 'string' ? { outcome: next, summary: ['(its summary)'] } : await next(request, by);
      // Hidden from the recorded results, which are about the outcome.
      if (!Object.hasOwn(result as object, 'plan'))
        Object.defineProperty(result, 'plan', { value: { actions: [], findings: [] } });
      return result as ConvergeResult;
    }, run),
  );
  return { end, notes, requests };
}
