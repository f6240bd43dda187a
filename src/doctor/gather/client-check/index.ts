/** Measures a client's connection to etcd with exactly its settings, on its own host. Changes nothing. */

import nativePath, { posix } from 'node:path';
import { unique } from '../../../base/unique.ts';
import { parseAddress } from '../../../etcd-client/connect.ts';
import { listFailures } from '../../client/diagnose-client.ts';
import { type ClientFileRole, type ClientTest, FILE_ROLES, type Probe } from '../../client/evidence.ts';
import { isUnread } from '../../client/failure.ts';
import type { ClientConfig, ClientEndpoint, ClientFile } from '../../client/types.ts';
import type { ClientHost } from './host.ts';
import { findAlias, probeEndpoint } from './probe.ts';

/** A folder with more certificates is a trust store, not a client's own. */
const MAX_NEARBY = 40;
const MAX_DISCOVERED = 16;
const PKI_FILE = /\.(?:pem|crt|cer|cert|key)$/;

export interface ClientTestRequest extends Pick<ClientTest, 'config' | 'file' | 'cluster'> {
  host: ClientHost;
  signal: AbortSignal;
}

/** @throws WizardError if the host fails; the signal's reason */
export async function testClient({ host, config, file, cluster, signal }: ClientTestRequest): Promise<ClientTest> {
  const path = host.name === undefined ? nativePath : posix;
  const folder = file === undefined ? host.workingFolder : path.dirname(file);
  // A copy of the configuration somewhere else is not what the service reads.
  const { service: serviceName } = config.program;
  const service =
    serviceName && /^\/(?:etc|usr|opt)\//.test(file ?? '')
      ? await host.findService(serviceName, path.parse(file ?? '').name)
      : undefined;
  // The working directory of a script or service is not known; that of its file is the usual one.
  const listPlaces = ({ path: given, base }: ClientFile): string[] =>
    unique([...(base === 'cwd' ? [host.workingFolder] : []), folder].map((each) => path.resolve(each, given)));
  const named = FILE_ROLES.flatMap((role) => {
    const places = listSettings(config, role).flatMap(listPlaces);
    return places.length > 0 ? [{ role, places }] : [];
  });
  const isHttps = config.endpoints.some(({ url }) => url.startsWith('https:'));
  const [read, systemCas] = await Promise.all([
    named.length === 0 ? [] : host.readFiles(unique(named.flatMap(({ places }) => places)), service?.user),
    isHttps && config.verifies && config.ca === undefined ? host.readSystemCas() : undefined,
  ]);
  const files: ClientTest['files'] = {};
  for (const { role, places } of named) {
    const found = read.filter((each) => places.includes(each.path));
    files[role] = (role === 'key' && found.find(({ key }) => key)) || (found.find(({ exists }) => exists) ?? found[0]);
  }
  const probes = await probeAll(config.endpoints, (endpoint) =>
    probeEndpoint(host, { config, files }, endpoint, signal),
  );
  const sudo = host.getSudo((files.key ?? files.ca)?.owner);
  const test: ClientTest = {
    ...{ config, host: host.name, file, folder, now: host.now(), sudo },
    ...{ service, files, systemCas, probes, nearby: [], cluster },
  };
  const failures = listFailures(test);
  if (failures.length === 0) return test;
  const folders = unique([...Object.values(files).map((each) => path.dirname(each.path)), folder]);
  const lists = await Promise.all(folders.map((each) => host.listFolder(each)));
  const others = lists
    .map((list) => list.filter((each) => PKI_FILE.test(each)))
    .flatMap((list) => (list.length > MAX_NEARBY ? [] : list));
  if (others.length > 0) test.nearby = await host.readFiles(others, service?.user);
  await Promise.all(
    failures.map(async ({ probe, id }) => {
      if (id === 'server-san-missing') probe.alias = await findAlias(host, probe, !config.program.limits.ignoresIpSans);
    }),
  );
  return test;
}

/** Where the program looks for the file of a role, in order. */
function listSettings(config: ClientConfig, role: ClientFileRole): ClientFile[] {
  const { certificate, program } = config;
  // Half of a key pair cannot be checked.
  if (role === 'ca' ? isUnread(config, 'ca') : isUnread(config, 'certificate', 'key')) return [];
  const setting = config[role];
  if (setting !== undefined) return [setting];
  if (role !== 'key' || certificate === undefined) return [];
  return [
    ...(program.limits.readsKeyFromCertificate ? [certificate] : []),
    ...(program.limits.readsKeyBesideCertificate ? [{ ...certificate, path: `${certificate.path}.key` }] : []),
  ];
}

/** Probes the client's own endpoints, then those that it would take from the member list. */
async function probeAll(
  endpoints: ClientEndpoint[],
  probe: (endpoint: ClientEndpoint) => Promise<Probe>,
): Promise<Probe[]> {
  const own = await Promise.all(endpoints.map(probe));
  const listing = own.find(({ advertised }) => advertised !== undefined);
  if (listing === undefined) return own;
  const { setting, name } = listing.endpoint;
  const urls = unique(listing.advertised ?? []).filter(
    (url) => /^https?:\/\/[\w.:[\]-]+$/.test(url) && URL.canParse(url) && !endpoints.some((each) => each.url === url),
  );
  const discovered = urls.slice(0, MAX_DISCOVERED).map(async (url) => ({
    ...(await probe({ url, setting, ...(name !== undefined && { name: parseAddress(url).host }) })),
    isDiscovered: true as const,
  }));
  return [...own, ...(await Promise.all(discovered))];
}
