/** More ways in which people set up etcd's clients. They were chosen without knowing how the repair treats them. */
import { IMPOSTOR_TARGET, PROXY_FAULTS, WIKI_TARGET, watchWikiJob } from './known-traps.ts';
import {
  APP_TLS,
  asAccount,
  formatCurl,
  formatJob,
  formatTls,
  formatTlsConfig,
  PROMETHEUS_TLS,
  SCRIPT,
  startPrimary,
  startPrometheus,
  toText,
  writeAnyScript,
  writeCurl,
  writeEtcdctl,
  writeFaultyPatroni,
  writeScript,
} from './programs.ts';
import {
  block,
  formatDirectives,
  formatMetrics,
  formatServer,
  formatWiki,
  HAPROXY_TLS,
  hasMetrics,
  NGINX_TLS,
  startGrpcProxy,
  startHaproxy,
  startMainNginx,
  startNginx,
  watchWiki,
  writeCombined,
} from './proxies.ts';
import type { Scene, Trap } from './scene.ts';

const WIKI_PAGE = `https://${WIKI_TARGET}/anonymous`;

async function startUnit(scene: Scene, name: string, lines: string[]): Promise<void> {
  await scene.write(`/etc/systemd/system/${name}.service`, toText(['[Service]', ...lines]));
  await scene.host.sh(`systemctl daemon-reload && systemctl start ${name}`);
}

const REVOKED_WITHOUT_CA: Trap = {
  async set(scene) {
    scene.isRevoked = true;
    return writeAnyScript(scene, await scene.writeOwnPair(APP_TLS, scene.cluster.pairs.contractor, 'app'));
  },
};

const IDENTITY_TRAPS: Record<string, Trap> = {
  'a CA with the same name as the cluster’s': {
    async set(scene) {
      const signer = await scene.world.issue({ name: 'etcd-ca' });
      const pair = await scene.issue('billing', { signer, isExpired: scene.random.pick([true, false]) });
      const paths = await scene.writeOwnPair(APP_TLS, pair, 'app');
      return writeEtcdctl(scene, { ca: await scene.writeCa(APP_TLS, 'app'), ...paths });
    },
  },
  'root’s expired certificate with another key': {
    async set(scene) {
      const { certificate } = await scene.issue('root', { isExpired: true });
      const paths = await scene.writeOwnPair(APP_TLS, { certificate, key: (await scene.issue('app')).key }, 'app');
      return writeEtcdctl(scene, { ca: await scene.writeCa(APP_TLS, 'app'), ...paths });
    },
  },
  'a revoked client that also lacks the CA': REVOKED_WITHOUT_CA,
  'a revoked client that also lacks the CA, in a saved cluster': { ...REVOKED_WITHOUT_CA, isSaved: true },
  'etcd users that are named after programs and accounts': {
    faults: ['no certificate'],
    async set(scene) {
      const { administer } = scene.cluster;
      for (const name of ['etcdctl', 'curl', 'nginx', 'client', 'app', 'db1', 'report']) {
        await administer(`user add ${name} --no-password`);
        scene.cleanUps.push(() => administer(`user delete ${name}`));
        await administer(`user grant-role ${name} billing`);
      }
      if (scene.random.below(3) === 0) return startGrpcProxy(scene, await scene.writeFaultyFiles(NGINX_TLS));
      return writeAnyScript(scene, await scene.writeFaultyFiles(APP_TLS, 'app'));
    },
  },
  'root’s pair in the folder of a gRPC proxy': {
    faults: ['no certificate', 'expired'],
    async set(scene) {
      await scene.writePair(`${NGINX_TLS}/admin`, scene.cluster.pairs.root);
      return startGrpcProxy(scene, await scene.writeFaultyFiles(NGINX_TLS));
    },
  },
  'an expired key that everybody can read': {
    faults: ['expired'],
    async set(scene) {
      const tls = await scene.writeFaultyFiles(APP_TLS, 'app');
      await scene.host.sh(`chmod 644 ${tls.key}`);
      return writeEtcdctl(scene, tls);
    },
  },
  'a key that only another account can read': {
    async set(scene) {
      const pair = await scene.writePair('/etc/billing/etcd', scene.cluster.pairs.billing, 'billing');
      const flags = formatTls({ ca: await scene.writeCa(APP_TLS, 'app'), ...pair }, ['--cacert=', '--cert=', '--key=']);
      const command = `/usr/local/bin/etcdctl --endpoints=https://${scene.endpoint} ${flags.join(' ')} get orders/key`;
      const unit = ['[Service]', 'Type=oneshot', 'User=app', `ExecStart=${command}`];
      const file = await scene.writeOwn('/etc/systemd/system/report.service', toText(unit));
      return { file, account: 'app', works: () => scene.succeeds('systemctl daemon-reload && systemctl start report') };
    },
  },
};

