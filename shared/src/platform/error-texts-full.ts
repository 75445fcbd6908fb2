/**
 * What `#texts` is everywhere but in production pages, which get error-texts-short.ts. Both values must stay constants, so that
 * a minifier can remove the code behind them.
 *
 * An offline game runs its server in such a page. So they may choose only texts and checks, even in code that only
 * servers run. `npm run check` enforces that.
 */

/** Errors about mistakes in a game's code say what is wrong, and what to do. */
export const FULL_TEXTS = true
/** The functions that declare fields and hitboxes check their arguments. */
export const CHECKS_DEFINITIONS = true
