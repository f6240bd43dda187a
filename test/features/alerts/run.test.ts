/** What `notify` refuses before it reaches a host. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { Home } from '../../support/home.ts';

const home = new Home();
const PROFILE = `schemaVersion: 1
name: homelab
hosts: [{ name: pi1, address: 10.0.11.1 }]
`;
const SECRET = 'https://hooks.example/T0/B0/verysecret"';

beforeAll(async () => {
  await writeFile(join(home.path, 'own.yaml'), PROFILE);
  await writeFile(join(home.path, 'secret'), `${SECRET}\n`, { mode: 0o600 });
  expect(await home.run(['profile', 'import', 'own.yaml', '--yes'])).toMatchObject({ code: 0 });
});

describe('notify', () => {
  it.each<[args: string[], code: number, text: string | RegExp]>([
    [[], 64, 'etcd-wizard notify homelab --to ntfy:https://ntfy.sh/TOPIC'],
    [['--to', 'ntfy:topic'], 64, /--to: expected ntfy:https:/],
    [['--to', 'mail:me@home.lan'], 64, '--server: expected a mail server if, and only if, you use mail:ADDRESS'],
    [['--to', 'matrix:https://home.lan/!a:lan'], 64, '--secret-file FILE'],
    [['--to', 'webhook', '--secret-file', 'secret'], 64, 'This is not a valid webhook URL.'],
  ])('%j names what is missing', async (args, code, text) => {
    const result = await home.run(['notify', 'homelab', ...args, '--yes']);
    expect(result.code, result.stderr).toBe(code);
    expect(result.stderr).toMatch(text);
    expect(result.stderr + result.stdout).not.toContain('verysecret');
  });

  it('takes the address of a webhook from standard input, and shows it nowhere', async () => {
    const args = ['notify', 'homelab', '--to', 'webhook', '--secret-file', '-', '--yes'];
    const result = await home.run(args, { input: `${SECRET}\n` });
    expect(result).toMatchObject({ code: 64, stderr: expect.stringContaining('This is not a valid webhook URL.') });
    expect(result.stderr).not.toContain('verysecret');
  });

  it('does not rewrite a file of the user’s own', async () => {
    const { code, stderr } = await home.run(['notify', './own.yaml', '--to', 'command:/root/tell']);
    expect(code).toBe(65);
    expect(stderr).toContain('notify: {"to":"command:/root/tell","language":"en"}');
  });
});