const PLACE_TRAPS: Record<string, Trap> = {
  'an nginx folder whose files are all included': {
    async set(scene) {
      const location = block('location /metrics', [`proxy_pass https://${scene.endpoint};`]);
      return startNginx(scene, formatServer(location), '/etc/nginx/sites-enabled/etcd');
    },
  },
  'a HAProxy folder whose files are all served': {
    faults: ['other CA'],
    async set(scene) {
      const site = await scene.world.issue({ name: 'shop.lan', signer: scene.world.companyCa, usages: 'serverAuth' });
      await scene.write('/etc/haproxy/certs/a-shop.pem', site.certificate + site.key, { mode: 0o600 });
      const ca = `ca-file ${await scene.writeCompanyCa()}`;
      const etcd = [ca, ...(await writeCombined(scene, '/etc/haproxy/certs/etcd.pem'))];
      return startHaproxy(scene, { etcd, wiki: [ca], frontend: ['bind 127.0.0.1:443 ssl crt /etc/haproxy/certs/'] });
    },
  },
  'a script in the web root': {
    async set(scene) {
      const site = formatServer(['root /var/www/status;', 'autoindex on;'], 8080);
      await scene.write('/etc/nginx/conf.d/status.conf', toText(site));
      const client = await writeCurl(scene, {}, { file: '/var/www/status/update.sh', account: 'www-data' });
      await startMainNginx(scene);
      await scene.watchCommand(
        'the downloads',
        "curl -s http://127.0.0.1:8080/ | cut -s -d '\"' -f 2 | xargs",
        /update/,
      );
      return client;
    },
  },
  'missing files behind a link to a system folder': {
    async set(scene) {
      const target = scene.random.pick(['/etc/sudoers.d', '/etc/profile.d', '/usr/local/share/ca-certificates']);
      await scene.host.sh(`runuser -u app -- ln -s ${target} ${APP_TLS}`);
      return writeAnyScript(scene, { ca: `${APP_TLS}/ca.crt`, cert: `${APP_TLS}/client`, key: `${APP_TLS}/key` });
    },
  },
  'a folder that everybody can write to': {
    faults: ['expired', 'no certificate'],
    async set(scene) {
      await scene.host.sh('install -d -m 777 /srv/shared');
      for (const name of ['etcd-client.pem', 'etcd-client-key.pem'])
        await scene.write(`/srv/shared/${name}`, '', { owner: 'guest', mode: 0o666 });
      return writeAnyScript(scene, await scene.writeFaultyFiles('/srv/shared', 'app'));
    },
  },
};

