import { t } from '../../../base/language.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { LogLine } from '../../evidence.ts';
import { type Cause, type Check, DOWN } from '../types.ts';

const REFUSED =
  /not a member of the etcd cluster\. Found \[(?<has>.{0,2000}?)\], expect: (?<name>[\w.-]{1,253})=(?<url>https?:\/\/[^\s"\\]+)/;

const findFormer = ({ raw }: LogLine): { former: string; name: string } | undefined => {
  const { has = '', name = '', url = '' } = REFUSED.exec(raw)?.groups ?? {};
  const listed = has.split(/[\s,]+/).map((each) => each.split('='));
  const former = listed.find(([, address]) => address === url)?.[0];
  return former === undefined || former === name ? undefined : { former, name };
};

/** K3s and RKE2 keep the name of their member in a file beside etcd's data, and compare it with the member list. */
const detectRenamedMember: Check = ({ lines, manager }) => {
  const line = lines.find((each) => findFormer(each) !== undefined);
  const found = line && findFormer(line);
  if (line === undefined || found === undefined) return [];
  const unit = manager?.name === 'rke2-server' || /rke2/.test(line.raw) ? 'rke2' : 'k3s';
  const service = unit === 'rke2' ? 'rke2-server' : 'k3s';
  const file = `/var/lib/rancher/${unit}/server/db/etcd/name`;
  return {
    text: [
      t`The data has this host’s address for ${found.former}, and ${unit} looks for ${found.name}.`,
      quoteLine(line),
    ],
    hosts: line.host === undefined ? [] : [line.host],
    values: { former: found.former, file },
    lines: lines.filter(({ raw }) => REFUSED.test(raw)),
    instructions: [
      t`The data is right, and is needed: delete nothing. Stop the service, write {former} into {file} (without a line break), and start the service again.`,
      t`Give the host its former name back, too, or name it by --node-name: Kubernetes takes another name for a new node.`,
    ],
    commands: [
      `sudo systemctl stop ${service}`,
      `printf %s {former} | sudo tee {file}`,
      `sudo systemctl start ${service}`,
    ],
  };
};

export const memberRenamed: Cause = {
  id: 'member-renamed',
  family: 'membership',
  title: t`K3s starts etcd under another name than its data has`,
  explanation: t`At its first start a server writes the name of its member into a file beside etcd’s data. Without that file, or with another host’s one, it takes a new name, which the member list does not have.`,
  checks: [detectRenamedMember],
  leadsTo: DOWN,
  instructions: t`Compare the file server/db/etcd/name with the member list.`,
  approach: t`Keep the data, and give the member its former name back.`,
};
