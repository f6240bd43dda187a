import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { renderUnit } from '../../src/runtimes/systemd/unit.ts';
import { hostOf, profileOf } from './fixtures.ts';

const { layout } = hostOf(profileOf());
const analyze = spawnSync('systemd-analyze', ['--version']).status === 0;

it.skipIf(!analyze).each(['true', 'with blank', '100%h', 'of $HOME'])(
  'systemd accepts the unit of a program named %j without a warning',
  (name) => {
    const folder = mkdtempSync(join(tmpdir(), 'unit-'));
    try {
      mkdirSync(join(folder, 'bin'));
      const program = join(folder, 'bin', name);
      copyFileSync('/bin/true', program);
      writeFileSync(
        join(folder, 'etcd.service'),
        renderUnit('homelab', { ...layout, confFile: '/etc/hostname', dataDir: `/srv/${name}` }, program),
      );
      const { status, stderr } = spawnSync(
        'systemd-analyze',
        ['verify', '--man=no', '--recursive-errors=no', join(folder, 'etcd.service')],
        { encoding: 'utf8' },
      );
      expect(stderr.split('\n').filter((line) => line.includes('etcd.service'))).toEqual([]);
      expect(status).toBe(0);
    } finally {
      rmSync(folder, { recursive: true });
    }
  },
);
