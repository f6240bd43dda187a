import type { ProfileFile } from './schema.ts';

/** The kinds of a profile's consumers, each once. */
export const listConsumerKinds = ({ consumers }: Required<Pick<ProfileFile, 'consumers'>>) => [
  ...new Set(consumers.map((each) => (typeof each === 'string' ? each : each.kind))),
];
