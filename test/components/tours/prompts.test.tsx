/** Prompts of a run: what they show, and which answer each key gives. */
import { test } from 'vitest';
import type { Prompt } from '../../../components/prompt-queue.ts';
import { PromptScreen } from '../../../components/screens/prompt-screen.tsx';
import type { Plan } from '../../../src/plan/types.ts';
import { fakePlan } from '../../terminal/fixtures/services.ts';
import { KEY } from '../draw.tsx';
import { fill } from '../marked.ts';
import { LEFT, RIGHT, Tour } from '../tour.ts';

const OTHER_USER = '\x0e';

test('a password prompt leads to another user only for a login', async () => {
  const tour = new Tour();
  const open = (kind: 'ssh-password' | 'sudo-password', onUser?: () => void) => {
    const secret = { id: 'pi1', kind, prompt: fill(54), retry: false };
    const prompt: Prompt = { kind: 'secret', secret, answer: tour.record('answer') };
    tour.open(`${kind}, ${onUser ? 'with' : 'without'} other users`, <PromptScreen {...{ prompt, onUser }} />, 54);
  };
  open('ssh-password', tour.record('user'));
  await tour.see('•', fill(50));
  await tour.see('Who logs in', KEY.clear, OTHER_USER);
  await tour.see('✗', 'a b', KEY.enter);
  await tour.see(/^(?!.*✗)/s, KEY.clear, fill(50));
  await tour.call(KEY.clear, ' admin ', KEY.enter);
  await tour.reach('A password is needed', KEY.escape);
  await tour.call('p', KEY.enter);
  open('ssh-password');
  await tour.see('go on', OTHER_USER);
  open('sudo-password', tour.record('user'));
  await tour.see('go on', OTHER_USER);
  await tour.compare('prompts-password');
});

test('credentials are sent only after the user has seen where to', async () => {
  const tour = new Tour();
  for (const caFile of ['vault-ca.pem', undefined]) {
    const target = { what: 'your token', address: 'https://vault.home:8200', ...(caFile && { caFile }) };
    tour.open(
      `CA ${caFile ?? 'of the system'}`,
      <PromptScreen prompt={{ kind: 'credentials', target, answer: tour.record('answer') }} />,
    );
    await tour.see('y it is mine');
    await tour.call(caFile ? 'y' : 'n');
  }
  await tour.compare('prompts-credentials');
});

test('the name of a cluster has to be typed, with or without blanks around it', async () => {
  const tour = new Tour();
  const prompt: Prompt = { kind: 'name', cluster: 'lab', text: fill(42), answer: tour.record('answer') };
  tour.open('name', <PromptScreen prompt={prompt} />, 43);
  await tour.see('not its name', fill(39), KEY.enter);
  await tour.see(/^(?!.*▲)/s, KEY.clear, ' lab ');
  await tour.call(KEY.enter);
  await tour.call(KEY.escape);
  await tour.compare('prompts-name');
});

const BASE = fakePlan(['pi1']);
const only = (hosts: string[], ...kinds: string[]): Plan => ({
  ...{ ...BASE, findings: [] },
  actions: fakePlan(hosts).actions.filter(({ kind }) => kinds.includes(kind)),
});

test('the keys of a plan lead through its entries', async () => {
  const tour = new Tour();
  const open = (title: string, plan: Plan, onChange?: () => void) =>
    tour.open(
      title,
      <PromptScreen
        prompt={{ kind: 'plan', plan, changed: false, answer: tour.record('answer') }}
        onChange={onChange}
      />,
      70,
    );
  const install = only(['pi1'], 'install-package');
  open('three entries', { ...only(['pi1'], 'install-package', 'start'), findings: BASE.findings, state: 'running' });
  await tour.see('y do it');
  await tour.see('back to the plan', 'd');
  await tour.see('systemctl start', LEFT);
  await tour.reach('own etcd runs', RIGHT);
  await tour.see('apt-get', RIGHT);
  await tour.see('y do it', 'd');
  await tour.call('y');
  await tour.call('n');
  open('two entries', { ...install, findings: BASE.findings });
  await tour.reach('previous, next', 'd');
  open('one entry', install, tour.record('change'));
  await tour.see('back to the plan', 'd');
  await tour.call('c');
  open('no entry', only([]));
  await tour.see('y do it', 'd');
  await tour.compare('prompts-plan');
});

test.each([
  [0, /\n lab {3}new cluster/],
  [1, /\n lab on a {3}new cluster/],
  [5, /\n lab on a, b, c, d and e {3}new cluster/],
  [6, /\n lab {3}new cluster/],
])('the title of a new cluster’s plan with %i hosts is %s', async (count, title) => {
  const tour = new Tour();
  const plan = { ...only([...'abcdef'].slice(0, count), 'mint-ca', 'start'), cluster: 'lab' };
  tour.open('', <PromptScreen prompt={{ kind: 'plan', plan, changed: false, answer() {} }} onChange={() => {}} />, 80);
  await tour.reach(title);
  tour.close();
});
