/** Reads a client's configuration from a pasted text, and words a finding's fix as edits to that configuration. */

import { posix } from 'node:path';
import { cleanLine } from '../../base/clean.ts';
import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { readClientConfigs } from '../client/read/index.ts';
import type { ClientConfig, ClientSetting } from '../client/types.ts';
import { listWarnings } from '../client/warnings.ts';
import type { Edit } from '../edit.ts';
import type { Evidence } from '../evidence.ts';
import type { Finding } from '../types.ts';

/**
 * Returns the text's only connection to etcd. With several, it is unknown which one fails. Typed commands are skipped,
 * because other rules evaluate them together with their output.
 */
export function readPastedConfig(rows: readonly string[]): ClientConfig | undefined {
  const text = rows.join('\n');
  const all = text.length > MAX_BYTES.pastedConfig ? [] : readClientConfigs(text, { knownClientsOnly: true });
  // Programs that are simply run again, such as etcdctl, are the typed commands.
  const [config, ...others] = all.filter(({ program }) => program.reload !== 'rerun');
  return others.length === 0 ? config : undefined;
}

export const toEvidence = (config: ClientConfig): Pick<Evidence, 'program' | 'clientSettings'> => {
  const { program, endpoints, ca, certificate, key, verifiesServer, ignoredSettings } = config;
  return {
    program: { id: program.id, name: program.name },
    clientSettings: {
      urls: endpoints.map(({ url }) => url),
      ...(ca && { ca: ca.value }),
      ...(certificate && { certificate: certificate.value }),
      ...(key && { key: key.value }),
      verifies: verifiesServer,
      ignored: Object.fromEntries(ignoredSettings.map(({ role, setting }) => [role, setting.name])),
    },
  };
};

interface Correction {
  /** The instruction for the user. */
  words: string;
  edits: Edit[];
  /** The existing setting that is wrong, which the report quotes. */
  setting?: ClientSetting | undefined;
}

/** Chooses the edits for the finding with this `id`; undefined if editing the configuration does not fix it. */
function planCorrection(id: string, config: ClientConfig): Correction | undefined {
  const { program, endpoints, scheme, ca, certificate } = config;
  const besideTlsFiles = (name: string): string =>
    posix.join(posix.dirname((ca ?? certificate)?.path ?? '/path/to/.'), name);
  // The configuration may have the setting already, but in a place where the program ignores it.
  const moveIgnoredSettings = (...roles: string[]): Correction | undefined => {
    const ignored = config.ignoredSettings.filter(({ role }) => roles.includes(role));
    const words = t`Put the setting where ${program.name} reads it.`;
    return ignored[0] && { words, setting: ignored[0].setting, edits: ignored.flatMap(({ edits }) => edits) };
  };
  const peerEndpoints = endpoints.filter(({ url }) => url.endsWith(':2380'));
  if (id === 'client-dials-peer-port')
    return {
      words: t`Use etcd’s client port.`,
      setting: peerEndpoints[0]?.setting,
      edits: peerEndpoints.flatMap((of) => config.edit({ endpoint: { of, port: 2379 } })),
    };
  if (id === 'http-to-tls-port' && endpoints.some(({ url }) => url.startsWith('http:')))
    return (
      moveIgnoredSettings('scheme') ?? {
        words: t`Switch to HTTPS.`,
        setting: scheme ?? endpoints[0]?.setting,
        edits: config.edit({ scheme: 'https' }),
      }
    );
  if (id === 'client-without-ca' && ca === undefined)
    return (
      moveIgnoredSettings('ca') ?? {
        words: t`Copy etcd’s CA certificate to ${besideTlsFiles('etcd-ca.pem')}.`,
        edits: config.edit({ ca: besideTlsFiles('etcd-ca.pem') }),
      }
    );
  if (id === 'client-without-certificate' && certificate === undefined)
    return (
      moveIgnoredSettings('certificate', 'key') ?? {
        words: t`Give ${program.name} a client certificate and key from a CA that etcd trusts.`,
        edits: config.edit({
          certificate: besideTlsFiles('etcd-client.pem'),
          key: besideTlsFiles('etcd-client-key.pem'),
        }),
      }
    );
  return undefined;
}

/** Replaces the general fix with edits to the pasted configuration, where that is what has to change. */
export function fitToConfig(finding: Finding, config: ClientConfig): Finding {
  const { words = '', edits = [], setting } = planCorrection(finding.id, config) ?? {};
  if (edits.length === 0) return finding;
  const { name, reload } = config.program;
  const restart = reload === 'restart' ? [t`Then restart ${name}.`] : [];
  return {
    ...finding,
    source: setting === undefined ? {} : { line: setting.line, text: cleanLine(setting.text) },
    fix: {
      words: [cleanLine([words, ...listWarnings([config], edits), ...restart].join(' '))],
      commands: [],
      edits,
    },
  };
}
