/** Pages of a saved cluster with what was typed before, with mistakes, and with answers that come late. */
import { expect, test, vi } from 'vitest';
import { KeysPage } from '../../../components/features/snapshots/keys-page.tsx';
import { PromptQueue } from '../../../components/prompt-queue.ts';
import { AdoptFound } from '../../../components/screens/adopt-found.tsx';
import { ClusterScreens, type ClusterScreensProps } from '../../../components/screens/cluster.tsx';
import { HomeMemory } from '../../../components/screens/saved-clusters.ts';
import type { AppServices } from '../../../components/services.ts';
import { WizardError } from '../../../src/base/errors.ts';
import { fakeHealth, fakeMember } from '../../terminal/fixtures/health.ts';
import { fakeServices } from '../../terminal/fixtures/services.ts';
import { KEY } from '../draw.tsx';
import { fill } from '../marked.ts';
import { defer, hang, LEFT, paste, RIGHT, SHIFT_TAB, Tour } from '../tour.ts';

const refuse = (text: string) => () => Promise.reject(new WizardError('bad-input', text));
const NO_WARNING = /^(?!.*[▲✗])/s;

function openPage(
  tour: Tour,
  title: string,
  props: Partial<ClusterScreensProps>,
  more: Partial<AppServices> = {},
  rows = 24,
) {
  const all = {
    ...{ name: 'homelab', memory: new HomeMemory(), prompts: new PromptQueue() },
    ...{ onAction: tour.record('action'), onMember: tour.record('member') },
    ...{ onOperate: tour.record('operate'), onBack: tour.record('back') },
    services: { ...fakeServices({ pace: 1 }), ...more },
  };
  tour.open(title, <ClusterScreens {...all} {...props} />, 60, rows);
}

test('the menu of a cluster shows its present hosts and remembers the selected entry', async () => {
  const tour = new Tour();
  const memory = new HomeMemory();
  const saved = (hosts: number) =>
    ['attic', 'homelab'].map((name, index) => ({ name, hosts: hosts + index, topology: 'external' }));
  memory.profiles = saved(2);
  openPage(tour, 'while it is read', { memory }, { listProfiles: hang, checkStatus: hang });
  await tour.reach(/homelab {3}· checking.*3 hosts, external/s);
  await tour.call(KEY.down, 's');
  await tour.call(KEY.escape);
  openPage(tour, 'afterwards', { memory }, { listProfiles: async () => saved(4) }, 50);
  await tour.see(/healthy.*5 hosts/s);
  await tour.reach(/ s +Save a snapshot: all its data.*\n.*\n +h +Health: every member/, '?');
  await tour.compare('pages-menu');
});

test('messages start from what was typed before, and say how a wrong field should look', async () => {
  const tour = new Tour();
  openPage(tour, 'typed before', { page: 'notify', last: { kind: 'notify', to: 'matrix:https://m.home/!a:m.home' } });
  await tour.reach('Matrix');
  await tour.reach('!a:m.home', KEY.down, KEY.down, KEY.enter);
  await tour.see('It should look', KEY.clear, 'nothing', KEY.enter, KEY.enter);
  await tour.reach(NO_WARNING, KEY.clear, ' https://n.home ');
  await tour.call(KEY.enter, KEY.enter);
  await tour.reach('Webhook', KEY.escape);
  await tour.call(KEY.down, KEY.down, KEY.down, KEY.enter);
  await tour.compare('pages-notify');
});

