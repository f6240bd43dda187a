/** The restore that a rescue runs: on fewer hosts, and with a new CA if the old one can sign nothing. */

import { t } from '../../base/language.ts';
import type { Operation } from '../../engine/options.ts';
import { formatLogin } from '../../hosts/service-commands.ts';
import type { RunContext } from '../../plan/interaction.ts';
import type { Plan } from '../../plan/types.ts';
import { hasOwnAuthority } from '../../profile/authority.ts';
import { followMembers } from '../../profile/consumers.ts';
import { readProfile } from '../../profile/read.ts';
import { writeProfile } from '../../profile/rewrite.ts';
import type { ProfileFile } from '../../profile/schema.ts';
import { ProfileStore } from '../../profile/store.ts';
import type { ConvergeRequest } from '../../runner/converge.ts';
import { createOwnFileError } from '../../runner/profile-edit.ts';
import type { Converge } from '../../runner/run.ts';
import { askNewCa } from '../certs/new-ca.ts';
import { preparePhase } from '../certs/rotate-ca/run.ts';
import { createRestore, type RestoreRequest } from '../snapshots/restore/operation.ts';
import { createToken, prepareRestore } from '../snapshots/restore/run.ts';
import { formatCommand } from './command-line.ts';
import type { Rescue } from './context.ts';
import type { Interrupted } from './interrupted.ts';
import { readLeftOut } from './left-out.ts';
import { describeLosses } from './losses.ts';
import type { Salvage } from './salvage.ts';

export interface Rebuild {
  salvage: Salvage;
  interrupted: Interrupted | undefined;
  /** Runs once the plan is accepted, before anything changes. */
  begin?: Operation['begin'];
}

export async function buildRebuild(rescue: Rescue, rebuild: Rebuild, converge: Converge): Promise<ConvergeRequest> {
  const { io, loaded, reference, options, state, run } = rescue;
  const { gone } = rebuild.salvage.record;
  if (gone.length > 0 && !loaded.stored)
    throw createOwnFileError(loaded, [t`Import it first, because a rescue removes hosts from the profile.`]);
  const { addressing, name } = loaded.profile;
  const dropHosts = (before: ProfileFile): ProfileFile => {
    const after = followMembers(before, { ...before, hosts: before.hosts.filter((host) => !gone.includes(host.name)) });
    // By default a cluster uses names if all its hosts have one.
    return readProfile(writeProfile(after), '').profile.addressing === addressing ? after : { ...after, addressing };
  };
  const restore = createRestore(await prepareRequest(rescue, rebuild));
  const losses = describeLosses(rebuild.salvage);
  // The survey has already tried the other missing hosts.
  const leftOut = await readLeftOut(rescue, [...(options.without ?? []), ...(rebuild.interrupted?.gone ?? [])]);
  const build = (ca: ProfileFile['ca'], phase?: Operation): ConvergeRequest => {
    const operation: Operation = {
      ...restore,
      owns: (edit) => [restore, phase].some((each) => each?.owns?.(edit)),
      plan: { ...restore.plan, leftOut, check: (cluster) => [losses, restore.plan?.check?.(cluster)] },
      steps: { ...restore.steps, ...phase?.steps },
      async open(opened) {
        await phase?.open?.(opened);
        await restore.open?.(opened);
        return operation;
      },
      async begin(context, transports) {
        await rebuild.begin?.(context, transports);
        if (ca !== loaded.file.ca) await new ProfileStore(io.paths.config).record(loaded, (file) => ({ ...file, ca }));
        await restore.begin?.(context, transports);
      },
    };
    const { profile } = readProfile(writeProfile({ ...dropHosts(loaded.file), ca }), t`${name} with this change`);
    return {
      profile: { ...loaded, profile },
      profileName: reference,
      takeOver: options.takeOver?.filter((host) => !gone.includes(host)) ?? [],
      operation,
      ...(gone.length > 0 && { edit: { apply: dropHosts, when: 'verified' } }),
    };
  };
  const usual = build(loaded.file.ca);
  if (!(await state.cas.rotation())?.atOnce && !(await needsNewCa(usual, converge, run))) return usual;

  const isOwn = hasOwnAuthority(loaded.profile);
  const ca = isOwn ? loaded.file.ca : await askNewCa(io, loaded.file, { caSource: 'self-signed' });
  const phase = await preparePhase(io, reference, { loss: 'lost', ...(!isOwn && { ca }) }, { ...run, access: options });
  return build(ca, phase.operation);
}

async function prepareRequest(rescue: Rescue, { salvage, interrupted }: Rebuild): Promise<RestoreRequest> {
  const { io, loaded, reference, options } = rescue;
  const { profile, file } = loaded;
  const { record } = salvage;
  // The choice of the data has already checked whose it is.
  const prepared = await prepareRestore(io, loaded, reference, { ...options, file: record.file, otherCluster: true });
  const leftOut = profile.hosts
    .filter(({ name }) => record.gone.includes(name))
    .map((host) => {
      const { name, address } = host;
      const entry = file.hosts.find((each) => each.name === name);
      return { name, address, login: formatLogin(host), entry, restored: prepared.point };
    });
  return {
    ...prepared,
    ...(interrupted && { begunAt: interrupted.begunAt }),
    ...(interrupted?.startsOver && { token: createToken(profile) }),
    command: formatCommand(rescue, record.gone),
    rescue: record,
    leftOut,
    formerSize: profile.hosts.length,
    isConfirmed: true,
  };
}

/** The plan stops with these if a certificate is due and nothing can sign it. A CA that only differs from the profile's is not replaced. */
const CANNOT_SIGN = ['ca-key-missing', 'ca-elsewhere', 'ca-expired', 'rotation-cannot-sign'];

async function needsNewCa(request: ConvergeRequest, converge: Converge, run: RunContext): Promise<boolean> {
  let planned: Plan | undefined;
  const emit: RunContext['emit'] = (event) => {
    if (event.type === 'plan') planned = event.plan;
  };
  // The real run reports any other obstacle.
  await converge({ ...request, dryRun: true }, { ...run, emit }).catch(() => undefined);
  return planned?.findings.some(({ id, severity }) => severity === 'stop' && CANNOT_SIGN.includes(id)) ?? false;
}
