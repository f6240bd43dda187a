import { describe, expect, it } from 'vitest';
import type { CauseId, SymptomId } from '../../src/doctor/causes/ids.ts';
import type { Catalogue, Cause, Symptom } from '../../src/doctor/causes/types.ts';
import { diagnose } from '../../src/doctor/diagnose.ts';
import type { Evidence } from '../../src/doctor/evidence.ts';
import { explainText } from '../../src/doctor/explain-text.ts';
import { parsePaste } from '../../src/doctor/log/lines.ts';
import { peer, rejected, status } from './log-samples.ts';

const cause = (id: string, rest: object = {}): Cause => ({
  id: id as CauseId,
  family: 'name',
  title: `title of ${id}`,
  explanation: 'why',
  patterns: [{ match: new RegExp(`\\b${id}\\b`), certainty: 'proved' }],
  instructions: 'Do something about {what}.',
  commands: ['mend {what} {unknown}'],
  ...rest,
});
const symptom = (id: string, candidates: string[], rest: object = {}): Symptom => ({
  id: id as SymptomId,
  example: id,
  meaning: 'something',
  patterns: [{ match: new RegExp(`\\b${id}\\b`), certainty: 'proved', blames: 'unknown' }],
  candidates: candidates as CauseId[],
  decide: [`what decides ${id}`],
  ...rest,
});
const evidence = (text: string): Evidence => ({
  source: 'lines',
  at: 0,
  members: [],
  dials: [],
  lookups: [],
  lines: parsePaste(text),
  gaps: [],
});
const told = (text: string, catalogue: Catalogue) =>
  diagnose(evidence(text), catalogue).findings.map(({ id, certainty, under }) => [
    id,
    certainty,
    ...(under === undefined ? [] : [under]),
  ]);

it('takes the title of what was seen, with its values, in place of the cause’s own', () => {
  const rule = { match: /gone: (?<file>\S+)/, certainty: 'proved', title: '{file} is gone' };
  const causes = [cause('gone', { patterns: [rule] })];
  expect(diagnose(evidence('gone: peer.pem'), { causes, symptoms: [] }).findings[0]?.title).toBe('peer.pem is gone');
});

describe('diagnose with gathered facts', () => {
  const line = (id: string, certainty: 'likely' | 'possible', rest: object = {}) =>
    cause(id, { patterns: [{ match: new RegExp(id), certainty, blames: 'other-end' }], ...rest });
  const fact = cause('fact', {
    patterns: [],
    checks: [() => ({ hosts: ['pi3', '127.0.0.1'], text: 'seen in its file' })],
  });
  const lookalikes = { fact: 'by the file' };
  const causes = [
    fact,
    line('alike', 'likely', { confusedWith: lookalikes }),
    line('other', 'likely'),
    line('guess', 'possible'),
  ];
  const looked = (source: Evidence['source']) =>
    diagnose(
      {
        ...evidence(
          ['alike', 'other', 'guess']
            .map((id) => `{"level":"warn","msg":"rejected connection","remote-addr":"10.0.31.1:1","error":"${id}"}`)
            .join('\n'),
        ),
        source,
        members: [
          { name: 'pi3', addresses: ['10.0.31.1'], settings: [], unknownSettings: [], files: {} },
          { name: 'pi1', addresses: ['10.0.11.1'], settings: [], unknownSettings: [], files: {} },
        ],
      },
      { causes, symptoms: [] },
    ).findings;

  it('drops lookalikes of a proved cause and all possible causes', () => {
    const findings = looked('profile');
    expect(findings.map(({ id }) => id)).toEqual(['fact', 'other']);
    expect(findings[0]?.evidence).toEqual(['seen in its file', expect.stringContaining('alike')]);
  });

  it('rates a cause from a log line as likely next to a proved cause, since it may be outdated', () => {
    const said = line('other', 'likely', { patterns: [{ match: /other/, certainty: 'proved' }] });
    const { findings } = diagnose({ ...evidence('other'), source: 'profile' }, { causes: [said, fact], symptoms: [] });
    expect(findings.map(({ id, certainty }) => [id, certainty])).toEqual([
      ['fact', 'proved'],
      ['other', 'likely'],
    ]);
  });

  it('keeps a cause from a log line proved if it explains the proved cause', () => {
    const reason = line('other', 'likely', {
      patterns: [{ match: /other/, certainty: 'proved' }],
      leadsTo: ['fact'],
    });
    const own = { ...evidence('etcdmain: other'), source: 'profile' as const };
    const { findings } = diagnose(own, { causes: [fact, reason], symptoms: [] });
    expect(findings.map(({ id, certainty, under }) => [id, certainty, under])).toEqual([
      ['other', 'proved', undefined],
      ['fact', 'proved', 'other'],
    ]);
  });

  it('attributes a symptom to the measured cause, not to another one from a log line', () => {
    const refused = symptom('refused', ['other', 'fact'], {
      patterns: [],
      checks: [() => ({ text: 'refused at 10.0.31.1' })],
    });
    const causes = [line('other', 'likely'), fact];
    const { findings } = diagnose({ ...evidence('other'), source: 'profile' }, { causes, symptoms: [refused] });
    expect(findings.find(({ id }) => id === 'fact')?.evidence).toContain('refused at 10.0.31.1');
  });

  it('keeps all causes if there are only log lines', () => {
    expect(looked('lines').map(({ id }) => id)).toEqual(['fact', 'alike', 'other', 'guess']);
  });

  it('reports hosts by member name, never as 127.0.0.1', () => {
    expect(looked('profile').map(({ hosts }) => hosts)).toEqual([['pi3'], ['pi3']]);
  });
});

