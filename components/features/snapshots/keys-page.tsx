/** The keys in a snapshot, like folders: some are marked, and only these come back. */
import { type ReactNode, useState } from 'react';
import { t } from '../../../src/base/language.ts';
import type { FolderEntry } from '../../../src/etcd/key-folder.ts';
import { formatKey } from '../../../src/etcd/key-text.ts';
import { useWindowSize } from '../../../src/terminal/ink.ts';
import { Frame } from '../../frame.tsx';
import { useBindings } from '../../keys.tsx';
import { BLANK, bold, dim, type Line, line, notice, ok, paragraph, renderPointer } from '../../lines.ts';
import type { AppOperation, OpenedSnapshot } from '../../operations.ts';
import { ErrorScreen, LoadingScreen } from '../../screens/message-screens.tsx';
import type { ClusterPageProps } from '../../services.ts';
import { useLoaded } from '../../use-loaded.ts';
import { useSelect } from '../../widgets/select.ts';
import { type KeysRow, listRows } from './keys-rows.ts';

export interface KeysPageProps extends ClusterPageProps {
  file: string;
  onOperate(operation: AppOperation): void;
}

export function KeysPage({ name, file, services, onOperate, onBack }: KeysPageProps): ReactNode {
  const { value: snapshot, error } = useLoaded(() => services.openSnapshot(name, file));
  if (error !== undefined) return <ErrorScreen error={error} onBack={onBack} />;
  if (snapshot === undefined)
    return <LoadingScreen name={name} what={t`reading the keys in the snapshot`} onBack={onBack} />;
  return <KeysList {...{ name, file, snapshot, onOperate, onBack }} />;
}

function KeysList({
  name,
  file,
  snapshot,
  onOperate,
  onBack,
}: Omit<KeysPageProps, 'services'> & { snapshot: OpenedSnapshot }): ReactNode {
  const { columns } = useWindowSize();
  /** Folders that are open, with the row that was selected in each. */
  const [path, setPath] = useState<readonly { prefix: string; row: number }[]>([{ prefix: '', row: 0 }]);
  const [marked, setMarked] = useState<ReadonlyMap<string, FolderEntry>>(new Map());
  const { prefix: wanted = '', row = 0 } = path.at(-1) ?? {};
  const { prefix, rows, others } = listRows(snapshot, wanted);
  const toggle = ({ entry }: KeysRow) => {
    if (entry === undefined) return;
    const next = new Map(marked);
    if (!next.delete(identify(entry))) next.set(identify(entry), entry);
    setMarked(next);
  };
  const open = (chosen: KeysRow) => {
    const { entry } = chosen;
    if (entry === undefined)
      onOperate({ kind: 'restore-keys', file, keys: [], prefixes: [formatKey(prefix)], deleted: true });
    else if (entry.isFolder) setPath([...path, { prefix: entry.name, row: 0 }]);
    else toggle(chosen);
  };
  const restore = () => {
    const entries = [...marked.values()];
    const list = (some: readonly FolderEntry[]) => some.map((each) => formatKey(each.name));
    onOperate({
      ...{ kind: 'restore-keys', file },
      keys: list(entries.filter((each) => !each.isFolder)),
      prefixes: list(entries.filter((each) => each.isFolder)),
    });
  };
  const [index] = useSelect({
    count: rows.length,
    index: row,
    onMove: (next) => setPath([...path.slice(0, -1), { prefix: wanted, row: next }]),
    verb: (at) => (rows[at]?.entry === undefined ? t`show plan` : rows[at].entry.isFolder ? t`open` : t`select`),
    onChoose: (at) => rows[at] && open(rows[at]),
  });
  const selected = rows[index];
  useBindings([
    selected?.entry !== undefined && {
      keys: [' '],
      hint: t`select`,
      help: t`selects a key, or all keys in a folder`,
      run: () => toggle(selected),
    },
    marked.size > 0 && { keys: ['b'], hint: t`restore`, help: t`shows the plan for the selected keys`, run: restore },
    { keys: ['escape', 'left'], hint: t`back`, run: () => (path.length > 1 ? setPath(path.slice(0, -1)) : onBack()) },
  ]);
  return (
    <Frame
      title={line(bold(name), dim(t`   keys in the snapshot`))}
      head={[
        paragraph(prefix === '' ? t`All keys` : formatKey(prefix), columns - 2, { indent: 1 }),
        snapshot.problem !== undefined && notice('warn', snapshot.problem, columns - 2),
        BLANK,
      ]}
      body={
        rows.length === 0
          ? line(' ', t`It contains no keys.`)
          : rows.map((each, at) => renderRow(each, at === index, marked))
      }
      tail={others > 0 && line(' ', dim(t`${others} more not shown.`))}
      about={t`The selected keys are restored from the snapshot; all other keys are left unchanged. The plan shows what would be overwritten. Nothing changes until you review it.`}
    />
  );
}

/** A key may have the name of a folder: "a/" beside "a/b". */
const identify = ({ name, isFolder }: FolderEntry): string => `${isFolder ? 'folder' : 'key'} ${name}`;

const renderRow = (
  { title, detail, entry }: KeysRow,
  isSelected: boolean,
  marked: ReadonlyMap<string, unknown>,
): Line =>
  line(
    ' ',
    renderPointer(isSelected),
    entry === undefined ? '' : marked.has(identify(entry)) ? ok('[x] ') : '[ ] ',
    isSelected ? bold(title) : title,
    dim(`   ${detail}`),
  );
