/** The CA questions with the answers of each kind of CA. */
import { startWizard } from '../../src/wizard/reducer.ts';
import type { CaFacts, FoundCa, QuestionId, WizardAction, WizardContext, WizardState } from '../../src/wizard/types.ts';
import { type Given, play, THREE, walk } from './walk.ts';

export const NO_CONTEXT: WizardContext = { takenNames: [] };
/** At the question for the CA. */
export const startAtCa = (context = NO_CONTEXT): WizardState =>
  walk({ name: 'lab', hosts: THREE, addressing: 'ip' }, { state: startWizard(context), to: 'caSource' });
export const AT_CA = startAtCa();
export const ROOT: CaFacts = { name: 'Homelab Root CA', selfSigned: true, mayHaveBelow: true, keyFile: '/ca/ca.key' };
export const ISSUING: CaFacts = { name: 'Issuing', selfSigned: false, mayHaveBelow: false };
export const ETCD_CA: FoundCa = {
  name: 'etcd-ca',
  fingerprint: 'SHA256:AA:BB:CC:DD:EE:FF:00:11:22',
  certFile: '/etc/kubernetes/pki/etcd/ca.crt',
  keyFile: '/etc/kubernetes/pki/etcd/ca.key',
};
export const seen = (file: string, ca: CaFacts): WizardAction => ({ type: 'seenCa', file, ca });
export const found = (address: string, ca: FoundCa | undefined, user = 'pi'): WizardAction => ({
  type: 'seenHost',
  host: { address, ssh: { user } },
  ca,
});

