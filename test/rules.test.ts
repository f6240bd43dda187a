/** Architecture rules, read from the import lines. docs/architecture.md describes the modules. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { KEYS } from '../components/common-keys.ts';
import { importsOf, root, type Source, sources } from './sources.ts';

/** `room/` stands for everything below it, anything else for exactly that file or package (and its parts). */
const matches = (path: string, patterns: readonly string[]): boolean =>
  patterns.some((pattern) =>
    pattern.endsWith('/') ? path.startsWith(pattern) : path === pattern || path.startsWith(`${pattern}/`),
  );

/** Each module imports only itself and those before it. */
const MODULES = [
  'src/base/',
  'src/profile/',
  'src/pki/',
  'src/etcd/',
  'src/terminal/',
  'src/hosts/',
  'src/etcd-client/',
  'src/runtimes/',
  'src/plan/',
  'src/state/',
  'src/ca/',
  'src/health/',
  'src/doctor/',
  'src/engine/',
  'src/sandbox/',
  'src/wizard/',
  'components/',
  'src/frontends/',
  'src/runner/',
  'src/features/',
  'src/commands/',
  'src/cli.ts',
  'src/main.ts',
];

/** Packages and modules of Node that only the rooms named here may load. */
const ONLY: [target: string[], modules: string[]][] = [
  [['ssh2'], ['src/hosts/']],
  [['tar-stream'], ['src/hosts/', 'src/engine/archive/']],
  [['age-encryption'], ['src/features/snapshots/kit/age.ts']],
  [['node-forge'], ['src/pki/']],
  [['conf'], ['src/profile/store.ts']],
  [['@inquirer/prompts'], ['src/frontends/']],
  [['@bufbuild/protobuf'], ['src/etcd/protobuf.ts']],
  [['ink'], ['src/terminal/ink.ts']],
  [['react'], ['src/terminal/', 'src/frontends/ink/', 'components/']],
  [['commander'], ['src/runner/cli-command.ts', 'src/commands/']],
];

/** Modules whose functions depend on their arguments alone: no hosts, no files, no clock, no screen. */
const PURE = [
  'src/wizard/',
  'src/plan/',
  'src/runtimes/',
  'src/etcd/',
  'src/doctor/route/',
  'src/features/certs/render/',
  'src/features/handoff/render/',
  'src/profile/consumers.ts',
  'src/profile/handoffs.ts',
  ...['ca-response', 'match', 'readme'].map((part) => `src/state/requests/${part}.ts`),
  'src/state/describe-host.ts',
  'src/profile/names.ts',
  'src/profile/schema.ts',
  'src/profile/notify-services.ts',
  'src/health/contact.ts',
  'src/health/evaluate.ts',
  'src/health/peer-links.ts',
  'src/health/warnings.ts',
  'src/health/status.ts',
  'src/pki/expiry.ts',
  'src/health/types.ts',
  'src/doctor/',
  'src/base/certificate-name.ts',
  'src/base/changed-host-keys.ts',
  ...['clean', 'clocks', 'format'].map((part) => `src/base/${part}.ts`),
  // The language is chosen once, before anything else runs.
  'src/base/language.ts',
  ...['group', 'limits', 'nested', 'outcomes'].map((part) => `src/base/${part}.ts`),
  // Reads how the program was started, which never changes.
  'src/base/program-name.ts',
  'src/base/quote.ts',
  'src/base/shell-words.ts',
  'src/base/time.ts',
  ...['evaluate', 'format', 'login-steps', 'parts', 'plan', 'policy', 'types'].map(
    (part) => `src/ca/vault/prepare/${part}.ts`,
  ),
  ...['errors', 'identity', 'path', 'role', 'evaluate-role', 'sign-errors', 'response'].map(
    (part) => `src/ca/vault/${part}.ts`,
  ),
  'src/base/facts.ts',
  'src/terminal/width.ts',
  'src/base/key-notice.ts',
  'src/hosts/service-commands.ts',
  'src/hosts/mount-commands.ts',
  ...['directives', 'openrc', 'run-command', 'static-pod', 'systemd'].map((part) => `src/hosts/discovery/${part}.ts`),
  ...[
    'alerts/plan',
    'certs/host-renewal/plan',
    'certs/renew/operation',
    'members/edit',
    'members/plan',
    'members/update',
    'replay/next-steps',
    'replay/repair',
    'snapshots/copies/plan',
    'snapshots/keys/kubernetes',
    'snapshots/keys/plan',
    'snapshots/restore/plan',
    'snapshots/schedule/plan',
    'uninstall/plan',
    'upgrade/edit',
  ].map((part) => `src/features/${part}.ts`),
];
const IMPURE_TARGETS = [
  'src/hosts/',
  'src/etcd-client/',
  'src/frontends/',
  'src/terminal/',
  'src/profile/store.ts',
  'src/state/',
  'src/engine/',
  'components/',
  'ink',
  'react',
  'ssh2',
];
const IMPURE_MODULES = [
  'node:fs',
  'node:child_process',
  'node:tls',
  'node:http',
  'node:https',
  'node:os',
  'node:dgram',
  'node:dns',
  'node:process',
  'node:timers',
];

