/** A setting that is on or off. */
export function Switch({
  name,
  label,
  help,
  isOn,
  disabled = false,
  onChange,
}: {
  name?: string;
  label: string;
  help?: string;
  isOn: boolean;
  disabled?: boolean;
  onChange: (isOn: boolean) => void;
}) {
  return (
    <label className="check setting switch">
      <input
        type="checkbox"
        name={name}
        checked={isOn}
        disabled={disabled}
        onChange={(event) => onChange(event.target.checked)}
      />
      <span>
        {label}
        {help !== undefined && <small>{help}</small>}
      </span>
    </label>
  );
}
