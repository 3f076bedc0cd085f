// CHANGELOG.md has the form of https://keepachangelog.com: what has changed since the last release stands below "Unreleased".
const UNRELEASED = "## [Unreleased]";

/** Returns what the next release brings, or "" if nothing is written down. */
export function unreleased(changelog) {
  const [, after = ""] = changelog.split(`${UNRELEASED}\n`);
  return after.split(/^## /m)[0].trim();
}

/** Returns the changelog in which everything that was unreleased belongs to this version. */
export function released(changelog, version, date) {
  return changelog.replace(`${UNRELEASED}\n`, `${UNRELEASED}\n\n## [${version}] - ${date}\n`);
}
