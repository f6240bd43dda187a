import type { ReactNode } from 'react';
import { t } from '../../src/base/language.ts';
import { useWindowSize } from '../../src/terminal/ink.ts';
import { Frame } from '../frame.tsx';
import { useBindings } from '../keys.tsx';
import { bold, dim, line, renderError, spinner } from '../lines.ts';

export function LoadingScreen({
  name,
  what = t`connecting to the endpoints…`,
  onBack,
}: {
  name: string;
  what?: string;
  onBack(): void;
}): ReactNode {
  useBindings({ keys: ['escape', 'q'], hint: t`back`, run: onBack });
  return <Frame title={line(bold(name))} body={line(' ', dim(`${spinner} ${what}`))} />;
}

export function ErrorScreen({ error, onBack }: { error: unknown; onBack(): void }): ReactNode {
  const { columns } = useWindowSize();
  useBindings({ keys: ['enter', 'escape', 'q'], hint: t`back`, run: onBack });
  return <Frame title={line(bold(t`Something went wrong`))} body={renderError(error, columns)} />;
}
