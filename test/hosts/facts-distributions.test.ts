/** All facts of two hosts, from what the script prints there. After a change: npx vitest run test/hosts/facts-distributions.test.ts -u */
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import type { FactQuestions } from '../../src/base/facts.ts';
import { parseFactReport } from '../../src/hosts/facts-lines.ts';
import { parseFacts } from '../../src/hosts/facts-parse.ts';

const encode = (text: string | Buffer): string => Buffer.from(text).toString('base64');
const questions: FactQuestions = {
  files: ['/etc/etcd/etcd.conf', '/etc/etcd/der', '/etc/etcd/closed', '/etc/etcd/none', '/etc/etcd/current'],
  secrets: ['/etc/etcd/key.pem'],
  paths: ['/etc/etcd', '/etc/etcd/dangling'],
  publicKeys: true,
  dataDirs: ['/var/lib/etcd', '/srv/etcd', '/var/lib/none'],
  mounts: ['/var/lib/etcd', '/srv/etcd'],
  names: ['pi2.lan', 'pi9.lan'],
  routes: ['10.0.0.2', '10.0.0.9'],
  reverse: ['10.0.0.2'],
  services: ['etcd', 'none'],
};

const DEBIAN = `hostname\tpi1
machineid\t0123456789abcdef0123456789abcdef
os\tID\tdebian
os\tVERSION_ID\t"13"
os\tPRETTY_NAME\t"Debian \\"13\\""
arch\taarch64
kernel\t6.12.1
uptime\t100.25
bits\t64
init\tsystemd
timekeeper\tsystemd-timesyncd\tyes\tsystemd-timesyncd.service
ip\t1: lo    inet 127.0.0.1/8 scope host lo
ip\t2: eth0    inet 10.0.0.1/24 scope global eth0
ip\t2: eth0    inet6 fd00::1/64 scope global
ip\tno address
lease\tindex\t2
address\tpi2.lan\t10.0.0.2
address\tpi2.lan\tfd00::2
source\t10.0.0.2\t10.0.0.1
reverse\t10.0.0.2\tpi2.lan
etcd\t/usr/bin/etcd
etcdversion\tetcd Version: 3.5.16
etcdctl\t/usr/bin/etcdctl
etcdctlversion\tetcdctl version: 3.5.15
etcdutl\t/usr/bin/etcdutl
kubelet\t/usr/bin/kubelet
package\tapt\tarm64
installed\tetcd-server\tinstalled\t3.5.16-4
installed\topenssl\tinstalled\t3.5.1-1
ss\tLISTEN 0 4096 10.0.0.1:2379 0.0.0.0:* users:(("etcd",pid=612,fd=7))
mount\t/var/lib/etcd\t/\t/var/lib/etcd
mount\t/srv/etcd\t/srv/etcd
mount\t/gone\t/gone
fs\t4096\t1000\t10\text2/ext3\t/
fs\t512\t4000\t20\txfs\t/srv/etcd
mounted\t/srv\txfs\t/dev/sda1
mounted\t/\text4\t/dev/mmcblk0p2
readonly\t/
sdcard\t/
stat\t/etc/etcd/etcd.conf\t644\troot\tetcd\t9\tregular file\t1700000000
content\t/etc/etcd/etcd.conf
${encode('ETCD_A=1\n')}
sum\t${'a'.repeat(64)}  /etc/etcd/etcd.conf
stat\t/etc/etcd/der\t4600\troot\troot\t2\tregular empty file\t0
content\t/etc/etcd/der
${encode(Buffer.from([0xff, 0xfe]))}
denied\t/etc/etcd/closed
stat\t/etc/etcd/current\t777\troot\troot\t5\tdirectory\t1700000000
link\t/etc/etcd/current\t/etc/etcd/tls/3
stat\t/etc/etcd/key.pem\t600\tetcd\tetcd\t227\tregular file\t1700000000
publickey\t/etc/etcd/key.pem
${encode('public')}
stat\t/etc/etcd\t750\troot\tetcd\t4096\tdirectory\t1700000000
link\t/etc/etcd/dangling\t/nowhere
link\t/etc/root\t/
content\t/etc/etcd
${encode('not asked for')}
stat\t/var/lib/etcd\t700\tetcd\tetcd\t4096\tdirectory\t0
datadir\t/var/lib/etcd\tno\tyes
denied\t/srv/etcd
unit\tId=etcd.service
unit\tLoadState=loaded
unit\tActiveState=active
unit\tFragmentPath=/etc/systemd/system/etcd.service
unit\tNeedDaemonReload=yes
atboot\tetcd.service
etcduser\tyes
cores\t4
memory\t4096
firewall\tfirewalld
selinux\t1
released\t3.5.36
etcdprocess\t612\tetcd\tetcd\t/var/lib/etcd\t/usr/bin/etcd\t\t3.5.16\t65536\t23\t/var/log/etcd.log
status\tUid 998 998 998 998
status\tGid 997 996 997 997
status\tGroups 996 20
status\tCapEff 0000000000000002
started\t5025
argv\t
${encode('/usr/bin/etcd\0--config-file\0etcd.yml\0')}
environ\t
${encode('ETCD_NAME=pi1\nHOME=/root\n')}
etcdprocess\t700\troot\t\t/\t\t${'ab'.repeat(32)}\t\t\t0\t
status\tUid 0 0 0 0
status\tCapEff 0000000000000000
argv\t
${encode('etcd\0--config-file=/var/lib/etcd/etcd.yml\0')}
etcdprocess\tself\troot
argv\t
${encode('etcd\0')}
text\t/var/lib/etcd/./etcd.yml\t\t1700000000
${encode('data-dir: /srv/host\n')}
text\t/var/lib/etcd/etcd.yml\t700\t0
${encode('data-dir: /srv/inside\n')}
text\t/etc/other.yml\t
${encode('data-dir: /srv/other\n')}
`;
const ALPINE = `hostname\tpi2
os\tID\talpine
os\tPRETTY_NAME\t'Alpine Linux'
arch\tarmv7l
bits\t32
init\topenrc
timekeeper\tchronyd\tno\tbad unit
ifconfig\teth0      Link encap:Ethernet
ifconfig\t          inet addr:10.0.0.2  Bcast:10.0.0.255
ifconfig\t          inet6 addr: fd00::2/64 Scope:Global
ifconfig\tlo: flags=73
ifconfig\t        inet 127.0.0.1  netmask 255.0.0.0
lease\tname\teth0
etcd\t/usr/local/bin/etcd
etcdversion\tExec format error
etcdctl\t/usr/local/bin/etcdctl
etcdctlversion\tExec format error
package\tapk\tarmhf
apkinstalled\topenssl-3.5.1-r0 aarch64 {openssl} (Apache-2.0) [installed]
netstat\ttcp        0      0 10.0.0.2:2379          0.0.0.0:*               LISTEN      612/etcd
netstat\ttcp6       0      0 :::2380                 :::*                    LISTEN      612/etcd
netstat\tudp        0      0 10.0.0.2:53            0.0.0.0:*                           613/dns
proctcp\t  sl  local_address rem_address   st
proctcp\t   0: 0100007F:094B 00000000:0000 0A
rc\tetcd\tcrashed\tyes\t
etcduser\tno
selinux\t0
firewall\tnone
`;

it.each([
  ['debian', DEBIAN, 'sudo'],
  ['alpine', ALPINE, 'doas'],
] as const)('the facts of a host with %s are as in the file', async (name, body, privilege) => {
  const { records, complete } = parseFactReport(`@etcd-wizard-facts\n${body}end\t`);
  expect(complete).toBe(true);
  const facts = parseFacts(records, {
    host: name,
    questions,
    user: 'pi',
    uid: 1000,
    privilege,
    clock: { skewMs: 5, errorMs: 2 },
    hostNow: 1_700_000_000_000,
  });
  await expect(stringify(facts, { lineWidth: 0 })).toMatchFileSnapshot(`facts-${name}.txt`);
});
