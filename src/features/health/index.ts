/** Watches a cluster, or checks it once. */
import type { Feature } from '../../runner/feature.ts';
import { addHealthCommand } from './command.ts';

export const health: Feature = {
  addCommands: addHealthCommand,
};
