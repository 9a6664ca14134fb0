/** The address with which a new device asks for the keys. The link is in its fragment, which no server gets. */

export const addressOfLink = (page: string, link: string): string => `${page}#device=${link}`;

/** Undefined if the address is no such one. */
export const linkInAddress = (address: string): string | undefined => /#device=(.*)$/s.exec(address)?.[1];

/** Takes an address or a bare link, also one that a mail program has broken into lines. */
export const pastedLink = (text: string): string => (linkInAddress(text) ?? text).replace(/\s/g, "");
