/** The user's own settings of this device: language, appearance and notifications. */
import { useSyncExternalStore } from "react";
import { FolkmootError, LocalCode } from "./sdk.ts";
import { en, type Texts } from "./texts/en.ts";
import { forbiddenInWords, knownRefusal } from "./texts/refusals.ts";
import { replaceTexts, type OwnTexts } from "./texts/replace.ts";

export type Theme = "system" | "light" | "dark";
export type Language = "en" | "zh";
/** "auto": as is usual in the language. */
export type HourCycle = "auto" | "h12" | "h23";
export interface Preferences {
  readonly theme: Theme;
  readonly language: Language;
  readonly hourCycle: HourCycle;
  /** On wide screens, a conversation has one line in the list. */
  readonly isCompact: boolean;
  readonly notifications: boolean;
  /** The app has asked whether the user wants notifications. */
  readonly askedToNotify: boolean;
  /** The browser or the server has refused notifications for the closed app. */
  readonly isPushRefused: boolean;
  /** This setting and the next apply to new messages while the app is open. */
  readonly sound: boolean;
  readonly banners: boolean;
}

const KEY = "folkmoot preferences";
const TEXTS: Partial<Record<Language, Texts>> = { en };

/** Loads the Chinese texts. The English ones are here from the start. */
async function loadChinese(): Promise<void> {
  try {
    TEXTS.zh ??= (await import("./texts/zh.ts")).zh;
  } catch {
    // English is better than nothing.
  }
}

let preferences: Preferences = { theme: "system", language: "en", hourCycle: "auto", isCompact: false, notifications: false, askedToNotify: false, isPushRefused: false, sound: true, banners: true };
/** The texts in the user's language. */
export let t: Texts = en;
let ownTexts: OwnTexts = {};
const listeners = new Set<() => void>();

/** The texts of a part that loads later. Other applications replace them as `section.key`, so these names are public. */
export const translated = <Table>(section: string, en: Table, zh: Table): Table => replaceTexts(t.language === "zh" ? zh : en, ownTexts, `${section}.`);

export const browserLanguage = (): Language => (navigator.language.startsWith("zh") ? "zh" : "en");

/** Changes preferences until the page is closed. */
export async function applyPreferences(changed: Partial<Preferences>, texts = ownTexts): Promise<void> {
  if (changed.language === "zh") await loadChinese();
  preferences = { ...preferences, ...changed };
  ownTexts = texts;
  t = replaceTexts(TEXTS[preferences.language] ?? en, texts);
  for (const listener of listeners) listener();
}

/** Applies the preferences that this device keeps. */
export function restorePreferences(): Promise<void> {
  let kept: Partial<Preferences> = {};
  try {
    kept = JSON.parse(localStorage.getItem(KEY) ?? "{}") as Partial<Preferences>;
  } catch {
    // The browser keeps nothing, or something else.
  }
  return applyPreferences({ language: browserLanguage(), ...kept });
}

export async function setPreferences(changed: Partial<Preferences>): Promise<void> {
  await applyPreferences(changed);
  try {
    localStorage.setItem(KEY, JSON.stringify(preferences));
  } catch {
    // They hold until the page is closed.
  }
}

/** Calls `listener` after each change, until the returned function is called. */
export function onPreferences(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

export const preferencesNow = (): Preferences => preferences;
export const usePreferences = (): Preferences => useSyncExternalStore(onPreferences, preferencesNow);

/** An error in the user's words. */
export function reason(error: unknown): string {
  if (!(error instanceof FolkmootError)) return error instanceof Error ? error.message : String(error);
  if (error.code === LocalCode.Disconnected) return t.needsConnection;
  const { name, message } = error;
  return knownRefusal(error.reason, t) ?? (name === "forbidden" ? forbiddenInWords(message, t) : t.errors[name] ?? message);
}

const formats = new Map<string, Intl.DateTimeFormat>();
function format(key: string, options: Intl.DateTimeFormatOptions): Intl.DateTimeFormat {
  const { hourCycle } = preferences;
  const full = `${t.language} ${hourCycle} ${key}`;
  let made = formats.get(full);
  if (made === undefined) formats.set(full, (made = new Intl.DateTimeFormat(t.language === "zh" ? "zh-CN" : navigator.language.startsWith("en") ? navigator.language : "en-GB", hourCycle === "auto" ? options : { ...options, hourCycle })));
  return made;
}

const startOfDay = (time: number): number => new Date(time).setHours(0, 0, 0, 0);
const DAY_MS = 86_400_000;
/** Whole days between two times; a change of the clock does not matter. */
const daysSince = (time: number): number => Math.round((startOfDay(Date.now()) - startOfDay(time)) / DAY_MS);

export const isSameDay = (a: number, b: number): boolean => startOfDay(a) === startOfDay(b);
export const clock = (time: number): string => format("clock", { hour: "numeric", minute: "2-digit" }).format(time);
export const moment = (time: number): string => format("moment", { dateStyle: "full", timeStyle: "short" }).format(time);
export const dayAndTime = (time: number): string => format("day and time", { dateStyle: "medium", timeStyle: "short" }).format(time);

/** The day, for a divider. */
export function day(time: number): string {
  const days = daysSince(time);
  if (days === 0) return t.today;
  if (days === 1) return t.yesterday;
  const isThisYear = new Date(time).getFullYear() === new Date().getFullYear();
  return isThisYear
    ? format("day", { weekday: "long", day: "numeric", month: "long" }).format(time)
    : format("day with year", { day: "numeric", month: "long", year: "numeric" }).format(time);
}

/** The size of a file. */
export function bytes(size: number): string {
  const [unit, count] = size < 1e6 ? ["kilobyte", Math.max(0.1, size / 1e3)] : size < 1e9 ? ["megabyte", size / 1e6] : ["gigabyte", size / 1e9];
  return new Intl.NumberFormat(t.language, { style: "unit", unit, maximumFractionDigits: count < 10 ? 1 : 0 }).format(count);
}

/** The length of a sound or video, such as 1:05. */
export function length(ms: number): string {
  const seconds = Math.round(ms / 1_000);
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;
}

/** As short as possible: the time today, otherwise the day. */
export function short(time: number): string {
  const days = daysSince(time);
  if (days <= 0) return clock(time);
  if (days < 7) return format("weekday", { weekday: "short" }).format(time);
  const isThisYear = new Date(time).getFullYear() === new Date().getFullYear();
  return format(isThisYear ? "date" : "date with year", isThisYear
    ? { day: "numeric", month: "short" }
    : { day: "numeric", month: "numeric", year: "2-digit" }).format(time);
}
