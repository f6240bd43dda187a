/** The doctor's guide to a failing client, one question at a time. The screens and the plain menus both show these steps. */
import { t } from '../src/base/language.ts';
import { head } from '../src/doctor/report/sections.ts';
import type { ClientSource, DoctorJob, DoctorReport, DoctorServices, FoundClients } from './doctor-services.ts';

export interface GuideChoice {
  label: string;
  detail: string;
  next(): GuideStep;
}

export interface GuideAction extends GuideChoice {
  key: 'enter' | 'f' | 'r';
  /** Its result takes the place of this report, so going back skips it. */
  replaces?: true;
}

export type GuideStep =
  /** `canFinish`: the user may end it early, and still gets its result. */
  | { kind: 'work'; title: string; canFinish?: true; changes?: true; run(job: DoctorJob): Promise<GuideStep> }
  | { kind: 'choice'; intro: string[]; question: string; choices: GuideChoice[] }
  | {
      kind: 'text';
      question: string;
      why: string;
      initial: string;
      mayBeEmpty?: true;
      isPath?: boolean;
      next(text: string): GuideStep;
    }
  | { kind: 'report'; report: DoctorReport; actions: GuideAction[] }
  /** Leaves the guide for the report on a saved cluster that has a fault of its own, or on the pasted text. */
  | { kind: 'exit'; profile?: string; report: DoctorReport };

/** What is known so far. */
export interface GuideContext {
  profile?: string | undefined;
  /** Where the client runs: user@host. Default: this computer. */
  ssh?: string | undefined;
  /** The report on the error that the user pasted. */
  pasted?: DoctorReport | undefined;
  /** Why the guide asks. */
  intro?: string;
}

export function startGuide(services: DoctorServices, context: GuideContext = {}): GuideStep {
  return {
    kind: 'work',
    title: t`Looking for clients`,
    async run(job) {
      const saved = await services.listClusters();
      // A pasted error that names no saved cluster is probably about another one.
      const isOnly = saved.length === 1 && context.pasted === undefined && context.ssh === undefined;
      const known = { ...context, profile: context.profile ?? (isOnly ? saved[0] : undefined) };
      return askProgram(services, known, await services.findClients(known, job), saved);
    },
  };
}

/** @returns undefined if the report is the answer: the text settles the cause, or is not about a client */
export function followPaste(services: DoctorServices, pasted: DoctorReport): GuideStep | undefined {
  const { isAboutClient, findings, inspectable } = pasted;
  if (!isAboutClient || findings.some(({ certainty }) => certainty !== 'possible')) return undefined;
  const intro = t`This text alone does not show the cause. Let’s test your client.`;
  if (inspectable === undefined || !('profile' in inspectable)) return startGuide(services, { pasted, intro });
  const { profile } = inspectable;
  return {
    kind: 'work',
    title: t`Checking ${profile} first`,
    async run({ interaction, emit, signal }) {
      const report = await services.diagnose({ profile }, interaction, emit, signal);
      if (report.findings.length > 0 && !report.isAboutClient) return { kind: 'exit', profile, report };
      const intro = t`This text alone does not show the cause. ${profile} itself is fine, so let’s test your client.`;
      return startGuide(services, { pasted, profile, intro });
    },
  };
}

