/** Protocols, addresses and names by which members and clients reach each other. */
import type { MemberEvidence } from '../../../../src/doctor/evidence.ts';
import { type Break, down, failDials, redial, relist, set, withFacts } from '../break.ts';
import { all, assign, itObserves } from './measured.ts';

const NAMES = { name: 'names', addresses: 'names' } as const;
const nothing: Break = () => {};
const flags =
  (values: Record<string, string>): Break =>
  ({ pi3 }) => {
    for (const [flag, value] of Object.entries(values)) set(pi3, flag, value);
  };
const advertises =
  (url: string): Break =>
  ({ evidence }) =>
    relist(evidence, 'pi3', { clientUrls: [url] });
const everyMember =
  (change: (member: MemberEvidence) => void): Break =>
  ({ evidence }) =>
    evidence.members.forEach(change);
const dialsTo =
  (to: string, more: object): Break =>
  ({ evidence }) =>
    redial(evidence, { to }, more);
const proxied =
  (NO_PROXY: string): Break =>
  ({ evidence }) =>
    assign(evidence.client, { environment: { HTTPS_PROXY: 'http://proxy.lan:3128', NO_PROXY } });
const inContainer =
  (addresses: string[], ports: object[] = []): Break =>
  ({ pi3 }) =>
    assign(pi3, { container: { name: 'etcd', network: { addresses, ports } } });
const unreached =
  (code: string): Break =>
  ({ evidence }) =>
    failDials(evidence, 'pi3', code);
const resolves =
  (addresses: string[]): Break =>
  ({ evidence }) =>
    assign(
      evidence.lookups.find(({ from, name }) => from === 'pi1' && name === 'pi3.lan'),
      { addresses },
    );
const RSA = 'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256';

