/** The answers of the admin API. Times are milliseconds since 1970, sizes are bytes, and `null` means not known. */
export const ROLES = ["owner", "operator", "moderator", "auditor"] as const;
export type Role = (typeof ROLES)[number];
export type Right =
  | "signed_in" | "see_cluster" | "see_groups" | "operate_cluster" | "manage_people" | "make_password_links" | "moderate" | "read_whole_audit" | "manage_access";

export interface Session {
  user: string | null; name: string | null; role: Role; rights: Right[]; node: number; region: string;
}

export interface NodeName { node: number; name: string; region: string }
export interface Unreached { regions: string[]; nodes: NodeName[] }
/** An answer for which the node asks other nodes. */
export interface Gathered { unreached?: Unreached }
export interface Paged extends Gathered { next: string | null }

/** Something that the node says in English, and names by its kind so that the console can translate it. */
export interface Finding { kind: string; subject?: string; text: string }
export interface Problem extends Finding {
  severity: "critical" | "warning"; meaning: string; detail: string | null; command: string | null; action: { label: string; page: string; id: string };
}
export interface Lack extends Finding { meaning: string; command: string | null }
export interface Figure { now: number | null; day: (number | null)[] }
export interface Steps { step_ms: number; end_ms: number }
export interface Now extends Gathered {
  node: NodeName; problems: Problem[]; lacks: Lack[];
  figures: Steps & { online: Figure; messages_per_minute: Figure; delivery_ms: Figure };
}

export type Health = "good" | "warning" | "critical";
export type Survives = "nothing" | "node" | "region";
export const GOALS = ["topology", "node", "region"] as const;
export type Goal = (typeof GOALS)[number];
export interface ClusterNode extends NodeName {
  address: string; health: Health; state: "up" | "unreachable" | "draining" | "drained"; is_this_node: boolean; troubles: Problem[];
  version: string | null; uptime_ms: number | null; sessions: number | null; cpu_percent: number | null;
  disk_free_bytes: number | null; disk_bytes: number | null; shards: number[]; leads: number[];
}
export interface Shard {
  shard: number; slots: string; state: "working" | "no_majority" | "moving" | "splitting"; voters: number[]; leader: number | null;
  bytes: number | null; messages_per_minute: number | null;
}
export interface Region {
  region: string; location: { latitude: number; longitude: number } | null; health: Health; survival_goal: Goal; voters: number; survives: Survives;
  nodes: ClusterNode[]; shards: Shard[];
}
export interface Cluster extends Gathered { regions: Region[]; round_trips: { from: string; to: string; ms: number }[] }

export type Plan =
  | { action: "drain" | "remove"; node: string }
  | { action: "goal"; region: string; survival_goal: Goal; voters: number }
  | { action: "move"; group: string; region: string }
  | { action: "split"; shard: number };
export interface Preview extends Gathered {
  allowed: boolean; refusals: string[]; summary: string[]; warnings: string[];
  moves: { shard: number; bytes: number | null; from: string[]; to: string[] }[];
  disks: { node: number; name: string; gains_bytes: number; free_bytes: number | null; has_room: boolean | null }[];
  survival: { region: string; before: Survives; after: Survives }[];
  confirm: { path: string; body: object } | null;
}

export interface Named { id: string; name: string | null }
/** Who a person is at a provider. Texts that it has not sent are empty. */
export interface Identity { provider: string; removed?: boolean; sub: string; name: string; user_name: string; email: string }
export interface Person extends Named {
  sign_in_name: string | null; has_account: boolean; email: string | null; identities: Identity[]; role: Role | null; disabled: boolean; erased: boolean; region: string;
  /** Null in a cluster without kinds of users. */
  kind: string | null; until_ms: number | null;
}
export type PushService = "web" | "apns" | "fcm" | "other" | "huawei" | "honor" | "xiaomi" | "oppo" | "vivo";
export interface Calls { last_success_ms: number | null; last_error: string | null; last_error_ms: number | null; failing?: boolean }
export interface Reason extends Finding { blocks: "all" | "some"; advice: string; group: string | null }
export interface PersonDetails extends Person, Gathered {
  leaves_behind: { revoked_keys: string[]; keys: string[]; hooks: { hook: number; url: string }[]; without_maker: { keys: string[]; hooks: number[]; join_tokens: number; owner_link: boolean } } | null;
  presence: "in_use" | "away" | "unknown";
  devices: { id: string; device: string; created_ms: number; used_ms: number; provider: string | null }[];
  push_devices: (Calls & { device: string; service: PushService; host: string | null })[];
  notifications: { state: "none" | "some" | "all"; text: string; reasons: Reason[] };
}

