/** The navigation, and the page that the address names. */
import { Component, useEffect, useRef, type ReactNode } from "react";
import type { Right, Session } from "./answers.ts";
import { BackupPage } from "./backup/page.tsx";
import { CasePage } from "./moderation/case.tsx";
import { FiltersPage } from "./moderation/filters.tsx";
import { ReportsPage } from "./moderation/queue.tsx";
import { ConnectionsPage } from "./pages/connections.tsx";
import { GroupPage } from "./pages/group.tsx";
import { GroupsPage } from "./pages/groups.tsx";
import { LogPage } from "./pages/log.tsx";
import { LoginPage } from "./pages/login.tsx";
import { MapPage } from "./pages/map.tsx";
import { MorePage } from "./pages/more.tsx";
import { NodePage } from "./pages/node.tsx";
import { NowPage } from "./pages/now.tsx";
import { PeoplePage } from "./pages/people.tsx";
import { PersonPage } from "./pages/person.tsx";
import { RegionPage } from "./pages/region.tsx";
import { RulesPage } from "./pages/rules.tsx";
import { ShardPage } from "./pages/shard.tsx";
import { StoragePage } from "./pages/storage.tsx";
import { Button } from "./parts/controls.tsx";
import { Icon } from "./parts/icon.tsx";
import { Avatar } from "./parts/names.tsx";
import { Notice, Page } from "./parts/page.tsx";
import { HoldsPage } from "./retention/holds.tsx";
import { RetentionPage } from "./retention/page.tsx";
import { addressOf, useRoute, type Route } from "./route.ts";
import { SECTIONS, TABS, type Section } from "./sections.ts";
import { callerName, useMay } from "./session.ts";
import { t } from "./texts/common.ts";

/** The section of a page, and its content. */
function pageAt({ page, id, query }: Route): [Section["name"] | undefined, ReactNode] {
  switch (page) {
    case "now": return ["now", <NowPage />];
    case "map": return ["map", <MapPage />];
    case "regions": return ["map", <RegionPage name={id} />];
    case "nodes": return ["map", <NodePage id={id} />];
    case "shards": return ["map", <ShardPage id={id} />];
    case "people": return ["people", id === "" ? <PeoplePage search={query.get("search") ?? ""} /> : <PersonPage id={id} />];
    case "groups": return ["groups", id === "" ? <GroupsPage search={query.get("search") ?? ""} /> : <GroupPage id={id} />];
    case "reports": return ["reports", id === "" ? <ReportsPage /> : <CasePage id={id} />];
    case "filters": return ["filters", <FiltersPage />];
    case "connections": return ["connections", <ConnectionsPage />];
    case "storage": return ["storage", <StoragePage />];
    case "retention": return ["retention", <RetentionPage />];
    case "holds": return ["holds", <HoldsPage />];
    case "backup": return ["backup", <BackupPage />];
    case "log": return ["log", <LogPage query={query} />];
    case "rules": return ["rules", <RulesPage />];
    case "login": return ["more", <LoginPage />];
    case "more": return ["more", <MorePage />];
    default: return [undefined, <Page title={t.notFound} help={t.notFoundHelp} />];
  }
}

/** A fault in a page leaves the navigation working. */
class Boundary extends Component<{ children: ReactNode }, { error?: Error }> {
  override state: { error?: Error } = {};

  static getDerivedStateFromError(error: Error): { error: Error } {
    return { error };
  }

  override render(): ReactNode {
    if (this.state.error === undefined) return this.props.children;
    return <Page title={t.broken} help={this.state.error.message} actions={<Button onClick={() => location.reload()}>{t.reload}</Button>} />;
  }
}

/** The rights of sections that the node withdraws while it cannot check a sign-in. */
const WITHDRAWN_IN_OUTAGE: readonly Right[] = ["manage_people", "moderate", "manage_access"];

function Refused({ right, session }: { right: Right; session: Session }) {
  const isOutage = !session.checked && WITHDRAWN_IN_OUTAGE.includes(right);
  return isOutage ? <Page title={t.notInOutage} help={t.notInOutageHelp} /> : <Page title={t.notAllowed} help={t.notAllowedHelp} />;
}

export function Frame({ session }: { session: Session }) {
  const may = useMay();
  const sections = SECTIONS.filter(({ right }) => may(right));
  const asked = useRoute();
  const route = { ...asked, page: asked.page || (sections[0]?.name ?? "more") };
  const [current, content] = pageAt(route);
  const lacking = SECTIONS.find(({ name, right }) => name === current && !may(right))?.right;
  const isBehindMore = sections.slice(TABS).some(({ name }) => name === current);
  const place = `${route.page}/${route.id}`;
  const main = useRef<HTMLElement>(null);
  // Keyboards and screen readers continue at the new page.
  useEffect(() => {
    main.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, [place]);
  const name = callerName(session);
  return (
    <div className="console">
      <nav className="navigation" aria-label={t.mainPages}>
        <button type="button" className="button skip" onClick={() => main.current?.focus()}>{t.skip}</button>
        <div className="brand no-phone"><img src="/console/icon.svg" alt="" width={30} height={30} /><strong>Folkmoot</strong><span className="quiet">{t.console}</span></div>
        {sections.map((section, at) => (
          <a key={section.name} href={addressOf(section.name)} className={at < TABS ? undefined : "no-phone"} aria-current={section.name === current ? "page" : undefined}>
            <Icon name={section.icon} />{t.pages[section.name]}
          </a>
        ))}
        <a href={addressOf("more")} className="only-phone" aria-current={current === "more" || isBehindMore ? "page" : undefined}><Icon name="more" />{t.pages.more}</a>
        <a href={addressOf("more")} className="self no-phone" aria-current={current === "more" ? "page" : undefined}>
          <Avatar of={{ id: session.user ?? "", name }} size={32} />
          <span className="grow"><strong>{name}</strong><small>{t.roles[session.role]}</small></span>
          <Icon name="settings" size={18} />
        </a>
      </nav>
      <main ref={main} tabIndex={-1}>
        {!session.checked && <div className="page is-banner"><Notice tone="warning" title={t.outage} isAlert text={t.outageHelp} /></div>}
        <Boundary key={place}>{lacking === undefined ? content : <Refused right={lacking} session={session} />}</Boundary>
      </main>
    </div>
  );
}
