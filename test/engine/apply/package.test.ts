/** What is made of a package manager's last words. Those of apk are of 2.14 and 3.0, those of dnf of 4.14, as seen. */

import { expect, it } from 'vitest';
import { WizardError } from '../../../src/base/errors.ts';
import { installPackage } from '../../../src/engine/apply/package.ts';
import { type ApplyContext, REPLAY } from '../../../src/engine/options.ts';
import type { ExecOptions, Transport } from '../../../src/hosts/transport.ts';
import type { RunEvent } from '../../../src/plan/events.ts';
import type { ActionOf, Plan } from '../../../src/plan/types.ts';
import { profileOf } from '../../etcd/fixtures.ts';
import { fakeTransport } from '../../support/fake-transport.ts';

type Install = ActionOf<'install-package'>;

async function install(
  manager: Install['manager'],
  output: string,
  privilege: Transport['privilege'] = 'sudo',
  more = {},
) {
  const asked: unknown[] = [];
  const events: RunEvent[] = [];
  const answer = (_: string, options: ExecOptions) => {
    asked.push(options);
    for (const line of output.split('\n')) options.onLine?.(line, 'stdout');
    return { code: 1, stdout: output };
  };
  const context = {
    profile: profileOf({}),
    touched: new Set<string>(),
    operation: REPLAY,
    plan: { state: 'new' } as Plan,
    transports: new Map([['pi1', fakeTransport('pi1', answer, { privilege })]]),
    emit: (event) => void events.push(event),
    signal: new AbortController().signal,
  } as Partial<ApplyContext> as ApplyContext;
  const action: Install = {
    id: 'install-package:pi1',
    host: 'pi1',
    kind: 'install-package',
    title: '',
    why: '',
    commands: ['apk add etcd'],
    packages: ['etcd'],
    ...(manager && { manager }),
    ...more,
  };
  const error = await installPackage(context, action).catch((caught: unknown) => caught);
  if (!(error instanceof WizardError)) throw new Error('it did not fail');
  return { error, asked, waiting: events.flatMap((event) => (event.type === 'waiting' ? [event.reason] : [])) };
}

const NOTHING = 'ERROR: unable to select packages:\n  etcd (no such package):\n    required by: world[etcd]\n';

it.each<[Install['manager'], string, RegExp]>([
  ['apk', NOTHING, /not in the host’s apk repositories/],
  [
    'apk',
    `WARNING: updating and opening http://10.0.0.1/x86_64/APKINDEX.tar.gz: Connection refused\n${NOTHING}`,
    /could not fetch http:\/\/10\.0\.0\.1\/x86_64\/APKINDEX\.tar\.gz because /,
  ],
  [
    'apk',
    `WARNING: updating and opening http://10.0.0.1: could not connect to server (check repositories file)\n${NOTHING}`,
    /could not fetch http:\/\/10\.0\.0\.1 because /,
  ],
  [
    'apk',
    `WARNING: updating and opening http://10.0.0.1/x86_64/APKINDEX.tar.gz: UNTRUSTED signature\n${NOTHING}`,
    /does not trust the signature/,
  ],
  ['apk', 'ERROR: Unable to lock database: Interrupted system call\n', /held the apk lock/],
  ['dnf', 'No match for argument: etcd\nError: Unable to find a match: etcd\n', /release archive/],
  [
    'dnf',
    "Errors during downloading metadata for repository 'lab':\n  - Curl error (7): Couldn't connect to server\nError: Failed to download metadata for repo 'lab': Cannot download repomd.xml\n",
    /could not fetch the metadata of repository lab /,
  ],
  // dnf 5's, by its source.
  [
    'dnf',
    '>>> Failed to download metadata (metalink: "https://example.org/m") for repository "fedora": Usable URL not found\nNo match for argument: etcd\n',
    /could not fetch the metadata of repository fedora /,
  ],
  [
    'dnf',
    'Once more, with fresh metadata.\nFailed to obtain rpm transaction lock. Another transaction is in progress.\n',
    /held the dnf lock/,
  ],
  ['dnf', 'Package etcd-3.5.16-1.fc42.x86_64.rpm is not signed\nError: GPG check FAILED\n', /does not trust/],
  [
    undefined,
    "E: Failed to fetch http://deb.debian.org/debian/dists/trixie/InRelease  Clearsigned file isn't valid, got 'NOSPLIT' (does the network require authentication?)\nE: The repository 'http://deb.debian.org/debian trixie InRelease' is not signed.\n",
    /could not fetch http:\/\/deb\.debian\.org\/debian\/dists\/trixie\/InRelease because /,
  ],
  [undefined, 'E: Unable to locate package etcd-server\n', /not in the host’s apt sources/],
])('a failed installation by %s has the reason for the output %j', async (manager, output, why) => {
  expect((await install(manager, output)).error.why).toMatch(why);
});

it.each<[Install['manager'], string]>([
  [undefined, "E: Failed to fetch http://mirror.test/etcd.deb  Temporary failure resolving 'mirror.test'\n"],
  ['apk', `WARNING: updating and opening https://mirror.test/main: temporary error (try again later)\n${NOTHING}`],
  ['dnf', "Curl error (6): Couldn't resolve host name\nError: Failed to download metadata for repo 'lab'\n"],
])('a host without internet access is offered the release archive: %s', async (manager, output) => {
  const { error } = await install(manager, output);
  expect(error.message).toBe('pi1: no internet access, so etcd could not be installed.');
  expect(error.next).toContain(error.shortcuts.archive);
});

it.each<[Install['manager'], string, string]>([
  [
    undefined,
    'Waiting for cache lock: It is held by process 812 (unattended-upgr)',
    'apt is in use by unattended-upgr (process 812)',
  ],
  ['apk', 'Waiting for repository lock', 'apk is in use by another program'],
  ['dnf', 'Waiting for process with pid 4711 to finish.', 'dnf is in use by process 4711'],
  ['dnf', 'Waiting for another transaction.', 'dnf is in use by another program'],
])('an installation by %s reports why it waits: %s', async (manager, line, reason) => {
  expect((await install(manager, line)).waiting).toEqual([reason]);
});

it.each<[Transport['privilege'], string[]]>([
  ['sudo-password', ['sudo apk update', 'sudo apk add etcd']],
  ['doas', ['doas apk update', 'doas apk add etcd']],
  ['root', ['apk update', 'apk add etcd']],
])('a failed installation shows commands to try that fit the privilege %s', async (privilege, commands) => {
  expect((await install('apk', NOTHING, privilege)).error.next).toEqual(['Try it on the host:', ...commands]);
});
