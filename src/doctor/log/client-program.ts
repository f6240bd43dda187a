/** Recognizes a client of etcd by the wording of its output. */
import { CLIENTS } from '../client/read/clients.ts';
import type { ClientProgram } from '../client/types.ts';
import type { Evidence } from '../evidence.ts';
import { memoizeByLog } from './whole-text.ts';

/** The clients whose output can be recognized. If the wording of several matches, the lowest rank wins. */
const CLIENTS_BY_RANK = CLIENTS.flatMap(({ program: { id, name, output } }) =>
  output ? { id, name, ...output } : [],
).toSorted((a, b) => a.rank - b.rank);

/** The first lines are enough: a client's output is short, and a long log is etcd's. */
const MAX_LINES = 500;

export const recognizeClient = memoizeByLog((lines): Evidence['program'] => {
  const output = lines.slice(0, MAX_LINES).filter(({ program }) => program !== 'etcd');
  const client = CLIENTS_BY_RANK.find(({ wording }) => output.some(({ raw }) => wording.test(raw)));
  return client && { id: client.id, name: client.name };
});

/** What the table of clients knows about a program that a pasted text shows. */
export const findProgram = (shown: Evidence['program']): ClientProgram | undefined =>
  CLIENTS.find(({ program }) => program.id === shown?.id)?.program;
