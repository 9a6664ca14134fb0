/** How long the object URL stays valid. A browser may not read the file until the user has chosen a folder. */
const KEPT_MS = 600_000;

/** Lets the browser save a file that the page has made. */
export function saveFile(name: string, content: Blob): void {
  const href = URL.createObjectURL(content);
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), KEPT_MS);
}
