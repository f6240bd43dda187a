/** The remedy for a step that systemd could not perform fits that step. */
import { expect, it } from 'vitest';
import { explainText } from '../../../src/doctor/explain-text.ts';

it.each([
  ['208/STDIN', 'StandardInput=', /output|journal/],
  ['210/CHROOT', 'RootDirectory=', /lower|limits/],
])('status=%s leads to %s', (status, directive, otherAdvice) => {
  const line = `Apr 02 11:10:04 oak1 systemd[1]: etcd.service: Main process exited, code=exited, status=${status}`;
  const [finding] = explainText(line).diagnosis.findings;
  const advice = finding?.fix.words.join(' ');
  expect(finding?.id).toBe('service-environment');
  expect(advice).toContain(directive);
  expect(advice).not.toMatch(otherAdvice);
});
