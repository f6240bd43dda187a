/** Where a snapshot is tried out, and what the answers of those machines mean. */
import { expect, it } from 'vitest';
import { WizardError } from '../../../../src/base/errors.ts';
import { checkSnapshot } from '../../../../src/features/snapshots/file/check.ts';
import CHECK_HOST_SNAPSHOT from '../../../../src/features/snapshots/file/check-host-snapshot.sh';
import { CHECK_SNAPSHOT } from '../../../../src/features/snapshots/file/snapshot-check.ts';
import PROBE_TOOLS from '../../../../src/hosts/scripts/probe-tools.sh';
import { formatOutcome, settle } from '../../../engine/outcome.ts';
import { fakeTransport } from '../../../support/fake-transport.ts';

type Answer = { code?: number; stdout?: string; stderr?: string } | WizardError;
const TOOLS = { stdout: 'version 3.5.9\nfolder /srv\n' };
const formatHash = (asked: number, more = '') =>
  `hash ${asked} [{"HashKV":{"header":{"revision":9},"hash":77${more}}}]`;
const RESTORED = { stdout: `${formatHash(8)}\n` };

/** @param answers of each machine to the probe, and to the restore. The first one is this machine. */
async function check(...answers: [Answer, Answer?][]) {
  const calls: string[] = [];
  const places = answers.map(([probe, restore = RESTORED], index) => {
    const transport = fakeTransport(`pi${index}`, (script, { args = [], privileged }) => {
      calls.push(`pi${index} ${privileged ? '#' : '$'} ${args.join('|')}`);
      const answer = script === PROBE_TOOLS ? probe : restore;
      if (answer instanceof WizardError) throw answer;
      return answer;
    });
    const folders = ['/var/tmp', '/srv', '/srv'];
    return index === 0
      ? { transport: Object.assign(transport, { kind: 'local' }), folders, privileged: false }
      : { transport, folders, privileged: true, dataDir: '/data' };
  });
  const options = { source: { hostPath: '/a.db' }, bytes: 2 ** 30, version: '3.5.16', revision: 9 };
  const hashes = [{ revision: 8, hash: 77, compacted: 0 }];
  const end = await settle(
    checkSnapshot(places, { ...options, hashes, signal: new AbortController().signal, onProgress() {} }),
  );
  return { end, calls };
}

it('uses the first machine that can, and no further one', async () => {
  expect(await check([{ code: 1 }], [TOOLS], [TOOLS])).toEqual({
    end: { place: 'pi1', result: 'equal' },
    calls: [
      'pi0 $ 2490368||/var/tmp|/srv|/srv',
      'pi1 # 2490368|/data|/var/tmp|/srv|/srv',
      'pi1 # /a.db|/srv|/data|0|8|9',
    ],
  });
});

it('goes on to the next machine if etcd was killed for lack of memory', async () => {
  expect((await check([TOOLS, { code: 75 }], [TOOLS])).end).toEqual({ place: 'pi1', result: 'equal' });
});

it.each<[string, ...[Answer, Answer?][]]>([
  [
    'names the reason of each machine if none can',
    [{ ...TOOLS, code: 1 }],
    [{ stdout: 'missing etcdutl is not there\n' }],
    [{ stdout: 'version 3.6.1\nfolder /srv\n' }],
    [{ stdout: 'version 3.5.9\n' }],
    [TOOLS, { code: 1, stderr: 'write: No space left on device\n' }],
    [new WizardError('connect', 'The connection broke.')],
  ],
  [
    'fails if etcd cannot restore it',
    [TOOLS, { code: 1, stdout: '@! it is damaged\n', stderr: 'a\nb\nc\nd\ne\nf\n' }],
    [TOOLS],
  ],
  ['fails if the script ends without a reason', [TOOLS, { code: 137 }], [TOOLS]],
  ['ends with an interruption', [new WizardError('interrupted', 'Interrupted.')], [TOOLS]],
  ['ends with a defect', [new WizardError('bug', 'A defect.')], [TOOLS]],
])('%s', async (_, ...answers) => {
  expect(formatOutcome((await check(...answers)).end)).toMatchSnapshot();
});

it.each([
  ['of the host is read there', { hostPath: '/a.db' }, CHECK_HOST_SNAPSHOT],
  ['of this machine is sent', { file: '/a.db' }, CHECK_SNAPSHOT],
])('a file %s', async (_, source, expected) => {
  const scripts: string[] = [];
  const transport = fakeTransport('pi1', (script) => (scripts.push(script) === 1 ? TOOLS : RESTORED));
  const { signal } = new AbortController();
  const options = { source, bytes: 1, version: '3.5.16', revision: 9, hashes: [], signal, onProgress() {} };
  await checkSnapshot([{ transport, folders: ['/srv'], privileged: true }], options);
  expect(scripts).toEqual([PROBE_TOOLS, expected]);
});
