/** Asks which hosts a client runs on. */

import { type ReactNode, useState } from 'react';
import { t } from '../../../src/base/language.ts';
import { unique } from '../../../src/base/unique.ts';
import { CLIENT_TITLES, type ClientKind, listConsumerHosts, NO_HOSTS } from '../../../src/profile/consumers.ts';
import type { Profile } from '../../../src/profile/schema.ts';
import { useWindowSize } from '../../../src/terminal/ink.ts';
import { useInlineError } from '../../failure.ts';
import type { OperationPageProps } from '../../feature.ts';
import { Frame } from '../../frame.tsx';
import { LEVEL, useBindings } from '../../keys.tsx';
import { BLANK, bold, dim, fitWidth, type Line, line, ok, paragraph, renderPointer, width } from '../../lines.ts';
import { ErrorScreen, LoadingScreen } from '../../screens/message-screens.tsx';
import { useLoaded } from '../../use-loaded.ts';
import { useSelect } from '../../widgets/select.ts';
import { useTextInput } from '../../widgets/text-input.ts';

interface ClientHostsProps extends Omit<OperationPageProps, 'last'> {
  program: ClientKind;
  /** The hosts of a run that did not finish. */
  initial: string | undefined;
  onShowSettings(): void;
}

export function ClientHosts(props: ClientHostsProps): ReactNode {
  const { name, services, onBack } = props;
  const { value, error } = useLoaded(() => services.loadProfile(name));
  if (error !== undefined) return <ErrorScreen error={error} onBack={onBack} />;
  if (value === undefined) return <LoadingScreen name={name} what={t`reading the profile`} onBack={onBack} />;
  return <HostChoice {...props} profile={value.profile} />;
}

const splitHosts = (list: string): string[] => list.split(/[\s,]+/).filter((word) => word !== '' && word !== NO_HOSTS);

function HostChoice(props: ClientHostsProps & { profile: Profile }): ReactNode {
  const { name, services, profile, program, initial, message, onOperate, onShowSettings, onBack } = props;
  const { columns } = useWindowSize();
  const members = profile.hosts.map((host) => host.name);
  const saved = listConsumerHosts(profile, program).map(
    (host) => profile.hosts.find(({ address }) => address === host.address)?.name ?? host.name,
  );
  const [selected, select] = useState(() => {
    if (initial !== undefined) return splitHosts(initial);
    // PostgreSQL and Prometheus rarely run on every member.
    return saved.length > 0 || program === 'patroni' || program === 'prometheus' ? saved : members;
  });
  const [hosts, setHosts] = useState(unique([...members, ...saved, ...selected]));
  const [isAdding, setAdding] = useState(false);
  const canContinue = selected.length > 0 || saved.length > 0;
  const toggle = (host = '') => select(hosts.filter((each) => selected.includes(each) !== (each === host)));
  const [index, setIndex] = useSelect({
    count: hosts.length,
    active: !isAdding,
    verb: () => (canContinue ? t`show plan` : undefined),
    onChoose: () => onOperate({ kind: 'connect', program, hosts: selected.join(',') || NO_HOSTS }),
  });
  useBindings(
    [
      { keys: [' '], hint: t`select`, run: () => toggle(hosts[index]) },
      { keys: ['a'], hint: t`add host`, help: t`add a host that is not a member`, run: () => setAdding(true) },
      {
        keys: ['v'],
        hint: t`view settings`,
        help: t`show the settings without installing anything`,
        run: onShowSettings,
      },
      { keys: ['escape', 'q'], hint: t`back`, run: onBack },
    ],
    { active: !isAdding },
  );
  const label = CLIENT_TITLES[program];
  const title = line(bold(name), dim(t`   connect ${label}`));
  const add = async (typed: string) => {
    await services.checkOperation(name, { kind: 'connect', program, hosts: typed });
    setHosts(unique([...hosts, ...splitHosts(typed)]));
    select(unique([...selected, ...splitHosts(typed)]));
    setIndex(hosts.length);
    setAdding(false);
  };
  if (isAdding) return <HostField title={title} onAdd={add} onCancel={() => setAdding(false)} />;
  const nameCells = Math.max(...hosts.map(width)) + 3;
  const about = t`Installs a client’s certificate and settings on its hosts, and keeps them up to date. Nothing changes until you review the plan.`;
  return (
    <Frame
      title={title}
      head={[line(' ', bold(t`Which hosts run ${label}?`)), BLANK]}
      body={hosts.map((host, row) =>
        line(
          ' ',
          renderPointer(row === index),
          selected.includes(host) ? ok('[x] ') : '[ ] ',
          fitWidth(host, nameCells),
          dim(profile.hosts[row]?.address ?? ''),
        ),
      )}
      tail={[BLANK, paragraph(about, columns - 2, { indent: 1, role: 'dim' })]}
      message={message}
      about={about}
    />
  );
}

interface HostFieldProps {
  title: Line;
  /** @throws WizardError for an invalid host */
  onAdd(typed: string): Promise<void>;
  onCancel(): void;
}

function HostField({ title, onAdd, onCancel }: HostFieldProps): ReactNode {
  const { columns } = useWindowSize();
  const [text, setText] = useState('');
  const [error, setError] = useState<unknown>();
  const change = (next: string) => {
    setError(undefined);
    setText(next);
  };
  const { field } = useTextInput({ value: text, placeholder: 'pi@10.0.11.4', onChange: change });
  const errorRows = useInlineError(error, columns);
  useBindings(
    [
      text.trim() !== '' && { keys: ['enter'], hint: t`add host`, run: () => void onAdd(text).catch(setError) },
      { keys: ['escape'], hint: t`cancel`, run: onCancel },
    ],
    { level: LEVEL.widget },
  );
  return <Frame title={title} body={[line(' ', dim(t`Host: `), field(columns - 8)), BLANK, errorRows]} />;
}
