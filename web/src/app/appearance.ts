/** Gives the whole document the user's language and colours. Only pages that own their document do this. */
import { onPreferences, preferencesNow, restorePreferences, t } from "./preferences.ts";

const THEME_COLORS = { light: "#f6f8f7", dark: "#141b19" };

/** Reads the preferences of this device, and follows their changes. */
export async function followPreferences(): Promise<void> {
  const isDark = matchMedia("(prefers-color-scheme: dark)");
  const color = Object.assign(document.createElement("meta"), { name: "theme-color" });
  const apply = (): void => {
    const { theme } = preferencesNow();
    const shown = theme === "system" ? (isDark.matches ? "dark" : "light") : theme;
    document.documentElement.dataset["theme"] = shown;
    document.documentElement.lang = t.language;
    color.content = THEME_COLORS[shown];
  };
  document.head.append(color);
  isDark.addEventListener("change", apply);
  onPreferences(apply);
  await restorePreferences();
}
