/**
 * Logins to a server in memory, and how a user becomes root there. After a change: npx vitest run test/hosts/logins.test.ts -u
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import ssh2, { type AuthContext } from 'ssh2';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { WizardError } from '../../src/base/errors.ts';
import { type ConnectOptions, openTransport } from '../../src/hosts/connect.ts';
import type { Transport } from '../../src/hosts/transport.ts';

const { generateKeyPairSync, parseKey } = ssh2.utils;
const hostKey = generateKeyPairSync('ecdsa', { bits: 256 }).private;
const home = mkdtempSync(join(tmpdir(), 'wizard-logins-'));
const makeKey = (name: string, passphrase?: string) => {
  const pair = generateKeyPairSync(
    'ed25519',
    passphrase === undefined ? {} : { passphrase, cipher: 'aes256-ctr', rounds: 1 },
  );
  const path = join(home, name);
  writeFileSync(path, pair.private, { mode: 0o600 });
  const parsed = parseKey(pair.public);
  if (parsed instanceof Error) throw parsed;
  return { path, text: pair.public, blob: parsed.getPublicSSH() };
};
const [known, locked, stranger] = [makeKey('known'), makeKey('locked', 'right'), makeKey('stranger')];
writeFileSync(join(home, 'public'), `${stranger.text}\n`);

interface Answer {
  code?: number;
  stdout?: string;
  stderr?: string;
}
interface Case {
  /** Decides on each attempt; default: by a known key. */
  accepts?: (context: AuthContext) => boolean;
  /** Offered after a refusal. */
  methods?: ('publickey' | 'password' | 'keyboard-interactive')[];
  /** Of `keyboard-interactive`, with the right answers. */
  asks?: Record<string, string>;
  typed?: (string | undefined)[];
  identityFile?: string | undefined;
  /** PORT stands for the server's own: it is its own bastion. */
  jump?: string;
  /** As a bastion it opens no connections. */
  forwardsNothing?: boolean;
  user?: string | undefined;
  options?: Partial<ConnectOptions>;
  /** What the facts found. */
  privilege?: 'none' | 'root';
  /** Answers to a command as root: the probe, the check of a password, the command. */
  root?: [probe: string, check?: Answer[], run?: Answer];
}

let now: Case = {};
/** Answers that are left to checks of a password. */
let checks: Answer[] = [];
const seen: string[] = [];
const byKey = (context: AuthContext) =>
  context.method === 'publickey' && [known, locked].some(({ blob }) => blob.equals(context.key.data));
const byPassword = (context: AuthContext) => context.method === 'password' && context.password === 'word';

const sshd = new ssh2.Server({ hostKeys: [hostKey] }, (client) => {
  client.on('error', () => undefined);
  client.on('authentication', (context) => {
    const { accepts = byKey, methods = ['publickey'], asks = {} } = now;
    if (context.method !== 'keyboard-interactive') {
      if (accepts(context)) context.accept();
      else context.reject(methods);
      return;
    }
    context.prompt(
      Object.keys(asks).map((prompt) => ({ prompt, echo: false })),
      'Hello',
      (answers) => {
        seen.push(`answers: ${answers.join(', ')}`);
        if (answers.join() === Object.values(asks).join()) context.accept();
        else context.reject(methods);
      },
    );
  });
  client.on('tcpip', (accept, refuse, { destIP, destPort }) => {
    seen.push(`forwards to ${destIP}:${destPort}`);
    if (now.forwardsNothing) return refuse();
    const channel = accept();
    const socket = connect(destPort, destIP).setNoDelay();
    channel
      .pipe(socket)
      .on('error', () => undefined)
      .pipe(channel)
      .on('error', () => undefined);
  });
  client.on('session', (accept) => {
    accept().on('exec', async (open, _refuse, { command }) => {
      const channel = open();
      const chunks: Buffer[] = [];
      await new Promise((resolve) => channel.on('data', (chunk: Buffer) => chunks.push(chunk)).on('end', resolve));
      const [probe = '', , run = {}] = now.root ?? [];
      const isProbe = command.includes('etcd-wizard-privilege:');
      const isCheck = command.includes('IFS= read -r line');
      const {
        code = 0,
        stdout = '',
        stderr = '',
      } = isProbe ? { stdout: probe } : isCheck ? (checks.shift() ?? {}) : run;
      const what = isProbe ? 'probe' : isCheck ? 'check' : 'run';
      seen.push(
        `${what}: ${command.slice(0, command.indexOf('sh -c'))}← ${JSON.stringify(Buffer.concat(chunks).toString())}`,
      );
      channel.stderr.write(stderr);
      channel.write(stdout);
      channel.exit(code);
      channel.end();
    });
  });
});
// With Nagle's algorithm each round trip of a login would take 40 ms.
const server = createServer({ noDelay: true }, (socket) => sshd.injectSocket(socket));
beforeAll(() => new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve)));
afterAll(() => {
  server.close();
  rmSync(home, { recursive: true });
});

