import { expect, it } from 'vitest';
import type { Evidence, LogLine } from '../../../src/doctor/evidence.ts';
import { explainText } from '../../../src/doctor/explain-text.ts';
import { findAnswer, suspectClient } from '../../../src/doctor/rules/client-tls-settings.ts';

const line = (raw: string, more: Partial<LogLine> = {}): LogLine => ({
  program: 'go',
  message: raw,
  error: '',
  fields: {},
  count: 1,
  row: 40,
  raw,
  ...more,
});
const paste = (lines: LogLine[], more: Partial<Evidence> = {}): Evidence => ({
  ...explainText('').evidence,
  lines,
  ...more,
});

const fails = (more: Partial<LogLine> = {}): LogLine => line('deadline exceeded', more);
const ANSWER = 'etcdserver: user name is empty';

it.each<[string, boolean, LogLine[], Partial<LogLine>]>([
  ['30 rows before', true, [fails()], { row: 10 }],
  ['31 rows before', false, [fails()], { row: 9 }],
  ['of any host, if none was named', true, [fails()], { remote: 'a' }],
  ['of the same host', true, [fails({ remote: 'a' }), fails()], { remote: 'a' }],
  ['of another host', false, [fails({ remote: 'a' })], { remote: 'b' }],
  ['of one of two hosts', false, [fails({ remote: 'a' }), fails({ remote: 'b' })], { remote: 'a' }],
  ['beside a line of etcd', false, [fails({ program: 'etcd' })], {}],
  ['beside a line that names the fault', false, [line('x509: odd')], {}],
])('an answer of etcd %s takes a failure back: %s', (_, isOver, lines, answer) => {
  const evidence = paste([...lines, line(ANSWER, answer)]);
  for (const id of ['wrong-ca', 'client-without-ca'])
    expect(findAnswer({ id, certainty: 'possible', hosts: [], evidence: [], lines }, evidence)).toBe(
      isOver ? `etcd answered this client: ${ANSWER}` : undefined,
    );
});

const REFUSED = 'kube-apiserver: remote error: tls: bad certificate';

it.each<[string, boolean, Evidence]>([
  ['is refused', true, paste([line(REFUSED)])],
  ['is refused by a static pod', true, paste([line(REFUSED)], { manager: { kind: 'static-pod' } })],
  ['is refused by a service', false, paste([line(REFUSED)], { manager: { kind: 'systemd' } })],
  ['is refused in a new cluster', false, paste([line(REFUSED), line('kubeadm init')])],
  ['is not refused', false, paste([line('kube-apiserver: deadline exceeded')])],
  ['is named by etcd', false, paste([line(REFUSED, { program: 'etcd' })])],
  ['is named at the peer port', false, paste([line(REFUSED, { port: 'peer' })])],
])('an API server that %s is suspected of kubeadm’s expired certificate: %s', (_, isSuspected, evidence) => {
  expect(suspectClient('certificate-expired', evidence)?.evidence).toBe(
    isSuspected ? 'The API server is a client of etcd. kubeadm makes its certificate for a year.' : undefined,
  );
});
