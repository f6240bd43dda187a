/** The steps that issue certificates and install files. Keys are used where they are. */

import { posix } from 'node:path';
import { t } from '../../../base/language.ts';
import { unique } from '../../../base/unique.ts';
import { CLIENT, findMember } from '../../queries.ts';
import { getServiceUser } from './access.ts';
import { isValid, listCas, listKeyCopies, nameCertificate, type StoredCertificate } from './certificates.ts';
import { type Cluster, type Installation, type Issuance, type MemberChange, NoStepsError } from './change.ts';
import { asRoot, backUp, type HostStep, inFolder, locateFolder, toFileName, toWord } from './shell.ts';

const PHASES = ['prepare', 'renew', 'sign', 'install'] as const;
type Phase = (typeof PHASES)[number];
type Draft = Required<Omit<HostStep, 'text'>> & { phase: Phase; sentences: string[] };

const EXTENSIONS = [
  'keyUsage=digitalSignature,keyEncipherment',
  'extendedKeyUsage=serverAuth,clientAuth',
  'authorityKeyIdentifier=keyid',
];
/** A serial file would be written beside the CA. */
const RANDOM_SERIAL = '-set_serial 0x$(openssl rand -hex 16)';

export function listFileSteps(changes: readonly MemberChange[], cluster: Cluster): HostStep[] {
  const writer = new StepWriter(cluster);
  for (const change of changes) writer.addMember(change);
  return writer.list();
}

/** Stays on a host as long as its next step has all of its input, so that there are fewer steps to paste. */
function orderByHost(drafts: readonly Draft[]): Draft[] {
  const open = [...drafts];
  const ordered: Draft[] = [];
  const isReady = (step: Draft): boolean =>
    open.every((other) => other === step || !other.writes.some((file) => step.reads.includes(file)));
  while (open.length > 0) {
    const next = open.find(({ host }) => host === ordered.at(-1)?.host);
    ordered.push(...open.splice(next !== undefined && isReady(next) ? open.indexOf(next) : 0, 1));
  }
  return ordered;
}

/** Collects one step for each phase and host. */
class StepWriter {
  readonly #cluster: Cluster;
  readonly #drafts: Draft[] = [];
  /** CAs whose key was not found, by public key. */
  readonly #keyVariables = new Map<string, HostStep & { variable: string }>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  list(): HostStep[] {
    const drafts = PHASES.flatMap((phase) => this.#drafts.filter((each) => each.phase === phase));
    const steps = orderByHost(drafts).map((each) => ({ ...each, text: unique(each.sentences).join(' ') }));
    return [...this.#keyVariables.values(), ...steps];
  }

  addMember(change: MemberChange): void {
    const { member, installations, commands, summary } = change;
    if (installations.length + commands.length === 0) return;
    const step = this.#open('install', member.name);
    for (const installation of installations) this.#install(installation, change, step);
    step.commands.push(...commands.map((each) => asRoot(member, each)));
    if (installations.length === 0) step.sentences.push(...summary);
    else if (commands.length > 0) step.sentences.push(t`Correct the file access.`);
  }

  #open(phase: Phase, host: string): Draft {
    const known = this.#drafts.find((each) => each.phase === phase && each.host === host);
    if (known !== undefined) return known;
    const draft = { phase, host, sentences: [], commands: [], reads: [], writes: [] };
    this.#drafts.push(draft);
    return draft;
  }

