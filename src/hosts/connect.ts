/**
 * Opens connections to the hosts of a profile, all at once. Every SSH connection starts here, and withheld.ts first
 * refuses hosts that may be stolen.
 * A host is reached through ssh2; through the ssh program, if ssh2 lacks the key's format or an algorithm; or without
 * SSH, if it is this computer.
 */

import { setMaxListeners } from 'node:events';
import { asWizardError, WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import type { ProfileHost } from '../profile/schema.ts';
import { BastionPool, listBastions } from './bastions.ts';
import { wrapClient } from './channel.ts';
import type { Session } from './connection.ts';
import { HostKeys, type KnownMember } from './host-keys.ts';
import { Identities } from './identities.ts';
import { loadSsh2 } from './load-ssh2.ts';
import { createLocalConnection } from './local.ts';
import { installLoginKey } from './login-key.ts';
import type { PasswordGate } from './password-gate.ts';
import { type AcceptedSecrets, PromptQueue } from './prompter.ts';
import { SshTransport } from './ssh.ts';
import { lacksAlgorithm } from './ssh-errors.ts';
import type { ProgramLogin } from './ssh-program.ts';
import { loginWithSsh, needsSshProgram } from './ssh-program.ts';
import { isOwnLogin, resolveTarget, type SshTarget, type TargetOptions } from './ssh-target.ts';
import type { AnswerKeyOffer, ConnectQuestions, Transport } from './transport.ts';
import { assertNotWithheld, type WithheldHost } from './withheld.ts';

export interface ConnectOptions extends TargetOptions {
  questions: ConnectQuestions;
  /** Unknown host keys are accepted and recorded without asking; changed ones never are. */
  acceptNewHostKeys: boolean;
  /** HOME, USER, SSH_AUTH_SOCK, PATH. */
  environment: NodeJS.ProcessEnv;
  /** The wizard's own known_hosts file. The user's files are only read. */
  ownKnownHosts: string;
  /** Hosts that a thief may have. They get no connection, not even as jump hosts. */
  listWithheld(): Promise<readonly WithheldHost[]>;
  /** Shared by all connections of a command. What it has read changes the result of `listWithheld`. */
  gate?: PasswordGate;
  /** From the environment or a file; tried once on each host. */
  sudoPassword?: string;
  /** The login password comes from the environment or a file, so `questions` supplies it without a prompt. */
  isPasswordPreset?: boolean;
  /**
   * Secrets that earlier connections have used successfully. Without it, secrets are shared only among these
   * connections.
   */
  accepted?: AcceptedSecrets;
  /** A public key, in base64, that is not offered. A login through the ssh program may still use it. */
  excludedKey?: string | undefined;
  signal?: AbortSignal;
  onState?: (host: string, state: 'connecting' | 'connected' | 'failed', detail: string) => void;
  /** Called while a host is waited for, with the reason. */
  onWait?: (host: string, reason: string) => void;
  /** Called when an open connection ends, even if it was closed from here. */
  onEnd?: (host: string) => void;
  /** Timeout for a host's answer, milliseconds; default 15 000. */
  readyMs?: number;
  /** Milliseconds between keepalive messages; default 10 000. */
  keepaliveMs?: number;
}

export interface ConnectHost extends Pick<ProfileHost, 'name' | 'address' | 'ssh'> {
  /** Where a member was last seen. The host key recorded there identifies it at any address. */
  lastSeen?: { address: string; hasMoved: boolean };
}

/**
 * Connects to all hosts in parallel, with one connection a host and one shared connection to each bastion.
 * An unreachable host is an error in the map, not a rejection. Close each transport when done.
 */
export async function openTransports(
  hosts: readonly ConnectHost[],
  options: ConnectOptions,
): Promise<Map<string, Transport | WizardError>> {
  // The ssh program reads its configuration while ssh2 loads.
  const targets = hosts.map(({ name, address, ssh }) => resolveTarget(name, address, ssh, options));
  for (const target of targets) target.catch(() => undefined); // the connector reports it
  const open = createConnector(options, listKnownMembers(hosts, targets, options));
  const results = await Promise.all(hosts.map((host, index) => open(host, targets[index]).catch(asWizardError)));
  // The members' record may have added hosts to the list, or let some back in.
  const withheld = await options.listWithheld();
  const connections = hosts.map(async (host, index) => {
    let result = results[index] as SshTransport | WizardError;
    if (result instanceof SshTransport || result.code === 'host-withheld') {
      const target = await targets[index];
      const refusal = target && (await assertNotWithheld(host, target, withheld, options).catch(asWizardError));
      if (refusal && result instanceof SshTransport) {
        await result.close();
        options.onState?.(host.name, 'failed', refusal.message);
      }
      if (refusal) result = refusal;
      else if (result instanceof WizardError) result = await open(host, targets[index]).catch(asWizardError);
    }
    if (result instanceof SshTransport) result.logInAgain = ({ mayPrompt }) => logInAgain(host, options, mayPrompt);
    return [host.name, result] as const;
  });
  return new Map(await Promise.all(connections));
}

/** Reports no progress, because attempts are expected to fail while a host boots. Accepted secrets need no prompt. */
async function logInAgain(host: ConnectHost, options: ConnectOptions, mayPrompt: boolean): Promise<SshTransport> {
  const { onState: _onState, onWait: _onWait, ...silentOptions } = options;
  const questions = mayPrompt ? options.questions : { acceptHostKey: async () => false, secret: async () => undefined };
  return createConnector({ ...silentOptions, questions })(host);
}

/** Milliseconds for a member's answer, if the command needs only its record. */
const VISIT_MS = 3000;

/** Logs in to a member only for its record, and without any prompt. */
function visit(member: ConnectHost, { onEnd: _onEnd, ...options }: ConnectOptions): void {
  const mayPrompt = false;
  logInAgain(member, { ...options, acceptNewHostKeys: false, readyMs: VISIT_MS }, mayPrompt)
    .then((transport) => transport.close())
    .catch(() => undefined);
}

/** The members at their last known addresses, where their recorded host keys identify them even after a move. */
async function listKnownMembers(
  hosts: readonly ConnectHost[],
  targets: readonly Promise<SshTarget>[],
  options: TargetOptions,
): Promise<KnownMember[]> {
  const members = hosts.map(async ({ name, address, ssh, lastSeen }, index) => {
    // With `ssh.host`, the SSH destination does not depend on the member's address.
    if (lastSeen === undefined || ssh.host !== undefined) return [];
    const resolving =
      lastSeen.address === address ? targets[index] : resolveTarget(name, lastSeen.address, ssh, options);
    const target = await resolving?.catch(() => undefined);
    return target ? [{ target, hasMoved: lastSeen.hasMoved }] : [];
  });
  return (await Promise.all(members)).flat();
}

/** Connects to one host. @throws WizardError */
export const openTransport = async (host: ConnectHost, options: ConnectOptions): Promise<Transport> =>
  createConnector(options)(host);

type Open = (host: ConnectHost, resolving?: Promise<SshTarget>) => Promise<SshTransport>;

/** The gate learns of each login at once, before its modules have loaded. */
function createConnector(options: ConnectOptions, members?: Promise<KnownMember[]>): Open {
  let connector: Promise<Open> | undefined;
  return (host, resolving) => {
    connector ??= loadConnector(options, members);
    const loading = connector;
    const logIn = async () => (await loading)(host, resolving);
    return options.gate?.track(host, logIn) ?? logIn();
  };
}

async function loadConnector(options: ConnectOptions, members?: Promise<KnownMember[]>): Promise<Open> {
  const { signal, onState: reportState = () => undefined, onEnd, sudoPassword, excludedKey } = options;
  // All hosts share one signal, which is no listener leak.
  if (signal) setMaxListeners(0, signal);
  const ssh2 = await loadSsh2();
  const prompter = new PromptQueue(options.questions, signal, options.accepted);
  const session: Session = {
    ssh2,
    prompter,
    isPasswordPreset: options.isPasswordPreset ?? false,
    hostKeys: new HostKeys(options.ownKnownHosts, prompter, options.acceptNewHostKeys, await members),
    identities: new Identities(ssh2, prompter),
    signal,
    readyMs: options.readyMs ?? 15_000,
    keepaliveMs: options.keepaliveMs ?? 10_000,
    onWait: options.onWait ?? (() => undefined),
  };
  const bastions = new BastionPool(session);

  const openWithSsh2 = async (name: string, target: SshTarget): Promise<SshTransport> => {
    // The password prompt may offer to install the user's SSH key. If the user accepts, this callback is set.
    let onInstalled: Parameters<AnswerKeyOffer>[0];
    const answerKeyOffer: AnswerKeyOffer = (answer) => {
      onInstalled = answer;
    };
    const chain = await listBastions(target, options);
    const { client, release } = await bastions.connect({ ...target, answerKeyOffer, excludedKey }, chain);
    reportState(name, 'connected', `${target.user}@${target.hostname}`);
    client.once('close', () => onEnd?.(name));
    const transport = new SshTransport(wrapClient(client), target, { prompter, sudoPassword, onClose: release });
    onInstalled?.(await installLoginKey(transport, target, options));
    return transport;
  };

  /**
   * Logs in with ssh2, and else with the ssh program. If the user has a key that only the ssh program can use, password prompts are held back until
   * that program has failed too.
   */
  const openWithFallback = async ({ name, address, ssh }: ConnectHost, target: SshTarget): Promise<SshTransport> => {
    const login: ProgramLogin = {
      target,
      prompter,
      signal,
      environment: options.environment,
      ownKnownHosts: options.ownKnownHosts,
      query: { alias: ssh.host ?? address, user: ssh.user, port: ssh.port },
      identityFile: ssh.identityFile,
      jump: ssh.jump,
      acceptNewHostKeys: options.acceptNewHostKeys,
      onWait: (reason) => session.onWait(name, reason),
    };
    let hasSshOnlyKey: Promise<boolean> | undefined;
    const prompts = {
      areHeldBack: false,
      hasSshOnlyKey: () => {
        hasSshOnlyKey ??= session.identities.hasSshOnlyKey(target).then((has) => has || needsSshProgram(login));
        return hasSshOnlyKey;
      },
    };
    try {
      return await openWithSsh2(name, { ...target, prompts });
    } catch (thrown) {
      const refusal = asWizardError(thrown);
      const usesKeysOnly = refusal.code === 'authentication';
      if (!(usesKeysOnly ? await prompts.hasSshOnlyKey() : lacksAlgorithm(refusal))) throw refusal;
      try {
        const knownHosts = await session.hostKeys.formatCurrent(target);
        const connection = await loginWithSsh(login, { knownHosts, usesKeysOnly });
        reportState(name, 'connected', `${target.user}@${target.hostname}`);
        connection.onClose(() => onEnd?.(name));
        return new SshTransport(connection, target, { prompter, sudoPassword, onClose: async () => undefined });
      } catch (failure) {
        if (failure instanceof WizardError) throw failure;
        const reason = t`ssh reports: ${(failure as Error).message}`;
        // The ssh program failed too. If password prompts were skipped, ssh2 tries again, now with them.
        if (!prompts.areHeldBack) throw withReason(refusal, reason);
        return await openWithSsh2(name, target).catch((secondError: unknown) => {
          throw withReason(asWizardError(secondError), reason);
        });
      }
    }
  };

  return async (host, resolving) => {
    const { name, address, ssh } = host;
    try {
      const target = await admit(host, await (resolving ?? resolveTarget(name, address, ssh, options)), options);
      reportState(name, 'connecting', `${target.user}@${target.hostname}`);
      // A login to the user's own account on this computer needs no SSH.
      if (!isOwnLogin(target, options)) return await openWithFallback(host, target);
      // The address is this computer's. If another machine's host key is recorded for it, the member is that other
      // machine.
      const foreignKeyRemovals = await session.hostKeys.listForeignKeyRemovals(target);
      if (foreignKeyRemovals.length > 0)
        return await openWithFallback(host, target).catch(explainOwnAddress(target, foreignKeyRemovals));
      reportState(name, 'connected', t`this computer`);
      return new SshTransport(createLocalConnection(), target, {
        prompter,
        sudoPassword,
        onClose: async () => {},
        isThisComputer: true,
      });
    } catch (thrown) {
      const error = asWizardError(thrown);
      reportState(name, 'failed', error.message);
      throw error;
    }
  };
}

/** @returns the target, which checks again before each password @throws WizardError `host-withheld` */
async function admit(host: ConnectHost, target: SshTarget, options: ConnectOptions): Promise<SshTarget> {
  const check = async () => await assertNotWithheld(host, target, await options.listWithheld(), options);
  await check();
  const beforePassword = async () => {
    await options.gate?.wait(host, (member) => visit(member, options));
    await check();
  };
  return { ...target, beforePassword };
}

/**
 * Replaces the advice of a failed connection to this computer's own address. The usual advice, to start sshd or to
 * trust the new key, would turn this computer into the member.
 */
const explainOwnAddress =
  ({ host, hostname }: SshTarget, foreignKeyRemovals: readonly string[]) =>
  (thrown: unknown): never => {
    const error = asWizardError(thrown);
    if (error.code !== 'connect' && error.code !== 'host-key-changed') throw error;
    throw new WizardError(error.code, error.message, {
      ...error,
      why: t`This computer has the address ${hostname}, but the host key recorded for it belongs to another machine.`,
      next: [
        t`Connect to the cluster’s network. If this computer really is ${host}, remove the old key:`,
        ...foreignKeyRemovals,
      ],
    });
  };

const withReason = (error: WizardError, more: string): WizardError =>
  new WizardError(error.code, error.message, { ...error, why: [error.why, more].filter(Boolean).join(' ') });
