import { describe, expect, it } from 'vitest';
import { explainLogs } from '../../src/doctor/explain.ts';
import { explainText } from '../../src/doctor/explain-text.ts';
import { readRows } from '../rows.ts';

describe('explainLogs', () => {
  it.each(readRows(new URL('explain.txt', import.meta.url), 3))('explains %s: %s', (id, sentence = '', line = '') => {
    const [first] = explainLogs([{ host: 'pi1', lines: ['{"level":"info","msg":"starting"}', line] }]);
    expect(first).toMatchObject({ id, sentence: expect.stringMatching(sentence) });
  });

  it('returns nothing for unknown lines and for "remote error" alone', () => {
    expect(
      explainLogs([
        {
          host: 'pi1',
          lines: ['rejected connection: remote error: tls: bad certificate', 'ready to serve client requests'],
        },
      ]),
    ).toEqual([]);
  });

  it.each([
    ['listen tcp 0.0.0.0:443: bind: permission denied', /^Compare 0\.0\.0\.0:443 with/],
    ['bind: The requested address is not valid in its context', /^Compare that address with/],
  ])('names the address in the fix of %s', (line, words) => {
    expect(explainText(line).diagnosis.findings[0]?.fix.words[0]).toMatch(words);
  });

  it('offers no replay for a folder in place of a file, which a replay does not replace', () => {
    const fixOf = (reason: string) =>
      explainText(`{"level":"fatal","msg":"discovery failed","error":"${reason}"}`).diagnosis.findings[0];
    expect(fixOf('open /etc/etcd/ssl/server.pem: no such file or directory')).toMatchObject({
      id: 'file-missing',
      fix: { by: 'replay' },
    });
    const folder = fixOf('read /etc/etcd/ssl/server.pem: is a directory');
    expect(folder).toMatchObject({ id: 'file-missing' });
    expect(folder?.fix).not.toHaveProperty('by');
  });

  it('explains a cause once, with the profile name and without control characters', () => {
    const lines = Array.from({ length: 20 }, () => 'lookup evil\u202e.home: no such host');
    const found = explainLogs([{ host: 'pi1', lines }], 'home');
    expect(found).toHaveLength(1);
    expect(JSON.stringify(found)).not.toContain('\u202e');
    expect(found[0]?.next.join(' ')).toContain('etcd-wizard handoff dns home');
  });

  it.each(['/srv/apps/data', '/etc/etcd/ssl/peer.pem'])('leaves a denied access to %s to the doctor', (path) => {
    const lines = [`{"level":"fatal","msg":"discovery failed","error":"open ${path}: permission denied"}`];
    const [first] = explainLogs([{ host: 'pi1', lines }], 'home');
    expect(first?.next.slice(1)).toEqual(['etcd-wizard doctor home --fix']);
  });

  it('names the profile’s field for an image that cannot be pulled', () => {
    const lines = ['E0104 pod_workers.go:1324] err="Back-off pulling image \\"registry.k8s.io/etcd:3.6.16-0\\""'];
    const [first] = explainLogs([{ host: 'pi1', lines }], 'home');
    expect(first?.next).toEqual([expect.stringContaining('etcd.image'), 'etcd-wizard profile edit home']);
  });

  it('omits consequences of the cause', () => {
    const found = explainLogs([
      { host: 'pi1', lines: ['open /etc/etcd/ssl/peer.pem: no such file or directory'] },
      {
        host: 'pi2',
        lines: ['publish error: etcdserver: request timed out', 'dial tcp 10.0.0.1:2380: connect: connection refused'],
      },
    ]);
    expect(found.map(({ id }) => id)).toEqual(['file-missing']);
  });
});

describe('explainLogs names', () => {
  const explain = (...lines: string[]) => explainLogs([{ host: 'pi1', lines }]).map(({ id }) => id);

  it('four causes at most', () => {
    const lines = [
      'listen tcp 10.0.0.1:2380: bind: address already in use',
      'listen tcp 10.0.0.1:2380: bind: cannot assign requested address',
      'open /a.pem: no such file or directory',
      'tls: private key does not match public key',
      'flag provided but not defined: -colour',
      'write /a: no space left on device',
    ];
    expect(explain(...lines)).toHaveLength(4);
  });

  it('no mere possibility', () => {
    expect(explainText('context deadline exceeded').diagnosis.findings).not.toEqual([]);
    expect(explain('context deadline exceeded')).toEqual([]);
  });
});
