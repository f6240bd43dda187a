/** Pasted texts that resemble something else, each with what must be read from it. */
import { describe, expect, it } from 'vitest';
import { explainText } from '../../../src/doctor/explain-text.ts';
import { answer } from '../answer.ts';

const read = (...rows: string[]) => explainText(rows.join('\n')).evidence;
const KEY = '-rw------- 1 root root 227 Mar  1 10:07';

describe('the output of a command', () => {
  it.each<[title: string, rows: string[], facts: object]>([
    [
      'a failed unit',
      [
        '$ systemctl status etcd',
        '× etcd.service - etcd',
        '     Active: failed (Result: exit-code) since Sun 2026-03-01 10:00:00 UTC; 5s ago',
      ],
      { services: [{ name: 'etcd', isRunning: false }] },
    ],
    [
      'an IPv6 address of a name',
      ['$ host pi3.lan', 'pi3.lan has address 10.0.0.3', 'pi3.lan has IPv6 address fd00::3'],
      { lookups: [{ name: 'pi3.lan', addresses: ['10.0.0.3', 'fd00::3'] }] },
    ],
    [
      'a repeated address once',
      ['$ getent ahosts pi2.lan', '10.0.0.2        STREAM pi2.lan', '10.0.0.2        DGRAM'],
      { lookups: [{ name: 'pi2.lan', addresses: ['10.0.0.2'] }] },
    ],
    [
      'a file that only stat’s output names',
      [
        '$ stat key.pem',
        '  File: /etc/etcd/key.pem',
        'Access: (0600/-rw-------)  Uid: (    0/    root)   Gid: (    0/    root)',
      ],
      { files: [{ path: '/etc/etcd/key.pem', mode: 0o600 }] },
    ],
    [
      'a file relative to the prompt’s directory',
      ['root@pi1:/etc/etcd# ls -l ssl/key.pem', `${KEY} ssl/key.pem`],
      { files: [{ path: '/etc/etcd/ssl/key.pem' }] },
    ],
    [
      'a file that another user lists',
      ['sudo -u etcd ls -l /etc/etcd', `${KEY} key.pem`],
      { command: 'ls -l /etc/etcd', files: [{ path: '/etc/etcd/key.pem' }] },
    ],
    [
      'a file below a command as long as a terminal is wide',
      [`$ ls -l ${'/srv/'.padEnd(72, 'a')}`, `${KEY} key.pem`],
      { files: [{ path: `${'/srv/'.padEnd(72, 'a')}/key.pem` }] },
    ],
    [
      'the directories behind a link',
      [
        '$ namei -l /ssl/key.pem',
        'drwxr-xr-x root root /',
        'lrwxrwxrwx root root ssl -> srv',
        'drwx------ root root   srv',
        '-rw-r----- root etcd key.pem',
      ],
      { files: [{ path: '/' }, { path: '/ssl' }, { path: '/srv', mode: 0o700 }, { path: '/ssl/key.pem' }] },
    ],
  ])('shows %s', (_title, rows, facts) => {
    expect(read(...rows).printed).toMatchObject([facts]);
  });

  it('keeps the error code of etcd 2', () => {
    const { lines } = read(
      '$ curl http://10.0.0.1:2379/v2/keys/a',
      '{"errorCode":100,"message":"Key not found","cause":"/a","index":4}',
    );
    expect(lines.at(-1)?.raw).toContain('"errorCode":100');
  });

  it('names the host on which an item of an Ansible loop failed', () => {
    const text = 'failed: [pi7] (item=etcd) => {"msg": "Unable to start service etcd: Job for etcd.service failed"}';
    expect(answer(text).hosts).toEqual(['pi7']);
  });

  it.each([
    ['a member ID', 'a8266ecf031671f3 | started | pi2 | https://10.0.0.2:2380 | https://10.0.0.2:2379 | false'],
    ['a label of stat', 'Access: 2026-03-01 10:07:12.000000000 +0000'],
  ])('does not take %s for a host', (_title, row) => {
    expect(read(row).lines.map(({ host }) => host)).toEqual([undefined]);
  });

  it('counts only the last answer of an endpoint', () => {
    const ask = (result: string) => `$ etcdctl endpoint health\nhttps://10.0.0.2:2379 is ${result}`;
    const [bad, good] = [ask('unhealthy: failed to commit proposal'), ask('healthy: successfully committed proposal')];
    expect(read(good, bad).dials).toMatchObject([{ url: 'https://10.0.0.2:2379' }]);
    expect(read(bad, good).dials).toEqual([]);
  });
});

describe('a line', () => {
  it.each([
    ['a table', '| https://10.0.0.2:2379 |  false | 5.001234567s | context deadline exceeded |'],
    ['JSON', 'fatal: [pi4]: FAILED! => {"attempts": 4, "stderr": "context deadline exceeded"}'],
  ])('has its error without the end of %s', (_title, row) => {
    expect(read(row).lines[0]?.error).toBe('context deadline exceeded');
  });

  it('of stat is not one of Bitnami’s start script', () => {
    expect(read('2026-03-01 10:07:12.000000000 +0000').lines[0]?.program).not.toBe('container');
  });

  it('of Bitnami’s start script is no sentence of the user', () => {
    const row =
      'etcd 10:00:04.07 ERROR ==> Headless service domain does not have an IP per initial member in the cluster';
    const { lines } = read('FATA[0246] [etcd] Failed to bring up Etcd Plane: etcd cluster is unhealthy', '', row);
    expect(lines.at(-1)?.program).toBe('container');
    expect(lines.at(-1)?.isProse).toBeUndefined();
  });

  it.each([
    ['dial tcp 10.0.0.1 : 2379 : conect : connection refusd', 'dial tcp 10.0.0.1:2379: connect: connection refused'],
    ['tcp6 0 0 :::2380 :::* LISTEN', 'tcp6 0 0 :::2380 :::* LISTEN'],
    ['ip addr', 'ip addr'],
  ])('typed as "%s" is read as "%s"', (row, message) => {
    expect(read(row).lines[0]?.message).toBe(message);
  });
});

it('proposes commands for a file in /etc/etcd that the error names', () => {
  expect(answer('open /etc/etcd/server.pem: permission denied').commands).toContain('namei -l /etc/etcd/server.pem');
});

describe('a member list with an unstarted member, followed by a timeout', () => {
  const STARTED = [
    '8e9e05c52164694d, started, pi1, https://10.0.0.1:2380, https://10.0.0.1:2379',
    '91bc3c398fb3c146, started, pi2, https://10.0.0.2:2380, https://10.0.0.2:2379',
  ];
  const UNSTARTED = 'fd422379fda50e48, unstarted, , https://10.0.0.3:2380, ';

  it.each<[title: string, isLost: boolean, rows: string[]]>([
    ['two of three started', false, [...STARTED, UNSTARTED]],
    ['the unstarted member listed twice', false, [UNSTARTED, ...STARTED, UNSTARTED.trim()]],
    ['one of two started', true, [...STARTED.slice(1), UNSTARTED]],
    ['one of two started, listed last', true, [UNSTARTED, ...STARTED.slice(1)]],
  ])('with %s means a lost quorum: %s', (_, isLost, rows) => {
    const { findings } = explainText([...rows, 'Error: context deadline exceeded'].join('\n')).diagnosis;
    expect(findings.some(({ id, certainty }) => id === 'member-not-started' && certainty === 'likely')).toBe(isLost);
  });
});
