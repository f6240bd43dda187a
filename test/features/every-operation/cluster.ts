/** The fake cluster under one of the wizard's choices, and an owner who does what its results say. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect } from 'vitest';
import type { AppOperation } from '../../../components/operations.ts';
import { beginPendingSetup } from '../../../src/features/vault/setup-marker.ts';
import { splitPlan } from '../../../src/plan/losses.ts';
import type { Plan } from '../../../src/plan/types.ts';
import { operateInApp } from '../../support/app.ts';
import { ADDRESSES, describeHost } from '../../support/fake-cluster.ts';
import { installKubelet } from '../../support/fake-kubelet.ts';
import { NAMES, VERSION } from '../../support/fake-scripts.ts';
import { SigningVault, signRequest } from '../../support/signing-vault.ts';
import { fakeTimers, setFields } from '../pending-edits.ts';
import { Disaster } from '../rescue/disaster.ts';

export type Choice = 'self-signed' | 'direct' | 'intermediate' | 'offline' | 'vault' | 'stacked';

interface End {
  /** The ids of the losses in its plans. */
  losses: string[];
  /** The commands that its result or its error prints. */
  next: string[];
  error?: { code: string };
  output: string;
}

/** They need a terminal, or a value from the user. */
const NOT_AS_PRINTED = /^(?:shell|health) | [A-Z]{4,}\b/;

/** Work that takes a second run, which the first one prints: the restarts of two members, and a new name's check. */
const LEFT_TO_REPLAY = ['revocation-unfinished', 'access-connected', 'allowed-names-later'];

