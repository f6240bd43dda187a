/** Cause: a setting points to the wrong kind of file, such as a key in place of the CA. */

import { t } from '../../../base/language.ts';
import { anyOf } from '../../any-of.ts';
import { etcdRunsAfterFatalError } from '../../checks/contradictions.ts';
import { checkFiles } from '../../checks/files.ts';
import { checkHandshakes } from '../../checks/handshake-causes.ts';
import { inPastedText } from '../../checks/helpers.ts';
import type { MemberEvidence } from '../../evidence.ts';
import { getSettingValue } from '../../queries.ts';
import { type Cause, type Check, DOWNTIME_EFFECTS, type Observation } from '../types.ts';

type Files = Partial<Record<'ca' | 'certificate' | 'key', string>>;

/**
 * Finds a CA setting that names the certificate or key file. A self-signed certificate can be its own CA, so that case
 * is only a possible fault. One file for all three is valid.
 * @param otherCa a real CA file that the member's other port uses, which makes the fault likely
 */
function compareFiles({ ca, certificate, key }: Files, setting: string, otherCa?: string): Observation | [] {
  if (!ca || (ca !== certificate && ca !== key) || certificate === key) return [];
  return {
    certainty: ca === key || otherCa !== undefined ? 'likely' : 'possible',
    title: ca === key ? t`A key file is configured as the CA` : t`A certificate is configured as its own CA`,
    text: t`${setting} points to ${ca}, which is also the ${ca === key ? t`key file` : t`certificate file`}.`,
    values: { setting, ca: otherCa ?? t`the CA file` },
    instructions: t`Set {setting} to {ca} and restart.`,
  };
}

function compareMemberFiles(member: MemberEvidence): Observation[] {
  const ports = ['peer-', ''].map((prefix) => {
    const [ca, certificate, key] = ['trusted-ca-file', 'cert-file', 'key-file'].map((flag) =>
      getSettingValue(member, `${prefix}${flag}`),
    );
    return { ca, certificate, key, setting: `--${prefix}trusted-ca-file` };
  });
  const portWithRealCa = ports.find(
    ({ ca }) => ca && ports.every(({ certificate, key }) => ca !== certificate && ca !== key),
  );
  return ports.flatMap((files) => compareFiles(files, files.setting, portWithRealCa?.ca));
}

const detectFileInTwoRoles: Check = inPastedText(({ members, clientSettings }) => [
  ...members.flatMap(compareMemberFiles),
  ...(clientSettings === undefined ? [] : [compareFiles(clientSettings, t`the client’s CA setting`)].flat()),
]);

export const wrongFileContent: Cause = {
  id: 'wrong-file-content',
  family: 'file',
  title: t`A setting points to the wrong kind of file: key, certificate, CA or CSR`,
  explanation: t`The file is valid, but it is the wrong one: a key instead of a certificate or vice versa, the same file for both, the CSR instead of the signed certificate, or the CA certificate instead of the member’s own. The CA key should not be on that host.`,
  patterns: [
    // The CA given as certificate, in the options of any client.
    { match: /(?:--cert|\bcert_cert|--[a-z-]{0,60}certfile)[= ]["']?\S{0,200}\bca\.(?:crt|pem)\b/, blames: 'unknown' },
    {
      match: anyOf([
        /tls: (?:failed to find .{0,60}PEM block.{0,60} after skipping PEM blocks of the following types: (?<types>\[(?!(?:TRUSTED|X509) CERTIFICATE\b)[^\]]*\])|found a certificate rather than a key|failed to find certificate PEM data in certificate input, but did find a private key|failed to find PEM block with type ending in)/,
        'PEM inputs may have been switched',
      ]),
      searchIn: 'message-and-error',
      certainty: 'proved',
    },
  ],
  checks: [checkFiles, checkHandshakes, detectFileInTwoRoles],
  covers: ['ca-as-certificate'],
  ruledOutByLaterOutput: [etcdRunsAfterFatalError],
  leadsTo: [...DOWNTIME_EFFECTS, 'certificate-not-pem', 'wrong-ca', 'server-san-missing', 'peer-without-client-auth'],
  instructions: t`Point each setting at the right file: the certificate, key and CA may be swapped. The first line of each PEM block shows its type.`,
  commands: ['grep -h BEGIN CERTIFICATE-FILE KEY-FILE CA-FILE'],
  fixedBy: 'replay',
};
