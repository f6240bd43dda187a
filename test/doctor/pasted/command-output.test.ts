/** A pasted terminal session: its commands and what they printed are facts like those that hosts deliver. */
import { describe, expect, it } from 'vitest';
import { explainText } from '../../../src/doctor/explain-text.ts';
import { readPrinted } from '../../../src/doctor/printed/read.ts';
import { splitOutputs } from '../../../src/doctor/printed/split.ts';
import { answer, rejected } from '../answer.ts';

const read = (text: string) => readPrinted(splitOutputs(text.split('\n')));

describe('a command is found after', () => {
  it.each([
    ['root@pi1:~# ls -l /etc/x.pem', 'pi1'],
    ['[root@pi1 ~]# ls -l /etc/x.pem', 'pi1'],
    ['pi@pi1:~ $ sudo ls -l /etc/x.pem', 'pi1'],
    ['pi1:~ anna$ ls -l /etc/x.pem', 'pi1'],
    ['$ ssh -p 2222 pi@pi1 ls -l /etc/x.pem', 'pi1'],
    ['# ls -l /etc/x.pem', undefined],
    ['> ls -l /etc/x.pem', undefined],
    ['ls -l /etc/x.pem', undefined],
  ])('%s', (row, host) => {
    const [output] = splitOutputs([row, 'a']);
    expect(output).toMatchObject({ command: 'ls -l /etc/x.pem', rows: ['a'], end: 2 });
    expect(output?.host).toBe(host);
  });

  it('no comment and no setting', () => {
    const rows = ['# the name of the member', 'ETCD_NAME=pi1', 'listen: 10.0.0.1 # all'];
    expect(splitOutputs(rows)).toMatchObject([{ command: '', rows }]);
  });
});

describe('facts are read from', () => {
  const member = { name: 'pi1', peerUrls: ['https://10.0.0.1:2380'], clientUrls: ['https://10.0.0.1:2379'] };
  it.each([
    ['8e9e05c52164694d, started, pi1, https://10.0.0.1:2380, https://10.0.0.1:2379, false', { memberList: [member] }],
    [
      '10.0.0.1   8e9e05c52164694d   pi1   https://10.0.0.1:2380   https://10.0.0.1:2379   false',
      { memberList: [member] },
    ],
    [
      '{"header":{"raft_term":2},"members":[{"ID":10276657743932975437,"name":"pi1","peerURLs":["https://10.0.0.1:2380"],"clientURLs":["https://10.0.0.1:2379"]}]}',
      { memberList: [{ ...member, id: '10276657743932975437' }] },
    ],
    [
      '| 8e9e05c52164694d | started | pi1 | https://10.0.0.1:2380 | https://10.0.0.1:2379 |      false |',
      { memberList: [member] },
    ],
    [
      '8e9e05c52164694d: name=pi1 peerURLs=https://10.0.0.1:2380 clientURLs=https://10.0.0.1:2379 isLeader=true',
      { memberList: [member] },
    ],
    [
      '8e9e05c52164694d, unstarted, , https://10.0.0.1:2380, , false',
      { memberList: [{ ...member, name: '', clientUrls: [] }] },
    ],
    ['10.0.0.1:2379 is healthy: successfully committed', { health: [{ url: '10.0.0.1:2379', isHealthy: true }] }],
    ['| 10.0.0.1:2379 |  false | 5.0s | context |', { health: [{ url: '10.0.0.1:2379', isHealthy: false }] }],
    [
      'LISTEN 0 4096 *:2379 *:* users:(("etcd",pid=81,fd=7))',
      { listeners: [{ address: '*', port: 2379, process: 'etcd', pid: 81 }] },
    ],
    [
      'etcd 81 etcd 7u IPv4 123 0t0 TCP 127.0.0.1:2379 (LISTEN)',
      { listeners: [{ address: '127.0.0.1', port: 2379, process: 'etcd', pid: 81 }] },
    ],
    ['/dev/sda1 30G 30G 0 100% /var', { disks: [{ mountedOn: '/var', usedPercent: 100 }] }],
    ["ls: cannot access '/etc/x.pem': No such file or directory", { files: [{ path: '/etc/x.pem', exists: false }] }],
    ['notAfter=Dec  1 00:00:00 2026 GMT', { certificates: [{ notAfter: Date.UTC(2026, 11, 1) }] }],
  ])('%s', (row, facts) => {
    expect(read(row)[0]).toMatchObject(facts);
  });

  it('the folder that ls was given', () => {
    const [found] = read('$ ls -l /etc/etcd\n-rw------- 1 root root 227 Mar  1 10:07 key.pem');
    expect(found?.files).toEqual([
      { path: '/etc/etcd/key.pem', exists: true, mode: 0o600, owner: 'root', bytes: 227, isFolder: false },
    ]);
  });
});

