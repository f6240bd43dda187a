/** Explains errors of SSH connections, with the next command to type. */

import { cleanLine } from '../base/clean.ts';
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { quoteAll } from '../base/quote.ts';
import { formatLookup, listMissingPermissions } from '../base/system.ts';
import { toDialError } from './dial.ts';
import { formatEndpoint, formatSshCommand, type SshTarget } from './ssh-target.ts';

export type ConnectStage = 'dialling' | 'greeting' | 'handshake' | 'login';

/** Explains an error of the socket, of ssh2 or of a dial through a bastion. */
const STAGES: Record<ConnectStage, string> = {
  dialling: t`dialling`,
  greeting: t`greeting`,
  handshake: t`handshake`,
  login: t`login`,
};

export function createConnectError(
  target: SshTarget,
  stage: ConnectStage,
  thrown: Error,
  bastion?: string,
): WizardError {
  const [why, ...next] = explain(target, stage, thrown, bastion);
  return new WizardError(
    'connect',
    t`Cannot connect to ${target.host} (${target.user}@${formatEndpoint(target)}${bastion === undefined ? '' : t` through ${bastion}`}).`,
    {
      host: target.host,
      step: 'connecting',
      why,
      next: [...next, t`See what ssh itself says:`, formatSshCommand(target)],
      cause: thrown,
    },
  );
}

/** Why it failed, and what to do, a line each. */
function explain(
  target: SshTarget,
  stage: ConnectStage,
  thrown: Error,
  bastion: string | undefined,
): [why: string, ...next: string[]] {
  const where = formatEndpoint(target);
  const message = cleanLine(thrown.message);
  const startSshd = t`Start sshd on the host (Debian: "sudo systemctl enable --now ssh"), or correct address and port ${target.port}.`;
  const ping = `ping ${quoteAll([target.hostname])}`;
  switch (toDialError(thrown).reason) {
    case 'refused':
      return [t`${where} refuses: the host is up, but nothing listens on that port.`, startSshd];
    case 'timeout':
      if (stage === 'greeting')
        return [t`${where} accepts the connection but sends nothing: no SSH server, or one that hangs.`, startSshd];
      if (stage !== 'dialling')
        return [
          t`${where} stopped answering during the ${STAGES[stage]}.`,
          t`Check the host’s load and its sshd: journalctl -u ssh`,
        ];
      return [
        t`${where} does not answer: the host is off, the address is wrong, or a firewall drops the packets.`,
        ping,
      ];
    case 'unreachable':
      return [
        t`Nothing answers at ${where} (${message}): the host is off or unplugged, the address is wrong, or there is no route to it.`,
        ...listMissingPermissions(),
        ping,
      ];
    case 'unresolved':
      return [
        t`The name ${target.hostname} has no address${bastion === undefined ? t` here` : t` on ${bastion}`}.`,
        t`Correct the name, or give the address in the profile: ssh: { host: ADDRESS }`,
        formatLookup(target.hostname),
      ];
    case 'prohibited':
      return [
        t`${bastion} does not forward connections (AllowTcpForwarding or PermitOpen in its sshd_config).`,
        t`Allow it on ${bastion}: AllowTcpForwarding yes`,
      ];
  }
  if (/^Not allowed at this time/.test(message))
    return [
      t`${where} lets nobody from here in for some minutes, after failed logins from this address (PerSourcePenalties of its sshd).`,
      t`Wait ten minutes, then try again; or restart its sshd at the host’s own console: sudo systemctl restart ssh`,
    ];
  if (/^Exceeded MaxStartups/.test(message))
    return [
      t`At ${where} too many others are logging in (MaxStartups of its sshd).`,
      t`Find out who: journalctl -u ssh`,
    ];
  if (stage !== 'login' && /before handshake/i.test(message))
    return [
      t`${where} closed the connection before greeting: it is no SSH server, or its sshd turns connections away (MaxStartups, hosts.deny, fail2ban).`,
      startSshd,
    ];
  if (stage !== 'login' && /identification string|Invalid packet|Bad packet length|header/i.test(message))
    return [t`What answers at ${where} is not an SSH server (${message}).`, startSshd];
  if (/no matching/i.test(message))
    return [
      t`The host’s sshd and etcd-wizard have no algorithm in common (${message}).`,
      t`Update the host’s SSH server.`,
    ];
  if (/Keepalive timeout|ECONNRESET|EPIPE|closed|No response/i.test(message))
    return [
      t`${where} closed the connection during the ${STAGES[stage]} (${message}).`,
      t`Check its sshd: journalctl -u ssh`,
    ];
  return [t`${message} (during the ${STAGES[stage]}).`];
}

export function createLostError(target: SshTarget, step: string | undefined, detail: string | undefined): WizardError {
  return new WizardError('connect', t`The connection to ${target.host} (${formatEndpoint(target)}) was lost.`, {
    host: target.host,
    step,
    why: t`${explainLoss(detail)}. Whether the command there was completed is unknown.`,
    next: [t`See whether the host can be reached:`, formatSshCommand(target)],
  });
}

function explainLoss(detail: string | undefined): string {
  if (detail === undefined || /ECONNRESET|EPIPE/.test(detail)) return t`The host closed it`;
  // ssh2's message after three unanswered keepalive messages.
  return /keepalive/i.test(detail) ? t`The host has stopped answering` : cleanLine(detail);
}
