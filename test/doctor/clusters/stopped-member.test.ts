import { expect, it } from 'vitest';
import { CATALOGUE } from '../../../src/doctor/catalogue.ts';
import { diagnose } from '../../../src/doctor/diagnose.ts';
import { explainText } from '../../../src/doctor/explain-text.ts';
import { parsePaste } from '../../../src/doctor/log/lines.ts';
import { inspect } from '../repair/plans.ts';
import { printAnswer } from '../short-answer.ts';
import { broken, down, redial, set } from './break.ts';
import { TO_PI2 } from './changes.ts';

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

it('puts a member’s crash before a timeout that another member logged earlier', async () => {
  const timeout = `{"level":"warn","caller":"rafthttp/probing_status.go:68","msg":"prober detected unhealthy status","error":"net/http: TLS handshake timeout"}`;
  const crash = [
    'unexpected fault address 0x7f766b602000',
    'fatal error: fault',
    '[signal SIGBUS: bus error code=0x2 addr=0x7f766b602000 pc=0xa423e0]',
    'go.etcd.io/bbolt.(*DB).freepages(0xc000132248)',
  ].join('\n');
  const evidence = await broken(({ evidence, pi2 }) => {
    down(evidence, pi2, 2);
    evidence.lines.push(...parsePaste(timeout, { host: 'pi1', program: 'etcd' }));
    evidence.lines.push(...parsePaste(crash, { host: 'pi2', program: 'etcd' }));
  });
  const ids = diagnose(evidence, CATALOGUE).findings.map(({ id }) => id);
  expect(ids).toContain('silent-port');
  expect(ids[0]).toBe('database-damaged');
});

it.each([
  ['activating (start)', false],
  ['activating (start-pre)', false],
  ['inactive (dead)', true],
])('blames the silent client port of a member that was %s: %s', async (said, isBlamed) => {
  const evidence = await broken(({ evidence, pi2 }) => {
    down(evidence, pi2);
    pi2.notRunning = { manager: 'systemd: etcd.service', said };
    redial(evidence, TO_PI2, { stage: 'tls', plain: 'silent', code: 'ETIMEDOUT' });
  });
  expect(diagnose(evidence, CATALOGUE).findings.some(({ id }) => id === 'silent-port')).toBe(isBlamed);
});

const serves = (time: string) =>
  `Jan 01 ${time} pi1 etcd[6]: {"level":"info","ts":"2027-01-01T${time}Z","msg":"ready to serve client requests"}`;
const EXPIRED = `Jan 04 10:00:00 pi1 etcd[6]: {"level":"warn","ts":"2027-01-04T10:00:00Z","msg":"rejected connection","remote-addr":"10.0.0.2:4000","error":"x509: certificate has expired or is not yet valid: current time 2027-01-04T10:00:00Z is after 2027-01-03T10:00:00Z"}`;
const explain = (text: string) =>
  explainText(text, { now: Date.parse('2027-01-05') }).diagnosis.findings.map(({ id }) => id);

it.each([
  ['03:00:09', false],
  ['02:59:09', true],
])('with a start at %s, puts a crash at 03:00 before a later fault: %s', (time, isFirst) => {
  const crash = 'Jan 01 03:00:00 pi1 etcd[5]: fatal error: runtime: out of memory';
  const ids = explain([...[crash, serves(time)].sort(), EXPIRED].join('\n'));
  expect(ids.toSorted()).toEqual(['certificate-expired', 'out-of-memory']);
  expect(ids[0] === 'out-of-memory').toBe(isFirst);
});

it('puts a crash first if it came again after a start', () => {
  const crash = 'pi1 etcd[5]: fatal error: runtime: out of memory';
  const text = [`Jan 01 03:00:00 ${crash}`, serves('03:00:09'), EXPIRED, `Jan 04 11:00:00 ${crash}`].join('\n');
  expect(explain(text)).toEqual(['out-of-memory', 'certificate-expired']);
});

