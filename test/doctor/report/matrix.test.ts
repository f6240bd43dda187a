import { describe, expect, it } from 'vitest';
import { withLanguage } from '../../../src/base/language.ts';
import { CATALOGUE } from '../../../src/doctor/catalogue.ts';
import type { DialEvidence, Evidence } from '../../../src/doctor/evidence.ts';
import { buildMatrices, countFailures, type Matrix } from '../../../src/doctor/report/matrix.ts';
import type { Finding } from '../../../src/doctor/types.ts';
import { OID } from '../../../src/pki/oids.ts';
import type { CertificateInfo } from '../../../src/pki/types.ts';
import { type Break, broken, redial, replaceCertificate } from '../clusters/break.ts';
import { equip, NOW } from '../clusters/healthy.ts';

const LEAF = { dnsNames: [], ipAddresses: ['10.0.0.1'] } as unknown as CertificateInfo;
const dial = (from: string, to: string, more: Partial<DialEvidence> = {}): DialEvidence => ({
  from,
  to,
  port: 'client',
  url: 'https://10.0.0.1:2379',
  certificate: 'client',
  stage: 'ok',
  chain: [LEAF],
  ...more,
});
const evidence = (dials: DialEvidence[], names = ['pi1', 'pi2', 'pi3']): Evidence => ({
  source: 'profile',
  at: 0,
  members: names.map((name) => ({ name, settings: [], unknownSettings: [], files: {}, addresses: [] })),
  dials,
  lookups: [],
  lines: [],
  gaps: [],
});
const finding = (id: string, hosts: string[], certainty: Finding['certainty'] = 'proved'): Finding => ({
  id,
  title: '',
  certainty,
  hosts,
  evidence: [],
  explanation: '',
  fix: { words: [], commands: [] },
});
const only = (matrices: Matrix[]): Matrix => {
  expect(matrices).toHaveLength(1);
  return matrices[0] as Matrix;
};
const wordOf = (dials: DialEvidence[], findings: Finding[] = []): string | undefined => {
  const cell = only(buildMatrices(evidence(dials), findings, CATALOGUE)).cells[0]?.[0];
  return cell?.state === 'failed' ? cell.word : cell?.state;
};

describe('the text in a cell', () => {
  it.each<[what: string, dial: Partial<DialEvidence>, word: string]>([
    ['a successful connection', {}, 'ok'],
    ['an unknown host name', { stage: 'dns', chain: [] }, 'no such host'],
    ['a refused connection', { stage: 'tcp', code: 'ECONNREFUSED', chain: [] }, 'refused'],
    ['a timeout', { stage: 'tcp', code: 'ETIMEDOUT', chain: [] }, 'no response'],
    ['a missing route', { stage: 'tcp', code: 'EHOSTUNREACH', chain: [] }, 'no route'],
    ['an https URL for a plain http port', { stage: 'plain', plain: 'http', code: 'NOT_TLS', chain: [] }, 'plain http'],
    ['a missing client certificate with TLS 1.3', { stage: 'after-handshake', alert: 116 }, 'certificate'],
    ['a server that does not know the CA', { stage: 'tls', alert: 48 }, 'CA'],
    ['a client that does not know the CA', { stage: 'tls', code: 'UNABLE_TO_VERIFY_LEAF_SIGNATURE' }, 'CA'],
    ['an alert without a short name', { stage: 'tls', alert: 110 }, 'alert 110'],
    ['an HTTP error', { stage: 'http', httpStatus: 400 }, 'http 400'],
    ['an HTTP answer that is no error', { stage: 'http', httpStatus: 399 }, 'ok'],
    ['a forwarding that SSH forbids', { stage: 'tcp', code: 'administratively prohibited' }, 'not allowed'],
    ['a failed handshake with a port that answers http', { stage: 'tls', plain: 'http' }, 'plain http'],
    ['a port of another protocol', { stage: 'plain', plain: 'other' }, 'no TLS'],
    ['an http URL for a TLS port', { stage: 'http', plain: 'tls', url: 'http://10.0.0.1:2379' }, 'uses TLS'],
    ['a certificate for another name', { stage: 'tls', plain: 'tls', code: 'ERR_TLS_CERT_ALTNAME_INVALID' }, 'name'],
    ['a version that is too old', { stage: 'tls', code: 'ERR_SSL_UNSUPPORTED_PROTOCOL' }, 'protocol'],
    ['a port that says nothing', { stage: 'tls', plain: 'silent' }, 'silent'],
    ['a handshake that times out', { stage: 'tls', code: 'ETIMEDOUT' }, 'silent'],
    ['a handshake that is cut off', { stage: 'tls', code: 'ECONNRESET' }, 'no TLS'],
  ])('describes %s', (_what, more, word) => {
    expect(wordOf([dial('controller', 'pi1', more)])).toBe(word);
  });

  it('comes from a proved cause rather than an alert, for its port and host only', () => {
    const refused = { stage: 'tls', alert: 42 } as const;
    expect(wordOf([dial('controller', 'pi1', refused)], [finding('server-san-missing', ['pi1'])])).toBe('name');
    expect(wordOf([dial('controller', 'pi1', refused)], [finding('server-san-missing', ['pi2'])])).toBe('certificate');
    expect(wordOf([dial('controller', 'pi1', refused)], [finding('server-san-missing', ['pi1'], 'possible')])).toBe(
      'certificate',
    );
    expect(wordOf([dial('controller', 'pi1')], [finding('peer-san-missing', ['pi1'])])).toBe('ok');
  });

  it.each<[id: string, dial: Partial<DialEvidence>, word: string]>([
    ['certificate-expired', { stage: 'tls', alert: 42 }, 'expired'],
    ['clock-wrong', { stage: 'tls', alert: 42 }, 'not yet valid'],
    ['tls-to-http-port', { stage: 'tls', alert: 42 }, 'plain http'],
    ['disk-full', { stage: 'tls', alert: 42 }, 'certificate'],
    ['certificate-expired', {}, 'ok'],
    ['certificate-expired', { stage: 'tls', plain: 'silent' }, 'silent'],
  ])('with %s, which may be of either port, and %j is "%s"', (id, more, word) => {
    expect(wordOf([dial('controller', 'pi1', more)], [finding(id, ['pi1'])])).toBe(word);
  });

  it('stays "refused" for a closed port, whatever the findings', () => {
    const closed = dial('controller', 'pi1', { stage: 'tcp', code: 'ECONNREFUSED', chain: [] });
    expect(wordOf([closed], [finding('server-san-missing', ['pi1'])])).toBe('refused');
  });
});

