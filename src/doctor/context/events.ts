/**
 * Phrases with which users describe what happened before a fault, such as a restore or a reboot, in English, German,
 * French, Russian and Chinese. The constants at the top are fragments that the English phrases share.
 */

import { anyOf } from '../any-of.ts';
import type { UserEvent } from './types.ts';

const BACKUP = `(?:snapshots?|backups?|dumps?|earlier state|old state|sauvegarde)`;
const HOST = String.raw`(?:(?:control[- ]plane|master|etcd|worker|first|second|third|new|old|whole|entire|all|one|of|the|my|our|\d|\w+(?:st|nd|rd|th)) )*(?:nodes?|hosts?|servers?|machines?|vms?|masters?|instances?|droplets?|computers?|pi|control[- ]planes?|box)`;
const MEMBER = String.raw`(?:(?:control[- ]plane|master|etcd|new|old|another|one|first|second|third|fourth|\d\w{0,2}|of|the|a|an|my|our|more|extra|additional|dead|failed|broken) )*(?:members?|nodes?|masters?|servers?|control[- ]planes?|peers?|replicas?)`;
const CERTIFICATES = `(?:certificates?|certs?|ca|pki)`;
const DATA = String.raw`(?:data(?:[- ]?dir(?:ectory)?|base|store| folder)?|\/var\/lib\/etcd\S*|wal|volumes?|disks?|ssds?|hdds?|drives?|pvcs?|pvs?|sd[- ]cards?|storage)`;
/** Words between a verb and what it is about. */
const FEW_WORDS = String.raw`(?:[\w/'’.-]+ ){0,5}?`;

const toPattern = (text: string): RegExp => new RegExp(text, 'iu');
const inAnyLanguage = (phrases: readonly RegExp[]): RegExp => anyOf(phrases, 'iu');

