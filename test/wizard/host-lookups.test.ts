import { expect, it } from 'vitest';
import { readAnyList } from '../../src/wizard/host-lookups.ts';

const readFakeFile = async (path: string) => ({ problem: `read ${path}` });

it.each([
  ...['/etc/hosts', '~/my hosts', './hosts', '../hosts'],
  ...['hosts.ini', 'a.yml', 'lab/a.YAML', 'a.json', 'a.csv', 'a.tsv', 'a.txt', 'a.nmap', 'a.gnmap'],
])('takes %s for a file of hosts', async (text) => {
  expect(await readAnyList(text, readFakeFile)).toEqual({ problem: `read ${text}` });
});

it.each(['hosts', 'pi1.home', 'pi@a.txt', 'pi1 a.txt', 'pi1=a.txt', 'a.txt.home', '/a\n/b', '10.0.11.0/24'])(
  'reads no file for %j',
  async (text) => {
    expect(await readAnyList(text, readFakeFile)).toEqual(await readAnyList(text, undefined));
  },
);