test('upgrades, copies and restores start from what was typed before', async () => {
  const tour = new Tour();
  const checkOperation = async (name: string, operation: unknown) => tour.record('check')(name, operation);
  const releases = ['3.5.33', '3.6.1', '3.6.2'].map((value) => ({ value, text: value }));
  const listUpgrades = async () => ({ present: '3.5.16', releases, folder: '/srv/etcd' });
  openPage(
    tour,
    'upgrade',
    { page: 'upgrade', last: { kind: 'upgrade', to: '3.5.20' } },
    { listUpgrades, checkOperation },
  );
  await tour.see('3.5.20');
  await tour.reach('Version: 3.6.2', KEY.up);
  await tour.reach('Version: 3.6.1', KEY.up);
  await tour.reach('Version: 3.5.33', KEY.clear, KEY.down);
  await tour.reach('Version: 3.6.1', KEY.down);
  await tour.call(' ', KEY.enter);
  await tour.see('▲', KEY.clear, paste(`${fill(49)}\u200b`));
  openPage(tour, 'packages', { page: 'upgrade' }, { listUpgrades: async () => ({ releases }) }, 40);
  await tour.reach('Latest package');
  await tour.call(KEY.enter, KEY.down, KEY.enter);
  await tour.see('package manager', '?');
  openPage(tour, 'copies', { page: 'copies', last: { kind: 'copies', to: '/mnt/usb' } }, { checkOperation });
  await tour.reach('Place: /mnt/usb');
  await tour.call(KEY.enter);
  openPage(tour, 'restore', { page: 'restore', last: { kind: 'restore', file: 'old.db' } }, { checkOperation });
  await tour.reach('File: old.db');
  await tour.call(KEY.enter);
  await tour.see('back', KEY.clear, ' ', KEY.tab, KEY.enter);
  await tour.call(KEY.escape);
  const listSnapshots = async () => [{ value: 'a.db', text: 'yesterday' }];
  openPage(tour, 'the only snapshot', { page: 'restore' }, { listSnapshots });
  await tour.see('File: a.db');
  await tour.compare('pages-proposals');
});

test.each(['resolve', 'reject'] as const)(
  'a check that ends by %s counts for nothing once the field has changed',
  async (end) => {
    const tour = new Tour();
    const onOperate = vi.fn();
    const check = defer<void>();
    openPage(tour, '', { page: 'upgrade', onOperate }, { checkOperation: () => check.promise });
    await tour.reach('Version: 3.5.33');
    await tour.reach('Version: 3.5.334', KEY.enter, '4');
    if (end === 'resolve') check.resolve();
    else check.reject(new Error('late'));
    expect(await tour.reach('Version')).not.toContain('✗');
    expect(onOperate).not.toHaveBeenCalled();
    tour.close();
  },
);

test.each(['notify', 'copies', 'upgrade', 'members', 'profile', 'settings'] as const)(
  'the page "%s" says why the profile cannot be read, and leads back',
  async (page) => {
    const tour = new Tour();
    const onBack = vi.fn();
    openPage(tour, '', { page, onBack }, { loadProfile: refuse('It is gone.'), listUpgrades: refuse('It is gone.') });
    await tour.reach('✗ It is gone.');
    await tour.reach('', 'q');
    expect(onBack).toHaveBeenCalledOnce();
    tour.close();
  },
);

test('a page says what it waits for, and can be left meanwhile', async () => {
  const tour = new Tour();
  const onBack = vi.fn();
  openPage(tour, '', { page: 'restore', onBack }, { listSnapshots: hang });
  await tour.reach(' ⠋ looking for snapshots', 'q');
  expect(onBack).toHaveBeenCalledOnce();
  tour.close();
});

test('the members show their warnings, and their form takes one host', async () => {
  const tour = new Tour();
  openPage(tour, 'while they are asked', { page: 'members' }, { openHealth: hang });
  await tour.reach('⠋ asking the members');
  openPage(tour, 'without an answer', { page: 'members' }, { openHealth: refuse(fill(60)) });
  await tour.see('xxx');
  const health = fakeHealth([fakeMember('pi1'), fakeMember('pi2', { up: false, remarks: [fill(60)] })]);
  const openHealth = async () => ({ title: '', sample: async () => health, close() {} });
  openPage(tour, 'with one that is down', { page: 'members' }, { openHealth });
  await tour.see('xxx');
  await tour.see('▲', 'a', paste('10.0.41.1 10.0.11.1\u200b'));
  await tour.see('already', KEY.enter);
  await tour.reach(NO_WARNING, KEY.clear, 'pi4=10.0.41.1');
  await tour.call(KEY.enter);
  await tour.compare('pages-members');
});

