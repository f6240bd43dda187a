/** Records in each server's own words; what the servers make of them: dns-servers.test.ts. */

import { describe, expect, it } from 'vitest';
import { renderDns } from '../../../../src/features/handoff/render/dns.ts';
import { renderHostsBlock, replaceHostsBlock } from '../../../../src/features/handoff/render/hosts-file.ts';
import { formatReverseName } from '../../../../src/pki/ip.ts';
import { FORMATS, type HandoffInput } from '../../../../src/profile/handoffs.ts';
import { profileWith } from './profile.ts';

const { hosts } = profileWith();

type DnsFormat = HandoffInput<'dns'>['format'];

describe('DNS records', () => {
  const render = (format: DnsFormat, ptr: boolean, withNames = hosts) =>
    renderDns({ profile: { ...profileWith(), hosts: withNames }, profileArg: './h.yaml', format, ptr });

  it.each(FORMATS.dns)(
    'come with notes whose file names have the cluster’s name, not the profile’s path (%s)',
    (format) => {
      const notes = render(format, true).notes.join('\n');
      expect(notes).not.toMatch(/etcd-\.\/|"etcd-wizard \.\//);
    },
  );

  it.each([
    ['192.168.1.20', '20.1.168.192.in-addr.arpa'],
    ['2001:db8::567:89ab', 'b.a.9.8.7.6.5.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.8.b.d.0.1.0.0.2.ip6.arpa'],
    ['2001:db8::10.0.0.1', '1.0.0.0.0.0.a.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.8.b.d.0.1.0.0.2.ip6.arpa'],
  ])('have the right reverse name for %s', (address, name) => {
    expect(formatReverseName(address)).toBe(name);
  });
});

describe('the block in /etc/hosts', () => {
  const block = renderHostsBlock('homelab', hosts);
  const others = '127.0.0.1 localhost\n127.0.1.1 pi1\n';
  const write = (text: string, with_ = block): string => {
    const after = replaceHostsBlock(text, 'homelab', with_);
    if (after === undefined) throw new Error('refused');
    return after;
  };

  it.each([
    ['an empty file', ''],
    ['a usual file', others],
    ['a file without a newline at its end', others.trimEnd()],
    [
      'a file with an older block',
      `${others}# BEGIN etcd-wizard homelab\n10.0.0.9 gone.home\n# END etcd-wizard homelab\nlast\n`,
    ],
    ['a file that begins with the block', `# BEGIN etcd-wizard homelab\n# END etcd-wizard homelab\n${others}`],
    ['a file with another cluster’s block', `# BEGIN etcd-wizard homelab-2\n10.0.0.9 x\n# END etcd-wizard homelab-2\n`],
  ])('can be written repeatedly and removed again in %s', (_, text) => {
    const once = write(text);
    expect(once.split('# BEGIN etcd-wizard homelab\n')).toHaveLength(2);
    expect(once).toContain('10.0.11.1 etcd.az1.home\n');
    expect(once).not.toContain('gone.home');
    expect(write(once)).toBe(once);
    const away = write(once, '');
    expect(away).not.toContain('etcd.az1.home');
    expect(write(away, '')).toBe(away);
    for (const line of text
      .split('\n')
      .filter((each) => each !== '' && !each.includes('homelab') && !each.includes('gone')))
      expect(`\n${away}`).toContain(`\n${line}\n`);
  });

  it.each([
    ['no end', '# BEGIN etcd-wizard homelab\n10.0.0.1 x\n'],
    ['no beginning', '10.0.0.1 x\n# END etcd-wizard homelab\n'],
    ['the end first', '# END etcd-wizard homelab\n# BEGIN etcd-wizard homelab\n'],
    ['two blocks', `${renderHostsBlock('homelab', hosts)}${renderHostsBlock('homelab', hosts)}`],
  ])('is refused where its marks do not match: %s', (_, text) => {
    expect(replaceHostsBlock(text, 'homelab', block)).toBeUndefined();
    expect(replaceHostsBlock(text, 'homelab', '')).toBeUndefined();
  });
});

it('asks for records of the further names in the certificates, but not of addresses and wildcards', () => {
  const profile = profileWith({ certificates: { extraSans: ['lb.home', '10.0.0.100', '*.home', 'etcd.home'] } });
  expect(renderDns({ profile, profileArg: 'lab', format: 'bind' }).notes).toContain(
    'Every member’s certificate is also valid for lb.home, etcd.home: add a record for each member’s address.',
  );
});

describe('a hosts file that was edited by hand', () => {
  const [begin, end] = ['# BEGIN etcd-wizard lab', '# END etcd-wizard lab'];

  it.each([
    ['is empty', '', 'NEW\n'],
    ['ends with a line break', 'a\n', 'a\nNEW\n'],
    ['has one line above the block, and blanks behind the marks', `a\n${begin} \nold\n${end}\r\nb\n`, 'a\nNEW\nb\n'],
    ['has two beginnings', `${begin}\n${begin}\n${end}\n`, undefined],
    ['has two ends', `${begin}\n${end}\n${end}\n`, undefined],
  ])('gets the block only at a clear place if it %s', (_, text, changed) => {
    expect(replaceHostsBlock(text, 'lab', 'NEW\n')).toBe(changed);
  });
});
