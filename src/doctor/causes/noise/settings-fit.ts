import { t } from '../../../base/language.ts';
import { hasClientAuth } from '../../checks/handshakes.ts';
import { describeCertificate, listCertificates } from '../../checks/printed-certificates.ts';
import type { MemberEvidence } from '../../evidence.ts';
import { formatTime, getSettingValue, hasKnownSettings } from '../../queries.ts';
import type { Cause, Check } from '../types.ts';

const describeSettings: Check = ({ source, members }) => {
  const describe = (member: MemberEvidence): string => {
    const get = (flag: string): string => getSettingValue(member, flag) || t`(not shown)`;
    const access = hasClientAuth(member, 'client')
      ? t`only with a certificate of the CA in ${get('trusted-ca-file')}`
      : t`without a certificate`;
    return t`${member.name} listens for clients at ${get('listen-client-urls')} and lets them in ${access}; it listens for peers at ${get('listen-peer-urls')}.`;
  };
  const shown = members.filter(hasKnownSettings);
  return source === 'lines' && shown.length > 0 ? { text: shown.map(describe).join(' ') } : [];
};

const describeCertificates: Check = (evidence) => {
  const [first] = listCertificates(evidence);
  const { notAfter, names, usages } = first ?? {};
  if (first === undefined || (notAfter ?? usages) === undefined) return [];
  const known = names && [...names.dnsNames, ...names.ipAddresses].join(', ');
  const facts = [
    notAfter === undefined ? '' : t`is valid until ${formatTime(notAfter)}`,
    known === undefined ? '' : known === '' ? t`has no names` : t`has the names ${known}`,
    usages === undefined || usages.length === 0 ? '' : t`is made for ${usages.join(', ')}`,
  ];
  return { text: t`${describeCertificate(first)} ${facts.filter(Boolean).join(', ')}.` };
};

export const settingsFit: Cause = {
  id: 'settings-fit',
  family: 'noise',
  title: t`Settings that fit each other, or a certificate without a visible fault`,
  explanation: t`They were compared with each other only. Whether the files, addresses and other members that they name exist is not visible in them.`,
  checks: [describeSettings, describeCertificates],
  isHarmless: true,
  instructions: 'Nothing.',
};
