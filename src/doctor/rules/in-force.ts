/** Changes on a host that are not effective yet, and another etcd or certificate than the member's. Pure. */

import { t } from '../../base/language.ts';
import type { DialEvidence, Evidence, MemberEvidence } from '../evidence.ts';
import {
  findSetting,
  formatFile,
  formatTime,
  getSettingUrls,
  getSettingValue,
  isLoopback,
  isReachableAt,
  parseUrl,
  splitList,
} from '../queries.ts';
import { ofDials, ofMembers } from './frame.ts';
import { hasAutoTls, isFromController } from './handshakes.ts';
import { detectTlsInterception } from './trust.ts';

type Port = DialEvidence['port'];

/** Refusing a dial without a certificate is correct. */
const failed = ({ stage, certificate }: DialEvidence): boolean =>
  stage !== 'ok' && !(stage === 'after-handshake' && certificate === 'none');

/** Wrong settings matter only for the port that they belong to, and not for a healthy member. */
function findTrouble({ dials }: Evidence, { name, sample, process }: MemberEvidence): ReadonlySet<Port> {
  const isDown = sample?.healthy === false || process === undefined;
  const ports = dials.filter((dial) => dial.to === name && failed(dial)).map(({ port }) => port);
  return new Set<Port>(isDown ? ['client', 'peer'] : ports);
}

const portOf = (flag: string): Port | undefined =>
  /^(?:peer-|listen-peer-|initial-)/.test(flag)
    ? 'peer'
    : /(?:cert|key|ca|crl)-file$|cert-auth$|auto-tls$|^(?:listen|advertise)-client-|allowed/.test(flag)
      ? 'client'
      : undefined;

const matters = (flag: string, trouble: ReadonlySet<Port>): boolean => {
  const port = portOf(flag);
  return port !== undefined && trouble.has(port);
};

/** Error of the process start time (kernel ticks) and of file times (whole seconds). Milliseconds. */
const CLOCK_MS = 2000;

/** etcd reads flags, variables and its configuration file only at its start. */
export const detectOutdatedSettings = ofMembers((member, evidence) => {
  const { name, process, configFile, settings } = member;
  const trouble = findTrouble(evidence, member);
  if (process === undefined || trouble.size === 0) return undefined;
  const changed = settings.flatMap(({ flag, value, onDisk }) =>
    onDisk === undefined || !matters(flag, trouble)
      ? []
      : t`etcd on ${name} runs with ${flag}=${value || '""'}; ${onDisk.from} has ${onDisk.value || '""'}, which takes effect after a restart.`,
  );
  const { modifiedAt = 0, path } = configFile ?? {};
  const { startedAt = Number.POSITIVE_INFINITY } = process;
  if (changed.length > 0 || modifiedAt <= startedAt + CLOCK_MS) return changed;
  return {
    certainty: 'likely',
    text: t`${path} on ${name} was changed at ${formatTime(modifiedAt)}, but etcd has been running since ${formatTime(startedAt)} and has not read the change.`,
  };
});

/** systemd starts a unit as it last read it, whatever its file has now. It reads environment files at each start. */
export const detectOutdatedUnit = ofMembers((member, evidence) => {
  const { name, process, notRunning, needsReload } = member;
  if (needsReload !== true || findTrouble(evidence, member).size === 0) return undefined;
  return {
    // The known settings are then not those that etcd starts with, so no other cause can be proved.
    certainty: process === undefined ? 'proved' : 'likely',
    text: t`The unit on ${name} (${process?.manager ?? notRunning?.manager ?? 'systemd'}) was changed but not reloaded: systemd still starts etcd with the old unit.`,
  };
});

type Other = NonNullable<MemberEvidence['others']>[number];

function listensAt(other: Other, url: string): boolean {
  const to = parseUrl(url);
  const own = [other.clientUrls, other.peerUrls].flatMap(splitList).flatMap((each) => parseUrl(each) ?? []);
  return own.some(
    ({ host, port }) => port === to?.port && (isReachableAt(host, to.host) || isLoopback(host) || !/\d$/.test(to.host)),
  );
}

/** The member is not running, and an etcd of another cluster answers at its address. */
export const detectOtherEtcd = ofMembers(({ name, process, others = [] }, { dials }) => {
  const answered = dials.filter(
    (dial) => dial.to === name && isFromController(dial) && dial.stage !== 'tcp' && dial.stage !== 'dns',
  );
  return others.flatMap((other) => {
    const url = answered.find((dial) => listensAt(other, dial.url))?.url;
    if (process !== undefined || other.pid === undefined || url === undefined) return [];
    const data = other.dataDir === '' ? '' : t`, data in ${other.dataDir}`;
    return {
      text: t`${name} is not running; at ${url} another etcd on the same host, "${other.name}", answers (${other.manager}, process ${other.pid}${data}).`,
      values: { pid: String(other.pid), address: url.replace(/^https?:\/\//, '') },
    };
  });
});

/**
 * etcd reads its pair on each handshake (transport.TLSInfo, GetCertificate). If another certificate is sent, a container still has
 * the old file mounted, or another server answers at that address, which no restart changes.
 */
export const detectOtherCertificate = ofDials((dial, evidence) => {
  const member = evidence.members.find(({ name }) => name === dial.to);
  if (!failed(dial) || member?.process === undefined || hasAutoTls(member, dial.port)) return undefined;
  const [certificate, key, otherPort] =
    dial.port === 'client'
      ? (['server-cert', 'server-key', 'listen-peer-urls'] as const)
      : (['peer-cert', 'peer-key', 'listen-client-urls'] as const);
  const file = member.files[certificate];
  const [own, sent] = [file?.certificates[0], dial.chain[0]];
  if (file === undefined || own === undefined || sent === undefined || own.fingerprint === sent.fingerprint)
    return undefined;
  // The member's other port rightly has another certificate.
  if (getSettingUrls(member, otherPort).some(({ port }) => port === parseUrl(dial.url)?.port)) return undefined;
  // etcd never sends a certificate that does not match its key.
  if ((member.files[key]?.key?.publicKey ?? own.publicKey) !== own.publicKey) return undefined;
  // A certificate of a proxy is another cause.
  if (detectTlsInterception(evidence).some(({ values }) => values?.target === dial.url)) return undefined;
  const isMounted = file.inside?.mounted === true;
  return {
    ...(!isMounted && { certainty: 'likely', isManual: true }),
    text: t`${dial.url} sends the certificate ${sent.serial} of "${sent.subject}", valid until ${formatTime(sent.notAfter)}; ${formatFile(file, dial.to)} holds ${own.serial} of "${own.subject}", valid until ${formatTime(own.notAfter)}.`,
    values: { target: dial.url, file: file.path },
  };
});

/** With a configuration file etcd ignores flags, even if the file has another value. */
export const detectOverriddenFlags = ofMembers((member, evidence) => {
  const trouble = findTrouble(evidence, member);
  if (getSettingValue(member, 'config-file') === '') return undefined;
  return member.settings.flatMap(({ flag }) => {
    const setting = findSetting(member, flag);
    const lost = setting?.hidden?.find(({ kind, value }) => kind !== 'config-file' && value !== setting.value);
    if (setting?.kind !== 'config-file' || lost === undefined || !matters(flag, trouble)) return [];
    return {
      certainty: 'likely' as const,
      text: t`${member.name}: ${flag}=${lost.value} (${lost.from}) has no effect, because ${setting.from} has ${setting.value}.`,
    };
  });
});
