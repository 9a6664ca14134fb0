/** Whether the caret is inside a code block. */
export function isInCodeBlock(text: string, caret: number): boolean {
  let isOpen = false;
  for (const line of text.slice(0, caret).split("\n")) {
    isOpen = isOpen ? !line.trimEnd().endsWith("```") : /^\s*`{3,}[^`]*$/.test(line);
  }
  return isOpen;
}
