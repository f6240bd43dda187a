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
