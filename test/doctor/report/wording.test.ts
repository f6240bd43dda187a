/** Whole reports, so that they contain nothing that a reader does not need. After a change of texts, run this file with `-u`. */

import { describe, expect, it } from 'vitest';
import { describePlannedFix, fillProfileName } from '../../../src/commands/doctor/output/report.ts';
import { formatDiagnosis } from '../../../src/commands/doctor/output/text.ts';
import { buildReport } from '../../../src/commands/doctor/services/doctor-report.ts';
import { CATALOGUE } from '../../../src/doctor/catalogue.ts';
import { diagnose } from '../../../src/doctor/diagnose.ts';
import { explainText } from '../../../src/doctor/explain-text.ts';
import { chooseFix } from '../../../src/doctor/fix/choose.ts';
import { fillCommands } from '../../../src/doctor/fix/commands.ts';
import { markOwnProbes } from '../../../src/doctor/gather/own-probes.ts';
import { diagnoseEvidence } from '../../../src/doctor/inspection.ts';
import { buildReportSections } from '../../../src/doctor/report/render.ts';
import { fakeIo } from '../../commands/app/fake-io.ts';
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
    "✗ Another program is using 10.7.0.11:2380
      Fix: Find out which program is using 10.7.0.11:2380. If it is an etcd that Kubernetes or another cluster needs, leave it alone and move this member to other ports or another host. Otherwise, stop and disable that program, then start the member.
      To check and repair it, name the host where the error appeared:
        etcd-wizard doctor --ssh USER@HOST --fix
      Details: --verbose
    "
  `);
});

it('a vague refusal has its candidates, and the step that decides', async () => {
  expect(await explain(rejected('10.7.0.30', 'remote error: tls: bad certificate'))).toMatchInlineSnapshot(`
    "? Several causes are possible. Most likely:
      1. The server certificate is not valid for the address the client connects to
      2. The certificate was signed by a CA that the other side does not trust
      3. The certificate was signed by a different CA with the same name
      To check and repair it, name the host where the error appeared:
        etcd-wizard doctor --ssh USER@HOST --fix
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
    "✗ 10.7.0.13: A host is unreachable: it is down, or a firewall is dropping packets  (likely)
      18:25:01 prober detected unhealthy status: dial tcp 10.7.0.13:2380: i/o timeout
      Fix: Check that the host is up and has that address.
      To check and repair it, name the host where the error appeared:
        etcd-wizard doctor --ssh USER@HOST --fix
      All steps: --verbose
    "
  `);
});

it('a log without a fault says how much was read', async () => {
  const rows = [
    zap('etcdmain/etcd.go:1', 'ready to serve client requests', { level: 'info' }),
    zap('embed/serve.go:1', 'serving client traffic securely', { level: 'info' }),
  ];
  expect(await explain(...rows)).toMatchInlineSnapshot(`
    "✓ No problems found in these 2 lines.

      If something still fails, check it (shows a plan before any change):
        etcd-wizard doctor --ssh USER@HOST --fix
      Details: --verbose
    "
  `);
});

it('a healthy cluster points to the test of a client', async () => {
  expect(await measured(() => {})).toMatchInlineSnapshot(
    `
    "✓ No problems found: the cluster responds, and certificates and names match.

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
    "✗ pi2: A peer certificate is not valid for the address the other members connect to
      /etc/etcd/tls/current/peer.pem on pi2 is valid for pi2.lan, 10.0.20.99; pi1 connects to 10.0.20.12.

      Fix: Reissue that member’s peer certificate with 10.0.20.12 in its SANs. If the peer URL is wrong instead, correct it with "etcdctl member update".
      All steps: --verbose"
  `);
});

describe('a saved cluster with an automatic fix', () => {
  const inspect = async (change: Break) => {
    const { evidence, diagnosis } = diagnoseEvidence(await broken(change));
    const named = { evidence, diagnosis: fillProfileName(diagnosis, 'lab') };
    const planned = describePlannedFix(named, chooseFix(named, { isSaved: true }));
    const report = buildReport(fakeIo(home.path), 'lab', named, [], {
      command: 'etcd-wizard doctor lab --fix',
      planned,
    });
    const commands = report.commands.map(({ place, commands }) => `${place}: ${commands.join('; ')}`);
    return [...formatDiagnosis(report.summary, []), ...commands].join('\n');
  };

  it('names the owner of a copied certificate, and what the fix does', async () => {
    expect(
      await inspect(async ({ evidence, pi1, pi2, issue }) => {
        const copied = await issue({ name: 'pi1', dns: [], ips: ['10.0.20.11'] });
        for (const member of [pi1, pi2]) replaceCertificate(evidence, member, 'peer', copied);
        // Logged by a third member, which the title must not blame.
        const error = 'x509: certificate is valid for 10.0.20.11, not 10.0.20.12';
        const { lines } = explainText(
          zap('rafthttp/probing_status.go:68', 'prober detected unhealthy status', { error }),
        ).evidence;
        evidence.lines = lines.map(({ at: _, ...line }) => ({ ...line, host: 'pi3' }));
      }),
    ).toMatchInlineSnapshot(`
      "✗ pi2 is using pi1’s peer certificate
        /etc/etcd/tls/current/peer.pem on pi2 is valid for 10.0.20.11: it is pi1’s certificate; pi1 connects to 10.0.20.12.

        Fix: Install the correct certificate files on pi2.
        Evidence and manual steps: --verbose
      pi2: openssl x509 -in /etc/etcd/tls/current/peer.pem -noout -subject -ext subjectAltName
      this computer: etcd-wizard doctor lab --fix"
    `);
  });

  it('offers to correct permissions, not certificates, for a file that etcd may not read', async () => {
    const answer = await inspect(({ pi2 }) => void Object.assign(pi2, { startCheckDenied: 'mode 600' }));
    expect(answer).toMatch(/Fix: .*permissions on pi2/);
  });

  it('offers to restore a damaged revocation list, not certificates', async () => {
    expect(await inspect(({ pi2 }) => void put(pi2, 'client-crl', '<html>'))).toMatch(/Fix: .*revocation list on pi2/);
  });

  it('offers the fix before manual steps that may still be needed', async () => {
    const answer = await inspect(({ evidence, pi2 }) => down(evidence, pi2, 0));
    expect(answer).toMatch(/Fix: Correct whatever differs .*\n {2}Or manually: On that host/);
    expect(answer).not.toContain('member replace');
  });

  it('does not offer to replace a member that only has a damaged file', async () => {
    expect(
      await inspect(({ evidence, pi2 }) => {
        down(evidence, pi2, 1);
        put(pi2, 'server-key', '');
        const changes = [{ host: 'pi2', what: 'key-file changed from a.pem to b.pem', isReplayed: true as const }];
        evidence.sinceHealthy = { at: 0, changes };
      }),
    ).toMatchInlineSnapshot(`
      "✗ pi2: A certificate or key file contains nothing that Go can parse
        /etc/etcd/tls/current/server-key.pem on pi2 is empty.
        Since it last worked: key-file changed from a.pem to b.pem

        Fix: Install the correct certificate files on pi2.
        Evidence and manual steps: --verbose
      pi2: head -c 300 /etc/etcd/tls/current/server-key.pem
      pi2: openssl x509 -in /etc/etcd/tls/current/server-key.pem -out certificate.pem; openssl pkcs12 -in /etc/etcd/tls/current/server-key.pem -nocerts -nodes -out key.pem
      this computer: etcd-wizard doctor lab --fix"
    `);
  });
});

it('the doctor’s own connections are not blamed on a load balancer', async () => {
  const evidence = await broken(({ evidence, pi2 }) => down(evidence, pi2, 1));
  const explainProbe = (address: string) => {
    const { lines } = explainText(rejected(address, 'EOF')).evidence;
    const logged = lines.map(({ at: _, ...line }) => ({ ...line, host: 'pi1' }));
    return diagnose({ ...evidence, lines: markOwnProbes(logged, evidence.members) }, CATALOGUE).harmless[0]
      ?.evidence[0];
  };
  expect(explainProbe('10.0.20.13')).toContain('etcd-wizard’s own connection checks');
  expect(explainProbe('192.0.2.99')).toContain('load balancer');
});

it('a member that does not start has the cause without its consequences', async () => {
  expect(
    await measured(({ evidence, pi2 }) => {
      down(evidence, pi2, 1);
      put(pi2, 'server-key', '');
    }),
  ).toMatchInlineSnapshot(`
    "✗ pi2: A certificate or key file contains nothing that Go can parse
      /etc/etcd/tls/current/server-key.pem on pi2 is empty.

      Fix: Check the file and copy it again from its source; reissue the certificate if it breaks a rule.
      All steps: --verbose"
  `);
});

it('a vague refusal has all causes in the full report', () => {
  expect(
    writeBriefly(report(rejected('10.7.0.30', 'remote error: tls: bad certificate'))).join('\n'),
  ).toMatchSnapshot();
});
