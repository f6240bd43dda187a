/** The files that a repair leaves as they are, each beside the nearest case in which it replaces them. */
import { describe, expect, it } from 'vitest';
import { type Break, set } from '../clusters/break.ts';
import { all, assign, has, makeCa, onTwoMembers, presents, SANS } from '../clusters/changes.ts';
import { equip, fileOf } from '../clusters/healthy.ts';
import {
  EXPIRED,
  excluding,
  expires,
  HOST_CLIENT,
  hasCaKey,
  hasCaLike,
  hasExpiredClient,
  hasFile,
  listInstalled,
  OTHER_CA,
  ownCertificateExpires,
  plan,
  revoke,
  toKeyPem,
  when,
} from './plans.ts';

const agreesTo =
  (path: string): Break =>
  ({ evidence }) =>
    assign(evidence, { replaceable: [path] });

const hasOwnFile =
  (file: 'ca' | 'certificate', more: object): Break =>
  ({ evidence }) =>
    assign(evidence.client?.[file], more);

const OWN_CA = '/home/me/ca.pem';
const OWN_CERTIFICATE = '/home/me/client.pem';
const SHARED_CA = '/etc/kubernetes/ssl/ca.pem';

type Spared = [title: string, file: string, change: (isWrong: boolean) => Break];

const SPARED: Spared[] = [
  [
    'your CA file from another CA, unless you agree',
    `:${OWN_CA}`,
    (isWrong) => all(({ evidence }) => equip(evidence, { ca: OTHER_CA }), when(!isWrong, agreesTo(OWN_CA))),
  ],
  [
    'your CA file if it also holds a key',
    `:${OWN_CA}`,
    (isWrong) =>
      all(
        ({ evidence }) => equip(evidence, { ca: OTHER_CA }),
        agreesTo(OWN_CA),
        when(isWrong, hasOwnFile('ca', { blocks: ['CERTIFICATE', 'PRIVATE KEY'] })),
      ),
  ],
  [
    'your CA file if it is a bundle such as the system’s',
    `:${OWN_CA}`,
    (isWrong) =>
      all(agreesTo(OWN_CA), ({ evidence }) =>
        assign(evidence.client, { ca: fileOf(OWN_CA, OTHER_CA.pem.repeat(isWrong ? 21 : 20)) }),
      ),
  ],
  [
    'your CA file if the members’ issuer is unknown',
    `:${OWN_CA}`,
    (isWrong) =>
      all(
        ({ evidence }) => assign(evidence.client, { ca: fileOf(OWN_CA, '') }),
        when(isWrong, onTwoMembers(presents('server', { ...SANS, issuer: OTHER_CA }))),
      ),
  ],
  [
    'your certificate from another CA, unless you agree',
    `:${OWN_CERTIFICATE}`,
    (isWrong) =>
      all(
        async ({ evidence, issue }) => equip(evidence, { leaf: await issue({ name: 'root', issuer: OTHER_CA }) }),
        when(!isWrong, agreesTo(OWN_CERTIFICATE)),
      ),
  ],
  [
    'your certificate if it is revoked',
    `:${OWN_CERTIFICATE}`,
    (isWrong) =>
      all(ownCertificateExpires, ({ evidence, pi3 }) =>
        revoke(pi3, isWrong ? evidence.client?.certificate?.certificates[0]?.serial : '01'),
      ),
  ],
  [
    'your certificate if a revocation list was read only in part',
    `:${OWN_CERTIFICATE}`,
    (isWrong) => all(ownCertificateExpires, ({ pi3 }) => revoke(pi3, '01', isWrong ? { isCut: true } : {})),
  ],
  [
    'your certificate if you gave another key',
    `:${OWN_CERTIFICATE}`,
    (isWrong) =>
      all(
        ownCertificateExpires,
        when(isWrong, ({ evidence }) =>
          assign(evidence.client, { key: fileOf('/home/me/key.pem', toKeyPem(OTHER_CA)) }),
        ),
      ),
  ],
  [
    'your certificate if another program renews it',
    `:${OWN_CERTIFICATE}`,
    (isWrong) =>
      all(
        ownCertificateExpires,
        hasOwnFile('certificate', { target: isWrong ? '/acme/cert3.pem' : '/srv/client.pem' }),
      ),
  ],
  [
    'your certificate if it has the CA’s key',
    `:${OWN_CERTIFICATE}`,
    (isWrong) =>
      async ({ evidence, issue, root }) =>
        equip(evidence, { leaf: await issue({ name: 'root', ...EXPIRED, ...(isWrong && { sameKeyAs: root }) }) }),
  ],
  [
    'a host’s expired client certificate that no program uses, unless you agree',
    `pi2:${HOST_CLIENT}`,
    (isWrong) => all(hasExpiredClient({ isUsed: false }), when(!isWrong, agreesTo(HOST_CLIENT))),
  ],
  ['a host’s client certificate that is revoked', `pi2:${HOST_CLIENT}`, (isRevoked) => hasExpiredClient({ isRevoked })],
  [
    'a host’s client certificate that has a successor',
    `pi2:${HOST_CLIENT}`,
    (isSuperseded) => hasExpiredClient({ isSuperseded }),
  ],
  [
    'a backup of a host’s client certificate',
    'pi2:/etc/ssl/etcd/app',
    (isWrong) => hasExpiredClient({ path: isWrong ? '/etc/ssl/etcd/app.old.pem' : HOST_CLIENT }),
  ],
  [
    'a CA file that other programs may use, unless you agree',
    `pi2:${SHARED_CA}`,
    (isWrong) =>
      all(
        async ({ pi2, root }) => {
          const { pem } = await makeCa('etcd-ca', { sameKeyAs: root, ...EXPIRED });
          for (const [role, flag] of [
            ['client-ca', 'trusted-ca-file'],
            ['peer-ca', 'peer-trusted-ca-file'],
          ] as const) {
            pi2.files[role] = fileOf(SHARED_CA, pem);
            set(pi2, flag, SHARED_CA);
            assign(pi2.resources?.places[flag], { value: SHARED_CA });
          }
        },
        when(!isWrong, agreesTo(SHARED_CA)),
      ),
  ],
  [
    'a member’s certificate file that also holds its key',
    'pi2:/etc/ssl/etcd/peer.pem',
    (isWrong) => all(expires, when(isWrong, hasFile('peer-cert', { blocks: ['CERTIFICATE', 'PRIVATE KEY'] }))),
  ],
  [
    'a member’s certificate if the CA must not sign the missing name',
    'pi2:/etc/ssl/etcd/server.pem',
    (isWrong) =>
      all(
        hasCaLike({ extensions: excluding(isWrong ? 'kv.example.com' : 'example.org') }),
        has({ clientUrl: 'https://kv.example.com:2379' }),
      ),
  ],
];

describe('a repair does not replace', () => {
  it.each(SPARED)('%s', async (_title, file, change) => {
    const isReplaced = async (isWrong: boolean) =>
      listInstalled(await plan(hasCaKey, change(isWrong))).some((each) => each.startsWith(file));
    expect({ harmless: await isReplaced(false), wrong: await isReplaced(true) }).toEqual({
      harmless: true,
      wrong: false,
    });
  });
});
