/** The one catalogue of causes: screens, JSON, documentation and tests read it. A file a family. */

import { ACCESS } from './causes/access.ts';
import { BOOTSTRAP } from './causes/bootstrap.ts';
import { CLIENT_CAUSES } from './causes/client.ts';
import { DATA } from './causes/data.ts';
import { DATES } from './causes/dates.ts';
import { END, TOOL } from './causes/end.ts';
import { FILE } from './causes/file.ts';
import { MACHINE } from './causes/machine.ts';
import { MEMBERSHIP } from './causes/membership.ts';
import { NAME, USAGE } from './causes/name.ts';
import { NETWORK } from './causes/network.ts';
import { NOISE } from './causes/noise.ts';
import { OPENSSL, PEM } from './causes/pem.ts';
import { PROTOCOL } from './causes/protocol.ts';
import { ROUTING } from './causes/routing.ts';
import { SETTING, SETTING_SOURCE } from './causes/setting.ts';
import { START } from './causes/start.ts';
import { TRUST } from './causes/trust.ts';
import { CONTAINER } from './causes/unit.ts';
import { toObservation } from './rules/frame.ts';
import { measure } from './rules/measure.ts';
import { CLIENT_SYMPTOMS } from './symptoms/client.ts';
import { CLUSTER_SYMPTOMS } from './symptoms/cluster.ts';
import { CONNECTION_SYMPTOMS } from './symptoms/connection.ts';
import { HANDSHAKE_SYMPTOMS } from './symptoms/handshake.ts';
import { GENERAL_SYMPTOMS } from './symptoms/rest.ts';
import type { Catalogue, Symptom } from './types.ts';

const ENTRIES: readonly Symptom[] = [
  ...CONNECTION_SYMPTOMS,
  ...HANDSHAKE_SYMPTOMS,
  ...CLIENT_SYMPTOMS,
  ...CLUSTER_SYMPTOMS,
  ...GENERAL_SYMPTOMS,
];

/** What several causes produce: it says for certain that something is wrong, and not yet what. */
const SYMPTOMS: readonly Symptom[] = ENTRIES.map(({ lineRules = [], ...symptom }) => ({
  ...symptom,
  lineRules: lineRules.map((rule) => ({ blames: 'nobody', ...rule })),
  observe: (evidence) =>
    measure(evidence)
      .filter(({ id }) => id === symptom.id)
      .map((sign) => ({ ...toObservation(symptom.id, sign), certainty: 'possible' })),
}));

export const CATALOGUE: Catalogue = {
  causes: [
    ...NAME,
    ...TRUST,
    ...DATES,
    ...USAGE,
    ...FILE,
    ...PEM,
    ...OPENSSL,
    ...CLIENT_CAUSES,
    ...PROTOCOL,
    ...NETWORK,
    ...ROUTING,
    ...CONTAINER,
    ...START,
    ...END,
    ...TOOL,
    ...SETTING,
    ...SETTING_SOURCE,
    ...MEMBERSHIP,
    ...BOOTSTRAP,
    ...DATA,
    ...MACHINE,
    ...ACCESS,
    ...NOISE,
  ],
  symptoms: SYMPTOMS,
};
