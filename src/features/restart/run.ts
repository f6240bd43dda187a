/** `restart`: builds the operation, and keeps track of the hosts that an unfinished reboot has done. */

import type { RestartTarget } from '../../../components/features/members/restart-choices.ts';
import { cleanLine } from '../../base/clean.ts';
import { WizardError } from '../../base/errors.ts';
import { formatCount, formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { quoteAll } from '../../base/quote.ts';
import { readUtf8 } from '../../base/regular-file.ts';
import type { Operation } from '../../engine/options.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { BOOT_ID_FILE, parseBootId } from '../../hosts/boot-id.ts';
import { isReboot } from '../../plan/rounds.ts';
import type { LoadedProfile } from '../../profile/store.ts';
import type { OperationRequest } from '../../runner/run.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { hasSameSubject } from '../../state/operations.ts';
import { planRestart } from './plan.ts';

interface RestartOptions extends RestartTarget {
  /** Seconds. */
  timeout?: number;
}

const DEFAULT_TIMEOUT_SECONDS = 600;

/** An older unfinished reboot starts over: its hosts may have received further updates since. */
const MAX_RESUME_AGE_MS = 24 * 3_600_000;

export async function buildRequest(
  _io: CommandIo,
  profile: LoadedProfile,
  reference: string,
  options: RestartOptions,
): Promise<OperationRequest> {
  assertValid(profile, options);
  const { member, reboot } = options;
  const members = member === undefined ? [] : [member];
  const kind = reboot ? 'reboot' : 'restart';
  const shared = {
    command: quoteAll(['etcd-wizard', 'restart', reference, ...members, ...(reboot ? ['--reboot'] : [])]),
    journal: { kind, members },
    // Other pending work, such as a CA rotation, waits for a later run.
    allowed: { postpones: true },
    // A run for all members also finishes those for single ones.
    async conclude({ state }) {
      if (member === undefined) await state.operations.end((entry) => entry.kind === kind);
      return [];
    },
  } satisfies Operation;
  const bootIds: Record<string, string> = {};
  const onPlanned: OperationRequest['onPlanned'] = ({ facts }) => {
    for (const { host, bootId } of facts) if (bootId !== undefined) bootIds[host] = bootId;
  };
  const operation: Operation = reboot
    ? { ...shared, open: (state) => openReboot(shared, options, state, bootIds) }
    : {
        ...shared,
        // After an interruption, all members are restarted again.
        repeatsAllSteps: true,
        plan: planRestart({ member }),
        headline: ({ actions }) => t`Restarted ${member ?? formatCount(actions.length, 'member')}.`,
      };
  return { profile, profileName: reference, operation, onPlanned };
}

function assertValid({ profile }: LoadedProfile, { member, reboot, timeout }: RestartOptions): void {
  const names = profile.hosts.map(({ name }) => name);
  if (member !== undefined && !names.includes(member))
    throw new WizardError('bad-input', t`${profile.name} has no member ${cleanLine(member)}.`, {
      next: [t`Its members: ${formatList(names)}.`],
    });
  if (timeout !== undefined && !reboot) throw new WizardError('usage', t`--timeout applies only to --reboot.`);
}

/**
 * The journal keeps each host's boot id from before the first reboot. A resumed run compares those with what the hosts
 * report, so it does not matter at which moment the earlier run ended.
 * @param plannedBootIds filled in by the time that the operation begins
 */
async function openReboot(
  shared: Operation & { command: string; journal: { kind: string; members: string[] } },
  { member, timeout = DEFAULT_TIMEOUT_SECONDS }: RestartOptions,
  state: ClusterState,
  plannedBootIds: Readonly<Record<string, string>>,
): Promise<Operation> {
  const subject = { ...shared.journal, decided: {} };
  const earlier = (await state.operations.read()).find((entry) => hasSameSubject(entry, subject));
  const resumed = earlier && Math.abs(Date.now() - earlier.begunAt) < MAX_RESUME_AGE_MS ? earlier : undefined;
  const earlierBootIds = resumed?.decided.bootIds;
  const ownBootId = parseBootId(await readUtf8(BOOT_ID_FILE, MAX_BYTES.settings).catch(() => ''));
  const unchangedHeadline = t`The reboot is finished: no host is left to reboot.`;
  return {
    ...shared,
    plan: planRestart({ member, reboot: { timeoutMs: timeout * 1000, earlierBootIds, ownBootId } }),
    async begin({ now }) {
      if (resumed === undefined) await state.operations.end((entry) => hasSameSubject(entry, subject));
      const decided = { bootIds: { ...plannedBootIds, ...earlierBootIds } };
      await state.operations.begin({
        ...subject,
        decided,
        command: shared.command,
        begunAt: resumed?.begunAt ?? now(),
      });
    },
    headline({ actions }) {
      const hosts = actions.filter(isReboot).map(({ host }) => host);
      return hosts.length > 0 ? t`Rebooted ${formatList(hosts)}.` : unchangedHeadline;
    },
    unchangedHeadline,
  };
}
