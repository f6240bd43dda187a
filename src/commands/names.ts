import { FEATURES } from '../features/index.ts';

/** All top-level commands. The app needs their names without loading the parser. */
export const COMMAND_NAMES = [
  'new',
  'try',
  'doctor',
  'completion',
  ...FEATURES.flatMap(({ commands }) => Object.keys(commands)),
];
