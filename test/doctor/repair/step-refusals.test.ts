/** What stops a confirmed repair on this computer, before it changes a file. */
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { readCertificates } from '../../../src/doctor/repair/plan/certificates.ts';
import { OUTDATED, type Step, type Task } from '../../../src/doctor/repair/plan/task.ts';
import { RepairRunner, type RunnerOptions } from '../../../src/doctor/repair/run/runner.ts';
import { findCertificateProblem } from '../../../src/doctor/repair/run/verify.ts';
import { OID } from '../../../src/pki/oids.ts';
import { createFolder } from '../../create-folder.ts';
import type { TestCertificate } from '../../pki/certificates.ts';
import { fakeTransport } from '../../support/fake-transport.ts';
import { presents, SANS } from '../clusters/changes.ts';
import { DAY, fileOf, healthy, type Issue, NOW } from '../clusters/healthy.ts';
import { EXPIRED, OTHER_CA, plan } from './plans.ts';

const folder = createFolder();
const { root, issue } = await healthy();
const previous = await issue({ name: 'pi2' });
const { cluster, changes } = await plan(presents('peer', { ...SANS, ...EXPIRED, sameKeyAs: previous }));
const issuance = changes[1]?.installations[0]?.issuance ?? expect.fail('No certificate is planned.');

function prepare(task: Partial<Task>, options: Partial<RunnerOptions> = {}) {
  const step: Step = { host: '', text: '', tasks: [{ host: '', commands: [], ...task }] };
  const { signal } = new AbortController();
  const defaults = { transports: new Map(), askPassphrase: async () => undefined, signal };
  const runner = new RepairRunner({ cluster, steps: [step] }, { ...defaults, ...options });
  return { unlock: () => runner.unlockKeys(), run: () => runner.run(step) };
}

describe('a signed certificate', () => {
  const sign = async (change: Issue) => (await issue({ name: 'pi2', ...SANS, sameKeyAs: previous, ...change })).pem;

  it.each<[string, Issue]>([
    ['from another CA', { issuer: OTHER_CA }],
    ['that is not valid yet', { notBefore: NOW + DAY }],
    ['for another key', { sameKeyAs: OTHER_CA }],
    ['without a planned name', { ips: [] }],
    ['without a planned usage', { usages: [OID.serverAuth] }],
    ['that is valid for longer', { notAfter: NOW + 900 * DAY }],
  ])('is rejected %s', async (_title, change) => {
    const check = (leaf: string) =>
      findCertificateProblem({ leaf, intermediates: '', roots: root.pem, now: NOW }, issuance);
    expect(check(await sign({}))).toBeUndefined();
    expect(check(await sign(change))).toBeDefined();
  });

  it('fails its step only if it is rejected', async () => {
    vi.setSystemTime(NOW);
    onTestFinished(() => void vi.useRealTimers());
    const verify = async (change: Issue) => {
      const operations: Task['operations'] = [
        { kind: 'text', file: 'ca', text: root.pem },
        { kind: 'text', file: 'leaf', text: await sign(change) },
        { kind: 'verify', file: 'leaf', anchor: 'ca', chain: [], issuance },
      ];
      return (await prepare({ operations }).run()).status;
    };
    expect([await verify({}), await verify({ ips: [] })]).toEqual([0, 1]);
  });
});

describe('an encrypted CA key', () => {
  function unlock({ key }: TestCertificate, passphrase: string | undefined) {
    const path = join(folder, 'ca-key.pem');
    writeFileSync(path, key.export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'right' }));
    const ca = readCertificates(fileOf('/ca.pem', root.pem), '')[0] ?? expect.fail('The CA is unreadable.');
    const caKey = { host: '', path, ca, isEncrypted: true };
    return prepare({ caKey }, { askPassphrase: async () => passphrase }).unlock();
  }

  it.each([
    ['without a passphrase', root, undefined, 'no-terminal'],
    ['with a wrong passphrase', root, 'wrong', 'pki'],
    ['if it is another CA’s', OTHER_CA, 'right', 'pki'],
  ])('is refused %s', async (_title, ca, passphrase, code) => {
    await unlock(root, 'right');
    await expect(unlock(ca, passphrase)).rejects.toMatchObject({ code });
  });
});

it.each([
  ['is replaced if it is as it was inspected', 0, 0, 'new'],
  ['stays if it has changed since', 1000, OUTDATED, 'old'],
])('a file of this computer %s', async (_title, age, status, content) => {
  const path = join(folder, `${status}.pem`);
  writeFileSync(path, 'old');
  const operations: Task['operations'] = [
    { kind: 'text', file: 'new', text: 'new' },
    { kind: 'replace', file: 'new', path, backup: `${path}.bak`, modifiedAt: statSync(path).mtimeMs - age },
  ];
  expect([(await prepare({ operations }).run()).status, readFileSync(path, 'utf8')]).toEqual([status, content]);
});

it.each([
  ['succeeds if it reports its end', 'pi1', '@etcd-wizard-facts\nend\t0\n', 0],
  ['fails if it ends early', 'pi1', '@etcd-wizard-facts\n', 1],
  ['fails without a connection', 'pi2', '@etcd-wizard-facts\nend\t0\n', 1],
])('a step on a host %s', async (_title, host, stdout, status) => {
  const transports = new Map([['pi1', fakeTransport('pi1', () => ({ stdout }))]]);
  expect(await prepare({ host }, { transports }).run()).toMatchObject({ status });
});
