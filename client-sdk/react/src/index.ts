/** Folkmoot hooks for React and React Native. README.md explains how to use them. */
export { useBlocked, useConnection, useConversations, useConversationsLoaded, useInbox, useModeratorNotices } from "./client.ts";
export { useConnect, type UseConnectOptions } from "./connect.ts";
export { useDraft, useGroup, useMembers, useThreads, useTimeline, useUploadProgress, type Timeline } from "./group.ts";
export { useCounts, useViewers } from "./signals.ts";
export { FolkmootProvider, useClient, useOpenGroups, type FolkmootProviderProps } from "./provider.ts";