function askProgram(services: DoctorServices, context: GuideContext, found: FoundClients, saved: string[]): GuideStep {
  const { profile, ssh, pasted, intro } = context;
  const program = pasted?.program;
  const isNamed = ({ id }: { id: string }) => id === program?.id;
  const listed = (clients: FoundClients['clients']): GuideChoice[] =>
    clients.map(({ name, detail, source }) => ({
      label: source.ssh === undefined ? name : t`${name} on ${source.ssh.name}`,
      detail,
      next: () => testClient(services, context, source),
    }));
  const named = found.clients.filter(isNamed);
  const settings = pasted?.settings;
  const choices: (GuideChoice | false)[] = [
    ...listed(named),
    settings !== undefined && {
      label: t`Pasted settings`,
      detail: ssh === undefined ? t`test them from this computer` : t`test them from ${ssh}`,
      next: () => testClient(services, context, { text: settings, ssh }),
    },
    program !== undefined &&
      (settings === undefined || ssh === undefined) &&
      named.length === 0 && {
        label: program.name,
        detail: ssh === undefined ? t`named in the error; enter its host` : t`named in the error; enter its settings`,
        next: () => (ssh === undefined ? askHost(services, context, program) : askFile(services, context, program)),
      },
    ...listed(found.clients.filter((each) => !isNamed(each))),
    ...(profile === undefined && ssh === undefined ? saved : []).map((name) => ({
      label: t`A client of ${name}`,
      detail: t`search that cluster’s hosts`,
      next: () => startGuide(services, { pasted, profile: name }),
    })),
    {
      label: t`Another client`,
      detail: t`enter its config file or command line`,
      next: () => askFile(services, context),
    },
    { label: t`On another host`, detail: t`search it for clients over SSH`, next: () => askHost(services, context) },
    {
      label: t`I don’t know`,
      detail: t`run it now while etcd’s logs are watched`,
      next: () => chooseWatch(services, context, saved),
    },
    pasted !== undefined && {
      label: t`Skip the test`,
      detail: t`show the possible causes`,
      next: () => ({ kind: 'exit', report: pasted }),
    },
  ];
  const nothing = ssh !== undefined && found.clients.length === 0 && found.gaps.length === 0;
  return {
    kind: 'choice',
    intro: [
      ...(intro === undefined ? [] : [intro]),
      ...found.gaps,
      ...(nothing ? [t`No known client was found on ${ssh}.`] : []),
    ],
    question: ssh === undefined ? t`Which client reports the error?` : t`Which client on ${ssh} reports the error?`,
    choices: choices.filter((each) => each !== false),
  };
}

type Program = DoctorReport['program'];

function askHost(services: DoctorServices, context: GuideContext, program?: Program, initial = ''): GuideStep {
  const { profile, pasted } = context;
  return {
    kind: 'text',
    question: program === undefined ? t`Which host does the client run on?` : t`Where does ${program.name} run?`,
    why: t`Type its SSH login, such as pi@db1, or leave blank for this computer. Nothing will be changed.`,
    initial,
    mayBeEmpty: true,
    next: (ssh) =>
      ssh === '' ? askFile(services, { profile, pasted }, program) : startGuide(services, { profile, pasted, ssh }),
  };
}

function askFile(services: DoctorServices, context: GuideContext, program?: Program): GuideStep {
  const { ssh } = context;
  return {
    kind: 'text',
    question: t`Where are its etcd settings?`,
    isPath: ssh === undefined,
    why:
      ssh === undefined
        ? t`Type the path to its config file on this computer, or paste its command line or configuration.`
        : t`Type the path to its config file on ${ssh}, or paste its command line or configuration.`,
    initial: program?.path ?? '',
    next: (text) => testClient(services, context, isPath(text) ? { file: text, ssh } : { text, ssh }),
  };
}

/** Only a path that starts like one may have spaces. None has flags, URLs or settings. */
const isPath = (text: string): boolean => /^(?:\S+$|[/~.]|[A-Z]:\\)/.test(text) && !/\n|=|:\/\/|: |\s-/.test(text);

/** Files were installed for this fault, and the user has yet to change the client's settings. */
interface Pending {
  fault: string;
  report: DoctorReport;
}

