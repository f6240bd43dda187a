/**
 * Rules for all scripts that run on hosts, mostly as root. Besides the .sh files, every string in the source counts as a script, so
 * a short one is covered, too. What the rules prevent is tried in foreign-accounts.system.test.ts.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseSync, Visitor } from 'oxc-parser';
import { expect, it } from 'vitest';
import { root, sources } from '../sources.ts';

/** Commands that are only shown to the user, or run on the user's computer. */
const NOT_FOR_HOSTS =
  /^(components\/|src\/(doctor\/(?!gather\/)|sandbox\/|state\/|commands\/completion\/|hosts\/local\.ts))/;

/** The strings of a file without its messages. An inserted constant appears as `<NAME>`. */
function listScripts(path: string, text: string): string[] {
  const found: string[] = [];
  const messages = new Set<number>();
  new Visitor({
    TaggedTemplateExpression({ tag, quasi }) {
      if (tag.type === 'Identifier' && tag.name === 't') messages.add(quasi.start);
    },
    Literal({ value }) {
      if (typeof value === 'string') found.push(value);
    },
    TemplateLiteral({ start, quasis, expressions }) {
      const names = expressions.map((each) => `<${each.type === 'Identifier' ? each.name : 'value'}>`);
      if (!messages.has(start)) found.push(quasis.map(({ value }, at) => value.cooked + (names[at] ?? '')).join(''));
    },
  }).visit(parseSync(path, text).program);
  return found;
}

const FILES = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.sh'))
  .map((name) => ({ path: join('src', name), script: readFileSync(join(root, 'src', name), 'utf8') }));

const SCRIPTS = [
  ...FILES,
  ...sources.flatMap(({ path, text }) => listScripts(path, text).map((script) => ({ path, script }))),
]
  .filter(({ path }) => !NOT_FOR_HOSTS.test(path))
  .map(({ path, script }) => ({ path, script: script.replace(/^\s*##?(?: .*)?$/gm, '') }));

interface Rule {
  name: string;
  /** Returns the parts of a script that break the rule. */
  find(script: string): string[];
  bad: string[];
  good: string[];
  /** A file once for each justified match. */
  exceptions?: string[];
}

const lines = (isBad: (line: string) => boolean) => (script: string) => script.split('\n').filter(isBad);
const ECHO = /\becho(?: +(?:'[^']*'|"[^"]*"|[^\s;&|)>'"])+)+/g;

const RULES: Rule[] = [
  {
    name: 'evaluate no text',
    find: lines((line) => /\beval (?!"\$\(etcd-wizard )/.test(line)),
    bad: ['for kind; do eval "say=\\$say_$kind"; done'],
    good: ['eval "$(etcd-wizard completion bash)"'],
    // The loader of our own scripts.
    exceptions: ['src/hosts/scripts/boot.sh'],
  },
  {
    // dash's echo turns \n into a line break.
    name: 'print variables with printf, not echo',
    find: lines((line) =>
      (line.match(ECHO) ?? []).some((call) => /[$`]/.test(call.replace(/("[^"]*")|'[^']*'/g, '$1'))),
    ),
    bad: ['echo "$said"', 'x=$(echo a $b)', `echo "it's $1'"`, 'echo `id`'],
    good: ['[ "$a" ] && echo yes || echo \'no $\'; sleep "$b"'],
  },
  {
    name: 'take no PATH from variables',
    find: lines((line) => /(?<![\w"])PATH=\S*\$/.test(line)),
    bad: ['PATH=$programs:$PATH', 'export PATH="/opt:$PATH"'],
    good: ['PATH=/usr/bin:/bin', 'env -i "PATH=$PATH" etcd'],
    exceptions: [
      // `locate` runs nothing.
      'src/hosts/scripts/locate.sh',
      // Finds restic on the user's computer.
      'src/features/snapshots/copies/read.ts',
    ],
  },
  {
    // Transports set it for the scripts that they run. Cron's starters of one command get cron's PATH.
    name: 'set a fixed PATH if they are installed',
    find: (script) =>
      script.startsWith('#!/bin/sh') && script.split('\n').length > 5 && !/^([<@]FIXED_PATH[>@]|PATH=\/)/m.test(script)
        ? ['no PATH']
        : [],
    bad: ['#!/bin/sh\na\nb\nc\nd\ne'],
    good: ['#!/bin/sh\n<FIXED_PATH>\nb\nc\nd\ne'],
    // They run on the user's computer, as that user, whose PATH has their programs.
    exceptions: ['src/hosts/askpass.sh', 'src/features/certs/auto-renewal/start-timer.sh'],
  },
  {
    name: 'stage files only in a folder of root’s own',
    find: (script) => [
      ...lines((line) => /(>|\b(cd|cp|mv|mkdir|tee|touch) .*|=)"?((\/var)?\/tmp\/|\$\{?TMPDIR)/.test(line))(script),
      ...lines((line) => /\bmktemp\b(?! -d(\)| "?(\$\{\w+:-)?\/run\/))/.test(line))(script),
      // A temporary name in any other folder needs `enter` and `fresh`.
      ...(/[./]\$\$/.test(script) && !/<ENTER>|\/enter\.sh$/m.test(script) ? ['a temporary name without ENTER'] : []),
    ],
    bad: ['cat >/tmp/key', 'mktemp -d "$folder/x.XXXXXX"', 'stage=$folder/.new.$$'],
    good: ['work=$(mktemp -d)', 'work=$(mktemp -d /run/x.XXXXXX)', '<ENTER>enter "$1"; fresh .new.$$'],
    // Copies are staged in the private folder of their secrets; archives below /usr/local, which is on root's PATH anyway.
    exceptions: [
      'src/features/snapshots/copies/copies.sh',
      'src/engine/apply/archive-send.sh',
      'src/engine/apply/archive-switch.sh',
    ],
  },
  {
    // An opened file cannot be exchanged for a link. Commands for the user have sudo.
    name: 'change no owner through links',
    find: lines((line) => /(?<!sudo )\bchown (?!-h)/.test(line) && !/\/proc\/self\/fd\/\d/.test(line)),
    bad: ['chown -R etcd:etcd "$data"'],
    good: ['chown -hR etcd "$data"', 'chown etcd /proc/self/fd/3'],
  },
  {
    // `stat` prints names raw: with a line break in it a name gets into the next field.
    name: 'let stat print only names that they have checked',
    find: lines((line) => /\bstat\b.*%[nN]/.test(line)),
    bad: ["stat -c '%d %n' x"],
    good: ["stat -c '%d' x"],
    // Mount points without tabs and line breaks, and files as they were asked for.
    exceptions: [
      'src/hosts/scripts/sd-cards.sh',
      'src/hosts/scripts/facts-disks.sh',
      'src/hosts/scripts/facts-report.sh',
      'src/runner/check-timers.ts',
    ],
  },
];

it.each(RULES)('scripts for hosts $name', ({ find, bad, good, exceptions = [] }) => {
  expect([...bad, ...good].filter((script) => find(script).length > 0)).toEqual(bad);
  const found = SCRIPTS.flatMap(({ path, script }) => find(script).map((part) => ({ path, part })));
  const shown = found.map(({ path, part }) => `${path}: ${part}`).join('\n');
  expect(found.map(({ path }) => path).sort(), shown).toEqual(exceptions.toSorted());
});
