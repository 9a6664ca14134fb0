/** The node describes problems and reasons in English. These are their Chinese words, by kind. */
import type { NotificationReason, Problem } from "../answers.ts";
import { language } from "../preferences.ts";

/** A direct chat has no name. */
const named = (group: string): string => (group === "" ? "某个私聊" : `“${group}”`);

/** A title and an explanation. */
const CHINESE: Readonly<Record<string, (subject: string) => [string, string]>> = {
  region_unreachable: (region) => [`区域 ${region} 没有响应`, "发往该区域群组的消息可能需要等待。请检查该区域的机器和网络。"],
  node_unreachable: (node) => [`节点 ${node} 没有响应`, "仍有多数投票节点的分片会继续工作。请检查这台机器并重新启动节点；如果它无法恢复，请将其停用。"],
  temporary_node_gone: (node) => [`临时节点 ${node} 没有响应`, "它的用户会连接到其他节点，集群会在一天后将其移除。如果它无法恢复，可以现在将其停用。"],
  no_majority: (shards) => [`分片 ${shards.replace(/^shards? /, "")} 失去了多数`, "在足够多的节点恢复之前，这些分片中的群组无法提交新消息。请启动已停止的节点。"],
  no_meta_majority: () => ["元数据分片失去了多数", "聊天不受影响，但节点、角色和设置都无法更改。请启动已停止的节点。"],
  node_not_ready: (node) => [`节点 ${node} 尚未就绪`, "负载均衡器不会给它分配新用户。启动或选举之后会自行恢复；否则请查看它的日志。"],
  node_warning: (node) => [`节点 ${node} 发出警告`, "节点仍在工作，但情况恶化时可能不再领导分片。"],
  node_draining: (node) => [`节点 ${node} 正在排空`, "它的分片正在迁往其他节点，用户可以照常聊天。"],
  node_drained: (node) => [`节点 ${node} 已排空`, "它不再持有分片。你可以移除它，或让它恢复服务。"],
  disk_short: (node) => [`节点 ${node} 磁盘空间不足`, "它会拒绝新消息和上传。请释放空间，或排空该节点。"],
  disk_full_soon: (node) => [`节点 ${node} 的磁盘即将写满`, "请扩容磁盘或添加节点。"],
  logs_damaged: (node) => [`节点 ${node} 无法修复损坏的日志`, "它不会提供损坏的消息，并会持续向其他节点索取。请启动持有副本的节点或从备份恢复，并检查它的磁盘和内存。"],
  hook_failing: (hook) => [`钩子 ${hook} 调用失败`, "事件正在等待，节点会持续重试。请修复接收方的系统，然后发送测试。"],
  hook_paused: (hook) => [`钩子 ${hook} 已暂停，它的事件以及相关群组中的删除和归档都在等待`, "已过期的消息不再显示，但仍留在磁盘上。请接管或移除该钩子。"],
  hook_off: (hook) => [`钩子 ${hook} 已关闭`, "它不再收到事件。如仍需要，请移除后重新添加。"],
  push_failing: (service) => [`推送服务 ${service} 调用失败`, "用户可能错过通知。请检查该服务的设置，然后发送测试。"],
  bot_failing: (bot) => [`机器人 ${bot} 调用失败`, "它的命令得不到回应。请修复它的服务器，然后发送测试。"],
  check_failing: () => ["送达前审核调用失败", "消息会按设置不经审核直接送达，或留在发送端等待。请修复审核服务器，然后发送测试。"],
  credentials_paused: () => ["有密钥、钩子、机器人、设置、送达前审核或备份已暂停，等待所有者接管", "其创建者已无权创建它们，因此它们不再工作。钩子的事件正在等待，审核视为不可用，备份不再保存任何数据。登录提供方不再接受登录，暂停的密钥不再验证客户端令牌，暂停的推送服务不再收到通知。暂停的存储桶不再接收上传和归档的消息，暂停的 CDN 不再使用，暂停的账本不再收到付款。请接管仍然需要且可信的那些，并更换或移除其余的。"],
  settings_in_doubt: () => ["仍然有效的某些角色或设置可能是已离开的所有者选择的", "暂停它们可能使所有人无法登录。请接管你信任的各项，并更换或移除其余的。"],
  unknown_backup_creator: () => ["备份的位置可能是已离开的所有者选择的", "其创建者未知，因此备份继续运行。如果该位置和恢复密钥属于你，请接管它；否则请用新密钥在别处开始备份。"],
  mixed_versions: (node) => [`节点 ${node} 的版本较旧`, "所有节点升级完成后，新功能才会启用。"],
  ca_changing: () => ["CA 更换尚未完成", "节点可能仍信任旧的 CA。请启动或移除没有响应的节点。"],
  no_ca_key: () => ["有响应的节点都没有 CA 的密钥", "新节点无法加入。请启动持有密钥的节点，或把备份中的 ca.key 放入某个节点的数据目录并重启该节点。"],
  provider_failing: (provider) => [`通过提供方 ${provider} 登录失败`, "它的用户无法登录。请检查该提供方和客户端密钥。下一次登录成功后，此问题即消失。"],
  provider_unconfirmed: (provider) => [`提供方 ${provider} 未确认部分已登录的用户`, "他们可能已经离职。如果提供方能确认其他人，他们会在几次复查后被退出登录，否则在一周后退出。要立即终止访问，请停用他们。"],
  provider_turns_away: (provider) => [`提供方 ${provider} 的用户被拒绝登录`, "请比较允许的群组和收到的群组。下一次登录成功后，此问题即消失。"],
  bucket_failing: () => ["存储桶故障", "聊天不受影响，但上传和下载会失败，已归档的消息可能无法加载。请检查存储桶及其访问密钥。"],
  folder_copied: () => ["此集群的副本使用过它的文件", "有两个节点从同一数据目录的副本运行过，因此所有节点都不再删除文件和已归档的消息，抹除也会等待。请停止副本。一天后，或在你删除它在 runs/ 中的对象后，删除会继续。"],
  backup_failing: () => ["备份失败", "现在恢复会丢失新的数据。节点会持续重试。请检查目录或存储桶及其访问密钥。"],
  backup_behind: () => ["备份落后", "现在恢复会丢失新的数据。目录或存储桶太慢，或者没有响应。"],
  archive_failing: () => ["归档失败", "聊天不受影响，但已归档的消息可能无法加载，旧消息可能留在磁盘上。请检查存储桶及其访问密钥。"],
  archive_lost: () => ["归档丢失了消息", "没有人能读取这些消息，导出会略过它们，个人数据的清除会等待。请从备份中恢复，或放弃它们。"],
  files_lost: () => ["上传的文件已丢失", "没有人能下载这些文件。请从备份中恢复，或放弃它们。"],
  cluster_replaced: () => ["此集群已被恢复的集群取代", "恢复的集群已接管备份或上传的文件，用户在这里写入的内容不会被备份。请停止这些节点，清空数据目录后让它们加入恢复的集群。如果此集群才是正式集群，请永久停止另一个集群，在空的位置开始新的备份，删除 media 和 s3_bucket 中的 runs/owner/，然后重启这些节点。"],
  restore_paused: () => ["集群已恢复，但尚未上线", "推送、钩子、机器人、支付和备份都在等待。请在旧节点停止后上线。"],
  certificate_missing: (node) => [`节点 ${node} 无法从证书颁发机构获得证书`, "浏览器会发出警告，应用会拒绝连接。颁发机构必须能通过 TCP 访问 url 中的主机；重启后会立即重试。如果证书在代理上，请将 acme 设为 off。"],
  certificate_lacks_name: (node) => [`节点 ${node} 的证书缺少名称`, "客户端不会以缺少的名称信任该节点。请让该名称指向集群；重启后会立即重试。"],
  certificate_not_renewed: (node) => [`节点 ${node} 无法续期证书`, "证书到期后，浏览器会发出警告，应用会拒绝连接。颁发机构必须能通过 TCP 访问节点的所有名称；重启后会立即重试。"],
  certificate_ends: (node) => [`节点 ${node} 的证书即将到期或已到期`, "没有有效证书时，浏览器会发出警告，应用会拒绝连接。如果证书来自 certificate 中的文件，请更新该文件。"],

  no_backup: () => ["设置备份", "没有备份时，磁盘损坏或一条错误的命令都可能导致所有消息和文件丢失。"],
  backup_unchecked: () => ["检查备份", "已有五周没有人检查备份。只有检查才能在恢复之前发现损坏。"],
  second_node: () => ["添加第二个节点", "目前所有数据都只在一块磁盘上。"],
  third_node: () => ["添加第三个节点", "有了三个节点，失去其中一个时集群仍能继续工作。"],
  location: () => ["设置节点的位置", "设置 location 后，客户端能找到最近的节点，地图也能显示各区域。"],
  development: () => ["这是开发集群", "它不接受其他节点。正式使用时，请用 --url 启动。"],

  disabled: () => ["账号已停用", "启用账号后，用户需要重新登录。"],
  no_device: () => ["没有设备申请接收通知", "请用户在应用的设置中开启通知，并在浏览器或手机中允许通知。"],
  service_not_set_up: (service) => [`推送服务 ${service} 尚未配置`, "请在所有节点的配置中设置该服务。"],
  device_failing: (service) => [`上一条经 ${service} 发送的通知失败了`, "请检查该服务的设置，然后发送测试。"],
  device_removed: () => ["推送服务已不再认识某台设备", "请用户重新打开应用并开启通知。"],
  in_use: () => ["用户正在使用应用", "应用正在使用时，消息直接显示在应用中，不会推送。"],
  muted: (group) => [`用户已将${named(group)}设为免打扰`, "只有用户本人可以在会话菜单中更改。"],
  muted_for_now: (group) => [`用户暂时将${named(group)}设为免打扰`, "到期后通知会自动恢复。"],
  mentions_only: (group) => [`在${named(group)}中，用户只接收提及自己的通知`, "只有用户本人可以在会话菜单中更改。"],
  nothing: (group) => [`用户已关闭${named(group)}的通知`, "只有用户本人可以在会话菜单中更改。"],
  large_group: (group) => [`${named(group)}是大群`, "大群默认只通知被提及的成员。"],
  no_groups: () => ["用户不在任何会话中", "没有可以通知的消息。"],
  blocks_people: () => ["用户屏蔽了一些人", "被屏蔽者的消息不会触发通知。"],
};

/** The title and the explanation of a finding in the user's language, or in English if its kind is new. */
export function inOwnWords({ kind, subject, text }: Problem | NotificationReason, explanation: string): [string, string] {
  return (language === "zh" ? CHINESE[kind]?.(subject) : undefined) ?? [text, explanation];
}
