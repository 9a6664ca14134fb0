/**
 * The sentence of each action in the audit log, in English and Chinese. `log/sentence.ts` fills in the templates:
 *
 * - `gave|give …` follows the name of who acted. The second verb is for an action that did not succeed: "tried to give".
 *   Chinese then drops its first 了. A template without such verbs is a whole sentence.
 * - `{target}` is the entry's target, and `{0}`, `{1}` are its parts. `{name}` is a value that the action asked for, and
 *   `{old.name}` one that it replaced. Ids become names, and seconds become durations.
 * - `[…]` is left out if one of its values is missing or 0.
 */
import type { AuditEntry, Decision } from "../answers.ts";

export type Template = readonly [english: string, chinese: string];
export type Values = Readonly<Record<string, unknown>>;
type Sentence = Template | ((values: Values, entry: AuditEntry) => Template);

/** Chooses the first template if the action asked for `name` as true. */
const by =
  (name: string, yes: Template, no: Template): Sentence =>
  (values) =>
    values[name] === true ? yes : no;

/** A limit of 0 means that there is none. A proposal leaves out the limits that it keeps. */
function retention(english: string, chinese: string): Sentence {
  return ({ keep_seconds: keep }) => [
    `${english}${keep === 0 ? ": messages stay for ever" : "[: messages are deleted after {keep_seconds}]"}[; none is deleted before {at_least_seconds}][; dissolved groups are removed after {dissolved_seconds}]`,
    `${chinese}${keep === 0 ? "：消息永久保留" : "[：消息在 {keep_seconds}后删除]"}[；至少保留 {at_least_seconds}][；已解散的群组在 {dissolved_seconds}后移除]`,
  ];
}

/** `{author}` is whom the case is about. Entries of earlier releases do not name them. */
const DECISIONS: Record<Decision, Template> = {
  dismiss: ["dismissed|dismiss {case} about {author}", "驳回了关于 {author} 的{case}"],
  remove: ["removed|remove the content of {author} in {case}", "移除了 {author} 在{case}中的内容"],
  mute: [
    "muted|mute {author} in {0}[ for {seconds}], in {case}",
    "在 {0} 中禁言了 {author}[，为期 {seconds}]（{case}）",
  ],
  ban: [
    "banned|ban {author} from {0}[ for {seconds}], in {case}",
    "在 {0} 中封禁了 {author}[，为期 {seconds}]（{case}）",
  ],
  disable: ["disabled|disable {author}, in {case}", "停用了 {author}（{case}）"],
  remove_all: [
    "removed|remove all messages of {author}[ from the last {seconds}], in {case}",
    "移除了 {author} [最近 {seconds}]的全部消息（{case}）",
  ],
  freeze: ["froze|freeze {0}, in {case}", "冻结了 {0}（{case}）"],
  dissolve: ["dissolved|dissolve {0}, in {case}", "解散了 {0}（{case}）"],
  lift: ["took|take back the measures against {author}, in {case}", "解除了对 {author} 的处罚（{case}）"],
  unspecified: ["decided|decide {case} about {author}", "处理了关于 {author} 的{case}"],
};

function decision(values: Values): Template {
  const [english, chinese] =
    Object.entries(DECISIONS).find(([name]) => name === values["decision"])?.[1] ?? DECISIONS.unspecified;
  const more = [
    values["disable"] === true && ([", also disabling them", "，并停用此人"] as const),
    values["dissolve"] === true && ([", also dissolving their groups", "，并解散其群组"] as const),
  ].filter((clause) => clause !== false);
  return [english + more.map((clause) => clause[0]).join(""), chinese + more.map((clause) => clause[1]).join("")];
}

const CREDENTIALS: Readonly<Record<string, Template>> = {
  key: ["The key {name}", "密钥 {name} "],
  hook: ["Hook {name}", "钩子 {name} "],
  bot: ["The bot {name}", "机器人 {name} "],
  check: ["The check before delivery", "送达前审核"],
  backup: ["The backup", "备份"],
  "old-webhooks": ["Each webhook from before the upgrade", "升级前的所有 Webhook "],
};
const CAUSES: Readonly<Record<string, Template>> = {
  creator_left: [
    "its creator[ {0}] is disabled or has lost the necessary role",
    "其创建者[ {0} ]已被停用或失去了所需角色",
  ],
  creating_key_ended: ["the key that created it no longer works", "创建它的密钥已失效"],
  removed: ["a restore has undone its removal", "恢复操作撤销了对它的移除"],
};

