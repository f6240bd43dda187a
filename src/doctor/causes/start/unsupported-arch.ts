import { t } from '../../../base/language.ts';
import { etcdIsRunning } from '../../checks/contradictions.ts';
import { type Cause, DOWN, type Pattern } from '../types.ts';
import { ARCH_IS_SET } from './shared.ts';

const getArch: Pattern['values'] = ({ groups }, { fields }) => ({ arch: groups?.arch ?? fields.arch ?? 'arm' });

export const unsupportedArch: Cause = {
  id: 'unsupported-arch',
  family: 'start',
  title: t`etcd starts on this processor only if a variable allows it`,
  explanation: t`The etcd project does not test every processor. On the others (32-bit ARM and x86; up to 3.4 also 64-bit ARM, as in a Raspberry Pi) it starts only if the variable ETCD_UNSUPPORTED_ARCH has exactly the name that Go gives the processor: arm, not armv7l. 3.5 then says that the variable is set, although it is not.`,
  confusedWith: {
    'routine-warnings': t`If etcd goes on after this line, the variable is set, and nothing is wrong.`,
  },
  // etcdmain, checkSupportArch, of 3.3 to 3.7.
  patterns: [
    {
      match:
        /unsupported (?:platform|architecture) without ETCD_UNSUPPORTED_ARCH(?:=(?<arch>\w{1,12}))?|Refusing to run etcd on unsupported architecture/i,
      certainty: 'proved',
      values: getArch,
    },
    // 3.5 prints the same words whether it starts or not: only the level tells.
    { match: ARCH_IS_SET, on: 'text', certainty: 'proved', values: getArch, when: ({ level }) => level === 'error' },
    {
      match: ARCH_IS_SET,
      on: 'text',
      certainty: 'possible',
      values: getArch,
      when: ({ level }, { groups }) => level === undefined && groups?.quoted === undefined,
    },
  ],
  ruledOutBy: [etcdIsRunning],
  leadsTo: DOWN,
  instructions: t`Set ETCD_UNSUPPORTED_ARCH={arch} in the environment of the service, then start it again.`,
  commands: ['echo Environment=ETCD_UNSUPPORTED_ARCH={arch}  # in the unit, under [Service]'],
  fixedBy: 'replay',
  remedies: {
    k0s: {
      instructions: t`K0s starts etcd itself, so K0s has to get the variable. "export" before "sudo" does not help: sudo drops it. Newer releases of K0s set it themselves.`,
      commands: ['sudo ETCD_UNSUPPORTED_ARCH={arch} k0s controller'],
    },
    command: {
      instructions: t`Set the variable in the same command: "export" before "sudo" does not help, because sudo drops it.`,
      commands: ['ETCD_UNSUPPORTED_ARCH={arch} etcd'],
    },
    container: {
      instructions: t`Set the variable in the container: -e ETCD_UNSUPPORTED_ARCH={arch} when it is created, or under "environment:" of a compose file.`,
    },
    'static-pod': {
      instructions: t`Put the variable into the manifest, under "env:" of the container: the kubelet then starts it again.`,
      commands: ['sudo grep -n -A3 env: /etc/kubernetes/manifests/etcd.yaml'],
    },
  },
};
