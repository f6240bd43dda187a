import { describe, expect, it } from 'vitest';
import { CATALOGUE } from '../../../src/doctor/catalogue.ts';
import { diagnose } from '../../../src/doctor/diagnose.ts';
import { fillCommands } from '../../../src/doctor/fix/commands.ts';
import { down, replaceCertificate, set } from './break.ts';
import { healthy, MEMBERS, SHAPES } from './healthy.ts';

describe('a healthy cluster gives no finding', () => {
  it.each(SHAPES)('$name', async (shape) => {
    const { evidence } = await healthy(shape);
    // Somebody’s own, for etcdctl or for the unit itself.
    for (const { unknownSettings } of evidence.members)
      unknownSettings.push(
        { name: 'ETCD_ENDPOINTS', from: 'etcd.conf:9' },
        { name: 'ETCD_IMAGE', from: 'etcd.conf:9' },
      );
    const { findings, harmless, unknown } = diagnose(evidence, CATALOGUE);
    expect(findings.map(({ id, evidence: why }) => [id, ...why])).toEqual([]);
    expect(harmless).toEqual([]);
    expect(unknown.lines).toEqual([]);
  });

  it('judges no key that its host could not read, for want of openssl', async () => {
    const { evidence } = await healthy();
    for (const { files } of evidence.members)
      for (const file of Object.values(files)) if (file.key) file.key = { encrypted: false, unread: true };
    expect(diagnose(evidence, CATALOGUE).findings.map(({ id }) => id)).toEqual([]);
  });

  it.each([
    ['initial-advertise-peer-urls', 'https://10.0.20.99:2380'],
    ['initial-cluster', 'pi2=https://10.0.20.99:2380'],
    ['initial-cluster-token', 'another'],
    ['initial-cluster-state', 'existing'],
  ])('ignores %s after the first start, as etcd does', async (flag, value) => {
    for (const source of ['profile', 'endpoints'] as const) {
      const { evidence } = await healthy();
      const [, member] = evidence.members;
      if (member) set(member, flag, value);
      expect(diagnose({ ...evidence, source }, CATALOGUE).findings.map(({ id }) => id)).toEqual([]);
    }
  });

  it('treats decimal and hexadecimal cluster IDs as equal', async () => {
    const { evidence } = await healthy({ name: 'one that did not answer in time' });
    const [late] = evidence.members;
    // What its peer port said is all that is known of it.
    if (late) delete late.sample;
    for (const dial of evidence.dials)
      if (dial.to === late?.name && dial.port === 'peer') dial.etcd = { clusterId: 'c1' };
    expect(diagnose(evidence, CATALOGUE).findings.map(({ id }) => id)).not.toContain('cluster-id-mismatch');
  });

  it('accepts a certificate that the running etcd has parsed, even if other Go releases refuse it', async () => {
    const { evidence, issue } = await healthy({ name: 'a certificate of an old appliance' });
    const [member] = evidence.members;
    if (member === undefined) return;
    const issued = await issue({
      name: 'pi1',
      dns: ['pi1.lan', 'localhost'],
      ips: ['10.0.20.11', '127.0.0.1'],
      serial: Buffer.from([0x85, 1]),
    });
    replaceCertificate(evidence, member, 'peer', issued);
    expect(member.files['peer-cert']?.malformed).toEqual(['x509: negative serial number']);
    expect(diagnose(evidence, CATALOGUE).findings.map(({ id }) => id)).toEqual([]);
    const file = member.files['peer-cert'];
    if (file) file.modifiedAt = evidence.at;
    expect(diagnose(evidence, CATALOGUE).findings.map(({ id }) => id)).toEqual(['certificate-not-pem']);
  });
});

it('members that are about to join belong to no other cluster, and no command moves data', async () => {
  const { evidence } = await healthy();
  const [first, ...joining] = evidence.members;
  const list = (count: number) => MEMBERS.slice(0, count).map((name, at) => `${name}=https://10.0.20.${11 + at}:2380`);
  for (const [index, member] of evidence.members.entries()) set(member, 'initial-cluster', list(index + 1).join(','));
  for (const member of evidence.members) member.memberList = first?.memberList?.slice(0, 1) ?? [];
  for (const member of joining) {
    set(member, 'initial-cluster-state', 'existing');
    Object.assign(member.dataDir ?? {}, { exists: false, hasWal: false });
    down(evidence, member);
  }
  const { findings } = fillCommands(diagnose(evidence, CATALOGUE), evidence);
  expect(findings.map(({ id }) => id)).not.toContain('cluster-id-mismatch');
  expect(findings.map(({ id }) => id)).toContain('member-not-added');
  expect(findings.flatMap(({ fix }) => fix.commands).filter((command) => /\b(?:mv|rm)\b/.test(command))).toEqual([]);
});