function pause({ kind, cause }: Values): Template {
  const what = CREDENTIALS[String(kind)] ?? ["The setting {name}", "设置 {name} "];
  const why = CAUSES[String(cause)] ?? [
    "its creator is unknown, and an owner has left",
    "其创建者未知，且有所有者已离开",
  ];
  return [`${what[0]} was paused, because ${why[0]}`, `${what[1]}已暂停，因为${why[1]}`];
}

const DISABLED: Template = ["disabled|disable {0}", "停用了 {0}"];
const ENABLED: Template = ["enabled|enable {0} again", "重新启用了 {0}"];

export const SENTENCES: Readonly<Record<string, Sentence>> = {
  "account.create": (_, { target }) =>
    /^[ge][0-9a-z]{24}$/.test(target)
      ? ["created|create an account with an invitation to {0}", "通过 {0} 的邀请创建了账号"]
      : ["created|create an account through the provider {target}", "通过提供方 {target} 创建了账号"],
  "account.delete": ["deleted|delete their own account", "删除了自己的账号"],
  "archive.accept_loss": ["gave|give up the missing and damaged parts of the archive", "放弃了归档中缺失和损坏的部分"],
  "archive.purge": ["deleted|delete the former objects of the archive", "删除了归档中的旧对象"],
  "audit.export": ["exported|export the audit log[ of the region {region}]", "导出了[区域 {region} 的]审计日志"],
  "backup.accept_loss": ["gave|give up the uploaded files that the backup lacks", "放弃了备份中缺失的上传文件"],
  "backup.check": ["checked|check the backup for damage", "检查了备份是否损坏"],
  "backup.checked": ["confirmed|confirm that the recovery key opens the backup", "确认了恢复密钥可以打开备份"],
  "backup.off": ["turned|turn the backup off", "关闭了备份"],
  "backup.set": ["set|set up the backup[ at {url}]", "设置了备份[，位置为 {url}]"],
  "bot.remove": ["removed|remove the bot {target}", "移除了机器人 {target}"],
  "bot.set": ["registered|register a bot[ at {url}]", "注册了机器人[，地址为 {url}]"],
  "bot.test": ["sent|send a test to the bot {target}", "向机器人 {target} 发送了测试"],
  "ca.copied": [
    "confirmed|confirm that the key of the certificate authority has a copy",
    "确认了证书颁发机构的密钥已有副本",
  ],
  "ca.rotate": ["began|begin the change to a new certificate authority", "启动了证书颁发机构的更换"],
  "case.decide": decision,
  "case.file": ["opened|open a file of {case} about {0}", "打开了关于 {0} 的{case}中的文件"],
  "case.read": ["opened|open {case} about {0}", "查看了关于 {0} 的{case}"],
  "check.off": ["turned|turn the check before delivery off", "关闭了送达前审核"],
  "check.set": ["set|set the check before delivery[ to {url}]", "设置了送达前审核[，地址为 {url}]"],
  "check.test": ["sent|send a test to the check before delivery", "向送达前审核发送了测试"],
  "config.set": ["changed|change the shared configuration[: {values}]", "更改了共享配置[：{values}]"],
  "console.link": ["made|make a link that opens the console", "生成了打开控制台的链接"],
  "console.passkey": ["allowed|allow another passkey for the console", "为控制台添加了另一个通行密钥"],
  "console.sign_in": ["signed|sign in to the console[ as {role}]", "[以{role}身份]登录了控制台"],
  "console.sign_in_failed": ["Somebody failed to sign in to the console[ as {0}]", "有人[以 {0} 的身份]登录控制台失败"],
  "credential.adopt": (values) =>
    values["all_paused"] === true
      ? ["adopted|adopt everything that was paused[: {target}]", "接管了所有已暂停的项[：{target}]"]
      : ["adopted|adopt credentials[: {target}]", "接管了凭据[：{target}]"],
  "credential.pause": pause,
  "group.add_bot": ["added|add the bot {1} to {0}", "向 {0} 添加了机器人 {1}"],
  "group.add_webhook": ["added|add a webhook to {0}", "为 {0} 添加了 Webhook"],
  "group.change": ["changed|change the settings of {0}", "更改了 {0} 的设置"],
  "group.create": ["created|create a group[: {0}]", "创建了群组[ {0}]"],
  "group.delete": ["deleted|delete {0} with its messages", "删除了 {0} 及其消息"],
  "group.dissolve": ["dissolved|dissolve {0}", "解散了 {0}"],
  "group.export": ["exported|export {0}", "导出了 {0}"],
  "group.find_or_create": ["found or created|find or create a group by its key[: {0}]", "按键查找或创建了群组[ {0}]"],
  "group.freeze": by("frozen", ["froze|freeze {0}", "冻结了 {0}"], ["unfroze|unfreeze {0}", "解冻了 {0}"]),
  "group.import": ["imported|import groups[: {target}]", "导入了群组[：{target}]"],
  "group.move": ["moved|move {0} to the region {region}", "迁移了 {0}，目标区域为 {region}"],
  "group.open_direct": ["opened|open a direct chat[ between {members}]", "发起了[ {members} 之间的]私聊"],
  "group.owner": ["handed|hand {0} over[ to {1}]", "转让了 {0}[，新群主为 {1}]"],
  "group.read": (_, { target }) =>
    target === ""
      ? ["read|read messages in {fields}", "读取了 {fields} 中的消息"]
      : ["read|read the messages of {0}", "读取了 {0} 的消息"],
  "group.remove_bot": ["removed|remove the bot {1} from {0}", "从 {0} 移除了机器人 {1}"],
  "group.remove_picture": ["removed|remove the picture of {0}", "移除了 {0} 的头像"],
  "group.remove_webhook": ["removed|remove a webhook from {0}", "从 {0} 移除了 Webhook"],
  "group.set_picture": ["set|set the picture of {0}", "设置了 {0} 的头像"],
  "hold.add": [
    "added|add the legal hold {name}[ on {groups}][ for {people}]",
    "添加了法律保全 {name}[，涵盖 {groups}][，涉及 {people}]",
  ],
  "hold.end": ["ended|end the legal hold {target}", "结束了法律保全 {target}"],
  "hold.export": ["exported|export the legal hold {target}", "导出了法律保全 {target}"],
  "hook.add": [
    "added|add hook[ {0}] for {url}[, with the events of {groups}]",
    "添加了钩子[ {0}]，地址为 {url}[，接收 {groups} 的事件]",
  ],
  "hook.remove": ["removed|remove hook {0}", "移除了钩子 {0}"],
  "hook.skip": ["skipped|skip event {seq} of {group} for hook {0}", "为钩子 {0} 跳过了 {group} 的事件 {seq}"],
  "hook.test": ["sent|send a test to hook {0}", "向钩子 {0} 发送了测试"],
  "key.create": [
    "created|create the key {name}[ with the role {role}][ with the scopes {scopes}][ in {groups}][, valid for {seconds}]",
    "创建了密钥 {name}[，角色为{role}][，权限为 {scopes}][，仅限 {groups}][，有效期 {seconds}]",
  ],
  "key.revoke": ["revoked|revoke the key {name}", "吊销了密钥 {name}"],
  "kind.default": ["made|make {target} the default kind of users", "指定了 {target} 为默认用户类型"],
  "kind.remove": ["removed|remove the kind of users {target}", "移除了用户类型 {target}"],
  "kind.set": ["set|set what users of the kind {target} may do[: {may}]", "设置了用户类型 {target} 的权限[：{may}]"],
  "laptop.end": [
    "The key {name} of a laptop ended, because the role or the sessions of {0} ended",
    "笔记本密钥 {name} 已失效，因为 {0} 的角色或会话已结束",
  ],
  "laptop.login": ["signed|sign in a laptop[ with the key {target}]", "登录了一台笔记本[，密钥为 {target}]"],
  "laptop.logout": ["signed|sign out a laptop", "退出了笔记本的登录"],
  "member.add": ["added|add members to {0}[: {members}][: {users}]", "向 {0} 添加了成员[：{members}][：{users}]"],
  "member.ban": ["banned|ban {1} from {0}[ for {seconds}]", "在 {0} 中封禁了 {1}[，为期 {seconds}]"],
  "member.change": ["gave|give {1} the role {member_role} in {0}", "在 {0} 中授予了 {1} {member_role}角色"],
  "member.mute": ["muted|mute {1} in {0}[ for {seconds}]", "在 {0} 中禁言了 {1}[，为期 {seconds}]"],
  "member.remove": ["removed|remove {1} from {0}", "从 {0} 移除了 {1}"],
  "member.unban": ["lifted|lift the ban of {1} from {0}", "在 {0} 中解除了对 {1} 的封禁"],
  "member.unmute": ["unmuted|unmute {1} in {0}", "在 {0} 中解除了对 {1} 的禁言"],
  "message.migrate": [
    "migrated|migrate old messages to {0}[: {messages} in all]",
    "向 {0} 迁入了[ {messages} 条]旧消息",
  ],
  "message.recall": ["recalled|recall message {1} in {0}", "撤回了 {0} 中的消息 {1}"],
  "message.stop": ["stopped|stop the streamed message {1} in {0}", "停止了 {0} 中的流式消息 {1}"],
  "new_people.set": ({ hours }) =>
    hours === 0
      ? ["turned|turn the limits for new people off", "关闭了对新用户的限制"]
      : ["limited|limit new people for their first {hours}", "设置了新用户在最初 {hours}内的限制"],
  "node.drain": by(
    "undo",
    ["returned|return node {0} to service", "恢复了节点 {0} 的服务"],
    ["drained|drain node {0}", "排空了节点 {0}"],
  ),
  "node.invite": [
    "created|create a token with which a node joins[ the region {region}]",
    "创建了供节点加入[区域 {region} ]的令牌",
  ],
  "node.remove": ["removed|remove node {0}", "移除了节点 {0}"],
  "owner.claim": ["became|become an owner with a link", "通过链接成为了所有者"],
  "owner.link": ["made|make a link with which somebody becomes an owner", "生成了可成为所有者的链接"],
  "passkey_link.use": ["chose|choose a passkey for the console with a link", "通过链接选择了控制台通行密钥"],
  "password_link.use": ["set|set a new password with a link", "通过链接设置了新密码"],
  "passwords.set": (values) =>
    values["for"] === "owners"
      ? ["left|leave passwords to owners", "设置了仅所有者可使用密码"]
      : ["allowed|allow passwords for everybody", "设置了所有人均可使用密码"],
  "person.anonymize": [
    "began|begin to erase {0}, keeping their messages without the name",
    "发起了对 {0} 的抹除，并匿名保留其消息",
  ],
  "person.block": ["made|make {0} block {1}", "代 {0} 屏蔽了 {1}"],
  "person.change": ({ disabled }) =>
    disabled === undefined ? ["changed|change the profile of {0}", "更改了 {0} 的资料"] : disabled ? DISABLED : ENABLED,
  "person.create": ["created or updated|create or update a user[: {0}]", "创建或更新了用户[ {0}]"],
  "person.disable": ({ disabled }) => (disabled === false ? ENABLED : DISABLED),
  "person.email": ["changed|change the e-mail address of {0}", "更改了 {0} 的电子邮件地址"],
  "person.erase": ["began|begin to erase {0} with their messages", "发起了对 {0} 及其消息的抹除"],
  "person.erased": ["All nodes have finished erasing {0}", "所有节点均已完成对 {0} 的抹除"],
  "person.export": ["exported|export the data of {0}", "导出了 {0} 的数据"],
  "person.kind": ({ kind }) =>
    kind === undefined
      ? [
          "gave|give {0} the default kind[, with access for {seconds}]",
          "为 {0} 设置了默认用户类型[，访问期限 {seconds}]",
        ]
      : [
          "gave|give {0} the kind {kind}[, with access for {seconds}]",
          "为 {0} 设置了用户类型 {kind}[，访问期限 {seconds}]",
        ],
  "person.passkey_link": ["made|make a passkey link for {0}", "为 {0} 生成了通行密钥链接"],
  "person.password_link": ["made|make a password link for {0}", "为 {0} 生成了密码链接"],
  "person.push_test": ["sent|send a test notification to {0}", "向 {0} 发送了测试通知"],
  "person.remove_picture": ["removed|remove the picture of {0}", "移除了 {0} 的头像"],
  "person.set_picture": ["set|set the picture of {0}", "设置了 {0} 的头像"],
  "person.sign_out": ["signed|sign out {0} on all devices", "退出了 {0} 在所有设备上的登录"],
  "person.sweep": [
    "removed|remove all messages of {0}[ from the last {seconds}]",
    "移除了 {0} [最近 {seconds}]的全部消息",
  ],
  "person.sync": [
    "synchronized|synchronize users[: {stored}][; disabled: {disabled}]",
    "同步了用户[：{stored}][；已停用：{disabled}]",
  ],
  "person.token": (_, { target }) =>
    target === "visitors"
      ? ["created|create a client token for visitors[ of {watch}]", "为[ {watch} 的]访客创建了客户端令牌"]
      : [
          "created|create a client token[ for {0}][, valid for {seconds}]",
          "[为 {0} ]创建了客户端令牌[，有效期 {seconds}]",
        ],
  "person.unblock": ["made|make {0} unblock {1}", "代 {0} 解除了对 {1} 的屏蔽"],
  "provider.attach": [
    "attached|attach the provider[ {provider}][ {old.provider}] to the account of {0}[, taking it from {old.taken_from}]",
    "为 {0} 的账号关联了提供方[ {provider}][ {old.provider}][，原属于 {old.taken_from}]",
  ],
  "provider.detach": [
    "detached|detach the provider[ {old.provider}] from the account of {0}",
    "取消了 {0} 的账号与提供方[ {old.provider} ]的关联",
  ],
  "provider.recheck": [
    "{0} was signed out, because the provider {provider} no longer confirms them",
    "{0} 已被退出登录，因为提供方 {provider} 不再确认此人",
  ],
  "provider.refuse": [
    "{0} was signed out, because the provider {provider} no longer lets them in",
    "{0} 已被退出登录，因为提供方 {provider} 不再允许此人登录",
  ],
  "provider.remove": ["removed|remove the sign-in provider {target}", "移除了登录提供方 {target}"],
  "provider.set": (_, { old }) =>
    old === null
      ? ["set|set up the sign-in provider {name}[ at {issuer}]", "设置了登录提供方 {name}[，地址为 {issuer}]"]
      : ["changed|change the sign-in provider {name}", "更改了登录提供方 {name}"],
  "push_templates.remove": [
    "removed|remove the texts of notifications for the language {0}",
    "移除了语言 {0} 的通知文本",
  ],
  "push_templates.set": ["set|set the texts of notifications for the language {0}", "设置了语言 {0} 的通知文本"],
  "region.admit": ["let|let in the users whose home was lost with the region {0}", "放行了随区域 {0} 失去归属的用户"],
  "region.goal": [
    "set|set the survival goal of the region {0} to {survival_goal}",
    "为区域 {0} 设置了容灾目标 {survival_goal}",
  ],
  "region.jurisdiction": [
    "assigned|assign {regions} to the jurisdiction {jurisdiction}",
    "为区域 {regions} 设置了司法辖区 {jurisdiction}",
  ],
  "region.remove": [
    "removed|remove the region {0}[, giving its shards to {to}]",
    "移除了区域 {0}[，其分片移交给 {to}]",
  ],
  "restore.go_live": ["let|let the restored cluster go live", "启用了恢复后的集群"],
  "restore.run": (values, { target }) =>
    "nodes_given_up" in values || target === ""
      ? ["restored|restore the cluster from its last node", "从最后一个节点恢复了集群"]
      : [
          "restored|restore the cluster from the backup, as it was at {target}",
          "从备份恢复了集群，恢复到 {target} 的状态",
        ],
  "retention.archive": ({ archive_seconds: seconds }) =>
    seconds === 0
      ? ["changed|change the retention: no further messages are archived", "更改了保留期限：不再归档消息"]
      : [
          "changed|change the retention: messages are archived after {archive_seconds}",
          "更改了保留期限：消息在 {archive_seconds}后归档",
        ],
  "retention.enforce": retention("enforced|enforce a retention", "执行了保留期限"),
  "retention.propose": retention("proposed|propose a retention", "提议了保留期限"),
  "role.claim": ({ role }) =>
    role
      ? ["The provider {provider} gave {0} the role {role}", "提供方 {provider} 授予了 {0} {role}角色"]
      : [
          "The provider {provider} took the role[ {old.role}] from {0}",
          "提供方 {provider} 收回了 {0} 的[{old.role}]角色",
        ],
  "role.passkey": by(
    "required",
    ["demanded|demand a passkey for the console", "启用了控制台的通行密钥要求"],
    ["stopped|stop demanding a passkey for the console", "取消了控制台的通行密钥要求"],
  ),
  "role.set": ({ role }) =>
    role === "none"
      ? ["took|take the role[ {old.role}] from {0}", "收回了 {0} 的[{old.role}]角色"]
      : ["gave|give {0} the role {role}[ instead of {old.role}]", "授予了 {0} {role}角色[（原为{old.role}）]"],
  "search.rebuild": ["rebuilt|rebuild the search index", "重建了搜索索引"],
  "shard.split": ["split|split shard {0}", "拆分了分片 {0}"],
  "team.add_group": ["let|let colleagues join {group} by themselves", "设置了同事自动加入 {group}"],
  "team.off": ["turned|turn the team off", "关闭了团队"],
  "team.remove_group": ["stopped|stop colleagues from joining {0} by themselves", "取消了同事自动加入 {0}"],
  "team.set": ["set|set up the team[ {name}][, without {off}]", "设置了团队[ {name}][，关闭的功能：{off}]"],
  "words.remove": ["removed|remove the word list {target}", "移除了词表 {target}"],
  "words.set": by(
    "add",
    ["added|add words to the word list {name}", "向词表 {name} 添加了词语"],
    ["saved|save the word list {name}", "保存了词表 {name}"],
  ),
};

/** For an action of a newer node. */
export const UNKNOWN_ACTION: Template = [
  "took|take the action {action}[ on {target}]",
  "[对 {target} ]执行了操作 {action}",
];
