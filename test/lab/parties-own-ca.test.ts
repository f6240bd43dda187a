import { testParties } from './parties/run.ts';

testParties('own CA');
