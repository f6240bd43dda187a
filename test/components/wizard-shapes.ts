/** Answers that together lead to every question of the wizard. */
import { QUESTIONS } from '../../src/wizard/questions.ts';
import type { Answers, QuestionId } from '../../src/wizard/types.ts';
import { getDrawnTitle } from '../wizard/shown-question.ts';
import { LAB } from './wizard-at.tsx';

const EXISTING: Answers = { caSource: 'existing', caFile: '~/ca/int.crt', caSigner: 'key', caUse: 'named' };
const VAULT: Answers = { caSource: 'vault', vaultAuth: 'approle', vaultReady: 'ready', vaultRoles: 'own' };
/** Together they lead to every question. */
const SHAPES: Answers[] = [
  {
    ...LAB,
    addressing: 'dns',
    certificates: 'own',
    install: 'archive',
    archives: [{ arch: 'arm64', source: `/${'v'.repeat(600)}/etcd-v3.5.33-linux-arm64.tar.gz` }],
  },
  { ...LAB, ...EXISTING, topology: 'stacked', caSeen: { name: 'Issuing', selfSigned: false, mayHaveBelow: true } },
  { ...LAB, ...VAULT, vaultAddress: `https://${'v'.repeat(900)}` },
  { ...LAB, ...VAULT, vaultAddress: 'http://127.0.0.1:8200', vaultAuth: 'userpass' },
];
export const FRAMES = QUESTIONS.map((question): [QuestionId, string, Answers] => {
  const { id, when } = question;
  const shape = SHAPES.findLast((answers) => when(answers));
  if (shape === undefined) throw new Error(`no answers lead to ${id}`);
  return [id, getDrawnTitle(question), shape];
});

/** A long result of the CA check, with what a host could send. */
const LINES = (['ok', 'note', 'warn', 'failed'] as const).map((state) => ({
  state,
  text: 'The role etcd-pi1 does not allow 10.0.11.1. \x1b[31mVault says: not allowed',
  next: ['vault write pki/roles/etcd-pi1 allow_ip_sans=true'],
}));
const found = (fingerprint: string) => ({ name: 'etcd-ca', fingerprint, certFile: '/etc/kubernetes/pki/etcd/ca.crt' });
export const OPTIONS = {
  authority: { lines: Array.from({ length: 12 }, () => LINES).flat() },
  context: { caHere: found('SHA256:AA') },
  found: { '10.0.11.1': found('SHA256:BB') },
};
