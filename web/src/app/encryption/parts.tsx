/** What the dialogs about the user's keys share. */
import { Button } from "../parts/button.tsx";
import { Icon, type IconName } from "../parts/icon.tsx";
import { Problem } from "../parts/work.tsx";
import { keyProblem, ownWords } from "./own_texts.ts";

/** A placeholder while something loads, or the error if loading has failed. */
export function Progress({ error }: { error?: unknown }) {
  return error === undefined ? (
    <p className="quiet" role="status">
      {ownWords().working}
    </p>
  ) : (
    <Problem text={keyProblem(error)} />
  );
}

export function OptionRow({
  icon,
  text,
  help,
  onClick,
}: {
  icon: IconName;
  text: string;
  help?: string;
  onClick(): void;
}) {
  return (
    <button type="button" className="menu-item key-way" onClick={onClick}>
      <Icon name={icon} />
      <span className="two-lines">
        {text}
        {help !== undefined && <small className="quiet">{help}</small>}
      </span>
    </button>
  );
}

/** Lists the consequences of a step, with the button that confirms it. */
export function Effects({ effects, action, onAccept }: { effects: string[]; action: string; onAccept(): void }) {
  return (
    <>
      <ul className="key-effects">
        {effects.map((effect) => (
          <li key={effect}>{effect}</li>
        ))}
      </ul>
      <Button label={action} look="danger" onClick={onAccept} />
    </>
  );
}
