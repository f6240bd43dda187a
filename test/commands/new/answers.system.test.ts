/** `new` with answers beforehand, in a terminal. */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { BuiltHome } from '../../support/home.ts';
import { hasTerminal, playIn } from '../../support/terminal.ts';

const home = new BuiltHome();
const at = (name: string) => join(home.path, name);

describe.skipIf(!hasTerminal)('new with preset answers in a terminal', () => {
  const draft = async () =>
    JSON.parse(await readFile(at('.local/state/etcd-wizard/wizard-draft.json'), 'utf8')) as { current: string };
  beforeAll(async () => {
    await writeFile(at('open.yaml'), 'name: shed\ninstall: package\n');
    // The wizard tries to connect to the hosts that are typed: a closed port answers for all of them.
    await mkdir(at('.ssh'));
    await writeFile(at('.ssh/config'), 'Host *\n  HostName 127.0.0.9\n  Port 1\n');
  });

  it('asks only the open questions in plain text, then shows the review, and keeps the draft', async () => {
    const { log, code } = await playIn(
      home,
      'dumb',
      'new --answers open.yaml',
      [/host 1> /, ['10.0.31.1', 'Enter']],
      [/host 2> /, ['Enter']],
      [/pi1 is not responding[\s\S]*Number/, ['3', 'Enter']],
      [/Enter to accept/, ['q', 'Enter']],
    );
    expect(code).toBe('0');
    expect(log).not.toContain('What should the cluster be called?');
    expect(await draft()).toMatchObject({ answers: { name: 'shed', install: 'package' }, current: 'review' });
  });

  it('asks only the open questions on screens, and reports that it replaces an older draft', async () => {
    const { log, code } = await playIn(
      home,
      'xterm-256color',
      'new --answers open.yaml --name barn',
      [/Which hosts will run etcd/, ['10.0.41.1', 'Enter']],
      [/cannot connect/, ['Enter']],
      [/pi1 is not responding/, ['Up', 'Enter']],
      [/❯ Show the plan/, ['C-c']],
    );
    expect(code).toBe('130');
    expect(log).toContain('replace your unfinished setup');
    expect(log).not.toContain('What should the cluster be called?');
    expect(await draft()).toMatchObject({ answers: { name: 'barn', install: 'package' }, current: 'review' });
  });

  it('opens with the settings when every question is answered', async () => {
    const { log } = await playIn(
      home,
      'xterm-256color',
      `new --hosts pi@10.0.11.1,pi@10.0.21.1,pi@10.0.31.1 --name loft`,
      [/❯ Show the plan/, ['C-c']],
    );
    expect(log).not.toContain('Which hosts will run etcd');
  });
});
