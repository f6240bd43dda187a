import { t } from '../../../base/language.ts';
import { forEachMember } from '../../checks/helpers.ts';
import { checkSettings } from '../../checks/settings.ts';
import { findSetting, getSettingValue } from '../../queries.ts';
import type { Cause } from '../types.ts';
import { affectsPorts, listFailingPorts } from './shared.ts';

/** Settings that decide which clients and peers can connect. */
const GRAVE =
  /(?:cert|key|ca|crl)-file$|cert-auth$|auto-tls$|^(?:listen|advertise|initial-advertise)-.*urls$|^initial-cluster|^data-dir$|^name$/;

/** With a configuration file etcd ignores flags and variables, so settings that are missing in the file are lost. */
const detectHiddenFlags = checkSettings((member) => {
  const file = getSettingValue(member, 'config-file');
  return member.settings.flatMap(({ flag, value, kind, hidden: [lost] = [] }) =>
    file === '' || kind !== 'default' || lost === undefined || lost.value === value || !GRAVE.test(flag)
      ? []
      : t`--config-file=${file} causes ${flag}=${lost.value} (${lost.from}) to be ignored, and the file does not set it`,
  );
});

/** With a configuration file etcd ignores flags, even if the file has another value. */
const detectOverriddenFlags = forEachMember((member, evidence) => {
  const trouble = listFailingPorts(evidence, member);
  if (getSettingValue(member, 'config-file') === '') return undefined;
  return member.settings.flatMap(({ flag }) => {
    const setting = findSetting(member, flag);
    const lost = setting?.hidden?.find(({ kind, value }) => kind !== 'config-file' && value !== setting.value);
    if (setting?.kind !== 'config-file' || lost === undefined || !affectsPorts(flag, trouble)) return [];
    return {
      certainty: 'likely' as const,
      text: t`${member.name}: ${flag}=${lost.value} (${lost.from}) has no effect, because ${setting.from} has ${setting.value}.`,
    };
  });
});

export const configFileHidesFlags: Cause = {
  id: 'config-file-hides-flags',
  family: 'setting',
  title: t`etcd ignores all flags and variables when a configuration file is set`,
  explanation: t`When --config-file (or ETCD_CONFIG_FILE) is set, etcd reads only that file. It silently ignores all other flags and variables.`,
  // etcd prints at every start with a configuration file that it ignores the rest: that alone is not a fault.
  checks: [detectHiddenFlags, detectOverriddenFlags],
  leadsTo: ['key-pair-incomplete', 'cluster-id-mismatch', 'tls-to-http-port', 'client-without-certificate'],
  instructions: t`Move all settings into the file, or remove the file.`,
  fixedBy: 'replay',
};
