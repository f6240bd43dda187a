/** Topology, runtime and consumers: every path through the questions, and the example profiles they reproduce. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { STATIC_POD_VERSION } from '../../src/etcd/release-table.ts';
import { parseProfile } from '../../src/profile/parse.ts';
import { checkProfile } from '../../src/profile/read.ts';
import type { Profile } from '../../src/profile/schema.ts';
import { getFieldText, listReviewRows, reduce, startWizard } from '../../src/wizard/reducer.ts';
import { listHints } from '../../src/wizard/review.ts';
import { listAskedQuestions } from '../../src/wizard/sequence.ts';
import { buildProfile } from '../../src/wizard/to-profile.ts';
import type { Answers, QuestionId, WizardState } from '../../src/wizard/types.ts';
import { goBack, next, play, walk } from './walk.ts';

const idsOf = (answers: Answers): QuestionId[] => listAskedQuestions(answers).map(({ id }) => id);

/** The profile that the answers come to, with every default. */
function outcome(state: WizardState): Profile {
  expect(state.status).toBe('done');
  const parsed = parseProfile(buildProfile(state.answers));
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.profile;
}
function example(file: string): Profile {
  const path = join(import.meta.dirname, '../../profiles', file);
  const checked = checkProfile(readFileSync(path, 'utf8'), path);
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems));
  return checked.read.profile;
}

/** As kubeadm makes certificates. */
const KUBEADMS = {
  certificates: 'own',
  keyAlgorithm: 'rsa-2048',
  validityDays: '365',
  clients: 'kube-apiserver-etcd-client kube-etcd-healthcheck-client',
};
const INFRA = {
  name: 'kubeadm-etcd',
  runtime: 'static-pod',
  addressing: 'ip',
  hosts: 'infra0=ubuntu@10.0.0.6\ninfra1=10.0.0.7\ninfra2=10.0.0.8',
};

describe('the wizard', () => {
  it('reproduces the example profile for static pods beside the control plane', () => {
    const state = walk({ ...INFRA, ...KUBEADMS, topology: 'external', etcdVersion: '3.6.16' });
    expect(outcome(state)).toEqual(example('guide-001-static-pods.yaml'));
  });

  it('reproduces the example profile for a CA found on the first host', () => {
    const pki = '/etc/kubernetes/pki/etcd';
    const ca = { name: 'etcd-ca', fingerprint: 'SHA256:AA', certFile: `${pki}/ca.crt`, keyFile: `${pki}/ca.key` };
    const seen = reduce(walk(INFRA, { to: 'caSource' }), {
      type: 'seenHost',
      host: { address: '10.0.0.6', ssh: { user: 'ubuntu' } },
      ca,
    });
    const state = walk({ ...KUBEADMS, caSource: 'found:10.0.0.6', etcdVersion: 'v3.6.16-0' }, { state: seen });
    expect(outcome(state)).toEqual(example('guide-001-existing-ca.yaml'));
  });

  it('reproduces the example profile for a stacked cluster', () => {
    const hosts = 'master01=192.168.100.200\nmaster02=192.168.100.201\nmaster03=192.168.100.202';
    const state = walk({ ...KUBEADMS, name: 'masters-stacked', topology: 'stacked', hosts });
    expect(outcome(state)).toEqual(example('guide-003-stacked.yaml'));
  });
});

describe('the wizard for each topology', () => {
  const topologyQuestions: QuestionId[] = ['topology', 'runtime', 'consumers', 'install', 'archives', 'etcdVersion'];
  it.each([
    [{}, ['topology', 'runtime', 'consumers', 'install']],
    [{ runtime: 'static-pod' }, ['topology', 'runtime', 'consumers', 'etcdVersion']],
    [{ topology: 'stacked' }, ['topology', 'consumers', 'etcdVersion']],
    [{ install: 'archive' }, ['topology', 'runtime', 'consumers', 'install', 'archives']],
    // Answers from before the topology change do not count.
    [{ topology: 'stacked', runtime: 'auto', install: 'archive' }, ['topology', 'consumers', 'etcdVersion']],
  ] as [Answers, QuestionId[]][])('asks, after the answers %j, only %j', (answers, ids) => {
    expect(idsOf(answers).filter((id) => topologyQuestions.includes(id))).toEqual(ids);
  });

  it('asks for missing answers after a topology change and drops those of the previous topology', () => {
    const external = walk({ consumers: 'k3s', install: 'package' }, { to: 'review' });
    expect(external.current).toBe('review');
    const asked = play([{ type: 'edit', id: 'topology' }, next('stacked')], external);
    expect([asked.current, getFieldText(asked)]).toEqual(['etcdVersion', STATIC_POD_VERSION]);
    const stacked = walk({}, { state: asked });
    expect(outcome(stacked)).toMatchObject({
      topology: 'stacked',
      runtime: 'static-pod',
      etcd: { install: 'present', version: STATIC_POD_VERSION },
      consumers: ['etcdctl', 'kubeadm', 'k3s'],
    });
    const back = walk({ topology: 'external' }, { state: { ...stacked, status: 'asking' } });
    expect(outcome(back)).toMatchObject({
      runtime: 'auto',
      etcd: { install: 'package' },
      consumers: ['etcdctl', 'k3s'],
    });
  });
});

