/** The supported init systems. */
import { type InitName, type InitSystem, isInitName } from '../base/facts.ts';
import type { Init } from './init-types.ts';
import { OPENRC_INIT } from './openrc/init.ts';
import { SYSTEMD_INIT } from './systemd/init.ts';

const INITS: Record<InitName, Init> = { systemd: SYSTEMD_INIT, openrc: OPENRC_INIT };
const DEFAULT = SYSTEMD_INIT;

export const findInit = (name: InitSystem | undefined): Init | undefined =>
  isInitName(name) ? INITS[name] : undefined;

/** An unknown init system gets systemd's commands. */
export const getInit = (name: InitSystem | undefined): Init => findInit(name) ?? DEFAULT;

/** The `init` field of a plan's action. It is left out for systemd, the default. */
export const toInitField = (init: Init): { init?: InitName } => (init === DEFAULT ? {} : { init: init.name });
