/** The settings that build the image, with the comment above them. They only apply in a clone. */
const BUILD_SETTINGS = /^ +# In a clone,.*\n(?: +#.*\n)*|^ +(?:pull_policy|build): .*\n/gm;

/**
 * Returns a release's docker-compose.yml, which only needs a directory `workspace` next to it.
 * @param text the repository's docker-compose.yml
 * @param image the release's image, which Docker pulls if it is missing
 */
export const releaseComposeFile = (text: string, image: string): string =>
  text.replace(BUILD_SETTINGS, "").replaceAll("flotilla/node:dev", image);
