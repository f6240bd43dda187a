/** Registers the certificates page and its operations with the app. */

import type { Pages } from '../../feature.ts';
import { Certificates } from './certificates.tsx';

declare module '../../operations.ts' {
  interface Operations {
    /** Shows the plan of each phase, until one is declined. The options are `--lost` and `--to self-signed`. */
    'rotate-ca': { isLost?: boolean; toSelfSigned?: boolean };
    /** Revokes all certificates that the client has had. */
    revoke: { client: string };
  }
}

export const certs: Pages = {
  certificates: ({ onOperate, ...props }) => (
    <Certificates
      {...props}
      onRenew={(renew) => onOperate({ kind: 'replay', renew })}
      onRotateCa={() => onOperate({ kind: 'rotate-ca' })}
      onRevoke={(client) => onOperate({ kind: 'revoke', client })}
      onChange={(apply) => onOperate({ kind: 'settings', apply, fields: ['ca.vault.renewOnHosts'] })}
    />
  ),
};
