/** K3s is not available here: a fake installer creates a k3s.service that runs the real kube-apiserver with the drop-in's values. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Host } from './host.ts';

export const DROP_INS = '/etc/rancher/k3s/config.yaml.d';

const FAKE_K3S = `#!/bin/sh
get() { sed -n "s/^datastore-$1: //p" ${DROP_INS}/*.yaml; }
cd /root
[ -f sa.key ] || openssl genrsa -out sa.key 2048
echo 'lab,lab,1,system:masters' >tokens.csv
exec kube-apiserver --etcd-servers="$(get endpoint)" --etcd-cafile="$(get cafile)" --etcd-certfile="$(get certfile)" \\
  --etcd-keyfile="$(get keyfile)" --service-account-key-file=sa.key --service-account-signing-key-file=sa.key \\
  --service-account-issuer=lab --token-auth-file=tokens.csv --watch-cache=false --advertise-address="$1"
`;
/** Like the real installer, it calls sudo while its input is the pipe. */
const fakeDownload = (address: string) => `#!/bin/sh
cat <<'END'
printf '[Service]\\nExecStart=/usr/local/bin/k3s ${address}\\nKillSignal=SIGKILL\\n[Install]\\nWantedBy=multi-user.target\\n' | sudo tee /etc/systemd/system/k3s.service
sudo systemctl enable --now k3s
END
`;

/** @param kubernetes the folder that has kube-apiserver */
export async function fakeK3sInstaller(server: Host, kubernetes: string): Promise<void> {
  const mode = 0o755;
  await server.write('/usr/bin/kube-apiserver', await readFile(join(kubernetes, 'kube-apiserver')), { mode });
  await server.write('/usr/local/bin/k3s', FAKE_K3S, { mode });
  await server.write('/usr/local/bin/curl', fakeDownload(server.address), { mode });
}
