/**
 * Turns the entries of an imported list into the proposal that the user reviews: each host once, with its best address,
 * selected or not, and why.
 */
import { isIP } from 'node:net';
import { formatCount, formatSome, pluralize } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { isDnsName } from '../../profile/names.ts';
import { abbreviate, validateAddress } from '../hosts.ts';
import { rankAddresses } from './addresses.ts';
import { joinNotes } from './notes.ts';
import { type FoundHost, LARGEST_CLUSTER, preselect } from './preselect.ts';
import type { Candidate, HostList, HostProposal, ListEntry, ListedAddress, ListedHost } from './types.ts';
import { isAddressLike } from './words.ts';

interface MergedHost extends FoundHost {
  entry: Omit<ListEntry, 'host' | 'evidence'>;
  addresses: readonly ListedAddress[];
}

/** Only a list with address ranges can be longer. It gets no proposal, and is rejected for its number of hosts. */
const MAX_CANDIDATES = 10_000;

/** @returns undefined if some entries are not hosts; the user corrects those first */
export function proposeHosts({ entries, scope, note, doubt }: HostList): HostProposal | undefined {
  if (entries.length > MAX_CANDIDATES) return undefined;
  const found = entries.flatMap(({ host, evidence = {}, ...entry }): MergedHost[] => {
    if ('problem' in host) return [];
    const addresses = [...(evidence.addresses ?? []), { address: host.address }];
    return [{ ...evidence, host, entry, groups: evidence.groups ?? [], addresses }];
  });
  if (found.length < entries.length || found.length === 0) return undefined;
  // The scope is "chosen" for hosts that the user typed, "inventory" for a written list, and "survey" for a network
  // scan.
  const merged = scope === 'chosen' ? found : mergeRepeated(found, scope === 'survey');
  const ranked = rankAddresses(merged.map(({ addresses }) => addresses));
  const hosts = merged.map((each, index) => {
    const { addresses = [], isAddressAmbiguous = false } = ranked[index] ?? {};
    return { ...each, addresses, isAddressAmbiguous, host: withAddress(each.host, addresses[0]?.address) };
  });
  // Typed hosts are all selected. So are hosts that all have an unusable address, so that the user sees that error.
  const selectsAll = scope === 'chosen' || hosts.every(({ host }) => findProblem(host) !== undefined);
  const choice = selectsAll ? undefined : preselect(hosts, scope === 'survey');
  const candidates = hosts.map(
    (each): Candidate => ({
      ...each.entry,
      host: each.host,
      groups: each.groups,
      addresses: each.addresses,
      isAddressAmbiguous: each.isAddressAmbiguous,
      isSelected: choice?.selected.has(each) ?? true,
      reason: choice?.reasons.get(each) ?? t`in the list`,
      problem: findProblem(each.host),
    }),
  );
  const selected = hosts.filter((_, index) => candidates[index]?.isSelected);
  return {
    candidates,
    note,
    doubt: doubt ?? choice?.doubt ?? describeOpenAddress(candidates) ?? (choice && describeSameName(selected)),
    summary: summarize(candidates, choice?.group),
  };
}

/**
 * Whether the user has to confirm the proposal. Typed hosts need no confirmation. Neither do a few plain lines that are
 * all selected and have one address each.
 */
export const needsReview = ({ scope }: HostList, { candidates, doubt }: HostProposal): boolean =>
  candidates.some(({ problem }) => problem === undefined) &&
  scope !== 'chosen' &&
  (doubt !== undefined ||
    candidates.length > LARGEST_CLUSTER ||
    candidates.some(
      ({ typedText, isSelected, addresses }) => typedText === undefined || !isSelected || addresses.length > 1,
    ));

const findProblem = ({ address }: ListedHost): string | undefined =>
  isDnsName(address) ? undefined : validateAddress(address);

/** Sets the host's address, and drops a separate SSH address that is now the same. */
export function withAddress(host: ListedHost, address = host.address): ListedHost {
  return { ...host, address, ...(host.ssh?.host === address && { ssh: { ...host.ssh, host: undefined } }) };
}

