/**
 * The values for the placeholders in discovery*.sh. Those parts of the facts script report etcd's processes, services,
 * static pods, containers and settings files. With the question `discover`, they also search for whatever starts etcd
 * on a host without a profile.
 *
 * They run no program of a container, and as root they read no file that the process itself cannot read.
 */

const MAX_BYTES_PER_FILE = 65536;
const MAX_FILES = 60;

/**
 * A pattern for grep -E that finds etcd as a word of a command: etcd, etcd3, etcd-v3.5.9, etcd-server and the like,
 * with or without a path. It is inserted between single quotes, hence each `'\''`.
 */
const ETCD_WORD_PATTERN = `(.*[/ "'\\''=])?etcd(-?v?[0-9][^ "'\\'']*|-server|-member|-wrapper)?([ "'\\'';:@]|$)`;

/**
 * The Go template for `docker inspect` and `podman inspect`. It selects single fields, because labels, annotations and
 * the creating command may hold secrets. The output is one JSON object, then a line for each variable and each mount,
 * and one for Compose.
 */
const INSPECT_TEMPLATE = (() => {
  const toJsonFields = (fields: readonly string[]) =>
    fields.map((field) => `"${field.replace(/^.*\./, '')}":{{json .${field}}}`).join(',');
  const stateFields = ['State.Status', 'State.ExitCode', 'State.OOMKilled', 'State.Error', 'State.Pid'];
  const hostFields = [
    'HostConfig.NetworkMode',
    'HostConfig.UsernsMode',
    'HostConfig.PortBindings',
    'HostConfig.ExtraHosts',
  ];
  const generalFields = [
    'Name',
    'Path',
    'Args',
    'RestartCount',
    'Config.Image',
    'Config.User',
    'Config.WorkingDir',
    'Mounts',
  ];
  const newline = '{{"\\n"}}';
  const tab = '{{"\\t"}}';
  const label = (name: string) => `(index .Config.Labels "com.docker.compose.${name}")`;
  const composeFields = ['project', 'service', 'project.working_dir', 'project.config_files'].map(
    (name) => `"${name.replace(/^.*\./, '')}":{{json ${label(name)}}}`,
  );
  const composeColumns = ['version', 'project.working_dir', 'project.config_files'].map((name) => `{{${label(name)}}}`);
  return [
    `{${toJsonFields([...generalFields, ...stateFields, ...hostFields, 'NetworkSettings.Networks', 'GraphDriver'])},${composeFields.join(',')}}${newline}`,
    `{{range .Config.Env}}{{json .}}${newline}{{end}}`,
    `{{range .Mounts}}mount${tab}{{.Destination}}${tab}{{.Source}}${newline}{{end}}`,
    `compose${tab}v${composeColumns.join(tab)}${newline}`,
  ].join('');
})();

export const DISCOVERY_VALUES = {
  TEXT: MAX_BYTES_PER_FILE,
  TEXTS_LIMIT: MAX_FILES,
  WORD: ETCD_WORD_PATTERN,
  INSPECTED: INSPECT_TEMPLATE,
};
