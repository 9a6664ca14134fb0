/** The texts of the page Backup. */
import { text } from "../preferences.ts";
import { counted } from "./common.ts";

export const backup = {
  help: text(
    "An encrypted copy of the cluster, in a folder or an S3 bucket.",
    "集群的加密副本，存放在目录或 S3 存储桶中。",
  ),
  states: {
    none: text("This cluster has no backup", "此集群没有备份"),
    off: text("The backup is off", "备份已关闭"),
    restored: text("This restored cluster writes no backup yet", "此恢复的集群尚未写入备份"),
    failing: text("The backup fails", "备份失败"),
    unsaved: text("The backup is not complete yet", "备份尚未完成"),
    behind: text("The backup is behind", "备份落后"),
    partial: text("The backup may lack the newest files", "备份可能缺少最新的文件"),
    working: text("The backup works", "备份正常"),
  },
  statesHelp: {
    none: text(
      "A lost disk or a wrong command can lose all messages and files. An owner can set up a backup.",
      "磁盘损坏或一条错误的命令都可能导致所有消息和文件丢失。所有者可以设置备份。",
    ),
    off: text(
      "Nothing new is saved. The cluster no longer deletes what is in the backup.",
      "不再保存新的数据，集群也不再删除备份中已有的内容。",
    ),
    restored: text(
      "Stop the nodes of the original cluster, and then run this command on a node’s machine:",
      "请先停止原集群的节点，然后在节点所在的机器上运行以下命令：",
    ),
    failing: text(
      "A restore would lose what is new. The nodes keep trying.",
      "现在恢复会丢失新的数据。节点会持续重试。",
    ),
    unsaved: text(
      "The nodes have not confirmed that all shards are saved. The first backup of a large cluster can take hours.",
      "节点尚未确认所有分片都已保存。大型集群的首次备份可能需要数小时。",
    ),
    behind: text(
      "A restore would lose what is new. The folder or the bucket is too slow, or does not answer.",
      "现在恢复会丢失新的数据。目录或存储桶太慢，或者没有响应。",
    ),
    partial: text("All shards are saved, but some nodes do not answer.", "所有分片都已保存，但部分节点没有响应。"),
    working: text("The nodes save what is new every minute.", "节点每分钟保存一次新的数据。"),
  },
  place: text("Place", "位置"),
  saved: text("Last complete backup", "最近一次完整备份"),
  checked: text("Last successful check", "最近一次成功检查"),
  notChecked: text("None yet", "尚未检查"),

  saveNow: text("Save now", "立即保存"),
  saving: text("The nodes have begun to save what is new.", "节点已开始保存新的数据。"),
  notSaved: text(
    (error: string) => `The backup fails, and the nodes keep trying: ${error}`,
    (error) => `备份失败，节点会持续重试：${error}`,
  ),
  check: text("Check", "检查"),
  checking: text(
    "A node reads the whole backup, and looks for missing and damaged objects. This can take long. If you leave this page, you find the result in the Log.",
    "节点会读取整个备份，查找缺失和损坏的对象。这可能需要较长时间。如果离开此页面，可在日志中查看结果。",
  ),
  noDamage: text(
    (objects: number, size: string) =>
      `The node has read ${counted(objects, "object")} (${size}), and found no damage.`,
    (objects, size) => `节点读取了 ${objects} 个对象（${size}），没有发现损坏。`,
  ),
  turnOff: text("Turn off", "关闭备份"),
  turnOffTitle: text("Turn the backup off?", "关闭备份？"),
  turnOffHelp: text(
    "Nothing new is saved from now on. What is saved stays until you delete it.",
    "此后不再保存新的数据。已保存的内容会一直保留，直到你删除它。",
  ),
  turnedOff: text("The backup is off.", "备份已关闭。"),

  periods: text("Times that can be restored", "可恢复的时间"),
  periodsHelp: text(
    (time: string, size: string) => `As of ${time}. The backup has ${size} without uploaded files.`,
    (time, size) => `截至 ${time}。不含上传的文件，备份大小为 ${size}。`,
  ),
  from: text("Every second from", "任意一秒，从"),
  until: text("To", "到"),
  noPeriod: text("No time can be restored.", "没有可恢复的时间。"),
  notUsable: text("A part of the backup is not usable", "部分备份不可用"),
  restoreHelp: text(
    "A restore makes a new node on an empty machine, and needs the file with the recovery key:",
    "恢复会在一台空的机器上创建新节点，并且需要恢复密钥文件：",
  ),

  setUp: text("Set up the backup", "设置备份"),
  turnOn: text("Turn on", "开启备份"),
  change: text("Change", "更改"),
  placeTitle: text("Where does the backup go?", "备份存放在哪里？"),
  placeHelp: text(
    "A folder that all nodes share, such as /mnt/backups/chat, or s3://BUCKET/PREFIX?region=NAME. Outside AWS, add &endpoint=https://HOST.",
    "所有节点共享的目录（如 /mnt/backups/chat），或 s3://BUCKET/PREFIX?region=NAME。如果不使用 AWS，请加上 &endpoint=https://HOST。",
  ),
  placeFormat: text(
    "Enter a full path that begins with /, or an s3:// URL.",
    "请输入以 / 开头的完整路径，或 s3:// 地址。",
  ),
  liesIn: text(
    (name: string) => `This place lies in the jurisdiction ${name}`,
    (name) => `此位置位于司法辖区 ${name} 内`,
  ),
  liesInHelp: text(
    "The backup gets the data of all regions. Folkmoot cannot check where it is.",
    "备份包含所有区域的数据。Folkmoot 无法核实它的所在地。",
  ),
  keyId: text("Id of the access key", "访问密钥 ID"),
  secret: text("Secret of the access key", "访问密钥的机密"),
  secretHelp: text(
    "A permanent key that may read, write, list and delete. The cluster stores it.",
    "需要可读取、写入、列出和删除的长期密钥。集群会保存它。",
  ),
  keyStays: text(
    "The recovery key of this backup stays valid. If you have lost it, choose another place, which gets a new key.",
    "此备份的恢复密钥仍然有效。如果已丢失，请选择其他位置，以生成新的密钥。",
  ),
  keepKey: text("Keep the current recovery key", "沿用当前的恢复密钥"),
  keepKeyHelp: text(
    "Only if you still have it. In either case, the former backup stays until you delete it, and only its own key opens it.",
    "仅当你仍持有它时才选择。无论如何，原有备份都会保留，直到你删除它，且只能用它原来的密钥打开。",
  ),
  keyHelp: text(
    "Nobody can restore the backup without its recovery key. This browser makes the key, and the cluster never gets it.",
    "没有恢复密钥，任何人都无法恢复备份。密钥由此浏览器生成，集群不会获得它。",
  ),
  download: text("Download the recovery key", "下载恢复密钥"),
  downloadFirst: text("Download the recovery key first.", "请先下载恢复密钥。"),
  otherPlace: text(
    "Your file names the place that you entered before. Its key is still right. Download it again to get a file that names this place.",
    "已下载的文件中记录的是之前输入的位置，其中的密钥仍然有效。如需记录当前位置，请重新下载。",
  ),
  cannotMakeKey: text(
    "This browser cannot make a recovery key. Use a current browser, and HTTPS.",
    "此浏览器无法生成恢复密钥。请使用新版浏览器和 HTTPS。",
  ),
  haveFile: text(
    (name: string) => `I have the file ${name}`,
    (name) => `我已保存文件 ${name}`,
  ),
  keepFile: text(
    (name: string) =>
      `Keep ${name} in a safe place outside the cluster, such as a password manager. Anybody with it and the backup can read the messages.`,
    (name) => `请将 ${name} 保存在集群之外的安全位置，例如密码管理器。持有它和备份的人都能读取消息。`,
  ),
  mayHaveBegun: text(
    (name: string) => `The backup may have begun with the new key. Keep ${name}, and save again.`,
    (name) => `备份可能已使用新密钥开始。请保留 ${name}，然后再次保存。`,
  ),
  begun: text("The nodes write the first backup now.", "节点正在写入首次备份。"),
  continues: text(
    "The nodes continue the backup. Its recovery key stays valid.",
    "节点会继续此备份，其恢复密钥仍然有效。",
  ),
  inDataFolder: text(
    "This folder is inside the node’s data folder, so the backup would be lost together with the data. Choose another disk, or a bucket.",
    "此目录位于节点的数据目录内，备份会随数据一同丢失。请选择另一块磁盘或存储桶。",
  ),
  keepsVersions: text(
    "This bucket keeps versions. Without a lifecycle rule that removes old versions and their markers, deleted texts and files stay for ever.",
    "此存储桶保留历史版本。如果没有清除旧版本及其标记的生命周期规则，已删除的文字和文件会永久保留。",
  ),
};
