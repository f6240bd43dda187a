/** A CA that is not ours: adopted, remembered, missed, and what it means for etcd. */

import { describe, expect, it } from 'vitest';
import { stop } from '../../src/plan/finding.ts';
import type { AuthorityFacts } from '../../src/plan/input.ts';
import { needsAuthority, planCluster } from '../../src/plan/plan.ts';
import { formatCaPlace } from '../../src/profile/authority.ts';
import {
  brief,
  carryOut,
  externalCa,
  factsOf,
  fakeCa,
  healthyWorld,
  inspect,
  newWorld,
  observe,
  rootFile,
  type World,
} from './fixtures.ts';

const EXISTING = { source: 'existing', existing: { certFile: 'ca.pem', keyFile: 'ca-key.pem' } };
const INTERMEDIATE = { ...EXISTING, existing: { ...EXISTING.existing, intermediate: true } };
const NO_KEY = { source: 'existing', existing: { certFile: 'ca.pem' } };
const roles = { server: 'etcd', peer: 'etcd', client: 'etcd' };
const VAULT = { source: 'vault', vault: { address: 'https://vault.home:8200', roles } };
const DEDICATED = { ...EXISTING, dedicated: true };

const homeCa = (salt = '') => fakeCa('client', 'home', salt);
const factsOfCa = (changes: Partial<AuthorityFacts> = {}) =>
  externalCa({ name: 'Home Root CA', anchors: { client: homeCa() }, signs: 'now', ...changes });

/** As converge looks: the CA is asked only when something has to be signed. */
function planOf(world: World, facts = factsOfCa()) {
  delete world.input.authority;
  const first = planCluster(world.input);
  const signs = first.actions.some((action) => action.kind === 'issue-client' || action.kind === 'files');
  if (!signs || first.findings.some(({ severity }) => severity === 'stop')) return first;
  world.input.authority = facts;
  return planCluster(world.input);
}
const findingsOf = (world: World, facts?: AuthorityFacts) =>
  planOf(world, facts).findings.map(({ id, severity, hosts }) => `${severity} ${id} ${hosts.join(',')}`.trim());

function running(ca: Record<string, unknown>, facts?: AuthorityFacts): World {
  const world = newWorld({ ca });
  const plan = planOf(world, facts);
  carryOut(world, plan, plan.actions);
  world.input.state.bootstrappedAt = world.input.now;
  observe(world);
  return world;
}

