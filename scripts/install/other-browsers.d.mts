/** Types of other-browsers.mjs, which is plain JavaScript because it can run before `npm install`. */

/** Returns the path of a program, if this machine has it. */
export function findBrowserProgram(name: 'Firefox' | 'WebKit' | 'Xvfb'): string | undefined
/** Says what to install if this machine cannot run the browser. */
export function whyMissing(browser: 'Firefox' | 'WebKit'): string | undefined
/** Installs the programs that this machine lacks, and returns the paths of all that it has then. */
export function ensureOtherBrowsers(): string[]
