/** The commands that make etcd's users those of a profile, each list compared as a whole. */
import { describe, expect, it } from 'vitest';
import { type EtcdUsers, listStepsBack, listUserSteps, type WantedUser } from '../../src/etcd/users.ts';

const NONE: EtcdUsers = { users: {}, roles: {} };
const WANTED: WantedUser[] = [
  { name: 'root' },
  {
    name: 'web app',
    access: [
      { prefix: '/web/', may: 'write' },
      { prefix: '', may: 'read' },
    ],
  },
  { name: 'patroni', access: [{ prefix: '/db/', may: 'write' }], hasPassword: true },
];
const hex = (text: string) => Buffer.from(text).toString('hex');
const PRESENT: EtcdUsers = {
  users: {
    root: ['etcd-wizard', 'root'],
    'web app': ['etcd-wizard', 'etcd-wizard-web app'],
    patroni: ['etcd-wizard-:login', 'etcd-wizard', 'etcd-wizard-patroni'],
    ann: ['admin'],
  },
  roles: {
    'etcd-wizard': [],
    'etcd-wizard-:login': [],
    'etcd-wizard-web app': [
      { type: 2, key: hex('/web/'), end: hex('/web0') },
      { type: 0, key: '00', end: '00' },
    ],
    'etcd-wizard-patroni': [{ type: 2, key: hex('/db/'), end: hex('/db0') }],
    admin: [],
  },
};
const commandsFor = (wanted: WantedUser[], present: EtcdUsers, { isOn = true, removes = true } = {}) =>
  listUserSteps(wanted, present, { isOn, removes }).map(({ command }) => command.replace(/^etcdctl /, ''));

describe('the users of a cluster', () => {
  it('are made with their roles before etcd checks them', () => {
    expect(commandsFor(WANTED, NONE, { isOn: false })).toEqual([
      'role add etcd-wizard',
      "role add 'etcd-wizard-web app'",
      "role grant-permission --prefix=true 'etcd-wizard-web app' readwrite /web/",
      "role grant-permission --prefix=true 'etcd-wizard-web app' read ''",
      'role add etcd-wizard-patroni',
      'role grant-permission --prefix=true etcd-wizard-patroni readwrite /db/',
      'role add etcd-wizard-:login',
      'user add root --no-password',
      'user grant-role root etcd-wizard',
      'user grant-role root root',
      "user add 'web app' --no-password",
      "user grant-role 'web app' etcd-wizard",
      "user grant-role 'web app' 'etcd-wizard-web app'",
      'user add patroni',
      'user grant-role patroni etcd-wizard-:login',
      'user grant-role patroni etcd-wizard',
      'user grant-role patroni etcd-wizard-patroni',
      'auth enable',
    ]);
    expect(listUserSteps(WANTED, NONE, { isOn: true, removes: true }).flatMap((each) => each.passwordOf ?? [])).toEqual(
      ['patroni'],
    );
  });

  it('need no step if they are as wanted', () => expect(commandsFor(WANTED, PRESENT)).toEqual([]));

  it('change by the steps that are needed, and leave those made by hand', () => {
    const [root, web] = WANTED as [WantedUser, WantedUser];
    const changed = [root, { ...web, access: [{ prefix: '/new/', may: 'read' as const }] }];
    expect(commandsFor(changed, PRESENT)).toEqual([
      "role grant-permission --prefix=true 'etcd-wizard-web app' read /new/",
      "role revoke-permission --prefix=true 'etcd-wizard-web app' /web/",
      "role revoke-permission --prefix=true 'etcd-wizard-web app' ''",
      'user delete patroni',
      'role delete etcd-wizard-:login',
      'role delete etcd-wizard-patroni',
    ]);
    expect(commandsFor(changed, PRESENT, { removes: false })).toHaveLength(3);
  });

  it('are made anew if they get or lose their password', () => {
    const [root, web, patroni] = WANTED as [WantedUser, WantedUser, WantedUser];
    expect(commandsFor([root, web, { ...patroni, hasPassword: false }], PRESENT)).toEqual([
      'user delete patroni',
      'user add patroni --no-password',
      'user grant-role patroni etcd-wizard',
      'user grant-role patroni etcd-wizard-patroni',
      'role delete etcd-wizard-:login',
    ]);
  });

  it('are taken away after etcd no longer checks them', () => {
    expect(listStepsBack(PRESENT).map(({ command }) => command.replace('etcdctl ', ''))).toEqual([
      'auth disable',
      'user delete root',
      "user delete 'web app'",
      'user delete patroni',
      'role delete etcd-wizard-:login',
      "role delete 'etcd-wizard-web app'",
      'role delete etcd-wizard-patroni',
      'role delete etcd-wizard',
    ]);
  });
});

it('a user with a password is added by name, and completed after an interruption', () => {
  const stepsFor = (users: EtcdUsers['users']) =>
    listUserSteps([{ name: 'db', hasPassword: true }], { ...PRESENT, users }, { isOn: true, removes: false });
  expect(stepsFor({})[0]?.request).toEqual({ 1: 'db' });
  expect(stepsFor({ db: ['etcd-wizard-:login'] }).map(({ request }) => request[2])).toEqual(['etcd-wizard', 'root']);
});

it('a role that the profile does not give is taken from a restricted user, but not from root', () => {
  const more = (name: string) => ({ [name]: [...(PRESENT.users[name] ?? []), 'admin'] });
  const present = { ...PRESENT, users: { ...PRESENT.users, ...more('root'), ...more('patroni') } };
  expect(listUserSteps(WANTED, present, { isOn: true, removes: true })).toEqual([
    {
      method: 'UserRevokeRole',
      request: { 1: 'patroni', 2: 'admin' },
      command: 'etcdctl user revoke-role patroni admin',
      words: ['user', 'revoke-role', 'patroni', 'admin'],
    },
  ]);
});
