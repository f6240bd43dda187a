/** Commands that only read a running cluster of three, against logging in to its hosts. */
import { join } from 'node:path';
import { CLI } from '../test/lab/cli.ts';
import { ageHost } from '../test/lab/expire.ts';
import { findPrevious, previousRow } from './previous.ts';
import { listPrograms } from './programs.ts';
import { alternate, limitRow, type Row, ratioRow, timeRow } from './report.ts';
import { type Setup, type SetupOptions, withSetup } from './setup.ts';

/** Sets up a cluster with this build of the wizard. Another build would find work to do on it. */
async function buildCluster({ lab, wizard }: Setup, cli: string) {
  const profile = await lab.controller.profile({ snapshots: {} });
  await wizard(['replay', profile, '--yes'], 0, cli);
  return {
    replay: async () => {
      const { stdout, ...run } = await wizard(['replay', profile, '--yes', '--json'], 0, cli);
      if (!stdout.includes('"nothing-to-do"')) throw new Error(`the replay had work to do:\n${stdout.slice(-2000)}`);
      return run;
    },
    diagnose: async (expected?: string) => {
      const { stdout, ...run } = await wizard(['doctor', profile, '--json'], expected === undefined ? 0 : 5, cli);
      const { findings } = JSON.parse(stdout) as { findings: { id: string }[] };
      if (findings[0]?.id !== expected) throw new Error(`wrong diagnosis: ${stdout.slice(0, 2000)}`);
      return run;
    },
  };
}

export const runningCluster = (runs: number, { isPiLike = false }: SetupOptions = {}): Promise<Row[]> =>
  withSetup({ isPiLike }, async (setup) => {
    const { lab, onHosts } = setup;
    const { replay, diagnose } = await buildCluster(setup, CLI);
    const logins = () => onHosts('true');
    const healthy = await withSetup({ isPiLike }, async (otherSetup) => {
      const previous = await buildCluster(otherSetup, await findPrevious());
      return alternate(runs, {
        logins,
        replay,
        previousReplay: previous.replay,
        doctor: diagnose,
        previousDoctor: previous.diagnose,
      });
    });
    const rows = [
      timeRow('baseline: three parallel ssh logins', healthy.logins),
      timeRow('**replay with nothing to do**', healthy.replay),
      ratioRow('… against the logins', healthy.replay, healthy.logins, isPiLike ? undefined : 1.5),
      previousRow(healthy.replay, healthy.previousReplay),
      timeRow('**`doctor` on three healthy members**', healthy.doctor),
      ratioRow('… against the logins', healthy.doctor, healthy.logins, isPiLike ? undefined : 2.5),
      previousRow(healthy.doctor, healthy.previousDoctor),
    ];
    if (isPiLike) return rows;
    const count = async (work: () => Promise<unknown>) => (await listPrograms(lab.hosts, work)).length;
    const programs = [
      { what: 'baseline: programs that an ssh login starts on a host', measured: String(await count(logins)) },
      limitRow('**programs on a host: replay with nothing to do**', await count(replay), 30),
      limitRow('**programs on a host: `doctor`**', await count(diagnose), 80),
    ];
    await ageHost(lab.host(2), join(lab.controller.home, '.local/state/etcd-wizard/homelab'), { days: 5, past: 6 });
    const expired = await alternate(runs, { logins, doctor: () => diagnose('certificate-expired') });
    return [
      ...rows,
      ratioRow('… with an expired certificate on one member', expired.doctor, expired.logins),
      ...programs,
    ];
  });
