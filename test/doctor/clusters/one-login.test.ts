/** Only pi2 has a login. Its host sees the certificates on the others' peer ports. */
import { describe, expect, it } from 'vitest';
import { inspect, OTHER_CA } from '../repair/plans.ts';
import { type Break, put } from './break.ts';
import { makeCa } from './changes.ts';
import { fileOf } from './healthy.ts';

const NAMESAKE = await makeCa('etcd-ca');

/** @param odd the member whose files are all from that CA */
async function listBlamed(odd: string, ca = NAMESAKE, others = ['pi1', 'pi3']) {
  const hasOneLogin: Break = async ({ evidence, pi2, issue }) => {
    const issueFor = (name: string) =>
      issue({ name, dns: [`${name}.lan`], ips: ['10.0.20.12'], ...(name === odd && { issuer: ca }) });
    if (odd === 'pi2') {
      const { pem, keyPem } = await issueFor('pi2');
      put(pi2, 'peer-ca', ca.pem);
      put(pi2, 'peer-cert', pem);
      put(pi2, 'peer-key', keyPem);
    }
    evidence.members = [pi2];
    evidence.dials = [];
    evidence.otherMembers = [];
    for (const name of others) {
      const { pem } = await issueFor(name);
      const presented = { url: `https://${name}.lan:2380`, chain: fileOf('', pem).certificates, chainPem: pem };
      evidence.otherMembers.push({ name, state: 'unseen', isListening: true, presented });
    }
  };
  const { findings } = (await inspect(hasOneLogin)).diagnosis;
  return findings.filter(({ id }) => /\bca\b|intermediate/.test(id)).map(({ id, hosts }) => ({ id, hosts }));
}

describe('through one login', () => {
  it.each(['pi1', 'pi2'])('%s is named if only it has another CA', async (odd) => {
    expect(await listBlamed(odd)).toEqual([{ id: 'ca-same-name-other-key', hosts: [odd] }]);
    expect(await listBlamed(odd, OTHER_CA)).toEqual([{ id: 'wrong-ca', hosts: [odd] }]);
  });

  it('no member is named if all have the same CA', async () => {
    expect(await listBlamed('')).toEqual([]);
  });

  it('no member is named if only two were seen', async () => {
    expect(await listBlamed('pi2', NAMESAKE, ['pi1'])).toEqual([]);
  });
});
