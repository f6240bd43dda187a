/** Texts of any length, in the shapes that make a reader go back over its input. */
import { createRandom } from '../doctor/measures/random.ts';

/** `row` is repeated between `head` and `tail`. In each copy, NAME and ADDRESS get new values. */
export interface Shape {
  head?: string;
  row: string;
  tail?: string;
}

const LETTERS = [...'bcdfghjklmnpqrstvwxz'];

export function buildText({ head = '', row, tail = '' }: Shape, rows: number, seed: number): string {
  const random = createRandom(seed);
  const copies = Array.from({ length: rows }, () => {
    const name = Array.from({ length: 7 }, () => random.pick(LETTERS)).join('');
    const address = [10, ...Array.from({ length: 3 }, () => 100 + random.below(100))].join('.');
    return row.replaceAll('NAME', name).replaceAll('ADDRESS', address);
  });
  return head + copies.join('') + tail;
}

export const LOGS: Record<string, Shape> = {
  'a retry loop': { row: 'Error: context deadline exceeded\n' },
  'distinct errors': { row: 'NAME failed\n' },
  'commands with output': { row: '$ ls /NAME\nmissing\n' },
  'a continued command': { head: 'etcd \\\n', row: '  --name=a \\\n' },
  variables: { row: 'ETCD_NAME=a\nETCD_DATA_DIR=/b\n' },
  'configuration files': { row: 'name: a\ninitial-cluster: a\n---\n' },
  'blocks of settings': { row: 'a:\n  b: c\ntext\n' },
  'an unclosed key': { head: '-----BEGIN PRIVATE KEY-----\n', row: 'NAMENAME\n' },
  'one long line': { head: 'Error: ', row: 'ADDRESS ' },
};

const PATRONI = 'scope: a\netcd3:\n  hosts: kv1:2379\n';
const ETCDCTL = 'etcdctl --endpoints=https://ADDRESS:2379 get NAME\n';

/** By the file's name and the shape. */
export const CLIENT_FILES: Record<string, Shape> = {
  'job.sh, commands': { head: '#!/bin/sh\nexport ETCDCTL_CACERT=/ca.pem\n', row: ETCDCTL },
  'job.sh, commands and assignments': { head: '#!/bin/sh\n', row: `export ETCDCTL_CACERT=/NAME.pem\n${ETCDCTL}` },
  'job.sh, a list of addresses': { head: 'etcdctl --endpoints=', row: 'https://ADDRESS:2379,' },
  'job.sh, one long line': { head: 'etcdctl', row: ' --endpoints=https://ADDRESS:2379' },
  'job.sh, an unclosed quote': { head: 'etcdctl get "a\n', row: 'echo NAME\n' },
  'job.sh, another program': { head: '#!/bin/sh\nexport CA=/ca.pem\n', row: 'app --etcd=https://ADDRESS:2379\n' },
  'app.env, repeated keys': { row: 'ETCD_ENDPOINTS=https://ADDRESS:2379\n' },
  'app.service, commands': { head: '[Service]\n', row: `ExecStartPre=${ETCDCTL}` },
  'patroni.yml, keys': { head: PATRONI, row: 'NAME: a\n' },
  'patroni.yml, repeated keys': { head: PATRONI, row: 'NAME: a\nNAME: b\n' },
  'patroni.yml, an unclosed list': { head: `${PATRONI}tags: [\n`, row: 'NAME: a\n' },
  'kubeadm.yaml, documents': { row: 'etcd:\n  external:\n    endpoints: [https://ADDRESS:2379]\n---\n' },
  'prometheus.yml, jobs': {
    head: 'scrape_configs:\n',
    row: '- job_name: NAME\n  static_configs: [{targets: [ADDRESS:2379]}]\n',
  },
  'prometheus.yml, unknown keys': {
    head: 'scrape_configs:\n- job_name: etcd\n  static_configs: [{targets: [kv1:2379]}]\n',
    row: '  NAME: a\n',
  },
  'patroni.yml, aliases': { head: PATRONI, row: 'NAME: &NAME [a]\nxNAME: *NAME\n' },
  'compose.yaml, services': { head: 'services:\n', row: `  NAME:\n    image: a\n    command: ${ETCDCTL}` },
  'compose.yaml, shared variables': {
    head: 'x-a: &a\n',
    row: '  NAME: a\n',
    tail: `services:\n  a:\n    environment: *a\n    command: ${ETCDCTL}`,
  },
  'app.json, one long line': { head: '{', row: '"NAME":"/NAME.pem",', tail: '"etcd":"https://kv1:2379"}' },
  'app.toml, sections': { head: '[etcd]\nurl = "https://kv1:2379"\n', row: '[NAME]\nca = "/NAME.pem"\n' },
  'nginx.conf, locations': { head: 'server {\n', row: 'location /NAME { proxy_pass ADDRESS:2379; }\n', tail: '}' },
  'nginx.conf, unclosed blocks': { row: 'location /NAME {\n', tail: 'proxy_pass https://kv1:2379;\n' },
  'haproxy.cfg, backends': { row: 'backend NAME\n  server a ADDRESS:2379 ssl\nfrontend f\n  use_backend xNAMEx\n' },
  'Corefile, zones': { row: 'NAME {\n  etcd {\n    import tls\n    endpoint https://ADDRESS:2379\n  }\n}\n' },
  'app.py, calls': { head: 'import etcd3\n', row: 'NAME = etcd3.client(host="ADDRESS", ca_cert="/NAME.pem")\n' },
  'app.go, unclosed calls': { head: 'clientv3.New(clientv3.Config{\n', row: 'Endpoints: []string{"ADDRESS:2379",\n' },
};

