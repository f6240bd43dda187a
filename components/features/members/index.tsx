import type { Pages } from '../../feature.ts';
import type { MemberEdit } from './form.tsx';
import { MembersPage } from './page.tsx';

declare module '../../operations.ts' {
  interface Operations {
    members: { edit: MemberEdit };
  }
}

export const members: Pages = {
  members: ({ onOperate, onMember, ...props }) => (
    <MembersPage {...props} onHealth={onMember} onEdit={(edit) => onOperate({ kind: 'members', edit })} />
  ),
};
