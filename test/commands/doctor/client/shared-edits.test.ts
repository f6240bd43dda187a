/** `doctor --client` with settings that etcd shares with something else, against fake servers. */
import { once } from 'node:events';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Diagnosis } from '../../../../src/doctor/types.ts';
import { makeAuthority } from '../../../health/cluster.ts';
import { ADDRESSES, FakeCluster, PORTS } from '../../../support/fake-cluster.ts';
import { variant } from '../../../support/variants.ts';

const home = new FakeCluster('built', { members: ['pi1'] });
const [ours, theirs] = await Promise.all([makeAuthority(), makeAuthority('company')]);
const at = (name: string) => join(home.path, name);

/** "localhost" does not lead to it, so it can only be a server name. @returns the port */
async function serve(
  authority: typeof ours,
  names: { ipAddresses?: string[]; dnsNames?: string[] } = {},
  requestCert = false,
) {
  const leaf = await authority.issue({ role: 'server', ipAddresses: ['127.0.0.2'], ...names });
  const server = createServer(
    { cert: leaf.certificatePem, key: leaf.keyPem, ca: authority.caPem, requestCert },
    (_, response) => response.end('{"etcdserver":"3.5.0","health":"true"}'),
  );
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.2'), 'listening');
  return (server.address() as AddressInfo).port;
}

async function repair(name: string, text: string, ...flags: string[]) {
  writeFileSync(at('ca.pem'), ours.caPem);
  writeFileSync(at('company.pem'), theirs.caPem);
  writeFileSync(at(name), text);
  const { code, stdout, stderr } = await home.run(['doctor', '--client', at(name), '--fix', '--yes', ...flags]);
  const after = readFileSync(at(name), 'utf8');
  return { code, output: stderr + stdout, after, isEdited: after !== text };
}

async function findFix(name: string) {
  const { stdout } = await home.run(['doctor', '--client', at(name), '--json']);
  return (JSON.parse(stdout) as Diagnosis).findings[0]?.fix;
}

const toJob = (name: string, targets: string, tls: string) =>
  `- job_name: ${name}\n  scheme: https\n  tls_config: ${tls}\n  static_configs: [{targets: [${targets}]}]\n`;