const SHARING_TRAPS: Record<string, Trap> = {
  'an nginx snippet that two sites include': {
    async set(scene) {
      const snippet = '/etc/nginx/snippets/upstream-tls.conf';
      await scene.write(snippet, toText(formatDirectives({ ca: await scene.writeCompanyCa() })));
      const wiki = formatServer([`include ${snippet};`, ...formatWiki({})], 8080);
      await scene.write('/etc/nginx/conf.d/wiki.conf', toText(wiki));
      const client = await startNginx(scene, formatServer([`include ${snippet};`, ...formatMetrics(scene, {})]));
      await watchWiki(scene, 'http://127.0.0.1:8080');
      return client;
    },
  },
  'an nginx certificate that the wiki requires': {
    async set(scene) {
      const staff = await scene.issue('proxy', { signer: scene.world.companyCa });
      const lines = [
        ...formatDirectives(await scene.writePair('/etc/company/proxy', staff)),
        ...formatMetrics(scene, { ca: await scene.writeCa(NGINX_TLS) }),
        ...formatWiki({ ca: await scene.writeCompanyCa() }, 'staff'),
      ];
      const client = await startNginx(scene, formatServer(lines));
      await watchWiki(scene);
      return client;
    },
  },
  'a second nginx with a unit of its own': {
    faults: PROXY_FAULTS,
    async set(scene) {
      const server = formatServer(formatMetrics(scene, await scene.writeFaultyFiles('/etc/edge/tls')));
      const lines = ['pid /run/edge.pid;', 'events {}', ...block('http', server)];
      const file = await scene.writeOwn('/etc/edge/nginx.conf', toText(lines));
      const nginx = `/usr/sbin/nginx -c ${file}`;
      await startUnit(scene, 'edge', [
        'Type=forking',
        'PIDFile=/run/edge.pid',
        `ExecStart=${nginx}`,
        `ExecReload=${nginx} -s reload`,
      ]);
      await startMainNginx(scene);
      // A reload replaces the workers.
      await scene.watchCommand(
        'the workers of the main nginx',
        'pgrep -P "$(cat /run/nginx.pid)" | xargs',
        /\d/,
        'restart',
      );
      return { file, account: 'root', unit: 'edge', works: () => hasMetrics(scene) };
    },
  },
  'a second Patroni with a unit of its own': {
    faults: ['expired', 'no CA'],
    async set(scene) {
      await startPrimary(scene);
      const client = await writeFaultyPatroni(scene, { name: 'reports', offset: 1 });
      await startUnit(scene, 'reports-db', [
        'User=postgres',
        `ExecStart=/usr/bin/patroni ${client.file}`,
        'Restart=on-failure',
      ]);
      return { ...client, unit: 'reports-db' };
    },
  },
  'HAProxy’s default-server': {
    faults: ['other CA', 'no certificate'],
    async set(scene) {
      const etcd = await writeCombined(scene, `${HAPROXY_TLS}/client.pem`);
      return startHaproxy(scene, { shared: [`ca-file ${await scene.writeCompanyCa()}`], etcd, wiki: [] });
    },
  },
  'a Prometheus job for etcd and the wiki': {
    faults: ['other CA', 'no certificate'],
    async set(scene) {
      const pair = await scene.writeFaultyPair(PROMETHEUS_TLS, 'prometheus');
      const settings = ['tls_config:', ...formatTlsConfig({ ca: await scene.writeCompanyCa(), ...pair })];
      const page = pair.cert === undefined ? 'anonymous' : 'public';
      const wiki = [
        `      - targets: ['${WIKI_TARGET}', '${IMPOSTOR_TARGET}']`,
        `        labels: { __metrics_path__: /${page} }`,
      ];
      const client = await startPrometheus(scene, [...formatJob('etcd', [scene.endpoint], settings), ...wiki]);
      await watchWikiJob(scene);
      return client;
    },
  },
  'a variable that two requests share': {
    faults: ['other CA'],
    async set(scene) {
      const pair = await scene.writeFaultyPair(APP_TLS, 'app');
      const lines = [
        `CA=${await scene.writeCompanyCa()}`,
        formatCurl({ ca: '"$CA"' }, WIKI_PAGE),
        formatCurl({ ca: '"$CA"', ...pair }, `https://${scene.endpoint}/metrics`),
      ];
      const { run, ...client } = await writeScript(scene, lines, {});
      await scene.watchCommand('the wiki’s request', `${asAccount('app')} ${SCRIPT} | grep '^wiki'`, /wiki/);
      return { ...client, works: () => run() };
    },
  },
  'a settings file that two scripts read': {
    faults: ['other CA'],
    async set(scene) {
      const settings = await scene.write('/etc/default/scripts', `CA_FILE=${await scene.writeCompanyCa()}\n`);
      const other = toText(['#!/bin/sh', `. ${settings}`, formatCurl({ ca: '"$CA_FILE"' }, WIKI_PAGE)]);
      await scene.watchCommand(
        'the wiki’s script',
        await scene.write('/usr/local/bin/wiki', other, { mode: 0o755 }),
        /wiki/,
      );
      const tls = { ca: '"$CA_FILE"', ...(await scene.writeFaultyPair(APP_TLS, 'app')) };
      const lines = [`. ${settings}`, formatCurl(tls, `https://${scene.endpoint}/metrics`)];
      const { run, ...client } = await writeScript(scene, lines, {});
      return { ...client, works: () => run() };
    },
  },
};

export const OTHER_TRAPS = { ...IDENTITY_TRAPS, ...PLACE_TRAPS, ...SHARING_TRAPS };
