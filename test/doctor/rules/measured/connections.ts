/** Rows of measured.test.ts: what dials show. */
import type { Evidence } from '../../../../src/doctor/evidence.ts';
import { parseLine } from '../../../../src/doctor/log/read.ts';
import { checkAnswer, findOtherListenAddress, findWrongPort } from '../../../../src/doctor/rules/answers.ts';
import { listUnreachedEndpoints, measureDials } from '../../../../src/doctor/rules/dials.ts';
import { ofDials } from '../../../../src/doctor/rules/frame.ts';
import { type Break, relist, withFacts } from '../break.ts';
import { answers, fails, type Group, has, sets, stopped } from './changes.ts';

const REFUSED = { stage: 'tcp', code: 'ECONNREFUSED' } as const;
const CLIENT = { port: 'client', certificate: 'client' } as const;
const listens = (urls: string): Break => sets('listen-client-urls', urls);
const dials = (url: string): Break => answers({ url });
const elsewhere = listens('https://10.0.20.12:4001');
const unpublished: Break = (bench) => {
  relist(bench.evidence, 'pi2', { clientUrls: [] });
  return sets('advertise-client-urls', 'https://10.0.20.12:4001')(bench);
};
const resolves =
  (from: string, ...addresses: string[]): Break =>
  ({ evidence }) =>
    void evidence.lookups.push({ from, name: 'kv.lan', addresses });

const silent = (having = {}): Break => fails({ stage: 'tls', plain: 'silent' }, { ...CLIENT, ...having });
const silentPeerPort = (to: string): Break => silent({ to, port: 'peer', certificate: 'none', from: 'controller' });
const isOnlyOneSeen: Break = ({ evidence, pi2 }) => {
  evidence.members = [pi2];
};
const isOnlyOneSet = sets('initial-cluster', 'pi2=https://10.0.20.12:2380');
const isOnlyOneListed = has({ memberList: [] });
const CUT_OFF = { stage: 'tls', code: 'ETIMEDOUT', plain: 'tls' } as const;
const CLOSED = { stage: 'tls', plain: 'closed' } as const;

export const ANSWERS: Group[] = [
  {
    rule: ofDials((dial, evidence) => (dial.to === 'pi2' ? findWrongPort(dial, evidence) : [])),
    rows: [
      ['the profile has another port than the member', elsewhere, unpublished],
      [
        'only this computer has another port',
        elsewhere,
        unpublished,
        ({ evidence }) => void Object.assign(evidence, { door: 'endpoints' }),
      ],
      ['not: another port at another address', listens('https://127.0.0.1:4001')],
      ['not: another port of a stopped member', elsewhere, stopped],
      [
        'not: another port in a container',
        elsewhere,
        has({ container: { name: 'kv', network: { addresses: [], ports: [] } } }),
      ],
    ],
  },
  {
    rule: ofDials(findOtherListenAddress),
    rows: [
      ['the port is open at another address', listens('https://127.0.0.1:2379,https://10.0.20.12:4001')],
      [
        'the name has another address for the side that dials',
        dials('https://kv.lan:2379'),
        resolves('pi1', '10.0.20.12'),
        resolves('controller', '10.9.9.9'),
      ],
    ],
  },
  {
    rule: ofDials((dial, evidence) => (dial.to === 'pi2' && dial.port === 'client' ? checkAnswer(dial, evidence) : [])),
    rows: [
      ['a silent client port', silent()],
      ['both ports are silent', silent(), silentPeerPort('pi2')],
      ['the other silent port is another member’s', silent(), silentPeerPort('pi3')],
      ['a silent port that is not etcd’s', silent(), elsewhere],
      ['a silent port of unknown settings', silent(), isOnlyOneSeen, isOnlyOneListed, has({ settings: [] })],
      ['a silent port of a single member', silent(), isOnlyOneSeen, isOnlyOneSet, isOnlyOneListed],
      ['only the settings have other members', silent(), isOnlyOneSeen, isOnlyOneListed],
      [
        'only the evidence has another member',
        silent(),
        isOnlyOneSet,
        isOnlyOneListed,
        ({ evidence }) => void evidence.members.pop(),
      ],
      [
        'only the list has one other member',
        silent(),
        isOnlyOneSeen,
        isOnlyOneSet,
        ({ pi2 }) => void pi2.memberList?.pop(),
      ],
      ['not: only plain text gets no answer', answers({ plain: 'silent' })],
      ['one handshake times out', fails(CUT_OFF, CLIENT)],
      ['two handshakes time out', fails(CUT_OFF)],
      ['not: a request times out after the handshake', answers({ ...CUT_OFF, stage: 'http' }, CLIENT)],
      ['a port closes at once while etcd is stopped', stopped, fails({ ...CLOSED, stage: 'plain' }, CLIENT)],
      ['not: it closes after a certificate', has({ process: undefined }), answers(CLOSED, CLIENT)],
      ['a handshake is cut', fails(CLOSED, CLIENT)],
      ['not: a connection is closed after the handshake', fails({ ...CLOSED, stage: 'http' }, CLIENT)],
      ['not: a handshake fails at a port that answers plain text', fails({ ...CLOSED, plain: 'other' }, CLIENT)],
      ['a handshake ends with an internal error', fails({ ...CLOSED, alert: 80 }, CLIENT)],
    ],
  },
];

