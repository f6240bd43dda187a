/** Hosts in tables, inventories, settings and outputs of other programs. All samples are invented. */
import { describe, expect, it } from 'vitest';
import { readRows } from '../rows.ts';
import { PLAIN, read } from './read-hosts.ts';

describe('lists of hosts', () => {
  it.each(readRows(new URL('host-inventories.txt', import.meta.url), 3))('%s: %s', async (hosts, _what, text) => {
    expect(await read(text ?? '')).toMatchObject({ hosts: hosts?.split(', '), problem: undefined });
  });
});

describe('longer lists of hosts', () => {
  const KUBESPRAY = ['etcd1=ubuntu@10.3.0.1 ssh=192.0.2.11', 'etcd2=ubuntu@10.3.0.2:2222 ssh=192.0.2.12'];
  it.each<[label: string, text: string, hosts: string[]]>([
    ['colours of a terminal', 'Name;IP\n\u001b[32ma\u001b[0m;10.0.0.1', ['a=10.0.0.1']],
    [
      'a heading, empty rows, quotes, other columns',
      'Server im Keller;;;\n;;;\nName;IP-Adresse;Zone;Bemerkung\n\n"pi1";"10.0.0.1";az1;"neu; mit ""SSD"""\n;;;\npi2;10.0.0.2;az2;\n',
      ['pi1=10.0.0.1 zone=az1', 'pi2=10.0.0.2 zone=az2'],
    ],
    [
      'Ansible, INI',
      `# all of them\n[etcd]\npi[1:2]\n\n[web]\nweb1 ansible_host=10.0.0.9 ansible_password="a b;c"\n\n[all:vars]\nansible_user=pi
[etcd:vars]\nansible_port = 2222\n[web]\npi1 ansible_host=10.0.0.1\npi2 ansible_host=10.0.0.2 ansible_port=22\n`,
      ['pi1=pi@10.0.0.1:2222', 'pi2=pi@10.0.0.2:22'],
    ],
    [
      'kubespray, INI',
      `[all]\nnode1 ansible_host=192.0.2.11 ip=10.3.0.1 etcd_member_name=etcd1\nnode2 ansible_host=192.0.2.12 ip=10.3.0.2 etcd_member_name=etcd2 ansible_port=2222
node3 ansible_host=192.0.2.13 ip=10.3.0.3\n[all:vars]\nansible_user=ubuntu\n[kube_control_plane]\nnode1\nnode2\n[etcd:children]\nkube_control_plane\n[kube_node]\nnode3`,
      KUBESPRAY,
    ],
    [
      'kubespray, YAML',
      `---
all:
  vars: { ansible_user: ubuntu, ansible_password: !vault "1234" }
  hosts:
    node1: { ansible_host: 192.0.2.11, ip: 10.3.0.1, etcd_member_name: etcd1 }
    node2: { ansible_host: 192.0.2.12, ip: 10.3.0.2, etcd_member_name: etcd2, ansible_port: 2222 }
    node3: { ansible_host: 192.0.2.13, ip: 10.3.0.3 }
  children:
    kube_control_plane:
      hosts:
        node1:
        node2:
    etcd:
      children:
        kube_control_plane:
    kube_node: { hosts: { node3: } }
`,
      KUBESPRAY,
    ],
    [
      'KubeKey',
      `apiVersion: kubekey.kubesphere.io/v1alpha2
kind: Cluster
spec:
  hosts:
  - {name: node1, address: 192.0.2.11, internalAddress: "10.3.0.1,fd00::1", user: ubuntu, password: "Qx@1"}
  - {name: node2, address: 192.0.2.12, internalAddress: 10.3.0.2, port: 8022, user: ubuntu, privateKeyPath: "~/.ssh/id"}
  - {name: node3, address: 192.0.2.13, internalAddress: 10.3.0.3, user: ubuntu, password: "Qx@1"}
  roleGroups:
    etcd:
    - node[1:2]
    worker:
    - node3
`,
      ['node1=ubuntu@10.3.0.1 ssh=192.0.2.11', 'node2=ubuntu@10.3.0.2:8022 ssh=192.0.2.12 ~/.ssh/id'],
    ],
    [
      'k0sctl',
      `apiVersion: k0sctl.k0sproject.io/v1beta1
kind: Cluster
spec:
  hosts:
  - role: controller+worker
    hostname: c1
    ssh: { address: 10.0.0.1, user: root, port: 22, keyPath: ~/.ssh/id }
  - role: worker
    ssh: { address: 10.0.0.2, user: root }
`,
      ['c1=root@10.0.0.1:22 ~/.ssh/id'],
    ],
    [
      'what ansible-inventory prints',
      `{ "_meta": { "hostvars": { "a": { "ansible_host": "10.0.0.1" }, "b": { "ansible_host": "10.0.0.2" } } },
  "all": { "children": ["etcd", "web"] }, "etcd": { "hosts": ["a"] }, "web": { "hosts": ["b"] } }`,
      ['a=10.0.0.1'],
    ],
    [
      'nmap -oN',
      `Starting Nmap 7.94 ( https://nmap.org )
Nmap scan report for pi1.home (10.0.0.1)
Host is up (0.0012s latency).

PORT   STATE SERVICE
22/tcp open  ssh

Nmap scan report for 10.0.0.2
Host is up.
Nmap scan report for 10.0.0.3 [host down]
Nmap done: 256 IP addresses (2 hosts up) scanned in 2.42 seconds
`,
      ['pi1=10.0.0.1 pi1.home', 'pi2=10.0.0.2'],
    ],
    [
      'nmap -oG',
      `# Nmap 7.94 scan initiated as: nmap -oG - 10.0.0.0/24
Host: 10.0.0.1 (pi1.home)\tStatus: Up
Host: 10.0.0.1 (pi1.home)\tPorts: 22/open/tcp//ssh///
Host: 10.0.0.2 ()\tStatus: Up
Host: 10.0.0.3 ()\tStatus: Down
`,
      ['pi1=10.0.0.1 pi1.home', 'pi2=10.0.0.2'],
    ],
  ])('reads %s', async (_label, text, hosts) => {
    expect(await read(text)).toMatchObject({ hosts, problem: undefined });
  });

  it.each([
    ['INI', '[master]\n10.0.0.1\n[node]\n10.0.0.2\n[k3s_cluster:children]\nmaster\nnode', 'master'],
    [
      'YAML',
      'k3s:\n  children:\n    server:\n      hosts: { 10.0.0.1: }\n    agent:\n      hosts: { 10.0.0.2: }',
      'server',
    ],
    ['a table', 'IP;Role\n10.0.0.1;control-plane\n10.0.0.2;worker', 'control-plane'],
  ])('tells servers from agents in %s', async (_label, text, group) => {
    expect(await read(text)).toEqual({
      hosts: ['pi1=10.0.0.1'],
      note: `Only the hosts in group ${group} are used; 1 other host in the list is skipped.`,
    });
  });

  it('takes all servers if the others are no agents', async () => {
    expect(await read('[servers]\n10.0.0.1\n[storage]\n10.0.0.2')).toMatchObject({ hosts: PLAIN });
  });

  it('says which hosts are left out', async () => {
    expect((await read('[etcd]\npi1 ansible_host=10.0.0.1\n[web]\na\nb')).note).toBe(
      'Only the hosts in group etcd are used; 2 other hosts in the list are skipped.',
    );
  });
});

