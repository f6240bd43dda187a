import { expect, it } from 'vitest';
import { formatOnHost } from '../../src/hosts/service-commands.ts';

const COMMANDS = ['sudo true', "echo 'a b'"];

it('logs in as the profile does, with a terminal for sudo', () => {
  const ssh = { host: 'alias', user: 'pi', port: 2222, identityFile: '~/my keys/pi', jump: 'me@gate:2200' };
  expect(formatOnHost({ address: '10.0.11.1', ssh }, COMMANDS)).toBe(
    `ssh -t -i ~/'my keys/pi' -J me@gate:2200 -p 2222 pi@alias 'sudo true && echo '\\''a b'\\'''`,
  );
});

it('needs no SSH server on this computer', () => {
  expect(formatOnHost({ address: '10.0.11.1', ssh: {} }, COMMANDS, { isThisComputer: true })).toBe(
    "sudo true && echo 'a b'",
  );
});
