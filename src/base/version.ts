declare const ETCD_WIZARD_VERSION: string | undefined;

/** Such as `1.0.0+1a2b3c4d`, with the commit. Set by the build; `dev` when run from source. */
export const VERSION: string = typeof ETCD_WIZARD_VERSION === 'string' ? ETCD_WIZARD_VERSION : 'dev';
