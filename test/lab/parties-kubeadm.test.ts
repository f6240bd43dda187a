import { testParties } from './parties/run.ts';

testParties('kubeadm layout');
