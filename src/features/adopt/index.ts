/** Reads a running cluster that was built by other means into a profile. */
import type { Feature } from '../../runner/feature.ts';
import { addAdoptCommand } from './command.ts';

export const adopt: Feature = {
  addCommands: addAdoptCommand,
};
