/** Every combination of two lost hosts, the survivor's state, the certificates and the user's computer. */
import { it } from 'vitest';
import { DISASTERS, survive } from './worst-day.ts';

it.each(DISASTERS)('serves every committed write again: %j', { timeout: 600_000 }, (given) => survive(given));
