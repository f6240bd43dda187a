/** The commands of a finding contain the known values of a manually created cluster. */
import { describe, expect, it } from 'vitest';
import { CATALOGUE } from '../../../src/doctor/catalogue.ts';
import { getStepText } from '../../../src/doctor/causes/types.ts';
import { diagnose } from '../../../src/doctor/diagnose.ts';
import { TRY_MANAGER } from '../../../src/doctor/evidence.ts';
import { fillCommands } from '../../../src/doctor/fix/commands.ts';
import { describePlaceholders, isComplete } from '../../../src/doctor/report/placeholders.ts';
import { broken, down } from '../clusters/break.ts';
import { healthy } from '../clusters/healthy.ts';

describe('commands of a finding', () => {
  it('have the quoted data directory, user and members of the cluster', async () => {
    const { evidence } = await healthy({ name: 'made by hand', layout: 'hand' });
    const [first] = evidence.members;
    if (first === undefined) throw new Error('no members');
    first.process = { pid: 1, user: 'svc etcd', manager: 'systemd: etcd3@main.service' };
    first.manager = { kind: 'systemd', name: 'etcd3@main' };
    first.dataDir = { path: '/srv/my data', exists: true, hasWal: true };
    const finding = (commands: string[]) => ({
      id: 'x',
      title: '',
      certainty: 'proved' as const,
      hosts: [first.name],
      evidence: [`${first.files['peer-cert']?.path} on ${first.name} is wrong`],
      explanation: '',
      fix: { words: [], commands },
    });
    const commands = (...given: string[]) =>
      fillCommands({ findings: [finding(given)], harmless: [] }, evidence).findings[0]?.fix.commands;
    expect(
      commands(
        'sudo chmod 0700 /var/lib/etcd',
        'sudo chown etcd:etcd /x',
        'openssl pkey -in KEY-FILE -pubout',
        'openssl verify -CAfile CA-FILE CERTIFICATE-FILE',
      ),
    ).toEqual([
      "sudo chmod 0700 '/srv/my data'",
      "sudo chown 'svc etcd:' /x",
      `openssl pkey -in ${first.files['peer-key']?.path} -pubout`,
      `openssl verify -CAfile ${first.files['peer-ca']?.path} ${first.files['peer-cert']?.path}`,
    ]);
  });

  it('copy a file from a member with its SSH key and jump host', async () => {
    const evidence = await broken(({ pi2 }) => {
      pi2.login = { address: '10.0.20.12', ssh: { identityFile: '/keys/my pi', jump: 'gate:2222' } };
    });
    const fix = { words: [], commands: ['ssh -p 22 pi@10.0.20.12 cat etcd-rescue.db > rescued.db'] };
    const finding = {
      id: 'x',
      title: '',
      certainty: 'proved' as const,
      hosts: ['pi2'],
      evidence: [],
      explanation: '',
      fix,
    };
    expect(fillCommands({ findings: [finding], harmless: [] }, evidence).findings[0]?.fix.commands).toEqual([
      "ssh -i '/keys/my pi' -J gate:2222 -p 22 pi@10.0.20.12 cat etcd-rescue.db > rescued.db",
    ]);
  });

  it('move data away on the host of the member, or here for a member of `try`', async () => {
    const { evidence } = await healthy({ name: 'made by hand', layout: 'hand' });
    const member = evidence.members[1];
    if (member === undefined) throw new Error('no second member');
    const finding = {
      id: 'x',
      title: '',
      certainty: 'proved' as const,
      hosts: [member.name],
      evidence: [],
      explanation: '',
      fix: { words: [], commands: ['sudo mv /srv/old /srv/aside'] },
    };
    const command = () =>
      fillCommands({ findings: [finding], harmless: [] }, evidence).findings[0]?.fix.commands.join('\n');
    expect(command()).toBe(`ssh -t ${member.host} 'sudo mv /srv/old /srv/aside'`);
    member.host = 'pi@10.0.20.12:2222';
    member.login = { address: '10.0.20.12', ssh: { user: 'pi', port: 2222, jump: 'gate' } };
    expect(command()).toBe("ssh -t -J gate -p 2222 pi@10.0.20.12 'sudo mv /srv/old /srv/aside'");
    member.process = { pid: 1, user: 'someone', manager: TRY_MANAGER };
    expect(command()).toBe('mv /srv/old /srv/aside');
  });

  it('have hexadecimal member IDs, as etcdctl requires them', async () => {
    const { evidence } = await healthy({ name: 'made by hand', layout: 'hand' });
    for (const { memberList } of evidence.members)
      for (const entry of memberList ?? []) if (entry.name === 'pi2') entry.id = '7405511962048668669';
    const finding = {
      id: 'x',
      title: '',
      certainty: 'proved' as const,
      hosts: ['pi2'],
      evidence: [],
      explanation: '',
      fix: { words: [], commands: ['etcdctl member remove ID'] },
    };
    const [mended] = fillCommands({ findings: [finding], harmless: [] }, evidence).findings;
    expect(mended?.fix.commands).toEqual([expect.stringMatching(/ member remove 66c5a9e4b5d123fd$/)]);
  });

  it('quote every value of a host as one word', async () => {
    const { evidence } = await healthy({ name: 'made by hand', layout: 'hand' });
    const [first] = evidence.members;
    if (first === undefined) throw new Error('no members');
    const [ca, key] = ['/a KEY-FILE FILE', '/b; touch /tmp/x\n\0\u001b[2J'];
    for (const [role, path] of [
      ['peer-ca', ca],
      ['peer-key', key],
    ] as const)
      Object.assign(first.files[role] ?? {}, { path });
    const commands = ['openssl x CA-FILE KEY-FILE', String.raw`cat '/said'\''KEY-FILE before'`];
    const finding = {
      id: 'x',
      title: '',
      certainty: 'proved' as const,
      hosts: [first.name],
      evidence: [`${ca} and ${key}`],
      explanation: '',
      fix: { words: [], commands },
    };
    expect(fillCommands({ findings: [finding], harmless: [] }, evidence).findings[0]?.fix.commands).toEqual([
      String.raw`openssl x '/a KEY-FILE FILE' '/b; touch /tmp/x\n\x00\x1b[2J'`,
      String.raw`cat '/said'\''KEY-FILE before'`,
    ]);
  });

  it('name the process of another etcd that answers in place of the member', async () => {
    const evidence = await broken(
      ({ evidence: found, pi2 }) => {
        down(found, pi2, 1);
        pi2.others = [
          {
            manager: 'systemd: etcd.service',
            pid: 411,
            name: 'default',
            dataDir: '/var/lib/etcd/default',
            clientUrls: 'http://10.0.20.12:2379',
            peerUrls: '',
          },
        ];
        for (const dial of found.dials) if (dial.to === 'pi2') Object.assign(dial, { stage: 'tls', plain: 'http' });
      },
      { name: 'self-made' },
    );
    const [first] = diagnose(evidence, CATALOGUE).findings;
    expect(first?.id).toBe('port-in-use');
    expect(first?.fix.commands).toContain('systemctl status --no-pager 411');
    expect(first?.fix.words.join()).toContain('10.0.20.12:2379');
  });

  it('have no quotation marks around placeholders, because values bring their own', () => {
    const quoted = CATALOGUE.causes
      .flatMap(({ commands = [] }) => commands.map(getStepText).filter((text) => typeof text === 'string'))
      .flatMap((command) => command.match(/'[^']*'|"[^"]*"/g) ?? []);
    expect(quoted.filter((text) => /\{\w+\}|\bFILE\b|ADDRESS|TARGET/.test(text))).toEqual([]);
    expect(quoted).not.toEqual([]);
  });

  it('are complete with a folder that is named like a placeholder', () => {
    expect(isComplete('openssl x509 -in /etc/pki/CA/ca.pem -noout')).toBe(true);
    expect(['ls /srv/KEY', 'curl https://ADDRESS:2379/health', 'cat CA KEY'].map(describePlaceholders)).toEqual([
      'ls /srv/KEY',
      'curl https://<address>:2379/health',
      'cat <CA file> <key file>',
    ]);
  });
});
