/** Reads one key of the running cluster, and shows its value, size, revision and lease. */

import { type ReactNode, useMemo, useState } from 'react';
import { WizardError } from '../../../src/base/errors.ts';
import { t } from '../../../src/base/language.ts';
import { abbreviateKey } from '../../../src/etcd/key-text.ts';
import { useWindowSize } from '../../../src/terminal/ink.ts';
import { take } from '../../../src/terminal/width.ts';
import { KEYS } from '../../common-keys.ts';
import { Frame } from '../../frame.tsx';
import { useBindings } from '../../keys.tsx';
import { BLANK, bold, dim, fitWidth, type Line, line, notice, paragraph, type Rows, width } from '../../lines.ts';
import { ErrorScreen, LoadingScreen } from '../../screens/message-screens.tsx';
import { useLoaded } from '../../use-loaded.ts';
import type { KeyBrowser, LiveKey } from './browser.ts';
import { describeKey, describeLostQuorum } from './text.ts';

interface ValueScreenProps {
  name: string;
  browser: KeyBrowser;
  keyName: string;
  onBack(): void;
}

export function ValueScreen({ name, browser, keyName, onBack }: ValueScreenProps): ReactNode {
  const { columns } = useWindowSize();
  const [reloads, setReloads] = useState(0);
  const { value: key, error } = useLoaded(() => browser.read(keyName), `${reloads}`);
  const isDeleted = error instanceof WizardError && error.code === 'bad-input';
  const body = useMemo(
    () => (isDeleted ? renderDeleted(keyName, columns - 2) : key && renderKey(key, columns - 2)),
    [isDeleted, keyName, key, columns],
  );
  useBindings([
    (body ?? error) !== undefined && { keys: [KEYS.checkAgain], hint: t`reload`, run: () => setReloads(reloads + 1) },
    body !== undefined && { keys: [KEYS.back, 'left'], hint: t`back`, run: onBack },
  ]);
  if (error !== undefined && !isDeleted) return <ErrorScreen {...{ error, onBack }} />;
  if (body === undefined) return <LoadingScreen name={name} what={t`reading the value`} onBack={onBack} />;
  return <Frame title={line(bold(name), dim(t`   keys, read-only`))} body={body} />;
}

const renderName = (name: string, cells: number): Rows =>
  paragraph(abbreviateKey(name), cells, { indent: 1, role: 'accent' });

const renderDeleted = (name: string, cells: number): Rows => [
  renderName(name, cells),
  notice('note', t`This key was deleted, or its lease has expired.`, cells),
];

function renderKey(key: LiveKey, cells: number): Rows {
  const { facts, notes, valueLines } = describeKey(key);
  const warning = describeLostQuorum(key);
  const labelCells = Math.max(...facts.map(([label = '']) => width(label))) + 2;
  return [
    renderName(key.name, cells),
    facts.map(([label = '', text]) => line(' ', fitWidth(dim(label), labelCells), text)),
    warning !== undefined && notice('warn', warning, cells),
    notes.map((note) => notice('note', note, cells)),
    BLANK,
    valueLines.map((text) => foldLine(text.replaceAll('\t', '  '), cells)),
  ];
}

/** Breaks anywhere, because wrapping between words would drop a value's indentation. */
function foldLine(text: string, cells: number): Line[] {
  const lines: Line[] = [];
  let rest = text;
  do {
    const head = take(rest, cells) || rest;
    lines.push(line(' ', head));
    rest = rest.slice(head.length);
  } while (rest !== '');
  return lines;
}