test('texts scroll sideways and are saved where the user says', async () => {
  const tour = new Tour();
  const content = '0123456789'.replaceAll(/./g, (digit) => digit.padEnd(10, '.'));
  const renderHandoff: AppServices['renderHandoff'] = async (_name, kind, format) => ({
    content: `${kind} ${format}\n${content}`,
    notes: [],
  });
  const saveText: AppServices['saveText'] = async (file, _text, replace) => {
    tour.record('save')(file, replace);
    throw new WizardError('bad-input', 'The disk is full.');
  };
  openPage(tour, 'hand-off', { page: 'handoffs' }, { renderHandoff, saveText });
  await tour.reach('What will use');
  await tour.reach('0....', KEY.enter);
  await tour.reach(/^2\.{9}3/m, RIGHT);
  await tour.see(/^4\.{9}5/m, RIGHT, RIGHT);
  await tour.reach(/^0\.{9}1/m, LEFT, LEFT, LEFT);
  await tour.see('0....', SHIFT_TAB);
  await tour.see('File: ./', 's');
  await tour.see('Type a path', KEY.clear, KEY.enter);
  await tour.see('The disk is full', paste(` ${fill(51)}\u200b `), KEY.enter);
  await tour.call();
  await tour.reach(NO_WARNING, KEY.clear, 'b');
  openPage(tour, 'profile', { page: 'profile' });
  await tour.reach('schemaVersion');
  await tour.call('c', 'q');
  await tour.compare('pages-texts');
});

test('leaving the certificates aborts the check of the hosts and declines its prompt', async () => {
  const tour = new Tour();
  const prompts = new PromptQueue();
  const listCertificates = vi.fn<AppServices['listCertificates']>(hang);
  openPage(tour, '', { page: 'certificates', prompts }, { listCertificates });
  await tour.reach('checking the hosts', 'l');
  const secret = prompts.interaction.secret({ id: 'pi1', kind: 'ssh-password', prompt: 'Password', retry: false });
  await tour.reach('A password is needed');
  tour.close();
  expect(await secret).toBeUndefined();
  expect(listCertificates.mock.lastCall?.[1]?.signal.aborted).toBe(true);
});

test('automatic renewal shows what was set up, and leads to a reminder', async () => {
  const tour = new Tour();
  openPage(tour, '', { page: 'certificates' }, { setUpTimer: async () => [fill(58)] });
  await tour.reach('By this computer', 'o');
  await tour.reach(`\n\n ${fill(57)}\n x\n`, KEY.enter);
  await tour.reach('File: ./homelab.ics', KEY.up, KEY.enter);
  tour.close();
});

test('a key and a folder of the same name are marked apart', async () => {
  const tour = new Tour();
  const open = (title: string, names: string[]) => {
    const table = new Map(names.map((name, place) => [name, { revision: 2, bytes: 9, place }]));
    const changes = new Map(['a/b', 'b'].map((name) => [name, 'changed' as const]));
    const services = { ...fakeServices({ pace: 1 }), openSnapshot: async () => ({ table, changes }) };
    const actions = { onOperate: tour.record('operate'), onBack: tour.record('back') };
    tour.open(title, <KeysPage name="lab" file="a.db" {...{ services, ...actions }} />, 60, 12);
  };
  open('few keys', ['a/', 'a/b', 'b']);
  await tour.reach('All keys');
  await tour.see('[x] a/', ' ', KEY.down, ' ', ' ');
  await tour.see('[ ] b', KEY.up, KEY.enter);
  await tour.call(KEY.enter, 'b');
  await tour.reach('❯ [x] b', KEY.down, ' ');
  await tour.see('All keys', LEFT);
  await tour.call(LEFT);
  open(
    'too many',
    Array.from({ length: 1002 }, (_, index) => `k${index}`),
  );
  await tour.reach(' 2 more not shown');
  await tour.compare('pages-keys');
});

test('an adopted cluster is saved under the typed name, whose refusal goes with the next letter', async () => {
  const tour = new Tour();
  const cluster = { name: ' lab ', members: [], failed: [], about: [], changes: [], save: hang };
  const onSave = vi.fn((_cluster: unknown, _name: string) => refuse('It is taken.')());
  tour.open('', <AdoptFound {...{ cluster, onSave }} onBack={() => {}} />);
  await tour.reach('save it');
  await tour.reach('✗ It is taken.', KEY.enter);
  await tour.reach(NO_WARNING, '2');
  expect(onSave.mock.calls).toEqual([[cluster, 'lab']]);
  tour.close();
});
