/** The layouts of Ansible roles, each with the repair of one fault. */
import { describeAutobase, describeGithubixx, describePigsty } from './layouts/ansible.ts';
import { describeLayouts } from './layouts/table.ts';

describeLayouts({ hosts: 6, etcd: ['3.6', '3.6', '3.6', '3.5', '3.5', '3.5'] }, [
  describePigsty(0),
  describeAutobase(3),
  describeGithubixx(3),
]);
