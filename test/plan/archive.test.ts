/** etcd from release archives in a plan: on which host which one, what is restarted for it, what stands against it. */
import { describe, expect, it } from 'vitest';
import type { HostFacts } from '../../src/base/facts.ts';
import { parseReleaseName } from '../../src/etcd/release.ts';
import { listNeededArchives } from '../../src/plan/archive-actions.ts';
import type { ArchiveFact } from '../../src/plan/input.ts';
import { GUARD_FILE } from '../../src/plan/package-guard.ts';
import { planCluster } from '../../src/plan/plan.ts';
import type { ReleasedArch } from '../../src/profile/releases.ts';
import { brief, carryOut, newWorld, observe, on, rootFile, type World } from './fixtures.ts';

const MIB = 2 ** 20;
const LIB = '/usr/local/lib/etcd-wizard';
const SUM = { '3.4.23': 'a'.repeat(64), '3.5.33': 'b'.repeat(64) } as Record<string, string>;
const nameOf = (version: string, arch: string) => `etcd-v${version}-linux-${arch}.tar.gz`;
const etcdOf = (version: string, arches = ['arm64'], more: object = {}) => ({
  install: 'archive',
  archives: arches.map((arch) => ({ arch, path: `./${nameOf(version, arch)}` })),
  ...more,
});

/** Looks at archives as the run does: what the first plan needs, it is given. */
function plan(world: World, change: Partial<ArchiveFact> = {}) {
  delete world.input.archives;
  const first = planCluster(world.input);
  const needed = [...listNeededArchives(first).keys()];
  if (needed.length === 0) return first;
  world.input.archives = {
    findings: [],
    found: Object.fromEntries(needed.map((arch) => [arch, factOf(world, arch, change)])),
  };
  return planCluster(world.input);
}

function factOf({ input }: World, arch: ReleasedArch, change: Partial<ArchiveFact>): ArchiveFact {
  const entry = input.profile.etcd.archives.find((each) => each.arch === arch);
  const source = entry?.path ?? entry?.url ?? '';
  const version = parseReleaseName(source)?.version ?? '3.5.33';
  return {
    arch,
    source,
    version,
    sha256: SUM[version] ?? 'c'.repeat(64),
    bytes: 20 * MIB,
    unpackedBytes: 60 * MIB,
    top: `etcd-v${version}-linux-${arch}`,
    programs: ['etcd', 'etcdctl', 'etcdutl'],
    ...change,
  };
}

/** Hosts with no etcd at all. */
function bareWorld(etcd: object): World {
  const world = newWorld({ etcd });
  for (const facts of world.input.facts) {
    delete facts.etcd;
    facts.package = { manager: 'apt' };
    facts.etcdUser = false;
    facts.mounts.push(
      ...[LIB, '/usr/local/bin'].map((path) => ({
        path,
        fsType: 'ext4',
        availableBytes: 2 ** 34,
        sizeBytes: 2 ** 35,
        source: '/dev/mmcblk0p2',
      })),
    );
  }
  return world;
}

function healthyWorld(version: string): World {
  const world = bareWorld(etcdOf(version));
  const made = plan(world);
  carryOut(world, made, made.actions);
  delete world.input.archives;
  world.input.state.bootstrappedAt = world.input.now;
  observe(world);
  return world;
}

const wants = (world: World, etcd: object) => {
  world.input.profile = newWorld({ etcd }).input.profile;
  return world;
};
const ids = (made: ReturnType<typeof plan>, host: string) =>
  made.actions.filter((action) => action.host === host).map(({ kind }) => kind);
const found = ({ findings }: ReturnType<typeof plan>) => brief(findings);
const ALL = 'pi1,pi2,pi3';

