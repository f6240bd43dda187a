/** An observation outranks an inference, and a finding goes to the side that is at fault. */
import { describe, expect, it } from 'vitest';
import { CATALOGUE } from '../../../src/doctor/catalogue.ts';
import { mayBeOwnProbe } from '../../../src/doctor/checks/own-traffic.ts';
import { diagnose } from '../../../src/doctor/diagnose.ts';
import type { Evidence, LogLine, MemberEvidence } from '../../../src/doctor/evidence.ts';
import { explainText, listReportedCauses } from '../../../src/doctor/explain-text.ts';
import { markOwnProbes } from '../../../src/doctor/gather/own-probes.ts';
import { diagnoseEvidence } from '../../../src/doctor/inspection.ts';
import { parseLine } from '../../../src/doctor/log/read.ts';
import { replacePlaceholder } from '../../../src/doctor/own-urls.ts';
import { inspectCertificates } from '../../../src/pki/certificate.ts';
import { type Break, broken, down, failDials, put, redial, replaceCertificate, set, withFacts } from './break.ts';
import { equip, fileOf } from './healthy.ts';

const inspect = async (change: Break) =>
  diagnoseEvidence(await broken(change, { name: '', separateCas: true })).diagnosis;
const toIds = ({ findings }: { findings: { id: string }[] }) => findings.map(({ id }) => id);

describe('a member that serves', () => {
  const DENIED = { denied: '/var/lib/docker (mode 0710, root:root)' };
  const inferences: [string, (member: MemberEvidence) => void][] = [
    ['data-dir-not-writable', ({ dataDir }) => void Object.assign(dataDir ?? {}, DENIED)],
    ['address-not-local', (member) => set(member, 'listen-peer-urls', 'https://10.0.20.12:2380,https://10.9.9.9:2380')],
    ['port-in-use', (member) => withFacts(member, { listeners: [{ address: '0.0.0.0', port: 2379, process: 'x' }] })],
    ['unknown-flag', (member) => void member.unknownSettings.push({ name: '--nosuch', from: 'command line' })],
  ];

  it.each(inferences)('rules out %s, which stands once it is stopped', async (id, infer) => {
    expect(toIds(await inspect(({ pi2 }) => infer(pi2)))).toEqual([]);
    const stopped = await inspect(({ evidence, pi2 }) => {
      infer(pi2);
      down(evidence, pi2, 1);
    });
    expect(toIds(stopped)).toContain(id);
  });

  it('keeps a finding about its next start', async () => {
    const diagnosis = await inspect(({ pi2 }) => void Object.assign(pi2.dataDir ?? {}, DENIED, { owner: 'root' }));
    expect(toIds(diagnosis)).toEqual(['data-dir-not-writable']);
  });
});

describe('a member that advertises a wildcard', () => {
  const advertise = (member: MemberEvidence, url = 'https://0.0.0.0:2379') => {
    set(member, 'listen-client-urls', 'https://0.0.0.0:2379');
    set(member, 'advertise-client-urls', url, { from: '/etc/default/etcd:3' });
    withFacts(member, { addresses: [{ address: '172.17.0.1' }, { address: '10.0.20.12' }] });
  };
  const inspectWith = (url: string, reportedCauses: string[]) =>
    inspect(({ evidence, pi2 }) => {
      Object.assign(evidence, { source: 'endpoints', reportedCauses });
      advertise(pi2, url);
    });
  const CORRECTED = 'advertise-client-urls=https://10.0.20.12:2379 (/etc/default/etcd:3)';

  it.each(['https://0.0.0.0:2379', 'https://[::]:2379', 'https://0.0.0.0:2379,https://10.0.20.12:2379'])(
    'gets only a warning while no client fails: %s',
    async (url) => {
      const diagnosis = await inspectWith(url, []);
      expect(toIds(diagnosis)).toEqual([]);
      expect(diagnosis.warnings).toEqual([expect.stringContaining(CORRECTED)]);
    },
  );

  it('gets the finding if the user’s error shows it', async () => {
    const { findings, warnings } = await inspectWith('https://0.0.0.0:2379', ['advertised-client-url-wrong']);
    expect(findings).toMatchObject([{ id: 'advertised-client-url-wrong', hosts: ['pi2'] }]);
    expect(findings[0]?.fix.words[0]).toContain(CORRECTED);
    expect(warnings).toBeUndefined();
  });

  it.each([
    [{ ips: ['127.0.0.1'] }, 'https://127.0.0.1:2379'],
    [{ dns: ['localhost'] }, 'https://localhost:2379'],
    [{ ips: ['10.0.20.12'] }, 'https://10.0.20.12:2379'],
    [{ dns: ['etcd.example'] }, 'https://0.0.0.0:2379'],
  ])('is dialed at an address in its certificate: %j', async (names, url) => {
    await broken(async ({ evidence, pi2, issue }) => {
      advertise(pi2);
      replaceCertificate(evidence, pi2, 'server', await issue(names));
      expect(replacePlaceholder({ ...pi2, clientUrl: 'https://0.0.0.0:2379' })).toBe(url);
    });
  });
});

