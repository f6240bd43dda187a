import { expect, it } from 'vitest';
import { createSudoError, parsePrivilege } from '../../src/hosts/privilege.ts';
import { createConnectError } from '../../src/hosts/ssh-errors.ts';
import { DialError } from '../../src/hosts/transport.ts';
import { targetOf } from './target.ts';

const ACCOUNT = { host: 'pi1', user: 'pat', testCommand: 'TRY' };

it('a bastion that forwards nothing is named with its setting', () => {
  expect(createConnectError(targetOf('pi1.lan'), 'dialling', new DialError('prohibited', 'no'), 'gate')).toMatchObject({
    why: 'gate does not forward connections (AllowTcpForwarding or PermitOpen in its sshd_config).',
    next: ['Allow it on gate: AllowTcpForwarding yes', 'See what ssh itself says:', 'ssh -p 22 pat@pi1.lan'],
  });
});

it('an answer that is none of the probe is quoted up to 200 characters', () => {
  expect(() => parsePrivilege('x'.repeat(300), ACCOUNT)).toThrow(
    expect.objectContaining({ why: expect.stringMatching(/(?<!x)x{200}(?!x)/) }),
  );
});

it('the words of sudo are quoted without the blanks around them', () => {
  expect(createSudoError(ACCOUNT, ' odd \n').why).toBe(createSudoError(ACCOUNT, 'odd').why);
});
