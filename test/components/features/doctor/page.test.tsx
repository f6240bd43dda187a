/** Where a diagnosis starts: the doctor's menu, its form and the field for pasted logs. */

import { describe, expect, test, vi } from 'vitest';
import { MAX_COUNT } from '../../../../src/base/limits.ts';
import type { DoctorServices } from '../../../../src/doctor/guide/services.ts';
import { fakeReport } from '../../../terminal/fixtures/doctor.ts';
import { KEY, paste, settle } from '../../draw.tsx';
import { show } from './show.tsx';

describe('the doctor’s start screen', () => {
  test('offers pasting, symptoms, endpoints and the readable saved clusters', async () => {
    await show().matchesSnapshot('homelab');
  });

  test('diagnoses a selected saved cluster', async () => {
    const diagnose = vi.fn(async (..._given: unknown[]) => fakeReport());
    const screen = show({ services: { diagnose } });
    await screen.shows('homelab');
    await screen.press(KEY.down, KEY.down, KEY.down, KEY.down, KEY.enter);
    await screen.shows('✗ A peer certificate');
    expect(diagnose.mock.calls[0]?.[0]).toEqual({ profile: 'homelab' });
  });

  test('lists everyday symptoms first and log messages one level below', async () => {
    const explainSymptom = vi.fn(async () => fakeReport());
    const screen = show({ services: { explainSymptom } });
    await screen.press(KEY.down, KEY.down, KEY.enter);
    await screen.matchesSnapshot('❯ etcdctl hangs');
    await screen.press(KEY.down, KEY.enter);
    await screen.shows('❯ tls: bad certificate');
    await screen.press(KEY.enter);
    await screen.shows('Check the cluster');
    expect(explainSymptom).toHaveBeenCalledWith('remote-bad-certificate');
    await screen.press(KEY.escape);
    await screen.shows('Which message');
    await screen.press(KEY.escape);
    await screen.shows('❯ A specific error message');
  });

  test('explains text that is pasted on the menu', async () => {
    const screen = show();
    await screen.shows('homelab');
    await screen.press(paste('Error: context deadline exceeded'));
    await screen.shows('What was pasted');
  });

  test('returns to a report from the explanation of a text that was pasted on it', async () => {
    const screen = show({ services: { diagnose: async () => ({ ...fakeReport(), title: 'The first report' }) } });
    await screen.shows('homelab');
    await screen.press(KEY.down, KEY.down, KEY.down, KEY.down, KEY.enter);
    await screen.shows('The first report');
    await screen.press(paste('Error: context deadline exceeded'));
    await screen.shows('What was pasted');
    await screen.press(KEY.escape);
    await screen.shows('The first report');
  });

  test('says which fields come from the environment until they are changed', async () => {
    const readEndpoints = () => ({ endpoints: '', cacert: '/etc/ca.pem', cert: '', key: '', ssh: '' });
    const screen = show({ services: { readEndpoints } });
    await screen.press(KEY.down, KEY.down, KEY.down, KEY.enter);
    await screen.shows('SSH logins');
    expect(screen.text()).not.toContain('ETCDCTL_');
    await screen.press(KEY.down, KEY.down);
    await screen.shows('from ETCDCTL_CACERT');
    await screen.press('x');
    await screen.shows('/etc/ca.pemx');
    expect(screen.text()).not.toContain('ETCDCTL_');
  });

  test('moves through the endpoint fields with Enter and requires a login or an endpoint', async () => {
    const diagnose = vi.fn(async (..._given: unknown[]) => fakeReport());
    const screen = show({ services: { diagnose } });
    await screen.press(KEY.down, KEY.down, KEY.down, KEY.enter);
    await screen.shows('SSH logins');
    await screen.press('\x07');
    await screen.matchesSnapshot('Type at least one login or endpoint');
    await screen.press('pi@10.0.11.1', KEY.down);
    await screen.press('10.0.11.1:2379', KEY.enter, 'ca.pem', KEY.enter, 'c.pem', KEY.enter, 'k.pem', KEY.enter);
    await screen.shows('✗ A peer certificate');
    expect(diagnose.mock.calls[0]?.[0]).toEqual({
      endpoints: '10.0.11.1:2379',
      cacert: 'ca.pem',
      cert: 'c.pem',
      key: 'k.pem',
      ssh: 'pi@10.0.11.1',
      isGuided: true,
    });
  });
});

describe('the doctor’s paste field', () => {
  const opened = async (explain: DoctorServices['explain']) => {
    const screen = show({ services: { explain } });
    await screen.press(KEY.enter);
    await screen.shows('paste or type here');
    return screen;
  };
  const explaining = () => vi.fn(async (_text: string) => fakeReport({ title: 'What was pasted' }));

  test('accepts a log of 200 lines and over 10,000 characters, also in chunks', async () => {
    const explain = explaining();
    const log = Array.from({ length: 200 }, (_, row) => `line ${row} ${'x'.repeat(60)}`).join('\n');
    expect(log.length).toBeGreaterThan(10_000);
    const screen = await opened(explain);
    const whole = paste(log);
    await screen.press(whole.slice(0, 4000), whole.slice(4000, 9000), whole.slice(9000));
    await screen.matchesSnapshot('200 lines');
    await screen.press(KEY.enter);
    await screen.shows('What was pasted');
    expect(explain).toHaveBeenCalledWith(log, undefined);
  });

  test('refuses a paste beyond the limit instead of explaining a part', async () => {
    const explain = explaining();
    const screen = await opened(explain);
    await screen.press(paste(`one\n${'x'.repeat(MAX_COUNT.pastedCharacters)}`), KEY.enter);
    await screen.shows('8 million');
    await settle(500);
    await screen.press(KEY.clear, 'x', KEY.enter);
    await screen.shows('What was pasted');
    expect(explain.mock.calls).toEqual([['x', undefined]]);
  });

  test('keeps line breaks as text if the terminal does not mark pastes', async () => {
    const explain = explaining();
    const screen = await opened(explain);
    await screen.press('first line of it\r', 'second line of it\r', 'third line of it\r');
    await screen.shows('What was pasted');
    expect(explain.mock.calls).toEqual([['first line of it\nsecond line of it\nthird line of it', undefined]]);
  });

  test('appends a second paste, clears the text on ^U and ignores Enter while empty', async () => {
    const explain = explaining();
    const screen = await opened(explain);
    await screen.press(KEY.enter, paste('one\ntwo\n'), paste('three\nfour'));
    await screen.shows('4 lines');
    await screen.press(KEY.clear);
    await screen.shows('paste or type here');
    await screen.press('x', KEY.enter);
    await screen.shows('What was pasted');
    expect(explain.mock.calls).toEqual([['x', undefined]]);
  });

  test('keeps the pasted text when the user returns from the report', async () => {
    const screen = await opened(explaining());
    await screen.press(paste('one\ntwo'), KEY.enter);
    await screen.shows('What was pasted');
    await screen.press(KEY.escape);
    await screen.shows('2 lines');
  });
});
