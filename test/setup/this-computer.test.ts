import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { delimiter, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { cleanEnvironment } from './this-computer.ts';

it('hides an installed etcdctl and the user’s variables from a program, but not the tests’ own', () => {
  const home = mkdtempSync(join(tmpdir(), 'home-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  writeFileSync(join(home, 'etcdctl'), '#!/bin/sh\necho installed\n', { mode: 0o755 });
  const env = {
    PATH: `${home}${delimiter}${process.env.PATH}`,
    HOME: home,
    TZ: 'Asia/Tokyo',
    ETCDCTL_CACERT: 'ca.pem',
    VAULT_TOKEN: 'token',
    SSH_AUTH_SOCK: 'agent',
    ETCD_WIZARD_TEST_SEED: '4711',
  };
  const script = 'echo $(etcdctl) $(ls ~) $TZ $ETCDCTL_CACERT $VAULT_TOKEN $SSH_AUTH_SOCK $ETCD_WIZARD_TEST_SEED';
  const look = () => execFileSync('sh', ['-c', script], { env, encoding: 'utf8' }).trim();
  expect(look()).toBe('installed etcdctl Asia/Tokyo ca.pem token agent 4711');
  cleanEnvironment(env, home);
  expect(look()).toBe('UTC 4711');
});

it('gives every quick test another home, and the same locale and time zone', () => {
  expect(process.env.HOME).not.toBe(userInfo().homedir);
  expect(new Intl.DateTimeFormat().resolvedOptions()).toMatchObject({ locale: 'en-US', timeZone: 'UTC' });
});
