/** The last check of a plan: clients that connect today still do, and others stay out. Planners avoid these faults, so the cases add them. */
import { expect, it } from 'vitest';
import { chooseAuthorities } from '../../../src/doctor/repair/plan/authority.ts';
import { readCertificates } from '../../../src/doctor/repair/plan/certificates.ts';
import { HarmfulRepairError, type MemberChange } from '../../../src/doctor/repair/plan/change.ts';
import { checkClients } from '../../../src/doctor/repair/plan/check-clients.ts';
import { type Break, put, redial } from '../clusters/break.ts';
import { all, assign, presents } from '../clusters/changes.ts';
import { fileOf, NOW } from '../clusters/healthy.ts';
import { OTHER_CA, plan, revoke, trustsOtherCa } from './plans.ts';

const OTHER = readCertificates(fileOf('/other.pem', OTHER_CA.pem), 'pi2');

/** The certificate of pi2 works, but lacks the address that the doctor dials. */
const lacksAddress = presents('server', { dns: ['pi2.lan', 'lb.lan', 'pi3.lan'], ips: ['127.0.0.1'] });

const dropName =
  (name: string) =>
  ({ installations: [first] }: MemberChange) =>
    assign(first?.issuance, { names: first?.issuance?.names.filter((each) => each !== `DNS:${name}`) });

/** @param alter the planned change of pi2 */
async function check(fault: Break, alter: (change: MemberChange) => void): Promise<string[]> {
  const { cluster, changes } = await plan(fault);
  const members = changes.slice(0, -1);
  const [own, ofPi2] = [changes.at(-1), members[1]];
  if (own === undefined || ofPi2 === undefined) return expect.fail('The plan lacks a change.');
  alter(ofPi2);
  const losses = checkClients(own, { ...cluster, authorities: chooseAuthorities(cluster), changes: members });
  return [...losses.values()].flat().map(({ id }) => id);
}

const keep = () => undefined;

it.each<[string, string, Break, (change: MemberChange) => void, (change: MemberChange) => void]>([
  ['loses a name, unless that is another member’s', 'as lb.lan', lacksAddress, dropName('lb.lan'), dropName('pi3.lan')],
  [
    'changes the issuer of a member',
    'trust only',
    lacksAddress,
    ({ presentedChainByPort: presents }) => assign(presents, { client: OTHER }),
    keep,
  ],
  [
    'drops a CA that a member accepts from clients',
    'lock out clients with',
    trustsOtherCa,
    ({ trustedCasByPort: trusts }) => assign(trusts, { client: trusts.client?.slice(1) }),
    keep,
  ],
  [
    'accepts a CA that no member accepts today',
    'would admit',
    lacksAddress,
    (change) =>
      assign(change, {
        hasNewCa: true,
        trustedCasByPort: { client: [...(change.trustedCasByPort.client ?? []), ...OTHER] },
      }),
    (change) => assign(change, { hasNewCa: true }),
  ],
  [
    'signs a revoked key',
    'may be revoked',
    all(lacksAddress, ({ pi1, pi2 }) => revoke(pi1, pi2.files['peer-cert']?.certificates[0]?.serial)),
    ({ member, installations: [first] }) =>
      assign(first?.issuance, { publicKey: member.files['peer-key']?.key?.publicKey }),
    keep,
  ],
  [
    'loads an edited CA file without the CA that most members still use',
    'lock out clients with',
    ({ pi2, root }) => put(pi2, 'client-ca', OTHER_CA.pem + root.pem, { modifiedAt: NOW }),
    (change) => {
      put(change.member, 'client-ca', OTHER_CA.pem);
      assign(change, { hasNewCa: true, trustedCasByPort: { client: OTHER } });
    },
    (change) => assign(change, { hasNewCa: true }),
  ],
])('a plan is refused if it %s', async (_title, reason, fault, harmful, harmless) => {
  await check(fault, harmless);
  const refused = check(fault, harmful);
  await expect(refused).rejects.toThrow(HarmfulRepairError);
  await expect(refused).rejects.toThrow(reason);
});

const trustsOnly = (cas: typeof OTHER) => (change: MemberChange) =>
  assign(change, { hasNewCa: true, trustedCasByPort: { client: cas } });
const gainsOtherCa = (change: MemberChange) =>
  trustsOnly([...(change.trustedCasByPort.client ?? []), ...OTHER])(change);
const hasLoaded =
  (to: string, ...names: string[]): Break =>
  ({ evidence, pi1 }) => {
    const own = pi1.files['client-ca']?.certificates[0]?.subject;
    redial(evidence, { to, port: 'client' }, { acceptableCas: [own, ...names] });
  };
const hasBothCas =
  (name: 'pi1' | 'pi2', modifiedAt?: number): Break =>
  (bench) =>
    put(bench[name], 'client-ca', bench.root.pem + OTHER_CA.pem, modifiedAt ? { modifiedAt } : {});
const hasEditedFile: Break = ({ pi2 }) => assign(pi2.files['client-ca'], { modifiedAt: NOW });
const restarts = (change: MemberChange) => void change.settings.set('log-level', 'info');
const OTHER_NAME = OTHER[0]?.info.subject ?? '';

it.each<[string, Break, (change: MemberChange) => void, string[]]>([
  [
    'loads a file without a CA that is still loaded',
    all(hasEditedFile, hasLoaded('pi2', 'CN=old')),
    restarts,
    ['ca-dropped'],
  ],
  ['leaves that file unread', all(hasEditedFile, hasLoaded('pi2', 'CN=old')), keep, []],
  ['loads an edited file with the same CAs', hasEditedFile, restarts, []],
  ['loads a CA that no member has loaded', hasBothCas('pi2', NOW), gainsOtherCa, ['ca-accepted']],
  ['adds a CA that another member accepts', all(hasBothCas('pi1'), hasLoaded('pi1', OTHER_NAME)), gainsOtherCa, []],
])('a plan lists its effects on clients if it %s', async (_title, fault, alter, losses) => {
  const result = await check(all(lacksAddress, fault), (change) => {
    change.hasNewCa = false;
    alter(change);
  });
  expect([...new Set(result)]).toEqual(losses);
});