const only =
  (id: string) =>
  (evidence: Evidence): ReturnType<typeof measureDials> =>
    measureDials(evidence).filter((each) => each.id === id);
const TIMED_OUT = { stage: 'tcp', code: 'ETIMEDOUT' } as const;
const logs =
  (host: string, level: string): Break =>
  ({ evidence }) =>
    void evidence.lines.push(
      ...[parseLine(`2025-03-01 10:00:00.000000 ${level} | etcdmain: odd`, { host }) ?? []].flat(),
    );
const withoutSsh = has({ host: undefined, process: undefined, settings: [] });

export const DIALS: Group[] = [
  {
    rule: only('name-unknown'),
    rows: [
      ['a name fails with a code', fails({ stage: 'dns', code: 'ENOTFOUND', url: 'https://kv.lan:2379' })],
      [
        'a peer’s name has no address',
        ({ evidence }) => relist(evidence, 'pi2', { peerUrls: ['https://kv.lan:2380'] }),
        resolves('pi1'),
      ],
    ],
  },
  {
    rule: only('proxy-without-http2'),
    rows: [['a proxy passes on the version alone', answers({ alpn: 'http/1.1', etcd: { version: '3.5.16' } }, CLIENT)]],
  },
  {
    rule: only('client-dials-peer-port'),
    rows: [
      ['the port has no /health', answers({ etcd: { health: { status: 404 } } })],
      ['the port lists members', answers({ etcd: { members: [] } })],
      [
        'only the settings have the peer port',
        sets('listen-peer-urls', 'https://0.0.0.0:7001'),
        dials('https://10.0.20.12:7001'),
      ],
      ['only the list has the peer port', withoutSsh, dials('https://10.0.20.12:2380')],
      ['not: the list has that port for other hosts', withoutSsh, dials('https://10.9.9.9:2380')],
      ['not: a member dials it', answers({ from: 'pi1', etcd: { members: [] } })],
    ],
  },
  {
    rule: only('peer-unreachable'),
    rows: [
      ['no host reaches the client port', fails(TIMED_OUT)],
      ['no host reaches it, but SSH works', fails(TIMED_OUT), ({ pi2 }) => withFacts(pi2, {})],
      [
        'one other host reaches the peer port',
        fails(TIMED_OUT, { from: 'pi1' }),
        fails(REFUSED, { from: 'controller' }),
      ],
    ],
  },
  {
    rule: only('member-down'),
    rows: [
      ['a stopped member with a fatal line', stopped, logs('pi2', 'C')],
      ['a stopped member beside other lines', stopped, logs('pi2', 'W'), logs('pi1', 'C')],
      ['a stopped member whose client port answers', stopped, answers({ stage: 'http' })],
      ['a closed port and a silent one, without SSH', withoutSsh, fails(TIMED_OUT, {}), fails(REFUSED)],
    ],
  },
  {
    rule: (evidence) => listUnreachedEndpoints(evidence).map((text) => ({ text })),
    rows: [
      ['an endpoint fails with words', fails({ ...REFUSED, said: 'closed' })],
      ['an endpoint fails with a code', fails(REFUSED)],
      ['an endpoint fails at a stage, whatever other dials do', fails({ stage: 'http' }, CLIENT)],
      ['not: a peer port fails', fails(REFUSED, { port: 'peer' })],
      ['not: one of two dials works', answers({ certificate: 'client' })],
      [
        'a client without a certificate is refused',
        ({ evidence }) => {
          delete evidence.client;
          evidence.dials = evidence.dials.filter(({ to, certificate }) => to === 'pi2' && certificate === 'none');
        },
      ],
    ],
  },
];
