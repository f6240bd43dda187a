import { ACCESS } from '../clusters/access.ts';
import type { ClusterCase } from '../clusters/changes.ts';
import { CLIENT } from '../clusters/client.ts';
import { DATA } from '../clusters/data.ts';
import { DATES } from '../clusters/dates.ts';
import { FILE } from '../clusters/file.ts';
import { MACHINE } from '../clusters/machine.ts';
import { MEMBERSHIP } from '../clusters/membership.ts';
import { NAME } from '../clusters/name.ts';
import { NETWORK } from '../clusters/network.ts';
import { NO_FINDING } from '../clusters/no-finding.ts';
import { PROTOCOL } from '../clusters/protocol.ts';
import { SETTING } from '../clusters/setting.ts';
import { START } from '../clusters/start.ts';
import { TRUST } from '../clusters/trust.ts';
import { USAGE } from '../clusters/usage.ts';

/** The inspected clusters of each family of causes. Its pasted texts are in FAMILY.txt. */
export const FAMILIES: Readonly<Record<string, readonly ClusterCase[]>> = {
  name: NAME,
  trust: TRUST,
  dates: DATES,
  usage: USAGE,
  file: FILE,
  client: CLIENT,
  protocol: PROTOCOL,
  network: NETWORK,
  start: START,
  setting: SETTING,
  membership: MEMBERSHIP,
  data: DATA,
  machine: MACHINE,
  access: ACCESS,
  noise: [],
  'no-finding': NO_FINDING,
};