describe('the question for consumers', () => {
  it('drops kubeadm when the topology changes from stacked to external', () => {
    const stacked = walk({ topology: 'stacked', consumers: 'etcdctl kubeadm prometheus' }, { to: 'hosts' });
    const external = walk({ topology: 'external' }, { state: goBack(stacked, 'topology'), to: 'consumers' });
    expect([external.current, getFieldText(external)]).toEqual(['consumers', 'etcdctl prometheus']);
  });

  it('adds a client certificate per consumer and lists handoff commands in the review', () => {
    const state = walk({ name: 'lab', consumers: 'prometheus k3s' }, { to: 'review' });
    const { certificates, consumers, etcd } = outcome(walk({}, { state }));
    expect(etcd.metricsUrl).toBe('http://0.0.0.0:2381');
    expect(consumers).toEqual(['etcdctl', 'k3s', 'prometheus']);
    expect(certificates.clients.map(({ commonName }) => commonName)).toEqual(['root', 'k3s', 'prometheus']);
    expect(listHints(state.answers).map(({ text }) => text)).toContain(
      'When etcd is up: etcd-wizard handoff k3s lab, etcd-wizard handoff prometheus lab.',
    );
    expect(listReviewRows(state).find(({ id }) => id === 'consumers')?.value).toBe('etcdctl, K3s, Prometheus');
  });

  it('warns about a consumer without a client certificate', () => {
    const answers: Answers = { certificates: 'own', clients: ['root'], consumers: ['etcdctl', 'k3s'] };
    expect(listHints(answers).map(({ text }) => text)).toContainEqual(
      expect.stringMatching(/^No client certificate is issued for k3s \(k3s\)/),
    );
  });

  it('does not warn about kubeadm’s minimum version without kubeadm or with a recent etcd', () => {
    for (const answers of [
      { consumers: ['k3s'] },
      { topology: 'stacked', etcdVersion: STATIC_POD_VERSION },
    ] as Answers[])
      expect(listHints(answers).filter(({ text }) => /or later|too old/.test(text))).toEqual([]);
  });
});

it('an older draft resumes and asks newly added questions before the wizard ends', () => {
  const old: Answers = {
    name: 'lab',
    topology: 'external',
    addressing: 'ip',
    caSource: 'self-signed',
    certificates: 'usual',
    hosts: [{ name: 'pi1', address: '10.0.0.1', dnsNames: [], ssh: {} }],
  };
  const draft = {
    version: 1 as const,
    answers: old,
    typed: {},
    current: 'install' as const,
    answered: ['name', 'hosts', 'addressing', 'caSource', 'certificates'] as QuestionId[],
  };
  const atReview = walk({}, { state: startWizard({ takenNames: [] }, draft), to: 'review' });
  const open = reduce(atReview, next());
  expect([open.current, open.error]).toEqual(['topology', 'This question has not been answered yet.']);
  expect(outcome(walk({}, { state: open })).consumers).toEqual(['etcdctl']);
});

it('the default Vault login path depends on the login method', () => {
  const given = { caSource: 'vault', vaultAddress: 'https://v', vaultAuth: 'approle' };
  const atPath = walk(given, { to: 'vaultAuthMount' });
  expect([atPath.current, getFieldText(atPath)]).toEqual(['vaultAuthMount', 'approle']);
  const other = play([next('userpass')], goBack(play([next()], atPath), 'vaultAuth'));
  expect([other.current, getFieldText(other)]).toEqual(['vaultAuthMount', 'userpass']);
});
