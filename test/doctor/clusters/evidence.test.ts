/** What the evidence of a finding says, and what it must not claim. */
import { expect, it } from 'vitest';
import { CATALOGUE } from '../../../src/doctor/catalogue.ts';
import { diagnose } from '../../../src/doctor/diagnose.ts';
import type { Evidence, FileEvidence } from '../../../src/doctor/evidence.ts';
import { OID } from '../../../src/pki/oids.ts';
import { broken, put, redial } from './break.ts';
import { equip } from './healthy.ts';

const findingsOf = (evidence: Evidence): string[][] =>
  diagnose(evidence, CATALOGUE).findings.map(({ id, evidence: why }) => [id, ...why]);

const textOf = (file: FileEvidence | undefined): string => file?.text ?? '';

it('a refused client is explained although the CA file also holds a revocation list', async () => {
  const evidence = await broken(async ({ evidence: all, pi2, issue }) => {
    const list = '-----BEGIN X509 CRL-----\nMAA=\n-----END X509 CRL-----\n';
    put(pi2, 'client-ca', list + textOf(pi2.files['client-ca']));
    equip(all, { leaf: await issue({ name: 'root', usages: [OID.serverAuth] }) });
    redial(all, { certificate: 'client' }, { stage: 'after-handshake', alert: 42, answered: false });
  });
  const { findings } = diagnose(evidence, CATALOGUE);
  expect(findings.find(({ id }) => id === 'client-without-client-auth')?.evidence.join('\n')).toMatch(/on pi2|of pi2/);
});

it('a refused port is not said to be elsewhere if etcd listens at one of the name’s addresses', async () => {
  const evidence = await broken(
    ({ evidence: all }) => {
      for (const lookup of all.lookups) if (lookup.name === 'pi2.lan') lookup.addresses.push('10.0.99.12');
      redial(all, { from: 'pi1', to: 'pi2' }, { stage: 'tcp', code: 'ECONNREFUSED', chain: [], chainPem: undefined });
    },
    { name: 'names', addresses: 'names' },
  );
  expect(findingsOf(evidence).flat().join('\n')).not.toContain('listens only on');
});

it('members that list each other are not called clusters of their own, whatever their IDs', async () => {
  const evidence = await broken(({ pi3 }) => void Object.assign(pi3.sample ?? {}, { clusterId: '48879' }));
  const [[id, ...why] = []] = findingsOf(evidence);
  expect(id).toBe('cluster-id-mismatch');
  expect(why.join('\n')).not.toContain('healthy on its own');
});

it('an unknown name is reported once for each host, although a dial and a lookup both fail', async () => {
  const evidence = await broken(
    ({ evidence: { lookups, dials } }) => {
      for (const lookup of lookups)
        if (lookup.name === 'pi2.lan' && lookup.from === 'pi3')
          Object.assign(lookup, { addresses: [], failed: 'NXDOMAIN' });
      const [dial] = dials.filter(({ from, to }) => from === 'pi3' && to === 'pi2');
      Object.assign(dial ?? {}, { stage: 'dns', code: 'ENOTFOUND', said: 'getaddrinfo ENOTFOUND pi2.lan' });
    },
    { name: 'self-made', addresses: 'names' },
  );
  const found = diagnose(evidence, CATALOGUE).findings.find(({ id }) => id === 'name-unknown');
  expect(found?.evidence.filter((each) => each.startsWith('On pi3, pi2.lan cannot be resolved'))).toHaveLength(1);
});
