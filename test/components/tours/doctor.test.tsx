/** The doctor's screens with long texts, and where their keys lead. */
import { expect, test, vi } from 'vitest';
import type { DoctorReport, DoctorServices, DoctorStart } from '../../../components/doctor-services.ts';
import { PromptQueue } from '../../../components/prompt-queue.ts';
import { Doctor } from '../../../components/screens/doctor.tsx';
import { DoctorEndpoints } from '../../../components/screens/doctor-endpoints.tsx';
import { DoctorPaste } from '../../../components/screens/doctor-paste.tsx';
import { DoctorSymptoms } from '../../../components/screens/doctor-symptoms.tsx';
import { fakeDoctor, fakeReport } from '../../terminal/fixtures/doctor.ts';
import { KEY } from '../draw.tsx';
import { fill } from '../marked.ts';
import { hang, paste, Tour } from '../tour.ts';

const NONE = fakeDoctor().readEndpoints();
const SHORT = {
  summary: [{ kind: 'head', mark: 'bad', text: 'Expired' }],
  matrices: [],
  commands: [],
} satisfies Partial<DoctorReport>;

function openDoctor(
  tour: Tour,
  title: string,
  start: DoctorStart,
  more: Partial<DoctorServices> = {},
  prompts = new PromptQueue(),
) {
  const actions = { onFix: tour.record('fix'), onPage: tour.record('page'), onBack: tour.record('back') };
  tour.open(
    title,
    <Doctor services={fakeDoctor(more)} listProfiles={async () => []} {...{ start, prompts, ...actions }} />,
    80,
  );
}

test('a report offers what can be done for its target', async () => {
  const tour = new Tour();
  const diagnose: DoctorServices['diagnose'] = (target) => {
    tour.record('diagnose')(target);
    return hang();
  };
  const findings = (['proved', 'likely', 'possible'] as const).map((certainty) => ({
    id: certainty,
    title: '',
    hosts: [],
    certainty,
  }));
  const report = fakeReport({ ...SHORT, findings, opens: [{ page: 'members', member: 'pi2' }] });
  openDoctor(tour, 'after a declined fix', { at: 'report', report, target: { profile: 'lab' } }, { diagnose });
  await tour.see('Nothing was changed');
  await tour.call('b', 'm');
  await tour.call('r');
  const single = { ...report, findings: findings.slice(1), commands: [{ commands: ['reboot'] }] };
  openDoctor(tour, 'without a profile', { at: 'report', report: single, target: { embedded: 'trial' } }, { diagnose });
  await tour.see('Nothing was changed');
  await tour.reach('Checking trial', 'r');
  await tour.call();
  const explain = async () => fakeReport({ ...SHORT, findings: findings.slice(2), inspectable: { profile: 'lab' } });
  openDoctor(tour, 'a text that names a cluster', { at: 'text', text: 'x509' }, { diagnose, explain });
  await tour.see('check lab');
  await tour.call(KEY.enter);
  await tour.compare('doctor-report');
});

test('leaving a diagnosis aborts it and declines its open prompt', async () => {
  const tour = new Tour();
  const prompts = new PromptQueue();
  const diagnose = vi.fn<DoctorServices['diagnose']>(hang);
  const target = { ...NONE, endpoints: ' https://pi1:2379 ,https://pi2:2379' };
  openDoctor(tour, '', { at: 'look', target }, { diagnose }, prompts);
  await tour.reach('Checking https://pi1:2379   nothing');
  const secret = prompts.interaction.secret({ id: 'pi1', kind: 'ssh-password', prompt: 'Password', retry: false });
  await tour.reach('A password is needed');
  tour.close();
  expect(await secret).toBeUndefined();
  expect(diagnose.mock.calls[0]?.[3].aborted).toBe(true);
});

test('the forms of the doctor are as in the file', async () => {
  const tour = new Tour();
  const onBack = tour.record('back');
  const known = { ...NONE, cacert: 'ca.pem' };
  tour.open(
    'endpoints',
    <DoctorEndpoints {...{ known, onBack }} initial={known} onDiagnose={tour.record('diagnose')} />,
    40,
  );
  await tour.see('from ETCDCTL', KEY.down);
  await tour.see('Type at least', '\x07');
  await tour.see(/^(?!.*✗)/s, 'pi1');
  await tour.call('\x07');
  const symptoms = [
    { id: 'long', line: fill(40), words: fill(40) },
    { id: 'short', words: 'No answer.' },
  ];
  tour.open(
    'symptoms',
    <DoctorSymptoms
      services={{ listSymptoms: async () => symptoms }}
      onChoose={tour.record('choose')}
      onBack={onBack}
    />,
    40,
  );
  await tour.see('No answer');
  await tour.call(KEY.down, KEY.enter);
  tour.open(
    'paste',
    <DoctorPaste
      title="Paste an error or a log"
      why="One line will do."
      verb="explain it"
      onSubmit={tour.record('explain')}
      onBack={onBack}
    />,
    50,
  );
  await tour.see('8 lines', 'a', paste(`1\n2\n3\n4\n5\n6\n7\n${fill(50)}\n\n`), fill(47));
  await tour.call(KEY.enter);
  await tour.see('8 lines', KEY.clear, paste('b\u200b'));
  await tour.compare('doctor-forms');
});
