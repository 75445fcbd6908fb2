/**
 * Pages under a dev server check the game's code by default. Code imports `#development`, and gets this file under the
 * build conditions `browser` and `development`, which the dev servers of Vite and webpack set by themselves.
 */
export const IN_DEVELOPMENT = true
