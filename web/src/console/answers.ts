// Generated from docs/reference/admin-api.json by `npm run generate` in web. Do not edit.
export type paths = Record<string, never>;
export type webhooks = Record<string, never>;
export interface components {
    schemas: {
        AccessWay: "machine" | "console" | "laptop" | "key" | "application" | "app";
        AddedHold: {
            hold: string;
            keeps_recalled: boolean;
        };
        AddedHook: {
            direct_chats: boolean;
            hook: number;
            secret: string | null;
        };
        Adoption: {
            all_paused?: boolean;
            backup?: boolean;
            bots?: string[];
            check?: boolean;
            hooks?: number[];
            keys?: string[];
            old_webhooks?: boolean;
            settings?: string[];
        };
        AgeLimits: {
            at_least_seconds: number;
            dissolved_seconds: number;
            keep_seconds: number;
        };
        AgeProposal: {
            at_least_seconds?: number | null;
            dissolved_seconds?: number | null;
            keep_seconds?: number | null;
        };
        AllowedPasskey: {
            label: string;
        };
        ArchiveAge: {
            archive_seconds: number;
        };
        ArchiveCheck: {
            given_up_entries: number;
            given_up_objects: number;
            objects: number;
        };
        ArchivePurge: {
            accept_loss?: boolean;
        };
        ArrivingNotifications: "all" | "some" | "none";
        AttachedProvider: {
            id: string;
            sub: string;
            taken_from: string | null;
        };
        AuditAction: components["schemas"]["AuditEntry"] & {
            seq: number | null;
        };
        AuditEntry: {
            action: string;
            address: string | null;
            error: string;
            id: string;
            key: string | null;
            new: unknown;
            node: number;
            old: unknown;
            person: string | null;
            reason: string;
            region: string;
            result: components["schemas"]["AuditOutcome"];
            target: string;
            time_ms: number;
            way: components["schemas"]["AccessWay"];
        };
        AuditExport: {
            head: number;
            lines: components["schemas"]["AuditLine"][];
            record: string;
            waiting: number;
        };
        AuditExportQuery: {
            after?: number;
            region: string;
        };
        AuditFilter: {
            action?: string;
            from?: string;
            key?: string;
            limit?: number;
            person?: string;
            since_ms?: number;
            target?: string;
            until_ms?: number;
        };
        AuditLine: {
            cluster: string;
            entry: string;
            hash: string;
            header: string;
            record: string;
            salt: string;
            seq: number;
        };
        AuditOutcome: "unknown" | "ok" | "refused" | "failed";
        AuditPage: {
            entries: components["schemas"]["AuditAction"][];
            names: {
                [key: string]: string;
            };
            next: string;
            unreachable: string[];
        };
        AuthorAnswer: {
            at_ms: number;
            text: string;
        };
        BackupCheck: {
            bytes: number;
            objects: number;
        };
        BackupPeriods: {
            bytes: number;
            periods: number[][];
            problems: string[];
        };
        BackupPlace: {
            in_data_folder: boolean;
            keeps_versions: boolean;
            known: boolean;
            url: string;
        };
        BackupRound: {
            state?: boolean;
        };
        BackupStatus: {
            busy: boolean;
            checked_ms: number | null;
            errors: string[];
            from_ms: number;
            now_ms: number;
            on: boolean;
            paused: boolean;
            saved_ms: number | null;
            silent_nodes: number[];
            unsaved_shards: number[];
            url: string | null;
        };
        BegunMove: {
            epoch: number;
            from: string;
            from_shard: number;
            group: string;
            to: string;
            to_shard: number;
        };
        BlockedNotifications: "all" | "some";
        BotConnection: components["schemas"]["RecentRequests"] & {
            commands: string[];
            name: string;
            paused: string | null;
            url: string;
        };
        BusiestGroups: {
            groups: components["schemas"]["BusyGroup"][];
            shard: number;
            unreached: components["schemas"]["Unreached"];
        };
        BusyGroup: components["schemas"]["GroupName"] & {
            messages_per_minute: number;
        };
        CaChangeStep: "make" | "trust" | "show" | "forget";
        CaKeyCopied: {
            ca_key_copied: boolean;
        };
        CaState: {
            change: number;
            fingerprint: string;
            step: components["schemas"]["CaChangeStep"] | null;
            waits_for: number[];
        };
        CaseAttachment: components["schemas"]["CaseFile"] & {
            preview: string | null;
        };
        CaseAuthor: {
            id: string | null;
            name: string;
        };
        CaseComment: {
            at_ms: number;
            reason: string;
            reporter: components["schemas"]["PersonName"] | null;
            text: string;
        };
        CaseDetails: components["schemas"]["CaseFacts"] & components["schemas"]["CaseHistory"] & components["schemas"]["CaseEvidence"] & {
            allowed: components["schemas"]["Decision"][];
            author: components["schemas"]["CurrentAuthor"];
            unreached: components["schemas"]["Unreached"];
        };
        CaseEvidence: {
            context: components["schemas"]["CaseMessage"][];
            items: components["schemas"]["CaseItem"][];
            profile: components["schemas"]["CaseProfile"] | null;
            proofs: string[];
            quote: string | null;
            versions: components["schemas"]["CaseMessage"][];
        };
        CaseFacts: {
            answered: boolean;
            decision: components["schemas"]["Decision"] | null;
            group: components["schemas"]["CaseGroup"] | null;
            id: string;
            kind: components["schemas"]["CaseKind"];
            open: boolean;
            opened_ms: number;
            reasons: {
                [key: string]: number;
            };
            regions: string[];
            reports: number;
            seq: number;
            version: number;
        };
        CaseFile: {
            copied: boolean;
            name: string;
            path: string | null;
            size: number;
            type: string;
        };
        CaseGroup: {
            direct: boolean;
            id: string;
            name: string;
        };
        CaseHistory: {
            answer: components["schemas"]["AuthorAnswer"] | null;
            comments: components["schemas"]["CaseComment"][];
            decisions: components["schemas"]["Verdict"][];
            earlier: components["schemas"]["EarlierCase"][];
        };
        CaseItem: {
            picture: components["schemas"]["CaseFile"] | null;
            text: string;
        };
        CaseKind: "message" | "person" | "group";
        CaseList: {
            cases: components["schemas"]["CaseSummary"][];
            next: string | null;
            open?: number;
            records?: components["schemas"]["CaseRecord"][];
            unreached: components["schemas"]["Unreached"];
        };
        CaseMessage: {
            at_ms: number;
            deleted: boolean;
            encrypted: boolean;
            extras: string[];
            files: components["schemas"]["CaseAttachment"][];
            name: string;
            sender: string | null;
            seq: number;
            text: string;
        };
        CaseProfile: {
            name: string;
            picture: components["schemas"]["CaseFile"] | null;
            text: string;
        };
        CaseQuery: {
            author?: string;
            page?: string;
        };
        CaseRecord: {
            id: string;
            open: number | null;
            region: string;
        };
        CaseSummary: components["schemas"]["CaseFacts"] & {
            author: components["schemas"]["CaseAuthor"];
        };
        ChangedCheck: components["schemas"]["CheckSettings"] & {
            secret: string | null;
        };
        ChangedPasskeyRule: {
            required: boolean;
            without_passkey: string[];
        };
        ChangedPerson: {
            id: string;
        };
        ChangedRole: {
            adopted?: components["schemas"]["CredentialNames"];
            namesakes: string[] | null;
            old: components["schemas"]["Role"] | null;
            paused: components["schemas"]["CredentialNames"];
            remaining_keys: string[];
            returns: components["schemas"]["ReturningRole"] | null;
            revoked_keys: string[];
            role: components["schemas"]["Role"] | null;
            user: string;
        };
        CheckChange: {
            deadline_ms?: number | null;
            new_secret?: boolean;
            on_failure?: components["schemas"]["OnCheckFailure"] | null;
            url?: string | null;
        };
        CheckConnection: components["schemas"]["CheckSettings"] & components["schemas"]["RecentRequests"] & {
            paused: string | null;
            unanswered: number;
        };
        CheckSettings: {
            deadline_ms: number;
            on_failure: components["schemas"]["OnCheckFailure"];
            url: string;
        };
        ClientAuth: "auto" | "post";
        ClientTokenRequest: {
            seconds?: number | null;
            subject?: string | null;
            watch?: string[] | null;
        };
        ClusterKind: "development" | "cluster";
        ClusterMap: {
            regions: components["schemas"]["MapRegion"][];
            round_trips: components["schemas"]["RegionRoundTrip"][];
            unreached: components["schemas"]["Unreached"];
        };
        ClusterNow: {
            figures: components["schemas"]["DayFigures"];
            lacks: components["schemas"]["Problem"][];
            node: components["schemas"]["NodeName"];
            problems: components["schemas"]["Problem"][];
            unreached: components["schemas"]["Unreached"];
        };
        ClusterStorage: {
            end_ms: number;
            largest_groups: components["schemas"]["SizedGroup"][];
            nodes: components["schemas"]["NodeStorage"][];
            step_ms: number;
            unreached: components["schemas"]["Unreached"];
        };
        ConfirmedLimits: {
            at_least_seconds: number;
            dissolved_seconds: number;
            keep_seconds: number;
        };
        Connections: {
            bots: components["schemas"]["BotConnection"][];
            check: components["schemas"]["CheckConnection"] | null;
            hooks: components["schemas"]["HookConnection"][];
            keys: components["schemas"]["KeyConnection"][];
            providers: components["schemas"]["ProviderConnection"][];
            push: components["schemas"]["PushConnection"][];
            push_waiting: number;
            unconfirmed_settings?: string[];
            unreached: components["schemas"]["Unreached"];
        };
        ConsoleLink: {
            link: string;
        };
        ConsolePage: "now" | "map" | "region" | "node" | "storage" | "connections";
        CopyContent: "replica" | "tentative_messages" | "files" | "search_index" | "reports" | "held_copies" | "remains" | "everything";
        CopyMedium: "disk" | "memory" | "bucket" | "backup";
        CountedWordList: components["schemas"]["WordList"] & {
            matches: number;
        };
        CreatedGroup: {
            group: string;
            owner: string;
        };
        CreatedKey: components["schemas"]["KeyDetails"] & {
            key: string;
        };
        CredentialNames: {
            backup: boolean;
            bots: string[];
            check: boolean;
            hooks: number[];
            keys: string[];
            old_webhooks: boolean;
            settings?: string[];
        };
        CurrentAuthor: components["schemas"]["CaseAuthor"] & {
            disabled: boolean | null;
            erased: boolean | null;
        };
        DataCopies: {
            copies: components["schemas"]["DataCopy"][];
            group: string;
            jurisdiction: string | null;
            region: string;
            silent_nodes: components["schemas"]["NodeName"][];
        };
        DataCopy: {
            content: components["schemas"]["CopyContent"];
            detail: string;
            medium: components["schemas"]["CopyMedium"];
            place: string;
            region: string | null;
            rests_abroad: boolean;
        };
        DayFigures: {
            delivery_ms: components["schemas"]["Figure"];
            end_ms: number;
            messages_per_minute: components["schemas"]["Figure"];
            online: components["schemas"]["Figure"];
            step_ms: number;
        };
        DecidedCase: {
            decision: components["schemas"]["Decision"];
            id: string;
            open: boolean;
            unreached: components["schemas"]["Unreached"];
        };
        Decision: "dismiss" | "remove" | "mute" | "ban" | "disable" | "remove_all" | "freeze" | "dissolve" | "lift" | "unspecified";
        DetachedProvider: {
            detached: boolean;
            id: string;
        };
        DisabledChange: {
            adopt?: boolean;
            disabled: boolean;
        };
        DisabledPerson: {
            adopted?: components["schemas"]["CredentialNames"];
            disabled: boolean;
            id: string;
            leaves_behind?: components["schemas"]["LeftBehind"];
        };
        DiskGain: {
            free_bytes: number | null;
            gains_bytes: number;
            has_room: boolean | null;
            name: string;
            node: number;
        };
        DissolvedGroup: {
            dissolved: boolean;
            group: string;
        };
        DoctorCheck: {
            consequence: string | null;
            finding: string;
            name: string;
            next: string | null;
            state: components["schemas"]["DoctorVerdict"];
        };
        DoctorReport: {
            checks: components["schemas"]["DoctorCheck"][];
        };
        DoctorVerdict: "good" | "unknown" | "advice" | "warning" | "critical" | "bad";
        DrainRequest: {
            keep_files?: boolean;
            undo?: boolean;
        };
        EarlierCase: components["schemas"]["Verdict"] & {
            id: string;
            name: string;
        };
        EmailChange: {
            email: string;
        };
        EndedHold: {
            ended: boolean;
            hold: string;
        };
        EntryLine: {
            body: string;
            chain: string;
            client_msg_id: string;
            epoch: string;
            hlc: string;
            id: string;
            key?: string;
            kind: string;
            mentions?: string[];
            nick: string;
            sender: string;
            seq: number;
            subject?: string;
            target?: number;
        };
        Erasure: {
            backup_error: string | null;
            certificate: components["schemas"]["ErasureCertificate"] | null;
            detail: string;
            groups: number;
            groups_done: number;
            id: string;
            nodes: {
                [key: string]: components["schemas"]["NodePurge"];
            };
            state: components["schemas"]["ErasureState"];
        };
        ErasureCertificate: {
            all_groups: boolean;
            begun_ms: number;
            hash: string;
            noted_in_backup: boolean;
            purged_ms: components["schemas"]["PurgeTimes"];
            region: string;
            seq: number;
            stays: string[];
            swept_ms: number;
            time_ms: number;
        };
        ErasureState: "sweeping" | "held" | "waiting" | "purging" | "certified";
        EventToSkip: {
            group: string;
            seq: number;
        };
        ExpiredData: {
            dissolved_groups: number;
            entries: number;
            groups: number;
            held_groups: number;
            messages: number;
            missing_shards: number[];
        };
        ExportReason: {
            reason?: string;
        };
        Figure: {
            day: (number | null)[];
            now: number | null;
        };
        FormerProvider: {
            client_id: string;
            issuer: string;
            name: string;
            realm: string;
        };
        FoundGroups: {
            groups: components["schemas"]["GroupName"][];
            next: string | null;
            unreached: components["schemas"]["Unreached"];
        };
        FurtherPasskey: {
            passkey: {
                [key: string]: unknown;
            };
        };
        GoLiveRequest: {
            accept_loss?: boolean;
        };
        Goal: "topology" | "node" | "region";
        GoalAnswer: components["schemas"]["RegionWithGoal"] | null;
        GoalRequest: {
            keep_survival?: boolean;
            survival_goal: components["schemas"]["Goal"];
            voters?: number;
        };
        GossipState: "alive" | "suspect" | "dead" | "left" | "draining" | "unknown";
        GroupCopy: components["schemas"]["GroupHead"] & {
            digest_of_cursors: string;
            digest_of_members: string;
            digest_of_profile: string;
            group: string;
            members_listed: number;
            node: number;
        };
        GroupCopyQuery: {
            node?: string;
        };
        GroupCreation: {
            member_cap?: number;
            name: string;
            nick?: string;
            open?: boolean;
            owner?: string;
            region?: string;
        };
        GroupDetails: components["schemas"]["GroupName"] & {
            born: string;
            bots: string[];
            moving: boolean;
            owner: components["schemas"]["PersonName"] | null;
            settings: components["schemas"]["GroupSettings"];
            shard: number | null;
            traffic: components["schemas"]["GroupTraffic"];
            unreached: components["schemas"]["Unreached"];
            webhooks: components["schemas"]["GroupWebhook"][];
        };
        GroupFreeze: {
            frozen: boolean;
        };
        GroupHead: {
            chain: string;
            count: number;
            rows: number;
            rows_digest: string;
            seq: number;
            version: number;
        };
        GroupHome: {
            epoch: number;
            group: string;
            home: string;
            shard: number;
            state: components["schemas"]["MovePhase"];
        };
        GroupLog: {
            archived: number | null;
            entries: components["schemas"]["EntryLine"][];
            group: string;
            head: number;
        };
        GroupLogQuery: {
            after?: number;
            limit?: number;
            node?: string;
            reason?: string;
        };
        GroupMember: {
            disabled: boolean | null;
            id: string;
            name: string;
            role: components["schemas"]["GroupRole"];
        };
        GroupMemberList: {
            members: components["schemas"]["GroupMember"][];
            next: string | null;
            unreached: components["schemas"]["Unreached"];
        };
        GroupName: {
            direct: boolean;
            dissolved: boolean | null;
            encrypted: boolean;
            frozen: boolean;
            home: string;
            id: string;
            members: number | null;
            name: string | null;
            open: boolean | null;
        };
        GroupOfTeam: components["schemas"]["GroupName"] & {
            provider_group: string | null;
        };
        GroupOrCopy: components["schemas"]["GroupSummary"] | components["schemas"]["GroupCopy"];
        GroupOwner: {
            group: string;
            owner: string;
        };
        GroupPage: {
            groups: components["schemas"]["GroupSummary"][];
            next: string;
        };
        GroupPageQuery: {
            after?: string;
            limit?: number;
            name?: string;
        };
        GroupRole: "owner" | "admin" | "member";
        GroupSettings: {
            admins_post: boolean;
            edit_within_seconds: number;
            history_from_join: boolean;
            member_cap: number;
            members_add: boolean;
            recall_within_seconds: number;
            slow_mode_seconds: number;
        };
        GroupSummary: components["schemas"]["GroupHead"] & {
            born: string;
            dissolved: boolean;
            group: string;
            hlc: string;
            home: string;
            member_cap: number;
            members: number;
            name: string;
            open: boolean;
            shard: number;
        };
        GroupTraffic: {
            bytes: number | null;
            last_entry_ms: number | null;
            messages: number | null;
            messages_per_minute: number | null;
        };
        GroupWebhook: {
            created_ms: number;
            id: string | null;
            name: string;
        };
        Hold: {
            all_groups: boolean;
            groups: string[];
            hold: string;
            since_ms: number;
            users: string[];
        };
        HoldList: {
            holds: components["schemas"]["Hold"][];
        };
        HolderPart: "leads" | "votes" | "votes, without a leader" | "follows" | "does not answer";
        HookConnection: components["schemas"]["HookStatus"] & components["schemas"]["RecentRequests"];
        HookList: {
            hooks: components["schemas"]["HookStatus"][];
            silent_nodes: number;
        };
        HookStatus: {
            behind_seconds: number;
            direct_chats: boolean;
            error: string | null;
            groups: string[];
            hook: number;
            kinds: string[];
            made_by: string | null;
            small_group?: number;
            state: string;
            stuck: components["schemas"]["StuckDelivery"][];
            stuck_groups: number;
            unread_after_seconds: number | null;
            url: string;
            waiting: number;
        };
        IfBackupKnown: "keep_key" | "refuse";
        ImportCases: {
            count: number;
            examples: string[];
        };
        ImportCasesByReason: {
            [key: string]: components["schemas"]["ImportCases"];
        };
        ImportProgress: {
            groups: number;
            is_running: boolean;
            kept_since_ms: number;
            largest_file: number;
            messages: number;
        };
        ImportReport: {
            doubtful: components["schemas"]["ImportCasesByReason"];
            groups: components["schemas"]["ImportedGroup"][];
            held_back: string[];
            left_out: number[];
            lost_rights: string[];
            notes: string[];
            people: components["schemas"]["ImportedPerson"][];
            skipped: components["schemas"]["ImportCasesByReason"];
        };
        ImportedGroup: {
            added: number;
            existing: number;
            id: string;
            name: string;
            source: string;
        };
        ImportedPerson: {
            email: string;
            is_guest: boolean;
            is_new: boolean;
            name: string;
            needs_password: boolean;
            signs_in_as: string;
            source: string;
            user: string | null;
        };
        IndexList: {
            indexes: components["schemas"]["NodeIndex"][];
        };
        JoinTokenRequest: {
            region?: string;
            seconds?: number | null;
        };
        Jurisdiction: {
            jurisdiction: string;
            regions: string[];
            unsettled_nodes: number[];
        };
        JurisdictionRequest: {
            accept_fewer_voters?: boolean;
            jurisdiction: string;
            regions: string[];
            yes?: boolean;
        };
        KeyConnection: components["schemas"]["RecentRequests"] & {
            created_ms: number;
            name: string;
            paused: string | null;
            scopes: string[];
        };
        KeyDetails: {
            created: string;
            created_ms: number;
            expired: boolean;
            expires: string | null;
            expires_ms: number | null;
            groups: string[];
            made_by: string | null;
            name: string;
            paused: string | null;
            role: components["schemas"]["Role"] | null;
            scopes: string[];
            user: string | null;
        };
        KeyList: {
            keys: components["schemas"]["KeyDetails"][];
        };
        KeyName: {
            name: string;
        };
        KindChange: {
            may?: string[] | null;
            reach?: string[] | null;
        };
        KindList: {
            in_use: boolean;
            kinds: components["schemas"]["KindOfUsers"][];
        };
        KindOfUsers: {
            default: boolean;
            kind: string;
            may: string[];
            reach: string[];
        };
        LaptopKey: {
            expires_ms: number;
            name: string;
            role: components["schemas"]["Role"];
        };
        LastSignInGroups: {
            allowed: boolean;
            at_ms: number;
            groups: string[] | null;
            turned_away: number;
        };
        LeftBehind: {
            backup: boolean;
            bots: string[];
            check: boolean;
            hooks: components["schemas"]["LeftHook"][];
            keys: string[];
            old_webhooks: boolean;
            revoked_keys: string[];
            settings?: string[];
            without_maker: components["schemas"]["WithoutMaker"];
        };
        LeftHook: {
            hook: number;
            url: string;
        };
        ListedNode: components["schemas"]["NodeName"] & {
            address: string;
            admin: string;
            cpu_percent: number | null;
            disk_free_percent: number | null;
            draining: boolean;
            files_to_hand_over?: number | null;
            gossip: string;
            has_ca: boolean;
            incarnation: number;
            joined_ms: number;
            replicas: number;
            replicas_without_majority: number;
            sessions: number | null;
            site: string;
            started: string | null;
            state: components["schemas"]["GossipState"];
            temporary: boolean;
            version: string;
            votes: boolean;
        };
        ListedRegion: {
            id: number;
            jurisdiction: string | null;
            made: boolean;
            nodes: number;
            nodes_alive: number;
            region: string;
            shards: number;
            state: components["schemas"]["RegionState"];
            survival_goal: components["schemas"]["Goal"];
            survives: components["schemas"]["Survives"];
            unsettled_nodes: number[];
            voters: number;
        };
        ListedShard: {
            applied: number;
            apply_version: number;
            behind: number;
            followers: number;
            joint: boolean;
            leader: number;
            learners: number[];
            next: number[];
            region: string;
            shard: number;
            slots: string;
            split: string;
            state: components["schemas"]["ListedShardState"];
            term: number;
            unborn: boolean;
            upstream: number;
            voters: number[];
            watermark: number;
        };
        ListedShardState: "working" | "no majority" | "no leader";
        LiveCluster: {
            backup: string | null;
            live: boolean;
            original_until: string | null;
        };
        LoginCode: {
            code: string;
            confirmed: boolean;
            console: string | null;
        };
        LoginRequest: {
            address: string;
            asked_ms: number;
            code: string;
            device: string;
            expires_ms: number;
            role: components["schemas"]["Role"];
        };
        MapLocation: {
            latitude: number;
            longitude: number;
        };
        MapNode: {
            address: string;
            cpu_percent: number | null;
            disk_bytes: number | null;
            disk_free_bytes: number | null;
            draining: boolean;
            health: components["schemas"]["Severity"];
            is_founder: boolean;
            is_this_node: boolean;
            leads: number[];
            name: string;
            node: number;
            region: string;
            sessions: number | null;
            shards: number[];
            state: components["schemas"]["MapNodeState"];
            troubles: components["schemas"]["Problem"][];
            uptime_ms: number | null;
            version: string | null;
        };
        MapNodeState: "up" | "unreachable" | "draining" | "drained";
        MapRegion: {
            health: components["schemas"]["Severity"];
            location: components["schemas"]["MapLocation"] | null;
            nodes: components["schemas"]["MapNode"][];
            region: string;
            shards: components["schemas"]["MapShard"][];
            survival_goal: components["schemas"]["Goal"];
            survives: components["schemas"]["Survives"];
            voters: number;
        };
        MapShard: {
            bytes: number | null;
            leader: number | null;
            messages_per_minute: number | null;
            shard: number;
            slots: string;
            state: components["schemas"]["MapShardState"];
            voters: number[];
        };
        MapShardState: "working" | "no_majority" | "moving" | "splitting";
        Membership: components["schemas"]["GroupName"] & {
            notify: components["schemas"]["NotifiedMessages"] | null;
            role: components["schemas"]["GroupRole"] | null;
        };
        MembershipList: {
            direct_chats: number;
            groups: components["schemas"]["Membership"][];
            next: string | null;
            unreached: components["schemas"]["Unreached"];
        };
        MembershipQuery: {
            page?: string;
        };
        ModerationRules: {
            bytes: number;
            bytes_max: number;
            check: components["schemas"]["CheckSettings"] | null;
            lists: components["schemas"]["CountedWordList"][];
            new_user_hours: number;
            unreached: components["schemas"]["Unreached"];
        };
        MovePhase: "here" | "copied" | "fenced" | "gone" | "arriving" | "cancelled";
        NameSearch: {
            page?: string;
            search?: string;
        };
        NewBackup: {
            if_known?: components["schemas"]["IfBackupKnown"] | null;
            jurisdiction?: string | null;
            key_id?: string;
            public_key?: string | null;
            secret?: string;
            url: string;
        };
        NewClientToken: {
            token: string;
        };
        NewDecision: {
            decision: components["schemas"]["Decision"];
            disable?: boolean;
            dissolve?: boolean;
            items?: boolean;
            reason?: string | null;
            seconds?: number | null;
            version?: number | null;
        };
        NewErasure: {
            all_groups?: boolean;
        };
        NewGroupOwner: {
            user: string;
        };
        NewHold: {
            groups?: string[];
            name: string;
            users?: string[];
        };
        NewHook: {
            direct_chats?: boolean | null;
            groups?: string[];
            kinds?: string[];
            small_group?: number | null;
            unread_after_seconds?: number | null;
            url: string;
        };
        NewJoinToken: {
            command: string;
            expires_in_seconds: number;
            token: string;
            warning: string | null;
        };
        NewKey: {
            groups?: string[];
            name: string;
            role?: components["schemas"]["Role"] | null;
            scopes?: string[];
            seconds?: number | null;
        };
        NewLogin: {
            device?: string;
            hash: string;
        };
        NewPeopleChange: {
            hours: number;
        };
        NewPeopleRule: {
            new_user_hours: number;
        };
        NewPushTemplates: {
            templates: {
                [key: string]: unknown;
            };
        };
        NewRole: {
            accept_loss?: boolean;
            adopt?: boolean;
            role: string;
            user: string;
        };
        NewSweep: {
            seconds: number | null;
        };
        NewTeamGroup: {
            confirmed?: boolean;
            group: string;
            provider_group?: string;
        };
        NodeDrain: {
            ca_warning: string | null;
            draining: boolean;
            node: number;
            removal_warning: string | null;
            replicas: number;
        };
        NodeIndex: {
            bytes?: number;
            messages?: number;
            node: number;
            region: string | null;
            shards?: number;
            state: components["schemas"]["NodeIndexState"];
        };
        NodeIndexState: "off" | "building" | "ready" | "rebuilding" | "paused" | "failed" | "unreachable";
        NodeList: {
            nodes: components["schemas"]["ListedNode"][];
        };
        NodeName: {
            name: string;
            node: number;
            region: string;
        };
        NodePurge: {
            detail: string;
            purged_ms: number | null;
        };
        NodeStatus: {
            advice: string[];
            certificate: string;
            clock_off_ms: number | null;
            cluster: string;
            healthy: boolean;
            kind: components["schemas"]["ClusterKind"];
            leader_changes: number;
            listen: string;
            local_http: string | null;
            meta_version: number;
            meta_voters: number[] | null;
            name: string;
            node: number;
            nodes: number;
            not_survived: string[];
            problems: string[];
            reached_through: string[];
            ready: boolean;
            region: string;
            regions: number;
            sessions: components["schemas"]["SessionCounts"];
            shards: number;
            shards_led: number;
            shards_voted: number;
            tentative: number;
            uptime_ms: number;
            version: string;
            waits_to_vote: string[];
            warnings: string[];
        };
        NodeStorage: {
            disk_bytes: number;
            free_bytes: number;
            free_day: (number | null)[];
            full_ms: number | null;
            growth_bytes_per_day: number | null;
            name: string;
            node: number;
            region: string | null;
            reserve_bytes: number;
            store_bytes: number;
        };
        NotedBackupCheck: {
            checked: boolean;
        };
        NotificationReason: {
            advice: string;
            blocks: components["schemas"]["BlockedNotifications"];
            group: string | null;
            kind: string;
            subject: string;
            text: string;
        };
        NotificationReport: {
            reasons: components["schemas"]["NotificationReason"][];
            state: components["schemas"]["ArrivingNotifications"];
            text: string;
        };
        NotifiedDevice: components["schemas"]["RecentRequests"] & {
            device: string;
            hide_text: boolean;
            host: string | null;
            language: string;
            service: components["schemas"]["PushService"];
        };
        NotifiedMessages: "all" | "mentions" | "nothing";
        OnCheckFailure: "deliver" | "refuse";
        OwnerLink: {
            expires_ms: number;
            link: string;
        };
        PasskeyLink: {
            expires_ms: number;
            id: string;
            link: string;
        };
        PasskeyRule: {
            required: boolean;
        };
        PasswordLink: {
            expires_ms: number;
            link: string;
        };
        PasswordRule: {
            for: components["schemas"]["PasswordUsers"];
        };
        PasswordUsers: "everybody" | "owners";
        Person: {
            disabled: boolean;
            email: string | null;
            erased: boolean;
            has_account: boolean;
            id: string;
            identities: components["schemas"]["PersonIdentity"][];
            kind: string | null;
            name: string;
            region: string;
            role: components["schemas"]["Role"] | null;
            sign_in_name: string | null;
            until_ms: number | null;
        };
        PersonDetails: components["schemas"]["Person"] & {
            devices: components["schemas"]["SignedInDevice"][];
            leaves_behind: components["schemas"]["LeftBehind"] | null;
            notifications: components["schemas"]["NotificationReport"];
            presence: components["schemas"]["PersonPresence"];
            push_devices: components["schemas"]["NotifiedDevice"][];
            status: string;
            unreached: components["schemas"]["Unreached"];
        };
        PersonExportQuery: {
            all_groups?: boolean;
            conversations?: boolean;
            reason?: string;
        };
        PersonIdentity: {
            email: string;
            name: string;
            provider: string;
            removed: boolean;
            sub: string;
            user_name: string;
        };
        PersonKind: {
            id: string;
            kind: string;
            until_ms: number | null;
        };
        PersonKindChange: {
            kind: string;
            seconds?: number | null;
        };
        PersonList: {
            next: string | null;
            people: components["schemas"]["Person"][];
            unreached: components["schemas"]["Unreached"];
        };
        PersonName: {
            id: string;
            name: string | null;
        };
        PersonPresence: "in_use" | "away" | "unknown";
        PersonSweep: {
            id: string;
            sweep: components["schemas"]["Sweep"] | null;
        };
        PlanConfirmation: {
            body: Record<string, never>;
            path: string;
        };
        PlannedChange: {
            action: "drain";
            keep_files?: boolean;
            node: string;
        } | {
            action: "remove";
            node: string;
        } | {
            action: "goal";
            region: string;
            survival_goal: components["schemas"]["Goal"];
            voters?: number;
        } | {
            action: "move";
            group: string;
            region: string;
        } | {
            action: "split";
            at?: number | null;
            shard: number;
        };
        PlannedMove: {
            bytes: number | null;
            from: string[];
            shard: number;
            to: string[];
        };
        Preview: {
            allowed: boolean;
            confirm: components["schemas"]["PlanConfirmation"] | null;
            disks: components["schemas"]["DiskGain"][];
            moves: components["schemas"]["PlannedMove"][];
            refusals: string[];
            summary: string[];
            survival: components["schemas"]["SurvivalChange"][];
            unreached: components["schemas"]["Unreached"];
            warnings: string[];
        };
        Previewed: {
            previewed?: string | null;
        };
        PreviewedRemoval: {
            accept_loss?: boolean;
            previewed?: string | null;
        };
        Problem: {
            action: components["schemas"]["ProblemAction"];
            command: string | null;
            detail: string | null;
            kind: string;
            meaning: string;
            node: number | null;
            severity: components["schemas"]["Severity"];
            subject: string;
            text: string;
        };
        ProblemAction: {
            id: string;
            label: string;
            page: components["schemas"]["ConsolePage"];
        };
        ProviderArrival: {
            answer: string;
            link?: string | null;
            pending: string;
        };
        ProviderAttachment: {
            sub: string;
            take?: boolean;
            user: string;
        };
        ProviderChange: {
            accept_loss?: boolean;
            allow?: string[] | null;
            client_auth?: components["schemas"]["ClientAuth"] | null;
            client_id?: string | null;
            client_secret?: string | null;
            issuer?: string | null;
            label?: string | null;
            name: string;
            name_claim?: string | null;
            people?: components["schemas"]["ProviderPeople"] | null;
            picture_claim?: string | null;
            realm?: string | null;
            recheck_seconds?: number | null;
            roles?: {
                [key: string]: string;
            } | null;
            roles_claim?: string | null;
            scopes?: string[] | null;
            sign_out_url?: string | null;
            subject_claim?: string | null;
        };
        ProviderConnection: components["schemas"]["RecentRequests"] & {
            issuer: string;
            last_groups: components["schemas"]["LastSignInGroups"] | null;
            name: string;
        };
        ProviderDetachment: {
            user: string;
        };
        ProviderList: {
            former: components["schemas"]["FormerProvider"][];
            passwords: components["schemas"]["PasswordUsers"];
            providers: components["schemas"]["ProviderSettings"][];
        };
        ProviderPeople: "same" | "other";
        ProviderRemoval: {
            accept_loss?: boolean | null;
        };
        ProviderSettings: {
            allow: string[];
            backchannel_logout_uri: string;
            client_auth: components["schemas"]["ClientAuth"];
            client_id: string;
            has_secret: boolean;
            issuer: string;
            label: string;
            name: string;
            name_claim: string;
            picture_claim: string;
            post_logout_redirect_uri: string;
            realm: string;
            recheck_by_default?: boolean;
            recheck_seconds: number;
            redirect_uri: string;
            roles: {
                [key: string]: string;
            };
            roles_claim: string;
            scopes: string[];
            sign_out_url: string;
            subject_claim: string;
        };
        PurgeTimes: {
            [key: string]: number;
        } | string;
        PurgedObjects: {
            claimed: number;
            deleted: number;
            lost: number;
            unanswered: number;
            young: number;
        };
        PushConnection: components["schemas"]["RecentRequests"] & {
            service: components["schemas"]["PushService"];
            set_up: boolean;
        };
        PushLanguages: {
            languages: string[];
        };
        PushService: "web" | "apns" | "fcm" | "other" | "huawei" | "honor" | "xiaomi" | "oppo" | "vivo";
        PushTemplates: {
            inherited: {
                [key: string]: unknown;
            };
            language: string;
            templates: {
                [key: string]: unknown;
            };
        };
        PushTest: {
            devices: components["schemas"]["TestedDevice"][];
        };
        RecentRequests: {
            failing: boolean;
            last_error: string | null;
            last_error_ms: number | null;
            last_success_ms: number | null;
        };
        RecoveryKeyCheck: {
            deep?: boolean | null;
        };
        RegionAdmission: {
            admitted: string;
        };
        RegionList: {
            regions: components["schemas"]["ListedRegion"][];
        };
        RegionRemoval: {
            ca_warnings: string[];
            lost: string[];
            nodes: number[];
            to: string;
        };
        RegionRemovalRequest: {
            accept_loss?: boolean;
            to?: string | null;
            yes?: boolean;
        };
        RegionRoundTrip: {
            from: string;
            ms: number;
            to: string;
        };
        RegionState: "working" | "no majority" | "being removed";
        RegionWithGoal: components["schemas"]["ListedRegion"] & {
            will_survive: components["schemas"]["Survives"];
        };
        Rehome: {
            region: string;
        };
        RemovedHook: {
            hook: number;
            removed: boolean;
        };
        RemovedNode: {
            left: boolean;
            node: number;
        };
        RemovedProvider: {
            name: string;
            removed: boolean;
        };
        RetentionReport: components["schemas"]["RetentionSettings"] & {
            expired: components["schemas"]["ExpiredData"];
        };
        RetentionSettings: {
            archive_seconds: number | null;
            enforced: components["schemas"]["AgeLimits"];
            holds: number;
            proposed: components["schemas"]["AgeLimits"] | null;
        };
        ReturningRole: {
            group: string;
            provider: string;
            role: components["schemas"]["Role"];
        };
        RevokedKey: {
            name: string;
            paused?: components["schemas"]["CredentialNames"];
            revoked: boolean;
        };
        Right: "public" | "signed_in" | "see_cluster" | "see_groups" | "operate_cluster" | "manage_people" | "make_password_links" | "moderate" | "read_groups" | "read_whole_audit" | "manage_access";
        Role: "owner" | "operator" | "moderator" | "auditor";
        RoleHolder: {
            disabled: boolean;
            name: string | null;
            passkeys: number;
            provider: string | null;
            role: components["schemas"]["Role"];
            since_ms: number;
            user: string;
        };
        RoleList: {
            needs_passkey: boolean;
            roles: components["schemas"]["RoleHolder"][];
        };
        RotateCa: {
            after: number;
        };
        RuleRemoved: Record<string, never>;
        SampleText: {
            group?: string | null;
            text: string;
        };
        Session: {
            checked: boolean;
            expires_ms: number;
            key: string | null;
            name: string | null;
            node: number;
            region: string;
            rights: components["schemas"]["Right"][];
            role: components["schemas"]["Role"];
            user: string | null;
            way: components["schemas"]["AccessWay"];
        };
        SessionCounts: {
            quic: number;
            websocket: number;
        };
        Severity: "critical" | "warning" | "advice" | "good";
        ShardHolder: components["schemas"]["NodeName"] & {
            behind: number | null;
            part: components["schemas"]["HolderPart"];
            upstream: number | null;
            version: number | null;
        };
        ShardHolders: {
            nodes: components["schemas"]["ShardHolder"][];
            shard: number;
        };
        ShardList: {
            shards: components["schemas"]["ListedShard"][];
        };
        ShardSplit: {
            keeps: string;
            new_shard: number;
            shard: number;
            slots: string;
        };
        SharedConfig: {
            keys: components["schemas"]["SharedConfigKey"][];
            unanswered: number[];
            warning?: string;
        };
        SharedConfigChange: {
            accept_loss?: boolean;
            jurisdiction?: string | null;
            no_trial?: boolean;
            values: {
                [key: string]: unknown;
            };
        };
        SharedConfigKey: {
            key: string;
            needs_restart: number[];
            overridden_on: number[];
            unusable_on: {
                [key: string]: string;
            };
            value: string | null;
        };
        SignInMethods: {
            development: boolean;
            needs_passkey: boolean;
            user: string | null;
        };
        SignInProof: {
            key?: string | null;
            link?: string | null;
            name?: string;
            passkey?: unknown;
            password?: string | null;
            provider?: components["schemas"]["ProviderArrival"] | null;
        };
        SignOutQuery: {
            unless?: string | null;
        };
        SignedInDevice: {
            created_ms: number;
            device: string;
            id: string;
            provider: string | null;
            used_ms: number;
        };
        SignedOut: Record<string, never>;
        SignedOutPerson: {
            id: string;
            signed_out: boolean;
        };
        SizedGroup: components["schemas"]["GroupName"] & {
            bytes: number;
            entries: number;
        };
        SkippedEvent: {
            group: string;
            hook: number;
            seq: number;
            skipped: boolean;
        };
        SplitRequest: {
            at?: number | null;
        };
        StatusQuery: {
            all_nodes?: boolean;
        };
        StoppedBackup: {
            on: boolean;
            url: string;
        };
        StuckDelivery: {
            attempts: number;
            error: string;
            group: string;
            seq: number;
            waiting: number;
        };
        SurvivalChange: {
            after: components["schemas"]["Survives"];
            before: components["schemas"]["Survives"];
            region: string;
        };
        Survives: "nothing" | "node" | "region";
        Sweep: {
            begun_ms: number;
            detail: string;
            ended_ms: number | null;
            erases: boolean;
            groups: number;
            groups_done: number;
            recalled: number;
            since_ms: number;
            state: components["schemas"]["SweepState"];
            waits_for: components["schemas"]["SweepObstacle"] | null;
        };
        SweepObstacle: "hold" | "red_packets" | "region";
        SweepState: "running" | "waiting" | "done";
        TeamChange: {
            name?: string | null;
            off?: string[] | null;
        };
        TeamDetails: {
            groups: components["schemas"]["GroupOfTeam"][];
            name: string | null;
            off: string[];
            unreached: components["schemas"]["Unreached"];
        };
        TeamPreview: {
            more: boolean;
            open_groups: components["schemas"]["GroupName"][];
        };
        TestResult: {
            error: string | null;
            ok: boolean;
        };
        TestedDevice: {
            device: string;
            error: string | null;
            ok: boolean;
        };
        Unreached: {
            nodes: components["schemas"]["NodeName"][];
            regions: string[];
        };
        Verdict: {
            at_ms: number;
            by: string;
            by_name: string | null;
            decision: components["schemas"]["Decision"];
            reason: string;
            until_ms: number | null;
        };
        WithoutMaker: {
            backup: string | null;
            hooks: number[];
            join_tokens: number;
            keys: string[];
            owner_link: boolean;
            settings?: string[];
        };
        WordAction: "count" | "report" | "refuse";
        WordFile: {
            column?: string;
            encoding?: string;
            file: string;
        };
        WordList: {
            action: components["schemas"]["WordAction"];
            exceptions: string[];
            groups: string[];
            message: string;
            name: string;
            parts: string[];
            words: string[];
        };
        WordListChange: {
            action?: components["schemas"]["WordAction"] | null;
            add?: boolean;
            before?: {
                [key: string]: unknown;
            } | null;
            exceptions?: string[] | null;
            groups?: string[] | null;
            message?: string | null;
            name: string;
            parts?: string[] | null;
            words?: string[] | null;
        };
        WordMatch: {
            action: components["schemas"]["WordAction"];
            list: string;
            word: string;
        };
        WordTest: {
            action: components["schemas"]["WordVerdict"];
            matches: components["schemas"]["WordMatch"][];
        };
        WordVerdict: "allow" | "count" | "report" | "refuse";
        WordsOfFile: {
            skipped: string[];
            words: string[];
        };
    };
    responses: never;
    parameters: never;
    requestBodies: never;
    headers: never;
    pathItems: never;
}
export type AccessWay = components['schemas']['AccessWay'];
export type AddedHold = components['schemas']['AddedHold'];
export type AddedHook = components['schemas']['AddedHook'];
export type Adoption = components['schemas']['Adoption'];
export type AgeLimits = components['schemas']['AgeLimits'];
export type AgeProposal = components['schemas']['AgeProposal'];
export type AllowedPasskey = components['schemas']['AllowedPasskey'];
export type ArchiveAge = components['schemas']['ArchiveAge'];
export type ArchiveCheck = components['schemas']['ArchiveCheck'];
export type ArchivePurge = components['schemas']['ArchivePurge'];
export type ArrivingNotifications = components['schemas']['ArrivingNotifications'];
export type AttachedProvider = components['schemas']['AttachedProvider'];
export type AuditAction = components['schemas']['AuditAction'];
export type AuditEntry = components['schemas']['AuditEntry'];
export type AuditExport = components['schemas']['AuditExport'];
export type AuditExportQuery = components['schemas']['AuditExportQuery'];
export type AuditFilter = components['schemas']['AuditFilter'];
export type AuditLine = components['schemas']['AuditLine'];
export type AuditOutcome = components['schemas']['AuditOutcome'];
export type AuditPage = components['schemas']['AuditPage'];
export type AuthorAnswer = components['schemas']['AuthorAnswer'];
export type BackupCheck = components['schemas']['BackupCheck'];
export type BackupPeriods = components['schemas']['BackupPeriods'];
export type BackupPlace = components['schemas']['BackupPlace'];
export type BackupRound = components['schemas']['BackupRound'];
export type BackupStatus = components['schemas']['BackupStatus'];
export type BegunMove = components['schemas']['BegunMove'];
export type BlockedNotifications = components['schemas']['BlockedNotifications'];
export type BotConnection = components['schemas']['BotConnection'];
export type BusiestGroups = components['schemas']['BusiestGroups'];
export type BusyGroup = components['schemas']['BusyGroup'];
export type CaChangeStep = components['schemas']['CaChangeStep'];
export type CaKeyCopied = components['schemas']['CaKeyCopied'];
export type CaState = components['schemas']['CaState'];
export type CaseAttachment = components['schemas']['CaseAttachment'];
export type CaseAuthor = components['schemas']['CaseAuthor'];
export type CaseComment = components['schemas']['CaseComment'];
export type CaseDetails = components['schemas']['CaseDetails'];
export type CaseEvidence = components['schemas']['CaseEvidence'];
export type CaseFacts = components['schemas']['CaseFacts'];
export type CaseFile = components['schemas']['CaseFile'];
export type CaseGroup = components['schemas']['CaseGroup'];
export type CaseHistory = components['schemas']['CaseHistory'];
export type CaseItem = components['schemas']['CaseItem'];
export type CaseKind = components['schemas']['CaseKind'];
export type CaseList = components['schemas']['CaseList'];
export type CaseMessage = components['schemas']['CaseMessage'];
export type CaseProfile = components['schemas']['CaseProfile'];
export type CaseQuery = components['schemas']['CaseQuery'];
export type CaseRecord = components['schemas']['CaseRecord'];
export type CaseSummary = components['schemas']['CaseSummary'];
export type ChangedCheck = components['schemas']['ChangedCheck'];
export type ChangedPasskeyRule = components['schemas']['ChangedPasskeyRule'];
export type ChangedPerson = components['schemas']['ChangedPerson'];
export type ChangedRole = components['schemas']['ChangedRole'];
export type CheckChange = components['schemas']['CheckChange'];
export type CheckConnection = components['schemas']['CheckConnection'];
export type CheckSettings = components['schemas']['CheckSettings'];
export type ClientAuth = components['schemas']['ClientAuth'];
export type ClientTokenRequest = components['schemas']['ClientTokenRequest'];
export type ClusterKind = components['schemas']['ClusterKind'];
export type ClusterMap = components['schemas']['ClusterMap'];
export type ClusterNow = components['schemas']['ClusterNow'];
export type ClusterStorage = components['schemas']['ClusterStorage'];
export type ConfirmedLimits = components['schemas']['ConfirmedLimits'];
export type Connections = components['schemas']['Connections'];
export type ConsoleLink = components['schemas']['ConsoleLink'];
export type ConsolePage = components['schemas']['ConsolePage'];
export type CopyContent = components['schemas']['CopyContent'];
export type CopyMedium = components['schemas']['CopyMedium'];
export type CountedWordList = components['schemas']['CountedWordList'];
export type CreatedGroup = components['schemas']['CreatedGroup'];
export type CreatedKey = components['schemas']['CreatedKey'];
export type CredentialNames = components['schemas']['CredentialNames'];
export type CurrentAuthor = components['schemas']['CurrentAuthor'];
export type DataCopies = components['schemas']['DataCopies'];
export type DataCopy = components['schemas']['DataCopy'];
export type DayFigures = components['schemas']['DayFigures'];
export type DecidedCase = components['schemas']['DecidedCase'];
export type Decision = components['schemas']['Decision'];
export type DetachedProvider = components['schemas']['DetachedProvider'];
export type DisabledChange = components['schemas']['DisabledChange'];
export type DisabledPerson = components['schemas']['DisabledPerson'];
export type DiskGain = components['schemas']['DiskGain'];
export type DissolvedGroup = components['schemas']['DissolvedGroup'];
export type DoctorCheck = components['schemas']['DoctorCheck'];
export type DoctorReport = components['schemas']['DoctorReport'];
export type DoctorVerdict = components['schemas']['DoctorVerdict'];
export type DrainRequest = components['schemas']['DrainRequest'];
export type EarlierCase = components['schemas']['EarlierCase'];
export type EmailChange = components['schemas']['EmailChange'];
export type EndedHold = components['schemas']['EndedHold'];
export type EntryLine = components['schemas']['EntryLine'];
export type Erasure = components['schemas']['Erasure'];
export type ErasureCertificate = components['schemas']['ErasureCertificate'];
export type ErasureState = components['schemas']['ErasureState'];
export type EventToSkip = components['schemas']['EventToSkip'];
export type ExpiredData = components['schemas']['ExpiredData'];
export type ExportReason = components['schemas']['ExportReason'];
export type Figure = components['schemas']['Figure'];
export type FormerProvider = components['schemas']['FormerProvider'];
export type FoundGroups = components['schemas']['FoundGroups'];
export type FurtherPasskey = components['schemas']['FurtherPasskey'];
export type GoLiveRequest = components['schemas']['GoLiveRequest'];
export type Goal = components['schemas']['Goal'];
export type GoalAnswer = components['schemas']['GoalAnswer'];
export type GoalRequest = components['schemas']['GoalRequest'];
export type GossipState = components['schemas']['GossipState'];
export type GroupCopy = components['schemas']['GroupCopy'];
export type GroupCopyQuery = components['schemas']['GroupCopyQuery'];
export type GroupCreation = components['schemas']['GroupCreation'];
export type GroupDetails = components['schemas']['GroupDetails'];
export type GroupFreeze = components['schemas']['GroupFreeze'];
export type GroupHead = components['schemas']['GroupHead'];
export type GroupHome = components['schemas']['GroupHome'];
export type GroupLog = components['schemas']['GroupLog'];
export type GroupLogQuery = components['schemas']['GroupLogQuery'];
export type GroupMember = components['schemas']['GroupMember'];
export type GroupMemberList = components['schemas']['GroupMemberList'];
export type GroupName = components['schemas']['GroupName'];
export type GroupOfTeam = components['schemas']['GroupOfTeam'];
export type GroupOrCopy = components['schemas']['GroupOrCopy'];
export type GroupOwner = components['schemas']['GroupOwner'];
export type GroupPage = components['schemas']['GroupPage'];
export type GroupPageQuery = components['schemas']['GroupPageQuery'];
export type GroupRole = components['schemas']['GroupRole'];
export type GroupSettings = components['schemas']['GroupSettings'];
export type GroupSummary = components['schemas']['GroupSummary'];
export type GroupTraffic = components['schemas']['GroupTraffic'];
export type GroupWebhook = components['schemas']['GroupWebhook'];
export type Hold = components['schemas']['Hold'];
export type HoldList = components['schemas']['HoldList'];
export type HolderPart = components['schemas']['HolderPart'];
export type HookConnection = components['schemas']['HookConnection'];
export type HookList = components['schemas']['HookList'];
export type HookStatus = components['schemas']['HookStatus'];
export type IfBackupKnown = components['schemas']['IfBackupKnown'];
export type ImportCases = components['schemas']['ImportCases'];
export type ImportCasesByReason = components['schemas']['ImportCasesByReason'];
export type ImportProgress = components['schemas']['ImportProgress'];
export type ImportReport = components['schemas']['ImportReport'];
export type ImportedGroup = components['schemas']['ImportedGroup'];
export type ImportedPerson = components['schemas']['ImportedPerson'];
export type IndexList = components['schemas']['IndexList'];
export type JoinTokenRequest = components['schemas']['JoinTokenRequest'];
export type Jurisdiction = components['schemas']['Jurisdiction'];
export type JurisdictionRequest = components['schemas']['JurisdictionRequest'];
export type KeyConnection = components['schemas']['KeyConnection'];
export type KeyDetails = components['schemas']['KeyDetails'];
export type KeyList = components['schemas']['KeyList'];
export type KeyName = components['schemas']['KeyName'];
export type KindChange = components['schemas']['KindChange'];
export type KindList = components['schemas']['KindList'];
export type KindOfUsers = components['schemas']['KindOfUsers'];
export type LaptopKey = components['schemas']['LaptopKey'];
export type LastSignInGroups = components['schemas']['LastSignInGroups'];
export type LeftBehind = components['schemas']['LeftBehind'];
export type LeftHook = components['schemas']['LeftHook'];
export type ListedNode = components['schemas']['ListedNode'];
export type ListedRegion = components['schemas']['ListedRegion'];
export type ListedShard = components['schemas']['ListedShard'];
export type ListedShardState = components['schemas']['ListedShardState'];
export type LiveCluster = components['schemas']['LiveCluster'];
export type LoginCode = components['schemas']['LoginCode'];
export type LoginRequest = components['schemas']['LoginRequest'];
export type MapLocation = components['schemas']['MapLocation'];
export type MapNode = components['schemas']['MapNode'];
export type MapNodeState = components['schemas']['MapNodeState'];
export type MapRegion = components['schemas']['MapRegion'];
export type MapShard = components['schemas']['MapShard'];
export type MapShardState = components['schemas']['MapShardState'];
export type Membership = components['schemas']['Membership'];
export type MembershipList = components['schemas']['MembershipList'];
export type MembershipQuery = components['schemas']['MembershipQuery'];
export type ModerationRules = components['schemas']['ModerationRules'];
export type MovePhase = components['schemas']['MovePhase'];
export type NameSearch = components['schemas']['NameSearch'];
export type NewBackup = components['schemas']['NewBackup'];
export type NewClientToken = components['schemas']['NewClientToken'];
export type NewDecision = components['schemas']['NewDecision'];
export type NewErasure = components['schemas']['NewErasure'];
export type NewGroupOwner = components['schemas']['NewGroupOwner'];
export type NewHold = components['schemas']['NewHold'];
export type NewHook = components['schemas']['NewHook'];
export type NewJoinToken = components['schemas']['NewJoinToken'];
export type NewKey = components['schemas']['NewKey'];
export type NewLogin = components['schemas']['NewLogin'];
export type NewPeopleChange = components['schemas']['NewPeopleChange'];
export type NewPeopleRule = components['schemas']['NewPeopleRule'];
export type NewPushTemplates = components['schemas']['NewPushTemplates'];
export type NewRole = components['schemas']['NewRole'];
export type NewSweep = components['schemas']['NewSweep'];
export type NewTeamGroup = components['schemas']['NewTeamGroup'];
export type NodeDrain = components['schemas']['NodeDrain'];
export type NodeIndex = components['schemas']['NodeIndex'];
export type NodeIndexState = components['schemas']['NodeIndexState'];
export type NodeList = components['schemas']['NodeList'];
export type NodeName = components['schemas']['NodeName'];
export type NodePurge = components['schemas']['NodePurge'];
export type NodeStatus = components['schemas']['NodeStatus'];
export type NodeStorage = components['schemas']['NodeStorage'];
export type NotedBackupCheck = components['schemas']['NotedBackupCheck'];
export type NotificationReason = components['schemas']['NotificationReason'];
export type NotificationReport = components['schemas']['NotificationReport'];
export type NotifiedDevice = components['schemas']['NotifiedDevice'];
export type NotifiedMessages = components['schemas']['NotifiedMessages'];
export type OnCheckFailure = components['schemas']['OnCheckFailure'];
export type OwnerLink = components['schemas']['OwnerLink'];
export type PasskeyLink = components['schemas']['PasskeyLink'];
export type PasskeyRule = components['schemas']['PasskeyRule'];
export type PasswordLink = components['schemas']['PasswordLink'];
export type PasswordRule = components['schemas']['PasswordRule'];
export type PasswordUsers = components['schemas']['PasswordUsers'];
export type Person = components['schemas']['Person'];
export type PersonDetails = components['schemas']['PersonDetails'];
export type PersonExportQuery = components['schemas']['PersonExportQuery'];
export type PersonIdentity = components['schemas']['PersonIdentity'];
export type PersonKind = components['schemas']['PersonKind'];
export type PersonKindChange = components['schemas']['PersonKindChange'];
export type PersonList = components['schemas']['PersonList'];
export type PersonName = components['schemas']['PersonName'];
export type PersonPresence = components['schemas']['PersonPresence'];
export type PersonSweep = components['schemas']['PersonSweep'];
export type PlanConfirmation = components['schemas']['PlanConfirmation'];
export type PlannedChange = components['schemas']['PlannedChange'];
export type PlannedMove = components['schemas']['PlannedMove'];
export type Preview = components['schemas']['Preview'];
export type Previewed = components['schemas']['Previewed'];
export type PreviewedRemoval = components['schemas']['PreviewedRemoval'];
export type Problem = components['schemas']['Problem'];
export type ProblemAction = components['schemas']['ProblemAction'];
export type ProviderArrival = components['schemas']['ProviderArrival'];
export type ProviderAttachment = components['schemas']['ProviderAttachment'];
export type ProviderChange = components['schemas']['ProviderChange'];
export type ProviderConnection = components['schemas']['ProviderConnection'];
export type ProviderDetachment = components['schemas']['ProviderDetachment'];
export type ProviderList = components['schemas']['ProviderList'];
export type ProviderPeople = components['schemas']['ProviderPeople'];
export type ProviderRemoval = components['schemas']['ProviderRemoval'];
export type ProviderSettings = components['schemas']['ProviderSettings'];
export type PurgeTimes = components['schemas']['PurgeTimes'];
export type PurgedObjects = components['schemas']['PurgedObjects'];
export type PushConnection = components['schemas']['PushConnection'];
export type PushLanguages = components['schemas']['PushLanguages'];
export type PushService = components['schemas']['PushService'];
export type PushTemplates = components['schemas']['PushTemplates'];
export type PushTest = components['schemas']['PushTest'];
export type RecentRequests = components['schemas']['RecentRequests'];
export type RecoveryKeyCheck = components['schemas']['RecoveryKeyCheck'];
export type RegionAdmission = components['schemas']['RegionAdmission'];
export type RegionList = components['schemas']['RegionList'];
export type RegionRemoval = components['schemas']['RegionRemoval'];
export type RegionRemovalRequest = components['schemas']['RegionRemovalRequest'];
export type RegionRoundTrip = components['schemas']['RegionRoundTrip'];
export type RegionState = components['schemas']['RegionState'];
export type RegionWithGoal = components['schemas']['RegionWithGoal'];
export type Rehome = components['schemas']['Rehome'];
export type RemovedHook = components['schemas']['RemovedHook'];
export type RemovedNode = components['schemas']['RemovedNode'];
export type RemovedProvider = components['schemas']['RemovedProvider'];
export type RetentionReport = components['schemas']['RetentionReport'];
export type RetentionSettings = components['schemas']['RetentionSettings'];
export type ReturningRole = components['schemas']['ReturningRole'];
export type RevokedKey = components['schemas']['RevokedKey'];
export type Right = components['schemas']['Right'];
export type Role = components['schemas']['Role'];
export type RoleHolder = components['schemas']['RoleHolder'];
export type RoleList = components['schemas']['RoleList'];
export type RotateCa = components['schemas']['RotateCa'];
export type RuleRemoved = components['schemas']['RuleRemoved'];
export type SampleText = components['schemas']['SampleText'];
export type Session = components['schemas']['Session'];
export type SessionCounts = components['schemas']['SessionCounts'];
export type Severity = components['schemas']['Severity'];
export type ShardHolder = components['schemas']['ShardHolder'];
export type ShardHolders = components['schemas']['ShardHolders'];
export type ShardList = components['schemas']['ShardList'];
export type ShardSplit = components['schemas']['ShardSplit'];
export type SharedConfig = components['schemas']['SharedConfig'];
export type SharedConfigChange = components['schemas']['SharedConfigChange'];
export type SharedConfigKey = components['schemas']['SharedConfigKey'];
export type SignInMethods = components['schemas']['SignInMethods'];
export type SignInProof = components['schemas']['SignInProof'];
export type SignOutQuery = components['schemas']['SignOutQuery'];
export type SignedInDevice = components['schemas']['SignedInDevice'];
export type SignedOut = components['schemas']['SignedOut'];
export type SignedOutPerson = components['schemas']['SignedOutPerson'];
export type SizedGroup = components['schemas']['SizedGroup'];
export type SkippedEvent = components['schemas']['SkippedEvent'];
export type SplitRequest = components['schemas']['SplitRequest'];
export type StatusQuery = components['schemas']['StatusQuery'];
export type StoppedBackup = components['schemas']['StoppedBackup'];
export type StuckDelivery = components['schemas']['StuckDelivery'];
export type SurvivalChange = components['schemas']['SurvivalChange'];
export type Survives = components['schemas']['Survives'];
export type Sweep = components['schemas']['Sweep'];
export type SweepObstacle = components['schemas']['SweepObstacle'];
export type SweepState = components['schemas']['SweepState'];
export type TeamChange = components['schemas']['TeamChange'];
export type TeamDetails = components['schemas']['TeamDetails'];
export type TeamPreview = components['schemas']['TeamPreview'];
export type TestResult = components['schemas']['TestResult'];
export type TestedDevice = components['schemas']['TestedDevice'];
export type Unreached = components['schemas']['Unreached'];
export type Verdict = components['schemas']['Verdict'];
export type WithoutMaker = components['schemas']['WithoutMaker'];
export type WordAction = components['schemas']['WordAction'];
export type WordFile = components['schemas']['WordFile'];
export type WordList = components['schemas']['WordList'];
export type WordListChange = components['schemas']['WordListChange'];
export type WordMatch = components['schemas']['WordMatch'];
export type WordTest = components['schemas']['WordTest'];
export type WordVerdict = components['schemas']['WordVerdict'];
export type WordsOfFile = components['schemas']['WordsOfFile'];
export type $defs = Record<string, never>;
export type operations = Record<string, never>;
