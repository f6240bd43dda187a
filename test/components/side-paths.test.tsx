/** What screens do when a service fails, answers late, or has something rare to show. The last frame of each test is compared whole. */
import { describe, expect, test, vi } from 'vitest';
import { NotifyPage } from '../../components/features/alerts/page.tsx';
import { AutomaticRenewal } from '../../components/features/certs/automatic-renewal.tsx';
import { ExportClient } from '../../components/features/certs/export-client.tsx';
import { MembersPage } from '../../components/features/members/page.tsx';
import { ProfilePage } from '../../components/features/profile/page.tsx';
import { CopiesPage } from '../../components/features/snapshots/copies-page.tsx';
import { KeysPage } from '../../components/features/snapshots/keys-page.tsx';
import { RestorePage } from '../../components/features/snapshots/restore-page.tsx';
import { UpgradePage } from '../../components/features/upgrade/page.tsx';
import { PromptQueue } from '../../components/prompt-queue.ts';
import { PromptScreen } from '../../components/screens/prompt-screen.tsx';
import type { AppServices, RunResult, StartAt } from '../../components/services.ts';
import { startRun } from '../../components/start-run.ts';
import { WizardError } from '../../src/base/errors.ts';
import type { HealthSource } from '../../src/health/types.ts';
import type { ProfileFile } from '../../src/profile/schema.ts';
import type { WizardDraft } from '../../src/wizard/types.ts';
import { CLUSTER, toLoadedProfile } from '../terminal/fixtures/cluster.ts';
import { livingSource } from '../terminal/fixtures/health.ts';
import { fakeServices } from '../terminal/fixtures/services.ts';
import { draw, drawApp, KEY, settle } from './draw.tsx';
import { LAB, wizardAt } from './wizard-at.tsx';

const ERROR = new WizardError('state', 'It broke.', {
  ...{ host: 'pi2', step: 'start', why: 'It was old.', next: ['mend it'] },
  evidence: Array.from({ length: 13 }, (_, index) => `line ${index + 1}`),
});
const fail = () => Promise.reject(ERROR);
const create = (cluster: Partial<AppServices> = {}) =>
  fakeServices({ pace: 1, profiles: [{ name: 'homelab', hosts: 3, topology: 'external' }], cluster });
const createProps = (cluster?: Partial<AppServices>) => ({
  ...{ name: 'homelab', file: 'a.db', services: create(cluster) },
  ...{ onBack: vi.fn(), onOperate: vi.fn() },
});

/** A source that comes when the test says so. */
function defer() {
  const ends = { resolve: (_: HealthSource) => {}, reject: (_: unknown) => {} };
  const promise = new Promise<HealthSource>((resolve, reject) => Object.assign(ends, { resolve, reject }));
  return { ...ends, promise };
}

describe('a page', () => {
  test.each(Object.entries({ CopiesPage, ExportClient, KeysPage, MembersPage, NotifyPage, ProfilePage, UpgradePage }))(
    'shows why it cannot be loaded, and leads back: %s',
    async (_, component) => {
      const Page = component as typeof KeysPage;
      const props = createProps({ loadProfile: fail, openSnapshot: fail, listUpgrades: fail });
      const { shows, press, close } = draw(<Page {...{ ...props, onDone: props.onBack }} />);
      await shows('pi2: It broke.');
      await press(KEY.enter);
      expect(props.onBack).toHaveBeenCalledOnce();
      close();
    },
  );

  test('shows host, step and the last twelve lines of evidence of an error', async () => {
    await draw(<UpgradePage {...createProps({ listUpgrades: fail })} />, { columns: 80, rows: 40 }).shows('line 13');
  });

  test('offers releases beside the latest package', async () => {
    const props = createProps({ listUpgrades: async () => ({ releases: [{ value: '3.6.5', text: '' }] }) as never });
    const { shows, press } = draw(<UpgradePage {...props} />);
    await shows('etcd 3.6.5');
    await press(KEY.enter, KEY.down, KEY.enter);
    expect(props.onOperate.mock.calls).toEqual([[{ kind: 'upgrade' }], [{ kind: 'upgrade', to: '3.6.5' }]]);
  });

  test('says where the archive of another version goes', async () => {
    const listUpgrades = async () => ({ present: '3.5.16', releases: [], folder: '/srv/archives' });
    await draw(<UpgradePage {...createProps({ listUpgrades })} />).shows('/srv/archives');
  });

  test('leads from a snapshot to its keys, and back', async () => {
    const props = createProps();
    const { shows, press } = draw(<RestorePage {...props} onlyKeys />);
    await shows('revision 1234');
    await press(KEY.enter);
    await shows('/registry/');
    await press(KEY.down, KEY.enter, '\x1b[D');
    await shows('/registry/\n');
    await press('\x1b[D');
    await shows('revision 1234');
    expect(props.onBack).not.toHaveBeenCalled();
  });

  test.each([true, false])('turns renewal by the hosts around from %s', async (renewOnHosts) => {
    const file: ProfileFile = {
      ...CLUSTER,
      ca: {
        source: 'vault',
        vault: {
          address: 'https://vault.example',
          mount: 'pki',
          auth: 'approle',
          roleId: '{host}',
          roles: { server: 's', peer: 'p', client: 'c' },
          renewOnHosts,
        },
      },
    };
    const onChange = vi.fn();
    const props = createProps({ loadProfile: async () => toLoadedProfile(file) });
    const { shows, press } = draw(<AutomaticRenewal {...props} onChange={onChange} onRemind={() => {}} />);
    await shows('the hosts');
    await press(KEY.down, KEY.down, KEY.enter);
    const apply = onChange.mock.calls[0]?.[0];
    expect([apply(file).ca.vault, apply(CLUSTER)]).toEqual([
      { ...file.ca?.vault, renewOnHosts: !renewOnHosts },
      CLUSTER,
    ]);
  });
});