export type GroupRole = "owner" | "admin" | "member";
export interface Group extends Named { members: number | null; open: boolean | null; dissolved: boolean | null; home: string; direct?: boolean; frozen?: boolean }
export interface Membership extends Group { role: GroupRole | null; notify: "all" | "mentions" | "nothing" | null }
export interface Member extends Named { role: GroupRole; disabled: boolean | null }
export interface GroupDetails extends Group, Gathered {
  owner: Named | null; shard: number; moving: boolean; webhooks: Named[]; bots: string[];
  traffic: { messages: number; messages_per_minute: number | null; last_entry_ms: number | null; bytes: number | null };
  settings: {
    member_cap: number; history_from_join: boolean; admins_post: boolean; members_add: boolean;
    slow_mode_seconds: number; edit_within_seconds: number; recall_within_seconds: number;
  };
}

export interface Check { url: string; deadline_ms: number; on_failure: "deliver" | "refuse" }
export interface Connections extends Gathered {
  check: (Calls & Check & { unanswered: number }) | null;
  hooks: (Calls & { hook: number; url: string; made_by: string | null; kinds: string[]; direct_chats: boolean; state: string; waiting: number; behind_seconds: number })[];
  providers: (Calls & { name: string; issuer: string; last_groups: { at_ms: number; groups: string[] | null; allowed: boolean } | null })[];
  push: (Calls & { service: PushService; set_up: boolean })[];
  /** The people for whom the nodes repeat a notification. */
  push_waiting: number;
  bots: (Calls & { name: string; url: string; commands: string[] })[];
  keys: (Calls & { name: string; scopes: string[] })[];
}
export interface TestResult { ok: boolean; error: string | null }

export interface Disk extends NodeName {
  disk_bytes: number | null; free_bytes: number | null; reserve_bytes: number; store_bytes: number | null;
  growth_bytes_per_day: number | null; full_ms: number | null; free_day: (number | null)[];
}
export interface Disks extends Gathered, Steps { nodes: Disk[]; largest_groups: (Group & { bytes: number; entries: number })[] }

export interface AuditEntry {
  id: string; time_ms: number; region: string; node: number; person: string | null; key: string | null; way: string; address: string;
  action: string; target: string; old: unknown; new: unknown; reason: string; result: "ok" | "refused" | "failed" | "unknown"; error: string;
}
export interface AuditPage { entries: AuditEntry[]; names: Record<string, string>; next: string; unreachable: string[] }

export interface RoleHolder { user: string; name: string | null; role: Role; disabled: boolean; provider: string | null; since_ms: number; passkeys: number }
export interface Key { name: string; scopes: string[]; role: Role | null; groups: string[]; made_by: string | null; created_ms: number; expires_ms: number | null; expired: boolean }
export interface Provider {
  name: string; label: string; issuer: string; client_id: string; scopes: string[]; name_claim: string; roles_claim: string;
  subject_claim: string; client_auth: "auto" | "post"; recheck_seconds: number; sign_out_url: string;
  roles: Record<string, string>; allow: string[]; has_secret: boolean; redirect_uri: string; post_logout_redirect_uri: string; backchannel_logout_uri: string;
}
export interface LoginRequest { code: string; device: string; address: string; asked_ms: number; role: Role }
