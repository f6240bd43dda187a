/** Whole reports, so that they contain nothing that a reader does not need. After a change of texts, run this file with `-u`. */
import { expect, it } from 'vitest';
import { CATALOGUE } from '../../../src/doctor/catalogue.ts';
import { diagnose } from '../../../src/doctor/diagnose.ts';
import { fillCommands } from '../../../src/doctor/fix/commands.ts';
import { buildReportSections } from '../../../src/doctor/report/render.ts';
import { formatDiagnosis } from '../../../src/frontends/doctor-text.ts';
import { Home } from '../../support/home.ts';
import { rejected, report, zap } from '../answer.ts';
import { type Break, broken, down, put, replaceCertificate } from '../clusters/break.ts';
import { writeBriefly } from './brief.ts';

const home = new Home();
/** What `doctor --explain` prints. */
const explain = async (...rows: string[]): Promise<string> =>
  (await home.pin(['doctor', '--explain', rows.join('\n')])).stdout;

/** What `doctor PROFILE` prints. */
const measured = async (change: Break): Promise<string> => {
  const evidence = await broken(change);
  const diagnosis = fillCommands(diagnose(evidence, CATALOGUE), evidence);
  return formatDiagnosis(
    buildReportSections({ evidence, diagnosis, catalogue: CATALOGUE, full: false, environment: {} }),
    [],
  ).join('\n');
};

it('one certain cause stands alone', async () => {
  expect(
    await explain(
      zap('etcdmain/etcd.go:204', 'discovery failed', {
        error: 'listen tcp 10.7.0.11:2380: bind: address already in use',
      }),
    ),
  ).toMatchInlineSnapshot(`
    "✗ Another program uses 10.7.0.11:2380
      On the member that printed this another program uses the port 10.7.0.11:2380.
      Fix: Find out which program uses 10.7.0.11:2380. If it is the etcd of Kubernetes or of another cluster that is needed, leave it alone, and give this one other ports or another host. Otherwise stop it and keep it from starting again, then start the member.
      Details: --verbose
    "
  `);
});

it('a vague refusal has its candidates, and the step that decides', async () => {
  expect(await explain(rejected('10.7.0.30', 'remote error: tls: bad certificate'))).toMatchInlineSnapshot(`
    "? Several causes are possible, most likely:
      1. The server’s certificate does not name the address that is dialled
      2. The certificate was signed by a CA that the other side does not trust
      3. Two CAs have the same name, and the other one signed the certificate

      To find the cause, test the client’s config file (if remote: --ssh HOST):
        etcd-wizard doctor --client FILE
      All 7 causes and their fixes: --verbose
    "
  `);
});

it('a likely cause has the step that confirms it', async () => {
  const rows = [
    zap('rafthttp/probing_status.go:68', 'prober detected unhealthy status', {
      'remote-peer-id': '3c',
      error: 'dial tcp 10.7.0.13:2380: i/o timeout',
    }),
    rejected('10.7.0.30', 'remote error: tls: bad certificate'),
    'a line that no rule knows: error 4711',
  ];
  expect(await explain(...rows)).toMatchInlineSnapshot(`
    "✗ 10.7.0.13: A host cannot be reached: a firewall drops the packets, or it is off  (likely)
      18:25:01 prober detected unhealthy status: dial tcp 10.7.0.13:2380: i/o timeout
      Fix: Check whether the host is on and has that address. Open 2379 and 2380 for TCP between the members, and 2379 to the clients; check the firewall of both hosts and of the cloud.
      Details: --verbose
    "
  `);
});

it('a log without a fault says how much was read', async () => {
  const rows = [
    zap('etcdmain/etcd.go:1', 'ready to serve client requests', { level: 'info' }),
    zap('embed/serve.go:1', 'serving client traffic securely', { level: 'info' }),
  ];
  expect(await explain(...rows)).toMatchInlineSnapshot(`
    "✓ No fault found in these 2 lines.

      If the problem remains, inspect the cluster (read-only):
        etcd-wizard doctor
      Details: --verbose
    "
  `);
});

it('a healthy cluster points to the test of a client', async () => {
  expect(await measured(() => {})).toMatchInlineSnapshot(
    `
    "✓ No fault found: 3 connections succeeded, and certificates and names match.

      If a client fails, test its config file (add --ssh HOST if it is remote):
        etcd-wizard doctor --client FILE
      Details: --verbose"
  `,
  );
});

it('a wrong certificate is explained without what merely follows from it', async () => {
  expect(
    await measured(async ({ evidence, pi2, issue }) => {
      replaceCertificate(evidence, pi2, 'peer', await issue({ name: 'pi2', dns: ['pi2.lan'], ips: ['10.0.20.99'] }));
    }),
  ).toMatchInlineSnapshot(`
    "✗ pi2: A peer’s certificate does not name the address that the other members dial
      /etc/etcd/tls/current/peer.pem on pi2 names pi2.lan, 10.0.20.99; pi1 dials 10.0.20.12.
      Fix: Issue the peer certificate of that member again with 10.0.20.12 among its SANs. If the peer URL is wrong instead, correct it with "etcdctl member update".
      All steps: --verbose"
  `);
});

it('a member that does not start has the cause without its consequences', async () => {
  expect(
    await measured(({ evidence, pi2 }) => {
      down(evidence, pi2, 1);
      put(pi2, 'server-key', '');
    }),
  ).toMatchInlineSnapshot(`
    "✗ pi2: A certificate or key file holds nothing that Go can read
      /etc/etcd/tls/current/server-key.pem on pi2 is empty.

      Fix: Check the file, and copy it again from its source; issue the certificate again if it breaks a rule.
      All steps: --verbose"
  `);
});

it('a vague refusal has all causes in the full report', () => {
  expect(
    writeBriefly(report(rejected('10.7.0.30', 'remote error: tls: bad certificate'))).join('\n'),
  ).toMatchSnapshot();
});
