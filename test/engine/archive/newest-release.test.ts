import { describe, expect, it } from 'vitest';
import { checkDownload } from '../../../src/engine/archive/newest-release.ts';
import { startMirror } from './mirror.ts';

const check = (environment: Record<string, string>) =>
  checkDownload('3.6.8', { environment, signal: new AbortController().signal });

describe('the release to download', () => {
  it.each<[string, string[], string]>([
    ['is the known one if there is no later patch', ['3.6.8', '3.7.0'], '3.6.8'],
    ['is the newest patch, also beyond a withdrawn one', ['3.6.8', '3.6.9', '3.6.11', '3.6.14', '3.6.17'], '3.6.17'],
    ['is a later one if a mirror has dropped the known one', ['3.6.10'], '3.6.10'],
  ])('%s', async (_, published, release) => {
    expect(await check(await startMirror(published))).toEqual({ release, problem: '' });
  });

  it('is the known one if the server answers every request with a web page', async () => {
    const page = '<html>No results for etcd-v3.6.9-linux-amd64.tar.gz</html>';
    expect(await check(await startMirror(['3.6.8'], page))).toEqual({ release: '3.6.8', problem: '' });
  });

  it('is the known one if the server cannot be reached', async () => {
    const found = await check({ ETCD_WIZARD_RELEASES: 'http://127.0.0.1:2' });
    expect(found).toEqual({ release: '3.6.8', problem: expect.stringContaining('ECONNREFUSED') });
  });
});

describe('a known release that cannot be downloaded', () => {
  const checkKnown = async (published: string[], status?: number, known = '3.6.18') =>
    checkDownload(known, { environment: await startMirror(published, status), signal: new AbortController().signal });

  it.each([
    [['3.6.16', '3.6.17'], '3.6.17'],
    [['3.6.15'], '3.6.15'],
  ])('gives way to the nearest of %j if it is not published', async (published, release) => {
    expect(await checkKnown(published)).toEqual({ release, problem: '' });
  });

  it.each([403, 503])('stays if the server returns %i', async (status) => {
    const problem = expect.stringContaining(String(status));
    expect(await checkKnown(['3.6.17'], status)).toEqual({ release: '3.6.18', problem });
  });

  it('stays if the previous release has a known fault', async () => {
    const problem = expect.stringContaining('404');
    expect(await checkKnown(['3.6.0'], 404, '3.6.1')).toEqual({ release: '3.6.1', problem });
  });
});