/** A host may have one entry for IPv4 and one for IPv6, or one in each of its groups. */
function mergeRepeated(found: readonly MergedHost[], isSurvey: boolean): MergedHost[] {
  const entriesByHost = new Map<MergedHost, MergedHost[]>();
  const [byAddress, byName] = [new Map<string, MergedHost>(), new Map<string | undefined, MergedHost>()];
  for (const each of found) {
    const { name, address } = each.host;
    const sameAddress =
      isIP(address) !== 0 && validateAddress(address) === undefined ? byAddress.get(address) : undefined;
    const sameName = name === undefined ? undefined : byName.get(name);
    // In a survey, one address may appear under several names. In a written list, that is a typo and is not merged. An
    // entry without a line number, as from JSON or YAML, is an alias only if it or the earlier host has no name.
    const isAlias =
      isSurvey && (each.entry.lineNumber !== undefined || name === undefined || sameAddress?.host.name === undefined);
    // A typed entry stays separate, because the user can correct it.
    const isRepeated =
      sameAddress?.host.name === name && sameAddress?.host.ssh?.host === each.host.ssh?.host && !each.entry.typedText;
    const isSameHost = isAlias || isRepeated;
    // One of the two addresses is IPv4, the other IPv6.
    const isOtherFamily = sameName && isIP(sameName.host.address) + isIP(address) === 4 + 6;
    const earlierHost = (isSameHost && sameAddress) || (isOtherFamily && sameName);
    if (earlierHost) {
      earlierHost.host = { ...earlierHost.host, name: earlierHost.host.name ?? name };
      entriesByHost.get(earlierHost)?.push(each);
    } else {
      entriesByHost.set(each, [each]);
      byAddress.set(address, each);
      byName.set(name, each);
    }
  }
  return Array.from(entriesByHost, ([first, entries]) =>
    entries.length === 1
      ? first
      : {
          ...first,
          host: { ...first.host, dnsNames: entries.flatMap(({ host }) => host.dnsNames ?? []) },
          groups: [...new Set(entries.flatMap(({ groups }) => groups))],
          addresses: entries.flatMap(({ addresses }) => addresses),
        },
  );
}

/** Describes the first selected host for which the user still has to choose among several addresses. */
export function describeOpenAddress(candidates: readonly Candidate[]): string | undefined {
  const open = candidates.find(({ isSelected, isAddressAmbiguous }) => isSelected && isAddressAmbiguous);
  return open && t`${getLabel(open)} has several addresses, and the list does not say which one etcd should use.`;
}

/**
 * Warns about entries with the same name, except those with a MAC address: new Pis all have the same name, and are
 * still different hosts.
 */
function describeSameName(hosts: readonly FoundHost[]): string | undefined {
  const names = hosts.flatMap(({ host, macPrefix }) =>
    macPrefix === undefined ? (host.name?.toLowerCase() ?? []) : [],
  );
  const repeated = names.sort().find((name, index) => name === names[index + 1]);
  return repeated && t`Several entries are named ${repeated}; they may be the same host.`;
}

/** The address to display, or "-" if it only repeats the name or is invalid. Invalid text may be a password. */
export const getShownAddress = ({ host: { name, address } }: Candidate): string =>
  address !== name && (isAddressLike(address) || isDnsName(address)) ? address : '-';

const getLabel = (candidate: Candidate): string => candidate.host.name ?? getShownAddress(candidate);

function summarize(candidates: readonly Candidate[], group: string | undefined): string | undefined {
  const skipped = candidates.filter(({ isSelected }) => !isSelected);
  const skippedCount = skipped.length;
  const isByGroup = group !== undefined && skipped.every(({ groups }) => !groups.includes(group));
  const chosen = candidates.flatMap((each) =>
    each.isSelected && each.addresses.filter(({ isSecondary }) => !isSecondary).length > 1
      ? [`${getLabel(each)}=${each.host.address}`]
      : [],
  );
  const reasons = skipped.map((each) => `${getLabel(each)} (${each.reason})`);
  const describeSkipped = (): string =>
    isByGroup
      ? t`Only the hosts in group ${abbreviate(group)} are used; ${formatCount(skippedCount, 'other host')} in the list ${pluralize(skippedCount, t`is`, t`are`)} skipped.`
      : t`Skipped: ${formatSome(reasons, 5)}.`;
  return joinNotes(
    skippedCount === 0 ? undefined : describeSkipped(),
    chosen.length === 0 ? undefined : t`Chosen from several addresses: ${formatSome(chosen, 5)}.`,
  );
}
