/** Tests a client, and collects what decides the next step. */

import type { Mismatch } from '../../../components/features/doctor/services.ts';
import type { MemberEvidence } from '../../doctor/evidence.ts';
import { describeContext } from '../../doctor/report/render-client.ts';
import type { ClientResult } from '../../doctor/route/choose-step.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { formatLogin } from '../../hosts/service-commands.ts';
import { type ClientInspection, type ClientTarget, inspectClient, MemberSettingsError } from './client.ts';
import { formatClientLogin, isHiddenInContainer, isMembersTurn } from './client-command.ts';
import type { InspectOptions } from './inspect.ts';
import { listKnownLogins, listMemberLogins } from './locate-members.ts';

export interface Known {
  /** The error that the user came with. */
  pasted?: string | undefined;
  /** Those that were just checked. */
  members?: readonly MemberEvidence[] | undefined;
  /** Logins to members from the command line. */
  logins?: readonly string[];
}

export interface ClientEnd {
  found: ClientInspection | MemberSettingsError;
  result: ClientResult;
  /** Set if the test is no diagnosis until the user has said how the client runs. */
  mismatch?: Mismatch | undefined;
}

export async function testClient(
  io: CommandIo,
  target: ClientTarget,
  options: InspectOptions,
  { pasted, members = [], logins = [] }: Known,
): Promise<ClientEnd> {
  const found = await inspectClient(io, target, options, pasted).catch((thrown: unknown) => {
    if (thrown instanceof MemberSettingsError) return thrown;
    throw thrown;
  });
  const login = formatClientLogin(target) ?? '';
  const ofSettings: ClientResult = {
    kind: 'client',
    fault: 'own-settings',
    isHiddenInContainer: false,
    profile: target.profile,
    login,
    memberLogins: [],
    allowedLogins: [],
    isHostChecked: members.some((each) => each.login !== undefined && formatLogin(each.login) === login),
  };
  if (found instanceof MemberSettingsError) return { found, result: ofSettings };
  const profile = found.tests.find(({ cluster }) => cluster !== undefined)?.cluster?.name;
  const known = profile === undefined ? listKnownLogins(found, members) : [];
  const result: ClientResult = {
    ...ofSettings,
    fault: isMembersTurn(found) ? 'member' : 'other',
    isHiddenInContainer: isHiddenInContainer(found),
    profile,
    memberLogins: listMemberLogins(found, target),
    allowedLogins: logins.length > 0 ? logins : known,
  };
  return { found, result, mismatch: await findMismatch(found) };
}

async function findMismatch({ diagnosis, tests, target }: ClientInspection): Promise<Mismatch | undefined> {
  const { client, pastedError } = diagnosis;
  const [test] = tests;
  if (pastedError !== 'different' || client === undefined || test === undefined) return undefined;
  const { findAssumedContext } = await import('../../doctor/client/compare-paste.ts');
  return {
    program: client.name,
    context: describeContext(client),
    shell: target.shell,
    tested: { user: test.account.name, folder: test.workingFolder ?? test.folder },
    assumed: findAssumedContext(tests),
  };
}
