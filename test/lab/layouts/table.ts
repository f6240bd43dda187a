/** Runs the doctor through one login on each layout in each state. A real etcdctl says whether etcd serves. */
import { appendFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Diagnosis } from '../../../src/doctor/types.ts';
import { ids } from '../../doctor/faults.ts';
import { waitFor } from '../../setup/process.ts';
import type { Host } from '../host.ts';
import { Lab, type LabOptions } from '../lab.ts';

const STATES = ['stopped', 'crash-looping', 'expired'] as const;

export interface Fault {
  /** The id of the finding that has to come first. */
  cause: string;
  apply(): Promise<unknown>;
  /** Makes the layout healthy again. */
  revert(): Promise<unknown>;
  /** What else has to hold in this state. */
  check?(diagnosis: Diagnosis): unknown;
  /** The host that the doctor logs in to, if not the first one. */
  login?: Host;
}

/** A layout that has been set up. */
export interface Site<State extends string = (typeof STATES)[number]> {
  /** The doctor logs in to the first one. A repair must leave all of them alone. */
  hosts: readonly [Host, ...Host[]];
  /** What the user gives the doctor beside the login. */
  args?: readonly string[];
  /** Where its settings and certificates are, if not below /etc. */
  folders?: readonly string[];
  /** Asks the first host's member with a real etcdctl, on a new connection. */
  serves(): Promise<boolean>;
  faults: Record<State, Fault>;
  /** etcd denies every read without a password, which the doctor does not have. */
  needsPassword?: boolean;
  /** What else has to hold while it is healthy. */
  check?(diagnosis: Diagnosis): unknown;
  /** Frees the hosts for the next layout. */
  remove?(): Promise<unknown>;
}

export interface Layout {
  name: string;
  /** The states after the healthy one, in order. Default: stopped, crash-looping and expired. */
  states?: readonly string[];
  /** Leaves the hosts as the layout's own installer does. */
  setUp(lab: Lab): Promise<Site<string>>;
}

/** ETCD_WIZARD_TEST_DOCTOR names the `cli.js` of another version, to compare with it. */
export async function runDoctor(lab: Lab, { hosts, args = [] }: Pick<Site, 'hosts' | 'args'>, ...more: string[]) {
  const { ETCD_WIZARD_TEST_DOCTOR: cli, ETCD_WIZARD_TEST_TRANSCRIPT: transcript } = process.env;
  const line = ['doctor', '--ssh', `pi@${hosts[0].sshAddress}`, ...args, ...more];
  const { code, stdout, stderr } = await lab.run(line, { cli });
  const output = `$ ${line.join(' ')}\n${stdout}${stderr}exit ${code}\n`;
  if (transcript) await appendFile(transcript, `## ${expect.getState().currentTestName}\n${output}`);
  return { code, stdout, output };
}

async function diagnose(lab: Lab, site: Site<string>) {
  const { code, stdout, output } = await runDoctor(lab, site, '--json');
  const diagnosis: Diagnosis & { verdict?: { result: string } } = JSON.parse(stdout);
  expect(diagnosis.findings, output).toBeDefined();
  return { code, diagnosis, output };
}

const readFilesAndProcesses = ({ hosts, folders = [] }: Site<string>) =>
  Promise.all(
    hosts.map(async (host) => ({
      files: await host.tree('/etc', '/var/backups', ...folders),
      processes: (await host.exec("pgrep '^(etcd$|k3s|rke2)'")).stdout,
    })),
  );

const waitForEtcdctl = (site: Site<string>, isServed: boolean) =>
  waitFor(`etcdctl ${isServed ? 'succeeds' : 'fails'}`, async () => (await site.serves()) === isServed, 120_000, 500);

async function expectHealthy(lab: Lab, site: Site<string>): Promise<void> {
  const before = await readFilesAndProcesses(site);
  // The second run reads what the first one has left in the logs.
  for (let run = 0; run < 2; run++) {
    const { code, diagnosis, output } = await diagnose(lab, site);
    const { gaps, uncheckedMembers = [] } = diagnosis;
    const seen = { code, ids: ids(diagnosis), gaps, uncheckedMembers };
    expect(seen, output).toEqual({ code: 0, ids: [], gaps: [], uncheckedMembers: [] });
    const denied = [...site.hosts.map(() => ({ what: 'read' })), { what: 'request' }];
    const notSeen = site.needsPassword ? denied : [];
    expect(diagnosis.verdict, output).toMatchObject({ result: site.needsPassword ? 'unchecked' : 'works', notSeen });
    expect(`${diagnosis.warnings}`, output).not.toContain('not checked');
    await site.check?.(diagnosis);
  }
  const { code, output } = await runDoctor(lab, site, '--fix', '--yes');
  expect(code, output).toBe(0);
  expect(await readFilesAndProcesses(site), output).toEqual(before);
  expect(await site.serves()).toBe(true);
}

async function expectFault(lab: Lab, site: Site<string>, fault: Fault | undefined): Promise<void> {
  if (fault === undefined) throw new Error('the layout lacks this state');
  try {
    await fault.apply();
    await waitForEtcdctl(site, false);
    const { code, diagnosis, output } = await diagnose(lab, fault.login ? { ...site, hosts: [fault.login] } : site);
    expect({ code, cause: ids(diagnosis)[0] }, output).toEqual({ code: 5, cause: fault.cause });
    expect(diagnosis.verdict?.result, output).toBe('fails');
    expect(await site.serves()).toBe(false);
    await fault.check?.(diagnosis);
  } finally {
    await fault.revert();
    await waitForEtcdctl(site, true);
  }
}

/** The layouts run one after another in one lab. A cell's name is like "docker run is stopped". */
export function describeLayouts(options: LabOptions, layouts: readonly Layout[]): void {
  let lab: Lab;
  beforeAll(async () => {
    lab = await Lab.start(options);
  });
  afterAll(() => lab?.stop());

  for (const { name, states = STATES, setUp } of layouts) {
    describe(name, { timeout: 400_000 }, () => {
      let site: Site<string>;
      beforeAll(async () => {
        site = await setUp(lab);
        await waitForEtcdctl(site, true);
      }, 900_000);
      afterAll(() => site?.remove?.());

      it('is healthy', () => expectHealthy(lab, site));
      it.each(states)('is %s', (state) => expectFault(lab, site, site.faults[state]));
    });
  }
}
