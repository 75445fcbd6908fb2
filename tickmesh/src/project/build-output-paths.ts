/** What `tickmesh build` writes into a project, and `tickmesh start` reads. */

/** The folder of the page. */
export const BUILT_PAGE = 'dist/page'
/** If `build.outDir` names another folder, the one above has a copy, and this file in it names the original. */
export const COPY_OF = '.copy-of'
/** The name of the browser bundle in `tickmesh.clientDir`. */
export const BROWSER_BUNDLE = 'tickmesh.js'
/** The folder with the game's server side, unless the project builds its own client: see `serverDirOf`. */
export const BUILT_SERVER = 'dist/server'
/** The file in that folder with the exports of `src/server.ts` or `src/game.ts`. */
export const BUILT_GAME = 'game.mjs'
/** The file in that folder with a hash of all the server's code. */
export const CODE_HASH = 'code-hash.txt'
