/** The node hides the credentials and the query of a hook's URL, so they cannot be compared. */
function visiblePart(url: string): string {
  if (!URL.canParse(url)) return url;
  const { protocol, host, pathname } = new URL(url);
  return `${protocol}//${host}${pathname}`;
}

export const isSameAddress = (a: string, b: string): boolean => visiblePart(a) === visiblePart(b);
