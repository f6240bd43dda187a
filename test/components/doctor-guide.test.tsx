/** The doctor's guide on the screens, with fake services. */
import { expect, test, vi } from 'vitest';
import type { DoctorReport, DoctorServices } from '../../components/doctor-services.ts';
import { PromptQueue } from '../../components/prompt-queue.ts';
import { Doctor } from '../../components/screens/doctor.tsx';
import { fakeDoctor, fakeReport } from '../terminal/fixtures/doctor.ts';
import { draw, KEY, paste as toPaste } from './draw.tsx';

const says = (text: string, more: Partial<DoctorReport> = {}) =>
  fakeReport({ summary: [{ kind: 'text', text }], commands: [], matrices: [], ...more });
const HEALTHY = says('No fault found.', { findings: [] });
const PATRONI = { id: 'patroni', name: 'Patroni', path: '/etc/patroni.yml' };
const PASTED = says('Several causes.', {
  findings: [],
  isAboutClient: true,
  program: PATRONI,
  inspectable: { profile: 'homelab' },
});
const SOURCE = { file: '/etc/patroni/config.yml', ssh: { name: 'db1', address: '192.0.2.4', ssh: {} } };

function paste(services: Partial<DoctorServices>) {
  const all = fakeDoctor({ explain: async () => PASTED, diagnose: async () => HEALTHY, ...services });
  const nothing = () => {};
  return draw(
    <Doctor
      {...{ services: all, prompts: new PromptQueue(), onFix: nothing, onPage: nothing, onBack: nothing }}
      listProfiles={async () => []}
      start={{ at: 'text', text: 'bad certificate' }}
    />,
    { columns: 80, rows: 24 },
  );
}

test('an undecided error leads from a healthy cluster to its client, the right files, and a new check', async () => {
  let isFixed = false;
  const screen = paste({
    findClients: async () => ({ clients: [{ ...PATRONI, detail: SOURCE.file, source: SOURCE }], gaps: [] }),
    testClient: async () =>
      isFixed
        ? { report: says('The settings work.', { findings: [] }) }
        : {
            report: says('Wrong CA.'),
            install: async (job) => {
              const isInstalled = await job.confirm(['db1:', '  /etc/patroni/ca.pem'], 'Copy these files?');
              return isInstalled ? says('Now change line 6.') : undefined;
            },
          },
  });
  await screen.shows('❯ Patroni on db1');
  await screen.press(KEY.enter);
  for (const answer of ['n', 'y']) {
    await screen.shows('Wrong CA.');
    await screen.press('f');
    await screen.shows('y yes');
    await screen.press(answer);
  }
  await screen.shows('Now change line 6.');
  await screen.press('r');
  await screen.shows('Not fixed yet');
  isFixed = true;
  await screen.press('r');
  await screen.shows('Still failing');
  await screen.press(KEY.escape);
  await screen.shows('Which client reports the error?');
});

test('a pasted command line replaces the suggested file', async () => {
  const testClient = vi.fn<DoctorServices['testClient']>(async () => ({ report: says('Wrong CA.') }));
  const screen = paste({ testClient });
  await screen.shows('❯ Patroni');
  await screen.press(KEY.enter);
  await screen.shows('Where does Patroni run?');
  await screen.press(KEY.enter);
  await screen.shows(PATRONI.path);
  await screen.press(toPaste('etcdctl --cacert old.pem member list'), KEY.enter);
  await screen.shows('Wrong CA.');
  expect(testClient.mock.calls[0]?.[0].text).toBe('etcdctl --cacert old.pem member list');
});

test('a fault of the saved cluster comes before any question', async () => {
  await paste({ diagnose: async () => says('pi2 is down.') }).shows('pi2 is down.');
});

test('a client that was not found is asked for by host, then by file', async () => {
  const testClient = vi.fn<DoctorServices['testClient']>(async () => ({ report: says('Wrong CA.') }));
  const screen = paste({ testClient });
  await screen.shows('named in the error');
  await screen.press(KEY.enter, 'pi@db1', KEY.enter);
  await screen.shows('No known client was found on pi@db1.');
  await screen.press(KEY.enter);
  await screen.shows('❯ /etc/patroni.yml');
  await screen.press(KEY.enter);
  await screen.shows('Wrong CA.');
  expect(testClient.mock.calls[0]?.[0]).toEqual({ file: '/etc/patroni.yml', ssh: 'pi@db1', profile: 'homelab' });
});

test('Enter ends the watch with what it has seen', async () => {
  const screen = paste({
    watch: (_cluster, { say, signal }) =>
      new Promise((resolve) => {
        say('Run your client now.');
        signal.addEventListener('abort', () => resolve({ report: says('No client was rejected.') }));
      }),
  });
  await screen.shows('I don’t know');
  await screen.press(KEY.up, KEY.up, KEY.enter);
  await screen.shows('Run your client now.');
  await screen.press(KEY.enter);
  await screen.shows('No client was rejected.');
});
