/** Asks which service delivers the alerts. */

import { type ReactNode, useState } from 'react';
import { t } from '../../../src/base/language.ts';
import type { NotifyDestination } from '../../../src/profile/notify-services.ts';
import { useWindowSize } from '../../../src/terminal/ink.ts';
import { KEYS } from '../../common-keys.ts';
import type { OperationPageProps } from '../../feature.ts';
import { Frame } from '../../frame.tsx';
import { useBindings } from '../../keys.tsx';
import { BLANK, bold, dim, line, notice, paragraph } from '../../lines.ts';
import { MenuScreen } from '../../screens/menu-screen.tsx';
import { ErrorScreen, LoadingScreen } from '../../screens/message-screens.tsx';
import { useLoaded } from '../../use-loaded.ts';
import { useForm } from '../../widgets/form.ts';
import { describeAlerts, describeBlank, FINISH_SETUP, findWrongField, listWays, type Way } from './services.ts';

export function NotifyPage(props: OperationPageProps): ReactNode {
  const { name, services, last, onBack } = props;
  const { value: saved, error } = useLoaded(() =>
    Promise.all([services.loadProfile(name), services.isUnfinished(name, 'alerts')]),
  );
  if (error !== undefined) return <ErrorScreen error={error} onBack={onBack} />;
  if (saved === undefined) return <LoadingScreen name={name} what={t`reading the profile`} onBack={onBack} />;
  const [{ profile }, isUnfinished] = saved;
  const typed = last?.kind === 'notify' && last.to !== undefined ? { ...last, to: last.to } : undefined;
  return <Ways {...props} present={profile.notify} isUnfinished={isUnfinished} typed={typed} />;
}

interface WaysProps extends OperationPageProps {
  /** As the profile has it. */
  present: NotifyDestination | undefined;
  /** The last setup failed or was interrupted. */
  isUnfinished: boolean;
  /** Asked for before. */
  typed: NotifyDestination | undefined;
}

function Ways({ name, present, isUnfinished, typed, message, onOperate, onBack }: WaysProps): ReactNode {
  const { columns } = useWindowSize();
  const isBroken = isUnfinished && present !== undefined;
  const [ways] = useState(() => listWays(name, typed ?? present));
  const [chosen, setChosen] = useState<Way>();
  const state = describeAlerts(present, isUnfinished);
  const start = (way: NotifyDestination) => onOperate({ kind: 'notify', ...way });
  if (chosen !== undefined)
    return <WayForm name={name} way={chosen} onDone={start} onBack={() => setChosen(undefined)} />;
  return (
    <MenuScreen
      title={line(bold(name), dim(t`   alerts`))}
      head={[isBroken ? notice('warn', state, columns - 2) : paragraph(state, columns - 2, { indent: 1 }), BLANK]}
      entries={[
        ...(isBroken ? [{ ...FINISH_SETUP, run: () => onOperate({ kind: 'replay' }) }] : []),
        ...ways.map((way) => ({
          title: way.title,
          detail: way.detail,
          run: () => (way.fields.length === 0 ? start(way.build([])) : setChosen(way)),
        })),
        ...(present === undefined
          ? []
          : [
              {
                title: t`Turn off`,
                detail: t`stop sending alerts`,
                run: () => onOperate({ kind: 'notify', off: true }),
              },
            ]),
      ]}
      message={message}
      about={t`The hosts alert you when a member is down, a disk fills up or a certificate is not renewed, even while this computer is off. Each host sends a test alert right away. Nothing changes until you review the plan.`}
      onBack={onBack}
    />
  );
}

interface WayFormProps {
  name: string;
  way: Way;
  onDone(way: NotifyDestination): void;
  onBack(): void;
}

function WayForm({ name, way, onDone, onBack }: WayFormProps): ReactNode {
  const { columns } = useWindowSize();
  const [values, setValues] = useState(() => way.fields.map(({ value }) => value));
  const [wrong, setWrong] = useState<string>();
  const submit = () => {
    const typed = values.map((value) => value.trim());
    const field = findWrongField(way, typed);
    if (field === undefined) return onDone(way.build(typed));
    setWrong(field.label);
    form.setIndex(way.fields.indexOf(field));
  };
  const form = useForm(
    way.fields.map((field, index) => ({
      label: field.label,
      placeholder: describeBlank(field),
      value: values[index] ?? '',
      ...(wrong === field.label && { warning: t`Expected format: ${field.example}` }),
    })),
    {
      cells: columns,
      verb: t`show plan`,
      onChange: (index, text) => {
        setWrong(undefined);
        setValues(values.with(index, text));
      },
      onEnd: submit,
    },
  );
  useBindings([{ keys: [KEYS.back], hint: t`back`, run: onBack }]);
  return (
    <Frame
      title={line(bold(name), dim(`   ${way.title}`))}
      body={[form.lines, BLANK, paragraph(way.about, columns - 2, { indent: 1, role: 'dim' })]}
      about={t`You will be asked for the password or token next. It is readable only by root on the hosts and by you on this computer.`}
    />
  );
}
