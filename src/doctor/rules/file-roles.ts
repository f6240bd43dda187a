/** Pasted settings that name one file in two roles. Where files can be read, their content decides. Pure. */
import { t } from '../../base/language.ts';
import type { MemberEvidence } from '../evidence.ts';
import { getSettingValue } from '../queries.ts';
import { inText, type Rule, type Sign } from './frame.ts';

type Files = Partial<Record<'ca' | 'certificate' | 'key', string>>;

/**
 * A self-signed certificate can be its own CA, and one file can hold all three. So this is only likely beside a separate key and
 * a real CA file.
 */
function compareFiles({ ca, certificate, key }: Files, setting: string, otherCa?: string): Sign | [] {
  if (!ca || (ca !== certificate && ca !== key) || certificate === key) return [];
  return {
    certainty: ca === key || otherCa !== undefined ? 'likely' : 'possible',
    title: ca === key ? t`A key file is configured as the CA` : t`A certificate is configured as its own CA`,
    text: t`${setting} names ${ca}, which is also the ${ca === key ? t`key file` : t`certificate file`}.`,
    values: { setting, ca: otherCa ?? t`the CA file` },
    words: t`Set {setting} to {ca}, and restart.`,
  };
}

function compareMemberFiles(member: MemberEvidence): Sign[] {
  const ports = ['peer-', ''].map((prefix) => {
    const [ca, certificate, key] = ['trusted-ca-file', 'cert-file', 'key-file'].map((flag) =>
      getSettingValue(member, `${prefix}${flag}`),
    );
    return { ca, certificate, key, setting: `--${prefix}trusted-ca-file` };
  });
  const real = ports.find(({ ca }) => ca && ports.every(({ certificate, key }) => ca !== certificate && ca !== key));
  return ports.flatMap((files) => compareFiles(files, files.setting, real?.ca));
}

export const detectFileInTwoRoles: Rule = inText(({ members, clientSettings }) => [
  ...members.flatMap(compareMemberFiles),
  ...(clientSettings === undefined ? [] : [compareFiles(clientSettings, t`the client’s CA setting`)].flat()),
]);
