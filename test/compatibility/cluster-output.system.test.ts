/** Events of `try`, and what `health` and `doctor` print of its cluster: every released field and exit code is still there. */
import { dirname } from 'node:path';
import { describe, expect, it } from 'vitest';
import { findEtcd } from '../setup/etcd.ts';
import { BuiltHome } from '../support/home.ts';
import { JsonOutput } from './json-output.ts';

const output = new JsonOutput('output-b2427efa/cluster-output.ndjson');
const binaries = await findEtcd('3.5');
const home = new BuiltHome();

describe.skipIf(binaries === undefined)(
  'JSON output with an embedded cluster of one member',
  { timeout: 100_000 },
  () => {
    const env = { PATH: `${dirname(binaries?.etcd ?? '')}:${process.env.PATH}` };

    it('keeps the released fields and exit codes of try, health and doctor', async () => {
      const { stdout, stderr } = await home.shell(
        `timeout --foreground -s INT 90 $W try --members 1 --json >events 2>log & try=$!
      until grep -q ETCDCTL_KEY log; do kill -0 $try || exit; sleep 0.1; done
      eval "$(grep ^export log)"
      run() { $W --json "$@"; echo "= $? $*"; }
      run health
      run health --endpoints "$ETCDCTL_ENDPOINTS,https://127.0.0.1:1"
      run doctor --cacert "$ETCDCTL_CACERT" --cert "$ETCDCTL_CERT" --key "$ETCDCTL_KEY"
      unset ETCDCTL_CERT ETCDCTL_KEY
      run doctor
      kill -INT $try; wait $try; code=$?
      cat events; echo "= $code try"`,
        { env, timeoutMs: 95_000 },
      );
      const outputs = [...stdout.matchAll(/((?:\{.*\n)+)= (\d+) (.*)\n/g)];
      expect(outputs, stderr).toHaveLength(5);
      for (const [, lines = '', code, args = ''] of outputs)
        output.check(args.replace(/ (https:|\/)\S+/g, ''), Number(code), lines);
    });

    it('exits with 130 when try is interrupted', async () => {
      const { stdout, stderr } = await home.shell(
        '$W try --once --json >begun & try=$!; until [ -s begun ]; do sleep 0.1; done; kill -INT $try; wait $try; echo $?; tail -n 1 begun',
        { env },
      );
      const [code, last = ''] = stdout.split('\n');
      expect(code, stderr).toBe('130');
      expect(JSON.parse(last)).toMatchObject({ error: { code: 'interrupted' } });
    });
  },
);
