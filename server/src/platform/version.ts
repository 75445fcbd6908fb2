/** The version of Tickmesh, for people only: peers agree on a protocol instead. `npm run lock` copies it from package.json. */
export const VERSION = '0.9.0'
