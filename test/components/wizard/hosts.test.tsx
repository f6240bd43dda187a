/** The wizard's list of hosts: adding, importing, editing, and the results of connection tests. */

import { describe, expect, test, vi } from 'vitest';
import { host } from '../../wizard/walk.ts';
import { hang, KEY, paste, waitFor } from '../draw.tsx';
import { drawWithHosts, HOSTS } from '../wizard-at.tsx';

const IMPORTABLE = {
  hosts: [
    { from: '~/.ssh/config', host: host('pi1', '10.0.11.1', { ssh: { host: 'pi1', user: 'pi' } }) },
    {
      from: '~/.ssh/config',
      through: 'bastion',
      host: host('attic', '10.0.41.1', { ssh: { host: 'attic', user: 'pi' } }),
    },
    { from: 'known_hosts', host: host('', '10.0.51.1', { ssh: {} }) },
  ],
  warnings: ['2 entries of known_hosts are hashed: nobody can read which hosts they are.'],
};

describe('the list of hosts', () => {
  test('shows facts, zones, warnings and failures, with remedies for the selected host', async () => {
    const hosts = [
      host('pi1', '10.0.11.3', { zone: 'az1' }),
      host('pi2', '10.0.21.2', { zone: 'az1', dnsNames: ['pi2.home'] }),
      host('pi3', '10.0.31.9', { zone: 'az2' }),
    ];
    const screen = drawWithHosts('hosts', hosts, {
      addresses: { '10.0.21.2': [{ address: '192.168.1.7', interface: 'wlan0' }] },
    });
    await screen.shows('connection refused');
    await screen.press(KEY.up);
    await screen.matchesSnapshot('ssh pi@10.0.11.9');
    await screen.press(KEY.up);
    await screen.shows(/❯ pi2.*pi2\.home[^❯]*also has 192\.168\.1\.7 \(wlan0\)/);
  });

  test('reports an incomplete address when it is entered, not while it is typed', async () => {
    const screen = drawWithHosts('hosts', []);
    for (const character of 'pi@10.0.11.1 10.0.11') {
      await screen.press(character);
      expect(screen.text()).not.toContain('✗');
    }
    await screen.press(KEY.enter);
    await screen.shows('✗');
  });

  test('keeps a long name apart from the address beside it', async () => {
    await drawWithHosts('hosts', [host('a-host-with-a-very-long-name', '10.0.21.2')]).shows(
      /a-host\S*… {2}10\.0\.21\.2/,
    );
  });

  test('keeps the line to add hosts visible below fifty of them', async () => {
    const hosts = Array.from({ length: 50 }, (_, index) => host(`pi${index}`, `10.0.${index}.1`));
    await drawWithHosts('hosts', hosts, { cluster: { probeHost: hang } }).fits('❯ + another host');
  });

  test('explains an invalid host in its field, and removes a host on x', async () => {
    const { shows, press, text, state } = drawWithHosts('hosts', []);
    await shows('Which hosts');
    await press('10.0.11.300', KEY.enter);
    await shows('Invalid IPv4 address');
    expect(text()).toContain('+ 10.0.11.300');
    await press(KEY.clear, '10.0.11.9', KEY.enter);
    await shows('connection refused');
    await press(KEY.up, 'x');
    expect(state().answers.hosts).toEqual([]);
  });

  test('stays on the line to add hosts after one was added, also after a look at the hosts above', async () => {
    const { press, shows, state } = drawWithHosts('hosts', HOSTS.slice(0, 1));
    await shows('another host');
    await press(KEY.up, KEY.down, 'pi@10.0.21.2', KEY.enter);
    await shows('2 members');
    await press('x');
    await shows('❯ + x');
    expect(state().answers.hosts).toHaveLength(2);
  });

  test('tests the login that was typed, not its beginnings, and keeps a host whose new name is invalid', async () => {
    const { press, shows, services, state, matchesSnapshot } = drawWithHosts('hosts', HOSTS.slice(0, 1));
    await shows('● Raspberry Pi OS');
    const probe = vi.spyOn(services, 'probeHost');
    await press(KEY.up, 'c', KEY.clear, 'P', 'i', ' ', '2');
    await matchesSnapshot('Invalid member name');
    expect(state().answers.hosts?.[0]?.name).toBe('pi1');
    await press(KEY.down, KEY.down, KEY.clear, 'pat@', '10.', '0.11', '.1');
    expect(probe).not.toHaveBeenCalled();
    await press(KEY.escape);
    await waitFor(() => expect(probe).toHaveBeenCalledTimes(1));
    expect(probe.mock.calls[0]?.[0].ssh).toEqual({ user: 'pat' });
  });

  test('reorders hosts on K and J and sets the zone of the selected host on z', async () => {
    const { press, shows, state, text } = drawWithHosts('hosts', HOSTS);
    await shows('3 members');
    await press(KEY.up, 'K');
    await waitFor(() => expect(state().answers.hosts?.map(({ name }) => name)).toEqual(['pi1', 'pi3', 'pi2']));
    await press('J', 'z');
    await shows('❯ zone');
    await press('az1', KEY.enter);
    await shows('❯ pi3');
    expect(text()).toContain('az1');
    expect(state().answers.hosts?.at(-1)).toMatchObject({ name: 'pi3', zone: 'az1' });
  });

  test('resolves a host name and explains in the field if it has no address', async () => {
    const { press, shows, state } = drawWithHosts('hosts', [], { names: { 'pi1.home': ['10.0.11.1'] } });
    await shows('Which hosts');
    await press('pi@pi1.home zone=az1');
    await shows('Press Enter to resolve pi1.home');
    await press(KEY.enter);
    await shows('pi@10.0.11.1');
    expect(state().answers.hosts).toMatchObject([{ name: 'pi1', dnsNames: ['pi1.home'], zone: 'az1' }]);
    await press('nowhere.home', KEY.enter);
    await shows('does not resolve');
    await shows('+ nowhere.home');
  });

  test('takes DNS names for hosts that were entered by address, and says which of them members use', async () => {
    const { press, shows } = drawWithHosts('hosts', HOSTS.slice(0, 2));
    await shows('DNS names  none; members use IP addresses');
    await press(KEY.down, KEY.enter, 'one.lan', KEY.enter, KEY.enter);
    await shows(/pi@10\.0\.11\.1 +one\.lan.*none for pi2; members use IP addresses/s);
    await press(KEY.down, KEY.enter, KEY.enter, 'two.lan', KEY.enter);
    await shows('❯ by DNS name');
    await press(KEY.escape);
    await shows('members use these names');
    await press(KEY.down, KEY.enter, KEY.enter, KEY.enter, KEY.up, KEY.enter);
    await shows('in certificates only; members use IP addresses');
  });

  test.each(['localhost', '127.0.0.1'])('adds this computer with its network address for %s', async (typed) => {
    const names = { localhost: ['fe80::1', '10.0.21.2'] };
    const { press, shows, state } = drawWithHosts('hosts', HOSTS.slice(0, 1), { names });
    await shows('Which hosts');
    await press(typed);
    await shows('Press Enter to add this computer.');
    await press(KEY.enter);
    await shows('2 members');
    expect(state().answers.hosts?.[1]).toMatchObject({ name: 'pi2', address: '10.0.21.2' });
    expect(state().answers.hosts?.[1]?.ssh).toEqual({});
  });

  test('reports a disconnected host without interrupting the user’s input', async () => {
    const unplug = new Map<string, () => void>();
    const { press, shows } = drawWithHosts('hosts', HOSTS, { unplug });
    await shows('3 members');
    await waitFor(() => expect(unplug.size).toBe(3));
    await press('10.0.4');
    unplug.get('10.0.21.2')?.();
    await shows('connection lost');
    await press('1.1', KEY.enter);
    await shows('10.0.41.1');
    await shows('use an odd number');
  });

  test('adds the valid lines of a paste, and keeps invalid ones with an explanation', async () => {
    const { press, shows, state } = drawWithHosts('hosts', []);
    await shows('Which hosts');
    await press('\x1b[200~10.0.0.1\n10.0.0.1\n10.0.0.\x07\n10.0.0.2\n\x1b[201~');
    await shows(/after\s+that:\s+1\s+host/);
    expect(state().answers.hosts?.map(({ address }) => address)).toEqual(['10.0.0.1', '10.0.0.2']);
    await press(KEY.clear, `\x1b[200~${'x'.repeat(10_000)}\x1b[201~`);
    await shows('is too long for a host');
    expect(state().typed.hosts).toHaveLength(10_000);
  });

  test('reports control characters that were removed from a paste', async () => {
    const { shows, press } = drawWithHosts('hosts', []);
    await shows('Which hosts');
    await press(paste('pi1=10.0\x1b[31m.11.1\u202e'));
    await shows('were removed');
  });

  test('shows only the names of a pasted inventory, which may contain a password', async () => {
    const { shows, press, text } = drawWithHosts('hosts', [], { cluster: { resolveNames: hang } });
    await shows('Which hosts');
    await press(paste('[etcd]\npi3.home ansible_password=hunter2\npi4.home'));
    await shows('resolving pi3.home, pi4.home');
    expect(text()).not.toContain('hunter2');
  });

  test('adds a pasted list to typed text, but lets it replace rejected text', async () => {
    const { shows, press } = drawWithHosts('hosts', []);
    await shows('Which hosts');
    await press('10.0.11.1', paste('10.0.21.1\n10.0.31.1'));
    await shows('3 members');
    await press('10.0.11.300', KEY.enter, paste('10.0.41.1\n10.0.51.1'));
    await shows('5 members');
  });

  test.each([
    ['at once', ['nuc1.lan\rnuc2.lan\r\rnuc3.lan\r']],
    ['key by key', ['nuc1.lan', KEY.enter, 'nuc2.lan', KEY.enter, 'nuc3.lan', KEY.enter]],
  ])('keeps names apart that are pasted without markers and arrive %s', async (_how, keys) => {
    const resolveNames = async ([name = '']: readonly string[]) => {
      await new Promise((resolve) => setTimeout(resolve, 200));
      return { [name]: [`10.0.${name[3]}1.1`] };
    };
    const { shows, press, state } = drawWithHosts('hosts', [], { cluster: { resolveNames } });
    await shows('Which hosts');
    await press(...keys);
    await shows(/another host.*3 members/s);
    expect(state().answers.hosts?.map(({ name }) => name)).toEqual(['nuc1', 'nuc2', 'nuc3']);
  });

  test('reads hosts from a file', async () => {
    const readHostFile = async () => ({ text: '10.0.11.1\n10.0.21.1\n' });
    const { shows, press } = drawWithHosts('hosts', [], { cluster: { readHostFile } });
    await shows('Which hosts');
    await press('./hosts.ini');
    await shows('Press Enter to read this file.');
    await press(KEY.enter);
    await shows('2 members');
  });
});

