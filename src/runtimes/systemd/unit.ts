/**
 * A member's systemd unit. Avoid changing its text: a replay restarts every member whose unit has changed, apart from
 * the lines that `withoutStartCheck` removes.
 */
import { quoteUnitWord } from '../../base/quote.ts';
import { renderDiskSettings } from '../../etcd/data-disk.ts';
import { renderHeader } from '../../etcd/render.ts';
import { type Layout, listWritablePaths } from '../layout.ts';
import { START_CHECK_FILE } from '../start-check/index.ts';

/**
 * The unit waits without limit for the other members, which may boot much later, and restarts without limit: a cluster
 * recovers by itself after a time without power, clock or address.
 * @param disks mount points of the disks that hold the member's data, apart from the system disk
 */
export function renderUnit(cluster: string, layout: Layout, binary: string, disks: readonly string[] = []): string {
  // In kubeadm's layout keys belong to root, mode 0600. The capability lets the user etcd read them, and nothing more.
  const capability = layout.keyFile.owner === 'root' ? 'CAP_DAC_READ_SEARCH' : '';
  // The lines that keep etcd from starting while such a disk is not mounted.
  const diskGuard = renderDiskSettings(disks);
  // With "-", a deleted folder gets the start check's advice instead of an error of systemd.
  const writablePaths = listWritablePaths(layout).map((path) => quoteUnitWord(`-${path}`));
  return `${renderHeader(cluster)}
[Unit]
Description=etcd member of ${cluster}
Documentation=https://etcd.io/docs/ man:etcd(1)
Wants=network-online.target time-sync.target
After=network-online.target time-sync.target
# Never give up: an address or a clock may come minutes after boot.
StartLimitIntervalSec=0
${diskGuard.unit}
[Service]
Type=notify
User=etcd
Group=etcd
EnvironmentFile=${layout.confFile}
${diskGuard.service}ExecStartPre=/bin/sh ${START_CHECK_FILE}
ExecStart=${quoteUnitWord(binary)}
Restart=always
RestartSec=2s
# etcd reports ready once it has joined a quorum; until then it waits for the others.
TimeoutStartSec=infinity
TimeoutStopSec=60s
LimitNOFILE=65536
OOMScoreAdjust=-900
UMask=0077

NoNewPrivileges=yes
CapabilityBoundingSet=${capability}
AmbientCapabilities=${capability}
ProtectSystem=strict
ReadWritePaths=${writablePaths.join(' ')}
ProtectHome=yes
PrivateTmp=yes
PrivateDevices=yes
ProtectHostname=yes
ProtectClock=yes
ProtectKernelLogs=yes
ProtectKernelModules=yes
ProtectKernelTunables=yes
ProtectControlGroups=yes
RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6 AF_NETLINK
RestrictNamespaces=yes
RestrictRealtime=yes
RestrictSUIDSGID=yes
LockPersonality=yes
SystemCallArchitectures=native
SystemCallFilter=@system-service
SystemCallErrorNumber=EPERM

[Install]
WantedBy=multi-user.target
`;
}

/**
 * The unit without the lines that matter only before a start, so that a reload is enough for them. The writable paths
 * change only together with etcd's settings.
 */
export const withoutStartCheck = (unit: string): string =>
  unit.replace(/^(# The data is on a disk .*|(Wants|After)=.*\.mount|(ExecStartPre|ReadWritePaths)=.*)\n/gm, '');