/** As the programs print it. */
describe('a command and what it printed are facts:', () => {
  const folder = { exists: true, mode: 0o755, owner: 'root', isFolder: true };
  const PI1 = { name: 'CN=pi1,O=lab', from: Date.UTC(2026, 11, 1), to: Date.UTC(2027, 11, 1) };
  it.each<[command: string, rows: string[], facts: object]>([
    [
      'namei -l /etc/tls/k.pem',
      [
        'f: /etc/tls/k.pem',
        'drwxr-xr-x root root /',
        'drwxr-xr-x root root etc',
        'drwxr-xr-x root root tls',
        '-rw------- etcd etcd k.pem',
      ],
      {
        files: [
          { ...folder, path: '/' },
          { ...folder, path: '/etc' },
          { ...folder, path: '/etc/tls' },
          { path: '/etc/tls/k.pem', exists: true, mode: 0o600, owner: 'etcd', isFolder: false },
        ],
      },
    ],
    [
      'stat /etc/k.pem',
      [
        '  Size: 241   Blocks: 8   IO Block: 4096   regular file',
        'Access: (0600/-rw-------)  Uid: (    0/    root)   Gid: (    0/    root)',
      ],
      { files: [{ path: '/etc/k.pem', exists: true, mode: 0o600, owner: 'root', isFolder: false }] },
    ],
    [
      'ls /etc/tls',
      ['c.pem  k.pem  notes'],
      {
        files: [
          { path: '/etc/tls/c.pem', exists: true },
          { path: '/etc/tls/k.pem', exists: true },
        ],
      },
    ],
    [
      'openssl x509 -in c.pem -noout -pubkey | openssl sha256',
      [`SHA2-256(stdin)= ${'0a'.repeat(32)}`],
      { publicKey: { path: 'c.pem', digest: '0a'.repeat(32), isCertificate: true } },
    ],
    [
      'openssl rsa -in k.pem -noout -modulus | openssl md5',
      [`(stdin)= ${'0A'.repeat(16)}`],
      { publicKey: { path: 'k.pem', digest: '0a'.repeat(16), isCertificate: false } },
    ],
    [
      'openssl x509 -in c.pem -noout -subject -issuer -dates',
      [
        'subject=/O=lab/CN=pi1',
        'issuer=O = lab, CN = pi1',
        'notBefore=Dec  1 00:00:00 2026 GMT',
        'notAfter=Dec  1 00:00:00 2027 GMT',
      ],
      { certificates: [{ path: 'c.pem', subject: PI1.name, issuer: PI1.name, notBefore: PI1.from, notAfter: PI1.to }] },
    ],
    [
      'openssl x509 -in c.pem -noout -text',
      [
        '        Version: 3 (0x2)',
        '        Signature Algorithm: ecdsa-with-SHA256',
        '        Subject: CN = pi1',
        '    Signature Algorithm: ecdsa-with-SHA256',
      ],
      {
        certificates: [
          { path: 'c.pem', subject: 'CN=pi1', names: { dnsNames: [], ipAddresses: [] }, usages: [], isCa: false },
        ],
      },
    ],
    [
      'ip a',
      [
        '2: eth0: <BROADCAST,UP> mtu 1500',
        '    inet 10.0.0.1/24 brd 10.0.0.255 scope global eth0',
        '    inet6 fd00::2/64 scope global',
      ],
      { addresses: ['10.0.0.1', 'fd00::2'] },
    ],
    ['ip -br a', ['eth0             UP             10.0.0.1/24 fd00::2/64'], { addresses: ['10.0.0.1', 'fd00::2'] }],
    [
      'nslookup pi2.lan',
      ['Server:  10.0.0.53', '', 'Name:  pi2.lan', 'Address: 10.0.0.2'],
      { lookups: [{ name: 'pi2.lan', addresses: ['10.0.0.2'] }] },
    ],
    ['date', ['Tue Dec  1 00:00:00 UTC 2026'], { time: PI1.from }],
    [
      'curl -k https://10.0.0.1:2379/health',
      ['{"health":"true","reason":""}'],
      { health: [{ url: 'https://10.0.0.1:2379', isHealthy: true }], outcome: 'answered' },
    ],
    ['etcdctl alarm list', ['memberID:10276657743932975437 alarm:NOSPACE'], { alarms: ['NOSPACE'] }],
    ['etcdctl alarm list', [''], { alarms: [] }],
    [
      'crictl ps -a',
      [
        '5d2b8e5f1a2b3       fce326961ae2d       3 minutes ago       Exited              etcd                12                  1a2b3c4d5e6f7',
      ],
      { containers: [{ name: 'etcd', isRunning: false }] },
    ],
    [
      'docker ps',
      ['5d2b8e5f1a2b   quay.io/coreos/etcd:v3.5.9   "etcd"   2 hours ago   Up 2 hours   2379-2380/tcp   etcd0'],
      { containers: [{ name: 'etcd0', isRunning: true }] },
    ],
    [
      'kubectl get pods',
      ['etcd-cp1   0/1     Running   12 (3m ago)   2d'],
      { services: [{ name: 'etcd-cp1', isRunning: false }] },
    ],
    [
      'systemctl status etcd',
      ['● etcd.service - etcd', '     Active: active (running) since Tue 2026-12-01 10:00:00 UTC; 2h 3min ago'],
      { services: [{ name: 'etcd', isRunning: true }] },
    ],
    // Its manager starts it again and again.
    [
      'systemctl status etcd',
      ['● etcd.service - etcd', '     Active: active (running) since Tue 2026-12-01 10:00:00 UTC; 5s ago'],
      { services: [{ name: 'etcd', isRunning: false }] },
    ],
  ])('%s: %j', (command, rows, facts) => {
    const [{ command: _typed, end: _row, ...found } = { command, end: 0 }] = read([`$ ${command}`, ...rows].join('\n'));
    expect(found).toEqual(facts);
  });
});

