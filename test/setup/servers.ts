/** Servers that read what hand-offs print, and what translates addresses, from Debian's packages: fetched and unpacked, never installed (they would start). */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { unpackPackages } from './apt.ts';
import { once } from './cache.ts';
import { must } from './process.ts';

/** Bookworm's, with the libraries that a machine without them lacks: they run on newer ones, too. */
const PACKAGES = {
  unbound: ['unbound', 'libevent-2.1-7', 'libnghttp2-14', 'libprotobuf-c1', 'libpython3.11', 'libexpat1', 'libssl3'],
  bind: [
    ...['bind9', 'bind9-utils', 'bind9-libs', 'libuv1', 'libfstrm0', 'libjemalloc2', 'libjson-c5', 'liblmdb0'],
    ...['libmaxminddb0', 'libnghttp2-14', 'libprotobuf-c1', 'libssl3', 'libxml2', 'libicu72', 'libcap2'],
    ...['libgssapi-krb5-2', 'libkrb5-3', 'libk5crypto3', 'libkrb5support0', 'libcom-err2', 'libkeyutils1'],
  ],
  prometheus: ['prometheus'],
  haproxy: ['haproxy', 'liblua5.3-0', 'libopentracing-c-wrapper0', 'libopentracing1', 'libpcre2-8-0', 'libssl3'],
  nginx: ['nginx', 'libpcre2-8-0', 'libssl3'],
  patroni: [
    ...['patroni', 'python3-click', 'python3-colorama', 'python3-dateutil', 'python3-dnspython', 'python3-idna'],
    ...['python3-prettytable', 'python3-psutil', 'python3-six', 'python3-urllib3', 'python3-wcwidth', 'python3-yaml'],
    ...[
      'python3-cdiff',
      'python3-etcd',
      'python3-pkg-resources',
      'python3-psycopg2',
      'libpq5',
      'libldap-2.5-0',
      'libsasl2-2',
      'libyaml-0-2',
    ],
  ],
  nft: [
    'nftables',
    'libnftables1',
    'libnftnl11',
    'libjansson4',
    'libxtables12',
    'libmnl0',
    'libedit2',
    'libbsd0',
    'libmd0',
  ],
} as const;
export type Server = keyof typeof PACKAGES;

/** A command that shows whether it runs here. */
const VERSION_COMMANDS: Record<Server, [program: string, argument: string]> = {
  unbound: ['usr/sbin/unbound', '-V'],
  bind: ['usr/sbin/named', '-V'],
  prometheus: ['usr/bin/prometheus', '--version'],
  haproxy: ['usr/sbin/haproxy', '-v'],
  nginx: ['usr/sbin/nginx', '-v'],
  patroni: ['usr/bin/patronictl', 'version'],
  nft: ['usr/sbin/nft', '--version'],
};

export interface Unpacked {
  /** Path of a program in its `usr/sbin` or `usr/bin`. */
  program(path: string): string;
  /** Environment by which it finds its libraries. */
  env: Record<string, string>;
}

/** For `describe.skipIf`: undefined where this machine cannot have it (not Debian, no network), and then that is said. */
export async function findServer(server: Server): Promise<Unpacked | undefined> {
  try {
    // All at once: most of the time goes into the lists of packages.
    const packages = [...new Set(Object.values(PACKAGES).flat())];
    const folder = await once('servers', { release: 'bookworm', packages }, async (part) => {
      await unpackPackages('bookworm', packages, part);
      await rm(join(part, '.apt'), { recursive: true });
    });
    const libraries = (await must('find', [folder, '-name', '*.so.*', '-printf', '%h\n'])).split('\n').filter(Boolean);
    const found: Unpacked = {
      program: (path) => join(folder, path),
      env: {
        PATH: process.env.PATH ?? '',
        LD_LIBRARY_PATH: [...new Set(libraries)].join(':'),
        PYTHONPATH: join(folder, 'usr/lib/python3/dist-packages'),
      },
    };
    const [program, argument] = VERSION_COMMANDS[server];
    await must(found.program(program), [argument], { env: found.env });
    return found;
  } catch (error) {
    console.error(`${server} could not be fetched with apt or does not run here: its tests are skipped. ${error}`);
    return undefined;
  }
}
