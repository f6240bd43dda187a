/**
 * Cause: openssl or cfssl failed while the user was creating a certificate. Each pattern supplies its remedy as {step}.
 */

import { t } from '../../../base/language.ts';
import { anyCaseOf, anyOf } from '../../any-of.ts';
import { ifText } from '../../log/whole-text.ts';
import { isIpAddress } from '../../queries.ts';
import { type Cause, withDefaults } from '../types.ts';

/** cfssl's own errors, which say more than cfssljson's complaint about its input. */
const CFSSL_REASON = /"code":|no such file|Must specify/;

const adviseOnSection = (section = 'NAME'): string =>
  t`Add a [${section}] section to the -config or -extfile file, with one entry per line: DNS.1 = NAME, IP.1 = ADDRESS, IP.2 = 127.0.0.1.`;

/** Prefixes a subjectAltName entry with IP: or DNS:, unless it has a type. */
const addType = (entry: string): string =>
  /^\w+:/.test(entry) ? entry : `${isIpAddress(entry) ? 'IP' : 'DNS'}:${entry}`;

export const opensslFailed: Cause = {
  id: 'openssl-failed',
  family: 'file',
  title: t`openssl or cfssl cannot create the certificate: missing config section or malformed name list`,
  explanation: t`openssl reads a configuration file when it creates a CSR; Windows builds look for it in a directory that does not exist on Windows (/usr/local/ssl). A value starting with @ refers to a section of that file, in square brackets. subjectAltName entries are comma-separated. cfssl reads the usages from the profile named by -profile, and cfssljson only passes on cfssl’s output.`,
  patterns: withDefaults({ searchIn: 'message-and-error', blames: 'unknown' }, [
    {
      match: anyCaseOf([
        /(?:can't open config file: |Unable to load config info from |Can't open "?)[^\s"]{1,200}\.(?:cnf|conf)\b/,
        /calling fopen\([^\s,)]{1,200}\.(?:cnf|conf),/,
        /:error:[0-9A-F]{8}:BIO routines:BIO_new_file:no such file/,
      ]),
      values: {
        step: t`Pass openssl the full path of the configuration file it cannot find: -config FILE or the OPENSSL_CONF variable.`,
      },
    },
    {
      match: anyOf([
        /invalid extension string.{0,120}name=\w{1,40}, ?section=@(?<section>[\w.-]{1,80})/,
        /error in extension.{0,160}value=@(?<other>[\w.-]{1,80})/,
      ]),
      values: ({ groups: { section, other } = {} }) => ({ step: adviseOnSection(section ?? other) }),
    },
    {
      match: /error in extension.{0,120}name=subjectAltName, ?value=(?<list>[^@\s][^"]{0,400})$/,
      values: ({ groups: { list = '' } = {} }) => ({
        step: t`Prefix each entry with its type, and use commas without spaces: subjectAltName=${list
          .split(/[\s,;]+/)
          .map(addType)
          .join(',')}`,
      }),
    },
    {
      match: /error in extension.{0,120}name=(?<name>copy_extensions),/,
      values: {
        step: t`Repeat the names when you sign, as in easyrsa --subject-alt-name=DNS:NAME,IP:ADDRESS sign-req: copy_extensions belongs in the CA section, not with the extensions.`,
      },
    },
    {
      match: /a2i_GENERAL_NAME:bad ip address|v2i_GENERAL_NAME_ex:(?:unsupported option|missing value)/,
      values: { step: t`Separate subjectAltName entries with commas, without spaces.` },
    },
    {
      match: /failed to unmarshal configuration: (?<what>invalid character .{1,60}?)(?="?\}|$)/,
      values: ({ groups: { what } = {} }) => ({
        step: t`Fix the JSON in the -config file (often a missing comma): ${what}.`,
      }),
    },
    {
      match: /no key usage available/,
      values: {
        step: t`Set -profile to a profile in the -config file, and define its "usages".`,
      },
    },
    {
      match: /could not read configuration file/,
      values: { step: t`Pass the full path to -config: cfssl cannot find the file.` },
    },
    {
      match: /\bopen [^\s/]{1,200},: no such file/,
      values: {
        step: t`Write the -hostname list without spaces or indented lines: cfssl treats anything after a space as a file name.`,
      },
    },
    {
      match: /Must specify bundle target/,
      values: {
        step: t`Install the real cfssl: the binary with that name is actually cfssl-bundle. Pass the CSR file (ca-csr.json) to "gencert -initca".`,
      },
    },
    {
      match: /Failed to parse input: unexpected end of JSON|^invalid character .{1,20} in numeric literal/,
      values: {
        step: t`Run the command before "|" on its own: it printed an error where cfssljson expects a certificate.`,
      },
      when: ifText((lines) => !lines.some(({ raw }) => CFSSL_REASON.test(raw))),
    },
  ]),
  instructions: [
    '{step}',
    t`With openssl 1.1.1 or later, an etcd certificate needs no file: -subj "/CN=NAME" and -addext "subjectAltName=DNS:NAME,IP:ADDRESS" are enough.`,
    t`Or let the wizard create the certificates: "etcd-wizard new" asks for the hosts and issues a pair for each.`,
  ],
};