describe('an edit of shared settings', () => {
  const toScript = (...ports: number[]) =>
    [
      '#!/bin/sh',
      `TLS="--cacert ${at('company.pem')}"`,
      ...ports.map((port) => `curl $TLS https://127.0.0.2:${port}/v2/keys\n`),
    ].join('\n');

  it('is made if only connections to the same cluster use them', async () => {
    const result = await repair('job.sh', toScript(await serve(ours), await serve(ours)));
    expect(result, result.output).toMatchObject({ code: 0, isEdited: true });
  });

  it('is not made if a second cluster works with them', async () => {
    const other = await serve(theirs);
    const result = await repair('job.sh', toScript(await serve(ours), other));
    expect(result, result.output).toMatchObject({ code: 5, isEdited: false });
    expect(result.output).toContain(`127.0.0.2:${other}`);
  });

  it('is not made if a connection to the same cluster works with them', async () => {
    const port = await serve(ours);
    // With -k, the second command works although the shared CA file is wrong.
    const result = await repair('job.sh', `${toScript(port)}curl -k $TLS https://127.0.0.2:${port}/v2/keys\n`);
    expect(result, result.output).toMatchObject({ code: 5, isEdited: false });
  });

  it('is not made in an environment file that another unit loads', async () => {
    const variables = `ETCD_URL=https://127.0.0.2:${await serve(ours)}/health\nETCD_CA_FILE=${at('company.pem')}\n`;
    const unit = `[Service]\nEnvironmentFile=${at('store.env')}\nExecStart=/usr/bin/store\n`;
    writeFileSync(at('store.service'), unit);
    expect(await repair('store.env', variables)).toMatchObject({ isEdited: true });
    writeFileSync(at('report.service'), unit);
    expect(await repair('store.env', variables)).toMatchObject({ isEdited: false });
  });

  it('holds back the edits that build on it', async () => {
    const port = await serve(ours, { dnsNames: ['localhost'] });
    const ssl = `apisix:\n  ssl:\n    ssl_trusted_certificate: ${at('company.pem')}\n`;
    const result = await repair('config.yaml', `${ssl}deployment:\n  etcd:\n    host: ['https://127.0.0.2:${port}']\n`);
    expect(result).toMatchObject({ code: 5, isEdited: false, output: expect.stringContaining('sni: localhost') });
  });

  variant('still fits the file after a certificate was renewed in place instead', async () => {
    const { certificatePem, keyPem } = await ours.issue({ role: 'client' }, 200);
    const files = { 'app.pem': certificatePem, 'app-key.pem': keyPem, 'ca.key': ours.caKeyPem };
    for (const [name, text] of Object.entries(files)) writeFileSync(at(name), text);
    onTestFinished(() => rmSync(at('ca.key')));
    const port = await serve(ours, { ipAddresses: [], dnsNames: ['localhost'] }, true);
    const node = toJob('node', 'web', '&tls {ca_file: ca.pem, cert_file: app.pem, key_file: app-key.pem}');
    const etcd = toJob('etcd', `'127.0.0.2:${port}'`, '\n    <<: *tls');
    const result = await repair('prometheus.yml', `scrape_configs:\n${node}${etcd}`, '--replace', at('app.pem'));
    expect(result, result.output).toMatchObject({ code: 0, after: expect.stringContaining('server_name') });
    expect(result.output).not.toContain('has changed since the diagnosis');
  });

  variant('is printed with a warning, by the diagnosis and by the repair', async () => {
    const etcd = toJob('etcd', `'127.0.0.2:${await serve(ours)}'`, '&tls {ca_file: company.pem}');
    const result = await repair('prometheus.yml', `scrape_configs:\n${etcd}${toJob('node', 'web', '*tls')}`);
    expect(result).toMatchObject({ code: 5, isEdited: false });
    const fix = await findFix('prometheus.yml');
    expect(fix?.warnings).toEqual([expect.stringContaining('node')]);
    expect(fix?.words.join()).toContain(fix?.warnings?.[0]);
    expect(result.output).toMatch(/leaves this edit[\s\S]*node[\s\S]*ca\.pem/);
    expect(result.output.split(at('ca.pem'))).toHaveLength(2);
  });

  it.each([
    ['is made if all targets have the new server name', ['localhost'], true],
    ['is not made if it cuts off a target that works', [], false],
  ])('%s', async (_, dnsNames, isEdited) => {
    const named = { ipAddresses: [], dnsNames: ['localhost'] };
    const ports = [await serve(ours, named), await serve(ours, named), await serve(ours, { dnsNames })];
    const targets = ports.map((port) => `'127.0.0.2:${port}'`).join();
    const result = await repair('prometheus.yml', `scrape_configs:\n${toJob('etcd', targets, '{ca_file: ca.pem}')}`);
    expect(result.isEdited, result.output).toBe(isEdited);
  });

  variant('gives the files of a saved cluster only to the connections to that cluster', async () => {
    const saved = toJob('etcd', `'${ADDRESSES.pi1}:${PORTS.client}'`, '{ca_file: company.pem}');
    const other = toJob(
      'etcd-staging',
      `'127.0.0.2:${await serve(await makeAuthority('staging'))}'`,
      '{ca_file: company.pem}',
    );
    const result = await repair('prometheus.yml', `scrape_configs:\n${saved}${other}`);
    expect(result.after, result.output).not.toContain(saved);
    expect(result.after).toContain(other);
  });

  variant.each([
    ['run --network host', true],
    ['run --network host --volumes-from data', false],
  ])('comes with its mount in "docker %s", or is left to the user', async (verb, isEdited) => {
    const result = await repair('job.sh', `docker ${verb} tools curl https://127.0.0.2:${await serve(ours)}/v2/keys\n`);
    expect(result.isEdited, result.output).toBe(isEdited);
    expect((await findFix('job.sh'))?.warnings).toEqual(isEdited ? undefined : [expect.stringContaining(at('ca.pem'))]);
  });
});
