import { t } from '../../../base/language.ts';
import { ifText } from '../../log/whole-text.ts';
import { isIpAddress } from '../../queries.ts';
import { type Cause, withDefaults } from '../types.ts';

const CFSSL_REASON = /"code":|no such file|Must specify/;

const addSection = (section = 'NAME'): string =>
  t`Add the section [${section}] to the file that -config or -extfile names, with one entry a line: DNS.1 = NAME, IP.1 = ADDRESS, IP.2 = 127.0.0.1.`;

const addType = (entry: string): string =>
  /^\w+:/.test(entry) ? entry : `${isIpAddress(entry) ? 'IP' : 'DNS'}:${entry}`;

export const opensslFailed: Cause = {
  id: 'openssl-failed',
  family: 'file',
  title: t`openssl or cfssl makes no certificate: its file lacks a section, or the list of names is written wrongly`,
  explanation: t`openssl reads a configuration file when it creates a request; builds for Windows look for it in a folder that does not exist there (/usr/local/ssl). A value that begins with @ names a section of that file, in square brackets. Entries of subjectAltName are separated by commas. cfssl takes the usages from the profile that -profile names, and cfssljson only passes on what cfssl prints.`,
  patterns: withDefaults({ on: 'text', blames: 'nobody' }, [
    {
      match:
        /(?:can't open config file: |Unable to load config info from |Can't open "?)[^\s"]{1,200}\.(?:cnf|conf)\b|calling fopen\([^\s,)]{1,200}\.(?:cnf|conf),|:error:[0-9A-F]{8}:BIO routines:BIO_new_file:no such file/i,
      values: {
        step: t`Give openssl the configuration file that it does not find, with its whole path: -config FILE, or the variable OPENSSL_CONF.`,
      },
    },
    {
      match:
        /invalid extension string.{0,120}name=\w{1,40}, ?section=@(?<section>[\w.-]{1,80})|error in extension.{0,160}value=@(?<other>[\w.-]{1,80})/,
      values: ({ groups: { section, other } = {} }) => ({ step: addSection(section ?? other) }),
    },
    {
      match: /error in extension.{0,120}name=subjectAltName, ?value=(?<list>[^@\s][^"]{0,400})$/,
      values: ({ groups: { list = '' } = {} }) => ({
        step: t`Write each entry with its type, with commas and without blanks: subjectAltName=${list
          .split(/[\s,;]+/)
          .map(addType)
          .join(',')}`,
      }),
    },
    {
      match: /error in extension.{0,120}name=(?<name>copy_extensions),/,
      values: {
        step: t`Repeat the names when you sign, as in easyrsa --subject-alt-name=DNS:NAME,IP:ADDRESS sign-req: copy_extensions belongs into the section of the CA, not among the extensions.`,
      },
    },
    {
      match: /a2i_GENERAL_NAME:bad ip address|v2i_GENERAL_NAME_ex:(?:unsupported option|missing value)/,
      values: { step: t`Separate the entries of subjectAltName by commas, without blanks.` },
    },
    {
      match: /failed to unmarshal configuration: (?<what>invalid character .{1,60}?)(?="?\}|$)/,
      values: ({ groups: { what } = {} }) => ({
        step: t`Correct the JSON of the file that -config names, often a comma that is missing: ${what}.`,
      }),
    },
    {
      match: /no key usage available/,
      values: {
        step: t`Let -profile name a profile that the file of -config has, and give that profile its "usages".`,
      },
    },
    {
      match: /could not read configuration file/,
      values: { step: t`Let -config name the file with its whole path: cfssl does not find it.` },
    },
    {
      match: /\bopen [^\s/]{1,200},: no such file/,
      values: {
        step: t`Write the list of -hostname without blanks or indented lines: cfssl takes what follows a blank for a file.`,
      },
    },
    {
      match: /Must specify bundle target/,
      values: {
        step: t`Install cfssl itself: the program of that name is cfssl-bundle. "gencert -initca" takes the request (ca-csr.json).`,
      },
    },
    {
      match: /Failed to parse input: unexpected end of JSON|^invalid character .{1,20} in numeric literal/,
      values: { step: t`Run the command before "|" alone: it printed an error where cfssljson expects a certificate.` },
      when: ifText((lines) => !lines.some(({ raw }) => CFSSL_REASON.test(raw))),
    },
  ]),
  instructions: [
    '{step}',
    t`From openssl 1.1.1 on a certificate for etcd needs no file: -subj "/CN=NAME" and -addext "subjectAltName=DNS:NAME,IP:ADDRESS" are enough.`,
    t`Or let this program create the certificates: "etcd-wizard new" asks for the hosts and issues one pair for each.`,
  ],
};
