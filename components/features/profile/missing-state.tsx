/** Opens instead of the health pane for a cluster whose profile came without its certificates. */

import type { ReactNode } from 'react';
import { t } from '../../../src/base/language.ts';
import { useWindowSize } from '../../../src/terminal/ink.ts';
import type { PageProps } from '../../feature.ts';
import { BLANK, bold, dim, line, paragraph } from '../../lines.ts';
import { explainMissingState } from '../../screens/home-lines.ts';
import { MenuScreen } from '../../screens/menu-screen.tsx';

export function MissingState({ name, message, onAction, onBack }: PageProps): ReactNode {
  const { columns } = useWindowSize();
  return (
    <MenuScreen
      title={line(bold(name), dim(`   ${t`needs its certificates`}`))}
      head={[paragraph(explainMissingState(name), columns - 2, { indent: 1 }), BLANK]}
      entries={[
        { title: t`Import`, detail: t`the file that was exported with state`, run: () => onAction('import') },
        {
          title: t`Show the plan`,
          detail: t`if the CA is external, or was lost`,
          run: () => onAction('replay'),
        },
      ]}
      message={message}
      about={t`A profile contains no secrets. To connect to the cluster, this computer also needs a client certificate.`}
      onBack={onBack}
    />
  );
}
