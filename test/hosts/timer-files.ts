/** Shows the files of a job as they are written on different hosts. */
import { expect } from 'vitest';
import type { HostFacts } from '../../src/base/facts.ts';
import type { renderHostRenewal } from '../../src/ca/vault/host-renewal.ts';
import type { HostTimerFiles } from '../../src/etcd/host-timers.ts';
import { type Files, showFiles } from '../compare-files.ts';

export type Changes = Record<string, unknown>;
type Facts = Pick<HostFacts, 'host' | 'init' | 'package' | 'files'>;
export interface Row {
  profile?: Changes;
  facts?: Partial<Facts>;
  renewal?: Partial<Parameters<typeof renderHostRenewal>[0]>;
}

const PROGRAMS = ['curl', 'openssl', 'restic', 'ssh'].map((name) => `/usr/bin/${name}`);
export const present = (...paths: string[]): HostFacts['files'] =>
  Object.fromEntries(
    paths.map((path) => [path, { path, kind: 'file', mode: 0o755, owner: 'root', group: 'root', size: 1 }]),
  );
export const DEBIAN: Facts = { host: 'pi1', init: 'systemd', package: { manager: 'apt' }, files: present(...PROGRAMS) };
export const ALPINE: Row = { facts: { init: 'openrc', package: { manager: 'apk' }, files: {} } };
export const GENTOO: Row = { facts: { init: 'openrc', package: { manager: 'none' }, files: {} } };

/** The scripts are the same everywhere: tests run them. */
export const list = ({ files, start }: HostTimerFiles): Files =>
  new Map([
    ...files.map(({ path, text, mode }) => {
      const shown = path.endsWith('.sh') ? `${text.split('\n', 1)[0]}\n…\n` : text.replaceAll(/issues\/\d+/g, '…');
      return [`${path} ${mode.toString(8)}`, shown] as const;
    }),
    ['then', start.map((line) => `$ ${line}\n`).join('')],
  ]);

export async function expectFiles(
  path: string,
  write: (row: Row) => Promise<Files> | Files,
  rows: Record<string, Row>,
) {
  const others: Record<string, Files> = {};
  for (const [title, row] of Object.entries(rows)) others[title] = await write(row);
  await expect(showFiles(await write({}), others)).toMatchFileSnapshot(path);
}
