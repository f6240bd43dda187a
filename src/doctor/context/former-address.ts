/** Members that are looked for at addresses which their hosts had before, as far as the user writes of a change. Pure. */
import { unique } from '../../base/unique.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { LogLine } from '../evidence.ts';
import type { Rule } from '../rules/frame.ts';
import { quoteTold } from './support.ts';

const NOT_THERE = /i\/o timeout|no route to host|connection refused|network is unreachable|deadline exceeded/;

const isLookedFor = ({ program, port, side, error, remote }: LogLine): boolean =>
  program === 'etcd' && port === 'peer' && side === 'dialler' && remote !== undefined && NOT_THERE.test(error);

/** "changed it to 10.7.0.12", "the new address 10.7.0.12" */
const isNamedAsNew = (address: string, lines: readonly LogLine[]): boolean =>
  lines.some(({ raw, isProse }) => {
    const before = isProse === true && raw.includes(address) ? raw.slice(0, raw.indexOf(address)) : '';
    return /(?:\b(?:to|new|now|auf|neue?\w*)|→|->|为|на)[^.;]{0,20}$/i.test(before);
  });

export const detectFormerAddress: Rule = ({ door, lines, told = [] }) => {
  const changes = told.filter(({ event }) => event === 'address-changed');
  const failed =
    door === 'lines' && changes.length > 0
      ? lines.filter((line) => isLookedFor(line) && !isNamedAsNew(line.remote ?? '', lines))
      : [];
  const addresses = unique(failed.flatMap(({ remote = [] }) => remote));
  if (failed.length === 0) return [];
  return {
    text: [...changes.slice(0, 2).map(quoteTold), ...failed.slice(0, 2).map(quoteLine)],
    hosts: addresses,
    values: { former: addresses.join(', ') },
    lines: failed,
  };
};