interface Scenario {
  given: Given;
  /** The certificate in the CA's file. */
  seen?: CaFacts;
  /** What is asked after the question for the CA. */
  asks: QuestionId[];
  ca: object;
}
const VAULT = { source: 'vault' };
const EACH = { server: 'etcd-{host}', peer: 'etcd-{host}', client: 'etcd-{host}' };
const VAULT_START: QuestionId[] = ['vaultAddress', 'vaultCa', 'vaultNamespace', 'vaultReady', 'vaultAuth'];
const VAULT_END: QuestionId[] = ['vaultMount', 'vaultRoles', 'vaultUse'];
export const SCENARIOS: Record<string, Scenario> = {
  'self-signed CA': { given: {}, asks: [], ca: { source: 'self-signed' } },
  'existing CA, default answers': {
    given: { caSource: 'existing', caFile: '/ca/ca.crt' },
    seen: ROOT,
    asks: ['caFile', 'caSigner', 'caKey', 'caUse', 'caCheck'],
    ca: { source: 'existing', existing: { certFile: '/ca/ca.crt', keyFile: '/ca/ca.key', intermediate: true } },
  },
  'existing CA, unread certificate': {
    given: { caSource: 'existing', caFile: '~/my ca/ca.pem' },
    asks: ['caFile', 'caSigner', 'caKey', 'caUse', 'caCheck'],
    ca: {
      source: 'existing',
      existing: { certFile: '~/my ca/ca.pem', keyFile: '~/my ca/ca-key.pem', intermediate: true },
    },
  },
  'existing intermediate CA, dedicated to etcd': {
    given: {
      caSource: 'existing',
      caFile: '/ca/int.crt',
      caKey: '/ca/int.key',
      caChain: '/ca/chain.pem',
      caUse: 'dedicated',
    },
    seen: ISSUING,
    asks: ['caFile', 'caSigner', 'caKey', 'caChain', 'caUse', 'caCheck'],
    ca: {
      source: 'existing',
      dedicated: true,
      existing: { certFile: '/ca/int.crt', keyFile: '/ca/int.key', chainFile: '/ca/chain.pem' },
    },
  },
  'existing CA, external signing': {
    given: { caSource: 'existing', caFile: '/ca/ca.crt', caSigner: 'requests' },
    seen: ROOT,
    asks: ['caFile', 'caSigner', 'caUse', 'caCheck'],
    ca: { source: 'existing', existing: { certFile: '/ca/ca.crt' } },
  },
  'existing shared CA, allowed names': {
    given: { caSource: 'existing', caFile: '/ca/ca.crt', caUse: 'named' },
    seen: ROOT,
    asks: ['caFile', 'caSigner', 'caKey', 'caUse', 'allowedClient', 'allowedPeer', 'caCheck'],
    ca: {
      source: 'existing',
      allowedNames: { client: 'clients.lab.etcd', peer: 'members.lab.etcd' },
      existing: { certFile: '/ca/ca.crt', keyFile: '/ca/ca.key' },
    },
  },
  'existing CA in a PKCS#12 file': {
    given: { caSource: 'existing', caFile: '/ca/ca.p12' },
    asks: ['caFile', 'caUse', 'caCheck'],
    ca: { source: 'existing', existing: { certFile: '/ca/ca.p12', intermediate: true } },
  },
  'CA found on a host': {
    given: { caSource: 'found:10.0.11.1' },
    asks: ['caCheck'],
    ca: {
      source: 'existing',
      dedicated: true,
      existing: { host: 'pi1', certFile: ETCD_CA.certFile, keyFile: ETCD_CA.keyFile },
    },
  },
  'Vault, default answers': {
    given: { caSource: 'vault', vaultAddress: 'https://vault.home:8200/' },
    asks: [...VAULT_START, ...VAULT_END, 'caCheck'],
    ca: { ...VAULT, vault: { address: 'https://vault.home:8200', auth: 'token', mount: 'pki', roles: EACH } },
  },
  'Vault, shared mount and allowed names': {
    given: {
      caSource: 'vault',
      vaultAddress: 'https://v',
      vaultUse: 'named',
      allowedClient: 'etcd.home',
      allowedPeer: 'm.etcd.home',
    },
    asks: [...VAULT_START, ...VAULT_END, 'allowedClient', 'allowedPeer', 'caCheck'],
    ca: {
      ...VAULT,
      allowedNames: { client: 'etcd.home', peer: 'm.etcd.home' },
      vault: { address: 'https://v', auth: 'token', mount: 'pki', roles: EACH },
    },
  },
  'Vault, every option': {
    given: {
      caSource: 'vault',
      vaultAddress: 'https://vault.home',
      vaultCa: '~/vault ca.pem',
      vaultNamespace: 'home/lab',
      vaultAuth: 'userpass',
      vaultAuthMount: 'auth/people/',
      vaultUser: 'u-{host}',
      vaultMount: 'pki_int/',
      vaultRoles: 'own',
      vaultServerRole: 's-{host}',
      vaultPeerRole: 'p',
      vaultClientRole: 'c',
      vaultUse: 'dedicated',
    },
    asks: [
      ...[
        ...VAULT_START,
        'vaultAuthMount' as const,
        'vaultUser' as const,
        'vaultMount' as const,
        'vaultRoles' as const,
      ],
      ...(['vaultServerRole', 'vaultPeerRole', 'vaultClientRole', 'vaultUse', 'caCheck'] as const),
    ],
    ca: {
      ...VAULT,
      dedicated: true,
      vault: {
        address: 'https://vault.home',
        caFile: '~/vault ca.pem',
        namespace: 'home/lab',
        auth: 'userpass',
        authMount: 'people',
        username: 'u-{host}',
        mount: 'pki_int',
        roles: { server: 's-{host}', peer: 'p', client: 'c' },
      },
    },
  },
  'Vault, plain HTTP, AppRole and one role': {
    given: {
      caSource: 'vault',
      vaultAddress: 'http://127.0.0.1:8200',
      vaultPlainHttp: 'agreed',
      vaultAuth: 'approle',
      vaultRoles: 'one',
    },
    asks: [
      ...(['vaultAddress', 'vaultPlainHttp', 'vaultNamespace', 'vaultReady', 'vaultAuth'] as const),
      ...(['vaultAuthMount', 'vaultRoleId', 'vaultMount', 'vaultRoles', 'vaultUse', 'caCheck'] as const),
    ],
    ca: {
      ...VAULT,
      vault: {
        address: 'http://127.0.0.1:8200',
        plainHttp: true,
        auth: 'approle',
        roleId: 'etcd-{host}',
        mount: 'pki',
        roles: { server: 'etcd', peer: 'etcd', client: 'etcd' },
      },
    },
  },
  'Vault, not set up yet': {
    given: { caSource: 'vault', vaultAddress: 'https://v', vaultReady: 'prepare' },
    asks: [...VAULT_START, 'vaultRoleId', 'vaultMount', 'vaultRoles'],
    ca: {
      ...VAULT,
      dedicated: true,
      vault: { address: 'https://v', auth: 'approle', roleId: 'lab-{host}', mount: 'pki-lab', roles: EACH },
    },
  },
};

/** After the questions of one scenario, or at one of them. */
export function playScenario(scenario: string, to: QuestionId = 'certificates'): WizardState {
  const { given = {}, seen } = SCENARIOS[scenario] ?? {};
  return walk(given, { to, state: play([found('10.0.11.1', ETCD_CA)], AT_CA), ...(seen && { seen }) });
}