const probed = (answer: string) => `motd\netcd-wizard-privilege: ${answer}\n`;
const wrong = { code: 1, stderr: 'sudo: no password was provided\n' };

const CASES: Readonly<Record<string, Case>> = {
  'a key': { identityFile: known.path },
  'a key under a passphrase': { identityFile: locked.path, typed: ['wrong', 'right'] },
  'a key that stays locked': { identityFile: locked.path, typed: ['a', 'b', 'c'] },
  'a passphrase that nobody types': { identityFile: locked.path },
  'no such key': { identityFile: join(home, 'none') },
  'no key at all': { accepts: () => false },
  'a user who was not named': { user: undefined },
  'a password': { accepts: byPassword, methods: ['password'], typed: ['no', 'word'] },
  'a wrong password': {
    accepts: byPassword,
    methods: ['publickey', 'password'],
    identityFile: known.path,
    typed: ['1', '2', '3', '4'],
  },
  'a password for the host’s own question': {
    methods: ['keyboard-interactive'],
    asks: { '(pat@pi1) Password:': 'word' },
    typed: ['word'],
  },
  'a code for each login': {
    methods: ['keyboard-interactive'],
    asks: { 'Password: ': 'word', 'Code: ': '123' },
    typed: ['word', '9', 'word', '123'],
  },
  'no answer to the host’s question': { methods: ['keyboard-interactive'], asks: { 'Code:': '123' } },
  'a host that is not trusted': { identityFile: known.path, options: { acceptNewHostKeys: false } },

  'a host behind two bastions': { accepts: () => true, jump: 'ann@127.0.0.1:PORT, bob@127.0.0.1:PORT' },
  'a host that is its own bastion': { identityFile: known.path, jump: 'pat@127.0.0.1:PORT' },
  'a bastion that comes twice': {
    identityFile: known.path,
    jump: 'ann@127.0.0.1:PORT,bob@127.0.0.1:PORT,ann@127.0.0.1:PORT',
  },
  'a bastion that forwards nothing': { accepts: () => true, jump: 'ann@127.0.0.1:PORT', forwardsNothing: true },
  'a bastion that lets nobody in': { identityFile: stranger.path, jump: 'ann@127.0.0.1:PORT' },
  'a bastion that is none': { identityFile: known.path, jump: 'ann:word@127.0.0.1' },

  root: { identityFile: known.path, root: [probed('root')] },
  sudo: {
    identityFile: known.path,
    root: [probed('sudo'), [], { code: 3, stdout: 'out', stderr: 'sudo: not allowed in here' }],
  },
  'sudo that refuses this command': {
    identityFile: known.path,
    root: [probed('sudo'), [], { code: 1, stderr: 'sudo: a password is required' }],
  },
  'sudo with a password': {
    identityFile: known.path,
    typed: ['no', 'yes'],
    root: [probed('sudo-password'), [wrong, { code: 42 }]],
  },
  'sudo with the password of the login': {
    accepts: byPassword,
    methods: ['password'],
    typed: ['word'],
    root: [probed('sudo-password'), [{ code: 42 }]],
  },
  'sudo with another password than the login': {
    accepts: byPassword,
    methods: ['password'],
    typed: ['word', 'yes'],
    root: [probed('sudo-password'), [wrong, { code: 42 }]],
  },
  'sudo that wants no password after all': {
    identityFile: known.path,
    typed: ['yes'],
    root: [probed('sudo-password'), [{ code: 43 }]],
  },
  'sudo with wrong passwords': {
    identityFile: known.path,
    typed: ['1', '2', '3', '4'],
    root: [probed('sudo-password'), [wrong, wrong, wrong]],
  },
  'sudo with a wrong password of the environment': {
    identityFile: known.path,
    options: { sudoPassword: 'set' },
    root: [probed('sudo-password'), [wrong]],
  },
  'sudo for others': {
    identityFile: known.path,
    typed: ['1'],
    root: [probed('sudo-password'), [{ code: 1, stderr: 'pat is not in the sudoers file.' }]],
  },
  'sudo with a password that nobody types': { identityFile: known.path, root: [probed('sudo-password')] },
  'a password of two lines': { identityFile: known.path, typed: ['1\n2'], root: [probed('sudo-password')] },
  'a way to root that the facts found': { identityFile: known.path, privilege: 'root', root: [''] },
  'no way to root': { identityFile: known.path, root: [probed('none apk')] },
};

