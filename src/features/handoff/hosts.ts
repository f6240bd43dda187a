/** `handoff dns --install-hosts`: maintains a marked block in /etc/hosts of the members. */

import { cleanLine } from '../../base/clean.ts';
import { EXIT } from '../../base/errors.ts';
import type { HostFacts } from '../../base/facts.ts';
import { t } from '../../base/language.ts';
import { formatJsonLine } from '../../frontends/headless.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { Transport } from '../../hosts/transport.ts';
import { normalizeIp } from '../../pki/ip.ts';
import { ETC_HOSTS } from '../../plan/etc-hosts.ts';
import type { Profile } from '../../profile/schema.ts';
import { reportDeclined } from '../../runner/confirm.ts';
import type { HandoffOptions } from './check.ts';
import { gatherFileFacts, type Install, installOnHosts } from './install.ts';
import { diffHostsEdit, editHostsFiles, type HostsEdit, renderHostsBlock } from './render/hosts-file.ts';

/** Writes or removes the block after confirmation. @returns 0, or 1 if names then resolve to other addresses */
export async function installHosts(io: CommandIo, profile: Profile, options: HandoffOptions): Promise<number> {
  if (!options.remove && renderHostsBlock(profile.name, profile.hosts) === '') {
    io.err(t`Nothing to do: the hosts of ${profile.name} have no DNS names, so members are reached by IP address.`);
    if (io.flags.json) io.out(formatJsonLine({ changed: [], problems: [] }));
    return EXIT.ok;
  }
  // A profile without hosts renders an empty block, which removes it.
  const wanted = options.remove ? { ...profile, hosts: [] } : profile;
  let allFacts: Promise<HostFacts[]> | undefined;
  const { changed, problems } = await installOnHosts(io, profile, {
    hosts: profile.hosts,
    access: options,
    question: options.remove ? t`Remove the block?` : t`Write the block?`,
    areMembers: true,
    async plan({ host }, backup, transports) {
      // Each host's edit depends on the addresses of all members, so their facts are gathered once for all.
      allFacts ??= Promise.all(transports.map((transport) => gatherFileFacts(io, transport, { files: [ETC_HOSTS] })));
      const members = await allFacts;
      const edits = members.flatMap((facts) => (facts.host === host ? editHostsFiles(wanted, facts, members) : []));
      return toInstall(edits, backup);
    },
    verify: async (transport) => (options.remove ? [] : findWrongNames(io, profile, transport)),
  });
  if (changed === 'declined') return reportDeclined(io);
  if (io.flags.json) io.out(formatJsonLine({ changed, problems }));
  else if (!options.remove) {
    for (const problem of problems) io.err(cleanLine(problem));
    if (problems.length === 0) io.err(t`Verified: every name resolves to the right member on all members.`);
  }
  return problems.length === 0 ? EXIT.ok : EXIT.failed;
}

const toInstall = (edits: readonly HostsEdit[], backup: string): Install => ({
  changes: edits.flatMap((edit) => [
    edit.path === ETC_HOSTS
      ? t`${edit.path} (backup in ${backup}):`
      : t`${edit.path}, which cloud-init uses to rewrite /etc/hosts on every boot:`,
    ...diffHostsEdit(edit),
  ]),
  files: edits.map(({ path, text, mode, owner, group }) => ({ path, content: Buffer.from(text), mode, owner, group })),
});

/** Lists names that the host's resolver does not resolve to the member's address. */
async function findWrongNames(io: CommandIo, { hosts }: Profile, transport: Transport): Promise<string[]> {
  const { resolves } = await gatherFileFacts(io, transport, { names: hosts.flatMap(({ dnsNames }) => dnsNames) });
  return hosts.flatMap(({ dnsNames, address }) =>
    dnsNames.flatMap((name) => {
      const addresses = resolves[name] ?? [];
      if (addresses.map(normalizeIp).includes(normalizeIp(address))) return [];
      return [
        t`${transport.host}: ${name} resolves to ${addresses.join(', ') || t`no address`} instead of ${address}.`,
      ];
    }),
  );
}