describe('what programs print', () => {
  it.each<[label: string, text: string, hosts: string[], note?: string]>([
    [
      'neighbours, one of them without an answer',
      '10.0.0.1 dev eth0 lladdr dc:a6:32:00:00:01 REACHABLE\n10.0.0.2 dev eth0 lladdr dc:a6:32:00:00:02 STALE\n10.0.0.9 dev eth0 FAILED',
      PLAIN,
      'Skipped: 10.0.0.9 (offline). Only the addresses in this text were used.',
    ],
    [
      'a mail',
      'Hello,\nhere are the servers: 10.0.0.1 and 10.0.0.2.\nPassword hunter2\nBye',
      PLAIN,
      'Only the addresses in this text were used.',
    ],
  ])('is read: %s', async (_label, text, hosts, note) => {
    expect(await read(text)).toMatchObject({ hosts, problem: undefined, ...(note !== undefined && { note }) });
  });

  it.each([
    ['a word on each side of the address', 'pi1 10.0.0.1 hunter2 x\npi2 10.0.0.2 hunter3 x'],
    ['two columns of addresses', 'a  10.0.0.1  192.0.2.1  up\nb  10.0.0.2  192.0.2.2  up'],
  ])('is refused if it is unclear: %s', async (_label, text) => {
    expect(await read(text)).toMatchObject({ hosts: [], problem: expect.not.stringMatching(/hunter/) });
  });
});

it('reports a mistyped ansible_host instead of looking up the name of its host', async () => {
  expect((await read('[etcd]\npi1 ansible_host=10.0.0.999')).problem).toBe(
    'Invalid IPv4 address: expected four numbers from 0 to 255.',
  );
});
