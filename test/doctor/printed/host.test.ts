import { describe, expect, it } from 'vitest';
import { readFiles, readNetwork, readUnits } from '../../../src/doctor/printed/host.ts';

const output = (command: string, text: string, folder?: string) => ({
  ...{ command, rows: text.split('\n'), end: 1 },
  ...(folder !== undefined && { folder }),
});
const listed = (name: string) => `-rw-r----- 1 etcd etcd 1.5K 2026-03-01 10:00 ${name}`;

describe('readFiles', () => {
  it('reads a long listing', () => {
    expect(readFiles(output('ls -lh /tls', listed('a.pem')))).toEqual({
      files: [
        {
          path: '/tls/a.pem',
          exists: true,
          mode: 0o640,
          owner: 'etcd',
          bytes: 1536,
          date: '2026-03-01',
          isFolder: false,
        },
      ],
    });
  });

  it('reads stat of a file that only its output names', () => {
    const text = '  File: /tls\nAccess: (0700/drwx------)  Uid: (    0/    root)';
    expect(readFiles(output('', text))).toEqual({
      files: [{ path: '/tls', exists: true, mode: 0o700, owner: 'root', isFolder: true }],
    });
  });

  it('reads df of one disk', () => {
    const text = 'Filesystem Size Used Avail Use% Mounted on\n/dev/sda 9G 9G 0 100% /var';
    expect(readFiles(output('df -h', text))).toEqual({ disks: [{ mountedOn: '/var', usedPercent: 100 }] });
  });

  it.each([
    ['ls -l', '/etc', listed('a.pem'), ['/etc/a.pem']],
    ['ls -l tls', '/etc', listed('a.pem'), ['/etc/tls/a.pem']],
    ['ls -l /tls', '/etc', listed('a.pem'), ['/tls/a.pem']],
    ['ls -l *.pem a*', '/etc', listed('a.pem'), ['/etc/a.pem']],
    ['ls -l tls', undefined, listed('a.pem'), undefined],
    ['ls -lR', undefined, `/tls:\n${listed('a.pem')}`, ['/tls/a.pem']],
    ['', undefined, listed('/tls/a.pem'), ['/tls/a.pem']],
    ['ls /tls', undefined, 'a.pem  notes', ['/tls/a.pem']],
    ['ls /tls /pki', undefined, 'a.pem', undefined],
    ['cat /tls/list', undefined, 'a.pem', undefined],
  ])('places the files of "%s" in %s', (command, folder, text, paths) => {
    expect(readFiles(output(command, text, folder)).files?.map(({ path }) => path)).toEqual(paths);
  });
});

describe('readNetwork', () => {
  it.each([
    ['ip a', '    inet 10.0.0.1/24\n    inet face', { addresses: ['10.0.0.1'] }],
    ['ip -br a', 'eth0 UP 10.0.0.1/24 fd00::1/64', { addresses: ['10.0.0.1', 'fd00::1'] }],
    ['getent hosts pi1', '10.0.0.1 pi1\nbad luck', { lookups: [{ name: 'pi1', addresses: ['10.0.0.1'] }] }],
    ['cat /etc/hosts', '10.0.0.1 pi1', {}],
  ])('reads %s', (command, text, facts) => expect(readNetwork(output(command, text))).toEqual(facts));
});

describe('readUnits', () => {
  const START = 'ExecStart=/bin/etcd';

  it.each([
    ['two backslashes', ['[Service]', `${START} \\\\ `, '  --name a'], [1]],
    ['one backslash too many', [`${START} \\`, 'Restart=always', 'User=etcd'], [0, 1]],
    ['one backslash too many', [`${START} \\`, '  --name a \\', 'Restart=always'], [1, 2]],
    ['open quotation', [`${START} --name "a`, 'Description="b', 'cat <<EOF'], [0]],
    ['open quotation', [START, `  --name "a'`], [0]],
  ])('finds %s in %j', (fault, rows, shown) => {
    expect(readUnits(output('', rows.join('\n')))).toEqual({
      brokenCommand: { fault, rows: shown.map((index) => rows[index]) },
    });
  });

  it.each([
    ['a good command', [`${START} \\`, `  --name "a'b"`, 'Restart=always']],
    ['two backslashes at its end', [`${START} \\\\`, 'Restart=always']],
    ['a quotation that is closed below', [`${START} "a`, '  --b"']],
    ['a row that is cut', [`${START} --name "a>`]],
    ['a text that is cut', [`${START} --name "a \\`]],
    ['what a shell writes', ['cat <<EOF', `${START} \\\\`, '  --name a']],
  ])('finds no fault in %s', (_, rows) => expect(readUnits(output('', rows.join('\n')))).toEqual({}));
});
