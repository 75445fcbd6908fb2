/** Types of chromium.mjs, which is plain JavaScript because it can run before `npm install`. */

/** Returns the path of a Chromium or Chrome. Throws an error that says what to do if there is none. */
export function chromiumPath(): string
/** Returns the path of Chromium's headless shell, if tests should use one. */
export function headlessShellPath(): string | undefined
/** Returns the path of a Chromium or Chrome, and installs one first if there is none. */
export function ensureChromium(): string