/** Files in a pure module that read hosts or files for it. */
const GATHERERS = ['src/doctor/repair/run/', 'src/doctor/gather/', 'src/wizard/drafts.ts'];

const of = (rooms: readonly string[]): Source[] =>
  sources.filter(({ path }) => matches(path, rooms) && !matches(path, GATHERERS));
const complain = (files: readonly Source[], wrong: (source: Source) => string[]): string[] =>
  files.flatMap((source) => wrong(source).map((what) => `${source.path}: ${what}`));

describe('who may import whom', () => {
  it('sees the sources and their imports', () => {
    expect(sources.length).toBeGreaterThan(20);
    expect(
      importsOf(
        'src/a/b.ts',
        "import type { A } from '../x.ts';\nimport { type B, c } from './y.ts';\nimport { type D } from 'z';\nconst e = await import('ssh2');",
      ),
    ).toEqual([
      { target: 'src/x.ts', lazy: false, type: true },
      { target: 'src/a/y.ts', lazy: false, type: false },
      { target: 'z', lazy: false, type: true },
      { target: 'ssh2', lazy: true, type: false },
    ]);
  });

  it('keeps the order of the modules, for types too', () => {
    const rank = (path: string): number => MODULES.findIndex((module) => matches(path, [module]));
    expect(complain(sources, ({ path }) => (rank(path) < 0 ? ['belongs to no module'] : []))).toEqual([]);
    expect(
      complain(sources, ({ path, allImports }) =>
        allImports.map(({ target }) => target).filter((target) => rank(target) > rank(path)),
      ),
    ).toEqual([]);
  });

  it.each(ONLY)('%j is loaded by %j alone', (targets, rooms) => {
    const others = sources.filter(({ path }) => !matches(path, rooms));
    expect(
      complain(others, ({ imports }) =>
        imports.map(({ target }) => target).filter((target) => matches(target, targets)),
      ),
    ).toEqual([]);
  });

  it('components know Ink’s adapter, React, each other and pure functions', () => {
    const allowed = [
      'react',
      'es-toolkit',
      'components/',
      'src/terminal/',
      ...PURE,
      'src/base/errors.ts',
      'src/base/objects.ts',
      'src/base/secrets/',
      'src/frontends/interaction.ts',
    ];
    expect(
      complain(of(['components/']), ({ imports }) =>
        imports
          .map(({ target }) => target)
          .filter((target) => matches(target, GATHERERS) || !matches(target, allowed))
          .filter((target) => !/^node:(path|util|assert)/.test(target)),
      ),
    ).toEqual([]);
  });

  it.each(PURE)('%s reaches neither hosts nor files nor the screen', (room) => {
    expect(
      complain(of([room]), ({ imports }) =>
        imports
          .map(({ target }) => target)
          .filter((target) => !matches(target, PURE) || matches(target, GATHERERS))
          .filter((target) => matches(target, [...IMPURE_TARGETS, ...IMPURE_MODULES, ...GATHERERS])),
      ),
    ).toEqual([]);
  });

  it.each(PURE)('%s does not look at the clock or roll dice', (room) => {
    expect(
      complain(
        of([room]),
        ({ text }) =>
          text.match(
            /\bDate\.now\(|\bnew Date\(\)|\bperformance\.now\(|\bMath\.random\(|\brandomUUID\(|\brandomBytes\(|\bset(Timeout|Interval)\(/g,
          ) ?? [],
      ),
    ).toEqual([]);
  });

  it('opens every SSH connection behind the guard against withheld hosts', () => {
    const listUsers = (pattern: RegExp) => sources.filter(({ text }) => pattern.test(text)).map(({ path }) => path);
    // Each step toward a login has one caller, so all of them start in connect.ts.
    expect(listUsers(/\bClient\(/).filter((path) => matches(path, ['src/hosts/']))).toEqual([
      'src/hosts/connection.ts',
    ]);
    expect(listUsers(/(?<!function )\bopenConnection\(/)).toEqual(['src/hosts/bastions.ts']);
    expect(listUsers(/\(\s*'(?:ssh|scp|sftp)',/).sort()).toEqual([
      'src/hosts/ssh-config.ts',
      'src/hosts/ssh-program.ts',
    ]);
    const entries = /new (?:BastionPool|SshTransport)\(|(?<!function )\bloginWithSsh\(/;
    expect(listUsers(entries)).toEqual(['src/hosts/connect.ts']);
    expect(listUsers(/await assertNotWithheld\(/)).toEqual(['src/hosts/connect.ts']);
    // The compiler requires the list, and no caller may replace it with a shorter one.
    expect(listUsers(/\blistWithheld\s*[:,}=]|\blistWithheld\(\) \{/)).toEqual(['src/runner/connect-options.ts']);
  });

  it('JSON is printed by the one function that escapes it', () => {
    expect(complain(sources, ({ text }) => text.match(/\b(out|err|write)\([^;]*?JSON\.stringify\(/g) ?? [])).toEqual(
      [],
    );
  });

  it('nothing heavy is loaded to parse the command line or to draw the first frame', () => {
    const heavy = ['ssh2', 'node-forge', 'zod', '@inquirer/prompts', 'conf', 'yaml', 'tar-stream', 'diff'];
    const reached = new Map<string, string>();
    const visit = (path: string, way: string): void => {
      if (reached.has(path)) return;
      reached.set(path, way);
      const source = sources.find((each) => each.path === path);
      for (const { target, lazy } of source?.imports ?? []) if (!lazy) visit(target, `${way} → ${target}`);
    };
    for (const entry of ['src/main.ts', 'src/frontends/ink/open.ts', 'components/app.tsx']) {
      if (existsSync(join(root, entry))) visit(entry, entry);
    }
    expect([...reached].filter(([path]) => matches(path, heavy)).map(([, way]) => way)).toEqual([]);
  });

  it('takes zod as a namespace, without which each start loads its messages in fifty languages', () => {
    expect(sources.filter(({ text }) => /\{[^}]*\bz\b[^}]*\} from 'zod'/.test(text)).map(({ path }) => path)).toEqual(
      [],
    );
  });

  it('only cli.ts and main.ts know the arguments and end the process', () => {
    const others = sources.filter(({ path }) => !['src/cli.ts', 'src/main.ts'].includes(path));
    expect(complain(others, ({ text }) => text.match(/process\.(argv|exit\b|exitCode)/g) ?? [])).toEqual([]);
  });
});

describe('how files are written', () => {
  it('has files of at most 350 lines', () => {
    expect(complain(sources, ({ lines }) => (lines.length - 1 > 350 ? [`${lines.length - 1} lines`] : []))).toEqual([]);
  });

  it('replaces modules only in system tests, because quick tests share their modules', () => {
    const mocking = /\bvi\.(do)?[mM]ock\('/;
    const quick = readdirSync(join(root, 'test'), { recursive: true, encoding: 'utf8' }).filter(
      (path) => /\.test\.tsx?$/.test(path) && !/^lab\/|\.system\./.test(path),
    );
    expect(quick.length).toBeGreaterThan(100);
    expect(quick.filter((path) => mocking.test(readFileSync(join(root, 'test', path), 'utf8')))).toEqual([]);
  });

  it('says why wherever a TLS peer is not verified by the library', () => {
    // The comment stands above the line or above the call that the line is an option of.
    const explained = (lines: string[], index: number): boolean =>
      lines.slice(Math.max(0, index - 6), index).some((line) => /^\s*(\/\/|\*)/.test(line));
    const unexplained = ({ lines }: Source): string[] =>
      lines.flatMap((line, index) =>
        /rejectUnauthorized:\s*false/.test(line) && !explained(lines, index) ? [`line ${index + 1}`] : [],
      );
    expect(complain(sources, unexplained)).toEqual([]);
  });

  it('judges in one place whether other users may read a file, because Windows has no modes', () => {
    const others = sources.filter(({ path }) => path !== 'src/base/system.ts');
    expect(complain(others, ({ text }) => text.match(/& 0o077\b/g) ?? [])).toEqual([]);
  });

  it('has features ask what the CA can do, not which source it is', () => {
    const features = sources.filter(({ path }) => /^src\/features\/(?!vault\/)/.test(path));
    const find = (pattern: RegExp) => (source: Source) =>
      source.text.replaceAll(/\bt`[^`]*`|\/\*\*.*?\*\//gs, '').match(pattern) ?? [];
    expect(complain(features, find(/\bca\??\.source\b|\bsource [!=]== '(?:self-signed|existing|vault)'/g))).toEqual([]);
    // These show, rewrite or install the settings themselves.
    const handlers = [
      'adopt/build-profile',
      'certs/host-renewal/job',
      'certs/rotate-ca/first-phase',
      'certs/timer',
      'profile/public-files',
      'profile/reach',
      'rescue/rebuild',
    ].map((part) => `src/features/${part}.ts`);
    const others = features.filter(({ path }) => !handlers.includes(path));
    const settings = /\bca(?:\??\.|: \{ )(?:vault|existing)\b|\b(?:vault|existing)\b.*\} = [\w.]*\bca\b/g;
    expect(complain(others, find(settings))).toEqual([]);
  });

  it('silences no checker and leaves nothing for later', () => {
    expect(
      complain(sources, ({ text }) => text.match(/@ts-(ignore|nocheck|expect-error)|\bTODO\b|\bFIXME\b/g) ?? []),
    ).toEqual([]);
  });
});

it('screens and menu entries take the keys of common actions from their table', () => {
  const spelledOut = sources
    .filter(({ path }) => /^components\/|^src\/features\/\w+\/index/.test(path))
    .flatMap(({ path }) => readFileSync(join(root, path), 'utf8').match(/\bkeys?: .*/g) ?? [])
    .filter((line) => Object.values(KEYS).some((key) => line.includes(`'${key}'`)));
  expect(spelledOut).toEqual([]);
});
