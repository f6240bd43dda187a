import { describe, expect, it } from 'vitest';
import { EMPTY_EVIDENCE } from '../../src/doctor/diagnose-symptom.ts';
import { weighCandidate } from '../../src/doctor/engine/weigh-candidates.ts';
import { parseLine } from '../../src/doctor/log/read.ts';
import { refusedUsageOf } from '../../src/doctor/rules/refused-usage.ts';

const parse = (rows: readonly string[]) => rows.flatMap((row) => parseLine(row) ?? []);
const weigh = (id: string, ...rows: string[]) =>
  weighCandidate({ id, family: 'client' }, { ...EMPTY_EVIDENCE, door: 'lines', lines: parse(rows) });

describe('a client that dials without TLS', () => {
  const [CLIENT, DIALS] = ['endpoint: http://10.0.0.1:2379', 'The client dials http://10.0.0.1:2379.'];

  it.each([
    [
      'listen-client-urls: http://10.0.0.1:4001,http://10.0.0.2:2379,https://10.0.0.1:2379',
      'etcd serves its clients at https://10.0.0.1:2379.',
    ],
    ['cert-file: /a.pem', 'etcd has a server certificate: /a.pem.'],
    ['I | embed: serving client traffic securely', 'serving client traffic securely'],
  ])('is the cause beside %s', (row, shown) => {
    expect(weigh('http-to-tls-port', CLIENT, row)).toMatchObject({ verdict: 'decided', evidence: [DIALS, shown] });
  });

  it.each([
    ['supported', [CLIENT, 'etcdctl --cert-file=/a.pem ls']],
    ['ruled out', [CLIENT, 'N | embed: serving insecure client requests']],
    ['ruled out', [CLIENT, 'http://pi1 Read timed out']],
    ['open', [`I | embed: ${CLIENT}`]],
  ])('is %s by %j', (verdict, rows) => expect(weigh('http-to-tls-port', ...rows).verdict).toBe(verdict));
});

describe('a client without a certificate', () => {
  const CLIENT = 'etcdctl --endpoints=https://pi1:2379 --cacert=ca.pem get a';

  it.each([
    ['decided', [CLIENT, 'client-cert-auth: true']],
    ['supported', [CLIENT, 'Why?']],
    ['supported', [CLIENT, 'etcdctl --trusted-ca-file=ca.pem']],
    ['ruled out', [`${CLIENT} --cert=a.pem --key=a.key`]],
    ['open', ['endpoint: https://pi1:2379']],
  ])('is %s by %j', (verdict, rows) => expect(weigh('client-without-certificate', ...rows).verdict).toBe(verdict));
});

it('the port of the peers is the cause where only it is dialled', () => {
  expect(weigh('client-dials-peer-port', 'endpoint: http://pi1:2380')).toEqual({
    verdict: 'decided',
    evidence: ['The client dials http://pi1:2380.'],
    values: { target: 'http://pi1:2380' },
  });
});

describe('a certificate that etcd refuses from its own host for its usage', () => {
  const ERROR = 'x509: certificate specifies an incompatible key usage';
  const BAD = 'remote error: tls: bad certificate';
  const PROBE = `W | rafthttp: health check for peer 1a could not connect: ${BAD}`;
  const UNDECIDED = ['gateway possible', 'client possible'];

  it.each([
    ['', 'Why?', UNDECIDED],
    ['', `Error: ${BAD}`, ['client likely']],
    ['', 'curl: (35) bad certificate', ['client likely']],
    ['', `level=error msg="Failed to dial a: ${BAD}"`, ['client likely']],
    ['', `W | embed: Failed to dial a: ${BAD}`, ['gateway proved']],
    ['', PROBE, ['peer likely']],
    [' on client endpoint', PROBE, UNDECIDED],
  ])('is%s, beside "%s", that of %j', (port, beside, expected) => {
    const refusal = { level: 'warn', msg: `rejected connection${port}`, 'remote-addr': '127.0.0.1:5', error: ERROR };
    const lines = parse([JSON.stringify(refusal), beside]);
    const [line] = lines;
    const found = (['peer', 'gateway', 'client'] as const).flatMap((presenter) =>
      refusedUsageOf(presenter).flatMap(({ match, when, certainty = 'proved' }) => {
        const matched = match.exec(ERROR);
        return line && matched && when?.(line, matched, lines) ? `${presenter} ${certainty}` : [];
      }),
    );
    expect(found).toEqual(expected);
  });
});
