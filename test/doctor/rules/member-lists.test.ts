import { expect, it } from 'vitest';
import { explainText } from '../../../src/doctor/explain-text.ts';
import { listMemberLists } from '../../../src/doctor/rules/member-lists.ts';

it('reads the member list that kubeadm logs, also a member without a name', () => {
  const { evidence } = explainText(
    'Updated etcd member list: [{cp1 https://10.0.0.11:2380} { https://10.0.0.12:2380/}]',
  );
  expect(listMemberLists(evidence).map(({ members }) => members)).toEqual([
    [
      { name: 'cp1', url: 'https://10.0.0.11:2380' },
      { name: '', url: 'https://10.0.0.12:2380' },
    ],
  ]);
});
