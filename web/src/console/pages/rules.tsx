import { Page } from "../parts/page.tsx";
import { roles } from "../texts/access.ts";
import { t } from "../texts/common.ts";
import { Keys } from "./keys.tsx";
import { Providers } from "./providers.tsx";
import { Roles } from "./roles.tsx";
import { Team } from "./team.tsx";

export const RulesPage = () => <Page title={t.pages.rules} help={roles.rulesHelp}><Team /><Roles /><Providers /><Keys /></Page>;
