// CHANGELOG.md follows https://keepachangelog.com: the changes since the last release are listed
// under "Unreleased".
const UNRELEASED = "## [Unreleased]";

/** Returns the changes for the next release, or "" if there are none. */
export function unreleasedChanges(changelog: string): string {
  const [, rest = ""] = changelog.split(`${UNRELEASED}\n`);
  const [section = ""] = rest.split(/^## /m);
  return section.trim();
}

/** Returns the changelog with the unreleased changes moved under this version. */
export function markReleased(changelog: string, version: string, date: string): string {
  return changelog.replace(`${UNRELEASED}\n`, `${UNRELEASED}\n\n## [${version}] - ${date}\n`);
}
