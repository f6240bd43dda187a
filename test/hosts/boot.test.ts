import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import BOOT from '../../src/hosts/scripts/boot.sh';
import { scriptThenInput } from '../../src/hosts/scripts/boot.ts';
import { prependPath, shells, temporary } from './shells.ts';

const SCRIPT = `printf '<%s>' "$1"\ncat\n# ä: more bytes than characters\nexit 3`;
const INPUT = Buffer.from('\0first\n#end\nlast without line break');

const run = (input: Buffer) => spawnSync('sh', ['-c', BOOT, 'sh', 'argument'], { input });

describe.each(shells())('the loader of scripts, $name', ({ use }) => {
  beforeEach(() => use());

  it('runs the script with its arguments, and leaves it every byte of its own input', () => {
    const { status, stdout } = run(scriptThenInput(SCRIPT, INPUT));
    expect({ status, said: stdout.toString() }).toEqual({ status: 3, said: `<argument>${INPUT}` });
  });

  it('runs no part of a script that was cut off', () => {
    const whole = scriptThenInput('pwd\npwd');
    for (let length = 0; length < whole.length - 1; length += 1)
      expect(run(whole.subarray(0, length)), `${length} bytes`).toMatchObject({ status: 71, stdout: Buffer.alloc(0) });
  });

  it('runs no part of a script whose beginning was lost', () => {
    const whole = scriptThenInput('pwd\npwd\npwd');
    for (let lost = whole.indexOf('\n') + 1; lost < whole.length; lost += 1)
      expect(run(whole.subarray(lost)), `${lost} bytes`).toMatchObject({ status: 71, stdout: Buffer.alloc(0) });
  });
});

it('also loads a script where dd does not know fullblock', () => {
  const folder = temporary();
  const undo = prependPath(folder);
  try {
    writeFileSync(join(folder, 'dd'), '#!/bin/sh\necho "dd: invalid argument" >&2\nexit 1\n');
    chmodSync(join(folder, 'dd'), 0o755);
    expect(execFileSync('sh', ['-c', 'dd 2>&1 || true']).toString()).toContain('invalid argument');
    const { status, stdout } = run(scriptThenInput(SCRIPT, INPUT));
    expect({ status, said: stdout.toString() }).toEqual({ status: 3, said: `<argument>${INPUT}` });
  } finally {
    undo();
    rmSync(folder, { recursive: true });
  }
});