const ALIASES = '{ ansible_host: &NAME ADDRESS, a: &xNAME [*NAME], b: *xNAME }';

export const HOST_LISTS: Record<string, Shape> = {
  'typed lines': { row: 'pi@ADDRESS\n' },
  '/etc/hosts': { head: '127.0.0.1 localhost\n', row: 'ADDRESS NAME.lan NAME\n' },
  'a table with a repeated host': { head: 'Name;IP\n', row: 'a;10.0.0.1\n' },
  'an INI inventory': { row: '[NAME]\nNAME ansible_host=ADDRESS\n' },
  'a YAML inventory': { head: 'all:\n  hosts:\n', row: '    NAME: { ansible_host: ADDRESS }\n' },
  'YAML aliases': { head: 'all:\n  hosts:\n', row: `    NAME: ${ALIASES}\n` },
  'broken JSON in one line': { head: '{"hosts": [', row: '"ADDRESS"] ' },
  'one long line': { head: 'a b c d e f\n', row: 'NAME,ADDRESS ' },
};

const PROFILE = 'schemaVersion: 1\nname: lab\nhosts:\n  - { name: pi1, address: 10.0.0.1 }\n';

export const PROFILES: Record<string, Shape> = {
  'unknown fields': { head: PROFILE, row: 'NAME: 1\n' },
  'a repeated field': { head: PROFILE, row: 'NAME: 1\n', tail: 'name: lab\n' },
  flags: { head: `${PROFILE}etcd:\n  extraArgs:\n`, row: '    NAME: a\n' },
  'errors in one long line': { head: `${PROFILE}a: [`, row: '"NAME"] ' },
  aliases: { head: PROFILE, row: `NAME: ${ALIASES}\n` },
  'reused anchors': { head: PROFILE, row: 'NAME: &a [&a b, *a]\n', tail: 'last: *missing\n' },
};

const BLOCK = '-----BEGIN CERTIFICATE-----\nNAMEA\n';

export const PEM_FILES: Record<string, Shape> = {
  blocks: { row: `${BLOCK}-----END CERTIFICATE-----\n` },
  'unclosed blocks': { row: BLOCK, tail: '-----END CERTIFICATE-----\n' },
  'one long line': { row: BLOCK.replaceAll('\n', ' ') },
};
