/** The node words its errors in English. In Chinese, the console says the cause first, and keeps the original for its details. */
import { language } from "../preferences.ts";
import { asksForConsent, inConsoleWords } from "../refusals.ts";
import { t } from "./common.ts";

/** The first match counts, so a cause comes before the operation that it makes fail. */
const CAUSES: readonly (readonly [RegExp, string])[] = [
  [/not the proposed limits/, "提议的期限已经改变。请关闭此对话框，并在页面上查看当前的期限。"],
  [/they would pause/, "此操作会使一些密钥、钩子或设置暂停。"],
  [/there is no folder/, "目录不存在。请检查路径，以及磁盘是否已挂载。"],
  [/Not a directory/, "路径中有一部分不是目录。"],
  [/Permission denied|Read-only file system/, "节点没有所需的访问权限。"],
  [/No space left on device/, "磁盘已满。"],
  [/is not a public address/, "该地址不是公网地址。如确需使用，请将其网段加入 outgoing_networks。"],
  [/is this node itself/, "该地址是节点自身，节点不会调用自己的端口。"],
  [/Connection refused/, "对方拒绝连接。请检查地址，以及该服务是否在运行。"],
  [/failed to lookup address/, "无法解析对方的域名。"],
  [/invalid peer certificate/, "对方的证书无效。"],
  [/answered with (?:the status )?(\d{3})/, "对方返回了 HTTP $1。"],
  [/did not answer in time|no answer within|timed out/, "对方没有及时响应。"],
  [/cannot (?:use the folder|write to|read from)/, "无法读写该位置。"],
];

const BY_STATUS: Readonly<Record<number, string>> = {
  400: "节点无法执行此请求。",
  401: "登录无效或已过期。",
  403: "不允许此操作。",
  404: "找不到所需的对象。",
  409: "此操作与当前状态冲突。",
  429: "请求过于频繁，请稍后重试。",
  503: "暂时无法完成此请求。如果这是一项更改，重试之前请先确认它是否已经生效。",
};

/** A message can also begin with the name of a node, a person or a field, which must keep its case. */
const FIRST_WORD = /^(?=(?:an?|cannot|it|its|no|only|the|there|these|they|this|too|you) )./;

/** Returns the cause in Chinese (empty in the English console), and the node's message as a sentence. */
export function errorParts(message: string, status = 0): [cause: string, original: string] {
  const original = inConsoleWords(message)
    .replace(/ \(os error \d+\)/g, "")
    .replace(FIRST_WORD, (letter) => letter.toUpperCase());
  if (language === "en") return ["", original];
  const known = CAUSES.map(([pattern, cause]) => pattern.exec(message)?.[0].replace(pattern, cause)).find(Boolean);
  return [`${known ?? BY_STATUS[status] ?? "节点报告了问题。"}英文详情：`, original];
}

/** `status` is that of the HTTP answer, if the message is a refusal. */
export function errorText(message: string, status?: number): string {
  const [cause, original] = errorParts(message, status);
  return cause + original + (cause !== "" && asksForConsent(original) ? `\n${t.tickToGoOn}` : "");
}