async function show(title: string, each: Case): Promise<string> {
  now = each;
  checks = [...(each.root?.[1] ?? [])];
  seen.length = 0;
  const folder = mkdtempSync(join(home, 'home-'));
  const typed = [...(each.typed ?? [])];
  const explain = ({ code, message, why, next = [] }: WizardError) => [
    `✗ ${code}: ${message}`,
    `  ${why}`,
    ...next.map((line) => `  > ${line}`),
  ];
  const options: ConnectOptions = {
    questions: {
      acceptHostKey: async ({ host, address, type }) => {
        seen.push(`trust ${host} at ${address} by ${type}?`);
        return false;
      },
      secret: async ({ kind, prompt, retry }) => {
        seen.push(`${kind}${retry ? ' again' : ''}: ${prompt}`);
        return typed.shift();
      },
    },
    acceptNewHostKeys: true,
    // Without PATH there is no ssh program, which would try its own ways.
    environment: { HOME: folder, USER: 'pat', PATH: '' },
    ownKnownHosts: join(folder, 'known_hosts'),
    listWithheld: async () => [],
    onState: (_host, state, detail) => seen.push(`${state}: ${detail}`),
    ...each.options,
  };
  const { port } = server.address() as AddressInfo;
  const { identityFile, user, jump } = { user: 'pat', ...each };
  const ssh = {
    port,
    ...(user !== undefined && { user }),
    ...(jump !== undefined && { jump: jump.replaceAll('PORT', `${port}`) }),
    ...(identityFile !== undefined && { identityFile }),
  };
  const opened: Transport | WizardError = await openTransport(
    { name: 'pi1', address: '127.0.0.1', ssh },
    options,
  ).catch((error) => error);
  if ('exec' in opened) {
    if (each.privilege !== undefined) opened.privilege = each.privilege;
    if (each.root !== undefined)
      for (const input of ['first', 'second']) {
        const result = await opened
          .exec('true', { privileged: true, input: Buffer.from(input), label: 'try' })
          .catch((error: WizardError) => error);
        seen.push(...('stdout' in result ? [`→ ${result.code} ${result.stdout} ${result.stderr}`] : explain(result)));
      }
    seen.push(`root by ${opened.privilege}`);
    await opened.close();
  } else seen.push(...explain(opened));
  return [`=== ${title}`, ...seen, '']
    .join('\n')
    .replaceAll(folder, '~')
    .replaceAll(home, 'KEYS')
    .replaceAll(String(port), 'PORT')
    .replaceAll(/SHA256:[\w+/]{43}/g, 'SHA256:…');
}

it('each login has the prompts and result in logins.txt', async () => {
  const texts: string[] = [];
  for (const [title, each] of Object.entries(CASES)) texts.push(await show(title, each));
  await expect(texts.join('\n')).toMatchFileSnapshot('logins.txt');
});
