/** What hosts that watch each other write about copies of their snapshots. */
import { mkdir, writeFile } from 'node:fs/promises';
import { beforeEach, describe, expect, it } from 'vitest';
import { at, HOSTS, readSent, readTitles, setUp, up, watch } from './watching-hosts.ts';

describe('hosts that copy their snapshots elsewhere', () => {
  beforeEach(() => setUp());
  const HOUR = 3600;
  const now = () => Math.floor(Date.now() / 1000);
  const copy = async (host: string, to: string, result: string, newest?: number) => {
    await mkdir(at(host, 'snapshots'), { recursive: true });
    await writeFile(at(host, 'snapshots/settings'), `every=${24 * HOUR}\nfolder=/x\ncopy_to='${to}'\n`);
    await writeFile(at(host, 'snapshots/last'), `ok ${now()} Saved.\nsaved ${now()} 2 /x/y\n`);
    const copied = newest === undefined ? '' : `copied: ${newest} homelab-pi1.db\n`;
    await writeFile(at(host, 'snapshots/copied'), `copies: ${result}\n${copied}`);
  };
  const FAILED = `failed 1797920397 backup@nas cannot be used: Connection refused`;
  const late = () => now() - 51 * HOUR;

  it('write once when none could for two intervals, and once when it works again', async () => {
    for (const host of HOSTS) await copy(host, 'backup@nas:/srv', FAILED, now() - 49 * HOUR);
    await watch(4);
    expect(await readSent()).toEqual([]);
    for (const host of HOSTS) await copy(host, 'backup@nas:/srv', FAILED, late());
    await watch(4);
    const [message = '', ...others] = await readSent();
    expect(others).toEqual([]);
    expect(message).toMatch(
      /^homelab: homelab has no recent off-site copy of a snapshot\. pi1: backup@nas cannot be used: Connection refused\n/,
    );
    expect(message).toContain('What to do: etcd-wizard snapshot list homelab');
    for (const host of HOSTS) await copy(host, 'backup@nas:/srv', `ok ${now()} Copied.`, now());
    await watch(5);
    expect(await readTitles()).toEqual(['homelab: Resolved: homelab has no recent off-site copy of a snapshot.']);
  });

  it('write nothing about results that a power cut has emptied', async () => {
    await copy('pi1', 'backup@nas:/srv', FAILED);
    for (const file of ['last', 'copied']) await writeFile(at('pi1', 'snapshots', file), '');
    await watch(4);
    expect(await readSent()).toEqual([]);
  });

  it('leave it to the host that has the disk', async () => {
    for (const host of ['pi1', 'pi3']) await copy(host, '/mnt/usb', 'absent 1 There is no disk of its own at /mnt/usb');
    await copy('pi2', '/mnt/usb', 'failed 1 There is no disk at /mnt/usb now. Mount it again', late());
    await watch(4);
    expect(await readTitles()).toEqual([
      'homelab: homelab has no recent off-site copy of a snapshot. pi2: There is no disk at /mnt/usb now. Mount it again',
    ]);
    // Mounted by a restart of that host.
    await up('pi2', { startedAgo: -1 });
    await copy('pi2', '/mnt/usb', `ok ${now()} Copied.`, now());
    await watch(5);
    expect(await readTitles()).toHaveLength(1);
  });

  it('write when the first copy fails, and not about copies that the profile no longer asks for', async () => {
    await copy('pi1', 's3:https://s3.example/x', 'unready 1 restic is not installed there');
    await copy('pi2', '', FAILED, late());
    await copy('pi3', 'backup@nas:/srv', 'ok 1 The first copy follows within two hours.');
    await watch(4, ['pi2', 'pi3']);
    expect(await readSent()).toEqual([]);
    await watch(4, ['pi1']);
    expect(await readTitles()).toEqual([expect.stringMatching(/ pi1: restic is not installed there$/)]);
  });
});