describe('a new cluster from release archives', () => {
  it('gets the archive, the etcd user and the link to the programs before a member starts', () => {
    const made = plan(bareWorld(etcdOf('3.5.33')));
    expect(found(made)).toBe('');
    expect(ids(made, 'pi1')).toEqual(['send-archive', 'ensure-user', 'switch-etcd', 'files', 'measure-disk', 'start']);
    expect(made.resolved).toMatchObject({
      versions: { pi1: '3.5.33', pi2: '3.5.33', pi3: '3.5.33' },
      archives: { arm64: { source: `./${nameOf('3.5.33', 'arm64')}`, sha256: SUM['3.5.33'], version: '3.5.33' } },
    });
    const files = made.actions.find((action) => action.kind === 'files');
    const unit = files?.kind === 'files' && files.files.find(({ path }) => path.endsWith('.service'));
    expect(unit && unit.content.kind === 'text' && unit.content.text).toContain('ExecStart=/usr/local/bin/etcd\n');
  });

  it('gets the archive that fits each host’s processor', () => {
    const world = on('pi2', { packageArch: 'amd64', kernelArch: 'x86_64' })(
      bareWorld(etcdOf('3.5.33', ['arm64', 'amd64'])),
    );
    const made = plan(world);
    const sent = made.actions.flatMap((action) => (action.kind === 'send-archive' ? [[action.host, action.arch]] : []));
    expect(Object.fromEntries(sent)).toEqual({ pi1: 'arm64', pi2: 'amd64', pi3: 'arm64' });
    expect(Object.keys(made.resolved.archives ?? {}).sort()).toEqual(['amd64', 'arm64']);
  });

  it('takes the version from the archive where neither the profile nor the file name has it', () => {
    const world = bareWorld({ install: 'archive', archives: [{ arch: 'arm64', path: './etcd.tgz' }] });
    expect(plan(world, { version: '3.4.9', sha256: 'd'.repeat(64) }).resolved.versions).toMatchObject({ pi1: '3.4.9' });
  });

  it('lists and replaces a program of another installation', () => {
    const path = '/usr/local/bin/etcd';
    const world = on('pi1', { files: { [path]: rootFile(path) } })(bareWorld(etcdOf('3.5.33')));
    const made = plan(world);
    expect(found(made)).toBe('warn programs-replaced pi1');
    expect(made.actions.find(({ id }) => id === 'switch-etcd:pi1')).toMatchObject({ replace: ['/usr/local/bin/etcd'] });
    expect(made.actions.find(({ id }) => id === 'switch-etcd:pi2')).toMatchObject({ replace: [] });
  });
});

