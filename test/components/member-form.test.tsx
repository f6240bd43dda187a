/** What the form for a member's host makes of what is typed. */
import { expect, test, vi } from 'vitest';
import { MemberForm, type MemberFormProps } from '../../components/features/members/form.tsx';
import { CLUSTER, toLoadedProfile } from '../terminal/fixtures/cluster.ts';
import { draw, KEY } from './draw.tsx';

const { profile } = toLoadedProfile(CLUSTER);

/** @returns the edit, or else what the form says below its field */
async function type(text: string | undefined, member: Partial<MemberFormProps>): Promise<unknown> {
  const onDone = vi.fn();
  const form = draw(<MemberForm {...{ profile, onDone, onCancel() {}, ...member }} />, { columns: 200, rows: 24 });
  await form.press(...(text === undefined ? [] : [KEY.clear, text]), KEY.enter);
  return onDone.mock.calls[0]?.[0] ?? /▲.*|⏎.*/.exec(form.text())?.[0].trim() ?? 'no key for the plan';
}

test.each<[string, Partial<MemberFormProps>, Record<string, unknown>]>([
  [
    'one more',
    {},
    {
      'pi@10.0.41.1': { verb: 'add', name: 'pi4', address: 'pi@10.0.41.1' },
      'attic=10.0.41.1': { verb: 'add', name: 'attic', address: '10.0.41.1' },
      '10.0.41.1 10.0.51.1': '▲ Type one host, such as pi@10.0.11.4.',
      '10.0.11.1': '▲ 10.0.11.1 is already the address of pi1.',
      ' ': 'no key for the plan',
    },
  ],
  [
    'a replaced one',
    { member: 'pi2' },
    {
      '': { verb: 'replace', name: 'pi2', newName: 'pi2', address: '10.0.21.1' },
      'pi2=pi@10.0.22.1': { verb: 'replace', name: 'pi2', newName: 'pi2', address: 'pi@10.0.22.1' },
      'attic=10.0.22.1': { verb: 'replace', name: 'pi2', newName: 'attic', address: '10.0.22.1' },
      '10.0.31.1': '▲ 10.0.31.1 is already the address of pi3.',
    },
  ],
  [
    'one that has moved',
    { member: 'pi2', hasMoved: true },
    {
      '10.0.22.1': { verb: 'update', name: 'pi2', address: '10.0.22.1' },
      'pi@10.0.22.1:2222': { verb: 'update', name: 'pi2', address: 'pi@10.0.22.1:2222' },
    },
  ],
])('the host of %s', async (_name, member, answers) => {
  const given: Record<string, unknown> = {};
  for (const text of Object.keys(answers)) given[text] = await type(text === '' ? undefined : text, member);
  expect(given).toEqual(answers);
});
