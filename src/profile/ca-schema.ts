/** Schema of the profile's `ca` section. */

import * as z from 'zod';
import { t } from '../base/language.ts';
import { dnsName, httpUrl, line, memberName, oneOf, withoutLeadingDash } from './fields.ts';

/**
 * A name that becomes part of a URL's path. "." and ".." are refused, because they would reach another API endpoint of
 * Vault.
 */
const vaultName = (expected: string) =>
  withoutLeadingDash(expected)
    .regex(/^[A-Za-z0-9._{}/-]+$/, expected)
    .refine(
      (text) =>
        text
          .replace(/\/$/, '')
          .split('/')
          .every((part) => !['', '.', '..'].includes(part)),
      expected,
    );
const vaultRole = vaultName(t`a Vault role name ({host} stands for the host)`);
const vaultMount = vaultName(t`a Vault mount path such as pki ({host} stands for the host)`);
export const ca = z.strictObject({
  source: oneOf(['self-signed', 'existing', 'vault']).default('self-signed'),
  /** Whether peers have a CA of their own, or the same as clients. */
  peers: oneOf(['separate', 'same']).optional(),
  fingerprint: z
    .string()
    .regex(/^SHA256:[A-Za-z0-9+/=:]+$/, t`a fingerprint such as SHA256:…`)
    .optional(),
  /** The user's statement that an existing CA or Vault mount signs only for this etcd. */
  dedicated: z.boolean().default(false),
  /** Accept only certificates with this name, on the client port and on the peer port. */
  allowedNames: z.strictObject({ client: dnsName.optional(), peer: dnsName.optional() }).default({}),
  existing: z
    .strictObject({
      /** PEM, DER or PKCS#12; the last may hold key and chain too. */
      certFile: line(t`a path`),
      /** Absent: an external CA signs requests. */
      keyFile: line(t`a path`).optional(),
      chainFile: line(t`a path`).optional(),
      /** The member that has these files; absent: this machine. */
      host: memberName.optional(),
      /** This CA signs only an intermediate CA for etcd, and members trust only that intermediate. */
      intermediate: z.boolean().default(false),
    })
    .optional(),
  vault: z
    .strictObject({
      address: httpUrl(t`a Vault URL such as https://vault.home:8200`),
      caFile: line(t`a path`).optional(),
      namespace: line(t`a namespace`).optional(),
      auth: oneOf(['token', 'approle', 'userpass']).default('token'),
      authMount: vaultMount.optional(),
      roleId: line(t`an AppRole role ID`).optional(),
      // Part of a URL's path, as mounts and roles are.
      username: line(t`a username`)
        .refine((name) => !name.includes('/') && !/^\.{1,2}$/.test(name), t`a username without "/"`)
        .optional(),
      mount: vaultMount.default('pki'),
      roles: z.strictObject({ server: vaultRole, peer: vaultRole, client: vaultRole }),
      /** Allows an http:// address. */
      plainHttp: z.boolean().default(false),
      /** Each host renews its certificates by a timer, with its own login. */
      renewOnHosts: z.boolean().optional(),
    })
    .optional(),
});
