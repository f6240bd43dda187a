/** CAs, keys and certificates made with openssl, so that the doctor's own code has no part in them. */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { must } from '../../setup/process.ts';

export const PASSPHRASE = 'correct-horse';

export interface CertificateOptions {
  /** Default: root. Of the two roots, etcd trusts only `root`. */
  issuer?: 'root' | 'intermediate' | 'other-root';
  /** Leaves the intermediate CA out of the file. */
  isLeafOnly?: true;
  isEcdsa?: true;
  /** Start and end of the validity, in days from now. */
  days?: [number, number];
  usages?: string;
  subject?: string;
  sans?: string[];
}

/** As PEM. */
export interface KeyPair {
  certificate: string;
  key: string;
}

const formatDate = (days: number): string =>
  new Date(Date.now() + days * 86_400_000).toISOString().replace(/[-:T]|\.\d+/g, '');

const CA_EXTENSIONS = 'basicConstraints=critical,CA:true\nkeyUsage=critical,keyCertSign,cRLSign';
const CAS = { root: 'Example Root CA', 'other-root': 'Staging CA', intermediate: 'Example Issuing CA' };

export class Certificates {
  readonly #made = new Map<string, Promise<string>>();
  #count = 0;

  constructor(readonly folder: string) {}

  #once(name: string, make: () => Promise<string>): Promise<string> {
    const made = this.#made.get(name) ?? make();
    this.#made.set(name, made);
    return made;
  }

  /** The same name gives the same PKCS#8 key, because RSA keys are slow to generate. @returns its path */
  #findKey(name: string, isEcdsa = false): Promise<string> {
    const path = join(this.folder, `${name}-${isEcdsa ? 'ecdsa' : 'rsa'}.key`);
    return this.#once(path, async () => {
      await mkdir(this.folder, { recursive: true });
      const kind = isEcdsa ? ['EC', '-pkeyopt', 'ec_paramgen_curve:P-256'] : ['RSA'];
      await must('openssl', ['genpkey', '-algorithm', ...kind, '-out', path]);
      return path;
    });
  }

  /** "openssl ca" is the only command of OpenSSL 3.0 that takes a start date. @returns the certificate's path */
  async #sign(key: string, extensions: string, { subject = '', days = [-30, 335], issuer }: CertificateOptions) {
    const cwd = join(this.folder, String(++this.#count));
    await mkdir(cwd);
    await writeFile(join(cwd, 'index'), '');
    const settings = 'database=index\nnew_certs_dir=.\nrand_serial=yes\ndefault_md=sha256\npolicy=any';
    const policy = 'organizationName=optional\ncommonName=optional';
    await writeFile(join(cwd, 'cnf'), `[sign]\n${settings}\n[any]\n${policy}\n[extensions]\n${extensions}\n`);
    await must('openssl', ['req', '-new', '-key', key, '-subj', subject, '-out', 'csr'], { cwd });
    const signer = issuer
      ? ['-cert', await this.findCa(issuer), '-keyfile', await this.#findKey(issuer)]
      : ['-selfsign', '-keyfile', key];
    const dates = ['-startdate', formatDate(days[0]), '-enddate', formatDate(days[1])];
    const command = 'ca -batch -notext -config cnf -name sign -extensions extensions -in csr -out crt'.split(' ');
    await must('openssl', [...command, ...signer, ...dates], { cwd });
    return join(cwd, 'crt');
  }

  /** @returns the path of its certificate */
  findCa(name: keyof typeof CAS): Promise<string> {
    return this.#once(name, async () =>
      this.#sign(await this.#findKey(name), CA_EXTENSIONS, {
        subject: `/O=Example/CN=${CAS[name]}`,
        days: [-800, 2850],
        ...(name === 'intermediate' && { issuer: 'root' }),
      }),
    );
  }

  findRootKey = (): Promise<string> => this.#findKey('root');

  /** @param holder names the key */
  async issue(holder: string, options: CertificateOptions): Promise<KeyPair> {
    const { issuer = 'root', usages = 'serverAuth,clientAuth', sans = [] } = options;
    const key = await this.#findKey(holder, options.isEcdsa);
    const extensions = [
      'basicConstraints=CA:false',
      'keyUsage=critical,digitalSignature,keyEncipherment',
      `extendedKeyUsage=${usages}`,
      ...(sans.length > 0 ? [`subjectAltName=${sans.join(',')}`] : []),
    ];
    const leaf = await this.#once(JSON.stringify([holder, options]), () =>
      this.#sign(key, extensions.join('\n'), { ...options, issuer }),
    );
    const chain = issuer === 'intermediate' && !options.isLeafOnly ? [leaf, await this.findCa(issuer)] : [leaf];
    const texts = await Promise.all(chain.map((path) => readFile(path, 'utf8')));
    return { certificate: texts.join(''), key: await readFile(key, 'utf8') };
  }
}

/** `traditional` is PKCS#1 for RSA and SEC1 for ECDSA. */
export const convertKey = (key: string, form: 'traditional' | 'encrypted'): Promise<string> =>
  must(
    'openssl',
    ['pkey', ...(form === 'encrypted' ? ['-aes256', '-passout', `pass:${PASSPHRASE}`] : ['-traditional'])],
    {
      input: key,
    },
  );
