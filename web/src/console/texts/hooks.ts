/** The texts about hooks and their stuck events. */
import { text } from "../preferences.ts";
import { counted } from "./common.ts";

export const hooks = {
  name: text(
    (hook: number) => `Hook ${hook}`,
    (hook) => `钩子 ${hook}`,
  ),
  sameAddress: text(
    (hook: number) =>
      `Hook ${hook} already has this address, so events may arrive twice. If you have not seen its secret, remove that hook and add it again.`,
    (hook) => `钩子 ${hook} 已使用此地址，事件可能会重复送达。如果你没有看到它的密钥，请移除该钩子后重新添加。`,
  ),
  stuck: text("Stuck", "已卡住"),
  stuckTitle: text(
    (hook: number) => `Stuck events of hook ${hook}`,
    (hook) => `钩子 ${hook} 卡住的事件`,
  ),
  stuckHelp: text(
    "The receiver has not accepted these events, and the later events of their groups wait behind them. The nodes keep trying. Repair the receiver, or skip an event that it will never accept.",
    "接收方没有接受这些事件，同一群组的后续事件都在等待。节点会持续重试。请修复接收方，或跳过它永远不会接受的事件。",
  ),
  event: text("Event", "事件"),
  attempts: text("Attempts", "尝试次数"),
  ofPerson: text("The events of a person", "某位用户的事件"),
  onlyForOwners: text(
    "Only owners see the stuck events of direct chats and people.",
    "只有所有者能看到私聊和用户的卡住事件。",
  ),
  moreGroups: text(
    (count: number) => `Not listed: ${counted(count, "further group")}.`,
    (count) => `另有 ${count} 个群组未列出。`,
  ),
  skip: text("Skip", "跳过"),
  skipTitle: text(
    (seq: number, hook: number) => `Skip event ${seq} for hook ${hook}?`,
    (seq, hook) => `为钩子 ${hook} 跳过事件 ${seq}？`,
  ),
  skipHelp: text(
    "The receiver never gets this event. The later events of its group then follow.",
    "接收方将永远收不到此事件，该群组的后续事件随后会继续发送。",
  ),
  skipped: text("The event is skipped.", "已跳过该事件。"),
};
