/** The doctor on a healthy cluster and a working client that it has no profile of, against the previous release. */
import { join } from 'node:path';
import { CLI } from '../test/lab/cli.ts';
import { findPrevious, previousRow } from './previous.ts';
import { alternate, type Row, timeRow } from './report.ts';
import { withSetup } from './setup.ts';

const FOLDER = '/home/pi/app';
const SCRIPT = `${FOLDER}/read-key.sh`;
const COPY_FILES = `install -d -o pi ${FOLDER} && cd /etc/etcd/ssl &&
install -o pi -m 600 ca.pem client.pem client-key.pem ${FOLDER}`;

const formatScript = (address: string): string => `#!/bin/sh
etcdctl --endpoints=https://${address}:2379 --cacert=${FOLDER}/ca.pem \\
  --cert=${FOLDER}/client.pem --key=${FOLDER}/client-key.pem get /service/a
`;

export const withoutProfile = (runs: number): Promise<Row[]> =>
  withSetup({}, async ({ lab, env, wizard }) => {
    await wizard(['replay', await lab.controller.profile(), '--yes']);
    // In these folders, the doctor finds neither the saved profile nor its certificates.
    env.XDG_CONFIG_HOME = join(lab.controller.home, 'empty/config');
    env.XDG_STATE_HOME = join(lab.controller.home, 'empty/state');
    await lab.host(0).sh(COPY_FILES);
    await lab.host(0).write(SCRIPT, formatScript(lab.host(1).address), { mode: 0o755, owner: 'pi:pi' });
    const diagnose = (args: readonly string[], cli: string) => async () => {
      const { stdout, ...run } = await wizard(['doctor', ...args, '--json'], 0, cli);
      const { findings } = JSON.parse(stdout) as { findings: unknown[] };
      if (findings.length > 0) throw new Error(`wrong diagnosis: ${stdout.slice(0, 2000)}`);
      return run;
    };
    const compare = async (what: string, args: readonly string[]) => {
      const { present, previous } = await alternate(runs, {
        present: diagnose(args, CLI),
        previous: diagnose(args, await findPrevious()),
      });
      return [timeRow(what, present), previousRow(present, previous)];
    };
    const logins = lab.hosts.flatMap(({ address }) => ['--ssh', `pi@${address}`]);
    const client = ['--client', SCRIPT, '--ssh', `pi@${lab.host(0).address}`];
    return [
      ...(await compare('**`doctor --ssh` on three healthy members**, without a profile', logins)),
      ...(await compare('**`doctor --client` of a working etcdctl script**, over SSH', client)),
    ];
  });
