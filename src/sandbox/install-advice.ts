/** How to get one of etcd's programs onto this computer by hand, after the download failed. */
import { t } from '../base/language.ts';

const ON_LINUX = {
  etcd: [
    t`Add etcd 3.4 or later to your PATH, then run the command again. On Debian, Ubuntu and Raspberry Pi OS:`,
    'sudo apt-get install etcd-server && sudo systemctl disable --now etcd',
  ],
  etcdctl: [t`Install it, then run the same command again:`, 'sudo apt-get install etcd-client'],
};

export function adviseOnInstalling(program: 'etcd' | 'etcdctl'): string[] {
  if (process.platform === 'linux') return ON_LINUX[program];
  if (process.platform === 'darwin') return [t`Install it, then run the same command again:`, 'brew install etcd'];
  return [t`Get ${program} from github.com/etcd-io/etcd/releases, add its folder to your PATH, then try again.`];
}