describe('rows and columns', () => {
  const all = ['pi1', 'pi2', 'pi3'];
  const peers = all.flatMap((from) =>
    all.filter((to) => to !== from).map((to) => dial(from, to, { port: 'peer', stage: 'tls', alert: 42 })),
  );

  it('count a peer port’s rejection of the client certificate as correct', () => {
    const matrix = only(buildMatrices(evidence(peers), [], CATALOGUE));
    expect([matrix.port, matrix.from, matrix.to]).toEqual(['peer', all, all]);
    expect(matrix.cells.map((row) => row.map(({ state }) => state))).toEqual([
      ['self', 'ok', 'ok'],
      ['ok', 'self', 'ok'],
      ['ok', 'ok', 'self'],
    ]);
  });

  it('show a faulty peer certificate in the member’s column', () => {
    const matrices = buildMatrices(evidence(peers), [finding('peer-san-missing', ['pi3'])], CATALOGUE);
    expect(only(matrices).cells.map((row) => row.map(({ word }) => word))).toEqual([
      ['', '', 'name'],
      ['', '', 'name'],
      ['', '', ''],
    ]);
    expect(countFailures(matrices)).toBe(2);
  });

  it('end with this computer, which is listed for peer ports only if no member could dial', () => {
    const mixed = [
      dial('controller', 'pi1'),
      dial('pi2', 'pi1'),
      ...peers,
      dial('controller', 'pi1', { port: 'peer' }),
    ];
    const [peer, client] = buildMatrices(evidence(mixed), [], CATALOGUE);
    expect(client?.from).toEqual(['pi2', 'this computer']);
    expect(peer?.from).toEqual(all);
    expect(only(buildMatrices(evidence([dial('controller', 'pi1', { port: 'peer' })]), [], CATALOGUE)).from).toEqual([
      'this computer',
    ]);
  });

  it('mark missing connections as unchecked, and are omitted if there is none at all', () => {
    const some = buildMatrices(evidence([dial('pi1', 'pi2'), dial('pi2', 'pi3')]), [], CATALOGUE);
    expect(only(some).cells[0]?.map(({ state }) => state)).toEqual(['ok', 'unchecked']);
    expect(buildMatrices(evidence([]), [], CATALOGUE)).toEqual([]);
  });
});

describe('certificates that are verified without a connection', () => {
  const write = ({ port, from, cells }: Matrix): string[] =>
    cells.map((row, index) => `${port} ${from[index]}: ${row.map(({ state, word }) => word || state).join(', ')}`);
  const WELL = [
    'peer pi1: self, ok, ok',
    'peer pi2: ok, self, ok',
    'peer pi3: ok, ok, self',
    'client this computer: ok, ok, ok',
  ];
  const withoutDialsOfPi1: Break = ({ evidence: all }) => {
    all.dials = all.dials.filter(({ from }) => from !== 'pi1');
  };

  it.each<[what: string, change: Break, rows: string[]]>([
    ['valid ones stand in for a missing connection', withoutDialsOfPi1, []],
    [
      'but not for a port that others fail to reach',
      (bench) => {
        withoutDialsOfPi1(bench);
        redial(bench.evidence, { from: 'pi3', to: 'pi2' }, { stage: 'tcp', code: 'ECONNREFUSED' });
      },
      ['peer pi1: self, not checked, ok', 'peer pi3: ok, refused, self'],
    ],
    [
      'a peer certificate for servers only fails in its row',
      async ({ evidence: all, pi2, issue }) =>
        replaceCertificate(all, pi2, 'peer', await issue({ ips: ['10.0.20.12'], usages: [OID.serverAuth] })),
      ['peer pi2: usage, self, usage'],
    ],
    [
      'a server certificate for another address fails in its column',
      async ({ evidence: all, pi2, issue }) =>
        replaceCertificate(all, pi2, 'server', await issue({ ips: ['10.0.20.9'] })),
      ['client this computer: ok, name, ok'],
    ],
    [
      'an expired client certificate fails at each member',
      async ({ evidence: all, issue }) => equip(all, { leaf: await issue({ notAfter: NOW - 60_000 }) }),
      ['client this computer: expired, expired, expired'],
    ],
  ])('%s', async (_what, change, rows) => {
    const all = buildMatrices(await broken(change), [], CATALOGUE).flatMap(write);
    expect(all.filter((row, index) => row !== WELL[index])).toEqual(rows);
    expect(all).toHaveLength(WELL.length);
  });
});

it('a silent port is not blamed on a certificate in another language', () => {
  const dials = [dial('controller', 'pi1', { stage: 'tls', plain: 'silent' })];
  const findings = [finding('certificate-expired', ['pi1'])];
  expect(withLanguage('fr', { silent: 'muet' }, () => wordOf(dials, findings))).toBe('muet');
});
