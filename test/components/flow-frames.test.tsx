/** Whole frames on the way through a screen, key by key. After a change: npx vitest run test/components/flow-frames.test.tsx -u */
import { beforeAll, expect, test, vi } from 'vitest';
import type { DoctorReport } from '../../components/doctor-services.ts';
import { PromptQueue } from '../../components/prompt-queue.ts';
import { Doctor, type DoctorProps } from '../../components/screens/doctor.tsx';
import { PromptScreen } from '../../components/screens/prompt-screen.tsx';
import type { AppServices } from '../../components/services.ts';
import { WizardError } from '../../src/base/errors.ts';
import { stop, warn } from '../../src/plan/finding.ts';
import type { Plan } from '../../src/plan/types.ts';
import type { WizardDraft } from '../../src/wizard/types.ts';
import { SITUATIONS } from '../plan/situations.ts';
import { fakeDoctor, fakeReport } from '../terminal/fixtures/doctor.ts';
import { fakeServices } from '../terminal/fixtures/services.ts';
import { toEntry } from './cluster-page.ts';
import { type Drawing, draw, drawApp, KEY, readFrame } from './draw.tsx';
import { at, HOSTS, host } from './wizard-at-hosts.tsx';

beforeAll(async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: Date.UTC(2026, 10, 21, 14, 2, 31) });
  // Loaded on first use, which takes longer than a frame.
  await import('../../src/plan/render.ts');
  return () => vi.useRealTimers();
});

/** Name of a step and its keys; with a third value, the frame has to show it. */
type Step = readonly [name: string, keys: readonly string[], shows?: string];

const doctor = (props: Partial<DoctorProps> = {}, services: Partial<AppServices['doctor']> = {}): Drawing =>
  draw(
    <Doctor
      services={fakeDoctor(services)}
      prompts={new PromptQueue()}
      listProfiles={async () => [{ name: 'homelab', hosts: 3, topology: 'external' }]}
      start={{ at: 'choose' }}
      onFix={() => {}}
      onPage={() => {}}
      onBack={() => {}}
      {...props}
    />,
  );
const report = (more: Partial<DoctorReport>, props: Partial<DoctorProps> = {}) =>
  doctor(
    { start: { at: 'look', target: { profile: 'homelab' } }, ...props },
    { diagnose: async () => fakeReport(more) },
  );
const [finding] = fakeReport().findings;
if (finding === undefined) throw new Error('a report has a finding');
const possible = { ...finding, certainty: 'possible' } as const;

const paste = (text: string) => `\x1b[200~${text}\x1b[201~`;
const IMPORTABLE = {
  hosts: [
    { from: '~/.ssh/config', through: 'bastion', host: host('attic', '10.0.41.1', { ssh: { user: 'pi' } }) },
    { from: 'known_hosts', host: host('', '10.0.51.1', { ssh: {}, dnsNames: ['cellar.home'] }) },
  ],
  warnings: ['2 entries of known_hosts are hashed: nobody can read which hosts they are.'],
};
const ZONED = [
  host('pi1', '10.0.11.3', { zone: 'az1' }),
  host('a-host-with-a-long-name', '10.0.21.2', { zone: 'az1' }),
  host('pi3', '10.0.31.9', { zone: 'az2', dnsNames: ['pi3.home'] }),
];
const FURTHER = {
  '10.0.21.2': [
    { address: '10.0.21.2', interface: 'eth0' },
    { address: '192.168.1.7', interface: 'wlan0' },
    { address: '192.168.2.7', interface: 'eth1' },
  ],
};

const EXISTING_CA = { caSource: 'existing', caFile: '~/ca/int.crt', caSigner: 'key', caUse: 'named' };
const CHECKED = [
  { state: 'ok' as const, text: 'The CA is valid for 4 years.', next: [] },
  {
    state: 'warn' as const,
    text: 'Its key has no passphrase.',
    next: ['openssl ec -aes256 -in int.key -out int.enc.key'],
  },
  { state: 'failed' as const, text: 'It may not sign certificates.', next: ['openssl x509 -noout -text -in int.crt'] },
];

const UNFINISHED: WizardDraft = {
  version: 1,
  current: 'topology',
  answers: { name: 'lab', hosts: HOSTS },
  answered: ['name', 'hosts'],
  typed: {},
};

type Flow = readonly [open: () => Drawing, steps: readonly Step[]];

/** Pictures and details are shown as far as there is room. */
const openTopology = (columns: number, rows: number): Flow => [
  () => at('topology', HOSTS, {}, { columns, rows }),
  [
    ['open', [], 'Topology'],
    ['the other choice', [KEY.down]],
    ['with the reason', ['w']],
  ],
];