/** Only past events count, not plans or questions. */
export const EVENTS: Readonly<Partial<Record<UserEvent, RegExp>>> = {
  restored: inAnyLanguage([
    toPattern(
      String.raw`\b(?:restored|restoring|recovered|reverted|reverting|imported|loaded) ${FEW_WORDS}${BACKUP}\b`,
    ),
    toPattern(String.raw`\bhad to (?:restore|recover|revert|roll back) ${FEW_WORDS}${BACKUP}\b`),
    toPattern(
      String.raw`\b(?:after|since|following|did|performed|performing|ran|running) ${FEW_WORDS}(?:etcd |snapshot |backup )?(?:restore|restoration|recovery)\b`,
    ),
    toPattern(String.raw`\brestored ${FEW_WORDS}(?:etcd|cluster|database|vm|data)\b`),
    /(?:Backup|Snapshot) (?:wiederhergestellt|eingespielt|zurückgespielt)|nach (?:der|dem) (?:Wiederherstellung|Restore)/,
    /après (?:la |une )?restauration|restauré/,
    /после восстановления|восстановил/,
    /恢复(?:了)?(?:快照|备份|数据|etcd)|(?:快照|备份|数据)恢复/,
  ]),
  upgraded: inAnyLanguage([
    /\b(?:upgraded|updated|up?grading|updating|migrated|moved) (?!the (?:config|cert|file))[^.;]{0,60}?(?:\bto\b|\bfrom\b|→|->)[^.;]{0,30}?\d/,
    /\b(?:after|since|during|following|with|on|by) (?:[\w/'’.-]+ ){0,4}?(?:up?grad(?:e|ing)|ug?prading|updat(?:e|ing))\b/,
    /\b(?:have|has|had|just|I|we|recently) (?:just |recently )?(?:upgraded|updated) /,
    /\b(?:upgrade|update) (?:[\w/'’.-]+ ){0,4}?(?:from|to) v?\d/,
    /nach (?:dem|einem) (?:Update|Upgrade)|aktualisiert/,
    /après (?:la |une )?(?:mise à jour|mise à niveau)/,
    /после обновления|обновил/,
    /升级(?:了|到|后|之后)|更新到/,
  ]),
  downgraded: inAnyLanguage([
    /\b(?:downgraded|downgrading|rolled (?:it |everything )?back|rolling back|went back to v?\d)\b/,
    /\bafter (?:[\w/'’.-]+ ){0,4}?(?:downgrade|rollback)\b/,
    /nach dem (?:Downgrade|Rollback)/,
    /降级|回滚/,
  ]),
  'host-remade': inAnyLanguage([
    toPattern(
      String.raw`\b(?:re-?installed|rebuilt|re-?created|re-?provisioned|re-?imaged|cloned|replaced|redeployed|re-?creating|rebuilding|reinstalling|replacing|cloning) ${FEW_WORDS}${HOST}\b`,
    ),
    toPattern(String.raw`\b(?:re-?create|rebuild|replace|reinstall) the ${HOST}\b`),
    toPattern(
      String.raw`${HOST} (?:was|were|is|got|has been) (?:re-?installed|rebuilt|re-?created|re-?imaged|cloned|replaced)\b`,
    ),
    /\bcloned (?:from|the)\b|\bfrom the same (?:image|template)\b/,
    /neu (?:installiert|aufgesetzt)|geklont/,
    /переустановил|клонировал/,
    /重装(?:了|系统|后)|克隆/,
  ]),
  'disk-lost': inAnyLanguage([
    toPattern(
      String.raw`\b(?:replaced|lost|deleted|removed|wiped|formatted|erased|cleaned|cleared|moved|swapped|removing|deleting|wiping|recreated) ${FEW_WORDS}${DATA}(?![\w-])`,
    ),
    toPattern(String.raw`\b(?:delete|new|lost) (?:a |the |an )?(?:etcd )?(?:disks?|volumes?)\b`),
    toPattern(
      String.raw`${DATA} (?:was|were|is|got|has been) (?:replaced|lost|deleted|removed|wiped|formatted|erased|gone|empty)\b`,
    ),
    /(?:Festplatte|Platte|SSD|Datenverzeichnis) (?:getauscht|gelöscht|ersetzt|ausgetauscht)/,
    /(?:удалил|заменил) (?:\S+ )?(?:диск|данные|каталог)/,
    /(?:更换|换)了?(?:磁盘|硬盘)|删除了?(?:数据|目录)/,
  ]),
  'address-changed': inAnyLanguage([
    /\b(?:changed|changing|change of|new|different) (?:[\w/'’.-]+ ){0,5}?(?:ips?|ip[- ]address(?:es)?|address(?:es)?|host ?names?|subnet|network)\b/,
    /\b(?:ips?|ip[- ]address(?:es)?|address(?:es)?|host ?names?|subnet) (?:\S+ ){0,3}?(?:(?:was|were|is|has|have|got) (?:been )?)?changed\b/,
    /\b(?:renamed|renaming) (?:[\w/'’.-]+ ){0,3}?(?:hosts?|nodes?|servers?|machines?)\b|\bmoved (?:[\w/'’.-]+ ){0,4}?to (?:a |an )?(?:new|other|another) (?:network|subnet|vlan|location)\b/,
    /neue (?:IP|Adresse)|(?:IP|Adresse)\S* (?:geändert|gewechselt)/,
    /(?:сменил|изменил)\S* (?:\S+ )?(?:IP|адрес)|(?:IP|адрес) (?:изменился|сменился)/,
    /(?:IP|地址)\S{0,4}(?:变了|改变|更改|变更|变化)|(?:修改|更换|更改)了?\s?(?:IP|地址|主机名)/,
  ]),
  'certificates-changed': inAnyLanguage([
    toPattern(
      String.raw`\b(?:renewed|replaced|regenerated|re-?created|re-?issued|rotated|renewing|replacing|regenerating|rotating|updated|changed|deleted) ${FEW_WORDS}${CERTIFICATES}\b`,
    ),
    toPattern(
      String.raw`\b${CERTIFICATES} (?:was|were|got|has been|have been|had been) (?:just |recently )?(?:renewed|replaced|regenerated|re-?created|re-?issued|rotated|updated|changed)\b`,
    ),
    /\b(?:cert(?:ificate)?s?|ca) (?:renewal|rotation)\b/,
    /Zertifikate? (?:erneuert|getauscht|ersetzt)/,
    /certificats? (?:renouvelés?|remplacés?)/,
    /(?:обновил|перевыпустил)\S* (?:\S+ )?сертификат/,
    /(?:更新|更换|重新生成|续期)了?证书|证书(?:更新|续期|更换)后/,
  ]),
  'member-added': inAnyLanguage([
    toPattern(String.raw`\b(?:added|adding|joined|joining|add|join) ${FEW_WORDS}${MEMBER}\b`),
    /\b(?:scaled?|scaling|grew|expanded?|extend(?:ed)?) (?:[\w/'’.-]+ ){0,5}?(?:up|from 1|to [3579])\b/,
    /(?:neue[nr]?|weitere[nr]?) (?:Knoten|Mitglied|Master) (?:hinzugefügt|aufgenommen)/,
    /(?:добавил|добавля)\S* (?:\S+ )?(?:узел|ноду|мастер)/,
    /(?:添加|加入|新增)了?\S{0,6}(?:节点|成员|master)/,
  ]),
  'member-removed': inAnyLanguage([
    toPattern(
      String.raw`\b(?:removed|removing|deleted|deleting|dropped|drained and deleted|lost) ${FEW_WORDS}${MEMBER}\b`,
    ),
    /\b(?:scaled|scaling) (?:[\w/'’.-]+ ){0,5}?(?:down|to [01])\b/,
    /(?:Knoten|Mitglied|Master) (?:entfernt|gelöscht)/,
    /удалил\S* (?:\S+ )?(?:узел|ноду|мастер)/,
    /(?:删除|移除)了?\S{0,6}(?:节点|成员|master)/,
  ]),
  'member-stopped': inAnyLanguage([
    toPattern(
      String.raw`\b(?:stopped|killed|shut ?down|powered off|switched off|turned off|stopping|killing) ${FEW_WORDS}(?:${MEMBER}|leader|followers?)\b`,
    ),
    toPattern(
      String.raw`${HOST} (?:was|were|is|are|has been) (?:stopped|killed|shut down|powered off|switched off|turned off|offline)\b`,
    ),
    /(?:Knoten|Server|Master) (?:heruntergefahren|gestoppt|ausgeschaltet)/,
    /(?:关闭|停止|关掉)了?\S{0,6}(?:节点|服务器|master)/,
  ]),
  rebooted: inAnyLanguage([
    toPattern(String.raw`\b(?:rebooted|rebooting|restarted|restarting) ${FEW_WORDS}${HOST}\b`),
    /\b(?:after|since|following|on) (?:[\w/'’.-]+ ){0,3}?(?:reboot|restart of the (?:host|node|server|machine|vm))s?\b|\brebooted\b/,
    /nach (?:dem|einem) (?:Neustart|Reboot)|neu gestartet/,
    /après (?:le |un )?redémarrage/,
    /после (?:перезагрузки|перезапуска)/,
    /重启(?:了|后|之后|服务器|机器|节点)/,
  ]),
  'power-cut': inAnyLanguage([
    /\b(?:power (?:cut|outage|failure|loss|went)|lost power|blackout|unclean (?:shutdown|reboot)|hard (?:reset|reboot|shutdown|power)|power[- ]cycled?|pulled the plug|kernel panic|(?:host|node|server|machine|vm|esxi|hypervisor) (?:has )?crashed)\b/,
    /Stromausfall/,
    /coupure (?:de courant|d'électricité)|panne de courant/,
    /отключени\S* (?:электричества|питания)|пропало питание/,
    /断电|停电|掉电|异常关机|强制关机/,
  ]),
  busy: inAnyLanguage([
    /\b(?:during|around|while|when|whenever|at the time of|under) (?:[\w/'’.-]+ ){0,5}?(?:backups?|load|snapshots?|bursts?|peak|cron ?jobs?|batch|benchmarks?|migrations?|rsync|copying)\b/,
    /unter Last|während (?:des|der) (?:Backups?|Sicherung)|под нагрузкой|高负载|压测/,
  ]),
  repeats: inAnyLanguage([
    /\b(?:keeps? (?:on )?(?:re-?starting|crashing|failing|dying|stopping|shutting|getting|going|exiting|re-?booting|terminating|losing|changing)|over and over|again and again|(?:crash|restart|reboot|boot)[- ]?loop(?:s|ing)?|repeatedly|continuously|constantly|periodically|every (?:few |couple of |\d+(?:-\d+)? ?|other )?(?:s|secs?|seconds?|m|mins?|minutes?|hours?|h)\b|(?:re-?start|crash|fail|stop|kill|terminat)\w* (?:\w+ )?(?:often|frequently|all the time|at random|randomly)|frequent(?:ly)? restart)/,
    /ständig|immer wieder|alle \d+ (?:Sekunden|Minuten)|jede Minute/,
    /sans cesse|en boucle|toutes les \d* ?(?:minutes|secondes)/,
    /постоянно|каждые \d+|каждую минуту/,
    /一直|不断|反复|每隔?\d*\s?(?:秒|分钟)/,
  ]),
  'works-elsewhere': inAnyLanguage([
    /\b(?:works?|worked|succeeds?|is (?:ok|fine|healthy)|runs? fine) (?:\w+ )?(?:fine |ok |well |perfectly |correctly |as expected )?(?:with(?:out)?|when|if|on|in|from|using|via|until|before)\b/,
    /\b(?:doesn['’]?t|does not|didn['’]?t) happen (?:when|with|on|in)\b|\bused to work\b|\bworked (?:before|yesterday|until)\b|\bonly (?:fails|happens|occurs)\b/,
    /funktioniert (?:mit|ohne|auf|wenn)/,
  ]),
};

const TROUBLE = inAnyLanguage([
  /\b(?:fail(?:s|ed|ing|ure)?|errors?|problems?|issues?|trouble|stuck|hang(?:s|ing)?|hung|unresponsive|broken?|crash(?:es|ed|ing)?|panics?|unhealthy|unreachable|unavailable|wrong|down|lost|missing|slow|timed? ?out|refused?|denied|stops?|stopped|dies|died|terminated|shut(?:s|ting)? down|bug|unable|impossible)\b/,
  /\b(?:can['’]?t|cannot|can not|could(?: not|n['’]?t)|won['’]?t|doesn['’]?t|does not|do not|don['’]?t|didn['’]?t|did not|isn['’]?t|is not|are not|aren['’]?t|not able|never|no longer)\b/,
  /Fehler|Problem|geht nicht|funktioniert nicht|startet nicht|erreur|ne (?:marche|fonctionne|démarre) pas|ошибк|не (?:работает|запускается|могу)|错误|失败|报错|无法|不能|异常/,
]);
/** Negated trouble: "no problem", "without errors". */
const NO_TROUBLE =
  /\b(?:no|without(?: any)?|zero) (?:errors?|problems?|issues?|trouble)\b|\bnot? (?:longer )?(?:a )?problem\b/giu;

/** A question or guess about the reason, rather than a complaint. */
const GUESS = /\b(?:could|might|may|is (?:this|it|that)|does (?:this|it|that) mean|should (?:I|we))\b[^?]*[?？]\W*$/i;

export const complains = (sentence: string): boolean =>
  !GUESS.test(sentence) && TROUBLE.test(sentence.replace(NO_TROUBLE, ''));

export const isQuestion = (sentence: string): boolean =>
  /[?？]\W*$/.test(sentence) ||
  /\b(?:any (?:ideas?|help|hints?)|help me|please help|how (?:do|can|to))\b/i.test(sentence);

/**
 * Matches the words before an event's phrase if they make it a plan, a question or a negation: "how do I", "want to",
 * "did not".
 */
export const HYPOTHETICAL_LEAD_IN =
  /\b(?:how (?:to|do|can|should)|should I|can I|could I|do I (?:need|have)|(?:want|wanted|going|plan(?:ning)?|need|like) to|would|instead of|without|before|(?:did|have|has|had)(?: not|n['’]?t)(?: yet)?|never|if (?:I|we|you)|whether|to avoid|not)\s+(?:(?!(?:after|since|when|because|but|and|so|now|as)\b)[\w'’]+ ){0,3}?$/i;