itObserves('connections', [
  [
    'tls-off-despite-files',
    nothing,
    [
      [
        'reports a plain peer port beside TLS on loopback',
        flags({ 'listen-peer-urls': 'http://10.0.20.13:2380,https://127.0.0.1:2380' }),
      ],
      ['reports a plain port on loopback alone', flags({ 'listen-client-urls': 'http://127.0.0.1:2379' })],
    ],
  ],
  [
    'peer-http-https-mix',
    all(
      everyMember((member) => delete member.memberList),
      ({ pi1 }) => set(pi1, 'initial-cluster', 'pi2=https://10.0.20.12:2380,pi3=http://10.0.20.13:2380'),
    ),
    [
      ['ignores --initial-cluster after the first start'],
      ['reports it before', ({ pi1 }) => assign(pi1.dataDir, { hasWal: false })],
    ],
  ],
  [
    'peer-http-https-mix',
    ({ evidence }) => relist(evidence, 'pi3', { peerUrls: ['http://10.0.20.13:2380'] }),
    [
      ['reports the member list'],
      [
        'ignores a member that listens with both schemes',
        flags({ 'listen-peer-urls': 'https://10.0.20.13:2381,http://10.0.20.13:2380' }),
      ],
    ],
  ],
  [
    'client-dials-peer-port',
    nothing,
    [
      ['reports a client URL that is the peer URL', advertises('https://10.0.20.13:2380')],
      ['ignores another unusual port', advertises('https://10.0.20.13:12379')],
    ],
  ],
  [
    'no-common-version',
    flags({ 'cipher-suites': RSA }),
    [
      ['ignores suites for another key beside TLS 1.3'],
      ['reports them without TLS 1.3', flags({ 'tls-max-version': 'TLS1.2' })],
      ['reports them after a failed handshake', dialsTo('pi3', { alert: 40 })],
      ['ignores the failed handshake of another member', dialsTo('pi1', { alert: 40 })],
      [
        'ignores suites of TLS 1.3',
        all(flags({ 'cipher-suites': 'TLS_AES_128_GCM_SHA256' }), dialsTo('pi3', { alert: 40 })),
      ],
      [
        'ignores a suite for the key',
        all(flags({ 'cipher-suites': RSA.replace('RSA', 'ECDSA') }), dialsTo('pi3', { alert: 40 })),
      ],
    ],
  ],
  [
    'no-common-version',
    nothing,
    [
      ['reports an alert about the version', dialsTo('pi3', { alert: 70 })],
      ['reports the same by its code', dialsTo('pi3', { code: 'ERR_SSL_UNSUPPORTED_PROTOCOL' })],
    ],
  ],
  [
    'no-common-version',
    flags({ 'tls-min-version': 'TLS1.3' }),
    [
      ['ignores members without an upper limit'],
      ['reports one with a lower one', ({ pi1 }) => set(pi1, 'tls-max-version', 'TLS1.2')],
      ['ignores the limits of one member', flags({ 'tls-max-version': 'TLS1.2' })],
    ],
  ],
  [
    'flag-value',
    flags({ 'tls-min-version': 'TLS1.3' }),
    [
      ['ignores TLS 1.3 alone'],
      ['reports one suite beside it', flags({ 'cipher-suites': RSA })],
      ['reports limits in the wrong order', flags({ 'tls-max-version': 'TLS1.2' })],
    ],
  ],
  [
    'proxy-in-environment',
    proxied('10.0.20.11:2379,10.0.20.12/32'),
    [
      ['reports the address that is no exception'],
      ['reports all addresses beside networks that cannot exist', proxied('10.0.20.0/33,fd00::/129,lan/8,20.11')],
      ['ignores a plain URL', dialsTo('pi3', { url: 'http://10.0.20.13:2379' })],
      ['ignores loopback', dialsTo('pi3', { url: 'https://127.0.0.1:2379' })],
      [
        'ignores peer ports',
        ({ evidence }) => assign(evidence, { dials: evidence.dials.filter(({ port }) => port === 'peer') }),
      ],
    ],
  ],
  [
    'proxy-in-environment',
    proxied('pi1.lan,pi2.lan'),
    [
      ['reports the name that is no exception'],
      ['ignores a name in capital letters', dialsTo('pi3', { url: 'https://PI1.LAN:2379' })],
      ['ignores names if all are exceptions', proxied('*')],
    ],
    NAMES,
  ],
  [
    'advertised-client-url-wrong',
    advertises('https://127.0.0.1:2379'),
    [
      ['reports loopback'],
      ['reports it in a cluster of two', ({ evidence }) => void evidence.members.shift()],
      ['reports all addresses', advertises('https://0.0.0.0:2379')],
      [
        'reports it for a member whose listener is not known',
        all(advertises('https://localhost:2379'), flags({ 'listen-client-urls': '' })),
      ],
      ['ignores a single member', ({ evidence }) => void evidence.members.splice(0, 2)],
      ['ignores a stopped member', ({ evidence, pi3 }) => down(evidence, pi3)],
      ['ignores a member that listens there alone', flags({ 'listen-client-urls': 'https://127.0.0.1:2379' })],
      [
        'ignores a member that serves others without TLS',
        flags({ 'listen-client-urls': 'http://10.0.20.13:2379,https://127.0.0.1:2379' }),
      ],
      [
        'ignores members with peer URLs on loopback',
        everyMember((member) => assign(member, { peerUrl: 'https://127.0.0.1:2380' })),
      ],
      ['ignores members that are all reached there', ({ evidence }) => redial(evidence, {}, { address: '127.0.0.1' })],
      [
        'reports it if only two are reached there',
        all(dialsTo('pi1', { address: '127.0.0.1' }), dialsTo('pi2', { address: '127.0.0.1' })),
      ],
      ['reports the address of another member', advertises('https://10.0.20.12:2379')],
    ],
  ],
  [
    'advertised-client-url-wrong',
    advertises('https://pi3.lan:4001'),
    [
      ['reports a port of its host at which nothing listens'],
      [
        'reports it if the host takes its own name for loopback',
        ({ evidence }) =>
          assign(
            evidence.lookups.findLast(({ name }) => name === 'pi3.lan'),
            { addresses: ['127.0.1.1'] },
          ),
      ],
      [
        'reports it beside a program at another port',
        ({ pi3 }) => withFacts(pi3, { listeners: [{ address: '0.0.0.0', port: 22 }] }),
      ],
      [
        'ignores it if a program listens there',
        ({ pi3 }) => withFacts(pi3, { listeners: [{ address: '0.0.0.0', port: 4001 }] }),
      ],
      ['ignores a URL that was dialled', dialsTo('pi3', { url: 'https://pi3.lan:4001' })],
      ['ignores a container', inContainer([])],
      ['ignores the address of a router', advertises('https://10.9.9.9:4001')],
    ],
  ],
  [
    'advertised-client-url-wrong',
    all(inContainer(['172.17.0.2']), flags({ 'initial-advertise-peer-urls': 'https://172.17.0.2:2380' })),
    [
      ['reports an address of a container'],
      ['reports loopback in a container', flags({ 'initial-advertise-peer-urls': 'https://127.0.0.1:2380' })],
      ['ignores it if all members are on its host', everyMember((member) => assign(member, { host: 'pi@one' }))],
      [
        'reports it there if that address does not answer',
        all(
          everyMember((member) => assign(member, { host: 'pi@one' })),
          unreached('ETIMEDOUT'),
          dialsTo('pi3', { url: 'https://172.17.0.2:2380' }),
        ),
      ],
      [
        'ignores it there if another address does not answer',
        all(
          everyMember((member) => assign(member, { host: 'pi@one' })),
          unreached('ETIMEDOUT'),
        ),
      ],
    ],
  ],
  [
    'port-not-published',
    all(inContainer([], [{ inside: 2379, outside: 2379 }]), unreached('ECONNREFUSED')),
    [
      ['reports the peer port'],
      ['ignores it for a single member', ({ evidence }) => void evidence.members.splice(0, 2)],
      ['ignores an address of the container', inContainer(['10.0.20.13'])],
    ],
  ],
  [
    'name-leads-elsewhere',
    resolves(['10.9.9.9']),
    [
      ['ignores an address that forwards'],
      [
        'reports it if the dial fails',
        ({ evidence }) => redial(evidence, { from: 'pi1', to: 'pi3' }, { stage: 'tcp' }),
      ],
      [
        'ignores the failed dial of another member',
        ({ evidence }) => redial(evidence, { from: 'pi2', to: 'pi3' }, { stage: 'tcp' }),
      ],
      [
        'ignores a failed dial to another member',
        ({ evidence }) => redial(evidence, { from: 'pi1', to: 'pi2' }, { stage: 'tcp' }),
      ],
      [
        'reports what the facts of a host have',
        ({ evidence, pi1 }) => {
          evidence.lookups = [];
          withFacts(pi1, { resolves: { 'pi3.lan': ['10.0.20.12'] } });
        },
      ],
    ],
    NAMES,
  ],
  [
    'client-without-certificate',
    ({ evidence }) => void delete evidence.client?.certificate,
    [
      ['reports the port that refuses'],
      ['ignores peer ports', ({ evidence }) => redial(evidence, { port: 'client' }, { answered: true })],
      ['ignores plain URLs', ({ evidence }) => redial(evidence, { port: 'client' }, { url: 'http://10.0.20.11:2379' })],
      ['ignores ports that ask for none', ({ evidence }) => redial(evidence, {}, { asksCertificate: false })],
    ],
    { name: 'without SSH', network: true },
  ],
  [
    'request-wrong',
    ({ evidence }) => assign(evidence, { members: [] }),
    [
      ['ignores dials without members'],
      ['reports no endpoint at all', ({ evidence }) => assign(evidence, { dials: [] })],
      ['reports a listen address as an endpoint', dialsTo('pi3', { url: 'https://0.0.0.0:2379' })],
    ],
    { name: 'without SSH', network: true },
  ],
]);
