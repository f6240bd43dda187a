import { expect, it } from 'vitest';
import { MemberLog } from '../../components/screens/member-log.tsx';
import { WizardError } from '../../src/base/errors.ts';
import type { LogRequest } from '../../src/health/types.ts';
import { draw, holdCalls, KEY, settle } from './draw.tsx';

const toJson = (fields: object) => JSON.stringify({ level: 'info', ts: '2020-01-02T03:04:05Z', ...fields });

it('follows the end, stays where the user has scrolled, and reconnects after a failure', async () => {
  const follow = holdCalls<[LogRequest], void>();
  const screen = draw(<MemberLog name="pi2" follow={follow.call} onBack={() => {}} />);
  await settle();
  const [first] = follow.calls;
  const send = (text: string) => first?.args[0].onText(text);
  first?.args[0].onReady();
  for (let index = 1; index <= 40; index++) send(toJson({ msg: `line ${index}.` }));
  send(
    toJson({ level: 'warn', caller: 'a.go:1', msg: 'rejected', from: '10.0.11.9', error: 'bad \x1b[2Jcertificate' }),
  );
  await screen.matchesSnapshot('from=10.0.11.9');

  await screen.press(KEY.home);
  send('etcd.service: Main process exited');
  await settle(100);
  expect(screen.text()).toContain('line 1.');
  await screen.press(KEY.end);
  await screen.shows('Main process exited');

  first?.reject(new WizardError('connect', 'The connection was lost.'));
  await screen.shows('r reconnect');
  await screen.press('r');
  screen.close();
  await settle();
  expect(follow.calls.map(({ args: [{ signal }] }) => signal.aborted)).toEqual([true, true]);
});

async function openLog() {
  const follow = holdCalls<[LogRequest], void>();
  const screen = draw(<MemberLog name="pi2" follow={follow.call} onBack={() => {}} />);
  await settle();
  const request = follow.calls[0]?.args[0];
  request?.onReady();
  return { screen, send: (fields: object) => request?.onText(toJson(fields)) };
}

it('folds messages that repeat, also in turns, and filters', async () => {
  const { screen, send } = await openLog();
  send({ msg: 'ready to serve' });
  for (let port = 40_000; port < 40_500; port++) {
    send({ msg: 'rejected', from: `10.0.11.8:${port}` });
    send({ msg: 'rejected', from: `10.0.11.9:${port}` });
  }
  await screen.shows('ready to serve');
  expect(screen.text().match(/×500 info rejected/g)).toHaveLength(2);

  await screen.press('/', '11.9', KEY.enter);
  await screen.matchesSnapshot('from=10.0.11.9');
  expect(screen.text()).not.toMatch(/ready to serve|11\.8/);
});

it('holds still under a reader while more lines pass than it keeps', async () => {
  const { screen, send } = await openLog();
  for (let index = 1; index <= 40; index++) send({ msg: `line ${index}.` });
  await screen.shows('line 40.');
  await screen.press(KEY.home);
  const before = screen.text();
  for (let index = 41; index <= 1500; index++) send({ msg: `line ${index}.` });
  await settle(100);
  expect(screen.text()).toBe(before);
  await screen.press(KEY.end);
  await screen.shows('line 1500.');
});
