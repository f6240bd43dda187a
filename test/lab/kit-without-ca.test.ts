/** Release 1.5.0 saves a kit under a direct CA. The computer, the CA and the host's disk are then lost. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { quoteAll } from '../../src/base/quote.ts';
import { createCa } from '../../src/pki/ca.ts';
import { hasTerminal, play, type Step } from '../support/terminal.ts';
import { CLI } from './cli.ts';
import { Lab } from './lab.ts';
import { askMember, servesEarlierKey } from './neglect.ts';
import { findRelease, VERSION_1_5 } from './releases.ts';

const cli = await findRelease(VERSION_1_5);
const passphrase = 'a long passphrase for the kit';

it.skipIf(cli === undefined || !hasTerminal)('a kit of 1.5.0 restores on a terminal without its CA', async () => {
  const lab = await Lab.start({ hosts: 1 });
  onTestFinished(() => lab.stop());
  const first = lab.controller;
  const next = await lab.newController('next');
  const ca = await createCa({ commonName: 'Home', keyAlgorithm: 'ecdsa-p256', validityDays: 3650, now: Date.now() });
  for (const [name, text] of Object.entries({ 'ca.pem': ca.certificatePem, 'key.pem': ca.keyPem, passphrase }))
    await writeFile(join(first.home, name), text, { mode: 0o600 });
  const runRelease = async (line: string) => {
    const { code, stderr } = await first.run([...line.split(' '), '--yes'], { cli });
    expect(code, stderr).toBe(0);
  };
  const existing = { certFile: '~/ca.pem', keyFile: '~/key.pem' };
  await runRelease(
    `profile import ${await first.profile({ ca: { source: 'existing', existing }, snapshots: undefined })}`,
  );
  await runRelease('replay homelab');
  expect(await askMember(lab.host(0), 'put earlier kept')).toContain('OK');
  await runRelease(`snapshot save homelab --to ${next.home}/kit --with-state --passphrase-file passphrase`);
  await lab.host(0).reflash();

  const variables = Object.entries(next.env()).map((pair) => pair.join('='));
  const program = quoteAll(['env', '-i', ...variables, ...next.command(process.execPath, [CLI]).flat()]);
  const type = async (args: string, ...steps: Step[]) => {
    const { code, log } = await play(next.home, `cd ${next.home}; ${program} ${args}`, ...steps);
    expect(code, log).toBe('0');
    return log;
  };
  const imported = await type(
    'profile import kit/*.etcd-wizard',
    [/Passphrase/, [passphrase, 'Enter']],
    [/Save it as/, ['y', 'Enter']],
  );
  const [restore = ''] = /snapshot restore homelab \S+\.db/.exec(imported) ?? [];
  await type(restore, [/ype the cluster name/, ['homelab', 'Enter']], [/Apply this plan|y apply/, ['y', 'Enter']]);

  expect(await servesEarlierKey(lab.host(0))).toBe(true);
  for (const command of ['plan', 'health']) expect((await next.run([command, 'homelab'])).code).toBe(0);
});
