/**
 * Schema of the profile's `notify` section: where the hosts send alerts. The password or token is not in the profile.
 */

import * as z from 'zod';
import { LANGUAGES, type Language, t } from '../base/language.ts';
import { line, oneOf } from './fields.ts';
import { findService, isMailServer } from './notify-services.ts';

const EXPECTED_DESTINATION = t`ntfy:https://SERVER/TOPIC, matrix:https://SERVER/!ROOM, mail:ADDRESS, webhook or command:/PATH`;
const EXPECTED_MAIL_SERVER = t`smtps://SERVER or smtp://SERVER, with a port if it is not the default`;
const EXPECTED_LOGIN = t`the username that the hosts use to log in to the mail server`;

export const notify = z
  .strictObject(
    {
      to: line(EXPECTED_DESTINATION).refine((text) => findService(text) !== undefined, EXPECTED_DESTINATION),
      /** Mail server. */
      server: line(EXPECTED_MAIL_SERVER).refine(isMailServer, EXPECTED_MAIL_SERVER).optional(),
      login: line(EXPECTED_LOGIN)
        .regex(/^[^\s:"\\]+$/, EXPECTED_LOGIN)
        .optional(),
      /** Language of the alerts: the user's language at setup. */
      language: oneOf(Object.keys(LANGUAGES) as [Language, ...Language[]]).default('en'),
    },
    { error: t`settings such as { to: ntfy:https://ntfy.sh/TOPIC }` },
  )
  .refine(({ to, server }) => to.startsWith('mail:') === (server !== undefined), {
    error: t`a mail server if, and only if, you use mail:ADDRESS`,
    path: ['server'],
  });

export type NotifySettings = z.output<typeof notify>;
