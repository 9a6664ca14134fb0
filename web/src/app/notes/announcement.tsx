/** The announcement as a page. Admins publish it when it is ready, because each change appears in the conversation. */
import { useRole, useSettings } from "../group/live.ts";
import { Markdown } from "../markdown.tsx";
import { tell } from "../parts/popover.tsx";
import { useAction } from "../parts/work.tsx";
import { t } from "../preferences.ts";
import { Role, type Group, type GroupSettings } from "../sdk.ts";
import { useTyped } from "../typed.ts";
import { words } from "./texts.ts";

export function Announcement({ group }: { group: Group }) {
  const settings = useSettings(group);
  const isAdmin = useRole(group) >= Role.ADMIN && settings?.dissolved === false;
  // What other admins have published since the first key remains.
  const [edited, setEdited] = useTyped<{ text: string; since: GroupSettings } | undefined>(`announcement ${group.id}`, undefined);
  const { isBusy, run } = useAction();
  if (settings === undefined) return <p className="panel-help">{t.loading}</p>;
  if (!isAdmin) {
    return (
      <>
        <div className="page-scroll" tabIndex={0}><div className="page-read text"><Markdown text={settings.announcement || words().noAnnouncement} names="" own="" group={group} /></div></div>
        <footer className="page-bar"><span className="page-status">{words().onlyAdmins}</span></footer>
      </>
    );
  }
  const publish = async (): Promise<void> => {
    await group.set({ announcement: edited?.text.trim(), since: edited?.since });
    setEdited(undefined);
    tell(words().published);
  };
  return (
    <>
      <textarea
        className="page-text page-scroll" dir="auto" aria-label={t.group.announcement} placeholder={t.group.announcementHelp} readOnly={isBusy}
        value={edited?.text ?? settings.announcement} onChange={({ target }) => setEdited({ text: target.value, since: edited?.since ?? settings })}
      />
      <footer className="page-bar">
        <span className="page-status">{words().onlyAdmins}</span>
        <button className="button" disabled={edited === undefined || isBusy} onClick={() => run(publish)}>{words().publish}</button>
      </footer>
    </>
  );
}
