/** Parses the output of the discovery script: etcd processes and the services that start them. */

import { posix } from 'node:path';
import type { EtcdProcess } from '../../base/facts.ts';
import { uniqueBy } from '../../base/unique.ts';
import { getEtcdArguments, isProxy } from '../../etcd/launch-config.ts';
import type { HostReport } from '../facts.ts';
import { listManagerEnvironment, listUnitFiles, parsePrograms } from '../facts-launch.ts';
import { parseUnitProperties } from '../facts-parse.ts';
import { listLines, parseTexts, readFlag } from '../facts-system.ts';
import { assignToUnits, parseContainer } from './container.ts';
import { selectDirectives } from './directives.ts';
import { addK0sController } from './k0s.ts';
import { parseServiceScript } from './openrc.ts';
import { addRancherServers } from './rancher.ts';
import { parseStaticPod } from './static-pod.ts';
import { listServiceSettings, parseUnit } from './systemd.ts';
import type { Discovery, EtcdService } from './types.ts';
import { readUnitState } from './unit-state.ts';

export function parseDiscovery({ records, facts }: HostReport): Discovery {
  const texts = parseTexts(records);
  const findText: Discovery['findText'] = (path, inside = '') => {
    const same = texts.filter((each) => each.path === posix.normalize(path));
    return same.find((each) => each.inside === String(inside)) ?? same.find((each) => each.inside === '');
  };
  const all = (key: string) => records.filter((record) => record.key === key);
  // systemd shows a unit once for each of its names, and Debian's etcd.service is also etcd2.service.
  const units = uniqueBy(parseUnitProperties(records), ({ Id = '' }) => Id);
  const processes = facts.etcdProcesses.filter(({ container }) => container !== 'machine');
  const found: Discovery = {
    processes: processes.filter(({ argv }) => !isProxy(argv[1])),
    proxies: processes.filter(({ argv }) => isProxy(argv[1])).map(parseProxy),
    managers: [
      ...all('rc').flatMap(({ fields }) => parseOpenrcService(fields, findText)),
      ...all('manifest').flatMap(({ fields: [path = ''] }) => parseStaticPod(path, findText, all('pod'))),
      ...assignToUnits(
        units.flatMap((unit) => parseSystemdService(unit, { records, facts }, findText)),
        all('container').flatMap(({ fields, data }) => parseContainer(fields, data.toString())),
      ),
    ],
    programs: parsePrograms(records, facts.etcd?.version),
    kubelet: all('runs').length > 0,
    findText,
    denied: all('unread').map(({ fields: [path = ''] }) => path),
    masked: units.flatMap(({ Id = '', LoadState }) => (LoadState === 'masked' ? [Id] : [])),
  };
  return addK0sController(addRancherServers(found, { records, facts }), { records, facts });
}

/** Defaults are etcdmain's. */
const parseProxy = ({ pid, argv }: EtcdProcess): Discovery['proxies'][number] => ({
  pid,
  words: `etcd ${argv[1]}`,
  listen: readFlag(argv, 'listen-addr') ?? '127.0.0.1:23790',
  endpoints: readFlag(argv, 'endpoints') ?? '127.0.0.1:2379',
});

function parseSystemdService(
  about: Record<string, string>,
  { records, facts: { hostname } }: HostReport,
  text: Discovery['findText'],
): EtcdService[] {
  const { Id: id = '', LoadState, InvocationID = '' } = about;
  if (id === '' || LoadState === 'not-found') return [];
  const loaded = [about.FragmentPath ?? '', ...(about.DropInPaths ?? '').split(' ')].filter(Boolean);
  const onDisk = listUnitFiles(records, id);
  const paths = onDisk.length > 0 ? onDisk : loaded;
  const texts = paths.flatMap((path) => text(path) ?? []);
  const isMissing = (path: string): boolean => listLines(records, 'missing').includes(path);
  const file = (path: string) => text(path)?.text;
  const managerEnvironment = listManagerEnvironment(records);
  const launch = parseUnit({ name: id, hostname, texts, file, isMissing, managerEnvironment });
  if (launch === undefined || !(launch.container ?? getEtcdArguments(launch.command))) return [];
  const state = readUnitState(about);
  return [
    {
      kind: 'systemd',
      label: `systemd: ${id}`,
      name: id.replace(/\.service$/, ''),
      launch,
      files: paths,
      ...state,
      directives: selectDirectives(listServiceSettings(texts)),
      needsReload: about.NeedDaemonReload === 'yes' || undefined,
      mainPid: Number(about.MainPID) || undefined,
      invocation: state.isActive && /^[0-9a-f]{32}$/.test(InvocationID) ? InvocationID : undefined,
    },
  ];
}

function parseOpenrcService(
  [name = '', state = '', , pid]: readonly string[],
  text: Discovery['findText'],
): EtcdService[] {
  const paths = ['/etc/rc.conf', `/etc/conf.d/${name}`, `/etc/init.d/${name}`];
  const launch = parseServiceScript({ name, texts: paths.flatMap((path) => text(path) ?? []) });
  if (launch === undefined || getEtcdArguments(launch.command) === undefined) return [];
  return [
    {
      kind: 'openrc',
      label: `OpenRC: ${name}`,
      name,
      launch,
      files: paths,
      state,
      isIdle: state === 'stopped',
      isActive: state === 'started',
      mainPid: Number(pid) || undefined,
    },
  ];
}
