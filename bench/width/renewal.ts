/** `certs renew --all` on three members, against cfssl and ssh. */
import { alternate, type Row } from '../report.ts';
import { applySettings } from './apply-settings.ts';
import { withFilledCluster } from './filled-cluster.ts';
import { featureRows, floorRow } from './rows.ts';
import { runByHand } from './upkeep-by-hand.ts';

export const renewal = (runs: number): Promise<Row[]> =>
  withFilledCluster({}, async (cluster) => {
    const measureSize = async (count: number) => {
      const clients = Array.from({ length: count }, (_, index) => (index === 0 ? 'root' : `app${index}`));
      await applySettings(
        cluster,
        ['certificates', 'clients'],
        clients.map((commonName) => ({ commonName })),
      );
      const times = await alternate(runs, {
        wizard: () => cluster.measure('certs', 'renew', 'homelab', '--all'),
        check: () => cluster.measure('certs', 'renew', 'homelab'),
        plain: () => runByHand(cluster, 'renew', String(count)),
      });
      return { size: `${count} clients`, ...times };
    };
    const [usual, tenfold] = [await measureSize(5), await measureSize(50)];
    return [
      ...featureRows('`certs renew --all`', 'cfssl and ssh', usual, tenfold),
      ...[usual, tenfold].map(({ size, plain, check }) =>
        floorRow(`${size}: that script, and \`certs renew\` with nothing due`, [plain, check], plain),
      ),
    ];
  });
