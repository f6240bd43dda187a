/** The wizard in plain-text mode: choices, mistakes and drafts. */

import { expect, it, vi } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { STATIC_POD_VERSION } from '../../src/etcd/release-table.ts';
import { askWizardQuestions } from '../../src/frontends/plain/wizard.ts';
import type { WizardDraft } from '../../src/wizard/types.ts';
import { answerByQuestion, scripted, WIZARD, walkWizard } from './scripted.ts';

it('a multi-select question rejects invalid input, explains itself and keeps its answer after "<"', async () => {
  const { profile, text } = await walkWizard({
    name: 'lab',
    consumers: ['7', 'nomad', '?', '3 1'],
    hosts: ['<consumers', '10.0.0.1'],
  });
  expect(profile.consumers).toEqual(['etcdctl', 'kubeadm', 'prometheus']);
  for (const words of [
    '  1. kubeadm - The API servers of a kubeadm cluster.',
    'Always on: etcdctl.',
    'Numbers, such as 1 2; 0 for none [0]: 7\n✗ Type numbers from the list, such as 1 2, or 0.',
    '✗ "nomad" is not one of etcdctl, kubeadm, k3s, prometheus, patroni.',
    'Every etcd client presents a certificate.',
    'Numbers, such as 1 2; 0 for none [1 3]: ',
    'Used by        etcdctl, kubeadm, Prometheus',
    'etcd-wizard handoff kubeadm lab, etcd-wizard handoff prometheus lab.',
  ])
    expect(text).toContain(words);
});

it('a stacked cluster always serves kubeadm and asks for the etcd version, not for runtime or source', async () => {
  const { profile, text } = await walkWizard({ topology: 'stacked', consumers: '0', hosts: 'm1=10.0.0.1' });
  expect(profile).toMatchObject({
    topology: 'stacked',
    runtime: 'static-pod',
    etcd: { install: 'present', version: STATIC_POD_VERSION },
    consumers: ['etcdctl', 'kubeadm'],
    certificates: { clients: [{ commonName: 'root' }, { commonName: 'kube-apiserver-etcd-client' }] },
  });
  expect(text).toContain('Always on: etcdctl, kubeadm.');
  expect(text).toMatch(/m1\n +server +10\.0\.0\.1 m1 localhost 127\.0\.0\.1 ::1\n +peer +10\.0\.0\.1 m1 localhost/);
  expect(text).not.toMatch(/What starts etcd|should etcd come from/);
});

it('"?" explains a question with a diagram of each choice and the effect of a failure', async () => {
  const { text } = await walkWizard({ topology: '?', runtime: '?', consumers: '0', hosts: '10.0.0.1' });
  for (const words of [
    'External: etcd runs as a separate service.',
    'external:\n    Kubernetes, K3s, your apps\n',
    '  │ etcd  │──│ etcd  │──│ etcd  │',
    'Losing a host costs only one member; etcd keeps running.',
    '  │ API server │  │ API server │  │ API server │',
    'the kubelet, as a static pod:\n  ┌─',
    'neither does etcd.',
  ])
    expect(text).toContain(words);
});

it('the plain wizard takes one archive per host architecture and rejects one without it', async () => {
  const archive = '/my dl/etcd-v3.5.33-linux-arm64.tar.gz';
  const { profile, text } = await walkWizard(
    {
      hosts: ['10.0.11.1', '10.0.21.1'],
      install: 'archive',
      archives: ['etcd.tar.gz', `"${archive}"`],
      review: '<archives',
    },
    { probeHost: async ({ address }) => ({ lines: [], arch: address === '10.0.11.1' ? 'arm64' : 'amd64' }) },
  );
  expect(profile.etcd).toEqual({
    install: 'archive',
    version: '3.5.33',
    archives: [{ arch: 'arm64', path: archive }],
  });
  for (const words of [
    'Which etcd version should the hosts get?  (a version to download, or your own archives: one per architecture, arm64 (pi1), amd64 (pi2))',
    '✗ The name "etcd.tar.gz" does not include an architecture',
    `["${archive}"]`,
    '▲ pi2: an archive for amd64 is required, but none was specified.',
  ])
    expect(text).toContain(words);
});