const listCommands = (lines: readonly string[]): string[] =>
  lines
    .flatMap((line) => /^\s*etcd-wizard (.+?)(?: +#.*)?$/.exec(line)?.[1] ?? [])
    .filter((command) => !NOT_AS_PRINTED.test(command));

export class ChosenCluster extends Disaster {
  /** Its mount `pki` also holds the owner's CA for the other choices. */
  readonly #vault = new SigningVault();
  readonly #choice: Choice;

  constructor(choice: Choice) {
    super('empty');
    this.#choice = choice;
    const { objects, cas } = this.#vault;
    let saved = { objects, cas };
    beforeAll(async () => {
      await this.#vault.start();
      await this.#setUp();
      await this.checkpoint();
      saved = structuredClone({ objects, cas });
    });
    beforeEach(() => {
      this.#vault.reset();
      for (const [path, object] of saved.objects) objects.set(path, object);
      for (const [mount, ca] of saved.cas) cas.set(mount, ca);
    });
    afterAll(() => this.#vault.stop());
  }

  async #setUp(): Promise<void> {
    const choice = this.#choice;
    fakeTimers(this);
    await setFields(this, {
      consumers: [],
      certificates: { clients: [{ commonName: 'root' }] },
      snapshots: {},
      notify: { to: 'command:/bin/tell' },
      ...this.#listFields(),
    });
    await this.#write('passphrase', 'a long passphrase for the kit\n');
    await this.prepareHosts();
    if (choice === 'vault') {
      this.variables.VAULT_ADDR = this.#vault.address;
      await this.#write('.vault-token', 's.of-the-owner');
      await beginPendingSetup(this.state);
    } else await this.replaceCa('Home CA');
    await this.perform({ kind: 'replay' });
    if (choice !== 'stacked') await this.perform('handoff k3s lab --hosts pi1,pi2');
  }

  async prepareHosts(): Promise<void> {
    await this.reinstallLostHosts();
    if (this.#choice === 'stacked') for (const { files } of Object.values(this.hosts)) installKubelet(files);
    this.refresh();
  }

  #listFields(): Record<string, unknown> {
    const [certFile, keyFile] = [join(this.path, 'ca.pem'), join(this.path, 'ca-key.pem')];
    const name = 'lab-{host}';
    const roles = { server: name, peer: name, client: name };
    const vault = { address: this.#vault.address, plainHttp: true, auth: 'approle', roleId: name, roles };
    const fields = {
      'self-signed': {},
      direct: { ca: { source: 'existing', existing: { certFile, keyFile } } },
      intermediate: { ca: { source: 'existing', existing: { certFile, keyFile, intermediate: true } } },
      offline: { ca: { source: 'existing', existing: { certFile } } },
      vault: { ca: { source: 'vault', vault } },
      stacked: { topology: 'stacked', 'etcd.version': VERSION },
    };
    return fields[this.#choice];
  }

  #write(name: string, text: string): Promise<void> {
    return writeFile(join(this.path, name), text, { mode: 0o600 });
  }

  get #ca() {
    return this.#vault.cas.get('pki') ?? expect.fail('There is no CA.');
  }

  /** The owner puts a new CA in the place that the profile names. */
  async replaceCa(name = 'New CA'): Promise<void> {
    await this.#vault.createRoot('pki', name, 7300);
    await this.#write('ca.pem', this.#ca.certificatePem);
    await this.#write('ca-key.pem', this.#ca.keyPem);
  }

  /** Runs an operation to its end. If it waits for signatures, the owner signs and runs the printed command. */
  async perform(start: AppOperation | string): Promise<End> {
    let end = await (typeof start === 'string' ? this.#type(start) : this.#open(start));
    const { losses } = end;
    if (end.error?.code === 'waiting') {
      await this.#signRequests();
      end = await this.#type(end.next.at(-1) ?? expect.fail(end.output));
      losses.push(...end.losses);
    }
    expect(end.error, `${JSON.stringify(start)}\n${end.output}`).toBeUndefined();
    return { ...end, losses };
  }

  /** Runs printed commands, and those that they print. */
  async follow(commands: readonly string[], depth = 0): Promise<void> {
    for (const command of commands) {
      expect(depth, `"${command}" leads in a circle`).toBeLessThan(4);
      const { next } = await this.perform(await this.#moveAddressToProfile(command));
      // An undo prints its own undo.
      if (!command.includes('/replaced-keys/')) await this.follow(next, depth + 1);
    }
  }

  /** `--address` refuses the loopback address of a fake host. */
  async #moveAddressToProfile(command: string): Promise<string> {
    const name = NAMES.find((each) => command === `member add lab ${each} --address ${ADDRESSES[each]}`);
    if (name === undefined) return command;
    await setFields(this, { 'hosts.+': { name, ...describeHost(name) } });
    return `member add lab ${name}`;
  }

  async #signRequests(): Promise<void> {
    const { requests = {} } = await this.state.read();
    for (const { csrPem, spec } of Object.values(requests)) {
      const path = join(this.state.folder, 'requests', `${spec.id.replace('/', '-')}.pem`);
      await writeFile(path, await signRequest(this.#ca, csrPem, spec));
    }
  }

  async #open(operation: AppOperation): Promise<End> {
    const end: End = { losses: [], next: [], output: '' };
    let signing = Promise.resolve();
    const { outcome } = await operateInApp(this, operation, {
      accepts: true,
      onPlan: (plan) => end.losses.push(...splitPlan(plan).losses.map(({ id }) => id)),
      onEvent: (event) => {
        if (event.type === 'waiting' && event.host === 'controller') signing = signing.then(() => this.#signRequests());
      },
      onEnd: (summary) => end.next.push(...listCommands(summary)),
      onError(error) {
        end.error = { code: error.code };
        end.output = [error.message, error.why, ...error.next].join('\n');
      },
    });
    expect(outcome).not.toBe('declined');
    await signing;
    return end;
  }

  /** Flags answer the questions that a terminal would ask. */
  async #type(command: string): Promise<End> {
    const passphrase = command.includes('--with-state') ? ' --passphrase-file passphrase' : '';
    // Fake hosts have no client that could test the connection.
    const check = /^handoff (?:k3s|kubeadm) /.test(command) ? ' --no-check' : '';
    const { code, output } = await this.try(`${command} --yes${passphrase}${check}`);
    const events = output.split('\n').flatMap((line) => (line === '' ? [] : JSON.parse(line)));
    const findings = events.flatMap(({ plan }: { plan?: Plan }) => plan?.findings ?? []);
    const { error } = events.findLast((event) => event.error) ?? {};
    const { undone = [] }: { undone?: string[] } = events.findLast(({ type }) => type === 'finished') ?? {};
    const needsReplay = undone.length > 0 && undone.every((id) => LEFT_TO_REPLAY.includes(id));
    if (error === undefined) expect(code, `${command}\n${output}`).toBe(needsReplay ? 4 : 0);
    return {
      losses: findings.filter(({ isLoss }) => isLoss).map(({ id }) => id),
      next: listCommands(error?.next ?? events.findLast(({ type }) => type === 'finished')?.summary ?? []),
      error,
      output: `${command}\n${JSON.stringify(error)}`,
    };
  }
}
