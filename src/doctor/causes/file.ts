/** Certificate and key files on disk. The messages are those of Go's crypto/tls (X509KeyPair) and crypto/x509. */

import { t } from '../../base/language.ts';
import { anyCaseOf } from '../any-of.ts';
import { ifText } from '../log/whole-text.ts';
import { detectClosedPath, detectClosedSettings, detectUnlistedFile } from '../rules/file-access.ts';
import { detectHttpsWithoutFiles, detectIncompleteClientPair, detectIncompleteKeyPair } from '../rules/protocol.ts';
import { isRefusedGateway } from '../rules/refused-usage.ts';
import { ifContainer, type LineRule } from '../types.ts';
import { DOWN, inFamily, likely, likelyInLine, possibleInLine, states, statesInLine } from './family.ts';

const PATH = String.raw`(?<file>(?:[A-Za-z]:)?[/\\]?[^\s:"']{0,299}[^\s:"',])`;
/** A file of etcd's data is no certificate: the family "data" covers it. */
const OF_DATA = /\.(?:wal|snap|tmp|touch|db)$|\/(?:member|wal|snap|data)(?:\/|$)|lost\+found|\.etcd(?:\/|$)/;
/** TLS files, in any folder. */
const OF_TLS = /\.(?:pem|crt|cer|cert|key|der|crl)$/i;
const notData: LineRule['when'] = ({ raw }, { groups }) =>
  OF_TLS.test(groups?.file ?? '') || (!OF_DATA.test(groups?.file ?? '') && !/data.?dir|data directory/i.test(raw));

