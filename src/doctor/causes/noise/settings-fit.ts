/** Harmless cause: the user pasted settings or a certificate. The checks only summarize them. */

import { t } from '../../../base/language.ts';
import { hasClientAuth } from '../../checks/handshakes.ts';
import { describeCertificate, listCertificates } from '../../checks/printed-certificates.ts';
import type { MemberEvidence } from '../../evidence.ts';
import { formatTime, getSettingValue, hasKnownSettings } from '../../queries.ts';
import { type Cause, type Check, NO_STEPS } from '../types.ts';

/** Summarizes the members' settings, but only for pasted text (the source 'lines'). */
const describeSettings: Check = ({ source, members }) => {
  const describe = (member: MemberEvidence): string => {
    const get = (flag: string): string => getSettingValue(member, flag) || t`(not shown)`;
    const access = hasClientAuth(member, 'client')
      ? t`only with a certificate from the CA in ${get('trusted-ca-file')}`
      : t`without a certificate`;
    return t`${member.name} listens for clients on ${get('listen-client-urls')} and accepts them ${access}; it listens for peers on ${get('listen-peer-urls')}.`;
  };
  const membersWithSettings = members.filter(hasKnownSettings);
  return source === 'lines' && membersWithSettings.length > 0
    ? { text: membersWithSettings.map(describe).join(' ') }
    : [];
};

const describeCertificates: Check = (evidence) => {
  const [certificate] = listCertificates(evidence);
  const { notAfter, names, usages } = certificate ?? {};
  const hasDetails = notAfter !== undefined || usages !== undefined;
  if (certificate === undefined || !hasDetails) return [];
  const describeNames = (list: string): string => (list === '' ? t`has no names` : t`includes ${list}`);
  const facts = [
    notAfter === undefined ? '' : t`is valid until ${formatTime(notAfter)}`,
    names === undefined ? '' : describeNames([...names.dnsNames, ...names.ipAddresses].join(', ')),
    usages === undefined || usages.length === 0 ? '' : t`can be used for ${usages.join(', ')}`,
  ];
  return { text: t`${describeCertificate(certificate)} ${facts.filter(Boolean).join(', ')}.` };
};

export const settingsFit: Cause = {
  id: 'settings-fit',
  family: 'noise',
  title: t`Consistent settings, or a certificate with no visible problem`,
  explanation: t`They were only compared with each other. They do not show whether the files, addresses and other members they refer to exist.`,
  checks: [describeSettings, describeCertificates],
  isHarmless: true,
  instructions: NO_STEPS,
};