function testClient(
  services: DoctorServices,
  context: GuideContext,
  source: ClientSource,
  pending?: Pending,
): GuideStep {
  const checkAgain = (left?: Pending): GuideAction => ({
    key: 'r',
    label: t`Check again`,
    detail: t`after making the change`,
    replaces: true,
    next: () => {
      const same = testClient(services, context, source, left);
      return source.text === undefined ? same : askAgain(services, context, source, same);
    },
  });
  const showPending = (left: Pending, report = left.report): GuideStep => ({
    kind: 'report',
    report,
    actions: [checkAgain(left)],
  });
  return {
    kind: 'work',
    title: t`Testing the client`,
    async run(job) {
      const { report, profile, install } = await services.testClient({ ...source, profile: context.profile }, job);
      const fault = report.findings[0]?.title;
      // The report's own fix would name other files than the installed ones.
      if (pending !== undefined && fault === pending.fault) {
        const summary = [head('bad', t`Not fixed yet: ${fault}`), ...pending.report.summary.slice(1)];
        return showPending(pending, { ...pending.report, summary, details: summary });
      }
      const fix = async (later: DoctorJob): Promise<GuideStep> => {
        const left = await install?.(later);
        return left === undefined ? result : showPending({ fault: fault ?? '', report: left });
      };
      const actions: (GuideAction | false)[] = [
        install !== undefined && {
          key: 'f',
          label: t`Install the correct files`,
          detail: t`shows the plan first`,
          replaces: true,
          next: () => ({ kind: 'work', title: t`Installing the files`, changes: true, run: fix }),
        },
        fault === undefined && {
          key: 'enter',
          label: t`Still failing`,
          detail: t`run it now while etcd’s logs are watched`,
          next: () => ({
            kind: 'work',
            title: t`Watching etcd’s logs`,
            run: async () => chooseWatch(services, { ...context, profile }, await services.listClusters()),
          }),
        },
        checkAgain(),
      ];
      const result: GuideStep = { kind: 'report', report, actions: actions.filter((each) => each !== false) };
      return result;
    },
  };
}

/** Pasted settings do not follow the user's change. */
const askAgain = (
  services: DoctorServices,
  context: GuideContext,
  { ssh }: ClientSource,
  same: GuideStep,
): GuideStep => ({
  kind: 'text',
  question: t`Have its settings changed?`,
  why: t`Paste the new command line or configuration, or leave blank to retest the current one.`,
  initial: '',
  mayBeEmpty: true,
  next: (text) => (text === '' ? same : testClient(services, context, { text, ssh })),
});

function chooseWatch(services: DoctorServices, context: GuideContext, saved: readonly string[]): GuideStep {
  if (context.profile !== undefined) return watch(services, context, { profile: context.profile });
  const askMembers: GuideStep = {
    kind: 'text',
    question: t`Which hosts does etcd run on?`,
    why: t`Type their SSH logins, such as pi@10.0.11.1 pi@10.0.21.1. This only reads their logs.`,
    initial: '',
    next: (ssh) => watch(services, context, { ssh }),
  };
  if (saved.length === 0) return askMembers;
  const choices = saved.map((profile) => ({
    label: profile,
    detail: t`saved cluster`,
    next: () => watch(services, { ...context, profile }, { profile }),
  }));
  return {
    kind: 'choice',
    intro: [],
    question: t`Which cluster does it connect to?`,
    choices: [...choices, { label: t`Another cluster`, detail: t`enter its hosts`, next: () => askMembers }],
  };
}

function watch(
  services: DoctorServices,
  { profile, pasted }: GuideContext,
  cluster: { profile: string } | { ssh: string },
): GuideStep {
  const step: GuideStep = {
    kind: 'work',
    title: t`Watching etcd’s logs`,
    canFinish: true,
    async run(job) {
      const { report, login } = await services.watch(cluster, job);
      const actions: GuideAction[] = [
        {
          key: 'enter',
          label: t`Test its settings`,
          detail: t`finds the exact cause`,
          next: () => askHost(services, { profile, pasted }, pasted?.program, login),
        },
        { key: 'r', label: t`Watch again`, detail: t`and rerun the client`, replaces: true, next: () => step },
      ];
      return { kind: 'report', report, actions };
    },
  };
  return step;
}
