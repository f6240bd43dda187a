/** What is reported of a login, of the state of a Vault, and of a refusal to sign. */
import { describe, expect, it } from 'vitest';
import type { VaultIdentity } from '../../../src/ca/vault/identity.ts';
import { inspectLogin } from '../../../src/ca/vault/inspect.ts';
import { leafSpec, NOW } from '../../pki/certificates.ts';
import { servePreparedVault } from '../../support/fake-vault.ts';
import { type Replies, type Reply, ROLE } from '../../support/vault-replies.ts';

const vault = servePreparedVault();
const DENIED: Reply = { status: 403, errors: ['1 error occurred:\n\t* permission denied\n\n'] };
const LOOKUP = 'auth/token/lookup-self';

describe('inspectLogin', () => {
  async function inspect(replies: Replies, auth: VaultIdentity['auth'] = 'userpass') {
    vault.reset({ 'pki/roles/more': { data: ROLE }, ...replies });
    const assignments = ['pi1', 'pi1', 'more'].map((role) => ({
      leaf: leafSpec(),
      subject: 'pi1',
      mount: 'pki',
      role,
    }));
    const identity = { key: '', auth, mount: 'home', subjects: ['pi1'], label: '' };
    const [login, ...roles] = await inspectLogin(identity, vault.openSession('team'), assignments, new Map(), NOW);
    return { checks: login?.checks, findings: login?.findings, roles };
  }

  const ONE_FORBIDDEN = {
    'sys/capabilities-self': {
      data: { 'pki/sign/pi1': ['root'], 'pki/sign/more': ['read'], 'pki/roles/more': ['list'] },
    },
  };
  it.each([
    [{}, 'None of its policies (default and pi1) allow this.'],
    [{ [LOOKUP]: DENIED }, 'None of its policies allow this.'],
    [{ 'pki/issuer/default/json': { data: {} } }, 'None of its policies (default and pi1) allow this.'],
  ])('names only the paths that are forbidden, after %j', async (replies, why) => {
    const { findings, roles } = await inspect({ ...ONE_FORBIDDEN, ...replies });
    expect(findings).toMatchObject([
      { hosts: ['pi1'], what: 'Your token is not allowed to sign at pki/sign/more.', why },
    ]);
    expect(roles[1]).toEqual({
      checks: ['Cannot read role pki/roles/more: any problems will show up only when it signs.'],
    });
  });

  it('reports a missing mount instead of a missing right', async () => {
    await expect(inspect({ ...ONE_FORBIDDEN, 'pki/issuer/default/json': DENIED })).rejects.toMatchObject({
      kind: 'mount',
    });
  });
});
