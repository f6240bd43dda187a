/** What users write around a log, as facts. The sentences are as people write them in forums, with other names. */
import { describe, expect, it } from 'vitest';
import type { UserStatement } from '../../../src/doctor/context/types.ts';
import { explainText } from '../../../src/doctor/explain-text.ts';
import { answer, rejected, show, zap } from '../answer.ts';

const LOG = zap('etcdserver/server.go:1', 'some requests were lost on the way', { level: 'info' });
const read = (...rows: string[]): readonly UserStatement[] =>
  explainText([...rows, '', LOG].join('\n')).evidence.userContext ?? [];
const listEvents = (...rows: string[]): string[] => read(...rows).map(({ event }) => event);

describe('a sentence around a log', () => {
  it.each<[sentence: string, event: string]>([
    ['After restoring the snapshot on all three nodes the API server does not start.', 'restored'],
    ['We had to recover the cluster from an old backup yesterday.', 'restored'],
    ['Nach dem Update auf 3.5.9 startet etcd nicht mehr.', 'upgraded'],
    ['Since the upgrade to 3.6 one member is missing', 'upgraded'],
    ['I downgraded etcd again and now it panics.', 'downgraded'],
    ['I reinstalled the second node because it was broken.', 'host-remade'],
    ['The three VMs were cloned from the same template.', 'host-remade'],
    ['I replaced the disk of node2, now it is not joining.', 'disk-lost'],
    ['Somebody deleted /var/lib/etcd on the first master.', 'disk-lost'],
    ['My router gave all nodes new IP addresses.', 'address-changed'],
    ['地址改变后 etcd 无法启动，请问怎么办？', 'address-changed'],
    ['I renewed the certificates with kubeadm last night', 'certificates-changed'],
    ['Nous avons un problème après un redémarrage', 'rebooted'],
    ['После перезагрузки сервера etcd не запускается', 'rebooted'],
    ['etcd does not start after I rebooted the machine', 'rebooted'],
    ['There was a power outage in our lab.', 'power-cut'],
    ['I removed the dead member and now I cannot add it again.', 'member-removed'],
    ['I added a third node to my cluster, but it fails.', 'member-added'],
    ['The etcd pod keeps restarting every two minutes.', 'repeats'],
    ['It works fine with etcdctl, but not with curl.', 'works-elsewhere'],
    ['Does anyone know what this is?', 'asks'],
  ])('becomes a fact: %s', (sentence, event) => {
    expect(listEvents(sentence)).toContain(event);
  });

  it.each([
    'Should I restore a snapshot now?',
    'I have not upgraded anything, and it still fails.',
    'How can I replace the disk without losing data?',
    'I do not want to remove a member.',
    'I have not renewed the certificates yet.',
    'Would it help if I restored a snapshot?',
    'I never changed the IP address of a host.',
    'We got here without deleting the data directory.',
    'I am going to reinstall the node tomorrow.',
  ])('is no event if it is a question, a plan or denied: %s', (sentence) => {
    expect(listEvents(sentence).filter((event) => event !== 'asks' && event !== 'complains')).toEqual([]);
  });

  it.each([
    ['All members are healthy, and there are no errors.', []],
    ['Could this be a problem with the certificate?', ['asks']],
    ['Any ideas how to find the reason', ['asks']],
    ['etcd fails, any ideas?', ['asks', 'complains']],
  ])('complains only of trouble that there is: %s', (sentence, events) => {
    expect(listEvents(sentence)).toEqual(events);
  });

  it('names the versions, the program and the host', () => {
    expect(read('I upgraded etcd on node-2 from 3.4.16 to v3.5.0 and it fails')[0]).toMatchObject({
      event: 'upgraded',
      versions: { from: '3.4.16', to: '3.5.0', program: 'etcd' },
      host: 'node-2',
    });
  });

  it('puts the causes that follow from an event first, and says so', () => {
    const line = rejected('10.7.0.12', 'remote error: tls: bad certificate');
    const text = ['I renewed the certificates of all nodes yesterday.', '', line].join('\n');
    expect(answer(line).possible.indexOf('wrong-ca')).toBeGreaterThan(0);
    expect(answer(text).possible[0]).toBe('wrong-ca');
    expect(show(text)).toContain('You wrote: "I renewed the certificates of all nodes yesterday."');
  });
});

describe('what programs print', () => {
  it.each([
    'cluster may be unhealthy: failed to list members',
    'The connection to the server 10.7.0.1:6443 was refused - did you specify the right host or port?',
    'Job for etcd.service failed because the control process exited with error code.',
    'Unit etcd.service could not be found.',
  ])('is no sentence of a user: %s', (line) => {
    expect(listEvents('$ sudo ./start.sh', line)).toEqual([]);
  });
});

it('what a user expected to happen did not', () => {
  const rows = ['## What happened?', 'etcd stops.', '## What you expected to happen?'];
  expect(listEvents(...rows, 'I restored the snapshot and it works.')).not.toContain('restored');
});

it.each([
  ['## Ожидаемое поведение', false],
  ['**Ожидаемый результат:**', false],
  ['### 期望结果', false],
  ['### 预期行为：', false],
  ['## Неожидаемое поведение', true],
  ['### 非预期行为', true],
  ['### 预期之外的错误', true],
])('the text below "%s" has happened: %s', (heading, hasHappened) => {
  const events = listEvents('## What happened?', 'etcd stops.', heading, 'I restored the snapshot and it works.');
  expect(events.includes('restored')).toBe(hasHappened);
});
