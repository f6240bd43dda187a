import { describe, expect, it } from 'vitest';
import { readInitialCluster, readPastedMembers } from '../../../src/doctor/log/pasted-settings.ts';

const read = (text: string) => readPastedMembers(text.split('\n'), undefined);
const list = (text: string) => read(text).map(({ settings }) => settings.map(({ flag, value }) => `${flag}=${value}`));
const FILE = 'name: a\ninitial-cluster: b';
const indent = (text: string): string => text.replace(/^/gm, '  ');

describe('readPastedMembers', () => {
  it.each([
    ['a file', FILE],
    ['a file between sentences', `It has\n${FILE}\nand fails\ndata-dir: /d`],
    ['a file below a heading', `It has\nConfig:\n# a comment\n${FILE}`],
    ['a file with comments', 'name: a\n\n# b\ninitial-cluster: b'],
    ['a file in a manifest', `etcd.yaml: |\n${indent(FILE)}\ndata-dir: /d`],
    ['a command with backslashes', 'etcd \\\n--name \\\na --initial-cluster=b'],
    ['a command without them', 'Run\nit\netcd\n  --name=a\n  --initial-cluster=b\nThanks'],
    ['a command with further flags in a variable', 'etcd --name=a $FLAGS --initial-cluster=b'],
    ['a command with a variable behind a value', 'etcd --name a $FLAGS --initial-cluster=b'],
    ['a command that is shown twice', 'etcd --name=a --initial-cluster=b\netcd --name=a --initial-cluster=c'],
    ['a command with a variable of etcd', 'ETCD_NAME=a\netcd --name=$ETCD_NAME --initial-cluster=b'],
  ])('reads %s', (_, text) => {
    expect(list(text).map((each) => each.toSorted())).toEqual([['initial-cluster=b', 'name=a']]);
  });

  it.each([
    ['one key of etcd', 'initial-cluster: b\ncolour: red'],
    ['keys that other programs have', 'name: a\ndata-dir: /d'],
    ['a map of another program', `extraArgs:\n${indent(FILE)}`],
    ['one flag', 'etcd --name=a'],
    ['flags of no member', 'etcd --log-level=info --logger=zap'],
    ['a process', '└─7 etcd --name=a --initial-cluster=b'],
    ['a command with dots', 'etcd --name=a --initial-cluster=b …'],
    ['a command that ends within a flag', 'etcd --name=a --initial-cluster=b --listen-cl'],
  ])('finds no member in %s', (_, text) => expect(read(text)).toEqual([]));

  it('reads a flag and its value from two items of a manifest', () => {
    const [settings] = list('- etcd\n- --data-dir\n- /d\n- --name=a');
    expect(settings?.toSorted()).toEqual(['data-dir=/d', 'name=a']);
  });

  it('reads the maps within a file', () => {
    const [settings] = list(indent('client-transport-security:\n  cert-file: /a.pem\nname: a'));
    expect(settings?.toSorted()).toEqual(['cert-file=/a.pem', 'name=a']);
  });

  it('has the first URLs, the manager, and the flags whose values are not shown', () => {
    const urls = '--advertise-client-urls=http://a:1,http://b:1 --initial-advertise-peer-urls=http://a:2,http://b:2';
    expect(readPastedMembers([`etcd --name $NAME ${urls}`], { kind: 'openrc' })).toMatchObject([
      {
        name: 'etcd',
        manager: { kind: 'openrc' },
        clientUrl: 'http://a:1',
        peerUrl: 'http://a:2',
        hiddenSettings: ['name'],
        dataDir: { path: '/var/lib/etcd' },
      },
    ]);
  });
});

it('readInitialCluster lists the members', () => {
  expect(readInitialCluster({ raw: 'ETCD_INITIAL_CLUSTER="a=x,b=y"' })).toEqual(['a=x', 'b=y']);
});
