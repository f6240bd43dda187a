import type { Pages } from '../../feature.ts';
import type { NoOptions } from '../../operations.ts';
import type { MemberEdit } from './form.tsx';
import { MembersPage } from './page.tsx';

declare module '../../operations.ts' {
  interface Operations {
    members: { edit: MemberEdit };
    /** Uninstalls the cluster and sets it up again. */
    'start-empty': NoOptions;
  }
}

const showMembers =
  (isReplacing: boolean): Pages[string] =>
  ({ onOperate, onMember, ...props }) => (
    <MembersPage
      {...props}
      isReplacing={isReplacing && props.last === undefined}
      onHealth={onMember}
      onEdit={(edit) => onOperate({ kind: 'members', edit })}
    />
  );

export const members: Pages = { members: showMembers(false), 'replace-member': showMembers(true) };