it.each([
  ['user', 'listens-elsewhere', ''],
  ['member', 'advertised-client-url-wrong', 'pi2'],
])('blames the %s who chose a port without gRPC', async (chosenBy, id, host) => {
  const { findings } = await inspect(({ evidence, pi2 }) => {
    set(pi2, 'listen-client-http-urls', 'https://10.0.20.12:2382');
    redial(evidence, { to: 'pi2', port: 'client' }, { url: 'https://10.0.20.12:2382', chosenBy });
  });
  expect(findings).toMatchObject([{ id, hosts: [host] }]);
});

describe('what the doctor’s own connections cause', () => {
  it.each([
    ['user name is empty', []],
    ['permission denied', ['auth-permission-denied']],
  ])('is the client’s fault only if the request had a user: %s', async (denied, ids) => {
    expect(toIds(await inspect(({ pi2 }) => void Object.assign(pi2.sample ?? {}, { denied })))).toEqual(ids);
  });

  it.each([
    ['172.18.0.1', '303 302 301', true],
    ['172.18.0.1', '301', false],
    ['172.18.0.9', '303 302 301', false],
  ])('includes a handshake from %s that offers %s: %s', (remote, versions, isOwn) => {
    const error = `tls: client offered only unsupported versions: [${versions}]`;
    const line = { host: 'pi2', side: 'acceptor', remote, error, count: 4 } as LogLine;
    const member = { name: 'pi2', container: { networks: [{ gateway: '172.18.0.1' }] } } as MemberEvidence;
    expect(markOwnProbes([line], [member]).map(mayBeOwnProbe)).toEqual([isOwn]);
  });
});

describe('a member with --auto-tls', () => {
  const inspectWith = (more: Partial<Evidence>) =>
    inspect(async ({ evidence, pi2, issue }) => {
      for (const flag of ['cert-file', 'key-file', 'trusted-ca-file', 'client-cert-auth']) set(pi2, flag, '');
      for (const role of ['server-cert', 'server-key', 'client-ca'] as const) delete pi2.files[role];
      set(pi2, 'auto-tls', 'true');
      const { pem } = await issue({ name: 'etcd', issuer: undefined, ips: ['10.0.20.12'] });
      redial(evidence, { to: 'pi2', port: 'client' }, { chain: inspectCertificates(pem), chainPem: pem });
      const notice = parseLine('{"level":"info","msg":"automatically generate certificates"}', {
        host: 'pi2',
        program: 'etcd',
      });
      const dials = evidence.dials.filter(
        ({ from, to, stage }) => from === 'controller' && to === 'pi2' && stage === 'ok',
      );
      Object.assign(evidence, {
        source: 'endpoints',
        client: undefined,
        members: [pi2],
        dials,
        lines: [notice],
        ...more,
      });
    });

  it('gets a warning, and a finding only once a client has failed', async () => {
    const diagnosis = await inspectWith({});
    expect(toIds(diagnosis)).not.toContain('self-signed-server');
    expect(diagnosis.warnings).toContainEqual(expect.stringContaining('--auto-tls'));
    expect(toIds(await inspectWith({ reportedCauses: [] }))).toContain('self-signed-server');
  });
});

