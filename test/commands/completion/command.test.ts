import { expect, it } from 'vitest';
import { Home } from '../../support/home.ts';

const home = new Home();

it.each([
  ['bash', /^_etcd_wizard\(\)/],
  ['zsh', /^autoload -Uz bashcompinit/],
  ['fish', /^complete -c etcd-wizard/m],
])('prints the completion of all commands for %s', async (shell, sign) => {
  const { code, stdout, stderr } = await home.run(['completion', shell]);
  expect([code, stderr]).toEqual([0, '']);
  expect(stdout).toMatch(sign);
  expect(stdout).toContain('rotate-ca');
});