const HOMELAB = { name: 'homelab', hosts: 3, topology: 'external' };
const showPlan = (situation: string, shows: string, more: Partial<Plan> = {}): Flow => [
  () => {
    const plan = SITUATIONS[situation]?.();
    if (plan === undefined) throw new Error(`there is no situation "${situation}"`);
    return draw(<PromptScreen prompt={{ kind: 'plan', plan: { ...plan, ...more }, changed: false, answer() {} }} />);
  },
  [
    ['open', [], shows],
    ['details', [KEY.enter]],
  ],
];

const FLOWS: Readonly<Record<string, Flow>> = {
  'topology-60x20': openTopology(60, 20),
  'topology-80x24': openTopology(80, 24),
  'topology-120x40': openTopology(120, 40),
  adopt: [
    () => drawApp(fakeServices({ pace: 1 })),
    [
      ['open', [KEY.up, KEY.enter], 'Host'],
      ['without a host', [KEY.enter, KEY.enter]],
      ['typed', ['pi@10.0.11.1']],
      ['next field', [KEY.enter]],
      ['read', [KEY.enter], 'save it'],
      ['without a name', [KEY.clear]],
    ],
  ],
  'adopt-fails': [
    // Long enough for the screen that is shown meanwhile.
    () => drawApp(fakeServices({ pace: 60 })),
    [['the reason', [KEY.up, KEY.enter, 'pi@10.0.11.9', KEY.enter, KEY.enter], 'No etcd runs']],
  ],
  'clusters-that-cannot-be-read': [
    () => {
      const listProfiles = async () => {
        throw new WizardError('bad-input', 'Their folder belongs to root.');
      };
      return drawApp({ ...fakeServices({ pace: 1 }), listProfiles });
    },
    [['home', [], 'root']],
  ],
  'hand-off-in-a-narrow-window': [
    () => drawApp(fakeServices({ pace: 1, profiles: [HOMELAB] }), {}, { columns: 60, rows: 30 }),
    [
      ['etcdctl', ['p', KEY.enter], 'Checked'],
      ['to the right', ['\x1b[C', '\x1b[C', '\x1b[C', '\x1b[C', '\x1b[C', '\x1b[C']],
      ['back to the left', ['\x1b[D', '\x1b[D', '\x1b[D', '\x1b[D', '\x1b[D', '\x1b[D', '\x1b[D']],
      ['another program', [KEY.escape, KEY.down, KEY.enter], '# kubeadm v1beta4'],
      ['its next form', [KEY.tab], '# kubeadm v1beta3'],
      ['its last form', ['\x1b[Z', '\x1b[Z'], '# kubeadm apiserver'],
    ],
  ],
  'keys-of-a-snapshot': [
    () => drawApp(fakeServices({ pace: 1, profiles: [HOMELAB] })),
    [
      ['snapshots', ['o', ...toEntry('backups'), KEY.down, KEY.down, KEY.enter], '❯ 2026-12-20'],
      ['all keys', [KEY.tab], 'deleted here'],
      ['one marked', [KEY.down, KEY.down, ' ']],
      ['a folder', [KEY.up, KEY.enter]],
      ['not marked any more', [KEY.escape, KEY.down, ' ']],
    ],
  ],
  'plan-of-a-running-cluster': showPlan('a name more', 'Press y'),
  'plan-of-an-end': showPlan('an end', 'Press y'),
  'plan-that-is-blocked': showPlan('a member that is down', 'fixed first', {
    findings: [stop('full', ['pi1'], { what: 'The disk is full.', why: 'Nothing can be written.' })],
  }),
  'plan-with-accepted-warnings': showPlan('a restart', 'Press y', {
    findings: [{ ...warn('old', ['pi1'], { what: 'It is old.', why: 'Since long.' }), isAccepted: true }],
  }),
  'doctor-start': [
    () => doctor(),
    [
      ['open', [], 'homelab'],
      ['paste', [KEY.enter]],
      ['one line', ['deadline exceeded']],
      ['many lines', [paste(Array.from({ length: 9 }, (_, row) => `line ${row}`).join('\n'))]],
      ['symptoms', [KEY.escape, KEY.down, KEY.down, KEY.enter]],
      ['endpoints', [KEY.escape, KEY.down, KEY.down, KEY.down, KEY.enter]],
      ['without an endpoint', ['\x07']],
      ['last field', [KEY.down, KEY.down, KEY.down, KEY.down]],
    ],
  ],
  'doctor-report': [
    () => report({ fix: { profile: 'homelab' } }),
    [
      ['open', [], '✗ A peer'],
      ['all evidence', ['e']],
      ['commands', ['c']],
    ],
  ],
  'doctor-report-of-two-causes': [
    () => report({ findings: [finding, { ...finding, hosts: ['pi1'] }, possible], commands: [] }),
    [['open', [], '✗ A peer']],
  ],
  'doctor-report-of-possible-causes': [
    () => report({ findings: [possible, possible], matrices: [] }),
    [['open', [], '✗ A peer']],
  ],
  'doctor-report-of-one-possible-cause': [
    () => report({ findings: [possible], matrices: [] }),
    [['open', [], '✗ A peer']],
  ],
  'doctor-report-without-findings': [
    () => report({ findings: [], summary: [], commands: [], matrices: [] }),
    [['open', [], 'nothing found']],
  ],
  hosts: [
    () => at('hosts', [], { importable: IMPORTABLE, addresses: FURTHER }),
    [
      ['open', [], 'This computer knows'],
      ['hosts to import', [KEY.tab]],
      ['one of them chosen', [' ']],
      ['added', [KEY.enter], 'Raspberry'],
      ['three', ['10.0.21.2', KEY.enter, '10.0.31.9', KEY.enter], 'refused'],
      ['the last one', [KEY.up]],
      ['the second one', [KEY.up]],
      ['form', ['e']],
      ['invalid name', [KEY.clear]],
      ['last field', [KEY.down, KEY.down, KEY.down, KEY.down, KEY.down]],
      ['back to what is wrong', [KEY.enter]],
      ['back', [KEY.escape]],
      ['a zone', ['z']],
    ],
  ],
  'hosts-in-a-narrow-window': [
    () => at('hosts', ZONED, { importable: IMPORTABLE, addresses: FURTHER }, { columns: 50, rows: 40 }),
    [
      ['open', [], 'refused'],
      ['the first one', [KEY.up, KEY.up, KEY.up]],
      ['moved', ['J']],
      ['hosts to import', ['i']],
    ],
  ],
  'certificate-authority': [
    () => at('caSource', HOSTS),
    [
      ['open', [], 'self-signed'],
      ['another choice', [KEY.down]],
      ['names', ['n']],
      ['changed from the settings', [KEY.escape, 'c', ...Array.from({ length: 7 }, () => KEY.down), KEY.enter]],
    ],
  ],
  'dns-names': [
    () => at('names', HOSTS, {}, undefined, { addressing: 'dns' }),
    [
      ['open', [], 'pi1'],
      ['refused', ['a_b c!']],
      ['accepted', [KEY.clear, 'a.home b.home']],
      ['missing ones', [KEY.down, KEY.down, KEY.enter]],
    ],
  ],
  'an-unfinished-cluster': [
    () => drawApp(fakeServices({ pace: 1, draft: UNFINISHED })),
    [
      ['home', [], 'continue'],
      ['its question', ['n']],
      ['left', ['\x18']],
      ['begun anew', ['n', '\x12']],
      ['left without an answer', ['\x18']],
    ],
  ],
  'settings-of-a-new-cluster': [
    () => at('review', [...HOSTS.slice(0, 2), host('attic', '10.0.31.9')], {}, { columns: 80, rows: 60 }),
    [
      ['open', [], 'could not be reached'],
      ['an answer', [KEY.down, KEY.down]],
      ['its question', [KEY.enter]],
    ],
  ],
  'ca-check': [
    () => at('caCheck', HOSTS, { authority: { lines: CHECKED } }, { columns: 80, rows: 40 }, EXISTING_CA),
    [['open', [], 'problem']],
  ],
  'certificate-names': [
    () => at('sanTable', HOSTS, { addresses: FURTHER }),
    [
      ['open', [], 'eth1'],
      ['the second hint', [KEY.down]],
      ['added', ['a']],
      ['typing', [KEY.tab]],
      ['refused', [' x$y']],
    ],
  ],
};

test.each(Object.entries(FLOWS))('%s', async (name, [open, steps]) => {
  const drawing = open();
  const frames: string[] = [];
  for (const [title, keys, shows = ''] of steps) {
    await drawing.press(...keys);
    frames.push(`=== ${title}\n${await readFrame(drawing, (frame) => frame.includes(shows))}`);
  }
  await expect(`${frames.join('\n')}\n`).toMatchFileSnapshot(`flows/${name}.txt`);
});