it.each([0, 5000])('puts a later fault before crashes that have ended, in a log with %i more rows', (count) => {
  const crashes = ['03:00:00', '03:00:20'].map(
    (time) => `Jan 01 ${time} pi1 etcd[5]: fatal error: runtime: out of memory`,
  );
  const text = [...crashes, serves('03:05:09'), ...Array(count + 1).fill(EXPIRED)].join('\n');
  expect(explain(text)).toEqual(['certificate-expired', 'out-of-memory']);
});

const OUT_OF_MEMORY = 'Jan 01 03:00:00 pi1 etcd[5]: fatal error: runtime: out of memory';

it('puts a later fault before a crash between two starts', () => {
  const text = [serves('02:00:09'), OUT_OF_MEMORY, serves('03:05:09'), EXPIRED].join('\n');
  expect(explain(text)).toEqual(['certificate-expired', 'out-of-memory']);
});

it('puts a crash first if only another host served after it', () => {
  const otherLog = [serves('03:05:09'), EXPIRED].map((line) => line.replace(' pi1 ', ' pi2 '));
  expect(explain([OUT_OF_MEMORY, ...otherLog].join('\n'))).toEqual(['out-of-memory', 'certificate-expired']);
});

it('puts a later fault before an ended crash in a log that has the newest line first', () => {
  const text = [EXPIRED, serves('03:05:09'), STARTS, OUT_OF_MEMORY].join('\n');
  expect(explain(text)).toEqual(['certificate-expired', 'out-of-memory']);
});

const STARTS = serves('03:05:00').replace('ready to serve client requests', 'starting an etcd server');
const PANIC =
  'Jan 01 03:00:00 pi1 etcd[5]: panic: freepages: failed to get all reachable pages (page 5: multiple references)';

it.each([
  ['out-of-memory', [OUT_OF_MEMORY, serves('03:00:09'), OUT_OF_MEMORY, STARTS, serves('03:05:09'), EXPIRED]],
  ['out-of-memory', [STARTS, serves('03:05:09'), EXPIRED, OUT_OF_MEMORY.replace('Jan 01', 'Jan 05')]],
  ['certificate-expired', [PANIC, PANIC, STARTS, serves('03:05:09'), EXPIRED]],
  ['database-damaged', [STARTS, serves('03:05:09'), EXPIRED, PANIC.replace('Jan 01', 'Jan 05')]],
])('puts %s first whichever way the log is sorted (%#)', (id, rows) => {
  for (const sorted of [rows, rows.toReversed()]) {
    const ids = explain(sorted.join('\n'));
    expect(ids.length).toBeGreaterThan(1);
    expect(ids[0]).toBe(id);
  }
});

it('puts a member’s panic first although another member in the same paste serves', () => {
  const panics = ['00', '03'].map(
    (second) =>
      `{"level":"panic","ts":"2027-01-01T03:00:${second}Z","msg":"failed to recover v3 backend from snapshot","error":"failed to find database snapshot file (snap: snapshot file doesn't exist)"}`,
  );
  const otherLog = [serves('03:00:09'), EXPIRED].map((line) => line.slice(line.indexOf('{')));
  const ids = explain(['$ docker logs etcd1', ...panics, '$ docker logs etcd2', ...otherLog].join('\n'));
  expect(ids).toEqual(['database-damaged', 'certificate-expired']);
});

it.each([
  ['4001', ['"4001:4001"']],
  ['4001', ['127.0.0.1:2379:4001']],
  ['2379', ['4001:4001', '2379:2379']],
  ['2379', ['4001:2379']],
])('advises listening on %s in a Compose service with the ports %j', (port, ports) => {
  const service = `services:\n  etcd:\n    image: quay.io/coreos/etcd\n    ports:\n${ports.map((each) => `      - ${each}\n`).join('')}`;
  const [finding] = explainText(`${service}curl: (56) Recv failure: Connection reset by peer`).diagnosis.findings;
  expect(finding?.id).toBe('listens-elsewhere');
  expect(finding?.fix.words.join(' ')).toContain(`0.0.0.0:${port}`);
});

