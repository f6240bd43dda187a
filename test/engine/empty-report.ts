/** The shortest answer of a host to the questions of a plan. @param records more lines of it */
export const formatEmptyReport = (records = ''): string =>
  `@etcd-wizard-clock 1700000000\n@etcd-wizard-look root uid=0(root)\n@etcd-wizard-facts\n${records}end\t\n`;