describe('a member in a container', () => {
  const contain = (member: MemberEvidence, outside = 32_769) => {
    const networks = [{ name: 'app', aliases: ['store'] }];
    member.container = {
      name: 'kv',
      networks,
      network: { addresses: ['172.18.0.2'], ports: [{ inside: 2379, outside }] },
    };
  };

  it('is blamed for listening on its loopback, whichever port is published for it', async () => {
    const diagnosis = await inspect(({ evidence, pi2 }) => {
      contain(pi2);
      const url = 'https://localhost:2379';
      set(pi2, 'listen-client-urls', url);
      redial(evidence, { to: 'pi2', port: 'client' }, { url, chosenBy: 'member', stage: 'tcp', code: 'ECONNREFUSED' });
    });
    expect(toIds(diagnosis)).toContain('listens-elsewhere');
    expect(toIds(diagnosis)).not.toContain('port-not-published');
  });

  it.each([
    ['ETIMEDOUT', true],
    ['ECONNREFUSED', false],
  ])('advertises an unreachable address if a dial ends with %s: %s', async (code, isBlamed) => {
    const diagnosis = await inspect(({ evidence, pi2 }) => {
      contain(pi2, 2379);
      const url = 'https://172.18.0.2:2379';
      set(pi2, 'listen-client-urls', 'https://127.0.0.1:2379');
      set(pi2, 'advertise-client-urls', url);
      redial(evidence, { to: 'pi2', port: 'client' }, { url, chosenBy: 'member', stage: 'tcp', code });
      delete pi2.memberList;
      evidence.members = [pi2];
    });
    expect(toIds(diagnosis).includes('advertised-client-url-wrong')).toBe(isBlamed);
  });

  it.each([true, false])('is behind a firewall only if it runs: %s', async (isRunning) => {
    const { findings } = await inspect(({ evidence, pi2 }) => {
      contain(pi2, 2379);
      if (!isRunning) down(evidence, pi2, 1);
      failDials(evidence, 'pi2', 'ETIMEDOUT');
    });
    expect(findings.some(({ id, certainty }) => id === 'peer-unreachable' && certainty === 'proved')).toBe(isRunning);
  });

  it.each([
    ['etcd', 'http://127.0.0.1:2379'],
    ['store', 'http://store:2379'],
    ['pi2.lan', 'http://pi2.lan:2379'],
  ])('that advertises %s is dialed at %s', async (name, url) => {
    await broken(({ pi2 }) => {
      contain(pi2);
      set(pi2, 'listen-client-urls', 'http://0.0.0.0:2379');
      expect(replacePlaceholder({ ...pi2, clientUrl: `http://${name}:2379` })).toBe(url);
    });
  });
});

