/** Inspected clusters: http, https and TLS versions. */
import { caExtensions, makeCertificate } from '../../pki/certificates.ts';
import { type Break, getSettingValue, redial, relist, replaceCertificate, set } from './break.ts';
import { all, answers, assign, type ClusterCase, fails, NOTHING, PLAIN, SANS, TO_PI2, WITHOUT_SSH } from './changes.ts';

const toHttp = (text: string): string => text.replaceAll('https:', 'http:');
const dialsWithoutTls: Break = ({ evidence }) => {
  evidence.dials = evidence.dials.filter(({ port, certificate }) => port === 'peer' || certificate === 'none');
  for (const member of evidence.members) {
    member.clientUrl = toHttp(member.clientUrl ?? '');
    const more = { ...NOTHING, alert: undefined, url: member.clientUrl, stage: 'plain', plain: 'tls' };
    redial(evidence, { to: member.name, port: 'client' }, more);
  }
};

export const PROTOCOL: ClusterCase[] = [
  [
    'proved peer-http-https-mix',
    'the member list still says http',
    ({ evidence }) => relist(evidence, 'pi2', { peerUrls: ['http://10.0.20.12:2380'] }),
  ],
  [
    'proved peers-without-tls',
    'list and listeners agree on http',
    ({ evidence }) => {
      for (const member of evidence.members) {
        set(member, 'listen-peer-urls', toHttp(getSettingValue(member, 'listen-peer-urls')));
        relist(evidence, member.name, { peerUrls: [toHttp(member.peerUrl ?? '')] });
      }
      redial(evidence, { port: 'peer' }, PLAIN);
    },
  ],
  ['proved http-to-tls-port', 'an endpoint with http {}', dialsWithoutTls],
  [
    'proved http-to-tls-port',
    'an endpoint with http, without SSH',
    all(({ evidence }) => assign(evidence, { client: { environment: {} } }), dialsWithoutTls),
    WITHOUT_SSH,
  ],
  [
    'proved tls-to-http-port',
    'a server without TLS, without SSH',
    ({ evidence }) => redial(evidence, { port: 'client' }, PLAIN),
    WITHOUT_SSH,
  ],
  [
    'proved tls-off-despite-files',
    'the listen URL says http',
    ({ evidence, pi2 }) => {
      set(pi2, 'listen-client-urls', 'http://10.0.20.12:2379,https://127.0.0.1:2379');
      redial(evidence, TO_PI2, PLAIN);
    },
  ],
  [
    'proved client-dials-peer-port',
    'the endpoint has the peers’ port',
    ({ evidence }) =>
      redial(
        evidence,
        { to: 'pi1', port: 'client' },
        { url: 'https://10.0.20.11:2380', stage: 'http', httpStatus: 404, etcd: undefined },
      ),
  ],
  [
    'proved client-dials-peer-port',
    'an endpoint without /health',
    answers({ etcd: { health: { status: 404 } } }),
    WITHOUT_SSH,
  ],
  [
    'proved peer-dials-client-port',
    'a peer URL with the clients’ port',
    ({ evidence }) => relist(evidence, 'pi2', { peerUrls: ['https://10.0.20.12:2379'] }),
  ],
  [
    'proved peer-dials-client-port',
    'the same with a client port other than 2379',
    ({ evidence, pi2 }) => {
      const url = 'https://10.0.20.12:12379';
      set(pi2, 'listen-client-urls', url);
      set(pi2, 'advertise-client-urls', url);
      relist(evidence, 'pi2', { clientUrls: [url], peerUrls: [url] });
    },
  ],
  [
    'proved client-dials-peer-port',
    'a client URL with the peers’ port',
    ({ evidence }) => relist(evidence, 'pi2', { clientUrls: ['https://10.0.20.12:2380'] }),
  ],
  [
    'proved peer-dials-client-port',
    'client port and peer port are swapped',
    ({ evidence, pi3 }) => {
      const [client, peer] = ['listen-client-urls', 'listen-peer-urls'].map((flag) => getSettingValue(pi3, flag));
      set(pi3, 'listen-client-urls', client?.replaceAll('2379', '2380') ?? '');
      set(pi3, 'listen-peer-urls', peer?.replaceAll('2380', '2379') ?? '');
      const [server, other] = (['client', 'peer'] as const).map((port) => {
        const { chain, chainPem } = evidence.dials.find((dial) => dial.to === 'pi3' && dial.port === port) ?? {};
        return { stage: 'tls', answered: false, etcd: undefined, chain, chainPem };
      });
      redial(evidence, { to: 'pi3', port: 'client' }, other ?? {});
      redial(evidence, { to: 'pi3', port: 'peer' }, server ?? {});
    },
  ],
  [
    'proved no-common-version',
    'one member requires 1.3, another supports only 1.2',
    ({ pi1, pi2 }) => {
      set(pi1, 'tls-min-version', 'TLS1.3');
      set(pi2, 'tls-max-version', 'TLS1.2');
    },
  ],
  [
    'proved no-common-version',
    'suites for RSA, a key on P-256',
    ({ pi2 }) => {
      set(pi2, 'cipher-suites', 'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256');
      set(pi2, 'tls-max-version', 'TLS1.2');
    },
  ],
  ['proved no-common-version', 'a port that refuses both versions', fails({ stage: 'tls', alert: 70 })],
  [
    'proved proxy-without-http2',
    'the presented certificate is not the member’s',
    async ({ evidence, pi2, issue }) => {
      const issuer = await makeCertificate({ name: 'Proxy Inc CA', extensions: caExtensions() });
      const { host: _, ...seen } = pi2;
      replaceCertificate(evidence, seen, 'server', await issue({ name: 'pi2', ...SANS, issuer }));
    },
  ],
  ['proved proxy-without-http2', 'ok', answers({ stage: 'ok', alpn: 'http/1.1' }), WITHOUT_SSH],
  [
    'likely proxy-without-http2',
    'a proxy that answers with 502',
    answers({ stage: 'http', httpStatus: 502, alpn: '', etcd: {} }),
    WITHOUT_SSH,
  ],
];