describe('hosts that this computer knows', () => {
  test('are selected from a checklist', async () => {
    const { press, shows, state, matchesSnapshot } = drawWithHosts('hosts', [], { importable: IMPORTABLE });
    await shows('Which hosts');
    await press(KEY.tab);
    await matchesSnapshot('❯ [ ] pi1');
    await press(' ', KEY.down, KEY.down, ' ');
    await shows('add 2');
    await press(KEY.enter);
    await shows('Which hosts');
    await shows('10.0.51.1');
    expect(state().answers.hosts?.map(({ name, address }) => `${name}=${address}`)).toEqual([
      'pi1=10.0.11.1',
      'pi2=10.0.51.1',
    ]);
  });

  test('are suggested, and Tab adds the first that matches what is typed', async () => {
    const pi = { from: 'this network', model: 'Raspberry Pi', host: host('', '10.0.61.1', { ssh: {} }) };
    const importable = { ...IMPORTABLE, hosts: [...IMPORTABLE.hosts, pi] };
    const { press, shows, state, text } = drawWithHosts('hosts', [], { importable });
    // Of 10.0.51.1 nothing is known but the address: it may be the router.
    await shows('Known hosts: pi1, attic, 10.0.61.1 (Raspberry Pi)');
    await press('me@10.0.5');
    await shows('tab add 10.0.51.1');
    await press(KEY.tab);
    await shows('1 member');
    expect(state().answers.hosts).toMatchObject([{ address: '10.0.51.1', ssh: { user: 'me' } }]);
    await press('10.0.77');
    await shows('❯ + 10.0.77');
    expect(text()).not.toContain('Known hosts:');
  });

  test('are shown with their source if there is room', async () => {
    const { shows, resize } = drawWithHosts('hosts', [], { importable: IMPORTABLE });
    await shows('Which hosts');
    await resize({ columns: 120, rows: 40 });
    await shows('Known hosts: pi1 (~/.ssh/config), attic (~/.ssh/config)');
  });

  test('may be none', async () => {
    const { shows, press } = drawWithHosts('hosts', []);
    await shows('Which hosts');
    await press(KEY.tab);
    await shows('No other hosts found.');
  });
});