describe('the JSON gateway', () => {
  /** The clients' CA differs from the one that signed the server certificates. */
  const withTwoCas =
    (gateway: object, more?: Break): Break =>
    async (bench) => {
      const { evidence, peerSigner, issue, pi2 } = bench;
      for (const member of evidence.members) put(member, 'client-ca', peerSigner.pem);
      equip(evidence, { leaf: await issue({ name: 'root', issuer: peerSigner }) });
      redial(evidence, { port: 'client' }, { acceptableCas: undefined });
      redial(evidence, { to: pi2.name, answered: true }, { etcd: { gateway } });
      await more?.(bench);
    };
  const FAILS = { status: 503, code: 14 };

  it('is reported with the CA file that does not cover its certificate', async () => {
    const { findings } = await inspect(withTwoCas(FAILS));
    expect(findings).toMatchObject([{ id: 'gateway-not-trusted', hosts: ['pi2'], certainty: 'proved' }]);
    expect(findings[0]?.title).toContain('/etc/etcd/tls/current/ca.pem');
  });

  it('is shown by etcd’s log if the doctor has no client certificate', async () => {
    const withoutClient: Break = ({ evidence, pi2 }) => {
      const text =
        '{"level":"warn","msg":"rejected connection on client endpoint","remote-addr":"10.0.20.12:41960","error":"x509: certificate signed by unknown authority"}';
      const line = {
        ...parseLine(text, { host: 'pi2', program: 'etcd' }),
        at: evidence.at - 25_000,
        lastAt: evidence.at,
        count: 9,
      };
      pi2.resources = { places: {}, nearby: [], tools: {}, peers: [] };
      set(pi2, 'enable-grpc-gateway', 'true');
      redial(evidence, { to: 'pi2' }, { etcd: undefined });
      Object.assign(evidence, { client: undefined, lines: [line] });
    };
    const { findings } = diagnose(
      await broken(withTwoCas(FAILS, withoutClient), { name: '', separateCas: true }),
      CATALOGUE,
    );
    expect(findings[0]).toMatchObject({ id: 'gateway-not-trusted', certainty: 'proved' });
  });

  it.each([
    [-60_000, undefined, ['gateway-not-trusted']],
    [-60_000, { gateway: { status: 0 } }, ['gateway-not-trusted']],
    [-60_000, { gateway: { status: 200 } }, []],
    [60_000, undefined, []],
  ])('is judged without a response or a log by a CA file that etcd has loaded: %i ms, %j', async (age, etcd, ids) => {
    const withoutClient: Break = ({ evidence, pi2 }) => {
      pi2.resources = { places: {}, nearby: [], tools: {}, peers: [] };
      set(pi2, 'enable-grpc-gateway', 'true');
      Object.assign(pi2.files['client-ca'] ?? {}, { modifiedAt: (pi2.process?.startedAt ?? 0) + age });
      redial(evidence, { to: 'pi2' }, { etcd });
      Object.assign(evidence, { client: undefined });
    };
    const evidence = await broken(withTwoCas(FAILS, withoutClient), { name: '', separateCas: true });
    expect(toIds(diagnose(evidence, CATALOGUE)).filter((id) => id === 'gateway-not-trusted')).toEqual(ids);
  });

  it('is no fault if it is turned off', async () => {
    expect(toIds(await inspect(withTwoCas({ status: 404 })))).toEqual([]);
  });

  it('is judged by its own pair if it has one', async () => {
    const withOwnPair: Break = async ({ pi2, issue, peerSigner }) => {
      set(pi2, 'client-cert-file', '/etc/etcd/gateway.pem');
      const { pem } = await issue({ issuer: peerSigner });
      pi2.files['client-cert-of-server'] = fileOf('/etc/etcd/gateway.pem', pem);
    };
    expect(toIds(await inspect(withTwoCas(FAILS, withOwnPair)))).not.toContain('gateway-not-trusted');
  });

  it('never gets a CA added that the clients reject too', async () => {
    const diagnosis = await inspect(async ({ evidence, pi2, issue, peerSigner }) => {
      replaceCertificate(evidence, pi2, 'server', await issue({ ips: ['10.0.20.12'], issuer: peerSigner }));
      redial(evidence, { to: 'pi2', answered: true }, { etcd: { gateway: FAILS } });
    });
    expect(toIds(diagnosis)).toEqual(['wrong-ca']);
  });

  it.each([
    'connection error: desc = "error reading server preface: remote error: tls: unknown certificate authority"',
    'write tcp 127.0.0.1:41960->127.0.0.1:2379: write: broken pipe',
    'read tcp 127.0.0.1:41960->127.0.0.1:2379: read: connection reset by peer',
  ])('comes first for a log in which etcd rejects its CA: %s', (error) => {
    const log = `{"level":"warn","ts":"2026-03-01T10:00:00Z","caller":"embed/config_logging.go:194","msg":"rejected connection on client endpoint","remote-addr":"127.0.0.1:41960","error":"tls: failed to verify certificate: x509: certificate signed by unknown authority"}
2026/03/01 10:00:00 WARNING: [core] [Channel #1 SubChannel #2] grpc: addrConn.createTransport failed to connect to {Addr: "0.0.0.0:2379", ServerName: "0.0.0.0:2379", }. Err: ${error}`;
    expect(toIds(explainText(log).diagnosis)[0]).toBe('gateway-not-trusted');
  });
});

