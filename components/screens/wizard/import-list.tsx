/** Lets the user pick hosts from those that this computer already knows, such as from ~/.ssh/config. */

import { type ReactNode, useState } from 'react';
import { t } from '../../../src/base/language.ts';
import { useWindowSize } from '../../../src/terminal/ink.ts';
import { formatLogin } from '../../../src/wizard/hosts.ts';
import { type ImportableHost, type ImportableHosts, listOfferedHosts } from '../../../src/wizard/import.ts';
import type { HostAnswer } from '../../../src/wizard/types.ts';
import { KEYS } from '../../common-keys.ts';
import { Frame } from '../../frame.tsx';
import { LEVEL, useBindings } from '../../keys.tsx';
import { BLANK, bold, dim, type Line, line, ok, paragraph, renderPointer, spinner } from '../../lines.ts';
import { useSelect } from '../../widgets/select.ts';
import { type Cell, renderTable } from '../../widgets/table.ts';

export interface ImportListProps {
  /** The hosts that this computer knows; undefined while they are read. */
  found: ImportableHosts | undefined;
  /** The hosts that are already in the wizard's list. */
  hosts: readonly HostAnswer[];
  title: Line;
  onDone(chosen: HostAnswer[]): void;
}

export function ImportList({ found, hosts, title, onDone }: ImportListProps): ReactNode {
  const { columns } = useWindowSize();
  const [ticked, setTicked] = useState<ReadonlySet<ImportableHost | undefined>>(new Set());
  const offered = found === undefined ? [] : listOfferedHosts(found, hosts);
  const [index] = useSelect({
    count: offered.length,
    verb: ticked.size > 0 ? t`add ${ticked.size}` : t`add this host`,
    onChoose: (row) => {
      const chosen = offered.filter((each, position) => (ticked.size > 0 ? ticked.has(each) : position === row));
      onDone(chosen.map(({ host }) => host));
    },
  });
  const highlighted = offered[index];
  useBindings(
    highlighted !== undefined && {
      keys: [' ', 'x'],
      hint: ticked.has(highlighted) ? t`deselect` : t`choose`,
      run: () => {
        const next = new Set(ticked);
        if (!next.delete(highlighted)) next.add(highlighted);
        setTicked(next);
      },
    },
    { level: LEVEL.widget },
  );
  useBindings({ keys: [KEYS.back, 'shift-tab'], hint: t`back to the hosts`, run: () => onDone([]) });

  const toCells = ({ host, from, model, through }: ImportableHost): Cell[] => [
    host.name === '' ? dim(t`(new)`) : host.name,
    formatLogin(host),
    dim([from, model, ...host.dnsNames, through && t`via ${through}`].filter(Boolean).join(', ')),
  ];
  return (
    <Frame
      title={title}
      body={[
        line(' ', bold(t`Known hosts`)),
        BLANK,
        found === undefined && line('   ', dim(t`${spinner} looking for known hosts`)),
        found !== undefined && offered.length === 0 && line('   ', t`No other hosts found.`),
        renderTable({
          columns: [
            { title: '', drop: 0, min: 4, max: 20 },
            { title: '', drop: 0, min: 8 },
            { title: '', drop: 0 },
          ],
          rows: offered.map(toCells),
          cells: columns,
          indent: 7,
          lead: (row) => line(' ', renderPointer(row === index), ticked.has(offered[row]) ? ok('[x] ') : '[ ] '),
        }),
        found?.warnings.map((text) => [BLANK, paragraph(text, columns - 4, { indent: 3, role: 'dim', mark: '·' })]),
      ]}
    />
  );
}
