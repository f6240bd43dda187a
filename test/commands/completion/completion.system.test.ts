/** The printed scripts in the shells themselves, as they answer a press of Tab. */
import { spawnSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { Home } from '../../support/home.ts';

const home = new Home();
const PROFILE = 'schemaVersion: 1\nname: homelab\nhosts: [{ name: pi1, address: 10.0.11.1 }]\n';
const has = (shell: string): boolean => spawnSync(shell, ['-c', 'true']).status === 0;

/** Completes the last word of a line. */
const SHELLS = {
  bash: (script: string, line: string) => [
    '-c',
    `${script}\nCOMP_WORDS=(${line}) COMP_CWORD=$((\${#COMP_WORDS[@]} - 1)); _etcd_wizard; printf '%s\\n' "\${COMPREPLY[@]}"`,
  ],
  // As bashcompinit calls it; zsh itself then keeps what begins with the word.
  zsh: (script: string, line: string) => [
    '-fc',
    `autoload -Uz compinit; compinit -u -D\n${script}\nemulate -L ksh
COMP_WORDS=(${line}) COMP_CWORD=$((\${#COMP_WORDS[@]} - 1)); _etcd_wizard; printf '%s\\n' "\${COMPREPLY[@]}" | grep -e "^\${COMP_WORDS[COMP_CWORD]}"`,
  ],
  fish: (script: string, line: string) => [
    '-c',
    `${script}\ncomplete -C ${JSON.stringify(line.replace(/''$/, ''))} | string replace -r '\\t.*' ''`,
  ],
};

describe.each(Object.entries(SHELLS))('completion in %s', (shell, complete) => {
  let script: string;
  beforeAll(async () => {
    await writeFile(join(home.path, 'homelab.yaml'), PROFILE);
    await home.run(['profile', 'import', './homelab.yaml', '--yes']);
    // Another program's file, whose name bash would run.
    await writeFile(join(home.path, '.config/etcd-wizard/profiles/$(echo hoax).yaml'), '');
    script = (await home.run(['completion', shell])).stdout;
  });
  const tab = (line: string): string[] =>
    spawnSync(shell, complete(script, line), { env: { ...process.env, HOME: home.path, XDG_CONFIG_HOME: undefined } })
      .stdout.toString()
      .split('\n')
      .filter(Boolean);

  it.skipIf(!has(shell))('offers commands, their subcommands, options and saved profiles', () => {
    expect(tab('etcd-wizard rep')).toEqual(['replay']);
    expect(tab('etcd-wizard --json certs re')).toEqual(expect.arrayContaining(['renew', 'requests']));
    expect(tab('etcd-wizard certs renew ho')).toEqual(['homelab']);
    expect(tab('etcd-wizard certs renew homelab --du')).toEqual(['--due']);
  });
});
