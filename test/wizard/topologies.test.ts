/** Topology, runtime and consumers: every path through the questions, and the example profiles they reproduce. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { STATIC_POD_VERSION } from '../../src/etcd/release-table.ts';
import { listLeafSpecs } from '../../src/plan/leaves.ts';
import { parseProfile } from '../../src/profile/parse.ts';
import { checkProfile } from '../../src/profile/read.ts';
import type { Profile } from '../../src/profile/schema.ts';
import { listChosen, listOptional, parseNumbers, toggleChoice } from '../../src/wizard/multi-select.ts';
import { QUESTIONS } from '../../src/wizard/questions.ts';
import { getFieldText, getMessage, listReviewRows, reduce, startWizard, toDraft } from '../../src/wizard/reducer.ts';
import { listHints } from '../../src/wizard/review.ts';
import { listSanRows } from '../../src/wizard/sans.ts';
import { listAskedQuestions } from '../../src/wizard/sequence.ts';
import { buildProfile } from '../../src/wizard/to-profile.ts';
import type { Answers, Choice, QuestionId, WizardState } from '../../src/wizard/types.ts';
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
  ...{ certificates: 'own', keyAlgorithm: 'rsa-2048', validityDays: '365' },
  clients: 'kube-apiserver-etcd-client kube-etcd-healthcheck-client',
};
const INFRA = {
  ...{ name: 'kubeadm-etcd', runtime: 'static-pod', addressing: 'ip' },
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
      ...{ type: 'seenHost', host: { address: '10.0.0.6', ssh: { user: 'ubuntu' } } },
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

  it.each([
    [{}, 'etcdctl'],
    [{ runtime: 'static-pod' }, 'etcdctl kubeadm'],
    [{ topology: 'stacked' }, 'etcdctl kubeadm'],
  ] as [Answers, string][])('selects by default after the answers %j: %s', (answers, text) => {
    const question = QUESTIONS.find(({ id }) => id === 'consumers');
    expect(question?.default(answers, { takenNames: [] })).toBe(text);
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
      expect.stringMatching(/^No client certificate of its own is made for k3s \(k3s\)/),
    );
  });

  it.each([
    [{ runtime: 'static-pod', etcdVersion: '3.5.16' }, 'warn', /etcd 3\.5\.16 is too old for current kubeadm/],
    [{ consumers: ['kubeadm'] }, 'note', /packages are often older/],
    [
      {
        consumers: ['kubeadm'],
        install: 'archive',
        archives: [{ arch: 'arm64', source: '/etcd-v3.4.9-linux-arm64.tar.gz' }],
      },
      'warn',
      /etcd 3\.4\.9 is too old/,
    ],
  ] as [Answers, string, RegExp][])('warns about kubeadm’s minimum version for %j', (answers, severity, text) => {
    expect(listHints(answers)).toContainEqual({ severity, text: expect.stringMatching(text) });
  });

  it('does not warn about kubeadm’s minimum version without kubeadm or with a recent etcd', () => {
    for (const answers of [
      { consumers: ['k3s'] },
      { topology: 'stacked', etcdVersion: STATIC_POD_VERSION },
    ] as Answers[])
      expect(listHints(answers).filter(({ text }) => /or later|too old/.test(text))).toEqual([]);
  });
});

describe('a multi-select field', () => {
  const choice = (value: string, isRequired?: true): Choice => ({
    value,
    label: value,
    detail: '',
    ...(isRequired && { isRequired }),
  });
  const CHOICES = [choice('a', true), choice('b'), choice('c'), choice('d')];

  it.each([
    ['', 'b', 'a b'],
    ['a b', 'b', 'a'],
    ['d', 'b', 'a b d'],
    ['a b c d', 'a', 'a b c d'],
  ])('changes "%s" when the user toggles %s to "%s"', (text, value, after) => {
    expect(toggleChoice(CHOICES, text, value)).toBe(after);
  });

  it.each([
    ['1 3', 'a b d'],
    ['3,1', 'a b d'],
    ['0', 'a'],
    ['2 2', 'a c'],
    // Anything but numbers from the list is returned as typed.
    ['4', '4'],
    ['1 x', '1 x'],
    ['b', 'b'],
  ])('parses the line "%s" as "%s"', (typed, text) => {
    expect(parseNumbers(CHOICES, typed)).toBe(text);
  });

  it('always includes required choices and does not number them', () => {
    expect(listChosen(CHOICES, '').map(({ value }) => value)).toEqual(['a']);
    expect(listOptional(CHOICES).map(({ value }) => value)).toEqual(['b', 'c', 'd']);
  });
});

describe.each([
  ['external', 'auto'],
  ['external', 'static-pod'],
  ['stacked', undefined],
] as const)('the SAN table for topology %s and runtime %s', (topology, runtime) => {
  it.each([undefined, 'named'] as const)('lists the names that certificates will contain (CA use: %s)', (caUse) => {
    const hosts = ['pi1', 'Rack_2', 'x.y'].map((name, index) => ({
      name,
      address: `10.0.0.${index + 1}`,
      dnsNames: index === 0 ? [] : [`h${index}.home`],
      ssh: {},
    }));
    const ca = {
      caSource: 'existing',
      caFile: '/ca.pem',
      caKey: '/ca.key',
      allowedClient: 'c.lab.etcd',
      allowedPeer: 'm.lab.etcd',
    } as const;
    const answers: Answers = {
      ...{ name: 'lab', topology, hosts, addressing: 'ip', certificates: 'own', extraSans: ['etcd.home'] },
      ...(runtime && { runtime }),
      ...(caUse && { ...ca, caUse }),
    };
    const parsed = parseProfile(buildProfile(answers));
    if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
    const issued = listLeafSpecs(parsed.profile);
    const names = (host: string, role: string) =>
      issued
        .filter((leaf) => leaf.host === host && leaf.role === role)
        .flatMap((leaf) => [...leaf.dnsNames, ...leaf.ipAddresses])
        .sort();
    expect(listSanRows(answers).map(({ host, server, peer }) => [host, [...server].sort(), [...peer].sort()])).toEqual(
      hosts.map(({ name }) => [name, names(name, 'server'), names(name, 'peer')]),
    );
  });
});

describe('answer validation', () => {
  it.each([
    ['etcdVersion', '', /Type a version such as/],
    ['etcdVersion', '3.5', /is not a version of three numbers/],
    ['etcdVersion', 'latest', /is not a version of three numbers/],
    ['etcdVersion', '3.3.25', /older than 3\.4/],
    ['etcdVersion', 'v3.6.8', undefined],
    ['etcdVersion', '3.5.24-0', undefined],
    ['consumers', 'etcdctl nomad', /"nomad" is none of etcdctl, kubeadm, k3s, prometheus/],
    ['consumers', '', undefined],
    ['runtime', 'systemd', /Choose one of auto, static-pod/],
    ['topology', 'inside', /Choose one of external, stacked/],
    ['allowedClient', 'a name', /"a name" is not a DNS name/],
    ['allowedPeer', 'Clients.Lab.etcd', /a different name from the clients/],
    ['vaultAuthMount', '../sys', /is not a path such as approle/],
    ['vaultAuthMount', 'auth/people/', undefined],
  ] as const)('checks %s "%s"', (id, text, message) => {
    const problem = QUESTIONS.find((question) => question.id === id)?.validate(
      text,
      { allowedClient: 'clients.lab.etcd' },
      { takenNames: [] },
    );
    if (message === undefined) expect(problem).toBeUndefined();
    else expect(problem).toMatch(message);
  });

  it('shows an error while the user types', () => {
    const state = walk({ topology: 'stacked' }, { to: 'etcdVersion' });
    expect(getMessage(reduce(state, { type: 'type', text: '3.5.' }))).toMatch(/three numbers/);
  });
});

it('an older draft resumes and asks newly added questions before the wizard ends', () => {
  const old: Answers = {
    ...{ name: 'lab', topology: 'external', addressing: 'ip', caSource: 'self-signed', certificates: 'usual' },
    hosts: [{ name: 'pi1', address: '10.0.0.1', dnsNames: [], ssh: {} }],
  };
  const draft = {
    ...{ version: 1 as const, answers: old, typed: {}, current: 'install' as const },
    answered: ['name', 'hosts', 'addressing', 'caSource', 'certificates'] as QuestionId[],
  };
  const atReview = walk({}, { state: startWizard({ takenNames: [] }, draft), to: 'review' });
  const open = reduce(atReview, next());
  expect([open.current, open.error]).toEqual(['topology', 'This has not been answered yet.']);
  expect(outcome(walk({}, { state: open })).consumers).toEqual(['etcdctl']);
});

it('a draft keeps an unfinished multi-select answer', () => {
  const state = play([{ type: 'type', text: 'etcdctl k3s' }], walk({}, { to: 'consumers' }));
  expect(getFieldText(startWizard({ takenNames: [] }, toDraft(state)))).toBe('etcdctl k3s');
});

it('the default Vault login path depends on the login method', () => {
  const given = { caSource: 'vault', vaultAddress: 'https://v', vaultAuth: 'approle' };
  const atPath = walk(given, { to: 'vaultAuthMount' });
  expect([atPath.current, getFieldText(atPath)]).toEqual(['vaultAuthMount', 'approle']);
  const other = play([next('userpass')], goBack(play([next()], atPath), 'vaultAuth'));
  expect([other.current, getFieldText(other)]).toEqual(['vaultAuthMount', 'userpass']);
});
