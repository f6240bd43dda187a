import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { explainStream, explainText } from '../../src/doctor/explain-text.ts';

const read = (...rows: string[]) => explainText(rows.join('\n')).evidence.lines;

describe('the lines of a pasted text', () => {
  it('are read from a rotated log', async () => {
    const { evidence } = await explainStream([gzipSync('E | raft: a\n')]);
    expect([evidence.at, evidence.lines.map(({ raw }) => raw)]).toEqual([0, ['E | raft: a']]);
  });

  it('lack what the user expected, and the end mark of a shell', () => {
    const lines = read('$ cat <<END', 'END', '', '## Expected', 'I want a leader', 'E | raft: a');
    expect(lines.map(({ raw }) => raw).filter((raw) => !raw.includes('Expected'))).toEqual([
      '$ cat <<END',
      'E | raft: a',
    ]);
  });

  it('have their own host, or that of the prompt', () => {
    const [, ...lines] = read('pi@pi1:~$ journalctl', 'E | raft: a', 'Mar  1 10:00:00 pi2 etcd[1]: b');
    expect(lines.map(({ host, row }) => `${row} ${host}`)).toEqual(['2 pi1', '3 pi2']);
  });

  it('are no statements of etcd where the user writes them', () => {
    const [line] = explainText('I think my disk is full', { program: 'etcd' }).evidence.lines;
    expect([line?.isProse, line?.isOwn]).toEqual([true, undefined]);
  });

  it('are settings as far as the file goes', () => {
    expect(read('etcd:', '  tls: on', 'E | raft: a').map(({ isSetting }) => isSetting)).toEqual([
      true,
      true,
      undefined,
    ]);
  });
});

it.each([
  ['crictl logs 1a', '/etc/kubernetes/pki/etcd', 'ca', 'healthcheck-client'],
  ['journalctl -u rke2-server.service', '/var/lib/rancher/rke2/server/tls/etcd', 'server-ca', 'server-client'],
])('commands for a text with "%s" have the files in %s', (sign, folder, ca, client) => {
  const [finding] = explainText(`$ ${sign}\netcdserver: mvcc: database space exceeded`).diagnosis.findings;
  expect(finding?.fix.commands.find((each) => each.includes('etcdctl '))).toContain(
    `--cacert=${folder}/${ca}.crt --cert=${folder}/${client}.crt --key=${folder}/${client}.key`,
  );
});

it('commands for OpenShift have no files of kubeadm', () => {
  const text = '$ oc get pods -n openshift-etcd\n$ crictl logs 1a\netcdserver: mvcc: database space exceeded';
  expect(explainText(text).diagnosis.findings[0]?.fix.commands.at(-1)).toMatch(/ etcdctl alarm disarm$/);
});