describe('a CA that etcd-wizard did not make', () => {
  it.each([
    ['existing', DEDICATED],
    ['Vault', { ...VAULT, dedicated: true }],
  ])('is adopted by its certificate, without its key (%s)', (_, ca) => {
    const world = newWorld({ ca });
    const plan = planOf(world);
    expect(plan.findings).toEqual([]);
    const [adopt] = plan.actions;
    expect(adopt).toMatchObject({
      kind: 'adopt-ca',
      title: expect.stringMatching(/^trust Home Root CA \(SHA256:.{11}…\)$/),
      anchors: ['client'],
    });
    expect(adopt?.why).toContain(inspect(homeCa()).fingerprint);
    carryOut(world, plan, plan.actions);
    observe(world);
    expect(planOf(world).actions).toEqual([]);
  });

  it('is adopted by a second controller whose hosts already trust it', () => {
    const world = running(DEDICATED);
    const { input } = world;
    const content = homeCa();
    expect(factsOf(world, 'pi1').files['/etc/etcd/ssl/ca.pem']?.content).toBe(content);
    input.state = { ca: {}, issued: {}, clients: {} };
    const plan = planOf(world);
    expect(plan.findings.filter(({ severity }) => severity === 'stop')).toEqual([]);
    // Only what this machine lacks: nothing is issued again for a host.
    expect(plan.actions.map(({ kind }) => kind)).toEqual(['adopt-ca', 'issue-client']);
  });

  it('is named, with the reason, in the step that makes the cluster’s own CAs below it', () => {
    const [mint] = planOf(newWorld({ ca: INTERMEDIATE })).actions;
    expect(mint).toMatchObject({
      kind: 'mint-ca',
      title: 'make two CAs below "Home Root CA": one for clients and servers, one for peers',
    });
    expect(mint?.why).toContain('is refused');
    const [one] = planOf(newWorld({ ca: { ...INTERMEDIATE, peers: 'same' } })).actions;
    expect(one?.title).toBe('make a CA below "Home Root CA"');
  });

  /** Something has to be signed, so that its source is looked at. */
  const due = ({ input }: World) => {
    input.state.clients = {};
  };
  const forget = ({ input }: World) => {
    input.state = { ca: {}, issued: {}, clients: {} };
  };
  const name = ({ input }: World) => {
    input.profile = { ...input.profile, ca: { ...input.profile.ca, fingerprint: 'SHA256:AA' } };
  };
  const trusts = (world: World) => {
    factsOf(world, 'pi2').files['/etc/etcd/ssl/ca.pem'] = rootFile('/etc/etcd/ssl/ca.pem', homeCa('other'));
  };
  const damage = ({ input }: World) => {
    input.state.ca.client = { certificatePem: 'rubbish', hasKey: false };
  };
  const replaced = { anchors: { client: homeCa('new') } };
  const expired = stop('ca-expired', [], { what: '.', why: '.' });
  it.each<[string, string, Partial<AuthorityFacts>, ((world: World) => void)[], object?]>([
    ['its file was replaced', 'stop ca-replaced', replaced, [due]],
    ['Vault’s issuer was rotated', 'stop ca-replaced', replaced, [due], { ...VAULT, dedicated: true }],
    ['its file was replaced, and nothing is signed', '', replaced, []],
    ['the profile names another CA than the stored one', 'stop ca-fingerprint', {}, [name]],
    ['the profile names another CA before one is adopted', 'stop ca-fingerprint', {}, [forget, name]],
    ['a second controller has another CA than the hosts', 'stop ca-mismatch pi1,pi2,pi3', replaced, [forget]],
    ['one host trusts another CA', 'stop ca-mismatch pi2', {}, [trusts]],
    ['its stored certificate is damaged', 'stop ca-damaged', {}, [damage]],
    ['it has expired', 'stop ca-expired', { findings: [expired] }, [due]],
  ])('is checked where %s: [%s]', (_, expected, changes, before, ca = DEDICATED) => {
    const world = running({ ...ca });
    for (const change of before) change(world);
    const facts = factsOfCa(changes);
    const plan = planOf(world, facts);
    expect(brief(plan.findings)).toBe(expected);
    if (plan.findings.some(({ severity }) => severity === 'stop')) expect(plan.actions).toEqual([]);
    for (const { id, hosts, remedy } of plan.findings) {
      if (['ca-replaced', 'ca-fingerprint'].includes(id))
        expect(remedy).toContain('etcd-wizard certs rotate-ca homelab');
      // A CA that other hosts still trust is not lost.
      if (id === 'ca-mismatch')
        expect(remedy.at(-1)).toBe(
          hosts.length === 3 ? 'etcd-wizard certs rotate-ca homelab --lost' : 'etcd-wizard member replace homelab pi2',
        );
    }
  });

  it('above an intermediate CA is examined only until that one is made, or while something is signed', () => {
    const { input } = newWorld({
      ca: { ...DEDICATED, existing: { certFile: 'ca.pem', keyFile: 'ca.key', intermediate: true } },
    });
    const plan = planCluster(input);
    const nothing = { ...plan, actions: [] };
    expect(needsAuthority(input, nothing)).toBe(true);
    input.state.ca.client = { certificatePem: '', hasKey: true };
    expect([nothing, plan].map((each) => needsAuthority(input, each))).toEqual([false, true]);
  });

  it('is examined when the profile names another one, also if nothing is signed', () => {
    const { input } = running(DEDICATED);
    input.state.caPlace = formatCaPlace(input.profile);
    const plan = planCluster(input);
    expect(needsAuthority(input, plan)).toBe(false);
    input.profile = newWorld({ ca: { ...DEDICATED, existing: { certFile: 'other.pem' } } }).input.profile;
    expect(needsAuthority(input, plan)).toBe(true);
  });

  it.each<[string, Record<string, unknown>, Record<string, unknown>, string]>([
    ['from a generated CA to an existing one', {}, DEDICATED, 'stop ca-source-changed'],
    ['from an existing CA to a generated one', DEDICATED, {}, 'stop ca-source-changed'],
    [
      'from an existing CA to intermediates below it',
      { ...DEDICATED },
      { ...INTERMEDIATE, peers: 'same' },
      'stop ca-source-changed',
    ],
  ])('stops the run when the profile changes %s', (_, before, after, expected) => {
    const world = before === DEDICATED || 'source' in before ? running(before) : healthyWorld();
    world.input.profile = newWorld({ ca: after }).input.profile;
    expect(findingsOf(world)).toContain(expected);
  });
});