const hosts = '10.0.11.1';
const DRAFT: WizardDraft = { version: 1, answers: { name: 'attic' }, answered: ['name'], typed: {}, current: 'hosts' };

it('asks again after a number that is not in the list', async () => {
  const { transcript } = await walkWizard({ hosts, topology: '99', review: ['99', 'what'] });
  expect(transcript.filter((line) => line.startsWith('✗'))).toMatchInlineSnapshot(`
    [
      "✗ Type a number from 1 to 2.",
      "✗ Type a number from the list or q, or press Enter.",
      "✗ Type a number from the list or q, or press Enter.",
    ]
  `);
});

it('starts over if the draft is not wanted', async () => {
  const { prompter } = scripted(answerByQuestion({ hosts }));
  prompter.confirm = async () => false;
  expect((await askWizardQuestions(prompter, { ...WIZARD, draft: DRAFT }))?.name).toBe('homelab');
});

it.each([
  [new WizardError('interrupted', 'Interrupted.'), DRAFT, true],
  [new WizardError('interrupted', 'Interrupted.'), undefined, false],
  [new WizardError('state', 'It broke.'), DRAFT, false],
  [new Error('It broke.'), DRAFT, false],
])('says that answers are kept only if some are there at an interruption: %s %#', async (error, preset, isSaid) => {
  const { prompter, transcript } = scripted(() => {
    throw error;
  });
  await expect(askWizardQuestions(prompter, { ...WIZARD, preset })).rejects.toBe(error);
  expect(transcript.includes('Your answers are saved. Run etcd-wizard new to resume.')).toBe(isSaid);
});

it('names the draft that it offers, and keeps drafts only until the last answer', async () => {
  const { prompter, transcript } = scripted(answerByQuestion({ hosts, review: 'Y' }));
  prompter.confirm = async () => true;
  const saveDraft = vi.fn<typeof WIZARD.saveDraft>(async () => {});
  await askWizardQuestions(prompter, { ...WIZARD, draft: DRAFT, saveDraft });
  expect(transcript.slice(0, 2)).toEqual(['You have an unfinished setup "attic".', 'New cluster']);
  expect(saveDraft.mock.lastCall?.[0]?.current).toBe('review');
});

it('fails if a draft cannot be saved', async () => {
  await expect(walkWizard({ hosts }, { saveDraft: () => Promise.reject(new Error('full')) })).rejects.toThrow('full');
});

it('leaves the review on a capital Q, and says that the answers are kept', async () => {
  const { prompter, transcript } = scripted(answerByQuestion({ hosts, review: 'Q' }));
  expect(await askWizardQuestions(prompter, WIZARD)).toBeUndefined();
  expect(transcript.at(-1)).toBe('Your answers are saved. Run etcd-wizard new to resume.');
});

it('checks a download once, when the source of etcd is asked for or a draft goes on at the review', async () => {
  const probeHost = async () => ({ lines: [], etcd: { from: 'package' as const, version: '3.4.23' } });
  const checkDownload = vi.fn(async () => ({ problem: 'No route.' }));
  const drafts: (WizardDraft | undefined)[] = [];
  const saveDraft = async (draft: WizardDraft | undefined) => void drafts.push(draft);
  const { text } = await walkWizard({ hosts }, { probeHost, checkDownload, saveDraft });
  expect([checkDownload.mock.calls.length, text]).toEqual([1, expect.stringContaining('No route.')]);
  const last = drafts.at(-1) ?? expect.unreachable();
  const { downloadProblem: _unchecked, ...answers } = last.answers;
  await walkWizard({}, { checkDownload, preset: { ...last, answers } });
  expect(checkDownload).toHaveBeenCalledTimes(2);
});