describe('printed certificates decide', () => {
  const REFUSED = rejected('10.7.0.9', 'remote error: tls: bad certificate');
  const UNHEALTHY =
    '$ etcdctl --endpoints=https://10.7.0.5:2379 --cacert ca --cert c --key k endpoint health\nhttps://10.7.0.5:2379 is unhealthy: failed to commit proposal: context deadline exceeded';
  const show = (file: string, ...rows: string[]) => [`$ openssl x509 -in ${file} -noout -text`, ...rows].join('\n');

  it('which name is missing', () => {
    const names = show('server.pem', 'X509v3 Subject Alternative Name:', '    DNS:pi1, IP Address:127.0.0.1');
    expect(answer([UNHEALTHY, REFUSED, names].join('\n')).sure).toEqual(['likely server-san-missing']);
    const others = names.replace('127.0.0.1', '10.7.0.5');
    expect(answer([UNHEALTHY, REFUSED, others].join('\n')).sure).toEqual([]);
  });

  it('that another CA signed', () => {
    const leaf = show('server.pem', 'Issuer: CN = new-ca', 'Subject: CN = pi1');
    const ca = (name: string) => show('ca.pem', `Issuer: CN=${name}`, `Subject: CN=${name}`, '    CA:TRUE');
    expect(answer([REFUSED, leaf, ca('old-ca')].join('\n')).sure).toEqual(['likely wrong-ca']);
    expect(answer([REFUSED, leaf, ca('new-ca')].join('\n')).sure).toEqual([]);
  });

  it('whether the certificate or its CA lacks the usage', () => {
    const line = rejected('10.7.0.9', 'x509: certificate specifies an incompatible key usage');
    const usage = (...usages: string[]) => [
      'X509v3 Extended Key Usage:',
      `    ${usages.map((each) => `TLS Web ${each} Authentication`).join(', ')}`,
    ];
    const leaf = show('kv.pem', 'Issuer: CN = ca 1', 'Subject: CN = kv', ...usage('Server', 'Client'));
    const ca = (...usages: string[]) => show('ca.pem', 'Subject: CN = ca 1', ...usage(...usages), '    CA:TRUE');
    const limited = answer([line, leaf, ca('Server')].join('\n'));
    expect(limited.sure).toEqual(['proved ca-usage-limited']);
    expect(limited.commands.join()).toContain('ca.pem');
    expect(answer([line, leaf, ca('Server', 'Client')].join('\n')).sure).toEqual(['likely client-without-client-auth']);
  });
});

describe('a printed member list', () => {
  const LIST =
    '$ etcdctl member list\n8e9e05c52164694d, started, kv1, https://10.7.0.1:2380, https://10.7.0.1:2379, false';

  it('shows that an endpoint is the peer port', () => {
    const health = '10.7.0.1:2380 is unhealthy: failed to connect: context deadline exceeded';
    const plain =
      'rejected connection from "10.7.0.1:4012" (error "tls: first record does not look like a TLS handshake")';
    expect(answer([LIST, health, plain].join('\n')).sure[0]).toBe('likely client-dials-peer-port');
  });

  it('names the member behind an address', () => {
    const error = 'Error: dial tcp 10.7.0.1:2379: i/o timeout';
    expect(explainText(`${LIST}\n${error}`).diagnosis.findings[0]?.hosts).toEqual(['kv1']);
  });
});

it.each([
  ['[root@cp1 ~]# crictl logs 1a2b', ['cp1']],
  ['anna@laptop:~$ kubectl logs -n kube-system etcd-cp1', ['cp1']],
  ['anna@laptop:~$ kubectl logs -n kube-system calico-node-7x', []],
])('the host of a log comes from its command: %s', (command, hosts) => {
  const line = '{"level":"fatal","caller":"etcdmain/etcd.go:204","msg":"open /etc/x.pem: no such file or directory"}';
  expect(explainText(`${command}\n${line}`).diagnosis.findings[0]?.hosts).toEqual(hosts);
});
