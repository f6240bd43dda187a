import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { fitCommand } from '../../src/hosts/command-size.ts';
import { buildCommandLine } from '../../src/hosts/privilege.ts';

const PRINT = `printf '<%s>' "$@"; cat`;

it.each([
  ['script', `${PRINT}\n# ${'ä'.repeat(6000)}`, ["it's", 'two\nlines']],
  ['argument', PRINT, ["'".repeat(3000), '$HOME']],
])('a long %s reaches the shell in a command that Dropbear accepts', async (_, long, args) => {
  const [script, options] = fitCommand(long, { args, input: Buffer.from('\0input'), label: '' });
  expect(Buffer.byteLength(buildCommandLine(script, options.args, 'sudo-password'))).toBeLessThan(9000);

  const parts = [];
  if (typeof options.input === 'function') for await (const part of options.input()) parts.push(part);
  const { stdout } = spawnSync('sh', ['-c', buildCommandLine(script, options.args)], { input: Buffer.concat(parts) });
  expect(stdout.toString()).toBe(`${args.map((each) => `<${each}>`).join('')}\0input`);
});