  #asRoot({ host }: Draft, command: string): string {
    return asRoot(findMember(this.#cluster.evidence, host), command);
  }

  #read(step: Draft, file: string): string {
    step.reads.push(file);
    return inFolder(this.#cluster, step.host, file);
  }

  /** @param isOnce a second run keeps the file */
  #write(step: Draft, command: string, file: string, isOnce = false): string {
    if (step.writes.includes(file)) return file;
    step.writes.push(file);
    const path = inFolder(this.#cluster, step.host, file);
    step.commands.push(isOnce ? `(test -s ${path} || ${command} >${path})` : `${command} >${path}`);
    return file;
  }

  #install({ path, isReplacing, issuance, certificates }: Installation, change: MemberChange, step: Draft): void {
    const files = certificates.map((each) => this.#provide(each, step.host));
    if (issuance !== undefined) files.unshift(this.#issue(issuance, change));
    let source = files.map((file) => this.#read(step, file)).join(' ');
    if (files.length > 1) source = this.#read(step, this.#write(step, `cat ${source}`, `chain-${files[0]}`));
    // cp keeps the owner and mode of the file, and a container's mount of it.
    const commands = isReplacing
      ? [backUp(path), `cp ${source} ${toWord(path)}`]
      : [`install -D -m 644 ${source} ${toWord(path)}`];
    // A failed step leaves an empty file.
    step.commands.push(...files.map((file) => `test -s ${inFolder(this.#cluster, step.host, file)}`));
    step.commands.push(...commands.map((each) => this.#asRoot(step, each)));
    step.sentences.push(t`Install ${path}.`);
  }

  /** @returns the work file with that certificate, renewed if it has expired */
  #provide(certificate: StoredCertificate, host: string): string {
    if (isValid(certificate, this.#cluster.now)) return this.#copy(certificate, host);
    const name = nameCertificate(certificate);
    if (!certificate.info.selfSigned) throw new NoStepsError(t`The CA "${name}" has to be renewed by its issuer.`);
    const { step, key } = this.#openWithKey('renew', certificate, CLIENT);
    const old = this.#copy(certificate, step.host);
    const file = `renewed-${old}`;
    const renew = `openssl x509 -in ${this.#read(step, old)} -signkey ${key} -days 3650`;
    const path = `${locateFolder(this.#cluster)}/${file}`;
    step.sentences.push(
      t`Renew the CA "${name}" with its existing key. Every client needs ${path} as its new CA file.`,
    );
    return this.#write(step, this.#asRoot(step, renew), file);
  }

  /** Copies only that certificate, since its file may also hold a key or other CAs. */
  #copy(certificate: StoredCertificate, host: string): string {
    const { evidence } = this.#cluster;
    const { fingerprint } = certificate.info;
    const copies = listCas(evidence).filter(({ info }) => info.fingerprint === fingerprint);
    const source = copies.find((each) => each.host === host) ?? certificate;
    const step = this.#open('prepare', source.host);
    const path = toWord(source.path);
    const extract =
      source.position === 1
        ? `openssl x509 -in ${path}`
        : `awk "/BEGIN CERTIFICATE/ { n++ } n == ${source.position}" ${path} | openssl x509`;
    const id = fingerprint.replaceAll(':', '').slice(-8).toLowerCase();
    step.sentences.push(t`Copy the certificate "${nameCertificate(source)}".`);
    // The position may differ once the file has been replaced.
    return this.#write(
      step,
      this.#asRoot(step, extract),
      `${toFileName(this.#cluster, source.host)}-${id}.pem`,
      source.position > 1,
    );
  }

  #issue({ name, keyPath, isNewKey, subject, names, days, signer }: Issuance, { member }: MemberChange): string {
    if (member.files['server-key']?.key?.unread || member.files['peer-key']?.key?.unread)
      throw new NoStepsError(t`${member.name} has no openssl.`);
    const prepare = this.#open('prepare', member.name);
    const sudo = asRoot(member, '');
    const ownKey = toWord(keyPath);
    if (isNewKey) {
      prepare.sentences.push(t`Create the key ${keyPath}.`);
      prepare.commands.push(
        `${sudo}mkdir -p ${toWord(posix.dirname(keyPath))}`,
        `(${sudo}test -s ${ownKey} || ${sudo}openssl genrsa -out ${ownKey} 2048)`,
        `${sudo}chown ${toWord(getServiceUser(member))} ${ownKey}`,
      );
    }
    prepare.sentences.push(t`Create a signing request for ${keyPath}.`);
    const request = this.#write(
      prepare,
      `${sudo}openssl req -new -utf8 -key ${ownKey} -subj ${toWord(subject)}`,
      `${name}.csr`,
    );

    const { step, key } = this.#openWithKey('sign', signer, member.name);
    const lines = [`subjectAltName=${names.join(',')}`, ...EXTENSIONS].map(toWord);
    const extensions = this.#write(step, `printf "%s\\n" ${lines.join(' ')}`, `${name}.ext`);
    const inputs = `-in ${this.#read(step, request)} -extfile ${this.#read(step, extensions)}`;
    const ca = `-CA ${this.#locate(signer, step)} -CAkey ${key}`;
    step.sentences.push(t`Sign with the CA "${nameCertificate(signer)}".`);
    return this.#write(
      step,
      this.#asRoot(step, `openssl x509 -req ${inputs} ${ca} -days ${days} ${RANDOM_SERIAL}`),
      `${name}.pem`,
    );
  }

  #locate(ca: StoredCertificate, step: Draft): string {
    const own = listCas(this.#cluster.evidence).find(
      ({ host, position, info }) => host === step.host && position === 1 && info.fingerprint === ca.info.fingerprint,
    );
    return own === undefined ? this.#read(step, this.#copy(ca, step.host)) : toWord(own.path);
  }

  /** @returns the step on a machine that has the CA's key, and that key as a shell word */
  #openWithKey(phase: Phase, ca: StoredCertificate, preferred: string): { step: Draft; key: string } {
    const copies = listKeyCopies(this.#cluster.evidence, ca);
    const found = copies.find(({ host }) => host === preferred) ?? copies[0];
    if (found !== undefined) return { step: this.#open(phase, found.host), key: toWord(found.path) };

    const { size } = this.#keyVariables;
    const { variable = size === 0 ? 'CA_KEY' : `CA_KEY_${size + 1}` } = this.#keyVariables.get(ca.info.publicKey) ?? {};
    const folder = locateFolder(this.#cluster);
    const text = t`The key of the CA "${nameCertificate(ca)}" was not found. Set its path in your shell: ${variable}=/path/to/key. If it is on another machine, run the steps that use it there, and copy ${folder} there and back.`;
    this.#keyVariables.set(ca.info.publicKey, { host: CLIENT, text, commands: [], variable });
    return { step: this.#open(phase, CLIENT), key: `"\${${variable}:?}"` };
  }
}