describe('a CA that also signs for other uses than etcd', () => {
  it.each([
    ['existing', EXISTING, 'ca.existing.intermediate: true'],
    ['Vault', VAULT, 'etcd-wizard vault prepare'],
    ['existing, its key elsewhere', NO_KEY, 'A CA for etcd alone'],
  ])('causes a warning with a remedy before the cluster is made (%s)', (_, ca, remedy) => {
    const { findings } = planOf(newWorld({ ca }));
    const [shared] = findings.filter(({ id }) => id === 'shared-ca');
    expect(shared?.severity).toBe('warn');
    expect(shared?.what).toBe('Every client with a certificate of Home Root CA can read and write everything in etcd.');
    expect(shared?.why).toContain('2.7');
    expect(shared?.remedy.join('\n')).toContain(remedy);
    expect(shared?.remedy).toContain('dedicated: true');
  });

  it.each([
    ['is marked as dedicated to etcd', DEDICATED],
    ['signs only the intermediates for etcd', INTERMEDIATE],
    ['was made by etcd-wizard', {}],
  ])('causes no warning where it %s', (_, ca) => {
    expect(planOf(newWorld({ ca })).findings.map(({ id }) => id)).not.toContain('shared-ca');
  });

  it('causes only a note on a running cluster, and only when something is signed', () => {
    const world = running(EXISTING);
    expect(findingsOf(world)).toEqual([]);
    world.input.state.clients = {};
    expect(findingsOf(world)).toEqual(['note shared-ca']);
  });
});

describe('a CA that shortens the life of certificates', () => {
  it.each([
    [{}, []],
    [{ 'pi1/server': 30, 'pi1/peer': 30 }, ['note validity-capped', 'note renew-by-timer']],
    [{ 'pi1/server': 365 }, ['note validity-capped']],
  ])('causes for the shortened days %j the findings %j', (cappedDays, expected) => {
    expect(findingsOf(newWorld({ ca: DEDICATED }), factsOfCa({ cappedDays }))).toEqual(expected);
  });

  it('causes one sentence about it, and a crontab line for renewals', () => {
    const { findings } = planOf(newWorld({ ca: DEDICATED }), factsOfCa({ cappedDays: { 'pi1/server': 30 } }));
    expect(findings[0]?.what).toBe('Certificates will live 30 days, not 1825.');
    expect(findings[1]?.remedy).toContain('23 4 * * * etcd-wizard certs renew homelab --yes');
  });

  it('adds Vault’s address, CA file and credentials to the crontab line', () => {
    const roles = { server: '{host}', peer: '{host}', client: '{host}' };
    const vault = { address: 'https://vault.home:8200/', caFile: '/home/pi/vault-ca.pem', roles };
    const ca = { source: 'vault', dedicated: true, vault } as const;
    const { findings } = planOf(newWorld({ ca }), factsOfCa({ cappedDays: { 'pi1/server': 7 } }));
    expect(findings[1]?.remedy[1]).toBe(
      '23 4 * * * VAULT_ADDR=https://vault.home:8200 VAULT_CACERT=/home/pi/vault-ca.pem etcd-wizard certs renew homelab --yes --vault-credentials FILE',
    );
  });

  it('makes no new certificate look due for renewal', () => {
    const world = running(DEDICATED, factsOfCa({ cappedDays: { 'pi1/server': 30 } }));
    for (const file of Object.values(factsOf(world, 'pi1').files))
      if (file.path.endsWith('server.pem') && file.content !== undefined) {
        const info = inspect(file.content);
        file.content = JSON.stringify({ ...info, notAfter: info.notBefore + 30 * 86_400_000 });
      }
    expect(planOf(world).actions).toEqual([]);
    expect(planOf(world).findings).toEqual([]);
  });
});
