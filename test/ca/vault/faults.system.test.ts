/** A faulty Vault or a manipulating proxy: certificates that etcd could not use are refused. */

import { expect, it } from 'vitest';
import type { VaultError, VaultKind } from '../../../src/ca/vault/errors.ts';
import { formatError } from '../../../src/frontends/text.ts';
import { createCsr } from '../../../src/pki/leaf.ts';
import { listLeafSpecs } from '../../../src/plan/leaves.ts';
import { GuideVault } from './guide.ts';
import { type Interceptor, refusal, signInstead } from './proxy.ts';
import { leaf } from './roles.ts';
import { post } from './set-up.ts';
import { describeVault } from './under-test.ts';

const DAY = 86_400_000;
const at = new GuideVault();

interface Fault {
  intercept?: Interceptor;
  /** Vault’s clock minus this machine’s, milliseconds. */
  aheadMs?: number;
}

/** @returns a source, and what breaks its Vault */
async function start() {
  let aheadMs = 0;
  const profile = at.byToken();
  const opened = await at.start(profile, { token: at.vault.token, now: () => Date.now() - aheadMs });
  const breakVault = (fault: Fault) => {
    at.vault.proxy.intercept = fault.intercept;
    aheadMs = fault.aheadMs ?? 0;
  };
  return { ...opened, breakVault, due: listLeafSpecs(profile).slice(0, 1) };
}
async function issue(fault: Fault = {}) {
  const { source, due, breakVault } = await start();
  const authority = await source.open();
  // Logged in and known to be trusted before it falls ill.
  await source.inspect(due);
  breakVault(fault);
  return authority.issue(due).catch((error: unknown) => error);
}

const withoutActiveNode: Interceptor = async ({ path }, pass) => {
  if (path !== 'sys/health') return refusal(500, 'local node not active but active cluster node not found');
  const { body } = await pass();
  return { status: 429, body: body.replace('"standby":false', '"standby":true') };
};

describeVault('signing with a faulty Vault', () => {
  const isFaulty = async (fault: Fault, kind: VaultKind, words: RegExp) => {
    const error = (await issue(fault)) as VaultError;
    expect(error.kind).toBe(kind);
    expect([error.message, error.why, ...error.next].join(' ')).toMatch(words);
    expect(formatError(error).join('\n')).not.toMatch(/undefined|\[object/);
    expect(formatError(error).join('\n')).not.toContain(at.vault.token);
  };

  it.each<[string, Fault, VaultKind, RegExp]>([
    ['a standby without an active node', { intercept: withoutActiveNode }, 'standby', /no node is active/],
    [
      'a web page as response',
      { intercept: () => ({ status: 200, body: '<html>Welcome to nginx</html>' }) },
      'not-vault',
      /non-JSON/,
    ],
    ['an expired certificate', { aheadMs: -31 * DAY }, 'wrong-certificate', /expired/],
    [
      'a certificate without a requested name',
      { intercept: signInstead('sign/by-request', (body) => ({ ...body, alt_names: 'etcd.az1.home' })) },
      'wrong-certificate',
      / it does not include localhost\./,
    ],
    ['a CA certificate', { intercept: signInstead('root/sign-intermediate') }, 'wrong-certificate', /CA certificate/],
  ])('reports %s', async (_what, fault, kind, words) => {
    await at.vault.steps([
      post('int/roles/by-request', { allow_any_name: true, key_type: 'any', use_csr_sans: false }),
    ]);
    await isFaulty(fault, kind, words);
  });

  it('reports a Vault sealed meanwhile', async () => {
    const intercept: Interceptor = (_request, pass) => at.vault.whileSealed(pass);
    await isFaulty({ intercept }, 'sealed', / VAULT_ADDR=http.* vault operator unseal$/);
  });

  it('refuses a certificate with another key', async () => {
    const { csrPem: csr } = await createCsr(leaf());
    expect(await issue({ intercept: signInstead('sign/pi1', (body) => ({ ...body, csr })) })).toMatchObject({
      kind: 'wrong-certificate',
      message: 'Vault returned a certificate for pi1/server that does not match the requested key.',
    });
  });

  it('sends certificate requests and never a private key', async () => {
    at.vault.proxy.passed.length = 0;
    await issue();
    const { passed } = at.vault.proxy;
    const bodies = passed.map(({ body }) => body).join('\n');
    expect(bodies).toContain('BEGIN CERTIFICATE REQUEST');
    expect(bodies).not.toContain('PRIVATE KEY');
    expect(passed.map(({ path }) => path)).toContain('int/sign/pi1');
    expect(passed.filter(({ path }) => path.includes('/issue/'))).toEqual([]);
  });
});

describeVault('the inspection of Vault', () => {
  const redirect: Interceptor = ({ path }, pass) =>
    path === 'sys/health'
      ? pass()
      : { status: 307, headers: { location: `http://127.0.0.2:8200/v1/${path}` }, body: '' };
  it.each<[string, Fault, string[]]>([
    ['a clock ten seconds ahead, which Vault’s backdating covers', { aheadMs: 10_000 }, []],
    ['a standby that does not forward requests', { intercept: withoutActiveNode }, ['stop vault-standby']],
    ['a redirect to another origin', { intercept: redirect }, ['stop vault-redirect']],
  ])('evaluates %s', async (_what, fault, expected) => {
    const { source, due, breakVault } = await start();
    breakVault(fault);
    const { findings } = await source.inspect(due);
    expect(
      findings.filter(({ id }) => id !== 'vault-plain-http').map(({ id, severity }) => `${severity} ${id}`),
    ).toEqual(expected);
  });

  it('escapes control characters in Vault’s texts', async () => {
    await at.vault.steps([post('int/roles/evil', { allowed_domains: 'a\u001b[31mb', key_type: 'any' })]);
    const profile = at.byToken({ roles: { server: 'evil', peer: 'evil', client: 'evil' } });
    const { source } = await at.start(profile, { token: at.vault.token });
    const facts = await source.inspect(listLeafSpecs(profile));
    expect(facts.findings.length).toBeGreaterThan(1);
    expect(JSON.stringify([facts.findings, facts.checks])).not.toContain('\\u001b');
  });
});
