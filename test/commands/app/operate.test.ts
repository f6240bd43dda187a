import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { checkOperation } from '../../../src/commands/app/operate.ts';
import type { CommandIo } from '../../../src/frontends/io.ts';
import { controllerPaths } from '../../../src/state/paths.ts';
import { Home } from '../../support/home.ts';

const home = new Home();

it('a file that is no snapshot is refused before its cluster is asked for', async () => {
  const hosts = 'hosts: [{ name: pi1, address: 10.0.11.1 }]';
  writeFileSync(join(home.path, 'lab.yaml'), `schemaVersion: 1\nname: lab\n${hosts}\n`);
  writeFileSync(join(home.path, 'x.db'), 'no snapshot');
  const environment = { HOME: home.path };
  const io = { environment, paths: controllerPaths(environment) } as unknown as CommandIo;
  const restore = { kind: 'restore', file: join(home.path, 'x.db') } as Parameters<typeof checkOperation>[2];
  await expect(checkOperation(io, join(home.path, 'lab.yaml'), restore)).rejects.toMatchObject({ code: 'bad-input' });
});
