/** The member that a fake host shows, and how the doctor goes on without root access. */
import { describe, expect, it } from 'vitest';
import { WizardError } from '../../../src/base/errors.ts';
import { gatherHost } from '../../../src/doctor/gather/host.ts';
import { DOCTOR_FILES_SCRIPT } from '../../../src/hosts/scripts/doctor-files.ts';
import type { Transport } from '../../../src/hosts/transport.ts';
import { process, type Records, record, text, unit } from '../../hosts/discovery/report.ts';
import { fakeTransport } from '../../support/fake-transport.ts';

async function gather(records: Records, { kind = 'ssh', privilege = 'root', refusesRoot = false } = {}) {
  const lines = [record('uptime', ['50.0']), ...records.flat()].flatMap(({ key, fields, data }) => [
    [key, ...fields].join('\t'),
    ...(data.length > 0 ? [data.toString('base64')] : []),
  ]);
  const head = ['@etcd-wizard-clock 1700000050000000000', `@etcd-wizard-look ${privilege} uid=1000(pi)`];
  const asked: string[] = [];
  const host: Transport = fakeTransport('pi1', (_, { input }) => {
    if (refusesRoot && host.privilege !== 'none') throw new WizardError('privilege', 'No root');
    if (!String(input).includes(DOCTOR_FILES_SCRIPT.slice(-200)))
      return { code: 42, stdout: [...head, '@etcd-wizard-facts', ...lines, 'end\t\n'].join('\n') };
    asked.push(String(input));
    return { stdout: '@etcd-wizard-facts\nend\t\n' };
  });
  Object.assign(host, { label: 'pi@pi1', kind, privilege });
  return { ...(await gatherHost(host, { name: 'a' }, { signal: new AbortController().signal })), asked };
}
const running = (...argv: string[]) => process({ pid: 7, user: 'root', argv: ['--name=a', ...argv] });

describe('gatherHost', () => {
  it('describes the member, its file and the other etcd of the host', async () => {
    const { member } = await gather([
      process({ pid: 7, argv: ['--config-file=/etc/a.yaml'], service: 'etcd' }),
      text('/etc/a.yaml', 'name: a\n'),
      unit('etcd', '[Service]\nExecStart=/usr/bin/etcd\nStandardError=append:/var/log/a.log\n', { MainPID: 7 }),
      process({ pid: 8, argv: ['--name=b', '--data-dir=/b', '--listen-client-urls=http://127.0.0.1:1'] }),
      unit('etcd-c', '[Service]\nExecStart=/usr/bin/etcd --name=c\n', { ActiveState: 'failed', SubState: 'failed' }),
    ]);
    expect(member).toMatchObject({
      host: 'pi@pi1',
      clock: { skewMs: expect.any(Number), errorMs: expect.any(Number) },
      manager: { kind: 'systemd', name: 'etcd', logFile: '/var/log/a.log' },
      process: { pid: 7, user: 'etcd', version: '3.5.16' },
      notRunning: undefined,
      configFile: { path: '/etc/a.yaml', from: 'command line', broken: undefined, modifiedAt: 1_700_000_000_000 },
      others: [
        {
          name: 'b',
          dataDir: '/b',
          clientUrls: 'http://127.0.0.1:1',
          peerUrls: 'http://localhost:2380',
          said: undefined,
        },
        { name: 'c', said: expect.stringContaining('failed') },
      ],
    });
  });

  it.each([
    [{ privilege: 'sudo', refusesRoot: true }, true],
    [{ kind: 'local', privilege: 'sudo-password' }, true],
    [{ kind: 'local' }, false],
  ])('with %j reports that it has no root access: %s', async (access, isReported) => {
    const { member, gaps } = await gather([running()], access);
    expect(member.process?.pid).toBe(7);
    expect(gaps.filter(({ what }) => what.startsWith('no root access')).map(({ host }) => host)).toEqual(
      isReported ? ['a'] : [],
    );
  });

  it('reports an environment that only root may read', async () => {
    const { gaps } = await gather([process({ pid: 7, user: 'root', argv: ['--name=a'], environment: null })]);
    expect(gaps).toContainEqual({
      host: 'a',
      what: 'reading the etcd process’s environment requires root access',
    });
  });

  it('does not ask for a path that would be read as two questions', async () => {
    const { asked } = await gather([running('--cert-file=/odd\tpath', '--key-file=/a.key')]);
    expect(asked.map((input) => [input.includes('/odd'), input.includes('key\t/a.key\n')])).toEqual([[false, true]]);
  });
});
