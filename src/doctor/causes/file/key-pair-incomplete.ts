/** Cause: a TLS port or a client lacks the setting for its certificate, its key, or both. */

import { t } from '../../../base/language.ts';
import { anyOf } from '../../any-of.ts';
import { etcdRunsAfterFatalError } from '../../checks/contradictions.ts';
import { hasAutoTls } from '../../checks/handshakes.ts';
import { forEachMember } from '../../checks/helpers.ts';
import { findUnsetVariable } from '../../compose-settings.ts';
import { CLIENT, findSetting, formatSetting, getSettingUrls, isSettingGiven } from '../../queries.ts';
import { forEachPort } from '../protocol/shared.ts';
import { SETTING_REMEDIES } from '../remedies.ts';
import { type Cause, type Check, DOWNTIME_EFFECTS } from '../types.ts';

/**
 * Finds an https listener with neither certificate nor key. etcd then refuses to start: "TLS key/cert must be provided
 * for client url", or for peers "KeyFile and CertFile are not presented".
 */
const detectHttpsWithoutFiles = forEachPort((member, port, prefix) => {
  const url = getSettingUrls(member, `listen-${port}-urls`).find(({ scheme }) => scheme === 'https');
  const [certificate, key] = [`${prefix}cert-file`, `${prefix}key-file`];
  if (url === undefined || hasAutoTls(member, port) || [certificate, key].some((flag) => isSettingGiven(member, flag)))
    return undefined;
  // In a Compose file, auto-TLS may have been meant to come from a variable that has no value.
  const unsetVariable = findUnsetVariable(member, `${prefix}auto-tls`);
  if (unsetVariable !== undefined)
    return t`should listen on ${url.url}, but its container got no value for ${unsetVariable.name} (${unsetVariable.file}:${unsetVariable.line})`;
  return t`should listen on ${url.url}, but neither --${certificate} nor --${key} is set`;
});

const detectIncompleteKeyPair = forEachMember((member) =>
  ['', 'peer-', 'client-', 'peer-client-'].flatMap((prefix) => {
    const files = [`${prefix}cert-file`, `${prefix}key-file`];
    const missingFlags = files.filter((flag) => !isSettingGiven(member, flag));
    const givenFlag = files.find((flag) => !missingFlags.includes(flag));
    const setting = findSetting(member, givenFlag ?? '');
    if (missingFlags.length !== 1 || setting === undefined) return [];
    return t`${member.name} has ${formatSetting(setting)}, but --${missingFlags[0]} is not set.`;
  }),
);

const detectIncompleteClientPair: Check = ({ client: { certificate, key } = {} }) => {
  const hasBothOrNeither = (certificate === undefined) === (key === undefined);
  if (hasBothOrNeither) return [];
  const presentHalf = certificate
    ? t`certificate ${certificate.path} but no key`
    : t`key ${key?.path} but no certificate`;
  return { hosts: [CLIENT], text: t`The client has the ${presentHalf}.` };
};

export const keyPairIncomplete: Cause = {
  id: 'key-pair-incomplete',
  family: 'file',
  title: t`A certificate or its key is not configured`,
  explanation: t`etcd needs a pair for each TLS port: --cert-file and --key-file for clients, --peer-cert-file and --peer-key-file for peers. In a configuration file, they belong under client-transport-security and peer-transport-security; etcd silently ignores them at the top level. Variables in a unit that is not loaded are ignored too.`,
  patterns: [
    {
      match: /(?:Client)?KeyFile and (?:Client)?CertFile must both be present[^[]{0,40}(?<have>\[[^\]]*\]?)?/,
      searchIn: 'message-and-error',
      certainty: 'proved',
    },
    {
      match: anyOf([
        /TLS key\/cert \(--cert-file, --key-file\) must be provided/,
        'KeyFile and CertFile are not presented',
        'tls: no certificates configured',
        'tls: neither Certificates',
      ]),
      searchIn: 'message-and-error',
      certainty: 'proved',
    },
    {
      match:
        /cert(?:ificate)? and key (?:file )?must be|both (?:--)?cert and (?:--)?key|ETCD_(?:CERT|KEY)_FILE: unbound variable/i,
    },
  ],
  checks: [detectIncompleteKeyPair, detectIncompleteClientPair, detectHttpsWithoutFiles],
  ruledOutByLaterOutput: [etcdRunsAfterFatalError],
  leadsTo: DOWNTIME_EFFECTS,
  instructions: t`Set both: --cert-file with --key-file, --peer-cert-file with --peer-key-file, etcdctl --cert with --key. In YAML, put them under client-transport-security and peer-transport-security.`,
  commands: [({ select }) => select('Environment', 'EnvironmentFiles', 'ExecStart')],
  fixedBy: 'replay',
  remedies: SETTING_REMEDIES,
};
