/** The steps that install files and correct their access. All certificates are signed before the first file changes. */

import { t } from '../../../base/language.ts';
import { CLIENT } from '../../queries.ts';
import { readCertificates } from './certificates.ts';
import type { Cluster, Installation, MemberChange } from './change.ts';
import { type HostRecord, requireState } from './host-record.ts';
import { asRoot, inFolder, toWord } from './shell.ts';
import type { Step, Task } from './task.ts';
import { WorkFiles } from './work-files.ts';

/** An installation, and the work files that make up its content. */
type Prepared = Installation & { parts: string[] };

/** @returns `listDeferred`: the steps that have to wait until all members trust a new CA */
export function listFileSteps(
  changes: readonly MemberChange[],
  records: ReadonlyMap<MemberChange, HostRecord>,
  cluster: Cluster,
): { steps: Step[]; listDeferred(): Step[] } {
  const work = new WorkFiles(cluster);
  const prepared = changes.map((change) => {
    const { member, installations } = change;
    const files = installations.map((each) => {
      const parts = each.certificates.map((certificate) => work.provide(certificate, member.name));
      return { ...each, parts: each.issuance ? [work.issue(each.issuance, member), ...parts] : parts };
    });
    return { change, files };
  });
  const list = (isDeferred: boolean): Step[] =>
    prepared.flatMap(({ change, files: all }) => {
      const files = all.filter((each) => (each.isDeferred ?? false) === isDeferred);
      const own = isDeferred ? { ...change, commands: [], opened: [], replaced: [] } : change;
      if (files.length + own.commands.length === 0) return [];
      const record = records.get(change);
      return record ? installOnHost(own, files, record, cluster) : installHere(files, cluster);
    });
  return { steps: [...work.listSteps(), ...list(false)], listDeferred: () => list(true) };
}

/** @returns the task that joins the parts of each file, and the results */
function assemble(host: string, files: readonly Prepared[], cluster: Cluster): { task: Task; results: string[] } {
  const task: Required<Pick<Task, 'operations' | 'reads' | 'writes'>> & Task = {
    host,
    commands: [],
    operations: [],
    reads: [],
    writes: [],
  };
  const results = files.map(({ parts }) => {
    const paths = parts.map((part) => inFolder(cluster, host, part));
    task.reads.push(...parts);
    // A failed step leaves an empty file.
    task.commands.push(...paths.map((path) => `test -s ${path}`));
    if (parts.length === 1) return parts.join();
    const file = `chain-${parts[0]}`;
    task.writes.push(file);
    task.commands.push(`cat ${paths.join(' ')} >${inFolder(cluster, host, file)}`);
    task.operations.push({ kind: 'join', file, parts });
    return file;
  });
  return { task, results };
}

function installOnHost(change: MemberChange, files: readonly Prepared[], record: HostRecord, cluster: Cluster): Step {
  const { member, commands, opened, replaced, summary } = change;
  const listPaths = (exists: boolean) => files.flatMap(({ target }) => (target.exists === exists ? target.path : []));
  const { before, after, undo } = record.guard({
    replaced: [...listPaths(true), ...replaced],
    created: listPaths(false),
    opened,
  });
  const { task, results } = assemble(member.name, files, cluster);
  const installs = files.map(({ target }, index) => {
    const paths = `${inFolder(cluster, member.name, results[index] ?? '')} ${toWord(target.path)}`;
    // cp keeps the owner and mode of the file, and a container's mount of it.
    return target.exists ? `cp ${paths}` : `install -D -m 644 ${paths}`;
  });
  task.commands.push(...before, ...[...installs, ...commands].map((each) => asRoot(member, each)), after);

  const sentences = files.map(({ target }) => t`Install ${target.path}.`);
  if (files.length === 0) sentences.push(...summary);
  else if (commands.length > 0) sentences.push(t`Correct the file access.`);
  return { host: member.name, text: sentences.join(' '), tasks: [task], undo: [undo] };
}

/** The client's files. This computer may be a Mac, whose stat has other options. */
function installHere(files: readonly Prepared[], cluster: Cluster): Step {
  const { task, results } = assemble(CLIENT, files, cluster);
  const restores: string[] = [];
  for (const [index, { target }] of files.entries()) {
    const { path, modifiedAt } = target;
    const file = results[index] ?? '';
    const backup = `${path}.${cluster.stamp}.bak`;
    const [word, copy] = [toWord(path), toWord(backup)];
    const conditions = readCertificates(target, CLIENT)
      .slice(0, 1)
      .map(({ x509 }) => `openssl x509 -in ${word} -noout -fingerprint -sha1 | grep -q ${x509.fingerprint}`);
    task.commands.push(
      requireState([`test ! -e ${copy}`, ...conditions]),
      `cp -p ${word} ${copy}`,
      `cp ${inFolder(cluster, CLIENT, file)} ${word}`,
    );
    task.operations?.push({ kind: 'replace', file, path, backup, modifiedAt });
    restores.push(`(test ! -e ${copy} || { cp -p ${copy} ${word} && rm ${copy}; })`);
  }
  return {
    host: CLIENT,
    text: files.map(({ target }) => t`Install ${target.path}.`).join(' '),
    tasks: [task],
    undo: [{ id: 'client', host: CLIENT, tasks: [{ host: CLIENT, commands: restores }] }],
  };
}
