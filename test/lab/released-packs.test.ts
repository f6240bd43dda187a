/** The oldest release with packs, and the latest. Each other release takes a build, so `released-packs-others.test.ts` has them. */
import { testPack } from './released-packs.ts';
import { VERSION_2_0 } from './releases.ts';

for (const commit of ['34db9607', VERSION_2_0] as const) await testPack(commit);
