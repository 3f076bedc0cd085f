// Makes the docker-compose.yml of a release. It works alone in an empty folder.

/** What only matters in a clone: where the image comes from, with the comment before it. */
const IN_CLONES = /^ +# In a clone,.*\n(?: +#.*\n)*|^ +(?:pull_policy|build): .*\n/gm;

/**
 * @param text the repository's own docker-compose.yml
 * @param image the name of the release's image, which Docker pulls unless it is there
 */
export const releasedCompose = (text, image) => text.replace(IN_CLONES, "").replaceAll("flotilla/machine:dev", image);
