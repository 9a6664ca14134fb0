// Gathers the manual for the archive and the Debian package: gather.mjs FOLDER, from the root of a checkout.
//
// The content of docs/ goes to the top of FOLDER, because installed alerts link to operating/runbooks.md there.
// The pages, deployment files and schemas to which it links come along, at their paths in the checkout.
// A link to other source code becomes text. A link that leads nowhere is an error.
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";

const ALWAYS = /^(docs\/.*|README\.md|CHANGELOG\.md|SECURITY\.md|LICENSE)$/;
const IF_LINKED = /\.md$|^(docs|deploy|wire\/proto)(\/|$)|^LICENSE$/;
/** A block of code, code within a line, or a link with its text and its target. */
const CODE_OR_LINK = /^ *```.*?^ *```|`[^`\n]*`|\[((?:[^[\]]|\[[^\]]*\])*)\]\(([^)\s]+)\)/gms;

/** The files that git does not ignore. To an empty repository all are new, so this needs no commit and no `.git`. */
function checkoutFiles() {
  const empty = mkdtempSync(join(tmpdir(), "folkmoot-manual-"));
  try {
    const env = { ...process.env, GIT_INDEX_FILE: join(empty, "index") };
    execFileSync("git", ["init", "--quiet", "--bare", empty], { env });
    const list = [`--git-dir=${empty}`, "--work-tree=.", "ls-files", "-z", "--others", "--exclude-standard"];
    return execFileSync("git", list, { env, encoding: "utf8" }).split("\0").filter(Boolean);
  } finally {
    rmSync(empty, { recursive: true });
  }
}

/**
 * Where a file or folder of the checkout is in the manual. The README of the project has the name of the index.
 * @param {string} path
 */
function placeOf(path) {
  return path === "docs/README.md" ? "index.md" : path.replace(/^docs(\/|$)/, "");
}

const files = checkoutFiles();
const gathered = new Set(files.filter((path) => ALWAYS.test(path)));

/**
 * The link as the manual has it. Adds its target to the gathered files.
 * @param {string} page
 * @param {string} text
 * @param {string} target
 */
function relink(page, text, target) {
  const [file, anchor] = target.split("#");
  if (file === "" || file.includes(":")) return `[${text}](${target})`;
  const path = join(dirname(page), file).replace(/\/$/, "");
  // A hidden file in a folder, such as the `.env` of Compose, may have secrets.
  const found = files.filter((one) => one === path || (one.startsWith(`${path}/`) && !one.includes("/.")));
  if (found.length === 0) throw new Error(`${page} links to ${path}, which does not exist`);
  if (!IF_LINKED.test(path)) return text.includes(path) ? text : `${text} (\`${path}\` in the source code)`;
  for (const one of found) gathered.add(one);
  const way = relative(dirname(placeOf(page)), placeOf(path)) || ".";
  return `[${text}](${way}${anchor === undefined ? "" : `#${anchor}`})`;
}

const [folder, ...surplus] = process.argv.slice(2);
if (folder === undefined || surplus.length > 0) {
  console.error("usage: gather.mjs FOLDER");
  process.exit(2);
}
// The loop also visits the files that links add.
for (const path of gathered) {
  const content = path.endsWith(".md")
    ? readFileSync(path, "utf8").replace(CODE_OR_LINK, (all, text, target) =>
        target ? relink(path, text, target) : all,
      )
    : readFileSync(path);
  const place = join(folder, placeOf(path));
  mkdirSync(dirname(place), { recursive: true });
  // Fails if two files have the same place.
  writeFileSync(place, content, { flag: "wx" });
}