export const FILE = inFamily('file', [
  {
    id: 'ca-file-empty',
    title: t`A CA file holds no readable certificate, so no certificate is trusted`,
    explanation: t`etcd reports no error when it finds no certificate in its CA file (the file is empty or binary, BEGIN and END are missing, or two blocks share a line). It starts, trusts no CA, and refuses every certificate as signed by an unknown authority.`,
    confusedWith: { 'wrong-ca': t`If openssl s_client lists the name of a CA, the file holds a CA, but another one.` },
    lineRules: [
      likelyInLine(
        anyCaseOf([
          'error setting certificate verify locations',
          'error adding trust anchors',
          /unable to load (?:root|CA) certificates/,
          /failed to parse (?:root|CA) certificate/,
          /no certificates? found in (?:the )?CA/,
          'Could not load any root certificate',
          'trustAnchors parameter must be non-empty',
          /could not parse (?:any )?(?:CA|root) cert/,
          'x509: no certificate',
          'NO_CERTIFICATE_OR_CRL_FOUND',
          'curl: (77)',
        ]),
      ),
      {
        match: /^x509: certificate signed by unknown authority(?! \(p)/,
        certainty: 'possible',
        when: (line, _match, lines) => line.side === 'acceptor' && !isRefusedGateway(line, lines),
      },
      possibleInLine(/No client certificate CA names sent/, {
        blames: 'nobody',
        // If the handshake did not get that far, the server sent nothing at all.
        when: ifText((lines) => !lines.some(({ raw }) => /no peer certificate available/.test(raw))),
      }),
    ],
    leadsTo: ['wrong-ca'],
    words: t`Put the CA in PEM form in place, each block on lines of its own, then restart the members one by one: etcd reads its CA file only at its start.`,
    commands: ['openssl crl2pkcs7 -nocrl -certfile {file} | openssl pkcs7 -print_certs -noout'],
    fixedBy: 'replay',
  },
  {
    id: 'file-missing',
    title: t`A file that a setting names does not exist, or is a folder`,
    explanation: t`The path is misspelt, the file was never copied to this host, a renewal removed it, or the container does not have that folder mounted. When a file that Docker should mount does not exist on the host, Docker creates an empty folder of that name. A running member stays up, but every new connection to it fails.`,
    covers: ['file-is-directory'],
    lineRules: [
      states(
        new RegExp(
          `\\b(?:open|stat|lstat|read) ${PATH}(?<!\\/proc\\/.{1,200}): (?:no such file or directory|not a directory|too many levels of symbolic links|The system cannot find)`,
        ),
        { when: notData, title: t`The file {file} does not exist` },
      ),
      states(new RegExp(`\\bread ${PATH}: is a directory`), { isManual: true }),
      statesInLine(new RegExp(`ENOENT: no such file or directory, open '${PATH}'`)),
      // ls, cat and openssl. The path is searched for only where the error is: a text of slashes would take long.
      likelyInLine(
        /: No such file(?<=(?<file>\/[^\s:"']{1,300}\.(?:pem|crt|key|cer|cert))['’]?[^:]{0,40}: No such file)/,
      ),
      statesInLine(
        /(?:could not load PEM client certificate|unable to set private key).{0,200}No such file|must be readable|Are you trying to mount a directory onto a file/i,
      ),
      likelyInLine(
        /\bCA (?:certificate|key) (?<file>\/\S{1,300}) (?:does(?: not|n't) exist|(?:was )?not found|is missing)/,
        {
          words: [
            t`This host is to sign certificates, and has no CA: {file} was only on another host. Bring that folder back, with the CA’s key, from there or from a backup.`,
            t`If the key is lost, make a new CA and new certificates for all members and clients. The running ones go on until theirs expire.`,
          ],
        },
      ),
    ],
    observe: detectUnlistedFile,
    leadsTo: DOWN,
    words: [
      t`Put the file in place or correct the path.`,
      ifContainer(
        t`In a container, mount the folder; if there is a folder in place of the file, remove it on the host and recreate the container.`,
      ),
    ],
    commands: ['ls -ld {file}'],
    fixedBy: 'replay',
  },
  {
    id: 'file-unreadable',
    title: t`The service user is not allowed to read a certificate or key file`,
    explanation: t`The user that etcd runs as must be able to read the file, and to enter every folder above it. Files that were copied as root can often be read by root only. If owner and mode look right, a security module (SELinux, AppArmor) may forbid it.`,
    confusedWith: {
      'apparmor-denied': t`If owner and mode are right and the audit log has "avc: denied", SELinux denies the access.`,
    },
    lineRules: [
      likely(
        new RegExp(
          `\\b(?:open|stat|lstat|read) ${PATH}: (?:permission denied|operation not permitted|Access is denied)`,
        ),
        {
          title: t`etcd is not allowed to read {file}`,
          summary: t`On HOST the service user cannot read $1.`,
          when: (line, ...rest) => line.program !== 'etcdctl' && notData?.(line, ...rest) === true,
        },
      ),
      likelyInLine(new RegExp(`EACCES: permission denied, open '${PATH}'`)),
      likelyInLine(
        /(?:could not load PEM client certificate|unable to set private key|error setting certificate|PermissionError).{0,200}Permission denied/i,
      ),
    ],
    observe: detectClosedSettings,
    leadsTo: DOWN,
    words: [
      t`Give the file to the service’s user (keys 0600, certificates 0644), and see that every folder above can be entered.`,
      ifContainer(t`In Kubernetes: fsGroup, or defaultMode 0440 of the secret.`),
    ],
    commands: ['namei -l {file}', 'sudo chown etcd:etcd {file} && sudo chmod 0600 {file}'],
    fixedBy: 'replay',
  },
  {
    id: 'path-closed',
    title: t`etcd may not open a file that everybody may read by its mode`,
    explanation: t`To open a file a user must also be able to enter every folder above it. SELinux looks at labels instead of modes: a folder of the host has the wrong one for a container. And a container may run etcd as another user than root, with another view of the folder.`,
    observe: detectClosedPath,
    leadsTo: DOWN,
    words: [
      t`Look at the folders above the file: each needs "x" for etcd’s user.`,
      t`With SELinux (a dot after the mode in "ls -l") mount the folder into a container with :Z, and give files of a service the label of their place (restorecon).`,
    ],
    commands: ['namei -l {file}', 'ls -lZ {file}', 'sudo ausearch -m avc -ts recent'],
  },
  {
    id: 'key-pair-incomplete',
    title: t`A certificate or its key is not configured`,
    explanation: t`etcd needs a pair for each port that uses TLS: --cert-file and --key-file for clients, --peer-cert-file and --peer-key-file for peers. In a configuration file they belong under client-transport-security and peer-transport-security; etcd silently ignores them at the top level. Variables of a unit that is not loaded have the same effect.`,
    lineRules: [
      states(/(?:Client)?KeyFile and (?:Client)?CertFile must both be present[^[]{0,40}(?<have>\[[^\]]*\]?)?/),
      states(
        /TLS key\/cert \(--cert-file, --key-file\) must be provided|KeyFile and CertFile are not presented|tls: no certificates configured|tls: neither Certificates/,
      ),
      likelyInLine(
        /cert(?:ificate)? and key (?:file )?must be|both (?:--)?cert and (?:--)?key|ETCD_(?:CERT|KEY)_FILE: unbound variable/i,
      ),
    ],
    observe: [detectIncompleteKeyPair, detectIncompleteClientPair, detectHttpsWithoutFiles],
    leadsTo: DOWN,
    words: t`Give both: --cert-file with --key-file, --peer-cert-file with --peer-key-file, etcdctl --cert with --key. In YAML put them under client-transport-security and peer-transport-security.`,
    commands: [({ select }) => select('Environment', 'EnvironmentFiles', 'ExecStart')],
    fixedBy: 'replay',
  },
  {
    id: 'crl-not-readable',
    title: t`The revocation list cannot be read, so every connection is closed`,
    explanation: t`etcd reads the file of --client-crl-file or --peer-crl-file on each connection. If it is missing or not a CRL, etcd closes every connection after the handshake, without an alert.`,
    lineRules: states(
      /open (?<file>[^\s:"]{1,300}\.crl(?:\.\w{1,4})?): |x509: (?:malformed (?:tbs )?crl|malformed reasonCode|unsupported crl|trailing data after CRL)|failed to parse CRL/i,
    ),
    leadsTo: ['file-missing', 'file-unreadable'],
    words: [
      t`Put the list back. If "etcd-wizard certs revoke" created it, a replay does that for you.`,
      t`Remove the setting only as a last resort: etcd then accepts every revoked certificate again.`,
    ],
    commands: ['openssl crl -in {file} -noout -text'],
    fixedBy: 'replay',
  },
]);
