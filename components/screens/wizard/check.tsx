/** Shows the CA check with a remedy for each problem. It never blocks the wizard. */

import { type ReactNode, useLayoutEffect } from 'react';
import { t } from '../../../src/base/language.ts';
import { useWindowSize } from '../../../src/terminal/ink.ts';
import { KEYS } from '../../common-keys.ts';
import { useBindings } from '../../keys.tsx';
import { BLANK, dim, line, spinner } from '../../lines.ts';
import type { CaCheck } from './check-state.ts';
import { renderCheck, renderMessage } from './common.ts';
import { QuestionFrame, type QuestionProps } from './question-frame.tsx';

export function CheckQuestion(props: QuestionProps & { check: CaCheck }): ReactNode {
  const { dispatch, onBack, check } = props;
  const { columns } = useWindowSize();
  const { lines, isRunning } = check;
  // Starts before the first frame, so that "Not checked yet" does not flash.
  // biome-ignore lint/correctness/useExhaustiveDependencies: runs once, when the question opens
  useLayoutEffect(() => check.start(), []);
  const stopCheckThen = (go: () => void) => () => {
    if (isRunning) check.stop();
    go();
  };
  useBindings([
    {
      keys: ['enter'],
      hint: isRunning ? t`skip` : t`next`,
      help: t`continue regardless of the result`,
      run: stopCheckThen(() => dispatch({ type: 'next', text: '' })),
    },
    { keys: [KEYS.checkAgain], hint: t`check again`, help: t`after fixing a problem`, run: check.restart },
  ]);
  return (
    <QuestionFrame
      {...props}
      dispatch={(action) => stopCheckThen(() => dispatch(action))()}
      onBack={stopCheckThen(onBack)}
      lines={[
        lines === undefined
          ? line(' ', dim(isRunning ? t`${spinner} checking…` : t`Not checked yet; press r to check now.`))
          : renderCheck(lines, columns),
        BLANK,
        renderMessage({ ...props, message: undefined }, columns),
      ]}
    />
  );
}
