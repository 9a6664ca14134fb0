/** The texts of the field that picks groups or people. */
import { text } from "../preferences.ts";
import { counted } from "./common.ts";

export const picker = {
  placeholder: text("Type a name", "输入名称"),
  choose: text("Choose from the list.", "请从列表中选择。"),
  remove: text(
    (name: string) => `Remove ${name}`,
    (name) => `移除 ${name}`,
  ),
  members: text(
    (count: number) => counted(count, "member"),
    (count) => `${count} 位成员`,
  ),
  found: text(
    (count: number) => `${counted(count, "result")}.`,
    (count) => `${count} 个结果。`,
  ),
  nothing: text("Nothing has this name.", "没有匹配的结果。"),
  more: text("There are more results. Type more of the name.", "还有更多结果，请输入更完整的名称。"),
  incomplete: text(
    "A region does not answer, so results may be missing. You can paste an id.",
    "有区域没有响应，结果可能不完整。你可以粘贴 ID。",
  ),
  asTyped: text("Use it as typed", "按输入的内容使用"),
};
