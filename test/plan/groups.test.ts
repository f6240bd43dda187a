import { expect, it } from 'vitest';
import { planAction } from '../../src/plan/action.ts';
import { warn } from '../../src/plan/finding.ts';
import { formatAccepted, groupAlikeActions, selectFindings } from '../../src/plan/groups.ts';

/** "a:x b:y2": host a takes the step x, host b the step y in round 2. */
function group(steps: string): string {
  const actions = steps.split(' ').flatMap((id) => {
    const [host = '', , title = '', round] = id;
    return planAction('mend', host, { id, title, why: '', ...(round && { round: Number(round) }) });
  });
  return groupAlikeActions(actions)
    .map((same) => same.map(({ id }) => id).join('+'))
    .join(' ');
}

it.each([
  ['are one row', 'a:x a:y b:x b:y', 'a:x+b:x a:y+b:y'],
  ['stand where the last host takes them', 'a:x b:y c:x', 'b:y a:x+c:x'],
  ['come before a step that only the first host takes after them', 'a:x a:y b:x', 'a:x+b:x a:y'],
  ['stay behind an earlier step of another host', 'a:x a:y c:z b:x', 'c:z a:x+b:x a:y'],
  ['come first even if a host takes them twice', 'a:x a:x a:y b:x', 'a:x+a:x+b:x a:y'],
  ['are all shown if hosts disagree on their order', 'a:x a:y b:y b:x', 'a:y+b:y a:x+b:x'],
  ['stay apart in a later round', 'a:x2 b:x2', 'a:x2 b:x2'],
])('alike steps of several hosts %s', (_, steps, expected) => expect(group(steps)).toBe(expected));

it('findings that differ only in their host are one, and accepted ones are counted', () => {
  const slow = (host: string, disk: string) => warn('slow', [host], { what: `${host} has a slow ${disk}.`, why: '' });
  const findings = [slow('pi1', 'card'), slow('pi2', 'stick'), slow('pi3', 'card')];
  const { shown, accepted } = selectFindings([...findings, { ...slow('pi4', 'card'), isAccepted: true }]);
  expect(shown.map(({ what }) => what)).toEqual(['pi1 has a slow card. The same on pi3.', 'pi2 has a slow stick.']);
  expect(formatAccepted(accepted)).toBe('1 warning of earlier plans, which you accepted, not repeated');
});
