/** Configurations as read without an ssh program, and the answers of a fake one. */
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { needsSshProgram, type ProgramLogin } from '../../src/hosts/ssh-program.ts';
import { createFolder } from '../create-folder.ts';
import { targetOf } from './target.ts';

const root = createFolder();
function makeHome(files: Record<string, string>): string {
  const home = mkdtempSync(join(root, 'home'));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(home, name)), { recursive: true });
    writeFileSync(join(home, name), text, { mode: 0o755 });
  }
  return home;
}
/** A program that prints the lines. */
const printing = (...lines: string[]) => `#!/bin/sh\n${lines.map((line) => `echo '${line}'\n`).join('')}`;

it.each([
  [printing('ssh-ed25519 AAAA'), false],
  [printing('ssh-ed25519 AAAA', 'sk-ssh-ed25519@openssh.com AAAA'), true],
  [printing('ssh-ed25519-cert-v01@openssh.com AAAA'), true],
  ['#!/bin/sh\nexit 1', false],
  ['#!/bin/sh\necho "sk-$SSH_AUTH_SOCK" | { read -r line; [ "$line" = sk-/agent ] && echo "$line"; }', true],
])('an agent whose keys a fake ssh-add lists by %j needs the ssh program: %s', async (script, expected) => {
  const home = makeHome({ 'ssh-add': script });
  const login: Partial<ProgramLogin> = {
    target: { ...targetOf('pi1'), agent: '/agent' },
    environment: { HOME: home, PATH: home },
  };
  expect(await needsSshProgram(login as ProgramLogin)).toBe(expected);
});

it.each<[Record<string, string>, hasCertificate: boolean, expected: boolean]>([
  [{ '.ssh/id_ecdsa_sk.pub': 'ssh-ed25519 AAAA' }, false, false],
  [{ '.ssh/id_ecdsa_sk.pub': 'sk-ecdsa AAAA' }, false, true],
  [{ '.ssh/id_ecdsa_sk-cert.pub': '' }, false, true],
  [{}, true, true],
])(
  'the files %j, with a configured certificate (%s), need the ssh program: %s',
  async (files, hasCertificate, expected) => {
    const login: Partial<ProgramLogin> = {
      target: { ...targetOf('pi1'), hasCertificate },
      environment: { HOME: makeHome(files) },
    };
    expect(await needsSshProgram(login as ProgramLogin)).toBe(expected);
  },
);