describe('findings', () => {
  it('list the root cause first, followed by its direct and indirect consequences', () => {
    const causes = [
      cause('late', { leadsTo: [] }),
      cause('middle', { leadsTo: ['late'] }),
      cause('root', { leadsTo: ['middle'] }),
    ];
    expect(told('late\nroot', { causes, symptoms: [] })).toEqual([
      ['root', 'likely'],
      ['late', 'likely', 'root'],
    ]);
  });

  it('are proved only by log lines of etcd itself', () => {
    const causes = [cause('one', { patterns: [{ match: /\bone\b/, certainty: 'proved' }] })];
    for (const [text, certainty] of [
      ['one', 'likely'],
      ['Mar 01 10:00:00 pi1 systemd[1]: etcd.service: one', 'likely'],
      ['Mar 01 10:00:00 pi1 kernel: one', 'likely'],
      ['$ docker run one', 'likely'],
      ['{"level":"info","caller":"etcdmain/etcd.go:73","msg":"Running: ","args":["etcd","--name=one"]}', 'likely'],
      ['{"level":"warn","caller":"rafthttp/stream.go:1","msg":"x","error":"one"}', 'proved'],
      ['2020-03-13 16:19:49.046488 C | etcdmain: one', 'proved'],
      ['Mar 01 10:00:00 pi1 etcd[42]: one', 'proved'],
    ] as const)
      expect(told(text, { causes, symptoms: [] })).toEqual([['one', certainty]]);
  });

  it('are proved only if no other cause explains the same line', () => {
    const says = (id: string, leadsTo: string[] = []) =>
      cause(id, { patterns: [{ match: /one/, certainty: 'proved' }], leadsTo });
    const text = 'etcdmain: one';
    expect(told(text, { causes: [says('a'), says('b')], symptoms: [] })).toEqual([
      ['a', 'likely'],
      ['b', 'likely'],
    ]);
    expect(told(text, { causes: [says('a', ['b']), says('b')], symptoms: [] })).toEqual([
      ['a', 'proved'],
      ['b', 'proved', 'a'],
    ]);
  });

  it('are sorted by certainty', () => {
    const rule = (id: string, certainty?: 'likely' | 'possible') =>
      cause(id, { patterns: [{ match: new RegExp(id), certainty: certainty ?? 'proved' }] });
    expect(
      told('aaa\nbbb\netcdmain: ccc', {
        causes: [rule('aaa', 'possible'), rule('bbb', 'likely'), rule('ccc')],
        symptoms: [],
      }),
    ).toEqual([
      ['ccc', 'proved'],
      ['bbb', 'likely'],
      ['aaa', 'possible'],
    ]);
  });

  it('are not nested if causes lead to each other', () => {
    const causes = [cause('hen', { leadsTo: ['egg'] }), cause('egg', { leadsTo: ['hen'] })];
    expect(told('egg\nhen', { causes, symptoms: [] })).toEqual([
      ['hen', 'likely'],
      ['egg', 'likely'],
    ]);
  });

  it('include explained symptoms as evidence, and list candidates of unexplained ones', () => {
    const catalogue = { causes: [cause('one'), cause('two')], symptoms: [symptom('pain', ['two', 'one'])] };
    expect(diagnose(evidence('one\npain'), catalogue).findings).toMatchObject([
      { id: 'one', evidence: ['one', 'pain'] },
    ]);
    expect(diagnose(evidence('pain'), catalogue).findings).toMatchObject([
      { id: 'two', certainty: 'possible', evidence: ['pain'], decide: ['what decides pain'] },
      { id: 'one', certainty: 'possible' },
    ]);
  });

  it('list candidates of several symptoms first', () => {
    const causes = ['one', 'two', 'three'].map((id) => cause(id));
    const symptoms = [symptom('pain', ['one', 'two']), symptom('ache', ['three', 'two'])];
    expect(told('pain\nache', { causes, symptoms })[0]).toEqual(['two', 'possible']);
  });

  it('ignore vague symptoms if there are others', () => {
    const causes = [cause('one'), cause('two')];
    const symptoms = [symptom('pain', ['one']), symptom('slow', ['two'], { isVague: true })];
    expect(told('slow', { causes, symptoms })).toEqual([['two', 'possible']]);
    expect(told('slow\npain', { causes, symptoms })).toEqual([['one', 'possible']]);
    expect(told('slow\none', { causes, symptoms })).toEqual([['one', 'likely']]);
  });

  it('exclude harmless causes, which explain no symptom', () => {
    const catalogue = {
      causes: [cause('noise', { isHarmless: true }), cause('one')],
      symptoms: [symptom('pain', ['noise', 'one'])],
    };
    const { findings, harmless } = diagnose(evidence('noise\npain'), catalogue);
    expect(harmless.map(({ id }) => id)).toEqual(['noise']);
    expect(findings.map(({ id }) => id)).toContain('one');
  });

  it('insert values, quoted in commands, and placeholders in capitals for unknown values', () => {
    const patterns = [{ match: /one/, certainty: 'proved', values: () => ({ what: `it's; rm -rf /` }) }];
    const [finding] = diagnose(evidence('one'), { causes: [cause('one', { patterns })], symptoms: [] }).findings;
    expect(finding?.fix.words).toEqual([`Do something about it's; rm -rf /.`]);
    expect(finding?.fix.commands).toEqual([`mend 'it'\\''s; rm -rf /' UNKNOWN`]);
  });
});

