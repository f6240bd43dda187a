/** `try --fault` before anything is started. After a change: npx vitest run test/commands/try/fault.test.ts -u */
import { expect, it, vi } from 'vitest';
import { pretendPlatform } from '../../setup/platform.ts';
import { Home } from '../../support/home.ts';

const home = new Home();

/** As on Linux. @param user 0: root */
async function show(args: string, user = 1000): Promise<string> {
  const { getuid } = process;
  pretendPlatform('linux');
  vi.spyOn(process, 'getuid').mockReturnValue(user);
  try {
    const { code, stdout, stderr } = await home.run(args.split(' '));
    return `$ etcd-wizard ${args}\n${stdout}${stderr}exit ${code}\n`;
  } finally {
    process.getuid = getuid;
  }
}

it('lists the faults with what keeps one from being made, and refuses what it cannot do', async () => {
  const list = await show('try --fault list');
  const asRoot = (await show('try --fault list', 0)).split('\n').filter((line) => !list.split('\n').includes(line));
  const json = await show('--json try --fault list', 0);
  const shown = [
    list,
    `as root:\n${asRoot.join('\n')}\n`,
    `${json.slice(0, json.indexOf('}') + 1)}…\n`,
    await show('try --fault wrong-ca-file'),
    await show('try --fault nothing-like-it --json'),
    await show('try --fault wrong-ca --members 5'),
  ];
  await expect(shown.join('\n')).toMatchFileSnapshot('fault.txt');
});