describe('a pasted error', () => {
  const TIMEOUT = 'Failed to defragment etcd member[https://pi2:2379]. took 5.001s. (context deadline exceeded)';
  const failAt = (target: string, error: string) =>
    `${JSON.stringify({
      level: 'warn',
      logger: 'etcd-client',
      msg: 'retrying of unary invoker failed',
      target: `etcd-endpoints://0xc0001/${target}:2379`,
      error: `rpc error: code = DeadlineExceeded desc = latest balancer error: connection error: desc = "transport: ${error}"`,
    })}\n${TIMEOUT}`;
  const HANDSHAKE = 'authentication handshake failed: x509:';
  const NO_IP = failAt(
    '0.0.0.0',
    `${HANDSHAKE} cannot validate certificate for 0.0.0.0 because it doesn't contain any IP SANs`,
  );
  const REFUSED = failAt('0.0.0.0', 'Error while dialing: dial tcp 0.0.0.0:2379: connect: connection refused');
  const OLD_CLIENT = `W0301 10:00:00.000000 1 clientconn.go:1251] grpc: addrConn.createTransport failed to connect to {10.0.0.2:2379 0  <nil>}. Err :connection error: desc = "transport: ${HANDSHAKE} certificate is valid for 10.0.0.2, not 10.0.0.1". Reconnecting...`;

  it.each([
    ['a timeout alone', TIMEOUT, ['slow-disk']],
    [
      'another member’s name',
      failAt('pi1', `${HANDSHAKE} certificate is valid for pi1, not pi2`),
      ['server-san-missing'],
    ],
    ['a wildcard that no SAN has', NO_IP, ['advertised-client-url-wrong']],
    ['a wildcard that refuses', REFUSED, ['advertised-client-url-wrong']],
    [
      'a typed wildcard',
      `$ etcdctl --endpoints=https://0.0.0.0:2379 --cacert ca.pem defrag\n${NO_IP}`,
      ['request-wrong'],
    ],
    [
      'curl at a wildcard',
      "curl: (60) SSL: no alternative certificate subject name matches target host name '0.0.0.0'",
      ['request-wrong'],
    ],
    ['the fault of old clients', OLD_CLIENT, []],
    ['the same words from a new release', `etcdctl version: 3.5.37\n${OLD_CLIENT}`, ['server-san-missing']],
  ])('is explained by its own cause: %s', (_name, text, ids) => {
    const { diagnosis } = explainText(text);
    expect(toIds(diagnosis)).toEqual(ids);
    expect(diagnosis.findings.flatMap(({ fix }) => fix.words).join()).not.toMatch(
      /:\/\/0\.0\.0\.0|0\.0\.0\.0 in its SAN/,
    );
  });

  it('counts as a failed client, unlike pasted settings', () => {
    expect(listReportedCauses(REFUSED)).toEqual(['advertised-client-url-wrong']);
    const service = (name: string) =>
      `  ${name}:\n    image: quay.io/coreos/etcd\n    environment:\n      - ETCD_NAME=${name}\n      - ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379\n      - ETCD_ADVERTISE_CLIENT_URLS=http://0.0.0.0:2379\n      - ETCD_INITIAL_ADVERTISE_PEER_URLS=http://${name}:2380\n`;
    expect(listReportedCauses(`services:\n${service('a')}${service('b')}`)).toEqual([]);
  });
});
