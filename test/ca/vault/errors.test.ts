import { describe, expect, it } from 'vitest';
import {
  createResponseError,
  formatNamespaceFlag,
  formatVaultErrors,
  type RequestContext,
  type VaultKind,
} from '../../../src/ca/vault/errors.ts';

const ORIGIN = 'https://vault.home:8200';
const asked: RequestContext = {
  method: 'POST',
  path: 'pki/sign/etcd-pi1',
  purpose: 'sign pi1/server',
  as: 'etcd-pi1 (userpass)',
  host: 'pi1',
  authenticated: true,
};

it('formatNamespaceFlag quotes the namespace for a shell', () => {
  expect(formatNamespaceFlag('team-a/etcd')).toBe(' -namespace=team-a/etcd');
  expect(formatNamespaceFlag("a'; reboot #")).toBe(String.raw` '-namespace=a'\''; reboot #'`);
});

describe('an error response of Vault', () => {
  const DENIED = '1 error occurred:\n\t* permission denied\n\n';
  const role: Partial<RequestContext> = { method: 'GET', path: 'pki/roles/etcd-pi1', purpose: undefined as never };
  const team = { namespace: 'team' };
  /** The last column: words of message, reason and commands, in this order. */
  it.each<[number, string, Partial<RequestContext>, VaultKind, RegExp?]>([
    [503, 'Vault is sealed', {}, 'sealed', /home:8200 is sealed\..* VAULT_ADDR=\S+:8200 vault operator unseal$/],
    [500, 'local node not active but active cluster node not found', {}, 'standby'],
    [429, 'request path "pki/sign/etcd-pi1": rate limit quota exceeded', {}, 'rate-limit'],
    [
      403,
      DENIED,
      {},
      'permission',
      /^etcd-pi1 \(userpass\) is not allowed to sign pi1\/server\..* path "pki\/sign\/etcd-pi1" \{.*"upd/,
    ],
    [
      403,
      DENIED,
      role,
      'permission',
      /is not allowed to read pki\/roles\/etcd-pi1\..* path "pki\/roles\/etcd-pi1" \{.*"read"\] \}$/,
    ],
    // A token that is not known: OpenBao and Vault before 1.17, then later ones.
    [403, 'permission denied', {}, 'token-invalid', /^Vault rejected the token for etcd-pi1 \(userpass\)\./],
    [
      403,
      'permission denied',
      { as: 'The token (VAULT_TOKEN)' },
      'token-invalid',
      /rejected the token \(VAULT_TOKEN\)\./,
    ],
    [403, 'permission denied', { as: 'Your token' }, 'token-invalid', /^Vault rejected your token\./],
    [403, '2 errors occurred:\n\t* permission denied\n\t* invalid token\n\n', {}, 'token-invalid'],
    [403, 'permission denied', { authenticated: false }, 'permission'],
    [404, 'namespace not found', team, 'namespace', /^Vault has no namespace team\./],
    [400, 'operation unavailable in namespaces', team, 'namespace'],
    [404, 'no handler for route "pki/sign/etcd-pi1". route entry not found.', {}, 'mount', / vault secrets list /],
    [404, 'no handler for route "pki/sign/etcd-pi1"', team, 'mount', /in namespace team\..* -namespace=team$/],
    [404, '', {}, 'mount'],
    [
      500,
      '1 error occurred:\n\t* disk on fire\n\n',
      {},
      'internal',
      /^Vault failed to sign .* reports: disk on fire\./,
    ],
    [400, 'whatever it may be', {}, 'refused-request', /^Vault refused to sign .* reports: whatever it may be\./],
  ])('is explained by its status and text: %s %j', (status, text, more, kind, words = /./) => {
    const error = createResponseError({ status, errors: [text].filter(Boolean) }, { ...asked, ...more }, ORIGIN);
    const explanation = [error.message, error.why, ...error.next].join(' ');
    expect(error.kind).toBe(kind);
    expect(explanation).toMatch(words);
    expect(explanation).not.toMatch(/undefined|\.\.|\* /);
  });

  it('is put on one line with escaped control characters', () => {
    expect(formatVaultErrors(['2 errors occurred:\n\t* one\u001b[31m\n\t* two\n\n', 'one\u001b[31m'])).toBe(
      'one\\x1b[31m; two',
    );
    expect(formatVaultErrors(['x'.repeat(601)])).toBe('x'.repeat(600));
  });
});
