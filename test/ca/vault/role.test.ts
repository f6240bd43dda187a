/** The evaluation of roles without a server; role.system.test.ts compares it with one. */

import { describe, expect, it } from 'vitest';
import { evaluateRole, selectKeyAlgorithm } from '../../../src/ca/vault/evaluate-role.ts';
import { checkCommonName, filterRefusedAddresses, type NameRefusal, VaultRole } from '../../../src/ca/vault/role.ts';
import type { KeyAlgorithm } from '../../../src/profile/schema.ts';
import { LIMITS, leaf, ROLES } from './roles.ts';

describe('the evaluation of a role', () => {
  it.each(ROLES)('finds what it refuses: %s', (_what, settings, refusal, mend, spec = leaf()) => {
    const role = new VaultRole('int', 'tried', settings);
    const { findings, checks } = evaluateRole(role, [spec], LIMITS);
    expect(findings.map(({ id, severity }) => `${severity} ${id}`)).toEqual(
      refusal === undefined ? [] : [`stop vault-role-${refusal}`],
    );
    expect(checks).toHaveLength(refusal === undefined ? 1 : 0);
    if (mend !== undefined) expect(findings[0]?.remedy.join('\n')).toMatch(mend);
  });
});

/** As Vault's validateNames decides, each with the setting that it depends on. */
it.each<[name: string, settings: Record<string, unknown>, NameRefusal | undefined]>([
  ['a.lan', { allow_subdomains: true, allow_bare_domains: true, allow_glob_domains: true }, 'domains'],
  ['a.lan.', { allow_subdomains: true, allowed_domains: [''] }, 'domains'],
  ['*.a.*.home', { allow_subdomains: true }, 'hostname'],
  ['etcd.lan', { allow_glob_domains: true }, 'domains'],
  ['aba.lan', { allow_glob_domains: true, allowed_domains: ['ab*ba.lan'] }, 'domains'],
  ['abba.lan', { allow_glob_domains: true, allowed_domains: ['ab*ba.lan'] }, undefined],
  ['a1b2c.lan', { allow_glob_domains: true, allowed_domains: ['x', 'a*b*c.lan'] }, undefined],
  ['a1c2b.lan', { allow_glob_domains: true, allowed_domains: ['a*b*c.lan'] }, 'domains'],
  ['b1.lan', { allow_glob_domains: true, allowed_domains: ['a*b*.lan', '*.home'] }, 'domains'],
  ['abc.lan', { allow_glob_domains: true, allowed_domains: ['a*b*b*.lan'] }, 'domains'],
  ['abc.lan', { allow_glob_domains: true, allowed_domains: ['*a*.lan'] }, undefined],
  ['*.Home', { allow_subdomains: true, allowed_domains: 'lan, HOME' }, undefined],
  ['a.localhost', { allow_subdomains: true }, undefined],
  ['me@home', { allow_bare_domains: true }, undefined],
  ['me@you@home', { allow_any_name: true }, 'hostname'],
  ['me@*.home', { allow_any_name: true }, 'hostname'],
  ['me@home', { allow_any_name: true, cn_validations: ['hostname'] }, 'validation'],
  ['a.home', { allow_any_name: true, cn_validations: ['email'] }, 'validation'],
  ['a b', { cn_validations: ['disabled'] }, undefined],
])('the common name %s in a role with %j: %s', (name, settings, refusal) => {
  const role = new VaultRole('pki', 'r', { allowed_domains: ['home', 'etcd-*.lan'], ...settings });
  expect(checkCommonName(role, name)).toBe(refusal);
});

describe('the key type', () => {
  it.each<[string, number, KeyAlgorithm, KeyAlgorithm | undefined]>([
    ['any', 0, 'ecdsa-p256', 'ecdsa-p256'],
    ['rsa', 2048, 'ecdsa-p256', 'rsa-2048'],
    ['rsa', 2048, 'rsa-4096', 'rsa-4096'],
    ['rsa', 3072, 'rsa-2048', 'rsa-3072'],
    ['rsa', 8192, 'rsa-4096', undefined],
    ['ec', 224, 'ecdsa-p384', 'ecdsa-p384'],
    ['ec', 256, 'ecdsa-p384', 'ecdsa-p384'],
    ['ec', 384, 'ecdsa-p256', 'ecdsa-p384'],
    ['ec', 256, 'rsa-2048', 'ecdsa-p256'],
    ['ec', 521, 'ecdsa-p384', undefined],
    ['ed25519', 0, 'ecdsa-p256', undefined],
  ])('for a role with %s %d, wanted %s: %s', (keyType, keyBits, wished, expected) => {
    expect(selectKeyAlgorithm(new VaultRole('pki', 'r', { key_type: keyType, key_bits: keyBits }), wished)).toBe(
      expected,
    );
  });
});

describe('the validity of certificates', () => {
  const role = (data: Record<string, unknown>) =>
    new VaultRole('pki', 'r', { allowed_domains: ['home'], allow_subdomains: true, key_type: 'any', ...data });
  const days = (data: Record<string, unknown>, validityDays: number, maxLease = LIMITS.maxLease) =>
    evaluateRole(role(data), [leaf({ validityDays })], { ...LIMITS, maxLease }).cappedDays['pi1/server'];
  it.each([
    ['the role’s max_ttl', { max_ttl: 2_592_000 }, 90, undefined, 30],
    ['the mount’s maximum if the role has none', {}, 90, 2_764_800, 32],
    ['the role’s max_ttl even if the mount’s maximum is shorter', { max_ttl: 5_184_000 }, 90, 2_764_800, 60],
    ['the role’s fixed end', { not_after: '2026-12-01T12:00:00Z' }, 90, undefined, 10],
    ['the requested validity if it is shorter', { max_ttl: 7_776_000 }, 90, undefined, undefined],
  ])('is limited to %s', (_what, data, wished, maxLease, expected) => {
    expect(days(data, wished, maxLease)).toBe(expected);
  });
});

it.each([
  ['2.6.1', []],
  ['2.6.2', ['10.1.0.1']],
  ['2.10.0', ['10.1.0.1']],
  [undefined, ['10.1.0.1']],
])('addresses in the request are held to the role’s ranges since OpenBao 2.6.2 (%s)', (version, refused) => {
  const role = new VaultRole('pki', 'r', { allowed_ip_sans_cidr: ['10.0.11.0/24'] });
  expect(filterRefusedAddresses(role, ['10.0.11.1', '10.1.0.1'], version)).toEqual(refused);
});

it('the evaluation of a role tolerates invalid settings', () => {
  const ranges = ['', 'x', '10.0.0.0', '10.0.0.0/33', '10.0.0.0/-1', '::/129', '10.0.11.0/24'];
  const role = new VaultRole('pki', 'odd', { allowed_ip_sans_cidr: ranges, use_csr_sans: false });
  expect(filterRefusedAddresses(role, ['10.0.11.1', '10.1.0.1', '::1'])).toEqual(['10.1.0.1', '::1']);
  for (const keyType of ['constructor', '__proto__', ''])
    expect(selectKeyAlgorithm(new VaultRole('pki', 'odd', { key_type: keyType }), 'ecdsa-p256')).toBeUndefined();
});
