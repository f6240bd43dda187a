/** Errors of the operating system, whatever program prints them. */
import { anyCaseOf } from '../any-of.ts';

/**
 * Errors of glibc and bash in German, French, Russian and Chinese. curl, systemctl, ls, Python and shells print them in
 * the user's language. Go's programs, etcd among them, print them in English.
 */
const TRANSLATIONS: Readonly<Record<string, readonly string[]>> = {
  'No such file or directory': [
    'Datei oder Verzeichnis nicht gefunden',
    'Aucun fichier ou dossier de ce type',
    'Нет такого файла или каталога',
    '没有那个文件或目录',
  ],
  'Permission denied': ['Keine Berechtigung', 'Permission non accordée', 'Отказано в доступе', '权限不够'],
  'Connection refused': ['Verbindungsaufbau abgelehnt', 'Connexion refusée', 'В соединении отказано', '拒绝连接'],
  'Connection reset by peer': [
    'Die Verbindung wurde vom Kommunikationspartner zurückgesetzt',
    'Connexion ré-initialisée par le correspondant',
    'Соединение разорвано другой стороной',
    '连接被对方重设',
  ],
  'Connection timed out': [
    'Die Wartezeit für die Verbindung ist abgelaufen',
    "Connexion terminée par expiration du délai d'attente",
    'Время ожидания соединения истекло',
    '连接超时',
  ],
  'No route to host': [
    'Keine Route zum Zielrechner',
    "Aucun chemin d'accès pour atteindre l'hôte cible",
    'Нет маршрута до узла',
    '没有到主机的路由',
  ],
  'Network is unreachable': [
    'Das Netzwerk ist nicht erreichbar',
    "Le réseau n'est pas accessible",
    'Сеть недоступна',
    '网络不可达',
  ],
  'Address already in use': [
    'Die Adresse wird bereits verwendet',
    'Adresse déjà utilisée',
    'Адрес уже используется',
    '地址已在使用',
  ],
  'No space left on device': [
    'Auf dem Gerät ist kein Speicherplatz mehr verfügbar',
    'Aucun espace disponible sur le périphérique',
    'На устройстве не осталось свободного места',
    '设备上没有空间',
  ],
  'Name or service not known': [
    'Der Name oder der Dienst ist nicht bekannt',
    'Nom ou service inconnu',
    'Неизвестное имя или служба',
    '未知的名称或服务',
  ],
  'Temporary failure in name resolution': [
    'Temporärer Fehler bei der Namensauflösung',
    'Échec temporaire dans la résolution du nom',
    'Временный сбой в разрешении имен',
    '域名解析暂时失败',
  ],
  'cannot execute binary file: Exec format error': [
    'Fehler im Format der Programmdatei',
    'Erreur de format pour exec()',
    'Ошибка формата выполняемого файла',
    '可执行文件格式错误',
  ],
  'command not found': [
    'Kommando nicht gefunden',
    'Befehl nicht gefunden',
    'commande introuvable',
    'команда не найдена',
    '未找到命令',
  ],
};

const ENGLISH = new Map(
  Object.entries(TRANSLATIONS).flatMap(([english, others]) => others.map((other) => [other, english] as const)),
);
/** Matches any of the translations, with a straight or a curly apostrophe. */
const TRANSLATED_ERROR = new RegExp(
  [...ENGLISH.keys()].join('|').replace(/[()]/g, '\\$&').replaceAll("'", "['’]"),
  'g',
);

export const translateSystemErrors = (text: string): string =>
  text.replace(TRANSLATED_ERROR, (found) => ENGLISH.get(found.replaceAll('’', "'")) ?? found);

/** What may follow an error: the end of the line, a quote, ")", a backslash, or a "[" as in " [recovered]". */
const ERROR_END = String.raw`(?=$|["')\\]|\s*\[)`;
/** Matches one of the errors only as a whole: after a colon, bracket or quote, and not followed by further words. */
const matchWholeError = (errors: string): RegExp => new RegExp(`(?:^|[:("] ?)(?:${errors})${ERROR_END}`, 'i');

/** A file system without memory mapping, locks, preallocation or fsync: NFS, CIFS, 9p, folders that virtual machines share. */
const LACKS_SUPPORT = matchWholeError(
  'invalid argument|(?:operation )?not supported|function not implemented|no such device|no locks available|inappropriate ioctl for device',
);
/** Words of an error about etcd's data files. */
const ABOUT_DATA_FILES = /\bwal\b|fsync|flock|mmap|allocate space|database|backend|\bsnap|\bbolt|data.?dir/i;

/**
 * etcd fails to rename its new WAL folder. Despite the wording, permissions are not the cause: SMB and WSL 1 cannot
 * rename a folder with open files.
 */
export const LACKS_RENAME =
  /rename \S+\.tmp \S+wal: (?:permission denied|access is denied|operation not permitted|device or resource busy)/i;

/** The data is intact, but on an unsupported file system. */
export const isOnUnfitFileSystem = (raw: string): boolean => LACKS_SUPPORT.test(raw) && ABOUT_DATA_FILES.test(raw);

const SYSTEM_ERROR = anyCaseOf([
  LACKS_SUPPORT,
  'no space left',
  /disk quota exceeded/,
  'permission denied',
  'operation not permitted',
  'read-only file system',
  'input/output error',
  'structure needs cleaning',
  /stale (?:NFS )?file handle/,
  'too many open files',
  'cannot allocate memory',
  'resource temporarily unavailable',
  'flocked',
]);

/** Whether a line names an error of the operating system, so that damaged data is not the cause. */
export const namesSystemError = (raw: string): boolean => SYSTEM_ERROR.test(raw);
