/** The URL with which a new device asks for the user's keys. The link is in the fragment, which no server receives. */

export const addressOfLink = (page: string, link: string): string => `${page}#device=${link}`;

/** Extracts the device link from a URL. Undefined if it has none. */
export const linkInAddress = (address: string): string | undefined => /#device=(.*)$/s.exec(address)?.[1];

/** Extracts the device link from a pasted URL or bare link, even if a mail program has broken it into lines. */
export const pastedLink = (text: string): string => (linkInAddress(text) ?? text).replace(/\s/g, "");
