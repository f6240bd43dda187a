/** What a user sees of a command on hosts in memory: output, messages, exit code, changes on the hosts. */
import { afterAll, beforeAll, vi } from 'vitest';
import { type CommandOptions, Home } from './home.ts';
import { MemoryHost } from './memory-host.ts';
import { HOST_MESSAGES, nameValues, sortByHost } from './transcript.ts';

export class HostedHome<Name extends string> extends Home {
  readonly hosts: Record<Name, MemoryHost>;
  /** Messages of hosts that work at the same time: what is before the name, and the rest. */
  protected readonly kinds: RegExp = HOST_MESSAGES;
  /** Where a command changes something. */
  protected readonly place: string = 'on the hosts';
  /** Shown for what differs from run to run. */
  readonly words = new Map([[this.path, '~']]);

  /** @param addresses for hosts that are reached at the same port; absent: each has a port of its own */
  constructor(names: readonly Name[], addresses: Partial<Record<Name, string>> = {}) {
    super();
    // The first command loads every module.
    vi.setConfig({ testTimeout: 60_000, hookTimeout: 60_000 });
    this.hosts = Object.fromEntries(names.map((name) => [name, new MemoryHost()])) as Record<Name, MemoryHost>;
    beforeAll(async () => {
      let port = 0;
      for (const name of names) {
        const host = this.hosts[name];
        await host.start(addresses[name], addresses[name] && port);
        port = host.port;
        if (!this.words.has(`${port}`)) this.words.set(`${port}`, addresses[name] ? 'SSH' : `SSH-${name}`);
      }
    });
    afterAll(() => Promise.all(names.map((name) => this.hosts[name].stop())));
  }

  /** @returns a command line and all that came of it */
  async show(line: string, options: CommandOptions = {}): Promise<string> {
    const words = line.match(/'[^']*'|\S+/g)?.map((word) => word.replaceAll("'", '')) ?? [];
    const { code, stdout, stderr } = await this.run(words, options);
    const parts = Object.entries({
      output: stdout,
      messages: sortByHost(stderr, this.kinds),
      [this.place]: this.takeChanges().join(''),
    });
    const shown = parts.map(([name, text]) => (text === '' ? '' : `--- ${name}\n${text}`)).join('');
    return this.nameWords(`$ etcd-wizard ${line}\n${shown}--- exit ${code}\n`);
  }

  /** @returns what changed on the hosts since the last time */
  protected takeChanges(): string[] {
    return Object.entries<MemoryHost>(this.hosts).flatMap(([name, host]) =>
      host.changes.splice(0).map((change) => `${name}: ${change}\n`),
    );
  }

  showFile(host: Name, path: string): string {
    return this.nameWords(`${host}: ${path}\n${this.hosts[host].files.get(path)?.text}`);
  }

  /** @returns the text with names for what differs from run to run */
  nameWords(text: string): string {
    return nameValues([...this.words].reduce((named, [word, name]) => named.replaceAll(word, name), text));
  }
}
