/** Each case is filed under the family of the cause that it is about. */
export const FAMILIES = [
  'name',
  'trust',
  'dates',
  'usage',
  'file',
  'client',
  'protocol',
  'network',
  'start',
  'setting',
  'membership',
  'data',
  'machine',
  'access',
  'noise',
  'no-finding',
];
