/** What does not explain a member that was stopped or does not start. */
import { describe, expect, it } from 'vitest';
import { CATALOGUE } from '../../../src/doctor/catalogue.ts';
import { diagnose } from '../../../src/doctor/diagnose.ts';
import { parsePaste } from '../../../src/doctor/log/lines.ts';
import type { Directive } from '../../../src/hosts/discovery/types.ts';
import { type Break, broken, down, set, withFacts } from './break.ts';

type Row = [title: string, change: Break];

const said = (key: string, value: string): Directive => ({ key, value, from: '/etc/systemd/system/etcd.service:9' });
const limited =
  (...directives: Directive[]): Break =>
  ({ pi2 }) => {
    pi2.directives = directives;
  };

/** pi2 does not start, and this is not why. */
const STOPPED: Row[] = [
  ['a limit of files that suffices', limited(said('LimitNOFILE', '151:200'))],
  [
    'a strict unit that may write the data',
    limited(said('ProtectSystem', 'strict'), said('ReadWritePaths', '/var/lib/etcd')),
  ],
  [
    'paths that another service may not see',
    limited(said('InaccessiblePaths', '/srv -/home'), said('ReadOnlyPaths', '/usr')),
  ],
  [
    'a network that is not private',
    limited(said('PrivateNetwork', 'no'), said('RestrictAddressFamilies', 'AF_UNIX AF_INET AF_INET6')),
  ],
  ['listening on all addresses', ({ pi2 }) => set(pi2, 'listen-peer-urls', 'https://0.0.0.0:2380')],
  [
    'a low port of a service that runs as root',
    ({ pi2 }) => {
      Object.assign(pi2.notRunning ?? {}, { user: 'root' });
      set(pi2, 'listen-metrics-urls', 'http://127.0.0.1:381');
    },
  ],
  [
    'the lowest port that any user may open',
    ({ pi2 }) => {
      Object.assign(pi2.notRunning ?? {}, { user: 'etcd' });
      set(pi2, 'listen-metrics-urls', 'http://127.0.0.1:1024');
    },
  ],
  [
    'a program with the same port at another address',
    ({ pi2 }) => withFacts(pi2, { listeners: [{ port: 2380, address: '10.0.99.1', process: 'etcd', pid: 77 }] }),
  ],
  [
    'a flag and a variable, which etcd 3.3 allows',
    ({ pi1, pi2, pi3 }) => {
      for (const { process } of [pi1, pi3]) Object.assign(process ?? {}, { version: '3.4.37' });
      withFacts(pi2, { etcd: { path: '/usr/bin/etcd', version: '3.3.25' } });
      set(pi2, 'name', 'pi2', {
        kind: 'flag',
        hidden: [{ value: 'pi2', from: '/etc/default/etcd:1', kind: 'environment' }],
      });
    },
  ],
  [
    'a running member of that host with data of its own',
    ({ pi1, pi2 }) => {
      pi1.host = pi2.host ?? '';
      Object.assign(pi1.dataDir ?? {}, { path: '/var/lib/etcd-1' });
    },
  ],
];

describe('the doctor does not explain a stopped member by', () => {
  const stopped = async (change: Break = () => {}) => {
    const evidence = await broken(async (bench) => {
      down(bench.evidence, bench.pi2, 1);
      await change(bench);
    });
    return diagnose(evidence, CATALOGUE).findings.map(({ id }) => id);
  };
  it.each(STOPPED)('%s', async (_title, change) => {
    expect(await stopped(change)).toEqual(await stopped());
  });
});

it.each([
  ['flag-value', 'invalid value "5s" for flag -election-timeout: parse error'],
  ['flag-value', 'invalid boolean value "yes" for -client-cert-auth: parse error'],
  ['unknown-flag', 'flag provided but not defined: -peer-cert'],
  [
    'unknown-flag',
    `{"level":"warn","ts":"2026-03-01T10:00:00Z","caller":"etcdmain/etcd.go:75","msg":"failed to verify flags","error":"'true' is not a valid flag"}`,
  ],
])('a member’s own reason for stopping outranks what its settings suggest: %s', async (id, said) => {
  const evidence = await broken(({ evidence, pi2 }) => {
    down(evidence, pi2, 2);
    set(pi2, 'peer-key-file', '');
    evidence.lines.push(...parsePaste(said, { host: 'pi2', program: 'etcd' }));
  });
  const { findings } = diagnose(evidence, CATALOGUE);
  expect(findings[0]).toMatchObject({ id, certainty: 'proved' });
  expect(findings.map((each) => each.id)).toContain('key-pair-incomplete');
});
