/** The column titles and setting names that the host list readers know, and what each one means. */

/**
 * Titles of values by what they mean, the more specific first: variables of Ansible and kubespray, fields of KubeKey,
 * k0sctl, RKE and profiles, keys of configuration files, titles of spreadsheets in the program's languages and in
 * German. `address` is the (private) address on which etcd listens; `login` is the address for SSH, if it differs.
 * The spread sublists only keep related titles together.
 */
const TITLES = {
  name: [
    ...['etcd_member_name', 'member name', 'hostname override', 'inventory_hostname', 'name', 'hostname', 'node name'],
    ...[
      'metadata name',
      'tags name',
      'vm name',
      'virtual machine',
      'instance name',
      'device name',
      'container name',
      'computer name',
    ],
    ...['server name', 'client hostname', 'node', 'server', 'member', 'machine', 'Rechner', 'host', 'fqdn'],
    ...['nom', 'nom d’hôte', 'hôte', 'serveur', 'nœud', 'имя', 'имя хоста', 'имя узла', 'хост', 'узел', 'сервер'],
    ...['名称', '名字', '主机名', '主机名称', '主机', '节点', '节点名称', '服务器', 'unit'],
  ],
  address: [
    ...['etcd address', 'etcd ip', 'advertise address', 'bind address', 'listen address'],
    ...['private ipv4', 'private ips', 'private ip addresses', 'private net', 'private network'],
    ...['private address', 'private ip', 'internal address', 'internal ip', 'access_ip', 'ip', 'ip address', 'ip addr'],
    ...[
      'ipv4',
      'ipv4 address',
      'IP-Adresse',
      'address',
      'addr',
      'Adresse',
      'internet address',
      'private ip address',
      'fixed-address',
      'ring0_addr',
      'networks',
      'ip addresses',
      'addresses',
      'ips',
      'primary ip',
      'primary ipv4',
    ],
    ...['ip privée', 'adresse ip privée', 'adresse ip', 'внутренний ip', 'ip-адрес', 'адрес', 'адрес ip'],
    ...['内网ip', '内网地址', '私有ip', 'ip地址', '地址', 'ipv6', 'ipv6 address'],
  ],
  login: [
    ...['ansible_host', 'ansible_ssh_host', 'ssh host', 'ssh address', 'openssh address'],
    ...['public ipv4', 'public ips', 'public ip addresses'],
    ...['public address', 'public ip', 'external address', 'external ip', 'public ip address'],
    ...['ip publique', 'adresse ip publique', 'внешний ip', '公网ip', '外网ip'],
  ],
  dnsNames: ['dns names', 'dns name', 'dns', 'fqdn', 'aliases', 'nom dns', 'dns-имя', '域名'],
  user: [
    ...['ansible_user', 'ansible_ssh_user', 'ssh user', 'openssh user', 'user', 'username', 'login', 'login name'],
    ...['Benutzer', 'Benutzername', 'utilisateur', 'nom d’utilisateur', 'identifiant'],
    ...['пользователь', 'имя пользователя', 'логин', '用户', '用户名', '登录名', '账号'],
  ],
  port: [
    'ansible_port',
    'ansible_ssh_port',
    'ssh port',
    'openssh port',
    'port',
    'port ssh',
    'порт',
    'порт ssh',
    '端口',
    'ssh端口',
  ],
  identityFile: [
    ...['ansible_ssh_private_key_file', 'ansible_private_key_file', 'ssh identity file', 'ssh key path'],
    ...['openssh key path', 'identity file', 'private key path', 'key file'],
  ],
  jump: ['ssh jump', 'proxy jump'],
  zone: [...['zone', 'az', 'availability zone', 'rack', 'baie', 'зона', 'стойка', '区域', '可用区', '机柜']],
  groups: [
    'group',
    'groups',
    'role',
    'roles',
    'device role',
    'role name',
    'tags role',
    'Gruppe',
    'Rolle',
    'groupe',
    'rôle',
    'группа',
    'роль',
    '组',
    '分组',
    '角色',
  ],
} as const;

export type ListField = keyof typeof TITLES;

/** "IP-Adresse (eth0)" and "ip_adresse" are the same title. */
export const normalizeTitle = (title: string): string =>
  title
    .normalize('NFKD')
    .replace(/\([^()]*\)/g, '')
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]/gu, '');

const FIELDS = Object.keys(TITLES) as ListField[];

/** Normalized titles of each field. */
export const FIELD_TITLES = Object.fromEntries(
  FIELDS.map((field) => [field, TITLES[field].map(normalizeTitle)]),
) as unknown as Readonly<Record<ListField, readonly string[]>>;

/**
 * A title that two fields list, such as "fqdn", belongs to the first: the reversed order lets it overwrite the other.
 */
const FIELD_BY_TITLE = new Map(
  FIELDS.toReversed().flatMap((field) => FIELD_TITLES[field].map((title) => [title, field] as const)),
);

export const findField = (title: string): ListField | undefined => FIELD_BY_TITLE.get(normalizeTitle(title));

/** A known title of the address for etcd or for SSH. */
export const isPlaceTitle = (title: string): boolean => ['address', 'login'].includes(findField(title) ?? '');

/**
 * Whether a title suggests an address of the host, even an unknown title such as "Storage IP". The address of a gateway
 * or a management board does not count.
 */
export const isAddressTitle = (title: string): boolean =>
  isPlaceTitle(title) ||
  (/(?:ip(?:v?[46])?s?|addr(?:ess(?:es)?)?)\d?$/.test(normalizeTitle(title)) &&
    !/gateway|dns|ntp|vip|mask|mac|ipmi|bmc|idrac|ilo|bastion|allowed/.test(normalizeTitle(title)));

/** `dnsServers` and `dns_servers` become `dns servers`. */
export const splitTitle = (title: string): string => title.replace(/(?<=[a-z])(?=[A-Z])|[-_.]/g, ' ').toLowerCase();
