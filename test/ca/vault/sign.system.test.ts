/** Vault as the CA, from the inspection to issued certificates. */

import { expect, it } from 'vitest';
import { inspectCertificates } from '../../../src/pki/certificate.ts';
import { hasMatchingKey } from '../../../src/pki/private-key.ts';
import { findLeafProblems, listLeafSpecs } from '../../../src/plan/leaves.ts';
import { GuideVault, stopsOf, VAULT_PASSWORDS } from './guide.ts';
import { refusal } from './proxy.ts';
import { post } from './set-up.ts';
import { describeVault, profileFor } from './under-test.ts';

const at = new GuideVault();
const PASSWORDS = { secrets: VAULT_PASSWORDS };

describeVault('signing with Vault', () => {
  it('uses a user and a role for each host, and reports them for the plan', async () => {
    const profile = at.perHost();
    const { source, asked, targets } = await at.start(profile, PASSWORDS);
    const due = listLeafSpecs(profile);
    const facts = await source.inspect(due);
    expect(stopsOf(facts)).toEqual([]);
    expect(facts).toMatchObject({
      name: `Vault at ${at.vault.address}, mount ${at.mount}`,
      signs: 'now',
      keyAlgorithms: {},
      cappedDays: { 'pi1/server': 30, 'client/root': 30 },
    });
    expect(facts.checks.join('\n')).toMatch(
      /pi1 .*logged in[\s\S]*Role pi1 signs server, peer and client certificates for localhost, etcd\.az1\.home, 10\.0\.11\.1.*; certificates will be valid for 30 days, not 90\./,
    );
    expect(targets).toEqual([
      {
        address: new URL(at.vault.address).origin,
        what: 'the passwords for etcd-pi1, etcd-pi2 and etcd-root',
      },
    ]);
    expect(asked.map(({ kind, retry }) => [kind, retry])).toEqual(Array(3).fill(['vault-password', false]));
    expect(new Set(asked.map(({ id }) => id)).size).toBe(3);

    await source.inspect(due);
    const leaves = await (await source.open()).issue(due);
    expect(asked).toHaveLength(3);
    expect(leaves.map(({ spec }) => spec.id)).toEqual(due.map(({ id }) => id));
    for (const { spec, certificatePem, keyPem } of leaves) {
      const [info, ...above] = inspectCertificates(certificatePem);
      if (info === undefined) throw new Error('no certificate');
      expect(findLeafProblems(spec, info, Date.now(), undefined, above, true)).toEqual([]);
      expect(above.map(({ commonName }) => commonName)).toEqual(['etcd CA']);
      expect(hasMatchingKey(certificatePem, keyPem)).toBe(true);
      expect(Math.round((info.notAfter - Date.now()) / 86_400_000)).toBe(30);
    }
    expect(inspectCertificates(facts.anchors.client ?? '')[0]?.commonName).toBe('etcd CA');
  });

  it('uses the key type that a role requires', async () => {
    const mount = at.mount;
    const domains = { allowed_domains: 'home,root', allow_subdomains: true, allow_bare_domains: true };
    await at.vault.steps([
      post(`${mount}/roles/rsa`, { ...domains, key_type: 'rsa', key_bits: 3072 }),
      post(`${mount}/roles/ec384`, { ...domains, key_type: 'ec', key_bits: 384 }),
    ]);
    const profile = at.byToken({ roles: { server: 'rsa', peer: 'ec384', client: 'ec384' } });
    const { source } = await at.start(profile, { token: at.vault.token });
    const due = listLeafSpecs(profile).filter(({ host }) => host === 'pi1');
    const facts = await source.inspect(due);
    expect(facts.keyAlgorithms).toEqual({
      'pi1/server': 'rsa-3072',
      'pi1/peer': 'ecdsa-p384',
      'pi1/client': 'ecdsa-p384',
    });
    expect(facts.checks.join('\n')).toMatch(/Role rsa signs server .*; it requires rsa-3072 keys\./);
    const specs = listLeafSpecs(profile, facts.keyAlgorithms).filter(({ host }) => host === 'pi1');
    const leaves = await (await source.open()).issue(specs);
    expect(leaves.map(({ certificatePem }) => inspectCertificates(certificatePem)[0]?.publicKeyAlgorithm)).toEqual([
      'rsa-3072',
      'ecdsa-p384',
      'ecdsa-p384',
    ]);
  });

  it.each(['ecdsa-p256', 'ecdsa-p384', 'rsa-2048', 'rsa-3072', 'rsa-4096'] as const)(
    'uses %s keys where the role accepts any',
    async (keyAlgorithm) => {
      const mount = at.mount;
      await at.vault.steps([post(`${mount}/roles/any`, { allow_any_name: true, key_type: 'any' })]);
      const profile = profileFor(
        at.vault,
        { mount, roles: { server: 'any', peer: 'any', client: 'any' } },
        { certificates: { keyAlgorithm, validityDays: 90 } },
      );
      const { source } = await at.start(profile, { token: at.vault.token });
      const due = listLeafSpecs(profile).slice(0, 1);
      expect(await source.inspect(due)).toMatchObject({ keyAlgorithms: {}, cappedDays: {} });
      const [leaf] = await (await source.open()).issue(due);
      expect(inspectCertificates(leaf?.certificatePem ?? '')[0]?.publicKeyAlgorithm).toBe(keyAlgorithm);
    },
  );

  it('refuses certificates from another CA than the adopted one', async () => {
    const profile = at.byToken({
      mount: 'root',
      roles: { server: 'any', peer: 'any', client: 'any' },
    });
    await at.vault.steps([post('root/roles/any', { allow_any_name: true, key_type: 'any' })]);
    const { source, state } = await at.start(profile, { token: at.vault.token });
    const due = listLeafSpecs(profile).slice(0, 1);
    const facts = await source.inspect(due);
    // Straight by the root: nothing but the leaf belongs into its file.
    const [leaf] = await (await source.open()).issue(due);
    expect(inspectCertificates(leaf?.certificatePem ?? '')).toHaveLength(1);
    expect(facts.chainPem).toBeUndefined();
    await state.saveCa('client', {
      certificatePem: at.saved.signed?.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/)?.[0] ?? '',
    });
    await expect((await source.open()).issue(due)).rejects.toMatchObject({
      kind: 'wrong-certificate',
      why: expect.stringContaining('it was signed by a different CA'),
    });
  });

  it('adds the intermediate CAs to the certificate, without the root', async () => {
    const [middle, low] = ['mid', 'low'];
    await at.vault.steps([
      post(`sys/mounts/${middle}`, { type: 'pki', config: { max_lease_ttl: '43000h' } }),
      {
        ...post(`${middle}/intermediate/generate/internal`, { common_name: 'Middle', key_type: 'ec' }),
        save: { csr: 'data.csr' },
      },
      {
        ...post('root/root/sign-intermediate', {
          csr: '{csr}',
          common_name: 'Middle',
          ttl: '43000h',
          format: 'pem_bundle',
        }),
        save: { middle: 'data.certificate' },
      },
      post(`${middle}/intermediate/set-signed`, { certificate: '{middle}' }),
      post(`sys/mounts/${low}`, { type: 'pki', config: { max_lease_ttl: '40000h' } }),
      {
        ...post(`${low}/intermediate/generate/internal`, { common_name: 'Low', key_type: 'ec' }),
        save: { csr: 'data.csr' },
      },
      {
        ...post(`${middle}/root/sign-intermediate`, {
          csr: '{csr}',
          common_name: 'Low',
          ttl: '40000h',
          format: 'pem_bundle',
        }),
        save: { low: 'data.certificate' },
      },
      post(`${low}/intermediate/set-signed`, { certificate: '{low}\n{middle}' }),
      post(`${low}/roles/any`, { allow_any_name: true, key_type: 'any' }),
    ]);
    const profile = at.byToken({ mount: low, roles: { server: 'any', peer: 'any', client: 'any' } });
    const { source } = await at.start(profile, { token: at.vault.token });
    const due = listLeafSpecs(profile).slice(0, 2);
    const facts = await source.inspect(due);
    expect(inspectCertificates(facts.anchors.client ?? '').map(({ commonName }) => commonName)).toEqual(['Low']);
    expect(inspectCertificates(facts.chainPem ?? '').map(({ commonName }) => commonName)).toEqual([
      'Middle',
      'Home Root',
    ]);
    for (const { certificatePem } of await (await source.open()).issue(due))
      expect(
        inspectCertificates(certificatePem)
          .slice(1)
          .map(({ commonName }) => commonName),
      ).toEqual(['Low', 'Middle']);
  });

  it('works within a namespace', async () => {
    // Only other editions have namespaces. What is sent to this one reaches the root's.
    at.vault.proxy.intercept = ({ path, headers: { 'x-vault-namespace': namespace, ...headers } }, pass) =>
      namespace === (path === 'sys/health' ? undefined : 'team')
        ? pass({ headers })
        : refusal(404, 'namespace not found');
    const profile = at.perHost({ namespace: 'team' });
    const due = listLeafSpecs(profile);
    const { source } = await at.start(profile, PASSWORDS);
    expect(stopsOf(await source.inspect(due))).toEqual([]);
    expect(await (await source.open()).issue(due)).toHaveLength(due.length);
    const wrong = await at.start(at.perHost({ namespace: 'no' }), PASSWORDS);
    expect(stopsOf(await wrong.source.inspect(due))).toEqual(['vault-namespace']);
  });
});
