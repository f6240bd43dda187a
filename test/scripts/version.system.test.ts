import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { describeVersion } from '../../scripts/version.mjs';
import { createFolder } from '../create-folder.ts';
import { must } from '../setup/process.ts';
import { root } from '../sources.ts';

const folder = createFolder();

it('the version names the commit of a checkout and of its archive, and marks uncommitted changes', async () => {
  const git = (...args: string[]) => must('git', args, { cwd: folder });
  mkdirSync(join(folder, 'scripts'));
  cpSync(join(root, '.gitattributes'), join(folder, '.gitattributes'));
  writeFileSync(join(folder, 'scripts/commit.txt'), '$Format:%H$\n');
  writeFileSync(join(folder, 'package.json'), '{ "version": "1.2.3" }\n');
  expect(describeVersion(folder)).toBe('1.2.3');

  await git('init', '-q');
  await git('add', '.');
  await git('-c', 'user.name=test', '-c', 'user.email=test@localhost', 'commit', '-q', '--no-gpg-sign', '-m', 'test');
  const version = `1.2.3+${(await git('rev-parse', 'HEAD')).slice(0, 8)}`;
  expect(describeVersion(folder)).toBe(version);

  await must('sh', ['-c', 'git archive --prefix=unpacked/ HEAD | tar -x'], { cwd: folder });
  writeFileSync(join(folder, 'package.json'), '{ "version": "1.2.3", "private": true }\n');
  expect(describeVersion(folder)).toBe(`${version}-dirty`);
  expect(describeVersion(join(folder, 'unpacked'))).toBe(version);
});