it.each([
  [undefined, true],
  [1, false],
])('for a hand-built member that ended with the code %s, advises just a start: %s', async (exitCode, isAdvised) => {
  const inspection = await inspect(({ evidence, pi2 }) => down(evidence, pi2, exitCode));
  expect(inspection.diagnosis.findings[0]?.id).toBe('member-down');
  expect(printAnswer(inspection).includes('sudo systemctl start etcd')).toBe(isAdvised);
});

it.each([
  ['unseen', undefined, false],
  ['unseen', undefined, true],
  ['down', true, false],
] as const)(
  'with only a crashed member’s login, and the others %s, claims a lost quorum: %s; another login failed: %s',
  async (state, isClaimed, hasFailedLogin) => {
    const { diagnosis } = await inspect(({ evidence, pi1 }) => {
      down(evidence, pi1, 1);
      delete pi1.memberList;
      evidence.members = [pi1];
      const unread = { settings: [], unknownSettings: [], addresses: [], files: {} };
      if (hasFailedLogin) evidence.members.push({ name: 'pi2', sshError: 'authentication', ...unread });
      evidence.dials = evidence.dials.filter(({ to }) => to === 'pi1');
      evidence.otherMembers = ['pi2', 'pi3'].map((name) => ({ name, state, isListening: false }));
    });
    const finding = diagnosis.findings.find(({ id }) => id === 'member-down') ?? expect.fail();
    expect(finding.fix.withoutQuorum).toBe(isClaimed);
  },
);

it.each([true, false])(
  'advises a start that does not wait if another member is down too; with its login: %s',
  async (hasLogin) => {
    const inspection = await inspect(({ evidence, pi2, pi3 }) => {
      down(evidence, pi2);
      if (hasLogin) down(evidence, pi3);
      else evidence.otherMembers = [{ name: 'pi4', state: 'down', isListening: false, said: 'It is down.' }];
    });
    expect(inspection.diagnosis.findings[0]?.id).toBe('member-down');
    expect(printAnswer(inspection)).not.toContain('sudo systemctl start etcd');
    expect(printAnswer(inspection)).toContain('sudo systemctl start --no-block etcd');
  },
);

it.each([
  ['serving', true],
  ['unreachable', false],
] as const)('if a member without a login is %s, advises just a start: %s', async (state, isAdvised) => {
  const { diagnosis } = await inspect(({ evidence, pi2 }) => {
    down(evidence, pi2);
    evidence.otherMembers = [{ name: 'pi4', state, isListening: isAdvised }];
  });
  const finding = diagnosis.findings.find(({ id }) => id === 'member-down') ?? expect.fail();
  expect(finding.fix.commands.some((each) => each.includes('systemctl start etcd'))).toBe(isAdvised);
});

it.each([
  ['default', 'service-environment'],
  ['flag', 'apparmor-denied'],
] as const)('with one login, no settings file and a data directory from a %s, blames %s', async (kind, id) => {
  const evidence = await broken(({ evidence, pi2 }) => {
    down(evidence, pi2);
    pi2.notRunning = { manager: 'systemd', said: 'activating (auto-restart) resources' };
    pi2.directives = Object.entries({ ProtectSystem: 'strict', EnvironmentFile: '/etc/etcd/etcd.conf' }).map(
      ([key, value]) => ({ key, value, from: '/etc/systemd/system/etcd.service:9' }),
    );
    pi2.settings = [];
    set(pi2, 'listen-peer-urls', 'http://localhost:2380', { kind: 'default' });
    set(pi2, 'data-dir', '/default.etcd', { kind });
    pi2.dataDir = { path: '/default.etcd', exists: false, hasWal: false };
    evidence.members = [pi2];
    evidence.dials = evidence.dials.filter(({ to }) => to === 'pi2');
  });
  expect(diagnose(evidence, CATALOGUE).findings[0]?.id).toBe(id);
});
