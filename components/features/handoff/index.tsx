import type { Pages } from '../../feature.ts';
import { Handoffs } from './page.tsx';

export const handoff: Pages = { handoffs: Handoffs };