test.each([
  [undefined, 'y', true],
  ['/etc/vault.pem', 'n', false],
])('credentials go to an address with the CA %s only after y', async (caFile, key, expected) => {
  const prompts = new PromptQueue();
  const target = { address: 'https://vault.example', what: 'your token', caFile };
  const answer = prompts.interaction.sendCredentials(target);
  const { shows, press, text } = draw(<PromptScreen prompt={prompts.current() as never} />);
  await shows('y it is mine');
  expect(text()).toMatchSnapshot();
  await press(key);
  expect(await answer).toBe(expected);
});

test.each([
  ['renewed', 'healthy', ['done', '', 'timer of lab']],
  ['renewed', 'failed', ['done']],
  ['usual', 'healthy', ['done']],
] as const)(
  'the first run with certificates "%s" that ends %s has the summary %j',
  async (certificates, outcome, summary) => {
    const operate = async (): Promise<RunResult> => ({ outcome, summary: ['done'] });
    const services = create({ operate, setUpTimer: async (name) => [`timer of ${name}`] });
    const start = startRun(services, new PromptQueue(), 'lab', { draft: { answers: { certificates } } as WizardDraft });
    expect(await start(() => {}, new AbortController().signal)).toEqual({ outcome, summary });
  },
);

describe('the practice cluster', () => {
  const STOPPED = 'Stopped; nothing is left running.';
  const TRY: StartAt = { start: 'try', members: 3 };

  test.each<
    [
      how: string,
      start: StartAt | undefined,
      stop: 'key' | 'signal' | undefined,
      hasStarted: boolean,
      end: string | object,
    ]
  >([
    ['fails in the app', undefined, undefined, false, 'It broke.'],
    ['fails for a command', TRY, undefined, false, { messages: [], failed: { error: ERROR } }],
    ['is stopped in the app', undefined, 'key', false, STOPPED],
    ['is stopped for a command', TRY, 'key', false, { messages: [STOPPED] }],
    ['is stopped by a signal', undefined, 'signal', false, { messages: [STOPPED] }],
    ['has started just as it is stopped', undefined, 'key', true, 'New cluster'],
    ['has started just at a signal', undefined, 'signal', true, { messages: [] }],
  ])('%s', async (_, start, stop, hasStarted, end) => {
    const starting = defer();
    const [source, onExit, signals] = [livingSource(), vi.fn(), new AbortController()];
    const services = fakeServices({ pace: 1, cluster: { startEmbedded: () => starting.promise } });
    const { shows, press, close } = drawApp(services, { start, onExit, signal: signals.signal });
    if (start === undefined) await shows('Try it here').then(() => press(KEY.down, KEY.enter));
    await shows('stop cleanly');
    if (stop === 'key') await press('c');
    if (stop === 'signal') signals.abort();
    if (hasStarted) starting.resolve(source);
    else starting.reject(ERROR);
    await (typeof end === 'string' ? shows(end) : settle());
    expect([onExit.mock.calls.flat(), source.closed]).toEqual([typeof end === 'string' ? [] : [end], hasStarted]);
    close();
  });
});

describe('the app', () => {
  test('closes the health of a cluster that opens after the user has gone back', async () => {
    const [opening, source] = [defer(), livingSource()];
    const { shows, press } = drawApp(create({ openHealth: () => opening.promise }), {
      start: { start: 'cluster', name: 'homelab' },
    });
    await press(KEY.escape);
    await shows('New cluster');
    opening.resolve(source);
    await settle();
    expect(source.closed).toBe(true);
  });

  test('ends with the doctor that a command has opened', async () => {
    const onExit = vi.fn();
    const { shows, press } = drawApp(create(), { start: { start: 'doctor' }, onExit });
    await shows('homelab');
    await press(KEY.escape);
    await vi.waitFor(() => expect(onExit.mock.calls).toEqual([[{ messages: [] }]]));
  });

  test('ends at once after a signal that came before it', async () => {
    const onExit = vi.fn();
    const { close } = drawApp(create(), { signal: AbortSignal.abort(), onExit });
    await vi.waitFor(() => expect(onExit.mock.calls).toEqual([[{ messages: [] }]]));
    close();
  });
});

describe('the wizard', () => {
  test('shows why it cannot begin', async () => {
    const { shows, press } = drawApp(create({ loadWizardContext: fail }), { start: { start: 'new' } });
    await shows('It broke.');
    await press(KEY.enter);
    await shows('Adopt a cluster');
  });

  test('saves again after a failure', async () => {
    const { services, tree, onSaved } = wizardAt('review', LAB);
    const save = vi.spyOn(services, 'saveProfile').mockImplementationOnce(fail);
    const { shows, press, close } = draw(tree);
    await shows('10.0.31.1');
    await press(KEY.enter);
    await shows('It broke.');
    await press(KEY.enter);
    await shows('10.0.31.1');
    await press(KEY.enter);
    await vi.waitFor(() => expect([save.mock.calls.length, onSaved.mock.calls.length]).toEqual([2, 1]));
    close();
  });
});
