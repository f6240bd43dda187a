/** Shows an error with its next steps as keys, wherever the app can do what a command would. */
import { asWizardError, type Shortcut, type WizardError } from '../src/base/errors.ts';
import { t } from '../src/base/language.ts';
import { renderKey, useCommandKeys } from './command-keys.ts';
import { KEYS } from './common-keys.ts';
import { type Binding, useBindings } from './keys.tsx';
import { type Rows, renderError } from './lines.ts';

/** What the screen can do about a failure. */
type FailureKeys = Partial<Record<Shortcut, Binding | false>>;

/**
 * @param own the screen registers these keys itself
 * @param hasLog the screen shows the raw output on `l`
 * @returns the error without its raw output, and the keys of menu entries that it names
 */
export function useFailure(
  error: WizardError | undefined,
  cells: number,
  own: FailureKeys = {},
  hasLog = true,
): { rows: Rows; bindings: Binding[] } {
  const { retry, archive } = error?.shortcuts ?? {};
  const isOwn = (step: string) => step === archive || (step === retry && Boolean(own.retry));
  const { keys, bindings } = useCommandKeys((error?.next ?? []).filter((step) => !isOwn(step)));
  if (error === undefined) return { rows: [], bindings: [] };
  const findKey = (step: string): Binding | false | undefined => {
    if (step === retry && own.retry) return own.retry;
    return step === archive ? own.archive : keys.get(step);
  };
  const steps = error.next.map((step) => {
    const binding = findKey(step);
    return binding ? renderKey(binding) : step;
  });
  const unlisted = archive !== undefined && !error.next.includes(archive) && own.archive;
  const output = error.evidence.length > 0 && renderKey({ keys: [KEYS.log], help: t`show the raw output` });
  return {
    rows: renderError(
      error,
      cells,
      [...(unlisted ? [renderKey(unlisted)] : []), ...steps],
      hasLog ? output : undefined,
    ),
    bindings,
  };
}

/** For a page that shows an error among its own content. */
export function useInlineError(thrown: unknown, cells: number): Rows {
  const { rows, bindings } = useFailure(thrown === undefined ? undefined : asWizardError(thrown), cells, {}, false);
  useBindings(bindings);
  return rows;
}