describe('logs of several members', () => {
  it('explain one member’s "bad certificate" by the other’s error', () => {
    const { findings } = explainText(
      [
        `pi1: ${peer('x509: certificate is valid for 10.1.1.1, not 10.0.0.13')}`,
        `pi3: ${rejected('remote error: tls: bad certificate', 'peer', '10.0.0.11')}`,
        `pi3: ${JSON.stringify({ level: 'warn', msg: 'failed to publish local member to cluster through raft', error: 'etcdserver: request timed out' })}`,
      ].join('\n'),
    ).diagnosis;
    expect(findings.map(({ id }) => id)).toEqual(['peer-san-missing']);
    expect(findings[0]?.evidence.length).toBe(3);
  });

  it('show whose certificate lacks clientAuth', () => {
    const usage = rejected('x509: certificate specifies an incompatible key usage', undefined, '127.0.0.1');
    const gateway =
      'WARNING: 2020/03/13 16:19:49 grpc: addrConn.createTransport failed to connect to {0.0.0.0:4001 0  <nil>}. Err :connection error: desc = "transport: authentication handshake failed: remote error: tls: bad certificate". Reconnecting...';
    const first = (text: string) => explainText(text).diagnosis.findings[0];
    expect(first(`${usage}\n${gateway}`)).toMatchObject({ id: 'server-without-client-auth', certainty: 'proved' });
    expect(first(`pi1: ${usage}\npi3: ${peer('remote error: tls: bad certificate')}`)?.id).toBe(
      'peer-without-client-auth',
    );
    expect(first(`${usage}\n${status('remote error: tls: bad certificate')}`)?.id).toBe('client-without-client-auth');
    expect(first(usage)).toMatchObject({ id: 'server-without-client-auth', certainty: 'possible' });
  });

  it('explain refused connections by the member that does not start', () => {
    const { findings } = explainText(
      [
        `pi1: ${peer('dial tcp 10.0.0.13:2380: connect: connection refused')}`,
        'pi3: {"level":"fatal","msg":"listener failed","error":"tls: private key does not match public key"}',
        'https://10.0.0.13:2379 is unhealthy: failed to commit proposal: context deadline exceeded',
      ].join('\n'),
    ).diagnosis;
    expect(findings.map(({ id, certainty }) => [id, certainty])).toEqual([['key-mismatch', 'likely']]);
    expect(findings[0]?.hosts).toEqual(['pi3']);
  });

  it('never suggest the temporary port of a client in a command', () => {
    const { findings } = explainText(
      'pi3: {"level":"warn","msg":"rejected connection on peer endpoint","remote-addr":"10.0.0.11:46240","error":"tls: no cipher suite supported by both client and server"}',
    ).diagnosis;
    expect(findings[0]?.id).toBe('no-common-version');
    expect(findings[0]?.fix.commands.join()).toContain('TARGET');
  });
});
