/** Patterns for names, shared by schema and wizard; apart from the schema so that screens do not load zod. */

import { isIP } from 'node:net';
import { t } from '../base/language.ts';

export const PROFILE_NAME = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/;
export const NAME_RULE = t`Use up to 63 lowercase letters, digits and "-" (not first or last).`;
export const MEMBER_NAME = /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/;
/** A user name on a host. It must not begin with a dash, which could be read as an option. */
export const LOGIN_NAME = /^[A-Za-z_][A-Za-z0-9_.@-]*\$?$/;
/** A client certificate's common name, which is also the user of etcd's own user management. */
export const CLIENT_NAME = /^[A-Za-z0-9]([A-Za-z0-9._:@-]{0,62}[A-Za-z0-9])?$/;

/** Default URL of the members' metrics; kubeadm's choice. */
export const METRICS_URL = 'http://127.0.0.1:2381';
/** The metrics URL that other machines can reach too. */
export const OPEN_METRICS_URL = 'http://0.0.0.0:2381';

/** RFC 1123, with the underscore that some home networks use. */
const DNS_LABEL = /^[a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9_])?$/i;

export const isDnsName = (text: string): boolean =>
  text.length <= 253 &&
  isIP(text) === 0 &&
  !/^[\d.]+$/.test(text) &&
  text.split('.').every((label) => DNS_LABEL.test(label));

/** A valid SAN: an IP address, or a DNS name that may begin with a wildcard label. */
export const isCertificateName = (text: string): boolean => isIP(text) !== 0 || isDnsName(text.replace(/^\*\./, ''));

/** 0.0.0.0 and ::, in any spelling. */
export const isUnspecified = (address: string): boolean => /^(0+\.){3}0+$|^(0*:)+0*$/.test(address);

/** etcd's version in an image's tag (`registry.k8s.io/etcd:3.6.8-0`), undefined when it has none. */
export const parseImageVersion = (image: string): string | undefined =>
  /:v?(\d+\.\d+\.\d+)(?:-\d+)?(?:@|$)/.exec(image)?.[1];

/** A .local name is usually resolved by multicast DNS, which the official builds of etcd and etcdctl do not use. */
export const isMulticastName = (name = ''): boolean => name.toLowerCase().endsWith('.local');
