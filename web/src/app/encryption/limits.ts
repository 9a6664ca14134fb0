/** Maximum number of members of an encrypted group. The servers have the same limit. */
export const ENCRYPTED_MEMBERS_MOST = 200;
