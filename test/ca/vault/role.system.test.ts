/** Compares the evaluation of roles with what a server really refuses. */

import { afterAll, beforeAll, expect, it } from 'vitest';
import { evaluateRole } from '../../../src/ca/vault/evaluate-role.ts';
import { VaultRole } from '../../../src/ca/vault/role.ts';
import { createCsr } from '../../../src/pki/leaf.ts';
import { LIMITS, leaf, ROLES } from './roles.ts';
import { post } from './set-up.ts';
import { describeVault, pkiSteps, type UnderTest, vaultUnderTest } from './under-test.ts';

let vault: UnderTest;
beforeAll(async () => {
  vault = await vaultUnderTest();
  await vault.steps(pkiSteps('root', 'int'));
});
afterAll(() => vault.end());

// Only OpenBao has the ranges.
const rows = ROLES.filter(([, , refusal]) => refusal !== 'ranges');

/** Stops that the server does not share: it signs, but etcd could not use what it signs. */
const OURS = ['usage', 'key-usage', 'ttl'];

describeVault('the evaluation of a role matches Vault', () => {
  it.each(rows)('for %s', async (_what, settings, refusal, mend, spec = leaf()) => {
    const mount = 'int';
    await vault.steps([post(`${mount}/roles/tried`, { ...settings })]);
    const { body } = await vault.ask({ method: 'GET', path: `${mount}/roles/tried` });
    const role = new VaultRole(mount, 'tried', body.data as Record<string, unknown>);
    const { findings } = evaluateRole(role, [spec], LIMITS);
    expect(findings.map(({ id }) => id)).toEqual(refusal === undefined ? [] : [`vault-role-${refusal}`]);
    if (mend !== undefined) expect(findings[0]?.remedy.join('\n')).toMatch(mend);
    for (const { what, why } of findings) expect(`${what} ${why}`).not.toMatch(/undefined|NaN/);

    const { csrPem } = await createCsr(spec);
    const signed = await vault.ask(
      post(`${mount}/sign/tried`, {
        csr: csrPem,
        common_name: spec.commonName,
        alt_names: spec.dnsNames.join(','),
        ip_sans: spec.ipAddresses.join(','),
        exclude_cn_from_sans: true,
        ttl: '720h',
      }),
    );
    const refuses = refusal !== undefined && !OURS.includes(refusal);
    expect([signed.status, signed.text]).toEqual([refuses ? 400 : 200, expect.any(String)]);
  });

  it.each(rows.filter(([, , , mend]) => mend !== undefined))(
    'and the suggested command fixes the role: %s',
    async (_what, settings, _refusal, _mend, spec = leaf()) => {
      const mount = 'int';
      await vault.steps([post(`${mount}/roles/mended`, { ...settings })]);
      const read = async () =>
        new VaultRole(
          mount,
          'mended',
          (await vault.ask({ method: 'GET', path: `${mount}/roles/mended` })).body.data as Record<string, unknown>,
        );
      for (const { remedy } of evaluateRole(await read(), [spec], LIMITS).findings) {
        const [command = ''] = remedy.filter((line) => line.startsWith('vault patch '));
        const patch = Object.fromEntries(
          [...command.matchAll(/(\w+)=(?:'([^']*)'|(\S*))/g)].map(([, key, quoted, bare]) => [key, quoted ?? bare]),
        );
        await vault.steps([{ method: 'PATCH', path: `${mount}/roles/mended`, body: patch }]);
      }
      expect(evaluateRole(await read(), [spec], LIMITS).findings).toEqual([]);
    },
  );
});
