/** The fix for a client that needs a new certificate: where the files go, and the openssl commands that issue it. */
import { t } from '../../base/language.ts';
import { quoteAll } from '../../base/quote.ts';
import type { ClientTest, Probe } from './evidence.ts';
import { choosePath, createFolder, handOver, type Remedy, shortenName } from './failure.ts';
import { nameNewClient } from './identity.ts';

export function describeIssuing(test: ClientTest, { port }: Probe, isAnonymous: boolean): Remedy {
  const { config, cluster, host, account, sudo } = test;
  const issuer = port.acceptableCas?.[0] ?? port.chain.at(-1)?.issuer ?? 'etcd';
  const words = isAnonymous
    ? t`Use "${shortenName(issuer)}" to issue a client certificate without a Common Name.`
    : t`Issue a client certificate (clientAuth) from "${shortenName(issuer)}".`;
  const { readsKeyBesideCertificate } = config.program.limits;
  const certificate = choosePath(test, 'etcd-client.pem');
  const key = readsKeyBesideCertificate ? `${certificate}.key` : choosePath(test, 'etcd-client-key.pem');
  const fix = { words, change: { certificate, ...(!readsKeyBesideCertificate && { key }) }, needsFiles: true };
  // For a saved cluster, `--fix` issues the certificate, unless it is for another account of this computer.
  const isForOtherLocalAccount = host === undefined && account.ids !== undefined;
  if (cluster !== undefined && !isAnonymous && !isForOtherLocalAccount) return fix;

  const signer = findSigner(test, issuer);
  const request = certificate.replace(/\.pem$/, '.csr');
  // An anonymous certificate has no Common Name, so the name goes into the organization.
  const subject = `/${isAnonymous ? 'O' : 'CN'}=${nameNewClient(test)}`;
  const requestOptions = quoteAll(['-subj', subject, '-keyout', key, '-out', request]);
  const signingOptions = quoteAll([
    '-in',
    request,
    '-CA',
    signer.ca ?? 'CA',
    '-CAkey',
    signer.key ?? 'CAKEY',
    '-out',
    certificate,
  ]);
  const commands = [
    createFolder(test),
    `${sudo}openssl req -newkey rsa:2048 -nodes ${requestOptions}`,
    `echo extendedKeyUsage=clientAuth | ${sudo}openssl x509 -req -days 365 -extfile /dev/stdin -CAcreateserial ${signingOptions}`,
    ...handOver(test, [key]),
  ];
  if (signer.key !== undefined) return { ...fix, commands };
  return { ...fix, commands, words: `${words} ${t`If the CA’s key is on another host, sign the request there.`}` };
}

/** The paths of the CA's certificate and key, if they are beside the client's files. */
function findSigner({ files, nearby }: ClientTest, issuer: string) {
  const all = [...Object.values(files), ...nearby];
  const ca = all.find(({ certificates: [first] }) => first?.isCa && first.subject === issuer);
  const key = ca && all.find((each) => each.key?.publicKey === ca.certificates[0]?.publicKey);
  return { ca: ca?.path, key: key?.path };
}