describe('a running cluster from release archives', () => {
  it('needs no change and no archive, also from another controller', () => {
    const world = healthyWorld('3.5.33');
    expect(planCluster(world.input)).toMatchObject({ actions: [], findings: [] });
    // Where nothing was recorded the archive is looked at once; its sum is the host's.
    const { archives: _, ...resolved } = world.input.state.resolved ?? {};
    world.input.state.resolved = resolved;
    expect([...listNeededArchives(planCluster(world.input)).keys()]).toEqual(['arm64']);
    expect(plan(world).actions).toEqual([]);
  });

  it('takes the version of a program at another path from the member', () => {
    const world = wants(healthyWorld('3.4.23'), etcdOf('3.5.33'));
    on('pi1', ({ etcdProcesses: [process] }) => Object.assign(process ?? {}, { exe: '/opt/etcd/etcd' }))(world);
    Object.assign(world.input.observed ?? {}, { versions: { pi1: '3.4.23', pi2: '3.4.23', pi3: '3.4.23' } });
    expect(plan(world).findings.find(({ id }) => id === 'upgrade')?.hosts).toEqual(['pi1', 'pi2', 'pi3']);
  });

  it('is upgraded host by host, the leader last', () => {
    const world = wants(healthyWorld('3.4.23'), etcdOf('3.5.33'));
    const made = plan(world);
    expect(found(made)).toBe(`note upgrade ${ALL}`);
    for (const host of ['pi1', 'pi2', 'pi3'])
      expect(ids(made, host)).toEqual(['send-archive', 'switch-etcd', 'files', 'restart']);
    expect(made.actions.find(({ id }) => id === 'restart:pi2')?.why).toMatch(/^etcd 3\.4\.23 → 3\.5\.33; /);
    // pi1 leads and is the last to go.
    expect(made.actions.at(-1)?.id).toBe('restart:pi1');
    carryOut(world, made, made.actions);
    expect(plan(world).actions).toEqual([]);
  });

  it.each(['send-archive', 'switch-etcd', 'files', 'restart'])(
    'completes an upgrade that was cut off after %s on one host',
    (kind) => {
      const world = wants(healthyWorld('3.4.23'), etcdOf('3.5.33'));
      const made = plan(world);
      const at = made.actions.findIndex((action) => action.kind === kind && action.host === 'pi2');
      carryOut(world, made, made.actions.slice(0, at + 1));
      const rest = plan(world);
      expect(rest.findings.filter(({ severity }) => severity === 'stop')).toEqual([]);
      expect(rest.actions.filter(({ host }) => host === 'pi2').map(({ kind: each }) => each)).toEqual(
        ['send-archive', 'switch-etcd', 'files', 'restart'].slice(
          ['send-archive', 'switch-etcd', 'files', 'restart'].indexOf(kind) + 1,
        ),
      );
      carryOut(world, rest, rest.actions);
      expect(plan(world).actions).toEqual([]);
      for (const { etcdProcesses } of world.input.facts) expect(etcdProcesses[0]?.exe).toBe(`${LIB}/etcd-v3.5.33/etcd`);
    },
  );

  it('switches from the distribution’s package to the archive', () => {
    const world = newWorld();
    const first = plan(world);
    carryOut(world, first, first.actions);
    world.input.state.bootstrappedAt = world.input.now;
    for (const { etcdProcesses } of world.input.facts) Object.assign(etcdProcesses[0] ?? {}, { exe: '/usr/bin/etcd' });
    observe(world);
    const made = plan(wants(world, etcdOf('3.5.37')));
    expect(found(made)).toBe('');
    expect(made.actions.find(({ id }) => id === 'restart:pi1')?.why).toMatch(/^etcd 3\.5\.36 → 3\.5\.37; /);
  });

  it.each([
    ['an older minor', '3.5.33', '3.4.23', `stop downgrade ${ALL}`],
    ['an older patch release', '3.5.33', '3.5.32', `stop downgrade ${ALL}`],
    ['a later patch release', '3.5.33', '3.5.34', ''],
    ['two minors at once', '3.4.23', '3.6.1', `stop upgrade-step ${ALL}`],
    ['3.6 from a 3.5 that its guide excludes', '3.5.31', '3.6.1', `stop upgrade-step ${ALL}`],
    ['3.6 from the first 3.5 that may', '3.5.32', '3.6.17', `note upgrade ${ALL}`],
    ['a release with known faults', '3.5.32', '3.6.0', `warn faulty-release ${ALL}; note upgrade ${ALL}`],
  ])('reports for an upgrade to %s (%s → %s): [%s]', (_, from, to, expected) => {
    const made = plan(wants(healthyWorld(from), etcdOf(to)));
    expect(found(made)).toBe(expected);
    expect(made.actions.length > 0).toBe(!expected.startsWith('stop'));
  });

  it('takes back an upgrade that has not reached all members', () => {
    const world = healthyWorld('3.6.14');
    const [member] = world.input.facts.find(({ host }) => host === 'pi3')?.etcdProcesses ?? [];
    Object.assign(member ?? {}, { exe: `${LIB}/etcd-v3.5.33/etcd` });
    const made = plan(wants(world, etcdOf('3.5.33')));
    expect(found(made)).toBe('note upgrade-undone pi1,pi2');
    expect(made.actions.map(({ id }) => id)).toContain('restart:pi1');
  });

  it('takes back an upgrade whose last member did not start', () => {
    const world = wants(healthyWorld('3.5.33'), etcdOf('3.4.45'));
    world.input.allowed = { undoesUpgrade: true };
    expect(found(plan(world))).toBe(`stop downgrade ${ALL}`);
    world.input.observed?.serving.pop();
    expect(found(plan(world))).toContain('note upgrade-undone');
  });

  it('takes back an upgrade to a later patch release', () => {
    const world = wants(healthyWorld('3.5.33'), etcdOf('3.5.32'));
    world.input.allowed = { undoesUpgrade: true };
    expect(found(plan(world))).toBe('');
    expect(plan(world).actions.map(({ id }) => id)).toContain('restart:pi1');
  });

  it('goes back to an older minor version only after etcd has prepared the data for it', () => {
    const world = wants(healthyWorld('3.6.14'), etcdOf('3.5.33'));
    const { observed } = world.input;
    if (observed) observed.storageVersion = '3.6';
    expect(found(plan(world))).toBe(`stop downgrade ${ALL}`);
    expect(plan(world).findings[0]?.remedy).toContain('etcdctl downgrade enable 3.5');
    if (observed) observed.storageVersion = '3.5';
    expect(found(plan(world))).toBe(`note upgrade-undone ${ALL}`);
  });
});

describe('Debian’s package beside the archive', () => {
  const listGuardSteps = (world: World) =>
    plan(world).actions.flatMap(({ id }) => (id.includes('protect-package:') ? [id] : []));

  it.each<[string, HostFacts['package'], object, string[]]>([
    ['is protected while it is installed', { manager: 'apt', installed: '3.4.23-4' }, {}, ['protect-package:pi1']],
    ['is protected while a purge could erase data', { manager: 'apt', canBePurged: true }, {}, ['protect-package:pi1']],
    ['may be purged once that costs nothing', { manager: 'apt', canBePurged: true }, { dataDir: '/data/etcd' }, []],
    ['has no counterpart under another manager', { manager: 'dnf', installed: '3.5.13-1' }, {}, []],
  ])('%s', (_name, known, more, steps) => {
    const world = on('pi1', { package: known })(bareWorld(etcdOf('3.5.33', ['arm64'], more)));
    expect(listGuardSteps(world)).toEqual(steps);
    const first = plan(world);
    carryOut(world, first, first.actions);
    observe(world);
    expect(plan(world).actions).toEqual([]);
  });

  it('loses its protection when the member is to run from it', () => {
    const world = on('pi2', ({ files }) => Object.assign(files, { [GUARD_FILE]: rootFile(GUARD_FILE) }))(newWorld());
    expect(listGuardSteps(world)).toEqual(['unprotect-package:pi2']);
  });
});
