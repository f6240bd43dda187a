// What the tests need on this machine: Debian's packages of the tools that tests start.
import { spawnSync } from 'node:child_process';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { has, missingPackages } from '../prerequisites.mjs';

/** Installs the missing tools; only as root and where apt is. @param {string} source of the selected tests */
export function installTools(source) {
  const missing = missingPackages(source);
  if (missing.length === 0 || process.getuid?.() !== 0 || !has('apt-get')) return;
  console.log(`\n── installing ${missing.join(', ')}`);
  // Nothing that a package brings along may start here: not an sshd that was not there before.
  const policy = '/usr/sbin/policy-rc.d';
  const isOurs = !existsSync(policy);
  if (isOurs) writeFileSync(policy, '#!/bin/sh\nexit 101\n', { mode: 0o755 });
  const run = (command, ...args) =>
    spawnSync(command, args, { stdio: 'inherit', env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive' } });
  try {
    run('apt-get', '-qq', 'update');
    run('apt-get', '-qq', 'install', '-y', '--no-install-recommends', ...missing);
    if (missing.includes('openssh-server') && existsSync('/run/systemd/system'))
      run('systemctl', '-q', 'disable', 'ssh.service');
  } finally {
    if (isOurs) rmSync(policy, { force: true });
  }
}
